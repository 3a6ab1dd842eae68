package io.weir.config.model;

/** A policy that issues tokens for the API keys of consumers. A {@code jwt} credential with its issuer needs no other source of keys. */
public interface TokenIssuer {
    /** The {@code iss} of its tokens. */
    String issuer();

    /** Each name has its own signing keys. */
    String keySet();
}
