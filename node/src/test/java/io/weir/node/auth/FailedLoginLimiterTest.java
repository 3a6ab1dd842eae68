package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.FailedLoginLimit;
import io.weir.config.model.Policy.Requirement;
import io.weir.config.model.Reach;
import io.weir.node.limits.ClusterLimits;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Limiter;
import io.weir.node.state.Limiter.LimitStatus;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.TestExchange;
import io.weir.policy.api.Filter.Outcome;
import io.weir.policy.api.testkit.Await;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("cluster")
final class FailedLoginLimiterTest {
    private static final int FAILURES = 3;
    private static final FailedLoginLimit TERMS = new FailedLoginLimit(FAILURES, Duration.ofHours(10));

    /** PBKDF2 with few rounds, of "secret". */
    private static final String PASSWORD = hash("secret");

    private static final List<Consumer> DECLARED = List.of(
            new Consumer(
                    "acme",
                    List.of(),
                    Optional.empty(),
                    List.of(key("acme-key")),
                    Optional.empty(),
                    List.of(),
                    List.of(),
                    List.of()),
            basic("alice", PASSWORD),
            basic("bob", PASSWORD));

    private final AuthenticateFilter filter = filter(Optional.of(TERMS), new Buckets());

    @Test
    void wrongPasswordsOfANameAreListenedToSoManyTimesAndThenNotEvenTheRightOne() {
        for (int i = 0; i < FAILURES; i++) {
            assertThat(basic(filter, "alice", "guess-" + i)).isEqualTo(401);
        }
        assertThat(basic(filter, "alice", "guess-more")).isEqualTo(429);
        assertThat(basic(filter, "alice", "secret"))
                .as("it must not be told apart")
                .isEqualTo(429);
        assertThat(basic(filter, "bob", "secret")).as("somebody else there").isEqualTo(200);
        assertThat(key(filter, "acme-key")).as("another credential there").isEqualTo(200);
    }

    @Test
    void policiesShareTheirFailuresUnlessTheyAreOfIndependentTeams() {
        CompilerPorts ports = FakePorts.compiler(new EndpointStatuses(), new Buckets(), HostResolver.NONE);
        AuthenticationState state = new AuthenticationState(AuthFakes.ports(ports));
        Requirement basic = Requirement.anyOf(new Credential.Basic("weir", Optional.empty()));
        BiFunction<String, Boolean, AuthenticateFilter> policy = (name, strips) -> AuthenticateFilter.of(
                new Policy.Authenticate(name, basic, false, Map.of(), Optional.of(TERMS), strips),
                new ConsumerIndex(DECLARED, Revocations.NONE, InstantSource.system()),
                AuthFakes.ports(ports),
                state);
        AuthenticateFilter one = policy.apply("one", true);
        AuthenticateFilter teamA = policy.apply("team-a", false);
        AuthenticateFilter two = policy.apply("two", true);
        for (int i = 0; i <= FAILURES; i++) {
            basic(one, "alice", "guess-" + i);
            basic(teamA, "bob", "guess-" + i);
        }
        System.gc();
        assertThat(basic(two, "alice", "secret")).isEqualTo(429);
        assertThat(basic(policy.apply("team-a", false), "bob", "secret")).isEqualTo(429);
        assertThat(basic(policy.apply("team-b", false), "bob", "secret")).isEqualTo(200);
        assertThat(basic(teamA, "bob", "secret")).isEqualTo(429);
    }

    @Test
    void theFailuresOfARemovedPolicyTakeNoMemory() {
        AuthenticationState state = new AuthenticationState(
                AuthFakes.ports(FakePorts.compiler(new EndpointStatuses(), new Buckets(), HostResolver.NONE)));
        Requirement basic = Requirement.anyOf(new Credential.Basic("weir", Optional.empty()));
        Policy.Authenticate policy = new Policy.Authenticate("team", basic, false, Map.of(), Optional.of(TERMS), false);
        Reference<FailedLoginLimiter> removed = new WeakReference<>(state.guesses(policy));

        Await.until(() -> "the limiter is collected", () -> {
            System.gc();
            return removed.refersTo(null);
        });
        assertThat(state.guesses(policy)).as("the state is still in use").isNotSameAs(FailedLoginLimiter.NOT_COUNTED);
    }

    @Test
    void anUnknownNameIsAnsweredAsAKnownOne() {
        for (int i = 0; i < FAILURES; i++) {
            assertThat(basic(filter, "nobody", "guess-" + i)).isEqualTo(401);
        }
        assertThat(basic(filter, "nobody", "guess-more")).isEqualTo(429);
        TestExchange exchange = exchange("Authorization: " + credentials("nobody", "again"));
        filter.onRequest(exchange);
        assertThat(Objects.requireNonNull(exchange.denied()).type()).contains("too-many-failures");
        assertThat(exchange.responseFields).containsExactly("Retry-After: 60");
    }

