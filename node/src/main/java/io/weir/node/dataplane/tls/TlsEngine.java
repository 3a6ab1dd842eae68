package io.weir.node.dataplane.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;

/** The TLS implementation. */
public enum TlsEngine {
    BORINGSSL(SslProvider.OPENSSL_REFCNT),
    /** The fallback: several times slower, with node-local tickets and no OCSP stapling. */
    JDK(SslProvider.JDK);

    private final SslProvider provider;

    TlsEngine(SslProvider provider) {
        this.provider = provider;
    }

    /** BoringSSL where its library can be loaded. */
    public static TlsEngine best() {
        return OpenSsl.isAvailable() ? BORINGSSL : JDK;
    }

    public SslProvider provider() {
        return provider;
    }

    /** The display name, e.g. {@code BoringSSL} or {@code JDK 17.0.9}. */
    public String text() {
        return this == BORINGSSL ? OpenSsl.versionString() : "JDK " + System.getProperty("java.version");
    }
}
