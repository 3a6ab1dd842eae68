package io.weir.node.auth.token;

/** A source of monotonic and wall-clock time. */
interface TokenClock {
    TokenClock SYSTEM = new TokenClock() {
        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public long seconds() {
            return System.currentTimeMillis() / 1000;
        }
    };

    /** Monotonic. */
    long nanos();

    /** Unix time, as used in tokens. */
    long seconds();
}
