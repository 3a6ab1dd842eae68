package io.weir.node.routing;

import io.weir.config.change.ChangedRange;
import io.weir.config.change.Survivors;
import io.weir.config.controller.Controller;
import io.weir.config.model.Api;
import io.weir.config.model.ClosedRoute;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HeaderEditMerger;
import io.weir.config.model.PathHandling;
import io.weir.config.model.Plan;
import io.weir.config.model.Policy;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Route.Match;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.ShapeMap;
import io.weir.config.model.Upstream;
import io.weir.config.parse.PolicyKind;
import io.weir.config.size.HeapGuard;
import io.weir.node.networks.ListOpener;
import io.weir.node.routing.decide.GuardedRoute;
import io.weir.node.routing.decide.GuardedRoute.Guards;
import io.weir.node.routing.decide.PathGuards;
import io.weir.node.routing.decide.RouteTable;
import io.weir.node.routing.decide.RouteTable.RouteSpec;
import io.weir.node.routing.decide.SentPathGuards;
import io.weir.node.routing.decide.VersionSelector;
import io.weir.node.state.CoreModule.SideRoute;
import io.weir.node.state.DenyFilter;
import io.weir.node.state.KeyReader;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.RoutePlan.Handling;
import io.weir.node.state.RoutePlan.HeaderEdits;
import io.weir.node.state.RoutePlan.WeightedTargets;
import io.weir.node.state.Routing;
import io.weir.node.state.SecretHeaders;
import io.weir.node.state.UpstreamCredentials;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.Preflight;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compiles the routes and API versions of one configuration. Single use. */
final class RouteCompiler {

    /** A backend responds to TRACE with the request that it received (RFC 9110 §9.3.8). */
    private static final Filter NO_TRACE = exchange -> exchange.head().method() == Method.TRACE
            ? exchange.deny(UpstreamCredentials.TRACE_DENIED)
            : Filter.Outcome.CONTINUE;

    private static final Filter CLOSED = new DenyFilter(Problem.of(503, "route-closed", "Route closed")
            .withDetail("The operator has to complete the configuration of this route."));

    private final GatewayConfig document;
    private final boolean hasPortal;
    private final boolean hasBills;
    private final Map<String, UpstreamPlan> upstreams;
    private final FilterChain chain;
    private final SecretHeaderReader secrets;
    private final HeapGuard guard = HeapGuard.start();
    private final RouteDescription.Describer describer;
    private final @Nullable CompiledRouting previous;
    private final List<RoutePlan> plans;
    private final List<RouteSpec> specs;
    /** Indexed like {@link #plans}. */
    private final List<GuardedRoute> guarded;

    /** See {@link SentPathGuards#SentPathGuards}. */
    private final Map<Integer, Boolean> asSent = new HashMap<>();

    /** By the number of their first plan. */
    private final Map<Integer, SplitPlan> splits = new HashMap<>();

    private final Map<Guarding, GuardedRoute> guardings = new HashMap<>();
    private final Map<GuardedRoute, GuardedRoute> guardedAlike = new HashMap<>();
    private final Map<Action, WeightedTargets> targets = new HashMap<>();

    /** By their conditions, of which the first is kept. Each has its full name. */
    private final Map<Match, SideRoute> sideRoutes = new LinkedHashMap<>();

    private final ShapeMap<Compiled> shapes = new ShapeMap<>();

    /**
     * What holds for all routes of a shape.
     *
     * @param asSent see {@link #asSent}; null if they do not forward paths as sent
     */
    private record Compiled(
            Handling handling,
            GuardedRoute guarded,
            @Nullable Boolean asSent) {}

    /** A cache key: most routes share one of a few combinations. */
    private record Guarding(List<String> policies, Action action, List<String> chosen) {}

