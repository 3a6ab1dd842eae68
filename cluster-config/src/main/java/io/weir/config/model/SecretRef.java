package io.weir.config.model;

/**
 * A reference to a secret or file on each node: {@code env:NAME} or {@code file:PATH}. Relative paths start at the
 * directory of the node's configuration file. The content is never part of the configuration.
 */
public record SecretRef(Kind kind, String name) {
    public enum Kind {
        ENV,
        FILE
    }

    /** In configuration syntax. */
    @Override
    public String toString() {
        return (kind == Kind.ENV ? "env:" : "file:") + name;
    }
}
