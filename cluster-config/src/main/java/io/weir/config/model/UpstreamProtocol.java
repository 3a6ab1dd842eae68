package io.weir.config.model;

/** The protocol used to reach an upstream's endpoints. */
public enum UpstreamProtocol {
    HTTP_1_1("http/1.1"),
    /** HTTP/2: with prior knowledge in plaintext (RFC 9113 §3.3); over TLS the endpoint must negotiate it. */
    H2("h2"),
    /** Negotiated by ALPN. */
    AUTO("auto");

    private final String word;

    UpstreamProtocol(String word) {
        this.word = word;
    }

    /** In configuration syntax. */
    public String word() {
        return word;
    }
}
