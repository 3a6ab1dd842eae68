package io.weir.node.testkit;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.uring.IoUring;
import io.weir.config.change.SharedItems;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HostPort;
import io.weir.config.parse.ConfigReader;
import io.weir.node.balancing.EndpointPickers;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.LoopBarrier;
import io.weir.node.dataplane.accept.ListenerSet;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.dataplane.peer.PeerLoop;
import io.weir.node.dataplane.tls.BackendTlsCompiler;
import io.weir.node.dataplane.tls.PeerTls;
import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.state.Certificates;
import io.weir.node.state.EndpointObservations.EndpointObservation;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.state.LocalSecrets;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.StalenessGuard;
import io.weir.node.state.TcpRecord;
import io.weir.node.state.TicketKeys;
import io.weir.node.state.TrafficRecorder;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.TrafficRecorder.TlsHandshakeOutcome;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import io.weir.policy.api.Filter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A data plane with real sockets and a document, without a control plane. */
public final class TestGateway implements AutoCloseable {
    /** Of the data plane and its policies. */
    public final TestClock clock = new TestClock();

    private final EndpointStatuses statuses = new EndpointStatuses();
    private final Snapshots snapshots;
    private volatile Consumer<ExchangeRecord> observer = _ -> {};
    private volatile Runnable upstreamOpened = () -> {};
    private final List<EndedExchange> ended = new CopyOnWriteArrayList<>();
    private final List<Integer> backgroundStatuses = new CopyOnWriteArrayList<>();
    private final List<TlsHandshakeOutcome> handshakes = new CopyOnWriteArrayList<>();
    private final List<TlsHandshakeOutcome> backendHandshakes = new CopyOnWriteArrayList<>();
    private final List<ConnectionRefusal> refusals = new CopyOnWriteArrayList<>();
    private final List<EndedTcp> endedTcp = new CopyOnWriteArrayList<>();
    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger upstreamConnections = new AtomicInteger();
    private final AtomicInteger tunnels = new AtomicInteger();
    private final AtomicInteger http2Connections = new AtomicInteger();
    private final AtomicInteger http2Streams = new AtomicInteger();
    private final BackendTlsCompiler backendTls;
    private final SnapshotCompiler compiler;
    private final DataPlane plane;
    private final int loops;
    private volatile boolean closed;
    private long revision;
    private @Nullable Filter first;

    private TestGateway(Transport transport, int loops, Limiters limiters, TlsResources tls) {
        this(transport, loops, limiters, tls, UnaryOperator.identity());
    }

    private TestGateway(
            Transport transport, int loops, Limiters limiters, TlsResources tls, UnaryOperator<CompilerPorts> change) {
        this(transport, loops, limiters, tls, change, new Snapshots(), HostResolver.NONE, null);
    }

    private TestGateway(
            Transport transport,
            int loops,
            Limiters limiters,
            TlsResources tls,
            UnaryOperator<CompilerPorts> change,
            Snapshots snapshots,
            HostResolver resolver,
            TrafficRecorder.@Nullable Factory recorders) {
        this(
                transport,
                loops,
                limiters,
                tls,
                change,
                snapshots,
                resolver,
                recorders,
                new Resources(new NetworkMemory(128 << 20, loops), NodeCapacity.ofProcess(), List.of()));
    }

    /** The tests share a busy machine, so only a lag that they feign starts load shedding. */
    public static final Duration MAX_LAG = Duration.ofMinutes(1);

    /** For the connections of a removed listener. It ends when a test advances the clock. */
    public static final Duration GRACE = TestClock.OUT_OF_REACH;

    private record Resources(NetworkMemory memory, NodeCapacity capacity, List<InetAddress> floatingAddresses) {}

    /** With one loop, and its own limits. */
    public static TestGateway limited(
            Transport transport,
            NetworkMemory memory,
            NodeCapacity capacity,
            Certificates certificates,
            String document) {
        return start(
                new TestGateway(
                        transport,
                        1,
                        FakePorts.NO_LIMITS,
                        tls(certificates),
                        UnaryOperator.identity(),
                        new Snapshots(),
                        HostResolver.NONE,
                        null,
                        new Resources(memory, capacity, List.of())),
                document);
    }

