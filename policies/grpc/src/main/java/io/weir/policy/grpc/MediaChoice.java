package io.weir.policy.grpc;

import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.AcceptField;
import io.weir.protocol.http.value.MediaType;

/** What a request says of media types, as far as calls go by it. Allocates. */
final class MediaChoice {
    static final FieldName CONTENT_TYPE = FieldName.of("content-type");
    static final FieldName ACCEPT = FieldName.of("accept");

    private static final String GRPC = "application/grpc";

    private MediaChoice() {}

    /** The first {@code content-type} without parameters, lower case; empty: there is none. */
    static String contentType(RequestHead head) {
        String type = head.field(CONTENT_TYPE);
        return type == null ? "" : MediaType.essence(type);
    }

    /** A call of gRPC, or of what is like it. */
    static boolean isGrpc(String contentType) {
        return contentType.startsWith(GRPC);
    }

    /** Whether {@code Accept} names a type that begins so, and not with a weight of nothing. */
    static boolean accepts(RequestHead head, String begin) {
        String accept = head.joined(ACCEPT, ",");
        return accept != null && AcceptField.names(accept, begin);
    }
}
