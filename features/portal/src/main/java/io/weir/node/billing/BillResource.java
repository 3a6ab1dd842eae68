package io.weir.node.billing;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.CsvResponses;
import io.weir.node.consumers.ConsumerSearch;
import io.weir.node.log.RowNames;
import io.weir.protocol.admin.Bill;
import java.time.InstantSource;
import java.time.YearMonth;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** {@code /v1/bills}: pages of JSON, or a whole month as CSV. */
record BillResource(BillReports bills, InstantSource clock) implements AdminExtension {
    private static final String COLUMNS =
            "month,consumer,name,email,external-id,plan,corrects,days,requests,units,included,fixed,usage,amount,currency,id\r\n";
    private static final int MAX_LINES = 10_000;

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add("GET", "/v1/bills", AdminRole.VIEWER, "the months that have a bill", call -> {
                    call.allowQuery();
                    return AdminResponses.ok(await(bills.months()));
                })
                .add("GET", "/v1/bills/{month}", AdminRole.VIEWER, "what each customer owes for a month", this::get);
    }

    private HttpResponse get(AdminRequest call) {
        call.allowQuery("search", "plan", "after", "limit", "format");
        call.rejectRepeatedQuery();
        YearMonth month = month(call.segment("month"));
        String format = call.query("format").orElse("json");
        if (format.equals("csv")) {
            call.allowQuery("search", "plan", "format");
            Predicate<Bill.Line> wanted = filter(call);
            Function<String, CompletionStage<Bill>> pages =
                    after -> page(new BillReports.Query(month, after, MAX_LINES, wanted));
            Bill first = await(pages.apply(""));
            return csv(first, pages);
        }
        if (!format.equals("json")) {
            throw AdminException.invalidValue("format", format, "json or csv");
        }
        String after = RowNames.bounded(call.query("after").orElse(""));
        return AdminResponses.ok(await(
                page(new BillReports.Query(month, after, call.number("limit", 0, MAX_LINES, 1_000), filter(call)))));
    }

    private YearMonth month(String text) {
        if (text.equals("current") || text.equals("last")) {
            return Tariff.monthOf(clock.instant()).minusMonths(text.equals("last") ? 1 : 0);
        }
        try {
            return YearMonth.parse(text);
        } catch (DateTimeParseException _) {
            throw AdminException.invalidValue("month", text, "a month such as 2027-01, current or last");
        }
    }

    private static Predicate<Bill.Line> filter(AdminRequest call) {
        ConsumerSearch search = new ConsumerSearch(call.query("search").orElse(""));
        Optional<String> plan = call.query("plan");
        return line -> plan.orElse(line.plan()).equals(line.plan())
                && search.matches(line.consumer(), line.name(), line.email(), line.externalId());
    }

    private CompletionStage<Bill> page(BillReports.Query query) {
        return bills.page(query)
                .thenApply(page -> page.orElseThrow(() -> AdminException.notFound(
                        "month",
                        "There is no bill for " + query.month() + ".",
                        "this or an earlier month in which a plan had a price, such as price: { fixed: 49 }")));
    }

    /** Each page is read when the client has taken the one before. A failure aborts the response. */
    private static HttpResponse csv(Bill first, Function<String, CompletionStage<Bill>> pages) {
        Source<String, NotUsed> rest = Source.unfoldAsync(
                first.next(),
                after -> after.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.<Pair<String, String>>empty())
                        : pages.apply(after).thenApply(page -> Optional.of(Pair.create(page.next(), rows(page)))));
        HttpResponse response = AdminResponses.text(200, ContentTypes.TEXT_CSV_UTF8, "")
                .withEntity(HttpEntities.createChunked(
                        ContentTypes.TEXT_CSV_UTF8,
                        Source.single(COLUMNS + rows(first)).concat(rest).map(ByteString::fromString)))
                .addHeader(AdminResponses.header("Weir-Bill", first.closedAt().isEmpty() ? "open" : "closed"));
        return CsvResponses.withGaps(response, first.missing(), first.crashes());
    }

    private static String rows(Bill page) {
        return page.lines().stream()
                .map(line -> Stream.of(
                                page.month(),
                                line.consumer(),
                                line.name(),
                                line.email(),
                                line.externalId(),
                                line.plan(),
                                line.corrects(),
                                line.days(),
                                line.requests(),
                                line.units(),
                                line.included(),
                                line.fixed(),
                                line.usage(),
                                line.amount(),
                                line.currency(),
                                line.id())
                        .map(value -> CsvResponses.cell(value.toString()))
                        .collect(Collectors.joining(",", "", "\r\n")))
                .collect(Collectors.joining());
    }
}
