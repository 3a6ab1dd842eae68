package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SystemActors;
import io.weir.node.limits.decide.QuotaCell;
import io.weir.node.limits.decide.QuotaLedger;
import io.weir.node.limits.decide.QuotaSheet;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.admin.LimitView;
import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rounds of the {@link QuotaLedger}s on the replicated log. The ledgers are confined to one actor, which
 * runs tasks. Nothing is sent or stored until a quota is used. Thread-safe.
 */
final class ClusterQuotas {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterQuotas.class);

    /** Part of the stored format. */
    private static final int PARTITIONS = 256;

    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration SWEEP = Duration.ofSeconds(10);
    private static final long STOP_SECONDS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final ThreadLocal<KeyBytes> LOOKUP = ThreadLocal.withInitial(KeyBytes::new);

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final InstantSource clock;
    private final String self;
    private final ActorRef<Runnable> actor;
    private final OnDemandTask ticks;
    private final OnDemandTask sweeps;
    private final Map<Policy.RateLimit, QuotaLimiter> limiters = new ConcurrentHashMap<>();
    private final Map<Integer, Partition> partitions = new HashMap<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Done> stopped = new CompletableFuture<>();
    private boolean stopping;
    private long uncounted;
    private int failedRounds;

    ClusterQuotas(ActorSystem<?> system, InstantSource clock) {
        this.system = system;
        this.log = ClusterLog.get(system);
        this.clock = clock;
        this.self = Members.of(system).self().address().hostPort();
        this.actor = SystemActors.tasks(system, "weir-quotas", Props.empty());
        this.ticks = Periodic.onDemand(system, "quota-claims", TICK, () -> runOnce(this::tick));
        this.sweeps = Periodic.onDemand(system, "quota-sweep", SWEEP, () -> runOnce(this::sweep));
    }

    /** The task itself requests its next run. */
    private boolean runOnce(Runnable task) {
        actor.tell(task);
        return false;
    }

    Limiter limiter(Policy.RateLimit policy) {
        if (!started.getAndSet(true)) {

            CoordinatedShutdown.get(system.classicSystem())
                    .addTask(CoordinatedShutdown.PhaseBeforeClusterShutdown(), "weir-quota-return", this::stop);
        }
        return limiters.computeIfAbsent(policy, QuotaLimiter::new);
    }

    CompletionStage<LimitView.Quota> view(Policy.RateLimit policy, byte[] key) {
        Policy.Quota quota = policy.allowance().quota().orElseThrow();
        Instant end = quota.periodEnd(clock.instant());
        long id = id(policy.name(), quota, end, key);
        return log.read(set(Math.floorMod(id, PARTITIONS)), TIMEOUT).thenApply(stored -> {
            Collection<QuotaSheet> all = sheets(stored).values();
            Set<Long> running = reachable();
            long used = all.stream().mapToLong(sheet -> sheet.claimed(id)).sum();
            long spent =
                    all.stream().mapToLong(sheet -> sheet.spent(id, running)).sum();
            return new LimitView.Quota(quota.requests(), used, end.toString(), spent, used - spent);
        });
    }

    /** Only a node writes its own counts, so a reset is a further sheet with their negative sum. */
    CompletionStage<?> reset(Policy.RateLimit policy, byte[] key) {
        Policy.Quota quota = policy.allowance().quota().orElseThrow();
        Instant end = quota.periodEnd(clock.instant());
        long id = id(policy.name(), quota, end, key);
        String set = set(Math.floorMod(id, PARTITIONS));
        String name = "reset " + id;
        return log.read(set, TIMEOUT).thenCompose(stored -> {
            Map<String, QuotaSheet> sheets = sheets(stored);
            sheets.remove(name);
            Set<Long> running = reachable();
            long credit = -sheets.values().stream()
                    .mapToLong(sheet -> sheet.spent(id, running))
                    .sum();
            String sheet =
                    new QuotaSheet(0, Map.of(id, new QuotaSheet.Row(credit, credit, end.toEpochMilli()))).encode();
            return log.write(Command.of(set, Map.of(name, sheet)), TIMEOUT);
        });
    }

    /** Leaves out the amount, so that a changed quota keeps its counts. Keys, which may be credentials, are not stored. */
    private static long id(String policy, Policy.Quota quota, Instant end, byte[] key) {
        MessageDigest digest = Sha256.digest();
        digest.update((policy + '\n' + quota.per() + '\n' + end + '\n').getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.wrap(digest.digest(key)).getLong();
    }

    /** It has one sheet for each node. */
    private static String set(int partition) {
        return Change.UNFOLLOWED + "quota-" + partition;
    }

    private static Map<String, QuotaSheet> sheets(Map<String, String> stored) {
        Map<String, QuotaSheet> sheets = new HashMap<>();
        stored.forEach((node, text) -> sheets.put(node, QuotaSheet.decode(text)));
        return sheets;
    }

    private Set<Long> reachable() {
        return Members.of(system).reachable().stream()
                .map(member -> member.uniqueAddress().longUid())
                .collect(Collectors.toSet());
    }

    private CompletionStage<Done> stop() {
        actor.tell(() -> {
            stopping = true;
            tick();
        });
        return stopped.completeOnTimeout(Done.getInstance(), STOP_SECONDS, TimeUnit.SECONDS);
    }

    private void tick() {
        for (Partition partition : partitions.values()) {
            if (stopping) {
                partition.ledger.stop();
            }
            partition.ledger.tick(System.nanoTime());
            partition.startRoundIfDue();
            if (partition.busy || !partition.ledger.isIdle(System.nanoTime())) {
                ticks.wake();
                sweeps.wake();
            }
        }
        if (stopping && partitions.values().stream().noneMatch(partition -> partition.busy)) {
            stopped.complete(Done.getInstance());
        }
    }

    private void sweep() {
        limiters.values().forEach(limiter -> limiter.entries.values().removeIf(entry -> entry.cell()
                .isClosed()));
        for (Partition partition : partitions.values()) {
            // Rows only expire in a round, and a full partition may have no other reason for one.
            if (partition.full) {
                partition.full = false;
                partition.startRound();
            }
        }
        if (failedRounds > 1) {
            LOG.warn("quotas could not be stored on a majority of the nodes; until they can, their requests get 503"
                    + " or follow on-owner-unavailable: allow");
        }
        failedRounds = 0;
        if (uncounted > 0) {
            LOG.warn(
                    "{} requests could not be counted because quotas have too many keys; see docs/limits.md",
                    uncounted);
            uncounted = 0;
        }
    }

    private final class Partition {
        final QuotaLedger ledger =
                new QuotaLedger(self, Members.of(system).self().uniqueAddress().longUid());
        final String set;
        final AtomicBoolean woken = new AtomicBoolean();
        boolean busy;
        boolean full;

        Partition(int number) {
            set = set(number);
        }

        /** Any thread. */
        void wake() {
            if (!woken.get() && !woken.getAndSet(true)) {
                actor.tell(() -> {
                    woken.set(false);
                    startRoundIfDue();
                });
            }
        }

        void startRoundIfDue() {
            if (!busy && ledger.isDue(System.nanoTime())) {
                startRound();
            }
        }

        void startRound() {
            if (busy) {
                return;
            }
            // Whether the others are reachable is only known to a member.
            if (!Members.of(system).isServing()) {
                return;
            }
            busy = true;
            ticks.wake();
            Optional<QuotaSheet> sheet = ledger.plan(System.nanoTime(), clock.millis());
            CompletionStage<?> written = sheet.isPresent()
                    ? log.write(Command.of(set, Map.of(self, sheet.get().encode())), TIMEOUT)
                    : CompletableFuture.completedFuture(Done.getInstance());
            written.thenCompose(done -> log.read(set, TIMEOUT))
                    .whenComplete((stored, failure) -> actor.tell(() -> endRound(stored)));
        }

        /** @param stored null if the round failed */
        private void endRound(@Nullable Map<String, String> stored) {
            busy = false;
            if (stored == null) {
                failedRounds++;
                ledger.fail();
                return;
            }
            long now = clock.millis();
            Map<String, QuotaSheet> sheets = sheets(stored);
            stored.forEach((node, text) -> {
                if (!node.equals(self)
                        && Objects.requireNonNull(sheets.get(node)).isExpired(now)) {
                    sheets.remove(node);
                    // Its node may be writing a new one.
                    log.publish(new Command(List.of(Change.put(set, node, text)), List.of(Change.put(set, node, ""))));
                }
            });
            if (ledger.confirm(sheets, reachable())) {
                startRoundIfDue();
            }
        }
    }

    private record Entry(QuotaCell cell, Partition partition) {}

    /** One quota on this node. Admission is a lookup and a compare-and-set. */
    private final class QuotaLimiter implements Limiter {
        final Map<KeyBytes, Entry> entries = new ConcurrentHashMap<>();
        private final String name;
        private final Policy.Quota quota;
        private final QuotaCell.Terms terms;

        QuotaLimiter(Policy.RateLimit policy) {
            name = policy.name();
            quota = policy.allowance().quota().orElseThrow();
            terms = new QuotaCell.Terms(
                    quota.requests(), policy.cost().tokens(), policy.whenOwnerLost() == Policy.WhenOwnerLost.ADMIT);
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus status) {
            Entry entry = entries.get(LOOKUP.get().set(key, start, end));
            long now = clock.millis();
            if (entry == null || !isCurrent(entry.cell(), now)) {
                return Admission.WAIT;
            }
            QuotaCell cell = entry.cell();
            boolean admitted = cell.take();
            if (admitted && cell.isLow()) {
                entry.partition().wake();
            }
            describe(cell, now, status);
            return admitted ? Admission.ADMITTED : cell.isExhausted() ? Admission.DENIED : Admission.WAIT;
        }

        private boolean isCurrent(QuotaCell cell, long nowMillis) {
            return nowMillis < cell.endMillis()
                    && !cell.isClosed()
                    && cell.terms().equals(terms);
        }

        private void describe(QuotaCell cell, long nowMillis, LimitStatus status) {
            status.set(cell.remaining(), TimeUnit.MILLISECONDS.toNanos(cell.endMillis() - nowMillis));
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            byte[] copy = Arrays.copyOfRange(key, start, end);
            actor.tell(() -> enqueue(copy, loop, waiter));
        }

        private void enqueue(byte[] key, Executor loop, Waiter waiter) {
            Entry entry = entry(key);
            LimitStatus status = new LimitStatus();
            if (entry == null) {
                reply(loop, waiter, terms.failsOpen() ? Admission.ADMITTED : Admission.UNDECIDED, status);
                return;
            }
            Consumer<QuotaCell.Decision> callback = decision -> {
                describe(entry.cell(), clock.millis(), status);
                Admission admission =
                        switch (decision) {
                            case ADMITTED -> Admission.ADMITTED;
                            case DENIED -> Admission.DENIED;
                            case UNDECIDED -> Admission.UNDECIDED;
                        };
                reply(loop, waiter, admission, status);
            };
            entry.partition().ledger.await(entry.cell(), callback, System.nanoTime());
            entry.partition().wake();
        }

        @Override
        public void charge(byte[] key, long tokens) {
            Entry known = entries.get(LOOKUP.get().set(key, 0, key.length));
            if (known != null
                    && isCurrent(known.cell(), clock.millis())
                    && known.cell().take(tokens)) {
                return;
            }
            actor.tell(() -> {
                Entry entry = entry(key);
                if (entry != null) {
                    entry.partition().ledger.charge(entry.cell(), tokens);
                    entry.partition().startRoundIfDue();
                }
            });
        }

        /** Null if the key's partition is full. */
        private @Nullable Entry entry(byte[] key) {
            Instant end = quota.periodEnd(clock.instant());
            long id = id(name, quota, end, key);
            Partition partition = partitions.computeIfAbsent(Math.floorMod(id, PARTITIONS), Partition::new);
            ticks.wake();
            QuotaCell cell = partition.ledger.cell(id, terms, end.toEpochMilli(), System.nanoTime());
            if (cell == null) {
                partition.full = true;
                sweeps.wake();
                uncounted++;
                return null;
            }
            Entry entry = new Entry(cell, partition);
            entries.put(new KeyBytes().set(key, 0, key.length), entry);
            return entry;
        }
    }

    private static void reply(Executor loop, Limiter.Waiter waiter, Admission admission, LimitStatus status) {
        try {
            loop.execute(() -> waiter.decided(admission, status));
        } catch (RejectedExecutionException e) {
            LOG.debug("The event loop of a waiting request has ended", e);
        }
    }

    /** A range of bytes as a map key. Only the instances for lookups are set more than once. */
    private static final class KeyBytes implements Comparable<KeyBytes> {
        private byte[] bytes = {};
        private int start;
        private int end;

        KeyBytes set(byte[] array, int from, int to) {
            bytes = array;
            start = from;
            end = to;
            return this;
        }

        @Override
        public int compareTo(KeyBytes other) {
            return Arrays.compare(bytes, start, end, other.bytes, other.start, other.end);
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof KeyBytes that && compareTo(that) == 0;
        }

        @Override
        public int hashCode() {
            return Long.hashCode(Rendezvous.hash(bytes, start, end));
        }
    }
}
