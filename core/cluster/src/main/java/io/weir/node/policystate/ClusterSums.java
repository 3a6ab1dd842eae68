package io.weir.node.policystate;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.policystate.decide.SumKey;
import io.weir.node.policystate.decide.SumLedger;
import io.weir.node.policystate.decide.SumTerms;
import io.weir.policy.api.ClusterState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Runs the {@link SumLedger} on the replicated log, on one thread. Credit and reservations outlast
 * a removal. Nothing is sent or stored until a sum is used. Thread-safe.
 */
final class ClusterSums {
    private static final long DAY_MILLIS = 86_400_000;
    private static final String KIND = "budget";

    /** Recalls share so many entries. One that is overwritten before a node has seen it is repeated. */
    private static final int RECALL_ENTRIES = 256;

    private static final Duration RESTING_TICK = Duration.ofMinutes(1);
    private static final int KEY_BYTES = 2 * Long.BYTES;
    private static final CompletionStage<Void> DONE = CompletableFuture.completedFuture(null);

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final InstantSource clock;
    private final SumLedger ledger;
    private final LedgerDriver driver;
    private final HeldCredit held;
    private boolean followsRecalls;
    private long sweptDay;

    ClusterSums(ActorSystem<?> system, InstantSource clock, Path dataDir) {
        this.system = system;
        NodeScope scope = NodeScope.of(system);
        this.clock = clock;
        CreditFile file = new CreditFile(dataDir.resolve("credit"));
        List<CreditFile.Left> left = file.takeLeft();
        ledger = new SumLedger(ClusterLog.get(system).removals()::isMissed, file::open);
        log = ClusterLog.get(system);
        held = HeldCredit.of(system);
        driver = new LedgerDriver(scope, "weir-sums", "policy-sums", new Steps());
        if (!left.isEmpty()) {
            driver.execute(() -> {
                left.stream()
                        .filter(one -> one.key().endMillis() > clock.millis())
                        .forEach(one -> ledger.inherit(one.key(), one.credit(), one.unreported()));
                driver.advance();
            });
        }
    }

    CompletionStage<Optional<ClusterState.Reservation>> reserve(SumKey key, long amount, long ceiling, SumTerms terms) {
        if (ledger.tryReserve(key, amount, ceiling, terms, System.nanoTime())) {
            if (ledger.needsCredit(key)) {
                driver.wake();
            }
            return CompletableFuture.completedFuture(Optional.of(reservation(key, amount)));
        }
        CompletableFuture<Optional<ClusterState.Reservation>> result = new CompletableFuture<>();
        driver.execute(() -> {
            ledger.reserve(key, amount, ceiling, terms, System.nanoTime(), decision -> {
                switch (decision) {
                    case RESERVED -> result.complete(Optional.of(reservation(key, amount)));
                    case DENIED -> result.complete(Optional.empty());
                    case UNKNOWN -> result.completeExceptionally(notStored());
                }
            });
            driver.wake();
        });
        return result;
    }

    private static NotReplicatedException notStored() {
        return new NotReplicatedException("the sum", "no majority has replied");
    }

    private ClusterState.Reservation reservation(SumKey key, long reserved) {
        AtomicBoolean settled = new AtomicBoolean();
        return amount -> {
            ClusterPolicyStates.require(amount >= 0, "an amount of at least 0");
            if (settled.getAndSet(true)) {
                return DONE;
            }
            if (ledger.trySettle(key, reserved, amount)) {
                driver.wakeSoon();
                return DONE;
            }
            CompletableFuture<Boolean> stored = new CompletableFuture<>();
            driver.execute(() -> {
                ledger.settle(key, reserved, amount, stored::complete);
                driver.wake();
            });
            return stored.thenCompose(yes -> yes ? DONE : CompletableFuture.failedFuture(notStored()));
        };
    }

    CompletionStage<ClusterState.Sum> sum(SumKey key) {
        Optional<ClusterState.Sum> known = ledger.justDenied(key, System.nanoTime());
        return known.isPresent() ? CompletableFuture.completedFuture(known.get()) : read(key);
    }

    ClusterState.Sum lastSeen(SumKey key) {
        return ledger.lastSeen(key);
    }

    private CompletionStage<ClusterState.Sum> read(SumKey key) {
        return log.get(
                        table(key),
                        Stream.of(SumLedger.Count.values())
                                .map(count -> row(key, count))
                                .toList())
                .thenApply(found -> found.rows().stream()
                        .mapToLong(row -> Row.count(row.value()))
                        .toArray())
                .thenApply(counts -> new ClusterState.Sum(counts[0], counts[1], counts[2]));
    }

    /** @param once a row that marks this addition */
    CompletionStage<Boolean> raise(SumKey key, long amount, byte[] once) {
        String table = table(key);
        Command command = Command.of(
                Rows.of(table, Rows.Op.EXPECT, List.of(new Row(once, Row.NONE))),
                Rows.add(
                        table,
                        List.of(
                                new Row(once, Row.counts(1)),
                                new Row(row(key, SumLedger.Count.ADDED), Row.counts(amount))),
                        1,
                        1));
        return log.writeRows(command, ClusterPolicyStates.TIMEOUT).thenApply(Optional::isPresent);
    }

    /** Part of the stored format: one table for the periods that end on one day. It stays for one more. */
    private static String table(SumKey key) {
        return Table.expiring("policy-sums", (key.endMillis() / DAY_MILLIS + 2) * DAY_MILLIS / 1000);
    }