    /** @param previous what is known of its unchanged routes is reused, except for their filters, which refer to their revision */
    RouteCompiler(
            GatewayConfig document,
            Map<String, UpstreamPlan> upstreams,
            FilterChain chain,
            @Nullable CompiledRouting previous) {
        this.previous = previous;
        plans = new ArrayList<>(document.routes().size());
        specs = new ArrayList<>(document.routes().size());
        guarded = new ArrayList<>(document.routes().size());
        this.document = document;
        hasPortal = document.hasPortal();
        hasBills = Plan.areBilled(document.plans());

        this.upstreams = upstreams;
        this.describer = new RouteDescription.Describer(document.policies());
        this.secrets = new SecretHeaderReader(chain.secrets());
        this.chain = chain;
    }

    CompiledRouting compile() {
        addRoutes();
        document.apis().forEach(this::add);
        sideRoutes.values().forEach(this::add);
        chain.service(ListOpener.class)
                .openMatched(specs.stream()
                        .map(RouteSpec::match)
                        .filter(Match::mayHaveAddressLists)
                        .flatMap(Match::addressLists)
                        .distinct()
                        .toList());
        plans.replaceAll(this::withSecrets);
        plans.replaceAll(SignedBodyFilter::addTo);
        Map<String, ClosedRoute> closed = chain.closedRoutes();
        plans.replaceAll(plan -> closed.containsKey(plan.name()) ? close(plan) : plan);
        Lookup lookup = previous == null
                ? Lookup.of(specs, RouteTable.of(specs), guarded)
                : previous.lookup.with(specs, guarded);
        return new CompiledRouting(
                document,
                upstreams,
                lookup,
                new SentPathGuards(lookup.specs, lookup.guarded, asSent),
                plans,
                splits,
                closed,
                ambiguousPath(),
                chain.listenerPages(),
                chain.listenerGuard(),
                chain.inspector(lookup.specs, plans),
                RouteInspector.routingHeaders(document),
                chain.compiled());
    }

    private void addRoutes() {
        List<Route> routes = document.routes();
        CompiledRouting known = previous != null && guardsAlike(previous.document) ? previous : null;
        int[] earlier = Survivors.indexes(known == null ? List.of() : known.document.routes(), routes, route -> route);
        for (int i = 0; i < routes.size(); i++) {
            add(
                    routes.get(i),
                    known == null || earlier[i] == Survivors.NEW ? null : known.lookup.specs.get(earlier[i]));
        }
    }

    /** Whether an unchanged route has the same restrictions, and treats the spellings of paths in the same way. */
    private boolean guardsAlike(GatewayConfig before) {
        return before.policies().equals(document.policies())
                && before.defaults().equals(document.defaults())
                && ChangedRange.of(before.upstreams(), document.upstreams()).before().stream()
                        .allMatch(upstream -> {
                            UpstreamPlan now = upstreams.get(upstream.name());
                            return now == null || now.model().paths().equals(upstream.paths());
                        });
    }

    /** It keeps its error pages. */
    private static RoutePlan close(RoutePlan plan) {
        return plan.with(
                Stream.concat(Stream.of(plan.decided().filters()), Stream.of(CLOSED))
                        .toArray(Filter[]::new),
                plan.edits());
    }

    private RoutePlan withSecrets(RoutePlan plan) {
        FieldEdits request = plan.edits().request();
        if (request.secrets().isEmpty() || !(plan.action() instanceof Action.Forward)) {
            return plan;
        }
        Filter[] filters =
                Stream.concat(Stream.of(plan.filters()), Stream.of(NO_TRACE)).toArray(Filter[]::new);
        return plan.with(filters, plan.edits().with(secrets.read("route " + plan.name(), request)));
    }

    /** The route for paths that {@link PathGuards} finds ambiguous. */
    private RoutePlan ambiguousPath() {
        Problem problem = Problem.of(400, "ambiguous-path", "Ambiguous path")
                .withDetail(
                        "Send the path in its canonical form: without dot segments, encoded slashes or parameters, in the route's letter case.");
        return new RoutePlan(plans.size(), "ambiguous-path", rejecting(List.of(), problem));
    }

