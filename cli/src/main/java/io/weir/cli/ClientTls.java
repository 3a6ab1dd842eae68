package io.weir.cli;

import io.weir.protocol.text.Pem;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/** TLS to the admin API, from PEM texts. */
final class ClientTls {
    private ClientTls() {}

    /**
     * @param authorities replace those of the system
     * @param pinned the fingerprints of a local node, whose certificate rarely names the loopback address
     * @param identity a client certificate with its key
     */
    static SSLContext of(Optional<String> authorities, Optional<Set<String>> pinned, Optional<String> identity) {
        try {
            TrustManager[] trust = null;
            if (pinned.isPresent()) {
                trust = new TrustManager[] {new Pinned(pinned.get())};
            } else if (authorities.isPresent()) {
                KeyStore store = emptyStore();
                for (Certificate authority : certificates(authorities.get(), "--ca-file")) {
                    store.setCertificateEntry("ca" + store.size(), authority);
                }
                TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
                factory.init(store);
                trust = factory.getTrustManagers();
            }
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(identity.isPresent() ? keys(identity.get()) : null, trust, null);
            return context;
        } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
            throw new CliException("cannot use the TLS files", e);
        }
    }

    /** The SHA-256 of the first certificate, in hex. */
    static String fingerprint(String pem) {
        try {
            return fingerprint(certificates(pem, "the node's certificate file").getFirst());
        } catch (CertificateException | IllegalArgumentException e) {
            throw new CliException("cannot use the TLS files", e);
        }
    }

    private static String fingerprint(Certificate certificate) throws CertificateException {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (NoSuchAlgorithmException e) {
            throw new CertificateException(e);
        }
    }

    private static KeyManager[] keys(String pem) throws GeneralSecurityException, IOException {
        List<X509Certificate> chain = certificates(pem, "--cert-file");
        Pem.Block block = Pem.blocks(pem).stream()
                .filter(one -> one.label().equals("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(
                        () -> new CliException(
                                "--cert-file has no PEM block BEGIN PRIVATE KEY (expected a key without a passphrase, as openssl pkcs8 -topk8 -nocrypt writes it)"));
        PrivateKey key = KeyFactory.getInstance(chain.getFirst().getPublicKey().getAlgorithm())
                .generatePrivate(new PKCS8EncodedKeySpec(block.der()));
        KeyStore store = emptyStore();
        store.setKeyEntry("client", key, new char[0], chain.toArray(Certificate[]::new));
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, new char[0]);
        return factory.getKeyManagers();
    }

    /** JKS, because PKCS #12 spends time on encrypting a key that stays in memory. */
    private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private static List<X509Certificate> certificates(String pem, String source) {
        try {
            List<X509Certificate> found = Pem.certificates(pem);
            if (found.isEmpty()) {
                throw new IOException("has no PEM block BEGIN CERTIFICATE");
            }
            return found;
        } catch (IOException e) {
            throw new CliException(source + " " + e.getMessage());
        }
    }

    private static final class Pinned extends X509ExtendedTrustManager {
        private final Set<String> expected;

        Pinned(Set<String> expected) {
            this.expected = expected;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            if (!expected.contains(fingerprint(chain[0]))) {
                throw new CertificateException("the certificate is not that of the local node");
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("not a server");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
