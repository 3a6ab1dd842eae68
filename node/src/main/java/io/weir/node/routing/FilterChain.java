package io.weir.node.routing;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.BrowserPolicy;
import io.weir.config.model.CodingPolicy;
import io.weir.config.model.Concurrency;
import io.weir.config.model.ExtAuthzPolicy;
import io.weir.config.model.FaultPolicy;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HeaderEditMerger;
import io.weir.config.model.HttpsPolicy;
import io.weir.config.model.Listener;
import io.weir.config.model.NginxHeadersPolicy;
import io.weir.config.model.Policy;
import io.weir.config.model.Policy.Errors.Page;
import io.weir.config.model.ProtectionPolicy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route.Action;
import io.weir.config.model.StaticFiles;
import io.weir.config.model.WebSocketPolicy;
import io.weir.node.auth.AuthenticateFilter;
import io.weir.node.auth.AuthenticationState;
import io.weir.node.auth.AuthorizeFilter;
import io.weir.node.auth.ConsumerIndex;
import io.weir.node.auth.IdentityHeaders;
import io.weir.node.auth.RefererFilter;
import io.weir.node.auth.StripIdentityHeadersFilter;
import io.weir.node.auth.StripOtherCredentialsFilter;
import io.weir.node.auth.StripOtherCredentialsFilter.HostCredentials;
import io.weir.node.auth.decide.AccessCondition;
import io.weir.node.auth.external.ExtAuthzFilter;
import io.weir.node.compression.CompressFilter;
import io.weir.node.compression.CompressFilter.FixedResponseFilter;
import io.weir.node.compression.DecompressFilter;
import io.weir.node.concurrency.ConcurrencyFilter;
import io.weir.node.files.FilesFilter;
import io.weir.node.limits.RateLimitFilter;
import io.weir.node.limits.RateLimitFilter.CompiledRateLimit;
import io.weir.node.protection.AddressFilter;
import io.weir.node.protection.AddressFilter.MaintenanceFilter;
import io.weir.node.protection.CorsFilter;
import io.weir.node.protection.CsrfFilter;
import io.weir.node.protection.DenyFilter;
import io.weir.node.protection.HstsFilter;
import io.weir.node.protection.HttpsRedirectFilter;
import io.weir.node.protection.RequestLimitsFilter;
import io.weir.node.protection.SecurityHeaderEdits;
import io.weir.node.rewrite.AddHeadersFilter;
import io.weir.node.rewrite.NginxHeadersFilter;
import io.weir.node.rewrite.RewriteFilter;
import io.weir.node.routing.decide.GuardedRoute.Guards;
import io.weir.node.routing.decide.RouteTable;
import io.weir.node.sessions.StickyFilter;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.versions.AdaptedVersion;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.Caches;
import io.weir.policy.api.ConfigFiles;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PolicyModule;
import io.weir.policy.api.RouteRules;
import io.weir.policy.api.Stage;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the filters of routes from their policies, in the order of {@link Stage}, and merges their header edits. */
final class FilterChain implements PolicyModule.Gateway {
    private static final byte[] NO_ROUTE = new byte[0];
    private static final int AT_ONCE = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    private static final Problem NO_RULE =
            Problem.of(403, "forbidden", "Access denied").withDetail("The route has no authorize policy.");

    private final Map<String, Policy> policies = new LinkedHashMap<>();
    private final Map<String, CompiledRateLimit> limits = new HashMap<>();
    /** Shared by all routes of a policy, so that they share cached token results. */
    private final Map<String, AuthenticateFilter> authenticate = new HashMap<>();

    /** Shared, because an expression takes milliseconds to compile. */
    private final Map<String, AccessCondition> decisions = new HashMap<>();

    /** By the names of a route's policies: most routes of a large configuration have the same few combinations. */
    private final Map<List<String>, PolicySet> sets = new HashMap<>();

    /** By the names of the rule and of the policy that identifies the caller. */
    private final Map<List<String>, Filter> authorize = new HashMap<>();

