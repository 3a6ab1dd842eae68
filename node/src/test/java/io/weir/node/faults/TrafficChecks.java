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

    /** After this wait for the cluster's choice of an endpoint, a node chooses alone. */
    private static final long CHOICE_MILLIS = 2_000;

    /** Simultaneous first requests of a session can get different endpoints if the choice takes longer. */
    private static final long SIMULTANEOUS_CHOICE_MILLIS = 400;

    /** "About" 3 s until usage is on the node's disk, and 9 s until it is on those of two others. */
    private static final long USAGE_WRITTEN_MILLIS = 5_000;

    private static final long USAGE_COPIED_MILLIS = 11_000;

    private final History history;
    private final Timeline timeline;

    TrafficChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
    }

    List<Violation> safety() {
        return Stream.of(moved(Route.SESSION), moved(Route.COOKIE), usage())
                .flatMap(List::stream)
                .toList();
    }

    private boolean onMajoritySide(Request request) {
        return timeline.onMajoritySide(request.host(), request.at(), request.end());
    }

    List<Violation> times() {
        return history.requests(Route.CALM).stream()
                .filter(request -> request.status() != 200 && onMajoritySide(request))
                .map(request -> Violation.at(
                        request.end(), Promise.SERVED, request.host() + " did not serve a request", request))
                .toList();
    }

    /** A cookie holds on every node, a learned session on the majority's side. */
    private List<Violation> moved(Route route) {
        Map<String, Request> assigned = new HashMap<>();
        Map<String, Long> lastMoves = new HashMap<>();
        List<Violation> found = new ArrayList<>();
        history.requests(route).stream()
                .filter(request -> request.status() == 200 && (route == Route.COOKIE || onMajoritySide(request)))
                .sorted(Comparator.comparingLong(Request::end))
                .forEach(request -> {
                    Request first = assigned.computeIfAbsent(request.key(), _ -> request);
                    if (first.end() <= request.at() && !first.detail().equals(request.detail())) {
                        assigned.put(request.key(), request);
                        long lastMove = lastMoves.getOrDefault(request.key(), Long.MIN_VALUE);
                        lastMoves.put(request.key(), request.at());
                        if (route == Route.COOKIE
                                || !(mayBeForgotten(first, request) || mayBeChosenAlone(first, request, lastMove))) {
                            found.add(Violation.at(
                                    request.end(), Promise.SESSIONS, request.key() + " moved", first, request));
                        }
                    }
                });
        return found;
    }

    /** Without times, a slow choice of the cluster explains one move. In a timed run, the choice must not be slow. */
    private boolean mayBeChosenAlone(Request first, Request next, long lastMove) {
        if (history.timed) {
            return false;
        }
        List<Request> early = history.requests(Route.SESSION).stream()
                .filter(request -> request.key().equals(first.key()))
                .filter(request -> request.at() <= first.end() && request.end() >= lastMove)
                .toList();
        long longest = early.stream()
                .mapToLong(request -> request.end() - request.at())
                .max()
                .orElse(0);
        return Math.max(longest, next.end() - next.at()) >= CHOICE_MILLIS
                || early.size() > 1 && longest >= SIMULTANEOUS_CHOICE_MILLIS;
    }

    /** All core nodes were down or still starting, after a crash that came before the session had been stored. */
    private boolean mayBeForgotten(Request first, Request next) {
        long stored = history.timed ? Math.min(next.end(), first.end() + SESSION_STORED_MILLIS) : next.end();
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
            List<Request> possible = own.stream()
                    .filter(request ->
                            forwarded.contains(request.id()) || request.status() / 100 != 4 && request.status() != 503)
                    .filter(request -> !request.detail().equals(Clients.REFUSED))
                    .toList();
            List<Request> certain = own.stream()
                    .filter(request -> request.status() == 200
                            && (history.timed ? survives(request) : isStoredInTime(request, reports)))
                    .toList();
            for (Usage report : reports) {
                long max = possible.stream()
                        .filter(request -> request.at() <= report.end())
                        .count();
                long min = certain.stream()
                        .filter(request -> history.timed || report.isComplete() && request.end() <= report.at())
                        .count();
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

    /** Without times, only a complete report shows that a count is on the disks. */
    private boolean isStoredInTime(Request request, List<Usage> reports) {
        Host host = request.host();
        long stored = reports.stream()
                .filter(report -> report.isComplete() && report.at() >= request.end())
                .filter(report -> !timeline.sometime(
                        request.at(), report.end(), state -> !state.full().isEmpty()))
                .mapToLong(Usage::end)
                .min()
                .orElse(END);
        boolean wasFull =
                timeline.sometime(request.at(), stored, state -> state.full().contains(host));
        return !timeline.hit(
                host,
                request.at(),
                stored,
                kind -> kind.isCrash() || kind.losesFiles() || wasFull && kind == Kind.STOP);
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
