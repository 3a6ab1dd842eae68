package io.weir.node.protection;

import io.weir.config.model.AddressPolicy;
import io.weir.config.parse.AddressPolicyReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.state.CoreModule;
import io.weir.policy.api.Stage;
import java.util.List;

/** The policies that check a request without regard to its caller. */
public final class ProtectionModule implements CoreModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(
                PolicyKind.of(
                                "https-redirect",
                                HttpsPolicy.Redirect.class,
                                "a mapping such as { port: 443 }, or {}",
                                HttpsPolicyReader::redirect,
                                Rule.GUARDS,
                                Rule.ONLY_LIMITS,
                                Rule.ONCE_PER_ROUTE)
                        .about("Redirects plain HTTP requests to HTTPS.")
                        .usesNothing(),
                PolicyKind.of(
                                "hsts",
                                HttpsPolicy.Hsts.class,
                                "a mapping such as { max-age: 365d }",
                                HttpsPolicyReader::hsts,
                                Rule.ONCE_PER_ROUTE)
                        .about("Tells browsers to use only HTTPS.")
                        .usesNothing(),
                AddressPolicyReader.KIND.usesNothing(),
                PolicyKind.of(
                                "request-limits",
                                RequestLimits.class,
                                "a mapping such as { body: 1MiB }",
                                RequestLimitsReader::read,
                                Rule.GUARDS,
                                Rule.ONLY_LIMITS)
                        .about("Limits the size and the type of requests.")
                        .usesNothing());
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        filters.perPolicy(Stage.HTTPS, HttpsPolicy.Redirect.class, HttpsRedirectFilter::new);
        filters.perPolicy(Stage.HTTPS, HttpsPolicy.Hsts.class, HstsFilter::new);
        filters.responseEdits(HttpsPolicy.Hsts.class, _ -> HstsFilter.REMOVE_UPSTREAM_HSTS);
        filters.perPolicy(Stage.PROTECT, AddressPolicy.class, policy -> new AddressFilter(policy, gateway));
        filters.perPolicy(Stage.PROTECT, RequestLimits.class, RequestLimitsFilter::new);
    }
}
