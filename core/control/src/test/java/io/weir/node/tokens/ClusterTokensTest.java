package io.weir.node.tokens;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminTokens;
import io.weir.node.admin.AdminTokens.Issued;
import io.weir.node.admin.AdminTokens.Token;
import io.weir.node.support.ReplicationResult;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.tokens.ClusterTokens.NodeTokens;
import io.weir.node.tokens.ClusterTokens.TokenCodec;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
class ClusterTokensTest {
    @TempDir
    private Path directory;

    @Test
    void aTokenOfOnePartHasNoRoleThatEarlierReleasesKnow() {
        AdminTokens.Token token = new AdminTokens.Token(
                "id", "team", AdminRole.ADMIN, Instant.EPOCH, Optional.empty(), "admin", Optional.empty(), "shop");
        String stored = ClusterTokens.TokenCodec.of(token, new byte[32]);
        assertThat(AdminRole.of(stored.split("\t", -1)[1])).isEmpty();
        assertThat(Objects.requireNonNull(ClusterTokens.TokenCodec.parse("id", stored))
                        .token())
                .isEqualTo(token);
    }

    @Test
    void aTokenIsGoodOnAllNodesUntilItIsRevokedOnOne() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            AdminTokens one = ClusterTokens.start(cluster.system(0));
            AdminTokens other = ClusterTokens.start(cluster.system(1));
            Await.until(() -> "both have caught up", () -> one.caughtUp() && other.caughtUp());
            Issued issued = done(one.create("ci", AdminRole.OPERATOR, Optional.empty(), "admin", ""));
            assertThat(issued.spread()).matches(ReplicationResult::everywhere);
            assertThat(issued.secret()).hasSize(5 + 16 + 1 + 43);
            assertThat(issued.toString()).doesNotContain(issued.secret());

            Instant now = Instant.now();
            assertThat(other.find(issued.secret(), now)).map(Token::name).hasValue("ci");
            assertThat(other.find(issued.secret(), now)).map(Token::role).hasValue(AdminRole.OPERATOR);
            assertThat(other.list()).extracting(Token::lastUsed).doesNotContain(Optional.empty());
            Await.until(
                    () -> "the use on the one is known to the other",
                    () -> one.list().stream().allMatch(token -> token.lastUsed().isPresent()));

