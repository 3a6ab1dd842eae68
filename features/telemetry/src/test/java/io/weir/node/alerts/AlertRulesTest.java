package io.weir.node.alerts;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Alert;
import io.weir.node.errors.ClusterErrors;
import io.weir.node.health.HealthService;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.support.RecordFiles;
import io.weir.node.telemetry.SampleExchange;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestErrors;
import io.weir.node.testkit.TestUsage;
import io.weir.node.usage.ClusterUsage;
import io.weir.protocol.admin.AlertsReport;
import io.weir.protocol.admin.StatusReport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AlertRulesTest {
    private static final AtomicReference<Instant> NOW = new AtomicReference<>(Instant.parse("2027-01-15T08:00:30Z"));
    private static ClusterUsage usage;

    /** Half of 100 requests failed 20 minutes ago, and a tenth of 100 just now. */
    @BeforeAll
    static void count(@TempDir Path folder) {
        usage = TestUsage.open(folder, new LocalCalls("a"), NOW::get);
        Consumer<ExchangeRecord> loop = usage.forLoop();
        for (int failed : List.of(50, 10)) {
            NOW.updateAndGet(time -> time.plusSeconds(1200));
            usage.handOver().toCompletableFuture().join();
            for (int i = 0; i < 100; i++) {
                loop.accept(TestUsage.request(
                        "orders", i < failed ? "acme" : "zeta", i < failed ? 500 : 200, i < failed ? 900 : 10));
            }
            usage.handOver().toCompletableFuture().join();
        }
    }

    @Test
    void clientErrorsAreThoseOfTheBackend(@TempDir Path folder) {
        ClusterUsage others = usage;
        usage = TestUsage.open(folder, new LocalCalls("a"), NOW::get);
        try {
            Consumer<ExchangeRecord> loop = usage.forLoop();
            for (int status : List.of(200, 200, 404, 429)) {
                ExchangeRecord request = TestUsage.request("orders", "acme", status, 10);
                if (status == 429) {
                    request.problemType = "rate-limited";
                } else {
                    request.endpoint = SampleExchange.endpoint(new EndpointStatuses(), "backend", "a:1");
                    request.upstreamStartNanos = 1;
                    request.upstreamHeadNanos = 2;
                }
                loop.accept(request);
            }
            usage.handOver().toCompletableFuture().join();
            assertThat(read("client-errors(orders) > 0", "").text()).isEqualTo("1 error with 4xx");
            assertThat(read("client-errors(orders) > 20%", ", min-requests: 1").text())
                    .isEqualTo("25% with 4xx (4 requests)");
        } finally {
            usage.close();
            usage = others;
        }
    }

    @AfterAll
    static void stop() {
        usage.close();
    }

    private static boolean isMet(String when, String more) {
        return read(when, more).met();
    }

    @Test
    void denialsNameTheirConsumers() {
        assertThat(read("limited(tight) > 7", "").text()).isEqualTo("8 requests denied for a, b, c, …");
    }

    private static AlertSignals.Reading read(String when, String more) {
        List<HealthService.EndpointHealth> endpoints = Stream.of("up", "down", "drained")
                .map(id -> new HealthService.EndpointHealth(
                        "backend",
                        id,
                        1,
                        id.equals("up"),
                        id.equals("drained"),
                        0,
                        List.of(),
                        List.of(),
                        false,
                        "",
                        false))
                .toList();
        return new AlertSignals(
                        usage,
                        TestUsage.NO_SPENDING,
                        (_, _) -> CompletableFuture.completedFuture(
                                new ClusterErrors.Denials(8, List.of("a", "b", "c", "d"))),
                        () -> endpoints,
                        () -> CompletableFuture.completedFuture(Map.of("shop", 10.0, "api", 80.0)),
                        () -> CompletableFuture.completedFuture(List.of(new StatusReport.Finding(
                                "warning", "node", "gw-2", "found damage: sessions is damaged", "", ""))),
                        new TestClock(NOW::get))
                .read(TestErrors.rule(when, "[]" + more));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "errors(orders) >= 10% | errors(orders) > 10%",
                "errors(*)>29 % over 1h | errors() > 30% over 1h",
                "errors(consumer:acme) > 9 | errors(consumer:zeta) > 0",
                "requests(route:orders) <= 100 | requests(orders) < 100",
                "p99(orders) > 0.8s | p50(orders) > 20ms",
                "burn(orders, 99%) > 9 | burn(orders, 99%) > 14.4",
                "budget(orders, 50%) < 41% | budget(orders, 50%) < 39%",
                "limited(tight) > 7 | limited(tight) > 8",
                "unhealthy(backend) >= 50% | unhealthy(backend) > 1",
                "storage(*) > 0 | storage(*) > 1",
                "expiry(*) < 14d | expiry(*) < 9d"
            })
    void measuresEachSignal(String met, String notMet) {
        assertThat(isMet(met, "")).isTrue();
        assertThat(isMet(notMet, "")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "p99(orders) > 700ms | 1306.1 ms (40 requests) | orders is slow: p99 1.31 s, limit 700 ms | #/routes/orders",
                "errors(consumer:acme) > 5% | 7.5% errors | acme is failing: 7.5% errors, limit 5% | #/consumers/acme",
                "limited(tight) > 20 | 31 requests denied | tight denies requests: 31 requests denied, alert threshold 20 | #/consumers?view=limits&policy=tight",
                "expiry(*) < 14d | no time left | a certificate has expired: no time left | #/certificates",
                "expiry(*) < 14d | 3 days left | a certificate expires soon: 3 days left, limit 14 days | #/certificates"
            })
    void aFiringAlertHasItsValueAndSubjectBeforeItIsMeasuredAgain(
            String when, String value, String summary, String page) {
        Alert rule = TestErrors.rule(when, "[]");
        AlertState firing = AlertState.initial(0).observe(rule, new AlertSignals.Reading(true, value), 1000);
        assertThat(firing.report(rule, ""))
                .extracting("value", "summary", "subject.page")
                .containsExactly(value, summary, page);
        assertThat(firing.observe(rule, new AlertSignals.Reading(false, ""), 5000)
                        .report(rule, "")
                        .history())
                .containsExactly(new AlertsReport.Firing("1970-01-01T00:00:01Z", "1970-01-01T00:00:05Z", value));
    }

    @Test
    void readsAStateWithoutHistory() throws IOException {
        byte[] stored = RecordFiles.encode(new StateOfRelease020(AlertState.Level.FIRING, 1000, List.of()));
        AlertsReport.Alert report =
                RecordFiles.decode(stored, AlertState.class).report(TestErrors.rule("errors(*) > 1", "[]"), "");
        assertThat(report.history()).isEmpty();
        assertThat(report.value()).isEqualTo("not measured yet");
    }

    record StateOfRelease020(AlertState.Level level, long since, List<AlertState.Delivery> deliveries) {}

    @Test
    void tooFewRequestsMeetNoCondition() {
        assertThat(isMet("errors(orders) > 5%", ", min-requests: 100")).isTrue();
        assertThat(isMet("errors(orders) > 5%", ", min-requests: 101")).isFalse();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "errors > 5% | a condition such as",
                "faults(orders) > 1 | unknown signal",
                "errors(ordrs) > 1 | did you mean",
                "unhealthy(orders) > 0 | no upstream",
                "errors(orders) > 101% | up to 100%",
                "p99(orders) > 300 | with its unit",
                "burn(orders, 100%) > 1 | objective",
                "errors(orders, 9%) > 1 | second argument",
                "errors(orders) > 1 over 5s | from 1m",
                "errors(orders) > 1 for ever | with its unit",
                "expiry(*) < 1d over 5m | no window"
            })
    void rejectsInvalidConditions(String when, String message) {
        assertThat(TestErrors.parse(when, "[]").mistakes())
                .singleElement()
                .asString()
                .contains("alerts[0].when", message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://hooks.example.com/s3cret | webhook: env:",
                "{ webhook: 'https://hooks.example.com/s3cret' } | file:PATH",
                "{ email: a@b.c } | to.smtp",
                "{ email: a@b.c, smtp: 'smtp://u:s3cret@m' } | to.smtp",
                "{ email: a b } | an address",
                "{ email: a@b.c, smtp: { server: 'm:25', from: a@b.c, username: u, password: s3cret } } | file:PATH",
                "{ email: a@b.c, smtp: { server: 'm:25', from: a@b.c, username: u, password: 'env:P', tls: none } } | unencrypted"
            })
    void rejectsInvalidReceiversWithoutQuotingSecrets(String to, String message) {
        assertThat(TestErrors.parse("errors(*) > 1", to).mistakes().toString())
                .contains(message)
                .doesNotContain("s3cret");
    }

    @ParameterizedTest
    @CsvSource({"A B, 0 1", "B A, 1 0", "B, - 0", "A, 0 -", "C B, 0 1", "C A B, 1 2"})
    void unsentNotificationsFollowTheirReceivers(String receivers, String positions) {
        Alert before = withWebhooks("A B");
        AlertState state = AlertState.initial(0)
                .observe(before, new AlertSignals.Reading(true, ""), 0)
                .withReceiversOf(withWebhooks(receivers), before.to());
        assertThat(state.deliveries())
                .map(one -> one.status() == AlertState.Status.PENDING
                        ? Integer.toString(one.notice().receiver())
                        : "-")
                .containsExactly(positions.split(" "));
    }

    private static Alert withWebhooks(String names) {
        return TestErrors.rule(
                "errors(*) > 1",
                "[" + names.replaceAll("\\w", "{ webhook: \"env:$0\" }").replace("} {", "}, {") + "]");
    }

    @Test
    void aNewRuleWaitsForItsWindowBeforeItReportsMissingTraffic() {
        Alert silent = TestErrors.rule("requests(orders) < 1 over 10m", "[]");
        Alert busy = TestErrors.rule("requests(orders) > 1 over 10m", "[]");
        AlertSignals.Reading met = new AlertSignals.Reading(true, "");
        AlertState early = AlertState.initial(0).observe(silent, met, 599_999);

        assertThat(early.level()).isEqualTo(AlertState.Level.OK);
        assertThat(early.observe(silent, met, 600_000).level()).isEqualTo(AlertState.Level.FIRING);
        assertThat(AlertState.initial(0).observe(busy, met, 0).level()).isEqualTo(AlertState.Level.FIRING);
    }

    @ParameterizedTest
    @CsvSource({"-0.000023, no time left", "0.5, less than a day left", "1.9, 1 day left", "3.99, 3 days left"})
    void daysAreRoundedDownAsInTheStatus(double days, String expected) {
        assertThat(AlertSignals.timeLeft(days)).isEqualTo(expected);
    }
}
