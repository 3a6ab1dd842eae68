package io.weir.node.auth.token;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.MACVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.Curve;
import io.weir.node.auth.token.JwtVerifier.Jws;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A verification key bound to its algorithms (RFC 8725 §3.1). The token cannot choose another, so a public key is never
 * used as an HMAC secret. Immutable, thread-safe.
 */
final class JwsKey {
    static final Set<String> RSA = Set.of("RS256", "RS384", "RS512", "PS256", "PS384", "PS512");
    private static final int MIN_RSA_BITS = 2048;
    private static final int MIN_SECRET_LENGTH = 32;

    private final String kid;
    private final Set<String> algorithms;
    private final byte[] material;
    private final Check check;
    private final boolean quick;

    private interface Check {
        boolean verify(Jws token) throws JOSEException, GeneralSecurityException;
    }

    private JwsKey(String kid, Set<String> algorithms, byte[] material, Check check, boolean quick) {
        this.kid = kid;
        this.algorithms = algorithms;
        this.material = material;
        this.check = check;
        this.quick = quick;
    }

    /**
     * @param kid if empty, the key is tried for every token
     * @param only the algorithm it is published for; null for all that suit its type
     * @return null if the key is too weak or of an unsupported type
     */
    static @Nullable JwsKey of(PublicKey key, String kid, @Nullable String only) {
        return switch (key) {
            case RSAPublicKey rsa -> {
                boolean strong = rsa.getModulus().bitLength() >= MIN_RSA_BITS;
                yield strong ? of(kid, allowed(RSA, only), key, verifier(rsa)) : null;
            }
            case ECPublicKey ec -> {
                Curve curve = Curve.forECParameterSpec(ec.getParams());
                String algorithm = Curve.P_256.equals(curve)
                        ? "ES256"
                        : Curve.P_384.equals(curve) ? "ES384" : Curve.P_521.equals(curve) ? "ES512" : "";
                yield algorithm.isEmpty() ? null : of(kid, allowed(Set.of(algorithm), only), key, verifier(ec));
            }
            case EdECPublicKey ed
            when ed.getParams().getName().equals("Ed25519") -> {
                Set<String> names = allowed(Set.of("EdDSA", "Ed25519"), only);
                yield names.isEmpty()
                        ? null
                        : new JwsKey(kid, names, key.getEncoded(), token -> verifyEd25519(ed, token), false);
            }
            default -> null;
        };
    }

    private static JWSVerifier verifier(RSAPublicKey key) {
        SignatureProvider.PreparedKey prepared = SignatureProvider.prepare(key);
        RSASSAVerifier verifier = new RSASSAVerifier((RSAPublicKey) prepared.key());
        prepared.provider().ifPresent(verifier.getJCAContext()::setProvider);
        return verifier;
    }

    private static JWSVerifier verifier(ECPublicKey key) {
        try {
            SignatureProvider.PreparedKey prepared = SignatureProvider.prepare(key);
            ECDSAVerifier verifier = new ECDSAVerifier((ECPublicKey) prepared.key());
            prepared.provider().ifPresent(verifier.getJCAContext()::setProvider);
            return verifier;
        } catch (JOSEException e) {
            throw new IllegalStateException("the validated key has an unsupported curve", e);
        }
    }

    private static @Nullable JwsKey of(String kid, Set<String> algorithms, PublicKey key, JWSVerifier verifier) {
        return algorithms.isEmpty()
                ? null
                : new JwsKey(kid, algorithms, key.getEncoded(), token -> verify(verifier, token), false);
    }

    /** @return null when it is shorter than 32 bytes (RFC 7518 §3.2) */
    static @Nullable JwsKey ofSecret(byte[] secret) {
        if (secret.length < MIN_SECRET_LENGTH) {
            return null;
        }
        Set<String> algorithms = new LinkedHashSet<>(Set.of("HS256"));
        if (secret.length >= 48) {
            algorithms.add("HS384");
        }
        if (secret.length >= 64) {
            algorithms.add("HS512");
        }
        try {
            MACVerifier verifier = new MACVerifier(secret);
            return new JwsKey("", algorithms, secret.clone(), token -> verify(verifier, token), true);
        } catch (JOSEException e) {
            throw new IllegalStateException("the validated key has an unsupported length", e);
        }
    }

    private static Set<String> allowed(Set<String> suitable, @Nullable String only) {
        return only == null ? suitable : suitable.contains(only) ? Set.of(only) : Set.of();
    }

    private static boolean verify(JWSVerifier verifier, Jws token) throws JOSEException {
        JWSHeader header = new JWSHeader(JWSAlgorithm.parse(token.algorithm()));
        return verifier.verify(header, token.signed(), token.signature());
    }

    /** RFC 8037 §3.1. Uses the JDK, because the JOSE library would need another dependency. */
    private static boolean verifyEd25519(EdECPublicKey key, Jws token) throws GeneralSecurityException {
        Signature signature = Signature.getInstance("Ed25519");
        signature.initVerify(key);
        signature.update(token.signed());
        return signature.verify(token.signature().decode());
    }

    /** Whether a token with this header may have been signed with the key. */
    boolean suits(String tokenKid, String algorithm) {
        return algorithms.contains(algorithm) && (kid.isEmpty() || tokenKid.isEmpty() || kid.equals(tokenKid));
    }

    boolean isNamed(String name) {
        return kid.equals(name);
    }

    /** Whether verification takes only microseconds and can run on the event loop. */
    boolean isQuick() {
        return quick;
    }

    /** Whether the key made the signature. Up to some hundred microseconds. */
    boolean verify(Jws token) {
        try {
            return algorithms.contains(token.algorithm()) && check.verify(token);
        } catch (JOSEException | GeneralSecurityException malformed) {
            return false;
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof JwsKey that
                && kid.equals(that.kid)
                && algorithms.equals(that.algorithms)
                && Arrays.equals(material, that.material);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(material);
    }

    /** Omits the key material, which may be secret. */
    @Override
    public String toString() {
        return "a key for " + algorithms;
    }
}
