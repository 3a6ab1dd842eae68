package io.weir.node.configuration;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.ConfigService.Outcome;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Members in one process that keep one document; index {@code i} is the node {@code node-(i+1)}. */
final class ConfigNodes {
    /** The desk itself answers within 60 s. */
    private static final int DECISION_BOUND_SECONDS = 70;

    private final Path directory;
    final List<ConfigControl> controls = new ArrayList<>();
    final List<FakeStager> stagers = new ArrayList<>();

    private ConfigNodes(Path directory) {
        this.directory = directory;
    }

    /** Returns when all are ready. */
    static ConfigNodes start(InProcessCluster cluster, int size, Path directory, Optional<Configuration> initial)
            throws IOException {
        ConfigNodes nodes = new ConfigNodes(directory);
        for (int i = 0; i < size; i++) {
            FakeStager stager = new FakeStager();
            String name = "node-" + (i + 1);
            nodes.stagers.add(stager);
            nodes.controls.add(ConfigControl.start(
                    cluster.system(i),
                    ClusterCalls.start(cluster.system(i)),
                    directory.resolve(name),
                    stager,
                    initial));
        }
        nodes.controls.forEach(node -> Await.until(() -> "a node is ready", node::ready));
        return nodes;
    }

    Outcome put(int node, Configuration document, OptionalLong ifMatch) {
        return outcome(proposed(node, document, ifMatch));
    }

    CompletableFuture<Outcome> proposed(int node, Configuration document, OptionalLong ifMatch) {
        return controls.get(node).put(document, ifMatch, false, "test").toCompletableFuture();
    }

    Outcome dryRun(Configuration document) {
        return outcome(controls.getFirst()
                .put(document, OptionalLong.empty(), true, "test")
                .toCompletableFuture());
    }

    static Outcome outcome(CompletableFuture<Outcome> proposed) {
        return proposed.orTimeout(DECISION_BOUND_SECONDS, TimeUnit.SECONDS).join();
    }

    void assertLive(long revision, String name) {
        for (ConfigControl control : controls) {
            assertThat(control.live().revision()).isEqualTo(revision);
            assertThat(control.live().configuration()).isEqualTo(document(name));
        }
    }

    /** What is live on a node's disk. */
    ConfigMark onDisk(String node) throws IOException {
        return RevisionStore.open(directory.resolve(node).resolve("config"))
                .live()
                .orElseThrow()
                .mark();
    }

    /** The hash of a revision on a node's disk. */
    String hashOnDisk(String node, long revision) throws IOException {
        return RevisionStore.open(directory.resolve(node).resolve("config"))
                .read(revision)
                .mark()
                .hash();
    }

    static Configuration document(String upstream) {
        String text = "weir: 1\nupstreams:\n  - name: " + upstream + "\n    endpoints: [127.0.0.1:9001]\n";
        return Configuration.of(text);
    }

    static String hash(String upstream) {
        return Sha256.hex(document(upstream).text());
    }
}
