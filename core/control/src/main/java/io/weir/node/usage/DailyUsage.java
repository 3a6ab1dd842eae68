package io.weir.node.usage;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.RowNames;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.usage.ClusterUsage.Outcome;
import io.weir.node.usage.ClusterUsage.Step;
import io.weir.protocol.admin.ConsumerUsage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The exact counts of each consumer and key for each UTC day, in tables of the log. The tables of {@link UsageStore} merge rare
 * consumers; these do not, and have no other dimension. Consumers are given by their keys. Thread-safe, and blocks only where noted.
 */
public final class DailyUsage {
    private static final Logger LOG = LoggerFactory.getLogger(DailyUsage.class);

    /** Two whole months, and time to write the bills. */
    static final int KEPT_DAYS = 70;

    private static final String KIND = "usage";
    private static final long DAY_SECONDS = Step.DAY.seconds;

    /** Bounds the memory of a node that cannot write. */
    private static final int MAX_PENDING = 200_000;

    /** From so many rows on, they are written before the next interval. */
    private static final int BATCH_ROWS = 20_000;

    private static final int PAGE_ROWS = 2_000;

    // The columns of a row: part of the stored format. The last two are the latest second of the day, from 1.
    private static final int REQUESTS = 0;
    private static final int FORWARDED = 1;
    private static final int COST = 2;
    private static final int BYTES_OUT = 3;
    private static final int BYTES_IN = 4;
    private static final int CACHED = 5;
    private static final int DENIED = 6;
    private static final int ERRORS = 7;
    private static final int LAST_USED = 8;
    private static final int LAST_DENIED = 9;
    private static final int SUMS = LAST_USED;
    private static final int WIDTH = LAST_DENIED + 1;

    /** Pending counts have this column too. It is stored in {@link PlanCounts}. */
    private static final int UNITS = WIDTH;

    private final ClusterLog log;
    private final InstantSource clock;
    private final UnsentCounts unsent;
    private final Path folder;
    private final BillJournal journal;

    /** See {@link PlanCounts#withPrices}. */
    private volatile Map<String, String> prices = Map.of();

