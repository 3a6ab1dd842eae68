package io.weir.node.state;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Resolves an externally issued token to its holder and admin role. Thread-safe, never blocks. */
public interface AdminIssuer {
    /** Accepts no tokens. */
    AdminIssuer NONE = token -> CompletableFuture.completedFuture(Answer.NOBODY);

    /** The result of checking a token. */
    sealed interface Answer {
        /** @param name goes into the history and the audit log */
        record Holder(String name, AdminRole role) implements Answer {}

        /** The token is valid, but its holder has no role. */
        record NoRole(String name) implements Answer {}

        record Nobody() implements Answer {}

        /** The issuer's keys are unavailable. */
        record Unknown() implements Answer {}

        Nobody NOBODY = new Nobody();
        Unknown UNKNOWN = new Unknown();
    }

    /** Never completes exceptionally. */
    CompletionStage<Answer> holder(String token);
}
