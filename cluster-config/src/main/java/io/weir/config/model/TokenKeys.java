package io.weir.config.model;

import java.net.URI;
import java.util.Optional;

/** The source of the keys that verify an issuer's tokens. */
public sealed interface TokenKeys {
    /**
     * Found through OpenID Connect Discovery (§4).
     *
     * @param document the discovery URL; empty for the issuer's well-known location
     * @param trust CAs as PEM; empty uses the system trust store
     */
    record Discovered(Optional<URI> document, Optional<SecretRef> trust) implements TokenKeys {}

    /** A JWK set (RFC 7517 §5) that the issuer publishes. */
    record Published(URI uri, Optional<SecretRef> trust) implements TokenKeys {}

    /** A JWK set, or PEM public keys or certificates, stored on each node. */
    record Kept(SecretRef text) implements TokenKeys {}

    /** A secret that is shared with the issuer, for HS256, HS384 and HS512: at least 32 bytes. */
    record Shared(SecretRef secret) implements TokenKeys {}
}
