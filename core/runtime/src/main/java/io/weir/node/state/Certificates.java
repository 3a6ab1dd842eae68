package io.weir.node.state;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The current certificates of the live configuration, by name. File changes, uploads and renewals update them without a
 * new revision. Thread-safe, never blocks.
 */
public interface Certificates {
    Certificates NONE = new Certificates() {
        @Override
        public @Nullable CertificateMaterial current(String name) {
            return null;
        }

        @Override
        public void onChange(Consumer<String> listener) {}

        @Override
        public @Nullable String httpChallenge(String token) {
            return null;
        }

        @Override
        public @Nullable CertificateMaterial tlsChallenge(String host) {
            return null;
        }
    };

    /** Null if not configured, or ordered but not yet issued. */
    @Nullable
    CertificateMaterial current(String name);

    /** Calls {@code listener} on any thread with the name of each certificate that changes. */
    void onChange(Consumer<String> listener);

    /** The body for {@code /.well-known/acme-challenge/TOKEN} during a challenge (RFC 8555 §8.3), else null. */
    @Nullable
    String httpChallenge(String token);

    /** The {@code acme-tls/1} certificate for {@code host} during a challenge (RFC 8737), else null. */
    @Nullable
    CertificateMaterial tlsChallenge(String host);

    /**
     * A certificate ready for use. Immutable; {@link #toString} does not show the key.
     *
     * @param chain the leaf first, then its issuers
     * @param ocsp a DER OCSP response to staple; empty for none. Not to be modified
     */
    record CertificateMaterial(String name, List<X509Certificate> chain, PrivateKey key, byte[] ocsp) {
        public CertificateMaterial {
            chain = List.copyOf(chain);
        }

        public X509Certificate leaf() {
            return chain.getFirst();
        }

        @Override
        public String toString() {
            return "certificate " + name + " (" + leaf().getSubjectX500Principal() + ")";
        }
    }
}
