package io.weir.policy.api;

import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.Octets;

/** The request id header name, prepared for matching and writing. Immutable. */
public final class RequestIdHeader {
    public static final RequestIdHeader DEFAULT = new RequestIdHeader("X-Request-Id");

    private final FieldName name;
    private final byte[] lineStart;

    public RequestIdHeader(String name) {
        this.name = FieldName.of(name);
        this.lineStart = Octets.ascii(name + ": ");
    }

    public FieldName name() {
        return name;
    }

    /** The name as it is written, with colon and space. Not to be modified. */
    public byte[] lineStart() {
        return lineStart;
    }
}
