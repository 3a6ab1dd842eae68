package io.weir.node.x509.decide;

import io.weir.node.x509.decide.CertificateRules.KeyKind;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.ECPoint;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/**
 * Checks that a private key matches a public key. Thousands may be loaded at once, so RSA compares moduli and common
 * curves derive the public key. Other types sign and verify a sample.
 */
public final class KeyMatch {
    private static final byte[] TEXT = "weir: do these two belong together?".getBytes(StandardCharsets.US_ASCII);

    private static final List<X9ECParameters> CURVES = Stream.of("secp256r1", "secp384r1", "secp521r1")
            .map(CustomNamedCurves::getByName)
            .toList();

    private KeyMatch() {}

    public static boolean isPair(PrivateKey key, PublicKey open) {
        if (key instanceof RSAPrivateCrtKey rsa && open instanceof RSAPublicKey known) {
            return rsa.getModulus().equals(known.getModulus())
                    && rsa.getPublicExponent().equals(known.getPublicExponent());
        }
        if (key instanceof ECPrivateKey secret && open instanceof ECPublicKey known) {
            for (X9ECParameters curve : CURVES) {
                if (curve.getN().equals(secret.getParams().getOrder())) {
                    ECPoint point = new FixedPointCombMultiplier()
                            .multiply(curve.getG(), secret.getS())
                            .normalize();
                    return point.getAffineXCoord()
                                    .toBigInteger()
                                    .equals(known.getW().getAffineX())
                            && point.getAffineYCoord()
                                    .toBigInteger()
                                    .equals(known.getW().getAffineY());
                }
            }
        }
        String algorithm = switch (KeyKind.of(open).algorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> open.getAlgorithm();
        };
        try {
            Signature signing = Signature.getInstance(algorithm);
            signing.initSign(key);
            signing.update(TEXT);
            byte[] signed = signing.sign();
            Signature verifying = Signature.getInstance(algorithm);
            verifying.initVerify(open);
            verifying.update(TEXT);
            return verifying.verify(signed);
        } catch (GeneralSecurityException _) {
            return false;
        }
    }
}
