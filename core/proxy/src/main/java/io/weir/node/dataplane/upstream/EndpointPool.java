package io.weir.node.dataplane.upstream;

import io.netty.handler.ssl.SslContext;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.decide.ConnectionAge;
import io.weir.node.dataplane.decide.KeepAlive;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.LoopTimer;
import io.weir.node.dataplane.tls.EndpointTls;
import io.weir.node.dataplane.tls.TlsFailure;
import io.weir.node.dataplane.upstream.AcquireQueue.PendingAcquire;
import io.weir.node.dataplane.upstream.Http1UpstreamConnection.Http1Connector;
import io.weir.node.dataplane.upstream.UpstreamPools.ConnectionRequester;
import io.weir.node.dataplane.upstream.UpstreamPools.EndpointSettings;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.ParsedResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One loop's connection pool for one endpoint. Idle HTTP/1.1 connections are in {@link IdleConnections}, multiplexed
 * ones in {@link Http2ConnectionSet}. Confined to its loop unless noted.
 */
final class EndpointPool {
    private final LoopContext loop;
    private final HeadScratch scratch;
    private final EndpointConnectionLimit gate;
    private final boolean onlyHttp1;
    private final IdleConnections idle;
    private final Http2ConnectionSet shared = new Http2ConnectionSet();
    private final AcquireQueue waiting;
    private final Handshakes handshakes;
    private final KeepAlive keepAlive = new KeepAlive();
    /** Idle, and {@link BoundConnections bound} to a client. */
    private final Set<Http1UpstreamConnection> bound = new LinkedHashSet<>();

    private @Nullable EndpointSettings settings;
    private @Nullable SslContext madeWith;
    private boolean sharing;
    private int open;
    /** Connections of TCP listeners, which only count against the limit. */
    private int unpooled;

    /** Rises when the endpoint is reached in another way. */
    private int generation;

    EndpointPool(LoopContext loop, HeadScratch scratch, EndpointConnectionLimit gate, boolean onlyHttp1) {
        this.onlyHttp1 = onlyHttp1;
        this.loop = loop;
        this.scratch = scratch;
        this.gate = gate;
        this.idle = new IdleConnections(loop.timer());
        this.handshakes = new Handshakes(loop.recorder());
        this.waiting = new AcquireQueue(gate);
        gate.join(this);
    }

    /** Hands a connection to {@code taker}, now or later. */
    @SuppressWarnings("ReferenceEquality") // one object for each upstream of a revision
    void acquire(UpstreamPlan upstream, EndpointPlan target, ConnectionRequester taker, long ticket) {
        if (settings == null || settings.upstream() != upstream || settings.endpoint() != target) {
            update(EndpointSettings.of(upstream, target, onlyHttp1));
        }
        updateTls();
        boolean hadIdle = idle.count() > 0;
        Http1UpstreamConnection connection = taker.isRepeatable() ? idle.take() : takeSafe();
        if (connection != null && taker.needsNewConnection()) {
            connection.close(); // a new one takes its place
            connection = null;
        }
        Http2UpstreamConnection roomy = connection == null ? shared.withRoom() : null;
        if (connection != null) {
            taker.onConnection(connection);
        } else if (roomy != null) {
            taker.onConnection(roomy.take());
        } else {
            request(new PendingAcquire(taker, ticket), hadIdle);
        }
    }

    /** An idle connection that the endpoint has not closed and is not about to close. */
    private @Nullable Http1UpstreamConnection takeSafe() {
        long now = System.nanoTime();
        for (Http1UpstreamConnection connection = idle.take(); connection != null; connection = idle.take()) {
            long idleNanos = now - connection.idleSinceNanos;
            if (!keepAlive.isSafe(idleNanos, now)) {
                connection.close(); // a new one takes its place; the others are older
                return null;
            }
            if (!connection.hasEnded(scratch.oneByte)) {
                return connection;
            }
            keepAlive.closedAfter(idleNanos, now);
            connection.close();
        }
        return null;
    }

    void readKeepAlive(ParsedResponse head) {
        HeaderTable headers = head.headers();
        String value = "";
        for (int i = 0; i < headers.count(); i++) {
            if (headers.known(i) == KnownHeader.KEEP_ALIVE) {
                value = new String(
                        head.buffer(),
                        headers.valueStart(i),
                        headers.valueEnd(i) - headers.valueStart(i),
                        StandardCharsets.ISO_8859_1);
            }
        }
        keepAlive.announce(value);
    }

