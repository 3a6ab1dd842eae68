package io.weir.config.model;

/** The field {@code scope}: which nodes share a rate limit, a concurrency limit, a failure limit or a sticky key. */
public enum Reach {
    GATEWAY,
    REGION,
    /** The field is left out, and {@code defaults.scope} is {@code gateway}. */
    GATEWAY_BY_DEFAULT,
    REGION_BY_DEFAULT;

    public boolean isRegional() {
        return this == REGION || this == REGION_BY_DEFAULT;
    }

    /** The value under this {@code defaults.scope}. */
    public Reach withDefault(Reach usual) {
        if (this == GATEWAY || this == REGION) {
            return this;
        }
        return usual.isRegional() ? REGION_BY_DEFAULT : GATEWAY_BY_DEFAULT;
    }
}
