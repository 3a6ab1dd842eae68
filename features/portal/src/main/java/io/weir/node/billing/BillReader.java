package io.weir.node.billing;

import io.weir.config.model.Consumer;
import io.weir.node.auth.Revocations;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.events.BlockingLog;
import io.weir.node.log.Row;
import io.weir.node.log.RowNames;
import io.weir.node.usage.PlanCounts;
import io.weir.protocol.admin.Bill;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Reads the lines of a closed month, or computes those of an open one, for some customers at a time. Blocks. */
final class BillReader {
    /** Late counts of so many earlier months become corrections. */
    private static final int CORRECTED_MONTHS = 2;

    private static final int BLOCK_ROWS = 2_000;

    /** Read beyond a block, because its last name can have further rows. */
    private static final int SPARE_ROWS = 20;

    private final BlockingLog log;
    private final StoredConsumers stored;
    private final ConsumerKeys keys;
    private final Revocations revocations;
    private final Ledger ledger;
    private final Tariff tariff;
    private final List<Tariff> corrected = new ArrayList<>();

    /**
     * @param lines by the key of their customer, in the order of rows. It has all customers that have had one of its names
     * @param last its last name; empty at the end
     */
    record Block(Map<String, List<Bill.Line>> lines, String last) {}

    BillReader(
            BlockingLog log,
            StoredConsumers stored,
            ConsumerKeys keys,
            Revocations revocations,
            Ledger ledger,
            YearMonth month) {
        this.revocations = revocations;
        this.log = log;
        this.stored = stored;
        this.keys = keys;
        this.ledger = ledger;
        tariff = ledger.tariff(month);
        // While the month before is open, that one has the corrections.
        for (int back = 1; back <= CORRECTED_MONTHS && ledger.closed().containsKey(month.minusMonths(back)); back++) {
            corrected.add(0, ledger.tariff(month.minusMonths(back)));
        }
    }

    /** @param after the last name of the previous block; empty for the first */
    Block read(String after) {
        return read(new Names(after + ' ', "", BLOCK_ROWS, () -> stored.search("", after, BLOCK_ROWS, "", _ -> true)));
    }

    /** The lines of one stored consumer, without those of others that have had its name. */
    List<Bill.Line> readOne(Consumer consumer) {
        String name = RowNames.bounded(consumer.name());
        Names one = new Names(
                name, name, 0, () -> stored.find(consumer.name()).stream().toList());
        return read(one).lines.getOrDefault(ConsumerKeys.inRow(consumer.key()), List.of());
    }

    private Block read(Names names) {
        Map<String, List<Bill.Line>> lines = new TreeMap<>(RowNames.ORDER);
        Ledger.Head head = ledger.closed().get(tariff.month());
        if (head != null) {
            names.read(Ledger.TABLE, head.lines(), (key, row) -> lines.put(key, Ledger.linesOf(row)));
        } else {
            facts(names).forEach((key, facts) -> lines.put(key, names.reach(key) ? linesOf(facts) : List.of()));
            lines.values().removeIf(List::isEmpty);
        }
        return new Block(lines, names.last);
    }

    /** Customers are read before their changes: {@link Charges} allows for a change that a customer lacks, but not for the opposite. */
    private Map<String, Facts> facts(Names names) {
        Map<String, Facts> all = new HashMap<>();
        Function<String, Facts> of = key -> all.computeIfAbsent(key, Facts::new);
        names.read(PlanChanges.CONFIGURED, "", (key, row) -> of.apply(key).current = Ledger.parse(row, Customer.class));
        log.catchUp(); // a consumer may have moved out of the configuration just now
        for (Consumer consumer : names.storedConsumers()) {
            all.remove(RowNames.bounded(consumer.name()));
            of.apply(ConsumerKeys.inRow(consumer.key())).current = Customer.of(consumer);
        }
        YearMonth first = tariff.month().minusMonths(corrected.size());
        for (String table : monthlyTables(first)) {
            YearMonth month = PlanCounts.monthOf(table);
            if (PlanCounts.isTable(table)) {
                names.read(table, "", (key, row) -> {
                    int end = key.indexOf('\0');
                    of.apply(key.substring(0, end)).count(month, key.substring(end + 1), PlanCounts.of(row.value()));
                });
            } else {
                names.read(table, "", (key, row) -> {
                    Customer contact = Ledger.parse(row, Customer.class);
                    if (key.endsWith(Customer.SIGNED_UP)) {
                        of.apply(key.substring(0, key.length() - Customer.SIGNED_UP.length())).signedUp = contact;
                    } else {
                        of.apply(key).recorded = contact;
                    }
                });
            }
        }
        for (Ledger.Head earlier : ledger.closed().subMap(first, tariff.month()).values()) {
            names.read(
                    Ledger.TABLE,
                    earlier.lines(),
                    (key, row) -> of.apply(key).billed(earlier.bill().month(), Ledger.linesOf(row)));
        }
        return all;
    }

