package io.weir.node.faults;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.ChangesEnded;
import io.weir.node.faults.Event.Forwarded;
import io.weir.node.faults.Event.Injected;
import io.weir.node.faults.Event.Listening;
import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Ready;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Status;
import io.weir.node.faults.Event.Usage;
import io.weir.node.faults.Fault.Kind;
import io.weir.node.faults.Timeline.State;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** The history of an ideal cluster under a schedule: one state, which only the majority's side uses. It can make one mistake. */
final class ModelCluster {
    private static final long TICK_MILLIS = 100;
    private static final long TICKS_OF_AN_AGREEMENT = 80;
    private static final long SLOT_MILLIS = 950;
    private static final long TICKS_OF_A_FAILOVER = 150;
    private static final long TICKS_OF_A_PURGE = 50;

    /** From a broken link until one of its ends is removed. */
    private static final long REMOVAL_MILLIS = 9_000;

    enum Mistake {
        NONE,
        FORGETS_THE_LAST_KEY_IN_A_CRASH(Promise.CHANGES, Promise.STATUS),
        FORGETS_REVOCATIONS_IN_A_CRASH(Promise.CHANGES, Promise.STATUS),
        MINORITY_MAKES_REVISIONS(Promise.ONE_SIDE),
        NO_CHANGES_AFTER_A_CRASH(Promise.PROGRESS, Promise.STATUS),
        FILLS_BUCKETS_IN_A_CRASH(Promise.RATES),
        FORGETS_QUOTAS_IN_A_CRASH(Promise.QUOTAS),
        FREES_SLOTS_IN_A_CRASH(Promise.SLOTS),
        FORGETS_IDEMPOTENCY_KEYS_IN_A_CRASH(Promise.ONCE),
        FORGETS_BUDGETS_IN_A_CRASH(Promise.BUDGETS),
        FAILS_WHILE_ANY_NODE_IS_DOWN(Promise.SERVED),
        FORGETS_SESSIONS_IN_A_CRASH(Promise.SESSIONS),
        FORGETS_USAGE_IN_A_CRASH(Promise.USAGE),
        COUNTS_REJECTED_REQUESTS(Promise.USAGE),
        CRASHED_NODE_NEVER_JOINS(Promise.AGREEMENT, Promise.STATUS),
        ISOLATED_NODE_ADMITS_TWO_SHARES(Promise.RATES),
        ISOLATED_NODE_FORGETS_THE_KEYS_OF_THE_ISSUER(Promise.TOKENS),
        ISOLATED_NODE_STOPS_ITS_PROBES(Promise.FAILOVER),
        ISOLATED_NODE_STOPS_WATCHING_FILES(Promise.FILES),
        ISOLATED_NODE_USES_ITS_CACHE(Promise.PURGES),
        BROKEN_LINK_STOPS_CHANGES(Promise.PROGRESS),
        BROKEN_LINK_STOPS_QUOTAS(Promise.SERVED),
        REMOVED_END_IS_ISOLATED(Promise.SERVED, Promise.RATES),
        REMOVED_END_CONFIRMS_A_LIFT_TOO_EARLY(Promise.CHANGES),
        REMOVED_END_JOINS_AND_IS_REMOVED_AGAIN(Promise.REMOVALS);

        final Set<Promise> breaks;

        Mistake(Promise... breaks) {
            this.breaks = Set.of(breaks);
        }
    }

    private final History history;
    private final Mistake mistake;
    private final Random random;
    private State faults = State.WHOLE;
    private long now;
    private long ids;

    private final Set<Host> crashed = new HashSet<>();
    private final Deque<String> keys = new ArrayDeque<>();
    private final Set<String> present = new HashSet<>();
    private final Set<String> revoked = new HashSet<>();
    private final Map<String, Integer> quotas = new HashMap<>();
    private final Map<String, String> sessions = new HashMap<>();
    private final Map<String, Long> firstRequests = new HashMap<>();
    private final Map<Host, Long> usage = new EnumMap<>(Host.class);
    private final Deque<Long> slotEnds = new ArrayDeque<>();
    private long spent;
    private double tokens = LimitChecks.BURST;
    private long revision;