    private Handling rejecting(List<String> policies, Problem problem) {
        return Handling.local(
                new Action.Respond(problem.status(), "", "text/plain"), chain.rejecting(policies, problem));
    }

    /** With the next number. */
    private RoutePlan newPlan(String name, Match match, Handling handling) {
        return new RoutePlan(plans.size(), name, match.path(), RouteTable.parameterNames(match.path()), handling);
    }

    /** Records the access restrictions of the next route. */
    private void guard(RouteDescription route, Action action) {
        List<String> policies = route.policyNames();
        guarded.add(guardings.computeIfAbsent(new Guarding(policies, action, route.chosenUpstreams()), _ -> {
            GuardedRoute made = guarded(chain.guards(policies), chain.opens(policies), route, action)
                    .withCustomers(route, hasPortal);
            return guardedAlike.computeIfAbsent(made, same -> same);
        }));
    }

    /** The upstreams whose responses clients can get. */
    private Stream<Upstream> backends(RouteDescription route, Action.Forward forward) {
        return Stream.concat(forward.targets().stream().map(Action.Target::upstream), route.chosenUpstreams().stream())
                .map(name -> upstream(name).model());
    }

    /** Records whether the next route forwards paths as sent. A policy that builds a new path takes precedence. */
    private void noteAsSent(RouteDescription route, Action action) {
        if (!(action instanceof Action.Forward forward)
                || !backends(route, forward)
                        .allMatch(upstream -> upstream.paths().asSent())) {
            return;
        }
        List<Policy> policies = route.policies();
        if (policies.stream()
                .noneMatch(policy -> policy instanceof RewritePolicy rewrite
                        && rewrite.request().path().isPresent())) {
            asSent.put(plans.size(), SentPathGuards.decidesByPath(policies));
        }
    }

    private GuardedRoute guarded(Set<String> guards, Set<String> opens, RouteDescription route, Action action) {
        if (action instanceof Action.Forward forward) {
            return GuardedRoute.forwarding(guards, opens, ignored(route, forward));
        }
        if (action instanceof Action.Respond fixed && fixed.status() >= 400) {
            Set<String> more = new HashSet<>(guards);
            more.add(Guards.REJECTS);
            return GuardedRoute.local(more, opens);
        }
        // A redirect reveals nothing to other origins. Taking other spellings for its lack of CORS would make it loop.
        return GuardedRoute.local(guards, action instanceof Action.Redirect ? chain.opensAll() : opens);
    }

    /** @param earlier its spec in the previous revision, if it has not changed */
    private void add(Route route, @Nullable RouteSpec earlier) {
        guard.check();
        chain.checkCancelled();
        if (chain.mayHaveSideRoutes()) {
            noteSideRoutes(describer.of(route));
        }
        int id = plans.size();
        specs.add(earlier != null && earlier.route() == id ? earlier : RouteSpec.of(route.match(), id));
        if (route.action() instanceof Action.Split split) {
            add(route, describer.of(route), split);
            return;
        }
        Compiled known = shapes.get(route);
        if (known != null) {
            plans.add(newPlan(route.name(), route.match(), known.handling));
            guard(known.guarded, known.asSent);
            return;
        }
        WeightedTargets targets = null;
        if (earlier == null || previous == null) {
            guard(route, describer.of(route));
        } else {
            guard(previous.lookup.guarded.get(earlier.route()), previous.sentPaths.asSent(earlier.route()));
            targets = previous.plans[earlier.route()].targets();
        }
        if (addPlan(route, targets != null && areCurrent(targets) ? targets : targets(route.action()))) {
            shapes.put(
                    route,
                    new Compiled(plans.get(id).handling(), guarded.get(id), asSent.isEmpty() ? null : asSent.get(id)));
        }
    }

