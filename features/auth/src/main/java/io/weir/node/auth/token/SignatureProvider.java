package io.weir.node.auth.token;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECPublicKey;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Verifies ECDSA with Amazon Corretto Crypto Provider where its native library loads: the JDK takes over ten times as long. It is loaded with the first such key and is not registered, so nothing else uses it. */
public final class SignatureProvider {
    /** Anyone can send signatures to verify, so they get half of the processors at most. */
    public static final int MAX_THREADS = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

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

    /** May load the library; never call on an event loop. */
    public static PreparedKey prepare(PublicKey key) {
        if (key instanceof ECPublicKey && Native.PROVIDER.isPresent()) {
            try {
                return new PreparedKey(
                        (PublicKey) KeyFactory.getInstance("EC", Native.PROVIDER.get())
                                .translateKey(key),
                        Native.PROVIDER);
            } catch (GeneralSecurityException | RuntimeException e) {
                LOG.debug("an EC key is left to the JDK", e);
            }
        }
        return new PreparedKey(key, Optional.empty());
    }

    private static final class Native {
        static final Optional<Provider> PROVIDER = load();

        private Native() {}

        private static Optional<Provider> load() {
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
            LOG.info("ECDSA signatures are verified by the JDK, which is slower: {}", failure.toString());
            return Optional.empty();
        }
    }
}
