package io.weir.protocol.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code GET /v1/sessions?upstream=}.
 *
 * @param count all sessions of the upstream
 * @param endpoints those with sessions. Empty until all nodes have release 0.8.0
 * @param sessions one page of them
 * @param next the value of {@code after} for the next page; absent on the last
 */
public record SessionsView(
        String upstream,
        long count,
        List<SessionCount> endpoints,
        List<Session> sessions,
        @Nullable String next) {
    /**
     * A session and its endpoint.
     *
     * @param key {@code sha256:} and 16 hex digits if it may be secret, or the node has not kept it
     */
    public record Session(String key, String endpoint) {}

    /** The sessions of one endpoint. */
    public record SessionCount(String endpoint, long count) {}
}
