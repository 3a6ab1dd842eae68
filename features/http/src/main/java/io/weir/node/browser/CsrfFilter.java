package io.weir.node.browser;

import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.browser.decide.CsrfRules;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;

/** Rejects unsafe cross-origin requests from browsers. */
public final class CsrfFilter implements Filter {
    private static final Problem FOREIGN = Problem.of(403, "cross-origin", "Cross-origin request rejected");
    private static final Problem UNKNOWN =
            FOREIGN.withDetail("The request has no Sec-Fetch-Site, Origin or Referer header");

    private final CsrfRules rules;

    public CsrfFilter(BrowserPolicy.Csrf policy) {
        rules = new CsrfRules(policy);
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        CsrfRules.Verdict verdict = rules.of(exchange.head(), exchange.isSecure(), exchange.isWebSocket());
        if (verdict == CsrfRules.Verdict.FINE) {
            return Outcome.CONTINUE;
        }
        return exchange.deny(verdict == CsrfRules.Verdict.FOREIGN ? FOREIGN : UNKNOWN);
    }
}