    /** Part of the stored format. */
    private static byte[] row(SumKey key, SumLedger.Count count) {
        boolean plain = count == SumLedger.Count.TAKEN;
        ByteBuffer row = ByteBuffer.allocate(KEY_BYTES + (plain ? 0 : 1))
                .putLong(key.high())
                .putLong(key.low());
        return (plain ? row : row.put((byte) (count == SumLedger.Count.SETTLED ? 's' : 'a'))).array();
    }

    /**
     * Whether the row has what nodes have taken, with their credit and their reservations. The row that marks a {@link #raise} has a key
     * of the same length, and the count 1. A sum of which exactly 1 is taken looks the same, so a restore can keep that one unit reserved.
     */
    static boolean isTaken(Row row) {
        return row.key().length == KEY_BYTES && Row.count(row.value()) != 1;
    }

    static boolean isSettled(Row row) {
        return row.key().length == KEY_BYTES + 1 && row.key()[KEY_BYTES] == 's';
    }

    /**
     * Raises what is settled to the rows of a backup, and what is taken by as much, so that the credit which nodes hold still counts.
     * Backups of release 0.4.0 also have what was taken; that is left out.
     *
     * @param live the cluster's row for each of those that {@link #isSettled}
     */
    static Command restore(String table, List<Row> saved, List<Row> live) {
        List<Row> settled = saved.stream().filter(ClusterSums::isSettled).toList();
        List<Row> taken = new ArrayList<>();
        for (int i = 0; i < settled.size(); i++) {
            long missing =
                    Row.count(settled.get(i).value()) - Row.count(live.get(i).value());
            if (missing > 0) {
                taken.add(new Row(Arrays.copyOf(settled.get(i).key(), KEY_BYTES), Row.counts(missing)));
            }
        }
        return Command.of(
                Rows.add(table, taken, 1, 1),
                Rows.add(table, saved.stream().filter(row -> !isTaken(row)).toList(), 0, 1));
    }

    private final class Steps implements LedgerDriver.Ledger {
        @Override
        public void tick() {
            ledger.setRegions(Members.of(system).hasRegions());
            ledger.tick(
                    System.nanoTime(),
                    clock.millis(),
                    !log.isOutdated() || log.removals().expectsReturn());
            if (followsRecalls) {
                held.set(
                        KIND,
                        ledger.held().entrySet().stream()
                                .map(one -> new HeldCredit.Part(
                                        KIND,
                                        one.getKey(),
                                        one.getValue().given(),
                                        one.getValue().remaining()))
                                .toList());
            }
            if (!ledger.held().isEmpty()) {
                followRecalls();
                driver.wakeAfter(RESTING_TICK);
            }
        }

        @Override
        public void step(boolean stopping) {
            Members members = Members.of(system);
            // The size of the credit depends on the number of members, which only a member has, and on the current
            // limits.
            if (members.isServing() && !log.isOutdated()) {
                ledger.next(members.count(), System.nanoTime()).ifPresent(ClusterSums.this::write);
            }
        }

        @Override
        public void stop() {
            ledger.stop();
        }

        @Override
        public boolean isSettled() {
            return ledger.isSettled();
        }

        @Override
        public boolean isIdle() {
            return ledger.isIdle() || ledger.isResting();
        }
    }

    /** The log repeats a command without applying it twice, for as long as its caller waits. */
    private void write(SumLedger.Write write) {
        long today = clock.millis() / DAY_MILLIS;
        if (sweptDay != today) {
            sweptDay = today;
            log.dropExpired(clock.instant());
        }
        log.writeRows(command(write), ClusterLog.UNTIL_WRITTEN)
                .whenComplete((result, failure) -> driver.execute(() -> {
                    if (failure == null && result.isPresent()) {
                        ledger.onWritten(result.get().refused(), result.get().counts(), System.nanoTime());
                        driver.advance();
                    } else {
                        ledger.onFailure();
                        driver.wakeSoon();
                    }
                }));
    }

    /** The claims keep their order, so that the results are in that order too. */
    private static Command command(SumLedger.Write write) {
        List<SumLedger.Claim> claims = write.claims();
        List<Rows> parts = new ArrayList<>();
        List<Row> rows = new ArrayList<>();
        for (int i = 0; i < claims.size(); i++) {
            SumLedger.Claim claim = claims.get(i);
            rows.add(new Row(row(claim.key(), claim.count()), Row.counts(claim.amount(), claim.ceiling())));
            if (i + 1 == claims.size()
                    || claims.get(i + 1).key().endMillis() != claim.key().endMillis()) {
                parts.add(Rows.of(table(claim.key()), Rows.Op.CLAIM, rows));
                rows.clear();
            }
        }
        return new Command(
                List.of(), write.recalls().stream().map(ClusterSums::recall).toList(), parts);
    }

    private static Change recall(SumKey key) {
        return Change.put(
                HeldCredit.RECALLS,
                KIND + Math.floorMod(key.low(), RECALL_ENTRIES),
                key.high() + " " + key.low() + " " + key.endMillis() + " " + UUID.randomUUID());
    }

    /** Begins with the first standing credit. A change of the members changes its size. */
    private void followRecalls() {
        if (!followsRecalls) {
            followsRecalls = true;
            Members.onChange(system, driver::wake);
            log.onReturn(driver::wake);
            log.subscribe(
                    HeldCredit.RECALLS,
                    texts -> driver.execute(() -> {
                        texts.forEach(this::onRecall);
                        driver.advance();
                    }));
        }
    }

    private void onRecall(String id, String text) {
        if (id.startsWith(KIND) && !text.isEmpty()) {
            String[] words = text.split(" ", -1);
            ledger.onRecall(new SumKey(Long.parseLong(words[0]), Long.parseLong(words[1]), Long.parseLong(words[2])));
        }
    }
}