    private final Map<Host, Long> nextOfShare = new EnumMap<>(Host.class);
    /** For each node, the failover that it follows, and the request that has fetched its cached response. */
    private final Map<Host, Long> versions = new EnumMap<>(Host.class);

    private final Map<Host, Long> cached = new EnumMap<>(Host.class);
    private long version;
    private double sharedTokens = LimitChecks.BURST;
    private long cutAt;

    private ModelCluster(long seed, Mistake mistake, boolean timed) {
        this.history = new History(timed);
        this.mistake = mistake;
        this.random = new Random(seed);
    }

    static History history(long seed, Mistake mistake, boolean timed) {
        ModelCluster model = new ModelCluster(seed, mistake, timed);
        model.serve(10_000);
        for (Schedule.Step step : Schedule.of(seed, Duration.ofMinutes(3)).steps()) {
            model.apply(step.fault());
            model.serve(step.pauseMillis());
        }
        model.serve(2 * Timeline.RECOVERY_MILLIS);
        model.history.add(new ChangesEnded(model.now));
        for (Host host : Host.ALL) {
            model.keys.forEach(key -> model.read(host, key));
            model.reportUsage(host);
        }
        return model.history;
    }

    private void apply(Fault fault) {
        history.add(new Injected(++now, fault));
        faults = faults.after(fault);
        if (fault.kind().isCut()) {
            cutAt = now;
        }
        if (fault.kind() == Kind.START) {
            for (Host host : fault.hosts()) {
                history.add(new Listening(now, host));
                history.add(new Ready(now, host));
            }
        }
        if (fault.kind().isCrash()) {
            crashed.addAll(fault.hosts());
            switch (mistake) {
                case FORGETS_THE_LAST_KEY_IN_A_CRASH -> present.remove(keys.getLast());
                case FORGETS_REVOCATIONS_IN_A_CRASH -> revoked.clear();
                case FILLS_BUCKETS_IN_A_CRASH -> tokens = LimitChecks.BURST;
                case FORGETS_QUOTAS_IN_A_CRASH -> quotas.clear();
                case FREES_SLOTS_IN_A_CRASH -> slotEnds.clear();
                case FORGETS_IDEMPOTENCY_KEYS_IN_A_CRASH -> firstRequests.clear();
                case FORGETS_BUDGETS_IN_A_CRASH -> spent = 0;
                case FORGETS_SESSIONS_IN_A_CRASH -> sessions.clear();
                case FORGETS_USAGE_IN_A_CRASH -> usage.clear();
                default -> {}
            }
        }
    }

    private void serve(long millis) {
        for (long end = now + millis; now < end; now += TICK_MILLIS) {
            tokens = Math.min(LimitChecks.BURST, tokens + LimitChecks.RATE * TICK_MILLIS / 1000.0);
            sharedTokens = Math.min(LimitChecks.BURST, sharedTokens + LimitChecks.RATE * TICK_MILLIS / 1000.0);
            slotEnds.removeIf(slotEnd -> slotEnd <= now);
            if (now / TICK_MILLIS % TICKS_OF_A_FAILOVER == 0) {
                version++;
                List.of(Route.PRIMARY, Route.FILE)
                        .forEach(route -> history.add(new Event.Switched(now, route, "" + version)));
            }
            if (!history.timed && faults.isWhole() && now / TICK_MILLIS % TICKS_OF_AN_AGREEMENT == 0) {
                history.add(new Event.Agreed(now, now));
                reportUsage(Host.C1);
                now++;
            }
            Host host = Host.ALL.get(random.nextInt(Host.ALL.size()));
            if (hasMajority(host)) {
                tick(host);
            } else if (faults.runs(host)) {
                tickIsolated(host);
            }
        }
    }

    /** Of a broken link, the cluster removes the later end. */
    private Optional<Host> outsider() {
        return faults.brokenLink().map(Collections::max);
    }

    private boolean hasMajority(Host host) {
        return outsider()
                .map(end -> (end != host || mistake != Mistake.REMOVED_END_IS_ISOLATED) && faults.runs(host))
                .orElseGet(() -> faults.side(host).size() >= 2);
    }

