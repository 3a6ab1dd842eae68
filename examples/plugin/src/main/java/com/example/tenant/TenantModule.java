package com.example.tenant;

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
                PolicyKind.of("tenant", Tenant.class, example, TenantModule::read, Rule.GUARDS, Rule.ONCE_PER_ROUTE));
    }

    /** The schema and the messages of {@code weir check} follow from these calls. */
    private static Tenant read(String name, MappingReader fields) {
        String domain = fields.required("domain", ValueParsers::hostPattern, "a domain such as example.com", "");
        List<String> suspended = fields.words("suspended", "a tenant's name", ValueParsers::name);
        int daily = fields.integer("daily", 0, 1, 1_000_000);
        fields.end();
        return new Tenant(name, domain, Set.copyOf(suspended), daily);
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        filters.perPolicy(Stage.PROTECT, Tenant.class, policy -> new TenantFilter(policy, gateway.clusterState(policy)));
    }
}
