package io.weir.config.model;

import java.util.Optional;

/**
 * TLS to an upstream's endpoints.
 *
 * @param trust CAs as PEM; empty uses the system trust store
 * @param serverName sent as SNI and required in the certificate; empty uses the endpoint's host
 * @param verify false disables certificate verification
 * @param certificate the name of the client certificate
 */
public record UpstreamTls(
        Optional<SecretRef> trust,
        Optional<String> serverName,
        boolean verify,
        Optional<String> certificate,
        TlsProfile profile) {
    /** Verifies against the system trust store. */
    public static final UpstreamTls DEFAULT =
            new UpstreamTls(Optional.empty(), Optional.empty(), true, Optional.empty(), TlsProfile.INTERMEDIATE);
}
