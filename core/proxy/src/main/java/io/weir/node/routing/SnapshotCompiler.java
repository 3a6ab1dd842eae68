package io.weir.node.routing;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerTcp;
import io.weir.config.size.HeapGuard.HeapFullException;
import io.weir.node.networks.ListOpener;
import io.weir.node.state.Compilation;
import io.weir.node.state.DataSources;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.HostResolver;
import io.weir.node.state.RoutePlan.WeightedTargets;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshot.TcpPlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.ServerNameTable;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.Caches;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.StagingException;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;

/** Compiles a valid configuration into a snapshot. May block on DNS, so must not run on an event loop. Thread-safe. */
public final class SnapshotCompiler {
    private final CompilerPorts ports;
    private final CompiledCache cache;
    private final Map<Class<?>, Object> ofModules = new ConcurrentHashMap<>();

    /** Weak, so that a discarded revision takes no memory. */
    private volatile WeakReference<RouteCompiler.CompiledRouting> previous = new WeakReference<>(null);

    private volatile UpstreamPlans lastUpstreams = UpstreamPlans.NONE;

    public SnapshotCompiler(CompilerPorts ports) {
        this(ports, new CompiledCache(ports.services().get(NodeClock.class)));
    }

    public SnapshotCompiler(CompilerPorts ports, CompiledCache cache) {
        this.ports = ports;
        this.cache = cache;
    }

    /**
     * @param document has passed validation: all references lead somewhere. A host that cannot be resolved now is no
     *     error: its endpoint is left unresolved, and connecting to it fails
     * @throws StagingException when something outside the document that it refers to cannot be used
     */
    public Snapshot compile(long revision, String documentHash, GatewayConfig document) {
        return compile(revision, documentHash, document, new Compilation());
    }

    /** @throws CancellationException if the compilation is cancelled */
    public Snapshot compile(long revision, String documentHash, GatewayConfig document, Compilation compilation) {
        try {
            return compiled(revision, documentHash, document, compilation);
        } catch (HeapFullException e) {
            throw new StagingException(e.reason());
        }
    }

    private Snapshot compiled(long revision, String documentHash, GatewayConfig document, Compilation compilation) {
        compilation.workOn("its policies");
        FilterChain chain = new FilterChain(document, ports, ofModules, cache, compilation, PolicyModule.all());
        compilation.workOn("its upstreams");
        UpstreamPlans plans = lastUpstreams.next(document, chain, ports);
        lastUpstreams = plans;
        Map<String, UpstreamPlan> upstreams = plans.byName();
        compilation.workOn("its routes");
        RouteCompiler.CompiledRouting routing = new RouteCompiler(document, upstreams, chain, previous.get()).compile();
        previous = new WeakReference<>(routing);
        ListOpener lists = chain.service(ListOpener.class);
        document.listeners().forEach(listener -> lists.open(listener.trusted()));
        return new Snapshot(
                revision,
                documentHash,
                document,
                document.listeners(),
                routing,
                upstreams,
                tcp(document, upstreams),
                chain.locator(),
                lists.opened(),
                chain.service(DataSources.OfRevision.class).used());
    }

    private static Map<String, TcpPlan> tcp(GatewayConfig document, Map<String, UpstreamPlan> upstreams) {
        Map<String, TcpPlan> plans = new HashMap<>();
        for (Listener listener : document.listeners()) {
            listener.relay().ifPresent(tcp -> plans.put(listener.name(), plan(tcp, upstreams)));
        }
        return plans;
    }

    private static TcpPlan plan(ListenerTcp tcp, Map<String, UpstreamPlan> upstreams) {
        Map<String, WeightedTargets> byName = new HashMap<>();
        tcp.byName().forEach((name, targets) -> byName.put(name, WeightedTargets.of(targets, upstreams, null)));
        return new TcpPlan(
                new ServerNameTable<>(byName),
                tcp.to().isEmpty() ? null : WeightedTargets.of(tcp.to(), upstreams, null));
    }

    /** Compiles for replays, without touching the caches, endpoints and TLS contexts of the live revision. */
    public Snapshot compileCandidate(GatewayConfig document) {
        return new SnapshotCompiler(
                        new CompilerPorts(
                                new EndpointStatus.EndpointStatuses(),
                                HostResolver.NONE,
                                ports.certificates(),
                                (_, _) -> null,
                                ports.secrets(),
                                ports.files(),
                                ports.workers(),
                                ports.services()
                                        .with(Caches.class, Caches.NONE)
                                        .with(
                                                DataSources.class,
                                                ports.services()
                                                        .get(DataSources.class)
                                                        .forReplays())),
                        cache)
                .compile(0, "", document);
    }
}
