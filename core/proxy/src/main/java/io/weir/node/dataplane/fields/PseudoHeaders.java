package io.weir.node.dataplane.fields;

import io.netty.util.AsciiString;
import io.weir.protocol.http.Octets;
import org.jspecify.annotations.Nullable;

/** Holds and validates the pseudo-headers of one list (RFC 9113 §8.3, RFC 8441 §4). Reused. */
final class PseudoHeaders {
    private static final AsciiString CONNECT = AsciiString.cached("CONNECT");
    private static final AsciiString OPTIONS = AsciiString.cached("OPTIONS");
    static final AsciiString HTTP = AsciiString.cached("http");
    static final AsciiString HTTPS = AsciiString.cached("https");

    @Nullable
    AsciiString method;

    @Nullable
    AsciiString scheme;

    @Nullable
    AsciiString authority;

    @Nullable
    AsciiString path;

    @Nullable
    AsciiString protocol;

    @Nullable
    AsciiString status;

    void clear() {
        method = null;
        scheme = null;
        authority = null;
        path = null;
        protocol = null;
        status = null;
    }

    static AsciiString known(@Nullable AsciiString value) {
        if (value == null) {
            throw new IllegalStateException("a pseudo-header is missing");
        }
        return value;
    }

    boolean any() {
        return ofRequests() || status != null;
    }

    private boolean ofRequests() {
        return method != null || scheme != null || authority != null || path != null || protocol != null;
    }

    /** Stores a pseudo-header. Returns the error, or null. */
    @Nullable
    String take(AsciiString name, AsciiString value) {
        AsciiString before;
        switch (name.toString()) {
            case ":method" -> {
                before = method;
                method = value;
            }
            case ":scheme" -> {
                before = scheme;
                scheme = value;
            }
            case ":authority" -> {
                before = authority;
                authority = value;
            }
            case ":path" -> {
                before = path;
                path = value;
            }
            case ":protocol" -> {
                before = protocol;
                protocol = value;
            }
            case ":status" -> {
                before = status;
                status = value;
            }
            default -> {
                return "a pseudo-header is unknown";
            }
        }
        return before == null ? null : "a pseudo-header appears twice";
    }

    /** @param host the {@code Host} header, or null */
    @Nullable
    String faultOfRequest(@Nullable AsciiString host) {
        if (method == null || !Octets.isToken(method)) {
            return "there is no method";
        }
        if (status != null) {
            return "a request has a status";
        }
        if (authority != null && (authority.isEmpty() || !isVisible(authority) || authority.indexOf("@") >= 0)) {
            return "the authority is invalid or contains user information";
        }
        if (host != null && !isVisible(host)) {
            return "Host is invalid";
        }
        if (authority != null && host != null && !authority.contentEqualsIgnoreCase(host)) {
            return "the authority and Host differ";
        }
        boolean plainConnect = CONNECT.contentEquals(method) && protocol == null;
        return plainConnect ? faultOfConnect() : faultOfTarget();
    }

    private @Nullable String faultOfConnect() {
        return scheme != null || path != null || authority == null ? "CONNECT must have only an authority" : null;
    }

    private @Nullable String faultOfTarget() {
        if (protocol != null && !CONNECT.contentEquals(known(method))) {
            return "only CONNECT may have :protocol";
        }
        if (scheme == null || !HTTP.contentEquals(scheme) && !HTTPS.contentEquals(scheme)) {
            return "the scheme is neither http nor https";
        }
        if (path == null || path.isEmpty() || !isVisible(path)) {
            return "there is no path";
        }
        boolean whole = path.length() == 1 && path.byteAt(0) == '*' && OPTIONS.contentEquals(known(method));
        return path.byteAt(0) == '/' || whole ? null : "the path does not begin with a slash";
    }

    /** The status must be three digits and not 101 (RFC 9113 §8.6). */
    @Nullable
    String faultOfResponse() {
        if (ofRequests()) {
            return "a response has request pseudo-headers";
        }
        if (status == null || status.length() != 3 || status.byteAt(0) < '1' || status.byteAt(0) > '5') {
            return "there is no status";
        }
        boolean digits = isDigit(status.byteAt(1)) && isDigit(status.byteAt(2));
        boolean switching = status.byteAt(0) == '1' && status.byteAt(1) == '0' && status.byteAt(2) == '1';
        return !digits || switching ? "the status is not valid in HTTP/2" : null;
    }

    private static boolean isDigit(byte b) {
        return b >= '0' && b <= '9';
    }

    /** Whitespace is forbidden because it delimits the parts of the request line. */
    private static boolean isVisible(AsciiString text) {
        for (int i = 0; i < text.length(); i++) {
            byte b = text.byteAt(i);
            if (b == ' ' || b == '\t') {
                return false;
            }
        }
        return true;
    }
}
