package io.weir.node.dataplane.upstream;

import io.weir.config.model.Upstream.UpstreamLimits;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.EndpointTls;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.InUse;
import io.weir.node.state.PeerPlan;
import io.weir.node.state.UpstreamPlan;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One loop's connection pools for all endpoints. Confined to that loop. */
public final class UpstreamPools {

    /** More than the one socket that is needed, so that a burst finds room. */
    private static final int IDLE_CLOSED_AT_ONCE = 16;

    private final AtomicBoolean closingIdle = new AtomicBoolean();
    private final LoopContext loop;
    private final ConnectionLimits gates;
    private final HeadScratch scratch = new HeadScratch();
    private final IdentityHashMap<EndpointStatus, EndpointPool> pools = new IdentityHashMap<>();
    /** For the requests that {@link ConnectionRequester#needsHttp1 need HTTP/1.1}. */
    private final IdentityHashMap<EndpointStatus, EndpointPool> http1Pools = new IdentityHashMap<>(0);

    /** Per-endpoint connection counts, shared by all loops. Thread-safe. */
    public static final class ConnectionLimits {
        private final ConcurrentHashMap<EndpointStatus, EndpointConnectionLimit> byEndpoint = new ConcurrentHashMap<>();

        private final ConcurrentHashMap<String, AtomicInteger> mirrored = new ConcurrentHashMap<>();

        /** An endpoint's limit exists while some loop has a pool for it. */
        EndpointConnectionLimit join(EndpointStatus endpoint) {
            return byEndpoint.compute(
                    endpoint, (_, known) -> (known == null ? new EndpointConnectionLimit() : known).retain());
        }

        void leave(EndpointStatus endpoint) {
            byEndpoint.computeIfPresent(endpoint, (_, limit) -> limit.release() ? null : limit);
        }

        int size() {
            return byEndpoint.size();
        }
    }

    public UpstreamPools(LoopContext loop, ConnectionLimits gates) {
        this.loop = loop;
        this.gates = gates;
    }

    /** Passes a connection or a failure to {@code taker}, now or later. */
    public void acquire(UpstreamPlan upstream, EndpointPlan endpoint, ConnectionRequester taker, long ticket) {
        pool(endpoint.status(), taker.needsHttp1()).acquire(upstream, endpoint, taker, ticket);
    }

    /** Cancels the request of {@code taker}. Returns whether it was queued behind the connection limit. */
    public boolean cancel(EndpointPlan endpoint, ConnectionRequester taker, long ticket) {
        return pool(endpoint.status(), taker.needsHttp1()).cancel(taker, ticket);
    }

    /** Reserves a slot for an unpooled connection if the limit allows. Release it with {@link #closed}. */
    public boolean tryOpen(UpstreamPlan upstream, EndpointPlan endpoint) {
        return pool(endpoint.status()).tryOpenUnpooled(upstream.model().limits().connections());
    }

    /** Releases a slot reserved by {@link #tryOpen}. */
    public void closed(EndpointPlan endpoint) {
        pool(endpoint.status()).closedUnpooled();
    }

    /** The copies of requests that all loops have at this upstream. Outlives revisions. */
    public AtomicInteger mirrored(UpstreamPlan upstream) {
        AtomicInteger known = gates.mirrored.get(upstream.name());
        return known != null ? known : gates.mirrored.computeIfAbsent(upstream.name(), _ -> new AtomicInteger());
    }

    /** The handshake reporter for {@code endpoint}. */
    public Handshakes handshakes(EndpointPlan endpoint) {
        return pool(endpoint.status()).handshakes();
    }

    /** Frees sockets for others by closing the oldest idle connections. Any thread. */
    public void closeSomeIdle() {
        if (loop.events().inEventLoop()) {
            closeOldestIdle();
        } else if (closingIdle.compareAndSet(false, true) && !loop.events().isShuttingDown()) {
            loop.events().execute(() -> {
                closingIdle.set(false);
                closeOldestIdle();
            });
        }
    }

    private void closeOldestIdle() {
        int left = IDLE_CLOSED_AT_ONCE;
        for (EndpointPool pool : all()) {
            while (left > 0 && pool.closeOldestIdle()) {
                left--;
            }
        }
    }

    public void closeIdle() {
        all().forEach(EndpointPool::closeIdle);
    }

