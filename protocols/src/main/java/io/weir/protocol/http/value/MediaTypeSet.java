package io.weir.protocol.http.value;

import io.weir.protocol.http.Octets;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Media types of a policy: {@code application/json}, {@code text/*}, {@code application/*+json}. Immutable; a
 * look-up allocates nothing.
 */
public final class MediaTypeSet {
    private static final byte[] NOTHING = {};

    private final Entry[] entries;

    /**
     * @param start the prefix, or the whole type if there is no wildcard
     * @param end the suffix, e.g. {@code +json}
     */
    private record Entry(byte[] start, byte[] end, boolean open) {
        static Entry of(String type) {
            int star = type.indexOf('*');
            return star < 0
                    ? new Entry(Octets.ascii(type), NOTHING, false)
                    : new Entry(Octets.ascii(type.substring(0, star)), Octets.ascii(type.substring(star + 1)), true);
        }

        boolean matches(byte[] buffer, int from, int to) {
            int rest = to - from - start.length - end.length;
            return (open ? rest > 0 : rest == 0)
                    && Octets.equalsIgnoreCase(buffer, from, from + start.length, start)
                    && Octets.equalsIgnoreCase(buffer, to - end.length, to, end);
        }
    }

    /** @param types in lower case */
    public MediaTypeSet(List<String> types) {
        entries = types.stream().map(Entry::of).toArray(Entry[]::new);
    }

    public boolean contains(String contentType) {
        byte[] bytes = contentType.getBytes(StandardCharsets.ISO_8859_1);
        return contains(bytes, 0, bytes.length);
    }

    /** Whether the header value {@code [start, end)} matches, ignoring parameters. False if it is malformed. */
    public boolean contains(byte[] buffer, int start, int end) {
        int typeEnd = typeEnd(buffer, start, end);
        if (typeEnd < 0) {
            return false;
        }
        for (Entry entry : entries) {
            if (entry.matches(buffer, start, typeEnd)) {
                return true;
            }
        }
        return false;
    }

    /** The end of type and subtype (RFC 9110 §8.3.1); -1 unless only parameters follow. */
    private static int typeEnd(byte[] buffer, int start, int end) {
        int slash = tokenEnd(buffer, start, end);
        if (slash == start || slash == end || buffer[slash] != '/') {
            return -1;
        }
        int typeEnd = tokenEnd(buffer, slash + 1, end);
        int next = typeEnd;
        while (next < end && (buffer[next] == ' ' || buffer[next] == '\t')) {
            next++;
        }
        return typeEnd > slash + 1 && (next == end || buffer[next] == ';') ? typeEnd : -1;
    }

    private static int tokenEnd(byte[] buffer, int start, int end) {
        int i = start;
        while (i < end && Octets.isToken(buffer[i])) {
            i++;
        }
        return i;
    }
}
