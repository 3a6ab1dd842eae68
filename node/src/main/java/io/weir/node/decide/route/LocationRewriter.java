package io.weir.node.decide.route;

import io.weir.config.model.Route.Rewrite;
import org.jspecify.annotations.Nullable;

/** Reverses a route's path rewrite in response URLs, like nginx's proxy_redirect. Immutable. */
public final class LocationRewriter {
    private final String prefix;
    private final String replacement;
    /** Whether the replacement lies under the prefix, so that an upstream path can start with both. */
    private final boolean nested;

    private LocationRewriter(Rewrite rewrite) {
        this.prefix = bare(rewrite.prefix());
        this.replacement = bare(rewrite.replacement());
        this.nested = prefix.isEmpty() || isUnder(replacement, prefix);
    }

    /** Null if response URLs are not rewritten. */
    public static @Nullable LocationRewriter of(@Nullable Rewrite rewrite) {
        return rewrite == null || !rewrite.mapsLocation() ? null : new LocationRewriter(rewrite);
    }

    private static String bare(String path) {
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    private static boolean isUnder(String path, String prefix) {
        if (!path.startsWith(prefix)) {
            return false;
        }
        return path.length() == prefix.length() || "/?#".indexOf(path.charAt(prefix.length())) >= 0;
    }

    /**
     * @param address a {@code Location} or {@code Content-Location} value (RFC 9110 §10.2.2)
     * @param host the client's authority, as forwarded to the upstream
     * @param endpoint the upstream's authority; URLs with it become paths, since clients cannot reach it
     * @return the address unchanged if it points elsewhere
     */
    public String of(String address, String host, String endpoint) {
        if (address.startsWith("/")) {
            return address.startsWith("//") ? address : path(address);
        }
        int scheme = address.indexOf("://");
        int start = scheme < 0 ? -1 : address.indexOf('/', scheme + 3);
        if (start < 0) {
            return address;
        }
        String authority = address.substring(scheme + 3, start);
        if (authority.equalsIgnoreCase(host)) {
            return address.substring(0, start) + path(address.substring(start));
        }
        return authority.equalsIgnoreCase(endpoint) ? path(address.substring(start)) : address;
    }

    /** A path that already has the prefix is client-facing and stays unchanged. */
    private String path(String path) {
        if (!isUnder(path, replacement) || !nested && isUnder(path, prefix)) {
            return path;
        }
        String mapped = prefix + path.substring(replacement.length());
        return mapped.startsWith("/") ? mapped : "/" + mapped;
    }
}
