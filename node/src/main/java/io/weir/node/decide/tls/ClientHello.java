package io.weir.node.decide.tls;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Set;

/**
 * The ClientHello fields used for certificate selection (RFC 8446 §4.1.2, RFC 5246 §7.4.1.2). The TLS engine rereads
 * and validates the bytes. Immutable.
 *
 * @param serverName lower case; empty if absent (RFC 6066 §3)
 * @param protocols the ALPN list (RFC 7301); may be empty
 * @param tls13 whether the client supports TLS 1.3
 * @param keys key types supported by its signature schemes and, where relevant, cipher suites
 */
public record ClientHello(String serverName, Set<String> protocols, boolean tls13, Set<KeyType> keys) {
    /** A client with unknown capabilities, assumed to accept any certificate. */
    public static final ClientHello UNKNOWN = new ClientHello("", Set.of(), true, Set.of());

    public ClientHello {
        protocols = Set.copyOf(protocols);
        keys = Set.copyOf(keys);
    }

    static String name(byte[] bytes, int start, int end) {
        return new String(bytes, start, end - start, StandardCharsets.US_ASCII).toLowerCase(Locale.ROOT);
    }
}
