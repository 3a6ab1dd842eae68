package io.weir.node.health.decide;

import io.weir.node.health.decide.EndpointView.Ejection;
import io.weir.node.health.decide.EndpointView.ProbeReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * An endpoint's cluster-wide health status. It is down if more than half of its live probers report so; while none of
 * them reports it up, it stays as it was. It is also out while any node ejects it, up to half of the upstream's endpoints.
 *
 * @param usable whether it takes traffic, unless drained
 * @param reasons empty if healthy
 * @param hasPassed whether this node has seen a probe pass since the endpoint was added; true without active checks
 */
public record HealthStatus(boolean usable, DrainMode drain, List<Reason> reasons, boolean hasPassed) {
    public static final HealthStatus HEALTHY = new HealthStatus(true, DrainMode.NO, List.of());

    /** Of an endpoint that has just been added. */
    public static final HealthStatus NEW = new HealthStatus(true, DrainMode.NO, List.of(Reason.NEW), false);

    public HealthStatus(boolean usable, DrainMode drain, List<Reason> reasons) {
        this(usable, drain, reasons, true);
    }

    public HealthStatus {
        reasons = List.copyOf(reasons);
    }

    /** Whether probes found it unhealthy, as opposed to an ejection. */
    public boolean isDown() {
        return !usable && !has(Reason.Kind.EJECTED) && !has(Reason.Kind.OUTLIER);
    }

    public boolean has(Reason.Kind kind) {
        return reasons.stream().anyMatch(reason -> reason.kind() == kind);
    }

    /** With a finding of outlier detection. */
    HealthStatus with(Reason reason) {
        List<Reason> all = new ArrayList<>(reasons);
        all.add(0, reason);
        return new HealthStatus(usable && reason.kind() != Reason.Kind.OUTLIER, drain, all, hasPassed);
    }

    public boolean draining() {
        return drain != DrainMode.NO;
    }

    /**
     * The status of each endpoint of one upstream, sorted by name.
     *
     * @param previous the last status of each endpoint
     * @param tiered there are several priorities, or the strategy is {@code first}: all but one may be ejected, or a backup might never be reached
     * @param far the endpoints of other regions. They are ejected first, so that the last one in use is within reach
     */
    static Map<String, HealthStatus> ofUpstream(
            Collection<EndpointView> endpoints,
            boolean tiered,
            Set<String> far,
            Function<String, HealthStatus> previous) {
        // Sort by name, not time left: clocks differ, and all nodes must eject the same endpoints.
        List<EndpointView> ordered = endpoints.stream()
                .sorted(Comparator.comparing((EndpointView view) -> !far.contains(view.endpoint()))
                        .thenComparing(EndpointView::endpoint))
                .toList();
        int mayEject = tiered ? ordered.size() - 1 : ordered.size() / 2;
        Map<String, HealthStatus> verdicts = new TreeMap<>();
        for (EndpointView endpoint : ordered) {
            List<Reason> reasons = new ArrayList<>();
            HealthStatus before = previous.apply(endpoint.endpoint());
            boolean passes = passes(endpoint);
            boolean usable = !isDown(endpoint, reasons);
            if (usable && !passes && before.isDown()) { // its probers have changed and are not done yet
                usable = false;
                reasons.clear();
                before.reasons.stream()
                        .filter(reason -> reason.kind() == Reason.Kind.DOWN)
                        .forEach(reasons::add);
            }
            boolean hasPassed = before.hasPassed || usable && passes;
            if (usable && !hasPassed) {
                reasons.add(Reason.NEW);
            }
            if (usable && isEjected(endpoint, reasons)) {
                if (mayEject > 0) {
                    mayEject--;
                    usable = false;
                } else {
                    reasons.add(Reason.HALF_IS_EJECTED);
                }
            }
            switch (endpoint.drain()) {
                case NO -> {}
                case SESSIONS_STAY -> reasons.add(Reason.DRAINED);
                case SESSIONS_MOVE -> reasons.add(Reason.DRAINED_WITH_SESSIONS);
            }
            verdicts.put(endpoint.endpoint(), new HealthStatus(usable, endpoint.drain(), reasons, hasPassed));
        }
        return verdicts;
    }

    private static boolean passes(EndpointView endpoint) {
        return endpoint.probers().isEmpty()
                || endpoint.reports().stream()
                        .anyMatch(report -> report.state() == ProbeHistory.State.UP
                                && endpoint.probers().contains(report.node()));
    }

    private static boolean isDown(EndpointView endpoint, List<Reason> reasons) {
        int down = 0;
        for (String prober : endpoint.probers()) {
            for (ProbeReport report : endpoint.reports()) {
                if (report.node().equals(prober) && report.state() == ProbeHistory.State.DOWN) {
                    down++;
                    reasons.add(new Reason(Reason.Kind.DOWN, prober, report.reason()));
                    break;
                }
            }
        }
        return down * 2 > endpoint.probers().size();
    }

    private static boolean isEjected(EndpointView endpoint, List<Reason> reasons) {
        boolean ejected = false;
        for (Ejection ejection : endpoint.ejections()) {
            if (ejection.remainingNanos() > 0) {
                ejected = true;
                reasons.add(new Reason(Reason.Kind.EJECTED, ejection.node(), ejection.reason()));
            }
        }
        return ejected;
    }

    /**
     * One reason for a health status.
     *
     * @param member the observer; empty if none in particular
     * @param detail the observation
     */
    public record Reason(Kind kind, String member, String detail) {
        /** The effect on the endpoint. */
        public enum Kind {
            NEW,
            DOWN,
            EJECTED,
            NOT_EJECTED,
            OUTLIER,
            TRIAL,
            DRAINED
        }

        static final Reason NEW = new Reason(Kind.NEW, "", "no probe has passed yet");
        static final Reason HALF_IS_EJECTED =
                new Reason(Kind.NOT_EJECTED, "", "half of the upstream is already ejected");
        static final Reason DRAINED = new Reason(Kind.DRAINED, "", "by an operator");
        static final Reason DRAINED_WITH_SESSIONS = new Reason(Kind.DRAINED, "", "by an operator; sessions move");

        /** @param names of members */
        public String text(UnaryOperator<String> names) {
            return switch (kind) {
                case NEW -> "new: " + detail;
                case DOWN -> "down for " + names.apply(member) + ": " + detail;
                case EJECTED -> "ejected by " + names.apply(member) + ": " + detail;
                case NOT_EJECTED -> "not ejected: " + detail;
                case OUTLIER -> "outlier: " + detail;
                case TRIAL -> "on trial: a tenth of its weight, after " + detail;
                case DRAINED -> "drained " + detail;
            };
        }
    }
}
