package io.weir.node.dataplane;

import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HostPort;
import io.weir.config.model.Upstream.Health;
import io.weir.node.balancing.EndpointPickers;
import io.weir.node.dataplane.accept.ListenerSet;
import io.weir.node.dataplane.accept.ListenerSet.PeerListener;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.exchange.LoopExchanges;
import io.weir.node.dataplane.loop.EventLoops;
import io.weir.node.dataplane.loop.IoTransport;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.dataplane.loop.OwnConnections;
import io.weir.node.dataplane.loop.Sockets;
import io.weir.node.dataplane.peer.PeerLoop;
import io.weir.node.dataplane.tls.ListenerTlsManager;
import io.weir.node.dataplane.tls.PeerTls;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.dataplane.upstream.HealthProbe;
import io.weir.node.dataplane.upstream.UpstreamPools;
import io.weir.node.state.EndpointObservations;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.ExplainService;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.NodeResources;
import io.weir.node.state.Probes;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import io.weir.policy.api.Filter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Wires a node's data plane: one event loop per core, each with its own sockets, exchanges and connections. Loops share
 * only the snapshot. Thread-safe.
 */
public final class DataPlane implements EndpointObservations, Probes {
    private static final long POLL_MILLIS = 5;
    private static final long CLOSING_NANOS = 500_000_000L;

    /** Never reached. With 0, requests would skip the code that watches the lag. */
    private static final Duration PRIVATE_MAX_LAG = Duration.ofHours(1);

    private final Settings settings;
    private final Sockets sockets;
    private final int maxRequests;
    private final TlsResources tls;
    private final MultiThreadIoEventLoopGroup group;
    private final List<LoopExchanges> traffic = new ArrayList<>();
    private final List<Consumer<EndpointStatus>> ejectionListeners = new CopyOnWriteArrayList<>();
    private final AtomicInteger nextProbe = new AtomicInteger();
    private final AtomicInteger polledActivity = new AtomicInteger();
    private final ListenerSet listeners;
    private final EndpointPickers pickers;
    private final ListenerTlsManager fronts;

    /** @param own null unless the data plane is private */
    private DataPlane(
            Settings settings,
            @Nullable OwnConnections own,
            Snapshots snapshots,
            EndpointPickers pickers,
            TrafficRecorder.Factory recorders,
            TlsResources tls) {
        this.settings = settings;
        this.tls = tls;
        this.pickers = pickers;
        String threads = own == null ? EventLoops.NAME : "weir-warm-up-loop";
        IoTransport.Loops loops = IoTransport.start(
                settings.transport, wanted -> new EventLoops(settings.loops, threads, wanted.handlers()));
        sockets = new Sockets(loops.transport(), settings.memory, settings.capacity.sockets(), own);
        maxRequests = settings.capacity.requests();
        group = loops.group();
        UpstreamPools.ConnectionLimits gates = new UpstreamPools.ConnectionLimits();
        for (EventExecutor executor : group) {
            int index = traffic.size();
            LoopContext loop = new LoopContext(
                    index,
                    (EventLoop) executor,
                    sockets,
                    snapshots,
                    pickers.forLoop(index),
                    recorders.forLoop(index),
                    endpoint -> ejectionListeners.forEach(listener -> listener.accept(endpoint)),
                    settings.clock);
            loop.start(settings.maxLag, settings.timers);
            traffic.add(
                    new LoopExchanges(loop, gates, tls.certificates(), maxRequests / settings.loops, settings.grace));
        }
        traffic.forEach(one -> sockets.onScarcity(one.pools()::closeSomeIdle));
        fronts = new ListenerTlsManager(tls, this::reviewConnections);
        listeners = new ListenerSet(
                traffic, settings.portOffset, settings.floatingAddresses, fronts, this::reviewConnections);
        follow(snapshots);
    }

    /** From now on, forwarded requests name this cluster, and those that have passed it too often are rejected. Any thread. */
    public void setCluster(String id) {
        Via via = Via.ofCluster(id);
        traffic.forEach(one -> one.loop().setVia(via));
    }

    private void follow(Snapshots snapshots) {
        snapshots.onActivate(_ -> onEachLoop(LoopExchanges::releaseOldRevisions));
        snapshots.onRemoval(inUse -> onEachLoop(one -> one.retain(inUse)));
    }

    private void reviewConnections() {
        onEachLoop(one -> one.connections().review());
    }

    private void onEachLoop(Consumer<LoopExchanges> task) {
        for (LoopExchanges one : traffic) {
            EventLoop events = one.loop().events();
            if (!events.isShuttingDown()) {
                events.execute(() -> task.accept(one));
            }
        }
    }

