package io.weir.node.auth;

import io.weir.config.model.Consumer;
import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.TokenIssuer;
import io.weir.node.auth.StripOtherCredentialsFilter.HostCredentials;
import io.weir.node.auth.decide.AccessCondition;
import io.weir.node.auth.token.OwnIssuer;
import io.weir.node.state.CoreModule.CoreGateway;
import io.weir.node.state.CoreModule.CoreRoute;
import io.weir.node.state.DenyFilter;
import io.weir.node.state.McpCall;
import io.weir.node.state.PortalLink;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.StagingException;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;

/** Makes the filters of authentication and authorization for one configuration. Routes share them. Confined to the thread that compiles it. */
public final class AuthFilters {
    private static final Problem NO_RULE =
            Problem.of(403, "forbidden", "Access denied").withDetail("The route has no authorize policy.");

    /** Shared by all routes of a policy, so that they share cached token results. */
    private final Map<String, AuthenticateFilter> authenticate = new HashMap<>();

    /** Shared, because an expression takes milliseconds to compile. */
    private final Map<String, AccessCondition> decisions = new HashMap<>();

    /** By the names of the rule and of the policy that identifies the caller, and by the readings of paths. */
    private final Map<List<?>, AuthorizeFilter> authorize = new HashMap<>();

    private final Map<Set<String>, Optional<Filter>> withholding = new HashMap<>();
    private final Map<Set<String>, Optional<Filter>> referers = new HashMap<>();
    private final Map<String, Filter> dropOwnIdentity = new HashMap<>();
    private final Filter denyWithoutRule = new DenyFilter(NO_RULE);
    private final Map<String, OwnIssuer> issuers = new HashMap<>();
    private final CoreGateway gateway;
    private final AuthPorts ports;
    private final AuthenticationState authentication;
    private final ConsumerIndex consumers;
    private final HeaderName[] identityFields;
    private final HostCredentials hostCredentials;
    private final Filter dropIdentity;
    private final boolean deniesWithoutRule;
    private final List<PortalLink> portals;

    AuthFilters(CoreGateway gateway, AuthPorts ports, AuthenticationState authentication) {
        GatewayConfig document = gateway.configuration();
        this.gateway = gateway;
        this.ports = ports;
        this.authentication = authentication;
        consumers = authentication.consumers(document.consumers());
        identityFields = IdentityHeaders.of(document);
        dropIdentity = new StripIdentityHeadersFilter(identityFields);
        hostCredentials = new HostCredentials(document);
        portals = document.plans().isEmpty() ? List.of() : PortalLink.all(document);
        deniesWithoutRule = document.defaults().deniesWithoutRule();
        for (Policy policy : document.policies()) {
            if (policy instanceof TokenIssuer endpoint) {
                issuers.put(
                        endpoint.issuer(),
                        ports.services().get(OwnIssuer.Directory.class).of(endpoint));
            }
        }
    }

    /** Its failures count together with those of the authenticate policies that have the same limit. */
    public ClientSecrets clientSecrets(Optional<Policy.FailedLoginLimit> limit) {
        return new ClientSecrets(consumers, ports.revocations(), authentication.guesses(limit, ""));
    }

    /** Finds the holders of credentials in this revision. It has the lists of all policies, whichever routes are compiled. */
    Function<String, Optional<Consumer>> holders() {
        Map<String, List<KeyList>> lists = new HashMap<>();
        for (Policy policy : gateway.configuration().policies()) {
            if (policy instanceof Policy.Authenticate own) {
                Credential.ApiKey.listsOf(own.requirement().credentials())
                        .forEach(source -> lists.computeIfAbsent(own.name(), _ -> new ArrayList<>())
                                .add(authentication.keyList(own.name(), source, ports)));
            }
        }
        return new KeyList.OfRevision(lists, passwordFiles(), consumers);
    }

    static List<Credential> credentials(GatewayConfig document) {
        return document.policies().stream()
                .flatMap(policy -> policy instanceof Policy.Authenticate own
                        ? own.requirement().credentials().stream()
                        : Stream.empty())
                .toList();
    }

    /** The file of a policy that no route has need not exist. */
    private Map<String, Map<String, String>> passwordFiles() {
        Map<String, Map<String, String>> files = new HashMap<>();
        PasswordFile.of(credentials(gateway.configuration())).forEach(file -> {
            try {
                files.put(file, PasswordFile.read(file, ports));
            } catch (StagingException reportedByItsRoutes) {
                // It admits nobody.
            }
        });
        return files;
    }

    private Optional<Filter> dropIdentity() {
        return identityFields.length > 0 ? Optional.of(dropIdentity) : Optional.empty();
    }

