package io.weir.node.faults;

import static io.weir.node.faults.Host.C1;
import static io.weir.node.faults.Host.C2;
import static io.weir.node.faults.Host.C3;
import static io.weir.node.faults.Host.E1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.ChangesEnded;
import io.weir.node.faults.Event.Injected;
import io.weir.node.faults.Event.Listening;
import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Ready;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Fault.Kind;
import io.weir.node.faults.ModelCluster.Mistake;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("slow")
class CheckerTest {
    private static final int SEEDS = 18;

    /** A run without times waits for these instead. */
    private static final Set<Promise> TIMED = Set.of(
            Promise.PROGRESS, Promise.SERVED, Promise.AGREEMENT, Promise.STATUS, Promise.FAILOVER, Promise.FILES);

    @ParameterizedTest
    @EnumSource
    void findsASeededMistakeAndNothingElse(Mistake mistake) {
        assertBreaks(mistake, true, mistake.breaks);
    }

    @ParameterizedTest
    @EnumSource
    void findsASeededMistakeOfSafetyWithoutTimes(Mistake mistake) {
        assertBreaks(
                mistake,
                false,
                mistake.breaks.stream()
                        .filter(promise -> !TIMED.contains(promise))
                        .collect(Collectors.toSet()));
    }

    /** A cluster without a mistake is judged with all seeds, and any other until its mistake has shown. */
    private static void assertBreaks(Mistake mistake, boolean timed, Set<Promise> expected) {
        Set<Promise> broken = EnumSet.noneOf(Promise.class);
        for (int seed = 0;
                seed < SEEDS && (seed < 2 || mistake == Mistake.NONE || !broken.containsAll(expected));
                seed++) {
            Checker.check(ModelCluster.history(seed, mistake, timed))
                    .forEach(violation -> broken.add(violation.promise()));
        }
        assertThat(broken).isEqualTo(expected);
    }

    @Test
    void eachPromiseHasAMistake() {
        assertThat(Stream.of(Mistake.values()).flatMap(mistake -> mistake.breaks.stream()))
                .contains(Promise.values());
    }

    @Test
    void aRequestOnCreditMustBeCountedInTheEnd() {
        Event request = new Event.Request(0, 1, 7, C1, Event.Route.CREDIT, "key", 200, "");
        Event forwarded = new Event.Forwarded(0, 1, 7);

        assertThat(broken(request, forwarded, new Event.Count(9_000, "key", 1))).isEmpty();
        assertThat(broken(request, forwarded, new Event.Count(9_000, "key", 0))).containsExactly(Promise.QUOTAS);
    }

    @Test
    void anIdempotencyKeyIsJudgedByTheBackendAndByItsReplays() {
        Event lost = request(1, C1, Route.ONCE, 0, "");
        Event forwarded = new Event.Forwarded(1_000, 1_001, 1);
        Event again = new Event.Forwarded(2_000, 2_001, 2);

        assertThat(broken(lost, forwarded, request(2, C2, Route.ONCE, 200, OnceChecks.response(1))))
                .isEmpty();
        assertThat(broken(lost, forwarded, request(2, C2, Route.ONCE, 0, ""), again))
                .containsExactly(Promise.ONCE);
        assertThat(broken(lost, forwarded, forwarded)).as("a retry").containsExactly(Promise.ONCE);
        assertThat(broken(lost, forwarded, request(2, C2, Route.ONCE, 200, OnceChecks.response(7))))
                .containsExactly(Promise.ONCE);
    }

    @Test
    void aChangeWithoutAResponseMayTakeEffectOrNot() {
        Event added = change(0, C1, Operation.ADD, 201);
        Event unknown = change(1, C1, Operation.DELETE, 0);
        Event killed = fault(1, Kind.KILL.of(C1));
        Event started = fault(2, Kind.START.of(C1));

        assertThat(broken(added, unknown, killed, read(2, C2, 200), read(3, C2, 401)))
                .isEmpty();
        assertThat(broken(added, change(1, C1, Operation.DELETE, 409), killed, read(3, C2, 401)))
                .containsExactly(Promise.CHANGES);
        assertThat(broken(
                        added, unknown, killed, started, new ChangesEnded(2_000), read(40, C1, 200), read(40, C2, 401)))
                .containsExactly(Promise.AGREEMENT);
    }

    @Test
    void aNodeThatIsCutOffMayLackARevocationUntilItHasRecovered() {
        Event cut = fault(1, Fault.isolate(List.of(C1)));
        Event revoked = change(20, C2, Operation.REVOKE, 202);
        Event healed = fault(60, Kind.HEAL.of());

        assertThat(broken(cut, revoked, read(59, C1, 200), healed, read(74, C1, 200)))
                .isEmpty();
        assertThat(broken(cut, revoked, healed, read(76, C1, 200))).containsExactly(Promise.CHANGES);
        assertThat(broken(cut, revoked, read(21, C3, 200))).containsExactly(Promise.CHANGES);
        assertThat(broken(cut, change(20, C2, Operation.REVOKE, 200), read(21, C1, 200)))
                .as("confirmed by all nodes")
                .containsExactly(Promise.CHANGES);
    }

