package io.weir.node.auth;

import io.weir.config.access.Access;
import io.weir.config.access.Bypasses;
import io.weir.config.change.RestoredAccess;
import io.weir.config.expression.Variables;
import io.weir.config.formation.NodeSettings;
import io.weir.config.model.AccessRule;
import io.weir.config.model.ClosedRoute;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.AuthenticateReader;
import io.weir.config.parse.AuthorizeReader;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.ValueParsers;
import io.weir.node.admin.AdminIssuer;
import io.weir.node.auth.replay.ClusterReplays;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.auth.revocation.RevocationResource;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.auth.signature.VerificationKey;
import io.weir.node.auth.token.AdminLogins;
import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.auth.token.LoginResource;
import io.weir.node.auth.token.OidcAdminRoles;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.node.feature.WarmUpParts;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Callers;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.support.ReplicationResult;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.NameCheck;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Stage;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The policies {@code authenticate} and {@code authorize}, and what they require of other routes. */
public final class AuthModule implements NodeModule {
    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(
                AuthenticateReader.KIND.uses(
                        (policy, uses) -> uses.at(Stage.AUTHENTICATE).vouchesFor(IdentityHeaders.writtenBy(policy))),
                AuthorizeReader.KIND.uses((policy, uses) ->
                        policy.rule().headers().forEach(uses.at(Stage.AUTHORIZE_HEADERS)::judgesHeader)));
    }

    @Override
    public List<String> warnings(GatewayConfig config, List<RouteDescription> routes) {
        return Stream.concat(Bypasses.warnings(config).stream(), Access.warnings(config).stream())
                .toList();
    }

    @Override
    public Map<String, ClosedRoute> closedRoutes(GatewayConfig config) {
        return Bypasses.closedRoutes(config);
    }

    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        List<Credential> credentials = AuthFilters.credentials(configuration);
        return files.checkText(
                Stream.concat(
                        Credential.ApiKey.listsOf(credentials).stream(),
                        PasswordFile.of(credentials).flatMap(file -> ValueParsers.secretRef(file).stream())),
                Secrets.MAX_BYTES);
    }

    private static Stage stageOf(Policy.Authorize policy) {
        return policy.rule()
                        .has(rule -> rule instanceof AccessRule.Cel cel
                                && cel.variables().contains(Variables.HEADERS))
                ? Stage.AUTHORIZE_HEADERS
                : Stage.AUTHORIZE;
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        AuthPorts ports = new AuthPorts(gateway.services(), gateway.secrets(), gateway.files(), gateway.workerPool());
        AuthFilters auth = new AuthFilters(
                gateway, ports, gateway.lasting(AuthenticationState.class, () -> new AuthenticationState(ports)));
        gateway.provide(AuthFilters.class, auth);
        gateway.provide(Callers.class, new Callers(auth::identityFields, auth.holders()));
        filters.optional(Stage.SANITIZE, auth::dropIdentity);
        filters.optional(Stage.SANITIZE, auth::withheld);
        filters.optional(Stage.SANITIZE, auth::referer);
        filters.optional(Stage.PROTECT, auth::denyWithoutRule);
        filters.perPolicy(Stage.AUTHENTICATE, Policy.Authenticate.class, auth::authenticator);
        for (Stage stage : List.of(Stage.AUTHORIZE, Stage.AUTHORIZE_HEADERS)) {
            filters.withRoute(
                    stage,
                    Policy.Authorize.class,
                    (policy, route) -> stageOf(policy) == stage ? auth.authorize(policy, route) : NO_FILTER);
        }
        filters.optional(Stage.AUTHORIZE_HEADERS, auth::grant);
    }

    @Override
    public void start(NodeContext node) {
        ClusterRevocations revocations =
                node.provide(ClusterRevocations.class, ClusterRevocations.start(node.system()));
        ClusterReplays replays = ClusterReplays.start(node.system());
        revocations.registerMetrics(node.metrics());
        replays.registerMetrics(node.metrics());
        node.provide(Revocations.class, revocations.index());
        node.provide(RevocationService.class, revocations);
        node.provide(ReplayDetector.class, replays);
        node.provide(FailedLoginLimiter.Memory.class, new FailedLoginLimiter.Memory());
        node.provide(ConsumerStore.KeyCheck.class, VerificationKey::problem);
        node.readyWhen(revocations::caughtUp);
        node.beforeFirstRevision(revocations::whenCaughtUp);
    }

    @Override
    public void joined(NodeContext node) {
        ClusterRevocations revocations = node.get(ClusterRevocations.class);
        IdentityProviders providers = node.provide(
                IdentityProviders.class,
                new IdentityProviders(
                        node.get(HttpCalls.class),
                        node.get(Secrets.class),
                        node.get(Sealer.class),
                        node.blocking(),
                        (name, forget, by) -> revocations
                                .revoke(Revocations.Kind.SESSION, name, Optional.of(forget), by)
                                .thenApply(ReplicationResult::stored),
                        node.clock()));
        providers.registerMetrics(node.metrics());
        Optional<NodeSettings.AdminOidc> settings = node.settings().admin().oidc();
        AdminIssuer issuer = settings.map(
                        oidc -> OidcAdminRoles.of(oidc, providers, revocations.index(), node.blocking()))
                .orElse(AdminIssuer.NONE);
        Optional<AdminLogins> logins =
                settings.isPresent() && settings.get().login().isPresent()
                        ? Optional.of(providers.adminLogins(settings.get(), revocations.index(), node.blocking()))
                        : Optional.empty();
        node.provide(AdminIssuer.class, logins.isPresent() ? logins.get().besides(issuer) : issuer);
        node.provide(LoginResource.class, new LoginResource(logins));
    }

    @Override
    public void addWarmUp(WarmUpParts parts) {
        HttpCalls nobody = _ -> CompletableFuture.failedFuture(new IOException("the warm-up calls no server"));
        parts.provide(Revocations.class, ClusterRevocations.emptyIndex());
        parts.provide(StoredConsumers.class, StoredConsumers.NONE);
        parts.provide(FailedLoginLimiter.Memory.class, new FailedLoginLimiter.Memory());
        parts.provide(
                IdentityProviders.class,
                new IdentityProviders(
                        nobody,
                        parts.secrets(),
                        Sealer.UNAVAILABLE,
                        parts.worker(),
                        (_, _, _) -> CompletableFuture.completedFuture(false),
                        parts.clock()));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        RevocationService revocations = admin.get(RevocationService.class);
        StoredConsumers stored = admin.get(StoredConsumers.class);
        admin.add(admin.get(LoginResource.class));
        admin.add(new KeysResource(admin.config(), revocations, admin.get(ClusterUsage.class), stored, admin.clock()));
        admin.add(new RevocationResource(
                admin.system(), admin.config(), revocations, admin.get(NameCheck.class), stored));
        Function<Revocations.Kind, Predicate<String>> revoked =
                kind -> value -> revocations.find(revocations.idOf(kind, value)).isPresent();
        admin.changes()
                .exclude(new RestoredAccess.Revoked(
                        revoked.apply(Revocations.Kind.CONSUMER),
                        revoked.apply(Revocations.Kind.API_KEY),
                        revoked.apply(Revocations.Kind.SIGNATURE_KEY)));
    }
}