    /** Keeps a bound connection open for its client, unless other requests need its slot. */
    boolean keepBound(Http1UpstreamConnection connection) {
        loop.timer().set(connection.idle(), System.nanoTime() + keepAlive.maxIdle(idleNanos()));
        return !gate.hasWaiters() && bound.add(connection);
    }

    boolean reclaim(Http1UpstreamConnection connection) {
        if (!bound.remove(connection)) {
            return false;
        }
        loop.timer().clear(connection.idle());
        updateTls();
        return connection.generation == generation && !connection.hasEnded(scratch.oneByte);
    }

    private boolean closeOldestBound() {
        if (bound.isEmpty()) {
            return false;
        }
        Http1UpstreamConnection oldest = bound.iterator().next();
        bound.remove(oldest);
        oldest.close();
        return true;
    }

    EndpointPlan endpoint() {
        return settings().endpoint();
    }

    int generation() {
        return generation;
    }

    /**
     * Called when no connection is immediately available.
     *
     * @param replaces whether an idle connection was just closed for it, which still counts against the limit
     */
    private void request(PendingAcquire wait, boolean replaces) {
        if (sharing && shared.willHaveRoom()) {
            shared.await(wait);
        } else if (!shared.allowsNoStreams() && gate.tryOpen(settings().maxConnections())) {
            connect(wait);
        } else if (!waiting.join(wait, maxWaiting(replaces), open == 0)) {
            wait.fail(UpstreamFailure.OVERLOADED);
        }
    }

    /** A request that only waits for an idle connection to be closed is no sign of overload. */
    private int maxWaiting(boolean replaces) {
        return settings().maxWaiting() + gate.idleConnections() + (replaces ? 1 : 0);
    }

    /** Any thread. */
    int idleConnections() {
        return idle.count();
    }

    private void requestAgain(List<PendingAcquire> waits) {
        for (PendingAcquire wait : waits) {
            Http2UpstreamConnection roomy = shared.withRoom();
            if (!wait.isWanted()) {
                continue;
            }
            if (roomy != null) {
                wait.taker().onConnection(roomy.take());
            } else {
                request(wait, false);
            }
        }
    }

    /** Applies a new revision, which may also change the endpoint's address. */
    private void update(EndpointSettings now) {
        EndpointSettings before = settings;
        settings = now;
        if (before == null || !now.isReachedAs(before)) {
            sharing = now.protocol() != UpstreamProtocol.HTTP_1_1;
            replaceAll();
        }
    }

    /** Connections made with an old trust store or client certificate are not reused. */
    @SuppressWarnings("ReferenceEquality") // a new instance means new TLS settings
    private void updateTls() {
        EndpointTls tls = settings().tls();
        SslContext now = tls == null ? null : onlyHttp1 ? tls.forHttp1() : tls.current();
        if (now != madeWith) {
            madeWith = now;
            replaceAll();
        }
    }

    private void replaceAll() {
        generation++;
        closeIdle();
        shared.retireAll();
    }

    /** Returns false if no HTTP/1.1 connection is idle. */
    boolean closeOldestIdle() {
        return idle.closeOldest();
    }

    void closeIdle() {
        idle.closeAll();
        shared.closeIdle();
    }

    private void connect(PendingAcquire wait) {
        waiting.markServed();
        EndpointSettings now = settings();
        EndpointTls secured = now.tls();
        SslContext context = madeWith;
        if (now.endpoint().isUnresolved()) {
            gate.closed();
            wait.fail(UpstreamFailure.CONNECT);
        } else if (secured != null && context == null) {
            gate.closed();
            handshakes.failed(now.endpoint(), "the client certificate for the upstream is not available");
            wait.fail(UpstreamFailure.TLS);
        } else if (now.protocol() != UpstreamProtocol.HTTP_1_1) {
            begun();
            shared.opening();
            shared.await(wait);
            new NegotiatingConnector(this, loop, scratch, now, context).begin();
        } else {
            begun();
            Http1UpstreamConnection connection = new Http1UpstreamConnection(this, scratch, secured, context);
            Http1Connector.begin(this, loop, now, connection, wait);
        }
    }

    void opened(Http1UpstreamConnection connection, PendingAcquire wait) {
        if (wait.isWanted()) {
            wait.taker().onConnection(connection);
        } else {
            release(connection);
        }
    }

    void secured(Http1UpstreamConnection connection, boolean resumed, PendingAcquire wait) {
        secured(resumed);
        opened(connection, wait);
    }

