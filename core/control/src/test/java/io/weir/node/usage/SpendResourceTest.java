package io.weir.node.usage;

import static io.weir.node.admin.AdminClient.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.FakeNode;
import io.weir.node.usage.ClusterUsage.Query;
import io.weir.protocol.admin.SpendReport;
import io.weir.protocol.hash.Sha256;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

@Tag("wire")
class SpendResourceTest {
    private static final String DOCUMENT = "weir: 1\ndefaults: { currency: CHF }\n";
    private static final String DAYS = "/v1/spend?from=%s&to=%s";
    private static final SpendReport.Row ROW = new SpendReport.Row("acme", "=m,1", 2, 12, 4, 7, "1.750007", 1);

    private final LocalDate from = LocalDate.now(ZoneOffset.UTC).minusDays(3);
    private final String days = DAYS.formatted(from, from.plusDays(2));
    private final List<SpendReports.Query> queries = new CopyOnWriteArrayList<>();
    private final AdminClient admin;

    SpendResourceTest() {
        FakeNode node = new FakeNode();
        node.live = new ConfigService.Live(1, Sha256.hex(DOCUMENT), Configuration.of(DOCUMENT));
        node.spending = new SpendReports() {
            @Override
            public CompletionStage<SpendReport> report(Query query) {
                queries.add(query);
                List<SpendReport.Day> costs = List.of(new SpendReport.Day(from.toString(), ROW.cost()));
                return CompletableFuture.completedFuture(
                        new SpendReport("", "", ROW, List.of(ROW), 0, costs, "", List.of("node-2")));
            }

            @Override
            public CompletionStage<SpendReport.Row> since(Instant start, String consumer, String model) {
                return CompletableFuture.completedFuture(ROW);
            }
        };
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    void reportsTheChosenDaysInTheCurrency() throws Exception {
        JsonNode report = json(admin.get(days + "&by=model&consumer=acme&top=5"));

        assertThat(queries)
                .containsExactly(new SpendReports.Query(
                        from, from.plusDays(2), false, true, Optional.of("acme"), Optional.empty(), "", 5));
        assertThat(Stream.of("/currency", "/rows/0/cost", "/days/0/day", "/missing/0")
                        .map(path -> report.at(path).asString()))
                .containsExactly("CHF", "1.750007", from.toString(), "node-2");
    }

    @Test
    void aNameStaysTextInASpreadsheet() throws Exception {
        assertThat(admin.get(days + "&format=csv").body().lines())
                .containsExactly(
                        "consumer,model,requests,inputTokens,cachedTokens,outputTokens,cost,unknown",
                        "acme,\"'=m,1\",2,12,4,7,1.750007,1");
    }

    @Test
    void anUnknownGroupingIsRejected() throws Exception {
        assertThat(admin.get(days + "&by=team").body()).contains("consumer, model, or both");
        assertThat(queries).isEmpty();
    }
}
