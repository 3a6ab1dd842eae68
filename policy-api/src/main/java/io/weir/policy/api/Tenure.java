package io.weir.policy.api;

/**
 * How long a credential stays valid. Requests are checked on arrival, and long-lived exchanges are ended when it
 * expires or is revoked. Thread-safe; never blocks or allocates.
 */
public interface Tenure {
    /** Never expires. */
    Tenure ENDLESS = new Tenure() {};

    /** The expiry in Unix milliseconds; session activity extends it. */
    default long endMillis() {
        return Long.MAX_VALUE;
    }

    default boolean isRevoked() {
        return false;
    }

    /** {@link #isRevoked} cannot become true while this is unchanged. */
    default long version() {
        return 0;
    }

    /** Valid while both are. Both must use the same revocations. */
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

    /** Valid until this time at the latest. */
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