    void secured(boolean resumed) {
        handshakes.succeeded(settings().endpoint(), resumed);
    }

    /** The endpoint has chosen HTTP/1.1. */
    void opened(Http1UpstreamConnection connection) {
        sharing = false;
        List<PendingAcquire> waits = shared.openingEnded();
        int first = 0;
        while (first < waits.size() && !waits.get(first).isWanted()) {
            first++;
        }
        if (first == waits.size()) {
            release(connection);
        } else {
            waits.get(first).taker().onConnection(connection);
            requestAgain(waits.subList(first + 1, waits.size()));
        }
    }

    void opened(Http2UpstreamConnection connection) {
        sharing = true;
        List<PendingAcquire> waits = shared.openingEnded();
        shared.add(connection);
        requestAgain(waits);
        onCapacity(connection);
        if (waiting.othersStarve() || connection.generation != generation) {
            connection.retire(); // once the streams just assigned have finished
        }
    }

    /** A possibly HTTP/2 connection failed to open. */
    void notOpened(UpstreamFailure failure) {
        gone();
        shared.openingEnded().forEach(wait -> wait.fail(failure));
    }

    void tlsFailed(Throwable cause) {
        handshakes.failed(settings().endpoint(), TlsFailure.reason(cause));
    }

    private EndpointSettings settings() {
        EndpointSettings known = settings;
        if (known == null) {
            throw new IllegalStateException("no connection has been requested yet");
        }
        return known;
    }

    /** Returns a reusable connection to the pool. */
    @SuppressWarnings("ReferenceEquality") // as in followTls
    void release(Http1UpstreamConnection connection) {
        updateTls();
        if (connection.sslContext() != madeWith || connection.generation != generation) {
            connection.close();
            return;
        }
        long left = maxAgeNanos() == 0 ? Long.MAX_VALUE : connection.age.endNanos(maxAgeNanos()) - System.nanoTime();
        if (left <= 0) {
            connection.close();
            return;
        }
        PendingAcquire next = waiting.next();
        if (next != null) {
            next.taker().onConnection(connection);
        } else if (gate.hasWaiters()) {
            connection.close(); // another loop is waiting for a slot
        } else {
            idle.add(connection, Math.min(left, keepAlive.maxIdle(idleNanos())));
        }
    }

    /** Called when the connection has stream capacity again or becomes idle. */
    void onCapacity(Http2UpstreamConnection connection) {
        while (connection.hasRoom()) {
            PendingAcquire next = waiting.next();
            if (next == null) {
                break;
            }
            next.taker().onConnection(connection.take());
        }
        if (connection.isIdle() && waiting.othersStarve()) {
            connection.retire();
        }
    }

    /** Called when the connection stops accepting exchanges. */
    void retired(Http2UpstreamConnection connection) {
        shared.remove(connection);
    }

    void closed(Http2UpstreamConnection connection, @Nullable Throwable refusal) {
        shared.remove(connection);
        if (connection.isBroken() && refusal != null) {
            handshakes.broken(settings().endpoint(), TlsFailure.brief(refusal));
        }
        if (connection.isSettled()) {
            gone();
        } else if (refusal != null && TlsFailure.isTls(refusal)) {
            tlsFailed(refusal);
            notOpened(UpstreamFailure.TLS);
        } else {
            notOpened(connection.isLate() ? UpstreamFailure.CONNECT_TIMEOUT : UpstreamFailure.CONNECT);
        }
    }

    private void begun() {
        open++;
        loop.recorder().upstreamConnection(settings().endpoint(), true);
    }

    private void gone() {
        open--;
        loop.recorder().upstreamConnection(settings().endpoint(), false);
        waiting.lost(open == 0);
        gate.closed();
    }

    ConnectionAge newAge() {
        return new ConnectionAge(System.nanoTime(), loop.random());
    }

    /** 0 for none. */
    long maxAgeNanos() {
        return settings().maxAgeNanos();
    }

    /** Whether {@code limits.connections} allows another connection. */
    boolean mayOpenAnother() {
        return gate.hasRoom(settings().maxConnections());
    }

    /** Counts a connection that has reached its maximum age. */
    void expired() {
        loop.recorder().upstreamConnectionExpired(endpoint());
    }

    long idleNanos() {
        return settings().idleNanos();
    }

    /** Limits the time a closing connection may take to flush. */
    void closesSoon(Http1UpstreamConnection connection) {
        idle.closesSoon(connection);
    }

