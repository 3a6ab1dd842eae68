package io.weir.node.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.BackendCredentials;
import io.weir.config.model.SecretRef;
import io.weir.node.credentials.FakeTokenLog.Link;
import io.weir.node.secrets.Sealer;
import io.weir.node.testkit.Secret;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three nodes in simulated time. Tokens live for 100 s. */
final class SharedTokenTest {
    private static final BackendCredentials.OAuth2 CLIENT = new BackendCredentials.OAuth2(
            URI.create("https://idp.example/token"),
            "weir",
            Optional.of(new SecretRef(SecretRef.Kind.ENV, "S")),
            Optional.empty(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            List.of(),
            Optional.empty(),
            Duration.ofSeconds(5),
            Optional.empty());

    private final FakeTokenLog log = new FakeTokenLog();
    private final Queue<Runnable> work = new ArrayDeque<>();
    private final IdentityHashMap<Runnable, Long> timers = new IdentityHashMap<>();
    private long now = 1_800_000_000_000L;
    private int fetches;
    private Provider provider = Provider.UP;
    private final List<SharedToken> nodes =
            Stream.generate(() -> node(Secret.of(1))).limit(3).toList();

    private enum Provider {
        UP,
        DOWN,
        SILENT
    }

    private SharedToken node(Sealer sealer) {
        return new SharedTokens(log::follow, sealer, () -> Instant.ofEpochMilli(now), this::schedule, work::add)
                .of(CLIENT);
    }

    private Runnable schedule(Runnable task, Duration delay) {
        timers.put(task, now + delay.toMillis());
        return () -> timers.remove(task);
    }

    private CompletionStage<SharedToken.Issued> fetch() {
        fetches++;
        return switch (provider) {
            case UP ->
                CompletableFuture.completedStage(new SharedToken.Issued("token-" + fetches, Duration.ofSeconds(100)));
            case DOWN -> CompletableFuture.failedStage(new IOException("it is down"));
            case SILENT -> new CompletableFuture<>();
        };
    }

    private void pass(int seconds) {
        now += seconds * 1000L;
        for (Runnable task : new ArrayList<>(timers.keySet())) {
            if (timers.getOrDefault(task, Long.MAX_VALUE) <= now) {
                timers.remove(task);
                task.run();
            }
        }
        while (!work.isEmpty()) {
            work.remove().run();
        }
    }

    /** Completes with the token that the request is sent with. */
    private CompletableFuture<String> request(SharedToken node) {
        CompletionStage<?> pending = node.prepare(this::fetch);
        return (pending == null ? CompletableFuture.completedFuture(null) : pending.toCompletableFuture())
                .thenApply(_ -> Optional.ofNullable(node.value()).orElse("503"));
    }

    private List<String> requestEverywhere() {
        List<CompletableFuture<String>> requests =
                nodes.stream().map(this::request).toList();
        pass(0);
        return requests.stream().map(request -> request.getNow("waits")).toList();
    }

    private void rejectEverywhere() {
        nodes.forEach(node -> node.onUnauthorized(System.nanoTime(), this::fetch));
    }

    @Test
    void oneNodeFetchesAndRenewsEarlyWithoutDelayingRequests() {
        assertThat(requestEverywhere()).containsOnly("token-1");
        pass(49);
        assertThat(requestEverywhere()).containsOnly("token-1");
        assertThat(fetches).isOne();
        pass(1);
        assertThat(requestEverywhere()).containsOnly("token-1");
        assertThat(requestEverywhere()).containsOnly("token-2");
        assertThat(fetches).isEqualTo(2);
        assertThat(timers).isEmpty();
        assertThat(log.entries.values())
                .singleElement()
                .satisfies(text -> assertThat(new String(Base64.getDecoder().decode(text), StandardCharsets.ISO_8859_1))
                        .doesNotContain("token-"));
    }

    @Test
    void tokensAreRenewedInTimeAfterTheClockWasSetBack() {
        requestEverywhere();
        pass(-3600);
        requestEverywhere();
        assertThat(requestEverywhere()).containsOnly("token-2");
        pass(49);
        requestEverywhere();
        assertThat(fetches).isEqualTo(2);
        pass(51);
        assertThat(requestEverywhere()).containsOnly("token-3");
    }

    @Test
    void aClockThatIsSetBackDoesNotProlongAnOutage() {
        provider = Provider.DOWN;
        assertThat(requestEverywhere()).containsOnly("503");
        provider = Provider.UP;
        pass(-3600);
        assertThat(requestEverywhere()).containsOnly("token-2");
    }

    @Test
    void manyRejectionsCauseOneRenewalAlsoOnLaggingNodes() {
        requestEverywhere();
        long sent = System.nanoTime();
        log.copies.get(2).link = Link.LAGGING;
        nodes.subList(0, 2).forEach(node -> node.onUnauthorized(sent, this::fetch));
        pass(0);
        nodes.get(2).onUnauthorized(sent, this::fetch);
        assertThat(requestEverywhere()).containsOnly("token-2");
        pass(20);
        nodes.forEach(node -> node.onUnauthorized(sent, this::fetch));
        assertThat(requestEverywhere()).containsOnly("token-2");
        assertThat(fetches).isEqualTo(2);
    }

    @Test
    void backendThatRejectsEveryTokenCausesFewRenewals() {
        for (int second = 0; second < 600; second++) {
            assertThat(requestEverywhere()).doesNotContain("503", "waits");
            rejectEverywhere();
            pass(1);
        }
        assertThat(fetches).isBetween(12, 16); // 12 by age alone
        assertThat(nodes.getFirst().failure().orElseThrow().text()).contains("401");
    }

    @Test
    void outageEndsTheTokenBeforeItExpiresAndRenewalsGoOn() {
        requestEverywhere();
        provider = Provider.DOWN;
        for (int second = 1; second <= 200; second++) {
            pass(1);
            assertThat(requestEverywhere()).containsOnly(second < 95 ? "token-1" : "503");
            assertThat(nodes.get(2).failure().map(failure -> failure.critical()))
                    .isEqualTo(second < 50 ? Optional.empty() : Optional.of(second >= 95));
        }
        assertThat(fetches).isLessThan(20);
        assertThat(nodes.get(1).failure().orElseThrow().text()).isEqualTo("no valid token: it is down");
        provider = Provider.UP;
        pass(15);
        assertThat(requestEverywhere()).containsOnly("token-" + fetches);
        assertThat(nodes.get(1).failure()).isEmpty();
    }

    @Test
    void anotherNodeTakesOverWhenTheFetchingOneDies() {
        provider = Provider.SILENT;
        CompletableFuture<String> lost = request(nodes.get(0));
        pass(0);
        provider = Provider.UP;
        List<CompletableFuture<String>> waiting = List.of(request(nodes.get(1)), request(nodes.get(2)));
        pass(0);
        pass(6);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(lost).isNotDone();
        pass(1);
        assertThat(waiting).allMatch(request -> request.getNow("").equals("token-2"));
        assertThat(fetches).isEqualTo(2);
    }

    @ParameterizedTest
    @EnumSource(names = {"ISOLATED", "SILENT"})
    void nodeWithoutTheLogFetchesForItself(Link link) {
        log.copies.getFirst().link = link;
        CompletableFuture<String> request = request(nodes.getFirst());
        pass(0);
        pass(2);
        assertThat(request).isCompletedWithValue("token-1");
        assertThat(requestEverywhere()).containsExactly("token-1", "token-2", "token-2");
    }

    @Test
    void nodesWithAnotherClusterSecretOrNoneFetchForThemselves() {
        requestEverywhere();
        for (Sealer sealer : List.of(Secret.of(2), Sealer.UNAVAILABLE)) {
            CompletableFuture<String> request = request(node(sealer));
            pass(0);
            assertThat(request).isCompletedWithValue("token-" + fetches);
        }
        assertThat(requestEverywhere()).containsOnly("token-1");
        assertThat(fetches).isEqualTo(3);
    }
}
