package io.weir.node.health;

import io.weir.node.cluster.MessageParts;
import io.weir.node.health.decide.HealthStatus;
import io.weir.node.health.decide.HealthView;
import io.weir.node.health.decide.OutlierTable;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.cluster.HealthMessage;
import io.weir.protocol.cluster.HealthMessage.EndpointSample;
import io.weir.protocol.cluster.HealthMessage.NodeHealth;
import io.weir.protocol.cluster.HealthMessage.Outlier;
import io.weir.protocol.cluster.HealthMessage.Report;
import io.weir.protocol.cluster.HealthMessage.Sample;
import io.weir.protocol.cluster.HealthMessage.Samples;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Pools the requests of a region's nodes for {@code health.outliers}. While it has such traffic, a node sends one message a second to the
 * judge, which is its oldest reachable core node. The judge's health report has the state of every endpoint. The others keep the
 * last state they saw, so the next judge continues from it. Owned by one monitor.
 */
final class OutlierDetection {
    private static final int SAMPLE_BYTES = 150;

    private String self;
    private final BiConsumer<String, HealthMessage> send;
    private final Map<String, OutlierTable> tables = new HashMap<>();
    private final Map<EndpointStatus, Sample> unsent = new HashMap<>();
    private List<UpstreamPlan> upstreams = List.of();
    private String judge;

    OutlierDetection(String self, BiConsumer<String, HealthMessage> send) {
        this.self = self;
        this.send = send;
        judge = self;
    }

    /** This node has joined again. Call {@link #setJudge} afterwards. */
    void continueAs(String member) {
        self = member;
    }

    /** Returns whether this node's report may have changed. */
    boolean setJudge(String member) {
        boolean changed = !judge.equals(member) && !tables.isEmpty();
        judge = member;
        return changed;
    }

    void watch(Collection<UpstreamPlan> all, long now) {
        upstreams = all.stream().filter(UpstreamPlan::findsOutliers).toList();
        tables.keySet().retainAll(upstreams.stream().map(UpstreamPlan::name).collect(Collectors.toSet()));
        for (UpstreamPlan upstream : upstreams) {
            // Distance would make the endpoints of other regions outliers.
            List<String> ids = upstream.nearest().stream().map(EndpointPlan::id).toList();
            table(upstream).configure(upstream.model().health(), ids, now);
        }
    }

    private OutlierTable table(UpstreamPlan upstream) {
        return tables.computeIfAbsent(upstream.name(), _ -> new OutlierTable());
    }

    /** Takes requests of this node, until the next {@link #tick}. */
    void observed(EndpointStatus endpoint, Sample sample) {
        unsent.merge(endpoint, sample, Sample::plus);
    }

    void received(List<EndpointSample> samples, long now) {
        for (EndpointSample one : samples) {
            OutlierTable table = tables.get(one.upstream());
            if (table != null) {
                table.add(one.endpoint(), one.sample(), now);
            }
        }
    }

    /** Sends this node's samples, or judges. Returns whether a state has changed. */
    boolean tick(long now) {
        List<EndpointSample> samples = unsent.entrySet().stream()
                .map(one ->
                        new EndpointSample(one.getKey().upstream(), one.getKey().endpoint(), one.getValue()))
                .toList();
        unsent.clear();
        for (EndpointSample one : samples) {
            OutlierTable table = tables.get(one.upstream());
            if (table != null) {
                table.addLocal(one.endpoint(), one.sample(), now);
            }
        }
        for (UpstreamPlan upstream : upstreams) {
            long slow = table(upstream).slowNanos(now);
            Arrays.stream(upstream.endpoints()).forEach(plan -> plan.status().setSlowNanos(slow));
        }
        boolean changed = false;
        if (judge.equals(self)) {
            received(samples, now);
            for (OutlierTable table : tables.values()) {
                changed |= table.judge(now);
            }
        } else if (!samples.isEmpty()) {
            MessageParts.of(samples, one -> SAMPLE_BYTES + MessageParts.bytes(one.upstream() + one.endpoint()))
                    .forEach(part -> send.accept(judge, new Samples(part)));
        }
        return changed;
    }

    /** The time until a {@link #tick} is due without new samples. */
    OptionalLong nanosUntilDue(long now) {
        return judge.equals(self)
                ? tables.values().stream()
                        .flatMapToLong(table -> table.nanosUntilDue(now).stream())
                        .min()
                : OptionalLong.empty();
    }

    /** For this node's report; null unless it judges the endpoint. */
    @Nullable
    Outlier published(EndpointPlan endpoint) {
        OutlierTable table = judge.equals(self) ? tables.get(endpoint.upstream()) : null;
        return table == null ? null : table.state(endpoint.id());
    }

    /** Adds the outliers to the statuses of an upstream's endpoints, as the judge has last reported them. */
    Map<String, HealthStatus> apply(
            UpstreamPlan upstream, Map<String, HealthStatus> statuses, Map<String, NodeHealth> reports, long now) {
        if (!upstream.findsOutliers()) {
            return statuses;
        }
        OutlierTable table = table(upstream);
        NodeHealth report = judge.equals(self) ? null : reports.get(judge);
        if (report != null) {
            for (String id : statuses.keySet()) {
                Outlier state = report.endpoints()
                        .getOrDefault(HealthView.key(upstream.name(), id), Report.NONE)
                        .outlier();
                if (state != null) {
                    table.adopt(id, state, now);
                }
            }
        }
        return table.apply(
                statuses,
                Arrays.stream(upstream.endpoints())
                        .filter(plan -> plan.weight() > 0)
                        .map(EndpointPlan::id)
                        .collect(Collectors.toSet()));
    }
}
