package io.weir.protocol.cluster;

/**
 * Identifies a configuration revision and its parent.
 *
 * @param number starts at 1; 0 means no configuration yet
 * @param hash lower-case hex SHA-256 of the UTF-8 text; empty for number 0
 * @param base the previous live revision
 * @param baseHash that revision's hash
 * @param atMillis when it was proposed, by the writer's wall clock
 */
public record ConfigMark(long number, String hash, long base, String baseHash, long atMillis, String author) {
    public static final ConfigMark NONE = new ConfigMark(0, "", 0, "", 0, "");

    /** Whether number and hash are equal. */
    public boolean same(ConfigMark other) {
        return number == other.number && hash.equals(other.hash);
    }

    /** Whether {@code other} is its parent. */
    public boolean follows(ConfigMark other) {
        return base == other.number && baseHash.equals(other.hash);
    }
}
