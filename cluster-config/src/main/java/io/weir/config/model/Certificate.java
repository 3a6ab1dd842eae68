package io.weir.config.model;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A named certificate with its key. The key itself is never in the configuration. */
public record Certificate(String name, Source source) {
    public sealed interface Source {
        /**
         * PEM data that each node reads and reloads on change.
         *
         * @param chain the leaf first, then its issuers
         * @param key unencrypted, in PKCS #8 or a traditional format
         * @param ocsp a DER response to staple
         */
        record Pem(SecretRef chain, SecretRef key, Optional<SecretRef> ocsp) implements Source {}

        /** Uploaded through the admin API and stored by the cluster. */
        record Uploaded() implements Source {}

        /**
         * Ordered, renewed and stored by the cluster (RFC 8555).
         *
         * @param directory the ACME directory; configuring it accepts the terms of service
         * @param hosts lower-case DNS names, at least one
         * @param contact a {@code mailto:} address for the CA
         * @param challenge how control of the hosts is proved
         * @param key the certificate's key type
         * @param trust CAs for the ACME server, as PEM; empty uses the JVM trust store
         * @param account an existing account with the CA
         * @param profile the kind of certificate, among those that the CA offers
         */
        record Acme(
                URI directory,
                List<String> hosts,
                Optional<String> contact,
                Challenge challenge,
                AcmeKey key,
                Optional<SecretRef> trust,
                Optional<ExternalAccount> account,
                Optional<String> profile,
                Optional<DnsUpdates> dns)
                implements Source {
            public Acme {
                hosts = List.copyOf(hosts);
            }
        }
    }

    /** How the cluster proves control of a host. */
    public enum Challenge {
        /** A token served under {@code /.well-known/acme-challenge/} on port 80 (RFC 8555 §8.3). */
        HTTP_01,
        /** A certificate in a handshake on port 443 (RFC 8737). */
        TLS_ALPN_01,
        /** A TXT record for each order (RFC 8555 §8.4). Allows wildcards. */
        DNS_01,
        /** A permanent TXT record that names the account (draft-ietf-acme-dns-persist). Allows wildcards. */
        DNS_PERSIST_01;

        /** The name in the configuration and in ACME. */
        public String word() {
            return EnumNames.of(this);
        }
    }

    /**
     * How the records of {@code dns-01} are written.
     *
     * @param alias the name to write, to which a CNAME leads from {@code _acme-challenge}
     * @param propagation how long all name servers need to get a change
     */
    public record DnsUpdates(Provider provider, Optional<String> alias, Duration propagation) {
        public sealed interface Provider {}

        /**
         * RFC 2136, signed with TSIG.
         *
         * @param zone empty if the server is asked for it
         * @param secret in base64
         */
        public record NameServer(HostPort server, Optional<String> zone, String key, String algorithm, SecretRef secret)
                implements Provider {}

        /** @param token sent as a bearer token, or with a user as the password of basic authentication */
        public record Webhook(URI url, Optional<String> user, Optional<SecretRef> token, Optional<SecretRef> trust)
                implements Provider {}
    }

    /** Key types for ACME certificates. */
    public enum AcmeKey {
        /** ECDSA on P-256. */
        EC,
        /** RSA with 2048 bits. */
        RSA;

        /** The name in the configuration. */
        public String word() {
            return EnumNames.of(this);
        }
    }

    /**
     * An external account binding (RFC 8555 §7.3.4).
     *
     * @param keyId assigned by the CA
     * @param secret the MAC key from the CA, in base64url
     */
    public record ExternalAccount(String keyId, SecretRef secret) {}
}
