package io.weir.config.model;

/**
 * Configuration-wide defaults.
 *
 * @param deniesWithoutRule routes without an authorize policy deny all requests
 * @param paths how backends handle paths, unless their upstream overrides it
 */
public record Defaults(boolean deniesWithoutRule, PathHandling paths) {
    public static final Defaults NONE = new Defaults(false, PathHandling.NONE);
}
