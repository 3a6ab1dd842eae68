package io.weir.node.issuer;

import io.weir.config.model.Policy;
import io.weir.config.model.Route.Match;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.auth.AuthFilters;
import io.weir.node.auth.token.OwnIssuer;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.secrets.Sealer;
import io.weir.node.secrets.Vault;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.SigningKeysReport;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** The target {@code token-endpoint}, and the routes of its metadata and key set. */
public final class IssuerModule implements NodeModule {
    /** About a second of signing on one core. */
    private static final int MAX_WAITING = 512;

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "token-endpoint",
                        TokenEndpoint.class,
                        "a mapping such as { issuer: https://api.example.com/oauth }",
                        TokenEndpoint::read,
                        Rule.TARGET)
                .about("Issues OAuth 2 tokens for the API keys of consumers.")
                .checkRoutes(IssuerModule::check)
                .usesNothing());
    }

    private static void check(TokenEndpoint endpoint, PolicyKind.RouteCheck route) {
        for (Policy policy : route.allPolicies()) {
            if (policy instanceof TokenEndpoint other
                    && other.issuer().equals(endpoint.issuer())
                    && !(other.keySet().equals(endpoint.keySet())
                            && other.terms().equals(endpoint.terms()))) {
                route.mistake(
                        "another token-endpoint has the issuer " + endpoint.issuer() + " with other settings",
                        "another issuer, or the same lifetime, key-rotation and key-set");
                return;
            }
        }
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        if (gateway.configuration().policies().stream().noneMatch(TokenEndpoint.class::isInstance)) {
            return;
        }
        SigningKeys.Store store = gateway.service(SigningKeys.Store.class);
        if (!store.isAvailable()) {
            throw new StagingException(
                    "the signing keys of a token-endpoint must be encrypted. " + Sealer.NO_SECRET_MESSAGE);
        }
        BoundedWork workers = gateway.workers(MAX_WAITING);
        filters.perPolicy(
                Stage.TARGET,
                TokenEndpoint.class,
                endpoint -> new TokenFilter(
                        endpoint,
                        gateway.service(AuthFilters.class).clientSecrets(endpoint.failureLimit()),
                        store.of(endpoint),
                        workers));
        Documents documents = new Documents(filters, gateway);
        documents.add(
                "metadata",
                endpoint -> "/.well-known/oauth-authorization-server" + endpoint.path(),
                DocumentFilter::metadata);
        documents.add(
                "openid-configuration",
                endpoint -> endpoint.path() + "/.well-known/openid-configuration",
                DocumentFilter::openIdMetadata);
        documents.add(
                "keys",
                DocumentFilter::keySetPath,
                (endpoint, _) -> DocumentFilter.keySet(endpoint, store.of(endpoint)));
    }

    /** Adds documents for the clients that can reach the endpoint, whatever headers and methods its route requires. */
    private record Documents(CoreFilters filters, CoreGateway gateway) {
        void add(String name, Function<TokenEndpoint, String> path, BiFunction<TokenEndpoint, Match, Filter> filter) {
            filters.besideRoutes((match, names) -> gateway.firstPolicy(names, TokenEndpoint.class)
                    .map(endpoint ->
                            new SideRoute(name, match.beside(path.apply(endpoint)), filter.apply(endpoint, match))));
        }
    }

    @Override
    public void joined(NodeContext node) {
        SigningKeys.Store keys =
                new SigningKeys.Store(node.get(Vault.class), node.blocking(), node.clock(), node.clock()::nanos);
        node.provide(SigningKeys.Store.class, keys);
        node.provide(OwnIssuer.Directory.class, keys);
    }

    @Override
    public void addAdmin(AdminParts admin) {
        AdminRoutes.Handler list = call -> {
            call.allowQuery();
            return AdminResponses.ok(signingKeys(admin));
        };
        admin.add((routes, _, _) ->
                routes.add("GET", "/v1/signing-keys", AdminRole.VIEWER, "the signing keys of token endpoints", list));
    }

    private static SigningKeysReport signingKeys(AdminParts admin) {
        return new SigningKeysReport(admin.config().live().document().policies().stream()
                .filter(TokenEndpoint.class::isInstance)
                .map(TokenEndpoint.class::cast)
                .flatMap(endpoint -> admin.get(SigningKeys.Store.class).of(endpoint).report(endpoint).stream())
                .distinct()
                .toList());
    }
}