    Optional<Filter> dropIdentity(CoreRoute route) {
        return confined(route.policies())
                .map(policy -> dropOwnIdentity.computeIfAbsent(
                        policy.name(), _ -> new StripIdentityHeadersFilter(identityFields(route.policies()))))
                .or(this::dropIdentity);
    }

    /** The headers in which the backends of a route with these policies get the identity. */
    HeaderName[] identityFields(List<String> names) {
        return confined(names)
                .map(policy -> IdentityHeaders.with(identityFields, policy))
                .orElse(identityFields);
    }

    /** The route's authenticate policy, if its identity headers are not stripped on all routes. */
    private Optional<Policy.Authenticate> confined(List<String> names) {
        return gateway.policies(names, Policy.Authenticate.class).stream()
                .filter(policy -> !policy.stripsElsewhere())
                .findFirst();
    }

    Optional<Filter> denyWithoutRule(CoreRoute route) {
        return deniesWithoutRule
                        && gateway.policies(route.policies(), Policy.Authorize.class)
                                .isEmpty()
                ? Optional.of(denyWithoutRule)
                : Optional.empty();
    }

    /** Decides whether the route's authorize policies would let the caller of a request make an MCP call. */
    public BiPredicate<FilterContext, McpCall> mcpAccess(CoreRoute route) {
        List<AuthorizeFilter> rules = gateway.policies(route.policies(), Policy.Authorize.class).stream()
                .map(policy -> authorize(policy, route))
                .toList();
        return (exchange, call) -> rules.stream().allMatch(rule -> rule.wouldAllow(exchange, call));
    }

    Optional<Filter> grant(CoreRoute route) {
        if (!RouteDescription.needsRuleForCustomers(gateway.policies(route.policies(), Policy.class))) {
            return Optional.empty();
        }
        return Optional.of(new GrantFilter(gateway.policies(route.policies(), Policy.Authorize.class).stream()
                .map(policy -> authorize(policy, route))
                .toList()));
    }

    AuthorizeFilter authorize(Policy.Authorize policy, CoreRoute route) {
        AccessCondition decision = decisions.computeIfAbsent(
                policy.name(),
                name -> gateway.compiled(
                        "policy \"" + name + "\"",
                        AccessCondition.class,
                        List.of(policy.rule()),
                        () -> AccessCondition.of(policy.rule())));
        Optional<Policy.Authenticate> who = gateway.firstPolicy(route.policies(), Policy.Authenticate.class);
        Optional<Function<RequestHead, List<String>>> readings =
                policy.rule().pathTests().map(route::pathReadings);
        return authorize.computeIfAbsent(
                List.of(policy.name(), who.map(Policy::name).orElse(""), readings),
                _ -> new AuthorizeFilter(
                        decision,
                        who.map(this::authenticator),
                        identityFields(route.policies()),
                        denial(policy),
                        readings));
    }

    private Function<FilterContext, Problem> denial(Policy.Authorize policy) {
        List<String> plans = Plan.admittedBy(policy.name());
        return Plan.isAccess(policy.name()) ? new PlanDenial(plans, portals) : _ -> AuthorizeFilter.FORBIDDEN;
    }

    Optional<Filter> referer(CoreRoute route) {
        if (route.targets().length == 0) {
            return Optional.empty();
        }
        return referers.computeIfAbsent(
                hostCredentials.policies(route.hosts()),
                asked -> RefererFilter.of(gateway.policies(List.copyOf(asked), Policy.Authenticate.class)));
    }

    AuthenticateFilter authenticator(Policy.Authenticate policy) {
        return authenticate.computeIfAbsent(
                policy.name(), _ -> AuthenticateFilter.of(policy, consumers, ports, authentication, issuers));
    }

    /** The filter that strips credentials meant for other routes of these hosts. Shared by routes with the same policies. */
    Optional<Filter> withheld(CoreRoute route) {
        if (route.targets().length == 0) {
            return Optional.empty();
        }
        Set<String> asked = hostCredentials.policies(route.hosts());
        if (asked.isEmpty()) {
            return Optional.empty();
        }
        Policy.Authenticate own =
                gateway.firstPolicy(route.policies(), Policy.Authenticate.class).orElse(null);
        Set<String> key = new LinkedHashSet<>(asked);
        key.add(own == null ? "" : "own " + own.name());
        Optional<Filter> known = withholding.get(key);
        if (known == null) {
            Map<Policy.Authenticate, AuthenticateFilter> others = new LinkedHashMap<>();
            gateway.policies(List.copyOf(asked), Policy.Authenticate.class)
                    .forEach(policy -> others.put(policy, authenticator(policy)));
            known = StripOtherCredentialsFilter.of(own, others);
            withholding.put(key, known);
        }
        return known;
    }
}
