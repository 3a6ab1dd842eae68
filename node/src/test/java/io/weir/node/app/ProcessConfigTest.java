package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.Scale;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes as real processes whose configuration is changed through any of them, one change after the other, while they are restarted,
 * killed and frozen. {@code -Dweir.seed=N} chooses another order.
 */
class ProcessConfigTest {
    private static final int NODES = 3;
    private static final int ROUNDS = Scale.of(3, 24);
    private static final int CHANGES_IN_A_ROUND = Scale.of(16, 40);
    private static final String DOCUMENT =
            """
            weir: 1
            listeners: [ { name: public, address: "127.0.0.1:@PORT@" } ]
            routes: [ { name: told, match: { path: /** }, respond: { status: 200, body: "@CHANGE@" } } ]
            """;

    private final HttpClient client =
            HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(2)).build();
    private final Random random = new Random(Long.getLong("weir.seed", 7));

    /** Of which it was said that they changed nothing. */
    private final Set<Integer> refused = ConcurrentHashMap.newKeySet();

    private final int[] seen = new int[NODES];
    private int sent;
    private int acknowledged;

    @Test
    void theConfigurationOnlyMovesForwardThroughWhatWasSent(@TempDir Path folder) {
        try (ProcessCluster cluster = ProcessCluster.start(folder, NODES, DOCUMENT.replace("@CHANGE@", "0"))) {
            for (int round = 0; round < ROUNDS; round++) {
                int node = random.nextInt(NODES);
                Set<Integer> away = new HashSet<>();
                switch (round % 3) {
                    case 0 -> cluster.node(node).terminate();
                    case 1 -> cluster.node(node).kill();
                    default -> cluster.signal(node, "STOP");
                }
                away.add(node);
                change(cluster, away, CHANGES_IN_A_ROUND / 4);
                if (round % 3 == 2) {
                    cluster.signal(node, "CONT");
                } else {
                    cluster.startAgain(node);
                    seen[node] = 0;
                }
                cluster.startMissing(); // one that was frozen for too long has ended
                change(cluster, Set.of(), CHANGES_IN_A_ROUND);
            }
            Await.until(() -> "all nodes have the last acknowledged change or a later one", () -> {
                look(cluster, Set.of());
                return seen[0] >= acknowledged && seen[0] == seen[1] && seen[1] == seen[2];
            });
            assertThat(acknowledged).as("most changes are taken").isGreaterThan(sent / 2);
        }
    }

    /** One after the other, through any node that is there. */
    private void change(ProcessCluster cluster, Set<Integer> away, int times) {
        for (int i = 0; i < times; i++) {
            int through = random.nextInt(NODES);
            if (away.contains(through)) {
                continue;
            }
            int change = ++sent;
            HttpResponse<String> told = cluster.tryPut(through, DOCUMENT.replace("@CHANGE@", "" + change));
            if (told.statusCode() == 200) {
                acknowledged = change;
            } else if (told.statusCode() != 504) {
                assertThat(told.body()).contains("othing was changed");
                refused.add(change);
            }
            look(cluster, away);
        }
    }

    /** What each node serves now: never an earlier change than before, nor one that was refused. */
    private void look(ProcessCluster cluster, Set<Integer> away) {
        for (int node = 0; node < NODES; node++) {
            int served = away.contains(node) || !cluster.isReady(node) ? -1 : served(cluster.dataPort(node));
            if (served >= 0) {
                assertThat(served).as("node " + node + " goes back").isGreaterThanOrEqualTo(seen[node]);
                assertThat(refused).as("it was said that it changed nothing").doesNotContain(served);
                seen[node] = served;
            }
        }
    }

    /** -1: it does not answer. */
    private int served(int port) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/"))
                .timeout(Duration.ofSeconds(5))
                .build();
        try {
            return Integer.parseInt(
                    client.send(request, BodyHandlers.ofString()).body());
        } catch (IOException e) {
            return -1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
    }
}
