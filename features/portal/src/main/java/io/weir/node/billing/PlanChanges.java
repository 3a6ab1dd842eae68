package io.weir.node.billing;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.node.consumers.ConsumerKeys;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.events.BlockingLog;
import io.weir.node.log.Change;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.usage.PlanCounts;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Records when consumers get and leave plans, who the deleted ones were, and when prices change. Thread-safe. */
record PlanChanges(BlockingLog log, StoredConsumers stored, InstantSource clock) {
    /** Part of the stored format: each {@link Customer} of the configuration that was recorded last, by its key. */
    static final String CONFIGURED = Change.UNFOLLOWED + "bill-configured";

    /** Part of the stored format: the kind of the tables with each {@link Customer} that was deleted or got another external id in a month, by its key. */
    static final String CONTACTS = "bill-contacts";

    /** The row of {@link #CONFIGURED} with the revision. Names have no zero byte. */
    private static final byte[] REVISION = {0};

    /** Prices from further in the future were recorded by a node with a wrong clock. */
    private static final Duration MAX_SKEW = Duration.ofHours(1);

    /** What is stored together with changes of stored consumers. */
    List<Rows> of(List<ConsumerStore.Edit> edits) {
        Changes changes = new Changes(clock.instant());
        edits.stream()
                .filter(edit -> !edit.moved())
                .forEach(edit -> changes.add(
                        StoredConsumers.read(edit.before()).map(Customer::of),
                        StoredConsumers.read(edit.after()).map(Customer::of)));
        return changes.rows();
    }

    /** Records the prices and the consumers of a revision, unless a node has recorded this or a later one. Blocks. */
    void record(long revision, GatewayConfig config) {
        Row last;
        do {
            last = new Row(REVISION, log.get(CONFIGURED, REVISION));
        } while (Row.count(last.value()) < revision && !log.write(command(last, revision, config)));
    }

    private Command command(Row last, long revision, GatewayConfig config) {
        Instant now = clock.instant();
        Map<String, Customer> before = new HashMap<>();
        log.forEach(CONFIGURED, last.nextKey(), row -> before.put(Ledger.text(row), Ledger.parse(row, Customer.class)));
        List<Row> puts = new ArrayList<>(List.of(new Row(REVISION, Row.counts(revision))));
        Changes changes = new Changes(now);
        // A stored consumer hides a configured one of its name, for example one that is being moved.
        for (Consumer consumer : config.consumers()) {
            Customer next = Customer.of(consumer);
            Customer known = before.remove(ConsumerKeys.inRow(next.key()));
            if (!next.equals(known)) {
                puts.add(next.row());
                if (last.value().length > 0 && !stored.has(consumer.name())) {
                    changes.add(Optional.ofNullable(known), Optional.of(next));
                }
            }
        }
        before.forEach((key, gone) -> {
            puts.add(new Row(Ledger.key(key), Row.NONE));
            if (!stored.has(gone.key())) {
                changes.add(Optional.of(gone), Optional.empty());
            }
        });
        return Command.of(
                        Rows.of(CONFIGURED, Rows.Op.EXPECT, List.of(last)),
                        Rows.of(CONFIGURED, Rows.Op.PUT, puts),
                        Ledger.put(newPrices(config, now)))
                .plus(changes.rows());
    }

    private List<Row> newPrices(GatewayConfig config, Instant now) {
        Tariff.PriceList next = Tariff.PriceList.of(config);
        var last = Objects.requireNonNullElse(
                Ledger.read(log).prices().floorEntry(now.plus(MAX_SKEW)),
                Map.entry(Instant.EPOCH, Tariff.PriceList.NONE));
        Instant earliest = last.getKey().plusMillis(1);
        return next.equals(last.getValue())
                ? List.of()
                : List.of(Ledger.priceRow(now.isBefore(earliest) ? earliest : now, next));
    }

    private static final class Changes {
        private final PlanCounts.Additions counts = new PlanCounts.Additions();
        private final List<Row> contacts = new ArrayList<>();
        private final LocalDate day;

        Changes(Instant now) {
            day = LocalDate.ofInstant(now, ZoneOffset.UTC);
        }

        /** One command can delete a consumer, and give its name to another. */
        void add(Optional<Customer> before, Optional<Customer> after) {
            boolean same = before.map(Customer::key).equals(after.map(Customer::key));
            if (!same || !before.map(Customer::plan).equals(after.map(Customer::plan))) {
                before.filter(old -> !old.plan().isEmpty()).ifPresent(old -> counts.leave(day, old.key(), old.plan()));
                after.filter(next -> !next.plan().isEmpty())
                        .ifPresent(next -> counts.enter(day, next.key(), next.plan()));
            }
            if (!same) {
                before.ifPresent(old -> contacts.add(old.withoutPlan().row()));
            }
            // A restore can delete the consumer without passing here.
            String known = same ? before.map(Customer::externalId).orElse("") : "";
            after.filter(next -> !next.externalId().equals(known))
                    .ifPresent(next -> contacts.add(next.withoutPlan().row()));
            after.filter(next -> next.externalId().isEmpty() && !next.plan().isEmpty() && !after.equals(before))
                    .filter(next -> !(next.name() + next.email()).isEmpty())
                    .ifPresent(next -> contacts.add(next.signUpRow()));
        }

        List<Rows> rows() {
            List<Rows> rows = new ArrayList<>(counts.rows());
            if (!contacts.isEmpty()) {
                rows.add(Rows.of(PlanCounts.table(CONTACTS, YearMonth.from(day)), Rows.Op.PUT, contacts));
            }
            return rows;
        }
    }
}