    private final Map<List<Filter>, Filter[]> chains = new HashMap<>();
    private final Map<String, Filter> limitFilters = new HashMap<>();
    private final Map<String, List<Page>> listenerPages = new HashMap<>();
    private final Map<String, ErrorPagesFilter> errorPages = new HashMap<>();
    private final FilterFactories factories = new FilterFactories();
    private final GatewayConfig document;
    private final ConsumerIndex consumers;
    private final CompilerPorts ports;
    private final AuthenticationState authentication;
    private final Set<String> opensAll;
    private final HeaderName[] identityFields;
    private final HostCredentials hostCredentials;
    private final Map<Set<String>, Optional<Filter>> withholding = new HashMap<>();
    private final Map<Set<String>, Optional<Filter>> referers = new HashMap<>();
    private final Filter dropIdentity;
    private final Map<String, Filter> dropOwnIdentity = new HashMap<>();
    private final Filter denyWithoutRule = new DenyFilter(NO_RULE);
    private final boolean deniesWithoutRule;

    FilterChain(GatewayConfig document, CompilerPorts ports, AuthenticationState authentication) {
        this.document = document;
        this.ports = ports;
        this.authentication = authentication;
        this.consumers = authentication.consumers(document.consumers());
        for (Policy policy : document.policies()) {

            policies.put(policy.name(), policy);
            if (policy instanceof Policy.RateLimit limit) {
                limits.put(limit.name(), new CompiledRateLimit(limit, ports.limiters()));
            }
        }
        opensAll = Set.copyOf(Guards.opens(policies.values()));
        identityFields = IdentityHeaders.of(document);
        dropIdentity = new StripIdentityHeadersFilter(identityFields);
        hostCredentials = new HostCredentials(document);
        deniesWithoutRule = document.defaults().deniesWithoutRule();
        addErrorFilters(factories);
        addCoreFilters(factories);
        PolicyModule.all().forEach(module -> module.addFilters(factories, this));
        document.policies().forEach(factories::require);
    }

    /** The policies of listeners become filters of every route, because a route can serve any listener. */
    private void addErrorFilters(FilterFactories filters) {
        for (Listener listener : document.listeners()) {
            for (Policy.Errors policy : of(listener.policies(), Policy.Errors.class)) {
                listenerPages
                        .computeIfAbsent(listener.name(), name -> new ArrayList<>())
                        .addAll(ErrorPagesFilter.loaded(policy, files()));
            }
            for (Policy.Maintenance policy : of(listener.policies(), Policy.Maintenance.class)) {
                Optional<Filter> filter = Optional.of(new MaintenanceFilter(policy, files()).on(listener.name()));
                filters.optional(Stage.MAINTENANCE, route -> filter);
            }
        }
        filters.perPolicy(
                Stage.MAINTENANCE, Policy.Maintenance.class, policy -> new MaintenanceFilter(policy, files()));
        filters.perPolicy(Stage.ERROR_PAGES, Policy.Errors.class, this::errorPages);
        if (!listenerPages.isEmpty()) {
            Optional<Filter> ofListeners = Optional.ofNullable(listenerPages());
            filters.optional(
                    Stage.ERROR_PAGES,
                    route -> of(route.policies(), Policy.Errors.class).isEmpty() ? ofListeners : Optional.empty());
        }
    }

    private ErrorPagesFilter errorPages(Policy.Errors policy) {
        return errorPages.computeIfAbsent(
                policy.name(), name -> new ErrorPagesFilter(ErrorPagesFilter.loaded(policy, files()), listenerPages));
    }

    /** Null if no listener has error pages. */
    @Nullable
    ErrorPagesFilter listenerPages() {
        return listenerPages.isEmpty() ? null : new ErrorPagesFilter(List.of(), listenerPages);
    }

