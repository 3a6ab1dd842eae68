package io.weir.node.testkit;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.weir.node.cluster.NodeCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;

/** Calls between nodes without a network. Values are encoded as on the wire. */
public final class LocalCalls implements NodeCalls {
    private static final ObjectMapper CBOR = new CBORMapper();

    private final String name;
    private final Map<String, LocalCalls> nodes;
    private final Map<String, Function<Object, CompletionStage<?>>> handlers = new ConcurrentHashMap<>();
    private volatile boolean reachable = true;

    /** The first node of a cluster. */
    public LocalCalls(String name) {
        this(name, new ConcurrentSkipListMap<>());
    }

    private LocalCalls(String name, Map<String, LocalCalls> nodes) {
        this.name = name;
        this.nodes = nodes;
        nodes.put(name, this);
    }

    /** Adds a node, or replaces the one of that name. */
    public LocalCalls join(String other) {
        return new LocalCalls(other, nodes);
    }

    public void reachable(boolean now) {
        reachable = now;
    }

    public void remove() {
        reachable = false;
        nodes.remove(name, this);
    }

    @Override
    public String self() {
        return name;
    }

    @Override
    public List<String> members() {
        return List.copyOf(nodes.keySet());
    }

    @Override
    public <Q, R> void serve(Topic<Q, R> topic, Function<Q, CompletionStage<R>> handler) {
        handlers.put(topic.name(), request -> handler.apply(copy(request, topic.request())));
    }

    @Override
    public <Q, R> CompletionStage<R> call(String node, Topic<Q, R> topic, Q request, Duration timeout) {
        LocalCalls peer = nodes.get(node);
        var handler =
                peer != null && (peer == this || reachable && peer.reachable) ? peer.handlers.get(topic.name()) : null;
        return handler == null
                ? CompletableFuture.failedFuture(new IOException(node + " cannot be called"))
                : handler.apply(request).thenApply(reply -> copy(reply, topic.reply()));
    }

    private static <T> T copy(Object value, Class<T> type) {
        try {
            return CBOR.readValue(CBOR.writeValueAsBytes(value), type);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
