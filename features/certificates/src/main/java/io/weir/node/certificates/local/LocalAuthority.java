package io.weir.node.certificates.local;

import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A local CA. Its own keys use ECDSA P-256. It issues only leaf certificates (RFC 5280 §4.2.1.9: path length 0). */
public record LocalAuthority(CertifiedKey own) {
    static final Duration LIFE = Duration.ofDays(3650);
    static final Duration LEAF_LIFE = Duration.ofDays(90);

    /** New certificates are backdated to allow for clock skew. */
    private static final Duration BACKDATED = Duration.ofMinutes(10);

    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int SERIAL_BITS = 127;
    private static final int TAG_BYTES = 3;

    /** @param name gets a suffix to distinguish CAs created in different places */
    public static LocalAuthority create(String name, Instant now) throws GeneralSecurityException, IOException {
        KeyPair keys = keyPair();
        byte[] tag = new byte[TAG_BYTES];
        RANDOM.nextBytes(tag);
        X500Name subject = x500(name + " " + HexFormat.of().formatHex(tag));
        X509v3CertificateBuilder form = form(subject, subject, keys.getPublic(), now, LIFE);
        form.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
        form.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
        return new LocalAuthority(new CertifiedKey(List.of(signed(form, keys.getPrivate())), keys.getPrivate()));
    }

    CertifiedKey issue(LeafSubject subject, Instant now) throws GeneralSecurityException, IOException {
        KeyPair keys = keyPair();
        // Nothing renews the certificate of a node, and its expiry would end the cluster.
        Duration life = subject.use() == LeafSubject.Use.NODE ? Duration.between(now, end()) : LEAF_LIFE;
        return new CertifiedKey(
                List.of(sign(x500(subject.name()), subject, keys.getPublic(), now, life)), keys.getPrivate());
    }

    /**
     * A certificate for a node that has made its own key.
     *
     * @param names those that the nodes of its cluster share
     */
    public X509Certificate issueForNode(X500Name subject, Set<String> names, PublicKey key, Instant now, Instant end)
            throws GeneralSecurityException, IOException {
        return sign(subject, new LeafSubject("", names, LeafSubject.Use.NODE), key, now, Duration.between(now, end));
    }

    private X509Certificate sign(X500Name name, LeafSubject subject, PublicKey key, Instant now, Duration life)
            throws GeneralSecurityException, IOException {
        X500Name issuer =
                X500Name.getInstance(own.leaf().getSubjectX500Principal().getEncoded());
        X509v3CertificateBuilder form = form(issuer, name, key, now, life);
        form.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        form.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
        form.addExtension(
                Extension.extendedKeyUsage,
                false,
                new ExtendedKeyUsage(subject.use().purposes()));
        form.addExtension(Extension.subjectAlternativeName, false, new GeneralNames(subject.asn1()));
        // Other tools derive the identifier of an authority's key in other ways.
        SubjectKeyIdentifier id =
                SubjectKeyIdentifier.fromExtensions(new JcaX509CertificateHolder(own.leaf()).getExtensions());
        if (id != null) {
            form.addExtension(
                    Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(id.getKeyIdentifier()));
        }
        return signed(form, own.key());
    }

    public Instant end() {
        return own.leaf().getNotAfter().toInstant();
    }

    public boolean issued(X509Certificate certificate) {
        try {
            certificate.verify(own.leaf().getPublicKey());
            return certificate.getIssuerX500Principal().equals(own.leaf().getSubjectX500Principal());
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private static X509v3CertificateBuilder form(
            X500Name issuer, X500Name subject, PublicKey key, Instant now, Duration life)
            throws GeneralSecurityException, IOException {
        X509v3CertificateBuilder form = new JcaX509v3CertificateBuilder(
                issuer,
                new BigInteger(SERIAL_BITS, RANDOM).setBit(0),
                Date.from(now.minus(BACKDATED)),
                Date.from(now.plus(life)),
                subject,
                key);
        form.addExtension(
                Extension.subjectKeyIdentifier, false, new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
        return form;
    }

    private static X500Name x500(String commonName) {
        return new X500NameBuilder(BCStyle.INSTANCE)
                .addRDN(BCStyle.O, "Weir, local")
                .addRDN(BCStyle.CN, commonName)
                .build();
    }

    private static X509Certificate signed(X509v3CertificateBuilder form, PrivateKey key)
            throws GeneralSecurityException {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC", "ECDSA" -> "SHA256withECDSA";
            default -> "Ed25519";
        };
        try {
            return new JcaX509CertificateConverter()
                    .getCertificate(form.build(new JcaContentSignerBuilder(algorithm).build(key)));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    public static KeyPair keyPair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
        return generator.generateKeyPair();
    }

    /**
     * A certificate with its key. {@link #toString} omits the key.
     *
     * @param chain leaf first; without the CA, which the verifier already has
     */
    public record CertifiedKey(List<X509Certificate> chain, PrivateKey key) {
        public CertifiedKey {
            chain = List.copyOf(chain);
        }

        public X509Certificate leaf() {
            return chain.getFirst();
        }

        @Override
        public String toString() {
            return "credential of " + leaf().getSubjectX500Principal();
        }
    }
}
