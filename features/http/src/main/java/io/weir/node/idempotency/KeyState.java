package io.weir.node.idempotency;

import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;

/**
 * What is stored for a key. {@link #encode} is part of the stored format.
 *
 * @param fingerprint of the first request
 * @param status of the backend's response; 0 if there is none
 * @param headers lines that end with CRLF, as do the trailers
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record KeyState(Kind kind, byte[] fingerprint, int status, byte[] headers, byte[] body, byte[] trailers) {
    static final int FIXED_BYTES = 1 + Sha256.LENGTH + Short.BYTES + 3 * Integer.BYTES;

    private static final byte[] NONE = {};

    /** Stored by their position. */
    enum Kind {
        /** The request may have been sent. Its node renews the record for as long as it waits for the response. */
        RUNNING,
        /** The request was sent, and no complete response came. */
        UNKNOWN,
        TOO_LARGE,
        RESPONSE
    }

    static KeyState withoutResponse(Kind kind, byte[] fingerprint, int status) {
        return new KeyState(kind, fingerprint, status, NONE, NONE, NONE);
    }

    static KeyState decode(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        return new KeyState(
                Kind.values()[in.get()],
                bytes(in, Sha256.LENGTH),
                in.getShort(),
                bytes(in, in.getInt()),
                bytes(in, in.getInt()),
                bytes(in, in.getInt()));
    }

    private static byte[] bytes(ByteBuffer in, int length) {
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    @SuppressWarnings("EnumOrdinal")
    byte[] encode() {
        return ByteBuffer.allocate(FIXED_BYTES + headers.length + body.length + trailers.length)
                .put((byte) kind.ordinal())
                .put(fingerprint)
                .putShort((short) status)
                .putInt(headers.length)
                .put(headers)
                .putInt(body.length)
                .put(body)
                .putInt(trailers.length)
                .put(trailers)
                .array();
    }
}
