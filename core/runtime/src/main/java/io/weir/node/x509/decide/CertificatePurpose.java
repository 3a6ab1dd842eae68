package io.weir.node.x509.decide;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The side of a TLS connection for which a node presents a certificate. Peers check it by RFC 5280 §4.2.1.3 and §4.2.1.12. Pure. */
public enum CertificatePurpose {
    SERVER("servers", "serverAuth", "1.3.6.1.5.5.7.3.1"),
    CLIENT("clients", "clientAuth", "1.3.6.1.5.5.7.3.2");

    private static final String ANY_USAGE = "2.5.29.37.0";
    private static final int DIGITAL_SIGNATURE = 0;

    private final String users;
    private final String usage;
    private final String oid;

    CertificatePurpose(String users, String usage, String oid) {
        this.users = users;
        this.usage = usage;
        this.oid = oid;
    }

    /** Why the certificate does not fit one of these purposes, worded to follow its name. */
    public static Optional<String> problem(Collection<CertificatePurpose> purposes, X509Certificate leaf) {
        return purposes.stream()
                .sorted()
                .flatMap(purpose -> purpose.problem(leaf).stream())
                .findFirst();
    }

    /**
     * Why {@code next} must not replace {@code current}. Some peers ignore the usage, so a purpose that the current one does not fit
     * either is no reason.
     */
    public static Optional<String> loss(
            Collection<CertificatePurpose> purposes, X509Certificate current, X509Certificate next) {
        return problem(
                purposes.stream().filter(purpose -> purpose.fits(current)).toList(), next);
    }

    public boolean fits(X509Certificate leaf) {
        return problem(leaf).isEmpty();
    }

    /** An extension that is absent allows everything. */
    private Optional<String> problem(X509Certificate leaf) {
        String unfit = "is not for TLS " + users + ": ";
        try {
            List<String> extended = leaf.getExtendedKeyUsage();
            if (extended != null && !extended.contains(oid) && !extended.contains(ANY_USAGE)) {
                return Optional.of(unfit + "its extended key usage lacks " + usage);
            }
        } catch (CertificateParsingException e) {
            return Optional.of(unfit + "its extended key usage cannot be read");
        }
        boolean[] basic = leaf.getKeyUsage();
        return basic == null || basic[DIGITAL_SIGNATURE]
                ? Optional.empty()
                : Optional.of(unfit + "its key usage lacks digitalSignature");
    }
}
