package io.weir.node.issuer;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.secrets.ClusterVault;
import io.weir.node.secrets.Vault;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.MemoryVault;
import io.weir.node.testkit.RsaKeys;
import io.weir.node.testkit.Secret;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("slow")
@ExtendWith(RsaKeys.ForProduct.class)
class SigningKeysTest {
    private static final TokenEndpoint ENDPOINT = new TokenEndpoint(
            "e",
            "https://a.test",
            List.of("a"),
            Duration.ofMinutes(15),
            Duration.ofDays(30),
            "default",
            Optional.empty());

    private volatile Duration wall = Duration.ZERO;
    private volatile Duration monotonic = Duration.ZERO;

    private SigningKeys keys(Vault vault, Executor workers) {
        return new SigningKeys.Store(vault, workers, () -> Instant.EPOCH.plus(wall), () -> monotonic.toNanos())
                .of(ENDPOINT);
    }

    private static Set<String> request(SigningKeys keys) {
        keys.current(ENDPOINT.terms()).join();
        return keys.publicKeys().keySet();
    }

    private void pass(Duration onWall, Duration really) {
        wall = wall.plus(onWall);
        monotonic = monotonic.plus(really);
    }

    @Test
    void requestsRotateTheKeysAndAStepOfTheClockRemovesNone() {
        MemoryVault vault = new MemoryVault();
        SigningKeys keys = keys(vault, Runnable::run);
        assertThat(keys.publicKeys()).isEmpty();
        Set<String> first = request(keys);

        pass(Duration.ofDays(30), Duration.ofMinutes(1));
        assertThat(request(keys)).hasSize(2).containsAll(first);
        pass(Duration.ofDays(2), Duration.ofMinutes(1));
        assertThat(request(keys)).hasSize(2);
        pass(Duration.ofHours(2), Duration.ofHours(2));
        assertThat(request(keys)).hasSize(1).doesNotContainAnyElementsOf(first);
        assertThat(keys(vault, Runnable::run).publicKeys()).isEqualTo(keys.publicKeys());

        vault.loseTheOthers();
        pass(Duration.ofDays(90), Duration.ofDays(90));
        assertThat(keys.current(ENDPOINT.terms()).join()).isPresent();
        assertThat(keys.publicKeys()).hasSize(1);
    }

    @Test
    void nodesThatMakeTheFirstKeyAtOnceAgreeAndAnotherSecretReplacesNothing(@TempDir Path folder)
            throws InterruptedException {
        try (InProcessCluster cluster = InProcessCluster.of(1, folder)) {
            BlockingQueue<Runnable> work = new LinkedBlockingQueue<>();
            SigningKeys one = keys(ClusterVault.start(cluster.system(0), Secret.of(1)), work::add);
            SigningKeys other = keys(ClusterVault.start(cluster.system(0), Secret.of(1)), work::add);
            CompletableFuture<Optional<Signer>> ofOne = one.current(ENDPOINT.terms());
            Runnable first = work.take();
            CompletableFuture<Optional<Signer>> ofOther = other.current(ENDPOINT.terms());
            Runnable second = work.take();

            first.run();
            Set<String> made = ofOne.join().orElseThrow().publicKeys.keySet();
            second.run();
            assertThat(ofOther.join().orElseThrow().publicKeys.keySet())
                    .hasSize(1)
                    .isEqualTo(made);

            Vault foreign = ClusterVault.start(cluster.system(0), Secret.of(2));
            Await.until(
                    () -> "the record",
                    () -> !foreign.names("token-signing-keys").isEmpty());
            assertThat(request(keys(foreign, Runnable::run))).isEmpty();
            assertThat(request(one)).isEqualTo(made);
        }
    }
}
