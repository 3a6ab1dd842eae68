package io.weir.node.warmup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.dataplane.WarmUpClient.Request;
import io.weir.node.dataplane.WarmUpClient.Target;
import io.weir.node.telemetry.Telemetry;
import io.weir.node.testkit.TestGateway;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("wire")
final class PrivateGatewayTest {
    private static final String PLAIN = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            routes: [{ name: all, match: { path: /** }, respond: { body: real } }]
            """;

    private static final String EVERYTHING = """
            weir: 1
            certificates: [{ name: own, chain: "file:own.pem", key: "file:own.key" }]
            listeners:
              - { name: plain, address: "127.0.0.1:1", protocols: [http/1.1, h2c] }
              - { name: secure, address: "127.0.0.1:2", tls: { certificates: [own] } }
              - { name: relay, address: "127.0.0.1:3", tcp: { to: first } }
            upstreams:
              - { name: first, endpoints: ["127.0.0.1:4"], tls: {} }
              - { name: second, endpoints: ["127.0.0.1:4"], protocol: h2 }
              - { name: third, endpoints: ["127.0.0.1:4"], protocol: h2, tls: {} }
            policies:
              - name: who
                authenticate: { any-of: [{ jwt: { issuer: "https://id.invalid", audience: a } }, { api-key: { header: Key } }] }
              - { name: may, authorize: { group: gold } }
              - { name: limit, rate-limit: { key: address, rate: 1/s } }
              - { name: slots, concurrency: { key: address, max: 1 } }
            """
            + WarmUpPlan.SAMPLES.keySet().stream()
                    .map(kind -> "  - { name: " + kind + ", " + kind + ": " + WarmUpPlan.SAMPLES.get(kind) + " }\n")
                    .collect(Collectors.joining());

    @TempDir
    Path folder;

    private static WarmUpPlan plan(String document) {
        GatewayConfig live = ConfigReader.read(document, "live.yaml").orThrow();
        return WarmUpPlan.of(live);
    }

    private Telemetry telemetry() {
        return Telemetry.start(
                new NodeSettings.AccessLog(new NodeSettings.Target.File(folder.resolve("access.log")), 1 << 20, 1));
    }

    @Test
    void plansOnlyWhatTheConfigurationHas() {
        WarmUpPlan plain = plan(PLAIN);
        WarmUpPlan all = plan(EVERYTHING);

        assertThat(plain.targets()).containsExactly(new Target("public", false, false));
        assertThat(plain.backends()).containsExactly(new Target("backend", false, false));
        assertThat(plain.routes()).flatMap(WarmUpPlan.Route::policies).isEmpty();
        assertThat(all.targets())
                .map(Target::listener)
                .containsExactly("public", "public-h2", "public-tls-h2", "public-tls", "tcp");
        assertThat(all.backends())
                .map(Target::listener)
                .containsExactly("backend", "backend-tls", "backend-h2", "backend-tls-h2");
        assertThat(all.routes())
                .flatMap(WarmUpPlan.Route::policies)
                .contains("jwt", "jwt-limit", "api-key", "authorize", "rate-limit")
                .containsAll(WarmUpPlan.SAMPLES.keySet());
    }

    /** A round fails if a response has the wrong status. */
    @Test
    void servesAllProtocolsAndSamplesAndLeavesNoTraceInTheNode() throws Exception {
        try (TestGateway real = TestGateway.single(PLAIN);
                Telemetry telemetry = telemetry()) {
            int activity = real.plane().activity();
            WarmUpRounds rounds = new WarmUpRounds(plan(EVERYTHING), real.plane(), telemetry, real.clock);

            assertThat(rounds.round(() -> true).requests()).isEqualTo(512);
            AtomicInteger left = new AtomicInteger(600);
            assertThat(rounds.round(() -> left.getAndDecrement() > 0).requests())
                    .isEqualTo(600);

            assertThat(real.ended()).isEmpty();
            assertThat(real.plane().activity()).isEqualTo(activity);
            assertThat(telemetry.metricsText(false)).doesNotContain("route=", "upstream=");
        }
        assertThat(folder).isEmptyDirectory();
    }

    @ParameterizedTest
    @MethodSource("io.weir.node.testkit.TestGateway#transports")
    void itsListenersAcceptOnlyItsOwnConnections(Transport transport) throws Exception {
        try (TestGateway real = TestGateway.start(transport, PLAIN);
                Telemetry telemetry = telemetry();
                PrivateGateway gateway =
                        new WarmUpRounds(plan(PLAIN), real.plane(), telemetry, real.clock).startGateway()) {
            Queue<Request> one = new ArrayDeque<>(List.of(new Request("/a", List.of(), "", true)));
            assertThat(gateway.client
                            .send(new Target("backend", false, false), one::poll)
                            .get())
                    .isOne();

            assertThat(gateway.listening().values()).hasSize(1).noneMatch(PrivateGatewayTest::responds);
            assertThat(real.plane().listening().values()).allMatch(PrivateGatewayTest::responds);
        }
    }

    private static boolean responds(InetSocketAddress listener) {
        try (Socket socket = new Socket(listener.getAddress(), listener.getPort())) {
            socket.getOutputStream().write("GET /plain/0/a HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (SocketException reset) {
            return false;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
