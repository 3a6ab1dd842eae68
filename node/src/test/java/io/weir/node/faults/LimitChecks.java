package io.weir.node.faults;

import io.weir.node.faults.Event.Forwarded;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The promises about rates, quotas and slots. A request counts as admitted if a backend got it, whatever its client saw. */
final class LimitChecks {
    static final int RATE = 2;
    static final int BURST = 4;
    static final int QUOTA = 20;
    static final int SLOTS = 4;

    private static final double ROUNDING = 1e-9;

    /**
     * The slots of a node count for 1.8 s after it has last renewed them, which it does every 0.3 s. So a pause of this length, which is
     * too short to be reported, can end them.
     */
    static final long SLOT_LEASE_MILLIS = 1_500;

    /** After a cut, a coordinator on the smaller side renews leases for up to 0.75 s more. */
    private static final long LAST_LEASE_MILLIS = 2_700;

    /** The node admitted the request at some moment between its sending and its arrival at the backend. */
    private record Admitted(Request request, Forwarded backend) {
        Host host() {
            return request.host();
        }

        boolean during(Period period) {
            return period.test(request.host(), request.at(), backend.end());
        }
    }

    private interface Period {
        boolean test(Host host, long from, long to);
    }

    /** The requests of one node that its share may have admitted, in the order of their arrival. */
    private record OnShare(int count, long from, long to, int parts) {
        OnShare plus(OnShare next) {
            return new OnShare(count + next.count, Math.min(from, next.from), next.to, Math.min(parts, next.parts));
        }

        double explained() {
            return Math.min(count, limit(to - from) / parts);
        }
    }

    private final History history;
    private final Timeline timeline;
    private final Map<Long, Forwarded> forwarded;
    private final List<Request> onCredit;
    private final Shares shares;
    /** When each node has responded to a client. */
    private final Map<Host, TreeSet<Long>> responses;

    LimitChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
        this.shares = new Shares(history, timeline);
        this.responses = history.all(Request.class).stream()
                .filter(request -> request.status() != 0)
                .collect(Collectors.groupingBy(
                        Request::host, Collectors.mapping(Request::end, Collectors.toCollection(TreeSet::new))));
        this.onCredit = history.requests(Route.CREDIT);
        this.forwarded = history.all(Forwarded.class).stream()
                .collect(Collectors.toMap(Forwarded::id, Function.identity(), (first, _) -> first));
    }

    List<Violation> all() {
        List<Violation> found = new ArrayList<>();
        groups(Route.DENY, _ -> "").forEach(group -> rate(group, 1).ifPresent(found::add));
        groups(Route.SHARE, _ -> "").forEach(group -> rate(group, 1).ifPresent(found::add));
        isolated(Route.SHARE)
                .forEach(group -> rate(group, rateParts(Host.ALL.size())).ifPresent(found::add));
        groups(Route.REGIONAL, this::region).forEach(group -> rate(group, 1).ifPresent(found::add));
        groups(Route.QUOTA, _ -> "").forEach(group -> quota(group).ifPresent(found::add));
        history.all(Event.Count.class).forEach(count -> uncounted(count).ifPresent(found::add));
        groups(Route.SLOTS, this::slotsOf)
                .forEach(group -> slots(group, SLOTS, this::slotShare).ifPresent(found::add));
        isolated(Route.SLOTS)
                .forEach(group ->
                        slots(group, slotShare(Host.ALL.size()), _ -> 0).ifPresent(found::add));
        return found;
    }

    /** For each node, what it has admitted while it had only its share. */
    private Stream<List<Admitted>> isolated(Route route) {
        return groups(route, admitted -> admitted.host().toString()).stream()
                .map(group -> group.stream()
                        .filter(admitted -> admitted.during(shares::hasOnlyItsShare))
                        .toList());
    }

    /** The slots of a node that is paused or has ended stop counting for the others. */
    private String slotsOf(Admitted admitted) {
        return admitted.during((host, from, to) -> timeline.sometime(from, to, state -> !state.runs(host)))
                ? admitted.host().toString()
                : "all";
    }

    /** A share has at least one token, so a burst below {@code N} is divided among fewer nodes. */
    private static int rateParts(int members) {
        return Math.min(members, BURST);
    }

    private static int slotShare(int members) {
        return Math.max(1, SLOTS / members);
    }

    /** The slots that its node may use on top of the limit. */
    private int slotShare(Admitted admitted) {
        boolean runs = slotsOf(admitted).equals("all");
        return runs && admitted.during(shares::mayAddShare)
                ? slotShare(shares.members(admitted.host(), admitted.backend().end()))
                : 0;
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

    /** Empty unless its node may have admitted it on top of the limit. */
    private Optional<OnShare> onShare(Admitted admitted) {
        Host host = admitted.host();
        Route route = admitted.request().route();
        long from = admitted.request().at();
        long to = admitted.backend().at() + 1;
        if (route == Route.SHARE && admitted.during(shares::mayAddShare)) {
            return Optional.of(new OnShare(1, from, to, rateParts(shares.members(host, to))));
        }
        return route == Route.REGIONAL && admitted.during(this::isApartFromItsRegion)
                ? Optional.of(new OnShare(1, from, to, host.neighbours().size()))
                : Optional.empty();
    }

    /** A core node that returns is separated from the edge nodes of its region until it has joined. */
    private boolean isApartFromItsRegion(Host host, long from, long to) {
        return host.isCore()
                && host.neighbours().size() > 1
                && timeline.hasIntactRegion(host, from, to)
                && timeline.isReturning(host, from, to)
                && !shares.hasJoined(host, from, to);
    }

    private static double limit(long millis) {
        return BURST + RATE * millis / 1000.0;
    }

    /**
     * The window with the largest excess. Each one that matters begins with a sending and ends with an arrival.
     *
     * @param parts 1 for the whole limit, with the shares that may come on top of it. Otherwise the group is judged as one share
     */
    private Optional<Violation> rate(List<Admitted> group, int parts) {
        List<Optional<OnShare>> onShare = group.stream()
                .map(admitted -> parts == 1 ? onShare(admitted) : Optional.<OnShare>empty())
                .toList();
        Optional<Violation> worst = Optional.empty();
        double worstExcess = 0;
        for (Admitted first : group) {
            long from = first.request().at();
            int count = 0;
            Map<Host, OnShare> beside = new EnumMap<>(Host.class);
            double explained = 0;
            for (int i = 0; i < group.size(); i++) {
                Admitted last = group.get(i);
                if (last.request().at() < from) {
                    continue;
                }
                if (onShare.get(i).isPresent()) {
                    beside.merge(last.host(), onShare.get(i).orElseThrow(), OnShare::plus);
                    explained = beside.values().stream()
                            .mapToDouble(OnShare::explained)
                            .sum();
                }
                long millis = last.backend().at() + 1 - from;
                double excess = ++count - limit(millis) / parts - explained;
                if (excess > worstExcess + ROUNDING) {
                    worstExcess = excess;
                    String allowed = parts > 1
                            ? ", of which the node has 1/" + parts
                            : beside.isEmpty() ? "" : ", and the shares of " + beside.keySet();
                    worst = Optional.of(Violation.at(
                            last.backend().at(),
                            Promise.RATES,
                            "%d requests were admitted in %d ms, at %d/s with a burst of %d%s"
                                    .formatted(count, millis, RATE, BURST, allowed),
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

    /** @param share gives the slots that the node of a request may use on top of the limit */
    private Optional<Violation> slots(List<Admitted> group, int limit, ToIntFunction<Admitted> share) {
        List<Admitted> inFlight = new ArrayList<>();
        for (Admitted next : group) {
            inFlight.add(next);
            inFlight.removeIf(one -> slotEnd(one) <= next.backend().at());
            if (inFlight.size() > limit && inFlight.size() > limit + onShares(inFlight, share)) {
                return Optional.of(Violation.at(
                        next.backend().at(),
                        Promise.SLOTS,
                        "the backend had %d requests at once, where %d are allowed"
                                .formatted(inFlight.size(), limit + onShares(inFlight, share)),
                        inFlight.stream().map(Admitted::request).toArray(Event[]::new)));
            }
        }
        return Optional.empty();
    }

    private static int onShares(List<Admitted> inFlight, ToIntFunction<Admitted> share) {
        Map<Host, Integer> used = new EnumMap<>(Host.class);
        for (Admitted one : inFlight) {
            if (used.getOrDefault(one.host(), 0) < share.applyAsInt(one)) {
                used.merge(one.host(), 1, Integer::sum);
            }
        }
        return used.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** A client that gives up frees its slot, although the backend goes on working. */
    private long slotEnd(Admitted admitted) {
        Request request = admitted.request();
        long end = request.status() == 0
                ? Math.min(admitted.backend().end(), request.at() + Clients.TIMEOUT_MILLIS)
                : admitted.backend().end();
        long cut = timeline.last(end, fault -> fault.kind().isCut());
        long began = admitted.backend().at();
        // Its lease ends while its requests go on. Each of them needed a free slot when it began.
        if (began <= cut + LAST_LEASE_MILLIS && timeline.sometime(cut, end, state -> state.cutsOff(admitted.host()))) {
            end = Math.min(end, Math.max(began + 1, cut + SLOT_LEASE_MILLIS));
        }
        if (history.timed) {
            return end;
        }
        // The node may have been paused if it has responded to no client for so long.
        long awake = request.at();
        for (long response :
                responses.getOrDefault(request.host(), new TreeSet<>()).tailSet(awake)) {
            if (response >= end || response - awake > SLOT_LEASE_MILLIS) {
                break;
            }
            awake = response;
        }
        return Math.min(end, awake + SLOT_LEASE_MILLIS);
    }
}
