package io.weir.node.x509.decide;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.EdECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Checks that a chain may be served. Pure; {@link KeyMatch} and {@link ChainOrder} check the rest. */
public final class CertificateRules {
    private CertificateRules() {}

    /**
     * Runs the time-independent checks.
     *
     * @param chain in order, leaf first
     * @return the problem, worded to follow the certificate's name; empty if none
     */
    public static Optional<String> problem(List<X509Certificate> chain) {
        return weak(chain).or(() -> usageProblem(chain));
    }

    /** Checks the validity periods at {@code now}. */
    public static Optional<String> validityProblem(List<X509Certificate> chain, Instant now) {
        for (X509Certificate one : chain) {
            if (isRoot(chain, one)) {
                continue;
            }
            Instant from = one.getNotBefore().toInstant();
            Instant until = one.getNotAfter().toInstant();
            if (now.isAfter(until)) {
                return Optional.of(describe(chain, one) + "expired at " + until);
            }
            if (now.isBefore(from)) {
                return Optional.of(describe(chain, one) + "is not valid before " + from);
            }
        }
        return Optional.empty();
    }

    private static Optional<String> weak(List<X509Certificate> chain) {
        for (X509Certificate one : chain) {
            Optional<String> key = KeyKind.of(one.getPublicKey()).weakness();
            if (key.isPresent()) {
                return Optional.of(describe(chain, one) + "has a weak key: " + key.get());
            }
            if (!isRoot(chain, one) && isWeakSignature(one.getSigAlgName())) {
                return Optional.of(describe(chain, one) + "is signed with " + one.getSigAlgName()
                        + ", which can be forged (expected SHA-256 or better)");
            }
        }
        return Optional.empty();
    }

    /** A root is trusted directly, so its own contents are not relied on. */
    static boolean isRoot(List<X509Certificate> chain, X509Certificate one) {
        return !one.equals(chain.getFirst()) && one.getSubjectX500Principal().equals(one.getIssuerX500Principal());
    }

    private static boolean isWeakSignature(String algorithm) {
        String upper = algorithm.toUpperCase(Locale.ROOT);
        return upper.startsWith("SHA1") || upper.startsWith("MD5") || upper.startsWith("MD2");
    }

    private static Optional<String> usageProblem(List<X509Certificate> chain) {
        for (X509Certificate issuer : chain.subList(1, chain.size())) {
            if (issuer.getBasicConstraints() < 0) {
                return Optional.of(
                        describe(chain, issuer) + "signs the previous certificate, but is not a certificate authority");
            }
        }
        return Optional.empty();
    }

    static String describe(List<X509Certificate> chain, X509Certificate one) {
        return one.equals(chain.getFirst()) ? "" : "its issuer \"" + one.getSubjectX500Principal() + "\" ";
    }

    /**
     * Sorts a chain into TLS order (RFC 8446 §4.4.2): the leaf that matches the key, then each issuer in turn. Files are
     * often misordered, and clients that do not sort chains would fail.
     */
    public static final class ChainOrder {
        /**
         * @param chain in order; incomplete if there is a problem
         * @param problem empty if none
         */
        public record Arranged(List<X509Certificate> chain, String problem) {
            public Arranged {
                chain = List.copyOf(chain);
            }
        }

        private ChainOrder() {}

        /** @param given at least one, in any order, duplicates allowed */
        public static Arranged arrange(List<X509Certificate> given, PrivateKey key) {
            List<X509Certificate> left = new ArrayList<>(new LinkedHashSet<>(given));
            List<X509Certificate> chain = new ArrayList<>();
            X509Certificate first = left.getFirst();
            left.stream()
                    .filter(one -> KeyMatch.isPair(key, one.getPublicKey()))
                    .findFirst()
                    .ifPresent(chain::add);
            if (chain.isEmpty()) {
                return new Arranged(
                        List.of(first), "its key does not match the certificate of \"" + subject(first) + "\"");
            }
            left.remove(chain.getFirst());
            while (!left.isEmpty()) {
                X509Certificate last = chain.getLast();
                X509Certificate issuer = left.stream()
                        .filter(one -> isIssuer(one, last))
                        .findFirst()
                        .orElse(null);
                if (issuer == null) {
                    return new Arranged(chain, broken(last, left));
                }
                left.remove(issuer);
                chain.add(issuer);
            }
            return new Arranged(chain, "");
        }

        /** Whether {@code issuer} has the name and the key that signed {@code of}. */
        public static boolean isIssuer(X509Certificate issuer, X509Certificate of) {
            if (!issuer.getSubjectX500Principal().equals(of.getIssuerX500Principal())) {
                return false;
            }
            try {
                of.verify(issuer.getPublicKey());
                return true;
            } catch (GeneralSecurityException _) {
                return false;
            }
        }

        private static String broken(X509Certificate last, List<X509Certificate> left) {
            return "its chain is broken: \"" + subject(last) + "\" is issued by \"" + last.getIssuerX500Principal()
                    + "\", which is not \"" + subject(left.getFirst()) + "\"";
        }

        private static String subject(X509Certificate one) {
            return String.valueOf(one.getSubjectX500Principal());
        }
    }

    /**
     * A certificate's key algorithm and size.
     *
     * @param bits the modulus or field size; 0 for an unknown algorithm
     */
    public record KeyKind(String algorithm, int bits) {
        private static final int MIN_RSA = 2048;
        private static final int MIN_EC = 256;

        public static KeyKind of(PublicKey key) {
            return switch (key) {
                case RSAPublicKey rsa -> new KeyKind("RSA", rsa.getModulus().bitLength());
                case ECPublicKey ec ->
                    new KeyKind("EC", ec.getParams().getCurve().getField().getFieldSize());
                case EdECPublicKey ed when ed.getParams().getName().equals("Ed25519") -> new KeyKind("Ed25519", 256);
                default -> new KeyKind(key.getAlgorithm(), 0);
            };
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

        private Optional<String> less(int min) {
            return bits < min
                    ? Optional.of(algorithm + " of " + bits + " bits (expected " + min + " or more)")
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
}
