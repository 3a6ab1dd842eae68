package io.weir.node.configuration;

import io.weir.config.access.Bypasses;
import io.weir.config.access.SharedCounts;
import io.weir.config.access.Takeovers;
import io.weir.config.model.AccessRule;
import io.weir.config.model.Api;
import io.weir.config.model.Consumer;
import io.weir.config.model.Endpoint;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HostPort;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.Route;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.Scope;
import io.weir.config.model.Upstream;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.PartText;
import io.weir.config.parse.Parts;
import io.weir.config.parse.SyntaxNode;
import io.weir.config.parse.SyntaxNodes;
import io.weir.node.admin.AdminRequest.AdminCaller;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks what a token of a part has added or changed against the part's entry in {@code defaults.parts}. The entry lists what is allowed,
 * and all else is denied. What the change does not touch stays.
 */
final class PartScope {
    /**
     * The fields that have no effect outside of a team's own routes and consumers. A new field or kind is denied until it is added here;
     * {@code TeamFieldsTest} does the same for the fields below these.
     */
    static final Map<String, Set<String>> ALLOWED = Map.of(
            "routes",
            words(
                    "name tags match priority rank policies to redirect respond files timeouts retry importance split-by mirror hedge host"
                            + " redirects path-rewrite request-headers response-headers rewrite"),
            "apis",
            words("name hosts path policies versioning versions"),
            "upstreams",
            words(
                    "name endpoints health credentials protocol slow-start balance sticky timeouts max-connection-age retry limits"
                            + " tls proxy-protocol paths host"),
            "policies",
            words(
                    "name add-headers address authenticate authorize budget cache compress concurrency cors csrf decompress errors"
                            + " ext-authz fault graphql grpc-web headers hsts https-redirect idempotency maintenance mcp models nginx-headers"
                            + " rate-limit request-id request-limits rewrite security-headers transcode transform upgrade validate websocket"),
            "consumers",
            words("name groups plan api-keys basic signature-keys disabled"),
            "alerts",
            words("name when description min-requests to"));

    /** The rules of other teams can test the scopes of a key. */
    private static final List<String> KEY_LISTS = List.of("api-keys", "signature-keys");

    private final AdminCaller caller;
    private final Scope scope;
    private final PartText before;
    private final PartText after;

    private PartScope(AdminCaller caller, Scope scope, PartText before, PartText after) {
        this.caller = caller;
        this.scope = scope;
        this.before = before;
        this.after = after;
    }

    private static Set<String> words(String text) {
        return Set.of(text.split(" "));
    }

    static void check(AdminCaller caller, Configuration live, Configuration next, PartIndex index) {
        PartText before = index.of(live.parts(), caller.part());
        PartText after = index.of(next.parts(), caller.part());
        GatewayConfig document = next.document();
        Scope scope = document.defaults().parts().get(caller.part());
        References added =
                References.of(after, document, _ -> true).without(References.of(before, live.document(), _ -> true));
        checkGuards(caller, live.document(), document, routesOf(before), routesOf(after));
        checkCredentials(caller, scope == null ? List.of() : scope.policies(), added.policies, document);
        if (scope == null) {
            // Even without a scope, the credentials of another team's upstream are not this one's to use.
            for (Upstream upstream : document.upstreams()) {
                if (upstream.credentials().isPresent() && added.upstreams.contains(upstream.name())) {
                    throw PartAccess.denied(
                            caller,
                            "begin to use the upstream " + upstream.name() + ", which has credentials"
                                    + " (expected it in upstreams of the part's scope)");
                }
            }
            checkTakeovers(caller, live.document(), document, routesOf(after));
            return;
        }
        PartScope check = new PartScope(caller, scope, before, after);
        check.checkFields();
        check.checkObjects(document);
        check.checkCounts(added.policies, live.document(), document);
        check.checkPrices(live.document(), document);
        check.checkEndpoints(live.document(), document);
        Set<String> touched = Stream.of("routes", "apis", "policies")
                .flatMap(section -> check.changed(section).stream().map(item -> section + "/" + item.name()))
                .collect(Collectors.toSet());
        check.checkReferences(
                References.of(after, document, touched::contains),
                names(index.of(next.parts(), Parts.MAIN), "policies"));
    }

