package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.node.cluster.Members;
import io.weir.node.concurrency.ClusterConcurrency;
import io.weir.node.concurrency.ConcurrencyFilter;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class RegionLimitsTest {
    private static final String CONFIGURATION = """
            weir: 1
            defaults: { scope: region }
            upstreams: [{ name: u, endpoints: ["127.0.0.1:1"], limits: { concurrency: 1, queue: 0, wait: 1m } }]
            policies: [{ name: p, rate-limit: { key: address, rate: 2/h } }]
            """;
    private static final byte[] KEY = {1};

    private final GatewayConfig config =
            ConfigReader.read(CONFIGURATION, "t.yaml").orThrow();
    private final Policy.RateLimit policy = (Policy.RateLimit) config.policies().getFirst();
    private final List<ClusterLimits> rates = new ArrayList<>();
    private final List<Limiter> limiters = new ArrayList<>();
    private final List<ConcurrencyFilter> slots = new ArrayList<>();

    @Test
    void eachRegionHasTheWholeLimitAndDecidesAlone(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.inRegions(List.of("us", "ap", "eu"), directory, this::start)) {
            ActorSystem<Void> edge =
                    cluster.startEdge(() -> List.of(cluster.system(0).address()), InProcessCluster.rolesIn("eu"));
            for (ActorSystem<Void> system : List.of(edge, cluster.system(2))) {
                Await.until(() -> "four members", () -> Members.of(system).up().size() == 4);
            }
            assertThat(Stream.of(2, 3, 3, 0, 0, 0).map(node -> admits(node, KEY)))
                    .containsExactly(true, true, false, true, true, false);
            assertThat(Stream.of(3, 2, 1).map(this::getsSlot)).containsExactly(true, false, true);

            assertThat(rates.get(0).regions(policy)).containsExactly("ap", "eu", "us");
            assertThat(Stream.of("ap", "eu", "us").map(this::tokens)).containsExactly(2, 0, 0);
            rates.get(1).reset(policy, KEY).toCompletableFuture().join();
            assertThat(Stream.of("eu", "us").map(this::tokens)).containsOnly(2);

            byte[] moving = {2};
            assertThat(admits(2, moving)).isTrue();
            cluster.stop(2);
            assertThat(Stream.of(3, 3).map(node -> admits(node, moving)))
                    .as("the edge node has the buckets")
                    .containsExactly(true, false);

            cluster.silence(1);
            Await.until(() -> "no majority", () -> Members.of(cluster.system(0)).isIsolated());
            assertThat(Stream.of(0, 0, 0).map(node -> admits(node, new byte[] {3})))
                    .containsExactly(true, true, false);
            assertThat(Stream.of(0, 0).map(this::getsSlot)).containsExactly(true, false);
        }
    }

    private void start(ActorSystem<Void> system) {
        ClusterLimits limits = ClusterLimits.start(system);
        rates.add(limits);
        limiters.add(limits.of(policy));
        slots.add(ConcurrencyFilter.of(config.upstreams().getFirst(), new ClusterConcurrency(system).limits()));
    }

    private boolean admits(int node, byte[] key) {
        return Crowd.await(limiters.get(node), key) == Admission.ADMITTED;
    }

    private int tokens(String region) {
        return (int) rates.getFirst()
                .limit(policy, KEY, "", region)
                .toCompletableFuture()
                .join()
                .tokens();
    }

    private boolean getsSlot(int node) {
        CompletableFuture<Boolean> admitted = new CompletableFuture<>();
        slots.get(node).acquire(Runnable::run, admitted::complete);
        return admitted.orTimeout(Await.SECONDS, TimeUnit.SECONDS).join();
    }
}
