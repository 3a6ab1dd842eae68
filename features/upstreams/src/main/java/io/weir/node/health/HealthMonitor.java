package io.weir.node.health;

import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Health;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Wire;
import io.weir.node.health.ClusterHealth.HealthPorts;
import io.weir.node.health.HealthCommand.Tick;
import io.weir.node.health.decide.DrainMode;
import io.weir.node.health.decide.HealthStatus;
import io.weir.node.health.decide.HealthView;
import io.weir.node.state.EndpointObservations;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.Probes;
import io.weir.node.state.Shares;
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.HealthMessage;
import io.weir.protocol.cluster.HealthMessage.NodeLoad;
import io.weir.protocol.cluster.HealthMessage.Report;
import io.weir.protocol.cluster.HealthMessage.Samples;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One node's health monitor. Probes its assigned endpoints, shares its observations by {@link HealthGossip},
 * and applies the status that {@link HealthView} derives from the reports of its region's nodes.
 */
final class HealthMonitor extends AbstractBehavior<HealthCommand> {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);

    /** Due probes are started together, at most this often. */
    private static final Duration PROBE_INTERVAL = Duration.ofMillis(100);

    private static final Duration OUTLIER_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DIGEST_INTERVAL = Duration.ofSeconds(10);
    private static final int RESTING_DIGEST_INTERVALS = 6;

    private final HealthPorts ports;
    private final HealthResults healthResults;
    private final Wire<HealthMessage> wire;
    private String self;
    private final Map<String, WatchedEndpoint> watched = new TreeMap<>();
    private final Map<String, HealthStatus> verdicts = new TreeMap<>();

    /** By upstream. With thousands of them, a change of one must not cost a pass over all. */
    private final Map<String, Seen> seen = new HashMap<>();

    /** Upstreams that have changed since the last verdicts. */
    private final Set<String> unjudged = new HashSet<>();

    private final HealthGossip gossip;
    private final OutlierDetection outliers;
    private final OnDemandTask outlierTimer;
    private final OnDemandTask probeTimer;
    private final LoadReports loads;
    private final OnDemandTask digestTimer;
    private Map<String, ActorRef<HealthMessage>> peers = Map.of();
    private long repairs;
    private boolean isHub;
    private final EndpointLog log;
    private Set<String> activeMembers = Set.of();

    /** Those of {@link #activeMembers} that share the probes. A member that is still starting would leave its part undone. */
    private Set<String> live = Set.of();

    private Map<String, String> zones = Map.of();
    private Set<String> drained = Set.of();

    private Snapshot snapshot = Snapshot.EMPTY;

    private boolean observationsChanged;
    private boolean concluding;
    private long probedNanos = System.nanoTime();
    private HealthView judgedBy = new HealthView(Map.of(), Set.of(), Set.of());

    /** @param endpoints the same array while they are unchanged */
    private record Seen(Upstream model, EndpointPlan[] endpoints) {
        Stream<String> keys() {
            return Arrays.stream(endpoints).map(plan -> HealthView.key(plan.upstream(), plan.id()));
        }
    }

    HealthMonitor(ActorContext<HealthCommand> context, HealthPorts ports, HealthResults healthResults) {
        super(context);
        this.ports = ports;
        this.healthResults = healthResults;

        this.log = new EndpointLog(healthResults::nameOf, LOG::info, LOG::warn);
        this.self = Members.id(Members.of(context.getSystem()).self());
        this.gossip = new HealthGossip(self, ports.nodeName(), () -> isHub, this::send);
        outliers = new OutlierDetection(self, this::send);
        outlierTimer = Periodic.onDemand(context, "health-outliers", OUTLIER_INTERVAL, Tick.OUTLIERS);
        probeTimer = Periodic.onDemand(context, "health-probes", PROBE_INTERVAL, Tick.PROBES);
        loads = new LoadReports(
                gossip,
                healthResults,
                watched::get,
                Periodic.onDemand(context, "health-load", LoadReports.INTERVAL, Tick.LOAD));
        digestTimer = Periodic.onDemand(context, "health-digest", DIGEST_INTERVAL, Tick.DIGEST);
        ports.observations().onInFlightChange(loads::wake);
        ActorRef<HealthCommand> me = context.getSelf();
        wire = Wire.open(context.getSystem(), ClusterHealth.WIRE, message -> me.tell(new HealthCommand.Wire(message)));
        Members.onChange(context.getSystem(), () -> me.tell(new HealthCommand.MembersChanged()));
        membersChanged();
    }

    @Override
    public Receive<HealthCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(HealthCommand.Wire.class, wire -> then(() -> onMessage(wire.message())))
                .onMessage(HealthCommand.MembersChanged.class, _ -> then(this::membersChanged))
                .onMessage(
                        HealthCommand.SnapshotActivated.class,
                        active -> then(() -> watch(active.latest().get())))
                .onMessage(HealthCommand.Observed.class, all -> then(() -> observed(all.observations())))
                .onMessage(HealthCommand.Failing.class, failing -> then(() -> failing(failing.endpoint())))
                .onMessage(HealthCommand.ProbeEnded.class, ended -> then(() -> probed(ended)))
                .onMessage(
                        HealthCommand.DrainsChanged.class,
                        changed -> then(() -> {
                            drained = changed.drained();
                            changed();
                        }))
                .onMessage(HealthCommand.Changed.class, _ -> then(this::conclude))
                .onMessageEquals(Tick.PROBES, () -> then(this::startDueProbes))
                .onMessageEquals(Tick.LOAD, () -> then(this::collectLoad))
                .onMessageEquals(Tick.OUTLIERS, () -> then(this::findOutliers))
                .onMessageEquals(Tick.DIGEST, () -> then(this::repair))
                .build();
    }

    private Behavior<HealthCommand> then(Runnable effect) {
        effect.run();
        return this;
    }

    private void send(String member, HealthMessage message) {
        ActorRef<HealthMessage> peer = peers.get(member);
        if (peer != null) {
            peer.tell(message);
        }
    }

    private void repair() {
        if (++repairs % RESTING_DIGEST_INTERVALS == 0
                || !EdgeLink.isResting(getContext().getSystem())) {
            gossip.repair();
        }
        if (!peers.isEmpty()) {
            digestTimer.wake();
        }
    }

    private void collectLoad() {
        if (loads.isDue(peers.size(), System.nanoTime())) {
            ActorRef<HealthCommand> me = getContext().getSelf();
            ports.observations().collect(all -> me.tell(new HealthCommand.Observed(all)));
        }
    }

    private void findOutliers() {
        long now = System.nanoTime();
        if (outliers.tick(now)) {
            observationsChanged = true;
            changed();
        }
        outliers.nanosUntilDue(now).ifPresent(nanos -> outlierTimer.wakeAfter(Duration.ofNanos(nanos)));
    }

    private void startDueProbes() {
        probedNanos = System.nanoTime();
        for (WatchedEndpoint endpoint : watched.values()) {
            if (endpoint.ejectionIsOver(probedNanos)) {
                changing(endpoint, endpoint::endEjection);
            }
            endpoint.active().ifPresent(active -> probeIfDue(endpoint, active));
            schedule(endpoint);
        }
    }

    private boolean probes(WatchedEndpoint endpoint) {
        return endpoint.active()
                .filter(active -> endpoint.isEjected() || endpoint.isProbedBy(self, live, zones, active.probers()))
                .isPresent();
    }

    private void probeIfDue(WatchedEndpoint endpoint, Health.Active active) {
        if (!probes(endpoint)) {
            changing(endpoint, endpoint::stopProbing);
        } else if (endpoint.beginProbe(probedNanos)) {
            SocketAddress address = endpoint.plan().address();
            ActorRef<HealthCommand> me = getContext().getSelf();
            ports.probes()
                    .probe(
                            endpoint.plan(),
                            active,
                            result -> me.tell(new HealthCommand.ProbeEnded(endpoint.key(), address, result)));
        }
    }

    private void schedule(WatchedEndpoint endpoint) {
        endpoint.nextDue(probes(endpoint))
                .ifPresent(due -> probeTimer.wakeAfter(Duration.ofNanos(
                        Math.max(due - probedNanos, PROBE_INTERVAL.toNanos()) - (System.nanoTime() - probedNanos))));
    }

    private void probed(HealthCommand.ProbeEnded ended) {
        WatchedEndpoint endpoint = watched.get(ended.key());
        if (endpoint != null && endpoint.plan().address().equals(ended.address())) {
            Probes.Result result = ended.result();
            changing(endpoint, () -> endpoint.probed(result.healthy(), result.reason()));
            if (!probes(endpoint)) {
                changing(endpoint, endpoint::stopProbing);
            }
            schedule(endpoint);
        }
    }

    /** Runs the step and schedules a broadcast if it changed this node's report. */
    private void changing(WatchedEndpoint endpoint, Runnable step) {
        Report before = endpoint.report(null);
        step.run();
        if (!before.equals(endpoint.report(null))) {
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
            schedule(endpoint);
        }
    }

    private void observed(List<EndpointObservations.EndpointObservation> observations) {
        observations.forEach(observation -> {
            EndpointStatus status = observation.endpoint();
            WatchedEndpoint endpoint = watched.get(HealthView.key(status.upstream(), status.endpoint()));
            UpstreamPlan upstream = snapshot.upstreams().get(status.upstream());
            if (endpoint != null && upstream != null) {
                loads.observed(endpoint, upstream, observation);
            }
            if (observation.sample().requests() > 0) {
                outliers.observed(status, observation.sample());
                outlierTimer.wake();
            }
        });
        loads.publish();
        long now = System.nanoTime();
        for (UpstreamPlan upstream : snapshot.upstreams().values()) {
            Shares.reasons(upstream, now)
                    .forEach((id, reasons) -> log.reduced(HealthView.key(upstream.name(), id), reasons, now));
        }
    }

    private void onMessage(HealthMessage message) {
        if (message instanceof Samples samples) {
            outliers.received(samples.samples(), System.nanoTime());
            outlierTimer.wake();
        } else if (gossip.onMessage(message)) {
            Set<String> running = running();
            if (!running.equals(live)) {
                live = running;
                probeTimer.wake();
            }
            changed();
        } else if (message instanceof NodeLoad) {
            loads.apply();
        }
    }

    private void membersChanged() {
        ActorSystem<?> system = getContext().getSystem();
        Members all = Members.of(system);
        if (!self.equals(Members.id(all.self()))) {
            self = Members.id(all.self());
            gossip.continueAs(self);
            outliers.continueAs(self);
        }
        Members view = all.observers();
        // An edge node stands in while its region has no core node.
        String judge = view.oldestActiveCore()
                .or(() -> view.count() < all.count() ? view.active().stream().findFirst() : Optional.empty())
                .map(Members::id)
                .orElse(self);
        isHub = view.isCore() || view.count() < all.count() && judge.equals(self);
        // An isolated core node watches no edge nodes except those of its region, so the last reports of the others
        // would never end.
        boolean watchesEdges = !all.isCore() || !all.isIsolated() || all.hasRegions();
        List<Member> reporting = view.active().stream()
                .filter(member -> watchesEdges || Members.isCore(member))
                .toList();

        Set<String> next = Members.ids(reporting);
        activeMembers.stream().filter(member -> !next.contains(member)).forEach(gossip::forgetReport);
        activeMembers = next;
        zones = view.active().stream().collect(Collectors.toMap(Members::id, Members::zone));
        Map<String, HealthGossip.Peer> reachable = new HashMap<>();
        Map<String, ActorRef<HealthMessage>> wires = new HashMap<>();
        for (Member member : view.serving()) {
            if (view.isReachable(member) && !view.isSelf(member) && (watchesEdges || Members.isCore(member))) {
                reachable.put(
                        Members.id(member),
                        new HealthGossip.Peer(Members.isCore(member) || judge.equals(Members.id(member))));
                wires.put(Members.id(member), wire.on(member.address()));
            }
        }
        peers = wires;
        if (outliers.setJudge(judge)) {
            observationsChanged = true;
            outlierTimer.wake();
        }
        gossip.onMembers(Members.ids(view.all()), reachable);
        live = running();
        probeTimer.wake();
        digestTimer.wake();
        loads.apply();
        changed();
    }

    /** A node that is leaving or down may be the last one that serves, and then probes by itself. */
    private Set<String> running() {
        Set<String> running = activeMembers.stream()
                .filter(member -> member.equals(self) || gossip.isRunning(member))
                .collect(Collectors.toSet());
        return running.isEmpty() ? Set.of(self) : running;
    }

    private void watch(Snapshot next) {
        snapshot = next;
        if (!next.upstreams().isEmpty()) {
            gossip.announce();
        }
        loads.watch(next);
        // The keys of the upstreams that have changed, before and now.
        Set<String> before = new HashSet<>();
        Set<String> current = new HashSet<>();
        long now = System.nanoTime();
        List<WatchedEndpoint> added = new ArrayList<>();
        seen.values().removeIf(old -> {
            UpstreamPlan upstream = next.upstreams().get(old.model.name());
            boolean differs = upstream == null || !old.equals(new Seen(upstream.model(), upstream.endpoints()));
            if (differs) {
                old.keys().forEach(before::add);
            }
            return differs;
        });
        for (UpstreamPlan upstream : next.upstreams().values()) {
            EndpointPlan[] endpoints = upstream.endpoints();
            if (seen.putIfAbsent(upstream.name(), new Seen(upstream.model(), endpoints)) != null) {
                continue;
            }
            unjudged.add(upstream.name());
            for (EndpointPlan plan : endpoints) {
                Health settings = upstream.model().health();
                plan.status().changeSlowStart(now, upstream.model().balance().slowStart());
                String key = HealthView.key(plan.upstream(), plan.id());
                current.add(key);
                watched.computeIfAbsent(key, _ -> {
                            WatchedEndpoint endpoint = new WatchedEndpoint(plan, settings, now);
                            added.add(endpoint);
                            return endpoint;
                        })
                        .replace(plan, settings, now);
            }
        }
        markCold(added, before);
        before.removeAll(current);
        remove(before, added);
        outliers.watch(next.upstreams().values(), now);
        if (before.isEmpty() && current.isEmpty()) {
            healthResults.setSnapshot(next);
            return;
        }
        startDueProbes();
        loads.apply();
        observationsChanged = true;
        changed();
    }

    /**
     * An endpoint starts slowly if it is added beside others. The first endpoints of an upstream, and so all when the node starts,
     * do not; nor do the first addresses of a name.
     */
    private void markCold(List<WatchedEndpoint> added, Set<String> before) {
        Set<String> known = new HashSet<>();
        Set<WatchedEndpoint> isAdded = new HashSet<>(added);
        before.stream().flatMap(key -> Stream.ofNullable(watched.get(key))).forEach(endpoint -> {
            known.add(endpoint.plan().upstream());
            known.add(addressKey(endpoint.plan()));
        });
        for (WatchedEndpoint endpoint : added) {
            EndpointPlan plan = endpoint.plan();
            WatchedEndpoint name =
                    watched.get(HealthView.key(plan.upstream(), plan.origin().name()));
            boolean firstAddresses =
                    name != null && !isAdded.contains(name) && name.plan().isUnresolved() && !name.isCold();
            if (known.contains(plan.upstream()) && !known.contains(addressKey(plan)) && !firstAddresses) {
                endpoint.setCold();
            }
        }
    }

    /** An endpoint whose id changes, because its name gains or loses a second address, keeps its status. */
    private void remove(Set<String> keys, List<WatchedEndpoint> added) {
        Map<String, WatchedEndpoint> byAddress = new HashMap<>();
        for (String key : keys) {
            WatchedEndpoint endpoint = Objects.requireNonNull(watched.remove(key));
            verdicts.remove(key);
            loads.forget(endpoint);
            endpoint.plan().status().setRemoteInFlight(0);
            endpoint.plan().status().setInFlight(0);
            byAddress.put(addressKey(endpoint.plan()), endpoint);
            endpoint.plan().status().setHasPassed(false); // in case it is added again
        }
        for (WatchedEndpoint endpoint : added) {
            WatchedEndpoint former = byAddress.get(addressKey(endpoint.plan()));
            if (former != null) {
                endpoint.continueFrom(former);
            }
        }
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
            Report report = endpoint.report(outliers.published(endpoint.plan()));
            if (!report.equals(Report.NONE)) {
                now.put(key, report);
            }
        });
        gossip.publish(now);
    }

    private void updateStatus() {
        HealthView view = new HealthView(gossip.reports(), live, zones, drainedIds());
        boolean isSameView = view.equals(judgedBy);
        List<UpstreamPlan> due = snapshot.upstreams().values().stream()
                .filter(upstream -> !isSameView || upstream.findsOutliers() || unjudged.contains(upstream.name()))
                .toList();
        judgedBy = view;
        unjudged.clear();
        Map<String, HealthStatus> next = new HashMap<>();
        long now = System.nanoTime();
        for (UpstreamPlan upstream : due) {
            List<String> endpoints =
                    Arrays.stream(upstream.endpoints()).map(EndpointPlan::id).toList();
            int probers = upstream.model()
                    .health()
                    .active()
                    .map(Health.Active::probers)
                    .orElse(0);
            boolean tiered = upstream.model().balance().kind() == Upstream.Balance.Kind.FIRST
                    || Arrays.stream(upstream.endpoints())
                                    .map(plan -> plan.origin().tier())
                                    .distinct()
                                    .count()
                            > 1;
            Set<String> far = Arrays.stream(upstream.endpoints())
                    .filter(plan -> plan.origin().far())
                    .map(EndpointPlan::id)
                    .collect(Collectors.toSet());
            Map<String, HealthStatus> checked = view.verdicts(
                    upstream.name(), endpoints, probers, tiered, far, id -> lastStatus(upstream.name(), id));
            outliers.apply(upstream, checked, gossip.reports(), now)
                    .forEach((endpoint, verdict) -> next.put(HealthView.key(upstream.name(), endpoint), verdict));
        }
        // The endpoints may have changed again since the last snapshot.
        next.keySet().retainAll(watched.keySet());
        next.forEach((key, verdict) -> {
            WatchedEndpoint endpoint = watched.get(key);
            if (endpoint != null) {
                UpstreamPlan upstream = snapshot.upstreams().get(endpoint.plan().upstream());
                if (endpoint.beginsToServe(verdict) && upstream != null) {
                    endpoint.plan()
                            .status()
                            .startSlowly(now, upstream.model().balance().slowStart());
                }
                updateStatus(endpoint.plan().status(), verdict);
            }
        });
        closeConnections(due, next);
        next.forEach((key, verdict) -> Objects.requireNonNull(watched.get(key)).setStatus(verdict));
        verdicts.putAll(next);
        healthResults.verdicts(snapshot, verdicts, view);
        loads.wake();
        log.update(verdicts, now);
    }

    /**
     * Closes the connections of endpoints that have become unhealthy. When an endpoint recovers, it closes those of all unhealthy
     * ones again: they have received new connections if the upstream was below its panic threshold.
     */
    private void closeConnections(List<UpstreamPlan> upstreams, Map<String, HealthStatus> next) {
        Set<EndpointStatus> closing = new HashSet<>();
        for (UpstreamPlan upstream : upstreams) {
            if (!upstream.model().health().closesConnections()) {
                continue;
            }
            Set<EndpointStatus> down = new HashSet<>();
            boolean recovered = false;
            for (EndpointPlan plan : upstream.endpoints()) {
                String key = HealthView.key(upstream.name(), plan.id());
                boolean wasDown = lastStatus(upstream.name(), plan.id()).isDown();
                if (next.getOrDefault(key, HealthStatus.HEALTHY).isDown()) {
                    (wasDown ? down : closing)
                            .addAll(Objects.requireNonNull(watched.get(key)).connectionOwners());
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
        status.setOnTrial(verdict.has(HealthStatus.Reason.Kind.TRIAL));
        status.setReasons(verdict.reasons().stream()
                .map(reason -> reason.text(healthResults::nameOf))
                .toList());
        status.setUsable(verdict.usable());
        status.setHasPassed(verdict.hasPassed());
        status.setDraining(verdict.draining());
        status.setMovesSessions(moves);
    }
}