    /** Only those who own a guard can open a way around it. */
    private static void checkGuards(
            AdminCaller caller,
            GatewayConfig live,
            GatewayConfig document,
            Predicate<RouteDescription> wasOwn,
            Predicate<RouteDescription> isOwn) {
        Set<String> ways = Bypasses.ofTeam(document, isOwn);
        if (!ways.isEmpty()) {
            ways.removeAll(Bypasses.ofTeam(live, wasOwn));
        }
        if (!ways.isEmpty()) {
            throw PartAccess.denied(
                    caller,
                    "add a way around the guard of another part (expected that part's policies on "
                            + ways.iterator().next() + ")");
        }
    }

    /** The team's own backend would get the text that its token does not see. */
    private static void checkCredentials(
            AdminCaller caller, List<String> allowed, Set<String> added, GatewayConfig document) {
        for (Policy policy : document.policies()) {
            if (RouteDescription.isSettingCredential(policy)
                    && added.contains(policy.name())
                    && !Scope.lists(allowed, policy.name())) {
                throw PartAccess.denied(
                        caller,
                        "begin to use the policy " + policy.name()
                                + ", which sets a credential (expected it in policies of the part's scope)");
            }
        }
    }

    /** Without a scope, a part gets only the requests that no other part serves, or has in its scope. */
    private static void checkTakeovers(
            AdminCaller caller, GatewayConfig live, GatewayConfig document, Predicate<RouteDescription> isOwn) {
        Set<Route.Match> known = RouteDescription.of(live).stream()
                .filter(isOwn)
                .map(RouteDescription::match)
                .collect(Collectors.toSet());
        Map<Boolean, List<RouteDescription>> byOwner =
                RouteDescription.of(document).stream().collect(Collectors.partitioningBy(isOwn));
        List<RouteDescription> added = byOwner.getOrDefault(true, List.of()).stream()
                .filter(route -> !known.contains(route.match()))
                .toList();
        Takeovers takeovers = new Takeovers(added.isEmpty() ? List.of() : byOwner.getOrDefault(false, List.of()));
        for (RouteDescription route : added) {
            List<String> hosts = route.match().hosts();
            Optional<String> loser = takeovers
                    .by(route)
                    .map(other -> other.label() + " of another part")
                    .or(() -> document.defaults().parts().entrySet().stream()
                            .filter(part -> part.getValue()
                                    .reserves(hosts, route.match().path()))
                            .map(part -> "the scope of the part " + part.getKey())
                            .findFirst());
            if (loser.isPresent()) {
                throw PartAccess.denied(
                        caller,
                        "let the " + route.label() + " take requests from " + loser.get()
                                + " (expected its hosts or paths in the part's scope, in defaults.parts)");
            }
        }
    }

    /** The objects of other parts that a part uses. */
    private record References(Set<String> upstreams, Set<String> policies) {
        /** @param wanted selects among its objects, as {@code routes/NAME}. A route counts also if one of its policies does */
        static References of(PartText part, GatewayConfig document, Predicate<String> wanted) {
            Predicate<RouteDescription> isOwn = routesOf(part);
            Set<String> own = names(part, "policies");
            References found = new References(new TreeSet<>(), new TreeSet<>());
            for (RouteDescription route : RouteDescription.of(document)) {
                String name =
                        route.version().map(version -> version.api().name()).orElse(route.name());
                if (isOwn.test(route)
                        && (wanted.test((route.version().isPresent() ? "apis/" : "routes/") + name)
                                || route.allPolicies().stream()
                                        .anyMatch(policy -> wanted.test("policies/" + policy.name())))) {
                    found.upstreams.addAll(route.upstreams());
                    route.allPolicies().forEach(policy -> found.policies.add(policy.name()));
                }
            }
            for (Policy policy : document.policies()) {
                if (own.contains(policy.name()) && wanted.test("policies/" + policy.name())) {
                    found.upstreams.addAll(policy.upstreams());
                    found.upstreams.addAll(policy.calledUpstreams());
                }
            }
            found.upstreams.removeAll(names(part, "upstreams"));
            found.policies.removeIf(name -> own.contains(name) || Policy.isImplied(name));
            return found;
        }

