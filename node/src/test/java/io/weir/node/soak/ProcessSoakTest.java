package io.weir.node.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The short form, or with {@code weir.soak} a number of minutes. */
@Tag("process")
@Tag("slow")
class ProcessSoakTest {
    private static final int SHORT_REVISIONS = 450;
    private static final int REVISIONS_PER_MINUTE = 340;
    private static final int SAMPLES = 9;
    private static final int REPLACED_NODE = Churn.LASTING_NODES;

    /** The heap at this revision is reported for comparison. */
    private static final int EARLY = 200;

    private static final String EMPTY = "weir: 1\nlisteners: [{ name: plain, address: \"127.0.0.1:@PORT@\" }]\n";
    private static final Path REPORT = Path.of("target/soak.txt");

    private static final String LOG = "pekko.cluster.distributed-data.weir.";

    private static final String[] SETTINGS = {
        // With the defaults, these buffers of the log take hundreds of revisions to fill, and then swing by megabytes.
        LOG + "snapshot-every=32",
        LOG + "log-tail=64KiB",
        LOG + "table-memory=256KiB",
        "JAVA_TOOL_OPTIONS=" + Footprint.JVM_FLAGS
    };

    @Test
    @Timeout(value = 2, unit = TimeUnit.DAYS)
    void nothingKeepsGrowing(@TempDir Path folder) throws Exception {
        int minutes = Integer.getInteger("weir.soak", 0);
        int revisions = minutes == 0 ? SHORT_REVISIONS : minutes * REVISIONS_PER_MINUTE;
        int revisionsPerNode = Math.min(revisions * 2 / 3, 3 * REVISIONS_PER_MINUTE);
        List<Footprint> samples = new ArrayList<>();
        Files.writeString(REPORT, "Node 0 of 3, in bytes and counts\n" + Footprint.heading() + "\n");
        try (ProcessCluster cluster = ProcessCluster.start(folder, 3, EMPTY, SETTINGS);
                Churn churn = new Churn(cluster)) {
            churn.fillWindows();
            // The first crash of another node loads classes, which must not count as growth later.
            replaceNode(cluster, true);
            long start = System.nanoTime();
            for (int number = 0; number < revisions; number++) {
                churn.revision(number);
                if (number % revisionsPerNode == revisionsPerNode / 10) {
                    replaceNode(cluster, number / revisionsPerNode % 2 == 1);
                }
                boolean counts = (number + 1) % (revisions / SAMPLES) == 0;
                if (counts || minutes > 0 && number == EARLY) {
                    Footprint sample = Footprint.of(cluster, 0, folder.resolve("node-0"), number);
                    Files.writeString(REPORT, sample.row() + "\n", StandardOpenOption.APPEND);
                    if (counts) {
                        samples.add(sample);
                    }
                }
                long due = start + TimeUnit.MINUTES.toNanos(minutes) / revisions * number;
                Await.sleep(Math.max(0, TimeUnit.NANOSECONDS.toMillis(due - System.nanoTime())));
            }
            assertThat(churn.firstStreamsLast())
                    .as("the first streams are still open")
                    .isTrue();
        }
        Footprint middle = samples.get(SAMPLES / 2);
        Files.writeString(
                REPORT,
                "\nBytes of heap added since revision " + middle.revision() + "\n"
                        + samples.getLast().growthSince(middle),
                StandardOpenOption.APPEND);
        assertThat(Footprint.growing(samples)).as(Files.readString(REPORT)).isEmpty();
    }

    private static void replaceNode(ProcessCluster cluster, boolean killed) {
        if (killed) {
            cluster.node(REPLACED_NODE).kill();
        } else {
            cluster.node(REPLACED_NODE).terminate();
        }
        cluster.startAgain(REPLACED_NODE);
    }
}
