package io.weir.node.usage;

import io.weir.config.model.EnumNames;
import io.weir.node.cluster.CursorPull;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.log.RowNames;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.Worker;
import io.weir.protocol.admin.ConsumerUsage;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Crash;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The requests of all nodes over time: counts, stores and copies them, and answers queries. Counts are kept under the keys of consumers;
 * queries and reports have their names. Thread-safe, never blocks. */
public final class ClusterUsage implements AutoCloseable {
    private static final NodeCalls.Topic<Tap, byte[]> LIVE =
            new NodeCalls.Topic<>("usage-live", Tap.class, byte[].class);
    private static final NodeCalls.Topic<Boolean, Boolean> FLUSH =
            new NodeCalls.Topic<>("usage-flush", Boolean.class, Boolean.class);
    private static final Duration WRITE_DAILY = Duration.ofSeconds(3);
    static final Duration DRAIN = Duration.ofMillis(100);

    private static final NodeCalls.Topic<Query, UsageReport> REPORT =
            new NodeCalls.Topic<>("usage-report", Query.class, UsageReport.class);
    private static final NodeCalls.Topic<Query, UsageReport> STORED =
            new NodeCalls.Topic<>("usage-stored", Query.class, UsageReport.class);

    private static final CursorPull.Settings<UsageStore.Cursor> COPY = new CursorPull.Settings<>(
            "usage", "usage-sync", new UsageStore.Cursor(0, 0), Duration.ofSeconds(3), Duration.ofSeconds(3), true);

    /** For time zones, and clocks of other nodes that are ahead. */
    private static final Duration MARGIN = Duration.ofDays(1);

    private static final Duration COMPACT = Duration.ofMinutes(1);

    private final Worker counting = new Worker("weir-usage");
    private final Worker disk = new Worker("weir-usage-disk");

    /** Reports and compaction take turns, so that memory holds only one of them, and no file expires under a report. */
    private final Worker reports = new Worker("weir-usage-reports");

    private final UsageCollector collector;
    private final UsageStore store;
    private final CrashLog crashes;
    private final UsageReplicator replicator;
    private final CursorPull<UsageStore.Cursor> copies;
    private final OnDemandTask draining;
    private final OnDemandTask compaction;
    private final Optional<DailyUsage> daily;
    private final OnDemandTask writing;
    private final Function<Query, CompletionStage<UsageReport>> complete;
    private final Function<Query, CompletionStage<UsageReport>> stored;
    private final ConsumerKeys consumerKeys;
    private final NodeCalls calls;
    private final InstantSource clock;
    private volatile boolean started;

    /** The number of damaged files when all segments were last listed again. */
    private final AtomicInteger rewoundAt = new AtomicInteger();

    /** The same for {@link #fetchAgain}. Confined to the thread of the disk. */
    private int fetchedAt;

    record Tap(long millis, boolean own) {}

    /** Stands for the rarest values of a dimension when there are too many. */
    public static final String OTHER = "(other)";

    /** {@code STATUS} is the class, such as {@code 5xx}. {@code ENDPOINT} is only kept by the minute, and not by consumer. {@code KEY} is the name of an API key. {@code REGION} is that of the node. */
    public enum Dimension {
        API,
        VERSION,
        ROUTE,
        UPSTREAM,
        ENDPOINT,
        CONSUMER,
        METHOD,
        STATUS,
        KEY,
        OUTCOME,
        REGION,
        COUNTRY,
        ASN
    }

    /** What the gateway did with a request. {@code LOCAL} is any other response of its own, such as a file or a redirect. {@code UNROUTED} requests have lost their route in a recent change. */
    public enum Outcome {
        FORWARDED,
        CACHED,
        DENIED,
        FAILED,
        LOCAL,
        UNROUTED;
        public final String word = EnumNames.of(this);
    }

    public enum Sort {
        REQUESTS,
        ERRORS,
        BYTES,
        P99
    }

    /** The resolutions, in UTC. */
    public enum Step {
        MINUTE(60),
        HOUR(3_600),
        DAY(86_400);

        public final long seconds;

        Step(long seconds) {
            this.seconds = seconds;
        }

