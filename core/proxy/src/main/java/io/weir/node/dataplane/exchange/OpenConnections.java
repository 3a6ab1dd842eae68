package io.weir.node.dataplane.exchange;

import io.netty.channel.Channel;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.support.NodeClock;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The client connections of one event loop. Ends those that are no longer admitted, and all when the node stops. Confined to that loop. */
public final class OpenConnections {
    /** Certificates that expire close together are handled in one pass. */
    private static final long MIN_PAUSE_MILLIS = 250;
    /** The wall clock may be set while the monotonic one waits. */
    private static final long MAX_PAUSE_MILLIS = 60_000;

    private final LoopContext loop;
    private final Duration grace;
    private final Runnable onUse;
    private final Set<ConnectionAdmission> open = new HashSet<>();
    private boolean stopping;
    private boolean draining;
    private long drainStartNanos;
    private long tunnelGraceNanos;
    private long nextReviewMillis = Long.MAX_VALUE;
    private @Nullable Runnable cancelReview;

    /** @param grace how long the connections of a removed listener may stay */
    OpenConnections(LoopContext loop, Duration grace, Runnable onUse) {
        this.loop = loop;
        this.grace = grace;
        this.onUse = onUse;
    }

    /**
     * Registers a connection. Call {@link ConnectionAdmission#established} when its protocol is known.
     *
     * @param framing that of the listener when the handlers were chosen
     */
    public ConnectionAdmission opened(
            OpenConnection connection,
            Channel channel,
            ListenerState gate,
            ListenerState.Framing framing,
            @Nullable TlsConnection tls) {
        byte[] proxy = framing.proxied() && channel.remoteAddress() instanceof InetSocketAddress peer
                ? peer.getAddress().getAddress()
                : null;
        ConnectionAdmission admission = new ConnectionAdmission(this, connection, gate, framing, tls, proxy);
        open.add(admission);
        onUse.run();
        loop.recorder().connectionOpened();
        return admission;
    }

    void closed(ConnectionAdmission admission) {
        open.remove(admission);
        loop.recorder().connectionClosed();
        if (open.isEmpty() && cancelReview != null) {
            cancelReview();
        }
    }

    public int size() {
        return open.size();
    }

    NodeClock clock() {
        return loop.clock();
    }

    long random() {
        return loop.random();
    }

    /** Call when a listener or its TLS files have changed. */
    public void review() {
        cancelReview();
        List<ConnectionAdmission> outdated = new ArrayList<>();
        long now = clock().millis();
        long next = Long.MAX_VALUE;
        for (ConnectionAdmission one : List.copyOf(open)) {
            next = Math.min(next, one.reviewCertificate(now));
            if (!one.isDraining() && one.isOutdated()) {
                outdated.add(one);
            }
        }
        drainWithinGrace(outdated);
        reviewAt(next, now);
    }

    /** For a connection that has missed earlier reviews, or the beginning of the stop. */
    void review(ConnectionAdmission one) {
        if (draining) {
            one.drain(drainStartNanos, tunnelGraceNanos);
        } else if (!one.isDraining() && one.isOutdated()) {
            drainWithinGrace(List.of(one));
        } else if (stopping) {
            one.askToMove(false); // after its first request, or the client would reconnect without ever being served
        }
        long now = clock().millis();
        reviewAt(one.reviewCertificate(now), now);
    }

    private void drainWithinGrace(List<ConnectionAdmission> outdated) {
        if (outdated.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        outdated.forEach(one -> one.drain(now, grace.toNanos()));
        after(grace, () -> outdated.stream().filter(open::contains).toList().forEach(ConnectionAdmission::abort));
    }

    private void reviewAt(long millis, long nowMillis) {
        if (millis < nextReviewMillis) {
            cancelReview();
            long pause = Math.clamp(millis - nowMillis, MIN_PAUSE_MILLIS, MAX_PAUSE_MILLIS);
            nextReviewMillis = Math.min(millis, nowMillis + pause);
            cancelReview = after(Duration.ofMillis(pause), this::review);
        }
    }

    private void cancelReview() {
        if (cancelReview != null) {
            cancelReview.run();
        }
        cancelReview = null;
        nextReviewMillis = Long.MAX_VALUE;
    }

    private Runnable after(Duration pause, Runnable task) {
        return clock().onDeadline(pause, () -> {
            if (!loop.events().isShuttingDown()) {
                loop.events().execute(task);
            }
        });
    }

    /** The node will stop. Asks all clients to move to another, and still serves those that come. */
    public void announceStop() {
        stopping = true;
        List.copyOf(open).forEach(one -> one.askToMove(true));
    }

    /** Closes each connection when it is idle. */
    public void drain(long newTunnelGraceNanos) {
        draining = true;
        drainStartNanos = System.nanoTime();
        tunnelGraceNanos = newTunnelGraceNanos;
        List.copyOf(open).forEach(one -> one.drain(drainStartNanos, tunnelGraceNanos));
    }

    /** Whether the node drains. */
    public boolean isDraining() {
        return draining;
    }

    void abort() {
        List.copyOf(open).forEach(ConnectionAdmission::abort);
    }
}