    private Map<Subject, long[]> pending = new HashMap<>();
    private CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);
    private @Nullable Command underWay;
    /** Whether a file has the batch that is under way. */
    private boolean isSaved;

    private boolean savingFails;
    private boolean closed;
    private boolean queued;
    private long lastDay;
    private long dropped;

    /** @param plan that the requests are billed under, or empty */
    private record Subject(long day, String consumer, String key, String plan) {}

    /**
     * @param lastUsed and {@code lastDenied} are seconds since 1970, or 0
     * @param requests and {@code denied} are those of today and yesterday
     */
    public record KeyUse(long lastUsed, long lastDenied, long requests, long denied) {}

    /** One consumer's days with requests, in order, and its keys by their names. */
    public record History(Map<LocalDate, ConsumerUsage.Row> days, Map<String, KeyUse> keys) {}

    /** Reads the counts that the last stop has left in the folder. Blocks. */
    public DailyUsage(Path folder, ClusterLog log, InstantSource clock) throws IOException {
        this(folder, log, clock, BillJournal.USUAL_SIZE);
    }

    DailyUsage(Path folder, ClusterLog log, InstantSource clock, int journalSize) throws IOException {
        this.folder = folder;
        unsent = new UnsentCounts(folder, log);
        journal = new BillJournal(folder, unsent.process, journalSize);
        this.log = log;
        this.clock = clock;
    }

    /** Call it before a revision becomes live. Blocks. */
    void prepare(GatewayConfig config) {
        try {
            if (Plan.areBilled(config.plans())) {
                journal.open();
            }
        } catch (IOException e) {
            LOG.warn(
                    "a crash of this node would lose its last billed requests, because {} cannot be written: {}",
                    folder,
                    e.toString());
        }
    }

    void activate(GatewayConfig config) {
        prices = PlanCounts.withPrices(config);
    }

    /** For one event loop. */
    Billing newBilling() {
        return new Billing(journal.newRing());
    }

    /** What an event loop does for a billed request. It takes no lock, and allocates nothing. */
    final class Billing {
        private final BillJournal.Ring ring;

        private Billing(BillJournal.Ring ring) {
            this.ring = ring;
        }

        String withPrice(String plan) {
            return prices.getOrDefault(plan, plan);
        }

        /** Returns the position for {@link #add}. */
        long record(String consumer, String plan, long units) {
            return ring.append(clock.millis() / 1000 / DAY_SECONDS, consumer, plan, units);
        }

        /** On the thread that counts. If the log takes nothing for long, it moves the counts to a file, which blocks. */
        void add(
                UsageTable.Key key,
                String plan,
                long units,
                long bytesIn,
                long bytesOut,
                long cost,
                long nowSeconds,
                long position) {
            synchronized (DailyUsage.this) {
                DailyUsage.this.add(key, plan, units, bytesIn, bytesOut, cost, nowSeconds);
                int quarters = position == 0 ? 0 : ring.counted(position);
                if (quarters >= 2 && !savingFails) {
                    savingFails = !save();
                } else if (quarters >= 1 && written.getNow(false)) {
                    flush();
                }
            }
        }
    }

    public static boolean isTable(String name) {
        return name.startsWith(Change.UNFOLLOWED + KIND + '@');
    }

    private static String table(long day) {
        return Table.expiring(KIND, (day + 1 + KEPT_DAYS) * DAY_SECONDS);
    }

    /** Raises the counts to those of these rows. */
    public static Rows highest(String table, List<Row> rows) {
        return Rows.add(table, rows, 0, WIDTH);
    }

    synchronized void add(
            UsageTable.Key key, String plan, long units, long bytesIn, long bytesOut, long cost, long nowSeconds) {
        Subject subject = new Subject(nowSeconds / DAY_SECONDS, key.consumer(), key.apiKey(), plan);
        long[] counts = pending.size() < MAX_PENDING
                ? pending.computeIfAbsent(subject, _ -> new long[UNITS + 1])
                : pending.get(subject);
        if (counts == null) {
            dropped++;
            return;
        }
        boolean denied =
                key.outcome().equals(Outcome.DENIED.word) || key.outcome().equals(Outcome.UNROUTED.word);
        counts[REQUESTS]++;
        counts[FORWARDED] += key.outcome().equals(Outcome.FORWARDED.word) ? 1 : 0;
        counts[COST] += cost;
        counts[UNITS] += units;
        counts[BYTES_OUT] += bytesOut;
        counts[BYTES_IN] += bytesIn;
        counts[CACHED] += key.outcome().equals(Outcome.CACHED.word) ? 1 : 0;
        counts[DENIED] += denied ? 1 : 0;
        counts[ERRORS] += key.status().equals("5xx") ? 1 : 0;
        counts[denied ? LAST_DENIED : LAST_USED] = nowSeconds % DAY_SECONDS + 1;
        if (pending.size() >= BATCH_ROWS && written.isDone()) {
            flush();
        }
    }

    synchronized boolean hasPending() {
        return !pending.isEmpty() || !unsent.isEmpty() || !written.isDone();
    }

    synchronized long dropped() {
        return dropped;
    }

    /** Completes with whether the log has all that was added before this call. Never fails. */
    synchronized CompletableFuture<Boolean> flush() {
        if (!queued && !(pending.isEmpty() && unsent.isEmpty())) {
            queued = true;
            CompletableFuture<Boolean> before = written;
            CompletableFuture<Boolean> next = new CompletableFuture<>();
            written = next;
            before.thenCompose(_ -> unsent.hasOwn()
                            ? unsent.send().exceptionally(_ -> false)
                            : CompletableFuture.completedFuture(true))
                    .thenCompose(_ -> write())
                    .thenCompose(done -> done ? unsent.send() : CompletableFuture.completedFuture(false))
                    .whenComplete((done, failure) -> next.complete(failure == null && done));
        }
        return written.copy();
    }

    private synchronized CompletionStage<Boolean> write() {
        queued = false;
        if (closed || unsent.hasOwn() || !log.position().history().exists()) {
            return CompletableFuture.completedFuture(false);
        }
        if (pending.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        Map<Subject, long[]> batch = pending;
        pending = new HashMap<>();
        long today = clock.instant().getEpochSecond() / DAY_SECONDS;
        if (lastDay != today) {
            lastDay = today;
            log.dropExpired(clock.instant());
        }
        Command command = begin(batch);
        underWay = command;
        // An isolated node has not sent it. Otherwise the log repeats it without counting twice, however long that
        // takes.
        return log.writeRows(command, ClusterLog.UNTIL_WRITTEN).handle((_, failure) -> {
            endWrite(batch, failure == null);
            return failure == null;
        });
    }

    private Command begin(Map<Subject, long[]> batch) {
        Map<Long, List<Row>> byDay = new TreeMap<>();
        batch.forEach((subject, counts) -> byDay.computeIfAbsent(subject.day, _ -> new ArrayList<>())
                .add(new Row(key(subject.consumer, subject.key), Row.counts(Arrays.copyOf(counts, WIDTH)))));
        // Each voter then reads its table from one end to the other.
        byDay.values().forEach(rows -> rows.sort(Comparator.comparing(Row::key, Arrays::compareUnsigned)));
        Rows[] parts = byDay.entrySet().stream()
                .map(day -> Rows.add(table(day.getKey()), day.getValue(), SUMS, WIDTH))
                .toArray(Rows[]::new);
        Command command = unsent.withReceipt(Command.of(parts).plus(billed(batch)));
        if (UnsentCounts.hasReceipt(command)) {
            journal.sending(UnsentCounts.numberOf(command), UnsentCounts.monthOf(command));
        }
        return command;
    }

    /** Saves what the log may lack for the next start, and writes nothing more. Blocks. */
    synchronized void close() {
        closed = true;
        try {
            if (save()) {
                BillJournal.delete(folder);
            }
        } catch (IOException e) {
            LOG.warn("the journal in {} cannot be deleted: {}", folder, e.toString());
        }
    }

    /** Moves the billed counts that the log may lack to files. Returns false if that fails. */
    private boolean save() {
        if (underWay != null && !isSaved && UnsentCounts.hasReceipt(underWay)) {
            if (!unsent.save(underWay)) {
                return false;
            }
            isSaved = true;
            journal.stored();
        }
        if (pending.keySet().stream().anyMatch(subject -> !subject.plan.isEmpty())) {
            if (!unsent.save(begin(pending))) {
                return false;
            }
            pending = new HashMap<>();
            journal.stored();
        }
        return true;
    }

    private static List<Rows> billed(Map<Subject, long[]> batch) {
        PlanCounts.Additions billed = new PlanCounts.Additions();
        batch.forEach((subject, counts) -> {
            if (!subject.plan.isEmpty()) {
                billed.use(
                        LocalDate.ofEpochDay(subject.day),
                        subject.consumer,
                        subject.plan,
                        counts[REQUESTS],
                        counts[UNITS]);
            }
        });
        return billed.rows();
    }

    private synchronized void endWrite(Map<Subject, long[]> batch, boolean arrived) {
        if (!isSaved && arrived && UnsentCounts.hasReceipt(Objects.requireNonNull(underWay))) {
            journal.stored();
        } else if (!isSaved && !arrived) {
            batch.forEach((subject, counts) -> pending.merge(subject, counts, DailyUsage::sum));
        }
        underWay = null;
        isSaved = false;
        savingFails &= !arrived;
    }

    private static long[] sum(long[] into, long[] more) {
        for (int i = 0; i < into.length; i++) {
            into[i] = i < SUMS || i == UNITS ? into[i] + more[i] : Math.max(into[i], more[i]);
        }
        return into;
    }

    /** The rows of a consumer are neighbours, because names have no zero byte. Longer ones than a row allows end in a hash. */
    private static byte[] key(String consumer, String key) {
        String first = ConsumerKeys.inRow(consumer);
        return (first + '\0' + RowNames.boundedAfter(first, key)).getBytes(StandardCharsets.UTF_8);
    }

    private static String consumer(Row row) {
        String key = new String(row.key(), StandardCharsets.UTF_8);
        return key.substring(0, key.lastIndexOf('\0'));
    }

    /** The first day that is kept. */
    private LocalDate keptSince() {
        return LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC).minusDays(KEPT_DAYS);
    }

    /**
     * The sums of the days from {@code from} up to {@code to}, for the next names. A page has all consumers that have had one of its names.
     *
     * @param after the last name of the previous page; empty for the first
     * @param label from the key of a consumer to the text in its row
     */
    CompletionStage<ConsumerUsage> page(
            LocalDate from, LocalDate to, String prefix, String after, int limit, UnaryOperator<String> label) {
        byte[] first = prefix.getBytes(StandardCharsets.UTF_8);
        byte[] next = (after + ' ').getBytes(StandardCharsets.UTF_8);
        Page page = new Page(first, limit);
        return days(from, to)
                .thenCompose(days -> {
                    byte[] start = after.isEmpty() || Arrays.compareUnsigned(first, next) > 0 ? first : next;
                    CompletionStage<Void> all = CompletableFuture.completedFuture(null);
                    for (long day : days) {
                        all = all.thenCompose(_ -> read(day, start, limit + 1, page::add));
                    }
                    return all;
                })
                .thenApply(_ -> page.report(from, to, label));
    }

    private CompletionStage<List<Long>> days(LocalDate from, LocalDate to) {
        long first = Math.max(from.toEpochDay(), keptSince().toEpochDay());
        return log.tableNames()
                .thenApply(names -> names.stream()
                        .filter(DailyUsage::isTable)
                        .map(name -> Table.expiry(name) / DAY_SECONDS - 1 - KEPT_DAYS)
                        .filter(day -> day >= first && day < to.toEpochDay())
                        .toList());
    }

    /** Passes on rows until the reader returns false. */
    private CompletionStage<Void> read(long day, byte[] from, int expected, Predicate<Row> reader) {
        int size = Math.min(PAGE_ROWS, expected + 1);
        return log.scan(table(day), from, size)
                .thenComposeAsync(rows -> rows.stream().allMatch(reader) && rows.size() == size
                        ? read(day, rows.get(size - 1).nextKey(), expected, reader)
                        : CompletableFuture.completedFuture(null));
    }

    /** The first names of all days that were read so far, and one more. */
    private static final class Page {
        /** By name, and then by the consumer's key. */
        private final NavigableMap<String, Map<String, long[]>> sums = new TreeMap<>(RowNames.ORDER);

        private final byte[] prefix;
        private final int limit;

        Page(byte[] prefix, int limit) {
            this.prefix = prefix;
            this.limit = limit;
        }

        boolean add(Row row) {
            String consumer = consumer(row);
            String name = ConsumerKeys.nameInRow(consumer);
            if (!row.startsWith(prefix) || sums.size() > limit && RowNames.ORDER.compare(name, sums.lastKey()) > 0) {
                return false;
            }
            sums.computeIfAbsent(name, _ -> new TreeMap<>())
                    .merge(consumer, Row.columns(row.value(), WIDTH), DailyUsage::sum);
            if (sums.size() > limit + 1) {
                sums.pollLastEntry();
            }
            return true;
        }

        ConsumerUsage report(LocalDate from, LocalDate to, UnaryOperator<String> label) {
            List<ConsumerUsage.Row> rows = sums.values().stream()
                    .limit(limit)
                    .flatMap(ofName -> ofName.entrySet().stream())
                    .map(sum -> row(label.apply(sum.getKey()), sum.getValue()))
                    .toList();
            String next = sums.size() > limit ? Objects.requireNonNull(sums.lowerKey(sums.lastKey())) : "";
            return new ConsumerUsage(from.toString(), to.toString(), rows, next, List.of(), List.of());
        }

        private static ConsumerUsage.Row row(String consumer, long[] sum) {
            return new ConsumerUsage.Row(
                    consumer,
                    sum[REQUESTS],
                    sum[FORWARDED],
                    sum[CACHED],
                    sum[DENIED],
                    sum[ERRORS],
                    sum[COST],
                    sum[BYTES_IN],
                    sum[BYTES_OUT]);
        }
    }

    CompletionStage<History> history(String consumer, LocalDate from) {
        byte[] prefix = key(consumer, "");
        Map<String, KeyUse> uses = new ConcurrentHashMap<>();
        Map<Long, long[]> sums = new ConcurrentHashMap<>();
        return days(from, LocalDate.MAX)
                .thenCompose(days -> CompletableFuture.allOf(days.stream()
                        .map(day -> read(day, prefix, 8, row -> {
                                    if (!row.startsWith(prefix)) {
                                        return false;
                                    }
                                    sums.merge(day, Row.columns(row.value(), WIDTH), DailyUsage::sum);
                                    return note(uses, day, row, prefix);
                                })
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)))
                .thenApply(_ -> {
                    Map<LocalDate, ConsumerUsage.Row> days = new TreeMap<>();
                    sums.forEach((day, sum) ->
                            days.put(LocalDate.ofEpochDay(day), Page.row(Consumer.nameOf(consumer), sum)));
                    return new History(days, uses);
                });
    }

    /** Those of the consumers that have requests on a day that is kept. Reads one row for each day and consumer at most. */
    CompletionStage<Set<String>> withRequests(List<String> consumers) {
        Set<String> found = ConcurrentHashMap.newKeySet();
        return days(keptSince(), LocalDate.MAX).thenCompose(days -> {
            CompletionStage<?> all = CompletableFuture.completedFuture(found);
            for (long day : days) {
                all = all.thenCompose(_ -> CompletableFuture.allOf(consumers.stream()
                        .filter(consumer -> !found.contains(consumer))
                        .map(consumer -> noteIfCounted(day, consumer, found))
                        .toArray(CompletableFuture<?>[]::new)));
            }
            return all.thenApply(_ -> found);
        });
    }

    private CompletableFuture<Void> noteIfCounted(long day, String consumer, Set<String> found) {
        byte[] prefix = key(consumer, "");
        return log.scan(table(day), prefix, 1)
                .thenAccept(rows -> {
                    if (!rows.isEmpty() && rows.getFirst().startsWith(prefix)) {
                        found.add(consumer);
                    }
                })
                .toCompletableFuture();
    }

    /** The use of a consumer's API keys since that day, by their names. */
    CompletionStage<Map<String, KeyUse>> keys(String consumer, LocalDate from) {
        byte[] prefix = key(consumer, "");
        Map<String, KeyUse> uses = new ConcurrentHashMap<>();
        return days(from, LocalDate.MAX)
                .thenCompose(days -> CompletableFuture.allOf(days.stream()
                        .map(day -> read(day, prefix, 8, row -> row.startsWith(prefix) && note(uses, day, row, prefix))
                                .toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new)))
                .thenApply(_ -> uses);
    }

    private boolean note(Map<String, KeyUse> uses, long day, Row row, byte[] prefix) {
        long[] counts = Row.columns(row.value(), WIDTH);
        boolean recent = day >= clock.instant().getEpochSecond() / DAY_SECONDS - 1;
        uses.merge(
                new String(row.key(), prefix.length, row.key().length - prefix.length, StandardCharsets.UTF_8),
                new KeyUse(
                        time(day, counts, LAST_USED),
                        time(day, counts, LAST_DENIED),
                        recent ? counts[REQUESTS] : 0,
                        recent ? counts[DENIED] : 0),
                (one, other) -> new KeyUse(
                        Math.max(one.lastUsed, other.lastUsed),
                        Math.max(one.lastDenied, other.lastDenied),
                        one.requests + other.requests,
                        one.denied + other.denied));
        return true;
    }

    private static long time(long day, long[] counts, int column) {
        return counts[column] == 0 ? 0 : day * DAY_SECONDS + counts[column] - 1;
    }
}
