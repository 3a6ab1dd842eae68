package io.weir.config.model;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes which path variants backends distinguish. Determines whether a route's policies also apply to other
 * spellings of its path.
 *
 * @param distinct whether backends distinguish each aspect; a missing aspect is not configured here
 * @param asSent whether backends get the client's spelling of the path in place of its normal form
 */
public record PathHandling(Map<Aspect, Boolean> distinct, boolean asSent) {
    public static final PathHandling NONE = new PathHandling(Map.of(), false);

    /** A difference between paths that a backend may ignore. */
    public enum Aspect {
        /** {@code /Admin} and {@code /admin}. */
        CASE,
        /** {@code /admin/} and {@code /admin}. */
        TRAILING_SLASH,
        /** {@code /admin%2Fusers} or {@code /admin%5Cusers}, and {@code /admin/users}. */
        ENCODED_SLASH,
        /** {@code /admin;x=1} and {@code /admin}. */
        PARAMETERS
    }

    public PathHandling {
        distinct = Collections.unmodifiableMap(new TreeMap<>(distinct));
    }

    /** What at least one of the backends may ignore. */
    public static Set<Aspect> ignored(Stream<PathHandling> backends, PathHandling defaults) {
        return backends.flatMap(own -> Stream.of(Aspect.values()).filter(aspect -> own.mayIgnore(aspect, defaults)))
                .collect(Collectors.toSet());
    }

    /** Whether backends may ignore the aspect; true if neither this nor {@code defaults} configures it. */
    public boolean mayIgnore(Aspect aspect, PathHandling defaults) {
        Boolean own = distinct.getOrDefault(aspect, defaults.distinct.get(aspect));
        return own == null || !own;
    }
}
