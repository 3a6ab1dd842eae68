package io.weir.config.parse;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.Api;
import io.weir.config.model.ClosedRoute;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.HostPort;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.RouteDescription;
import io.weir.config.model.RouteDescription.Describer;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Sticky;
import io.weir.config.model.Upstream.UpstreamProtocol;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Checks that span several resources. Each is nearly linear in the configuration's size. */
final class CrossChecks {
    /** A route or an API version, which is described when all policies are read. */
    private record Pending(
            Function<Describer, RouteDescription> describe, ConfigLocation policiesAt, ConfigLocation at) {}

    /** One branch of a route, or an API version. */
    private record Routable(RouteDescription route, ConfigLocation policiesAt, ConfigLocation at) {
        /** Empty for an API. */
        String path() {
            return route.route().isPresent() ? route.match().path() : "";
        }

        Set<String> parameters() {
            return PathPattern.of(path()).map(PathPattern::parameters).orElse(Set.of());
        }

        boolean authenticates() {
            return route.has(Policy.Authenticate.class);
        }
    }

    private final Mistakes mistakes;
    private final Map<String, ConfigLocation> keys = new HashMap<>();
    private final Map<String, ConfigLocation> credentials = new HashMap<>();
    private final Map<Integer, List<Listener>> byPort = new HashMap<>();
    private final List<Pending> pending = new ArrayList<>();
    private final Map<Listener, ConfigLocation> listenerPolicies = new LinkedHashMap<>();
    private final AmbiguousRoutes ties;
    private final TcpChecks tcp;
    private boolean clientCertificatesRequested;
    private boolean reusing;
    private boolean toleratesAll;
    private Predicate<String> tolerated = _ -> false;

    CrossChecks(Mistakes mistakes) {
        this.mistakes = mistakes;
        this.ties = new AmbiguousRoutes(mistakes);
        this.tcp = new TcpChecks(mistakes);
    }

    /** See {@link StoredMistakes}. */
    void tolerateAll() {
        toleratesAll = true;
    }

    /** Only the stored mistakes with these messages. */
    void tolerate(Predicate<String> messages) {
        tolerated = messages;
    }

    /** Call after {@link #check}. */
    void reject(Map<String, ClosedRoute> unsafe, List<Policy> policies) {
        if (toleratesAll || unsafe.isEmpty()) {
            return;
        }
        Describer describer = new Describer(policies);
        for (Pending one : pending) {
            ClosedRoute closed = unsafe.get(one.describe.apply(describer).name());
            if (closed != null && !tolerated.test(closed.reason())) {
                mistakes.add(one.policiesAt, closed.reason(), closed.remedy());
            }
        }
    }

    TcpChecks tcp() {
        return tcp;
    }

    void apiKey(String sha256, ConfigLocation place) {
        ConfigLocation first = reusing ? keys.get(sha256) : keys.putIfAbsent(sha256, place);
        if (first != null) {
            mistakes.add(
                    place, "the same key is in line " + first.at().lineAndPart(), "each key once, for one consumer");
        }
    }

    /** @param kind the value that must be unique among consumers: a user name, certificate or key id */
    void unique(String kind, String value, ConfigLocation place) {
        String key = kind + " " + value;
        ConfigLocation first = reusing ? credentials.get(key) : credentials.putIfAbsent(key, place);
        if (first != null) {
            String message = "the same " + kind + " is in line " + first.at().lineAndPart();
            mistakes.add(place, message, "each once, for one consumer");
        }
    }

    /** Two sockets cannot share a port on one address; {@code 0.0.0.0} and {@code ::} are every address. */
    void listener(Listener listener, ConfigLocation place) {
        clientCertificatesRequested |=
                listener.tls().flatMap(ListenerTls::client).isPresent()
                        || listener.sites().stream()
                                .anyMatch(site -> site.client().isPresent());
        HostPort address = listener.address();
        if (address.port() == 0 || address.host().isEmpty()) {
            return;
        }
        List<Listener> samePort = byPort.computeIfAbsent(address.port(), _ -> new ArrayList<>());
        for (Listener other : samePort) {
            String host = other.address().host();
            if (host.equals(address.host()) || isEvery(host) || isEvery(address.host())) {
                String message = "clashes with listener \"" + other.name() + "\" on " + other.address();
                mistakes.add(place, message, "an address and port of its own");
                break;
            }
        }
        samePort.add(listener);
    }

    void listenerPolicies(Listener listener, ConfigLocation place) {
        listenerPolicies.put(listener, place);
    }

