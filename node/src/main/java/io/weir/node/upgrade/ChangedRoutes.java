package io.weir.node.upgrade;

import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.PolicyKind;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Names the routes of a valid configuration that can behave otherwise than in the release before. Pure. */
public final class ChangedRoutes {
    private static final List<Change> CHANGES = List.of(
            new Change(
                    route -> has(route, "cache"),
                    "requests with cookies or keys share only the responses that the backend has made cacheable"),
            new Change(
                    route -> has(route, "cache") && (has(route, "rewrite") || isAdapted(route)),
                    "an edit of the response no longer makes an error or a private response cacheable"),
            new Change(
                    route -> has(route, "cache")
                            && forward(route)
                                    .filter(to -> to.targets().size() > 1)
                                    .isPresent(),
                    "each upstream has its own cached responses"),
            new Change(
                    route -> has(route, "transform") || isAdapted(route),
                    "a removed member is also removed from errors, and a format that cannot be edited gets 502"),
            new Change(route -> has(route, "transform"), "values of XML are texts, unless xml.types is inferred"),
            new Change(route -> has(route, "validate"), "patterns with look-around are checked"),
            new Change(
                    route ->
                            forward(route).filter(to -> !to.mirrors().isEmpty()).isPresent()
                                    || has(route, "models")
                                    || has(route, "accel-redirect"),
                    "mirrors, further providers and internal upstreams no longer get credentials that are meant for another server"),
            new Change(ChangedRoutes::keepsSlash, "the path that equals the prefix keeps its final slash"),
            new Change(
                    route -> !route.match().extras().not().isEmpty()
                            || route.policies(Policy.Authorize.class)
                                    .anyMatch(
                                            policy -> policy.rule().pathTests().isPresent()),
                    "a condition on the path also applies to its other spellings"),
            new Change(
                    route -> route.route().flatMap(Route::files).isPresent(),
                    "a file is served only if its own path has no further guard, and never if it is one of the node's own"),
            new Change(
                    route -> credentials(route).anyMatch(ChangedRoutes::lacksAudience),
                    "tokens of other issuers that have an aud are rejected, until audience names it"),
            new Change(
                    route -> credentials(route)
                            .anyMatch(one -> one.claimMapping().isPresent()),
                    "an email counts only with email_verified or trust-email, a token with cnf needs accept-bound-tokens,"
                            + " and a subject cannot take the name of a consumer that lists other subjects"),
            new Change(
                    route -> route.allPolicies().stream().anyMatch(ChangedRoutes::limitsAddresses),
                    "the IPv6 addresses of a /64 count together, in a quota or a budget from its next period on"),
            new Change(
                    route -> Stream.concat(
                                    route.match().addressLists(),
                                    route.allPolicies().stream().flatMap(policy -> policy.networks().stream()))
                            .anyMatch(AddressPolicy::isList),
                    "a blank address list admits nobody, and one in deny that has never been read closes the route"));

    private record Change(Predicate<RouteDescription> concerns, String text) {}

    private ChangedRoutes() {}

    /** One line for each route and change. */
    public static List<String> of(GatewayConfig config) {
        Stream<String> listeners = config.listeners().stream()
                .filter(listener -> listener.trusted().stream().anyMatch(AddressPolicy::isList))
                .map(listener -> "listener \"" + listener.name() + "\": a blank list in trusted trusts nobody");
        Stream<String> routes = RouteDescription.of(config).stream()
                .flatMap(route -> CHANGES.stream()
                        .filter(change -> change.concerns.test(route)
                                || route.branches().stream().anyMatch(change.concerns))
                        .map(change -> route.label() + ": " + change.text));
        return Stream.concat(listeners, routes).toList();
    }

    private static boolean has(RouteDescription route, String kind) {
        return route.allPolicies().stream()
                .anyMatch(policy -> PolicyKind.of(policy).word().equals(kind));
    }

    private static boolean isAdapted(RouteDescription route) {
        return !route.adaptations().isEmpty();
    }

    private static Optional<Route.Action.Forward> forward(RouteDescription route) {
        return route.action() instanceof Route.Action.Forward to ? Optional.of(to) : Optional.empty();
    }

    private static boolean keepsSlash(RouteDescription route) {
        Optional<Route.Rewrite> rewrite = route.action() instanceof Route.Action.Redirect redirect
                ? redirect.parts().flatMap(Route.Action.UrlParts::prefix)
                : route.route()
                        .flatMap(Route::rewrite)
                        .or(() -> route.version()
                                .flatMap(version -> version.backend().rewrite()));
        return rewrite.filter(rule ->
                        rule.prefix().endsWith("/") && !rule.replacement().endsWith("/"))
                .isPresent();
    }

    private static Stream<Credential> credentials(RouteDescription route) {
        return route.policies(Policy.Authenticate.class).flatMap(policy -> policy.requirement().credentials().stream());
    }

    /** Anonymous callers of a limit by consumer count by their addresses too. */
    private static boolean limitsAddresses(Policy policy) {
        return List.of("rate-limit", "concurrency", "budget")
                        .contains(PolicyKind.of(policy).word())
                && policy.requestKeys().stream()
                        .anyMatch(
                                key -> key.kind() == RequestKey.Kind.ADDRESS || key.kind() == RequestKey.Kind.CONSUMER);
    }

    private static boolean lacksAudience(Credential credential) {
        return (credential instanceof Credential.Jwt jwt && jwt.audience().isEmpty())
                || (credential instanceof Credential.Introspection asked
                        && asked.audience().isEmpty());
    }
}