    private List<String> monthlyTables(YearMonth first) {
        return log.log().tableNames().toCompletableFuture().join().stream()
                .filter(table -> SavedBills.isMonthly(table)
                        && !PlanCounts.monthOf(table).isBefore(first))
                .sorted()
                .toList();
    }

    private List<Bill.Line> linesOf(Facts facts) {
        Customer recorded = facts.recorded == null ? facts.signedUp : facts.recorded;
        Customer customer = facts.current == null ? recorded : facts.current.completedBy(recorded);
        String name = Consumer.nameOf(customer.key());
        Charges charges = new Charges(
                customer,
                facts.current == null ? keys.label(customer.key()) : name,
                facts.counts,
                RevokedDays.sinceMillis(revocations.revokedAtMillis(Revocations.Kind.CONSUMER, name)));
        List<Bill.Line> lines = new ArrayList<>(charges.lines(tariff));
        for (Tariff closed : corrected) {
            lines.addAll(charges.corrections(
                    tariff.month(),
                    closed,
                    facts.billed.getOrDefault(closed.month().toString(), List.of())));
        }
        return lines;
    }

    /** What the tables have of one customer. */
    private static final class Facts {
        final NavigableMap<YearMonth, Map<String, PlanCounts>> counts = new TreeMap<>();

        /** By the month whose counts they have. */
        final Map<String, List<Bill.Line>> billed = new HashMap<>();

        @Nullable
        Customer current;

        @Nullable
        Customer recorded;

        Customer signedUp;

        Facts(String key) {
            signedUp = Customer.unknown(key);
        }

        void count(YearMonth month, String plan, PlanCounts counted) {
            counts.computeIfAbsent(month, _ -> new TreeMap<>()).put(plan, counted);
        }

        void billed(String month, List<Bill.Line> lines) {
            for (Bill.Line line : lines) {
                billed.computeIfAbsent(line.corrects().isEmpty() ? month : line.corrects(), _ -> new ArrayList<>())
                        .add(line);
            }
        }
    }

    /** The names of one block. Each table with too many rows for them makes it end earlier. */
    private final class Names {
        private final String from;
        private final int expectedRows;
        private final Supplier<List<Consumer>> consumers;
        private String last;
        private int rows;

        /** @param last empty for no end */
        Names(String from, String last, int expectedRows, Supplier<List<Consumer>> consumers) {
            this.from = from;
            this.last = last;
            this.expectedRows = expectedRows;
            this.consumers = consumers;
        }

        boolean reach(String key) {
            return last.isEmpty() || RowNames.ORDER.compare(ConsumerKeys.nameInRow(key), last) <= 0;
        }

        private boolean take(String key) {
            if (!reach(key)) {
                return false;
            }
            if (++rows == BLOCK_ROWS) {
                last = ConsumerKeys.nameInRow(key);
            }
            return true;
        }

        List<Consumer> storedConsumers() {
            rows = 0;
            return consumers.get().stream()
                    .takeWhile(consumer -> take(RowNames.bounded(consumer.name())))
                    .toList();
        }

        /** The reader gets each key without the prefix. */
        void read(String table, String prefix, BiConsumer<String, Row> reader) {
            rows = 0;
            byte[] start = Ledger.key(prefix);
            log.stream(table, Ledger.key(prefix + from), expectedRows + SPARE_ROWS)
                    .takeWhile(row -> row.startsWith(start))
                    .map(row -> Map.entry(Ledger.text(row).substring(prefix.length()), row))
                    .takeWhile(row -> take(row.getKey()))
                    .forEach(row -> reader.accept(row.getKey(), row.getValue()));
        }
    }
}
