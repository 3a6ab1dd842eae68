package io.weir.config.json;

/**
 * Structural limits on JSON.
 *
 * @param depth nesting of objects and arrays
 * @param members per object
 * @param items per array
 * @param string characters per string value
 * @param name characters per member name
 * @param duplicates whether duplicate member names are allowed
 */
public record JsonLimits(int depth, int members, int items, int string, int name, boolean duplicates) {
    public static final JsonLimits DEFAULT = new JsonLimits(64, 1_000, 10_000, 65_536, 256, false);
}
