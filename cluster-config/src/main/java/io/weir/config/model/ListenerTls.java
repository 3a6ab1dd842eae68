package io.weir.config.model;

import java.util.List;
import java.util.Optional;

/**
 * TLS on a listener.
 *
 * @param certificates at least one name; selected by SNI
 * @param standard served when SNI is absent or unmatched; defaults to the first
 * @param strictSni rejects such clients instead
 * @param protocols offered by ALPN, in order of preference
 * @param client client certificate authentication
 */
public record ListenerTls(
        List<String> certificates,
        Optional<String> standard,
        boolean strictSni,
        TlsProfile profile,
        List<String> protocols,
        Optional<Client> client) {
    /** All supported protocols, in their default order. */
    public static final List<String> PROTOCOLS = List.of("h2", "http/1.1");

    public ListenerTls {
        certificates = List.copyOf(certificates);
        protocols = List.copyOf(protocols);
    }

    /** Whether a client certificate is required. */
    public enum Mode {
        OPTIONAL,
        REQUIRED
    }

    /**
     * Client certificate verification.
     *
     * @param trust the accepted CAs, as PEM
     * @param crl their revocation lists, as PEM
     * @param forward passes the certificate to the backend (RFC 9440)
     */
    public record Client(SecretRef trust, Mode mode, Optional<SecretRef> crl, boolean forward) {}
}