    @Test
    void aNodeThatHasStartedSinceARevocationMayNotLackIt() {
        assertThat(broken(
                        fault(1, Kind.KILL.of(C1)),
                        change(20, C2, Operation.REVOKE, 202),
                        fault(21, Kind.KILL.of(C2, C3)),
                        fault(22, Kind.START.of(C1)),
                        read(30, C1, 200)))
                .containsExactly(Promise.CHANGES);
    }

    @Test
    void onlyReadyNodesOnTheMajoritysSideMustServe() {
        Event killed = fault(1, Kind.KILL.of(C1));
        Event started = fault(2, Kind.START.of(C1));

        assertThat(broken(killed, calm(2, E1))).containsExactly(Promise.SERVED);
        assertThat(broken(killed, started, calm(3, C1))).isEmpty();
        assertThat(broken(killed, started, new Listening(2_400, C1), new Ready(2_500, C1), calm(3, C1)))
                .containsExactly(Promise.SERVED);
        assertThat(broken(fault(1, Kind.KILL.of(C1, C2)), calm(2, C3), calm(2, E1)))
                .isEmpty();
        assertThat(broken(fault(1, Kind.CUT.between(List.of(C1), List.of(C2, E1))), calm(2, C1), calm(2, C3)))
                .as("with several broken links, either side may be chosen")
                .isEmpty();
        Event four = fault(0, Kind.NEW_CORES.of(C1, C2, C3, E1));
        assertThat(broken(four, fault(20, Kind.KILL.of(C1)), calm(21, E1))).containsExactly(Promise.SERVED);
        assertThat(broken(four, fault(20, Kind.KILL.of(C1, C2)), calm(21, E1))).isEmpty();
    }

    @Test
    void aStartCountsFromWhenTheProcessListensAlsoIfItsClockIsSetMeanwhile() {
        History history = history(
                true,
                fault(1, Kind.KILL.of(C1)),
                fault(2, Kind.START.of(C1)),
                fault(3, Kind.STEP_CLOCK.of(C1)),
                new Listening(9_000, C1));
        Timeline timeline = new Timeline(history);

        assertThat(List.of(timeline.recovered(23_000, 23_100), timeline.recovered(25_000, 25_100)))
                .containsExactly(false, true);
    }

    @ParameterizedTest
    @EnumSource(names = {"DAMAGE_FILES", "ERASE_DISK"})
    void aCoreNodeThatHasLostFilesMakesNoMajorityUntilTheOthersCanAdmitIt(Kind loss) {
        Event[] faults = {fault(1, Fault.isolate(List.of(C2))), fault(2, Kind.KILL.of(C3))};
        Event lost = fault(3, loss.of(C3));
        Event[] start = {fault(4, Kind.START.of(C3)), new Listening(5_000, C3)};
        Event healed = fault(50, Kind.HEAL.of());

        assertThat(broken(join(join(faults, start), calm(40, E1)))).containsExactly(Promise.SERVED);
        assertThat(broken(join(join(join(faults, lost), start), calm(40, E1), healed, calm(52, E1))))
                .isEmpty();
        assertThat(broken(join(join(join(faults, lost), start), healed, calm(66, E1))))
                .containsExactly(Promise.SERVED);
    }

    @Test
    void aCrashOfAllCoreNodesMayLoseOnlyTheSessionsOfItsLastMinute() {
        Event started = fault(101, Kind.START.of(Host.CORES));
        Event moved = session(140, "b");

        assertThat(broken(session(50, "a"), fault(100, Kind.KILL.of(Host.CORES)), started, moved))
                .isEmpty();
        assertThat(broken(session(30, "a"), fault(100, Kind.KILL.of(Host.CORES)), started, moved))
                .containsExactly(Promise.SESSIONS);
        assertThat(broken(session(50, "a"), fault(100, Kind.STOP.of(Host.CORES)), started, moved))
                .containsExactly(Promise.SESSIONS);
    }

    @Test
    void aClientThatGivesUpFreesItsSlot() {
        assertThat(broken(oneSlotTooMany(0, 0))).isEmpty();
        assertThat(broken(oneSlotTooMany(0, 200))).as("it got its response").containsExactly(Promise.SLOTS);
        assertThat(broken(oneSlotTooMany(1_000, 0))).as("it was still waiting").containsExactly(Promise.SLOTS);
    }

