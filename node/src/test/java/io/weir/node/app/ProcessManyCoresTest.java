package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.WireClient;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A container with a small heap on a large machine. */
@Tag("process")
class ProcessManyCoresTest {
    private static final Pattern TOTAL = Pattern.compile("Total +[0-9]+ +([0-9]+)");
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams: [{ name: self, endpoints: ["127.0.0.1:@PORT@"] }]
            routes:
              - { name: end, match: { path: /end }, respond: { status: 204 } }
              - { name: hop, match: { path: /hop }, rewrite: { prefix: /hop, replacement: /end }, to: self }
              - { name: loop, match: { path: /loop }, to: self }
            """;

    /** The transport {@code auto} is io_uring where the kernel has it. */
    @ParameterizedTest
    @CsvSource({"192, 512, auto", "192, 512, epoll", "96, 256, auto", "96, 256, epoll"})
    void servesAndLeavesMostOfTheHeapFree(int cores, int heapMib, String transport, @TempDir Path folder) {
        String flags = "_JAVA_OPTIONS=-XX:ActiveProcessorCount=" + cores + " -Xmx" + heapMib + "m";
        try (ProcessCluster cluster = ProcessCluster.startWithTestClock(
                folder, 1, DOCUMENT, flags, "weir.transport=" + transport, "weir.node.max-lag=1m")) {
            for (int connection = 0; connection < 500; connection++) {
                assertThat(status(cluster, "/hop")).isEqualTo(204);
            }
            assertThat(status(cluster, "/loop")).isEqualTo(508);

            String histogram = cluster.node(0).jcmd("GC.class_histogram");
            Matcher total = TOTAL.matcher(histogram);
            assertThat(total.find()).isTrue();
            long usedMib = Long.parseLong(total.group(1)) >> 20;
            assertThat(usedMib).isLessThan(heapMib * 2 / 5);
        }
    }

    private static int status(ProcessCluster cluster, String path) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)))) {
            return client.get(path).status();
        }
    }
}
