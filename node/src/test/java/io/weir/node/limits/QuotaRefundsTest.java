package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.protocol.hash.Sha256;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which responses use a quota, on a gateway whose quotas are in a real log. */
@Tag("cluster")
class QuotaRefundsTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: u, endpoints: ["%s"] }, { name: down, endpoints: ["unix:%s/none"] }]
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - { name: four, rate-limit: { key: consumer, quota: { requests: 4, per: year } } }
              - { name: one, rate-limit: { key: all, quota: { requests: 1, per: year } } }
              - { name: json, validate: { json: {}, max-body: 1KiB } }
            routes:
              - { name: plain, match: { path: /plain }, policies: [keys, four], to: u }
              - { name: checked, match: { path: /checked }, policies: [keys, four, json], to: u }
              - { name: scarce, match: { path: /scarce }, policies: [keys, four, one], to: u }
              - { name: down, match: { path: /down }, policies: [keys, four], to: down }
              - { name: fixed, match: { path: /fixed }, policies: [keys, four], respond: { status: 410 } }
              - { name: files, match: { path: /files/** }, policies: [keys, four], files: { root: "%2$s" } }
            plans: [{ name: free, routes: [plain, checked, scarce, down, fixed, files], quota: { requests: 4, per: year } }]
            consumers: [{ name: acme, plan: free, api-keys: [{ sha256: %3$s }] }]
            """;
    private static final String KEY = "X-Key: k\r\n";

    private static int post(WireClient client, String body) {
        client.send("POST /checked HTTP/1.1\r\nHost: x\r\nContent-Type: application/json\r\n" + KEY + "Content-Length: "
                + body.length() + "\r\n\r\n" + body);
        return client.answer().status();
    }

    @Test
    void theLastRequestOfAQuotaOutlastsAllRejections(@TempDir Path folder, @TempDir Path empty) {
        AtomicReference<ClusterLimits> limits = new AtomicReference<>();
        try (InProcessCluster cluster =
                        InProcessCluster.of(1, folder, system -> limits.set(ClusterLimits.start(system)));
                TestBackend backend = TestBackend.answering(_ -> "HTTP/1.1 422 No\r\nContent-Length: 0\r\n\r\n")) {
            ClusterLog.get(cluster.system(0))
                    .whenCaughtUp()
                    .toCompletableFuture()
                    .join();
            try (TestGateway gateway = TestGateway.start(
                            ports -> ports.with(Limiters.class, Objects.requireNonNull(limits.get())),
                            DOCUMENT.formatted(backend.address(), empty, Sha256.hex("k")));
                    WireClient client = gateway.client()) {
                assertThat(client.get("/scarce", KEY).status()).isEqualTo(422);
                assertThat(client.get("/fixed", KEY).status()).isEqualTo(410);
                assertThat(client.get("/files/none", KEY).status()).isEqualTo(404);

                for (int i = 0; i < 20; i++) {
                    assertThat(post(client, "{")).isEqualTo(400);
                    assertThat(post(client, " ".repeat(2_000))).isEqualTo(413);
                    assertThat(client.get("/scarce", KEY).body()).contains("The quota of 1 per year");
                    assertThat(client.get("/down", KEY).status()).isIn(502, 503);
                }

                assertThat(post(client, "{}")).isEqualTo(422);
                assertThat(client.get("/plain", KEY).body())
                        .containsPattern("The quota of 4 per year resets at \\d{4}-01-01T00:00:00Z");
            }
        }
    }
}