    /**
     * @param loops event loops, usually one per core
     * @param portOffset added to each listener's port
     * @param floatingAddresses these get UDP sockets of their own from each wildcard listener with HTTP/3
     * @param grace how long the connections of a removed listener may stay
     */
    public record Settings(
            Transport transport,
            int loops,
            int portOffset,
            List<InetAddress> floatingAddresses,
            NetworkMemory memory,
            NodeCapacity capacity,
            Duration maxLag,
            Duration grace,
            NodeClock clock,
            PeriodicWork timers) {}

    /** @throws IllegalStateException if the requested transport is unavailable */
    public static DataPlane start(
            Settings settings,
            Snapshots snapshots,
            EndpointPickers pickers,
            TrafficRecorder.Factory recorders,
            TlsResources tls) {
        return new DataPlane(settings, null, snapshots, pickers, recorders, tls);
    }

    /**
     * Starts a second data plane with one loop, whose listeners accept only its own connections. It has the same transport, and takes its
     * buffers from the same budget. It shares nothing else with this one.
     */
    public DataPlane startPrivate(Snapshots snapshots, TrafficRecorder.Factory recorders, TlsResources ownTls) {
        Settings own = new Settings(
                Transport.valueOf(transport().toUpperCase(Locale.ROOT)),
                1,
                0,
                List.of(),
                settings.memory,
                settings.capacity,
                PRIVATE_MAX_LAG,
                Duration.ZERO,
                settings.clock,
                new PeriodicWork());
        return new DataPlane(own, new OwnConnections(), snapshots, pickers, recorders, ownTls);
    }

    /** {@code io_uring}, {@code epoll} or {@code nio}. */
    public String transport() {
        return sockets.transport().name();
    }

    /** Any thread. */
    public NodeResources resources() {
        NetworkMemory memory = sockets.memory();
        int requests = traffic.stream().mapToInt(LoopExchanges::requests).sum();
        return new NodeResources(
                memory.used(),
                memory.limit(),
                sockets.open(),
                sockets.limit(),
                requests,
                maxRequests,
                traffic.stream().anyMatch(one -> one.loop().shedder().isShedding()));
    }

    /** Whether there has been no request and no new connection since the last call. Any thread. */
    public boolean pollIdle() {
        int now = activity();
        return polledActivity.getAndSet(now) == now && traffic.stream().allMatch(one -> one.requests() == 0);
    }

    /** Changes with each new connection, and when a request begins or ends. Any thread. */
    public int activity() {
        int sum = 0;
        for (int i = 0; i < traffic.size(); i++) {
            sum += traffic.get(i).activity();
        }
        return sum;
    }

    LoopContext loop(int index) {
        return traffic.get(index).loop();
    }

    /** The longest time for which one of the loops has not turned. Any thread. */
    public Duration stall() {
        return Duration.ofNanos(traffic.stream()
                .mapToLong(one -> one.loop().stalledNanos())
                .max()
                .orElse(0));
    }

    /** The display name of the TLS provider. */
    public String tls() {
        return tls.engine().text();
    }

    /** @param candidates compiles a configuration that will not go live */
    public ExplainService explainer(
            LimitQuery limits, RecentRequests recent, NodeCalls calls, Function<GatewayConfig, Snapshot> candidates) {
        return new Explainer(
                traffic.getFirst().loop(), pickers, listeners, fronts, limits, new WhatIf(recent, calls, candidates));
    }

    /** Reloads changed listener TLS files, and returns whether a listener has TLS. Blocks; never call on an event loop. */
    public boolean refreshTls() {
        return fronts.refresh();
    }

    /** What is wrong with the listeners' files for client certificates. Any thread. */
    public List<String> tlsProblems() {
        return fronts.problems();
    }

    /** Opens the new sockets. Blocks; never call on an event loop. */
    public ListenerSet.Staged stage(Snapshot revision) {
        return listeners.stage(revision.listeners(), revision.lists());
    }

    /** Whether a listener has open sockets for HTTP/3. */
    public boolean servesHttp3() {
        return listeners.servesHttp3();
    }

    /** Bound addresses by listener name. */
    public Map<String, InetSocketAddress> listening() {
        return listeners.listening();
    }

    /**
     * Starts the loop for frames between nodes. The caller closes it.
     *
     * @throws IllegalStateException if the system has no resources for another loop
     */
    public PeerLoop newPeerLoop(@Nullable PeerTls tls) {
        return new PeerLoop(sockets, tls);
    }

