package io.weir.policy.cache;

import io.weir.policy.api.FilterContext;

/** Writes {@code Cache-Status} (RFC 9211): either {@code hit}, or the forward reason and its result. */
final class CacheStatus {
    static final String NAME = "Cache-Status";
    private static final String CACHE = "weir";

    private CacheStatus() {}

    private static void say(FilterContext exchange, String parameters) {
        exchange.response().addHeader(NAME, CACHE + parameters);
    }

    /** Served from the store. {@code ttl} is the remaining freshness in seconds, negative if stale. */
    static void hit(FilterContext exchange, long ttl) {
        say(exchange, "; hit; ttl=" + ttl);
    }

    /** Served from another request's fetch. */
    static void collapsed(FilterContext exchange, String why, long ttl) {
        say(exchange, "; fwd=" + why + "; collapsed; ttl=" + ttl);
    }

    /** The backend revalidated the entry. */
    static void confirmed(FilterContext exchange, String why, long ttl, String detail) {
        say(exchange, "; fwd=" + why + "; fwd-status=304; ttl=" + ttl + detail(detail));
    }

    /** Served stale after a backend failure. {@code status} is 0 if there was no response. */
    static void rescued(FilterContext exchange, String why, int status, long ttl) {
        say(
                exchange,
                "; fwd=" + why + (status == 0 ? "" : "; fwd-status=" + status) + "; ttl=" + ttl
                        + detail("stale-if-error"));
    }

    static void stored(FilterContext exchange, String why, int status) {
        say(exchange, "; fwd=" + why + "; fwd-status=" + status + "; stored");
    }

    /** A peer had the response stored ({@code hit}) or was receiving it ({@code live}). */
    static void peer(FilterContext exchange, String why, int status, String word) {
        say(exchange, "; fwd=" + why + "; fwd-status=" + status + "; stored; detail=peer-" + word);
    }

    /** An empty {@code detail} is omitted. */
    static void forwarded(FilterContext exchange, String why, int status, String detail) {
        say(exchange, "; fwd=" + why + "; fwd-status=" + status + detail(detail));
    }

    /** The response bypasses the cache. */
    static void passed(FilterContext exchange, String why, String detail) {
        say(exchange, "; fwd=" + why + detail(detail));
    }

    private static String detail(String word) {
        return word.isEmpty() ? "" : "; detail=" + word;
    }
}
