package io.weir.node.backup;

import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.KeySpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.SecretKeyFactorySpi;
import javax.crypto.spec.PBEKeySpec;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The JDK derives each key of PBKDF2 only once while a test class runs. Without the optimizing compiler, that of a backup takes seconds. */
final class RememberedKeys implements BeforeAllCallback, AfterAllCallback {
    private static final String ALGORITHM = "PBKDF2WithHmacSHA256";
    private static final String NAME = "RememberedKeys";

    private final Map<List<?>, SecretKey> keys = new ConcurrentHashMap<>();

    @Override
    public void beforeAll(ExtensionContext context) {
        Security.insertProviderAt(new Remembering(), 1);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Security.removeProvider(NAME);
    }

    private final class Remembering extends Provider {
        Remembering() {
            super(NAME, "1", ALGORITHM);
            putService(new Service(this, "SecretKeyFactory", ALGORITHM, Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                    return new Factory(SecretKeyFactory.getInstance(ALGORITHM, Security.getProvider("SunJCE")));
                }
            });
        }
    }

    private final class Factory extends SecretKeyFactorySpi {
        private final SecretKeyFactory real;

        Factory(SecretKeyFactory real) {
            this.real = real;
        }

        @Override
        protected SecretKey engineGenerateSecret(KeySpec spec) throws InvalidKeySpecException {
            PBEKeySpec wanted = (PBEKeySpec) spec;
            List<?> input = List.of(
                    new String(wanted.getPassword()),
                    Arrays.toString(wanted.getSalt()),
                    wanted.getIterationCount(),
                    wanted.getKeyLength());
            SecretKey key = keys.get(input);
            if (key == null) {
                key = real.generateSecret(spec);
                keys.put(input, key);
            }
            return key;
        }

        @Override
        protected KeySpec engineGetKeySpec(SecretKey key, Class<?> type) throws InvalidKeySpecException {
            return real.getKeySpec(key, type);
        }

        @Override
        protected SecretKey engineTranslateKey(SecretKey key) throws InvalidKeyException {
            return real.translateKey(key);
        }
    }
}