    /**
     * Opens the listener for other nodes. Blocks; never call on an event loop.
     *
     * @param address port 0: the system chooses
     * @param server responds to all requests; none is forwarded
     * @param frames takes the connections without HTTP; null if there are none
     * @return the bound address
     * @throws io.weir.policy.api.StagingException if it cannot listen there
     */
    public InetSocketAddress openPeerListener(
            HostPort address, Filter server, @Nullable PeerTls tls, @Nullable PeerLoop frames) {
        return listeners.openPeerListener(
                PeerListener.listener(address), PeerListener.route(server), tls == null ? null : tls::server, frames);
    }

    @Override
    public void collect(Consumer<List<EndpointObservation>> sink) {
        ObservationCollector.collect(traffic, sink);
    }

    @Override
    public void onInFlightChange(Runnable listener) {
        traffic.forEach(
                one -> one.loop().events().execute(() -> one.loop().counters().onChange(listener)));
    }

    @Override
    public void onConsecutiveFailures(Consumer<EndpointStatus> listener) {
        ejectionListeners.add(listener);
    }

    @Override
    public void probe(EndpointPlan endpoint, Health.Active settings, Consumer<Result> then) {
        LoopContext loop = traffic.get(Math.floorMod(nextProbe.getAndIncrement(), traffic.size()))
                .loop();
        loop.events().execute(() -> HealthProbe.probe(loop, endpoint, settings, then));
    }

    @Override
    public void closeConnections(Set<EndpointStatus> endpoints) {
        traffic.forEach(
                one -> one.loop().events().execute(() -> one.loop().channels().reset(endpoints)));
    }

    /** Asks all clients to move to another node, and goes on accepting until {@link #drain}. Any thread. */
    public void announceStop() {
        onEachLoop(one -> one.connections().announceStop());
    }

    /**
     * Stops accepting and completes when in-flight exchanges finish. Any that remain after {@code grace} are aborted.
     * Never call on an event loop.
     */
    public CompletionStage<Void> drain(Duration grace) {
        return drain(grace, grace);
    }

    /** @param tunnelGrace WebSockets are closed during its second half */
    public CompletionStage<Void> drain(Duration grace, Duration tunnelGrace) {
        return drain(grace, tunnelGrace, grace);
    }

    /** @param maxWait until then, the grace period begins anew whenever a response moves */
    public CompletionStage<Void> drain(Duration grace, Duration tunnelGrace, Duration maxWait) {
        listeners.close();
        traffic.forEach(
                one -> one.loop().events().execute(() -> one.connections().drain(tunnelGrace.toNanos())));
        CompletableFuture<Void> done = new CompletableFuture<>();
        awaitIdle(LoopExchanges::unfinished, new DrainDeadline(System.nanoTime(), grace, maxWait), done);
        // Requests that were cut off still have to be settled and counted.
        CompletableFuture<Void> ended = new CompletableFuture<>();
        done.thenRun(() -> awaitIdle(LoopExchanges::requests, closing(), ended));
        return ended;
    }

    private static DrainDeadline closing() {
        return new DrainDeadline(System.nanoTime(), Duration.ofNanos(CLOSING_NANOS), Duration.ZERO);
    }

    private void awaitIdle(ToIntFunction<LoopExchanges> count, DrainDeadline deadline, CompletableFuture<Void> done) {
        List<CompletableFuture<Integer>> counts = traffic.stream()
                .map(one -> CompletableFuture.supplyAsync(
                        () -> count.applyAsInt(one), one.loop().events()))
                .toList();
        CompletableFuture.allOf(counts.toArray(CompletableFuture[]::new)).thenRun(() -> {
            int open = counts.stream().mapToInt(CompletableFuture::join).sum();
            if (open == 0) {
                done.complete(null);
            } else if (deadline.hasPassed(
                    System.nanoTime(),
                    traffic.stream().mapToLong(LoopExchanges::sentParts).sum())) {
                abort();
                done.complete(null);
            } else {
                traffic.getFirst()
                        .loop()
                        .events()
                        .schedule(() -> awaitIdle(count, deadline, done), POLL_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void abort() {
        traffic.forEach(one -> one.loop().events().execute(one::abort));
    }

    /** Closes everything and completes when the loop threads have exited. Never call on an event loop. */
    public CompletionStage<Void> stop() {
        listeners.close();
        listeners.closeHttp3();
        abort();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        awaitIdle(LoopExchanges::allConnections, closing(), closed);
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        closed.thenRun(() -> group.shutdownGracefully(0, 1, TimeUnit.SECONDS).addListener(_ -> stopped.complete(null)));
        return stopped;
    }
}
