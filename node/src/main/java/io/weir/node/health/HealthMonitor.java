package io.weir.node.health;

import io.weir.config.model.Upstream.Health;
import io.weir.node.cluster.Members;
import io.weir.node.health.ClusterHealth.HealthPorts;
import io.weir.node.health.decide.DrainMode;
import io.weir.node.health.decide.HealthStatus;
import io.weir.node.health.decide.HealthView;
import io.weir.node.state.EndpointObservations;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.Probes;
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.cluster.HealthMessage;
import io.weir.protocol.cluster.HealthMessage.NodeHealth;
import io.weir.protocol.cluster.HealthMessage.NodeHealthPart;
import io.weir.protocol.cluster.HealthMessage.NodeLoad;
import io.weir.protocol.cluster.HealthMessage.Report;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's health monitor. Probes its assigned endpoints, broadcasts its observations (on change, and every second in
 * case of loss), and applies the status that {@link HealthView} derives from all nodes' reports.
 */
final class HealthMonitor extends AbstractBehavior<HealthCommand> {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    static final Duration TICK = Duration.ofMillis(100);

    /** In-flight counts are sent every second tick (200 ms). */
    private static final int LOAD_EVERY_TICKS = 2;

    private static final int REPEAT_EVERY_TICKS = 10;

    private final HealthPorts ports;
    private final HealthResults healthResults;
    private final String self;
    private final Map<String, WatchedEndpoint> watched = new TreeMap<>();
    private final Map<String, NodeHealth> observed = new HashMap<>();
    private final Map<String, NodeLoad> loads = new HashMap<>();
    private final HealthReportChunks parts = new HealthReportChunks();
    private Set<ActorRef<HealthMessage>> peers = Set.of();
    private final ActorRef<HealthMessage> own;
    private final EndpointLog log;
    private Set<String> live;
    private Set<String> drained = Set.of();
    private Snapshot snapshot = Snapshot.EMPTY;
    private Map<String, Report> lastSent = Map.of();

    private boolean observationsChanged;
    private boolean concluding;
    private long version;
    private long ticks;

    HealthMonitor(
            ActorContext<HealthCommand> context,
            HealthPorts ports,
            HealthResults healthResults,
            ActorRef<HealthMessage> own) {
        super(context);
        this.ports = ports;
        this.healthResults = healthResults;
        this.own = own;
        this.log = new EndpointLog(healthResults::nameOf, LOG::info, LOG::warn);
        Members members = Members.of(context.getSystem());
        this.self = Members.id(members.self());
        this.live = Members.ids(members.active());
        // Seed from the wall clock, so that versions keep increasing across restarts.
        this.version = System.currentTimeMillis() << 20;
    }

