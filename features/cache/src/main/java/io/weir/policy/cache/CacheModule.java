package io.weir.policy.cache;

import io.weir.config.controller.Controller;
import io.weir.config.model.Api;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Registers the policy {@code cache}. */
public final class CacheModule implements PolicyModule {
    private static final Pattern LIFETIME = Pattern.compile("cache-control|expires", Pattern.CASE_INSENSITIVE);

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "cache",
                        CachePolicy.class,
                        "a mapping such as { memory: 256MiB, max-entry: 8MiB }",
                        CachePolicyReader::read,
                        Rule.ONCE_PER_ROUTE,
                        Rule.NEEDS_UPSTREAM,
                        Rule.NOT_WITH_GRPC)
                .about("Stores responses and serves them to later requests, on all nodes.")
                .needsConsumer(CachePolicy::consumer)
                .checkRoutes(CachePolicyReader::checkKey)
                .uses((_, uses) -> uses.at(Stage.CACHE).writes(Use.Part.RECIPIENT)));
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        if (!(gateway.caches()
                instanceof CacheStores stores)) { // a candidate for what-if, which must not touch the live stores
            filters.perPolicy(Stage.CACHE, CachePolicy.class, _ -> _ -> Filter.Outcome.CONTINUE);
            return;
        }
        if (gateway.configuration().policies().stream().noneMatch(CachePolicy.class::isInstance)) {
            return;
        }
        CachedPaths cached = new CachedPaths(gateway.configuration());
        Set<String> sharingUrls = sharingUrls(gateway.configuration());
        Set<String> branching = gateway.configuration().routes().stream()
                .filter(route -> route.action() instanceof Route.Action.Split)
                .map(Route::name)
                .collect(Collectors.toSet());
        filters.perRoute(Stage.CACHE, CachePolicy.class, (policy, route) -> {
            RouteKey key = RouteKey.of(
                    route.name(),
                    digest(route),
                    route.inputs(),
                    route.changeResponses(),
                    route.policies().stream().anyMatch(CacheModule::asksAServer),
                    sharingUrls.contains(policy.name()),
                    branching.contains(route.name())
                            || forward(route)
                                    .filter(to -> to.targets().size() > 1)
                                    .isPresent(),
                    LIFETIME.matcher(route.text()).find());
            return new CacheFilter(policy, stores, key, sameResource(route), gateway.identityHeaders(route));
        });
        filters.anyRoute(
                Stage.CACHE,
                route -> cached.areChangedBy(route)
                        ? Optional.of(new InvalidationFilter(stores, sameResource(route)))
                        : Optional.empty());
    }

    /** Of a route with several upstreams, the request's own is in the discriminator, so that weights can change. */
    private static String digest(RouteRules rules) {
        String destination = forward(rules)
                .map(to -> (to.targets().size() == 1 ? to.targets().getFirst().upstream() : "") + to.host())
                .orElse("");
        // When the rules of a Kubernetes object move, their names stay. So a name does not say whose responses they
        // are.
        String ofController = rules.route()
                .filter(route -> Controller.hasNamed(route.name()))
                .map(route -> route.match().toString() + route.policies())
                .orElse("");
        return RouteRules.digestOf(rules.text() + '\n' + destination + ofController);
    }

    private static Optional<Route.Action.Forward> forward(RouteRules rules) {
        return rules.route()
                .map(Route::action)
                .or(() -> rules.api().stream()
                        .flatMap(api -> api.versions().stream()
                                .filter(version -> rules.name().equals(api.name() + "/" + version.name())))
                        .<Route.Action>map(Api.Version::to)
                        .findFirst())
                .filter(Route.Action.Forward.class::isInstance)
                .map(Route.Action.Forward.class::cast);
    }

    /** The policies of the routes that are chosen by more than their URL and method. */
    private static Set<String> sharingUrls(GatewayConfig config) {
        return config.routes().stream()
                .filter(route -> route.match().fieldCount() > 0
                        || !route.match().listeners().isEmpty())
                .flatMap(route -> route.policies().stream())
                .collect(Collectors.toSet());
    }

    private static ResourceAliases sameResource(RouteRules route) {
        return route.api().map(ResourceAliases::of).orElse(ResourceAliases.NONE);
    }

    @Override
    public Optional<Caches> openCaches(Path dataDir, InstantSource clock) {
        return Optional.of(new CacheStores(dataDir, clock));
    }

    private static boolean asksAServer(Policy policy) {
        return !policy.admissions().isEmpty()
                || policy instanceof Policy.Authenticate authenticate
                        && authenticate.requirement().credentials().stream()
                                .anyMatch(Credential.ForwardAuth.class::isInstance);
    }
}