        public long floor(long epochSecond) {
            return epochSecond - Math.floorMod(epochSecond, seconds);
        }

        public long ceiling(long epochSecond) {
            return floor(epochSecond + seconds - 1);
        }

        /** The start of the step that has this time. Only days depend on the zone. */
        public Instant start(Instant time, ZoneId zone) {
            return this == DAY
                    ? LocalDate.ofInstant(time, zone).atStartOfDay(zone).toInstant()
                    : Instant.ofEpochSecond(floor(time.getEpochSecond()));
        }

        /** The start of the step after it. */
        public Instant next(Instant time, ZoneId zone) {
            return this == DAY
                    ? LocalDate.ofInstant(time, zone)
                            .plusDays(1)
                            .atStartOfDay(zone)
                            .toInstant()
                    : start(time, zone).plusSeconds(seconds);
        }
    }

    /** @param top the number of keys to return */
    public record Selection(List<Dimension> by, Map<Dimension, String> where, Sort sort, int top) {
        public static Selection of(Map<Dimension, String> where, Dimension... by) {
            return new Selection(List.of(by), where, Sort.REQUESTS, Integer.MAX_VALUE);
        }

        public boolean uses(Dimension dimension) {
            return by.contains(dimension) || where.containsKey(dimension);
        }

        boolean usesLocations() {
            return uses(Dimension.COUNTRY) || uses(Dimension.ASN);
        }

        boolean usesConsumers() {
            return uses(Dimension.CONSUMER) || uses(Dimension.KEY);
        }
    }

    /**
     * The period is widened to the resolution that is kept. Reports that must not overlap {@link #round} it first.
     *
     * @param compare also count the period before
     * @param zone in which the steps of a day begin
     */
    public record Query(
            Instant from, Instant to, Selection selection, Optional<Step> step, boolean compare, ZoneId zone) {
        public Query(Instant from, Instant to, Selection selection, Optional<Step> step, boolean compare) {
            this(from, to, selection, step, compare, ZoneOffset.UTC);
        }
    }

    /** What one run of a node has counted in one period. The field names are stored in backups. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Counts(Step step, long start, long origin, long requests, byte[] table) {
        public Counts {
            Objects.requireNonNull(step);
            Objects.requireNonNull(table);
        }

        public boolean intact() {
            return start == step.floor(start) && requests >= 0 && UsageTable.isIntact(table);
        }
    }

    /**
     * @param periods each is read when it is needed; empty if it has expired by then
     * @param missing nodes whose latest counts may be missing
     */
    public record Export(
            List<Supplier<CompletionStage<Optional<Counts>>>> periods, List<String> missing, List<Crash> crashes) {}

    /** @param missing nodes whose latest requests may be missing */
    public record KeyUses(Map<String, DailyUsage.KeyUse> byName, List<String> missing) {
        public DailyUsage.KeyUse of(String key) {
            return byName.getOrDefault(RowNames.bounded(key), new DailyUsage.KeyUse(0, 0, 0, 0));
        }
    }

    /** Answers other nodes at once; periodic work begins with {@link #start}. */
    public ClusterUsage(
            Path folder,
            long maxBytes,
            NodeCalls calls,
            InstantSource clock,
            Optional<DailyUsage> daily,
            ConsumerKeys consumerKeys,
            String region)
            throws IOException {
        this.consumerKeys = consumerKeys;
        this.daily = daily;
        this.calls = calls;
        draining = new OnDemandTask("usage-count", DRAIN, counting.scheduler(calls.timers()), this::drain);
        compaction = new OnDemandTask("usage-compaction", COMPACT, reports.scheduler(calls.timers()), this::compactNow);
        writing = new OnDemandTask("usage-daily", WRITE_DAILY, counting.scheduler(calls.timers()), this::writeDaily);
        this.clock = clock;
        calls.serve(FLUSH, _ -> flushDaily());
        collector = new UsageCollector(clock, daily, region);
        store = new UsageStore(folder, maxBytes, clock);
        replicator = new UsageReplicator(collector, store, calls, disk, this::compactSoon);
        crashes = new CrashLog(folder, calls, disk, clock);
        copies = new CursorPull<>(COPY, calls, disk.scheduler(calls.timers()), replicator);
        store.onDamage(() -> disk.call(Executors.callable(this::fetchAgain)));
        complete = calls.onCore(REPORT, this::reportHere);
        stored = calls.onCore(
                STORED, query -> reports.call(() -> read(query, calls.isCore() ? List.of() : calls.cores())));
        calls.serve(
                LIVE,
                wanted -> counting.call(() -> collector.openTap(wanted.own))
                        .thenApplyAsync(
                                tap -> collector.closeTap(tap).encode(),
                                CompletableFuture.delayedExecutor(
                                        wanted.millis, TimeUnit.MILLISECONDS, counting.executor())));
    }

