package io.weir.node.membership;

import static io.weir.node.membership.MembershipTest.awaitEverywhere;
import static io.weir.node.membership.MembershipTest.freePort;
import static io.weir.node.membership.MembershipTest.settings;

import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.model.HostPort;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.policy.api.testkit.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class LeavingOwnersTest {
    private final List<Membership> started = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void endAll() {
        started.forEach(Membership::abort);
        started.forEach(membership -> Await.until(
                () -> "a system ends",
                () -> membership.whenEnded().toCompletableFuture().isDone()));
    }

    /** Who leaves has nothing more to ask of owners: no region is left to take it. The bounds here are those of nobody. */
    @Test
    void nodesThatLeaveTogetherDoNotWaitForOwnersOfLimits() throws Exception {
        List<HostPort> seeds = List.of(new HostPort("127.0.0.1", freePort()), new HostPort("127.0.0.1", freePort()));
        List<Membership> nodes = new ArrayList<>();
        List<ClusterLimits> limits = new ArrayList<>();
        for (HostPort seed : seeds) {
            NodeSettings settings = settings(
                    directory, "", "node-" + nodes.size(), Profile.STATIC, seed.port(), seeds, Duration.ofSeconds(60));
            Membership node = Membership.start(settings);
            started.add(node);
            nodes.add(node);
            limits.add(ClusterLimits.start(node.system()));
            node.join();
        }
        awaitEverywhere(nodes, "node-0", "node-1");
        for (ClusterLimits limit : limits) {
            Await.until(() -> "its owners answer", () -> isAdmittedByOwners(limit));
        }

        List<CompletableFuture<Done>> left =
                nodes.stream().map(node -> node.leave().toCompletableFuture()).toList();
        for (CompletableFuture<Done> one : left) {
            one.get(Await.SECONDS, TimeUnit.SECONDS);
        }
    }

    private static boolean isAdmittedByOwners(ClusterLimits limits) {
        long before = limits.counts().grants();
        RequestKey byAddress = new RequestKey(RequestKey.Kind.ADDRESS, "");
        Limiter limiter = limits.of(new Policy.RateLimit("any", byAddress, 100, 100, Policy.WhenOwnerLost.SHARE));
        for (int client = 0; client < 20; client++) {
            byte[] key = ("client-" + client).getBytes(StandardCharsets.UTF_8);
            if (limiter.admit(key, 0, key.length, System.nanoTime(), new LimitStatus()) == Limiter.Admission.WAIT) {
                CompletableFuture<Limiter.Admission> decided = new CompletableFuture<>();
                limiter.await(key, 0, key.length, Runnable::run, (admission, _) -> decided.complete(admission));
                decided.join();
            }
        }
        return limits.counts().grants() > before;
    }
}
