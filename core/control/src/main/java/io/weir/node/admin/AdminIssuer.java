package io.weir.node.admin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Resolves an externally issued token to its holder and admin role. Thread-safe, never blocks. */
public interface AdminIssuer {
    /** Accepts no tokens. */
    AdminIssuer NONE = _ -> CompletableFuture.completedFuture(Result.INVALID);

    /** The result of checking a token. */
    sealed interface Result {
        /** @param name goes into the history and the audit log */
        record Holder(String name, AdminRole role) implements Result {}

        /** The token is valid, but its holder has no role. */
        record NoRole(String name) implements Result {}

        record Invalid() implements Result {}

        /** The issuer's keys are unavailable. */
        record Unknown() implements Result {}

        Invalid INVALID = new Invalid();
        Unknown UNKNOWN = new Unknown();
    }

    /** Never completes exceptionally. */
    CompletionStage<Result> holder(String token);
}
