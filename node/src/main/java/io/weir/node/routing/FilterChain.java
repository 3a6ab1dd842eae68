package io.weir.node.routing;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HeaderEditMerger;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.StaticFiles;
import io.weir.node.auth.AuthFilters;
import io.weir.node.auth.AuthenticationState;
import io.weir.node.browser.CorsFilter;
import io.weir.node.browser.SecurityHeaderEdits;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.compression.CodingPolicy;
import io.weir.node.compression.CompressFilter;
import io.weir.node.compression.CompressFilter.FixedResponseFilter;
import io.weir.node.files.FilesFilter;
import io.weir.node.pages.ErrorPages;
import io.weir.node.pages.ErrorPagesFilter;
import io.weir.node.protection.HstsFilter;
import io.weir.node.protection.HttpsPolicy;
import io.weir.node.routing.decide.GuardedRoute.Guards;
import io.weir.node.routing.decide.RouteTable;
import io.weir.node.sessions.SessionService;
import io.weir.node.sessions.StickyFilter;
import io.weir.node.state.CoreModule;
import io.weir.node.state.DenyFilter;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.versions.AdaptedVersion;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the filters of routes from their policies, in the order of {@link Stage}, and merges their header edits. */
final class FilterChain implements CoreModule.CoreGateway {
    private static final int AT_ONCE = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    private final Map<String, Policy> policies = new LinkedHashMap<>();
    /** By the names of a route's policies: most routes of a large configuration have the same few combinations. */
    private final Map<List<String>, PolicySet> sets = new HashMap<>();

    private final Map<List<Filter>, Filter[]> chains = new HashMap<>();
    private final FilterFactories factories = new FilterFactories();
    private final GatewayConfig document;
    private final CompilerPorts ports;
    private final AuthFilters auth;
    private final ErrorPages pages;
    private final NodeServices services;
    private final Set<String> opensAll;

    FilterChain(GatewayConfig document, CompilerPorts ports, AuthenticationState authentication) {
        this.document = document;
        this.ports = ports;
        document.policies().forEach(policy -> policies.put(policy.name(), policy));
        opensAll = Set.copyOf(Guards.opens(policies.values()));
        auth = new AuthFilters(this, ports, authentication);
        pages = new ErrorPages(this);
        services = ports.services().with(AuthFilters.class, auth).with(ErrorPages.class, pages);
        addFiltersWithoutPolicy();
        PolicyModule.all().forEach(module -> module.addFilters(factories, this));
        document.policies().forEach(factories::require);
    }

    private void addFiltersWithoutPolicy() {
        BoundedWork adaptWorkers = AdaptedVersion.workers(ports.workers());
        factories.anyRoute(
                Stage.ENTITY_TAGS,
                route -> route.changeResponses() ? Optional.of(new EntityTagFilter(route.digest())) : Optional.empty());
        factories.ofRoute(Stage.ADAPT, route -> route.adapted().map(version -> version.filter(adaptWorkers)));
        factories.ofRoute(Stage.STICKY_SESSION, this::sticky);
    }

    /** Null if no listener has error pages. */
    @Nullable
    ErrorPagesFilter listenerPages() {
        return pages.ofListeners();
    }

    @Override
    public <T> T service(Class<T> type) {
        return services.get(type);
    }

    @Override
    public GatewayConfig configuration() {
        return document;
    }

    @Override
    public ConfigFiles files() {
        return ports.files();
    }

    @Override
    public BoundedWork workers(int maxWaiting) {
        return new BoundedWork(ports.workers(), AT_ONCE, maxWaiting);
    }

    @Override
    public ClusterState clusterState(Policy policy) {
        return service(PolicyStates.class).of(policy);
    }

    @Override
    public Caches caches() {
        return service(Caches.class);
    }

    @Override
    public HeaderName[] identityHeaders() {
        return auth.identityFields(List.of()).clone();
    }