    @SuppressWarnings("ReferenceEquality") // the usual change keeps the map
    private boolean areCurrent(WeightedTargets targets) {
        if (previous != null && previous.upstreams == upstreams) {
            return true;
        }
        for (UpstreamPlan upstream : targets.upstreams()) {
            if (!upstream.equals(upstreams.get(upstream.name()))) {
                return false;
            }
        }
        return true;
    }

    private void guard(GuardedRoute known, @Nullable Boolean knownAsSent) {
        if (knownAsSent != null) {
            asSent.put(guarded.size(), knownAsSent);
        }
        guarded.add(known);
    }

    private void guard(Route route, RouteDescription described) {
        if (route.files().isPresent()) {
            // Some file systems ignore case, unless the defaults say otherwise.
            guarded.add(GuardedRoute.forwarding(
                            chain.guards(route.policies()),
                            chain.opens(route.policies()),
                            PathHandling.ignored(
                                    Stream.of(PathHandling.NONE),
                                    document.defaults().paths()))
                    .withCustomers(described, hasPortal));
        } else {
            guard(described, route.action());
            noteAsSent(described, route.action());
        }
    }

    private void noteSideRoutes(RouteDescription owner) {
        for (SideRoute side : chain.sideRoutes(owner.match(), owner.policyNames())) {
            sideRoutes.putIfAbsent(
                    side.match(), new SideRoute(owner.name() + "/" + side.name(), side.match(), side.filter()));
        }
    }

    private void add(SideRoute side) {
        specs.add(RouteSpec.of(side.match(), plans.size()));
        guarded.add(GuardedRoute.local(Set.of(), chain.opensAll()));
        plans.add(newPlan(
                side.name(), side.match(), Handling.local(new Action.Respond(200, "", "text/plain"), side.filter())));
    }

    /** Each branch gets a plan. The table finds the first, so that one has the path rules of all upstreams. */
    private void add(Route route, RouteDescription described, Action.Split split) {
        List<Action.Branch> branches = SplitPlan.drawn(route, split);
        Action combined = SplitPlan.combined(branches);
        splits.put(plans.size(), new SplitPlan(plans.size(), branches, split));
        noteAsSent(described, combined);
        for (Action.Branch branch : branches) {
            guard(described, combined);
            Route own = branch.route();
            addPlan(own.action() instanceof Action.Forward ? own : withoutUpstreamPolicies(own), targets(own.action()));
        }
    }

    private Route withoutUpstreamPolicies(Route route) {
        List<String> policies = chain.policies(route.policies()).stream()
                .filter(policy -> !PolicyKind.of(policy).has(PolicyKind.Rule.NEEDS_UPSTREAM))
                .map(Policy::name)
                .toList();
        return new Route(
                route.name(),
                route.match(),
                policies,
                route.action(),
                Optional.empty(),
                FieldEdits.NONE,
                route.response());
    }

    /** Returns whether the plan holds for all routes of its shape. */
    private boolean addPlan(Route route, WeightedTargets targets) {
        HeaderEdits edits = chain.edits(route.policies(), route.request(), route.response());
        Action action = typed(route.action(), edits.response());
        RouteFilters inputs = new RouteFilters(chain, describer.of(route), targets.upstreams());
        Filter[] filters = chain.filters(inputs);
        Filter[] all = chain.withTargets(filters, route, action);
        plans.add(newPlan(
                route.name(),
                route.match(),
                new Handling(
                        all,
                        action,
                        targets,
                        route.rewrite(),
                        edits,
                        null,
                        null,
                        hasBills && route.policies().contains(Plan.POLICY))));
        return inputs.dependsOnlyOnShape() && all.length == filters.length;
    }

