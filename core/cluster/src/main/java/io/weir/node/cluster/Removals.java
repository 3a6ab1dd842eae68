package io.weir.node.cluster;

import io.weir.node.cluster.decide.RemovalPlan;
import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.support.NodeClock;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;

/** Connects the {@link RemovalPlan} of the present actor system with the log and the features, which outlive it. Thread-safe, never blocks. */
public final class Removals {
    /** From its fence until a node is back, usually 7 s. After that it counts as isolated. */
    public static final Duration MAX_RETURN = RemovalPlan.FENCE.plusSeconds(12);

    /** For the replies to the requests that have waited for the return. */
    private static final long AFTER_RETURN_NANOS = Duration.ofSeconds(2).toNanos();

    private final LogClient client;
    private final NodeClock clock;
    private final List<Runnable> onFence = new CopyOnWriteArrayList<>();
    private volatile CompletableFuture<Void> back = CompletableFuture.completedFuture(null);
    private volatile boolean expectsReturn;
    private volatile long returnedNanos;
    private volatile Map<String, String> entries = Map.of();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Set<String> fenced = Set.of();
    private volatile Map<String, List<String>> brokenLinks = Map.of();

    Removals(LogClient client, NodeClock clock) {
        this.client = client;
        this.clock = clock;
        returnedNanos = clock.nanos() - Long.MAX_VALUE / 4;
    }

    void subscribe() {
        client.subscribe(RemovalPlan.SET, texts -> {
            Map<String, String> next = new HashMap<>(entries);
            next.putAll(texts);
            next.values().removeIf(String::isEmpty);
            entries = Map.copyOf(next);
            listeners.forEach(Runnable::run);
        });
    }

    public Map<String, String> entries() {
        return entries;
    }

    /** Runs the listener after each change of the entries, until that stage has completed. It must not block. */
    public void onChange(Runnable listener, CompletionStage<?> end) {
        listeners.add(listener);
        end.thenRun(() -> listeners.remove(listener));
    }

    /** Also writes while the members have no majority, because the other voters may be waiting for this removal. */
    public void write(Map<String, String> expected, Map<String, String> texts) {
        client.write(command(expected, texts), RemovalPlan.WRITE_TIMEOUT);
    }

    /** See {@link RemovalPlan.Effects#write}. */
    public static Command command(Map<String, String> expected, Map<String, String> texts) {
        return new Command(
                Command.of(RemovalPlan.SET, expected).changes(),
                Command.of(RemovalPlan.SET, texts).changes());
    }

    /** Whether the member with this {@link Members#id} is about to be removed, or has been. Its messages of the limits must be dropped. */
    public boolean isFenced(String id) {
        return fenced.contains(id);
    }

    public void setFenced(Set<String> ids) {
        fenced = ids;
        onFence.forEach(Runnable::run);
    }

    /** Runs the listener after each change of {@link #isFenced} or {@link #expectsReturn}. It must not block. */
    public void onFence(Runnable listener) {
        onFence.add(listener);
    }

    /** This node is fenced. It has learned that from the log, and so reaches a majority. */
    public void expectReturn() {
        if (!expectsReturn) {
            expectsReturn = true;
            back = clock.completeOnTimeout(new CompletableFuture<>(), null, MAX_RETURN);
            back.thenRun(() -> {
                returnedNanos = clock.nanos();
                expectsReturn = false;
                onFence.forEach(Runnable::run);
            });
        }
    }

    void onReturn() {
        back.complete(null);
    }

    /**
     * Whether this node is being removed for a broken link, and will be a member again within seconds. Requests that need other nodes wait
     * meanwhile, although the node seems to be isolated.
     */
    public boolean expectsReturn() {
        return expectsReturn;
    }

    /** As {@link NodeClock#isMissed}, for the deadline of such a request. */
    public boolean isMissed(long overdueNanos) {
        return !expectsReturn
                && clock.isMissed(Math.min(overdueNanos, clock.nanos() - returnedNanos - AFTER_RETURN_NANOS));
    }

    /** For the name of each member with a broken link, the names of the other ends. */
    Map<String, List<String>> brokenLinks() {
        return brokenLinks;
    }

    public void setBrokenLinks(Map<String, List<String>> byName) {
        brokenLinks = byName;
    }
}
