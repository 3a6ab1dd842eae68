package io.weir.node.health;

import io.weir.config.model.Upstream.Health;
import io.weir.node.health.decide.HealthStatus;
import io.weir.node.health.decide.HealthView;
import io.weir.node.health.decide.ProbeHistory;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.protocol.cluster.HealthMessage.Outlier;
import io.weir.protocol.cluster.HealthMessage.Probed;
import io.weir.protocol.cluster.HealthMessage.Report;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An endpoint's state from this node's own probes and traffic. Confined to the health monitor. */
final class WatchedEndpoint {
    private final String key;
    private EndpointPlan plan;
    private Health settings;
    private ProbeHistory history = ProbeHistory.UNKNOWN;
    private HealthStatus status = HealthStatus.NEW;
    private boolean probing;
    private long nextProbeNanos;
    private boolean ejected;
    /** Probes have seen the outage that led to the ejection, so they can also see its end. */
    private boolean probeFailed;

    private long ejectedUntilNanos;
    /** It is new or was out of use, so it starts slowly when it next gets requests. */
    private boolean cold;

    /** The statuses under its former ids, to which open connections may still belong. */
    private Set<EndpointStatus> formerOwners = Set.of();

    private int inFlight;
    private int lasting;
    private Set<String> chosenOf = Set.of();
    private int chosenProbers;
    private boolean chosen;

    WatchedEndpoint(EndpointPlan plan, Health settings, long firstProbeNanos) {
        this.key = HealthView.key(plan.upstream(), plan.id());
        this.plan = plan;
        this.settings = settings;
        this.nextProbeNanos = firstProbeNanos;
    }

    String key() {
        return key;
    }

    EndpointPlan plan() {
        return plan;
    }

    /** What the cluster has last concluded. */
    HealthStatus status() {
        return status;
    }

    void setStatus(HealthStatus value) {
        status = value;
    }

    Optional<Health.Active> active() {
        return settings.active();
    }

    /** Takes over what is known about the same address under another id. */
    void continueFrom(WatchedEndpoint former) {
        former.replace(former.plan, settings, nextProbeNanos);
        status = former.status;
        history = former.history;
        probeFailed = former.probeFailed;
        ejected = former.ejected;
        ejectedUntilNanos = former.ejectedUntilNanos;
        formerOwners = former.connectionOwners();
    }

    /** The statuses by which the data plane knows the connections to this address. */
    Set<EndpointStatus> connectionOwners() {
        Set<EndpointStatus> all = new HashSet<>(formerOwners);
        all.add(plan.status());
        return all;
    }

    /** Applies a new configuration revision, or a new address, which starts without a history. */
    void replace(EndpointPlan newPlan, Health newSettings, long nowNanos) {
        if (!plan.address().equals(newPlan.address())) {
            cold |= !plan.isUnresolved();
            status = HealthStatus.NEW;
            probing = false;
            nextProbeNanos = nowNanos;
            history = ProbeHistory.UNKNOWN;
            ejected = false;
            formerOwners = Set.of();
        }
        if (!newSettings.active().equals(settings.active())) {
            nextProbeNanos = nowNanos; // the former interval may be long
        }
        if (newSettings.active().isEmpty()) {
            stopProbing();
        }
        Health.Passive passive = newSettings.passive();
        ejected &= passive.consecutiveFailures() > 0;
        ejectedUntilNanos +=
                passive.ejection().minus(settings.passive().ejection()).toNanos();
        plan = newPlan;
        settings = newSettings;
    }

    /**
     * Whether {@code self} is one of the endpoint's probers.
     *
     * @param live a new instance whenever membership changes; the result is cached by identity, because selection is
     *     slow for ten thousand endpoints
     */
    @SuppressWarnings("ReferenceEquality")
    boolean isProbedBy(String self, Set<String> live, Map<String, String> zones, int probers) {
        if (live != chosenOf || probers != chosenProbers) {
            chosenOf = live;
            chosenProbers = probers;
            chosen = HealthView.chooseProbers(key, live, zones, probers).contains(self);
        }
        return chosen;
    }

    /** Returns whether a probe is due and, if so, marks it as started. */
    boolean beginProbe(long nowNanos) {
        if (probing || nowNanos - nextProbeNanos < 0) {
            return false;
        }
        probing = true;
        long interval = settings.active()
                .map(Health.Active::interval)
                .orElse(Duration.ofSeconds(1))
                .toNanos();
        nextProbeNanos = nowNanos + interval;
        return true;
    }

    void probed(boolean healthy, String why) {
        probing = false;
        settings.active().ifPresent(active -> history = history.next(healthy, why, active.rise(), active.fall()));
        if (!healthy) {
            probeFailed = true;
        } else if (probeFailed && history.state() == ProbeHistory.State.UP) {
            probeFailed = false;
            ejected = false;
        }
    }

    /** The node that has ejected an endpoint probes it, whether or not it is one of its probers. */
    boolean isEjected() {
        return ejected;
    }

    /** When the next probe or the end of the ejection is due. Empty while a probe runs and there is no ejection. */
    OptionalLong nextDue(boolean probes) {
        if (probes && !probing && (!ejected || nextProbeNanos - ejectedUntilNanos < 0)) {
            return OptionalLong.of(nextProbeNanos);
        }
        return ejected ? OptionalLong.of(ejectedUntilNanos) : OptionalLong.empty();
    }

    /** Clears the history when another member takes over, so that it is not stale if probing returns here. */
    void stopProbing() {
        probeFailed = false;
        history = ProbeHistory.UNKNOWN;
    }

    void eject(long nowNanos) {
        Duration ejection = settings.passive().ejection();
        if (settings.passive().consecutiveFailures() > 0) {
            nextProbeNanos = ejected ? nextProbeNanos : nowNanos;
            ejected = true;
            ejectedUntilNanos = nowNanos + ejection.toNanos();
        }
    }

    boolean ejectionIsOver(long nowNanos) {
        return ejected && nowNanos - ejectedUntilNanos >= 0;
    }

    void endEjection() {
        ejected = false;
    }

    boolean isCold() {
        return cold;
    }

    void setCold() {
        cold = true;
    }

    /** Returns whether the endpoint begins to get its requests with this status, after a time without them. */
    boolean beginsToServe(HealthStatus next) {
        boolean out =
                !next.usable() || next.draining() || next.has(HealthStatus.Reason.Kind.TRIAL) || plan.weight() == 0;
        boolean begins = cold && !out && next.hasPassed() && !plan.isUnresolved();
        cold = out || cold && !begins;
        return begins;
    }

    int inFlight() {
        return inFlight;
    }

    /** What other nodes count of {@link #inFlight}; 0 unless the strategy looks at load. */
    int lasting() {
        return lasting;
    }

    void setInFlight(int all, int lastingPart) {
        inFlight = all;
        lasting = lastingPart;
    }

    /** @param outlier null unless this node judges outliers */
    Report report(@Nullable Outlier outlier) {
        Probed probed = switch (history.state()) {
            case UNKNOWN -> Probed.UNKNOWN;
            case UP -> Probed.UP;
            case DOWN -> Probed.DOWN;
        };
        return new Report(probed, probed == Probed.DOWN ? history.reason() : "", ejected, outlier);
    }
}
