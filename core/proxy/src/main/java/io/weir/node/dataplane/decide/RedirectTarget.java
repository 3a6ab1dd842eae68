package io.weir.node.dataplane.decide;

import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the value of {@code X-Accel-Redirect}. Pure. */
public final class RedirectTarget {
    /** Backends send the names of files both with and without percent-encoding. */
    private static final Pattern UNENCODED = Pattern.compile("%(?!\\p{XDigit}{2})|[^\\w%/?.~!$&'()*+,;=:@-]");

    /** A backend that appends a client's text to a prefix must not leave that prefix. */
    private static final Pattern PARENT = Pattern.compile("(?i)(/|%2F|%5C)(\\.|%2E){2}(/|%2F|%5C|;|$)");

    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private RedirectTarget() {}

    /**
     * The path and the query for a request line. Empty if the value is no path, or has the segment {@code ..}.
     *
     * @param value one character for each byte
     */
    public static Optional<String> of(String value) {
        String target = UNENCODED
                .matcher(value)
                .replaceAll(found -> "%" + HEX.toHexDigits((byte) found.group().charAt(0)));
        String path = target.split("\\?", 2)[0];
        return path.startsWith("/") && !PARENT.matcher(path).find() ? Optional.of(target) : Optional.empty();
    }
}
