package io.weir.node.log;

import io.weir.protocol.hash.Sha256;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;

/** Names as keys of rows. */
public final class RowNames {
    /** That of their keys. */
    public static final Comparator<String> ORDER =
            Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned);

    /** Two of them fit in one key. */
    private static final int MAX_BYTES = 249;

    private static final int KEPT_CODE_POINTS = 50;

    private RowNames() {}

    /** What the keys of all names with this prefix start with. */
    public static String start(String prefix) {
        return prefix.codePointCount(0, prefix.length()) <= KEPT_CODE_POINTS
                ? prefix
                : prefix.substring(0, prefix.offsetByCodePoints(0, KEPT_CODE_POINTS));
    }

    /** The name itself, or the start of a very long one with a hash of all of it. The two lowest characters are left to separate names. */
    public static String bounded(String name) {
        return name.length() <= MAX_BYTES / 3 || name.getBytes(StandardCharsets.UTF_8).length <= MAX_BYTES
                ? plain(name)
                : shortened(name);
    }

    /** Like {@link #bounded}, for the second name of a key whose first one is up to 14 bytes longer than such a name. */
    public static String boundedAfter(String first, String name) {
        String bounded = bounded(name);
        return first.length() + bounded.length() <= 2 * MAX_BYTES / 3
                        || (first + bounded).getBytes(StandardCharsets.UTF_8).length <= 2 * MAX_BYTES
                ? bounded
                : shortened(name);
    }

    /** At most 235 bytes. */
    private static String shortened(String name) {
        return plain(start(name)) + '…' + Sha256.hex(name).substring(0, 32);
    }

    private static String plain(String name) {
        return name.replace('\0', '\ufffd').replace('\1', '\ufffd');
    }
}