    private void checkListener(List<Policy> policies, ConfigLocation place) {
        for (Policy policy : policies) {
            if (!policy.fitsListeners()) {
                mistakes.add(
                        place,
                        "\"" + policy.name() + "\" is of the kind "
                                + PolicyKind.of(policy).word() + ", which belongs on routes and APIs",
                        "errors, maintenance, or a ban by address");
            }
        }
    }

    private static boolean isEvery(String host) {
        return host.equals("0.0.0.0") || host.equals("::");
    }

    void route(Route route, ConfigLocation policiesAt, ConfigLocation at) {
        ties.route(route, at);
        add(route, policiesAt, at);
    }

    /** All further items come from an earlier, valid configuration, so they cannot conflict with each other. */
    void beginReused(List<Route> routes) {
        reusing = true;
        ties.registerReused(routes);
    }

    /** Registers a reused route whose listeners, policies or upstreams may have changed. */
    void registerReused(Route route) {

        add(route, ConfigLocation.NOWHERE, ConfigLocation.NOWHERE);
    }

    private void add(Route route, ConfigLocation policiesAt, ConfigLocation at) {
        pending.add(new Pending(describer -> describer.of(route), policiesAt, at));
        tcp.route(route, at);
    }

    void api(Api api, MappingReader fields) {
        for (Api.Version version : api.versions()) {
            pending.add(new Pending(describer -> describer.of(api, version), fields.place("policies"), fields.place()));
        }
        ties.api(api, fields.place());
    }

    /** Call after all resources are read. */
    void check(List<Policy> policies, List<Upstream> upstreams) {
        Describer describer = new Describer(policies);
        Conflicts conflicts = new Conflicts(upstreams);
        Map<String, Upstream> upstreamByName = new HashMap<>();
        upstreams.forEach(upstream -> upstreamByName.put(upstream.name(), upstream));
        for (Pending one : pending) {
            RouteDescription route = one.describe.apply(describer);
            // Of a split, the branches that forward are checked: the others do without the policies that need an
            // upstream.
            for (RouteDescription branch : route.branches()) {
                if (branch.action() instanceof Action.Forward || !route.forwards()) {
                    check(new Routable(branch, one.policiesAt, one.at), policies, upstreamByName);
                }
            }
            if (!toleratesAll) {
                conflicts.of(route).stream()
                        .filter(conflict -> conflict.rejects() && !tolerated.test(conflict.message()))
                        .forEach(conflict -> mistakes.add(one.policiesAt, conflict.message(), conflict.expected()));
            }
        }
        listenerPolicies.forEach((listener, place) -> checkListener(describer.policies(listener.policies()), place));
        ties.check();
        tcp.check(upstreamByName);
    }

    private void check(Routable taker, List<Policy> all, Map<String, Upstream> upstreams) {
        checkPolicies(taker, all, upstreams);
        // The variables in the rewrites of the backend's version must also be available for this version's requests.
        taker.route.backendPolicies().forEach(policy -> checkTemplates(policy, taker));
        if (taker.route.action() instanceof Action.Forward forward) {
            checkUpstreams(taker, forward, upstreams);
        }
    }

    private void checkPolicies(Routable taker, List<Policy> all, Map<String, Upstream> upstreams) {
        Map<PolicyKind<?>, String> once = new HashMap<>();
        for (Policy policy : taker.route.policies()) {
            String name = policy.name();
            PolicyKind<?> kind = PolicyKind.of(policy);
            if (kind.has(PolicyKind.Rule.ONCE_PER_ROUTE)) {
                String first = once.putIfAbsent(kind, name);
                if (first != null) {
                    String message = "\"" + first + "\" and \"" + name + "\" are both of the kind " + kind.word();
                    mistakes.add(taker.policiesAt, message, "one policy of that kind");
                }
            }
            checkRules(kind, policy, taker);
            checkTemplates(policy, taker);
            kind.check(policy, new CheckedRoute(taker, all, upstreams, mistakes));
            if (policy instanceof Policy.Authorize authorize) {
                checkCertificate(authorize, taker);
            }
            policy.requestKeys().forEach(key -> checkPath(key, "\"" + name + "\"", taker));
            checkMcp(policy, taker);
        }
    }

    private void checkMcp(Policy policy, Routable taker) {
        boolean needed = policy instanceof Policy.Authorize authorize
                ? authorize.rule().requiresMcp()
                : policy.requestKeys().stream().anyMatch(RequestKey::requiresMcp);
        if (needed
                && taker.route.policies().stream()
                        .noneMatch(other -> PolicyKind.of(other).has(PolicyKind.Rule.READS_MCP))) {
            String message =
                    "\"" + policy.name() + "\" depends on the MCP method or tool, but no policy here reads them";
            mistakes.add(taker.policiesAt, message, "an mcp policy as well");
        }
    }

