package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cache.FrozenFetchScenario;
import io.weir.node.testkit.ProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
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

/** What signals do to three real processes. Each scenario brings its own configuration, and also runs alone. The order only saves starts. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("process")
class ProcessFreezeTest {
    private static ProcessCluster cluster;

    @BeforeAll
    static void start(@TempDir Path folder) {
        cluster = ProcessCluster.start(folder, 3, ClusterEndToEndTest.EMPTY, IsolationScenario.SETTINGS);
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
    @Order(1)
    void aNodeThatWakesServesNothingThatHasChangedMeanwhile() throws Exception {
        new AbsenceScenario().run(cluster);

        assertThat(cluster.node(0).output()).contains("cannot be reached");
    }

    @Test
    @Order(2)
    void clientsThatHaveReadAPartGetTheRestWhenTheNodeThatFetchesIsFrozen() {
        FrozenFetchScenario.run(cluster);
    }

    @Test
    @Order(3)
    void usr1OpensTheAccessLogAgain(@TempDir Path folder) throws IOException {
        Files.move(cluster.accessLog(0), folder.resolve("rotated"));

        cluster.signal(0, "USR1");

        Await.until(() -> "a new log", () -> cluster.serves(0) && Files.exists(cluster.accessLog(0)));
    }

    @Test
    @Order(4)
    void anIsolatedNodeRefusesCredentialsOrEndsWhereItIsSetTo() {
        new IsolationScenario().run(cluster);
    }
}
