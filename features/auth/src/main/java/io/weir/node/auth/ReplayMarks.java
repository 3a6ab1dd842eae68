package io.weir.node.auth;

import io.weir.node.auth.ReplayDetector.Mark;
import io.weir.protocol.hash.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Creates the marks that detect replays of signed requests. */
final class ReplayMarks {
    private ReplayMarks() {}

    /** Based on a nonce, which must be unique per key. */
    static Mark of(String keyId, String nonce, long created, long leeway, long until) {
        return of('n', keyId, nonce.getBytes(StandardCharsets.ISO_8859_1), created, leeway, until);
    }

    /** Based on the signature base. */
    static Mark of(String keyId, byte[] base, long created, long leeway, long until) {
        return of('b', keyId, base, created, leeway, until);
    }

    private static Mark of(char kind, String keyId, byte[] what, long created, long leeway, long until) {
        byte[] key = keyId.getBytes(StandardCharsets.ISO_8859_1);
        ByteBuffer all = ByteBuffer.allocate(3 + key.length + what.length);
        all.put((byte) kind).putShort((short) key.length).put(key).put(what);
        ByteBuffer hash = ByteBuffer.wrap(Sha256.scratch(all.array(), 0, all.position()));
        return new Mark(hash.getLong(), hash.getLong(), created, leeway, until);
    }
}