    /** With two loops, and the setting {@code weir.node.floating-addresses}. */
    public static TestGateway withFloatingAddresses(
            Transport transport, List<InetAddress> addresses, Certificates certificates, String document) {
        return start(
                new TestGateway(
                        transport,
                        2,
                        FakePorts.NO_LIMITS,
                        tls(certificates),
                        UnaryOperator.identity(),
                        new Snapshots(),
                        HostResolver.NONE,
                        null,
                        new Resources(new NetworkMemory(128 << 20, 2), NodeCapacity.ofProcess(), addresses)),
                document);
    }

    private TestGateway(
            Transport transport,
            int loops,
            Limiters limiters,
            TlsResources tls,
            UnaryOperator<CompilerPorts> change,
            Snapshots snapshots,
            HostResolver resolver,
            TrafficRecorder.@Nullable Factory recorders,
            Resources resources) {
        TestKind.WIRE.requireTag();
        this.loops = loops;
        this.snapshots = snapshots;
        backendTls = new BackendTlsCompiler(tls, Runnable::run);
        compiler = new SnapshotCompiler(
                change.apply(FakePorts.compiler(statuses, limiters, resolver, tls.certificates(), backendTls)
                        .with(NodeClock.class, clock)));
        plane = DataPlane.start(
                new DataPlane.Settings(
                        transport,
                        loops,
                        0,
                        resources.floatingAddresses(),
                        resources.memory(),
                        resources.capacity(),
                        MAX_LAG,
                        GRACE,
                        clock,
                        new PeriodicWork()),
                snapshots,
                new EndpointPickers(FakePorts.PLAIN_COOKIES, "here"),
                recorders == null ? _ -> new Recording() : recorders,
                tls);
    }

    private final class Recording implements TrafficRecorder {
        @Override
        public void exchangeEnded(ExchangeRecord exchange) {
            observer.accept(exchange);
            ended.add(EndedExchange.of(exchange));
        }

        @Override
        public void backgroundEnded(EndpointPlan endpoint, ExchangeRecord exchange) {
            backgroundStatuses.add(exchange.status == 0 ? 0 : exchange.backendStatus);
        }

        @Override
        public void handshakeEnded(String listener, TlsHandshakeOutcome how) {
            handshakes.add(how);
        }

        @Override
        public void upstreamConnection(EndpointPlan endpoint, boolean opened) {
            upstreamConnections.addAndGet(opened ? 1 : -1);
            if (opened) {
                upstreamOpened.run();
            }
        }

        @Override
        public void backendHandshake(EndpointPlan endpoint, TlsHandshakeOutcome how) {
            backendHandshakes.add(how);
        }

        @Override
        public void connectionRefused(String listener, ConnectionRefusal why) {
            refusals.add(why);
        }

        @Override
        public void tcpEnded(TcpRecord record) {
            endedTcp.add(EndedTcp.of(record));
        }

        @Override
        public void tunnelOpened(RoutePlan route) {
            tunnels.incrementAndGet();
        }

        @Override
        public void tunnelEnded(RoutePlan route, long nanos) {
            tunnels.decrementAndGet();
        }

        @Override
        public void http2Connection(boolean opened) {
            http2Connections.addAndGet(opened ? 1 : -1);
        }

        @Override
        public void http2Stream(boolean opened) {
            http2Streams.addAndGet(opened ? 1 : -1);
        }

        @Override
        public void connectionOpened() {
            connections.incrementAndGet();
        }

        @Override
        public void connectionClosed() {
            connections.decrementAndGet();
        }
    }

    public PeerLoop newPeerLoop(@Nullable PeerTls secured) {
        return plane.newPeerLoop(secured);
    }

    public InetSocketAddress openPeerPort(Filter server, @Nullable PeerTls secured, @Nullable PeerLoop frames) {
        return plane.openPeerListener(new HostPort("127.0.0.1", 0), server, secured, frames);
    }

    public Snapshots snapshots() {
        return snapshots;
    }

    /** Of its snapshot. */
    public StalenessGuard freshness() {
        return snapshots.freshness();
    }

    public EndpointStatuses statuses() {
        return statuses;
    }

    /** Those that work on this machine. */
    public static Stream<Transport> transports() {
        return Stream.of(Transport.NIO, Transport.EPOLL, Transport.IO_URING)
                .filter(one -> one == Transport.NIO
                        || one == Transport.EPOLL && Epoll.isAvailable()
                        || one == Transport.IO_URING && IoUring.isAvailable());
    }

    public static TestGateway start(String document) {
        return start(Transport.AUTO, document);
    }

