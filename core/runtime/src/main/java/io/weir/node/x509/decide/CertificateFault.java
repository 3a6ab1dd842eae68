package io.weir.node.x509.decide;

/**
 * What is wrong with a certificate, apart from its dates.
 *
 * @param text worded to follow the certificate's name; empty if nothing is wrong
 * @param critical whether peers reject the certificate now, or a restart puts it at risk
 */
public record CertificateFault(String text, boolean critical) {
    public static final CertificateFault NONE = new CertificateFault("", false);

    public static CertificateFault warning(String text) {
        return new CertificateFault(text, false);
    }

    /** Peers reject the certificate in use, or a list rejects clients that it does not revoke. */
    public static CertificateFault unfit(String text) {
        return new CertificateFault(text, true);
    }

    /** A node that starts has no previous certificate to keep. */
    public static CertificateFault notReplaced(String reason) {
        return new CertificateFault(
                "its replacement is rejected and the previous one stays in use, but a restart will use the replacement or fail: "
                        + reason,
                true);
    }

    public CertificateFault and(CertificateFault other) {
        if (text.isEmpty() || other.text.isEmpty()) {
            return text.isEmpty() ? other : this;
        }
        return new CertificateFault(text + "; " + other.text, critical || other.critical);
    }
}
