package io.weir.node.x509;

import io.weir.node.x509.decide.CertificateFault;
import io.weir.node.x509.decide.CertificatePurpose;
import io.weir.node.x509.decide.Deadline;
import io.weir.node.x509.decide.ExpiryLevel;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * A certificate that a node uses beside those under {@code certificates} in the configuration: one of its settings, an authority that
 * it trusts, or a file of revocation lists.
 *
 * @param name of the setting, or the reference to a {@code trust} or {@code crl} file of the configuration
 * @param source such as {@code file:/etc/weir/node.pem}
 * @param chain the one in use, leaf first; empty if none can be read, and for revocation lists
 * @param deadlines of all that matters in its file; empty if none can be read
 */
public record UsedCertificate(
        String name,
        String source,
        List<String> usedBy,
        List<X509Certificate> chain,
        List<Deadline> deadlines,
        CertificateFault fault) {
    public UsedCertificate {
        usedBy = List.copyOf(usedBy);
        chain = List.copyOf(chain);
        deadlines = List.copyOf(deadlines);
    }

    public static UsedCertificate ofChain(
            String name, String source, List<String> usedBy, List<X509Certificate> chain) {
        return new UsedCertificate(name, source, usedBy, chain, Deadline.ofChain(chain), CertificateFault.NONE);
    }

    /** For one that the node presents as a client. */
    public static UsedCertificate ofClient(String name, String source, String usedBy, List<X509Certificate> chain) {
        return ofChain(name, source, List.of(usedBy), chain).with(CertificatePurpose.CLIENT.fault(chain));
    }

    /** A file of authorities is shown with the one whose {@link Deadline#next deadline is next}. */
    public static UsedCertificate ofTrust(
            String name, String source, List<String> usedBy, List<X509Certificate> authorities, Instant now) {
        List<X509Certificate> relevant = ExpiryLevel.relevant(authorities, now);
        List<Deadline> deadlines = relevant.stream()
                .map(one -> Deadline.of(
                        authorities.size() == 1 ? "" : "the authority \"" + one.getSubjectX500Principal() + "\"", one))
                .toList();
        List<X509Certificate> shown =
                Deadline.next(deadlines, now).map(next -> relevant.get(deadlines.indexOf(next))).stream()
                        .toList();
        return new UsedCertificate(name, source, usedBy, shown, deadlines, CertificateFault.NONE);
    }

    /**
     * Adds why the new files of these settings are not used, to the setting that the reason starts with, or else to the first.
     *
     * @param reason empty if the files are in use
     */
    public static List<UsedCertificate> withRejection(List<UsedCertificate> settings, String reason) {
        if (reason.isEmpty()) {
            return settings;
        }
        UsedCertificate cause = settings.stream()
                .filter(one -> reason.startsWith(one.name))
                .findFirst()
                .orElse(settings.getFirst());
        return settings.stream()
                .map(one -> one.equals(cause) ? one.with(CertificateFault.notReplaced(reason)) : one)
                .toList();
    }

    public UsedCertificate with(CertificateFault further) {
        return new UsedCertificate(name, source, usedBy, chain, deadlines, fault.and(further));
    }

    public String problem() {
        return fault.text();
    }
}
