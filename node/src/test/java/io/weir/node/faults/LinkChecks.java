package io.weir.node.faults;

import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** What the promises mean in addition while one link is broken. The other checks follow from the sides in the {@link Timeline}. */
final class LinkChecks {
    /** An isolated node serves these too. */
    private static final Set<Route> ALWAYS_SERVED = Set.of(Route.CALM, Route.KEY, Route.COOKIE, Route.FILE);

    private final History history;
    private final Timeline timeline;

    LinkChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
    }

    List<Violation> all() {
        List<Violation> found = new ArrayList<>();
        for (BrokenLink link : timeline.brokenLinks()) {
            Host.ALL.forEach(host -> found.addAll(wrongRemovals(link, host)));
            if (history.timed) {
                unserved(link).forEach(found::add);
            }
        }
        return found;
    }

    /** Without times, any node may be removed once for being slow. */
    private List<Violation> wrongRemovals(BrokenLink link, Host host) {
        if (timeline.sometime(timeline.settledSince(link.begin()), link.end() - 1, state -> !state.runs(host))) {
            return List.of();
        }
        List<Status> removals = new ArrayList<>();
        boolean wasMember = true;
        for (Status status : link.statuses(history).toList()) {
            if (wasMember && status.hasRemoved(host)) {
                removals.add(status);
            }
            wasMember = !status.hasRemoved(host);
        }
        int allowed = !history.timed || link.outside().contains(host) ? 1 : 0;
        return removals.size() <= allowed
                ? List.of()
                : List.of(Violation.at(
                        removals.get(allowed).at(),
                        Promise.REMOVALS,
                        host + (allowed == 0 ? " was removed" : " was removed again"),
                        removals.subList(0, allowed + 1).toArray(Event[]::new)));
    }

    private Stream<Violation> unserved(BrokenLink link) {
        return history.all(Request.class).stream()
                .filter(request -> request.status() != 200 && request.at() >= link.begin())
                .filter(request -> request.route() == Route.QUOTA
                        ? request.status() != 429 && needsOnlyTheMajority(link, request)
                        : ALWAYS_SERVED.contains(request.route())
                                && !(request.route() == Route.KEY && request.judgesKey())
                                && hasNoOtherFault(link, request))
                .map(request -> Violation.at(
                        request.end(),
                        Promise.SERVED,
                        request.host() + " did not serve a request, although only one link was broken",
                        request));
    }

    private boolean needsOnlyTheMajority(BrokenLink link, Request request) {
        return link.isSettled(request.at(), request.end()) && hasNoOtherFault(link, request);
    }

    /** This includes the return of the removed end. */
    private boolean hasNoOtherFault(BrokenLink link, Request request) {
        return timeline.settledSince(request.at()) < link.end()
                && !timeline.sometime(
                        timeline.settledSince(link.begin()),
                        request.end(),
                        state -> !Set.of(link.ends()).containsAll(state.cuts())
                                || !state.full().isEmpty()
                                || !state.runs(request.host())
                                || !state.runsAllCores());
    }
}
