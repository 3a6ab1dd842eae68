package io.weir.node.dataplane.http2;

import static io.netty.handler.codec.http2.Http2Error.PROTOCOL_ERROR;
import static io.netty.handler.codec.http2.Http2Error.SETTINGS_TIMEOUT;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Exception;
import io.weir.node.dataplane.decide.ConnectionAge;
import io.weir.node.dataplane.http2.Http2FloodLimits.FrameInspector;
import io.weir.node.dataplane.loop.LoopTimer;
import io.weir.node.dataplane.loop.StreamWindow;
import io.weir.node.dataplane.loop.TimerEntry;

/**
 * A connection's timeouts and graceful shutdown. Waits for the settings acknowledgement, then for streams; when
 * draining, for the client to receive GOAWAY and for the last stream (RFC 9113 §6.8).
 */
final class Http2ConnectionLifecycle extends TimerEntry {
    /** Time allowed for one round trip. */
    private static final long LAST_STREAM_NANOS = 1_000_000_000L;

    private static final long DRAINING_PING = 0x7765697264726169L;

    private final Http2ClientConnection connection;
    private final LoopTimer timer;
    private final long openedNanos = System.nanoTime();
    private long roundTripNanos = StreamWindow.ASSUMED_ROUND_TRIP_NANOS;
    private final ConnectionAge age;
    private final TimerEntry ageClock = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            checkAge(nowNanos);
        }
    };
    private boolean settled;
    private Draining draining = Draining.NO;

    private enum Draining {
        NO,
        /** The first GOAWAY was sent; waiting for the ping acknowledgement. */
        ANNOUNCED,
        /** The final GOAWAY was sent. */
        LAST_STREAM
    }

    Http2ConnectionLifecycle(Http2ClientConnection connection, LoopTimer timer) {
        this.connection = connection;
        this.timer = timer;
        this.age = new ConnectionAge(openedNanos, connection.traffic().loop().random());
    }

    void setDeadline(long afterNanos) {
        timer.set(this, System.nanoTime() + afterNanos);
    }

    /** The client has acknowledged the settings. */
    void settled() {
        if (!settled) {
            roundTripNanos = System.nanoTime() - openedNanos;
        }
        settled = true;
        watchIdle();
        watchAge();
    }

    /** Also called for each stream, because a revision may have set or shortened the age. */
    private void watchAge() {
        long maxNanos = connection.settings().maxAgeNanos();
        if (maxNanos != 0 && settled && !isDraining()) {
            timer.set(ageClock, age.endNanos(maxNanos));
        }
    }

    /** Streams that are open go on for as long as they need. */
    private void checkAge(long nowNanos) {
        if (isDraining() || connection.isClosing()) {
            return;
        }
        if (age.isOver(connection.settings().maxAgeNanos(), nowNanos)) {
            connection
                    .traffic()
                    .loop()
                    .recorder()
                    .connectionExpired(connection.settings().name());
            drain();
        } else {
            watchAge();
        }
    }

    /** The connection is closed. */
    void stop() {
        timer.remove(this);
        timer.remove(ageClock);
    }

    /** From sending the settings to their acknowledgement. */
    long roundTripNanos() {
        return roundTripNanos;
    }

    void streamOpened() {
        watchAge();
        if (settled && draining != Draining.ANNOUNCED && connection.reads()) {
            timer.clear(this);
        }
    }

    void streamClosed() {
        if (isIdle()) {
            if (draining == Draining.LAST_STREAM) {
                connection.closeAfterSending();
            } else {
                watchIdle();
            }
        }
    }

    private boolean isIdle() {
        return connection.connection().numActiveStreams() == 0;
    }

    /** Updates the idle timeout when the connection stalls or resumes. */
    void watchIdle() {
        if (!settled || connection.isClosing() || !connection.reads()) {
            return;
        }
        if (isIdle()) {
            setDeadline(
                    draining == Draining.ANNOUNCED
                            ? LAST_STREAM_NANOS
                            : connection.settings().idleNanos());
        } else if (draining != Draining.ANNOUNCED) {
            timer.clear(this);
        }
    }

    boolean isDraining() {
        return draining != Draining.NO;
    }

    /** Sends a first GOAWAY, and the last stream id after a round trip. */
    void drain() {
        draining = Draining.ANNOUNCED;
        connection.goAway(Integer.MAX_VALUE);
        connection.ping(DRAINING_PING);
        setDeadline(LAST_STREAM_NANOS);
    }

    void onPingAck(long data) {
        if (draining == Draining.ANNOUNCED && data == DRAINING_PING) {
            sendFinalGoAway();
        }
    }

    private void sendFinalGoAway() {
        draining = Draining.LAST_STREAM;
        connection.goAway(connection.connection().remote().lastStreamCreated());
        timer.clear(this);
        if (isIdle()) {
            connection.closeAfterSending();
        }
    }

    @Override
    protected void onDeadline(long nowNanos) {
        if (draining == Draining.ANNOUNCED && !connection.isClosing() && !connection.reads()) {
            sendFinalGoAway(); // a slow client has not read the first one yet
            setDeadline(connection.settings().bodyNanos());
        } else if (connection.isClosing() || !connection.reads()) {
            connection.abort();
        } else if (!connection.decoder().prefaceReceived()) {
            connection.end(Http2Exception.connectionError(PROTOCOL_ERROR, "no preface in time"));
        } else if (!settled) {
            connection.end(Http2Exception.connectionError(SETTINGS_TIMEOUT, "the settings were not acknowledged"));
        } else {
            sendFinalGoAway();
        }
    }

    /** Enforces {@code timeouts.head} from the first to the last byte of a header block. One per connection. */
    static final class HeaderTimeout extends TimerEntry {
        private final Http2ClientConnection connection;
        private final FrameInspector watch;
        private boolean running;

        HeaderTimeout(Http2ClientConnection connection, FrameInspector watch) {
            this.connection = connection;
            this.watch = watch;
        }

        /** Inspects input before it is decoded. */
        void inspect(ByteBuf in) throws Http2Exception {
            watch.inspect(in);
        }

        /** Starts or stops the timer after decoding. */
        void update() {
            if (running != watch.inHead()) {
                running = !running;
                if (running) {
                    start();
                } else {
                    connection.traffic().loop().timer().clear(this);
                }
            }
        }

        private void start() {
            connection
                    .traffic()
                    .loop()
                    .timer()
                    .set(this, System.nanoTime() + connection.settings().headNanos());
        }

        void stop() {
            connection.traffic().loop().timer().remove(this);
        }

        @Override
        protected void onDeadline(long nowNanos) {
            if (connection.reads()) {
                connection.onHeaderTimeout();
            } else { // the gateway itself has paused reading
                start();
            }
        }
    }
}
