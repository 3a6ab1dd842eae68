package io.weir.node.balancing;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Reach;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.state.CookieSigner;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.Shares;
import io.weir.node.state.UpstreamAdmission;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.Slot;
import io.weir.node.testkit.TestExchange;
import io.weir.node.testkit.TestUpstream;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class BalancingPickerTest {
    private static final String PLAIN = "GET /";

    private long now;

    private final BalancingPicker picker = new BalancingPicker(new PlainSigner(), "", 1, () -> this.now);
    private final Random random = new Random(1);

    @Test
    void turnsGoOnFromRequestToRequestAndSkipWhatCannotBeUsed() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1, 1).plan();
        assertThat(counts(upstream, PLAIN, 40).values()).containsExactly(10, 10, 10, 10);
        upstream.endpoints()[0].status().setUsable(false);
        upstream.endpoints()[1].status().setDraining(true);
        Map<String, Integer> counts = counts(upstream, PLAIN, 40);
        assertThat(counts).containsOnlyKeys(TestUpstream.id(3), TestUpstream.id(4));
        assertThat(counts.values()).containsExactly(20, 20);
    }

    @Test
    void turnsGoOnAfterAChangeThatKeepsTheEndpoints() {
        Map<String, Integer> counts = new TreeMap<>();
        for (int revision = 0; revision < 8; revision++) {
            UpstreamPlan upstream = TestUpstream.weights(3, 1).plan();
            counts.merge(pick(upstream, exchange(upstream, PLAIN), 0), 1, Integer::sum);
        }
        assertThat(counts.values()).containsExactly(6, 2);
    }

    @Test
    void turnsBeginAtVaryingEndpointsAfterOtherChanges() {
        Set<String> first = new HashSet<>();
        for (int weight = 1; weight <= 30; weight++) {
            UpstreamPlan upstream = TestUpstream.weights(weight, weight, weight).plan();
            first.add(pick(upstream, exchange(upstream, PLAIN), 0));
        }
        assertThat(first).hasSize(3);
    }

    @Test
    void inPanicEvenUnusableOnesAreTakenButNotDrainingOnes() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1).plan();
        upstream.endpoints()[0].status().setUsable(false);
        upstream.endpoints()[1].status().setUsable(false);
        upstream.endpoints()[2].status().setDraining(true);
        assertThat(counts(upstream, PLAIN, 10)).containsOnlyKeys(TestUpstream.id(1), TestUpstream.id(2));
    }

    @Test
    void whatFailedInThisExchangeIsNotTakenAgain() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1).plan();
        for (int i = 0; i < 20; i++) {
            assertThat(pick(upstream, exchange(upstream, PLAIN), 0b101)).isEqualTo(TestUpstream.id(2));
        }
        assertThat(pick(upstream, exchange(upstream, PLAIN), 0b111))
                .as("nobody is left")
                .isEqualTo("nobody");
    }

    @Test
    void aConnectionWithoutRequestsGoesByItsAddressOrByTurns() {
        UpstreamPlan turns = TestUpstream.weights(1, 1, 1).plan();
        turns.endpoints()[1].status().setDraining(true);
        Set<String> taken = new HashSet<>();
        for (int i = 0; i < 10; i++) {
            taken.add(pickFor(turns, 1, 0));
        }
        assertThat(taken).containsExactlyInAnyOrder(TestUpstream.id(1), TestUpstream.id(3));
        assertThat(pickFor(turns, 1, 0b101)).as("the others have failed").isEqualTo("nobody");
        Balance byAddress = new Balance(Balance.Kind.HASH, Optional.of(new RequestKey(RequestKey.Kind.ADDRESS, "")));
        UpstreamPlan hashed =
                TestUpstream.weights(1, 1, 1, 1).balance(byAddress).plan();
        Set<String> all = new HashSet<>();
        for (int address = 0; address < 50; address++) {
            String first = pickFor(hashed, address, 0);
            assertThat(pickFor(hashed, address, 0)).isEqualTo(first);
            all.add(first);
        }
        assertThat(all).hasSize(4);
    }

    private String pickFor(UpstreamPlan upstream, int address, long excluded) {
        byte[] client = {10, 0, 0, (byte) address};
        EndpointPlan endpoint = picker.pickFor(upstream, client, _ -> 0, excluded, random.nextInt());
        return endpoint == null ? "nobody" : endpoint.id();
    }

    @Test
    void aNewSessionByKeyAvoidsFullEndpointsUnlessAllAre() {
        UpstreamPlan plain = TestUpstream.weights(1, 1, 1, 1)
                .sticky(new Sticky.Learned(
                        new RequestKey(RequestKey.Kind.HEADER, "X-K"), Duration.ofMinutes(1), Reach.GATEWAY_BY_DEFAULT))
                .plan();
        Set<String> full = new HashSet<>(Set.of(TestUpstream.id(1), TestUpstream.id(3)));
        UpstreamPlan upstream =
                new UpstreamPlan(0, plain.name(), plain.model(), plain::endpoints, new FullEndpoints(full), null);
        assertThat(counts(upstream, PLAIN, 8)).containsOnlyKeys(TestUpstream.id(2), TestUpstream.id(4));
        TestExchange existing = exchange(upstream, PLAIN);
        existing.stickTo(TestUpstream.id(3));
        assertThat(pick(upstream, existing, 0)).isEqualTo(TestUpstream.id(3));
        full.addAll(Set.of(TestUpstream.id(2), TestUpstream.id(4)));
        assertThat(counts(upstream, PLAIN, 8)).hasSize(4);
    }

    @Test
    void aLearnedSessionStaysUntilItsEndpointFails() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1).plan();
        TestExchange exchange = exchange(upstream, PLAIN);
        exchange.stickTo(TestUpstream.id(3));
        for (int i = 0; i < 10; i++) {
            assertThat(pick(upstream, exchange, 0)).isEqualTo(TestUpstream.id(3));
        }
        assertThat(pick(upstream, exchange, 0b100)).isNotEqualTo(TestUpstream.id(3));
        upstream.endpoints()[2].status().setDraining(true);
        assertThat(pick(upstream, exchange, 0)).as("draining keeps what it has").isEqualTo(TestUpstream.id(3));
        upstream.endpoints()[2].status().setUsable(false);
        assertThat(pick(upstream, exchange, 0)).isNotEqualTo(TestUpstream.id(3));
    }

    @Test
    void aCookieSessionBeginsStaysAndMoves() {
        UpstreamPlan upstream =
                TestUpstream.weights(1, 1).sticky(new Sticky.Cookie("weir")).plan();
        TestExchange first = exchange(upstream, PLAIN);
        String chosen = pick(upstream, first, 0);
        assertThat(first.cookies).containsExactly("weir=orders/" + chosen + "; Path=/; HttpOnly; SameSite=Lax");

        TestExchange second = exchange(upstream, "GET / HTTP/1.1\r\nCookie: weir=orders/" + chosen);
        assertThat(pick(upstream, second, 0)).isEqualTo(chosen);
        assertThat(second.cookies).as("nothing new to tell").isEmpty();

        int index = chosen.equals(TestUpstream.id(1)) ? 0 : 1;
        upstream.endpoints()[index].status().setUsable(false);
        TestExchange third = exchange(upstream, "GET / HTTP/1.1\r\nCookie: weir=orders/" + chosen);
        String other = pick(upstream, third, 0);
        assertThat(other).isNotEqualTo(chosen);
        assertThat(third.cookies).containsExactly("weir=orders/" + other + "; Path=/; HttpOnly; SameSite=Lax");
    }

    @Test
    void aDrainedEndpointHandsItsCookieSessionsOverWhenAskedAndIfAnotherCanTakeThem() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1)
                .sticky(new Sticky.Cookie("weir"))
                .panicPercent(0)
                .plan();
        String head = "GET / HTTP/1.1\r\nCookie: weir=orders/" + TestUpstream.id(1);
        upstream.endpoints()[0].status().setDraining(true);
        assertThat(pick(upstream, exchange(upstream, head), 0)).isEqualTo(TestUpstream.id(1));

        upstream.endpoints()[0].status().setMovesSessions(true);
        TestExchange moved = exchange(upstream, head);
        assertThat(pick(upstream, moved, 0)).isEqualTo(TestUpstream.id(2));
        assertThat(moved.cookies)
                .containsExactly("weir=orders/" + TestUpstream.id(2) + "; Path=/; HttpOnly; SameSite=Lax");

        upstream.endpoints()[1].status().setUsable(false);
        TestExchange alone = exchange(upstream, head);
        assertThat(pick(upstream, alone, 0)).isEqualTo(TestUpstream.id(1));
        assertThat(alone.cookies).isEmpty();
        assertThat(pick(upstream, exchange(upstream, head), 0b01))
                .as("it was tried")
                .isEqualTo("nobody");
    }

    @Test
    void aCookieThatWasNotSignedBeginsAnew() {
        UpstreamPlan upstream =
                TestUpstream.weights(1, 1).sticky(new Sticky.Cookie("weir")).plan();
        TestExchange exchange = exchange(upstream, "GET / HTTP/1.1\r\nCookie: weir=" + TestUpstream.id(2));
        pick(upstream, exchange, 0);
        assertThat(exchange.cookies).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "$Version=\"1\"; weir=\"orders/TWO\";$Path=\"/\"",
                "weir=foreign; weir=orders/TWO",
                "weir=\"; weir=orders/removed:1; weir=orders/TWO",
                "weir=orders/TWO; weir=orders/ONE"
            })
    void findsTheSessionInQuotesAndAmongCookiesOfTheSameName(String cookies) {
        UpstreamPlan upstream =
                TestUpstream.weights(1, 1).sticky(new Sticky.Cookie("weir")).plan();
        String header = cookies.replace("ONE", TestUpstream.id(1)).replace("TWO", TestUpstream.id(2));
        TestExchange exchange = exchange(upstream, "GET / HTTP/1.1\r\nCookie: " + header);
        assertThat(pick(upstream, exchange, 0)).isEqualTo(TestUpstream.id(2));
        assertThat(exchange.cookies).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"__Host-s", "__host-s", "__SECURE-s"})
    void aCookieWithAPrefixIsAlwaysSecure(String name) {
        assertThat(new Sticky.Cookie(name).header("a", false)).endsWith("; Secure");
    }

    @Test
    void hashesAKeyAsTheBackendReadsIt() {
        Balance hash = new Balance(Balance.Kind.HASH, Optional.of(new RequestKey(RequestKey.Kind.QUERY, "id")));
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1).balance(hash).plan();
        for (int key = 0; key < 20; key++) {
            assertThat(counts(upstream, "GET /?id=a%40b%20" + key, 1))
                    .isEqualTo(counts(upstream, "GET /?id=a@b+" + key, 1));
        }
        assertThat(counts(upstream, "GET /?id=", 100)).as("an empty key").hasSize(3);
    }

    @Test
    void aKeyAlwaysLeadsToOneEndpointAndWithoutItAnyIsTaken() {
        Balance hash = new Balance(Balance.Kind.HASH, Optional.of(new RequestKey(RequestKey.Kind.HEADER, "X-Session")));
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1).balance(hash).plan();
        Set<String> all = new HashSet<>();
        for (int key = 0; key < 50; key++) {
            Set<String> one =
                    counts(upstream, "GET / HTTP/1.1\r\nX-Session: " + key, 10).keySet();
            assertThat(one).as("key %s", key).hasSize(1);
            all.addAll(one);
        }
        assertThat(all).hasSize(3);
        assertThat(counts(upstream, PLAIN, 100)).hasSize(3);
    }

    @Test
    void theLeastLoadIsThatOfThisNodeAndOfTheOtherNodesTogether() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1)
                .balance(new Balance(Balance.Kind.LEAST_REQUEST, Optional.empty()))
                .plan();
        upstream.endpoints()[0].status().setRemoteInFlight(9);
        upstream.endpoints()[1].status().setRemoteInFlight(2);
        int[] here = {0, 5, 8};
        EndpointPlan picked = picker.pick(
                upstream, exchange(upstream, PLAIN), status -> here[TestUpstream.index(status)], 0, random.nextInt());
        assertThat(picked).isEqualTo(upstream.endpoints()[1]);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FIRST")
    void aSlowStartRaisesTheShareOfAnEndpoint(Balance.Kind kind) {
        Duration time = Duration.ofSeconds(100);
        Optional<RequestKey> key =
                Optional.of(new RequestKey(RequestKey.Kind.HEADER, "X-Key")).filter(_ -> kind == Balance.Kind.HASH);
        UpstreamPlan upstream = TestUpstream.weights(1, 1, 1)
                .balance(new Balance(kind, key, 0, time))
                .plan();
        upstream.endpoints()[0].status().startSlowly(0, time);
        for (int percent : new int[] {10, 50, 100}) {
            now = time.toNanos() * percent / 100;
            int expected = 3000 * percent / (200 + percent);
            assertThat(counts(upstream, PLAIN, 3000).get(TestUpstream.id(1)))
                    .isBetween(expected * 8 / 10, expected * 12 / 10);
        }
    }

    @Test
    void aFailingEndpointIsAvoidedUnlessItIsTheOnlyOne() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1)
                .balance(new Balance(Balance.Kind.PEAK_EWMA, Optional.empty()))
                .plan();
        for (int i = 0; i < 5; i++) {
            upstream.endpoints()[0].status().penalty().failed(0, now);
        }
        assertThat(counts(upstream, PLAIN, 20)).containsOnlyKeys(TestUpstream.id(2));
        assertThat(Shares.reasons(upstream, now))
                .containsExactly(Map.entry(
                        TestUpstream.id(1), List.of("failing: 28% of its last requests, so it counts as the slowest")));
        assertThat(pick(upstream, exchange(upstream, PLAIN), 0b10)).isEqualTo(TestUpstream.id(1));
        now += 500_000_000;
        assertThat(counts(upstream, PLAIN, 20)).hasSize(2);
    }

    @Test
    void namesASlowEndpointAndTriesItAgainLater() {
        UpstreamPlan upstream = TestUpstream.weights(1, 1)
                .balance(new Balance(Balance.Kind.PEAK_EWMA, Optional.empty()))
                .plan();
        upstream.endpoints()[0].status().latency().add(200_000_000, now);
        upstream.endpoints()[1].status().latency().add(10_000_000, now);
        assertThat(counts(upstream, PLAIN, 20)).containsOnlyKeys(TestUpstream.id(2));
        assertThat(Shares.reasons(upstream, now))
                .containsExactly(Map.entry(TestUpstream.id(1), List.of("slow: 200 ms, the median is 10 ms")));
        now += 20_000_000_000L;
        upstream.endpoints()[1].status().latency().add(10_000_000, now);
        assertThat(counts(upstream, PLAIN, 20)).containsOnlyKeys(TestUpstream.id(2));
        assertThat(Shares.reasons(upstream, now)).containsOnlyKeys(TestUpstream.id(1));
        now += 10_000_000_000L;
        upstream.endpoints()[1].status().latency().add(10_000_000, now);
        assertThat(counts(upstream, PLAIN, 20)).hasSize(2);
        upstream.endpoints()[0].status().setRemoteInFlight(1);
        assertThat(counts(upstream, PLAIN, 20)).as("it has not responded").containsOnlyKeys(TestUpstream.id(2));
        upstream.endpoints()[1].status().setRemoteInFlight(1);
        assertThat(counts(upstream, PLAIN, 20)).as("both have a stream open").hasSize(2);
    }

    /** Turns are of one upstream; another one between, or a new revision, must not disturb them. */
    @Test
    void upstreamsHaveTurnsOfTheirOwn() {
        UpstreamPlan one = TestUpstream.weights(1, 1, 1).plan();
        UpstreamPlan two = new UpstreamPlan(
                40, "two", one.model(), TestUpstream.weights(1, 1, 1).plan().endpoints());
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < 30; i++) {
            counts.merge(pick(one, exchange(one, PLAIN), 0), 1, Integer::sum);
            pick(two, exchange(two, PLAIN), 0);
        }
        assertThat(counts.values()).containsExactly(10, 10, 10);
        UpstreamPlan smaller = TestUpstream.weights(1).plan();
        assertThat(pick(smaller, exchange(smaller, PLAIN), 0)).isEqualTo(TestUpstream.id(1));
    }

    private Map<String, Integer> counts(UpstreamPlan upstream, String head, int requests) {
        Map<String, Integer> counts = new TreeMap<>();
        for (int i = 0; i < requests; i++) {
            counts.merge(pick(upstream, exchange(upstream, head), 0), 1, Integer::sum);
        }
        return counts;
    }

    private String pick(UpstreamPlan upstream, TestExchange exchange, long excluded) {
        EndpointPlan picked = picker.pick(upstream, exchange, _ -> 0, excluded, random.nextInt());
        return picked == null ? "nobody" : picked.id();
    }

    private static TestExchange exchange(UpstreamPlan upstream, String head) {
        return TestExchange.to(upstream, head);
    }

    private record FullEndpoints(Set<String> ids) implements UpstreamAdmission, UpstreamAdmission.EndpointSlots {
        @Override
        public Outcome onRequest(FilterContext exchange) {
            return Outcome.CONTINUE;
        }

        @Override
        public EndpointSlots endpoints() {
            return this;
        }

        @Override
        public boolean isFull(EndpointPlan endpoint) {
            return ids.contains(endpoint.id());
        }

        @Override
        public Slot tryAcquire(EndpointPlan endpoint) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Slot await(
                EndpointPlan endpoint, @Nullable CoreContext exchange, Executor loop, Consumer<Admission> then) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Duration maxWait() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Problem reject(Admission reason) {
            throw new UnsupportedOperationException();
        }
    }

    private static final class PlainSigner implements CookieSigner {
        @Override
        public String sign(String upstream, String endpoint) {
            return upstream + "/" + endpoint;
        }

        @Override
        public @Nullable String verify(String upstream, String value) {
            return value.startsWith(upstream + "/") ? value.substring(upstream.length() + 1) : null;
        }
    }
}