    public void start() {
        started = true;
        copies.start();
        if (daily.filter(DailyUsage::hasPending).isPresent()) {
            writing.wake();
        }
        compactSoon();
    }

    /** See {@link CursorPull#catchUp}. */
    public CompletionStage<?> catchUp() {
        return copies.catchUp();
    }

    /** Many damaged files share one listing of all segments. */
    private void fetchAgain() {
        int damaged = store.damaged();
        if (fetchedAt != damaged && calls.isCore()) {
            fetchedAt = damaged;
            copies.rewind();
            copies.catchUp();
            compactSoon();
        }
    }

    /** Reads the files of a stopped node. Blocks. */
    public static void verify(Path folder, FileCheck check) throws IOException {
        UsageStore.verify(folder, check);
        CrashLog.verify(folder, check);
        UnsentCounts.verify(folder, check);
    }

    /** Reads this node's files, and fetches the counts of damaged ones again. Blocks. */
    public void verify(FileCheck check) throws IOException {
        store.verify(check);
        crashes.verify(check);
    }

    private boolean drain() {
        boolean counted = collector.hasCounted();
        if (counted) {
            copies.changed();
            crashes.onTraffic();
            if (daily.filter(DailyUsage::hasPending).isPresent()) {
                writing.wake();
            }
        }
        return counted;
    }

    private boolean writeDaily() {
        return daily.filter(days -> !days.flush().getNow(false)).isPresent();
    }

    private CompletionStage<Boolean> flushDaily() {
        return counting.call(() -> {
                    collector.drain();
                    return daily;
                })
                .thenCompose(
                        days -> days.map(DailyUsage::flush).orElseGet(() -> CompletableFuture.completedFuture(true)));
    }

    /** Completes when the daily counts have all requests that have ended, with the nodes that have not confirmed it. */
    public CompletionStage<List<String>> flushAll() {
        return calls.survey(FLUSH, true, WRITE_DAILY)
                .thenApply(replies -> Stream.concat(
                                replies.missing().stream(),
                                replies.byNode().keySet().stream()
                                        .filter(node -> !replies.byNode().getOrDefault(node, false)))
                        .toList())
                .thenCompose(calls::withCutOff);
    }

    /** The use of a consumer's API keys in that period. */
    public CompletionStage<KeyUses> keys(String consumer, Duration period) {
        LocalDate from = LocalDate.ofInstant(clock.instant().minus(period), ZoneOffset.UTC);
        return daily.map(days -> flushAll()
                        .thenCompose(missing -> days.keys(consumerKeys.of(consumer), from)
                                .thenApply(uses -> new KeyUses(uses, missing))))
                .orElseGet(() -> CompletableFuture.completedFuture(new KeyUses(Map.of(), List.of())));
    }

    /** @param flush whether all nodes first write what they have counted */
    public CompletionStage<DailyUsage.History> history(String consumer, LocalDate from, boolean flush) {
        if (daily.isEmpty()) {
            return CompletableFuture.completedFuture(new DailyUsage.History(Map.of(), Map.of()));
        }
        String key = consumerKeys.of(consumer);
        return flush
                ? flushAll().thenCompose(_ -> daily.get().history(key, from))
                : daily.get().history(key, from);
    }

    /** Those of these keys of consumers that have daily counts. */
    public CompletionStage<Set<String>> withRequests(List<String> keys) {
        return daily.map(days -> flushAll().thenCompose(_ -> days.withRequests(keys)))
                .orElseGet(() -> CompletableFuture.completedFuture(Set.of()));
    }

