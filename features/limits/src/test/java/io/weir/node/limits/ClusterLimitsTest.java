package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Policy;
import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.config.model.RequestKey;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.Members;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.Admission;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.LimitView;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Leave;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ClusterLimitsTest {
    private static final int RATE = 400;
    private static final int BURST = 60;
    private static final Policy.RateLimit POLICY = policy("p", RATE, BURST, WhenOwnerLost.SHARE);
    private static final long SECOND = 1_000_000_000L;

    @Test
    void threeNodesAdmitOneBucketTogetherAndAllOfIt(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterLimits> nodes = start(cluster, 3);
            Await.until(() -> "an owner", () -> !owner(nodes.getFirst(), "k").isEmpty());
            Crowd crowd = new Crowd();
            try (crowd) {
                nodes.forEach(node -> crowd.add(node.of(POLICY), "k", 500_000));
                // A machine that is busy with something else gets a second chance to show it.
                Await.until(() -> "two seconds with 95 % of the rate", () -> rateOfLast(crowd, 2) >= 0.95 * RATE);
            }
            assertThat(crowd.admissions().worstExcess(RATE, BURST))
                    .as("more than one bucket")
                    .isLessThanOrEqualTo(0);
        }
    }

    @Test
    void anOwnerReportsItsRequestsByPolicy(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory);
                Crowd crowd = new Crowd()) {
            ClusterLimits node = start(cluster, 1).getFirst();
            crowd.add(node.of(POLICY), "k", 5_000_000);

            Await.until(() -> "the end of a period", () -> node.ownerRequests().getOrDefault("p", 0.0) > 0);

            assertThat(node.ownerRequests()).containsOnlyKeys("p");
            assertThat(node.capacityWarning()).isEmpty();
        }
    }

    @Test
    void placesOnlyThePartitionsThatAreUsedUntilAGroupHasMany(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterLimits> nodes = start(cluster, 3);
            for (ClusterLimits node : nodes) {
                assertThat(take(node.of(POLICY), bytes("k"))).isEqualTo(Admission.ADMITTED);
            }
            assertThat(nodes.stream().mapToLong(ClusterLimits::partitionsOwned).sum())
                    .as("the key's, and the one that is placed at the start")
                    .isBetween(1L, 2L);

            IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> BucketKey.of(LimitSpec.of(POLICY), "k" + i))
                    .filter(key -> key.partition() < BucketKey.GROUP_SIZE)
                    .limit(8)
                    .forEach(key -> assertThat(take(nodes.getFirst().of(POLICY), key.bytes()))
                            .isEqualTo(Admission.ADMITTED));
            assertThat(nodes).anyMatch(node -> node.partitionsOwned() >= BucketKey.GROUP_SIZE);
        }
    }

    @Test
    void anEdgeNodeUsesTheOwnersOfAClusterThatIsFormedAnew(@TempDir Path directory) {
        Policy.RateLimit fast = policy("fast", 100, 100, WhenOwnerLost.DENY);
        Policy.RateLimit slow = policy("slow", 0.001, 2, WhenOwnerLost.DENY);
        try (InProcessCluster before = InProcessCluster.of(1, directory.resolve("before"));
                InProcessCluster after = InProcessCluster.of(1, directory.resolve("after"))) {
            awaitAdmission(ClusterLimits.start(before.system(0)).of(fast));
            ClusterLimits.start(before.grow());
            OwnerRecords records = new OwnerRecords(before.system(1));
            PartitionRange group =
                    PartitionRange.groupOf(BucketKey.of(LimitSpec.of(fast), "k").partition());
            Await.until(
                    () -> "the second node knows the owner",
                    () -> records.read(group).toCompletableFuture().join().incarnation() > 0);
            before.stop(0); // the next owner has a higher number than the first one of the next cluster
            AtomicReference<Address> seed =
                    new AtomicReference<>(before.system(0).address());
            ActorSystem<Void> edgeSystem = before.startEdge(() -> List.of(seed.get()));
            ClusterLimits edge = ClusterLimits.start(edgeSystem);
            awaitAdmission(edge.of(fast));

            before.silence(0);
            ClusterLimits core = ClusterLimits.start(after.system(0));
            seed.set(after.system(0).address());
            Await.until(
                    () -> "it has joined",
                    () -> Members.of(edgeSystem).cores().getFirst().address().equals(seed.get()));

            awaitAdmission(edge.of(fast));
            awaitAdmission(core.of(fast));
            awaitAdmission(edge.of(slow));
            awaitAdmission(core.of(slow));
            assertThat(take(edge.of(slow), bytes("k"))).isEqualTo(Admission.DENIED);
        }
    }

    private static void awaitAdmission(Limiter limiter) {
        Await.until(() -> "a request is admitted", () -> take(limiter, bytes("k")) == Admission.ADMITTED);
    }

    /** On a machine that is busy a node may lose sight of an owner, so not each of them. */
    @Test
    void clientsThatChangeNodesHaveTheirWholeBurst(@TempDir Path directory) {
        Policy.RateLimit slow = policy("slow", 0.001, 5, WhenOwnerLost.SHARE);
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterLimits> nodes = start(cluster, 3);
            int whole = 0;
            for (int client = 0; client < 20; client++) {
                byte[] key = bytes("client-" + client);
                awaitOwner(nodes, "client-" + client, slow);
                int admitted = 0;
                for (int request = 0; request < 6; request++) {
                    admitted += take(nodes.get(request % 3).of(slow), key) == Admission.ADMITTED ? 1 : 0;
                }
                assertThat(admitted).isLessThanOrEqualTo(5);
                whole += admitted == 5 ? 1 : 0;
            }
            assertThat(whole).isGreaterThanOrEqualTo(12);
        }
    }

    @Test
    void refusesNobodyFarBelowTheLimitWhileANodeLeaves(@TempDir Path directory) {
        Policy.RateLimit ten = policy("ten", 10, 10, WhenOwnerLost.SHARE);
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterLimits> nodes = start(cluster, 3);
            Crowd crowd = new Crowd();
            try (crowd) {
                for (int client = 0; client < 30; client++) {
                    awaitOwner(nodes, "client-" + client, ten);
                    crowd.add(nodes.get(client % 2).of(ten), "client-" + client, SECOND);
                }
                pass(System.nanoTime() + 3 * SECOND);
                var leaving = Cluster.get(cluster.system(2));
                leaving.manager().tell(new Leave(leaving.selfMember().address()));
                Await.until(() -> "the node gone", () -> members(cluster) == 2);
                pass(System.nanoTime() + 2 * SECOND);
            }
            assertThat(crowd.denied())
                    .as("of some %d", crowd.admissions().between(0, Long.MAX_VALUE))
                    .isZero();
        }
    }

    @Test
    void aNodeThatLeavesHandsItsBucketsOver(@TempDir Path directory) {
        Policy.RateLimit slow = policy("slow", 0.01, 100, WhenOwnerLost.SHARE);
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterLimits> nodes = start(cluster, 3);
            String key = keyOwnedBy(cluster, nodes, 2, slow);
            byte[] bytes = bytes(key);
            for (int i = 0; i < 30; i++) {
                assertThat(take(nodes.getFirst().of(slow), bytes)).isEqualTo(Admission.ADMITTED);
            }
            String before = owner(nodes.getFirst(), key, slow);
            var leaving = Cluster.get(cluster.system(2));
            leaving.manager().tell(new Leave(leaving.selfMember().address()));
            Await.until(() -> "another owner", () -> {
                String now = owner(nodes.getFirst(), key, slow);
                return !now.isEmpty() && !now.equals(before);
            });
            LimitView view = nodes.getFirst()
                    .limit(slow, bytes, key)
                    .toCompletableFuture()
                    .join();
            assertThat(view.tokens()).as("neither full nor empty").isLessThanOrEqualTo(71);
        }
    }

    @Test
    void aDenialWithoutAnOwnerIsAPrecaution(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterLimits.start(cluster.system(0));
            Address core = cluster.system(0).address();
            Limiter edge = ClusterLimits.start(cluster.startEdge(() -> List.of(core)))
                    .of(policy("fast", 100, 100, WhenOwnerLost.DENY));
            Await.until(() -> "an admission", () -> take(edge, bytes("k")) == Admission.ADMITTED);
            cluster.silence(0);
            LimitStatus reply = new LimitStatus();
            Await.until(
                    () -> "a denial as a precaution",
                    () -> take(edge, bytes("k")) == Admission.DENIED
                            && edge.admit(bytes("k"), 0, 1, System.nanoTime(), reply) == Admission.DENIED
                            && reply.isPrecaution());
        }
    }

    @Test
    void anOwnerThatIsAboutToBeRemovedStopsGrantingAlthoughItsLinksWork(@TempDir Path directory) {
        Policy.RateLimit fast = policy("fast", 1000, 1000, WhenOwnerLost.DENY);
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterLimits> nodes = start(cluster, 3);
            byte[] key = bytes(keyOwnedBy(cluster, nodes, 2, fast));
            Limiter own = nodes.get(2).of(fast);
            Await.until(() -> "an admission", () -> take(own, key) == Admission.ADMITTED);

            Set<String> fenced = Set.of(Members.id(Members.of(cluster.system(2)).self()));
            List.of(0, 1)
                    .forEach(node ->
                            ClusterLog.get(cluster.system(node)).removals().setFenced(fenced));

            LimitStatus reply = new LimitStatus();
            Await.until(
                    () -> "a denial as a precaution",
                    () -> take(own, key) == Admission.DENIED
                            && own.admit(key, 0, key.length, System.nanoTime(), reply) == Admission.DENIED
                            && reply.isPrecaution());
        }
    }

    @Test
    void aNodeAloneDecidesWithinBoundsBeforeItIsAMember(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterLimits alone = ClusterLimits.start(cluster.system(0));
            assertThat(Crowd.await(alone.of(POLICY), bytes("k"))).isEqualTo(Admission.ADMITTED);
            LimitStatus reply = new LimitStatus();
            Limiter limiter = alone.of(policy("two", 0.001, 2, WhenOwnerLost.SHARE));
            assertThat(take(limiter, bytes("k"))).isEqualTo(Admission.ADMITTED);
            assertThat(take(limiter, bytes("k"))).isEqualTo(Admission.ADMITTED);
            assertThat(take(limiter, bytes("k"))).isEqualTo(Admission.DENIED);
            byte[] key = bytes("k");
            assertThat(limiter.admit(key, 0, 1, System.nanoTime(), reply)).isEqualTo(Admission.DENIED);
            assertThat(reply.remaining()).isZero();
            assertThat(reply.resetNanos()).as("a token takes 1000 s").isGreaterThan(900 * SECOND);
        }
    }

    private static void awaitOwner(List<ClusterLimits> nodes, String key, Policy.RateLimit policy) {
        Await.until(
                () -> "an owner of " + key,
                () -> !owner(nodes.getFirst(), key, policy).isEmpty());
    }

    private static int members(InProcessCluster cluster) {
        int count = 0;
        for (Member ignored : Cluster.get(cluster.system(0)).state().getMembers()) {
            count++;
        }
        return count;
    }

    private static List<ClusterLimits> start(InProcessCluster cluster, int size) {
        List<ClusterLimits> nodes = new ArrayList<>();
        for (int i = 0; i < size; i++) {
            nodes.add(ClusterLimits.start(cluster.system(i)));
        }
        return nodes;
    }

    /** A key whose partition lives on that node. */
    private static String keyOwnedBy(
            InProcessCluster cluster, List<ClusterLimits> nodes, int index, Policy.RateLimit policy) {
        String address =
                Cluster.get(cluster.system(index)).selfMember().address().hostPort();
        for (int i = 0; i < 200; i++) {
            String key = "key-" + i;
            String owner = owner(nodes.getFirst(), key, policy);
            if (!owner.isEmpty() && address.endsWith(owner)) {
                return key;
            }
        }
        throw new AssertionError("no partition on that node");
    }

    private static String owner(ClusterLimits node, String key) {
        return owner(node, key, POLICY);
    }

    private static String owner(ClusterLimits node, String key, Policy.RateLimit policy) {
        return node.limit(policy, bytes(key), key)
                .toCompletableFuture()
                .orTimeout(Await.SECONDS, TimeUnit.SECONDS)
                .join()
                .owner();
    }

    private static Admission take(Limiter limiter, byte[] key) {
        Admission admission = limiter.admit(key, 0, key.length, System.nanoTime(), new LimitStatus());
        return admission == Admission.WAIT ? Crowd.await(limiter, key) : admission;
    }

    private static Policy.RateLimit policy(String name, double rate, long burst, WhenOwnerLost lost) {
        return new Policy.RateLimit(name, new RequestKey(RequestKey.Kind.ADDRESS, ""), rate, burst, lost);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Admissions per second, over the last whole seconds. */
    private static double rateOfLast(Crowd crowd, long seconds) {
        long now = System.nanoTime();
        return crowd.admissions().between(now - seconds * SECOND, now) / (double) seconds;
    }

    private static void pass(long untilNanos) {
        while (System.nanoTime() - untilNanos < 0) {
            Await.briefly();
        }
    }
}
