package io.weir.protocol.http;

/** Validates trailers (RFC 9110 §6.5.1): they must be well-formed and not affect framing, routing or authentication. */
public final class TrailerLine {
    private static final byte[] AUTHORIZATION = Octets.ascii("authorization");
    private static final byte[] COOKIE = Octets.ascii("cookie");

    private TrailerLine() {}

    /** Whether the line {@code buffer[start, end)}, without its CRLF, may be forwarded. */
    public static boolean isAllowed(byte[] buffer, int start, int end) {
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
        return !credential && (known == KnownHeader.OTHER || known == KnownHeader.DATE);
    }
}