    /** See {@link DailyUsage#page}. The first page includes every request that had ended before the call. */
    CompletionStage<ConsumerUsage> consumers(LocalDate from, LocalDate to, String prefix, String after, int limit) {
        if (daily.isEmpty()) {
            return CompletableFuture.completedFuture(
                    new ConsumerUsage(from.toString(), to.toString(), List.of(), "", List.of(), List.of()));
        }
        if (!after.isEmpty()) {
            return daily.get().page(from, to, prefix, after, limit, consumerKeys::label);
        }
        return flushAll()
                .thenCompose(missing -> daily.get()
                        .page(from, to, prefix, after, limit, consumerKeys::label)
                        .thenCombine(crashes(from, to), (page, inPeriod) -> page.with(missing, inPeriod)));
    }

    /** The crashes that may have lowered the counts of the UTC days from {@code from} up to {@code to}. */
    public CompletionStage<List<Crash>> crashes(LocalDate from, LocalDate to) {
        return crashes.ofAllNodes()
                .thenCombine(
                        crashes.ofEdgeNodes(),
                        (seen, own) -> CrashLog.within(
                                Stream.concat(seen.stream(), own.stream()).toList(),
                                from.atStartOfDay().toInstant(ZoneOffset.UTC),
                                to.atStartOfDay().toInstant(ZoneOffset.UTC)));
    }

    private void compactSoon() {
        if (started) {
            compaction.wake();
        }
    }

