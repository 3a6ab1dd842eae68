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
    public static Optional<String> problem(Collection<CertificatePurpose> purposes, List<X509Certificate> chain) {
        return purposes.stream()
                .sorted()
                .flatMap(purpose -> purpose.problem(chain).stream())
                .findFirst();
    }

    /**
     * Why {@code next} must not replace {@code current}. Some peers ignore the usage, so a purpose that the current one does not fit
     * either is no reason.
     */
    public static Optional<String> loss(
            Collection<CertificatePurpose> purposes, List<X509Certificate> current, List<X509Certificate> next) {
        return problem(
                purposes.stream().filter(purpose -> purpose.fits(current)).toList(), next);
    }

    public boolean fits(List<X509Certificate> chain) {
        return problem(chain).isEmpty();
    }

    /** For a chain that is in use. */
    public CertificateFault fault(List<X509Certificate> chain) {
        return problem(chain).map(CertificateFault::unfit).orElse(CertificateFault.NONE);
    }

    /** An extension that is absent allows everything. OpenSSL and Go apply an issuer's extended key usage to all below it. */
    private Optional<String> problem(List<X509Certificate> chain) {
        String unfit = "is not for TLS " + users + ": ";
        for (X509Certificate one : chain) {
            String extension = one.equals(chain.getFirst())
                    ? "its extended key usage "
                    : "the extended key usage of " + CertificateRules.describe(chain, one);
            try {
                List<String> extended = one.getExtendedKeyUsage();
                if (extended != null && !extended.contains(oid) && !extended.contains(ANY_USAGE)) {
                    return Optional.of(unfit + extension + "lacks " + usage);
                }
            } catch (CertificateParsingException _) {
                return Optional.of(unfit + extension + "cannot be read");
            }
        }
        boolean[] basic = chain.getFirst().getKeyUsage();
        return basic == null || basic[DIGITAL_SIGNATURE]
                ? Optional.empty()
                : Optional.of(unfit + "its key usage lacks digitalSignature");
    }
}
