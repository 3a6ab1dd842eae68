package io.weir.policy.grpc;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.AcceptHeader;
import io.weir.protocol.http.value.MediaType;

/** Reads the media type headers that matter for gRPC calls. Allocates. */
final class MediaChoice {
    static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    static final HeaderName ACCEPT = HeaderName.of("accept");

    private static final String GRPC = "application/grpc";

    private MediaChoice() {}

    /** The first {@code content-type} without parameters, lower case; empty: there is none. */
    static String contentType(RequestHead head) {
        String type = head.header(CONTENT_TYPE);
        return type == null ? "" : MediaType.essence(type);
    }

    /** Whether the type is gRPC or a variant of it. */
    static boolean isGrpc(String contentType) {
        return contentType.startsWith(GRPC);
    }

    /** Whether {@code Accept} lists a type with this prefix and a non-zero weight. */
    static boolean accepts(RequestHead head, String begin) {
        String accept = head.joined(ACCEPT, ",");
        return accept != null && AcceptHeader.names(accept, begin);
    }
}
