package io.weir.node.state;

/**
 * What the data plane of a node holds now, and its limits.
 *
 * @param bufferBytes network buffers in use
 * @param sockets connections to clients and endpoints
 * @param requests requests in progress, including WebSockets
 */
public record NodeResources(
        long bufferBytes, long maxBufferBytes, int sockets, int maxSockets, int requests, int maxRequests) {}