    private void addCoreFilters(FilterFactories filters) {
        BoundedWork adaptWorkers = AdaptedVersion.workers(ports.workers());
        filters.perPolicy(Stage.CORS, AddHeadersPolicy.class, AddHeadersFilter::new);
        filters.perPolicy(Stage.CORS, BrowserPolicy.Cors.class, CorsFilter::new);
        filters.perPolicy(Stage.HTTPS, HttpsPolicy.Redirect.class, HttpsRedirectFilter::new);
        filters.perPolicy(Stage.HTTPS, HttpsPolicy.Hsts.class, HstsFilter::new);
        filters.optional(Stage.SANITIZE, this::dropIdentity);
        filters.optional(Stage.SANITIZE, this::withheld);
        filters.optional(Stage.SANITIZE, this::referer);
        filters.perPolicy(Stage.SANITIZE, NginxHeadersPolicy.class, NginxHeadersFilter::new);
        filters.perPolicy(Stage.PROTECT, ProtectionPolicy.Address.class, policy -> new AddressFilter(policy, files()));
        filters.perPolicy(Stage.PROTECT, ProtectionPolicy.RequestLimits.class, RequestLimitsFilter::new);
        filters.perPolicy(Stage.PROTECT, WebSocketPolicy.class, WebSocketFilter::new);
        filters.perPolicy(Stage.PROTECT, BrowserPolicy.Csrf.class, CsrfFilter::new);
        filters.optional(Stage.PROTECT, this::denyWithoutRule);
        filters.perPolicy(Stage.AUTHENTICATE, Policy.Authenticate.class, this::authenticator);
        filters.withRoute(Stage.AUTHORIZE, Policy.Authorize.class, this::authorize);
        filters.perPolicy(Stage.AUTHORIZE, ExtAuthzPolicy.class, ExtAuthzFilter::new);
        // Before rates, so that a request which finds no slot uses no token.
        filters.withRoute(Stage.RATE_LIMIT, Concurrency.PerKey.class, this::concurrency);
        // Quotas come last, so that requests which a rate denies do not use them.
        filters.withRoute(
                Stage.RATE_LIMIT,
                Policy.RateLimit.class,
                Comparator.comparing(limit -> limit.allowance().quota().isPresent()),
                this::rateLimit);
        filters.perPolicy(Stage.DECOMPRESS, CodingPolicy.Decompress.class, DecompressFilter::new);
        filters.perPolicy(Stage.COMPRESS, CodingPolicy.Compress.class, CompressFilter::new);
        filters.anyRoute(
                Stage.ENTITY_TAGS,
                route -> route.changeResponses() ? Optional.of(new EntityTagFilter(route.digest())) : Optional.empty());
        filters.optional(Stage.ADAPT, route -> route.adapted().map(version -> version.filter(adaptWorkers)));
        filters.perPolicy(Stage.REWRITE, RewritePolicy.class, RewriteFilter::new);
        filters.anyRoute(Stage.REWRITE, RewriteFilter::locations);
        filters.perPolicy(Stage.FAULT, FaultPolicy.class, FaultFilter::new);
        filters.optional(Stage.STICKY_SESSION, this::sticky);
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
    public Caches caches() {
        return ports.caches();
    }

    @Override
    public HeaderName[] identityHeaders() {
        return identityFields.clone();
    }

    @Override
    public HeaderName[] identityHeaders(RouteRules route) {
        return identityFields(route.policies().stream().map(Policy::name).toList())
                .clone();
    }

    /** In the order of {@link Stage}. */
    Filter[] filters(List<String> names, String route, List<String> hosts, UpstreamPlan[] targets, RouteRules rules) {
        return filters(new RouteFilters(this, names, route, hosts, targets, rules, Optional.empty(), List.of()));
    }

    Filter[] filters(RouteFilters route) {
        return chains.computeIfAbsent(factories.filters(route), same -> same.toArray(Filter[]::new));
    }

    RouteInspector inspector(List<RouteTable.RouteSpec> specs, List<RoutePlan> plans) {
        return new RouteInspector(specs, plans, factories.owners, consumers);
    }

    Optional<Filter> dropIdentity() {
        return identityFields.length > 0 ? Optional.of(dropIdentity) : Optional.empty();
    }

    private Optional<Filter> dropIdentity(RouteFilters route) {
        return confined(route.policies())
                .map(policy -> dropOwnIdentity.computeIfAbsent(
                        policy.name(), name -> new StripIdentityHeadersFilter(identityFields(route.policies()))))
                .or(this::dropIdentity);
    }

    private HeaderName[] identityFields(List<String> names) {
        return confined(names)
                .map(policy -> IdentityHeaders.with(identityFields, policy))
                .orElse(identityFields);
    }

    /** The route's authenticate policy, if its identity headers are not stripped on all routes. */
    private Optional<Policy.Authenticate> confined(List<String> names) {
        return of(names, Policy.Authenticate.class).stream()
                .filter(policy -> !policy.stripsElsewhere())
                .findFirst();
    }

    Optional<Filter> denyWithoutRule(RouteFilters route) {
        return deniesWithoutRule && of(route.policies(), Policy.Authorize.class).isEmpty()
                ? Optional.of(denyWithoutRule)
                : Optional.empty();
    }

    Filter rateLimit(Policy.RateLimit policy, RouteFilters route) {
        CompiledRateLimit terms = Objects.requireNonNull(limits.get(policy.name()));
        return policy.keys().stream().anyMatch(key -> key.kind() == RequestKey.Kind.ROUTE)
                ? new RateLimitFilter(policy.keys(), terms, route.key())
                : limitFilters.computeIfAbsent(
                        policy.name(), name -> new RateLimitFilter(policy.keys(), terms, NO_ROUTE));
    }

    private Filter concurrency(Concurrency.PerKey policy, RouteFilters route) {
        return policy.keys().stream().anyMatch(key -> key.kind() == RequestKey.Kind.ROUTE)
                ? ConcurrencyFilter.of(policy, route.key(), ports.concurrency())
                : limitFilters.computeIfAbsent(
                        policy.name(), name -> ConcurrencyFilter.of(policy, NO_ROUTE, ports.concurrency()));
    }

    Optional<Filter> sticky(RouteFilters route) {
        for (UpstreamPlan target : route.targets()) {
            if (StickyFilter.serves(target)) {
                return Optional.of(new StickyFilter(ports.sessions(), route.targets(), route.key()));
            }
        }
        return Optional.empty();
    }

    Filter authorize(Policy.Authorize policy, RouteFilters route) {
        AccessCondition decision = decisions.computeIfAbsent(policy.name(), name -> AccessCondition.of(policy.rule()));
        Optional<Policy.Authenticate> who =
                of(route.policies(), Policy.Authenticate.class).stream().findFirst();
        return authorize.computeIfAbsent(
                List.of(policy.name(), who.map(Policy::name).orElse("")),
                name -> new AuthorizeFilter(decision, who.map(this::authenticator), identityFields(route.policies())));
    }

    Optional<Filter> referer(RouteFilters route) {
        if (route.targets().length == 0) {
            return Optional.empty();
        }
        return referers.computeIfAbsent(
                hostCredentials.policies(route.hosts()),
                asked -> RefererFilter.of(of(List.copyOf(asked), Policy.Authenticate.class)));
    }

    /** Resolves policy names, skipping unknown ones. */
    List<Policy> policies(List<String> names) {
        return of(names, Policy.class);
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
        of(names, BrowserPolicy.Cors.class).forEach(policy -> filters.add(new CorsFilter(policy)));
        of(names, Policy.Errors.class).forEach(policy -> filters.add(errorPages(policy)));
        filters.add(new DenyFilter(problem));
        return filters.toArray(Filter[]::new);
    }

    /** Appends the final filters of a route with a fixed response. */
    Filter[] withFixedResponse(Filter[] filters, List<String> names, Action.Respond response) {
        List<Filter> all = new ArrayList<>(List.of(filters));
        of(names, CodingPolicy.Compress.class).stream()
                .findFirst()
                .flatMap(policy -> FixedResponseFilter.of(policy, response))
                .ifPresent(all::add);
        return all.toArray(Filter[]::new);
    }

    /** Appends the filter of a route with files. */
    Filter[] withFiles(Filter[] filters, List<String> names, StaticFiles folder, Action fallback) {
        CompressFilter compress = of(names, CodingPolicy.Compress.class).stream()
                .findFirst()
                .map(CompressFilter::new)
                .orElse(null);
        Filter last = new FilesFilter(files().path(folder.root()), folder, fallback, compress);
        return Stream.concat(Stream.of(filters), Stream.of(last)).toArray(Filter[]::new);
    }

    AuthenticateFilter authenticator(Policy.Authenticate policy) {
        return authenticate.computeIfAbsent(
                policy.name(), name -> AuthenticateFilter.of(policy, consumers, ports, authentication));
    }

    /** The filter that strips credentials meant for other routes of these hosts. Shared by routes with the same policies. */
    Optional<Filter> withheld(RouteFilters route) {
        if (route.targets().length == 0) {
            return Optional.empty();
        }
        Set<String> asked = hostCredentials.policies(route.hosts());
        if (asked.isEmpty()) {
            return Optional.empty();
        }
        Policy.Authenticate own = of(route.policies(), Policy.Authenticate.class).stream()
                .findFirst()
                .orElse(null);
        Set<String> key = new LinkedHashSet<>(asked);
        key.add(own == null ? "" : "own " + own.name());
        Optional<Filter> known = withholding.get(key);
        if (known == null) {
            Map<Policy.Authenticate, AuthenticateFilter> others = new LinkedHashMap<>();
            of(List.copyOf(asked), Policy.Authenticate.class)
                    .forEach(policy -> others.put(policy, authenticator(policy)));
            known = StripOtherCredentialsFilter.of(own, others);
            withholding.put(key, known);
        }
        return known;
    }

    /** Edits of the request: those of the policies, then {@code own}. */
    FieldEdits request(List<String> names, FieldEdits own) {
        return own.isEmpty() ? set(names).request : requestEdits(names, own);
    }

    private FieldEdits requestEdits(List<String> names, FieldEdits own) {
        List<FieldEdits> all = new ArrayList<>();
        of(names, RewritePolicy.class)
                .forEach(policy -> all.add(policy.request().secrets()));
        of(names, Policy.Headers.class).forEach(policy -> all.add(policy.request()));
        all.add(own);
        return HeaderEditMerger.merge(all);
    }

    /** Edits of the response: those of the policies, then {@code own}. */
    FieldEdits response(List<String> names, FieldEdits own) {
        return own.isEmpty() ? set(names).response : responseEdits(names, own);
    }

    private FieldEdits responseEdits(List<String> names, FieldEdits own) {
        List<FieldEdits> all = new ArrayList<>();
        of(names, HttpsPolicy.Hsts.class).forEach(policy -> all.add(HstsFilter.REMOVE_UPSTREAM_HSTS));
        of(names, BrowserPolicy.Cors.class).forEach(policy -> all.add(CorsFilter.REMOVE_UPSTREAM_CORS));
        of(names, BrowserPolicy.SecurityHeaders.class)
                .forEach(policy -> all.add(new SecurityHeaderEdits(policy).edits()));
        policies(names).forEach(policy -> all.add(new FieldEdits(Map.of(), Map.of(), policy.removedResponseHeaders())));
        of(names, Policy.Headers.class).forEach(policy -> all.add(policy.response()));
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
        of(names, BrowserPolicy.SecurityHeaders.class)
                .forEach(policy -> missing.putAll(new SecurityHeaderEdits(policy).missing()));
        edits.set().keySet().forEach(missing::remove);
        edits.add().keySet().forEach(missing::remove);
        edits.remove().forEach(missing::remove);
        return missing;
    }

    /** A version's response edits, from its {@code headers} policies and its own, for versions adapted from it. */
    FieldEdits responseOfOther(List<String> names, FieldEdits own) {
        List<FieldEdits> all = new ArrayList<>();
        of(names, Policy.Headers.class).forEach(policy -> all.add(policy.response()));
        all.add(own);
        return HeaderEditMerger.merge(all);
    }

    @SuppressWarnings("unchecked") // the lists are kept by the class of their items
    <T extends Policy> List<T> of(List<String> names, Class<T> kind) {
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
        List<Policy> all = of(names, Policy.class);
        PolicySet set = Objects.requireNonNull(sets.get(names));
        if (!set.complete) {
            set.guards = Set.copyOf(Guards.of(all, deniesWithoutRule));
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
