package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.Members;
import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.decide.SessionTables;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sessions on real actor systems. The protocol itself is in {@code SessionSimulationTest}. */
@Tag("cluster")
class ClusterSessionsTest {
    private static final int SESSIONS = 40;

    private final List<ClusterSessions> nodes = new ArrayList<>();

    private InProcessCluster cluster(int cores, Path directory) {
        nodes.clear();
        return InProcessCluster.of(
                cores,
                directory,
                system -> nodes.add(ClusterSessions.start(
                        system, ClusterCalls.start(system), UpstreamFakes.terms(), folder(directory, nodes.size()))));
    }

    @Test
    void allNodesFollowTheFirstProposalAndEachMoveAlsoAfterAnOwnerHasDied(@TempDir Path directory) {
        try (InProcessCluster cluster = cluster(3, directory)) {
            ActorSystem<?> edge = cluster.startEdge(0);
            Await.until(() -> "it has joined", () -> Members.of(edge).up().size() == 4);
            for (int i = 0; i < SESSIONS; i++) {
                assertThat(assign(nodes.get(i % 4), "k" + i, "a:" + i, null)).isEqualTo("a:" + i);
                assertThat(assign(nodes.get((i + 1) % 4), "k" + i, "b:1", null)).isEqualTo("a:" + i);
                // An edge node trusts its cache once it has heard from the owner itself.
                ClusterSessions other = nodes.get((i + 1) % 4);
                String key = "k" + i;
                Await.until(
                        () -> key + " is cached",
                        () -> assign(other, key, "b:1", null).equals(other.cached("u", key)));
            }
            assertThat(nodes.get(3).cached("u", "k0"))
                    .as("an edge node has only its own")
                    .isNull();
            Await.until(() -> "the edge node lists all", () -> count(nodes.get(3)) == SESSIONS);
            Await.until(
                    () -> "sharding has placed owners on all core nodes",
                    () -> nodes.subList(0, 3).stream().allMatch(node -> node.owned() > 0));
            assertThat(assign(nodes.get(0), "k3", "a:0", "a:3")).isEqualTo("a:0");
            assertThat(assign(nodes.get(3), "k3", "c:1", "a:3")).isEqualTo("a:0");

            cluster.silence(2);

            for (int i = 0; i < SESSIONS; i++) {
                assertThat(assign(nodes.get(3), "k" + i, "c:1", null)).isEqualTo("a:" + (i == 3 ? 0 : i));
                assertThat(assign(nodes.get(i % 2), "new" + i, "d:1", null)).isEqualTo("d:1");
                assertThat(assign(nodes.get(3), "new" + i, "e:1", null)).isEqualTo("d:1");
            }
        }
    }

    @Test
    void aCoreNodeThatJoinsStoresTheSessionsFromBeforeItsStart(@TempDir Path directory) {
        try (InProcessCluster cluster = cluster(1, directory)) {
            IntStream.range(0, SESSIONS).forEach(i -> assign(nodes.getFirst(), "k" + i, "a:" + i, null));
            cluster.grow();

            Await.until(
                    () -> "its file has them all",
                    () -> load(folder(directory, 1).resolve("session-tables")).size() == SESSIONS);
        }
    }

    @Test
    void sessionsOutliveARestartAndADamagedFileIsSetAside(@TempDir Path directory) throws IOException {
        for (String proposed : List.of("a:1", "b:1")) {
            try (InProcessCluster _ = cluster(1, directory)) {
                assertThat(assign(nodes.getFirst(), "key-of-client", proposed, null))
                        .isEqualTo("a:1");
                nodes.getFirst().save();
            }
        }
        Path folder = folder(directory, 0);
        Path file = folder.resolve("session-tables");
        assertThat(file).content(StandardCharsets.ISO_8859_1).contains("a:1").doesNotContain("key-of-client");

        DamageTrials.run(folder, file, false, check -> ClusterSessions.verify(folder, check), () -> {
            SessionTables tables = load(file);
            Assignment found = tables.live("u", SessionTerms.id(null, "key-of-client"), System.nanoTime());
            assertThat(found == null ? "none of " + tables.size() : found.endpoint())
                    .isIn("a:1", "none of 0");
            return found != null;
        });
    }

    private static SessionTables load(Path file) {
        SessionTables tables = new SessionTables(UpstreamFakes.terms(), 1_000, 0);
        new SessionTablesFile(file).load(tables, System.currentTimeMillis());
        return tables;
    }

    static Path folder(Path directory, int node) {
        try {
            return Files.createDirectories(directory.resolve("sessions-" + node));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String assign(ClusterSessions node, String key, String proposed, @Nullable String lost) {
        Await.until(() -> "it has a majority", () -> !node.followsHash("u"));
        CompletableFuture<String> reply = new CompletableFuture<>();
        node.assign("u", key, proposed, lost, Runnable::run, reply::complete);
        return reply.orTimeout(Await.SECONDS, TimeUnit.SECONDS).join();
    }

    static long count(ClusterSessions node) {
        return node
                .list(new SessionAdmin.Selection("u", "", 0, 0))
                .toCompletableFuture()
                .orTimeout(Await.SECONDS, TimeUnit.SECONDS)
                .join()
                .byEndpoint()
                .values()
                .stream()
                .mapToLong(count -> count)
                .sum();
    }
}
