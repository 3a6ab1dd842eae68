package io.weir.node.state;

import io.weir.config.model.SecretRef;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.StagingException;
import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Builds the JDK's TLS objects from keys and certificates in memory. */
public final class TlsContexts {
    private static final char[] NO_PASSWORD = new char[0];

    private TlsContexts() {}

    /** @param keys null to present no certificate */
    public static SSLContext of(KeyManager @Nullable [] keys, TrustManager[] trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys, trust, null);
        return context;
    }

    /** @param chain leaf first */
    public static KeyManager[] presenting(PrivateKey key, List<X509Certificate> chain)
            throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        store.setKeyEntry("own", key, NO_PASSWORD, chain.toArray(new X509Certificate[0]));
        KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX");
        factory.init(store, NO_PASSWORD);
        return factory.getKeyManagers();
    }

    /** Trusts only these certificates, each until it expires; an empty list trusts none. */
    public static TrustManager[] trusting(List<X509Certificate> anchors) throws GeneralSecurityException, IOException {
        // The JDK checks the rest of a chain by the system's clock too.
        return new TrustManager[] {new UnexpiredTrust(anchors, NodeClock.SYSTEM)};
    }

    /** As {@link #trusting}, but an empty list stands for the system's authorities. */
    public static TrustManager[] trustingOrSystem(List<X509Certificate> anchors)
            throws GeneralSecurityException, IOException {
        if (!anchors.isEmpty()) {
            return trusting(anchors);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init((KeyStore) null);
        return factory.getTrustManagers();
    }

    /** The JDK's trust manager, which does not check the dates of {@code anchors}. */
    static X509ExtendedTrustManager pkix(List<X509Certificate> anchors) throws GeneralSecurityException, IOException {
        KeyStore store = emptyStore();
        for (X509Certificate anchor : anchors) {
            store.setCertificateEntry("anchor-" + store.size(), anchor);
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }

    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        // Only in memory. PKCS #12 would derive a key from the password in 10,000 rounds, in each handshake.
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    /**
     * Reads trusted CA certificates.
     *
     * @throws StagingException when there are none
     */
    public static List<X509Certificate> trustedCertificates(SecretRef ref, Secrets secrets) {
        try {
            return certificates(secrets.read(ref), ref.toString());
        } catch (IOException e) {
            throw new StagingException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * @param what names the text in messages
     * @throws IOException if it has no certificate
     */
    public static List<X509Certificate> certificates(byte[] pem, String what) throws IOException {
        try {
            return certificates(pem);
        } catch (IOException e) {
            throw new IOException(what + " " + e.getMessage(), e);
        }
    }

    /** @throws IOException if it has no certificate. The message follows the name of the file */
    public static List<X509Certificate> certificates(byte[] pem) throws IOException {
        List<X509Certificate> found = Pem.certificates(pem);
        if (found.isEmpty()) {
            throw new IOException("has no certificate in PEM form");
        }
        return found;
    }
}
