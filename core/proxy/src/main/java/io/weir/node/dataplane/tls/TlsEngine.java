package io.weir.node.dataplane.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import io.weir.config.model.TlsProfile;
import io.weir.node.internals.netty.BoringSslInternals;
import java.util.List;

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
        return OpenSsl.isAvailable() && BoringSslInternals.isUsable() ? BORINGSSL : JDK;
    }

    public SslProvider provider() {
        return provider;
    }

    /** The display name, e.g. {@code BoringSSL} or {@code JDK 25.0.3}. */
    public String text() {
        return this == BORINGSSL ? OpenSsl.versionString() : "JDK " + System.getProperty("java.version");
    }

    /** Maps TLS profiles to protocol versions and cipher suites. */
    static final class TlsProfiles {
        private static final List<String> SUITES_13 =
                List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

        /** Only suites with forward secrecy and AEAD; hardware-accelerated ones first. */
        private static final List<String> SUITES_12 = List.of(
                "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
                "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
                "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
                "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
                "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256");

        private TlsProfiles() {}

        static List<String> protocols(TlsProfile profile) {
            return profile == TlsProfile.MODERN ? List.of("TLSv1.3") : List.of("TLSv1.3", "TLSv1.2");
        }

        static List<String> suites(TlsProfile profile) {
            return profile == TlsProfile.MODERN
                    ? SUITES_13
                    : java.util.stream.Stream.concat(SUITES_13.stream(), SUITES_12.stream())
                            .toList();
        }
    }
}
