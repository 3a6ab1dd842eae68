package io.weir.config.model;

/**
 * A reference to a secret or file on each node: {@code env:NAME} or {@code file:PATH}. Relative paths start at the
 * directory of the node's configuration file. The content is never part of the configuration.
 *
 * @param base64 whether the content is the secret in base64
 */
public record SecretRef(Kind kind, String name, boolean base64) {
    public SecretRef(Kind kind, String name) {
        this(kind, name, false);
    }

    public enum Kind {
        ENV,
        FILE,
        /** {@code secret:ID}: stored in the cluster by the Kubernetes controller. Its content never changes. */
        SECRET,
        /** A public key, whose PEM text is the name. */
        TEXT
    }

    /** In configuration syntax. */
    @Override
    public String toString() {
        return kind == Kind.TEXT ? "PEM text" : EnumNames.of(kind) + ":" + name;
    }
}
