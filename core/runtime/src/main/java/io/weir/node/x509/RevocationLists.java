package io.weir.node.x509;

import io.weir.config.parse.NamedFiles;
import io.weir.node.x509.decide.Deadline;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;

/** Reads a file of certificate revocation lists (RFC 5280 §5), for the listeners that apply it and for the status. */
public final class RevocationLists {
    private RevocationLists() {}

    /**
     * Returns the lists by issuer.
     *
     * @throws IOException if the text is malformed, or a list issued by a trust anchor has an invalid signature
     */
    public static Map<X500Principal, List<X509CRL>> parse(byte[] pem, List<X509Certificate> anchors)
            throws IOException {
        Map<X500Principal, List<X509CRL>> byIssuer = new HashMap<>();
        try {
            for (CRL one : CertificateFactory.getInstance("X.509")
                    .generateCRLs(new ByteArrayInputStream(NamedFiles.pem(pem)))) {
                X509CRL list = (X509CRL) one;
                requireSignature(list, anchors);
                byIssuer.computeIfAbsent(list.getIssuerX500Principal(), any -> new ArrayList<>())
                        .add(list);
            }
        } catch (CRLException | CertificateException e) {
            throw new IOException("is not a certificate revocation list in PEM form", e);
        }
        if (byIssuer.isEmpty()) {
            throw new IOException("has no certificate revocation list in PEM form");
        }
        return byIssuer;
    }

    private static void requireSignature(X509CRL list, List<X509Certificate> anchors) throws IOException {
        List<X509Certificate> issuers = anchors.stream()
                .filter(anchor -> anchor.getSubjectX500Principal().equals(list.getIssuerX500Principal()))
                .toList();
        if (!issuers.isEmpty() && issuers.stream().noneMatch(issuer -> signed(list, issuer))) {
            throw new IOException("the list of " + list.getIssuerX500Principal() + " is not signed by it");
        }
    }

    private static boolean signed(X509CRL list, X509Certificate issuer) {
        try {
            list.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /** For each issuer, that of the list that lasts longest. */
    public static List<Deadline> deadlines(Map<X500Principal, List<X509CRL>> byIssuer) {
        return byIssuer.values().stream()
                .flatMap(lists -> lists.stream().map(Deadline::of).max(Comparator.comparing(Deadline::end)).stream())
                .toList();
    }
}
