package io.weir.node.dataplane.http2;

import static io.netty.handler.codec.http2.Http2Error.ENHANCE_YOUR_CALM;

import io.netty.handler.codec.http2.Http2Exception;
import io.weir.node.decide.protect.Pace;

/**
 * Per-connection limits on unproductive client activity (RFC 9113 §10.5). Each kind has a rate and burst far above what
 * legitimate clients reach.
 */
final class Calm {
    /** PING, SETTINGS, PRIORITY, WINDOW_UPDATE, empty DATA and the like. */
    private static final Pace NOISE = Pace.of(1_000, 10_000);

    /** Streams wasted by the client: reset before the response, malformed, or over the limit. */
    private static final Pace RESETS = Pace.of(33, 200);

    /** Overhead frames allowed per data frame, for window updates and round-trip probes. */
    private static final int CREDIT = 4;

    /** Completed streams that offset one wasted stream. */
    private static final int ANSWERED = 4;

    private long noise;
    private long resets;

    Calm(long now) {
        noise = now;
        resets = now;
    }

    /** @param cost in units of one minimal, ignored frame */
    void noise(int cost) throws Http2Exception {
        long now = System.nanoTime();
        for (int i = 0; i < cost; i++) {
            if (!NOISE.admits(noise, now)) {
                throw Http2Exception.connectionError(ENHANCE_YOUR_CALM, "too many frames without progress");
            }
            noise = NOISE.after(noise, now);
        }
    }

    /** Credits a data frame sent or received. */
    void data() {
        noise -= CREDIT * NOISE.intervalNanos();
    }

    /** Credits sent KiB, because some clients update both windows every 4 KiB. */
    void sent(long kibibytes) {
        noise -= kibibytes * NOISE.intervalNanos();
    }

    /** Credits a completed stream, because some of the many callers behind a proxy will cancel. */
    void answered() {
        resets -= RESETS.intervalNanos() / ANSWERED;
    }

    /** Counts a wasted stream; returns false if the limit is exceeded. */
    boolean reset() {
        long now = System.nanoTime();
        boolean calm = RESETS.admits(resets, now);
        resets = RESETS.after(resets, now);
        return calm;
    }
}
