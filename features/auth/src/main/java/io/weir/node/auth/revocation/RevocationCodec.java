package io.weir.node.auth.revocation;

import io.weir.node.auth.Revocations.Kind;
import io.weir.node.auth.revocation.RevocationService.Revocation;
import io.weir.protocol.hash.Sha256;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The stored form of a revocation, tab-separated: kind, value, time, expiry, author. */
final class RevocationCodec {
    private static final int PARTS = 5;
    private static final int ID_BYTES = 12;

    private RevocationCodec() {}

    /** 24 hex digits derived from kind and value, so that revoking twice updates one entry. */
    static String id(Kind kind, String value) {
        return HexFormat.of().formatHex(Sha256.of(kind.name() + '\t' + value), 0, ID_BYTES);
    }

    static String of(Revocation revocation) {
        return String.join(
                "\t",
                revocation.kind().name(),
                revocation.value(),
                Long.toString(revocation.at().toEpochMilli()),
                revocation.expires().map(at -> Long.toString(at.toEpochMilli())).orElse(""),
                revocation.by());
    }

    /** Null if this version does not recognize the format. */
    static @Nullable Revocation parse(String id, String text) {
        String[] parts = text.split("\t", PARTS);
        try {
            return new Revocation(
                    id,
                    Kind.valueOf(parts[0]),
                    parts[1],
                    Instant.ofEpochMilli(Long.parseLong(parts[2])),
                    parts[3].isEmpty() ? Optional.empty() : Optional.of(Instant.ofEpochMilli(Long.parseLong(parts[3]))),
                    parts[4]);
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException _) {
            return null;
        }
    }
}
