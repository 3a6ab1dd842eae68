package io.weir.config.model;

/**
 * Replaces a path prefix before forwarding.
 *
 * @param mapsLocation whether URLs in responses are mapped back
 */
public record Rewrite(String prefix, String replacement, boolean mapsLocation) {
    public Rewrite(String prefix, String replacement) {
        this(prefix, replacement, true);
    }
}
