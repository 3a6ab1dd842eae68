package io.weir.policy.api;

/** The positions of filters, in the order in which they run. An earlier filter sees requests that a later one rejects. */
public enum Stage {
    /** First, so that all problem responses have the id. */
    REQUEST_ID,
    /** Before other translations of the response, so that none of them changes a page. */
    ERROR_PAGES,
    /** Before any filter that may reject, so that pages can read problem responses. */
    CORS,
    GRPC_WEB_CALL,
    HTTPS,
    MAINTENANCE,
    /** Removes identity headers that clients send, and credentials for other routes of the host. */
    SANITIZE,
    /** Checks that need no identity: address, sizes, WebSocket, CSRF. */
    PROTECT,
    AUTHENTICATE,
    /** Reads the call of an MCP client, by which the later stages decide. */
    MCP,
    AUTHORIZE,
    RATE_LIMIT,
    DECOMPRESS,
    VALIDATE,
    GRAPHQL,
    CACHE,
    COMPRESS,
    /** After all filters that may reject a call. */
    GRPC_WEB_BODY,
    ENTITY_TAGS,
    TRANSFORM,
    /** From the version of an API that the client uses to the one that the backend has. */
    ADAPT,
    /** Applies the policies of the backend's version only. */
    BACKEND_TRANSFORM,
    /** This and the later stages apply the policies of both versions. */
    REWRITE,
    TRANSCODE,
    /** Stands in for the upstream, so it comes after all that may respond without one. */
    FAULT,
    /** The targets of routes that the gateway serves itself, such as a portal. */
    TARGET,
    /** After all that may reject a request, so that its key stays free. */
    IDEMPOTENCY,
    /** This and the later stages run again for each provider that is tried. */
    MODELS,
    /** Sees the body that the backend will get. */
    BUDGET,
    /** After all that may store a response, so that none sees an unfiltered list of tools. */
    MCP_TOOLS,
    STICKY_SESSION
}
