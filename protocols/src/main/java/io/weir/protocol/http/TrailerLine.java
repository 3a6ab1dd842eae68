package io.weir.protocol.http;

/** Validates trailers (RFC 9110 §6.5.1): they must be well-formed and not affect framing, routing or authentication. */
public final class TrailerLine {
    private static final byte[] AUTHORIZATION = Octets.ascii("authorization");
    private static final byte[] COOKIE = Octets.ascii("cookie");

    private TrailerLine() {}

    /** Whether the line {@code buffer[start, end)}, without its CRLF, may be forwarded. */
    public static boolean isAllowed(byte[] buffer, int start, int end) {
        return isAllowed(buffer, start, end, false);
    }

    /** The same for a chunked response, whose lines cannot be removed. Some servers echo {@code X-Request-Id} there. */
    public static boolean isAllowedInResponse(byte[] buffer, int start, int end) {
        return isAllowed(buffer, start, end, true);
    }

    private static boolean isAllowed(byte[] buffer, int start, int end, boolean requestId) {
        int colon = start;
        while (colon < end && Octets.isToken(buffer[colon])) {
            colon++;
        }
        if (colon == start || colon == end || buffer[colon] != ':') {
            return false;
        }
        if (!Octets.isValueText(buffer, colon + 1, end)) {
            return false;
        }
        int known = KnownHeader.of(buffer, start, colon);
        boolean credential = Octets.equalsIgnoreCase(buffer, start, colon, AUTHORIZATION)
                || Octets.equalsIgnoreCase(buffer, start, colon, COOKIE);
        return !credential
                && (known == KnownHeader.OTHER
                        || known == KnownHeader.DATE
                        || requestId && known == KnownHeader.X_REQUEST_ID);
    }
}
