package io.weir.node.health.decide;

import io.weir.config.model.Upstream.Health;
import io.weir.config.model.Upstream.Health.Outliers;
import io.weir.node.health.decide.HealthStatus.Reason;
import io.weir.protocol.cluster.HealthMessage.Outlier;
import io.weir.protocol.cluster.HealthMessage.Outlier.Phase;
import io.weir.protocol.cluster.HealthMessage.Sample;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The outliers of one upstream. Every node has the table, so that any can continue. One node gets the samples of all and calls {@link
 * #judge}; the others {@link #adopt} its results.
 */
public final class OutlierTable {
    /** Time constants of two moving sums: one for a sudden change, one for little traffic. */
    private static final double RECENT_NANOS = 4e9;

    private static final double LONG_NANOS = 40e9;
    /** By chance once in two million comparisons. There is one each second. */
    private static final double EVIDENCE = 24;
    /** By chance once in 1,300 comparisons. */
    private static final double EVIDENCE_ON_TRIAL = 10;
    /** An endpoint on trial returns after this time if it has had too few requests for a decision. */
    private static final long MAX_TRIAL_NANOS = 60_000_000_000L;

    private final Map<String, Entry> entries = new TreeMap<>();
    private Outliers settings = Outliers.DEFAULT;
    private int panicPercent;
    /** The endpoints that would get requests if they were no outliers. */
    private List<Entry> healthy = List.of();
    /** How many of them may be ejected or on trial. */
    private int maxOut;

    private static final class Entry {
        final String id;
        Outlier state = Outlier.NONE;
        long since;
        long returnedAt;
        long agedAt;
        Sample recent = Sample.NONE;
        Sample longer = Sample.NONE;
        /** Of this node alone. */
        Sample local = Sample.NONE;

        Entry(String id, long now) {
            this.id = id;
            agedAt = now;
            returnedAt = now;
        }

        Entry aged(long now) {
            double slowly = Math.exp((agedAt - now) / LONG_NANOS);
            recent = recent.times(Math.exp((agedAt - now) / RECENT_NANOS));
            longer = longer.times(slowly);
            local = local.times(slowly);
            agedAt = now;
            return this;
        }

        boolean isOut() {
            return state.phase() == Phase.EJECTED || state.phase() == Phase.TRIAL;
        }

        void set(Outlier next, long now) {
            if (!next.equals(state)) {
                returnedAt = isOut() ? now : returnedAt;
                state = next;
                since = now;
                if (next.phase() == Phase.EJECTED || next.phase() == Phase.TRIAL) {
                    recent = Sample.NONE;
                    longer = Sample.NONE;
                    local = Sample.NONE;
                }
            }
        }

        void enter(Phase phase, String reason, long now) {
            set(new Outlier(phase, state.ejections(), reason), now);
        }
    }

    /** @param health must have {@code outliers} */
    public void configure(Health health, Collection<String> endpoints, long now) {
        settings = health.outliers().orElseThrow();
        panicPercent = health.panicPercent();
        entries.keySet().retainAll(Set.copyOf(endpoints));
        endpoints.forEach(id -> entries.computeIfAbsent(id, added -> new Entry(added, now)));
    }

    public Outlier state(String endpoint) {
        Entry entry = entries.get(endpoint);
        return entry == null ? Outlier.NONE : entry.state;
    }

    public void adopt(String endpoint, Outlier state, long now) {
        Entry entry = entries.get(endpoint);
        if (entry != null) {
            entry.set(state, now);
        }
    }

    /** Adds requests of any node, for {@link #judge}. */
    public void add(String endpoint, Sample sample, long now) {
        Entry entry = entries.get(endpoint);
        if (entry != null) {
            entry.aged(now).recent = entry.recent.plus(sample);
            entry.longer = entry.longer.plus(sample);
        }
    }

    /** Adds requests of this node, for {@link #slowNanos}. */
    public void addLocal(String endpoint, Sample sample, long now) {
        Entry entry = entries.get(endpoint);
        if (entry != null) {
            entry.aged(now).local = entry.local.plus(sample);
        }
    }

    /** The latency above which this node counts a response as slow. */
    public long slowNanos(long now) {
        return (long) OutlierRules.slowNanos(
                settings,
                OutlierRules.medianNanos(entries.values().stream()
                        .map(one -> one.aged(now).local)
                        .toList()));
    }

    /**
     * Adds the outliers to the statuses from the other health checks. Endpoints may have failed since an ejection, so each node
     * enforces the limits here.
     *
     * @param weighted the endpoints with a weight above 0
     */
    public Map<String, HealthStatus> apply(Map<String, HealthStatus> statuses, Set<String> weighted) {
        Function<Entry, HealthStatus> status = entry -> statuses.getOrDefault(entry.id, HealthStatus.NEW);
        List<Entry> serving = entries.values().stream()
                .filter(entry -> weighted.contains(entry.id))
                .filter(entry ->
                        status.apply(entry).hasPassed() && !status.apply(entry).draining())
                .toList();
        healthy = serving.stream().filter(entry -> status.apply(entry).usable()).toList();
        // Below the panic threshold all endpoints would be used, also those that are down.
        int percent = Math.min(settings.maxPercent(), 100 - panicPercent);
        maxOut = Math.min(healthy.size() - 1, serving.size() * percent / 100 - (serving.size() - healthy.size()));
        Map<String, HealthStatus> result = new TreeMap<>(statuses);
        int room = maxOut;
        for (Entry entry : healthy) {
            Outlier state = entry.state;
            if (state.phase() == Phase.IN) {
                continue;
            }
            Reason reason;
            if (!entry.isOut() || room-- <= 0) {
                reason = new Reason(Reason.Kind.NOT_EJECTED, "", state.reason() + ", but too many endpoints are out");
            } else if (state.phase() == Phase.TRIAL) {
                reason = new Reason(Reason.Kind.TRIAL, "", state.reason());
            } else {
                String time = Math.max(1, ejectionNanos(state) / 1_000_000_000) + " s";
                reason = new Reason(Reason.Kind.OUTLIER, "", state.reason() + "; ejected for " + time);
            }
            result.put(entry.id, status.apply(entry).with(reason));
        }
        return result;
    }

    /** Ejects endpoints and lets them return. Returns whether a state has changed. */
    public boolean judge(long now) {
        List<Outlier> before = entries.values().stream().map(one -> one.state).toList();
        for (Entry entry : entries.values()) {
            if (entry.aged(now).state.phase() != Phase.IN && now - end(entry) >= 0) {
                boolean ejected = entry.state.phase() == Phase.EJECTED;
                entry.enter(ejected ? Phase.TRIAL : Phase.IN, ejected ? entry.state.reason() : "", now);
            }
        }
        List<Entry> in = healthy.stream().filter(entry -> !entry.isOut()).toList();
        Peers recent = Peers.of(in.stream().map(entry -> entry.recent).toList());
        Peers longer = Peers.of(in.stream().map(entry -> entry.longer).toList());
        for (Entry entry : healthy) {
            if (entry.state.phase() == Phase.TRIAL) {
                judgeTrial(entry, longer, now);
            }
        }
        long room = maxOut - healthy.stream().filter(Entry::isOut).count();
        for (Entry entry : worstFirst(in)) {
            Optional<String> fault = fault(entry.recent, recent).or(() -> fault(entry.longer, longer));
            if (fault.isEmpty()) {
                entry.enter(Phase.IN, "", now);
            } else if (room-- > 0) {
                eject(entry, fault.get(), now);
            } else if (entry.state.phase() == Phase.IN) {
                entry.enter(Phase.SPARED, fault.get(), now);
            }
        }
        return !before.equals(entries.values().stream().map(one -> one.state).toList());
    }

    private static List<Entry> worstFirst(List<Entry> entries) {
        return entries.stream()
                .sorted(Comparator.comparingDouble(
                        entry -> -(2 * entry.recent.errors() + entry.recent.slow()) / (entry.recent.requests() + 1)))
                .toList();
    }

    /** The endpoints that are in use. */
    private record Peers(Sample sum, double medianNanos) {
        static Peers of(List<Sample> samples) {
            return new Peers(samples.stream().reduce(Sample.NONE, Sample::plus), OutlierRules.medianNanos(samples));
        }
    }

    private Optional<String> fault(Sample own, Peers peers) {
        return Math.round(own.requests()) < settings.minRequests()
                ? Optional.empty()
                : OutlierRules.fault(settings, own, peers.sum.plus(own.times(-1)), peers.medianNanos, EVIDENCE);
    }

    private void judgeTrial(Entry entry, Peers peers, long now) {
        Optional<String> fault =
                OutlierRules.fault(settings, entry.longer, peers.sum, peers.medianNanos, EVIDENCE_ON_TRIAL);
        if (fault.isPresent()) {
            eject(entry, fault.get(), now);
        } else if (Math.round(entry.longer.requests()) >= settings.minRequests()
                && OutlierRules.fault(settings, entry.longer, peers.sum, peers.medianNanos, 0)
                        .isEmpty()) {
            entry.enter(Phase.IN, "", now);
        }
    }

    private void eject(Entry entry, String reason, long now) {
        boolean forgotten = !entry.isOut()
                && now - entry.returnedAt > settings.maxEjection().toNanos();
        entry.set(new Outlier(Phase.EJECTED, forgotten ? 1 : entry.state.ejections() + 1, reason), now);
    }

    private long ejectionNanos(Outlier state) {
        return (long) Math.min(
                (double) settings.maxEjection().toNanos(),
                Math.scalb((double) settings.ejection().toNanos(), state.ejections() - 1));
    }

    private long end(Entry entry) {
        return entry.since + (entry.state.phase() == Phase.EJECTED ? ejectionNanos(entry.state) : MAX_TRIAL_NANOS);
    }

    /** The time until {@link #judge} is due without new samples; empty if there is no outlier. */
    public OptionalLong nanosUntilDue(long now) {
        return entries.values().stream()
                .filter(entry -> entry.state.phase() != Phase.IN)
                .mapToLong(entry -> end(entry) - now)
                .min();
    }
}