    /** Header edits may override the content type of a fixed response. */
    private static Action typed(Action action, FieldEdits edits) {
        if (!(action instanceof Action.Respond fixed)) {
            return action;
        }
        String type = edits.set().entrySet().stream()
                .filter(edit -> edit.getKey().equalsIgnoreCase("Content-Type"))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(fixed.contentType());
        return new Action.Respond(fixed.status(), fixed.body(), type);
    }

    private void add(Api api) {
        guard.check();
        int first = plans.size();
        int byDefault = RouteTable.NONE;
        for (Api.Version version : api.versions()) {
            if (version.isDefault()) {
                byDefault = plans.size();
            }
            RouteDescription described = describer.of(api, version);
            if (api.versioning().by() == Api.By.PATH) {
                specs.add(RouteSpec.of(described.match(), plans.size()));
            }
            noteSideRoutes(described);
            guard(described, version.to());
            if (version.adapt().isEmpty()) {
                noteAsSent(described, version.to());
            }
            plans.add(plan(described, described.version().orElseThrow()));
        }
        Match everything = api.match(api.basePath());
        if (api.versioning().by() == Api.By.PATH) {
            if (byDefault != RouteTable.NONE) {
                specs.add(RouteSpec.of(everything, byDefault));
            }
            return;
        }
        List<String> names = api.versions().stream().map(Api.Version::name).toList();
        int unknown = plans.size();
        guarded.add(GuardedRoute.local(Set.of(Guards.REJECTS), chain.opensAll()));
        plans.add(unknownVersion(api, names));
        VersionSelector choice = new VersionSelector(api.versioning(), names, first, byDefault, unknown);
        specs.add(new RouteSpec(everything, unknown, choice));
    }

    private RoutePlan plan(RouteDescription described, RouteDescription.Version versions) {
        Api api = versions.api();
        Api.Version version = versions.own();
        List<String> policies = described.policyNames();
        WeightedTargets targets = targets(version.to());
        FieldEdits request = chain.request(policies, version.request());
        FieldEdits response = chain.response(policies, version.response());
        if (versions.isAdapted()) {
            // Backends see the last version of the chain, so its edits apply too.
            Api.Version end = versions.backend();
            request = HeaderEditMerger.merge(List.of(request, chain.request(end.policies(), end.request())));
            response = HeaderEditMerger.merge(List.of(chain.responseOfOther(end.policies(), end.response()), response));
        }
        Filter[] filters = chain.filters(new RouteFilters(chain, described, targets.upstreams()));
        return new RoutePlan(
                plans.size(),
                described.name(),
                described.match().path(),
                List.of(),
                new Handling(
                        named(api, version, filters),
                        version.to(),
                        targets,
                        versions.isAdapted() ? Optional.empty() : version.rewrite(),
                        new HeaderEdits(
                                request,
                                response,
                                missing(api, policies, response),
                                DeprecationHeaders.lines(api, version),
                                SecretHeaders.NONE),
                        api.name(),
                        version.name(),
                        hasBills && policies.contains(Plan.POLICY)));
    }

    /** Adds a check of the requested version, unless versioning is by path. */
    private static Filter[] named(Api api, Api.Version version, Filter[] filters) {
        if (api.versioning().by() == Api.By.PATH) {
            return filters;
        }
        List<Filter> all = new ArrayList<>(List.of(filters));
        all.add(0, new VersionNameFilter(api, version));
        return all.toArray(Filter[]::new);
    }

    private RoutePlan unknownVersion(Api api, List<String> names) {
        boolean accept = api.versioning().by() == Api.By.MEDIA_TYPE;
        Problem problem = Problem.of(accept ? 406 : 400, "unknown-version", "Unknown API version")
                .withDetail("Known versions: " + String.join(", ", names));
        FieldEdits response = chain.response(api.policies(), FieldEdits.NONE);
        Handling rejecting = rejecting(api.policies(), problem);
        return new RoutePlan(
                plans.size(),
                api.name() + "/unknown-version",
                rejecting
                        .with(
                                rejecting.filters(),
                                new HeaderEdits(FieldEdits.NONE, response, missing(api, api.policies(), response)))
                        .ofApi(api.name(), null));
    }

