package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Services;
import io.weir.node.sessions.decide.SessionTable.SessionKey;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.node.support.SealedFile;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestClock;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.cluster.SessionMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("slow")
class ClusterSessionsTest {
    private static final int SESSIONS = 40;

    @Test
    void allNodesFollowTheFirstProposalAlsoAfterAnOwnerDied(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<ClusterSessions> nodes = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                nodes.add(start(cluster, i, directory));
            }
            for (int i = 0; i < SESSIONS; i++) {
                String first = assign(nodes.get(i % 3), "k" + i, "a:" + i, null);
                assertThat(first).isEqualTo("a:" + i);
                assertThat(assign(nodes.get((i + 1) % 3), "k" + i, "b:1", null)).isEqualTo(first);
                assertThat(nodes.get((i + 1) % 3).cached("u", "k" + i)).isEqualTo(first);
            }
            assertThat(count(nodes.getFirst())).isEqualTo(SESSIONS);

            nodes.remove(2);
            cluster.kill(2);
            for (int i = 0; i < SESSIONS; i++) {
                if (i == SESSIONS / 4) {
                    Await.until(
                            () -> "also unused sessions in the list",
                            () -> nodes.getFirst()
                                    .sessions("u", 0)
                                    .handle((view, failure) -> failure == null && view.count() == SESSIONS)
                                    .toCompletableFuture()
                                    .join());
                }
                assertThat(assign(nodes.getFirst(), "k" + i, "c:1", null))
                        .as("k%d after a node died", i)
                        .isEqualTo("a:" + i);
            }
        }
    }

    @Test
    void withoutRoomNewKeysAreRefusedAndNoSessionIsForgotten(@TempDir Path directory) {
        List<ClusterSessions> nodes = new ArrayList<>();
        List<KeyCapacity> capacities =
                Stream.generate(() -> new KeyCapacity(1 << 20)).limit(3).toList();
        try (InProcessCluster cluster = InProcessCluster.of(
                3,
                directory,
                system -> nodes.add(ClusterSessions.start(
                        system,
                        ClusterCalls.start(system),
                        _ -> 600_000,
                        _ -> false,
                        directory.resolve("sessions-" + nodes.size()),
                        capacities.get(nodes.size()))))) {
            for (ClusterSessions node : nodes) {
                Await.until(() -> "the owners have all sessions", () -> {
                    assertThat(assignAllOnce(node, "a:1")).containsOnly("a:1");
                    return count(node) == SESSIONS;
                });
            }
            capacities.forEach(capacity -> capacity.add(1 << 20));

            for (int i = 0; i < SESSIONS; i++) {
                assertThat(assign(nodes.get(0), "late" + i, "b:1", null)).isEqualTo("b:1");
                assertThat(nodes.get(0).cached("u", "late" + i)).isNull();
                assertThat(assign(nodes.get(1), "late" + i, "c:1", null)).isEqualTo("c:1");
            }
            assertThat(capacities.stream().mapToLong(KeyCapacity::refusals).sum())
                    .isGreaterThanOrEqualTo(2L * SESSIONS);
            assertThat(nodes.get(0).warning()).get().asString().contains("new keys are refused");
            assertThat(count(nodes.get(0))).isEqualTo(SESSIONS);
            assertThat(assign(nodes.get(1), "new0", "moved:1", "a:1")).isEqualTo("moved:1");

            cluster.kill(2);
            List<String> kept = assignAllOnce(nodes.get(1), "b:1");
            assertThat(kept.get(0)).isEqualTo("moved:1");
            assertThat(kept.subList(1, SESSIONS)).containsOnly("a:1");

            capacities.forEach(capacity -> capacity.add(-(1 << 20)));
            assign(nodes.get(0), "later", "d:1", null);
            assertThat(nodes.get(0).cached("u", "later")).isEqualTo("d:1");
        }
    }

    @Test
    void theRoomOfIdleSessionsBecomesFree() {
        SessionCache cache = new SessionCache(new KeyCapacity(1), () -> {});
        SessionKey first = new SessionKey("u", "first");
        SessionKey second = new SessionKey("u", "second");
        cache.put(first, "a:1", 10, 0);
        cache.put(second, "a:1", 10, 0);
        cache.put(first, "b:1", 10, 0);
        assertThat(cache.use(first, 0)).isEqualTo("b:1");
        assertThat(cache.use(second, 0)).isNull();

        cache.expire(11);
        cache.put(second, "a:1", 10, 11);

        assertThat(cache.use(second, 11)).isEqualTo("a:1");
    }

    @Test
    void edgeNodeHasOnlyItsOwnSessionsAndFindsTheOthersWhileTheirOwnerIsMissing(@TempDir Path directory) {
        List<ClusterSessions> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(
                3,
                directory,
                system -> nodes.add(ClusterSessions.start(
                        system,
                        ClusterCalls.start(system),
                        _ -> 60_000,
                        directory.resolve("sessions-" + nodes.size()))))) {
            ActorSystem<?> edgeSystem = cluster.startEdge(0);
            ClusterSessions core = nodes.get(0);
            ClusterSessions edge = nodes.get(3);
            Await.until(() -> "it has joined", () -> Members.of(edgeSystem).count() == 4);
            for (int i = 0; i < 3; i++) {
                AtomicInteger known = new AtomicInteger();
                Services.subscribe(cluster.system(i), SessionAgent.KEY, agents -> known.set(agents.size()));
                Await.until(() -> "each core node knows all agents", () -> known.get() == 4);
            }
            Await.until(() -> "each core node gets a copy", () -> {
                String key = "probe-" + System.nanoTime();
                assign(edge, key, "a:1", null);
                return nodes.subList(0, 3).stream().allMatch(node -> node.cached("u", key) != null);
            });
            for (int i = 0; i < SESSIONS; i++) {
                assign(core, "k" + i, "a:" + i, null);
            }
            assertThat(assign(edge, "k0", "b:1", null)).isEqualTo("a:0");
            assign(core, "k0", "moved:1", "a:0");
            Await.until(() -> "its user gets the move", () -> "moved:1".equals(edge.cached("u", "k0")));

            // Afterwards the edge node gets copies, to make up for the missing core node.
            IntStream.range(1, SESSIONS)
                    .forEach(i -> assertThat(edge.cached("u", "k" + i)).isNull());
            cluster.silence(2);

            for (int i = 1; i < SESSIONS; i++) {
                assertThat(assign(edge, "k" + i, "b:1", null)).isEqualTo("a:" + i);
            }
            // New sessions keep their first endpoint as well.
            List<String> first = assignAllOnce(edge, "c:1");
            assertThat(assignAllOnce(core, "d:1")).isEqualTo(first).containsOnly("c:1");
        }
    }

    /** A node for which the owner is late asks the arbiter, just after the owner's search has found no copy. */
    @Test
    void theOwnerFollowsAChoiceThatWasMadeWithoutIt(@TempDir Path directory) {
        List<ClusterSessions> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(2, directory, system -> {
            ClusterCalls calls = ClusterCalls.start(system);
            nodes.add(ClusterSessions.start(system, calls, _ -> 60_000, directory.resolve("sessions-" + nodes.size())));
            calls.serve(SessionCopies.FIND, _ -> CompletableFuture.completedFuture(new SessionCopies.Reply(null)));
        })) {
            List<SessionNodes> agents = new ArrayList<>();
            for (int i = 0; i < 2; i++) {
                ActorSystem<?> system = cluster.system(i);
                CompletableFuture<SessionNodes> both = new CompletableFuture<>();
                Services.subscribe(system, SessionAgent.KEY, found -> {
                    if (found.size() == 2) {
                        both.complete(SessionNodes.of(found, Members.of(system)));
                    }
                });
                agents.add(both.join());
            }
            // An owner that starts later would collect the choice from the cache.
            int partition = new SessionKey("u", "k").partition();
            String neighbour = IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> "other" + i)
                    .filter(key -> new SessionKey("u", key).partition() == partition)
                    .findFirst()
                    .orElseThrow();
            assign(nodes.get(0), neighbour, "a:1", null);
            Await.until(() -> "the owner runs", () -> count(nodes.get(0)) == 1);

            new SessionArbiter(cluster.system(0), () -> agents.get(0), deadlines())
                    .choose(new SessionMessage.Session("u", "k", "first:1", 60_000))
                    .toCompletableFuture()
                    .join();

            assertThat(assign(nodes.get(1), "k", "second:1", null)).isEqualTo("first:1");
        }
    }

    @Test
    void aProposalThatArrivesAfterTheOwnersChoiceIsCorrectedWithoutARequest(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            assign(start(cluster, 0, directory), "k", "first:1", null);
            // An edge node that starts later has no copy, like a core node that the owner could not reach.
            ActorSystem<Void> system = cluster.startEdge(0);
            Path file = directory.resolve("edge");
            ClusterSessions late = ClusterSessions.start(system, ClusterCalls.start(system), _ -> 600_000, file);
            Await.until(() -> "it has joined", () -> Members.of(system).count() == 2);
            CompletableFuture<SessionNodes> itself = new CompletableFuture<>();
            Services.subscribe(
                    system,
                    SessionAgent.KEY,
                    found -> found.stream()
                            .filter(agent -> agent.path().address().hasLocalScope())
                            .forEach(agent -> itself.complete(new SessionNodes(List.of(agent), List.of()))));

            assertThat(new SessionArbiter(system, itself::join, deadlines())
                            .choose(new SessionMessage.Session("u", "k", "second:1", 600_000))
                            .toCompletableFuture()
                            .join())
                    .isEqualTo("second:1");
            // To ask the cache would count as a use.
            Await.until(() -> "it follows the owner", () -> {
                late.save();
                SessionCopies.Copy copy =
                        SessionFile.open(file).find(new SessionKey("u", "k"), System.currentTimeMillis());
                return copy != null && copy.endpoint().equals("first:1");
            });
        }
    }

    private static ReplyDeadlines deadlines() {
        return new ReplyDeadlines(new TestClock(), () -> Duration.ZERO);
    }

    @Test
    void aCoreNodeThatJoinsGetsTheSessionsFromBeforeItsStart(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterSessions first = start(cluster, 0, directory);
            // They need several messages.
            String padding = "-".repeat(8_000);
            for (int i = 0; i < SESSIONS; i++) {
                assign(first, padding + i, "a:" + i, null);
            }
            cluster.grow();
            start(cluster, 1, directory);

            Await.until(() -> "its file has them all", () -> {
                SessionFile file = SessionFile.open(directory.resolve("sessions-1"));
                return IntStream.range(0, SESSIONS).allMatch(i -> {
                    SessionCopies.Copy copy = file.find(new SessionKey("u", padding + i), System.currentTimeMillis());
                    return copy != null && copy.endpoint().equals("a:" + i);
                });
            });
        }
    }

    @Test
    void anEdgeNodeWithoutCoreNodesKeepsItsOwnChoicesAndPassesThemOn(@TempDir Path directory) {
        try (InProcessCluster before = InProcessCluster.of(1, directory.resolve("before"));
                InProcessCluster after = InProcessCluster.of(1, directory.resolve("after"))) {
            AtomicReference<Address> seed =
                    new AtomicReference<>(before.system(0).address());
            ActorSystem<Void> system = before.startEdge(() -> List.of(seed.get()));
            SessionCache stored = new SessionCache(KeyCapacity.ofHeap(3), () -> {});
            stored.put(new SessionKey("u", "stored"), "s:1", TimeUnit.HOURS.toNanos(1), 0);
            SessionFile.open(directory.resolve("edge")).save(stored, 0, System.currentTimeMillis());
            ClusterSessions edge =
                    ClusterSessions.start(system, ClusterCalls.start(system), _ -> 600_000, directory.resolve("edge"));
            Await.until(() -> "it has joined", () -> Members.of(system).count() == 2);
            before.silence(0);
            Await.until(() -> "it is isolated", () -> Members.of(system).isIsolated());

            assertThat(assign(edge, "stored", "a:1", null)).isEqualTo("s:1");
            assertThat(assignAllOnce(edge, "a:1")).containsOnly("a:1");
            assertThat(assignAllOnce(edge, "b:1")).containsOnly("a:1");

            ClusterSessions core = start(after, 0, directory);
            seed.set(after.system(0).address());
            Await.until(() -> "the new owners have them", () -> {
                assertThat(assignAllOnce(edge, "b:1")).containsOnly("a:1");
                assertThat(assign(edge, "stored", "b:1", null)).isEqualTo("s:1");
                return count(core) == SESSIONS + 1;
            });
            assertThat(assignAllOnce(core, "c:1")).containsOnly("a:1");
        }
    }

    @Test
    void anIsolatedCoreNodeOnlyGuesses(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            ClusterSessions alone = start(cluster, 0, directory);
            cluster.silence(2);
            cluster.silence(1);
            Await.until(
                    () -> "it is isolated", () -> Members.of(cluster.system(0)).isIsolated());

            assertThat(assignAllOnce(alone, "a:1")).containsOnly("a:1");
            assertThat(assignAllOnce(alone, "b:1")).containsOnly("a:1");

            alone.save();
            SessionKey key = new SessionKey("u", "new0");
            assertThat(SessionFile.open(directory.resolve("sessions-0")).find(key, System.currentTimeMillis()))
                    .isNull();
        }
    }

    @Test
    void aNodeThatWasIsolatedAsksTheOwnersAgain(@TempDir Path directory) {
        try (InProcessCluster before = InProcessCluster.of(1, directory.resolve("before"));
                InProcessCluster after = InProcessCluster.of(1, directory.resolve("after"))) {
            AtomicReference<Address> seed =
                    new AtomicReference<>(before.system(0).address());
            ActorSystem<Void> system = before.startEdge(() -> List.of(seed.get()));
            ClusterSessions edge =
                    ClusterSessions.start(system, ClusterCalls.start(system), _ -> 600_000, directory.resolve("edge"));
            Await.until(() -> "it has joined", () -> Members.of(system).count() == 2);
            before.silence(0);
            Await.until(() -> "it is isolated", () -> Members.of(system).isIsolated());
            assertThat(assignAllOnce(edge, "a:1")).containsOnly("a:1");
            assertThat(assignAllOnce(start(after, 0, directory), "c:1")).containsOnly("c:1");

            AtomicReference<List<String>> onReturn = new AtomicReference<>();
            // Listeners run in their order.
            Members.onChange(system, () -> {
                if (!Members.of(system).isIsolated()) {
                    onReturn.compareAndSet(
                            null,
                            IntStream.range(0, SESSIONS)
                                    .mapToObj(i -> edge.cached("u", "new" + i))
                                    .toList());
                }
            });

            seed.set(after.system(0).address());

            Await.until(() -> "it has returned", () -> onReturn.get() != null);
            assertThat(onReturn.get()).doesNotContain("a:1");
            Await.until(() -> "it follows the owner", () -> "c:1".equals(assign(edge, "new0", "b:1", null)));
        }
    }

    @Test
    void aLostEndpointMovesOnceAndNodesThatCachedItHearOfIt(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ClusterSessions one = start(cluster, 0, directory);
            ClusterSessions two = start(cluster, 1, directory);
            assign(one, "k", "a:1", null);
            assign(two, "k", "a:1", null);

            assertThat(assign(one, "k", "b:1", "a:1")).isEqualTo("b:1");
            Await.until(() -> "the other node hears of the move", () -> "b:1".equals(two.cached("u", "k")));
            assertThat(assign(two, "k", "c:1", "a:1"))
                    .as("the second proposal for the same loss follows the first")
                    .isEqualTo("b:1");
        }
    }

    @Test
    void whoeverHasNotSeenTheMoveAsksTheOwnerWhenTheEndpointIsBack(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ClusterSessions one = start(cluster, 0, directory);
            ClusterSessions two = start(cluster, 1, directory);
            EndpointStatus back = new EndpointStatuses().of("u", "a:1");
            for (String key : List.of("moved", "stayed")) {
                assign(one, key, "a:1", null);
                assign(two, key, "a:1", null);
            }
            two.returning(back);
            assign(one, "moved", "b:1", "a:1");

            assertThat(two.cached("u", "stayed")).isNull();
            assertThat(assign(two, "moved", "c:1", null)).isEqualTo("b:1");
            assertThat(assign(two, "stayed", "c:1", null)).isEqualTo("a:1");
            assertThat(two.cached("u", "stayed")).isEqualTo("a:1");
        }
    }

    @Test
    void sessionsOutliveARestartOfTheOnlyNode(@TempDir Path directory) throws IOException {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterSessions node = start(cluster, 0, directory);
            for (int i = 0; i < SESSIONS; i++) {
                assign(node, "key-of-client-" + i, "a:" + i, null);
            }
            node.save();
        }
        assertThat(new String(Files.readAllBytes(directory.resolve("sessions-0")), StandardCharsets.ISO_8859_1))
                .contains("a:7")
                .doesNotContain("key-of-client");
        for (int restart = 0; restart < 2; restart++) {
            try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
                ClusterSessions node = start(cluster, 0, directory);
                for (int i = restart * 20; i < SESSIONS; i++) {
                    assertThat(assign(node, "key-of-client-" + i, "b:1", null)).isEqualTo("a:" + i);
                }
                assertThat(assign(node, "another", "b:1", null)).isEqualTo("b:1");
                node.save();
            }
        }
    }

    @Test
    void findsTheNewestCopyInTheFileOfAnyCoreNodeAfterARestartOfAll(@TempDir Path directory) {
        // Each node has missed a third of the moves.
        for (int node = 0; node < 3; node++) {
            SessionCache cache = new SessionCache(KeyCapacity.ofHeap(3), () -> {});
            for (int i = 0; i < SESSIONS; i++) {
                boolean current = i % 3 != node;
                cache.put(
                        new SessionKey("u", "k" + i),
                        current ? "a:" + i : "old:1",
                        TimeUnit.HOURS.toNanos(1),
                        current ? 0 : -TimeUnit.MINUTES.toNanos(10));
            }
            SessionFile.open(directory.resolve("sessions-" + node)).save(cache, 0, System.currentTimeMillis());
        }
        List<ClusterSessions> nodes = new ArrayList<>();
        try (InProcessCluster cluster = InProcessCluster.of(
                3,
                directory,
                system -> nodes.add(ClusterSessions.start(
                        system,
                        ClusterCalls.start(system),
                        _ -> 3_600_000,
                        directory.resolve("sessions-" + nodes.size()))))) {
            ActorSystem<?> edge = cluster.startEdge(0);
            Await.until(() -> "it has joined", () -> Members.of(edge).count() == 4);
            for (int i = 0; i < SESSIONS; i++) {
                assertThat(assign(nodes.get(i % 4), "k" + i, "b:1", null))
                        .as("k%d", i)
                        .isEqualTo("a:" + i);
            }
        }
    }

    @Test
    void whatTheClusterKnowsCountsMoreThanWhatANodeRemembersOfBefore(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            ClusterSessions node = start(cluster, 0, directory);
            assign(node, "moved", "a:1", null);
            node.save();
            assertThat(assign(node, "moved", "b:1", "a:1")).isEqualTo("b:1");
            ActorSystem<Void> grown = cluster.grow();
            ClusterSessions restarted = ClusterSessions.start(
                    grown, ClusterCalls.start(grown), _ -> 60_000, directory.resolve("sessions-0"));
            assertThat(assign(restarted, "moved", "c:1", null)).isEqualTo("b:1");
        }
    }

    @Test
    void aSessionThatWasIdleForTooLongIsForgottenAndADamagedFileIsSetAside(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("sessions");
        SessionKey key = new SessionKey("u", "k");
        SessionCache cache = new SessionCache(KeyCapacity.ofHeap(3), () -> {});
        cache.put(key, "a:1", TimeUnit.SECONDS.toNanos(60), 0);
        SessionFile.open(file).save(cache, TimeUnit.SECONDS.toNanos(20), 100_000);
        assertThat(SessionFile.open(file).find(key, 139_000)).isEqualTo(new SessionCopies.Copy("a:1", 59_000));
        assertThat(SessionFile.open(file).find(key, 141_000)).isNull();
        assertThat(SessionFile.open(file).find(new SessionKey("v", "k"), 100_000))
                .isNull();

        DamageTrials.run(directory, file, false, check -> SessionFile.verify(file, check), () -> {
            Optional<SessionCopies.Copy> found =
                    Optional.ofNullable(SessionFile.open(file).find(key, 139_000));
            found.ifPresent(copy -> assertThat(copy).isEqualTo(new SessionCopies.Copy("a:1", 59_000)));
            return found.isPresent();
        });

        // As release 0.4.0 writes it.
        Files.write(file, SealedFile.unseal(Files.readAllBytes(file), 0).orElseThrow());
        assertThat(SessionFile.open(file).find(key, 139_000)).isNotNull();
    }

    private static ClusterSessions start(InProcessCluster cluster, int index, Path directory) {
        return ClusterSessions.start(
                cluster.system(index),
                ClusterCalls.start(cluster.system(index)),
                _ -> 60_000,
                directory.resolve("sessions-" + index));
    }

    /** The owner may still be on its way after a membership change, so a proposal that only echoes is asked again. */
    private static String assign(ClusterSessions node, String key, String proposed, @Nullable String lost) {
        CompletableFuture<String> reply = new CompletableFuture<>();
        for (int attempt = 0; attempt < 20 && node.cached("u", key) == null || attempt == 0; attempt++) {
            reply = new CompletableFuture<>();
            node.assign("u", key, proposed, lost, Runnable::run, reply::complete);
            reply.orTimeout(Await.SECONDS, TimeUnit.SECONDS).join();
        }
        return reply.join();
    }

    private static List<String> assignAllOnce(ClusterSessions node, String proposed) {
        List<CompletableFuture<String>> replies = new ArrayList<>();
        for (int i = 0; i < SESSIONS; i++) {
            CompletableFuture<String> reply = new CompletableFuture<>();
            node.assign("u", "new" + i, proposed, null, Runnable::run, reply::complete);
            replies.add(reply.orTimeout(Await.SECONDS, TimeUnit.SECONDS));
        }
        return replies.stream().map(CompletableFuture::join).toList();
    }

    private static long count(ClusterSessions node) {
        return node.sessions("u", 10)
                .toCompletableFuture()
                .orTimeout(Await.SECONDS, TimeUnit.SECONDS)
                .join()
                .count();
    }
}
