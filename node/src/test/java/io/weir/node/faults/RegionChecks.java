package io.weir.node.faults;

import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Fault.Kind;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What the promises mean in addition for a cluster with regions. */
final class RegionChecks {
    /** These reject requests with 503 by their configuration, or during a failover. */
    private static final Set<Route> MAY_FAIL = Set.of(Route.DENY, Route.SLOTS, Route.PRIMARY);

    private final History history;
    private final Timeline timeline;
    private final List<Request> onCredit;

    RegionChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
        onCredit = history.requests(Route.CREDIT);
    }

    List<Violation> safety() {
        return Stream.concat(
                        history.all(Event.Count.class).stream().flatMap(count -> countedTwice(count).stream()),
                        movedSeats())
                .toList();
    }

    List<Violation> times() {
        return history.all(Request.class).stream()
                .filter(request -> isFailure(request) && (needsOnlyItsRegion(request) || isBesideALostRegion(request)))
                .map(request -> Violation.at(
                        request.end(),
                        Promise.SERVED,
                        "the region " + request.host().region() + " did not serve a request",
                        request))
                .toList();
    }

    private static boolean isFailure(Request request) {
        boolean belowLimits = request.route() == Route.LOCAL || request.route() == Route.CREDIT;
        return belowLimits ? request.status() != 200 : request.status() == 0 || request.status() >= 500;
    }

    /** Also while the link breaks or returns. */
    private boolean needsOnlyItsRegion(Request request) {
        boolean local = switch (request.route()) {
            case KEY, LOCAL, REGIONAL, COOKIE -> true;
            case CREDIT -> hasCredit(request);
            default -> false;
        };
        return local
                && timeline.hasIntactRegion(request.host(), request.at(), request.end())
                && !timeline.isStarting(request.host(), request.at());
    }

    /**
     * It has used the quota since the last start in its region. An edge node reads the counts from a core node, so it lacks them while
     * no core node is ready, and while its home starts in a cut.
     */
    private boolean hasCredit(Request request) {
        if (timeline.hadNoCore(request.at(), request.end())
                || request.host().neighbours().stream()
                        .anyMatch(host -> host.isCore()
                                && timeline.isStarting(host, request.at())
                                && timeline.sometime(
                                        timeline.started(host, request.at()),
                                        request.end(),
                                        state -> !state.cuts().isEmpty()))) {
            return false;
        }
        long started = request.host().neighbours().stream()
                .mapToLong(host -> timeline.started(host, request.at()))
                .max()
                .orElseThrow();
        return onCredit.stream()
                .anyMatch(earlier -> earlier.host() == request.host()
                        && earlier.status() == 200
                        && earlier.at() > started
                        && earlier.end() < request.at());
    }

    /** One other region was cut off, and all faults of the last recovery time were in it. */
    private boolean isBesideALostRegion(Request request) {
        long from = request.at() - timeline.recoveryMillis;
        return !MAY_FAIL.contains(request.route())
                && !request.detail().equals("idempotency-result-unknown") // its first request was in that region
                && !request.detail().equals(FeatureChecks.NO_KEYS) // it may have started while the key server failed
                && timeline.sometime(from, request.end(), state -> !state.cuts().isEmpty())
                && Host.CORES.stream()
                        .map(Host::neighbours)
                        .filter(lost -> !lost.contains(request.host()))
                        .anyMatch(lost -> !timeline.sometime(from, request.end(), state -> !isConfinedTo(lost, state)));
    }

    private static boolean isConfinedTo(List<Host> region, Timeline.State state) {
        return state.cutsOnlyARegion()
                && state.cuts().stream().noneMatch(link -> Collections.disjoint(link, region))
                && state.after(Kind.HEAL.of()).after(Kind.START.of(region)).isWhole();
    }

    /** Only a process that ends leaves credit that counts as used. */
    Optional<Violation> countedTwice(Event.Count count) {
        boolean ended = timeline.faults().stream()
                .map(event -> event.fault().kind())
                .anyMatch(kind -> kind.isCrash() || kind == Kind.STOP);
        long requests = onCredit.stream()
                .filter(request -> request.key().equals(count.key()))
                .count();
        return ended || count.used() <= requests
                ? Optional.empty()
                : Optional.of(Violation.at(
                        count.at(), Promise.QUOTAS, count.key() + " has more counts than requests", count));
    }

    /** A stop in order can reduce the voters, and one that has lost its files is removed before it returns. */
    private Stream<Violation> movedSeats() {
        return timeline.faults().stream()
                .takeWhile(event -> event.fault().kind() != Kind.STOP
                        && !event.fault().kind().losesFiles())
                .filter(event -> event.fault().kind() == Kind.NEW_CORES
                        && !coversAll(event.fault().hosts()))
                .map(event -> Violation.at(event.at(), Promise.AGREEMENT, "a region has lost its seat", event));
    }

    static boolean coversAll(List<Host> voters) {
        return Host.CORES.stream().noneMatch(core -> Collections.disjoint(core.neighbours(), voters));
    }
}
