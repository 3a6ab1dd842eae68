package io.weir.node.configuration;

import static io.weir.node.configuration.ConfigNodes.document;
import static io.weir.node.configuration.ConfigNodes.hash;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.ConfigService;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes that are proposed at once, at different nodes. */
@Tag("cluster")
class ConfigConcurrencyTest {
    private static final int CHANGES = 9;

    @TempDir
    private Path directory;

    @Test
    void ofChangesMadeFromOneRevisionOneWinsAndTheOthersAreToldSo() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 3, directory, Optional.of(document("first")));
            List<Outcome> outcomes = putAll(nodes, OptionalLong.of(1));
            List<Outcome> accepted =
                    outcomes.stream().filter(Outcome.Accepted.class::isInstance).toList();
            assertThat(accepted).as("of %s", outcomes).hasSize(1);
            assertThat(outcomes).filteredOn(it -> !accepted.contains(it)).containsOnly(new Outcome.Stale(2));
            nodes.assertLive(2, name(outcomes.indexOf(accepted.getFirst())));
        }
    }

    @Test
    void changesOfWhateverIsLiveAreAllMadeOneAfterTheOther() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 3, directory, Optional.of(document("first")));
            List<Outcome> outcomes = putAll(nodes, OptionalLong.empty());
            TreeMap<Long, String> byRevision = new TreeMap<>();
            for (int i = 0; i < CHANGES; i++) {
                assertThat(outcomes.get(i)).isInstanceOf(Outcome.Accepted.class);
                byRevision.put(((Outcome.Accepted) outcomes.get(i)).revision(), name(i));
            }
            assertThat(byRevision.keySet()).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
            nodes.assertLive(CHANGES + 1, byRevision.lastEntry().getValue());
            for (Map.Entry<Long, String> made : byRevision.entrySet()) {
                assertThat(nodes.hashOnDisk("node-3", made.getKey())).isEqualTo(hash(made.getValue()));
            }
        }
    }

    @Test
    void aPatientChangeKeepsItsTimeWhileAnotherNodeHasTheTurn() throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ConfigNodes nodes = ConfigNodes.start(cluster, 2, directory, Optional.of(document("first")));
            FakeStager slow = nodes.stagers.get(0);
            int before = slow.staged.get();
            slow.hangs = true;
            CompletableFuture<Outcome> stuck = nodes.proposed(0, document("stuck"), OptionalLong.empty());
            Await.until(() -> "it has the turn", () -> slow.staged.get() > before);
            slow.hangs = false;

            // It would have one second, and the other change keeps the turn for four.
            var origin =
                    new ConfigService.Origin("test", "", false, Duration.ofSeconds(3), Duration.ofMinutes(1), false);
            Outcome patient = ConfigNodes.outcome(nodes.controls
                    .get(1)
                    .put(document("patient"), OptionalLong.empty(), false, origin)
                    .toCompletableFuture());

            assertThat(ConfigNodes.outcome(stuck)).isInstanceOf(Outcome.Unavailable.class);
            assertThat(patient).isInstanceOf(Outcome.Accepted.class);
        }
    }

    private static List<Outcome> putAll(ConfigNodes nodes, OptionalLong ifMatch) {
        List<CompletableFuture<Outcome>> proposed = new ArrayList<>();
        for (int i = 0; i < CHANGES; i++) {
            proposed.add(nodes.proposed(i % 3, document(name(i)), ifMatch));
        }
        return proposed.stream().map(ConfigNodes::outcome).toList();
    }

    private static String name(int change) {
        return "change-" + change;
    }
}
