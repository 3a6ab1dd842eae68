package io.weir.node.auth.signature;

import com.nimbusds.jose.jwk.Curve;
import io.weir.config.model.Consumer.SignatureKey;
import io.weir.config.model.SecretRef;
import io.weir.config.model.SignatureAlgorithm;
import io.weir.node.auth.token.SignatureProvider;
import io.weir.node.state.SecretText;
import io.weir.node.state.Secrets;
import io.weir.node.x509.PemKeys;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.MGF1ParameterSpec;
import java.security.spec.PSSParameterSpec;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** A key bound to one algorithm, which the request cannot choose (RFC 9421 §7.3.6). Immutable, thread-safe. */
public final class VerificationKey {
    private static final int MIN_SECRET_LENGTH = 32;
    private static final int MIN_RSA_BITS = 2048;

    private final SignatureAlgorithm algorithm;
    private final Check check;

    private interface Check {
        boolean verify(byte[] base, byte[] signature) throws GeneralSecurityException;
    }

    private VerificationKey(SignatureAlgorithm algorithm, Check check) {
        this.algorithm = algorithm;
        this.check = check;
    }

    /**
     * Does blocking file I/O.
     *
     * @throws IOException if the key is unreadable or unsuitable for its algorithm; the message never contains it
     */
    public static VerificationKey read(SignatureKey key, Secrets secrets) throws IOException {
        SecretRef source = key.material();
        byte[] material = source.kind() == SecretRef.Kind.TEXT
                ? source.name().getBytes(StandardCharsets.UTF_8)
                : secrets.read(source);
        return key.algorithm().isShared()
                ? ofSecret(key.algorithm(), SecretText.decode(source, material))
                : ofPublic(key.algorithm(), readPublicKey(material, key.algorithm()));
    }

    /** Why the PEM text of a public key cannot be used. */
    public static Optional<String> problem(SignatureKey key) {
        try {
            readPublicKey(key.material().name().getBytes(StandardCharsets.UTF_8), key.algorithm());
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static VerificationKey ofSecret(SignatureAlgorithm algorithm, byte[] secret) throws IOException {
        if (secret.length < MIN_SECRET_LENGTH) {
            throw new IOException("the secret is shorter than " + MIN_SECRET_LENGTH + " bytes");
        }
        String name = switch (algorithm) {
            case HMAC_SHA256 -> "HmacSHA256";
            case HMAC_SHA384 -> "HmacSHA384";
            case HMAC_SHA512 -> "HmacSHA512";
            default -> throw new IllegalArgumentException(algorithm.word() + " has no secret");
        };
        SecretKeySpec key = new SecretKeySpec(secret, name);
        return new VerificationKey(algorithm, (base, signature) -> {
            Mac mac = Mac.getInstance(name);
            mac.init(key);
            return MessageDigest.isEqual(mac.doFinal(base), signature);
        });
    }

    private static VerificationKey ofPublic(SignatureAlgorithm algorithm, PublicKey key) {
        PSSParameterSpec pss = new PSSParameterSpec("SHA-512", "MGF1", MGF1ParameterSpec.SHA512, 64, 1);
        return switch (algorithm) {
            case RSA_PSS_SHA512 -> of(algorithm, key, "RSASSA-PSS", pss);
            case RSA_V1_5_SHA256 -> of(algorithm, key, "SHA256withRSA", null);
            case ECDSA_P256_SHA256 -> of(algorithm, key, "SHA256withECDSAinP1363Format", null);
            case ECDSA_P384_SHA384 -> of(algorithm, key, "SHA384withECDSAinP1363Format", null);
            case ED25519 -> of(algorithm, key, "Ed25519", null);
            default -> throw new IllegalArgumentException(algorithm.word() + " has no public key");
        };
    }

    private static VerificationKey of(
            SignatureAlgorithm algorithm, PublicKey key, String name, @Nullable AlgorithmParameterSpec parameters) {
        SignatureProvider.PreparedKey prepared = SignatureProvider.prepare(key);
        return new VerificationKey(algorithm, (base, signature) -> {
            Signature verifier = prepared.signature(name);
            if (parameters != null) {
                verifier.setParameter(parameters);
            }
            verifier.initVerify(prepared.key());
            verifier.update(base);
            return verifier.verify(signature);
        });
    }

    public SignatureAlgorithm algorithm() {
        return algorithm;
    }

    /** Whether verification takes only microseconds and can run on the event loop. */
    public boolean isQuick() {
        return algorithm.isShared();
    }

    /** Whether the key made the signature. Up to some hundred microseconds. */
    public boolean verify(byte[] base, byte[] signature) {
        try {
            return check.verify(base, signature);
        } catch (GeneralSecurityException malformed) {
            return false;
        }
    }

    /** Omits the key material. */
    @Override
    public String toString() {
        return "a key for " + algorithm.word();
    }

    /**
     * Reads a public key in PEM, or that of a certificate.
     *
     * @throws IOException if it is not a public key for {@code algorithm}
     */
    private static PublicKey readPublicKey(byte[] text, SignatureAlgorithm algorithm) throws IOException {
        PublicKey key = parsePublicKey(text);
        String kind = kind(key);
        String wanted = switch (algorithm) {
            case RSA_PSS_SHA512, RSA_V1_5_SHA256 -> "RSA";
            case ECDSA_P256_SHA256 -> "EC P-256";
            case ECDSA_P384_SHA384 -> "EC P-384";
            default -> "Ed25519";
        };
        if (!kind.equals(wanted)) {
            throw new IOException(algorithm.word() + " needs an " + wanted + " key, and it is " + kind);
        }
        if (key.getAlgorithm().equals("RSASSA-PSS") && algorithm != SignatureAlgorithm.RSA_PSS_SHA512) {
            throw new IOException("the key is restricted to RSASSA-PSS and cannot be used for " + algorithm.word());
        }
        if (key instanceof RSAPublicKey rsa && rsa.getModulus().bitLength() < MIN_RSA_BITS) {
            throw new IOException("the RSA key is shorter than " + MIN_RSA_BITS + " bits");
        }
        return key;
    }

    private static PublicKey parsePublicKey(byte[] text) throws IOException {
        try {
            return PemKeys.publicKeys(Pem.text(text)).stream().findFirst().orElseThrow(IOException::new);
        } catch (IOException e) {
            throw new IOException("it is not a public key in PEM", e);
        }
    }

    private static String kind(PublicKey key) {
        if (key instanceof RSAPublicKey) {
            return "RSA";
        }
        if (key instanceof ECPublicKey ec) {
            Curve curve = Curve.forECParameterSpec(ec.getParams());
            return "EC " + (curve == null ? "of another curve" : curve.getName());
        }
        return key instanceof EdECPublicKey ed && ed.getParams().getName().equals("Ed25519")
                ? "Ed25519"
                : key.getAlgorithm();
    }
}
