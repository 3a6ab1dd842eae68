package io.weir.node.billing;

import io.weir.config.model.Consumer;
import io.weir.config.model.Plan;
import io.weir.node.auth.Revocations;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.events.BlockingLog;
import io.weir.node.events.ClusterEvents;
import io.weir.node.events.LeaderLoop;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Rows;
import io.weir.node.state.NodeServices;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.protocol.admin.Bill;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** Reports bills on any node, and closes months on the one that leads. While no plan has a price, nothing runs. Thread-safe. */
final class ClusterBills implements BillReports {
    /** Its one entry has the oldest open month, if there is one. Any other text makes the leading node look for it. */
    static final String SIGNAL = "billing";

    private static final String OPEN = "open";
    private static final Duration OVERDUE = Duration.ofHours(1);

    /** Bounds the time of one page. */
    private static final int MAX_BLOCKS = 10;

    private static final int STATEMENTS = 12;

    private final BlockingLog log;
    private final Snapshots snapshots;
    private final StoredConsumers stored;
    private final ConsumerKeys keys;
    private final Executor blocking;
    private final InstantSource clock;
    private final PlanChanges changes;
    private final CountingNodes nodes;
    private final ClusterEvents events;
    private final LeaderLoop loop;
    private volatile Revocations revocations = Revocations.NONE;
    private volatile String signal = "";
    private volatile BooleanSupplier isCurrent = () -> false;
    private CompletionStage<?> lastStatements = CompletableFuture.completedFuture(true);

    ClusterBills(ActorSystem<?> system, NodeServices services, CountingNodes nodes, InstantSource clock) {
        this.nodes = nodes;
        this.clock = clock;
        log = new BlockingLog(ClusterLog.get(system));

        snapshots = services.get(Snapshots.class);
        stored = services.get(StoredConsumers.class);
        keys = services.get(ConsumerKeys.class);
        events = services.get(ClusterEvents.class);
        blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        changes = new PlanChanges(log, stored, clock);
        loop = new LeaderLoop(system, clock, "bills", this::step);
        services.get(ConsumerStore.class)
                .observedBy((command, edits) -> inUse() ? command.plus(changes.of(edits)) : command);
        log.log().subscribe(SIGNAL, texts -> {
            signal = texts.getOrDefault(OPEN, signal);
            wake();
        });
        snapshots.onActivate(_ -> wake());
        Members.onChange(system, this::wake);
    }

    /** @param runsLatest whether this node runs the configuration that its copy of the log has */
    void start(BooleanSupplier runsLatest, Revocations revoked) {
        revocations = revoked;
        revoked.onEnding(this::revokedDays);
        isCurrent = runsLatest;
        wake();
    }

    private List<Rows> revokedDays(String consumer, long sinceMillis, boolean renewed) {
        LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        return inUse()
                ? RevokedDays.sinceMillis(sinceMillis)
                        .marks(keys.of(consumer), renewed ? today.plusDays(1) : today)
                        .rows()
                : List.of();
    }

    /** Makes the leading node look for a month to close. */
    static Change reminder() {
        return Change.put(SIGNAL, OPEN, UUID.randomUUID().toString());
    }

    private boolean inUse() {
        return !signal.isEmpty()
                || Plan.areBilled(snapshots.current().document().plans());
    }

    private void wake() {
        if (inUse()) {
            loop.wake();
        }
    }

    /** With the prices of this node's revision. Blocks. */
    private Ledger ledger() {
        log.catchUp();
        if (inUse() && isCurrent.getAsBoolean()) {
            Snapshot snapshot = snapshots.current();
            changes.record(snapshot.revision(), snapshot.document());
        }
        return Ledger.read(log);
    }

    private Instant step() {
        if (!isCurrent.getAsBoolean()) {
            return clock.instant().plus(LeaderLoop.AFTER_FAILURE);
        }
        String seen = signal;
        Ledger ledger = ledger();
        Instant now = clock.instant();
        Optional<YearMonth> oldest = ledger.open(now).stream().findFirst();
        String next = oldest.map(YearMonth::toString).orElse("");
        if (!next.equals(seen)) {
            log.write(new Command(List.of(Change.put(SIGNAL, OPEN, seen)), List.of(Change.put(SIGNAL, OPEN, next))));
        }
        if (oldest.isEmpty()) {
            return inUse() ? MonthClosing.due(Tariff.monthOf(now)) : Instant.MAX;
        }
        return new MonthClosing(log, events, ledger.tariff(oldest.get()), reader(ledger, oldest.get()))
                .closeIfDue(nodes, now);
    }

