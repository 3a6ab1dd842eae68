package io.weir.protocol.grpc;

import io.weir.protocol.http.value.PercentEncoding;
import java.nio.charset.StandardCharsets;

/**
 * The text of an error in {@code grpc-message}: UTF-8, of which all bytes but visible ASCII and spaces are percent-encoded
 * (gRPC's PROTOCOL-HTTP2). Allocates: errors are not the usual path.
 */
public final class GrpcMessage {
    private GrpcMessage() {}

    /** Encodes as a header value. */
    public static String encode(String text) {
        StringBuilder value = new StringBuilder(text.length() + 16);
        for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
            if (b >= ' ' && b < 0x7f && b != '%') {
                value.append((char) b);
            } else {
                PercentEncoding.escape(value, b);
            }
        }
        return value.toString();
    }

    /** The CRLF-terminated trailer lines that end a call. */
    public static String lines(GrpcCode code, String text) {
        return "grpc-status: " + code.number() + "\r\ngrpc-message: " + encode(text) + "\r\n";
    }

    /** Keeps invalid escapes, so that the error text is not lost. */
    public static String decode(String value) {
        return value.indexOf('%') < 0 ? value : PercentEncoding.decodeLeniently(value, false);
    }
}
