package io.weir.node.filter.auth.token;

import io.weir.config.model.Credential;
import io.weir.node.decide.auth.Glob;
import io.weir.policy.api.support.Claims;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Selects the claims that a session stores: only those the policy needs. */
final class KeptClaims {
    private KeptClaims() {}

    /** @param scope the granted scope; empty means as requested */
    static Map<String, Object> of(Credential.Oidc policy, Map<String, Object> claims, String scope) {
        Map<String, Object> kept = new HashMap<>();
        keep(kept, claims, "sub");
        keep(kept, claims, ProviderSessions.ID);
        keep(kept, claims, policy.mapping().consumer());
        keep(kept, claims, policy.mapping().scopes());
        policy.mapping().groups().ifPresent(name -> {
            keep(kept, claims, name);
            if (!policy.groups().isEmpty()) {
                kept.computeIfPresent(name, (same, all) -> selected(Claims.values(claims, name), policy.groups()));
            }
        });
        policy.claims().forEach(name -> keep(kept, claims, name));
        policy.mapping()
                .groups()
                .filter(name -> Claims.isIncomplete(claims, name) && !Claims.isIncomplete(kept, name))
                .ifPresent(name -> kept.putAll(Claims.incomplete(name)));
        kept.putIfAbsent(policy.mapping().scopes(), scope.isEmpty() ? String.join(" ", policy.scopes()) : scope);
        return kept;
    }

    private static List<String> selected(List<String> groups, List<String> patterns) {
        return groups.stream()
                .filter(group -> patterns.stream().anyMatch(pattern -> Glob.matches(pattern, group)))
                .toList();
    }

    private static void keep(Map<String, Object> kept, Map<String, Object> claims, String name) {
        Object value = Claims.at(claims, name);
        if (value != null) {
            kept.put(name, value);
        }
    }
}
