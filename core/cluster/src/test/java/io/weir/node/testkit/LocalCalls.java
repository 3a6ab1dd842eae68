package io.weir.node.testkit;

import io.weir.node.state.NodeCalls;
import io.weir.node.support.CborFormat;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Calls between nodes without a network. Values are encoded as on the wire. */
public final class LocalCalls implements NodeCalls {

    private final String name;
    private final PeriodicWork timers = new PeriodicWork();
    private final NodeClock clock = new TestClock();
    private final Map<String, LocalCalls> nodes;
    private final Set<String> absent;
    private final Map<String, Function<Object, CompletionStage<?>>> handlers = new ConcurrentHashMap<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<String> called = new CopyOnWriteArrayList<>();
    private final AtomicLong replyBytes = new AtomicLong();
    private volatile String id = UUID.randomUUID().toString();
    private volatile boolean reachable = true;

    /** The first node of a cluster. */
    public LocalCalls(String name) {
        this(name, new ConcurrentSkipListMap<>(), ConcurrentHashMap.newKeySet());
    }

    private LocalCalls(String name, Map<String, LocalCalls> nodes, Set<String> absent) {
        this.absent = absent;
        absent.remove(name);
        this.name = name;
        this.nodes = nodes;
        nodes.put(name, this);
        announce();
    }

    /** Adds a node, or replaces the one of that name. Names that start with {@code edge} make edge nodes. */
    public LocalCalls join(String other) {
        return new LocalCalls(other, nodes, absent);
    }

    public void reachable(boolean now) {
        reachable = now;
        announce();
    }

    public void remove() {
        reachable = false;
        nodes.remove(name, this);
        announce();
    }

    /** The others remove this node while it runs. Returns the id that it had. */
    public String cutOff() {
        absent.add(name);
        remove();
        return id;
    }

    /** The same process returns. Only a core node gets a new id. */
    public void rejoin() {
        id = isCore() ? UUID.randomUUID().toString() : id;
        nodes.put(name, this);
        absent.remove(name);
        reachable(true);
    }

    /** As the operator does with a node that is gone. */
    public void forget(String other) {
        absent.remove(other);
    }

    @Override
    public List<String> absent() {
        return List.copyOf(absent);
    }

    private void announce() {
        nodes.values().forEach(node -> node.listeners.forEach(Runnable::run));
    }

    /** The calls to other nodes since this was last asked, each as its topic and node. */
    public List<String> takeCalls() {
        List<String> all = List.copyOf(called);
        called.subList(0, all.size()).clear();
        return all;
    }

    /** Of all replies that this node has received. */
    public long replyBytes() {
        return replyBytes.get();
    }

    @Override
    public NodeClock clock() {
        return clock;
    }

    @Override
    public PeriodicWork timers() {
        return timers;
    }

    @Override
    public String self() {
        return name;
    }

    @Override
    public List<Node> nodes() {
        return nodes.values().stream()
                .map(node -> new Node(node.name, node.id, node.isCore(), node == this || reachable && node.reachable))
                .toList();
    }

    @Override
    public void onChange(Runnable listener) {
        listeners.add(listener);
        listener.run();
    }

    /** The nodes whose names end with "far" are a second region. */
    @Override
    public boolean isFar(String node) {
        return name.endsWith("far") != node.endsWith("far");
    }

    @Override
    public boolean isCore() {
        return !name.startsWith("edge");
    }

    @Override
    public <Q, R> void serve(Topic<Q, R> topic, Function<Q, CompletionStage<R>> handler) {
        handlers.put(topic.name(), request -> handler.apply(copy(request, topic.request())));
    }

    @Override
    public <Q, R> CompletionStage<R> call(String node, Topic<Q, R> topic, Q request, Duration timeout) {
        if (!node.equals(name)) {
            called.add(topic.name() + " " + node);
        }
        LocalCalls peer = nodes.get(node);
        var handler =
                peer != null && (peer == this || reachable && peer.reachable) ? peer.handlers.get(topic.name()) : null;
        return handler == null
                ? CompletableFuture.failedFuture(new IOException(node + " cannot be called"))
                : handler.apply(request).thenApply(reply -> {
                    replyBytes.addAndGet(encode(reply).length);
                    return copy(reply, topic.reply());
                });
    }

    private static byte[] encode(Object value) {
        return CborFormat.CBOR.bytes(value);
    }

    private static <T> T copy(Object value, Class<T> type) {
        return CborFormat.CBOR.decode(encode(value), type);
    }
}
