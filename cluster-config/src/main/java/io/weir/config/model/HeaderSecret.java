package io.weir.config.model;

/** A header value that each node reads from a file or its environment: {@code { from: "env:KEY", prefix: "Bearer " }}. */
public record HeaderSecret(SecretRef from, String prefix) {
    /** What is shown in place of the value. */
    public String placeholder() {
        return prefix + "<" + from + ">";
    }
}
