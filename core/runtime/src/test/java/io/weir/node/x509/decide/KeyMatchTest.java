package io.weir.node.x509.decide;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyMatchTest {
    @ParameterizedTest
    @ValueSource(strings = {"RSA", "EC", "Ed25519"})
    void aKeyBelongsToItsOwnPublicKeyAlone(String algorithm) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("RSA")) {
            generator.initialize(1024); // the default size takes seconds
        }
        KeyPair one = generator.generateKeyPair();
        KeyPair other = generator.generateKeyPair();
        assertThat(KeyMatch.isPair(one.getPrivate(), one.getPublic())).isTrue();
        assertThat(KeyMatch.isPair(one.getPrivate(), other.getPublic())).isFalse();
    }
}
