package io.weir.policy.api;

import java.nio.ByteBuffer;

/**
 * A response stored by a filter. Sent like an upstream response, with the route's edits.
 *
 * @param head from the status line to the empty line, with {@code Content-Length} if a body is allowed; shared
 * @param body retained; the recipient must release it, sent or not
 * @param start the first body byte to send
 * @param length bytes to send; 0 for HEAD and 304
 */
public record ServedResponse(byte[] head, StoredBody body, long start, long length) {
    /** Omits the body unless {@code hasBody}. */
    public ServedResponse(byte[] head, ByteBuffer body, boolean hasBody) {
        this(head, StoredBody.of(body), 0, hasBody ? body.remaining() : 0);
    }

    /** Without a body. */
    public ServedResponse(byte[] head) {
        this(head, StoredBody.NONE, 0, 0);
    }
}