    private BillReader reader(Ledger ledger, YearMonth month) {
        return new BillReader(log, stored, keys, revocations, ledger, month);
    }

    private Optional<YearMonth> dueAt(Instant time) {
        return Optional.of(signal)
                .filter(text -> text.matches("\\d{4}-\\d\\d"))
                .map(YearMonth::parse)
                .filter(month -> MonthClosing.due(month).isBefore(time));
    }

    @Override
    public Optional<YearMonth> overdue() {
        return signal.isEmpty() ? Optional.empty() : dueAt(clock.instant().minus(OVERDUE));
    }

    /** A timer misses that the clock was set or the machine was suspended, so reports also remind of a month that has ended. */
    private <T> CompletionStage<T> report(Function<Ledger, T> report) {
        return CompletableFuture.supplyAsync(
                () -> {
                    dueAt(clock.instant()).ifPresent(_ -> log.log().publish(Command.of(List.of(reminder()))));
                    return report.apply(ledger());
                },
                blocking);
    }

    @Override
    public CompletionStage<Bill.Months> months() {
        return report(ledger -> new Bill.Months(
                ledger.closed().values().stream().map(Ledger.Head::bill).toList(),
                ledger.open(clock.instant()).stream().map(YearMonth::toString).toList()));
    }

    /** One after the other, so that customers cannot occupy all threads that may block. */
    @Override
    public synchronized CompletionStage<List<Statement>> statements(Consumer consumer) {
        CompletionStage<List<Statement>> next =
                lastStatements.handleAsync((_, _) -> readStatements(consumer), blocking);
        lastStatements = next;
        return next;
    }

    private List<Statement> readStatements(Consumer consumer) {
        Ledger ledger = Ledger.read(log);
        return Stream.concat(ledger.open(clock.instant()).stream(), ledger.closed().keySet().stream())
                .sorted(Comparator.reverseOrder())
                .limit(STATEMENTS)
                .map(month -> new Statement(
                        month,
                        ledger.closed().containsKey(month),
                        reader(ledger, month).readOne(consumer)))
                .filter(statement -> !statement.lines().isEmpty())
                .toList();
    }

    @Override
    public CompletionStage<Optional<Bill>> page(Query query) {
        return report(ledger -> {
            Ledger.Head head = ledger.closed().get(query.month());
            if (head != null) {
                return Optional.of(page(
                        ledger,
                        query,
                        head.bill().closedAt(),
                        new CountingNodes.Gaps(
                                head.bill().missing(), head.bill().crashes())));
            }
            return ledger.open(clock.instant()).contains(query.month())
                    ? Optional.of(page(
                            ledger,
                            query,
                            "",
                            query.after().isEmpty() ? nodes.flush(query.month()) : CountingNodes.Gaps.NONE))
                    : Optional.empty();
        });
    }

    private Bill page(Ledger ledger, Query query, String closedAt, CountingNodes.Gaps gaps) {
        Tariff tariff = ledger.tariff(query.month());
        Page page = new Page(query, tariff.zero());
        String next = page.fill(reader(ledger, query.month()));
        return new Bill(
                query.month().toString(),
                closedAt,
                tariff.currency(),
                page.lines,
                page.count,
                page.sum.toPlainString(),
                next,
                gaps.missing(),
                gaps.crashes());
    }

    private static final class Page {
        private final Query query;
        private final List<Bill.Line> lines = new ArrayList<>();
        private long count;
        private BigDecimal sum;

        Page(Query query, BigDecimal zero) {
            this.query = query;
            sum = zero;
        }

        /** Returns its last name; empty at the end of the bill. */
        String fill(BillReader reader) {
            String last = query.after();
            int blocks = 0;
            do {
                BillReader.Block block = reader.read(last);
                for (var customer : block.lines().entrySet()) {
                    String name = ConsumerKeys.nameInRow(customer.getKey());
                    if (isFull() && !name.equals(last)) {
                        return last;
                    }
                    last = name;
                    customer.getValue().stream().filter(query.wanted()).forEach(this::add);
                }
                last = block.last();
            } while (!last.isEmpty() && !isFull() && ++blocks < MAX_BLOCKS);
            return last;
        }

        private boolean isFull() {
            return query.limit() > 0 && count >= query.limit();
        }

        private void add(Bill.Line line) {
            count++;
            sum = sum.add(new BigDecimal(line.amount()));
            if (query.limit() > 0) {
                lines.add(line);
            }
        }
    }
}
