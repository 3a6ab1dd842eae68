package io.weir.node.dataplane.http3;

import io.netty.handler.codec.http3.DefaultHttp3GoAwayFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.weir.node.dataplane.decide.ConnectionAge;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.loop.LoopTimer;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.internals.netty.QuicInternals;
import java.util.Arrays;

/**
 * A connection's timeouts and graceful shutdown (RFC 9114 §5.2). A first GOAWAY stops new requests, and a second one names the
 * last that is served. Closing discards what the client has not acknowledged, so the connection waits for that too.
 */
final class Http3ConnectionLifecycle extends TimerEntry {
    /**
     * Between looks at open streams and unacknowledged responses, and between the steps of a shutdown. It allows for one round
     * trip.
     */
    private static final long STEP_NANOS = 250_000_000;

    private static final long MAX_STREAM_ID = (1L << 62) - 4;

    private final Http3ClientConnection connection;
    private final LoopTimer timer;
    private final ConnectionAge age;
    private State state = State.HANDSHAKE;

    /** Whether a stream may have been open since the last deadline. */
    private boolean stepping;

    private long activeNanos;
    private long nextStreamId;

    /** Streams whose responses may still be on their way. */
    private long[] sent = new long[8];

    private int sentCount;

    private enum State {
        HANDSHAKE,
        OPEN,
        /** The first GOAWAY was sent. */
        ANNOUNCED,
        /** The final GOAWAY was sent. */
        LAST_STREAM,
        CLOSED
    }

    Http3ConnectionLifecycle(Http3ClientConnection connection) {
        this.connection = connection;
        this.timer = connection.traffic().loop().timer();
        this.age =
                new ConnectionAge(System.nanoTime(), connection.traffic().loop().random());
    }

    void start() {
        timer.set(this, System.nanoTime() + connection.settings().headNanos());
    }

    void established() {
        if (state == State.HANDSHAKE) {
            state = State.OPEN;
            step(System.nanoTime());
        }
    }

    void stop() {
        state = State.CLOSED;
        timer.remove(this);
    }

    /** Returns false for a request after the final GOAWAY. */
    boolean streamOpened(long id) {
        if (state != State.OPEN && state != State.ANNOUNCED) {
            return state == State.LAST_STREAM && id < nextStreamId;
        }
        nextStreamId = Math.max(nextStreamId, id + 4);
        if (!stepping) {
            step(System.nanoTime());
        }
        return true;
    }

    private void step(long nowNanos) {
        if (state != State.CLOSED) {
            stepping = true;
            timer.set(this, nowNanos + STEP_NANOS);
        }
    }

    void responseSent(long id) {
        if (sentCount == sent.length && forgetAcknowledged() > sent.length / 2) {
            sent = Arrays.copyOf(sent, sent.length * 2);
        }
        sent[sentCount++] = id;
    }

    /** Returns how many responses are left. */
    private int forgetAcknowledged() {
        int kept = 0;
        for (int i = 0; i < sentCount; i++) {
            if (!QuicInternals.isOver(connection.channel(), sent[i])) {
                sent[kept++] = sent[i];
            }
        }
        sentCount = kept;
        return kept;
    }

    void drain() {
        if (state == State.OPEN) {
            state = State.ANNOUNCED;
            step(System.nanoTime());
            goAway(MAX_STREAM_ID);
        }
    }

    private void goAway(long firstRejected) {
        QuicStreamChannel control = Http3.getLocalControlStream(connection.channel());
        if (control != null) {
            control.writeAndFlush(new DefaultHttp3GoAwayFrame(firstRejected));
        }
    }

    @Override
    protected void onDeadline(long nowNanos) {
        QuicInternals.sendOverdue(connection.channel());
        connection.endCancelledStreams();
        if (stepping) {
            activeNanos = nowNanos;
        }
        switch (state) {
            case HANDSHAKE -> connection.abort();
            case OPEN -> watch(nowNanos);
            case ANNOUNCED -> {
                state = State.LAST_STREAM;
                step(nowNanos);
                goAway(nextStreamId);
            }
            case LAST_STREAM -> closeWhenDone(nowNanos);
            case CLOSED -> {}
        }
    }

    private void watch(long nowNanos) {
        ListenerState.Settings terms = connection.settings();
        if (age.isOver(terms.maxAgeNanos(), nowNanos)) {
            connection.traffic().loop().recorder().connectionExpired(terms.name());
            drain();
        } else if (connection.hasStreams()) {
            step(nowNanos);
        } else if (nowNanos - activeNanos >= terms.idleNanos()) {
            drain();
        } else {
            stepping = false;
            long next = forgetAcknowledged() > 0 ? nowNanos + STEP_NANOS : activeNanos + terms.idleNanos();
            timer.set(this, Math.min(next, age.endNanos(terms.maxAgeNanos())));
        }
    }

    private void closeWhenDone(long nowNanos) {
        if (connection.hasStreams()) {
            step(nowNanos);
        } else if (forgetAcknowledged() == 0
                || nowNanos - activeNanos >= connection.settings().bodyNanos()) {
            connection.abort();
        } else {
            stepping = false;
            timer.set(this, nowNanos + STEP_NANOS);
        }
    }
}
