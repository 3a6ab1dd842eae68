package io.weir.protocol.http.value;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** What the body of a response is, for those who parse it. Status 206 does not always mean a fragment (RFC 9110 §14.4, §15.3.7). */
public enum PartialContent {
    /** A whole document: the status is not 206, or it is a page of a list, with another range unit or without any. */
    DOCUMENT,
    /** A whole document, sent as the byte range that covers it. */
    ALL_BYTES,
    /** Some bytes of a document, or a byte range that cannot be shown to be more. */
    FRAGMENT,
    /** Several byte ranges. The head does not have their media type. */
    MULTIPART;

    private static final String BYTES = "bytes";
    private static final Pattern FROM_START = Pattern.compile("(?i)bytes[ =]+0-([0-9]{1,18})/([0-9]{1,18})");

    /** @param range the value of {@code Content-Range} */
    public static PartialContent of(int status, @Nullable String type, @Nullable String range) {
        if (status != 206) {
            return DOCUMENT;
        } else if (type != null && MediaType.essence(type).equals("multipart/byteranges")) {
            return MULTIPART;
        } else if (range == null || !countsBytes(range)) {
            return DOCUMENT;
        }
        Matcher ends = FROM_START.matcher(range);
        return ends.matches() && Long.parseLong(ends.group(1)) + 1 == Long.parseLong(ends.group(2))
                ? ALL_BYTES
                : FRAGMENT;
    }

    /** Whether a {@code Content-Range} refers to bytes, so that it is wrong for a changed body. */
    public static boolean countsBytes(String range) {
        return range.regionMatches(true, 0, BYTES, 0, BYTES.length());
    }

    /** The {@code Content-Range} of {@link #ALL_BYTES}, for a body that is not empty. */
    public static String rangeOfAll(long length) {
        return "bytes 0-" + (length - 1) + "/" + length;
    }

    public boolean isWhole() {
        return this == DOCUMENT || this == ALL_BYTES;
    }
}
