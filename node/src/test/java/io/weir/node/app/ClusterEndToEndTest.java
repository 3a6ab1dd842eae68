package io.weir.node.app;

import io.weir.node.testkit.EmbeddedCluster;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scenarios that share three nodes. Each brings its own configuration, may end nodes, and also runs alone. The order
 * only saves starts.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("cluster")
@Tag("slow")
class ClusterEndToEndTest {
    static final String EMPTY = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            """;

    private static EmbeddedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = EmbeddedCluster.start(folder, 3, EMPTY);
    }

    @BeforeEach
    void restartEndedNodes() {
        cluster.startMissing();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(0)
    void anIdleClusterHasOnlyTheKnownTimersAndMessages(@TempDir Path folder) throws IOException {
        new IdleScenario().run(cluster, folder);
    }

    @Test
    @Order(1)
    @Tag("process")
    void chromiumLoadsAPageOverHttp3FromEachNode(@TempDir Path folder) throws IOException {
        new Http3Scenario().run(cluster, folder);
    }

    @Test
    @Order(2)
    void aKeyThatIsRevokedOnOneNodeIsRefusedByAllWhenTheResponseComes() throws Exception {
        new RevocationScenario().run(cluster);
    }

    @Test
    @Order(3)
    void aScannerIsBannedOnAllNodesAndStaysBannedThroughAKill() {
        new BanScenario(cluster).run();
    }

    @Test
    @Order(5)
    void groupsAndAnUnsentNotificationOutliveTheDecidingNode(@TempDir Path folder) throws Exception {
        new AlertsScenario().run(cluster, folder);
    }

    @Test
    @Order(6)
    void trafficSessionsAndLimitsOutliveABackendAChangeAndANode() throws IOException {
        new TrafficScenario().run(cluster);
    }

    @Test
    @Order(7)
    void usageReportsEqualTheBackendsCountsThroughAKillAndAStop() {
        new UsageScenario().run(cluster);
    }
}
