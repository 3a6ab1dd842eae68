package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.Policy;
import io.weir.config.parse.ConfigReader;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.policystate.HeldCredit;
import io.weir.node.quotas.FormerQuotas;
import io.weir.node.quotas.QuotaRows;
import io.weir.node.quotas.decide.QuotaGrants;
import io.weir.node.state.Limiter;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.LimitView;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bursts, combined keys, costs, shadow mode and quotas, with a client that changes nodes with each request. */
@Tag("cluster")
final class LimitPoliciesOverThreeNodesTest {
    @TempDir
    Path directory;

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.parse("2027-03-31T21:59:00Z"));

    private final class Nodes implements AutoCloseable {
        final List<ClusterLimits> limits = new ArrayList<>();
        final List<TestGateway> gateways = new ArrayList<>();
        final TestBackend backend = TestBackend.answering(request ->
                "HTTP/1.1 200 OK\r\nX-Cost: " + request.target().substring(1) + "\r\nContent-Length: 0\r\n\r\n");
        final InProcessCluster cluster = InProcessCluster.of(
                3, directory, system -> limits.add(ClusterLimits.start(system, now::get, FormerQuotas.NONE)));
        int turn;

        Nodes() {
            limits.forEach(node -> gateways.add(TestGateway.start(
                    Transport.AUTO, 1, node, Documents.to(backend).toString())));
        }

        Policy.RateLimit use(String name, String fields) {
            String text = Documents.to(backend)
                    .route("policies: [" + name + "]")
                    .more("policies: [{ name: " + name + ", rate-limit: { " + fields + " } }]")
                    .toString();
            gateways.forEach(gateway -> gateway.change(text));
            return (Policy.RateLimit)
                    ConfigReader.read(text, "t.yaml").orThrow().policies().getFirst();
        }

        /** Returns when the bucket of {@code X-A: k} has an owner. */
        Policy.RateLimit useRate(String name, String fields) {
            Policy.RateLimit policy = use(name, "key: header:X-A, on-owner-unavailable: deny, " + fields);
            Await.until(() -> "an owner", () -> !view(policy).owner().isEmpty());
            return policy;
        }

        LimitView view(Policy.RateLimit policy) {
            return limits.getFirst()
                    .limit(policy, new byte[] {'k'}, "k")
                    .toCompletableFuture()
                    .join();
        }

        WireMessage get(String path, String headers) {
            try (WireClient client = gateways.get(turn++ % gateways.size()).client()) {
                return client.send("GET " + path + " HTTP/1.1\r\nHost: a\r\n" + headers + "\r\n\r\n")
                        .answer();
            }
        }

        WireMessage get(String path) {
            return get(path, "X-A: k");
        }

        long admitted(int requests) {
            return IntStream.range(0, requests)
                    .filter(_ -> get("/").status() == 200)
                    .count();
        }

        @Override
        public void close() {
            gateways.forEach(TestGateway::close);
            cluster.close();
            backend.close();
        }
    }

    @Test
    void bucketsCountCosts() {
        try (Nodes nodes = new Nodes()) {
            nodes.useRate("burst", "rate: 20/d");
            assertThat(nodes.admitted(25)).isEqualTo(20);

            nodes.useRate("fixed", "rate: 10/d, cost: 3");
            assertThat(nodes.admitted(5)).isEqualTo(3);
            assertThat(retryAfter(nodes.get("/"))).as("two more tokens").isBetween(17_000L, 17_280L);

            Policy.RateLimit reported = nodes.useRate("reported", "rate: 24/d, cost: { response-header: X-Cost }");
            for (String cost : List.of("/1.0E1", "/-5", "/22.5")) {
                assertThat(nodes.get(cost).status()).isEqualTo(200);
            }
            Await.until(
                    () -> "a debt of 10", () -> Math.round(nodes.view(reported).tokens()) == -10);
            assertThat(nodes.admitted(3)).isZero();
            assertThat(retryAfter(nodes.get("/"))).isBetween(39_000L, 39_600L);

            nodes.useRate("trial", "rate: 2/d, mode: shadow");
            assertThat(nodes.admitted(7)).isEqualTo(7);
            Await.until(
                    () -> "5 shadow denials",
                    () -> nodes.limits.stream()
                                    .mapToLong(node -> node.shadowDenials().getOrDefault("trial", 0L))
                                    .sum()
                            == 5);

            nodes.useRate("mixed", "rate: 120/m");
            assertThat(nodes.get("/").values("RateLimit-Policy")).containsExactly("\"mixed\";q=120;w=60");
        }
    }

    @Test
    void aSlowBucketSurvivesTheCrashOfItsOwner() {
        try (Nodes nodes = new Nodes()) {
            Policy.RateLimit policy = nodes.use("daily", "key: header:X-A, rate: 5/d");
            Await.until(() -> "an owner", () -> !nodes.view(policy).owner().isEmpty());
            assertThat(nodes.admitted(3)).isEqualTo(3);
            int owner = IntStream.range(0, 3)
                    .filter(i -> nodes.limits.get(i).partitionsOwned() > 0)
                    .findFirst()
                    .orElseThrow();
            nodes.gateways.remove(owner).close();
            nodes.cluster.killSlowly(owner);
            // The removal can take longer than a request waits.
            Await.until(
                    () -> "the removal",
                    () -> Cluster.get(nodes.cluster.system(0)).state().members().size() == 2);
            assertThat(IntStream.range(0, 4).map(_ -> nodes.get("/").status())).containsExactly(200, 200, 429, 429);
        }
    }

    @Test
    void spellingsOfAKeyShareACountAndDeniedRequestsUseNoQuota() {
        try (Nodes nodes = new Nodes()) {
            nodes.use("spelled", "key: query:k, quota: { per: day, requests: 2 }");
            assertThat(Stream.of("a+b", "a%20b", "%61+b", "a%2Bb")
                            .map(key -> nodes.get("/?k=" + key).status()))
                    .containsExactly(200, 200, 429, 200);
            nodes.useRate("r", "rate: 2/d");
            String quota = "key: header:X-A, quota: { per: day, requests: 5 }";
            nodes.gateways.forEach(gateway -> gateway.change(Documents.to(nodes.backend)
                    .route("policies: [q, r]")
                    .more("policies: [{ name: q, rate-limit: { " + quota
                            + " } }, { name: r, rate-limit: { key: header:X-A,"
                            + " on-owner-unavailable: deny, rate: 2/d } }]")
                    .toString()));
            assertThat(nodes.admitted(6)).isEqualTo(2);
            nodes.use("q", quota);
            assertThat(nodes.admitted(6)).isEqualTo(3);
        }
    }

    @Test
    void quotaSurvivesACrashOfAllNodesAndEndsWithTheMonthOfItsZone() {
        String quota = "key: header:X-A, quota: { per: month, zone: Europe/Zurich, requests: ";
        try (Nodes nodes = new Nodes()) {
            nodes.use("q", quota + "20 }");
            assertThat(nodes.admitted(13)).isEqualTo(13);
        }
        try (Nodes nodes = new Nodes()) {
            Policy.RateLimit policy = nodes.use("q", quota + "20 }");
            assertThat(nodes.view(policy).quota())
                    .extracting("requests", "used", "resetsAt")
                    .containsExactly(20L, 13L, "2027-03-31T22:00:00Z");
            assertThat(nodes.get("/").values("RateLimit")).containsExactly("\"q\";r=6;t=60");
            assertThat(nodes.admitted(10)).isEqualTo(6);
            assertThat(nodes.get("/").body()).contains("quota-exceeded");
            assertThat(retryAfter(nodes.get("/"))).isEqualTo(60);

            nodes.use("q", quota + "22 }");
            assertThat(nodes.admitted(5)).as("raised").isEqualTo(2);

            now.set(Instant.parse("2027-03-31T22:00:00Z"));
            assertThat(nodes.admitted(15)).as("April in Zurich").isEqualTo(15);
            nodes.gateways.remove(2).close();
            nodes.cluster.killSlowly(2);
            assertThat(nodes.admitted(10)).as("without one node").isEqualTo(7);
        }
    }

    @Test
    void quotasCombineWithKeysRatesAndCosts() {
        try (Nodes nodes = new Nodes()) {
            nodes.use("keys", "key: [header:X-A, header:X-B, route], quota: { requests: 5, per: day }, cost: 3");
            for (int status : new int[] {200, 429}) {
                for (String headers : List.of("X-A: ab\r\nX-B: c", "X-A: a\r\nX-B: bc", "X-A: a")) {
                    assertThat(nodes.get("/", headers).status()).isEqualTo(status);
                }
            }

            Policy.RateLimit both = nodes.useRate("both", "rate: 3/d, quota: { requests: 50, per: day }");
            assertThat(nodes.admitted(6)).isEqualTo(3);
            assertThat(used(nodes.view(both))).isEqualTo(3);

            Policy.RateLimit reported = nodes.use(
                    "reported",
                    "key: header:X-A, quota: { requests: 50, per: day }, cost: { response-header: X-Cost }");
            assertThat(nodes.get("/6e+01").status()).isEqualTo(200);
            Await.until(() -> "the cost is counted", () -> used(nodes.view(reported)) == 60);
            assertThat(nodes.admitted(3)).isZero();
        }
    }

    @Test
    void aHotKeyIsAdmittedLocallyAndAStoppingNodeReportsWhatItHasAdmitted() {
        try (Nodes nodes = new Nodes()) {
            Policy.RateLimit policy = nodes.use("hot", "key: header:X-A, quota: { requests: 1000000, per: day }");
            Limiter hot = nodes.limits.get(2).quota(policy);
            AtomicLong admitted = new AtomicLong(1);
            Await.until(() -> "a local admission", () -> {
                for (int i = 0; i < 30; i++) {
                    nodes.turn = 2;
                    admitted.addAndGet(nodes.admitted(1));
                }
                return hot.admit(new byte[] {'k'}, 0, 1, 0, new Limiter.LimitStatus()) == Limiter.Admission.ADMITTED;
            });
            CoordinatedShutdown.get(nodes.cluster.system(2))
                    .runAll(CoordinatedShutdown.unknownReason())
                    .toCompletableFuture()
                    .join();
            Await.until(() -> "the exact count", () -> used(nodes.view(policy)) == admitted.get());
        }
    }

    @Test
    void standingCreditIsTakenAheadAndRecalledFromIdleNodes() {
        try (Nodes nodes = new Nodes()) {
            Policy.RateLimit policy =
                    nodes.use("kept", "key: header:X-A, quota: { requests: 300, per: day, credit: 10% }");
            nodes.limits.forEach(node -> node.keepCredit(List.of(policy)));
            List<HeldCredit.Part> full = List.of(new HeldCredit.Part("quota", "kept", 10.0 / 300, 10.0 / 300));
            Await.until(
                    () -> "credit without a request",
                    () -> IntStream.range(0, 3)
                            .allMatch(node -> HeldCredit.of(nodes.cluster.system(node))
                                    .list()
                                    .equals(full)));
            assertThat(holdings(nodes))
                    .as("for today and tomorrow")
                    .hasSize(3)
                    .allMatch(one -> one.grants().size() == 2);

            long admitted = 0;
            for (int i = 0; i < 303; i++) {
                nodes.turn = 0;
                admitted += nodes.admitted(1);
            }
            assertThat(admitted).isEqualTo(300);

            now.set(Instant.parse("2027-04-01T00:00:01Z"));
            assertThat(nodes.admitted(3)).isEqualTo(3);
            Await.until(
                    () -> "only the new period",
                    () -> holdings(nodes).stream()
                                    .filter(one -> one.grants().size() == 1)
                                    .count()
                            == 3);
            nodes.limits.forEach(node -> node.keepCredit(List.of()));
            Await.until(() -> "the credit is returned", () -> holdings(nodes).isEmpty());
        }
    }

    private static Collection<QuotaGrants.Holding> holdings(Nodes nodes) {
        return ClusterLog.get(nodes.cluster.system(0))
                .read(QuotaRows.GRANTS, ClusterLog.PATIENCE)
                .thenApply(QuotaGrants::decode)
                .toCompletableFuture()
                .join()
                .byUid()
                .values();
    }

    @ParameterizedTest
    @ValueSource(strings = {"0%", "0.09%", "10.1%", "3", "much"})
    void rejectsCreditOutsideOfItsRange(String credit) {
        String text = "weir: 1\npolicies: [{ name: p, rate-limit: { key: all, quota: { requests: 9, per: day, credit: "
                + credit + " } } }]";

        assertThatThrownBy(() -> ConfigReader.read(text, "t.yaml").orThrow())
                .hasMessageContainingAll("quota.credit", "from 0.1% to 10%");
    }

    private static long used(LimitView view) {
        return Objects.requireNonNull(view.quota()).used();
    }

    private static long retryAfter(WireMessage response) {
        return Long.parseLong(response.field("Retry-After").orElseThrow());
    }
}
