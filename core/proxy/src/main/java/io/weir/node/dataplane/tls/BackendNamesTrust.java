package io.weir.node.dataplane.tls;

import io.weir.config.model.Upstream.UpstreamTls;
import io.weir.node.state.TlsContexts;
import io.weir.node.x509.decide.CertificateHosts;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Accepts a backend whose certificate has a trusted chain and one of the names in {@code verify-names}, or else the name of the endpoint. Immutable. */
final class BackendNamesTrust extends RejectAllTrustManager {
    private final UpstreamTls.@Nullable Names names;
    private final X509ExtendedTrustManager chains;

    private BackendNamesTrust(UpstreamTls.@Nullable Names names, X509ExtendedTrustManager chains) {
        this.names = names;
        this.chains = chains;
    }

    /** @param anchors empty for the system's authorities */
    static TrustManager of(UpstreamTls.@Nullable Names names, List<X509Certificate> anchors) throws IOException {
        try {
            TrustManager[] chains = TlsContexts.trustingOrSystem(anchors);
            return new BackendNamesTrust(names, (X509ExtendedTrustManager) chains[0]);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot be used: " + e.getMessage(), e);
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        chains.checkServerTrusted(chain, type, engine);
        CertificateHosts hosts = CertificateHosts.of(chain[0]);
        List<String> uris = CertificateHosts.uris(chain[0]);
        if (names == null) {
            if (!hosts.covers(engine.getPeerHost().toLowerCase(Locale.ROOT))) {
                throw new CertificateException(
                        "No subject alternative DNS name matching " + engine.getPeerHost() + " found.");
            }
        } else if (names.dns().stream().noneMatch(hosts::covers)
                && names.uris().stream().noneMatch(uris::contains)) {
            throw new CertificateException(
                    "No subject alternative name is among verify-names; it has " + hosts.all() + " and " + uris);
        }
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return chains.getAcceptedIssuers();
    }
}