    /** Without new counts or unmerged changes, there is work only after the end of an hour. */
    private boolean compactNow() {
        long now = clock.instant().getEpochSecond() - COMPACT.toSeconds();
        compaction.wakeAfter(Duration.ofSeconds(Step.HOUR.ceiling(now + 1) + 1 - now));
        try {
            return store.compact();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    CompletableFuture<Boolean> compact() {
        return reports.call(store::compact);
    }

    /** Takes the requests of one event loop. */
    public Consumer<ExchangeRecord> forLoop() {
        return forLoop(collector, draining);
    }

    /** The warm-up uses this too, since another method reference would be another class to the JIT compiler. */
    static Consumer<ExchangeRecord> forLoop(UsageCollector collector, OnDemandTask draining) {
        return collector.forLoop(draining::wake);
    }

    public void registerMetrics(Metrics metrics) {
        metrics.counter("weir.usage.dropped", "Requests that are missing from usage reports", this::dropped);
    }

    /** Requests that could not be counted. */
    public long dropped() {
        return collector.dropped() + daily.map(DailyUsage::dropped).orElse(0L);
    }

    /** Hands all counts to the core nodes, before this one leaves. Never fails. */
    public CompletionStage<List<String>> handOver() {
        return copies.handOver()
                .thenCombine(
                        calls.clock().completeOnTimeout(flushDaily(), false, WRITE_DAILY), (missing, _) -> missing);
    }

    /** Includes every request that had ended before the call, and has stored them on all core nodes that are not missing. */
    public CompletionStage<UsageReport> report(Query query) {
        return complete.apply(withKeys(query)).thenApply(this::withNames);
    }

    private Query withKeys(Query query) {
        return new Query(query.from, query.to, withKeys(query.selection), query.step, query.compare, query.zone);
    }

    private Selection withKeys(Selection selection) {
        Map<Dimension, String> where = new HashMap<>(selection.where);
        where.computeIfPresent(Dimension.CONSUMER, (_, name) -> consumerKeys.of(name));
        return new Selection(selection.by, where, selection.sort, selection.top);
    }

    private UsageReport withNames(UsageReport report) {
        Map<String, String> labels = new HashMap<>();
        return report.withValues(
                EnumNames.of(Dimension.CONSUMER), key -> labels.computeIfAbsent(key, consumerKeys::label));
    }

    /** As {@link #report}, with the crashes that may have lowered it. */
    CompletionStage<UsageReport> reportWithCrashes(Query query) {
        return report(query)
                .thenCombine(
                        crashes.ofAllNodes(),
                        (report, all) -> report.withCrashes(
                                CrashLog.within(all, Instant.parse(report.from()), Instant.parse(report.to()))));
    }

    /** Includes every request that had ended before the call. Only on a core node. */
    public CompletionStage<Export> export() {
        return flushAll()
                .thenCompose(_ -> reports.call(this::findDamage))
                .thenCompose(_ -> copies.pullAll(true))
                .thenCompose(calls::withCutOff)
                .thenCompose(missing -> crashes.ofAllNodes()
                        .thenCompose(all -> disk.call(() -> new Export(
                                store.exported().stream().map(this::reader).toList(),
                                missing,
                                CrashLog.within(
                                        Stream.concat(
                                                        all.stream(),
                                                        store.lacking().stream().map(ClusterUsage::asCrash))
                                                .toList(),
                                        Instant.MIN,
                                        Instant.MAX)))));
    }

    /** The head of a backup names what is lost, so damage must be known before it is written. */
    private boolean findDamage() throws IOException {
        int before = store.damaged();
        store.verifySegments(new FileCheck());
        if (store.damaged() != before) {
            copies.rewind();
        }
        return true;
    }

    /** The format of backups has no other place for a loss. */
    private static Crash asCrash(UsageStore.Segment lost) {
        return new Crash(
                Crash.DAMAGED_DISK,
                Instant.ofEpochSecond(lost.start()).toString(),
                Instant.ofEpochSecond(lost.start() + lost.step().seconds - 1).toString());
    }

    private Supplier<CompletionStage<Optional<Counts>>> reader(UsageStore.Segment period) {
        return () -> reports.call(() -> store.export(period)
                .map(content -> new Counts(
                        period.step(),
                        period.start(),
                        period.origin(),
                        content.segment().requests(),
                        content.bytes())));
    }

    /** Stores the counts that are newer than this node's, so a repetition adds nothing. Completes with their number. */
    public CompletionStage<Integer> restore(List<Counts> all) {
        return disk.call(() -> {
            int added = 0;
            for (Counts counts : all) {
                UsageStore.Segment segment =
                        new UsageStore.Segment(counts.step, counts.start, counts.origin, counts.requests);
                if (store.needs(segment)) {
                    store.put(new UsageStore.Content(segment, counts.table));
                    added++;
                }
            }
            store.flush();
            copies.changed();
            compactSoon();
            return added;
        });
    }

    /** Those of a backup, so that reports of its counts name them. */
    public CompletionStage<Void> restoreCrashes(List<Crash> all) {
        return CompletableFuture.runAsync(() -> crashes.addAll(all), disk.executor());
    }

    /** The member with this id has been removed without leaving. */
    public void onLost(String node, String id, Instant time) {
        crashes.onLost(node, id, time);
    }

    private CompletionStage<UsageReport> reportHere(Query query) {
        int damaged = store.damaged();
        if (rewoundAt.getAndSet(damaged) != damaged) {
            copies.rewind();
        }
        return copies.pullAll(true)
                .thenCompose(calls::withCutOff)
                .thenCompose(missing -> reports.call(() -> read(query, missing)))
                .thenCompose(report ->
                        store.damaged() == damaged ? CompletableFuture.completedFuture(report) : reportHere(query));
    }

    /** From the copy of one core node, which is some seconds behind. */
    public CompletionStage<UsageReport> stored(Query query) {
        return stored.apply(withKeys(query)).thenApply(this::withNames);
    }

    private UsageReport read(Query query, List<String> missing) throws IOException {
        long first = query.from().getEpochSecond();
        long last = query.to().minusNanos(1).getEpochSecond();
        Instant from = Instant.ofEpochSecond(store.resolutionAt(first).floor(first));
        Instant to = Instant.ofEpochSecond(store.resolutionAt(last).ceiling(last + 1));
        Optional<UsageGroups.Earlier> earlier = Optional.empty();
        if (query.compare()) {
            UnaryOperator<Instant> back = periodBefore(from, to, query.zone());
            earlier =
                    Optional.of(new UsageGroups.Earlier(groups(query, from, to, back), round(back.apply(from)), from));
        }
        ZoneId labels = query.step().equals(Optional.of(Step.DAY)) ? query.zone() : ZoneOffset.UTC;
        return groups(query, from, to, time -> time)
                .report(from, to, query.step().map(_ -> labels), earlier, missing);
    }

    /** Whole days are shifted in the calendar, because a change of daylight saving time gives them different lengths. */
    private static UnaryOperator<Instant> periodBefore(Instant from, Instant to, ZoneId zone) {
        if (Step.DAY.start(from, zone).equals(from) && Step.DAY.start(to, zone).equals(to)) {
            long days = ChronoUnit.DAYS.between(from.atZone(zone), to.atZone(zone));
            return time -> time.atZone(zone).minusDays(days).toInstant();
        }
        return time -> time.minus(Duration.between(from, to));
    }

    /** @param shift from a time of the report to the time that is counted for it */
    private UsageGroups groups(Query query, Instant from, Instant to, UnaryOperator<Instant> shift) throws IOException {
        UsageGroups groups = new UsageGroups(query.selection());
        if (query.step().isEmpty()) {
            add(groups, UsageGroups.NO_TIME, shift.apply(from), shift.apply(to));
            return groups;
        }
        Step step = query.step().get();
        // Only the steps that can have counts are visited, however long the period is.
        Duration ahead = Duration.between(shift.apply(from), from);
        Instant oldest = keptSince(Step.DAY).minus(MARGIN).plus(ahead);
        Instant end = earliest(to, clock.instant().plus(MARGIN).plus(ahead));
        for (Instant start = from.isBefore(oldest) ? oldest : from; start.isBefore(end); ) {
            Instant label = step.start(start, query.zone());
            Instant next = step.next(start, query.zone());
            add(groups, label.getEpochSecond(), shift.apply(start), shift.apply(earliest(next, to)));
            start = next;
        }
        return groups;
    }

    private static Instant earliest(Instant one, Instant other) {
        return one.isBefore(other) ? one : other;
    }

    private void add(UsageGroups groups, long label, Instant from, Instant to) throws IOException {
        groups.addLost(store.read(
                round(from).getEpochSecond(),
                round(to).getEpochSecond(),
                groups.longestStep(),
                groups.usesConsumers(),
                content -> groups.add(label, content.segment().start(), content.bytes())));
    }

    /** Counts on all nodes from now on for a few seconds. */
    public CompletionStage<UsageReport> live(Selection selection, Duration length) {
        return live(selection, length, false);
    }

    /** As {@link #live}, for the gateway's own decisions, which other live reports must not crowd out. */
    public CompletionStage<UsageReport> watch(Selection selection, Duration length) {
        return live(selection, length, true);
    }

    private CompletionStage<UsageReport> live(Selection selection, Duration length, boolean own) {
        Instant from = clock.instant().truncatedTo(ChronoUnit.MILLIS);
        return calls.survey(LIVE, new Tap(length.toMillis(), own), length.plusSeconds(2))
                .thenCompose(replies -> reports.call(() -> {
                    UsageGroups groups = new UsageGroups(withKeys(selection));
                    for (byte[] table : replies.byNode().values()) {
                        groups.add(UsageGroups.NO_TIME, from.getEpochSecond(), table);
                    }
                    return withNames(groups.report(
                            from, from.plus(length), Optional.empty(), Optional.empty(), replies.missing()));
                }));
    }

    /** The oldest time that is kept in this resolution. */
    public Instant keptSince(Step step) {
        return Instant.ofEpochSecond(store.keptSince(step));
    }

    /**
     * Where the counts can be divided for this time: at its minute, or at the nearest hour or UTC day if only these are kept. Both
     * ends of a period are rounded alike, so that neighbouring periods count no request twice.
     */
    public Instant round(Instant time) {
        Step kept = !time.isBefore(keptSince(Step.MINUTE))
                ? Step.MINUTE
                : time.isBefore(keptSince(Step.HOUR)) ? Step.DAY : Step.HOUR;
        return Instant.ofEpochSecond(
                kept.floor(time.getEpochSecond() + (kept == Step.MINUTE ? 0 : (kept.seconds - 1) / 2)));
    }

    /** Saves the last counts. Call after the event loops have stopped. */
    @Override
    public void close() {
        collector.drain();
        daily.ifPresent(DailyUsage::close);
        replicator.save();
        disk.call(() -> {
            store.close();
            return true;
        });
        crashes.close();
        Stream.of(counting, reports, disk).forEach(Worker::stop);
    }
}
