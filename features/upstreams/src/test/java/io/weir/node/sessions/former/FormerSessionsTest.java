package io.weir.node.sessions.former;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.ClusterCalls;
import io.weir.node.sessions.ClusterSessions;
import io.weir.node.sessions.UpstreamFakes;
import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.node.support.SealedFile;
import io.weir.node.testkit.DamageTrials;
import io.weir.node.testkit.InProcessCluster;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The update with real processes is in {@code ProcessUpdateTest}. */
@Tag("cluster")
class FormerSessionsTest {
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

    @Test
    void theSessionsOfAnEarlierFileKeepTheirEndpoints(@TempDir Path directory) {
        SessionCache cache = new SessionCache(KeyCapacity.ofHeap(3), () -> {});
        cache.put(new SessionKey("u", "k"), "a:1", TimeUnit.HOURS.toNanos(1), 0);
        SessionFile.open(directory.resolve("sessions")).save(cache, 0, System.currentTimeMillis());
        try (InProcessCluster cluster = InProcessCluster.of(1, directory.resolve("cluster"))) {
            ActorSystem<?> system = cluster.system(0);
            CompletableFuture<String> endpoint = new CompletableFuture<>();
            ClusterSessions.start(system, ClusterCalls.start(system), UpstreamFakes.terms(), directory)
                    .assign("u", "k", "b:1", null, Runnable::run, endpoint::complete);

            assertThat(endpoint.orTimeout(Await.SECONDS, TimeUnit.SECONDS).join())
                    .isEqualTo("a:1");
        }
    }
}
