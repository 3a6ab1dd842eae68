package io.weir.node.faults;

import io.weir.node.faults.Event.Forwarded;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The promises about rates, quotas and slots. A request counts as admitted if a backend got it, whatever its client saw. */
final class LimitChecks {
    static final int RATE = 2;
    static final int BURST = 4;
    static final int QUOTA = 20;
    static final int SLOTS = 4;

    /**
     * The slots of a node count for 1.8 s after it has last renewed them, which it does every 0.3 s. So a pause that is too short to be
     * reported can end the slot of a request that is older than this.
     */
    static final long SLOT_LEASE_MILLIS = 1_500;

    /** The node admitted the request at some moment between its sending and its arrival at the backend. */
    private record Admitted(Request request, Forwarded backend) {
        /** A client that gives up frees its slot, although the backend goes on working. */
        long slotEnd(boolean timed) {
            if (!timed) {
                return Math.min(backend.end(), request.at() + SLOT_LEASE_MILLIS);
            }
            return request.status() == 0
                    ? Math.min(backend.end(), request.at() + Clients.TIMEOUT_MILLIS)
                    : backend.end();
        }
    }

    private final History history;
    private final Timeline timeline;
    private final Map<Long, Forwarded> forwarded;
    private final List<Request> onCredit;

    LimitChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
        this.onCredit = history.requests(Route.CREDIT);
        this.forwarded = history.all(Forwarded.class).stream()
                .collect(Collectors.toMap(Forwarded::id, Function.identity(), (first, retry) -> first));
    }

    List<Violation> all() {
        List<Violation> found = new ArrayList<>();
        groups(Route.DENY, admitted -> "").forEach(group -> rate(group).ifPresent(found::add));
        groups(Route.SHARE, this::side).forEach(group -> rate(group).ifPresent(found::add));
        groups(Route.REGIONAL, this::region).forEach(group -> rate(group).ifPresent(found::add));
        groups(Route.QUOTA, admitted -> "").forEach(group -> quota(group).ifPresent(found::add));
        history.all(Event.Count.class).forEach(count -> uncounted(count).ifPresent(found::add));
        groups(Route.SLOTS, this::side).forEach(group -> slots(group).ifPresent(found::add));
        return found;
    }

    /** The majority's side shares one limit. Each other node may admit a share beside it, which is never above the limit. */
    private String side(Admitted admitted) {
        Request request = admitted.request();
        return timeline.onMajoritySide(
                        request.host(), request.at(), admitted.backend().end())
                ? "majority"
                : request.host().toString();
    }

    /** A region shares one limit, also while it is cut off. */
    private String region(Admitted admitted) {
        Host host = admitted.request().host();
        return timeline.hasIntactRegion(
                        host, admitted.request().at(), admitted.backend().end())
                ? host.region()
                : host.toString();
    }

    /** By key and side, each in the order of arrival. */
    private Collection<List<Admitted>> groups(Route route, Function<Admitted, String> side) {
        return history.requests(route).stream()
                .flatMap(request -> Optional.ofNullable(forwarded.get(request.id())).stream()
                        .map(backend -> new Admitted(request, backend)))
                .sorted(Comparator.comparingLong(admitted -> admitted.backend().at()))
                .collect(Collectors.groupingBy(
                        admitted -> admitted.request().key() + " " + side.apply(admitted),
                        TreeMap::new,
                        Collectors.toList()))
                .values();
    }

    /** A core node is separated from the edge nodes of its region while it returns, and so admits its share beside them. */
    private boolean mayBeOnShare(Admitted admitted) {
        Request request = admitted.request();
        Host host = request.host();
        return request.route() == Route.REGIONAL
                && host.isCore()
                && host.neighbours().size() > 1
                && timeline.hasIntactRegion(
                        host, request.at(), admitted.backend().end())
                && timeline.isReturning(host, request.at(), admitted.backend().end());
    }

    /** How many of these requests of one node, in the order of arrival, its share of a regional limit explains. */
    private static double explainedByShare(List<Admitted> ofNode) {
        Request first = ofNode.get(0).request();
        long millis = ofNode.get(ofNode.size() - 1).backend().at() + 1 - first.at();
        return Math.min(ofNode.size(), limit(millis) / first.host().neighbours().size());
    }

    private static double limit(long millis) {
        return BURST + RATE * millis / 1000.0;
    }

    /** The window with the largest excess. Each one that matters begins with a sending and ends with an arrival. */
    private Optional<Violation> rate(List<Admitted> group) {
        Set<Admitted> onShare = group.stream().filter(this::mayBeOnShare).collect(Collectors.toSet());
        Optional<Violation> worst = Optional.empty();
        double worstExcess = 0;
        for (Admitted first : group) {
            long from = first.request().at();
            int count = 0;
            List<Admitted> beside = new ArrayList<>();
            double share = 0;
            for (Admitted last : group) {
                if (last.request().at() < from) {
                    continue;
                }
                if (onShare.contains(last)) {
                    beside.add(last);
                    share = explainedByShare(beside);
                }
                long millis = last.backend().at() + 1 - from;
                double excess = ++count - limit(millis) - share;
                if (excess > worstExcess) {
                    worstExcess = excess;
                    worst = Optional.of(Violation.at(
                            last.backend().at(),
                            Promise.RATES,
                            "%d requests were admitted in %d ms, at %d/s with a burst of %d"
                                    .formatted(count, millis, RATE, BURST),
                            first.request(),
                            last.request()));
                }
            }
        }
        return worst;
    }

    private static Optional<Violation> quota(List<Admitted> group) {
        if (group.size() <= QUOTA) {
            return Optional.empty();
        }
        Admitted excess = group.get(QUOTA);
        return Optional.of(Violation.at(
                excess.backend().at(),
                Promise.QUOTAS,
                "%d requests of %s were admitted, with a quota of %d"
                        .formatted(group.size(), excess.request().key(), QUOTA),
                group.get(QUOTA - 1).request(),
                excess.request()));
    }

    /** A request that is neither counted nor covered by lost credit would be admitted again. */
    Optional<Violation> uncounted(Event.Count count) {
        long admitted = onCredit.stream()
                .filter(request -> request.key().equals(count.key()) && forwarded.containsKey(request.id()))
                .count();
        return admitted <= count.used()
                ? Optional.empty()
                : Optional.of(Violation.at(
                        count.at(),
                        Promise.QUOTAS,
                        admitted + " requests of " + count.key() + " were admitted, and fewer are counted",
                        count));
    }

    private Optional<Violation> slots(List<Admitted> group) {
        List<Admitted> inFlight = new ArrayList<>();
        for (Admitted next : group) {
            inFlight.add(next);
            inFlight.removeIf(
                    one -> one.slotEnd(history.timed) <= next.backend().at());
            if (inFlight.size() > SLOTS) {
                return Optional.of(Violation.at(
                        next.backend().at(),
                        Promise.SLOTS,
                        "the backend had %d requests at once, with a limit of %d".formatted(inFlight.size(), SLOTS),
                        inFlight.stream().map(Admitted::request).toArray(Event[]::new)));
            }
        }
        return Optional.empty();
    }
}
