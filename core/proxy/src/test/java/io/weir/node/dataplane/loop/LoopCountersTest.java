package io.weir.node.dataplane.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Health.Outliers;
import io.weir.config.model.Upstream.Sticky;
import io.weir.node.balancing.RequestSource;
import io.weir.node.dataplane.loop.LoopCounters.Outcome;
import io.weir.node.state.EndpointObservations.EndpointObservation;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.testkit.TestExchange;
import io.weir.node.testkit.TestUpstream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which failures count against an endpoint. */
final class LoopCountersTest {
    private final Set<Character> ejected = new TreeSet<>();
    private final LoopCounters counters =
            new LoopCounters(status -> ejected.add((char) ('A' + TestUpstream.index(status))));
    private UpstreamPlan upstream =
            TestUpstream.weights(1, 1, 1).sticky(new Sticky.Cookie("weir")).plan();
    private long now;

    private record Source(UpstreamPlan upstream, TestExchange request) implements RequestSource {
        @Override
        public long pathHash() {
            return RequestSource.path(upstream, request);
        }

        @Override
        public long clientHash() {
            return RequestSource.client(upstream, request);
        }
    }

    @Test
    void endpointsThatAreGoneAreDroppedUnlessTheyHaveARequest() {
        EndpointStatus.EndpointStatuses statuses = new EndpointStatus.EndpointStatuses();
        EndpointStatus busy = statuses.of("app", "busy");
        counters.begun(upstream, busy);
        EndpointStatus idle = statuses.of("app", "idle");
        counters.begun(upstream, idle);
        counters.ended(idle);
        Snapshots empty = new Snapshots();
        empty.onRemoval(counters::retain);
        empty.forgetRemoved(_ -> false, () -> {});

        List<EndpointObservation> seen = new ArrayList<>();
        counters.collect(seen);
        assertThat(seen).extracting(EndpointObservation::endpoint).containsExactly(busy);
        assertThat(counters.inFlight(busy)).isOne();
        assertThat(statuses.of("app", "busy")).isSameAs(busy);
    }

    /** A step is an endpoint, a client, a path, and + (success), - (503), ~ (slow), ! (500) or x (no connection). */
    private void play(String steps, int times) {
        for (int i = 0; i < times; i++) {
            for (String step : steps.split(" +", -1)) {
                Outcome outcome = List.of(
                                Outcome.SUCCESS, Outcome.ERROR, Outcome.FAILURE, Outcome.UNREACHABLE, Outcome.SUCCESS)
                        .get("+!-x~".indexOf(step.charAt(3)));
                EndpointPlan endpoint = upstream.endpoints()[step.charAt(0) - 'A'];
                String head = "GET /" + step.charAt(2) + " HTTP/1.1\r\nCookie: user=" + step.charAt(1);
                now += 1_000_000;
                counters.begun(upstream, endpoint.status());
                counters.record(
                        upstream,
                        endpoint,
                        new Source(upstream, TestExchange.to(upstream, head)),
                        outcome,
                        step.endsWith("~") ? 900_000_000 : 1_000_000,
                        now);
                counters.ended(endpoint.status());
            }
        }
    }

