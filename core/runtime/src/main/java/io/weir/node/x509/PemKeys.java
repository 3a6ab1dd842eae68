package io.weir.node.x509;

import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.io.StringReader;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.openssl.PEMException;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** The keys in a {@link Pem} text. They need a library, because the JDK reads neither PKCS #1 nor SEC 1. */
public final class PemKeys {
    private static final JcaPEMKeyConverter CONVERTER =
            new JcaPEMKeyConverter().setAlgorithmMapping(X9ObjectIdentifiers.id_ecPublicKey, "EC");

    private PemKeys() {}

    public static List<PrivateKey> privateKeys(String text) throws IOException {
        List<PrivateKey> keys = new ArrayList<>();
        for (Object block : parse(text, ".*PRIVATE KEY")) {
            PrivateKeyInfo info = switch (block) {
                case PEMKeyPair pair -> pair.getPrivateKeyInfo();
                case PrivateKeyInfo found -> found;
                default -> throw new IOException("has an encrypted key (expected one without a passphrase)");
            };
            try {
                keys.add(CONVERTER.getPrivateKey(info));
            } catch (PEMException | RuntimeException _) {
                throw unsupported();
            }
        }
        return keys;
    }

    /** Also those of certificates. */
    public static List<PublicKey> publicKeys(String text) throws IOException {
        List<PublicKey> keys = new ArrayList<>();
        for (Object block : parse(text, ".*PUBLIC KEY|(X509 )?CERTIFICATE")) {
            try {
                keys.add(CONVERTER.getPublicKey(
                        block instanceof X509CertificateHolder certificate
                                ? certificate.getSubjectPublicKeyInfo()
                                : (SubjectPublicKeyInfo) block));
            } catch (PEMException | RuntimeException _) {
                throw unsupported();
            }
        }
        return keys;
    }

    public static IOException unsupported() {
        return new IOException(
                "has a key of a kind that is not supported (expected RSA, EC on P-256, P-384 or P-521, or Ed25519)");
    }

    private static List<Object> parse(String text, String labels) throws IOException {
        List<Object> parsed = new ArrayList<>();
        for (Pem.Block block : Pem.blocks(text)) {
            if (block.label().matches(labels)) {
                try (PEMParser parser = new PEMParser(new StringReader(block.text()))) {
                    parsed.add(Objects.requireNonNull(parser.readObject()));
                } catch (IOException | RuntimeException mayQuoteTheKey) {
                    throw new IOException("is not valid PEM");
                }
            }
        }
        return parsed;
    }
}
