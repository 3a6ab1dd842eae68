package io.weir.node.mcp;

import io.weir.config.model.Credential;
import io.weir.config.model.Policy;
import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import io.weir.config.parse.PolicyKind.Rule;
import io.weir.node.auth.AuthFilters;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.browser.decide.CorsRules;
import io.weir.node.limits.RateLimitModule;
import io.weir.node.state.CoreModule;
import io.weir.node.state.Spending;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Stage;
import java.util.List;
import java.util.Optional;

/** The policy {@code mcp}. */
public final class McpModule implements CoreModule {

    @Override
    public List<PolicyKind<?>> kinds() {
        return List.of(PolicyKind.of(
                        "mcp",
                        McpPolicy.class,
                        "a mapping such as { scopes: [tools] }, or {}",
                        McpPolicy::read,
                        Rule.GUARDS,
                        Rule.ONLY_LIMITS,
                        Rule.ONCE_PER_ROUTE,
                        Rule.NEEDS_UPSTREAM,
                        Rule.READS_MCP)
                .about("Reads the calls to an MCP server, filters its tools, and leads clients to the login.")
                .checkRoutes(McpModule::check)
                .uses((_, uses) -> uses.at(Stage.MCP)
                        .judges(Use.Part.BODY)
                        .judges(Use.Part.BODY_FORMAT)
                        .judges(Use.Part.RECIPIENT)));
    }

    @Override
    public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
        BoundedWork workers = gateway.bodyWorkers();
        filters.withRoute(
                Stage.PROTECT,
                McpPolicy.class,
                (policy, route) -> new McpOriginFilter(
                        gateway.firstPolicy(route.policies(), BrowserPolicy.Cors.class)
                                .map(CorsRules::new),
                        !route.hosts().isEmpty(),
                        ResourceMetadata.of(policy, gateway.policies(route.policies(), Policy.class))));
        filters.perPolicy(
                Stage.MCP,
                McpPolicy.class,
                policy -> new McpFilter(policy.maxBytes(), workers, gateway.service(Spending.class)));
        filters.withRoute(
                Stage.MCP,
                McpPolicy.class,
                (policy, route) ->
                        route.description().policies(Policy.RateLimit.class).anyMatch(RateLimitModule::hasQuota)
                                ? new AnswerFilter(gateway.clusterState(policy))
                                : NO_FILTER);
        filters.perPolicy(Stage.MCP_TOOLS, McpPolicy.class, _ -> new QuestionFilter());
        filters.optional(Stage.MCP_TOOLS, route -> toolLists(gateway, route, workers));
        if (gateway.configuration().policies().stream().noneMatch(McpPolicy.class::isInstance)) {
            return;
        }
        filters.besideRoutes((match, names) -> gateway.firstPolicy(names, McpPolicy.class)
                .flatMap(policy -> ResourceMetadata.of(policy, gateway.policies(names, Policy.class)))
                .map(metadata -> new SideRoute("resource-metadata", metadata.beside(match), metadata)));
    }

    /** Without a rule on the call, a caller who gets the list may use all of it. */
    private static Optional<Filter> toolLists(CoreGateway gateway, CoreRoute route, BoundedWork workers) {
        return gateway.firstPolicy(route.policies(), McpPolicy.class)
                .filter(_ -> gateway.policies(route.policies(), Policy.Authorize.class).stream()
                        .anyMatch(authorize -> authorize.rule().requiresMcp()))
                .map(policy -> new ToolListFilter(
                        gateway.service(AuthFilters.class).mcpAccess(route), policy.maxBytes(), workers));
    }

    private static void check(McpPolicy policy, PolicyKind.RouteCheck route) {
        String owner = "\"" + policy.name() + "\"";
        for (Policy other : route.policies()) {
            if (other instanceof Policy.Authenticate authenticate
                    && authenticate.requirement().credentials().stream().anyMatch(McpModule::acceptsAnyAudience)) {
                route.mistake(
                        "\"" + other.name() + "\" accepts tokens that were issued for other servers, which MCP forbids",
                        "an audience, usually the URL of the MCP server");
            }
        }
        if ((policy.resource().isPresent() || policy.scopes().isPresent())
                && ResourceMetadata.of(policy, route.policies()).isEmpty()) {
            route.mistake(
                    owner + " has resource or scopes, but no authorization server is known",
                    "authorization-servers, or an authenticate policy for bearer tokens whose issuer is a URL");
        }
    }

    private static boolean acceptsAnyAudience(Credential credential) {
        return (credential instanceof Credential.Jwt jwt && namesNone(jwt.audience()))
                || (credential instanceof Credential.Introspection asked && namesNone(asked.audience()));
    }

    private static boolean namesNone(List<String> audience) {
        return audience.isEmpty() || audience.contains(Credential.ANY_AUDIENCE);
    }
}
