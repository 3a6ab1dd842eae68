package io.weir.node.certificates;

import io.weir.node.x509.PemKeys;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and the key of a server, from PEM.
 *
 * @param key null if there is none
 */
public record PemText(
        List<X509Certificate> certificates, @Nullable PrivateKey key) {
    private static final int MAX_CERTIFICATES = 20;
    private static final Set<String> ALGORITHMS = Set.of("RSA", "EC", "EdDSA", "Ed25519");

    public PemText {
        certificates = List.copyOf(certificates);
    }

    /** @param what the label for error messages, e.g. {@code file:certs/example.pem} */
    public static PemText read(String text, String what) throws UnusableCertificateException {
        try {
            List<X509Certificate> certificates = Pem.certificates(text);
            List<PrivateKey> keys = PemKeys.privateKeys(text);
            if (certificates.size() > MAX_CERTIFICATES) {
                throw new IOException("has more than " + MAX_CERTIFICATES + " certificates");
            } else if (keys.size() > 1) {
                throw new IOException("has more than one key");
            } else if (!keys.stream().allMatch(key -> ALGORITHMS.contains(key.getAlgorithm()))) {
                throw PemKeys.unsupported();
            }
            return new PemText(certificates, keys.isEmpty() ? null : keys.getFirst());
        } catch (IOException e) {
            throw new UnusableCertificateException(what + " " + e.getMessage());
        }
    }

    /** For a report on a text that a library uses, and whose mistakes that library reports. Empty if it is not valid. */
    public static List<X509Certificate> certificatesIn(byte[] text) {
        try {
            return Pem.certificates(text);
        } catch (IOException _) {
            return List.of();
        }
    }

    @Override
    public String toString() {
        return certificates.size() + " certificates" + (key == null ? "" : " and a key");
    }
}
