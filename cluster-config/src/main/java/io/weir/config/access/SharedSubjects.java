package io.weir.config.access;

import io.weir.config.model.CallerNames;
import io.weir.config.model.ClosedRoute;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.TokenIssuer;
import io.weir.config.parse.PolicyKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the limits and budgets in which equal subjects of several issuers would be one caller. Pure. */
public final class SharedSubjects {
    private static final Set<String> COUNTING = Set.of("rate-limit", "concurrency", "budget");
    private static final RequestKey ISSUER = new RequestKey(RequestKey.Kind.CLAIM, "iss");
    private static final String REASON = "equal subjects of ";
    private static final String REMEDY = "consumer: { per-issuer: true } for all issuers but one, and for a pattern;"
            + " or per-issuer: false if equal subjects are the same people";

    /** An issuer whose subjects a policy admits without their being consumers. */
    private record Source(String issuer, String place, Optional<Boolean> perIssuer) {}

    /** A source whose subjects a policy counts on a route. */
    private record Use(RouteDescription route, Policy policy, Source source) {
        List<String> counts() {
            return List.of(
                    policy.name(), source.place, policy.requestKeys().contains(RequestKey.ROUTE) ? route.name() : "");
        }
    }

    private SharedSubjects() {}

    /** By the name of the route on which an issuer meets another, unless one of the two says how its subjects count. */
    public static Map<String, ClosedRoute> undecided(GatewayConfig config) {
        Map<String, List<Source>> sources = sources(config);
        // One namespace must not hold back the changes of all others.
        sources.keySet().removeIf(Policy.Authenticate::isOfNamespace);
        return undecided(config, sources);
    }

    /** One line for each, also where the issuers are those of Kubernetes namespaces. */
    public static List<String> warnings(GatewayConfig config) {
        return undecided(config, sources(config)).values().stream()
                .map(shared -> shared.reason() + " (expected " + shared.remedy() + ")")
                .distinct()
                .toList();
    }

    public static boolean isReason(String message) {
        return message.startsWith(REASON);
    }

    private static Map<String, ClosedRoute> undecided(GatewayConfig config, Map<String, List<Source>> sources) {
        sources.replaceAll((_, own) ->
                own.stream().filter(source -> source.perIssuer.isEmpty()).toList());
        Set<String> issuers = sources.values().stream()
                .flatMap(List::stream)
                .map(Source::issuer)
                .collect(Collectors.toSet());
        Map<String, ClosedRoute> found = new LinkedHashMap<>();
        if (issuers.size() < 2 && issuers.stream().noneMatch(SharedSubjects::isPattern)) {
            return found;
        }
        Map<List<String>, String> first = new HashMap<>();
        uses(config, sources)
                .filter(use -> !use.policy.requestKeys().contains(ISSUER))
                .forEach(use -> {
                    String issuer = use.source.issuer;
                    String other = first.computeIfAbsent(use.counts(), _ -> issuer);
                    if (isPattern(issuer) || !other.equals(issuer)) {
                        String whose = other.equals(issuer)
                                ? "all issuers " + issuer
                                : Stream.of(other, issuer).sorted().collect(Collectors.joining(" and "));
                        found.putIfAbsent(
                                use.route.name(),
                                new ClosedRoute(
                                        REASON + whose + " share the counts of \"" + use.policy.name() + "\"", REMEDY));
                    }
                });
        return found;
    }

    private static boolean isPattern(String issuer) {
        return issuer.contains("*");
    }

    /** For each policy in which the subjects of an issuer get other keys, that issuer. */
    public static Map<String, String> moved(GatewayConfig before, GatewayConfig after) {
        Map<String, String> moved = new LinkedHashMap<>();
        Map<String, List<Source>> earlier = sources(before);
        Map<String, List<Source>> next = sources(after);
        if (Stream.of(earlier, next)
                .flatMap(all -> all.values().stream())
                .flatMap(List::stream)
                .noneMatch(SharedSubjects::isApart)) {
            return moved;
        }
        Set<List<?>> known =
                uses(before, earlier).map(use -> key(use, isApart(use.source))).collect(Collectors.toSet());
        uses(after, next)
                .filter(use -> known.contains(key(use, !isApart(use.source)))
                        && !known.contains(key(use, isApart(use.source))))
                .forEach(use -> moved.putIfAbsent(use.policy.name(), use.source.issuer));
        return moved;
    }

    private static boolean isApart(Source source) {
        return source.perIssuer.orElse(false);
    }

    private static List<?> key(Use use, boolean apart) {
        return List.of(use.counts(), use.source.issuer, apart);
    }

    private static Stream<Use> uses(GatewayConfig config, Map<String, List<Source>> sources) {
        return RouteDescription.of(config).stream()
                .flatMap(route -> route.policies(Policy.Authenticate.class)
                        .flatMap(login -> sources.getOrDefault(login.name(), List.of()).stream())
                        .flatMap(source -> route.allPolicies().stream()
                                .filter(SharedSubjects::countsByConsumer)
                                .map(policy -> new Use(route, policy, source))));
    }

    /** Only consumers have plans. */
    private static boolean countsByConsumer(Policy policy) {
        return policy.requestKeys().contains(RequestKey.CONSUMER)
                && !Policy.isImplied(policy.name())
                && COUNTING.contains(PolicyKind.of(policy).word());
    }

    /** By the name of the authenticate policy. The cluster's own tokens always belong to consumers. */
    private static Map<String, List<Source>> sources(GatewayConfig config) {
        Set<String> own = config.policies().stream()
                .flatMap(policy ->
                        policy instanceof TokenIssuer endpoint ? Stream.of(endpoint.issuer()) : Stream.empty())
                .collect(Collectors.toSet());
        Map<String, List<Source>> sources = new HashMap<>();
        for (Policy policy : config.policies()) {
            if (policy instanceof Policy.Authenticate login) {
                String place = CallerNames.placeOf(login.consumerGroups());
                for (Credential credential : login.requirement().credentials()) {
                    credential
                            .claimMapping()
                            .filter(mapping -> !mapping.declaredOnly())
                            .ifPresent(mapping -> issuers(credential)
                                    .filter(issuer -> !own.contains(issuer))
                                    .forEach(issuer -> sources.computeIfAbsent(login.name(), _ -> new ArrayList<>())
                                            .add(new Source(issuer, place, mapping.perIssuer()))));
                }
            }
        }
        return sources;
    }

    private static Stream<String> issuers(Credential credential) {
        if (credential instanceof Credential.Jwt jwt) {
            return jwt.issuers().stream();
        }
        return Stream.of(
                credential instanceof Credential.Introspection asked
                        ? asked.issuerOrServer()
                        : ((Credential.Oidc) credential).issuer());
    }
}
