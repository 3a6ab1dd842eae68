package io.weir.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.node.state.HostResolver;
import io.weir.node.state.NodeCalls;
import io.weir.node.status.NodeChecks.ClockReading;
import io.weir.node.support.OnDemandTask;
import io.weir.node.support.ProcessMemory;
import io.weir.node.support.Worker;
import io.weir.node.x509.decide.CertificateFault;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("wire")
public class DiagnosticsTest {
    private final NodeChecks checks = new NodeChecks("a");

    public static DiagnosticsResource resource(NodeCalls calls, HostResolver resolver) {
        return new DiagnosticsResource(
                calls,
                resolver,
                () -> new NodeSettings.Cluster(
                        new HostPort("127.0.0.1", 0),
                        List.of(),
                        Optional.empty(),
                        Duration.ZERO,
                        Optional.empty(),
                        Optional.empty()),
                () -> CertificateFault.NONE,
                Optional::empty,
                Path.of("."),
                ProcessMemory::read,
                InstantSource.system(),
                Runnable::run);
    }

    @Test
    void reportsAWrongClockAndASilentNode() throws Exception {
        FakeNode node = new FakeNode();
        node.logCalls.join("silent");
        node.logCalls
                .join("fast")
                .serve(
                        new NodeCalls.Topic<>("clock", DiagnosticsResource.Time.class, DiagnosticsResource.Time.class),
                        now -> CompletableFuture.completedFuture(
                                new DiagnosticsResource.Time(now.epochMillis() + 3_600_000)));
        try (AdminClient admin = AdminClient.of(node)) {
            assertThat(admin.get("/v1/diagnostics").body())
                    .contains("ms behind fast", "no reply from silent", "MiB free")
                    .containsIgnoringWhitespaces("\"missing\":[\"fast\",\"silent\"]");
        }
    }

    record OldReport(List<String> checks, List<String> missing) {}

    @Test
    void listsPeriodicWorkBesideANodeThatReportsNone() throws Exception {
        FakeNode node = new FakeNode();
        node.logCalls
                .join("old")
                .serve(
                        new NodeCalls.Topic<>("diagnostics", DiagnosticsResource.Time.class, OldReport.class),
                        _ -> CompletableFuture.completedFuture(new OldReport(List.of(), List.of())));
        Worker worker = new Worker("weir-test");
        new OnDemandTask("hourly", Duration.ofHours(1), worker.scheduler(node.logCalls.timers()), () -> false).wake();
        try (AdminClient admin = AdminClient.of(node)) {
            assertThat(admin.get("/v1/diagnostics").body())
                    .containsIgnoringWhitespaces("{\"name\":\"hourly\",\"intervalMillis\":3600000,\"nodes\":[\""
                            + node.logCalls.self() + "\"]}");
        } finally {
            worker.stop();
        }
    }

    @ParameterizedTest
    @CsvSource({"10000, ok", "12900, ok", "13501, warning", "9499, warning", "4000, critical"})
    void timeInTransitIsNoClockDifference(long remote, String status) {
        assertThat(checks.clock(Map.of("b", new ClockReading(10_000, remote, 13_000)))
                        .status())
                .isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"-60, 30, ok", "-80, 10, warning", "-1, 1, ok", "-90, -1, critical", "1, 90, critical"})
    void judgesCertificatesByTheirLifetime(int fromDay, int toDay, String status) {
        Instant now = Instant.EPOCH;
        assertThat(checks.certificate(now.plus(Duration.ofDays(fromDay)), now.plus(Duration.ofDays(toDay)), now)
                        .status())
                .isEqualTo(status);
    }

    @Test
    void showsTheSizesOfTheJvmAndWarnsIfTheyExceedTheMachine() {
        assertThat(checks.memory(new ProcessMemory(768L << 20, 1, 256L << 20, "serial", 128L << 20), 0))
                .extracting("status", "detail")
                .containsExactly(
                        "ok",
                        "768 MiB and 1 core: a heap of 256 MiB with the serial collector, and 128 MiB for network buffers");
        assertThat(checks.memory(new ProcessMemory(2L << 30, 2, 2L << 30, "G1", 128L << 20), 0))
                .satisfies(check -> assertThat(check.status()).isEqualTo("warning"))
                .satisfies(check -> assertThat(check.detail()).contains("can grow to 2432 MiB"));
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:SharedArchiveFile=/link/jvm/node-25.jsa, 7f00-7f10 r--p /usr/lib/weir/jvm/node-25.jsa, ok, in use",
        "-XX:SharedArchiveFile=/link/jvm/node-25.jsa, 7f00-7f10 r--p /jdk/lib/server/classes.jsa, warning, not in use: the JVM",
        "'', 7f00-7f10 r--p /jdk/lib/server/classes.jsa, ok, not in use: the node"
    })
    void saysWhetherTheClassArchiveIsInUse(String flag, String mappings, String status, String detail) {
        assertThat(checks.classArchive(ClassArchive.of(flag, mappings)))
                .satisfies(check -> assertThat(check.status()).isEqualTo(status))
                .satisfies(check -> assertThat(check.detail()).startsWith(detail));
    }

    @Test
    void judgesResources() {
        assertThat(List.of(
                        checks.files(100, 65_536),
                        checks.disk(2L << 30, true),
                        checks.plaintext(true),
                        checks.dns(Map.of("a", ""))))
                .allMatch(check -> check.status().equals("ok"));
        assertThat(List.of(
                        checks.http3(false),
                        checks.files(100, 1024),
                        checks.files(60_000, 65_536),
                        checks.disk(500 << 20, true),
                        checks.plaintext(false),
                        checks.dns(Map.of("a", "not found"))))
                .allMatch(check -> check.status().equals("warning"));
        assertThat(List.of(
                        checks.files(1020, 1024),
                        checks.disk(1 << 20, true),
                        checks.disk(2L << 30, false),
                        checks.ports(false, List.of(), List.of())))
                .allMatch(check -> check.status().equals("critical"));
    }
}
