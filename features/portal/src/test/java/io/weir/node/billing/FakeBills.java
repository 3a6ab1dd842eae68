package io.weir.node.billing;

import io.weir.config.model.Consumer;
import io.weir.protocol.admin.Bill;
import java.time.YearMonth;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One closed month, with three pages. The second is empty. */
public final class FakeBills implements BillReports {
    private static final Bill.Closed JANUARY =
            new Bill.Closed("2027-01", "2027-02-01T00:10:00Z", "EUR", 2, "99.00", List.of("node-3"), List.of());
    private static final List<List<Bill.Line>> PAGES =
            List.of(List.of(line("acme", "Äcme, \"Inc.\"")), List.of(), List.of(line("zeta", "=1+1;@A1")));

    private static Bill.Line line(String consumer, String name) {
        return new Bill.Line(
                "id-" + consumer,
                consumer,
                name,
                "",
                "cus_1",
                "gold",
                "",
                31,
                7,
                9,
                4,
                "49.00",
                "0.50",
                "49.50",
                "EUR");
    }

    @Override
    public CompletionStage<Bill.Months> months() {
        return CompletableFuture.completedFuture(new Bill.Months(List.of(JANUARY), List.of()));
    }

    @Override
    public CompletionStage<Optional<Bill>> page(Query query) {
        int index = query.after().length();
        List<Bill.Line> lines = PAGES.get(index).stream().filter(query.wanted()).toList();
        Bill page = new Bill(
                JANUARY.month(),
                JANUARY.closedAt(),
                "EUR",
                lines,
                lines.size(),
                lines.isEmpty() ? "0.00" : "49.50",
                index + 1 < PAGES.size() ? query.after() + "x" : "",
                JANUARY.missing(),
                List.of());
        return CompletableFuture.completedFuture(
                Optional.of(page).filter(_ -> query.month().toString().equals(page.month())));
    }

    @Override
    public CompletionStage<List<Statement>> statements(Consumer stored) {
        return CompletableFuture.completedFuture(
                List.of(new Statement(YearMonth.parse(JANUARY.month()), true, PAGES.getFirst())));
    }

    @Override
    public Optional<YearMonth> overdue() {
        return Optional.empty();
    }
}