    @ParameterizedTest
    @CsvSource({"1400, false", "1600, true"})
    void theRequestsOfANodeThatIsCutOffCountUntilItsLeaseEnds(long afterCut, boolean allowed) {
        List<Event> events = new ArrayList<>(List.of(fault(1, Fault.isolate(List.of(E1)))));
        for (int id = 0; id <= LimitChecks.SLOTS + 1; id++) {
            long at = id < LimitChecks.SLOTS ? 900 + id : 1_000 + afterCut + id;
            events.add(new Request(at, 3_000, id, id < LimitChecks.SLOTS ? E1 : C1, Route.SLOTS, "k", 200, ""));
            events.add(new Event.Forwarded(at, 2_900, id));
        }

        assertThat(broken(events.toArray(Event[]::new)).contains(Promise.SLOTS)).isEqualTo(!allowed);
    }

    /** The backend has a request that was sent at that time, and then as many more as there are slots. */
    private static Event[] oneSlotTooMany(long sent, int status) {
        long timeout = Clients.TIMEOUT_MILLIS;
        List<Event> events = new ArrayList<>(List.of(
                new Request(sent, sent + timeout + 30, 0, E1, Route.SLOTS, "k", status, ""),
                new Event.Forwarded(timeout - 300, timeout + 400, 0)));
        for (int id = 1; id <= LimitChecks.SLOTS; id++) {
            events.add(new Request(timeout, timeout + 800, id, E1, Route.SLOTS, "k", 200, ""));
            events.add(new Event.Forwarded(timeout + id, timeout + 700, id));
        }
        return events.toArray(Event[]::new);
    }

    @Test
    void aReportHasTheFirstViolationWithTheFaultsBeforeIt() {
        History history = history(
                true,
                change(0, C1, Operation.ADD, 201),
                fault(1, Kind.KILL.of(C1)),
                read(2, C2, 200),
                read(3, C2, 401),
                read(4, C3, 401),
                fault(5, Kind.START.of(C1)));

        assertThat(Report.of(
                                "seed 7",
                                history,
                                KnownFailures.parse(List.of(), ""),
                                at -> Stream.of("a warning before " + at))
                        .text())
                .startsWith("seed 7 FAILED: it broke changes\n")
                .endsWith("""
                          The first of 2 violations: c2 rejects k
                             0.000 s  add on c1: k (10 ms): 201
                             1.000 s  kill [c1]
                             3.000 s  request 3, /key on c2: k (10 ms): 401

                          The logs until then:
                          a warning before 3010
                        """);
    }

    @Test
    void aKnownFailureFailsTheRunWhenItPasses() {
        KnownFailures known =
                KnownFailures.parse(List.of("# story quotas", "story  changes one-side?", "other rates"), "story");

        assertThat(known.objections(Set.of(Promise.CHANGES))).isEmpty();
        assertThat(known.objections(Set.of(Promise.CHANGES, Promise.ONE_SIDE))).isEmpty();
        assertThat(known.objections(Set.of())).containsExactly("it kept changes, which is listed as a known failure");
        assertThat(known.objections(Set.of(Promise.CHANGES, Promise.RATES))).containsExactly("it broke rates");
        assertThatThrownBy(() -> KnownFailures.parse(List.of("story chnages"), "story"))
                .hasMessageContaining("unknown promise chnages");
    }

    @Test
    void knownFailuresNameRunsThatExist() throws IOException {
        List<String> runs = new ArrayList<>(List.of("short-schedule", Experiment.PROCESSES));
        Stream.of(Scenario.values())
                .forEach(scenario -> runs.addAll(List.of(scenario.toString(), scenario + "-timed")));

        assertThat(Files.readAllLines(KnownFailures.FILE).stream()
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .map(line -> line.split(" ")[0])
                        .filter(run -> !run.matches("schedule-\\d+(-regions)?")))
                .isSubsetOf(runs);
    }

    @ParameterizedTest
    @CsvSource({"true, 16, true", "true, 18, false", "false, 1000, true"})
    void aNodeThatListensAfterTwoSecondsHasToBecomeReady(boolean timed, long second, boolean allowed) {
        History history = history(
                timed,
                fault(-1, Kind.KILL.of(E1)),
                fault(0, Kind.START.of(E1)),
                new Listening(2_000, E1),
                new Event.Status(
                        1000 * second, 1000 * second + 10, E1, 503, false, List.of(), 0, List.of(), List.of()));

        assertThat(Checker.check(history))
                .extracting(Violation::promise)
                .isEqualTo(allowed ? List.of() : List.of(Promise.AGREEMENT));
    }

