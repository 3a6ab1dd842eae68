package io.weir.node.browser;

import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policies for browsers. */
public final class BrowserModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(
                PolicyKind.of(
                                "cors",
                                BrowserPolicy.Cors.class,
                                "a mapping such as { origins: [\"https://app.example.com\"] }",
                                CorsReader::read,
                                Rule.ONCE_PER_ROUTE,
                                Rule.OPENS)
                        .about("Allows the pages of other origins to read responses.")
                        .usesNothing(),
                PolicyKind.of(
                                "csrf",
                                BrowserPolicy.Csrf.class,
                                "a mapping such as { require: true }, or {}",
                                CsrfReader::read,
                                Rule.GUARDS,
                                Rule.ONLY_LIMITS)
                        .about("Rejects requests that the pages of other origins have forged.")
                        .usesNothing(),
                PolicyKind.of(
                                "security-headers",
                                BrowserPolicy.SecurityHeaders.class,
                                "a mapping such as { frames: same-origin }, or {}",
                                SecurityHeadersReader::read,
                                Rule.ONCE_PER_ROUTE)
                        .about("Sends security headers to browsers.")
                        .usesNothing());
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.perPolicy(Stage.CORS, BrowserPolicy.Cors.class, CorsFilter::new);
        filters.perPolicy(Stage.PROTECT, BrowserPolicy.Csrf.class, CsrfFilter::new);
        filters.beforeRejections(BrowserPolicy.Cors.class, CorsFilter::new);
        filters.responseEdits(BrowserPolicy.Cors.class, _ -> CorsFilter.REMOVE_UPSTREAM_CORS);
        filters.serves(BrowserPolicy.SecurityHeaders.class);
        filters.responseEdits(BrowserPolicy.SecurityHeaders.class, policy -> new SecurityHeaderEdits(policy).edits());
        filters.defaultHeaders(
                BrowserPolicy.SecurityHeaders.class, policy -> new SecurityHeaderEdits(policy).missing());
    }
}
