package io.weir.node.x509;

import io.weir.node.x509.decide.CertificatePurpose;
import io.weir.node.x509.decide.ExpiryLevel;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * A certificate that a node uses beside those under {@code certificates} in the configuration: one of its settings, or an authority that
 * it trusts.
 *
 * @param name of the setting, or the reference to a {@code trust} file of the configuration
 * @param source such as {@code file:/etc/weir/node.pem}
 * @param chain the one in use, leaf first; empty if none can be read
 * @param problem why it does not fit its purpose, or why its replacement is not used; empty if nothing is wrong
 */
public record UsedCertificate(
        String name, String source, List<String> usedBy, List<X509Certificate> chain, String problem) {
    public UsedCertificate {
        usedBy = List.copyOf(usedBy);
        chain = List.copyOf(chain);
    }

    /** For one that the node presents as a client. */
    public static UsedCertificate ofClient(String name, String source, String usedBy, List<X509Certificate> chain) {
        String problem = CertificatePurpose.problem(Set.of(CertificatePurpose.CLIENT), chain.get(0))
                .orElse("");
        return new UsedCertificate(name, source, List.of(usedBy), chain, problem);
    }

    /** A file of authorities is represented by the one that {@link ExpiryLevel#nextToExpire expires next}. */
    public static UsedCertificate ofTrust(
            String name, String source, List<String> usedBy, List<X509Certificate> authorities, Instant now) {
        return new UsedCertificate(
                name,
                source,
                usedBy,
                ExpiryLevel.nextToExpire(authorities, now).stream().toList(),
                "");
    }

    public UsedCertificate withProblem(String other) {
        return new UsedCertificate(name, source, usedBy, chain, other);
    }

    /** The problem of a certificate whose files have changed in vain. */
    public static String notReplaced(String reason) {
        return "its new files cannot be used, and the previous ones stay in use: " + reason;
    }
}
