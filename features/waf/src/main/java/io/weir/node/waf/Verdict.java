package io.weir.node.waf;

import io.weir.config.model.EnumNames;
import io.weir.node.state.RuleMatches;
import java.util.List;

/**
 * The result of a check.
 *
 * @param status that the denying rule asks for
 * @param location of a redirect; otherwise empty
 */
record Verdict(Kind kind, int status, String location, List<RuleMatches.Match> matches) {
    enum Kind {
        PASSED,
        /** The start of the request's body has passed. */
        PARTIAL,
        DENIED,
        TOO_LARGE,
        QUEUE_FULL,
        TIMEOUT,
        ENGINE_FAILED;

        boolean isFailure() {
            return this == QUEUE_FULL || this == TIMEOUT || this == ENGINE_FAILED;
        }
    }

    static Verdict of(Kind kind) {
        return new Verdict(kind, 0, "", List.of());
    }

    /** The word for logs and metrics. */
    String outcome(WafPolicy policy) {
        if (kind == Kind.PARTIAL && !policy.partial()) {
            return EnumNames.of(Kind.TOO_LARGE); // as it will be in the mode block
        }
        return kind == Kind.DENIED && !policy.blocks() ? "detected" : EnumNames.of(kind);
    }
}
