package io.weir.policy.grpc;

import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.grpc.GrpcMessage;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC metadata in response headers or trailers.
 *
 * @param type the lower-case {@code content-type}; empty if absent
 * @param code null if there is no status
 * @param details a {@code google.rpc.Status}; empty if absent
 * @param status the status header lines, with CRLF and lower-case names
 * @param encodings the header lines about the compression of messages
 * @param others all other end-to-end header lines
 */
record CallMetadata(
        String type,
        @Nullable GrpcCode code,
        String message,
        byte[] details,
        String status,
        String encodings,
        String others) {
    private static final byte[] NOTHING = {};

    /** Whether this is a gRPC response. */
    boolean isGrpc() {
        return type.equals("application/grpc")
                || type.startsWith("application/grpc+")
                || type.startsWith("application/grpc;");
    }

    static CallMetadata of(ParsedResponse head) {
        Reading reading = new Reading();
        ResponseHeaderLines.forEachEndToEnd(head, (name, value) -> {
            if (!name.equalsIgnoreCase("content-length")) {
                reading.field(name, value);
            }
        });
        return reading.fields();
    }

    /** Parses CRLF-terminated lines. */
    static CallMetadata of(byte[] trailers) {
        Reading reading = new Reading();
        int start = 0;
        for (int i = 0; i < trailers.length; i++) {
            if (trailers[i] == '\n') {
                String line = Octets.latin1(trailers, start, i);
                int colon = line.indexOf(':');
                if (colon > 0) {
                    reading.field(
                            line.substring(0, colon), line.substring(colon + 1).strip());
                }
                start = i + 1;
            }
        }
        return reading.fields();
    }

    private static final class Reading {
        private final StringBuilder status = new StringBuilder();
        private final StringBuilder encodings = new StringBuilder();
        private final StringBuilder others = new StringBuilder();
        private String type = "";
        private @Nullable GrpcCode code;
        private String message = "";
        private byte[] details = NOTHING;

        void field(String name, String value) {
            String lower = name.toLowerCase(Locale.ROOT);
            switch (lower) {
                case "content-type" -> type = value.toLowerCase(Locale.ROOT);
                case "grpc-status" -> {
                    byte[] bytes = value.getBytes(StandardCharsets.ISO_8859_1);
                    code = GrpcCode.of(bytes, 0, bytes.length);
                }
                case "grpc-message" -> message = GrpcMessage.decode(value);
                case "grpc-status-details-bin" -> details = decoded(value);
                case "grpc-encoding", "grpc-accept-encoding" ->
                    encodings.append(lower).append(": ").append(value).append("\r\n");
                // The upstream body's encoding is irrelevant to the client.
                case "content-encoding", "trailer" -> {}
                default -> others.append(name).append(": ").append(value).append("\r\n");
            }
            if (lower.startsWith("grpc-status") || lower.equals("grpc-message")) {
                status.append(lower).append(": ").append(value).append("\r\n");
            }
        }

        /** Padding is optional (PROTOCOL-HTTP2). Invalid Base64 yields no details. */
        private static byte[] decoded(String value) {
            try {
                return Base64.getDecoder().decode(value);
            } catch (IllegalArgumentException _) {
                return NOTHING;
            }
        }

        CallMetadata fields() {
            return new CallMetadata(
                    type, code, message, details, status.toString(), encodings.toString(), others.toString());
        }
    }
}
