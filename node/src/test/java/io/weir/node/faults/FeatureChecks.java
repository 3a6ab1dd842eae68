package io.weir.node.faults;

import io.weir.node.faults.Event.Forwarded;
import io.weir.node.faults.Event.Purge;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Switched;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The promises about what a node keeps or finds out by itself: keys of issuers, the health of endpoints, files and cached responses. */
final class FeatureChecks {
    /** Two probes or two looks at a file take 2 s. A node that was just cut off first has to notice that the other probers are gone. */
    static final long FOLLOW_MILLIS = 10_000;

    static final String NO_KEYS = "authentication-unavailable";

    private final History history;
    private final Timeline timeline;

    FeatureChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
    }

    List<Violation> safety() {
        return Stream.concat(lostKeys().stream(), purgedResponses().stream()).toList();
    }

    List<Violation> times() {
        return Stream.concat(outdated(Route.PRIMARY, Promise.FAILOVER), outdated(Route.FILE, Promise.FILES))
                .toList();
    }

    /** All tokens are valid, and have the same key. Only a new process may lack it. */
    private List<Violation> lostKeys() {
        Map<Host, Request> accepted = new EnumMap<>(Host.class);
        List<Violation> found = new ArrayList<>();
        for (Request request : history.requests(Route.JWT)) {
            Host host = request.host();
            Request earlier = accepted.get(host);
            boolean sameProcess = earlier != null && timeline.started(host, request.end()) < earlier.at();
            if (request.status() == 200 && !sameProcess) {
                accepted.put(host, request);
            } else if (earlier != null
                    && sameProcess
                    && earlier.end() <= request.at()
                    && (request.status() == 401 || request.detail().equals(NO_KEYS))) {
                found.add(Violation.at(
                        request.end(), Promise.TOKENS, host + " has lost the keys of the issuer", earlier, request));
            }
        }
        return found;
    }

    private List<Violation> purgedResponses() {
        Map<String, Forwarded> fetches = new HashMap<>();
        history.all(Forwarded.class).forEach(fetch -> fetches.put(OnceChecks.response(fetch.id()), fetch));
        List<Purge> purges =
                history.all(Purge.class).stream().filter(Purge::acknowledged).toList();
        List<Violation> found = new ArrayList<>();
        for (Request request : history.requests(Route.CACHED)) {
            Forwarded fetch = fetches.get(request.detail());
            if (fetch != null) {
                purges.stream()
                        .filter(purge -> fetch.end() < purge.at() && isInEffect(purge, request))
                        .findFirst()
                        .ifPresent(purge -> found.add(Violation.at(
                                request.end(),
                                Promise.PURGES,
                                request.host() + " serves a purged response",
                                fetch,
                                purge,
                                request)));
            }
        }
        return found;
    }

    /** A node that has not confirmed it either catches up, or notices that it has no majority and bypasses its cache. */
    private boolean isInEffect(Purge purge, Request request) {
        return purge.end() <= request.at()
                && (purge.status() == 200
                        || purge.applied().contains(request.host().toString())
                        || timeline.settledSince(request.at()) >= purge.end()
                                && timeline.onMajoritySide(purge.host(), purge.at(), purge.end()));
    }

    /** This holds on every node that has started, with a majority or without. Whether it must serve at all is another promise. */
    private Stream<Violation> outdated(Route route, Promise promise) {
        List<Switched> switches = history.all(Switched.class).stream()
                .filter(event -> event.route() == route)
                .toList();
        return history.requests(route).stream()
                .filter(request -> request.status() == 200 || request.detail().equals(Backends.NO_ENDPOINT))
                .flatMap(request -> switches.stream()
                        .filter(event -> event.at() <= request.end())
                        .reduce((_, later) -> later)
                        .filter(last -> !last.value().equals(request.detail()) && hadTimeToFollow(request, last))
                        .map(last -> Violation.at(
                                request.end(),
                                promise,
                                request.host() + " has not noticed that " + last,
                                last,
                                request))
                        .stream());
    }

    private boolean hadTimeToFollow(Request request, Switched last) {
        long from = request.at() - FOLLOW_MILLIS;
        return last.at() <= from
                && timeline.hasBeenReady(request.host(), from)
                && !timeline.sometime(from, request.end(), state -> !state.runs(request.host()));
    }
}
