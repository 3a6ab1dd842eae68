package io.weir.node.usage;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.admin.CsvResponses;
import io.weir.protocol.admin.SpendReport;
import io.weir.protocol.http.value.Unicode;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code /v1/spend}: money and tokens by consumer and model, as JSON or CSV. */
public final class SpendResource implements AdminExtension {
    private static final String COLUMNS = "consumer,model,requests,inputTokens,cachedTokens,outputTokens,cost,unknown";

    private final SpendReports reports;
    private final InstantSource clock;

    public SpendResource(SpendReports reports, InstantSource clock) {
        this.reports = reports;
        this.clock = clock;
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                "GET",
                "/v1/spend",
                AdminRole.VIEWER,
                "money and tokens by consumer and model over whole days",
                call -> report(call, ports.config().live().document().defaults().currency()));
    }

    private HttpResponse report(AdminRequest call, String currency) {
        call.allowQuery("from", "to", "by", "consumer", "model", "prefix", "top", "format");
        call.rejectRepeatedQuery();
        LocalDate today = LocalDate.ofInstant(clock.instant(), ZoneOffset.UTC);
        LocalDate from = UsageResource.day(call, "from").orElse(today.withDayOfMonth(1));
        LocalDate to = UsageResource.day(call, "to").orElse(today.plusDays(1));
        UsageResource.checkDays(from, to, today);
        String by = call.query("by").orElse("consumer,model");
        if (!by.matches("consumer(,model)?|model(,consumer)?")) {
            throw AdminException.invalidValue("by", by, "consumer, model, or both");
        }
        String format = call.query("format").orElse("json");
        if (!format.matches("json|csv")) {
            throw AdminException.invalidValue("format", format, "json or csv");
        }
        SpendReport report = await(reports.completeReport(new SpendReports.Query(
                from,
                to.isAfter(today) ? today.plusDays(1) : to,
                by.contains("consumer"),
                by.contains("model"),
                call.query("consumer").map(Unicode::normalize),
                call.query("model"),
                Unicode.normalize(call.query("prefix").orElse("")),
                call.number("top", 1, Integer.MAX_VALUE, Integer.MAX_VALUE))));
        return format.equals("json")
                ? AdminResponses.json(200, report.in(currency))
                : CsvResponses.withGaps(
                        AdminResponses.text(200, ContentTypes.TEXT_CSV_UTF8, csv(report)), report.missing(), List.of());
    }

    private static String csv(SpendReport report) {
        return report.rows().stream()
                .map(row -> Stream.of(
                                row.consumer(),
                                row.model(),
                                row.requests(),
                                row.inputTokens(),
                                row.cachedTokens(),
                                row.outputTokens(),
                                row.cost(),
                                row.unknown())
                        .map(value -> CsvResponses.cell(value.toString()))
                        .collect(Collectors.joining(",", "", "\r\n")))
                .collect(Collectors.joining("", COLUMNS + "\r\n", ""));
    }
}
