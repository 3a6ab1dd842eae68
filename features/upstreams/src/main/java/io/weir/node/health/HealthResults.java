package io.weir.node.health;

import io.weir.config.model.Upstream.Health;
import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.node.health.HealthService.Outage;
import io.weir.node.health.decide.HealthStatus;
import io.weir.node.health.decide.HealthView;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.Shares;
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.cluster.HealthMessage.NodeLoad;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The monitor's latest results. Readable from any thread, written only by the monitor. */
final class HealthResults {
    /** Extracts the address from {@code UniqueAddress(pekko://weir@10.0.0.1:7400,123)}. */
    private static final Pattern ADDRESS = Pattern.compile("^.*@([^,]*),.*$");

    private volatile Judged judged = new Judged(
            Snapshot.EMPTY, Map.of(), new HealthView(Map.of(), Set.of(), Set.of()), HealthView.hash(Map.of()));
    private volatile Map<String, NodeLoad> loadByNode = Map.of();
    private volatile Map<String, Instant> downSince = Map.of();

    private record Judged(Snapshot snapshot, Map<String, HealthStatus> verdicts, HealthView view, String hash) {}

    private final InstantSource clock;

    HealthResults(InstantSource clock) {
        this.clock = clock;
    }

    void verdicts(Snapshot snapshot, Map<String, HealthStatus> verdicts, HealthView view) {
        judged = new Judged(snapshot, Map.copyOf(verdicts), view, HealthView.hash(verdicts));
        Instant now = clock.instant().truncatedTo(ChronoUnit.SECONDS);
        downSince = verdicts.entrySet().stream()
                .filter(entry -> !entry.getValue().usable())
                .map(Map.Entry::getKey)
                .collect(Collectors.toMap(key -> key, key -> downSince.getOrDefault(key, now)));
    }

    /** For a snapshot with the same endpoints. */
    void setSnapshot(Snapshot snapshot) {
        Judged last = judged;
        judged = new Judged(snapshot, last.verdicts, last.view, last.hash);
    }

    List<Outage> outages() {
        Judged now = judged;
        return downSince.isEmpty()
                ? List.of()
                : now.snapshot().upstreams().values().stream()
                        .map(upstream -> outage(now, upstream))
                        .filter(outage -> !outage.reasons().isEmpty())
                        .toList();
    }

    private Outage outage(Judged now, UpstreamPlan upstream) {
        Map<String, String> reasons = new TreeMap<>();
        Instant first = Instant.MAX;
        int endpoints = 0;
        for (EndpointPlan plan : upstream.nearest()) {
            String key = HealthView.key(upstream.name(), plan.id());
            HealthStatus status = now.verdicts().getOrDefault(key, HealthStatus.HEALTHY);
            if (status.draining() || isOutOfReach(plan, status)) {
                continue;
            }
            endpoints++;
            Instant since = downSince.get(key);
            if (since != null && !status.usable()) {
                reasons.put(
                        plan.id(),
                        status.reasons().stream()
                                .map(HealthStatus.Reason::detail)
                                .findFirst()
                                .orElse("unusable"));
                first = since.isBefore(first) ? since : first;
            }
        }
        boolean failsOver = Arrays.stream(upstream.endpoints())
                .anyMatch(plan -> plan.origin().far()
                        && plan.isServing()
                        && !plan.isNew()
                        && plan.status().usable());
        return new Outage(upstream.name(), endpoints, reasons, first, failsOver);
    }

    private static boolean isOutOfReach(EndpointPlan plan, HealthStatus status) {
        return plan.origin().far() && !status.usable() && !status.hasPassed();
    }

    void loads(Collection<NodeLoad> loads) {
        Map<String, NodeLoad> byNode = new HashMap<>();
        loads.forEach(load -> byNode.put(load.node(), load));
        loadByNode = Map.copyOf(byNode);
    }

    String viewHash() {
        return judged.hash();
    }

    Map<String, String> viewHashes() {
        Map<String, String> hashes = new TreeMap<>();
        loadByNode.values().forEach(load -> hashes.put(load.name(), load.viewHash()));
        return hashes;
    }

    /** All names under which the endpoints called {@code endpoint} may be drained; empty if there is none. */
    Set<String> namesOf(String upstream, String endpoint) {
        return Stream.ofNullable(judged.snapshot().upstreams().get(upstream))
                .flatMap(plan -> Arrays.stream(plan.endpoints()))
                .filter(plan -> plan.isCalled(endpoint))
                .flatMap(plan -> Stream.of(plan.origin().name(), plan.origin().addressText()))
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toSet());
    }

    List<EndpointHealth> endpoints() {
        Judged now = judged;
        List<EndpointHealth> all = new ArrayList<>();
        for (UpstreamPlan upstream : new TreeMap<>(now.snapshot().upstreams()).values()) {
            Map<String, List<String>> reduced = Shares.reasons(upstream, System.nanoTime());
            for (EndpointPlan plan : upstream.endpoints()) {
                all.add(health(now, upstream, plan, reduced.getOrDefault(plan.id(), List.of())));
            }
        }
        return all;
    }

    private EndpointHealth health(Judged now, UpstreamPlan upstream, EndpointPlan plan, List<String> reduced) {
        String key = HealthView.key(upstream.name(), plan.id());
        HealthStatus verdict = now.verdicts().getOrDefault(key, plan.isNew() ? HealthStatus.NEW : HealthStatus.HEALTHY);
        int probers =
                upstream.model().health().active().map(Health.Active::probers).orElse(0);
        List<String> names = HealthView.chooseProbers(
                        key, now.view().live(), now.view().zones(), probers)
                .stream()
                .map(this::nameOf)
                .toList();
        int inFlight = 0;
        for (NodeLoad load : loadByNode.values()) {
            inFlight += load.inFlight().getOrDefault(key, 0);
        }
        return new EndpointHealth(
                upstream.name(),
                plan.id(),
                plan.weight(),
                verdict.usable(),
                verdict.draining(),
                inFlight,
                Stream.concat(verdict.reasons().stream().map(reason -> reason.text(this::nameOf)), reduced.stream())
                        .toList(),
                names,
                !reduced.isEmpty() || verdict.has(HealthStatus.Reason.Kind.TRIAL),
                plan.origin().region(),
                isOutOfReach(plan, verdict));
    }

    /** The member's name, or its address if it has not sent one yet. */
    String nameOf(String member) {
        NodeLoad load = loadByNode.get(member);
        return load == null ? ADDRESS.matcher(member).replaceFirst("$1") : load.name();
    }
}
