package io.weir.node.auth.token;

import io.weir.config.model.TokenIssuer;
import java.security.PublicKey;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;

/** A token endpoint of this cluster, as needed to verify its tokens. Thread-safe, never blocks. */
public interface OwnIssuer {
    /** The service of the node that has them. */
    interface Directory {
        /** The same instance while a revision uses it. */
        OwnIssuer of(TokenIssuer endpoint);
    }

    /** The RS256 keys by id: the same instance until they change. Empty while this node has none. */
    Map<String, PublicKey> publicKeys();

    /** Completes when this node has all keys that were made before the call. Fails without a majority. */
    CompletionStage<?> catchUp();

    /** Tests whether a token with these claims was issued for a consumer's id, which may be empty, and the SHA-256 of an API key, in hex. */
    BiPredicate<String, String> issuedFor(Map<String, Object> claims);
}
