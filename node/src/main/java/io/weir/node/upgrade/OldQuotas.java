package io.weir.node.upgrade;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Predecessor;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.cluster.SystemActors;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.quotas.FormerQuotas;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.support.OnDemandTask;
import io.weir.node.upgrade.decide.QuotaSheet;
import io.weir.node.upgrade.decide.SheetClaims;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;

/**
 * Counts quotas in the sheets of release 0.3.0 while a member runs it, and afterwards adds the sheets to the tables. The partitions are
 * confined to one actor. Thread-safe, never blocks.
 */
public final class OldQuotas implements FormerQuotas {
    /** Sheets that are in the tables stay under this prefix until they expire, so that a {@link Latecomer} does not add them again. */
    static final String COUNTED = Change.UNFOLLOWED + "counted-";

    private static final int PARTITIONS = 256;
    private static final Duration TICK = Duration.ofMillis(50);

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final InstantSource clock;
    private final String self;
    private final ActorRef<Runnable> actor;
    private final OnDemandTask ticks;
    private final Map<String, SheetClaims> partitions = new HashMap<>();
    private final Set<String> busy = new HashSet<>();

    public OldQuotas(ActorSystem<?> system, InstantSource clock) {
        this.system = system;
        this.clock = clock;
        log = ClusterLog.get(system);
        self = system.address().hostPort();
        actor = SystemActors.tasks(system, "weir-old-quotas", Props.empty());
        ticks = Periodic.onDemand(system, "old-quotas", TICK, () -> {
            actor.tell(() -> partitions.forEach(this::advance));
            return false;
        });
    }

    @Override
    public boolean isInCharge() {
        return log.isPredecessorInCharge();
    }

    private static String set(QuotaKey key) {
        return OldKeys.QUOTAS + Math.floorMod(key.id(), PARTITIONS);
    }

    static String counted(String set) {
        return COUNTED + set.substring(OldKeys.QUOTAS.length());
    }

    @Override
    public void await(QuotaKey key, LongConsumer callback, Runnable otherwise) {
        use(key, claims -> claims.await(new SheetClaims.Waiter(key, callback, otherwise, System.nanoTime())));
    }

    @Override
    public void charge(QuotaKey key, long tokens, Runnable otherwise) {
        if (isInCharge()) {
            use(key, claims -> claims.charge(key, tokens));
        } else {
            otherwise.run();
        }
    }

    private void use(QuotaKey key, Consumer<SheetClaims> task) {
        actor.tell(() -> {
            SheetClaims claims = partitions.computeIfAbsent(
                    set(key),
                    set -> new SheetClaims(
                            self, Members.of(system).self().uniqueAddress().longUid()));
            task.accept(claims);
            advance(set(key), claims);
        });
    }

    private void advance(String set, SheetClaims claims) {
        claims.tick(System.nanoTime());
        Predecessor old = log.predecessor().filter(Predecessor::isInCharge).orElse(null);
        if (busy.contains(set)) {
            ticks.wake();
        } else if (old == null) {
            claims.handOver();
        } else if (claims.isDue()) {
            ticks.wake();
            busy.add(set);
            round(old, set, claims.plan(clock.millis()))
                    .whenComplete((sheets, failure) -> actor.tell(() -> {
                        busy.remove(set);
                        if (sheets != null && claims.confirm(sheets, reachable())) {
                            advance(set, claims);
                        }
                    }));
        }
    }

    /** Never writes to the log, where the sheet may have been counted already. */
    private CompletionStage<Map<String, QuotaSheet>> round(Predecessor old, String set, Optional<QuotaSheet> sheet) {
        CompletionStage<?> written = sheet.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : write(old, Change.put(set, self, sheet.get().encode()));
        return written.thenCompose(done -> old.read(set)).thenApply(OldQuotas::sheets);
    }

