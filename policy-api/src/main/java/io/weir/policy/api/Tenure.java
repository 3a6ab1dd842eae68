package io.weir.policy.api;

/**
 * How long a credential shows who somebody is: requests are checked when they come, and what goes on for longer is ended when
 * this is over. Thread-safe, never blocks, allocates nothing.
 */
public interface Tenure {
    /** It does not end. */
    Tenure ENDLESS = new Tenure() {};

    /** Unix milliseconds; a session that is used meanwhile moves it. */
    default long endMillis() {
        return Long.MAX_VALUE;
    }

    default boolean isRevoked() {
        return false;
    }

    /** While it stays, {@link #isRevoked} does not become true. */
    default long version() {
        return 0;
    }

    /** Until the first of the two is over; both look at the same revocations. */
    default Tenure and(Tenure other) {
        Tenure one = this;
        return new Tenure() {
            @Override
            public long endMillis() {
                return Math.min(one.endMillis(), other.endMillis());
            }

            @Override
            public boolean isRevoked() {
                return one.isRevoked() || other.isRevoked();
            }

            @Override
            public long version() {
                return Math.max(one.version(), other.version());
            }
        };
    }

    /** Until then at most. */
    default Tenure until(long millis) {
        return millis == Long.MAX_VALUE
                ? this
                : and(new Tenure() {
                    @Override
                    public long endMillis() {
                        return millis;
                    }
                });
    }
}
