package io.weir.policy.api;

import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;

/** The request id header name, prepared for matching and writing. Immutable. */
public final class RequestIdHeader {
    public static final RequestIdHeader DEFAULT = new RequestIdHeader("X-Request-Id");

    private final HeaderName name;
    private final byte[] lineStart;

    public RequestIdHeader(String name) {
        this.name = HeaderName.of(name);
        this.lineStart = Octets.ascii(name + ": ");
    }

    public HeaderName name() {
        return name;
    }

    /** The name as it is written, with colon and space. Not to be modified. */
    public byte[] lineStart() {
        return lineStart;
    }
}