    private static CompletionStage<?> write(Predecessor old, Change sheet) {
        return old.write(Command.of(List.of(sheet)), false)
                .orElseGet(() -> CompletableFuture.failedFuture(
                        new NotReplicatedException("the count", "the cluster is moving to the log")));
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

    /** Only a node writes its own counts, so a reset is a further sheet with their negative sum. */
    @Override
    public CompletionStage<Long> count(QuotaKey key, boolean resets) {
        return log.read(set(key), ClusterLog.TIMEOUT)
                .thenApply(OldQuotas::sheets)
                .thenCompose(sheets -> {
                    String name = "reset " + key.id();
                    if (resets) {
                        sheets.remove(name);
                    }
                    Set<Long> running = reachable();
                    long spent = sheets.values().stream()
                            .mapToLong(sheet -> sheet.spent(key.id(), running))
                            .sum();
                    QuotaSheet negative = new QuotaSheet(
                            0, Map.of(key.id(), new QuotaSheet.Row(-spent, -spent, key.account().endMillis)));
                    return resets
                            ? write(log.predecessor().orElseThrow(), Change.put(set(key), name, negative.encode()))
                                    .thenApply(done -> 0L)
                            : CompletableFuture.completedFuture(spent);
                });
    }

    @Override
    public CompletionStage<?> carryOver() {
        return carryOver(log, clock.millis());
    }

    /** Another node may do the same at the same time. */
    static CompletionStage<?> carryOver(ClusterLog log, long nowMillis) {
        return log.unfollowedSets().thenCompose(sets -> {
            List<String> due =
                    sets.stream().filter(set -> set.startsWith(OldKeys.QUOTAS)).toList();
            if (due.isEmpty()) {
                sets.stream().filter(set -> set.startsWith(COUNTED)).forEach(set -> expire(log, set, nowMillis));
                return CompletableFuture.completedFuture(null);
            }
            return CompletableFuture.allOf(due.stream()
                            .map(set -> log.read(set, ClusterLog.TIMEOUT)
                                    .thenCompose(
                                            texts -> log.writeRows(move(set, texts, nowMillis), ClusterLog.TIMEOUT))
                                    .toCompletableFuture())
                            .toArray(CompletableFuture<?>[]::new))
                    .thenCompose(done -> carryOver(log, nowMillis).thenRun(() -> {}));
        });
    }

    private static void expire(ClusterLog log, String set, long nowMillis) {
        log.read(set, ClusterLog.TIMEOUT)
                .thenAccept(texts -> log.publish(Command.of(sheets(texts).entrySet().stream()
                        .filter(sheet -> sheet.getValue().isExpired(nowMillis))
                        .map(sheet -> Change.put(set, sheet.getKey(), ""))
                        .toList())));
    }

    /** Adds the sheets of one partition to the tables, once. Pure. */
    static Command move(String set, Map<String, String> texts, long nowMillis) {
        List<Change> changes = new ArrayList<>();
        Map<Long, Map<Long, Long>> byEnd = new TreeMap<>();
        texts.forEach((node, text) -> {
            changes.add(Change.put(set, node, ""));
            changes.add(Change.put(counted(set), node, text));
            QuotaSheet.decode(text).rows().forEach((id, row) -> {
                if (!row.isExpired(nowMillis)) {
                    byEnd.computeIfAbsent(row.endMillis(), end -> new TreeMap<>())
                            .merge(id, row.claimed(), Long::sum);
                }
            });
        });
        List<Rows> counts = new ArrayList<>();
        byEnd.forEach((end, sums) -> counts.add(Rows.add(
                QuotaRows.table(end),
                sums.entrySet().stream()
                        .filter(sum -> sum.getValue() > 0)
                        .map(sum -> new Row(QuotaRows.key(sum.getKey()), Row.counts(sum.getValue())))
                        .toList(),
                1,
                1)));
        return new Command(Command.of(set, texts).changes(), changes, counts);
    }
}
