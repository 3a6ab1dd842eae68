package io.weir.node.app;

import io.weir.node.testkit.ClusterSlot;
import io.weir.node.testkit.ProcessCluster;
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
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scenarios that share three nodes as real processes. Each brings its own configuration, may end nodes, and also runs alone. The order
 * only saves starts.
 */
@ExtendWith(ClusterSlot.class)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("process")
class ProcessClusterTest {
    private static final String EMPTY =
            """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            """;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = ProcessCluster.start(folder, 3, EMPTY, IsolationScenario.SETTINGS);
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
    @Order(4)
    void aNodeThatWakesServesNothingThatHasChangedMeanwhile() throws Exception {
        new AbsenceScenario().run(cluster);
    }

    @Test
    @Order(5)
    void groupsAndAnUnsentNotificationOutliveTheDecidingNode(@TempDir Path folder) throws Exception {
        new AlertsScenario().run(cluster, folder);
    }

    @Test
    @Order(6)
    void trafficSessionsAndLimitsOutliveABackendAChangeAndANode(@TempDir Path folder) throws IOException {
        new TrafficScenario().run(cluster, folder);
    }

    @Test
    @Order(7)
    void usageReportsEqualTheBackendsCountsThroughAKillAndAStop() {
        new UsageScenario().run(cluster);
    }

    @Test
    @Order(8)
    void anIsolatedNodeRefusesCredentialsOrEndsWhereItIsSetTo() {
        new IsolationScenario().run(cluster);
    }
}