    @Test
    void aPrimaryWithOneClientFailsOver() {
        upstream = TestUpstream.weights(1, 1)
                .balance(new Balance(Balance.Kind.FIRST, Optional.empty()))
                .plan();
        play("A1p+ A1q+", 100);
        play("A1x-", 8);
        assertThat(ejected).as("one path").isEmpty();
        play("A1p- A1q-", 3);
        assertThat(ejected).containsExactly('A');
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "A1p-,                     [],  one client and one path",
        "A1p- B2q+,                [],  the same while others are served",
        "A1p- A1q- B2p+ B2q+,      [],  one client whose session is broken",
        "A1p- A2p- B1q+ B2q+,      [],  one path that is broken",
        "A1p- B1p- C1p-,           [],  one request that fails everywhere",
        "A1p- B2q- C3r- A2q- B3r- C1p-, [], an outage behind all endpoints",
        "A1px B1px C1px,           [],  no endpoint can be reached",
        "A1p! A2q! B1p+,           [],  errors of the application",
        "A1p- A2q- A3r+,           [],  successes in between",
        "A1p- A2q-,                [A], several clients and paths",
        "A1p- B1p+,                [A], another endpoint serves the same request",
        "A1p- A2p- B3p+,           [A], another endpoint serves the path",
        "A1px,                     [A], no connection",
        "A1px B1px C1p+,           '[A, B]', two of three are gone",
    })
    void ejectsOnlyTheCauseOfFailures(String steps, String expected, String situation) {
        play("A8y+ B9y+ C9y+", 1);
        play(steps, 50);
        assertThat(ejected).hasToString(expected);
    }

    @ParameterizedTest(name = "{3}")
    @CsvSource({
        "A1p! B1p+,           20, 0,  errors that another endpoint does not have",
        "A1p! A2q+ B3p+ B3q+, 0,  0,  errors of one client",
        "A1p! A2p! B1q+ B2q+, 0,  0,  errors of one path",
        "A1p! A2p! A3p! A4p! B5p+, 58, 0, errors of many sticky clients",
        "A1p~ B1p+,           0,  20, slow responses",
        "A1p~ A2q+ B3q+,      0,  0,  one slow path",
    })
    void samplesForOutliersWhatTheEndpointCauses(String steps, int errors, int slow, String situation) {
        upstream = TestUpstream.weights(1, 1)
                .sticky(new Sticky.Cookie("weir"))
                .outliers(Outliers.DEFAULT)
                .plan();
        upstream.endpoints()[0].status().setSlowNanos(30_000_000);
        play(steps, 1);
        counters.collect(new ArrayList<>());
        play(steps, 20);
        List<EndpointObservation> seen = new ArrayList<>();
        counters.collect(seen);
        assertThat(seen.getFirst().sample().errors()).isBetween((double) errors, errors * 1.4);
        assertThat(seen.getFirst().sample().slow()).isEqualTo(slow);
    }

    @Test
    void takesNoSamplesWithoutOutliers() {
        play("A1p! A2q+ A3r- B1p+", 5);
        List<EndpointObservation> seen = new ArrayList<>();
        counters.collect(seen);
        assertThat(seen).hasSize(2).allMatch(one -> one.sample().requests() == 0);
    }

    @Test
    void ejectsAtTheStatedNumberOfFailures() {
        play("A1p- B1p+", 4);
        assertThat(ejected).isEmpty();
        play("A1p-", 1);
        assertThat(ejected).containsExactly('A');
    }

    @Test
    void failsOverFromAnApiWithOnePath() {
        upstream = TestUpstream.weights(1, 1)
                .sticky(new Sticky.Cookie("weir"))
                .balance(new Balance(Balance.Kind.FIRST, Optional.empty()))
                .plan();
        play("A1p+", 1);
        play("A1p-", 50);
        assertThat(ejected).isEmpty();
        play("A1p- A2p-", 1);
        assertThat(ejected).containsExactly('A');
    }

    @Test
    void anErrorRateOfAllEndpointsEjectsNobody() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            play(
                    "" + "ABC".charAt(i % 3) + random.nextInt(9) + random.nextInt(9)
                            + (random.nextInt(10) < 3 ? '-' : '+'),
                    1);
        }
        assertThat(ejected).isEmpty();
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "A1p! B1p+ C1p+, true,  errors of one endpoint",
        "A1px B1p+ C1p+, true,  no connection",
        "A1p! B2q+ C2q+, false, errors of one client",
        "A1p! B2q! C3r! A2q! B3r! C1p!, false, errors of all endpoints",
        "A1p! A1p+ A1p+ A1p+ A1p+ A1p+ A1p+ B1p+, false, a few errors",
    })
    void countsAFailingEndpointAsSlow(String steps, boolean slow, String situation) {
        upstream = TestUpstream.weights(1, 1, 1)
                .sticky(new Sticky.Cookie("weir"))
                .balance(new Balance(Balance.Kind.LEAST_REQUEST, Optional.empty()))
                .plan();
        play(steps, 20);
        assertThat(upstream.endpoints()[0].status().penalty().applies(now)).isEqualTo(slow);
    }

    @Test
    void loopsShareTheirRequestsOnlyForBalancingByLoad() {
        LoopCounters other = new LoopCounters(_ -> {});
        EndpointStatus endpoint = upstream.endpoints()[0].status();
        counters.begun(upstream, endpoint);
        assertThat(other.inFlight(endpoint)).isZero();

        UpstreamPlan byLoad = TestUpstream.weights(1)
                .balance(new Balance(Balance.Kind.LEAST_REQUEST, Optional.empty()))
                .plan();
        counters.begun(byLoad, endpoint);
        assertThat(other.inFlight(endpoint)).isEqualTo(2);

        counters.begun(upstream, endpoint);
        assertThat(counters.inFlight(endpoint)).isEqualTo(3);
        for (int i = 0; i < 3; i++) {
            counters.ended(endpoint);
        }
        assertThat(other.inFlight(endpoint)).isZero();
    }
}