    private void checkTemplates(Policy policy, Routable taker) {
        if (policy instanceof RewritePolicy rewrite) {
            rewrites(taker).check(rewrite);
        } else if (policy instanceof AddHeadersPolicy headers) {
            rewrites(taker).check(headers);
        } else if (!policy.variables().isEmpty()) {
            rewrites(taker).variables(policy);
        }
    }

    private record CheckedRoute(Routable taker, List<Policy> all, Map<String, Upstream> upstreams, Mistakes mistakes)
            implements PolicyKind.RouteCheck {
        @Override
        public Optional<Upstream> upstream(String name) {
            return Optional.ofNullable(upstreams.get(name));
        }

        @Override
        public List<Policy> policies() {
            return taker.route.policies();
        }

        @Override
        public List<Policy> backendPolicies() {
            return taker.route.backendPolicies();
        }

        @Override
        public Collection<Policy> allPolicies() {
            return all;
        }

        @Override
        public List<FieldEdits> headerEdits() {
            return List.of(taker.route.requestEdits().getFirst(), taker.route.responseEdits());
        }

        @Override
        public void mistake(String message, String expected) {
            mistakes.add(taker.policiesAt, message, expected);
        }
    }

    private void checkRules(PolicyKind<?> kind, Policy policy, Routable taker) {
        String owner = "\"" + policy.name() + "\"";
        if (kind.identifiesBy(policy) && !taker.authenticates()) {
            String message = owner + " depends on the consumer, but no policy here identifies one";
            mistakes.add(taker.policiesAt, message, "an authenticate policy as well");
        }
        if (kind.has(PolicyKind.Rule.NOT_WITH_GRPC)
                && taker.route.policies().stream().anyMatch(PolicyKind::callsGrpc)) {
            String message = owner + " cannot " + kind.word() + " gRPC calls";
            mistakes.add(taker.policiesAt, message, "a route without grpc-web and transcode");
        }
        boolean choosesFile = taker.route.route().flatMap(Route::files).isPresent()
                && policy instanceof RewritePolicy rewrite
                && rewrite.request().path().isPresent()
                && rewrite.response().isEmpty();
        if (kind.has(PolicyKind.Rule.NEEDS_UPSTREAM)
                && !(taker.route.action() instanceof Action.Forward)
                && !choosesFile) {
            mistakes.add(taker.policiesAt, owner + " has nothing to " + kind.word(), "a route that forwards");
        }
    }

    private RewriteChecks rewrites(Routable taker) {
        List<Policy> policies = taker.route.policies();
        boolean isOpen =
                PathPattern.of(taker.path()).filter(PathPattern::isPrefix).isPresent();
        return new RewriteChecks(
                mistakes,
                policies,
                taker.parameters(),
                taker.route.match().groups(),
                isOpen,
                taker.path().isEmpty(),
                taker.policiesAt);
    }

    /** Reports a certificate rule when no listener requests client certificates. */
    private void checkCertificate(Policy.Authorize authorize, Routable taker) {
        if (authorize.rule().requiresCertificate() && !clientCertificatesRequested) {
            String message = "\"" + authorize.name() + "\" requires a client certificate, but no listener requests one";
            mistakes.add(taker.policiesAt, message, "a listener with tls.client");
        }
    }

    private void checkUpstreams(Routable taker, Action.Forward forward, Map<String, Upstream> upstreams) {
        forward.splitBy().ifPresent(key -> checkKey(key, "the split", taker));
        for (String target : forward.upstreams()) {
            Upstream upstream = upstreams.get(target);
            if (upstream == null) {
                continue;
            }
            String owner = "upstream \"" + upstream.name() + "\"";
            tcp.forwards(upstream, taker.at);
            checkCalls(upstream, owner, taker);
            if (forward.hedge().isPresent()
                    && forward.targets().stream().anyMatch(one -> one.upstream().equals(target))) {
                checkHedge(upstream, owner, taker);
            }
            upstream.balance().key().ifPresent(key -> checkKey(key, owner, taker));
            if (upstream.sticky().orElse(null) instanceof Sticky.Learned learned) {
                checkKey(learned.key(), owner, taker);
            }
        }
    }

    private static String limitName(Upstream upstream) {
        return upstream.limits().concurrency().isPresent() ? "limits.concurrency" : "limits.endpoint-concurrency";
    }

    private void checkHedge(Upstream upstream, String owner, Routable taker) {
        if (upstream.limits().hasConcurrency()) {
            mistakes.add(taker.at, "hedge would exceed " + limitName(upstream) + " of " + owner, "only one of the two");
        }
        if (upstream.sticky().isPresent() || upstream.balance().kind() == Balance.Kind.FIRST) {
            String message = "hedge needs a second endpoint, but " + owner + " allows only one for a request";
            mistakes.add(taker.at, message, "an upstream without sticky and balance: first");
        }
    }

