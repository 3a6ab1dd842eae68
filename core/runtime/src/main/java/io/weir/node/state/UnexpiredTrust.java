package io.weir.node.state;

import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Verifies chains with the {@link TrustAnchors} that are valid at the time of the handshake. Thread-safe. */
final class UnexpiredTrust extends X509ExtendedTrustManager {
    private final List<X509Certificate> anchors;
    private final InstantSource clock;
    private volatile Current current;

    /** It holds from {@code startMillis} to {@code endMillis}. The start matters if the clock is set back. */
    private record Current(X509ExtendedTrustManager chains, boolean isEmpty, long startMillis, long endMillis) {
        static Current of(List<X509Certificate> anchors, Instant now) throws GeneralSecurityException, IOException {
            List<X509Certificate> valid = TrustAnchors.of(anchors, now).valid();
            long millis = now.toEpochMilli();
            return new Current(
                    TlsContexts.pkix(valid), valid.isEmpty(), millis, TrustAnchors.nextExpiryMillis(valid, millis));
        }
    }

    UnexpiredTrust(List<X509Certificate> anchors, InstantSource clock) throws GeneralSecurityException, IOException {
        this.anchors = List.copyOf(anchors);
        this.clock = clock;
        current = Current.of(anchors, clock.instant());
    }

    private X509ExtendedTrustManager chains() throws CertificateException {
        Current known = current;
        long now = clock.millis();
        if (now < known.startMillis || now > known.endMillis) {
            try {
                known = Current.of(anchors, Instant.ofEpochMilli(now));
            } catch (GeneralSecurityException | IOException e) {
                throw new CertificateException("the trusted certificates cannot be used", e);
            }
            current = known;
        }
        if (known.isEmpty) {
            // The JDK would throw a RuntimeException.
            throw new CertificateException("trust has no certificate that has not expired");
        }
        return known.chains;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        chains().checkClientTrusted(chain, type);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        chains().checkClientTrusted(chain, type, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        chains().checkClientTrusted(chain, type, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        chains().checkServerTrusted(chain, type);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        chains().checkServerTrusted(chain, type, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        chains().checkServerTrusted(chain, type, engine);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return TrustAnchors.of(anchors, clock.instant()).valid().toArray(X509Certificate[]::new);
    }
}
