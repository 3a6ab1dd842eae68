package io.weir.node.auth;

import io.weir.config.access.Bypasses;
import io.weir.config.expression.Variables;
import io.weir.config.model.AccessRule;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.parse.AuthenticateReader;
import io.weir.config.parse.AuthorizeReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.NodeModule;
import io.weir.node.auth.replay.ClusterReplays;
import io.weir.node.auth.revocation.ClusterRevocations;
import io.weir.node.auth.revocation.RevocationResource;
import io.weir.node.auth.revocation.RevocationService;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.state.Callers;
import io.weir.node.state.NodeServices;
import io.weir.node.support.Metrics;
import io.weir.node.usage.ClusterUsage;
import io.weir.node.usage.NameCheck;
import io.weir.policy.api.Stage;
import java.time.InstantSource;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;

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
        return Bypasses.warnings(config, routes);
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
        gateway.provide(Callers.class, new Callers(auth::identityFields, auth.consumers()::findConfigured));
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
    public NodeServices start(ActorSystem<?> system, NodeServices node, Metrics metrics) {
        ClusterRevocations revocations = node.get(ClusterRevocations.class);
        ClusterReplays replays = ClusterReplays.start(system);
        revocations.registerMetrics(metrics);
        replays.registerMetrics(metrics);
        return node.with(Revocations.class, revocations.index())
                .with(RevocationService.class, revocations)
                .with(ReplayDetector.class, replays)
                .awaiting(revocations::caughtUp);
    }

    @Override
    public List<AdminExtension> resources(ActorSystem<?> system, NodeServices node, ConfigService config) {
        RevocationService revocations = node.get(RevocationService.class);
        ClusterUsage usage = node.get(ClusterUsage.class);
        StoredConsumers stored = node.get(StoredConsumers.class);
        return List.of(
                new KeysResource(config, revocations, usage, stored, InstantSource.system()),
                new RevocationResource(system, config, revocations, new NameCheck(config, usage, stored), stored));
    }
}