    @Override
    public HeaderName[] identityHeaders(RouteRules route) {
        return auth.identityFields(route.policies().stream().map(Policy::name).toList())
                .clone();
    }

    /** In the order of {@link Stage}. */
    Filter[] filters(RouteDescription described, UpstreamPlan[] targets, Optional<AdaptedVersion> adapted) {
        RouteFilters route = new RouteFilters(
                this,
                described,
                described.policyNames(),
                described.backendPolicies().stream().map(Policy::name).toList(),
                targets,
                RouteRules.of(described),
                adapted);
        return chains.computeIfAbsent(factories.filters(route), same -> same.toArray(Filter[]::new));
    }

    /** The routes that these policies add beside theirs. */
    List<CoreModule.SideRoute> sideRoutes(Route.Match match, List<String> names) {
        return factories.sideRoutes.stream()
                .flatMap(factory -> factory.apply(match, names).stream())
                .toList();
    }

    RouteInspector inspector(List<RouteTable.RouteSpec> specs, List<RoutePlan> plans) {
        return new RouteInspector(specs, plans, factories.owners, auth.consumers());
    }

    Optional<Filter> sticky(RouteFilters route) {
        for (UpstreamPlan target : route.targets()) {
            if (StickyFilter.serves(target)) {
                return Optional.of(new StickyFilter(service(SessionService.class), route.targets(), route.key()));
            }
        }
        return Optional.empty();
    }

    /** Resolves policy names, skipping unknown ones. */
    List<Policy> policies(List<String> names) {
        return policies(names, Policy.class);
    }

    /** The policies among these that can reject requests. */
    Set<String> guards(List<String> names) {
        return set(names).guards;
    }

    /** The CORS policies among these, which open a route to other origins. */
    Set<String> opens(List<String> names) {
        return set(names).opens;
    }

    /** Like {@link #opens}, for all configured policies. */
    Set<String> opensAll() {
        return opensAll;
    }

    /** Rejects every request with the problem, readable by the origins that CORS allows. */
    Filter[] rejecting(List<String> names, Problem problem) {
        List<Filter> filters = new ArrayList<>();
        policies(names, BrowserPolicy.Cors.class).forEach(policy -> filters.add(new CorsFilter(policy)));
        policies(names, Policy.Errors.class).forEach(policy -> filters.add(pages.of(policy)));
        filters.add(new DenyFilter(problem));
        return filters.toArray(Filter[]::new);
    }

    /** Appends the final filters of a route with a fixed response. */
    Filter[] withFixedResponse(Filter[] filters, List<String> names, Action.Respond response) {
        List<Filter> all = new ArrayList<>(List.of(filters));
        policies(names, CodingPolicy.Compress.class).stream()
                .findFirst()
                .flatMap(policy -> FixedResponseFilter.of(policy, response))
                .ifPresent(all::add);
        return all.toArray(Filter[]::new);
    }

    /** Appends the filter of a route with files. */
    Filter[] withFiles(Filter[] filters, List<String> names, StaticFiles folder, Action fallback) {
        CompressFilter compress = policies(names, CodingPolicy.Compress.class).stream()
                .findFirst()
                .map(CompressFilter::new)
                .orElse(null);
        Filter last = new FilesFilter(files().path(folder.root()), folder, fallback, compress);
        return Stream.concat(Stream.of(filters), Stream.of(last)).toArray(Filter[]::new);
    }

    /** Edits of the request: those of the policies, then {@code own}. */
    FieldEdits request(List<String> names, FieldEdits own) {
        return own.isEmpty() ? set(names).request : requestEdits(names, own);
    }

    private FieldEdits requestEdits(List<String> names, FieldEdits own) {
        List<FieldEdits> all = new ArrayList<>();
        policies(names, RewritePolicy.class)
                .forEach(policy -> all.add(policy.request().secrets()));
        policies(names, Policy.Headers.class).forEach(policy -> all.add(policy.request()));
        all.add(own);
        return HeaderEditMerger.merge(all);
    }

