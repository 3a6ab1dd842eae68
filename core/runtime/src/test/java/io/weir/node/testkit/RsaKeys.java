package io.weir.node.testkit;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;

/** New RSA keys, from a native library where it loads. Without its optimizing compiler the JDK takes a second for each. */
public final class RsaKeys {
    private RsaKeys() {}

    /** The keys are of the JDK's own classes. */
    public static KeyPair generate(int bits) throws GeneralSecurityException {
        AmazonCorrettoCryptoProvider fast = AmazonCorrettoCryptoProvider.INSTANCE;
        KeyPairGenerator generator = fast.getLoadingError() == null && bits >= 2048
                ? KeyPairGenerator.getInstance("RSA", fast)
                : KeyPairGenerator.getInstance("RSA");
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        KeyFactory jdk = KeyFactory.getInstance("RSA");
        return new KeyPair(
                jdk.generatePublic(new X509EncodedKeySpec(pair.getPublic().getEncoded())),
                jdk.generatePrivate(new PKCS8EncodedKeySpec(pair.getPrivate().getEncoded())));
    }
}