    /** A copy, since a connection that closes may let a request add a pool. */
    private List<EndpointPool> all() {
        return Stream.concat(pools.values().stream(), http1Pools.values().stream())
                .toList();
    }

    /** Connections that are open or opening. */
    public int open() {
        return all().stream().mapToInt(EndpointPool::open).sum();
    }

    private EndpointPool pool(EndpointStatus endpoint) {
        return pool(endpoint, false);
    }

    private EndpointPool pool(EndpointStatus endpoint, boolean onlyHttp1) {
        IdentityHashMap<EndpointStatus, EndpointPool> kind = onlyHttp1 ? http1Pools : pools;
        EndpointPool pool = kind.get(endpoint);
        if (pool == null) {
            pool = new EndpointPool(loop, scratch, gates.join(endpoint), onlyHttp1);
            kind.put(endpoint, pool);
        }
        return pool;
    }

    /** Closes the idle connections to endpoints that are gone, and drops their pools once they are empty. */
    public void retain(InUse inUse) {
        gates.mirrored.keySet().removeIf(upstream -> !inUse.hasUpstream(upstream));
        retain(inUse, pools);
        retain(inUse, http1Pools);
    }

    private void retain(InUse inUse, IdentityHashMap<EndpointStatus, EndpointPool> kind) {
        for (Map.Entry<EndpointStatus, EndpointPool> entry :
                kind.entrySet().stream().map(Map.Entry::copyOf).toList()) {
            EndpointStatus endpoint = entry.getKey();
            if (inUse.has(endpoint)) {
                continue;
            }
            // The caches of other nodes are in no revision. Their connections end by their idle timeout.
            boolean peer = endpoint.upstream().equals(PeerPlan.NAME);
            EndpointPool pool = entry.getValue();
            if (!peer) {
                pool.closeIdle();
            }
            if (pool.endIfUnused()) {
                kind.remove(endpoint);
                gates.leave(endpoint);
            } else if (!peer) {
                inUse.callAgain();
            }
        }
    }

    /**
     * Requests an upstream connection. Each request has a ticket, to distinguish late results from current ones. Called on
     * the loop.
     */
    public interface ConnectionRequester {
        /** False once that request has been abandoned. */
        boolean wantsConnection(long ticket);

        /** Whether the request may be sent again if the connection turns out to be closed. */
        default boolean isRepeatable() {
            return true;
        }

        /** Whether it has just lost a reused connection, so that the other idle HTTP/1.1 connections may be dead too. */
        default boolean needsNewConnection() {
            return false;
        }

        /** Whether an endpoint with {@code protocol: auto} must not choose HTTP/2 for it. It must not change while it waits. */
        default boolean needsHttp1() {
            return false;
        }

        void onConnection(UpstreamStream stream);

        /** Connecting failed and nothing was sent. Not called for abandoned requests. */
        void onNoConnection(UpstreamFailure failure);
    }

    /** A revision's precomputed connection settings for one endpoint. */
    record EndpointSettings(
            UpstreamPlan upstream,
            EndpointPlan endpoint,
            UpstreamProtocol protocol,
            int maxConnections,
            int maxWaiting,
            int connectMillis,
            long idleNanos,
            long maxAgeNanos) {

        static EndpointSettings of(UpstreamPlan upstream, EndpointPlan endpoint, boolean onlyHttp1) {
            UpstreamLimits limits = upstream.model().limits();
            long connectMillis = upstream.model().timeouts().connect().toMillis();
            return new EndpointSettings(
                    upstream,
                    endpoint,
                    onlyHttp1 ? UpstreamProtocol.HTTP_1_1 : endpoint.protocol(),
                    limits.connections(),
                    limits.pending(),
                    (int) Math.min(connectMillis, Integer.MAX_VALUE),
                    upstream.model().timeouts().idle().toNanos(),
                    upstream.model().timeouts().maxAge().toNanos());
        }

        /** Null for plaintext. */
        @Nullable
        EndpointTls tls() {
            return (EndpointTls) endpoint.tls();
        }

        /** Whether address, name and protocol are unchanged. */
        boolean isReachedAs(EndpointSettings before) {
            return endpoint.address().equals(before.endpoint.address())
                    && endpoint.origin()
                            .authority()
                            .equals(before.endpoint.origin().authority())
                    && protocol() == before.protocol();
        }
    }
}
