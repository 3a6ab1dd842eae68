package io.weir.config.access;

import io.weir.config.access.Condition.Kind;
import io.weir.config.access.Condition.Value;
import io.weir.config.access.RuleGrants.Alternative;
import io.weir.config.expression.Variables;
import io.weir.config.model.AccessRule;
import io.weir.config.model.AddressPolicy;
import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Upstream;
import io.weir.config.model.Use;
import io.weir.config.parse.PolicyKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Who can reach the routes of one configuration. Routes with the same guards share one list of grants. Not thread-safe. */
public final class Access {
    private final GatewayConfig config;
    private final List<RouteDescription> routes;
    private final boolean hasCustomers;

    /** The policies with an expression that reads the name of the route. */
    private final Set<String> readingRoute = new HashSet<>();

    /** The upstreams that get a token in exchange for the caller's. */
    private final Set<String> exchanging;

    private final Map<List<?>, List<Grant>> known = new HashMap<>();
    private final IdentityHashMap<List<Grant>, List<Grant>> shown = new IdentityHashMap<>();

    /** @param storedCustomers whether consumers exist that have signed up in a portal, which may be gone */
    public Access(GatewayConfig config, boolean storedCustomers) {
        this.config = config;
        routes = RouteDescription.of(config);
        exchanging = config.upstreams().stream()
                .filter(Upstream::exchangesTokens)
                .map(Upstream::name)
                .collect(Collectors.toSet());
        hasCustomers = storedCustomers || config.hasPortal();
        for (Policy policy : config.policies()) {
            if (policy instanceof Policy.Authorize authorize
                    && authorize
                            .rule()
                            .has(rule -> rule instanceof AccessRule.Cel cel
                                    && cel.variables().contains(Variables.ROUTE))) {
                readingRoute.add(policy.name());
            }
        }
    }

    GatewayConfig config() {
        return config;
    }

    boolean hasCustomers() {
        return hasCustomers;
    }

    public List<RouteDescription> routes() {
        return routes;
    }

    /** Empty if nobody can reach it. */
    public List<Grant> grants(RouteDescription route) {
        return hasCustomers
                ? exact(route)
                : shown.computeIfAbsent(
                        exact(route),
                        all -> all.stream()
                                .flatMap(grant -> grant.withoutCustomers().stream())
                                .toList());
    }

    /** With the conditions on portal customers, even if there are none. */
    List<Grant> exact(RouteDescription route) {
        if (isClosed(route) || config.closed().containsKey(route.name())) {
            return List.of();
        }
        List<Condition> place = place(route.match());
        List<Policy> guards = route.policies().stream().filter(Access::decides).toList();
        return known.computeIfAbsent(
                List.of(
                        guards.stream().map(Policy::name).toList(),
                        place,
                        route.needsRuleForCustomers(),
                        needsToken(route),
                        guards.stream().map(Policy::name).anyMatch(readingRoute::contains) ? route.name() : ""),
                _ -> compile(route, guards, place));
    }

    /** One for each route that nobody can reach, because it has no token to exchange. */
    public static List<String> warnings(GatewayConfig config) {
        if (config.upstreams().stream().noneMatch(Upstream::exchangesTokens)) {
            return List.of();
        }
        Access access = new Access(config, false);
        return access.routes.stream()
                .filter(route -> access.needsToken(route)
                        && route.policies(Policy.Authenticate.class)
                                .flatMap(policy -> LoginGrants.of(policy).stream())
                                .noneMatch(LoginGrants.Entry::hasToken))
                .map(
                        route -> route.label()
                                + ": every request gets 403, because its upstream exchanges the caller's token, and the route accepts none; authenticate with jwt or introspection")
                .toList();
    }

    /** Whether all its requests go to upstreams that need the caller's token. */
    private boolean needsToken(RouteDescription route) {
        return !exchanging.isEmpty()
                && exchanging.containsAll(route.chosenUpstreams())
                && drawn(route)
                        .allMatch(action -> action instanceof Route.Action.Forward forward
                                && forward.targets().stream()
                                        .allMatch(target ->
                                                target.weight() == 0 || exchanging.contains(target.upstream())));
    }

    /** Whether all its requests get a fixed error. */
    static boolean isClosed(RouteDescription route) {
        return route.route()
                        .filter(own -> own.files().isPresent() || own.target().isPresent())
                        .isEmpty()
                && drawn(route)
                        .allMatch(action -> action instanceof Route.Action.Respond fixed && fixed.status() >= 400);
    }

    /** What can happen to its requests: a split has no branch with the weight 0. */
    static Stream<Route.Action> drawn(RouteDescription route) {
        return route.action() instanceof Route.Action.Split split
                ? split.branches().stream()
                        .filter(branch -> branch.weight() > 0)
                        .map(branch -> branch.route().action())
                : Stream.of(route.action());
    }

    static boolean decides(Policy policy) {
        PolicyKind<?> kind = PolicyKind.of(policy);
        return kind.has(PolicyKind.Rule.GUARDS) && !kind.has(PolicyKind.Rule.ONLY_LIMITS);
    }

    static List<Condition> place(Route.Match match) {
        return Stream.of(
                        RuleGrants.methods(match.methods(), match.extras().strictMethods()),
                        Condition.of(Kind.LISTENER, match.listeners()),
                        Condition.ofAddresses(match.extras().addresses()),
                        Condition.of(
                                Kind.PROVISO, match.isInternal() ? List.of("a backend redirects to it") : List.of()))
                .filter(condition -> !condition.values().isEmpty())
                .toList();
    }

