package io.weir.node.usage;

import io.weir.node.admin.AdminException;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.NodeScope;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.RowNames;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.Spending;
import io.weir.node.support.OnDemandTask;
import io.weir.node.usage.ClusterUsage.Step;
import io.weir.protocol.admin.Money;
import io.weir.protocol.admin.SpendReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Money and tokens in tables of the log: for each day by consumer and model, and for each minute by either, for alerts. Nothing is sent or
 * stored until something is spent. Thread-safe, never blocks.
 */
public final class ClusterSpending implements Spending, SpendReports {
    private static final NodeCalls.Topic<Boolean, Boolean> FLUSH =
            new NodeCalls.Topic<>("spend-flush", Boolean.class, Boolean.class);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final long DAY_SECONDS = Step.DAY.seconds;

    /** Bound the memory of a node that cannot write, and of a report. */
    private static final int MAX_ROWS = 200_000;

    /** Clients choose the names of tools. Further ones of a day count as {@code (other)}. */
    private static final int MAX_MODELS = 2_000;

    private static final int PAGE_ROWS = 5_000;

    /** Part of the stored format: the columns of a row are those of {@link Spend}. */
    private static final int WIDTH = 6;

    private static final int COST = 4;

    private final NodeCalls calls;
    private final ClusterLog log;
    private final ConsumerKeys keys;
    private final InstantSource clock;
    private final OnDemandTask timer;
    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();
    private Map<Place, long[]> pending = new HashMap<>();
    private CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);
    private final Set<String> models = new HashSet<>();
    private long sweptDay;

    private record Spender(String consumer, String model, long second) {}

    private record Entry(Spender spender, Spend spend) {}

    private record Place(String table, String key) {}

    public ClusterSpending(ActorSystem<?> system, NodeCalls calls, ConsumerKeys keys, InstantSource clock) {
        NodeScope scope = NodeScope.of(system);
        this.calls = calls;
        this.keys = keys;
        this.clock = clock;
        log = ClusterLog.get(system);
        timer = new OnDemandTask(
                "spending", INTERVAL, scope.mailbox("weir-spending").scheduler(), this::flush);
        calls.serve(FLUSH, _ -> flushed());
        scope.onStop(
                "weir-spending",
                () -> scope.clock()
                        .completeOnTimeout(
                                flushed().thenApply(_ -> Done.getInstance()),
                                Done.getInstance(),
                                Duration.ofSeconds(3)));
    }

    @Override
    public void add(String consumer, String model, Spend spend) {
        entries.add(new Entry(new Spender(consumer, model, clock.instant().getEpochSecond()), spend));
        timer.wake();
    }

    private static String days(long day) {
        return Table.expiring("spend", (day + 1 + DailyUsage.KEPT_DAYS) * DAY_SECONDS);
    }

    /** The odd second tells it from the tables of days. */
    private static String minutes(long day) {
        return Table.expiring("spend", (day + 2) * DAY_SECONDS + 1);
    }

    private static String subject(String consumer, String model) {
        String first = ConsumerKeys.inRow(consumer);
        return first + '\0' + RowNames.boundedAfter(first, model);
    }

    /** In the order of time. */
    private static String minute(long second) {
        return Long.toString(10_000 + second % DAY_SECONDS / 60).substring(1);
    }

    /** Returns whether something is left to write. */
    private synchronized boolean flush() {
        Map<Spender, long[]> sums = new LinkedHashMap<>();
        for (Entry entry = entries.poll(); entry != null; entry = entries.poll()) {
            Spend spend = entry.spend;
            long[] counts = {
                spend.requests(),
                spend.inputTokens(),
                spend.cachedTokens(),
                spend.outputTokens(),
                spend.cost(),
                spend.unknown()
            };
            add(sums.computeIfAbsent(entry.spender, _ -> new long[WIDTH]), counts);
        }
        sums.forEach(this::countEverywhere);
        if (!pending.isEmpty() && written.isDone()) {
            write();
        }
        return !pending.isEmpty() || !written.isDone();
    }

    private void countEverywhere(Spender spender, long[] counts) {
        long day = spender.second / DAY_SECONDS;
        if (models.size() < MAX_MODELS) {
            models.add(spender.model);
        }
        String model = models.contains(spender.model) ? spender.model : "(other)";
        count(new Place(days(day), subject(spender.consumer, model)), counts);
        for (String subject :
                new HashSet<>(List.of(subject(spender.consumer, ""), subject("", model), subject("", "")))) {
            count(new Place(minutes(day), subject + '\0' + minute(spender.second)), counts);
        }
    }

    /** Completes with whether the log has all that was added before this call. */
    private CompletableFuture<Boolean> flushed() {
        return lastWrite().thenCompose(_ -> lastWrite());
    }

    private synchronized CompletableFuture<Boolean> lastWrite() {
        flush();
        return written;
    }

    private synchronized void count(Place place, long[] counts) {
        if (pending.size() < MAX_ROWS || pending.containsKey(place)) {
            add(pending.computeIfAbsent(place, _ -> new long[WIDTH]), counts);
        }
    }

    private static void add(long[] sum, long[] more) {
        Arrays.setAll(sum, i -> sum[i] + more[i]);
    }

    private void write() {
        Map<Place, long[]> batch = pending;
        pending = new HashMap<>();
        Map<String, List<Row>> byTable = new HashMap<>();
        batch.forEach((place, counts) -> byTable.computeIfAbsent(place.table, _ -> new ArrayList<>())
                .add(new Row(place.key.getBytes(StandardCharsets.UTF_8), Row.counts(counts))));
        long today = clock.instant().getEpochSecond() / DAY_SECONDS;
        if (sweptDay != today) {
            sweptDay = today;
            models.clear();
            log.dropExpired(clock.instant());
        }
        Rows[] parts = byTable.entrySet().stream()
                .map(table -> Rows.add(table.getKey(), table.getValue(), WIDTH, WIDTH))
                .toArray(Rows[]::new);
        // Only an isolated node fails in time, and it has not sent the command.
        written = log.writeRows(Command.of(parts), ClusterLog.UNTIL_WRITTEN)
                .handle((_, failure) -> {
                    if (failure != null) {
                        batch.forEach(this::count);
                    }
                    return failure == null;
                })
                .toCompletableFuture();
    }

    @Override
    public CompletionStage<SpendReport> completeReport(Query query) {
        return calls.survey(node -> calls.call(node, FLUSH, true, FLUSH_TIMEOUT)
                        .thenCompose(written -> written
                                ? CompletableFuture.completedFuture(true)
                                : CompletableFuture.failedFuture(new IOException(node + " has unwritten counts"))))
                .thenCompose(replies -> calls.withCutOff(replies.missing()))
                .thenCompose(missing -> report(query).thenApply(report -> report.withMissing(missing)));
    }

    @Override
    public CompletionStage<SpendReport> report(Query query) {
        String prefix = query.consumer().map(name -> subject(keys.of(name), "")).orElse(RowNames.start(query.prefix()));
        Map<List<String>, long[]> groups = new HashMap<>();
        long[] total = new long[WIDTH];
        Map<String, Long> costs = new TreeMap<>();
        CompletionStage<?> all = CompletableFuture.completedFuture(null);
        for (long day = query.from().toEpochDay(); day < query.to().toEpochDay(); day++) {
            String table = days(day);
            String date = LocalDate.ofEpochDay(day).toString();
            all = all.thenCompose(_ -> read(table, prefix, bytes(prefix), row -> {
                String[] names = new String(row.key(), StandardCharsets.UTF_8).split("\0", -1);
                if (query.model()
                        .map(model -> RowNames.boundedAfter(names[0], model))
                        .orElse(names[1])
                        .equals(names[1])) {
                    long[] counts = Row.columns(row.value(), WIDTH);
                    List<String> group = List.of(query.byConsumer() ? names[0] : "", query.byModel() ? names[1] : "");
                    add(groups.computeIfAbsent(group, _ -> new long[WIDTH]), counts);
                    add(total, counts);
                    costs.merge(date, counts[COST], Long::sum);
                }
                if (groups.size() > MAX_ROWS) {
                    throw AdminException.badRequest(
                            "by",
                            "The report has more than " + MAX_ROWS + " rows.",
                            "a prefix of consumers, or by=model");
                }
            }));
        }
        return all.thenApply(_ -> new SpendReport(
                query.from().toString(),
                query.to().toString(),
                row("", "", total),
                groups.entrySet().stream()
                        .sorted(Comparator.<Map.Entry<List<String>, long[]>>comparingLong(
                                        group -> -group.getValue()[COST])
                                .thenComparing(group -> group.getKey().toString()))
                        .limit(query.top())
                        .map(group -> row(
                                keys.label(group.getKey().get(0)),
                                group.getKey().get(1),
                                group.getValue()))
                        .toList(),
                Math.max(0, groups.size() - query.top()),
                costs.entrySet().stream()
                        .map(day -> new SpendReport.Day(day.getKey(), Money.text(day.getValue())))
                        .toList(),
                "",
                List.of()));
    }

    @Override
    public CompletionStage<SpendReport.Row> since(Instant start, String consumer, String model) {
        String prefix = subject(keys.of(consumer), model) + '\0';
        long first = start.getEpochSecond() / DAY_SECONDS;
        long[] total = new long[WIDTH];
        Consumer<Row> sum = row -> add(total, Row.columns(row.value(), WIDTH));
        return read(minutes(first), prefix, bytes(prefix + minute(start.getEpochSecond())), sum)
                .thenCompose(_ -> read(minutes(first + 1), prefix, bytes(prefix), sum))
                .thenApply(_ -> row(consumer, model, total));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Passes on the rows with the prefix, from a key on. */
    private CompletionStage<Void> read(String table, String prefix, byte[] from, Consumer<Row> reader) {
        byte[] start = bytes(prefix);
        int size = prefix.isEmpty() ? PAGE_ROWS : PAGE_ROWS / 20;
        return log.scan(table, from.length == 0 ? new byte[1] : from, size).thenComposeAsync(rows -> {
            List<Row> own =
                    rows.stream().takeWhile(row -> row.startsWith(start)).toList();
            own.forEach(reader);
            return own.size() == size
                    ? read(table, prefix, own.get(size - 1).nextKey(), reader)
                    : CompletableFuture.completedFuture(null);
        });
    }

    private static SpendReport.Row row(String consumer, String model, long[] sum) {
        return new SpendReport.Row(consumer, model, sum[0], sum[1], sum[2], sum[3], Money.text(sum[COST]), sum[5]);
    }
}
