package io.weir.node.certificates;

import io.weir.node.state.Certificates.CertificateMaterial;
import io.weir.node.x509.decide.CertificateRules;
import io.weir.node.x509.decide.CertificateRules.ChainOrder;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import org.bouncycastle.cert.ocsp.BasicOCSPResp;
import org.bouncycastle.cert.ocsp.OCSPException;
import org.bouncycastle.cert.ocsp.OCSPResp;
import org.bouncycastle.cert.ocsp.SingleResp;

/**
 * The raw texts of one certificate, with labels for error messages. They may be the same text.
 *
 * @param ocsp empty if none
 * @param ocspProblem why the OCSP response cannot be read; empty if it can, or if there is none
 */
record CertificateTexts(Named chain, Named key, Named ocsp, String ocspProblem) {
    CertificateTexts(Named chain, Named key, Named ocsp) {
        this(chain, key, ocsp, "");
    }

    /** @param content must not be modified; may be a private key */
    record Named(String what, byte[] content) {
        String text() {
            return Pem.text(content);
        }

        @Override
        public String toString() {
            return what;
        }
    }

    /** As {@link #assembleValid}, and also rejects an OCSP response that is missing or not about the certificate. */
    CertificateMaterial validate(String name, Instant now) throws UnusableCertificateException {
        CertificateMaterial material = assembleValid(name, now);
        if (!ocspProblem.isEmpty()) {
            throw new UnusableCertificateException(ocspProblem);
        }
        if (ocsp.content().length > 0) {
            OcspResponse.read(ocsp.content(), material.leaf(), ocsp.what());
        }
        return material;
    }

    /** Assembles the certificate and checks that it can be served at {@code now}. */
    CertificateMaterial assembleValid(String name, Instant now) throws UnusableCertificateException {
        CertificateMaterial material = assemble(name, now);
        Optional<String> problem = CertificateRules.validityProblem(material.chain(), now);
        if (problem.isPresent()) {
            throw new UnusableCertificateException(problem.get());
        }
        return material;
    }

    /** Assembles the certificate even if it has expired or its OCSP response is unusable; see {@link #warning}. */
    CertificateMaterial assemble(String name, Instant now) throws UnusableCertificateException {
        PemText certificates = PemText.read(chain.text(), chain.what());
        if (certificates.certificates().isEmpty()) {
            throw new UnusableCertificateException(chain.what() + " has no certificate in PEM");
        }
        PrivateKey secret = PemText.read(key.text(), key.what()).key();
        if (secret == null) {
            throw new UnusableCertificateException(key.what() + " has no private key in PEM");
        }
        ChainOrder.Arranged arranged = ChainOrder.arrange(certificates.certificates(), secret);
        if (!arranged.problem().isEmpty()) {
            throw new UnusableCertificateException(arranged.problem());
        }
        Optional<String> problem = CertificateRules.problem(arranged.chain());
        if (problem.isPresent()) {
            throw new UnusableCertificateException(problem.get());
        }
        CertificateMaterial bare = new CertificateMaterial(name, arranged.chain(), secret, new byte[0]);
        return ocsp.content().length == 0 ? bare : stapled(bare, now);
    }

    /** Omits a stale or unusable OCSP response, which would make clients reject an otherwise valid certificate. */
    private CertificateMaterial stapled(CertificateMaterial bare, Instant now) {
        try {
            OcspResponse response = OcspResponse.read(ocsp.content(), bare.leaf(), ocsp.what());
            return now.isAfter(response.until())
                    ? bare
                    : new CertificateMaterial(bare.name(), bare.chain(), bare.key(), response.der());
        } catch (UnusableCertificateException reportedAsWarning) {
            return bare;
        }
    }

    /** A warning about a usable certificate, or empty. */
    String warning(CertificateMaterial assembled, Instant now) {
        List<String> remarks = new ArrayList<>();
        CertificateRules.validityProblem(assembled.chain(), now).ifPresent(remarks::add);
        if (!ocspProblem.isEmpty()) {
            remarks.add(ocspProblem);
        }
        if (ocsp.content().length > 0 && assembled.ocsp().length == 0) {
            try {
                OcspResponse.read(ocsp.content(), assembled.leaf(), ocsp.what());
                remarks.add(ocsp.what() + " is too old to be stapled");
            } catch (UnusableCertificateException e) {
                remarks.add(e.reason());
            }
        }
        return String.join("; ", remarks);
    }

    /**
     * A response that can be stapled (RFC 6960, RFC 6066 §8).
     *
     * @param der the wire form
     * @param until when clients stop accepting it
     */
    record OcspResponse(byte[] der, Instant until) {
        private static final int SEQUENCE = 0x30;

        /** @param text DER, raw or in base64 (environment variables cannot hold binary data) */
        static OcspResponse read(byte[] text, X509Certificate leaf, String what) throws UnusableCertificateException {
            try {
                byte[] der = text.length > 0 && text[0] == SEQUENCE
                        ? text
                        : Base64.getMimeDecoder().decode(new String(text, StandardCharsets.US_ASCII));
                OCSPResp response = new OCSPResp(der);
                if (response.getStatus() == OCSPResp.SUCCESSFUL
                        && response.getResponseObject() instanceof BasicOCSPResp basic) {
                    for (SingleResp single : basic.getResponses()) {
                        if (single.getCertID().getSerialNumber().equals(leaf.getSerialNumber())) {
                            Date until = single.getNextUpdate();
                            return new OcspResponse(der, until == null ? Instant.MAX : until.toInstant());
                        }
                    }
                }
            } catch (IOException | OCSPException | RuntimeException _) {
                throw new UnusableCertificateException(what + " is not an OCSP response in DER");
            }
            throw new UnusableCertificateException(what + " is not a successful OCSP response about this certificate");
        }
    }
}
