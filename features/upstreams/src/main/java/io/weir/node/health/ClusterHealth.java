package io.weir.node.health;

import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.health.decide.DrainMode;
import io.weir.node.health.decide.HealthView;
import io.weir.node.state.EndpointObservations;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Probes;
import io.weir.node.state.Snapshots;
import io.weir.node.support.ReplicationResult;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Cluster-wide endpoint health: starts this node's monitor and exposes its results. */
public final class ClusterHealth implements HealthService {
    /** Where other nodes reach the monitor. */
    static final String WIRE = "weir-health/wire";

    private final HealthResults healthResults;
    private final Drains drains;
    private final HostResolver resolver;

    private ClusterHealth(HealthResults healthResults, Drains drains, HostResolver resolver) {
        this.resolver = resolver;
        this.healthResults = healthResults;
        this.drains = drains;
    }

    /**
     * Starts monitoring; call once the node has joined.
     *
     * @param returning called before an endpoint that had lost its clients receives traffic again
     */
    public static ClusterHealth start(
            ActorSystem<?> system,
            String nodeName,
            Snapshots snapshots,
            Probes probes,
            EndpointObservations observations,
            Consumer<EndpointStatus> returning,
            HostResolver resolver) {
        HealthResults healthResults = new HealthResults(NodeScope.clock(system));
        HealthPorts ports = new HealthPorts(nodeName, probes, observations, returning);
        ActorRef<HealthCommand> monitor = system.systemActorOf(
                Behaviors.setup(context -> new HealthMonitor(context, ports, healthResults)),
                "weir-health-monitor",
                Props.empty());
        // Changes that arrive while the monitor is busy share one message.
        AtomicBoolean sent = new AtomicBoolean();
        snapshots.onEndpoints(_ -> {
            if (!sent.getAndSet(true)) {
                monitor.tell(new HealthCommand.SnapshotActivated(() -> {
                    sent.set(false);
                    return snapshots.current();
                }));
            }
        });
        observations.onConsecutiveFailures(endpoint -> monitor.tell(new HealthCommand.Failing(endpoint)));
        Drains drains = Drains.start(system, drained -> monitor.tell(new HealthCommand.DrainsChanged(drained)));
        return new ClusterHealth(healthResults, drains, resolver);
    }

    @Override
    public List<EndpointHealth> endpoints() {
        return healthResults.endpoints();
    }

    @Override
    public HostResolver names() {
        return resolver;
    }

    @Override
    public List<Outage> outages() {
        return healthResults.outages();
    }

    @Override
    public String viewHash() {
        return healthResults.viewHash();
    }

    @Override
    public Map<String, String> viewHashes() {
        return healthResults.viewHashes();
    }

    @Override
    public CompletionStage<Optional<ReplicationResult>> drain(String upstream, String endpoint, DrainMode drain) {
        Set<String> names = new HashSet<>(healthResults.namesOf(upstream, endpoint));
        // A drain outlasts its endpoint, and would apply to the next server that gets the address.
        if (drain == DrainMode.NO && drains.keys.contains(HealthView.key(upstream, endpoint))) {
            names.add(endpoint);
        }
        if (names.isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return drains.set(
                        (drain == DrainMode.NO ? names : Set.of(endpoint))
                                .stream()
                                        .map(name -> HealthView.key(upstream, name))
                                        .toList(),
                        drain)
                .thenApply(Optional::of);
    }

    /** Endpoints drained by operators, in the replicated log. */
    private record Drains(SharedEntries entries, Set<String> keys) {
        /** @param listener called on every change, on any thread */
        static Drains start(ActorSystem<?> system, Consumer<Set<String>> listener) {
            Set<String> drained = ConcurrentHashMap.newKeySet();
            return new Drains(
                    SharedEntries.start(system, "drains", texts -> {
                        drained.addAll(texts.keySet());
                        drained.removeIf(key -> "".equals(texts.get(key)));
                        listener.accept(Set.copyOf(drained));
                    }),
                    drained);
        }

        /** Completes when each member has confirmed or failed to. Unreachable members catch up later. */
        CompletionStage<ReplicationResult> set(List<String> keys, DrainMode drain) {
            Map<String, String> texts = new HashMap<>();
            for (String key : keys) {
                texts.put(key, drain == DrainMode.NO ? "" : "true");
                texts.put(DrainMode.moveKey(key), drain == DrainMode.SESSIONS_MOVE ? "true" : "");
            }
            return entries.putAll(texts);
        }
    }

    /**
     * The monitor's dependencies.
     *
     * @param returning called before an endpoint that had lost its clients receives traffic again
     */
    record HealthPorts(
            String nodeName, Probes probes, EndpointObservations observations, Consumer<EndpointStatus> returning) {}
}
