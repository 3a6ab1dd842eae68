package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Admissions;
import io.weir.node.testkit.ClusterSlot;
import io.weir.node.testkit.Hammer;
import io.weir.node.testkit.ProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** One limit, three nodes as real processes, twenty clients, and a node that is killed half way. */
@ExtendWith(ClusterSlot.Alone.class)
class ProcessLimitTest {
    private static final int ATTEMPTS = 3;
    private static final int CLIENTS = 20;
    private static final int KEYS = 4;
    private static final int RATE = 150;
    private static final int BURST = 75;
    private static final long SECOND = 1_000_000_000L;
    /** Young processes compile more than they serve. */
    private static final long WARM_UP = 3 * SECOND;

    private static final long SLOT = SECOND / 2;

    private static final String DOCUMENT =
            """
            weir: 1
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            policies:
              - name: per-client
                rate-limit: { key: "header:X-Client", rate: 150/s, burst: 75 }
            routes:
              - name: limited
                match: { path: /limited }
                policies: [per-client]
                respond: { status: 200, body: "in\\n" }
            """;

    @TempDir
    private Path folder;

    /** Exact in every attempt; how much of the limit is used may suffer once or twice from a machine that is busy. */
    @Test
    void theLimitHoldsExactlyAndIsUsedWhileANodeIsKilled() {
        List<String> complaints = List.of("not tried");
        for (int attempt = 1; attempt <= ATTEMPTS && !complaints.isEmpty(); attempt++) {
            complaints = attempt(folder.resolve("attempt-" + attempt));
        }
        assertThat(complaints).isEmpty();
    }

    private static List<String> attempt(Path folder) {
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, DOCUMENT)) {
            List<Integer> ports =
                    IntStream.range(0, 3).mapToObj(cluster::dataPort).toList();
            // Several keys, so that some are owned by the node that dies.
            Hammer hammer = Hammer.start(
                    CLIENTS,
                    ports,
                    client -> new Hammer.Target(
                            ports.get(client % 3), "/limited", "X-Client: key-" + client % KEYS + "\r\n"));
            long begun = System.nanoTime() + WARM_UP;
            long killed;
            long removed;
            long ended;
            try (hammer) {
                awaitUntil(begun + 5 * SECOND);
                killed = System.nanoTime();
                cluster.node(2).kill();
                Await.until(() -> "the dead node removed", () -> members(cluster) == 2);
                removed = System.nanoTime();
                awaitUntil(removed + 4 * SECOND);
                ended = System.nanoTime();
            }
            List<String> complaints = new ArrayList<>();
            expect(complaints, removed - killed <= 10 * SECOND, "removed after " + (removed - killed) / 1e9 + " s");
            for (int key = 0; key < KEYS; key++) {
                judge(key, admitted(hammer, key), new long[] {begun, killed, removed, ended}, complaints);
            }
            return complaints;
        }
    }

    private static void judge(int key, Admissions admissions, long[] times, List<String> complaints) {
        long killed = times[1];
        long removed = times[2];
        long ended = times[3];
        assertThat(admissions.worstExcess(RATE, BURST))
                .as("more than one bucket, in some window, for key " + key)
                .isLessThanOrEqualTo(0);
        String who =
                "key " + key + ", each half second since the kill " + admissions.perSlot(killed, ended, SLOT) + ": ";
        double before = share(admissions, times[0], killed);
        expect(complaints, before >= 0.95, who + "used while all lived: " + before);
        long shortage = admissions.longestShortageNanos(killed, removed, SLOT, 0.6 * RATE * SLOT / SECOND);
        expect(complaints, shortage <= 1.5 * SECOND, who + "ns under 60 % of the rate: " + shortage);
        double after = share(admissions, removed + SECOND, ended);
        expect(complaints, after >= 0.95, who + "used a second after the removal: " + after);
    }

    private static double share(Admissions admissions, long from, long to) {
        return admissions.between(from, to) / (RATE * (to - from) / (double) SECOND);
    }

    private static void expect(List<String> complaints, boolean good, String complaint) {
        if (!good) {
            complaints.add(complaint);
        }
    }

    private static Admissions admitted(Hammer hammer, int key) {
        return new Admissions(IntStream.range(0, CLIENTS)
                .filter(client -> client % KEYS == key)
                .mapToObj(hammer::answers)
                .flatMap(List::stream)
                .filter(response -> response.status() == 200)
                .sorted((a, b) -> Long.compare(a.receivedNanos(), b.receivedNanos()))
                .toList());
    }

    private static int members(ProcessCluster cluster) {
        return cluster.get(0, "/v1/cluster").split("\"status\"").length - 1;
    }

    private static void awaitUntil(long nanos) {
        while (System.nanoTime() < nanos) {
            Await.briefly();
        }
    }
}
