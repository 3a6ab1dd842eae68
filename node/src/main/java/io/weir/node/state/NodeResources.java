package io.weir.node.state;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * What the data plane of a node holds now, and its limits.
 *
 * @param bufferBytes network buffers in use
 * @param sockets connections to clients and endpoints
 * @param requests requests in progress, including WebSockets
 */
public record NodeResources(
        long bufferBytes, long maxBufferBytes, int sockets, int maxSockets, int requests, int maxRequests) {
    private static final NodeCalls.Topic<Integer, NodeResources> TOPIC =
            new NodeCalls.Topic<>("resources", Integer.class, NodeResources.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /** Serves this node's figures, and returns a reader for those of all nodes that reply, by name. */
    public static Supplier<CompletionStage<Map<String, NodeResources>>> share(
            NodeCalls calls, Supplier<NodeResources> own) {
        calls.serve(TOPIC, request -> CompletableFuture.completedFuture(own.get()));
        return () -> calls.callAll(TOPIC, 0, TIMEOUT).thenApply(NodeCalls.Replies::byNode);
    }
}