            assertThat(done(other.revoke(issued.token().id())).everywhere()).isTrue();
            assertThat(one.find(issued.secret(), now)).isEmpty();
            assertThat(other.find(issued.secret(), now)).isEmpty();
            assertThat(one.list()).isEmpty();
        }
    }

    @Test
    void theTokenOfANodeIsGoodOnAllNodesUntilItIsAnotherOrEnded() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(2, directory)) {
            ClusterTokens one = ClusterTokens.start(cluster.system(0));
            ClusterTokens other = ClusterTokens.start(cluster.system(1));
            Await.until(() -> "both have caught up", () -> one.caughtUp() && other.caughtUp());
            String name = cluster.name(0);
            String first = "the-first-token-of-node-1";
            String second = "the-second-token-of-node-1";
            Instant now = Instant.now();
            one.announce(name, digest(first));
            Await.until(() -> "it is known", () -> other.find(first, now).isPresent());
            assertThat(other.list()).singleElement().satisfies(token -> {
                assertThat(token.id()).isEqualTo("node-" + name);
                assertThat(token.name()).isEqualTo("admin");
                assertThat(token.role()).isEqualTo(AdminRole.ADMIN);
                assertThat(token.by()).isEqualTo(name);
            });
            assertThat(other.find(second, now)).isEmpty();
            assertThat(other.find("", now)).isEmpty();
            assertThat(other.find(first, now.plus(Duration.ofDays(29)))).isPresent();
            assertThat(other.find(first, now.plus(Duration.ofDays(31))))
                    .as("its node has announced it no more")
                    .isEmpty();

            one.announce(name, digest(second));
            Await.until(() -> "it is replaced", () -> other.find(second, now).isPresent());
            assertThat(other.find(first, now)).isEmpty();

            assertThat(done(other.revoke("node-" + name)).stored()).isTrue();
            Await.until(
                    () -> "it has ended",
                    () -> one.find(second, now).isEmpty()
                            && other.find(second, now).isEmpty());
        }
    }

    @Test
    void tokenOfACoreNodeEndsWithItsMembership() {
        List<ClusterTokens> nodes = new ArrayList<>();
        try (InProcessCluster cluster =
                InProcessCluster.of(3, directory, system -> nodes.add(ClusterTokens.start(system)))) {
            ClusterTokens other = nodes.get(0);
            nodes.get(2).announce(cluster.name(2), digest("of the third"));
            Await.until(
                    () -> "it is valid",
                    () -> other.find("of the third", Instant.now()).isPresent());

            cluster.kill(2);

            Await.until(
                    () -> "it has ended",
                    () -> other.find("of the third", Instant.now()).isEmpty());
            assertThat(other.expired("of the third", Instant.now())).isPresent();
        }
    }

    @Test
    void tokenOfAnEdgeNodeEndsWithItsMembership() {
        List<ClusterTokens> nodes = new ArrayList<>();
        try (InProcessCluster cluster =
                InProcessCluster.of(1, directory, system -> nodes.add(ClusterTokens.start(system)))) {
            var edge = cluster.startEdge(0);
            ClusterTokens core = nodes.get(0);
            Await.until(() -> "it has caught up", nodes.get(1)::caughtUp);
            nodes.get(1).announce("edge-0", digest("of the edge"));
            Await.until(
                    () -> "it is valid",
                    () -> core.find("of the edge", Instant.now()).isPresent());

            edge.terminate();

            Await.until(
                    () -> "it has ended",
                    () -> core.find("of the edge", Instant.now()).isEmpty());
            assertThat(core.list()).isEmpty();
        }
    }

    /** They read all entries with this. */
    @Test
    void nodesThatDoNotKnowOfNodesTokensLeaveThemOut() {
        String text = NodeTokens.text("", digest("a token"), new byte[16], Instant.EPOCH, Instant.now());
        assertThat(TokenCodec.parse("node-gateway-1", text)).isNull();
        assertThat(text).doesNotContain(HexFormat.of().formatHex(digest("a token")));
    }

    private static byte[] digest(String token) {
        return Sha256.of(token);
    }

    @Test
    void anExpiredTokenIsNone() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            AdminTokens tokens = started(cluster, 0);
            Instant end = Instant.now().plus(Duration.ofMinutes(1)).truncatedTo(java.time.temporal.ChronoUnit.MILLIS);
            String secret = done(tokens.create("t", AdminRole.ADMIN, Optional.of(end), "admin", ""))
                    .secret();
            assertThat(tokens.find(secret, end.minusMillis(1))).isPresent();
            assertThat(tokens.find(secret, end)).isEmpty();
        }
    }

    @Test
    void nothingThatIsNearATokenIsOne() throws Exception {
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            AdminTokens tokens = started(cluster, 0);
            String secret = done(tokens.create("t", AdminRole.ADMIN, Optional.empty(), "admin", ""))
                    .secret();
            Instant now = Instant.now();
            List<String> wrong = List.of(
                    "",
                    "weir_",
                    secret.substring(0, 22),
                    secret.substring(0, secret.length() - 1),
                    secret + "A",
                    secret.toUpperCase(java.util.Locale.ROOT),
                    "weir_" + "0".repeat(16) + secret.substring(21),
                    secret.substring(0, 22) + "A".repeat(43),
                    secret + "A".repeat(100_000),
                    "weir_../../etc/passwd_" + "A".repeat(43));
            assertThat(wrong)
                    .allSatisfy(text -> assertThat(tokens.find(text, now))
                            .as(text.substring(0, Math.min(30, text.length())))
                            .isEmpty());
            assertThat(tokens.find(secret, now)).isPresent();
        }
    }

    @Test
    void tokensSurviveTheEndOfTheClusterAndTheirSecretsAreNotOnDisk() throws Exception {
        String secret;
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            secret = done(started(cluster, 0).create("t", AdminRole.VIEWER, Optional.empty(), "admin", ""))
                    .secret();
        }
        try (Stream<Path> files = Files.walk(directory)) {
            String part = secret.substring(22);
            assertThat(files.filter(Files::isRegularFile))
                    .noneMatch(file -> text(file).contains(part));
        }
        try (InProcessCluster cluster = InProcessCluster.of(1, directory)) {
            assertThat(started(cluster, 0).find(secret, Instant.now())).isPresent();
        }
    }

    private static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static AdminTokens started(InProcessCluster cluster, int index) {
        AdminTokens tokens = ClusterTokens.start(cluster.system(index));
        Await.until(() -> "a node has caught up", tokens::caughtUp);
        return tokens;
    }

    private static <T> T done(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
    }
}
