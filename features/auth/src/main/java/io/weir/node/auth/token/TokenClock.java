package io.weir.node.auth.token;

import io.weir.node.support.NodeClock;

/** A source of monotonic and wall-clock time. */
interface TokenClock {
    static TokenClock of(NodeClock clock) {
        return new TokenClock() {
            @Override
            public long nanos() {
                return clock.nanos();
            }

            @Override
            public long seconds() {
                return clock.millis() / 1000;
            }
        };
    }

    /** Monotonic. */
    long nanos();

    /** Unix time, as used in tokens. */
    long seconds();
}