    @Test
    void withoutTimesAStartCountsFromWhenTheNodeIsReady() {
        History history = history(
                false,
                fault(1, Kind.KILL.of(C1)),
                fault(2, Kind.START.of(C1)),
                new Listening(4_000, C1),
                new Event.Ready(9_000, C1));

        assertThat(new Timeline(history).last(60_000, fault -> fault.kind().isStart()))
                .isEqualTo(9_000);
    }

    @Test
    void aRegionThatIsCutOffServesWhatIsLocalAndTheOthersServeAll() {
        Event cut = fault(10, Fault.isolate(C1.neighbours()));
        Event failed = request(11, E1, Route.CREDIT, 503, "");

        assertThat(brokenInRegions(cut, request(11, E1, Route.LOCAL, 429, ""))).containsExactly(Promise.SERVED);
        assertThat(brokenInRegions(cut, request(11, E1, Route.QUOTA, 503, ""), failed))
                .isEmpty();
        assertThat(brokenInRegions(request(1, E1, Route.CREDIT, 200, ""), cut, failed))
                .containsExactly(Promise.SERVED);
        assertThat(brokenInRegions(cut, request(11, C2, Route.QUOTA, 503, ""))).containsExactly(Promise.SERVED);
        assertThat(brokenInRegions(cut, fault(11, Kind.KILL.of(C3)), request(12, C2, Route.QUOTA, 503, "")))
                .isEmpty();
    }

    @Test
    void aNodeThatStartsInACutServesWhenItIsReadyOrLate() {
        Event cut = fault(10, Fault.isolate(C3.neighbours()));
        Event killed = fault(11, Kind.KILL.of(C3));
        Event started = fault(12, Kind.START.of(C3));
        Event listens = new Event.Listening(14_000, C3);
        Event refused = request(50, C3, Route.LOCAL, 0, "");

        assertThat(brokenInRegions(cut, killed, started, listens, refused)).isEmpty();
        assertThat(brokenInRegions(cut, killed, started, listens, new Event.Ready(45_000, C3), refused))
                .containsExactly(Promise.SERVED);
        assertThat(brokenInRegions(cut, killed, started, listens, request(58, C3, Route.LOCAL, 0, "")))
                .containsExactly(Promise.SERVED);
    }

    @Test
    void anEdgeNodeMayOnlyLackItsCreditWhileItsHomeStartsInACut() {
        Event cut = fault(10, Fault.isolate(C1.neighbours()));
        Event killed = fault(11, Kind.KILL.of(C1));
        Event started = fault(12, Kind.START.of(C1));
        Event listens = new Event.Listening(14_000, C1);
        Event used = request(15, E1, Route.CREDIT, 200, "");
        Event failed = request(20, E1, Route.CREDIT, 503, "");

        assertThat(brokenInRegions(cut, killed, started, listens, used, failed)).isEmpty();
        assertThat(brokenInRegions(killed, started, listens, used, failed)).containsExactly(Promise.SERVED);
        assertThat(brokenInRegions(cut, killed, started, listens, used, new Event.Ready(18_000, C1), failed))
                .containsExactly(Promise.SERVED);
    }

    @Test
    void anEdgeNodeLacksItsCreditAfterAStopOfAllCoreNodesOnlyUntilOneIsReady() {
        Event stopped = fault(10, Kind.STOP.of(Host.CORES));
        Event started = fault(12, Kind.START.of(Host.CORES));
        Event[] listen = Host.CORES.stream()
                .map(core -> new Event.Listening(14_000, core))
                .toArray(Event[]::new);
        Event used = request(15, E1, Route.CREDIT, 200, "");
        Event failed = request(20, E1, Route.CREDIT, 503, "");

        assertThat(brokenInRegions(join(listen, stopped, started, used, failed)))
                .isEmpty();
        assertThat(brokenInRegions(join(listen, stopped, started, used, new Event.Ready(18_000, C2), failed)))
                .containsExactly(Promise.SERVED);
    }

    @Test
    void aCoreNodeAddsItsShareToARegionalLimitOnlyUntilItHasJoined() {
        List<Host> eu = C1.neighbours();

        assertThat(brokenByRegionalBurst(eu, 50, 2, 4, status(46, C1), status(47, C2)))
                .containsExactly(Promise.RATES);
        assertThat(brokenByRegionalBurst(eu, 50, 2, 4, status(46, C1), status(47, C2, C1)))
                .isEmpty();
        assertThat(brokenByRegionalBurst(eu, 50, 2, 4, status(46, C1, E1), status(47, C2)))
                .isEmpty();
    }

