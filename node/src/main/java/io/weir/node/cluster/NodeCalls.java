package io.weir.node.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/** Request and reply between nodes, for reports over the whole cluster. Thread-safe, never blocks. */
public interface NodeCalls {
    /**
     * A kind of call. Requests (up to 200 KiB) and replies (up to 16 MiB) are records that travel as CBOR. Their field names are
     * part of the protocol between releases; unknown fields are ignored.
     */
    record Topic<Q, R>(String name, Class<Q> request, Class<R> reply) {}

    /** @param missing the members that failed, were too slow or do not serve the topic */
    record Replies<R>(Map<String, R> byNode, List<String> missing) {}

    /** This node's name. */
    String self();

    /** The names of the members that are up or leaving, and this node's. */
    List<String> members();

    /** Adds the nodes that were removed as unreachable and may still be serving. */
    default CompletionStage<List<String>> withCutOff(List<String> missing) {
        return CompletableFuture.completedFuture(missing);
    }

    /** @param handler must not block */
    <Q, R> void serve(Topic<Q, R> topic, Function<Q, CompletionStage<R>> handler);

    /** Fails at once if the member is unknown or unreachable. */
    <Q, R> CompletionStage<R> call(String node, Topic<Q, R> topic, Q request, Duration timeout);

    /** Calls all {@link #members}. Never fails. */
    default <Q, R> CompletionStage<Replies<R>> callAll(Topic<Q, R> topic, Q request, Duration timeout) {
        return gather(node -> call(node, topic, request, timeout));
    }

    /** Collects one result for each of the {@link #members}. Never fails. */
    default <R> CompletionStage<Replies<R>> gather(Function<String, CompletionStage<R>> call) {
        List<String> nodes = members();
        Map<String, R> replies = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(nodes.stream()
                        .map(node -> call.apply(node)
                                .thenAccept(reply -> replies.put(node, reply))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> new Replies<>(
                        replies,
                        nodes.stream()
                                .filter(node -> !replies.containsKey(node))
                                .toList()));
    }
}
