package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Reach;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.testkit.TestExchange;
import io.weir.node.testkit.TestUpstream;
import io.weir.policy.api.Filter.Outcome;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class StickyFilterTest {
    private static final String WITH_KEY = "GET /a HTTP/1.1\r\nX-Session: s1";

    private final UpstreamPlan upstream = TestUpstream.weights(1, 1, 1, 1)
            .sticky(new Sticky.Learned(
                    new RequestKey(RequestKey.Kind.HEADER, "X-Session"),
                    Duration.ofMinutes(30),
                    Reach.GATEWAY_BY_DEFAULT))
            .plan();
    private final FakeSessions sessions = new FakeSessions();
    private final StickyFilter filter = new StickyFilter(sessions, new UpstreamPlan[] {upstream}, new byte[0]);

    @Test
    void aRequestWithoutTheKeyIsBalanced() {
        TestExchange exchange = exchange("GET /a");
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.CONTINUE);
        assertThat(exchange.stuckTo()).isNull();
        assertThat(exchange.target()).isEqualTo(upstream);
        assertThat(sessions.asked).isEmpty();
    }

    @Test
    void aSessionThatIsKnownHereStaysWithoutAMessage() {
        sessions.cached = TestUpstream.id(2);
        TestExchange exchange = exchange(WITH_KEY);
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.CONTINUE);
        assertThat(exchange.stuckTo()).isEqualTo(TestUpstream.id(2));
        assertThat(sessions.asked).isEmpty();
    }

    @Test
    void aNewSessionGetsWhatItsOwnerSays() {
        sessions.responses.add(TestUpstream.id(3));
        TestExchange exchange = exchange(WITH_KEY);
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.WAIT);
        assertThat(exchange.resumed()).isEqualTo(Outcome.CONTINUE);
        assertThat(exchange.stuckTo()).as("another node's proposal came first").isEqualTo(TestUpstream.id(3));
        assertThat(sessions.asked).containsExactly("orders s1 " + TestUpstream.id(1) + " instead of null");
    }

    @Test
    void longKeysAreRememberedByTheirDigest() {
        String key = "k".repeat(SessionTerms.MAX_KEY_BYTES);
        sessions.responses.addAll(List.of(TestUpstream.id(1), TestUpstream.id(1), TestUpstream.id(1)));
        filter.onRequest(exchange("GET /a HTTP/1.1\r\nX-Session: " + key));
        filter.onRequest(exchange("GET /a HTTP/1.1\r\nX-Session: " + key + "1"));
        filter.onRequest(exchange("GET /a HTTP/1.1\r\nX-Session: " + key + "2"));
        assertThat(sessions.asked.get(0)).startsWith("orders " + key + " ");
        assertThat(sessions.asked.get(1))
                .matches("orders sha256:[0-9a-f]{64} .*")
                .isNotEqualTo(sessions.asked.get(2));
    }

    @Test
    void aSessionWhoseEndpointIsLostMovesAndTheOwnerIsToldWhichWasLost() {
        sessions.cached = TestUpstream.id(2);
        upstream.endpoints()[1].status().setUsable(false);
        sessions.responses.add(TestUpstream.id(1));
        TestExchange exchange = exchange(WITH_KEY);
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.WAIT);
        assertThat(sessions.asked).containsExactly("orders s1 " + byHash() + " instead of " + TestUpstream.id(2));
        assertThat(exchange.stuckTo()).isEqualTo(TestUpstream.id(1));
    }

    @Test
    void anOwnerThatHoldsOnToALostEndpointIsToldSoOnce() {
        upstream.endpoints()[1].status().setUsable(false);
        sessions.responses.addAll(List.of(TestUpstream.id(2), TestUpstream.id(4)));
        TestExchange exchange = exchange(WITH_KEY);
        filter.onRequest(exchange);
        assertThat(sessions.asked)
                .containsExactly(
                        "orders s1 " + TestUpstream.id(1) + " instead of null",
                        "orders s1 " + byHash() + " instead of " + TestUpstream.id(2));
        assertThat(exchange.stuckTo()).isEqualTo(TestUpstream.id(4));

        sessions.responses.addAll(List.of(TestUpstream.id(2), TestUpstream.id(2)));
        TestExchange stubborn = exchange(WITH_KEY);
        filter.onRequest(stubborn);
        assertThat(stubborn.stuckTo()).as("it goes on without the owner").isEqualTo(byHash());
        assertThat(stubborn.resumed()).isEqualTo(Outcome.CONTINUE);
    }

    @Test
    void aDrainingEndpointKeepsItsSessions() {
        sessions.cached = TestUpstream.id(2);
        upstream.endpoints()[1].status().setDraining(true);
        TestExchange exchange = exchange(WITH_KEY);
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.CONTINUE);
        assertThat(exchange.stuckTo()).isEqualTo(TestUpstream.id(2));
    }

    @Test
    void anEndpointThatIsDrainedWithItsSessionsHandsThemOverIfAnotherCanTakeThem() {
        sessions.cached = TestUpstream.id(2);
        upstream.endpoints()[1].status().setDraining(true);
        upstream.endpoints()[1].status().setMovesSessions(true);
        sessions.responses.add(TestUpstream.id(1));
        TestExchange exchange = exchange(WITH_KEY);
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.WAIT);
        assertThat(sessions.asked).containsExactly("orders s1 " + byHash() + " instead of " + TestUpstream.id(2));
        assertThat(exchange.stuckTo()).isEqualTo(TestUpstream.id(1));

        List.of(upstream.endpoints()).forEach(endpoint -> endpoint.status().setDraining(true));
        TestExchange alone = TestExchange.to(upstream, WITH_KEY);
        assertThat(filter.onRequest(alone)).isEqualTo(Outcome.CONTINUE);
        assertThat(alone.stuckTo()).isEqualTo(TestUpstream.id(2));
    }

    @Test
    void anEndpointThatIsNotPartOfTheUpstreamAnyMoreIsLost() {
        sessions.cached = "10.9.9.9:80";
        sessions.responses.add(TestUpstream.id(1));
        filter.onRequest(exchange(WITH_KEY));
        assertThat(sessions.asked).containsExactly("orders s1 " + byHash() + " instead of 10.9.9.9:80");
    }

    @Test
    void whereNothingCanBeUsedNoSessionBegins() {
        TestExchange exchange = TestExchange.to(upstream, WITH_KEY);
        assertThat(filter.onRequest(exchange)).isEqualTo(Outcome.CONTINUE);
        assertThat(sessions.asked).isEmpty();
    }

    @Test
    void theTargetThatIsChosenIsTheOneThatIsAsked() {
        TestExchange exchange = exchange(WITH_KEY);
        exchange.chooseTarget(TestUpstream.weights(1).plan());
        assertThat(filter.onRequest(exchange)).as("that one learns no sessions").isEqualTo(Outcome.CONTINUE);
        assertThat(Objects.requireNonNull(exchange.target())).isNotEqualTo(upstream);
    }

    @Test
    void aRegionMovesASessionOfTheGatewayOnlyWhenItLosesTheEndpointThatItUsed() {
        Map<String, String> shared = new HashMap<>(Map.of("s1", "10.9.9.9:80"));
        SessionService region = new MapSessions(new HashMap<>(), Optional.empty());
        StickyFilter far = new StickyFilter(
                new MapSessions(shared, Optional.of(region)), new UpstreamPlan[] {upstream}, new byte[0]);
        assertThat(endpointOf(far, 1)).isEqualTo(TestUpstream.id(1));
        assertThat(endpointOf(far, 2)).as("the substitute stays").isEqualTo(TestUpstream.id(1));
        upstream.endpoints()[0].status().setUsable(false);
        assertThat(endpointOf(far, 2)).isEqualTo(byHash());
        assertThat(shared).containsEntry("s1", "10.9.9.9:80");

        shared.put("s1", TestUpstream.id(3));
        assertThat(endpointOf(far, 4)).isEqualTo(TestUpstream.id(3));
        upstream.endpoints()[0].status().setUsable(true);
        upstream.endpoints()[2].status().setUsable(false);
        assertThat(endpointOf(far, 4)).isEqualTo(byHash()).isNotEqualTo(TestUpstream.id(3));
        assertThat(shared).containsEntry("s1", byHash());
    }

    @Test
    void aRegionalKeyLeavesTheSessionsOfTheGatewayAlone() {
        UpstreamPlan regional = TestUpstream.weights(1)
                .sticky(new Sticky.Learned(
                        new RequestKey(RequestKey.Kind.HEADER, "X-Session"), Duration.ofMinutes(1), Reach.REGION))
                .plan();
        MapSessions region = new MapSessions(new HashMap<>(), Optional.empty());
        MapSessions gateway = new MapSessions(new HashMap<>(), Optional.of(region));
        new StickyFilter(gateway, new UpstreamPlan[] {regional}, new byte[0])
                .onRequest(TestExchange.to(regional, WITH_KEY).proposing(regional.endpoints()[0]));
        assertThat(region.endpoints()).containsOnlyKeys("s1");
        assertThat(gateway.endpoints()).isEmpty();
    }

    /** Where the session moves. */
    private String byHash() {
        return StickyFilter.byHashOr(upstream, "s1", "none");
    }

    private @Nullable String endpointOf(StickyFilter sticky, int proposed) {
        TestExchange exchange = TestExchange.to(upstream, WITH_KEY).proposing(upstream.endpoints()[proposed - 1]);
        sticky.onRequest(exchange);
        return exchange.stuckTo();
    }

    private record MapSessions(Map<String, String> endpoints, Optional<SessionService> ofRegion)
            implements SessionService {
        @Override
        public @Nullable String cached(String upstream, String key) {
            return endpoints.get(key);
        }

        @Override
        public void assign(
                String upstream,
                String key,
                String proposed,
                @Nullable String lost,
                Executor loop,
                Consumer<String> then) {
            then.accept(endpoints.merge(key, proposed, (old, next) -> old.equals(lost) ? next : old));
        }
    }

    private TestExchange exchange(String head) {
        return TestExchange.to(upstream, head).proposing(upstream.endpoints()[0]);
    }

    private static final class FakeSessions implements SessionService {
        final List<String> asked = new ArrayList<>();
        final Queue<String> responses = new ArrayDeque<>();

        @Nullable
        String cached;

        @Override
        public @Nullable String cached(String upstream, String key) {
            return cached;
        }

        @Override
        public void assign(
                String upstream,
                String key,
                String proposed,
                @Nullable String lost,
                Executor loop,
                Consumer<String> then) {
            asked.add(upstream + " " + key + " " + proposed + " instead of " + lost);
            then.accept(responses.remove());
        }
    }
}