    private Map<String, String> missing(Api api, List<String> policies, FieldEdits response) {
        Map<String, String> missing = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        missing.putAll(chain.missing(policies, response));
        DeprecationHeaders.varies(api).ifPresent(name -> missing.put("Vary", name));
        return missing;
    }

    /** The path differences that the backends may ignore. */
    private Set<PathHandling.Aspect> ignored(RouteDescription route, Action.Forward forward) {
        return PathHandling.ignored(
                backends(route, forward).map(Upstream::paths),
                document.defaults().paths());
    }

    private UpstreamPlan upstream(String name) {
        UpstreamPlan upstream = upstreams.get(name);
        if (upstream == null) {
            throw new IllegalArgumentException("there is no upstream \"" + name + "\"");
        }
        return upstream;
    }

    private WeightedTargets targets(Action action) {
        return action instanceof Action.Forward forward
                ? targets.computeIfAbsent(action, _ -> weighted(forward))
                : WeightedTargets.NONE;
    }

    private WeightedTargets weighted(Action.Forward forward) {
        return WeightedTargets.of(
                forward.targets(),
                upstreams,
                forward.splitBy().map(key -> KeyReader.of(key, new byte[0])).orElse(null));
    }

    /** The tables that find the number of a route, with their inputs. */
    private record Lookup(List<RouteSpec> specs, RouteTable table, List<GuardedRoute> guarded, PathGuards guards) {
        static Lookup of(List<RouteSpec> specs, RouteTable table, List<GuardedRoute> guarded) {
            return new Lookup(specs, table, guarded, PathGuards.of(table, specs, guarded));
        }

        Lookup with(List<RouteSpec> nextSpecs, List<GuardedRoute> nextGuarded) {
            if (!nextSpecs.equals(specs)) {
                return of(nextSpecs, table.after(specs, nextSpecs), nextGuarded);
            }
            return nextGuarded.equals(guarded) ? this : of(specs, table, nextGuarded);
        }
    }

    /** The route table with the plans it finds. */
    static final class CompiledRouting implements Routing {
        final RouteInspector inspector;
        private final GatewayConfig document;
        private final Map<String, UpstreamPlan> upstreams;
        private final List<HeaderName> headers;
        private final Lookup lookup;
        private final RouteTable table;
        private final PathGuards guards;
        private final SentPathGuards sentPaths;
        private final FileGuards files;
        private final RoutePlan[] plans;

        /** Indexed like {@link #plans}; null if no route has branches. */
        private final @Nullable SplitPlan @Nullable [] splits;

        /** Keeps what was compiled for this revision in the cache. */
        @SuppressWarnings("UnusedVariable")
        private final CompiledCache.Use compiled;

        private final Map<String, ClosedRoute> closed;
        private final RoutePlan ambiguousPath;
        private final Routing.@Nullable ErrorPages listenerPages;
        private final @Nullable ListenerGuard listenerGuard;

        private CompiledRouting(
                GatewayConfig document,
                Map<String, UpstreamPlan> upstreams,
                Lookup lookup,
                SentPathGuards sentPaths,
                List<RoutePlan> plans,
                Map<Integer, SplitPlan> splits,
                Map<String, ClosedRoute> closed,
                RoutePlan ambiguousPath,
                Routing.@Nullable ErrorPages listenerPages,
                @Nullable ListenerGuard listenerGuard,
                RouteInspector inspector,
                List<HeaderName> headers,
                CompiledCache.Use compiled) {
            this.document = document;
            this.upstreams = upstreams;
            this.compiled = compiled;
            this.inspector = inspector;
            this.headers = headers;
            this.lookup = lookup;
            this.table = lookup.table;
            this.guards = lookup.guards;
            this.sentPaths = sentPaths;
            this.plans = plans.toArray(RoutePlan[]::new);
            this.splits = splits.isEmpty() ? null : SplitPlan.byPlan(splits.values(), plans.size());
            this.closed = closed;
            this.files = new FileGuards(document, lookup.guards, lookup.guarded, plans);
            this.ambiguousPath = ambiguousPath;
            this.listenerPages = listenerPages;
            this.listenerGuard = listenerGuard;
        }

