package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Chromium;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plays a quarter of an hour in which a change goes wrong. The overview afterwards is the picture of the README. */
@Tag("process")
final class DashboardPictureTest {
    private static final int MINUTES = 15;
    private static final int MINUTE_OF_CHANGE = 9;
    private static final List<String> CONSUMERS = List.of("acme", "globex", "initech", "umbrella", "hooli");
    private static final List<String> PATHS = List.of("/orders/v2/7", "/search", "/orders/v1/7", "/invoices");
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams:
              - { name: orders, endpoints: [@ORDERS@] }
              - { name: others, endpoints: ["@STEADY@"] }
            policies: [{ name: key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }]
            apis:
              - name: orders
                path: /orders
                policies: [key]
                versioning: { by: path }
                versions: [{ name: v1, to: orders }, { name: v2, to: orders }]
            routes:
              - { name: search, match: { path: /search }, policies: [key], to: others }
              - { name: invoices, match: { path: /invoices }, policies: [key], to: others }
            alerts: [{ name: orders-failing, when: "errors(orders) > 5% over 5m", to: [] }]
            consumers:
            """
            + CONSUMERS.stream()
                    .map(name -> "  - { name: %s, api-keys: [{ sha256: '%s' }] }%n"
                            .formatted(name, Sha256.hex("key-of-" + name)))
                    .collect(Collectors.joining());

    private final Random random = new Random(1);
    private final AtomicBoolean fails = new AtomicBoolean();

    @TempDir
    Path folder;

    @Test
    void theOverviewShowsAnIncidentAndTheChangeBeforeIt() throws IOException {
        try (TestBackend steady = TestBackend.saying("ok");
                TestBackend faulty = TestBackend.answering(_ -> fails.get()
                        ? "HTTP/1.1 500 Internal Server Error\r\nContent-Length: 0\r\n\r\n"
                        : TestBackend.ok("ok"));
                EmbeddedCluster cluster = EmbeddedCluster.prepare(folder.resolve("cluster"), 1);
                Chromium browser = new Chromium(folder)) {
            String document = DOCUMENT.replace("@STEADY@", steady.address());
            Instant start = Instant.now().minus(Duration.ofMinutes(MINUTES));
            cluster.clock.setTo(start);
            cluster.writeFiles(document.replace("@ORDERS@", '"' + steady.address() + '"'));
            cluster.startAll();
            for (int minute = 0; minute <= MINUTES; minute++) {
                cluster.clock.setTo(minute < MINUTES ? start.plus(Duration.ofMinutes(minute)) : Instant.now());
                if (minute == MINUTE_OF_CHANGE) {
                    cluster.configure(
                            document.replace("@ORDERS@", '"' + steady.address() + "\", \"" + faulty.address() + '"'));
                }
                sendTraffic(cluster);
            }

            browser.open(cluster.admin(0, "/ui/#/overview?period=15m"));
            browser.type("//input[@name='token']", cluster.token() + Chromium.ENTER);
            browser.emulate(1400, 1075, "light");
            browser.awaitText("orders is failing", faulty.address(), "r2", "orders/v2", "acme");
            Await.until(browser::text, () -> !browser.text().contains("Loading…"));
            Files.write(Repository.picture("docs/operate/dashboard.png"), browser.screenshot());
            assertThat(browser.consoleErrors()).isEmpty();
        }
    }

    private void sendTraffic(EmbeddedCluster cluster) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            for (int left = 300 + random.nextInt(100); left > 0; left--) {
                fails.set(random.nextInt(3) == 0);
                String key = random.nextInt(25) == 0 ? "unknown" : "key-of-" + oneOf(CONSUMERS);
                client.get(oneOf(PATHS), "X-Api-Key: " + key + "\r\n");
            }
        }
        cluster.get(0, "/v1/usage"); // makes the node count them before its clock moves
    }

    /** Earlier ones are more likely. */
    @SuppressWarnings("DistinctVarargsChecker")
    private String oneOf(List<String> all) {
        return all.get(Math.min(random.nextInt(all.size()), random.nextInt(all.size())));
    }
}
