package io.weir.protocol.http;

import java.util.Map;

/** Caller-owned scratch space for the path parameters and allowed methods of a match. */
public interface Captures {
    void clear();

    /** How many path parameters there are so far. */
    int parameters();

    /** Drops the parameters after the first {@code count} when backtracking. */
    void truncate(int count);

    /** The next path parameter is {@code [start, end)} of the head's buffer. */
    void addParameter(int start, int end);

    /** Records where the match of a trailing {@code /**} starts, which may be the end of the path. */
    void rest(int start);

    /** Notes that the path exists for the methods in {@code methodBits} (bit = ordinal of {@code Method}). */
    void allow(int methodBits);

    /** Records the groups of the route's regular expressions by number and by name, percent-encoded. */
    void groups(Map<String, String> values);
}
