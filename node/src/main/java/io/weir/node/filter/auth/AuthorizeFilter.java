package io.weir.node.filter.auth;

import io.weir.node.decide.auth.AccessDecision;
import io.weir.node.decide.auth.Truth;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.Problem;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Enforces an access rule. Returns 401 if a missing credential might grant access, otherwise 403. */
public final class AuthorizeFilter implements Filter {
    private static final Problem FORBIDDEN = Problem.of(403, "forbidden", "Access denied");

    private final AccessDecision decision;
    private final @Nullable AuthenticateFilter authenticate;
    private final Set<String> challenges;
    private final FieldName[] hidden;

    /**
     * @param authenticate the route's authentication filter
     * @param hidden identity headers, which rules must not see
     */
    public AuthorizeFilter(AccessDecision decision, Optional<AuthenticateFilter> authenticate, FieldName[] hidden) {
        this.decision = decision;
        this.hidden = hidden;
        this.authenticate = authenticate.orElse(null);
        this.challenges = authenticate.map(AuthenticateFilter::challenges).orElse(Set.of());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestSubject subject = new RequestSubject(exchange, exchange.identity(), hidden);
        Truth truth = decision.decide(subject);
        if (truth == Truth.YES) {
            return Outcome.CONTINUE;
        }
        ConsumerPlan consumer = exchange.consumer();
        if (truth == Truth.UNKNOWN && consumer != null && !consumer.hasAllGroups()) {
            exchange.log().denialReason(DenialReason.GROUPS_LEFT_OUT);
        }
        if (mightBeSomebody(subject)) {
            Outcome begun = authenticate == null ? null : authenticate.askToLogIn(exchange);
            if (begun != null) {
                return begun;
            }
            challenges.forEach(challenge -> exchange.response().addHeader("WWW-Authenticate", challenge));
            exchange.deny(AuthenticateFilter.UNAUTHENTICATED);
        } else {
            askForScopes(exchange, subject);
            exchange.deny(FORBIDDEN);
        }
        return Outcome.ANSWERED;
    }

    private boolean mightBeSomebody(RequestSubject subject) {
        return !subject.isAuthenticated()
                && !challenges.isEmpty()
                && decision.decide(subject.withoutCaller()) == Truth.UNKNOWN;
    }

    /** If the token lacks only scopes, lists them so that the client can get another (RFC 6750 §3.1). */
    private void askForScopes(FilterContext exchange, RequestSubject subject) {
        Identity identity = exchange.identity();
        Set<String> needed =
                identity != null && TokenAuthenticator.hasShown(identity) ? decision.neededScopes(subject) : Set.of();
        if (!needed.isEmpty()) {
            exchange.response()
                    .addHeader(
                            "WWW-Authenticate",
                            "Bearer realm=\"weir\", error=\"insufficient_scope\", scope=\"" + String.join(" ", needed)
                                    + "\"");
        }
    }
}
