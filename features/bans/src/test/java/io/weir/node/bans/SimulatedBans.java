package io.weir.node.bans;

import io.weir.node.bans.decide.Ban;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.LocalCalls;
import io.weir.policy.api.testkit.Scheduler;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Nodes with real {@link Bans}, on simulated time. A policy's write takes up to 100 ms, and as long again to reach another node. */
final class SimulatedBans {
    private static final Instant START = Instant.parse("2027-01-01T00:00:00Z");

    final Map<String, String> log = new HashMap<>();
    final List<Ban> audited = new ArrayList<>();
    final Map<String, Bans> nodes = new TreeMap<>();
    final Map<String, LocalCalls> calls = new TreeMap<>();
    boolean majority = true;
    int writes;

    private final Scheduler scheduler = new Scheduler();
    private final Random random;

    SimulatedBans(long seed) {
        random = new Random(seed);
    }

    Bans start(String name) {
        LocalCalls own = calls.isEmpty()
                ? new LocalCalls(name)
                : calls.values().iterator().next().join(name);
        calls.put(name, own);
        Bans bans = new Bans(
                new Store(name),
                own,
                (task, delay) -> {
                    after(delay.toMillis(), () -> {
                        if (own.equals(calls.get(name))) {
                            task.run();
                        }
                    });
                    return () -> {};
                },
                this::now);
        bans.changed(Map.copyOf(log));
        nodes.put(name, bans);
        return bans;
    }

    Bans node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    /** @param noticed whether the others know, or still send to it */
    void kill(String name, boolean noticed) {
        nodes.remove(name);
        LocalCalls dead = Objects.requireNonNull(calls.remove(name));
        if (noticed) {
            dead.remove();
        } else {
            dead.serve(StrikeSender.TOPIC, _ -> CompletableFuture.failedFuture(new IOException("no reply")));
        }
    }

    private synchronized Instant now() {
        return START.plusNanos(scheduler.now());
    }

    private synchronized void after(long millis, Runnable task) {
        scheduler.after(millis * 1_000_000, task);
    }

    synchronized void run(long millis) {
        after(millis, () -> {});
        scheduler.runUntil(scheduler.now() + millis * 1_000_000);
    }

    synchronized boolean isIdle() {
        return scheduler.isIdle();
    }

    private final class Store implements BanStore {
        private final String node;

        Store(String node) {
            this.node = node;
        }

        @Override
        public CompletionStage<Void> catchUp() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<ReplicationResult> put(Map<String, String> changes) {
            if (majority) {
                store(changes);
                nodes.values().forEach(bans -> bans.changed(changes));
            }
            return CompletableFuture.completedFuture(
                    new ReplicationResult(List.copyOf(nodes.keySet()), List.of(), majority));
        }

        private void store(Map<String, String> changes) {
            changes.forEach((id, text) -> log.compute(id, (_, _) -> text.isEmpty() ? null : text));
        }

        @Override
        public CompletionStage<Boolean> replace(Map<String, String> before, Map<String, String> changes) {
            if (!majority) {
                return CompletableFuture.failedFuture(new IOException("no majority"));
            }
            writes++;
            CompletableFuture<Boolean> result = new CompletableFuture<>();
            after(random.nextInt(100), () -> {
                boolean holds = before.entrySet().stream()
                        .allMatch(entry -> entry.getValue().equals(log.getOrDefault(entry.getKey(), "")));
                if (holds) {
                    store(changes);
                    nodes.forEach((name, bans) -> after(
                            name.equals(node) ? 0 : random.nextInt(100),
                            () -> changes.keySet().forEach(id -> bans.changed(Map.of(id, log.getOrDefault(id, ""))))));
                }
                after(1, () -> result.complete(holds));
            });
            return result;
        }

        @Override
        public void audit(Ban ban) {
            audited.add(ban);
        }
    }
}
