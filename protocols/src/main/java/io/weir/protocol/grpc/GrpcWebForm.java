package io.weir.protocol.grpc;

import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The format of a gRPC-Web response (PROTOCOL-WEB).
 *
 * @param contentType of the response
 * @param text whether each part is a complete Base64 chunk
 */
public record GrpcWebForm(String contentType, boolean text) {
    /** A part of the body. */
    public byte[] part(byte[] bytes) {
        return text ? Base64.getEncoder().encode(bytes) : bytes;
    }

    /**
     * The last part.
     *
     * @param lines of trailers, each with CR LF, names in lower case
     */
    public byte[] trailers(String lines) {
        return part(GrpcFrames.frame(GrpcFrames.TRAILERS, lines.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