    private void tickIsolated(Host host) {
        request(host, Route.CALM, "calm", 503, "");
        if (mistake == Mistake.COUNTS_REJECTED_REQUESTS) {
            usage.merge(host, 1L, Long::sum);
        }
        if (mistake == Mistake.MINORITY_MAKES_REVISIONS) {
            history.add(new Change(
                    now, now, host, Operation.ADD, "apart-" + now, 201, revision, "other", List.of(), List.of()));
        }
        long interval = 1000L * Host.ALL.size() / LimitChecks.RATE;
        if (now >= nextOfShare.getOrDefault(host, 0L)) {
            nextOfShare.put(host, now + (mistake == Mistake.ISOLATED_NODE_ADMITS_TWO_SHARES ? interval / 2 : interval));
            request(host, Route.SHARE, "busy", 200, "");
        }
        useFeatures(host, true);
    }

    private void useFeatures(Host host, boolean isolated) {
        Mistake made = isolated ? mistake : Mistake.NONE;
        if (!isolated) {
            versions.put(host, version);
        }
        String last = "" + versions.getOrDefault(host, version);
        request(
                host,
                Route.PRIMARY,
                "write",
                200,
                made == Mistake.ISOLATED_NODE_STOPS_ITS_PROBES ? last : "" + version);
        request(
                host,
                Route.FILE,
                "read",
                200,
                made == Mistake.ISOLATED_NODE_STOPS_WATCHING_FILES ? last : "" + version);
        boolean lacksKeys = made == Mistake.ISOLATED_NODE_FORGETS_THE_KEYS_OF_THE_ISSUER;
        request(host, Route.JWT, "caller", lacksKeys ? 503 : 200, lacksKeys ? FeatureChecks.NO_KEYS : "");

        long id = ++ids;
        if (isolated && made != Mistake.ISOLATED_NODE_USES_ITS_CACHE) {
            cached.remove(host);
        }
        long fetch = cached.computeIfAbsent(host, _ -> id);
        history.add(new Request(now, now + 1, id, host, Route.CACHED, "page", 200, OnceChecks.response(fetch)));
        if (fetch == id) {
            history.add(new Forwarded(now, now + 1, id));
        }
    }

    private void purge(Host host) {
        List<Host> reached = Host.ALL.stream().filter(this::hasMajority).toList();
        cached.keySet()
                .removeIf(one ->
                        reached.contains(one) || !faults.runs(one) || mistake != Mistake.ISOLATED_NODE_USES_ITS_CACHE);
        history.add(new Event.Purge(now + 2, now + 3, host, reached.equals(Host.ALL) ? 200 : 202, names(reached)));
    }

    private static List<String> names(List<Host> hosts) {
        return hosts.stream().map(Host::toString).toList();
    }

    private boolean isMember(Host host) {
        if (outsider().equals(Optional.of(host)) && faults.cores().contains(host)) {
            long round = (now - cutAt) / REMOVAL_MILLIS;
            return round == 0 || mistake == Mistake.REMOVED_END_JOINS_AND_IS_REMOVED_AGAIN && round % 3 == 0;
        }
        return mistake != Mistake.CRASHED_NODE_NEVER_JOINS
                || !crashed.contains(host)
                || !faults.cuts().isEmpty();
    }

    private void reportUsage(Host host) {
        history.add(new Usage(now, now, host, 200, Map.copyOf(usage), List.of()));
    }