        @Override
        public @Nullable ListenerGuard listenerGuard() {
            return listenerGuard;
        }

        @Override
        public @Nullable ErrorPage errorPage(
                FilterContext exchange, @Nullable RoutePlan route, boolean parsed, Problem problem) {
            if (route != null) {
                for (Filter filter : route.filters()) {
                    if (filter instanceof Routing.ErrorPages pages) {
                        return pages.page(exchange, parsed, problem);
                    }
                }
            }
            return listenerPages == null ? null : listenerPages.page(exchange, parsed, problem);
        }

        @Override
        public @Nullable RoutePlan match(RequestHead head, RouteMatch match) {
            RoutePlan announced = head.method() == Method.OPTIONS ? announced(head, match) : null;
            return announced == null ? find(head, match) : announced;
        }

        @Override
        public boolean isRevoked(Identity.CredentialLifetime credential) {
            return credential.isRevoked(inspector.consumers);
        }

        @Override
        public List<HeaderName> headers() {
            return headers;
        }

        @Override
        public RoutePlan branchOfSession(RoutePlan drawn, Sessions client) {
            SplitPlan split = split(drawn.id());
            if (split == null || !(drawn.action() instanceof Action.Forward) || hasSession(drawn, client)) {
                return drawn;
            }
            for (int branch = split.first; branch < split.end(); branch++) {
                if (hasSession(plans[branch], client)) {
                    return plans[branch];
                }
            }
            return drawn;
        }

        private static boolean hasSession(RoutePlan branch, Sessions client) {
            UpstreamPlan[] upstreams = branch.targets().upstreams();
            return upstreams.length > 0 && client.hasCookieOf(upstreams[0]);
        }

        @Override
        public Set<String> names() {
            return Stream.concat(Stream.of(plans), Stream.of(ambiguousPath))
                    .map(RoutePlan::name)
                    .collect(Collectors.toSet());
        }

        @Override
        public Map<String, ClosedRoute> closed() {
            return closed;
        }

        @Override
        public boolean guardsFile(RoutePlan route, String path, RequestHead head) {
            return files.isGuarded(route.id(), path, head);
        }

        private @Nullable RoutePlan find(RequestHead head, RouteMatch match) {
            int written = table.match(head, match);
            if (written == RouteTable.NONE) {
                return null;
            }
            int route = guards.check(written, head, match);
            // The APIs of Kubernetes do not let a rule take other spellings of its path.
            if (route == PathGuards.AMBIGUOUS || route != written && Controller.hasNamed(plans[route].name())) {
                return ambiguousPath;
            }
            if (sentPaths.appliesTo(route, head)) {
                if (!sentPaths.isSafe(route, head)) {
                    return ambiguousPath;
                }
                match.forwardAsSent();
            }
            SplitPlan split = split(route);
            return plans[
                    split == null
                            ? route
                            : split.draw(ThreadLocalRandom.current().nextInt())];
        }

        @Nullable
        SplitPlan split(int plan) {
            return splits == null || plan >= splits.length ? null : splits[plan];
        }

        /** The route of the request that a preflight announces, if that route handles preflights. */
        private @Nullable RoutePlan announced(RequestHead head, RouteMatch match) {
            Preflight preflight = Preflight.of(head);
            RoutePlan plan = preflight == null ? null : find(preflight, match);
            boolean responses = plan != null
                    && Arrays.stream(plan.filters()).anyMatch(filter -> filter instanceof Routing.Preflights);
            return responses ? plan : null;
        }
    }
}
