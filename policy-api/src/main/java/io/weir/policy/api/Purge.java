package io.weir.policy.api;

/**
 * Selects entries to remove from all caches.
 *
 * @param value a URL, URL prefix or tag; empty for everything
 */
public record Purge(Kind kind, String value) {
    public enum Kind {
        URL,
        PREFIX,
        TAG,
        ALL
    }
}
