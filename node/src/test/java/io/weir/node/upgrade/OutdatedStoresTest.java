package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettingsReader;
import io.weir.config.formation.NodeSettingsReader.SettingSources;
import io.weir.node.membership.Membership;
import io.weir.node.testkit.Ports;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class OutdatedStoresTest {
    private final Instant now = Instant.now();
    private final List<Integer> ports = Ports.lasting(2);
    private final List<Membership> started = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void endAll() {
        started.forEach(Membership::abort);
        started.forEach(node -> Await.until(
                () -> "a system ends",
                () -> node.whenEnded().toCompletableFuture().isDone()));
    }

    @Test
    void aNodeLearnsFromTheMembersWhetherItsDataIsOutdated() throws Exception {
        join(0, daysAgo(30));
        Membership second = join(1, now);
        Path stores = folder.resolve("stores");
        OldStores.prepare(stores);

        OldStores.putAsideIfOutdated(second.system(), stores, new DurableDataAge(now, Optional.of(daysAgo(2))));
        assertThat(stores.resolve("durable-outdated")).doesNotExist();
        OldStores.putAsideIfOutdated(second.system(), stores, new DurableDataAge(now, Optional.of(daysAgo(20))));
        assertThat(stores.resolve("durable-outdated")).isDirectory();
    }

    private Membership join(int index, Instant since) throws Exception {
        List<String> settings = List.of(
                "weir.node.name=node-" + index,
                "weir.node.data-dir=" + folder.resolve("node-" + index),
                "weir.node.role=core",
                "weir.cluster.port=" + ports.get(index),
                "weir.cluster.seeds=127.0.0.1:" + ports.getFirst());
        Membership node = Membership.start(
                NodeSettingsReader.read(new SettingSources(Optional.empty(), settings, Map.of(), "host")),
                new DurableDataAge(since, Optional.empty()).role());
        started.add(node);
        node.join();
        node.whenUp().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
        return node;
    }

    private Instant daysAgo(int days) {
        return now.minus(Duration.ofDays(days));
    }
}
