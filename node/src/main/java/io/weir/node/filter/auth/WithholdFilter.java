package io.weir.node.filter.auth;

import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Strips credentials meant for other routes of the host. A backend could otherwise use a client's session or key on
 * those routes.
 */
public final class WithholdFilter implements Filter {
    private final Authenticator[] others;

    private WithholdFilter(Collection<Authenticator> others) {
        this.others = others.toArray(Authenticator[]::new);
    }

    /**
     * @param own the route's policy, which handles its own credentials; may be null
     * @param others the host's policies
     * @return empty if there is nothing to strip
     */
    public static Optional<Filter> of(
            Policy.@Nullable Authenticate own, Map<Policy.Authenticate, AuthenticateFilter> others) {
        Map<Credential, Authenticator> withheld = new LinkedHashMap<>();
        others.forEach((policy, filter) -> {
            List<Credential> credentials = policy.requirement().credentials();
            for (int i = 0; i < credentials.size(); i++) {
                if (isWithheld(credentials.get(i), own)) {
                    withheld.putIfAbsent(credentials.get(i), filter.stripper(i));
                }
            }
        });
        return withheld.isEmpty() ? Optional.empty() : Optional.of(new WithholdFilter(withheld.values()));
    }

    /** A route that forwards credentials also gets those it does not use, except login sessions. */
    private static boolean isWithheld(Credential credential, Policy.@Nullable Authenticate own) {
        if (own != null && own.requirement().credentials().contains(credential)) {
            return false;
        }
        if (credential instanceof Credential.Oidc oidc) {
            return own == null || !own.forwardCredentials() || !hasSession(own, oidc.session());
        }
        // Certificates are not forwarded, and only an auth server can recognize its own credentials.
        boolean sent = !(credential instanceof Credential.Mtls)
                && !(credential instanceof Credential.Anonymous)
                && !(credential instanceof Credential.ForwardAuth);
        return sent && (own == null || !own.forwardCredentials());
    }

    private static boolean hasSession(Policy.Authenticate policy, Credential.Session session) {
        return policy.requirement().credentials().stream()
                .anyMatch(one -> one instanceof Credential.Oidc oidc
                        && oidc.session().cookie().equals(session.cookie()));
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        for (Authenticator other : others) {
            other.withhold(exchange);
        }
        return Outcome.CONTINUE;
    }
}
