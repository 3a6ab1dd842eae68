package io.weir.node.state;

import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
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

    /** @param id differs for each start of the node */
    record Node(String name, String id, boolean core, boolean reachable) {}

    /** For a report that an edge node requests from a core node. */
    Duration CORE_TIMEOUT = Duration.ofSeconds(15);

    /** This node's clock, which also watches the timeouts of calls. */
    NodeClock clock();

    /** This node's timers. */
    PeriodicWork timers();

    /** This node's name. */
    String self();

    /** The members that are up or leaving, and this node, by name. */
    List<Node> nodes();

    /** Runs the listener now, and whenever {@link #nodes} may have changed. It must not block. */
    void onChange(Runnable listener);

    /** The names of the {@link #nodes}. */
    default List<String> members() {
        return nodes().stream().map(Node::name).toList();
    }

    default List<String> cores() {
        return nodes().stream().filter(Node::core).map(Node::name).toList();
    }

    boolean isCore();

    /** Whether that member is in another region. */
    boolean isFar(String node);

    /**
     * Serves the topic, and returns the handler for this node's own use. On an edge node that asks one core node after the other, and
     * runs the handler itself only if none replies.
     */
    default <Q, R> Function<Q, CompletionStage<R>> onCore(Topic<Q, R> topic, Function<Q, CompletionStage<R>> handler) {
        serve(topic, handler);
        return request -> {
            if (isCore()) {
                return handler.apply(request);
            }
            CompletionStage<R> reply = CompletableFuture.failedFuture(new IOException("no core node is known"));
            for (String core : cores()) {
                reply = reply.exceptionallyCompose(_ -> call(core, topic, request, CORE_TIMEOUT));
            }
            return reply.exceptionallyCompose(_ -> handler.apply(request));
        };
    }

    /** The nodes that were removed while they ran, and have not returned. Reports lack what they have counted since. */
    default List<String> absent() {
        return List.of();
    }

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

    /** As {@link #callAll}, for a report of what nodes have counted: those that are {@link #absent} are missing too. */
    default <Q, R> CompletionStage<Replies<R>> survey(Topic<Q, R> topic, Q request, Duration timeout) {
        return survey(node -> call(node, topic, request, timeout));
    }

    default <R> CompletionStage<Replies<R>> survey(Function<String, CompletionStage<R>> call) {
        // Before and after the members are read, because a node may return or be removed in between.
        Set<String> expected = new TreeSet<>(absent());
        List<String> members = members();
        expected.addAll(absent());
        expected.addAll(members);
        return gather(members, call)
                .thenApply(replies -> new Replies<>(
                        replies.byNode(),
                        expected.stream()
                                .filter(node -> !replies.byNode().containsKey(node))
                                .toList()));
    }

    /** Collects one result for each of the {@link #members}. Never fails. */
    default <R> CompletionStage<Replies<R>> gather(Function<String, CompletionStage<R>> call) {
        return gather(members(), call);
    }

    default <R> CompletionStage<Replies<R>> gather(List<String> nodes, Function<String, CompletionStage<R>> call) {
        Map<String, R> replies = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(nodes.stream()
                        .map(node -> call.apply(node)
                                .thenAccept(reply -> replies.put(node, reply))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new))
                .handle((_, _) -> new Replies<>(
                        replies,
                        nodes.stream()
                                .filter(node -> !replies.containsKey(node))
                                .toList()));
    }
}
