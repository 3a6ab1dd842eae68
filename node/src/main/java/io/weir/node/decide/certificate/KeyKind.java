package io.weir.node.decide.certificate;

import java.security.PublicKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;

/**
 * A certificate's key algorithm and size.
 *
 * @param bits the modulus or field size; 0 for an unknown algorithm
 */
public record KeyKind(String algorithm, int bits) {
    private static final int MIN_RSA = 2048;
    private static final int MIN_EC = 256;

    public static KeyKind of(PublicKey key) {
        if (key instanceof RSAPublicKey rsa) {
            return new KeyKind("RSA", rsa.getModulus().bitLength());
        }
        if (key instanceof ECPublicKey ec) {
            return new KeyKind("EC", ec.getParams().getCurve().getField().getFieldSize());
        }
        if (key instanceof EdECPublicKey ed && ed.getParams().getName().equals("Ed25519")) {
            return new KeyKind("Ed25519", 256);
        }
        return new KeyKind(key.getAlgorithm(), 0);
    }

    /** Why the key is too weak, if it is. */
    Optional<String> weakness() {
        return switch (algorithm) {
            case "RSA" -> less(MIN_RSA);
            case "EC" -> less(MIN_EC);
            case "Ed25519" -> Optional.empty();
            default -> Optional.of(algorithm + " (expected RSA, EC or Ed25519)");
        };
    }

    private Optional<String> less(int least) {
        return bits < least
                ? Optional.of(algorithm + " of " + bits + " bits (expected " + least + " or more)")
                : Optional.empty();
    }

    /** E.g. {@code RSA 2048} or {@code EC P-256}. */
    @Override
    public String toString() {
        return switch (algorithm) {
            case "RSA" -> "RSA " + bits;
            case "EC" -> "EC P-" + bits;
            default -> algorithm;
        };
    }
}
