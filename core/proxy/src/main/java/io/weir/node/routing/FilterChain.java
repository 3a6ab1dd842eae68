package io.weir.node.routing;

import io.weir.config.access.SharedCounts;
import io.weir.config.model.Api.Adaptation;
import io.weir.config.model.ClosedRoute;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Geo;
import io.weir.config.model.HeaderEditMerger;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.StaticFiles;
import io.weir.config.model.Upstream;
import io.weir.config.model.Webhook;
import io.weir.config.parse.PolicyKind;
import io.weir.node.networks.ListOpener;
import io.weir.node.routing.decide.GuardedRoute.Guards;
import io.weir.node.routing.decide.RouteTable;
import io.weir.node.state.Callers;
import io.weir.node.state.Compilation;
import io.weir.node.state.CoreModule;
import io.weir.node.state.DataSources;
import io.weir.node.state.DenyFilter;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.NodeServices;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.RoutePlan.HeaderEdits;
import io.weir.node.state.Routing;
import io.weir.node.state.Secrets;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.support.Parallelism;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import io.weir.protocol.http.ClientLocation;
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
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the filters of routes from their policies, in the order of {@link Stage}, and merges their header edits. */
final class FilterChain implements CoreModule.CoreGateway {
    private static final int AT_ONCE = Math.max(1, Parallelism.ofProcess().cores() / 2);
    private final Map<String, Policy> policies = new LinkedHashMap<>();
    /** By the names of a route's policies: most routes of a large configuration have the same few combinations. */
    private final Map<List<String>, PolicySet> sets = new HashMap<>();

    private final Map<List<Filter>, Filter[]> chains = new HashMap<>();
    /** By the name of the policy. */
    private final Map<String, ClosedRoute> unsafe = new HashMap<>();

    private final FilterFactories factories = new FilterFactories();
    private final GatewayConfig document;
    private final CompilerPorts ports;
    private final Map<Class<?>, Object> lasting;
    private final Compilation compilation;
    private final CompiledCache.Use compiled;
    private final Set<String> opensAll;
    private final SharedCounts sharedCounts;
    private final boolean marksTags;
    /** Empty if no route can change entity tags. */
    private final Optional<Filter> unmarking;

    private NodeServices services;