    void closed(Http1UpstreamConnection connection) {
        if (idle.closed(connection) && !connection.isClosedHere()) {
            long now = System.nanoTime();
            keepAlive.closedAfter(now - connection.idleSinceNanos, now);
        }
        bound.remove(connection);
        if (maxAgeNanos() != 0
                && connection.isClosedHere()
                && connection.age.isOver(maxAgeNanos(), System.nanoTime())) {
            expired();
        }
        gone();
    }

    Handshakes handshakes() {
        return handshakes;
    }

    boolean tryOpenUnpooled(int max) {
        boolean opened = gate.tryOpen(max);
        unpooled += opened ? 1 : 0;
        return opened;
    }

    void closedUnpooled() {
        unpooled--;
        gate.closed();
    }

    /** Ends this pool unless it has connections or waiting requests. */
    boolean endIfUnused() {
        boolean unused = open == 0 && unpooled == 0 && waiting.isEmpty();
        if (unused) {
            gate.leave(this);
        }
        return unused;
    }

    /** Connections that are open or opening. */
    int open() {
        return open;
    }

    /** Cancels the request of {@code taker}. Returns whether it was queued behind the connection limit. */
    boolean cancel(ConnectionRequester taker, long ticket) {
        PendingAcquire wait = new PendingAcquire(taker, ticket);
        boolean waited = waiting.forget(wait);
        if (!waited) {
            shared.forget(wait);
        }
        return waited;
    }

    /** Any thread. */
    void serveSoon() {
        loop.events().execute(this::serve);
    }

    /** Gives up an idle connection in favour of a waiter on any loop. Any thread. */
    void makeRoomSoon() {
        loop.events().execute(() -> {
            boolean closed = gate.hasWaiters() && (idle.closeOldest() || closeOldestBound());
            if (!closed && waiting.othersStarve()) {
                shared.retireOldest();
            }
            serve();
        });
    }

    private void serve() {
        while (!waiting.isEmpty()
                && !shared.allowsNoStreams()
                && gate.tryOpen(settings().maxConnections())) {
            PendingAcquire next = waiting.next();
            if (next == null) {
                gate.closed();
            } else {
                connect(next);
            }
        }
    }

    /** One loop's idle HTTP/1.1 connections to one endpoint. LIFO, so that surplus ones expire. Confined to its loop. */
    private static final class IdleConnections {
        private static final long CLOSING_NANOS = 2_000_000_000L;

        private final LoopTimer timer;
        private final ArrayDeque<Http1UpstreamConnection> idle = new ArrayDeque<>();
        /** The size, for other loops. Opaque access needs no fence. */
        private final AtomicInteger count = new AtomicInteger();

        IdleConnections(LoopTimer timer) {
            this.timer = timer;
        }

        /** Any thread. */
        int count() {
            return count.getOpaque();
        }

        /** Null if none is still open. */
        @Nullable
        Http1UpstreamConnection take() {
            Http1UpstreamConnection connection = idle.pollLast();
            while (connection != null && !connection.isOpen()) {
                connection = idle.pollLast();
            }
            count.setOpaque(idle.size());
            if (connection != null) {
                timer.clear(connection.idle());
            }
            return connection;
        }

        /** @param nanos the idle timeout */
        void add(Http1UpstreamConnection connection, long nanos) {
            idle.addLast(connection);
            count.setOpaque(idle.size());
            connection.idleSinceNanos = System.nanoTime();
            timer.set(connection.idle(), connection.idleSinceNanos + nanos);
        }

        void closeAll() {
            Http1UpstreamConnection old = take();
            while (old != null) {
                old.close();
                old = take();
            }
        }

        /** False: there is none. */
        boolean closeOldest() {
            Http1UpstreamConnection oldest = idle.pollFirst();
            count.setOpaque(idle.size());
            if (oldest != null) {
                oldest.close();
            }
            return oldest != null;
        }

        /** Limits the time a closing connection may take to flush. */
        void closesSoon(Http1UpstreamConnection connection) {
            timer.set(connection.idle(), System.nanoTime() + CLOSING_NANOS);
        }

        /** Returns whether it was idle. */
        boolean closed(Http1UpstreamConnection connection) {
            timer.remove(connection.idle());
            boolean wasIdle = idle.removeFirstOccurrence(connection);
            count.setOpaque(idle.size());
            return wasIdle;
        }
    }
}
