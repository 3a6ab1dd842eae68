package io.weir.config.model;

import io.weir.config.model.Route.Action;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A route, or a version of an API, with all that applies to its requests. The compiler, the checks, scopes, {@code explain} and {@code
 * weir access} all start from it, so that they cannot differ about a route.
 *
 * @param name of the route, or {@code api/version}
 * @param match of a version: the hosts and the path of its requests
 * @param policies with those of its plans and of its API. Names that are not declared are left out
 * @param route empty for a version
 */
public record RouteDescription(
        String name, Route.Match match, List<Policy> policies, Optional<Route> route, Optional<Version> version) {

    /**
     * @param chain from this version to the one that the backend has
     * @param backendPolicies those of the backend's version, if that is another. They apply from the adaptation on
     */
    public record Version(Api api, List<Api.Version> chain, List<Policy> backendPolicies) {
        public Api.Version own() {
            return chain.getFirst();
        }

        public Api.Version backend() {
            return chain.getLast();
        }

        public boolean isAdapted() {
            return chain.size() > 1;
        }
    }

    /** Describes the routes of one configuration. Those with the same policies share one list of them. Not thread-safe. */
    public static final class Describer {
        private final Map<String, Policy> byName = new HashMap<>();
        private final Map<List<String>, List<Policy>> resolved = new HashMap<>();

        public Describer(List<Policy> policies) {
            policies.forEach(policy -> byName.put(policy.name(), policy));
        }

        public List<Policy> policies(List<String> names) {
            List<Policy> known = resolved.get(names);
            if (known == null) {
                known = names.stream()
                        .distinct()
                        .map(byName::get)
                        .filter(Objects::nonNull)
                        .toList();
                resolved.put(names, known);
            }
            return known;
        }

        public RouteDescription of(Route route) {
            return new RouteDescription(
                    route.name(), route.match(), policies(route.policies()), Optional.of(route), Optional.empty());
        }

        public RouteDescription of(Api api, Api.Version version) {
            // A version whose adaptations lead nowhere has no targets, and is reported by the reader.
            List<Api.Version> chain = version.to().targets().isEmpty() ? List.of(version) : api.chain(version);
            List<Policy> behind =
                    chain.size() == 1 ? List.of() : policies(chain.getLast().policies());
            return new RouteDescription(
                    api.name() + "/" + version.name(),
                    api.matchOf(version),
                    policies(Stream.concat(api.policies().stream(), version.policies().stream())
                            .toList()),
                    Optional.empty(),
                    Optional.of(new Version(api, chain, behind)));
        }
    }

    /** All routes, then all versions. */
    public static List<RouteDescription> of(GatewayConfig config) {
        Describer describer = new Describer(config.policies());
        List<RouteDescription> all = new ArrayList<>(config.routes().size());
        config.routes().forEach(route -> all.add(describer.of(route)));
        config.apis().forEach(api -> api.versions().forEach(version -> all.add(describer.of(api, version))));
        return all;
    }

    /** For messages. */
    public String label() {
        return (route.isPresent() ? "route" : "API") + " \"" + name + "\"";
    }

    public List<String> policyNames() {
        return policies.isEmpty()
                ? List.of()
                : policies.stream().map(Policy::name).toList();
    }

    public List<Policy> backendPolicies() {
        return version.map(Version::backendPolicies).orElse(List.of());
    }

    /** Its own, then those of the backend's version. */
    public List<Policy> allPolicies() {
        return backendPolicies().isEmpty()
                ? policies
                : Stream.concat(policies.stream(), backendPolicies().stream()).toList();
    }

    public <P> Stream<P> policies(Class<P> type) {
        return policies.stream().filter(type::isInstance).map(type::cast);
    }

    public boolean has(Class<?> type) {
        return policies.stream().anyMatch(type::isInstance);
    }

    /**
     * Whether a consumer that has signed up itself needs an access rule that names it. It does not where a plan or {@code consumer-groups}
     * names the callers, nor where the gateway serves its customers itself, as in a portal.
     */
    public boolean needsRuleForCustomers() {
        return needsRuleForCustomers(policies);
    }

    public static boolean needsRuleForCustomers(List<Policy> policies) {
        return policies.stream()
                        .anyMatch(policy -> policy instanceof Policy.Authenticate authenticate
                                && authenticate.consumerGroups().isEmpty())
                && policies.stream().noneMatch(Plan::admitsCustomers);
    }

    /** From the client's version to the backend's. */
    public List<Api.Adaptation> adaptations() {
        return version.stream()
                .flatMap(own -> own.chain.stream())
                .flatMap(step -> step.adapt().stream())
                .toList();
    }

    /** One description for each branch of a split, or else this one. */
    public List<RouteDescription> branches() {
        return route.filter(own -> own.action() instanceof Action.Split)
                .map(own -> own.branches().stream()
                        .map(branch -> new RouteDescription(name, match, policies, Optional.of(branch), version))
                        .toList())
                .orElse(List.of(this));
    }

    public Action action() {
        return route.isPresent()
                ? route.get().action()
                : version.orElseThrow().own().to();
    }

    public boolean forwards() {
        return branches().stream().anyMatch(branch -> branch.action() instanceof Action.Forward);
    }

    /** Of one branch: its own edits of the request's headers, then those of the backend's version. Without those of policies. */
    public List<FieldEdits> requestEdits() {
        return version.map(own -> own.isAdapted()
                        ? List.of(own.own().request(), own.backend().request())
                        : List.of(own.own().request()))
                .orElseGet(() -> List.of(route.orElseThrow().request()));
    }

    /** Of one branch: its own edits of the response's headers. */
    public FieldEdits responseEdits() {
        return route.map(Route::response)
                .orElseGet(() -> version.orElseThrow().own().response());
    }

    /** The upstreams that its policies choose in place of those of {@code to}. */
    public List<String> chosenUpstreams() {
        Set<String> chosen = new LinkedHashSet<>();
        allPolicies().forEach(policy -> chosen.addAll(policy.upstreams()));
        return List.copyOf(chosen);
    }

    /** All upstreams that can get its requests: targets, mirrors, and those that policies choose. */
    public Set<String> upstreams() {
        Set<String> all = new LinkedHashSet<>();
        for (RouteDescription branch : branches()) {
            if (branch.action() instanceof Action.Forward forward) {
                all.addAll(forward.upstreams());
                all.addAll(chosenUpstreams());
            }
        }
        return all;
    }

    /** Whether its backends get credentials of the gateway. */
    public boolean sendsCredentials(List<Upstream> all) {
        Set<String> own = upstreams();
        return setsCredential()
                || all.stream()
                        .anyMatch(upstream -> upstream.credentials().isPresent() && own.contains(upstream.name()));
    }

    /** Whether the policy puts a credential of the gateway into a header or parameter. */
    public static boolean isSettingCredential(Policy policy) {
        return policy instanceof Policy.Headers headers
                ? headers.request().setsCredential()
                : policy instanceof RewritePolicy rewrite && rewrite.setsCredential();
    }

    /** Whether it or one of its policies puts a credential of the gateway into a header or parameter. */
    public boolean setsCredential() {
        return allPolicies().stream().anyMatch(RouteDescription::isSettingCredential)
                || branches().stream()
                        .flatMap(branch -> branch.requestEdits().stream())
                        .anyMatch(FieldEdits::setsCredential);
    }

    /** The plans that open it. */
    public List<String> plans() {
        return policies.stream()
                .flatMap(policy -> Plan.admittedBy(policy.name()).stream())
                .toList();
    }

    /** The limits of the backend's version do not count. */
    public BilledUnits units() {
        return BilledUnits.of(policies(Policy.RateLimit.class)
                .filter(Policy.RateLimit::setsUnits)
                .toList());
    }
}
