package io.weir.node.usage;

import static io.weir.node.testkit.TestUsage.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.support.Worker;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.TestUsage;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.json.DataFormat;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("wire")
class UsageResourceTest {
    private static final String HOUR = "/v1/usage?from=2026-12-01T12:00:00+01:00&to=2026-12-01T12:00:00Z";

    private volatile Instant now = Instant.parse("2026-12-01T10:30:00Z");
    private ClusterUsage usage;
    private AdminClient admin;

    @BeforeEach
    void start(@TempDir Path folder) {
        FakeNode node = new FakeNode();
        usage = TestUsage.open(folder, new LocalCalls("node-1"), () -> now);
        node.usage = usage;
        admin = AdminClient.of(node);
        count(request("shop/v1", "gone", 200, 5), request("shop/v1", "acme", 200, 5));
        now = now.plusSeconds(3600);
        count(
                request("shop/v1", "acme", 200, 5),
                request("shop/v2", "acme", 429, 5),
                request("other", "beta", 502, 900));
    }

    private void count(ExchangeRecord... requests) {
        Stream.of(requests).forEach(usage.forLoop());
        usage.handOver().toCompletableFuture().join();
    }

    @AfterEach
    void stop() {
        admin.close();
        usage.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "by=consumer | acme=2 beta=1",
                "by=consumer&sort=errors&top=1 | beta=1",
                "by=route&sort=p99&top=1 | other=1",
                "by=version,status&api=shop | v1 2xx=1 v2 4xx=1",
                "by=route&consumer=acme&status=4xx | shop/v2=1",
                "by=consumer&compare=true | acme=2<1 beta=1<0 gone=0<1",
                "step=minute&compare=true | 2026-12-01T11:30:00Z=3<2",
                "step=day | 2026-12-01T00:00:00+01:00=3"
            })
    void groupsFiltersAndCompares(String query, String expected) throws Exception {
        UsageReport report =
                DataFormat.JSON.mapper().readValue(admin.get(HOUR + "&" + query).body(), UsageReport.class);
        assertThat(report.rows().stream()
                        .map(row -> Objects.toString(row.time(), "")
                                + String.join(" ", row.key().values()) + "="
                                + row.figures().requests()
                                + (row.previous() == null
                                        ? ""
                                        : "<" + row.previous().requests()))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }

    @Test
    void outcomesKeysAndCostsAreCounted() throws Exception {
        ExchangeRecord forwarded = request("bill", "acme", 404, 1);
        forwarded.upstreamStartNanos = 1;
        forwarded.apiKey = "old";
        forwarded.cost(40);
        ExchangeRecord abandoned = request("bill", "acme", 0, 1);
        abandoned.upstreamStartNanos = 1;
        ExchangeRecord cached = request("bill", "acme", 200, 1);
        cached.cache("hit");
        ExchangeRecord denied = request("bill", "acme", 429, 1);
        denied.cost(5);
        count(forwarded, abandoned, cached, denied, request("bill", "acme", 503, 1), request("bill", "acme", 301, 1));

        List<String> csv = admin.get(HOUR + "&route=bill&by=consumer&format=csv")
                .body()
                .lines()
                .toList();
        assertThat(csv.get(0)).endsWith(",p99Millis,forwarded,denied,cached,abandoned,cost,unclassified,unrouted");
        assertThat(csv.get(1)).startsWith("acme,6,1,2,").endsWith(",2,1,1,1,44,0,0");
        assertThat(admin.get(HOUR + "&route=bill&by=key&outcome=forwarded&format=csv")
                        .body())
                .contains("\r\nold,1,", "\r\n,1,");
        assertThat(admin.get(HOUR + "&by=endpoint,consumer").body()).contains("not kept by consumer");
        assertThat(admin.get("/v1/usage?from=2026-11-01&by=endpoint").body())
                .contains("Usage by endpoint is kept from");
    }

    @Test
    void aRequestThatALimitOrAnOverloadRejectsWith503HasNoCost() throws Exception {
        ExchangeRecord rejected = request("no-credit", "acme", 503, 1);
        rejected.cost(5);
        rejected.deniedBy("quota");
        count(rejected);
        for (String type : List.of("overloaded", "undecided")) {
            ExchangeRecord shed = request("no-credit", "", 503, 1);
            shed.problemType = type;
            count(shed);
        }

        assertThat(admin.get(HOUR + "&route=no-credit&by=outcome&format=csv")
                        .body()
                        .lines()
                        .toList()
                        .get(1))
                .startsWith("failed,3,3,")
                .endsWith(",0,0,0");
    }

    @Test
    void countsOfRelease020AreReadAndStayUnclassified() throws Exception {
        byte[] stored = Base64.getDecoder()
                .decode(
                        "AAAANQIAAAEGb3JkZXJzAAAAAgNHRVQDAzR4eAAAZAF0AQABBANhcHAAAAIFAzJ4eApkiCcB1wEBAgAAAQZvcmRlcnMAAAIEYWNtZQMDR0VUBAM0eHgAAGQBdAEAAQUDYXBwAAIDBgMyeHgKZIgnAdcBAUqAs1w=");
        UsageTable hour = new UsageTable();
        hour.add(stored);
        UsageGroups groups =
                new UsageGroups(ClusterUsage.Selection.of(Map.of(ClusterUsage.Dimension.CONSUMER, "acme")));
        groups.add(UsageGroups.NO_TIME, now.getEpochSecond(), hour.encode());

        UsageReport.Row row = groups.report(now, now, Optional.empty(), Optional.empty(), List.of())
                .rows()
                .getFirst();

        assertThat(row.figures())
                .extracting("requests", "clientErrors", "bytesOut", "forwarded", "unclassified")
                .containsExactly(2L, 1L, 100L, 0L, 2L);
        assertThat(row.last()).isEqualTo(now.toString());
    }

    @Test
    void aReportNamesTheCrashesOfItsPeriodOnce(@TempDir Path folder) throws Exception {
        usage.onLost("edge-7", "first", now);
        usage.onLost("edge-7", "second", now.plusSeconds(1));
        usage.onLost("node-2", "third", now.minusSeconds(7200));
        usage.handOver().toCompletableFuture().join();
        assertThat(admin.get(HOUR + "&format=csv").headers().firstValue("Weir-Crashes"))
                .contains("edge-7 2026-12-01T11:29:00Z/2026-12-01T11:30:01Z");

        for (boolean crashes : new boolean[] {false, true}) {
            Worker disk = new Worker("test-disk");
            CrashLog before = new CrashLog(folder, new LocalCalls("alone"), disk, () -> now);
            before.onTraffic();
            disk.call(() -> true).join();
            if (!crashes) {
                before.close();
            }
            assertThat(new CrashLog(folder, new LocalCalls("alone"), disk, () -> now)
                            .ofAllNodes()
                            .toCompletableFuture()
                            .join())
                    .hasSize(crashes ? 1 : 0);
            disk.stop();
        }
    }

    @Test
    void formulasStayTextInCsv() throws Exception {
        Stream.of("=1+1", "+1", "-1", "@A1", "a;=1", "a,\"b\"").forEach(name -> count(request("x", name, 200, 1)));
        assertThat(admin.get(HOUR + "&by=consumer&route=x&format=csv")
                        .body()
                        .lines()
                        .map(line -> line.replaceAll(",(1,0,0,10,100,1.0|requests),.*", "")))
                .containsExactly(
                        "consumer", "\"'+1\"", "\"'-1\"", "\"'=1+1\"", "\"'@A1\"", "\"a,\"\"b\"\"\"", "\"a;'=1\"");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "by=colour",
                "from=yesterday",
                "from=2026-02-30",
                "from=1h&to=2h",
                "status=502",
                "top=0",
                "route=a&route=b",
                "step=minute&from=2026-11-01&to=2026-11-02",
                "zone=Mars",
                "format=xml"
            })
    void mistakesNameTheParameter(String query) throws Exception {
        HttpResponse<String> response = admin.get("/v1/usage?" + query);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(AdminClient.json(response).path("field").asString())
                .isEqualTo(query.substring(0, query.indexOf('=')));
    }

    /** The requests are at 10:30 and 11:30 UTC on 1 December. At +13:00, midnight is between them. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "0 | from=2026-12-01T00:00:00%2B13:00&to=2026-12-02T00:00:00%2B13:00&step=day | 2026-12-01T00:00:00+13:00=2",
                "0 | from=2026-12-02T00:00:00%2B13:00&to=2026-12-03T00:00:00%2B13:00&step=day | 2026-12-02T00:00:00+13:00=3",
                "0 | from=2026-12-01T10:00:00Z&to=2026-12-01T10:30:20Z | ''",
                "0 | from=2026-12-01T10:30:20Z&to=2026-12-01T11:15:00Z&step=hour | 2026-12-01T10:00:00Z=2",
                "0 | from=2026-12-01T11:15:00Z&step=hour | 2026-12-01T11:00:00Z=3",
                "9 | from=2026-12-01&to=9999-01-01&zone=Pacific/Auckland&step=day | 2026-12-01T00:00:00+13:00=2 2026-12-02T00:00:00+13:00=3",
                "9 | from=2026-12-01&to=2026-12-02&zone=Asia/Kolkata&step=day | 2026-12-01T00:00:00+05:30=5",
                "200 | from=2026-11-30&to=2026-12-01&zone=%2B06:00&step=day | ''",
                "200 | from=2026-12-01&to=2026-12-02&zone=%2B06:00&step=day | 2026-12-01T00:00:00+06:00=5",
                "200 | from=2026-12-01&to=2026-12-02&zone=-06:00&step=day | 2026-12-01T00:00:00-06:00=5",
                "200 | from=2026-12-02&to=2026-12-03&zone=%2B06:00 | ''"
            })
    void neighbouringReportsCountEachRequestOnce(int daysLater, String query, String expected) throws Exception {
        now = now.plusSeconds(daysLater * 86_400L);
        UsageReport report = DataFormat.JSON
                .mapper()
                .readValue(admin.get("/v1/usage?" + query).body(), UsageReport.class);

        assertThat(report.rows().stream()
                        .map(row -> row.time() + "=" + row.figures().requests())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected);
    }
}
