package io.weir.node.faults;

import io.weir.node.faults.Event.Forwarded;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Usage;
import io.weir.node.faults.Fault.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The promises about ordinary requests: they are served, stay with their endpoint, and are counted. */
final class TrafficChecks {
    private static final long END = Long.MAX_VALUE;

    /** "The last minute" of learned sessions. */
    private static final long SESSION_STORED_MILLIS = 65_000;

    /** "About" 3 s until usage is on the node's disk, and 9 s until it is on those of two others. */
    private static final long USAGE_WRITTEN_MILLIS = 5_000;

    private static final long USAGE_COPIED_MILLIS = 11_000;

    private final History history;
    private final Timeline timeline;

    TrafficChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
    }

    List<Violation> all() {
        return Stream.of(unserved(), moved(Route.SESSION), moved(Route.COOKIE), usage())
                .flatMap(List::stream)
                .toList();
    }

    private boolean onMajoritySide(Request request) {
        return timeline.onMajoritySide(request.host(), request.at(), request.end());
    }

    private List<Violation> unserved() {
        return history.requests(Route.CALM).stream()
                .filter(request -> request.status() != 200 && onMajoritySide(request))
                .map(request -> Violation.at(
                        request.end(), Promise.SERVED, request.host() + " did not serve a request", request))
                .toList();
    }

    /** A cookie holds on every node, a learned session on the majority's side. */
    private List<Violation> moved(Route route) {
        Map<String, Request> assigned = new HashMap<>();
        List<Violation> found = new ArrayList<>();
        history.requests(route).stream()
                .filter(request -> request.status() == 200 && (route == Route.COOKIE || onMajoritySide(request)))
                .sorted(Comparator.comparingLong(Request::end))
                .forEach(request -> {
                    Request first = assigned.computeIfAbsent(request.key(), key -> request);
                    if (first.end() <= request.at() && !first.detail().equals(request.detail())) {
                        assigned.put(request.key(), request);
                        if (route == Route.COOKIE || !mayBeForgotten(first, request)) {
                            found.add(Violation.at(
                                    request.end(), Promise.SESSIONS, request.key() + " moved", first, request));
                        }
                    }
                });
        return found;
    }

    /** All core nodes were down or still starting, after a crash that came before the session had been stored. */
    private boolean mayBeForgotten(Request first, Request next) {
        long stored = Math.min(next.end(), first.end() + SESSION_STORED_MILLIS);
        return timeline.hadNoCore(first.at(), next.end())
                && timeline.cores(first.at()).stream()
                        .anyMatch(core -> timeline.hit(core, first.at(), stored, Kind::isCrash)
                                || timeline.hit(core, first.at(), next.end(), Kind::losesFiles));
    }

    private List<Violation> usage() {
        Set<Long> forwarded =
                history.all(Forwarded.class).stream().map(Forwarded::id).collect(Collectors.toSet());
        List<Request> requests = history.requests(Route.CALM);
        List<Usage> reports = history.all(Usage.class);
        List<Violation> found = new ArrayList<>();
        for (Host host : Host.ALL) {
            List<Request> own =
                    requests.stream().filter(request -> request.host() == host).toList();
            // Without a response, a node may have counted a request that never reached the backend.
            long max = own.stream()
                    .filter(request ->
                            forwarded.contains(request.id()) || request.status() / 100 != 4 && request.status() != 503)
                    .filter(request -> !request.detail().equals(Clients.REFUSED))
                    .count();
            long min = own.stream()
                    .filter(request -> request.status() == 200 && survives(request))
                    .count();
            for (Usage report : reports) {
                long counted = report.counts().getOrDefault(host, 0L);
                if (counted < min || counted > max) {
                    found.add(Violation.at(
                            report.at(),
                            Promise.USAGE,
                            "%s reports %d requests of %s (expected %d to %d)"
                                    .formatted(report.host(), counted, host, min, max),
                            report));
                }
            }
        }
        return found;
    }

    /** Whether its count was safe before each crash and each loss of a disk that followed. */
    private boolean survives(Request request) {
        Host host = request.host();
        long from = request.at();
        long written = request.end() + USAGE_WRITTEN_MILLIS;
        long copied = request.end() + USAGE_COPIED_MILLIS;
        if (timeline.hit(host, from, END, Kind::losesFiles)) {
            return timeline.onMajoritySide(host, from, copied)
                    && !timeline.sometime(from, copied, state -> !state.full().isEmpty());
        }
        if (timeline.sometime(from, written, state -> state.full().contains(host))) {
            return !timeline.hit(host, from, END, kind -> kind.isCrash() || kind == Kind.STOP);
        }
        boolean frozen =
                timeline.sometime(from, written, state -> state.frozen().contains(host));
        return !timeline.hit(host, from, frozen ? END : written, Kind::isCrash);
    }
}