    /** gRPC needs trailers, which HTTP/1.1 has no reliable place for. */
    private void checkCalls(Upstream upstream, String owner, Routable taker) {
        for (Policy policy : taker.route.policies()) {
            if (PolicyKind.callsGrpc(policy) && upstream.protocol() == UpstreamProtocol.HTTP_1_1) {
                String message = "\"" + policy.name() + "\" calls gRPC, but " + owner + " uses HTTP/1.1";
                mistakes.add(taker.policiesAt, message, "protocol: h2 of the upstream");
            }
        }
    }

    /** The key must be available for requests on this route. */
    private void checkKey(RequestKey key, String owner, Routable taker) {
        if (key.requiresConsumer() && !taker.authenticates()) {
            String message = owner + " is keyed by " + key + ", but no policy here identifies a consumer";
            mistakes.add(taker.policiesAt, message, "an authenticate policy as well");
        }
        checkPath(key, owner, taker);
    }

    private void checkPath(RequestKey key, String owner, Routable taker) {
        if (key.kind() == RequestKey.Kind.PATH && !taker.parameters().contains(key.name())) {
            String message = owner + " is keyed by path:" + key.name() + ", but the path has no {" + key.name() + "}";
            mistakes.add(taker.at, message, "a path with that parameter");
        }
    }

    /** Checks upstreams and routes against TCP listeners, which have no request to read values from. */
    static final class TcpChecks {
        private record Use(String listener, String upstream, ConfigLocation place) {}

        private record Named(String listener, ConfigLocation place) {}

        private final Mistakes mistakes;
        private final List<Use> uses = new ArrayList<>();
        private final List<Named> named = new ArrayList<>();
        private final Set<String> listeners = new HashSet<>();

        TcpChecks(Mistakes mistakes) {
            this.mistakes = mistakes;
        }

        /** @param place of its {@code tcp} */
        void listener(Listener listener, ConfigLocation place) {
            if (listener.tcp().isPresent()) {
                listeners.add(listener.name());
            }
            listener.relay()
                    .ifPresent(tcp -> tcp.upstreams().forEach(name -> uses.add(new Use(listener.name(), name, place))));
        }

        void route(Route route, ConfigLocation place) {
            route.match().listeners().forEach(name -> named.add(new Named(name, place)));
        }

        /** Call after all resources are read. */
        void check(Map<String, Upstream> upstreams) {
            for (Use use : uses) {
                Upstream upstream = upstreams.get(use.upstream);
                if (upstream != null) {
                    check(use, upstream);
                }
            }
            for (Named one : named) {
                if (listeners.contains(one.listener)) {
                    String message = "listener \"" + one.listener + "\" has tcp and serves no HTTP requests";
                    mistakes.add(one.place, message, "a listener without tcp");
                }
            }
        }

        private void check(Use use, Upstream upstream) {
            String owner = "upstream \"" + upstream.name() + "\"";
            if (upstream.limits().hasConcurrency()) {
                mistakes.add(
                        use.place,
                        owner + " has " + limitName(upstream) + ", which requires HTTP",
                        "limits.connections");
            }
            if (upstream.sticky().isPresent()) {
                mistakes.add(use.place, owner + " is sticky, which requires HTTP", "balance: { hash: address }");
            }
            if (upstream.protocol() != UpstreamProtocol.HTTP_1_1) {
                String message =
                        owner + " has protocol: " + upstream.protocol().word() + ", which does not apply to tcp";
                mistakes.add(use.place, message, "an upstream without protocol");
            }
            if (!upstream.timeouts().maxAge().isZero()) {
                mistakes.add(
                        use.place,
                        owner + " has max-connection-age, which does not apply to tcp",
                        "an upstream without it");
            }
            if (upstream.credentials().isPresent()) {
                mistakes.add(use.place, owner + " has credentials, which require HTTP", "an upstream without them");
            }
            Balance balance = upstream.balance();
            if (balance.key()
                    .filter(key -> key.kind() != RequestKey.Kind.ADDRESS)
                    .isPresent()) {
                String message = owner + " is keyed by " + balance.key().get() + ", which requires HTTP";
                mistakes.add(use.place, message, "balance: { hash: address }");
            }
        }

        /** HTTP connections are shared between clients, so a PROXY header cannot identify one. */
        void forwards(Upstream upstream, ConfigLocation place) {
            if (upstream.proxyProtocol().isPresent()) {
                String message =
                        "upstream \"" + upstream.name() + "\" has proxy-protocol, which only tcp listeners send";
                mistakes.add(place, message, "an upstream without it");
            }
        }
    }
}
