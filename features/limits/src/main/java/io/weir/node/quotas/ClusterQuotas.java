package io.weir.node.quotas;

import io.weir.config.model.Policy;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Home;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.decide.RegionLoss;
import io.weir.node.log.Command;
import io.weir.node.log.LogClient;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Tables;
import io.weir.node.policystate.HeldCredit;
import io.weir.node.policystate.LedgerDriver;
import io.weir.node.quotas.decide.EdgeIsolation;
import io.weir.node.quotas.decide.QuotaAccount;
import io.weir.node.quotas.decide.QuotaCredit;
import io.weir.node.quotas.decide.QuotaGrants;
import io.weir.node.quotas.decide.QuotaKey;
import io.weir.node.quotas.decide.QuotaLedger;
import io.weir.node.state.Limiter;
import io.weir.node.support.LogThrottle;
import io.weir.protocol.admin.LimitView;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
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
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of the {@link QuotaLedger} on the replicated log, on one thread. Credit and
 * unreported counts outlast a removal. Nothing is sent or stored until a quota is used or has standing credit. Thread-safe.
 */
public final class ClusterQuotas {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterQuotas.class);

    private final ActorSystem<?> system;
    private final ClusterLog log;
    private final InstantSource clock;
    private final FormerQuotas former;
    private final QuotaLedger ledger;
    private final LedgerDriver driver;
    private final Map<Terms, QuotaLimiter> limiters = new ConcurrentHashMap<>();
    private final LogThrottle warnings = new LogThrottle();
    private final Steps steps = new Steps();
    private final HeldCredit held;
    private volatile boolean carriedOver;
    private volatile List<Policy.RateLimit> kept = List.of();
    private long renewMillis = Long.MAX_VALUE;
    private long shownNanos;

    public ClusterQuotas(ActorSystem<?> system, InstantSource clock, FormerQuotas former) {
        this.system = system;
        NodeScope scope = NodeScope.of(system);
        this.clock = clock;
        this.former = former;
        log = ClusterLog.get(system);
        held = HeldCredit.of(system);
        ledger = new QuotaLedger(uid(), log.removals()::isMissed);
        driver = new LedgerDriver(scope, "weir-quotas", "quota-claims", steps);
        Members.onNewSelf(system, () -> driver.execute(() -> ledger.continueAs(uid())));
        Members.onChange(system, this::wakeForCredit);
        log.onReturn(this::wakeForCredit);
        log.subscribe(HeldCredit.RECALLS, this::onRecalls);
    }

    private void wakeForCredit() {
        if (!kept.isEmpty()) {
            driver.wake();
        }
    }

    private long uid() {
        return Members.of(system).self().uniqueAddress().longUid();
    }

    public Limiter limiter(Policy.RateLimit policy) {
        return limiterOf(policy);
    }

    private QuotaLimiter limiterOf(Policy.RateLimit policy) {
        return limiters.computeIfAbsent(Terms.of(policy), _ -> {
            // The credit for the former terms would hold up the last requests under the new ones.
            driver.execute(() -> ledger.rest(System.nanoTime()));
            return new QuotaLimiter(policy);
        });
    }

    /** What an account depends on. Any other change of the policy keeps its credit. */
    private record Terms(
            String name, long requests, Policy.Quota.Per per, ZoneId zone, int cost, Policy.WhenOwnerLost whenLost) {
        static Terms of(Policy.RateLimit policy) {
            Policy.Quota quota = policy.allowance().quota().orElseThrow();
            return new Terms(
                    policy.name(),
                    quota.requests(),
                    quota.per(),
                    quota.zone(),
                    policy.cost().tokens(),
                    policy.whenOwnerLost());
        }
    }

    /** Holds credit for these limits from now on, also without requests. Each has a quota with {@code credit}. */
    public void keep(List<Policy.RateLimit> limits) {
        driver.execute(() -> {
            if (!limits.equals(kept)) {
                kept = limits;
                renew();
                driver.advance();
            }
        });
    }

    /** The credit of the next period is taken ahead by as long as credit lasts, so that a cut can span the change. */
    private void renew() {
        long now = clock.millis();
        Map<QuotaAccount, Long> totals = new LinkedHashMap<>();
        renewMillis = Long.MAX_VALUE;
        for (Policy.RateLimit policy : kept) {
            Policy.Quota quota = policy.allowance().quota().orElseThrow();
            QuotaLimiter limiter = limiterOf(policy);
            QuotaAccount present = limiter.begin().account;
            QuotaAccount next = limiter.following(present).account;
            long total = Math.round(quota.requests() * quota.credit());
            long aheadMillis = present.endMillis - Math.round((next.endMillis - present.endMillis) * quota.credit());
            totals.put(present, total);
            if (now >= aheadMillis) {
                totals.put(next, total);
            }
            renewMillis = Math.min(renewMillis, now >= aheadMillis ? present.endMillis : aheadMillis);
        }
        ledger.keep(totals, System.nanoTime());
        showCredit();
    }

    private void showCredit() {
        shownNanos = System.nanoTime();
        Map<QuotaAccount, Long> used = ledger.mostUsed();
        held.set(
                QuotaRows.KIND,
                kept.stream()
                        .map(policy -> {
                            QuotaAccount account = limiterOf(policy).begin().account;
                            double left = ledger.lacksCounts()
                                    ? 0
                                    : Math.max(0, account.credit() - used.getOrDefault(account, 0L));
                            return new HeldCredit.Part(
                                    QuotaRows.KIND,
                                    policy.name(),
                                    (double) account.credit() / account.limit,
                                    left / account.limit);
                        })
                        .toList());
    }

    private void onRecalls(Map<String, String> texts) {
        if (texts.containsKey(QuotaRows.KIND)) {
            // The position includes a change only after its listeners have run.
            log.await(log.position(), ClusterLog.TIMEOUT)
                    .thenRunAsync(
                            () -> {
                                ledger.onRecall(log.position().index(), System.nanoTime());
                                driver.advance();
                            },
                            driver);
        }
    }

    public CompletionStage<LimitView.Quota> view(Policy.RateLimit policy, byte[] bytes) {
        QuotaKey key = Period.at(policy, clock.instant()).key(bytes, 0, bytes.length);
        CompletionStage<Long> lost = grants().thenApply(grants -> grants.lost(key.account(), reachable()));
        return lost.thenCompose(reserved -> count(key)
                .thenApply(spent -> new LimitView.Quota(
                        key.account().limit,
                        spent + reserved,
                        Instant.ofEpochMilli(key.account().endMillis).toString(),
                        spent,
                        reserved)));
    }

    private CompletionStage<Long> count(QuotaKey key) {
        return counts(List.of(key)).thenApply(counts -> counts.getFirst());
    }

    public CompletionStage<?> reset(Policy.RateLimit policy, byte[] bytes) {
        QuotaKey key = Period.at(policy, clock.instant()).key(bytes, 0, bytes.length);
        Rows removal = Rows.of(key.account().table, Rows.Op.PUT, List.of(new Row(QuotaRows.key(key.id()), Row.NONE)));
        Command command = new Command(List.of(), List.of(QuotaRows.reset()), List.of(removal));
        return carryOver()
                .thenCompose(_ -> log.writeRows(command, ClusterLog.TIMEOUT))
                .thenAcceptAsync(
                        written -> ledger.forgetCounts(written.orElseThrow().index()), driver);
    }

    private CompletionStage<?> carryOver() {
        return carriedOver
                ? CompletableFuture.completedFuture(null)
                : former.carryOver().thenRun(() -> carriedOver = true);
    }

    private CompletionStage<QuotaGrants> grants() {
        return carryOver()
                .thenCombine(
                        log.read(QuotaRows.GRANTS, log.withElection(ClusterLog.TIMEOUT)),
                        (_, texts) -> QuotaGrants.decode(texts));
    }

    private CompletionStage<List<Long>> counts(List<QuotaKey> keys) {
        return read(keys, log::get)
                .thenApply(found -> keys.stream()
                        .map(key -> found.counts.getOrDefault(key.id(), 0L))
                        .toList());
    }

    /** Counts by id, at or after that index. */
    private record Found(long index, Map<Long, Long> counts) {}

    private static CompletionStage<Found> read(
            List<QuotaKey> keys, BiFunction<String, List<byte[]>, CompletionStage<LogClient.Selection>> source) {
        CompletionStage<Found> all = CompletableFuture.completedFuture(new Found(Long.MAX_VALUE, new HashMap<>()));
        for (List<QuotaKey> some : keys.stream()
                .collect(Collectors.groupingBy(key -> key.account().table))
                .values()) {
            List<byte[]> rows =
                    some.stream().map(key -> QuotaRows.key(key.id())).toList();
            all = all.thenCombine(source.apply(some.getFirst().account().table, rows), (found, reply) -> {
                IntStream.range(0, some.size())
                        .forEach(i -> found.counts.put(
                                some.get(i).id(), Row.count(reply.rows().get(i).value())));
                return new Found(Math.min(found.index, reply.index()), found.counts);
            });
        }
        return all;
    }

    private void lookUp(QuotaLedger.Lookup lookup) {
        read(lookup.keys(), (table, rows) -> log.getNearby(table, rows, lookup.index()))
                .exceptionally(_ -> new Found(-1, Map.of()))
                .thenAcceptAsync(
                        found -> {
                            ledger.onLookup(found.index, found.counts);
                            driver.advance();
                        },
                        driver);
    }

    private void poll(QuotaLedger.Poll poll) {
        log.watch(poll.table(), poll.shift(), QuotaRows.cursor(poll))
                .thenApply(QuotaRows::page)
                .whenCompleteAsync(
                        (page, _) -> {
                            ledger.onPoll(poll, page, System.nanoTime());
                            driver.advance();
                        },
                        driver);
    }

    private Set<Long> reachable() {
        return Stream.concat(
                        Stream.of(uid()),
                        Members.of(system).reachable().stream()
                                .map(member -> member.uniqueAddress().longUid()))
                .collect(Collectors.toSet());
    }

    private QuotaCredit.Counts local() {
        Optional<Tables> tables = log.votersTables();
        return tables.isPresent() ? new Applied(tables.get()) : QuotaCredit.Counts.NONE;
    }

    private record Applied(Tables tables) implements QuotaCredit.Counts {
        @Override
        public long index() {
            return tables.index();
        }

        @Override
        public long count(QuotaAccount account, long id) {
            return Row.count(tables.table(account.table).get(QuotaRows.key(id)));
        }
    }

    private final class Steps implements LedgerDriver.Ledger {
        private final EdgeIsolation isolation = new EdgeIsolation();
        private @Nullable Members lastMembers;
        private boolean lastIsolated;
        private List<?> lastFacts = List.of();
        private boolean returnsCredit;

        @SuppressWarnings("ReferenceEquality")
        private void note(Members members) {
            boolean isolated = isIsolated(members);
            if (members != lastMembers || isolated != lastIsolated) {
                lastMembers = members;
                lastIsolated = isolated;
                List<?> facts = List.of(reachable(), members.count(), members.hasRegions(), isolated);
                if (!facts.equals(lastFacts)) {
                    lastFacts = facts;
                    ledger.onMembers(members.hasRegions(), isolated, System.nanoTime());
                }
            }
        }

        /** That includes a node that returns, which may have the limits of an old revision. The ledger then begins no step. */
        private boolean isIsolated(Members members) {
            return isolation.update(
                    log.isOutdated() && !log.removals().expectsReturn(),
                    members.hasRegions() && !members.isCore() && !returnsCredit && ledger.hasStandingCredit(),
                    () -> Home.get(system).isNear(members),
                    System.nanoTime());
        }

        @Override
        public void tick() {
            ledger.tick(System.nanoTime());
            if (!kept.isEmpty()) {
                if (clock.millis() >= renewMillis) {
                    renew();
                } else if (System.nanoTime() - shownNanos >= TimeUnit.SECONDS.toNanos(1)) {
                    showCredit();
                }
                driver.wakeAfter(Duration.ofMillis(renewMillis - clock.millis()));
            }
            if (ledger.isStuck(System.nanoTime()) && warnings.tryAcquire()) {
                LOG.warn("quotas could not be stored on a majority of the nodes; until they can, requests beyond"
                        + " this node's credit get 503 or follow on-owner-unavailable: allow");
            }
        }

        @Override
        public void step(boolean stopping) {
            Members members = Members.of(system);
            note(members);
            ledger.nextLookup(local(), System.nanoTime()).ifPresent(ClusterQuotas.this::lookUp);
            if (!members.isCore()) {
                ledger.nextPolls(System.nanoTime()).forEach(ClusterQuotas.this::poll);
            }
            // Whether the others are reachable is only known to a member.
            if ((members.isServing() || stopping) && !log.isOutdated()) {
                ledger.next(local(), members.count(), System.nanoTime(), clock.millis())
                        .ifPresent(step -> take(step)
                                .whenComplete((result, _) -> driver.execute(() -> {
                                    Objects.<Runnable>requireNonNullElse(result, ledger::onFailure)
                                            .run();
                                    driver.advance();
                                })));
            }
        }

        @Override
        public void stop() {
            returnsCredit = true;
            ledger.stop();
            tick();
        }

        @Override
        public boolean isSettled() {
            return ledger.isSettled();
        }

        @Override
        public boolean isIdle() {
            return !isolation.isProlonged() && (ledger.isIdle() || ledger.isResting(System.nanoTime()));
        }
    }

    /** Completes with the call that ends the step. */
    private CompletionStage<Runnable> take(QuotaLedger.Step step) {
        return switch (step) {
            // The log repeats a command without applying it twice, for as long as its caller waits.
            case QuotaLedger.Write write ->
                log.writeRows(QuotaRows.command(write), ClusterLog.UNTIL_WRITTEN)
                        .thenApply(result -> () -> result.ifPresentOrElse(
                                done -> ledger.onWritten(done.index(), done.refused(), done.counts()),
                                ledger::onRejected));
            case QuotaLedger.Peek peek -> counts(peek.keys()).thenApply(counts -> () -> ledger.onCounts(counts));
            case QuotaLedger.Read _ ->
                grants().thenApply(grants -> () -> ledger.onGrants(grants, reachable(), System.nanoTime()));
        };
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Period(QuotaAccount account, byte[] prefix, long sinceMillis) {
        static Period at(Policy.RateLimit policy, Instant now) {
            Policy.Quota quota = policy.allowance().quota().orElseThrow();
            Instant end = quota.periodEnd(now);
            byte[] scope = QuotaRows.prefix(policy.name(), quota, end);
            byte[] prefix = QuotaRows.prefix(policy.counter(), quota, end);
            QuotaAccount account = new QuotaAccount(
                    QuotaRows.id(scope, scope, 0, 0),
                    quota.requests(),
                    policy.cost().tokens(),
                    policy.whenOwnerLost() == Policy.WhenOwnerLost.ADMIT,
                    end.toEpochMilli(),
                    QuotaRows.table(end.toEpochMilli()));
            return new Period(account, prefix, now.toEpochMilli());
        }

        long id(byte[] key, int start, int end) {
            return QuotaRows.id(prefix, key, start, end);
        }

        QuotaKey key(byte[] key, int start, int end) {
            return new QuotaKey(account, id(key, start, end));
        }
    }

    /** It keeps the account of its period, so a late refund adds nothing to the next one. */
    private final class Entry implements Limiter.QuotaEntry {
        private final QuotaAccount account;
        private final long id;

        Entry(QuotaAccount account, long id) {
            this.account = account;
            this.id = id;
        }

        @Override
        public Instant periodEnd() {
            return Instant.ofEpochMilli(account.endMillis);
        }

        @Override
        public void refund() {
            ledger.refunds.add(new QuotaKey(account, id));
            driver.wakeSoon();
        }
    }

    /** One quota on this node. Admission is a hash, a lookup and a compare-and-set. */
    private final class QuotaLimiter implements Limiter {
        private final Policy.RateLimit policy;
        private volatile @Nullable Period current;
        private @Nullable Period following;

        QuotaLimiter(Policy.RateLimit policy) {
            this.policy = policy;
        }

        /** Null until the driver has begun the period. */
        private @Nullable Period current(long nowMillis) {
            Period period = current;
            return period != null && nowMillis >= period.sinceMillis && nowMillis < period.account.endMillis
                    ? period
                    : null;
        }

        /** On the driver's thread. The period after this one, which {@link #begin} takes up. */
        private Period following(QuotaAccount present) {
            if (following == null || following.sinceMillis != present.endMillis) {
                following = Period.at(policy, Instant.ofEpochMilli(present.endMillis));
            }
            return following;
        }

        /** On the driver's thread. */
        private Period begin() {
            Instant now = clock.instant();
            Period period = current(now.toEpochMilli());
            if (period == null) {
                Period before = current;
                period = Period.at(policy, now);
                if (before != null && before.account.endMillis == period.account.endMillis) {
                    period = new Period(before.account, period.prefix, period.sinceMillis); // the clock was set back
                } else {
                    if (following != null && following.account.endMillis == period.account.endMillis) {
                        period = following;
                    }
                    log.dropExpired(now);
                }
                current = period;
            }
            return period;
        }

        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus status) {
            long now = clock.millis();
            Period period = current(now);
            if (period == null) {
                return Admission.WAIT;
            }
            long id = period.id(key, start, end);
            long result = ledger.take(period.account, id, local());
            if (ledger.credit.isUrgent()) {
                driver.wake();
            } else if (period.account.isStanding()) {
                driver.wakeSoon();
            }
            return describe(period.account, id, result, now, status);
        }

        private Admission describe(QuotaAccount account, long id, long result, long nowMillis, LimitStatus status) {
            status.setEntry(new Entry(account, id));
            status.set(Math.max(0, result), TimeUnit.MILLISECONDS.toNanos(account.endMillis - nowMillis));
            return result >= 0 ? Admission.ADMITTED : result == QuotaCredit.DENIED ? Admission.DENIED : Admission.WAIT;
        }

        @Override
        public void await(byte[] bytes, int start, int end, Executor loop, Waiter waiter) {
            byte[] copy = Arrays.copyOfRange(bytes, start, end);
            driver.execute(() -> {
                QuotaKey key = begin().key(copy, 0, copy.length);
                steps.note(Members.of(system));
                ledger.await(key, result -> reply(key, result, loop, waiter), local(), System.nanoTime());
                driver.wake();
            });
        }

        @Override
        public long extraWaitNanos() {
            return RegionLoss.ELECTION_NANOS;
        }

        private void reply(QuotaKey key, long result, Executor loop, Waiter waiter) {
            LimitStatus status = new LimitStatus();
            Admission admission = describe(key.account(), key.id(), result, clock.millis(), status);
            try {
                loop.execute(
                        () -> waiter.decided(admission == Admission.WAIT ? Admission.UNDECIDED : admission, status));
            } catch (RejectedExecutionException e) {
                LOG.debug("The event loop of a waiting request has ended", e);
            }
        }

        @Override
        public void charge(byte[] bytes, long tokens) {
            Period period = current(clock.millis());
            if (period != null) {
                charge(period.key(bytes, 0, bytes.length), tokens);
            } else {
                driver.execute(() -> charge(begin().key(bytes, 0, bytes.length), tokens));
            }
        }

        private void charge(QuotaKey key, long tokens) {
            ledger.credit.charge(key.account(), key.id(), tokens);
            driver.wakeSoon();
            if (ledger.credit.isUrgent()) {
                driver.wake();
            }
        }
    }
}
