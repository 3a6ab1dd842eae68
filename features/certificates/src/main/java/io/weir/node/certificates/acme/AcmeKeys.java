package io.weir.node.certificates.acme;

import io.weir.config.model.Certificate.AcmeKey;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;

/** Generates keys and writes PEM (RFC 7468). */
final class AcmeKeys {
    private static final int RSA_BITS = 2048;

    private AcmeKeys() {}

    static KeyPair of(AcmeKey kind) {
        return kind == AcmeKey.EC ? ec() : rsa();
    }

    /** On P-256. */
    static KeyPair ec() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot generate EC keys", e);
        }
    }

    private static KeyPair rsa() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(RSA_BITS);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java runtime cannot generate RSA keys", e);
        }
    }
}
