package io.weir.node.auth.token;

import io.weir.node.support.Parallelism;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies ECDSA and RSA with Amazon Corretto Crypto Provider where its native library loads. The JDK takes over ten times as long for
 * ECDSA, and is slow for RSA until that code is compiled. The library is loaded with the first such key and is not registered, so nothing
 * else uses it.
 */
public final class SignatureProvider {
    /** Anyone can send signatures to verify, so they get half of the processors at most. */
    public static final int MAX_THREADS = Math.max(1, Parallelism.ofProcess().cores() / 2);

    /** The native library rejects RSA keys with a longer exponent. */
    private static final int MAX_EXPONENT_BITS = 33;

    private static final Logger LOG = LoggerFactory.getLogger(SignatureProvider.class);

    private SignatureProvider() {}

    /**
     * A key in the form of its provider, which would otherwise convert it for each signature.
     *
     * @param provider empty for the JDK
     */
    public record PreparedKey(PublicKey key, Optional<Provider> provider) {
        public Signature signature(String algorithm) throws GeneralSecurityException {
            return provider.isPresent()
                    ? Signature.getInstance(algorithm, provider.get())
                    : Signature.getInstance(algorithm);
        }
    }

    /** Takes up to a second the first time; never call on an event loop. */
    static boolean load() {
        return Native.PROVIDER.isPresent();
    }

    /** Empty for the JDK. Loads the library. */
    static Optional<Provider> provider() {
        return Native.PROVIDER;
    }

    /** On an event loop, only after {@link #load}. */
    public static PreparedKey prepare(PublicKey key) {
        boolean supported = key instanceof ECPublicKey
                || key instanceof RSAPublicKey rsa && rsa.getPublicExponent().bitLength() <= MAX_EXPONENT_BITS;
        if (supported && load()) {
            try {
                return new PreparedKey(
                        (PublicKey) KeyFactory.getInstance(key.getAlgorithm(), Native.PROVIDER.get())
                                .translateKey(key),
                        Native.PROVIDER);
            } catch (GeneralSecurityException | RuntimeException e) {
                LOG.debug("a key is left to the JDK", e);
            }
        }
        return new PreparedKey(key, Optional.empty());
    }

    private static final class Native {
        static final Optional<Provider> PROVIDER = find();

        private Native() {}

        private static Optional<Provider> find() {
            Throwable failure;
            try {
                Class<?> type = Class.forName("com.amazon.corretto.crypto.provider.AmazonCorrettoCryptoProvider");
                Provider provider = (Provider) type.getField("INSTANCE").get(null);
                failure = (Throwable) type.getMethod("getLoadingError").invoke(provider);
                if (failure == null) {
                    return Optional.of(provider);
                }
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                failure = e;
            }
            LOG.info("Signatures are verified by the JDK, which is slower: {}", failure.toString());
            return Optional.empty();
        }
    }
}
