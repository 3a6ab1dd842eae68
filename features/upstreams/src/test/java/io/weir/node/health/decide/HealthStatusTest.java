package io.weir.node.health.decide;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.health.decide.EndpointView.Ejection;
import io.weir.node.health.decide.EndpointView.ProbeReport;
import io.weir.node.health.decide.HealthStatus.Reason;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class HealthStatusTest {
    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

    @ParameterizedTest(name = "{0} of {1} probers: usable {2}, as {3}")
    @CsvSource({
        "'',    0, true,  nobody probes it",
        "'',    3, true,  nobody has reported yet",
        "D,     1, false, its only prober says so",
        "DU,    2, true,  one of two is no majority",
        "D?,    2, true,  one that has not reported counts as up",
        "DD,    2, false, both say so",
        "DUU,   3, true,  one of three",
        "DDU,   3, false, two of three",
        "DD?,   3, false, two of three whatever the third will say",
        "D??,   3, true,  one of three",
        "UUDDD, 3, true,  those who were not chosen have no vote",
        "DDUUU, 3, false, those who were not chosen have no vote",
        "DDUU,  4, true,  half is no majority",
        "DDDUU, 5, false, three of five",
    })
    void itIsDownWhenMoreThanHalfOfItsProbersSaySo(String states, int probers, boolean usable, String reason) {
        List<ProbeReport> reports = new ArrayList<>();
        for (int i = 0; i < states.length(); i++) {
            reports.add(new ProbeReport(NODES.get(i), state(states.charAt(i)), "refused"));
        }
        EndpointView view = new EndpointView("e", NODES.subList(0, probers), reports, List.of(), DrainMode.NO);
        assertThat(of(view).usable()).as(reason).isEqualTo(usable);
    }

    @ParameterizedTest(name = "{0}: {1}, as {2}")
    @CsvSource({
        ".,     .,     all is well",
        "E,     .,     the only one is not ejected",
        "E.,    x.,    half may be",
        "EE,    x.,    half may be and the first by name is",
        "EE.,   x..,   a half of three is one",
        ".E.E,  .x.x,  half of four",
        "EEEE,  xx..,  half of four",
        "DE,    xx,    what is down does not count against the half",
        "DDEE,  xxxx,  what is down does not count against the half",
        "D,     x,     down is down however many",
    })
    void atMostHalfOfAnUpstreamIsEjected(String endpoints, String expected, String reason) {
        Map<String, HealthStatus> verdicts =
                HealthStatus.ofUpstream(upstream(endpoints), false, Set.of(), _ -> HealthStatus.HEALTHY);
        StringBuilder actual = new StringBuilder();
        verdicts.values().forEach(verdict -> actual.append(verdict.usable() ? '.' : 'x'));
        assertThat(actual).as(reason).hasToString(expected);
    }

    private static List<EndpointView> upstream(String endpoints) {
        List<EndpointView> views = new ArrayList<>();
        for (int i = 0; i < endpoints.length(); i++) {
            boolean down = endpoints.charAt(i) == 'D';
            boolean ejected = endpoints.charAt(i) == 'E';
            views.add(new EndpointView(
                    "endpoint-" + i,
                    down ? List.of("a") : List.of(),
                    down ? List.of(new ProbeReport("a", ProbeHistory.State.DOWN, "refused")) : List.of(),
                    ejected ? List.of(new Ejection("a", 1, "5 failures")) : List.of(),
                    DrainMode.NO));
        }
        return views;
    }

    @Test
    void anEjectionThatIsOverCountsForNothing() {
        List<EndpointView> views = List.of(
                new EndpointView("e", List.of(), List.of(), List.of(new Ejection("a", 0, "5 failures")), DrainMode.NO),
                new EndpointView("f", List.of(), List.of(), List.of(), DrainMode.NO));
        assertThat(HealthStatus.ofUpstream(views, false, Set.of(), _ -> HealthStatus.HEALTHY))
                .containsEntry("e", HealthStatus.HEALTHY);
    }

    @Test
    void aDrainedEndpointStaysUsableForWhatItHas() {
        HealthStatus verdict = of(new EndpointView("e", List.of(), List.of(), List.of(), DrainMode.SESSIONS_STAY));
        assertThat(verdict).isEqualTo(new HealthStatus(true, DrainMode.SESSIONS_STAY, List.of(Reason.DRAINED)));
    }

    @Test
    void whetherItsSessionsMoveIsPartOfTheVerdict() {
        HealthStatus verdict = of(new EndpointView("e", List.of(), List.of(), List.of(), DrainMode.SESSIONS_MOVE));
        assertThat(verdict.draining()).isTrue();
        assertThat(verdict.reasons())
                .extracting(reason -> reason.text(member -> member))
                .containsExactly("drained by an operator; sessions move");
    }

    @Test
    void aVerdictTellsWhy() {
        Ejection ejection = new Ejection("b", 1, "5 failures");
        List<ProbeReport> reports = List.of(new ProbeReport("a", ProbeHistory.State.DOWN, "connection refused"));
        assertThat(of(new EndpointView("e", List.of("a", "b", "c"), reports, List.of(ejection), DrainMode.NO))
                        .reasons())
                .extracting(reason -> reason.text(member -> member))
                .containsExactly(
                        "down for a: connection refused",
                        "ejected by b: 5 failures",
                        "not ejected: half of the upstream is already ejected");
    }

    /** Two nodes that know the same come to the same verdicts, reasons included, in whatever order it reached them. */
    @Test
    void theOrderOfObservationsDoesNotMatter() {
        for (long seed = 0; seed < 3_000; seed++) {
            Random random = new Random(seed);
            List<EndpointView> views = new ArrayList<>();
            for (int i = 1 + random.nextInt(6); i > 0; i--) {
                views.add(randomView("endpoint-" + i, random));
            }
            List<EndpointView> shuffled = new ArrayList<>();
            views.forEach(view -> shuffled.add(new EndpointView(
                    view.endpoint(),
                    view.probers(),
                    shuffled(view.reports(), random),
                    shuffled(view.ejections(), random),
                    view.drain())));
            Collections.shuffle(shuffled, random);
            assertThat(HealthStatus.ofUpstream(shuffled, false, Set.of(), _ -> HealthStatus.HEALTHY))
                    .as("seed %s", seed)
                    .isEqualTo(HealthStatus.ofUpstream(views, false, Set.of(), _ -> HealthStatus.HEALTHY));
        }
    }

    private static EndpointView randomView(String name, Random random) {
        List<ProbeReport> reports = new ArrayList<>();
        List<Ejection> ejections = new ArrayList<>();
        for (String node : NODES) {
            List<ProbeHistory.State> states = Arrays.asList(ProbeHistory.State.values());
            if (random.nextInt(4) > 0) {
                reports.add(new ProbeReport(node, states.get(random.nextInt(3)), "reason of " + node));
            }
            if (random.nextInt(4) == 0) {
                ejections.add(new Ejection(node, random.nextInt(3) - 1, "failures"));
            }
        }
        return new EndpointView(
                name,
                HealthView.chooseProbers(name, NODES, Map.of(), 3),
                reports,
                ejections,
                random.nextBoolean() ? DrainMode.SESSIONS_MOVE : DrainMode.NO);
    }

    private static <T> List<T> shuffled(List<T> list, Random random) {
        List<T> copy = new ArrayList<>(list);
        Collections.shuffle(copy, random);
        return copy;
    }

    private static ProbeHistory.State state(char letter) {
        return switch (letter) {
            case 'D' -> ProbeHistory.State.DOWN;
            case 'U' -> ProbeHistory.State.UP;
            default -> ProbeHistory.State.UNKNOWN;
        };
    }

    private static HealthStatus of(EndpointView view) {
        return Objects.requireNonNull(HealthStatus.ofUpstream(List.of(view), false, Set.of(), _ -> HealthStatus.HEALTHY)
                .get(view.endpoint()));
    }

    @ParameterizedTest(name = "{0}, then {1}: {2}")
    @CsvSource({
        "new,     ???, new",
        "new,     D??, new",
        "new,     U??, healthy",
        "new,     DD?, new and down",
        "new,     DDU, new and down",
        "healthy, ???, healthy",
        "healthy, DD?, down",
        "down,    ???, down",
        "down,    D??, down",
        "down,    U??, healthy",
    })
    void itStaysAsItWasUntilAProberReportsItUp(String before, String states, String after) {
        HealthStatus previous = switch (before) {
            case "new" -> HealthStatus.NEW;
            case "down" -> new HealthStatus(false, DrainMode.NO, List.of(new Reason(Reason.Kind.DOWN, "z", "refused")));
            default -> HealthStatus.HEALTHY;
        };
        List<ProbeReport> reports = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            reports.add(new ProbeReport(NODES.get(i), state(states.charAt(i)), "refused"));
        }
        EndpointView view = new EndpointView("e", NODES.subList(0, 3), reports, List.of(), DrainMode.NO);

        HealthStatus status =
                Objects.requireNonNull(HealthStatus.ofUpstream(List.of(view), false, Set.of(), _ -> previous)
                        .get("e"));

        assertThat(status.hasPassed()).isEqualTo(!after.startsWith("new"));
        assertThat(status.usable()).isEqualTo(!after.endsWith("down"));
        assertThat(status.reasons().isEmpty()).isEqualTo(after.equals("healthy"));
    }

    @Test
    void theLastEndpointInUseIsOneOfTheOwnRegion() {
        List<EndpointView> views = List.of("a", "b", "c").stream()
                .map(id -> new EndpointView(
                        id, List.of(), List.of(), List.of(new EndpointView.Ejection("n", 1, "")), DrainMode.NO))
                .toList();

        assertThat(HealthStatus.ofUpstream(views, true, Set.of("b", "c"), _ -> HealthStatus.HEALTHY)
                        .values())
                .extracting(HealthStatus::usable)
                .containsExactly(true, false, false);
    }
}