    private List<Grant> compile(RouteDescription route, List<Policy> guards, List<Condition> place) {
        if (config.defaults().deniesWithoutRule() && !route.has(Policy.Authorize.class)) {
            return List.of();
        }
        List<LoginGrants.Entry> entries = List.of(LoginGrants.Entry.ANONYMOUS);
        List<Alternative> rules = List.of(Alternative.ALWAYS);
        RuleGrants alternatives =
                new RuleGrants(Map.of(Variables.ROUTE, route.name(), Variables.HEADERS, headerSources(guards)));
        Optional<Grant> others = Optional.of(Grant.ANYONE.with(place));
        for (Policy policy : guards) {
            if (policy instanceof Policy.Authenticate authenticate) {
                entries = LoginGrants.of(authenticate);
            } else if (policy instanceof Policy.Authorize authorize) {
                rules = alternatives.and(
                        rules, authorize.rule(), Policy.isImplied(policy.name()) ? "plans" : policy.name());
            } else {
                others = others.flatMap(grant -> grant.and(ofGuard(policy).by(policy.name())));
            }
        }
        List<Grant> all = new ArrayList<>();
        for (LoginGrants.Entry entry : entries) {
            if (!entry.hasToken() && needsToken(route)) {
                continue;
            }
            for (Alternative rule : rules) {
                others.ifPresent(more -> combine(entry, rule, route.needsRuleForCustomers())
                        .flatMap(grant -> grant.and(more).stream())
                        .forEach(all::add));
            }
        }
        Set<Set<Condition>> seen = new HashSet<>();
        return all.stream().filter(grant -> seen.add(grant.conditions())).toList();
    }

    /** The headers that a rule gets from other guards, in place of the client's. */
    private static Set<Object> headerSources(List<Policy> guards) {
        Set<Object> sources = new HashSet<>();
        for (Policy guard : guards) {
            PolicyKind.of(guard).usesOf(guard).stream()
                    .filter(use -> use.role() == Use.Role.WRITES)
                    .forEach(use -> sources.add(use.name()));
            if (guard instanceof Policy.Authenticate authenticate) {
                sources.addAll(authenticate.forward().entrySet());
            }
        }
        return sources;
    }

    private Grant ofGuard(Policy policy) {
        if (policy instanceof AddressPolicy address && address.except().isEmpty()) {
            return Grant.ANYONE.with(Stream.of(
                            Condition.ofAddresses(address.allow()),
                            Condition.ofAddresses(address.deny()).not())
                    .filter(condition -> !condition.values().isEmpty())
                    .toList());
        }
        return Grant.of(
                policy.admissions().isEmpty()
                        ? Condition.of(Kind.PROVISO, policy.name() + " allows it", policy)
                        : Condition.ofValues(
                                Kind.PROVISO,
                                policy.admissions().stream()
                                        .flatMap(one -> servers(policy)
                                                .map(server -> new Value(one.text(), List.of(one.terms(), server))))
                                        .toList()));
    }

    /** Each server that can decide for the policy, so that a further one is a gain. At least one element. */
    private Stream<Object> servers(Policy policy) {
        return Stream.concat(
                Stream.of(""),
                config.upstreams().stream()
                        .filter(upstream -> policy.calledUpstreams().contains(upstream.name()))
                        .flatMap(upstream -> upstream.endpoints().stream()
                                .map(endpoint -> List.of(endpoint.address(), upstream.host()))));
    }

    private Stream<Grant> combine(LoginGrants.Entry entry, Alternative rule, boolean needsName) {
        List<Login> logins = entry.grant().logins();
        Stream<Grant> both = entry.grant().and(rule.grant()).stream();
        if (logins.isEmpty()) {
            Optional<Consumer> assumed = entry.assumed()
                    .flatMap(name -> config.consumers().stream()
                            .filter(one -> one.name().equals(name))
                            .findFirst());
            return rule.authenticated()
                    ? Stream.empty()
                    : both.flatMap(grant -> assumed.isPresent()
                            ? Caller.assumed(assumed.get()).left(List.of(grant)).stream()
                            : Stream.of(grant)
                                    .filter(one -> one.conditions().stream().noneMatch(Access::isOfCaller)));
        }
        return both.filter(grant -> grant.conditions().stream().allMatch(condition -> isPossible(condition, logins)))
                .flatMap(grant ->
                        needsName && !rule.names() ? grant.and(Condition.CUSTOMER.not()).stream() : Stream.of(grant));
    }

    /** Such a condition is unknown without a credential, and so is its negation. */
    private static boolean isOfCaller(Condition condition) {
        return List.of(Kind.CONSUMER, Kind.GROUP, Kind.PLAN, Kind.SCOPE, Kind.CLAIM)
                .contains(condition.kind());
    }

    private static boolean isPossible(Condition condition, List<Login> logins) {
        List<Login.CredentialType> types = logins.stream().map(Login::type).toList();
        return types.contains(Login.CredentialType.TOKEN)
                || condition.kind() != Kind.CLAIM
                        && (!condition.requires(Kind.SCOPE)
                                || types.contains(Login.CredentialType.API_KEY)
                                || types.contains(Login.CredentialType.SIGNATURE));
    }
}
