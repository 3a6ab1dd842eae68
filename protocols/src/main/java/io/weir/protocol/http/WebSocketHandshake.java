package io.weir.protocol.http;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Validates the WebSocket opening handshake (RFC 6455 §4) as an intermediary. */
public final class WebSocketHandshake {
    /** The upgrade header lines of both request and response. */
    public static final String UPGRADE_LINES = "Connection: Upgrade\r\nUpgrade: websocket\r\n";

    private static final byte[] WEBSOCKET = Octets.ascii("websocket");
    private static final byte[] VERSION = Octets.ascii("sec-websocket-version");
    private static final byte[] KEY = Octets.ascii("sec-websocket-key");
    private static final byte[] ACCEPT = Octets.ascii("sec-websocket-accept");
    private static final byte[] SPOKEN = Octets.ascii("13");
    private static final byte[] MAGIC = Octets.ascii("258EAFA5-E914-47DA-95CA-C5AB0DC85B11");
    /** 16 bytes in base64. */
    private static final int KEY_LENGTH = 24;

    private static final int MISSING = -1;
    private static final int TWICE = -2;

    private WebSocketHandshake() {}

    /** Errors in the client's handshake. */
    public enum Fault {
        METHOD("A WebSocket handshake must use GET"),
        BODY("A WebSocket handshake must not have a body"),
        VERSION("Sec-WebSocket-Version is not 13"),
        KEY("Sec-WebSocket-Key is not one value of 16 bytes in base64");

        private final String text;

        Fault(String text) {
            this.text = text;
        }

        /** One sentence. */
        public String text() {
            return text;
        }
    }

    /** Whether the client requests a WebSocket upgrade. HTTP/1.0 cannot (RFC 9110 §7.8). */
    public static boolean isRequested(ParsedRequest request) {
        HeaderTable fields = request.headers();
        return fields.upgrade() >= 0
                && fields.requestsUpgrade()
                && !request.http10()
                && namesWebSocket(request.buffer(), fields);
    }

    private static boolean namesWebSocket(byte[] buffer, HeaderTable fields) {
        for (int field = 0; field < fields.count(); field++) {
            if (fields.known(field) == KnownHeader.UPGRADE
                    && lists(buffer, fields.valueStart(field), fields.valueEnd(field))) {
                return true;
            }
        }
        return false;
    }

    private static boolean lists(byte[] buffer, int start, int end) {
        int from = start;
        while (from < end) {
            int to = from;
            while (to < end && buffer[to] != ',' && buffer[to] != ' ' && buffer[to] != '\t') {
                to++;
            }
            if (Octets.equalsIgnoreCase(buffer, from, to, WEBSOCKET)) {
                return true;
            }
            from = to + 1;
        }
        return false;
    }

    /** Checks RFC 6455 §4.2.1; null if valid. */
    public static @Nullable Fault fault(ParsedRequest request) {
        HeaderTable fields = request.headers();
        if (request.method() != Method.GET) {
            return Fault.METHOD;
        }
        if (fields.chunked() || fields.contentLength() > 0) {
            return Fault.BODY;
        }
        int version = only(request.buffer(), fields, VERSION);
        if (version < 0 || !fields.valueIs(version, SPOKEN)) {
            return Fault.VERSION;
        }
        int key = only(request.buffer(), fields, KEY);
        return key < 0 || !isKey(request.buffer(), fields.valueStart(key), fields.valueEnd(key)) ? Fault.KEY : null;
    }

    private static int only(byte[] buffer, HeaderTable fields, byte[] name) {
        int found = MISSING;
        for (int field = 0; field < fields.count(); field++) {
            if (Octets.equalsIgnoreCase(buffer, fields.nameStart(field), fields.nameEnd(field), name)) {
                found = found == MISSING ? field : TWICE;
            }
        }
        return found;
    }

    private static boolean isKey(byte[] buffer, int start, int end) {
        if (end - start != KEY_LENGTH || buffer[end - 1] != '=' || buffer[end - 2] != '=') {
            return false;
        }
        try {
            return Base64.getDecoder().decode(new String(buffer, start, KEY_LENGTH, StandardCharsets.ISO_8859_1)).length
                    == 16;
        } catch (IllegalArgumentException notBase64) {
            return false;
        }
    }

    /**
     * Whether the backend's 101 matches this request and announces no content (RFC 6455 §4.1). Some servers add {@code
     * Transfer-Encoding: chunked}, which has no meaning here: a 101 ends with its head (RFC 9112 §6.3).
     */
    public static boolean isAccepted(ParsedRequest request, ParsedResponse response) {
        HeaderTable fields = response.headers();
        int key = only(request.buffer(), request.headers(), KEY);
        int accept = only(response.buffer(), fields, ACCEPT);
        if (key < 0
                || accept < 0
                || !fields.requestsUpgrade()
                || fields.contentLength() > 0
                || !namesWebSocket(response.buffer(), fields)) {
            return false;
        }
        byte[] expected = accept(request);
        return java.util.Arrays.equals(
                expected, 0, expected.length, response.buffer(), fields.valueStart(accept), fields.valueEnd(accept));
    }

    /** The expected {@code Sec-WebSocket-Accept} for a valid request. */
    public static byte[] accept(ParsedRequest request) {
        int key = only(request.buffer(), request.headers(), KEY);
        if (key < 0) {
            throw new IllegalArgumentException("the request has no key");
        }
        return accept(request.buffer(), request.valueStart(key), request.valueEnd(key));
    }

    /** The {@code Sec-WebSocket-Accept} of the key {@code buffer[start, end)}. */
    public static byte[] accept(byte[] buffer, int start, int end) {
        try {
            MessageDigest sha1 = MessageDigest.getInstance("SHA-1");
            sha1.update(buffer, start, end - start);
            return Base64.getEncoder().encode(sha1.digest(MAGIC));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime lacks SHA-1", e);
        }
    }
}
