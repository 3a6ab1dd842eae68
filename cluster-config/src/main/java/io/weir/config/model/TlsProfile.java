package io.weir.config.model;

/** The enabled TLS versions and cipher suites. */
public enum TlsProfile {
    /** TLS 1.3 only. */
    MODERN,
    /** TLS 1.3, and TLS 1.2 restricted to AEAD suites with forward secrecy. */
    INTERMEDIATE
}
