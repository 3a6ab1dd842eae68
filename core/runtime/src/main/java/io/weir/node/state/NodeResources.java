package io.weir.node.state;

import io.weir.protocol.http.Problem;

/**
 * What the data plane of a node holds now, and its limits.
 *
 * @param bufferBytes network buffers in use
 * @param sockets connections to clients and endpoints
 * @param requests requests in progress, including WebSockets
 * @param shedding whether an event loop has rejected requests for lack of time in the last seconds
 */
public record NodeResources(
        long bufferBytes,
        long maxBufferBytes,
        int sockets,
        int maxSockets,
        int requests,
        int maxRequests,
        boolean shedding) {
    public static final Problem LOW_MEMORY = Problem.of(503, "overloaded", "The node is low on memory");
    public static final Problem LOW_CPU = Problem.of(503, "overloaded", "The node is low on CPU");
    public static final Problem LOW_SOCKETS = Problem.of(503, "overloaded", "The node is low on sockets");
}