    /** Edits of the response: those of the policies, then {@code own}. */
    FieldEdits response(List<String> names, FieldEdits own) {
        return own.isEmpty() ? set(names).response : responseEdits(names, own);
    }

    private FieldEdits responseEdits(List<String> names, FieldEdits own) {
        List<FieldEdits> all = new ArrayList<>();
        policies(names, HttpsPolicy.Hsts.class).forEach(policy -> all.add(HstsFilter.REMOVE_UPSTREAM_HSTS));
        policies(names, BrowserPolicy.Cors.class).forEach(policy -> all.add(CorsFilter.REMOVE_UPSTREAM_CORS));
        policies(names, BrowserPolicy.SecurityHeaders.class)
                .forEach(policy -> all.add(new SecurityHeaderEdits(policy).edits()));
        policies(names).forEach(policy -> all.add(new FieldEdits(Map.of(), Map.of(), policy.removedResponseHeaders())));
        policies(names, Policy.Headers.class).forEach(policy -> all.add(policy.response()));
        all.add(own);
        return HeaderEditMerger.merge(all);
    }

    /** Headers added to responses that lack them, unless {@code edits} affect them. */
    @SuppressWarnings("ReferenceEquality") // the edits of the set itself, without any of a route
    Map<String, String> missing(List<String> names, FieldEdits edits) {
        PolicySet set = set(names);
        return edits == set.response ? set.missing : missingFields(names, edits);
    }

    private Map<String, String> missingFields(List<String> names, FieldEdits edits) {
        Map<String, String> missing = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        policies(names, BrowserPolicy.SecurityHeaders.class)
                .forEach(policy -> missing.putAll(new SecurityHeaderEdits(policy).missing()));
        edits.set().keySet().forEach(missing::remove);
        edits.add().keySet().forEach(missing::remove);
        edits.remove().forEach(missing::remove);
        return missing;
    }

    /** A version's response edits, from its {@code headers} policies and its own, for versions adapted from it. */
    FieldEdits responseOfOther(List<String> names, FieldEdits own) {
        List<FieldEdits> all = new ArrayList<>();
        policies(names, Policy.Headers.class).forEach(policy -> all.add(policy.response()));
        all.add(own);
        return HeaderEditMerger.merge(all);
    }

    @SuppressWarnings("unchecked") // the lists are kept by the class of their items
    @Override
    public <T extends Policy> List<T> policies(List<String> names, Class<T> kind) {
        PolicySet set = sets.get(names);
        if (set == null) {
            set = new PolicySet();
            sets.put(List.copyOf(names), set);
        }
        return (List<T>) set.byKind.computeIfAbsent(kind, any -> names.stream()
                .distinct()
                .map(policies::get)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList());
    }

    private PolicySet set(List<String> names) {
        List<Policy> all = policies(names, Policy.class);
        PolicySet set = Objects.requireNonNull(sets.get(names));
        if (!set.complete) {
            set.guards = Set.copyOf(Guards.of(all, document.defaults().deniesWithoutRule()));
            set.opens = Set.copyOf(Guards.opens(all));
            set.request = requestEdits(names, FieldEdits.NONE);
            set.response = responseEdits(names, FieldEdits.NONE);
            set.missing = Collections.unmodifiableMap(missingFields(names, set.response));
            set.complete = true;
        }
        return set;
    }

    /** Precomputed results for a combination of policies, shared by routes without their own edits. */
    private static final class PolicySet {
        private final Map<Class<?>, List<?>> byKind = new HashMap<>();
        private boolean complete;
        private Set<String> guards = Set.of();
        private Set<String> opens = Set.of();
        private FieldEdits request = FieldEdits.NONE;
        private FieldEdits response = FieldEdits.NONE;
        private Map<String, String> missing = Map.of();
    }
}