    public static TestGateway start(Transport transport, String document) {
        return start(transport, 2, FakePorts.NO_LIMITS, document);
    }

    /** With one loop: all exchanges share their pools and turns. */
    public static TestGateway single(String document) {
        return start(Transport.AUTO, 1, FakePorts.NO_LIMITS, document);
    }

    public static TestGateway start(Transport transport, int loops, Limiters limiters, String document) {
        return start(transport, loops, limiters, Certificates.NONE, document);
    }

    public static TestGateway start(
            Transport transport, int loops, Limiters limiters, Certificates certificates, String document) {
        return start(new TestGateway(transport, loops, limiters, tls(certificates)), document);
    }

    private static TlsResources tls(Certificates certificates) {
        return new TlsResources(
                TlsEngine::best,
                certificates,
                TicketKeys.NODE_LOCAL,
                new LocalSecrets(Path.of(""), System.getenv()),
                InstantSource.system());
    }

    /** With one loop, and addresses for the names of endpoints. */
    public static TestGateway resolving(Snapshots snapshots, HostResolver resolver, String document) {
        return start(
                new TestGateway(
                        Transport.AUTO,
                        1,
                        FakePorts.NO_LIMITS,
                        tls(Certificates.NONE),
                        UnaryOperator.identity(),
                        snapshots,
                        resolver,
                        null),
                document);
    }

    /** With one loop that reports to {@code recorders} only. */
    public static TestGateway reporting(TrafficRecorder.Factory recorders, Limiters limiters, String document) {
        return reporting(recorders, limiters, UnaryOperator.identity(), document);
    }

    public static TestGateway reporting(
            TrafficRecorder.Factory recorders,
            Limiters limiters,
            UnaryOperator<CompilerPorts> change,
            String document) {
        return start(
                new TestGateway(
                        Transport.AUTO,
                        1,
                        limiters,
                        tls(Certificates.NONE),
                        change,
                        new Snapshots(),
                        HostResolver.NONE,
                        recorders),
                document);
    }

    /** With certificates for its listeners. */
    public static TestGateway start(TlsResources tls, String document) {
        return start(new TestGateway(Transport.AUTO, 2, FakePorts.NO_LIMITS, tls), document);
    }

    /** With some ports of the test's own. */
    public static TestGateway start(UnaryOperator<CompilerPorts> change, String document) {
        return start(new TestGateway(Transport.AUTO, 2, FakePorts.NO_LIMITS, tls(Certificates.NONE), change), document);
    }

    public static TestGateway start(TlsResources tls, UnaryOperator<CompilerPorts> change, String document) {
        return start(new TestGateway(Transport.AUTO, 1, FakePorts.NO_LIMITS, tls, change), document);
    }

    private static TestGateway start(TestGateway gateway, String document) {
        try {
            gateway.change(document);
            return gateway;
        } catch (RuntimeException e) {
            gateway.close();
            throw e;
        }
    }

    /** With one loop; {@code first} is asked before the filters of every route. */
    public static TestGateway filtering(Filter first, String document) {
        return filtering(first, Certificates.NONE, document);
    }

    public static TestGateway filtering(Filter first, Certificates certificates, String document) {
        TestGateway gateway = new TestGateway(Transport.AUTO, 1, FakePorts.NO_LIMITS, tls(certificates));
        gateway.first = first;
        gateway.change(document);
        return gateway;
    }

    /** Takes up trust files and certificates of backends that have changed. */
    public void refreshBackendTls() {
        backendTls.refresh();
    }

    public List<String> backendTlsProblems() {
        return backendTls.problems(snapshots.current().document().upstreams());
    }

    /** Makes another document live. */
    public void change(String document) {
        stage(document).activate();
    }

    /** A document that could be made live. */
    public ListenerSet.Staged stage(String document) {
        return stage(document, () -> {});
    }

    /** @param meanwhile runs when the routes are live and the listeners are not yet */
    public ListenerSet.Staged stage(String document, Runnable meanwhile) {
        return stage(ConfigReader.read(document, "test.yaml").orThrow(), meanwhile);
    }

    /** Makes a document live as a stored revision, which may have mistakes. */
    public void restore(String document) {
        stage(ConfigReader.readTolerantly(document, "test.yaml").orThrow(), () -> {})
                .activate();
    }