        References without(References known) {
            upstreams.removeAll(known.upstreams);
            policies.removeAll(known.policies);
            return this;
        }
    }

    private static Set<String> names(PartText part, String section) {
        return part.items(section).stream().map(PartText.Item::name).collect(Collectors.toSet());
    }

    /** @param shared the policies of {@code main}, which a scope without {@code policies} allows */
    private void checkReferences(References added, Set<String> shared) {
        added.upstreams.forEach(name -> require(scope.upstreams(), name, "use the upstream " + name, "upstreams"));
        added.policies.stream()
                .filter(name -> !scope.policies().isEmpty() || !shared.contains(name))
                .forEach(name -> require(scope.policies(), name, "use the policy " + name, "policies"));
    }

    /** A team's routes could use up a limit that other routes share, or get their clients banned. */
    private void checkCounts(Set<String> added, GatewayConfig live, GatewayConfig document) {
        SharedCounts.moved(live, document).stream()
                .filter(move -> !routesOf(after).test(move.route()))
                .map(move -> move.policy().name())
                .forEach(name -> require(
                        scope.policies(),
                        name,
                        "make the counts of the policy " + name + " start anew for the routes of others",
                        "policies"));
        for (Policy policy : document.policies()) {
            if (added.contains(policy.name()) && policy.countsForOthers() && isUsedByOthers(policy, document)) {
                require(
                        scope.policies(),
                        policy.name(),
                        "begin to use the policy " + policy.name()
                                + ", whose counts the routes or listeners of others share",
                        "policies");
            }
        }
    }

    /** The prices on a route apply to all its budgets that have none, also to that of a plan or of another part. */
    private void checkPrices(GatewayConfig live, GatewayConfig document) {
        Set<String> own = names(after, "policies");
        if (Stream.of(live, document)
                .flatMap(config -> config.policies().stream())
                .allMatch(policy -> policy.pricing().isEmpty())) {
            return;
        }
        Map<String, RouteDescription> earlier =
                RouteDescription.of(live).stream().collect(Collectors.toMap(RouteDescription::name, route -> route));
        Predicate<RouteDescription> isOwn = routesOf(after);
        for (RouteDescription route : RouteDescription.of(document)) {
            if (!isOwn.test(route)) {
                continue;
            }
            Optional<RouteDescription> former = Optional.ofNullable(earlier.get(route.name()));
            boolean repriced =
                    !former.map(old -> prices(old, _ -> true)).orElse(List.of()).equals(prices(route, _ -> true));
            String action = "set the prices of " + route.label() + " for the budget ";
            route.plans().stream()
                    .filter(plan -> repriced
                            && document.plan(plan).flatMap(Plan::budget).isPresent())
                    .forEach(plan -> require(scope.plans(), plan, action + "of the plan " + plan, "plans"));
            if (!prices(route, own::contains).isEmpty()) {
                route.allPolicies().stream()
                        .filter(policy -> policy.pricing().isEmpty()
                                && policy.counts().stream()
                                        .anyMatch(counts -> counts.kind().equals("budget")))
                        .map(Policy::name)
                        .filter(name -> !own.contains(name) && !Policy.isImplied(name))
                        .filter(name -> repriced
                                || former.stream()
                                        .noneMatch(old -> old.allPolicies().stream()
                                                .anyMatch(
                                                        policy -> policy.name().equals(name))))
                        .forEach(name -> require(scope.policies(), name, action + name, "policies"));
            }
        }
    }

