package io.weir.node.auth.signature.decide;

import io.weir.protocol.http.value.StructuredField;
import io.weir.protocol.http.value.StructuredField.Item;
import io.weir.protocol.http.value.StructuredField.Member;
import io.weir.protocol.http.value.StructuredField.Rules;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Verifies body digests. */
public final class ContentDigest {
    private static final Map<String, String> ALGORITHMS = Map.of("sha-256", "SHA-256", "sha-512", "SHA-512");

    private ContentDigest() {}

    static boolean isKnown(String algorithm) {
        return ALGORITHMS.containsKey(algorithm);
    }

    /** Checks {@code Content-Digest} (RFC 9530 §2). At least one algorithm must be supported, and all supported must match. */
    public static boolean matches(@Nullable String field, byte[] body) {
        Map<String, Member> digests = field == null ? null : StructuredField.dictionary(field, Rules.UNIQUE_KEYS);
        if (digests == null) {
            return false;
        }
        int known = 0;
        for (Map.Entry<String, Member> digest : digests.entrySet()) {
            String algorithm = ALGORITHMS.get(digest.getKey());
            if (algorithm != null) {
                if (!(digest.getValue() instanceof Item item)
                        || !item.bare().isBytes()
                        || !MessageDigest.isEqual(item.bare().bytes(), hash(algorithm, body))) {
                    return false;
                }
                known++;
            }
        }
        return known > 0;
    }

    /** Checks {@code Digest} (RFC 3230) with the same rules. */
    public static boolean matchesLegacy(@Nullable String field, byte[] body) {
        int known = 0;
        for (String digest : field == null ? new String[0] : field.split(",", -1)) {
            int equals = digest.indexOf('=');
            String name = digest.substring(0, Math.max(0, equals)).strip().toLowerCase(Locale.ROOT);
            String algorithm = ALGORITHMS.get(name);
            if (algorithm != null) {
                byte[] expected = Base64.getEncoder().encode(hash(algorithm, body));
                byte[] said = digest.substring(equals + 1).strip().getBytes(StandardCharsets.ISO_8859_1);
                if (!MessageDigest.isEqual(expected, said)) {
                    return false;
                }
                known++;
            }
        }
        return known > 0;
    }

    private static byte[] hash(String algorithm, byte[] body) {
        try {
            return MessageDigest.getInstance(algorithm).digest(body);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("this Java runtime lacks " + algorithm, impossible);
        }
    }
}
