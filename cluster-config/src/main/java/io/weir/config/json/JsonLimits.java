package io.weir.config.json;

/**
 * The structure of a JSON text.
 *
 * @param depth objects and arrays within one another
 * @param members of one object
 * @param items of one array
 * @param string longest text value, characters
 * @param name longest name of a member, characters
 * @param duplicates whether an object may have a name twice
 */
public record JsonLimits(int depth, int members, int items, int string, int name, boolean duplicates) {
    public static final JsonLimits DEFAULT = new JsonLimits(64, 1_000, 10_000, 65_536, 256, false);
}