    @Test
    void aNodeAddsItsShareToALimitFromACutUntilItHasJoined() {
        Event[] cut = {fault(10, Fault.isolate(List.of(C1))), fault(40, Kind.HEAL.of())};
        Event[] joined = join(cut, status(46, C1), status(47, C2));

        for (Route route : List.of(Route.SHARE, Route.SLOTS)) {
            Promise promise = route == Route.SHARE ? Promise.RATES : Promise.SLOTS;
            assertThat(broken(join(cut, burst(route, 30, 1, 4)))).isEmpty();
            assertThat(broken(join(cut, burst(route, 30, 2, 0))))
                    .as("two shares")
                    .containsExactly(promise);
            assertThat(broken(join(cut, burst(route, 11, 2, 2))))
                    .as("from its lease")
                    .isEmpty();
            assertThat(broken(join(cut, burst(route, 11, 2, 4)))).containsExactly(promise);
            assertThat(broken(join(cut, burst(route, 50, 1, 4)))).isEmpty();
            assertThat(broken(join(joined, burst(route, 50, 1, 4)))).containsExactly(promise);
        }
    }

    @Test
    void aShareIsLargerIfNodesWereRemovedBeforeTheCut() {
        Event[] faults = {fault(1, Kind.KILL.of(C2, C3, Host.E2)), fault(20, Fault.isolate(List.of(C1)))};

        assertThat(broken(join(faults, burst(Route.SHARE, 30, 2, 0)))).isEmpty();
    }

