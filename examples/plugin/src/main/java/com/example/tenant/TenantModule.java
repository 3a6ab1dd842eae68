package com.example.tenant;
import io.weir.config.parse.ValueTypes;

import io.weir.config.model.Policy;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.config.parse.ValueParsers;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Set;

/** The policy {@code tenant}: takes the customer from the host name, rejects suspended ones, and counts requests. */
public final class TenantModule implements PolicyModule {
    /** The settings. A record, because Weir compares policies to find what a change affects. */
    record Tenant(String name, String domain, Set<String> suspended, int daily) implements Policy {}

    @Override
    public List<PolicyKind<?>> kinds() {
        String example = "a mapping such as { domain: example.com }";
        return List.of(
                PolicyKind.of("tenant", Tenant.class, example, TenantModule::read, Rule.GUARDS, Rule.ONCE_PER_ROUTE)
                        .about("Takes the tenant from the host, rejects suspended ones, and counts their requests."));
    }

    /** The messages of {@code weir check}, the schema for editors and {@code weir help} follow from these calls. */
    private static Tenant read(String name, MappingReader fields) {
        String domain = fields.about("Each tenant has a host below this domain.")
                .required("domain", ValueTypes.HOST.expecting("a domain such as example.com"), "");
        List<String> suspended = fields.about("The tenants whose requests are rejected.")
                .words("suspended", ValueTypes.NAME.expecting("a tenant's name"));
        int daily = fields.about("The most requests of one tenant in a day.").integer("daily", 0, 1, 1_000_000);
        fields.end();
        return new Tenant(name, domain, Set.copyOf(suspended), daily);
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.PROTECT, Tenant.class, policy -> new TenantFilter(policy, gateway.clusterState(policy)));
    }
}