    private void tick(Host host) {
        if (tokens >= 1) {
            tokens--;
            request(host, Route.DENY, "busy", 200, "");
        }
        if (sharedTokens >= 1) {
            sharedTokens--;
            request(host, Route.SHARE, "busy", 200, "");
        }
        useFeatures(host, false);
        if (now / TICK_MILLIS % TICKS_OF_A_PURGE == 0) {
            purge(host);
        }
        String quota = "quota-" + random.nextInt(2);
        if (mistake == Mistake.BROKEN_LINK_STOPS_QUOTAS && outsider().isPresent()) {
            request(host, Route.QUOTA, quota, 503, "");
        } else if (quotas.merge(quota, 1, Integer::sum) <= LimitChecks.QUOTA) {
            request(host, Route.QUOTA, quota, 200, "");
        }
        if (slotEnds.size() < LimitChecks.SLOTS) {
            slotEnds.add(now + SLOT_MILLIS);
            request(host, Route.SLOTS, "all", 200, "");
        }
        if (mistake == Mistake.FAILS_WHILE_ANY_NODE_IS_DOWN && !faults.down().isEmpty()) {
            request(host, Route.CALM, "calm", 503, "");
        } else {
            request(host, Route.CALM, "calm", 200, "");
            usage.merge(host, 1L, Long::sum);
        }
        once(host, "once-" + now / 20_000);
        spend(host);
        String session = "session-" + random.nextInt(10);
        request(host, Route.SESSION, session, 200, sessions.computeIfAbsent(session, _ -> "" + random.nextInt(3)));
        keys.stream().skip(random.nextInt(keys.size() + 1)).findFirst().ifPresent(key -> read(host, key));
        if (random.nextInt(10) == 0) {
            change(host);
        }
        if (random.nextInt(5) == 0) {
            List<String> members =
                    names(Host.ALL.stream().filter(this::isMember).toList());
            List<String> problems = faults.equals(State.WHOLE) ? List.of() : List.of("a fault");
            history.add(new Status(now, now, host, 200, true, List.of(), revision, members, problems));
        }
    }

    private void change(Host host) {
        String key = "key-" + now;
        if (mistake == Mistake.NO_CHANGES_AFTER_A_CRASH && !crashed.isEmpty()
                || mistake == Mistake.BROKEN_LINK_STOPS_CHANGES && outsider().isPresent()) {
            history.add(new Change(now, now + 1, host, Operation.ADD, key, 503, 0, "", List.of(), List.of()));
            return;
        }
        present.add(key);
        keys.add(key);
        history.add(new Change(now, now + 1, host, Operation.ADD, key, 201, ++revision, "hash", List.of(), List.of()));
        if (random.nextBoolean()) {
            revoked.add(key);
            history.add(new Change(now + 2, now + 3, host, Operation.REVOKE, key, 200, 0, "", List.of(), List.of()));
            if (random.nextInt(4) == 0) {
                lift(host, key);
            }
        }
    }

    private void lift(Host host, String key) {
        revoked.remove(key);
        history.add(new Change(now + 4, now + 5, host, Operation.LIFT, key, 200, 0, "", List.of(), names(Host.ALL)));
        int status = mistake == Mistake.REMOVED_END_CONFIRMS_A_LIFT_TOO_EARLY ? 401 : 200;
        outsider().ifPresent(end -> history.add(new Request(now + 6, now + 7, ++ids, end, Route.KEY, key, status, "")));
    }

    private void once(Host host, String key) {
        long id = ++ids;
        long first = firstRequests.computeIfAbsent(key, _ -> id);
        history.add(new Request(now, now + 1, id, host, Route.ONCE, key, 200, OnceChecks.response(first)));
        if (first == id) {
            history.add(new Forwarded(now, now + 1, id));
        }
    }

    private void spend(Host host) {
        long id = ++ids;
        boolean fits = spent + BudgetChecks.maxTokens(id) <= BudgetChecks.BUDGET;
        history.add(new Request(now, now + 1, id, host, Route.BUDGET, "budget", fits ? 200 : 429, ""));
        if (fits) {
            spent += BudgetChecks.cost(id);
            history.add(new Forwarded(now, now + 1, id));
        }
    }

    private void read(Host host, String key) {
        request(host, Route.KEY, key, present.contains(key) && !revoked.contains(key) ? 200 : 401, "");
    }

    private void request(Host host, Route route, String key, int status, String backend) {
        long end = now + (route == Route.SLOTS ? SLOT_MILLIS : 1);
        history.add(new Request(now, end, ++ids, host, route, key, status, backend));
        if (status == 200) {
            history.add(new Forwarded(now, end, ids));
        }
    }
}