    @Test
    void theRemovedEndOfABrokenLinkAddsNoShare() {
        Event[] removed = {link(10), status(19, C2, C1)};

        assertThat(broken(join(removed, burst(Route.SHARE, 30, 2, 2)))).isEmpty();
        assertThat(broken(join(removed, burst(Route.SHARE, 30, 1, 4)))).containsExactly(Promise.RATES);
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT", "CUT_ONE_WAY"})
    void withOneBrokenLinkEveryNodeServes(Kind kind) {
        Event link = fault(10, kind.between(List.of(C1), List.of(C3)));
        Event removed = status(19, C2, C1);
        Event healed = fault(60, Kind.HEAL.of());

        for (Host host : Host.ALL) {
            for (long second : List.of(11L, 30L, 62L)) {
                assertThat(broken(link, removed, healed, calm(second, host))).containsExactly(Promise.SERVED);
            }
        }
        assertThat(broken(link, removed, fault(20, Kind.KILL.of(C2)), calm(30, C1)))
                .isEmpty();
    }

    @Test
    void fifteenSecondsAfterALinkBreaksAllNodesAcceptChangesAndCountQuotas() {
        Event removed = status(19, C2, C1);

        assertThat(broken(link(10), removed, change(24, C2, Operation.ADD, 503), request(24, C1, Route.QUOTA, 503, "")))
                .isEmpty();
        for (Host host : Host.ALL) {
            assertThat(brokenInRegions(link(10), removed, change(26, host, Operation.REVOKE, 503)))
                    .containsExactly(Promise.PROGRESS);
            assertThat(broken(link(10), removed, request(26, host, Route.QUOTA, 503, "")))
                    .containsExactly(Promise.SERVED);
        }
    }

    @Test
    void theRemovedEndGetsChangesAndMovesNoSession() {
        Event[] removed = {link(10), status(19, C2, C1)};
        Event revoked = new Change(30_000, 30_010, C2, Operation.REVOKE, "k", 202, 0, "", List.of("c1"), List.of());

        assertThat(broken(join(removed, revoked, read(44, C1, 200)))).isEmpty();
        assertThat(broken(join(removed, revoked, read(46, C1, 200)))).containsExactly(Promise.CHANGES);
        assertThat(broken(join(removed, request(12, C1, Route.SESSION, 200, "a"), session(40, "b"))))
                .containsExactly(Promise.SESSIONS);
    }

    @Test
    void aNodeThatAResponseNamesAsAppliedHasTheChange() {
        Event lifted =
                new Change(30_000, 30_010, C2, Operation.LIFT, "k", 202, 0, "", List.of("e1"), List.of("c1", "c2"));

        assertThat(unsafe(link(10), lifted, read(31, E1, 401))).isEmpty();
        assertThat(unsafe(link(10), lifted, read(31, C1, 401))).containsExactly(Promise.CHANGES);
    }

    @Test
    void aBrokenLinkRemovesOnlyOneOfItsEndsAndOnlyOnce() {
        Event[] removed = {link(10), status(19, C2, C1)};

        assertThat(broken(join(removed, status(22, C2, C1), status(25, C2)))).isEmpty();
        assertThat(unsafe(join(removed, status(22, C2), status(25, C2, C1)))).containsExactly(Promise.REMOVALS);
        assertThat(broken(join(removed, status(22, C2, C1, C3)))).containsExactly(Promise.REMOVALS);
        assertThat(broken(join(removed, status(22, C2, C1, E1)))).containsExactly(Promise.REMOVALS);
    }

    @Test
    void onlyANewProcessMayLackTheKeysOfAnIssuer() {
        Event accepted = request(1, C1, Route.JWT, 200, "");
        Event rejected = request(9, C1, Route.JWT, 503, FeatureChecks.NO_KEYS);

        assertThat(unsafe(accepted, fault(2, Fault.isolate(List.of(C1))), rejected))
                .containsExactly(Promise.TOKENS);
        assertThat(unsafe(accepted, fault(2, Kind.KILL.of(C1)), fault(3, Kind.START.of(C1)), rejected))
                .isEmpty();
    }

    @Test
    void aNodeThatRunsHasTenSecondsToFollowAFailover() {
        Event[] failover = {fault(1, Fault.isolate(List.of(C1))), new Event.Switched(5_000, Route.PRIMARY, "b")};
        Event late = request(15, C1, Route.PRIMARY, 200, "a");

        assertThat(broken(join(failover, request(14, C1, Route.PRIMARY, 200, "a"))))
                .isEmpty();
        assertThat(broken(join(failover, late))).containsExactly(Promise.FAILOVER);
        assertThat(broken(join(failover, request(15, C1, Route.PRIMARY, 503, Backends.NO_ENDPOINT))))
                .containsExactly(Promise.FAILOVER);
        assertThat(broken(join(failover, new Event.Paused(6_000, 9_000, C1), late)))
                .isEmpty();
    }

    @Test
    void aPurgeHoldsAtOnceOnTheNodesThatHaveConfirmedIt() {
        Event[] purged = {new Event.Forwarded(0, 1, 7), new Event.Purge(5_000, 5_010, C2, 202, List.of("c2", "c3"))};
        String old = OnceChecks.response(7);

        assertThat(broken(join(purged, request(6, C1, Route.CACHED, 200, old)))).isEmpty();
        assertThat(broken(join(purged, request(6, C3, Route.CACHED, 200, old)))).containsExactly(Promise.PURGES);
        assertThat(broken(join(purged, request(21, C1, Route.CACHED, 200, old))))
                .containsExactly(Promise.PURGES);
    }

    @Test
    void onlyACoreNodeThatReturnsMayAddItsShareToARegionalLimit() {
        List<Host> eu = C1.neighbours();

        assertThat(brokenByRegionalBurst(eu, 42, 2, 4)).isEmpty();
        assertThat(brokenByRegionalBurst(eu, 42, 3, 4)).containsExactly(Promise.RATES);
        assertThat(brokenByRegionalBurst(eu, 42, 1, 5)).containsExactly(Promise.RATES);
        assertThat(brokenByRegionalBurst(eu, 30, 1, 4)).containsExactly(Promise.RATES);
        assertThat(brokenByRegionalBurst(eu, 66, 1, 4)).containsExactly(Promise.RATES);
        assertThat(brokenByRegionalBurst(C2.neighbours(), 42, 1, 4)).containsExactly(Promise.RATES);
    }

    /** A region is cut off from 10 s to 40 s, and the two nodes of {@code eu} admit requests at once. */
    private static Set<Promise> brokenByRegionalBurst(
            List<Host> cutOff, long second, int onCore, int onEdge, Event... more) {
        Event[] events = join(more, fault(10, Fault.isolate(cutOff)), fault(40, Kind.HEAL.of()));
        return brokenInRegions(join(events, burst(Route.REGIONAL, second, onCore, onEdge)));
    }

    /** The backend has these requests of {@code c1} and {@code e1} at once. */
    private static Event[] burst(Route route, long second, int onCore, int onEdge) {
        List<Event> events = new ArrayList<>();
        long at = 1000 * second;
        for (int id = 0; id < onCore + onEdge; id++) {
            events.add(new Request(at, at + 10, id, id < onCore ? C1 : E1, route, "k", 200, "a"));
            events.add(new Event.Forwarded(at + 5, at + 6, id));
        }
        return events.toArray(Event[]::new);
    }

    @Test
    void aCutMovesNoSeatAndCountsNothingTwice() {
        assertThat(brokenInRegions(fault(1, Kind.NEW_CORES.of(E1, C2, C3)))).isEmpty();
        assertThat(brokenInRegions(fault(1, Kind.NEW_CORES.of(C1, C2, E1)))).containsExactly(Promise.AGREEMENT);
        assertThat(brokenInRegions(request(1, E1, Route.CREDIT, 200, ""), new Event.Count(9_000, "k", 2)))
                .containsExactly(Promise.QUOTAS);
    }

    @Test
    void aNodeThatStartsAloneMayOnlyLackWhatItsRegionHasMissed() {
        Event cut = fault(10, Fault.isolate(C1.neighbours()));
        Event killed = fault(30, Kind.KILL.of(C1));
        Event started = fault(31, Kind.START.of(C1));

        assertThat(brokenInRegions(cut, change(20, C2, Operation.REVOKE, 202), killed, started, read(70, C1, 200)))
                .isEmpty();
        assertThat(brokenInRegions(change(5, C2, Operation.REVOKE, 200), cut, killed, started, read(70, C1, 200)))
                .containsExactly(Promise.CHANGES);
    }

    @Test
    void withoutTimesANodeMayLackAChangeUntilTheRunHasSeenAgreement() {
        Event cut = fault(1, Fault.isolate(List.of(C1)));
        Event revoked = change(20, C2, Operation.REVOKE, 202);
        Event healed = fault(60, Kind.HEAL.of());

        assertThat(unsafe(cut, revoked, healed, read(500, C1, 200))).isEmpty();
        assertThat(unsafe(cut, revoked, healed, agreed(61), read(62, C1, 200))).containsExactly(Promise.CHANGES);
        assertThat(unsafe(cut, revoked, read(21, C3, 200)))
                .as("it was never away")
                .containsExactly(Promise.CHANGES);
    }

    @Test
    void withoutTimesANodeThatIsListedAsMissingHasUntilTheNextAgreement() {
        Event added = new Change(1_000, 2_000, C1, Operation.ADD, "k", 201, 0, "", List.of("e1"), List.of());

        assertThat(unsafe(agreed(0), added, read(500, E1, 401))).isEmpty();
        assertThat(unsafe(added, agreed(3), read(4, E1, 401))).containsExactly(Promise.CHANGES);
    }

    @Test
    void aReportedPauseCountsAsAFreezeOfThatNode() {
        Event paused = new Event.Paused(1_000, 4_000, E1);
        Event first = session(0, "a");

        assertThat(broken(paused, calm(5, E1))).isEmpty();
        assertThat(broken(paused, calm(5, C1))).containsExactly(Promise.SERVED);
        assertThat(broken(paused, calm(20, E1))).containsExactly(Promise.SERVED);
        assertThat(unsafe(first, paused, session(500, "b"))).isEmpty();
        assertThat(unsafe(first, paused, agreed(5), session(6, "b"))).containsExactly(Promise.SESSIONS);
    }

    @Test
    void theEndOfAPauseEndsNoOtherFreeze() {
        Timeline timeline = new Timeline(history(
                false,
                fault(1, Kind.FREEZE.of(C1)),
                new Event.Paused(500, 2_000, C1),
                fault(5, Kind.THAW.of(C1)),
                new Event.Paused(7_000, 9_000, C1),
                new Event.Paused(7_500, 8_000, C1)));

        assertThat(LongStream.of(0, 700, 3_000, 6_000, 8_500, 9_000).mapToObj(at -> timeline.allConnected(at, at)))
                .containsExactly(true, false, false, true, false, true);
    }

    @Test
    void withoutTimesANodeThatTheMajorityMissesCountsAsPaused() {
        Event missed = new Event.Status(
                5_000, 5_010, C1, 200, true, List.of(), 0, List.of("c1", "c2", "c3", "e2"), List.of("e1 unreachable"));
        Event first = request(1, C2, Route.SESSION, 200, "a");

        assertThat(unsafe(first, missed, session(6, "b"))).isEmpty();
        assertThat(unsafe(first, fault(2, Fault.isolate(List.of(C1))), missed, session(6, "b")))
                .as("a node that is cut off misses all others")
                .containsExactly(Promise.SESSIONS);
    }

    @Test
    void withoutTimesAnEdgeNodeMayBeTooSlowToReplaceItsHome() {
        Event first = request(1, C3, Route.SESSION, 200, "a");
        Event frozen = fault(2, Kind.FREEZE.of(C1));
        Event isolated = new Event.Isolated(1_500, 5_800, E1);

        assertThat(unsafe(first, frozen, isolated, session(6, "b"))).isEmpty();
        assertThat(unsafe(first, frozen, session(6, "b"))).containsExactly(Promise.SESSIONS);
        assertThat(broken(first, frozen, isolated, session(6, "b"))).containsExactly(Promise.SESSIONS);
    }

    @Test
    void aNodesOwnReportOfIsolationDoesNotExcuseIt() {
        Event first = request(1, C3, Route.SESSION, 200, "a");

        assertThat(unsafe(first, new Event.Isolated(1_500, 5_800, E1), session(6, "b")))
                .containsExactly(Promise.SESSIONS);
        assertThat(unsafe(
                        first,
                        fault(2, Kind.FREEZE.of(C1)),
                        new Event.Isolated(1_500, 5_800, C2),
                        request(6, C2, Route.SESSION, 200, "b")))
                .containsExactly(Promise.SESSIONS);
    }

    @Test
    void withoutTimesASlowChoiceExplainsOneMoveOfASession() {
        Event slow = new Request(0, 2_000, 0, E1, Route.SESSION, "k", 200, "a");
        Event lessSlow = new Request(0, 500, 0, E1, Route.SESSION, "k", 200, "a");

        assertThat(unsafe(slow, session(3, "b"))).isEmpty();
        assertThat(unsafe(slow, session(3, "b"), session(4, "a"))).containsExactly(Promise.SESSIONS);
        assertThat(unsafe(lessSlow, session(3, "b"))).containsExactly(Promise.SESSIONS);
        assertThat(unsafe(lessSlow, session(0, "b"), session(3, "a")))
                .as("simultaneous")
                .isEmpty();
        assertThat(broken(slow, session(3, "b"))).containsExactly(Promise.SESSIONS);
    }

    @Test
    void withoutTimesASlotIsJudgedUnlessItsNodeMayHaveBeenPaused() {
        Event[] old = oneSlotTooMany(Clients.TIMEOUT_MILLIS - 1_600, 200);
        Event response = new Request(0, Clients.TIMEOUT_MILLIS - 800, 9, E1, Route.LOCAL, "k", 200, "");

        assertThat(unsafe(oneSlotTooMany(Clients.TIMEOUT_MILLIS - 1_400, 200))).containsExactly(Promise.SLOTS);
        assertThat(unsafe(old)).isEmpty();
        assertThat(unsafe(join(old, response))).containsExactly(Promise.SLOTS);
    }

    @Test
    void withoutTimesACrashMayOnlyLoseUsageThatNoCompleteReportHad() {
        Event served = request(1, E1, Route.CALM, 200, "");
        Event killed = fault(100, Kind.KILL.of(E1));
        Event none = usage(200, 0, List.of());

        assertThat(unsafe(served, killed, none)).isEmpty();
        assertThat(unsafe(served, usage(2, 0, List.of("e1")), killed, none)).isEmpty();
        assertThat(unsafe(served, usage(2, 1, List.of()), killed, none)).containsExactly(Promise.USAGE);
        assertThat(unsafe(served, none)).containsExactly(Promise.USAGE);
        assertThat(unsafe(served, usage(2, 2, List.of("c2")))).containsExactly(Promise.USAGE);
    }

    @ParameterizedTest
    @EnumSource
    void aWaitInVainBreaksItsPromise(Promise promise) {
        assertThat(unsafe(new Event.Stalled(0, promise, "a wait"))).containsExactly(promise);
    }

    private static Set<Promise> unsafe(Event... events) {
        return Checker.check(history(false, events)).stream()
                .map(Violation::promise)
                .collect(Collectors.toSet());
    }

    private static Event[] join(Event[] events, Event... more) {
        return Stream.concat(Stream.of(events), Stream.of(more)).toArray(Event[]::new);
    }

    private static Event link(long second) {
        return fault(second, Kind.CUT.between(List.of(C1), List.of(C3)));
    }

    private static Event status(long second, Host host, Host... removed) {
        List<String> members =
                Fault.rest(List.of(removed)).stream().map(Host::toString).toList();
        return new Event.Status(
                1000 * second, 1000 * second + 10, host, 200, true, List.of(), 0, members, List.of("a fault"));
    }

    private static Event agreed(long second) {
        return new Event.Agreed(1000 * second, 1000 * second + 10);
    }

    private static Event usage(long second, long ofE1, List<String> missing) {
        return new Event.Usage(1000 * second, 1000 * second + 10, C1, 200, Map.of(E1, ofE1), missing);
    }

    private static Set<Promise> brokenInRegions(Event... events) {
        History history = new History(true, true);
        Stream.of(events).forEach(history::add);
        return Checker.check(history).stream().map(Violation::promise).collect(Collectors.toSet());
    }

    private static Set<Promise> broken(Event... events) {
        return Checker.check(history(true, events)).stream()
                .map(Violation::promise)
                .collect(Collectors.toSet());
    }

    private static History history(boolean timed, Event... events) {
        History history = new History(timed);
        Stream.of(events).forEach(history::add);
        return history;
    }

    private static Event fault(long second, Fault fault) {
        return new Injected(1000 * second, fault);
    }

    private static Event change(long second, Host host, Operation operation, int status) {
        return new Change(1000 * second, 1000 * second + 10, host, operation, "k", status, 0, "", List.of(), List.of());
    }

    private static Event read(long second, Host host, int status) {
        return request(second, host, Route.KEY, status, "");
    }

    private static Event calm(long second, Host host) {
        return request(second, host, Route.CALM, 503, "");
    }

    private static Event session(long second, String backend) {
        return request(second, E1, Route.SESSION, 200, backend);
    }

    private static Event request(long second, Host host, Route route, int status, String detail) {
        return new Request(1000 * second, 1000 * second + 10, second, host, route, "k", status, detail);
    }
}
