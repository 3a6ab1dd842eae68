package io.weir.node.portal;

import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.config.parse.Suggestion;
import io.weir.node.audit.ClusterAudit;
import io.weir.node.auth.Revocations;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.consumers.ConsumerStore;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.feature.AdminParts;
import io.weir.node.feature.NodeContext;
import io.weir.node.feature.NodeModule;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Stage;
import io.weir.policy.api.StagingException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The target {@code portal} of routes, and the sign-ups of its customers. */
public final class PortalModule implements NodeModule {
    private static final int MAX_LOGO_BYTES = 256 * 1024;

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "portal",
                        PortalPolicy.class,
                        "a mapping such as { name: Acme, plans: [free] }",
                        PortalPolicy::read,
                        Rule.TARGET)
                .about("Serves a portal in which customers sign up and manage their keys.")
                .checkRoutes(PortalModule::check)
                .usesNothing());
    }

    private static void check(PortalPolicy portal, PolicyKind.RouteCheck route) {
        List<Credential> credentials = credentials(route.policies());
        if (credentials.stream()
                .noneMatch(one -> one instanceof Credential.Oidc
                        || one instanceof Credential.Jwt
                        || one instanceof Credential.Introspection)) {
            route.mistake("the portal has no login", "an authenticate policy with oidc, jwt or introspection");
        }
        portal.companyClaim()
                .filter(claim -> only(Credential.Oidc.class, credentials)
                        .anyMatch(oidc -> !oidc.claims().contains(claim)))
                .ifPresent(claim -> route.mistake(
                        "the sessions of the portal's login do not keep its company-claim",
                        claim + " in the claims of oidc"));
        if (only(Credential.Oidc.class, credentials)
                        .map(Credential.Oidc::issuer)
                        .distinct()
                        .count()
                > 1) {
            route.mistake("the portal has logins at several issuers", "oidc of one issuer");
        }
        Set<String> plans = only(Policy.RateLimit.class, route.allPolicies())
                .filter(limit -> limit.name().equals(Plan.POLICY))
                .flatMap(limit -> limit.plans().keySet().stream())
                .collect(Collectors.toSet());
        portal.plans().stream()
                .filter(plan -> !plans.contains(plan))
                .forEach(plan -> route.mistake(
                        "the portal offers \"" + plan + "\", which is not in plans"
                                + Suggestion.didYouMean(plan, plans),
                        "a declared plan"));
    }

    static <T> Stream<T> only(Class<T> type, Collection<?> all) {
        return all.stream().filter(type::isInstance).map(type::cast);
    }

    static List<Credential> credentials(List<Policy> policies) {
        return only(Policy.Authenticate.class, policies)
                .flatMap(policy -> policy.requirement().credentials().stream())
                .toList();
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {

        if (!gateway.configuration().hasPortal()) {
            return;
        }
        filters.perPolicy(Stage.REQUEST_ID, PortalPolicy.class, _ -> new VisitorFilter());
        BiFunction<PortalPolicy, CoreRoute, PortalFilter> create = (portal, route) -> {
            GatewayConfig configuration = gateway.configuration();
            List<Policy> policies = gateway.policies(route.policies(), Policy.class);
            Optional<Credential.Oidc> login =
                    only(Credential.Oidc.class, credentials(policies)).findFirst();
            PortalServices services = gateway.service(PortalServices.class);
            PortalApi api = new PortalApi(
                    portal,
                    login,
                    new Catalog(gateway, gateway.clock().instant()),
                    services,
                    gateway.service(Revocations.class));
            return new PortalFilter(
                    portal,
                    prefix(portal, configuration),
                    login,
                    only(BrowserPolicy.Csrf.class, policies)
                            .flatMap(csrf -> csrf.origins().stream())
                            .toList(),
                    portal.logo().map(file -> gateway.files().read(file, MAX_LOGO_BYTES)),
                    api,
                    services,
                    gateway.workers(192));
        };
        Map<String, PortalFilter> created = new HashMap<>();
        BiFunction<PortalPolicy, CoreRoute, PortalFilter> target =
                (portal, route) -> created.computeIfAbsent(portal.name(), _ -> create.apply(portal, route));
        filters.withRoute(
                Stage.PROTECT,
                PortalPolicy.class,
                (portal, route) -> new UnknownPathFilter(
                        prefix(portal, gateway.configuration()),
                        target.apply(portal, route)::serves,
                        credentials(route.description().policies())));
        filters.withRoute(Stage.TARGET, PortalPolicy.class, target::apply);
    }

    /** The path of the portal's route, without {@code /**}. */
    private static String prefix(PortalPolicy portal, GatewayConfig configuration) {
        Route route = configuration.routes().stream()
                .filter(one -> one.policies().contains(portal.name()))
                .findFirst()
                .orElseThrow();
        String path = route.match().pathText();
        if (!path.startsWith("/") || !path.endsWith("/**") || path.contains("{")) {
            throw new StagingException("route \"" + route.name() + "\": a portal cannot be at " + path
                    + " (expected a prefix without parameters, such as /portal/**)");
        }
        return path.substring(0, path.length() - "/**".length());
    }

    @Override
    public ConfigChecker.Findings checkFiles(GatewayConfig configuration, ConfigFiles files) {
        List<PortalPolicy> portals =
                only(PortalPolicy.class, configuration.policies()).toList();
        List<String> mistakes = new ArrayList<>();
        List<String> warnings = new ArrayList<>();
        for (PortalPolicy portal : portals) {
            try {
                warnings.addAll(PortalWarnings.of(portal, prefix(portal, configuration), configuration));
                portal.logo().ifPresent(file -> {
                    if (Files.exists(files.path(file))) {
                        files.read(file, MAX_LOGO_BYTES);
                    } else {
                        warnings.add(file + ": does not exist, so it was not checked; each node needs it");
                    }
                });
            } catch (StagingException e) {
                mistakes.add(String.valueOf(e.getMessage()));
            }
        }
        return new ConfigChecker.Findings(mistakes, warnings);
    }

    @Override
    public void start(NodeContext node) {
        node.provide(
                PortalServices.class,
                new PortalServices(
                        node.get(ConsumerStore.class),
                        new ClusterReports(node.services(), node.clock()),
                        node.clock(),
                        node.get(ClusterAudit.class)::append,
                        () -> node.snapshots().current().revision()));
    }

    @Override
    public void addAdmin(AdminParts admin) {
        admin.add(new SignUpResource(admin.get(ConsumerStore.class), admin.blocking()));
        StoredConsumers stored = admin.get(StoredConsumers.class);
        admin.changes().addWarnings((live, next) -> LostAccounts.warnings(live, next, stored));
        admin.add(new MemberResource(admin.get(ConsumerStore.class)));
    }
}
