package io.weir.node.testkit;

import com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyPairGeneratorSpi;
import java.security.Provider;
import java.security.SecureRandom;
import java.security.Security;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** New RSA keys, from a native library where it loads. Without its optimizing compiler the JDK takes a second for each. */
public final class RsaKeys {
    private RsaKeys() {}

    /** The keys are of the JDK's own classes. */
    public static KeyPair generate(int bits) throws GeneralSecurityException {
        AmazonCorrettoCryptoProvider fast = AmazonCorrettoCryptoProvider.INSTANCE;
        KeyPairGenerator generator = fast.getLoadingError() == null && bits >= 2048
                ? KeyPairGenerator.getInstance("RSA", fast)
                : KeyPairGenerator.getInstance("RSA", "SunRsaSign");
        generator.initialize(bits);
        KeyPair pair = generator.generateKeyPair();
        KeyFactory jdk = KeyFactory.getInstance("RSA");
        return new KeyPair(
                jdk.generatePublic(new X509EncodedKeySpec(pair.getPublic().getEncoded())),
                jdk.generatePrivate(new PKCS8EncodedKeySpec(pair.getPrivate().getEncoded())));
    }

    /** Gives such keys to the product while a test class runs. On a busy machine, a request could wait a minute for one of the JDK. */
    public static final class ForProduct implements BeforeAllCallback, AfterAllCallback {
        private static final String NAME = "RsaKeys";

        @Override
        public void beforeAll(ExtensionContext context) {
            Security.insertProviderAt(new Generating(), 1);
        }

        @Override
        public void afterAll(ExtensionContext context) {
            Security.removeProvider(NAME);
        }
    }

    private static final class Generating extends Provider {
        private static final long serialVersionUID = 1L;

        Generating() {
            super(ForProduct.NAME, "1", "RSA keys for tests");
            putService(new Service(this, "KeyPairGenerator", "RSA", Generator.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) {
                    return new Generator();
                }
            });
        }
    }

    private static final class Generator extends KeyPairGeneratorSpi {
        private int bits = 2048;

        @Override
        public void initialize(int size, SecureRandom random) {
            bits = size;
        }

        @Override
        public KeyPair generateKeyPair() {
            try {
                return generate(bits);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
