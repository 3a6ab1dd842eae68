package io.weir.protocol.http;

/** Parses an authority without user info: a name, IPv4 or bracketed IPv6 address, and an optional port. */
final class HostForm {
    static final int BAD = -1;

    private HostForm() {}

    /**
     * Lower-cases {@code buffer[start, end)} and returns the end of the host, or {@link #BAD}. Excludes a trailing dot
     * (RFC 3986 §3.2.2), so {@code a.example.} equals {@code a.example}, also for backends and certificates.
     */
    static int normalise(byte[] buffer, int start, int end) {
        if (start == end) {
            return BAD;
        }
        int hostEnd = buffer[start] == '[' ? bracket(buffer, start, end) : name(buffer, start, end);
        if (hostEnd <= start || !port(buffer, hostEnd, end)) {
            return BAD;
        }
        int bareEnd = buffer[hostEnd - 1] == '.' ? hostEnd - 1 : hostEnd;
        return bareEnd > start ? bareEnd : BAD;
    }

    private static int name(byte[] buffer, int start, int end) {
        int i = start;
        while (i < end && buffer[i] != ':') {
            if (!Octets.isHost(buffer[i])) {
                return BAD;
            }
            buffer[i] = Octets.lower(buffer[i]);
            i++;
        }
        return i;
    }

    private static int bracket(byte[] buffer, int start, int end) {
        int i = start + 1;
        while (i < end && buffer[i] != ']') {
            if (buffer[i] != ':' && buffer[i] != '.' && Octets.hex(buffer[i]) < 0) {
                return BAD;
            }
            buffer[i] = Octets.lower(buffer[i]);
            i++;
        }
        return i == end || i < start + 3 ? BAD : i + 1;
    }

    private static boolean port(byte[] buffer, int colon, int end) {
        if (colon == end) {
            return true;
        }
        if (buffer[colon] != ':' || end - colon > 6) {
            return false;
        }
        int value = 0;
        for (int i = colon + 1; i < end; i++) {
            int digit = buffer[i] - '0';
            if (digit < 0 || digit > 9) {
                return false;
            }
            value = value * 10 + digit;
        }
        return value <= 65535;
    }
}