    @Test
    void anAddressHasTenTimesAsManyAndKeysHaveNoNames() {
        for (int i = 0; i < 10 * FAILURES; i++) {
            assertThat(key(filter, "guess-" + i)).isEqualTo(401);
        }
        assertThat(key(filter, "guess-more")).isEqualTo(429);
        assertThat(key(filter, "acme-key")).isEqualTo(429);
        assertThat(basic(filter, "alice", "secret")).isEqualTo(429);
        TestExchange none = exchange("X-Other: x");
        filter.onRequest(none);
        assertThat(Objects.requireNonNull(none.denied()).status())
                .as("nothing was sent")
                .isEqualTo(401);
    }

    @Test
    void aClientThatGoesOnWithADeadKeyDoesNotGuess() {
        for (int i = 0; i < 100 * FAILURES; i++) {
            assertThat(key(filter, "dead")).isEqualTo(401);
            assertThat(basic(filter, "alice", "old")).isEqualTo(401);
        }
        assertThat(key(filter, "acme-key")).isEqualTo(200);
        assertThat(basic(filter, "alice", "secret")).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"ADMITTED, 401", "DENIED, 429"})
    void repeatsOfAKeyShareTheChargeThatIsUnderWay(Limiter.Admission decision, int status) {
        List<Limiter.Waiter> waiters = new ArrayList<>();
        AuthenticateFilter waiting = filter(Optional.of(TERMS), _ -> new Limiter() {
            @Override
            public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
                return Admission.WAIT;
            }

            @Override
            public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
                waiters.add(waiter);
            }
        });
        List<TestExchange> all =
                Stream.generate(() -> exchange("X-Api-Key: dead")).limit(5).toList();
        all.forEach(waiting::onRequest);

        assertThat(waiters).hasSize(1);
        waiters.getFirst().decided(decision, new Limiter.LimitStatus());
        for (TestExchange one : all) {
            Await.until(() -> "a response", () -> one.resumed() != null);
            assertThat(Objects.requireNonNull(one.denied()).status()).isEqualTo(status);
        }
    }

    @Test
    void aChargeThatThrowsDoesNotStayPending() {
        List<Limiter.Waiter> waiters = new ArrayList<>();
        Limiters broken = policy -> new Limiter() {
            @Override
            public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
                if (policy.name().contains("by name")) {
                    throw new IllegalStateException("broken");
                }
                return Admission.WAIT;
            }

            @Override
            public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
                waiters.add(waiter);
            }
        };
        FailedLoginLimiter limiter = FailedLoginLimiter.of(TERMS, "", broken, new FailedLoginLimiter.Memory());
        FailedLoginLimiter.FailedLogin guess = new FailedLoginLimiter.FailedLogin("alice", 0, 1);

        limiter.charge(exchange("A: b"), guess, _ -> {});
        assertThatThrownBy(() -> waiters.getFirst().decided(Limiter.Admission.ADMITTED, new LimitStatus()))
                .hasMessage("broken");
        limiter.charge(exchange("A: b"), guess, _ -> {});

        assertThat(waiters).hasSize(2);
    }

    @Test
    void eachScopeHasItsBucketsWhetherItIsWrittenOrInherited() {
        List<Boolean> regional = new ArrayList<>();
        Limiters limiters = policy -> {
            regional.add(policy.allowance().scope().isRegional());
            return new Buckets().of(policy);
        };
        AuthenticationState state = new AuthenticationState(
                AuthFakes.ports(FakePorts.compiler(new EndpointStatuses(), limiters, HostResolver.NONE)));

        assertThat(Stream.of(Reach.values())
                        .map(scope ->
                                state.guesses(Optional.of(new FailedLoginLimit(FAILURES, TERMS.per(), scope)), ""))
                        .distinct())
                .hasSize(2);
        assertThat(regional).containsExactly(false, false, false, true, true, true);
    }

    @Test
    void aDeadKeyDoesNotCountAgainAfterTheNodeHasRejoined() {
        CompilerPorts ports = FakePorts.compiler(new EndpointStatuses(), new Buckets(), HostResolver.NONE);
        AuthenticateFilter before = filterOn(Optional.of(TERMS), ports);
        AuthenticateFilter after = filterOn(Optional.of(TERMS), ports.with(Limiters.class, FakePorts.NOTHING_LEFT));

        assertThat(key(before, "dead")).isEqualTo(401);
        assertThat(key(after, "dead")).isEqualTo(401);
        assertThat(key(after, "acme-key")).isEqualTo(200);
        assertThat(key(after, "guess")).isEqualTo(429);
    }

    @Test
    void goodCredentialsAreCountedNowhere() {
        Buckets buckets = new Buckets();
        AuthenticateFilter counted = filter(Optional.of(TERMS), buckets);
        assertThat(key(counted, "acme-key")).isEqualTo(200);
        assertThat(basic(counted, "alice", "secret")).isEqualTo(200);
        assertThat(buckets.taken).isEmpty();
    }

    @Test
    void offIsOff() {
        AuthenticateFilter off = filter(Optional.empty(), FakePorts.NOTHING_LEFT);
        for (int i = 0; i < 20 * FAILURES; i++) {
            assertThat(basic(off, "alice", "guess-" + i)).isEqualTo(401);
        }
        assertThat(basic(off, "alice", "secret")).isEqualTo(200);
    }

    /** How many of 30 wrong passwords, sent to the nodes in turn, are called wrong; all others are refused unseen. */
    private static int reported(List<AuthenticateFilter> nodes, String user) {
        int reported = 0;
        for (int i = 0; i < 30; i++) {
            int status = basic(nodes.get(i % nodes.size()), user, "guess-" + i);
            assertThat(status).isIn(401, 429);
            reported += status == 401 ? 1 : 0;
        }
        return reported;
    }

    @Test
    void threeNodesTogetherSayWrongAsOftenAsOneWould(@TempDir Path directory) {
        try (InProcessCluster cluster = InProcessCluster.of(3, directory)) {
            List<AuthenticateFilter> nodes = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                nodes.add(filter(Optional.of(TERMS), ClusterLimits.start(cluster.system(i))));
            }
            for (AuthenticateFilter node : nodes) {
                // The owner of her bucket may have to start first; who cannot be counted meanwhile is refused.
                Await.until(() -> "alice is let in", () -> basic(node, "alice", "secret") == 200);
            }
            assertThat(reported(nodes, "alice")).isEqualTo(FAILURES);
            for (AuthenticateFilter node : nodes) {
                assertThat(basic(node, "alice", "secret")).isEqualTo(429);
                Await.until(() -> "bob is let in", () -> basic(node, "bob", "secret") == 200);
            }
        }
    }

    /** A bucket of so many for each limit and key, never filled again; the next token is a minute away. */
    private static final class Buckets implements Limiters {
        final Map<String, Long> taken = new ConcurrentHashMap<>();

        @Override
        public Limiter of(Policy.RateLimit policy) {
            return new Limiter() {
                @Override
                public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
                    String bucket = policy.name() + HexFormat.of().formatHex(Arrays.copyOfRange(key, start, end));
                    response.set(0, Duration.ofMinutes(1).toNanos());
                    return taken.merge(bucket, 1L, Long::sum) <= policy.burst() ? Admission.ADMITTED : Admission.DENIED;
                }

                @Override
                public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
                    throw new AssertionError("it never waits");
                }
            };
        }
    }

    private static AuthenticateFilter filter(Optional<FailedLoginLimit> guessing, Limiters limiters) {
        return filterOn(guessing, FakePorts.compiler(new EndpointStatuses(), limiters, HostResolver.NONE));
    }

    private static AuthenticateFilter filterOn(Optional<FailedLoginLimit> guessing, CompilerPorts ports) {
        Requirement either = Requirement.anyOf(
                new Credential.ApiKey(Credential.Place.HEADER, "X-Api-Key", Optional.empty()),
                new Credential.Basic("weir", Optional.empty()));
        return AuthenticateFilter.of(
                new Policy.Authenticate("in", either, false, Map.of(), guessing, true),
                new ConsumerIndex(DECLARED, Revocations.NONE, InstantSource.system()),
                AuthFakes.ports(ports),
                new AuthenticationState(AuthFakes.ports(ports)));
    }

    private static int basic(AuthenticateFilter filter, String name, String password) {
        return status(filter, "Authorization: " + credentials(name, password));
    }

    private static String credentials(String name, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((name + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    private static int key(AuthenticateFilter filter, String key) {
        return status(filter, "X-Api-Key: " + key);
    }

    private static TestExchange exchange(String field) {
        return TestExchange.of("GET /a HTTP/1.1\r\n" + field);
    }

    private static int status(AuthenticateFilter filter, String field) {
        TestExchange exchange = exchange(field);
        Outcome outcome = filter.onRequest(exchange);
        if (outcome == Outcome.WAIT) {
            Await.until(() -> "an answer", () -> exchange.resumed() != null);
        }
        return exchange.denied() == null ? 200 : exchange.denied().status();
    }

    private static Consumer.ApiKey key(String text) {
        return new Consumer.ApiKey(
                Hashes.sha256(text), Optional.empty(), Optional.empty(), Optional.empty(), List.of());
    }

    private static Consumer basic(String name, String hash) {
        return new Consumer(
                name,
                List.of(),
                Optional.empty(),
                List.of(),
                Optional.of(new Consumer.Basic(name, hash)),
                List.of(),
                List.of(),
                List.of());
    }

    private static String hash(String password) {
        try {
            byte[] salt = "saltsalt".getBytes(StandardCharsets.US_ASCII);
            byte[] derived = SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(new PBEKeySpec(password.toCharArray(), salt, 1000, 256))
                    .getEncoded();
            Base64.Encoder encoder = Base64.getEncoder().withoutPadding();
            return "$pbkdf2-sha256$i=1000$" + encoder.encodeToString(salt) + "$" + encoder.encodeToString(derived);
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }
}