    @Override
    public Receive<HealthCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(HealthCommand.Wire.class, wire -> then(() -> onMessage(wire.message())))
                .onMessage(HealthCommand.Peers.class, found -> then(() -> onPeers(found)))
                .onMessage(HealthCommand.MembersChanged.class, changed -> then(this::membersChanged))
                .onMessage(HealthCommand.SnapshotActivated.class, active -> then(() -> watch(active.snapshot())))
                .onMessage(HealthCommand.Observed.class, seen -> then(() -> observed(seen.observations())))
                .onMessage(HealthCommand.Failing.class, failing -> then(() -> failing(failing.endpoint())))
                .onMessage(HealthCommand.ProbeEnded.class, ended -> then(() -> probed(ended)))
                .onMessage(
                        HealthCommand.DrainsChanged.class,
                        changed -> then(() -> {
                            drained = changed.drained();
                            changed();
                        }))
                .onMessage(HealthCommand.Changed.class, changed -> then(this::conclude))
                .onMessage(HealthCommand.Tick.class, tick -> then(this::tick))
                .build();
    }

    private Behavior<HealthCommand> then(Runnable effect) {
        effect.run();
        return this;
    }

    private void tick() {
        long now = System.nanoTime();
        ticks++;
        for (WatchedEndpoint endpoint : watched.values()) {
            if (endpoint.ejectionIsOver(now)) {
                changing(endpoint, endpoint::endEjection);
            }
        }
        startDueProbes(now);
        ActorRef<HealthCommand> me = getContext().getSelf();
        ports.observations().collect(seen -> me.tell(new HealthCommand.Observed(seen)));
        if (ticks % LOAD_EVERY_TICKS == 0) {
            broadcastLoad();
        }
        if (ticks % REPEAT_EVERY_TICKS == 0) {
            broadcastHealth();
        }
    }

    private void startDueProbes(long nowNanos) {
        ActorRef<HealthCommand> me = getContext().getSelf();
        for (WatchedEndpoint endpoint : watched.values()) {
            Health.Active active = endpoint.active().orElse(null);
            if (active == null) {
                continue;
            }
            if (!endpoint.isEjected() && !endpoint.isProbedBy(self, live, active.probers())) {
                if (endpoint.isKnown()) {
                    changing(endpoint, endpoint::stopProbing);
                } else {
                    endpoint.stopProbing();
                }
            } else if (endpoint.beginProbe(nowNanos)) {
                SocketAddress address = endpoint.plan().address();
                ports.probes()
                        .probe(
                                endpoint.plan(),
                                active,
                                result -> me.tell(new HealthCommand.ProbeEnded(endpoint.key(), address, result)));
            }
        }
    }

    private void probed(HealthCommand.ProbeEnded ended) {
        WatchedEndpoint endpoint = watched.get(ended.key());
        if (endpoint != null && endpoint.plan().address().equals(ended.address())) {
            Probes.Result result = ended.result();
            changing(endpoint, () -> endpoint.probed(result.healthy(), result.reason()));
        }
    }

    /** Runs the step and schedules a broadcast if it changed this node's report. */
    private void changing(WatchedEndpoint endpoint, Runnable step) {
        Report before = endpoint.report();
        step.run();
        if (!before.equals(endpoint.report())) {
            observationsChanged = true;
            changed();
        }
    }

    private void changed() {
        if (!concluding) {
            concluding = true;
            getContext().getSelf().tell(HealthCommand.Changed.CHANGED);
        }
    }

    private void conclude() {
        concluding = false;
        if (observationsChanged) {
            observationsChanged = false;
            broadcastIfChanged();
        }
        updateStatus();
    }

    private void failing(EndpointStatus status) {
        WatchedEndpoint endpoint = watched.get(HealthView.key(status.upstream(), status.endpoint()));
        if (endpoint != null) {
            changing(endpoint, () -> endpoint.eject(System.nanoTime()));
        }
    }

    private void observed(List<EndpointObservations.EndpointObservation> seen) {
        seen.forEach(observation -> {
            EndpointStatus status = observation.endpoint();
            WatchedEndpoint endpoint = watched.get(HealthView.key(status.upstream(), status.endpoint()));
            if (endpoint != null) {
                endpoint.setInFlight(observation.inFlight());
            }
        });
    }

    private void onMessage(HealthMessage message) {
        if (message instanceof NodeHealth health) {
            onMessage(health);
        } else if (message instanceof NodeHealthPart part && isNew(part.node(), part.version())) {
            parts.add(part).ifPresent(this::onMessage);
        } else if (message instanceof NodeLoad load && !load.node().equals(self)) {
            loads.put(load.node(), load);
            applyLoads();
        }
    }

    private void onMessage(NodeHealth health) {
        if (isNew(health.node(), health.version())) {
            observed.put(health.node(), health);
            changed();
        }
    }

    private boolean isNew(String node, long newer) {
        NodeHealth known = observed.get(node);
        return !node.equals(self) && (known == null || known.version() < newer);
    }

    private void onPeers(HealthCommand.Peers found) {
        peers = new HashSet<>(found.listing().getServiceInstances(ClusterHealth.MONITORS));
        peers.remove(own);
        broadcastHealth();
    }

    private void membersChanged() {
        Members view = Members.of(getContext().getSystem());
        // A node that is leaving or down may be the last one that serves, and then probes by itself.
        live = view.active().isEmpty() ? Set.of(self) : Members.ids(view.active());
        Set<String> members = Members.ids(view.all());
        observed.keySet().retainAll(members);
        parts.retain(members);
        loads.keySet().retainAll(live);
        applyLoads();
        changed();
    }

    private void watch(Snapshot next) {
        snapshot = next;
        Set<String> current = new HashSet<>();
        long now = System.nanoTime();
        List<WatchedEndpoint> added = new ArrayList<>();
        for (UpstreamPlan upstream : next.upstreams().values()) {
            for (EndpointPlan plan : upstream.endpoints()) {
                Health settings = upstream.model().health();
                String key = HealthView.key(plan.upstream(), plan.id());
                current.add(key);
                watched.computeIfAbsent(key, k -> {
                            WatchedEndpoint endpoint = new WatchedEndpoint(plan, settings, now);
                            added.add(endpoint);
                            return endpoint;
                        })
                        .replace(plan, settings, now);
            }
        }
        removeAllBut(current, added);
        startDueProbes(now);
        observationsChanged = true;
        changed();
    }

    /** An endpoint whose id changes, because its name gains or loses a second address, keeps its status. */
    private void removeAllBut(Set<String> current, List<WatchedEndpoint> added) {
        Map<String, HealthStatus> byAddress = new HashMap<>();
        watched.forEach((key, endpoint) -> {
            if (!current.contains(key)) {
                byAddress.put(addressKey(endpoint.plan()), endpoint.status());
                endpoint.plan().status().setHasPassed(false); // in case it is added again
            }
        });
        watched.keySet().retainAll(current);
        added.forEach(
                endpoint -> endpoint.setStatus(byAddress.getOrDefault(addressKey(endpoint.plan()), HealthStatus.NEW)));
    }

    private static String addressKey(EndpointPlan plan) {
        return HealthView.key(
                plan.upstream(), plan.isUnresolved() ? plan.id() : plan.origin().addressText());
    }

    private HealthStatus lastStatus(String upstream, String id) {
        WatchedEndpoint endpoint = watched.get(HealthView.key(upstream, id));
        return endpoint == null ? HealthStatus.NEW : endpoint.status();
    }

    private void broadcastIfChanged() {
        Map<String, Report> now = new TreeMap<>();
        watched.forEach((key, endpoint) -> {
            Report report = endpoint.report();
            if (!report.equals(Report.NONE)) {
                now.put(key, report);
            }
        });
        if (!now.equals(lastSent)) {
            lastSent = now;
            version++;
            observed.put(self, new NodeHealth(self, version, now));
            broadcastHealth();
        }
    }

    private void broadcastLoad() {
        Map<String, Integer> inFlight = new TreeMap<>();
        watched.forEach((key, endpoint) -> {
            if (endpoint.inFlight() > 0) {
                inFlight.put(key, endpoint.inFlight());
            }
        });
        NodeLoad load = new NodeLoad(self, ports.nodeName(), healthResults.viewHash(), inFlight);
        loads.put(self, load);
        HealthMessage message = HealthReportChunks.truncate(load);
        peers.forEach(peer -> peer.tell(message));
        applyLoads();
    }

    private void applyLoads() {
        healthResults.loads(loads.values());
        watched.forEach((key, endpoint) -> {
            int elsewhere = 0;
            for (NodeLoad load : loads.values()) {
                elsewhere += load.node().equals(self) ? 0 : load.inFlight().getOrDefault(key, 0);
            }
            endpoint.plan().status().setRemoteInFlight(elsewhere);
        });
    }

    private void updateStatus() {
        HealthView view = new HealthView(observed, live, drainedIds());
        Map<String, HealthStatus> verdicts = new TreeMap<>();
        for (UpstreamPlan upstream : snapshot.upstreams().values()) {
            List<String> endpoints =
                    Arrays.stream(upstream.endpoints()).map(EndpointPlan::id).toList();
            int probers = upstream.model()
                    .health()
                    .active()
                    .map(Health.Active::probers)
                    .orElse(0);
            boolean tiered = Arrays.stream(upstream.endpoints())
                            .map(plan -> plan.origin().priority())
                            .distinct()
                            .count()
                    > 1;
            view.verdicts(upstream.name(), endpoints, probers, tiered, id -> lastStatus(upstream.name(), id))
                    .forEach((endpoint, verdict) -> verdicts.put(HealthView.key(upstream.name(), endpoint), verdict));
        }
        watched.forEach((key, endpoint) -> {
            HealthStatus verdict = verdicts.get(key);
            if (verdict != null) {
                updateStatus(endpoint.plan().status(), verdict);
            }
        });
        closeConnections(verdicts);
        watched.forEach((key, endpoint) -> endpoint.setStatus(verdicts.getOrDefault(key, endpoint.status())));
        healthResults.verdicts(snapshot, verdicts, live);
        log.update(verdicts, System.nanoTime());
    }

    /**
     * Closes the connections of endpoints that have become unhealthy. When an endpoint recovers, it closes those of all unhealthy
     * ones again: they have received new connections if the upstream was below its panic threshold.
     */
    private void closeConnections(Map<String, HealthStatus> next) {
        Set<EndpointStatus> closing = new HashSet<>();
        for (UpstreamPlan upstream : snapshot.upstreams().values()) {
            if (!upstream.model().health().closesConnections()) {
                continue;
            }
            Set<EndpointStatus> down = new HashSet<>();
            boolean recovered = false;
            for (EndpointPlan plan : upstream.endpoints()) {
                String key = HealthView.key(upstream.name(), plan.id());
                boolean wasDown = lastStatus(upstream.name(), plan.id()).isDown();
                if (next.getOrDefault(key, HealthStatus.HEALTHY).isDown()) {
                    (wasDown ? down : closing).add(plan.status());
                } else {
                    recovered |= wasDown;
                }
            }
            if (recovered) {
                closing.addAll(down);
            }
        }
        if (!closing.isEmpty()) {
            ports.probes().closeConnections(closing);
        }
    }

    /** An operator may have drained an endpoint by its name or by its address. */
    private Set<String> drainedIds() {
        Set<String> ids = new HashSet<>();
        if (!drained.isEmpty()) {
            watched.forEach((key, endpoint) -> {
                EndpointPlan plan = endpoint.plan();
                for (String name : List.of(plan.origin().name(), plan.origin().addressText())) {
                    String called = HealthView.key(plan.upstream(), name);
                    if (drained.contains(called)) {
                        ids.add(key);
                    }
                    if (drained.contains(DrainMode.moveKey(called))) {
                        ids.add(DrainMode.moveKey(key));
                    }
                }
            });
        }
        return ids;
    }

    private void updateStatus(EndpointStatus status, HealthStatus verdict) {
        boolean moves = verdict.drain() == DrainMode.SESSIONS_MOVE;
        if (verdict.usable() && !moves && (!status.usable() || status.movesSessions())) {
            ports.returning().accept(status);
        }
        status.setUsable(verdict.usable());
        status.setHasPassed(verdict.hasPassed());
        status.setDraining(verdict.draining());
        status.setMovesSessions(moves);
    }

    private void broadcastHealth() {
        NodeHealth health = new NodeHealth(self, version, lastSent);
        List<NodeHealthPart> all = HealthReportChunks.of(health);
        List<? extends HealthMessage> messages = all.size() == 1 ? List.of(health) : all;
        peers.forEach(peer -> messages.forEach(peer::tell));
    }
}
