package io.weir.node.dataplane.decide;

import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.util.Locale;
import java.util.Set;

/**
 * The ClientHello fields used for certificate selection (RFC 8446 §4.1.2, RFC 5246 §7.4.1.2). The TLS engine rereads
 * and validates the bytes. Immutable.
 *
 * @param serverName lower case; empty if absent (RFC 6066 §3)
 * @param protocols the ALPN list (RFC 7301); may be empty
 * @param keys key types supported by its signature schemes and, where relevant, cipher suites
 */
public record ClientHello(String serverName, Set<String> protocols, Set<KeyType> keys) {

    public ClientHello {
        protocols = Set.copyOf(protocols);
        keys = Set.copyOf(keys);
    }

    static String name(byte[] bytes, int start, int end) {
        return new String(bytes, start, end - start, StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT);
    }

    /** Server key types, as distinguished by TLS 1.3 signature schemes (RFC 8446 §4.2.3). */
    public enum KeyType {
        ECDSA_P256,
        ECDSA_P384,
        ECDSA_P521,
        ED25519,
        RSA;

        /** @throws IllegalArgumentException for keys of other kinds */
        public static KeyType of(PublicKey key) {
            if (key instanceof ECPublicKey curve) {
                return switch (curve.getParams().getCurve().getField().getFieldSize()) {
                    case 256 -> ECDSA_P256;
                    case 384 -> ECDSA_P384;
                    case 521 -> ECDSA_P521;
                    default -> throw new IllegalArgumentException("the key's curve is not supported by TLS clients");
                };
            }
            if (key instanceof EdECPublicKey edwards
                    && edwards.getParams().getName().equals("Ed25519")) {
                return ED25519;
            }
            if (key.getAlgorithm().equals("RSA")) {
                return RSA;
            }
            throw new IllegalArgumentException(
                    "the key's algorithm is " + key.getAlgorithm() + ", not ECDSA, Ed25519 or RSA");
        }
    }
}
