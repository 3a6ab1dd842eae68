package io.weir.node.invitations;

import io.weir.node.certificates.PemText;
import io.weir.node.certificates.UnusableCertificateException;
import io.weir.protocol.hash.Sha256;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;

/** Reads the certificates and keys of this package. */
final class JoinTexts {
    private JoinTexts() {}

    /** @param what names the text in the message */
    static PemText read(String text, String what) throws JoinException {
        try {
            return PemText.read(text, what);
        } catch (UnusableCertificateException e) {
            throw new JoinException(e.reason(), e);
        }
    }

    /** The SHA-256, in hex. */
    static String fingerprint(X509Certificate certificate) {
        return Sha256.hex(encoded(certificate));
    }

    private static byte[] encoded(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException(e);
        }
    }
}
