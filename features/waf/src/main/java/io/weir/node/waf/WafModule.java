package io.weir.node.waf;

import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.feature.NodeModule;
import java.util.List;

/** Registers the policy {@code waf}. */
public final class WafModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of("waf", WafPolicy.class, "a mapping such as { mode: detect }, {} with the defaults",
                        WafReader::read, Rule.GUARDS, Rule.ONLY_LIMITS, Rule.ONCE_PER_ROUTE)
                .about("Checks requests with ModSecurity rules, such as the OWASP Core Rule Set.")
                // It judges what the client has sent. What later policies write is the operator's own.
                .usesNothing());
    }
}
