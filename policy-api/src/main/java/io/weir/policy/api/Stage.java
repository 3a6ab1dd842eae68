package io.weir.policy.api;

import io.weir.config.model.Step;

/** The positions of filters, in the order in which they run. An earlier filter sees requests that a later one rejects. */
public enum Stage implements Step {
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
    /** After signatures, which cover the coded body, and before all that judge its content. Decoding begins when the body is read. */
    DECOMPRESS,
    /** Reads the call of an MCP client, by which the later stages decide. */
    MCP,
    AUTHORIZE,
    /** Access rules that read headers, so that they see what an external server has set. */
    AUTHORIZE_HEADERS,
    RATE_LIMIT,
    /** After the limits, which reject a flood at a hundredth of the cost. */
    FIREWALL,
    VALIDATE,
    GRAPHQL,
    CACHE,
    COMPRESS,
    /** After all filters that may reject a call. */
    GRPC_WEB_BODY,
    ENTITY_TAGS,
    /** Sees a response before it is compressed or stored. */
    FIREWALL_RESPONSE,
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
    /** Counts the requests with an idempotency key in their quotas, unless they were answered by a replay. */
    QUOTA_OF_NEW,
    /** This and the later stages run again for each provider that is tried. */
    MODELS,
    /** Sees the body that the backend will get. */
    BUDGET,
    /** After all that may store a response, so that none sees an unfiltered list of tools. */
    MCP_TOOLS,
    STICKY_SESSION;

    @Override
    @SuppressWarnings("EnumOrdinal") // the order of the constants is that of the filters
    public int rank() {
        return ordinal();
    }

    @Override
    public boolean followsAdaptation() {
        return compareTo(ADAPT) > 0;
    }
}