    /** @param lasting the state of modules that outlives revisions */
    FilterChain(
            GatewayConfig document,
            CompilerPorts ports,
            Map<Class<?>, Object> lasting,
            CompiledCache cache,
            Compilation compilation,
            List<PolicyModule> modules) {
        this.compilation = compilation;
        compiled = cache.new Use(compilation);
        this.document = document;
        this.ports = ports;
        this.lasting = lasting;
        sharedCounts = new SharedCounts(document);
        document.policies().forEach(policy -> policies.put(policy.name(), policy));
        opensAll = Set.copyOf(Guards.opens(policies.values()));
        services = ports.services()
                .with(Callers.class, Callers.NONE)
                .with(ListOpener.class, new ListOpener(this))
                .with(
                        DataSources.OfRevision.class,
                        ports.services().get(DataSources.class).of(document));
        marksTags = marksTags(document);
        boolean weakensTags = document.policies().stream()
                .anyMatch(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.VARIES_RESPONSES));
        unmarking = marksTags || weakensTags
                ? Optional.of(new EntityTagFilter.UnmarkingFilter(marksTags))
                : Optional.empty();
        factories.optional(Stage.ENTITY_TAGS, this::entityTags);
        modules.forEach(module -> module.addFilters(factories, this));
        document.policies().forEach(policy -> factories.require(policy.getClass()));
        if (!document.webhooks().isEmpty()) {
            factories.require(Webhook.class);
        }
        if (Plan.areBilled(document.plans())) {
            factories.require(Plan.Price.class);
        }
    }

    private Optional<Filter> entityTags(CoreModule.CoreRoute route) {
        boolean changesBodies = route.allPolicies().stream()
                .anyMatch(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.CHANGES_BODIES));
        return (changesBodies || route.version().isPresent()) && route.rules().changeResponses()
                ? Optional.of(new EntityTagFilter(route.rules(), clock()))
                : unmarking;
    }

    private static boolean marksTags(GatewayConfig config) {
        return config.policies().stream()
                        .anyMatch(policy -> PolicyKind.of(policy).has(PolicyKind.Rule.CHANGES_BODIES)
                                && !policy.changesOnlyRequests())
                || config.apis().stream()
                        .flatMap(api -> api.versions().stream())
                        .anyMatch(version -> version.adapt().isPresent());
    }

    SharedCounts sharedCounts() {
        return sharedCounts;
    }

    /** Empty if the configuration has no databases. */
    Optional<ClientLocation.Locator> locator() {
        if (document.defaults().geo().databases().isEmpty()) {
            return Optional.empty();
        }
        factories.require(Geo.class);
        return Optional.of(service(ClientLocation.Locator.class));
    }

    /** Null if no listener has error pages. */
    Routing.@Nullable ErrorPages listenerPages() {
        return factories.listenerPages;
    }

    @Nullable
    ListenerGuard listenerGuard() {
        return factories.listenerGuard;
    }

    UpstreamPlan plan(int id, Upstream upstream, EndpointTable endpoints) {
        upstream.sticky()
                .filter(Upstream.Sticky.Learned.class::isInstance)
                .ifPresent(_ -> factories.require(Upstream.Sticky.Learned.class));
        return new UpstreamPlan(
                id,
                upstream.name(),
                upstream,
                endpoints,
                factories.admission.apply(upstream),
                upstream.credentials().isPresent() ? factories.credentials.apply(upstream) : null);
    }

    @Override
    public NodeServices services() {
        return services;
    }

    @Override
    public <T> void provide(Class<T> type, T service) {
        services = services.with(type, service);
    }

    @Override
    public <T> T lasting(Class<T> type, Supplier<T> create) {
        return type.cast(lasting.computeIfAbsent(type, _ -> create.get()));
    }

    @Override
    public <T> T compiled(String name, Class<T> type, List<?> content, Supplier<T> compile) {
        return compiled.get(name, type, content, compile);
    }

    @Override
    public void checkCancelled() {
        compilation.checkCancelled();
    }

    @Override
    public void closeRoutes(Policy policy, String reason, String remedy) {
        unsafe.putIfAbsent(policy.name(), new ClosedRoute("policy " + policy.name() + ": " + reason, remedy));
    }

    /** By name. Call after all filters are made. */
    Map<String, ClosedRoute> closedRoutes() {
        if (unsafe.isEmpty()) {
            return document.closed();
        }
        Map<String, ClosedRoute> closed = new HashMap<>(document.closed());
        for (RouteDescription route : RouteDescription.of(document)) {
            route.allPolicies().stream()
                    .flatMap(policy -> Stream.ofNullable(unsafe.get(policy.name())))
                    .forEach(why -> closed.putIfAbsent(route.name(), why));
        }
        return Map.copyOf(closed);
    }

    CompiledCache.Use compiled() {
        return compiled;
    }

    @Override
    public Secrets secrets() {
        return ports.secrets();
    }

    @Override
    public Executor workerPool() {
        return ports.workers();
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
        return identityHeaders(List.of());
    }

    @Override
    public HeaderName[] identityHeaders(RouteRules route) {
        return identityHeaders(route.policies().stream().map(Policy::name).toList());
    }

    private HeaderName[] identityHeaders(List<String> names) {
        return service(Callers.class).identityHeaders().apply(names).clone();
    }

    /** In the order of {@link Stage}. */
    Filter[] filters(RouteFilters route) {
        if (route.version().filter(RouteDescription.Version::isAdapted).isPresent()) {
            factories.require(Adaptation.class);
        }
        return chains.computeIfAbsent(factories.filters(route), same -> same.toArray(Filter[]::new));
    }

    boolean mayHaveSideRoutes() {
        return !factories.sideRoutes.isEmpty();
    }

    /** The routes that these policies add beside theirs. */
    List<CoreModule.SideRoute> sideRoutes(Route.Match match, List<String> names) {
        return factories.sideRoutes.stream()
                .flatMap(factory -> factory.apply(match, names).stream())
                .toList();
    }

    RouteInspector inspector(List<RouteTable.RouteSpec> specs, List<RoutePlan> plans) {
        return new RouteInspector(
                specs, plans, factories.owners, service(Callers.class).configured());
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
        return Stream.concat(contributed(factories.beforeRejections, names), Stream.of(new DenyFilter(problem)))
                .toArray(Filter[]::new);
    }

    /** Appends the filters that respond in place of the action, such as that of static files. */
    Filter[] withTargets(Filter[] filters, Route route, Action action) {
        if (route.files().isPresent()) {
            factories.require(StaticFiles.class);
        }
        Filter[] all = filters;
        for (BiFunction<Route, Action, Optional<Filter>> target : factories.targets) {
            Optional<Filter> last = target.apply(route, action);
            if (last.isPresent()) {
                all = Stream.concat(Stream.of(all), last.stream()).toArray(Filter[]::new);
            }
        }
        return all;
    }

    private <T> Stream<T> contributed(List<FilterFactories.ByPolicy<?, T>> hooks, List<String> names) {
        return hooks.stream().flatMap(hook -> hook.of(this, names));
    }

    /** Those of the policies, then those of the route. */
    HeaderEdits edits(List<String> names, FieldEdits ownRequest, FieldEdits ownResponse) {
        if (ownRequest.isEmpty() && ownResponse.isEmpty()) {
            return set(names).edits;
        }
        FieldEdits response = response(names, ownResponse);
        return new HeaderEdits(request(names, ownRequest), response, missing(names, response));
    }

    /** Edits of the request: those of the policies, then {@code own}. */
    FieldEdits request(List<String> names, FieldEdits own) {
        return own.isEmpty() ? set(names).edits.request() : requestEdits(names, own);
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
        return own.isEmpty() ? set(names).edits.response() : responseEdits(names, own);
    }

    private FieldEdits responseEdits(List<String> names, FieldEdits own) {
        List<FieldEdits> all = new ArrayList<>();
        contributed(factories.responseEdits, names).forEach(all::add);
        policies(names).forEach(policy -> all.add(new FieldEdits(Map.of(), Map.of(), policy.removedResponseHeaders())));
        policies(names, Policy.Headers.class).forEach(policy -> all.add(policy.response()));
        all.add(own);
        return HeaderEditMerger.merge(all);
    }

    /** Headers added to responses that lack them, unless {@code edits} affect them. */
    @SuppressWarnings("ReferenceEquality") // the edits of the set itself, without any of a route
    Map<String, String> missing(List<String> names, FieldEdits edits) {
        PolicySet set = set(names);
        return edits == set.edits.response() ? set.edits.missing() : missingFields(names, edits);
    }

    private Map<String, String> missingFields(List<String> names, FieldEdits edits) {
        Map<String, String> missing = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        contributed(factories.defaultHeaders, names).forEach(missing::putAll);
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
        return (List<T>) set.byKind.computeIfAbsent(
                kind,
                _ -> names.stream()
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
            FieldEdits response = responseEdits(names, FieldEdits.NONE);
            set.edits = new HeaderEdits(
                    requestEdits(names, FieldEdits.NONE),
                    response,
                    Collections.unmodifiableMap(missingFields(names, response)));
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
        private HeaderEdits edits = HeaderEdits.NONE;
    }
}
