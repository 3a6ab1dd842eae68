package io.weir.node.limits;

import static io.weir.node.testkit.JsonText.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Answer;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A busy edge node admits the keys of a quota on upper bounds of their counts. */
@Tag("cluster")
class EdgeQuotaEndToEndTest {
    private static final int CORE = 0;
    private static final int EDGE = 1;
    private static final int QUOTA = 20_000;
    private static final int STEP = 128;
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            policies:
              - { name: month, rate-limit: { key: "header:X-Client", quota: { requests: 20000, per: month } } }
            routes:
              - { name: all, match: { path: /** }, policies: [month], respond: { body: ok } }
            """;

    private final AtomicInteger newKeys = new AtomicInteger();

    @TempDir
    private Path folder;

    @Test
    void theHeaderReportsTheEndOfAStepAndTheAdminApiTheCount() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.start(folder, 2, DOCUMENT, EDGE + ":weir.node.role=edge");
                KeepAliveClient core = new KeepAliveClient(cluster.dataPort(CORE));
                KeepAliveClient edge = new KeepAliveClient(cluster.dataPort(EDGE))) {
            cluster.clock.setTo(Instant.parse("2031-03-10T00:00:00Z"));
            send(core, "before", 2 * STEP + 10);
            assertThat(remainder(edge, "first")).isEqualTo(QUOTA - 1);
            awaitBound(cluster, edge, "before", 3 * STEP);

            send(core, "after", STEP + 10);
            Await.until(() -> "the count is exact", () -> used(cluster, "after") == STEP + 10);
            awaitBound(cluster, edge, "after", 2 * STEP);

            assertThat(cluster.delete(CORE, "/v1/limits?policy=month&key=before")
                            .statusCode())
                    .isBetween(200, 204);
            awaitBound(cluster, edge, "before", STEP);

            cluster.clock.setTo(Instant.parse("2031-04-10T00:00:00Z"));
            assertThat(remainder(edge, "after")).isEqualTo(QUOTA - 1);
            awaitBound(cluster, edge, "after", STEP);
        }
    }

    /** The edge node uses the exact counts of its last report, so two reports without the key come first. */
    private void awaitBound(EmbeddedCluster cluster, KeepAliveClient edge, String key, int bound) {
        Await.until(() -> key + " is below " + bound, () -> {
            awaitReport(cluster, edge);
            awaitReport(cluster, edge);
            return remainder(edge, key) == QUOTA - bound;
        });
    }

    /** Sends requests of new keys until the first of them is in the log. */
    private void awaitReport(EmbeddedCluster cluster, KeepAliveClient edge) {
        String first = "new-" + newKeys.get();
        Await.until(() -> first + " is counted", () -> {
            for (int i = 0; i < 50; i++) {
                assertThat(remainder(edge, "new-" + newKeys.getAndIncrement()))
                        .isBetween(QUOTA - 1L - QUOTA / 100, QUOTA - 1L);
            }
            return used(cluster, first) == 1;
        });
    }

    private static long used(EmbeddedCluster cluster, String key) {
        return json(cluster.get(EDGE, "/v1/limits?policy=month&key=" + key))
                .findValue("used")
                .asLong();
    }

    private static void send(KeepAliveClient client, String key, int requests) {
        for (int i = 0; i < requests; i++) {
            remainder(client, key);
        }
    }

    private static long remainder(KeepAliveClient client, String key) {
        try {
            Answer response = client.get("/", "X-Client: " + key + "\r\n");
            assertThat(response.status()).isEqualTo(200);
            return Long.parseLong(response.header("ratelimit").orElseThrow().replaceAll(".*;r=(\\d+);.*", "$1"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
