package io.weir.node.billing;

import io.weir.node.events.BlockingLog;
import io.weir.node.events.ClusterEvents;
import io.weir.node.log.Command;
import io.weir.node.log.Row;
import io.weir.protocol.admin.Bill;
import java.math.BigDecimal;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the lines of a month that has ended, and then its head together with its event. Each attempt has lines of its own, and only one can
 * write the head. So it does no harm if a node fails meanwhile, or two try at once. Blocks.
 */
record MonthClosing(BlockingLog log, ClusterEvents events, Tariff tariff, BillReader reader) {
    private static final Logger LOG = LoggerFactory.getLogger(MonthClosing.class);

    /** For nodes whose clocks are behind. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** For nodes that do not reply. What they deliver later becomes corrections. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final Duration RETRY = Duration.ofSeconds(15);
    private static final int PAGE = 2_000;

    static Instant due(YearMonth month) {
        return Tariff.start(month.plusMonths(1)).plus(GRACE);
    }

    /** Returns when to look again. */
    Instant closeIfDue(CountingNodes nodes, Instant now) {
        Instant end = Tariff.start(tariff.month().plusMonths(1));
        if (now.isBefore(due(tariff.month()))) {
            return due(tariff.month());
        }
        if (!nodes.mostCoresHavePassed(end)) {
            return now.plus(RETRY);
        }
        CountingNodes.Gaps gaps = nodes.flush(tariff.month());
        if (!gaps.missing().isEmpty() && now.isBefore(end.plus(PATIENCE))) {
            return now.plus(RETRY);
        }
        close(gaps, now);
        return now;
    }

    private void close(CountingNodes.Gaps gaps, Instant now) {
        String attempt = HexFormat.of().toHexDigits(new SecureRandom().nextInt());
        String prefix = Ledger.lines(tariff.month(), attempt);
        BigDecimal total = tariff.zero();
        long count = 0;
        String after = "";
        do {
            BillReader.Block block = reader.read(after);
            List<Row> rows = new ArrayList<>();
            for (var customer : block.lines().entrySet()) {
                rows.add(new Row(Ledger.key(prefix + customer.getKey()), Ledger.json(customer.getValue())));
                count += customer.getValue().size();
                total = customer.getValue().stream()
                        .map(line -> new BigDecimal(line.amount()))
                        .reduce(total, BigDecimal::add);
            }
            if (!log.write(whileOpen(rows))) {
                return;
            }
            after = block.last();
        } while (!after.isEmpty());
        Bill.Closed bill = new Bill.Closed(
                tariff.month().toString(),
                now.truncatedTo(ChronoUnit.SECONDS).toString(),
                tariff.currency(),
                count,
                total.toPlainString(),
                gaps.missing(),
                gaps.crashes());
        if (log.write(events.with(
                whileOpen(List.of(new Ledger.Head(bill, attempt).row())), "bill.closed", Map.of("bill", bill)))) {
            LOG.info("the bill of {} is closed, with {} lines", bill.month(), count);
            String month = Ledger.lines(tariff.month(), "");
            delete(Ledger.key(month), Ledger.key(prefix));
            delete(beyond(prefix), beyond(month));
        }
    }

    private Command whileOpen(List<Row> rows) {
        return Command.of(Ledger.isOpen(tariff.month()), Ledger.put(rows));
    }

    /** The first key after all with this start. */
    private static byte[] beyond(String prefix) {
        byte[] key = Ledger.key(prefix);
        key[key.length - 1]++;
        return key;
    }

    /** Removes the lines of other attempts. */
    private void delete(byte[] from, byte[] until) {
        byte[] next = from;
        while (true) {
            List<Row> rows = log.scan(Ledger.TABLE, next, PAGE).stream()
                    .filter(row -> Arrays.compareUnsigned(row.key(), until) < 0)
                    .map(row -> new Row(row.key(), Row.NONE))
                    .toList();
            if (rows.isEmpty()) {
                return;
            }
            log.write(Command.of(Ledger.put(rows)));
            next = rows.getLast().nextKey();
        }
    }
}