    private static List<Object> prices(RouteDescription route, Predicate<String> ofPolicy) {
        return route.allPolicies().stream()
                .filter(policy -> ofPolicy.test(policy.name()))
                .<Object>flatMap(policy -> policy.pricing().stream())
                .toList();
    }

    private boolean isUsedByOthers(Policy policy, GatewayConfig document) {
        Predicate<RouteDescription> own = routesOf(after);
        return document.listeners().stream()
                        .anyMatch(listener -> listener.policies().contains(policy.name()))
                || RouteDescription.of(document).stream()
                        .anyMatch(
                                route -> !own.test(route) && route.allPolicies().contains(policy));
    }

    private static Predicate<RouteDescription> routesOf(PartText part) {
        Set<String> routes = names(part, "routes");
        Set<String> apis = names(part, "apis");
        return route -> route.version()
                .map(version -> apis.contains(version.api().name()))
                .orElseGet(() -> routes.contains(route.name()));
    }

    /** Another name for a server gets through, so this is no substitute for a firewall. */
    private void checkEndpoints(GatewayConfig live, GatewayConfig document) {
        Set<String> own = names(after, "upstreams");
        Set<HostPort> added = changed("upstreams", document.upstreams(), Upstream::name)
                .flatMap(PartScope::addresses)
                .collect(Collectors.toCollection(HashSet::new));
        live.upstreams().stream()
                .filter(upstream -> own.contains(upstream.name()))
                .flatMap(PartScope::addresses)
                .forEach(added::remove);
        document.upstreams().stream()
                .filter(other -> !own.contains(other.name()) && addresses(other).anyMatch(added::contains))
                .forEach(other -> require(
                        scope.upstreams(),
                        other.name(),
                        "use an endpoint of the upstream " + other.name(),
                        "upstreams"));
    }

    private static Stream<HostPort> addresses(Upstream upstream) {
        return upstream.endpoints().stream().map(Endpoint::address);
    }

    private void require(List<String> allowed, String name, String action, String field) {
        if (!Scope.lists(allowed, name)) {
            throw PartAccess.denied(caller, action + " (expected " + name + " in " + field + " of the part's scope)");
        }
    }

    private void checkFields() {
        for (String section : PartText.SECTIONS) {
            for (PartText.Item item : changed(section)) {
                SyntaxNode old = before.find(section, item.name())
                        .map(PartText.Item::value)
                        .orElse(SyntaxNodes.mapping(Map.of()));
                SyntaxNode next = item.value();
                SyntaxNodes.fields(next).forEach((field, value) -> {
                    if (!ConfigText.json(value).equals(ConfigText.json(SyntaxNodes.field(old, field)))) {
                        checkField(section, item.name(), field, SyntaxNodes.field(old, field), value);
                    }
                });
            }
        }
    }

    private void checkField(String section, String name, String field, SyntaxNode old, SyntaxNode next) {
        String action = "set " + field + " of " + name + " in " + section;
        if (!ALLOWED.getOrDefault(section, Set.of()).contains(field)) {
            require(scope.fields(), section + "." + field, action, "fields");
        } else if (section.equals("consumers") && field.equals("plan")) {
            require(scope.plans(), SyntaxNodes.text(next), action, "plans");
        } else if (section.equals("consumers")
                && KEY_LISTS.contains(field)
                && !scopes(old).containsAll(scopes(next))) {
            require(
                    scope.fields(),
                    section + "." + field + ".scopes",
                    "add scopes to " + field + " of " + name,
                    "fields");
        }
    }

    private static Set<String> scopes(SyntaxNode keys) {
        return SyntaxNodes.items(keys).stream()
                .map(key -> SyntaxNodes.field(key, "scopes"))
                .flatMap(scopes -> Stream.concat(Stream.of(scopes), SyntaxNodes.items(scopes).stream()))
                .map(SyntaxNodes::text)
                .filter(text -> !text.isEmpty())
                .collect(Collectors.toSet());
    }