    private synchronized ListenerSet.Staged stage(GatewayConfig read, Runnable meanwhile) {
        // As on a node, whose compiler reuses what it knows of unchanged items.
        GatewayConfig next = SharedItems.of(snapshots().current().document(), read);
        Snapshot snapshot = filtered(compiler.compile(++revision, "", next));
        ListenerSet.Staged sockets = plane.stage(snapshot);
        return new ListenerSet.Staged() {
            @Override
            public void activate() {
                snapshots.activate(snapshot);
                meanwhile.run();
                sockets.activate();
            }

            @Override
            public void discard() {
                sockets.discard();
            }
        };
    }

    private Snapshot filtered(Snapshot plain) {
        Filter filter = first;
        return filter == null
                ? plain
                : new Snapshot(
                        plain.revision(),
                        plain.documentHash(),
                        plain.document(),
                        plain.listeners(),
                        new FilteredRouting(plain.routing(), filter),
                        plain.upstreams(),
                        plain.tcp(),
                        plain.locator(),
                        plain.lists(),
                        plain.sources());
    }

    /** Where the listener listens. */
    public InetSocketAddress address(String listener) {
        return Objects.requireNonNull(plane.listening().get(listener), "no listener " + listener);
    }

    /** Connects to the listener {@code public}. */
    public WireClient client() {
        return new WireClient(address("public"));
    }

    public DataPlane plane() {
        return plane;
    }

    /**
     * Waits until the loops have finished what they are doing. A loop writes a response before it records the
     * exchange, so a client can be ahead of it; all readers of records and counts here call this first. What a loop has
     * yet to notice, such as a client that has left, still needs {@code Await}. Never call on a loop.
     */
    public void awaitLoops() {
        if (!closed) {
            LoopBarrier.await(plane, loops);
        }
    }

    /** Also passes ended exchanges to {@code added}, on their loop. */
    public void observe(Consumer<ExchangeRecord> added) {
        awaitLoops();
        observer = added;
    }

    /** Runs {@code action} on the loop whenever it begins a connection to an endpoint. */
    public void onUpstreamOpened(Runnable action) {
        awaitLoops();
        upstreamOpened = action;
    }

    /** Exchanges that are over, as recorders were told. */
    public List<EndedExchange> ended() {
        awaitLoops();
        return ended;
    }

    /** The statuses that endpoints returned to the gateway's own requests; 0 without a response. */
    public List<Integer> backgroundStatuses() {
        return backgroundStatuses;
    }

    /** Connections of tcp listeners that are over, as recorders were told. */
    public List<EndedTcp> endedTcp() {
        awaitLoops();
        return endedTcp;
    }

    /** How TLS handshakes of clients ended, as recorders were told. */
    public List<TlsHandshakeOutcome> handshakes() {
        awaitLoops();
        return handshakes;
    }

    /** Why connections were not taken on, as recorders were told. */
    public List<ConnectionRefusal> refusals() {
        awaitLoops();
        return refusals;
    }

    /** The same of those with endpoints. */
    public List<TlsHandshakeOutcome> backendHandshakes() {
        awaitLoops();
        return backendHandshakes;
    }

    /** Open client connections. */
    public int connections() {
        awaitLoops();
        return connections.get();
    }

    /** Connections of clients of HTTP/2, and their streams, that are open. */
    public String http2() {
        awaitLoops();
        return http2Connections.get() + " connections, " + http2Streams.get() + " streams";
    }

    /** Open WebSockets. */
    public int tunnels() {
        awaitLoops();
        return tunnels.get();
    }

    /** Connections to endpoints that are open or opening. */
    public int upstreamConnections() {
        awaitLoops();
        return upstreamConnections.get();
    }

    public EndpointPlan endpoint(String upstream, int index) {
        return Objects.requireNonNull(snapshots.current().upstreams().get(upstream))
                .endpoints()[index];
    }

    /** What traffic showed since the last call. */
    public List<EndpointObservation> observations() {
        CompletableFuture<List<EndpointObservation>> seen = new CompletableFuture<>();
        plane.collect(seen::complete);
        return new ArrayList<>(seen.join());
    }

    /** Exchanges under way at all endpoints. */
    public int inFlight() {
        return observations().stream().mapToInt(EndpointObservation::inFlight).sum();
    }

    @Override
    public void close() {
        closed = true;
        plane.drain(Duration.ZERO).toCompletableFuture().join();
        plane.stop().toCompletableFuture().join();
    }
}
