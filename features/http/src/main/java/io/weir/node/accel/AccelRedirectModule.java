package io.weir.node.accel;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.MappingReader;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.state.CoreContext;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.Stage;
import io.weir.protocol.http.HeaderName;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The policy {@code accel-redirect}. The data plane's {@code InternalRedirect} takes the step. */
public final class AccelRedirectModule implements PolicyModule {
    /** They need the backend's response, which a redirect discards. */
    private static final Set<String> READ_RESPONSES = Set.of("budget", "idempotency", "mcp", "models");

    /** Allows the backends of a route to respond with {@code X-Accel-Redirect}. */
    public record AccelRedirectPolicy(String name) implements Policy {}

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "accel-redirect",
                        AccelRedirectPolicy.class,
                        "the empty mapping {}",
                        AccelRedirectModule::read,
                        Rule.ONCE_PER_ROUTE,
                        Rule.NEEDS_UPSTREAM,
                        Rule.NOT_WITH_GRPC)
                .about("Lets backends hand a request over to an internal route with `X-Accel-Redirect`.")
                .checkRoutes(AccelRedirectModule::check)
                .usesNothing());
    }

    private static AccelRedirectPolicy read(String name, MappingReader fields) {
        fields.end();
        return new AccelRedirectPolicy(name);
    }

    private static void check(AccelRedirectPolicy own, PolicyKind.RouteCheck route) {
        route.policies().stream()
                .filter(other -> !Policy.isImplied(other.name())
                        && READ_RESPONSES.contains(PolicyKind.of(other).word()))
                .forEach(other -> route.mistake(
                        "\"" + other.name() + "\" needs the backend's response, which \"" + own.name() + "\" discards",
                        "one of the two on a route"));
    }

    @Override
    public List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        List<RouteDescription> internal =
                routes.stream().filter(route -> route.match().isInternal()).toList();
        List<RouteDescription> redirecting = config.policies().stream().anyMatch(AccelRedirectPolicy.class::isInstance)
                ? routes.stream()
                        .filter(route -> !route.match().isInternal() && route.has(AccelRedirectPolicy.class))
                        .toList()
                : List.of();
        if (redirecting.isEmpty()) {
            return internal.stream()
                    .map(
                            route -> route.label()
                                    + ": no request can reach it, because it is internal and no route for clients has the policy accel-redirect")
                    .toList();
        }
        return internal.isEmpty()
                ? List.of(redirecting.getFirst().label()
                        + ": each X-Accel-Redirect gets 502, because no route has `internal: true`")
                : List.of();
    }

    @Override
    public void addFilters(Filters filters, Gateway gateway) {
        // After the cache, so that it also runs for the requests with which the cache renews a response.
        filters.perPolicy(Stage.FAULT, AccelRedirectPolicy.class, _ -> new AccelRedirectFilter());
    }

    private record AccelRedirectFilter() implements Filter {
        /** A backend could reflect the first. From the others, Rack::Sendfile builds the target. */
        private static final HeaderName[] CAUSE_REDIRECTS = Stream.of(
                        "x-accel-redirect", "x-accel-mapping", "x-sendfile-type")
                .map(HeaderName::loose)
                .toArray(HeaderName[]::new);

        @Override
        public Outcome onRequest(FilterContext exchange) {
            for (HeaderName name : CAUSE_REDIRECTS) {
                exchange.request().removeClientHeader(name);
            }
            CoreContext.of(exchange).allowInternalRedirect();
            return Outcome.CONTINUE;
        }
    }
}