    private void checkObjects(GatewayConfig document) {
        changed("routes", document.routes(), Route::name)
                .forEach(route -> checkPlace(
                        "route " + route.name(),
                        route.match().hosts(),
                        route.match().path()));
        changed("apis", document.apis(), Api::name)
                .forEach(api -> checkPlace("API " + api.name(), api.hosts(), api.path()));
        changed("consumers", document.consumers(), Consumer::name).forEach(consumer -> {
            checkGroups("consumer " + consumer.name(), "groups", consumer.groups());
            if (before.find("consumers", consumer.name()).isEmpty()) {
                checkName(consumer.name(), document);
            }
        });
        changed("policies", document.policies(), Policy::name).forEach(policy -> {
            if (policy instanceof Policy.Authenticate authenticate) {
                checkGroups("policy " + policy.name(), "consumer-groups", authenticate.consumerGroups());
                if (authenticate.stripsElsewhere()) {
                    throw PartAccess.denied(
                            caller,
                            "let the policy " + policy.name()
                                    + " remove headers on the routes of others (expected other-routes: keep)");
                }
            }
        });
    }

    /** Names are shared with the subjects of tokens, with former consumers, and with the rules of other teams. */
    private void checkName(String name, GatewayConfig document) {
        List<String> allowed = scope.consumersOf(caller.part());
        if (allowed.stream()
                .noneMatch(one -> one.endsWith(Scope.ANY)
                        ? name.startsWith(one.substring(0, one.length() - 1))
                        : name.equals(one))) {
            throw PartAccess.denied(
                    caller, "add the consumer " + name + " (expected a name among " + String.join(", ", allowed) + ")");
        }
        Set<String> own = names(after, "policies");
        for (Policy policy : document.policies()) {
            if (policy instanceof Policy.Authorize authorize
                    && !own.contains(policy.name())
                    && authorize
                            .rule()
                            .has(rule -> rule.equals(new AccessRule.ConsumerNamed(name))
                                    || rule instanceof AccessRule.Cel cel
                                            && (cel.text().contains('"' + name + '"')
                                                    || cel.text().contains("'" + name + "'")))) {
                throw PartAccess.denied(
                        caller,
                        "add the consumer " + name + ", which the policy " + policy.name() + " of another part names");
            }
        }
    }

    private List<PartText.Item> changed(String section) {
        Set<PartText.Item> known = new HashSet<>(before.items(section));
        return after.items(section).stream()
                .filter(item -> !known.contains(item))
                .toList();
    }

    private <T> Stream<T> changed(String section, List<T> all, Function<T, String> name) {
        Set<String> names = changed(section).stream().map(PartText.Item::name).collect(Collectors.toSet());
        return all.stream().filter(object -> names.contains(name.apply(object)));
    }

    private void checkPlace(String object, List<String> hosts, String path) {
        if (scope.hosts().isEmpty() && scope.paths().isEmpty()) {
            throw PartAccess.denied(
                    caller, "add or change the " + object + " (expected hosts or paths in the part's scope)");
        }
        for (String host : hosts.isEmpty() ? List.of("") : hosts) {
            if (!scope.hasHost(host)) {
                throw PartAccess.denied(
                        caller,
                        "give the " + object + (host.isEmpty() ? " all hosts" : " the host " + host)
                                + " (expected hosts among " + String.join(", ", scope.hosts()) + ")");
            }
        }
        if (!scope.hasPath(path)) {
            throw PartAccess.denied(
                    caller,
                    "give the " + object + " the path " + path + " (expected one below "
                            + String.join(" or ", scope.paths()) + ")");
        }
    }

    private void checkGroups(String object, String field, List<String> groups) {
        List<String> allowed = scope.consumerGroups();
        if (!allowed.contains(Scope.ANY) && (groups.isEmpty() || !allowed.containsAll(groups))) {
            throw PartAccess.denied(
                    caller,
                    "have the " + object + (groups.isEmpty() ? " without " + field : " with these " + field)
                            + " (expected "
                            + (allowed.isEmpty()
                                    ? "consumer-groups in the part's scope"
                                    : field + " among " + String.join(", ", allowed))
                            + ")");
        }
    }
}
