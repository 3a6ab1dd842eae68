package io.weir.config.access;

import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Compares the checks of credentials that no {@link Grant} shows, such as their age and their algorithms. Pure. */
final class CredentialChecks {
    private CredentialChecks() {}

    /** Whether a credential of the route accepts what none of its kind accepted before. */
    static boolean areLaxer(RouteDescription route, RouteDescription former) {
        List<Credential> before = credentials(former);
        return credentials(route).stream().anyMatch(now -> {
            List<Credential> alike =
                    before.stream().filter(old -> isAlike(now, old)).toList();
            return !alike.isEmpty()
                    && alike.stream()
                            .noneMatch(old -> isWithin(now, old)
                                    && !(route.has(Policy.Authorize.class) && hasOtherClaims(now, old)));
        });
    }

    private static List<Credential> credentials(RouteDescription route) {
        return route.policies(Policy.Authenticate.class)
                .flatMap(policy -> policy.requirement().credentials().stream())
                .toList();
    }

    private static boolean isAlike(Credential now, Credential old) {
        return now.getClass() == old.getClass()
                && !(now instanceof Credential.Jwt one
                        && old instanceof Credential.Jwt other
                        && Collections.disjoint(one.issuers(), other.issuers()));
    }

    private static boolean isWithin(Credential credential, Credential former) {
        return switch (credential) {
            case Credential.Jwt now
            when former instanceof Credential.Jwt old ->
                isAtMost(now.leeway(), old.leeway())
                        && old.maxAge().stream()
                                .allMatch(most -> now.maxAge()
                                        .filter(age -> isAtMost(age, most))
                                        .isPresent())
                        && keeps(now.type(), old.type())
                        && (old.keys().getClass() != now.keys().getClass()
                                || RoutePaths.hasAll(old.algorithms(), now.algorithms()));
            case Credential.Signature now
            when former instanceof Credential.Signature old ->
                now.components().containsAll(old.components())
                        && old.algorithms().containsAll(now.algorithms())
                        && isAtMost(now.maxAge(), old.maxAge())
                        && isAtMost(now.leeway(), old.leeway())
                        && keeps(now.tag(), old.tag())
                        && keeps(now.label(), old.label())
                        && (now.needsNonce() || !old.needsNonce())
                        && now.replay().compareTo(old.replay()) >= 0;
            case Credential.Hmac now
            when former instanceof Credential.Hmac old ->
                now.headers().containsAll(old.headers())
                        && old.algorithms().containsAll(now.algorithms())
                        && isAtMost(now.clockSkew(), old.clockSkew())
                        && now.replay().compareTo(old.replay()) >= 0;
            // Without the name, a disabled or revoked consumer gets in.
            case Credential.ForwardAuth now
            when former instanceof Credential.ForwardAuth old -> keeps(now.consumerField(), old.consumerField());
            default -> true;
        };
    }

    /** A rule may admit a user for a claim that arrives now, or for one that no longer does. */
    private static boolean hasOtherClaims(Credential credential, Credential former) {
        return credential instanceof Credential.Oidc now
                && former instanceof Credential.Oidc old
                && !sources(now).equals(sources(old));
    }

    private static List<?> sources(Credential.Oidc login) {
        return List.of(
                Set.copyOf(login.scopes()), Set.copyOf(login.claims()), Set.copyOf(login.groups()), login.parameters());
    }

    private static boolean isAtMost(Duration time, Duration most) {
        return time.compareTo(most) <= 0;
    }

    private static boolean keeps(Optional<?> required, Optional<?> former) {
        return former.isEmpty() || former.equals(required);
    }
}
