package io.weir.node.dataplane.upstream;

import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.weir.node.dataplane.decide.ConnectionAge;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.state.decide.GcraRate;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A pooled HTTP/2 upstream connection: tracks open streams, capacity and liveness. Confined to its loop. */
final class Http2UpstreamConnection {
    private static final long CLOSING_SECONDS = 2;

    /** Stream ids are not reused, so the connection is replaced at this id. */
    private static final int LAST_ID = Integer.MAX_VALUE - 1024;

    /**
     * The rate and burst of stream resets before the connection is replaced. Endpoints treat more as an attack
     * (CVE-2023-44487), even if many separate clients disconnected.
     */
    private static final GcraRate RESETS = GcraRate.of(20, 100);

    /** Completed responses that offset one reset. */
    private static final int COMPLETED_PER_RESET = 4;

    private final EndpointPool pool;
    private final LoopContext loop;
    private final Http2UpstreamHandler frames;
    private final TimerEntry clock = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            checkKeepAlive(nowNanos);
        }
    };
    private final ConnectionKeepAlive keepAlive = new ConnectionKeepAlive(System.nanoTime());
    private final ConnectionAge age;
    private int nextId = 1;
    private int streams;
    private long resets = System.nanoTime();
    private int lastSeen = Integer.MAX_VALUE;
    private boolean requiresHttp1;
    private boolean settled;
    private boolean tunnels;
    /** The pool's when this connection was begun. */
    final int generation;

    private boolean late;
    private boolean used;
    private boolean retiring;
    private boolean broken;
    private boolean leaving;
    private boolean closed;

    /** @param secure whether it is over TLS */
    Http2UpstreamConnection(EndpointPool pool, LoopContext loop, HeadScratch scratch, boolean secure, int generation) {
        this.generation = generation;
        this.pool = pool;
        this.loop = loop;
        this.age = pool.newAge();
        this.frames = new Http2UpstreamHandler(this, scratch, secure);
    }

    Http2UpstreamHandler frames() {
        return frames;
    }

    TimerEntry clock() {
        return clock;
    }

    private Http2Connection connection() {
        return frames.connection();
    }

    /** Whether it can accept another exchange now. */
    boolean hasRoom() {
        return settled
                && !closed
                && !retiring
                && !keepAlive.isSuspect()
                && streams < connection().local().maxActiveStreams();
    }

    /** The endpoint's concurrent stream limit. */
    int maxStreams() {
        return connection().local().maxActiveStreams();
    }

    /** Whether the endpoint currently allows no streams. */
    boolean allowsNoStreams() {
        return settled && !closed && !retiring && maxStreams() == 0;
    }

    boolean isIdle() {
        return streams == 0;
    }

    /** Reserves a stream; requires {@link #hasRoom}. */
    Http2UpstreamStream take() {
        Http2UpstreamStream taken = new Http2UpstreamStream(this, loop.memory(), used && streams == 0);
        if (streams++ == 0) {
            keepAlive.busy(System.nanoTime());
            watch();
        } else if (pool.maxAgeNanos() != 0) {
            watch(); // a revision may have set it
        }
        used = true;
        return taken;
    }

    /** Returns null on failure, of which the exchange is notified. */
    @Nullable
    Http2Stream open(Http2UpstreamStream exchange) {
        int id = nextId;
        nextId += 2;
        if (id > LAST_ID) {
            retire();
        }
        try {
            return frames.open(id, exchange);
        } catch (Http2Exception _) {
            loop.events().execute(exchange::onClosed);
            return null;
        }
    }

    /** Whether the endpoint supports WebSockets (RFC 8441). */
    boolean takesTunnels() {
        return tunnels;
    }

    /** Runs the action after the tunnel closing timeout. */
    void later(Runnable action) {
        loop.events().schedule(action, CLOSING_SECONDS, TimeUnit.SECONDS);
    }

    /** Called when a stream ends. */
    void ended() {
        streams--;
        if (closed) {
            return;
        }
        if (streams == 0) {
            keepAlive.idle(System.nanoTime());
            if (retiring) {
                close();
                return;
            }
            watch();
        }
        pool.onCapacity(this);
    }

    /** Called when an exchange is abandoned before its response is complete. */
    void abandoned(long sentAt) {
        long now = System.nanoTime();
        if (!closed && keepAlive.suspects(sentAt, now)) {
            ping(now); // detect a dead connection once for all streams
        }
        boolean calm = RESETS.admits(resets, now);
        resets = RESETS.after(resets, now);
        if (!calm && !retiring && !closed) {
            retire();
        }
    }

    /** Credits a completed response. */
    void responseCompleted() {
        resets -= RESETS.intervalNanos() / COMPLETED_PER_RESET;
    }

    /** Records received data. */
    void onReceived() {
        if (keepAlive.onReceived(System.nanoTime())) {
            pool.onCapacity(this);
        }
    }

    /** Records data other than a ping ack. */
    void onActivity() {
        if (keepAlive.onActivity()) {
            watch();
        }
    }

    private void checkKeepAlive(long now) {
        if (!settled) {
            late = true;
            frames.abort();
            return;
        }
        // At the connection limit, new requests would wait for the longest stream.
        if (!retiring && age.isOver(pool.maxAgeNanos(), now) && (streams == 0 || pool.mayOpenAnother())) {
            pool.expired();
            retire();
        }
        if (closed) {
            return;
        }
        switch (keepAlive.check(now, pool.idleNanos())) {
            case WAIT -> watch();
            case ASK -> ping(now);
            case LEAVE -> close();
            case DEAD -> frames.abort();
        }
    }

    private void ping(long now) {
        keepAlive.pingSent(now);
        frames.ping();
        watch();
    }

    private void watch() {
        long end = retiring ? Long.MAX_VALUE : age.endNanos(pool.maxAgeNanos());
        loop.timer().set(clock, Math.min(end, keepAlive.next(pool.idleNanos())));
    }

    /**
     * Applies the endpoint's initial or updated SETTINGS.
     *
     * @param takesTunnels null if the setting is absent
     */
    void onSettings(@Nullable Boolean takesTunnels) {
        tunnels = takesTunnels == null ? tunnels : takesTunnels;
        if (!settled) {
            settled = true;
            watch();
            pool.opened(this);
        } else {
            pool.onCapacity(this);
        }
    }

    /** Whether the endpoint's first SETTINGS have arrived. */
    boolean isSettled() {
        return settled;
    }

    /** Whether the SETTINGS missed the connect timeout. */
    boolean isLate() {
        return late;
    }

    /** The endpoint accepts no new streams and will not process those above {@code last}. */
    void onGoAway(int last, long error) {
        requiresHttp1 = error == Http2Error.HTTP_1_1_REQUIRED.code();
        lastSeen = last;
        retire();
    }

    boolean requiresHttp1() {
        return requiresHttp1;
    }

    boolean isUnseen(int id) {
        return id > lastSeen;
    }

    /** Stops accepting exchanges and closes after the last one. */
    void retire() {
        retiring = true;
        pool.retired(this);
        if (streams == 0) {
            close();
        }
    }

    /** Records an HTTP/2 protocol violation by the endpoint. */
    void onBroken() {
        broken = true;
        retiring = true;
        pool.retired(this);
    }

    boolean isBroken() {
        return broken;
    }

    /** Closes gracefully; call only when idle. */
    void close() {
        if (!closed && !leaving) {
            leaving = true;
            frames.closeGracefully();
        }
    }

    /** Called on close, before the streams are notified. */
    void onClosed(@Nullable Throwable refusal) {
        if (!closed) {
            closed = true;
            loop.timer().remove(clock);
            pool.closed(this, refusal);
        }
    }
}
