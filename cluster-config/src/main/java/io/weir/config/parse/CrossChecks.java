package io.weir.config.parse;

import io.weir.config.model.AddHeadersPolicy;
import io.weir.config.model.Api;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.HostPort;
import io.weir.config.model.Listener;
import io.weir.config.model.Listener.ListenerTls;
import io.weir.config.model.Policy;
import io.weir.config.model.RequestKey;
import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Route;
import io.weir.config.model.Route.Action;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.Balance;
import io.weir.config.model.Upstream.Sticky;
import io.weir.config.model.Upstream.UpstreamProtocol;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Checks that span several resources. Each is nearly linear in the configuration's size. */
final class CrossChecks {
    /**
     * A route or an API version.
     *
     * @param behind the policies of the last version in its adaptation chain
     * @param path the route's path; empty for an API
     * @param edits its own header edits
     */
    private record Routable(
            List<String> policies,
            List<String> behind,
            Action action,
            boolean files,
            String path,
            List<String> groups,
            List<FieldEdits> edits,
            ConfigLocation policiesAt,
            ConfigLocation at) {
        Set<String> parameters() {
            return PathPattern.of(path).map(PathPattern::parameters).orElse(Set.of());
        }
    }

    private final Mistakes mistakes;
    private final Map<String, ConfigLocation> keys = new HashMap<>();
    private final Map<String, ConfigLocation> credentials = new HashMap<>();
    private final Map<Integer, List<Listener>> byPort = new HashMap<>();
    private final List<Routable> routables = new ArrayList<>();
    private final Map<Listener, ConfigLocation> listenerPolicies = new LinkedHashMap<>();
    private final AmbiguousRoutes ties;
    private final TcpChecks tcp;
    private boolean clientCertificatesRequested;
    private boolean reusing;

    CrossChecks(Mistakes mistakes) {
        this.mistakes = mistakes;
        this.ties = new AmbiguousRoutes(mistakes);
        this.tcp = new TcpChecks(mistakes);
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
        List<Listener> samePort = byPort.computeIfAbsent(address.port(), any -> new ArrayList<>());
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
            if (!(policy instanceof Policy.Errors || policy instanceof Policy.Maintenance)) {
                mistakes.add(
                        place,
                        "\"" + policy.name() + "\" is of the kind "
                                + PolicyKind.of(policy).word() + ", which belongs on routes and APIs",
                        "errors or maintenance");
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

    /** Of a split, the branches that forward are checked: the others do without the policies that need an upstream. */
    private void add(Route route, ConfigLocation policiesAt, ConfigLocation at) {
        List<Route> branches = route.branches();
        boolean forwards = branches.stream().anyMatch(branch -> branch.action() instanceof Action.Forward);
        for (Route branch : branches) {
            if (!forwards || branch.action() instanceof Action.Forward) {
                routables.add(new Routable(
                        route.policies(),
                        List.of(),
                        branch.action(),
                        route.files().isPresent(),
                        route.match().path(),
                        route.match().groups(),
                        List.of(branch.request(), branch.response()),
                        policiesAt,
                        at));
            }
        }
        tcp.route(route, at);
    }

    void api(Api api, MappingReader fields) {
        for (Api.Version version : api.versions()) {
            Set<String> policies = new LinkedHashSet<>(api.policies());
            policies.addAll(version.policies());
            routables.add(new Routable(
                    List.copyOf(policies),
                    behind(api, version),
                    version.to(),
                    false,
                    "",
                    List.of(),
                    List.of(version.request(), version.response()),
                    fields.place("policies"),
                    fields.place()));
        }
        ties.api(api, fields.place());
    }

    private static List<String> behind(Api api, Api.Version version) {
        boolean leadsSomewhere =
                version.adapt().isPresent() && !version.to().targets().isEmpty();
        List<Api.Version> chain = leadsSomewhere ? api.chain(version) : List.of(version);
        return chain.size() == 1 ? List.of() : chain.get(chain.size() - 1).policies();
    }

    /** Call after all resources are read. */
    void check(List<Policy> policies, List<Upstream> upstreams) {
        Map<String, Policy> policyByName = new HashMap<>();
        policies.forEach(policy -> policyByName.put(policy.name(), policy));
        Map<String, Upstream> upstreamByName = new HashMap<>();
        upstreams.forEach(upstream -> upstreamByName.put(upstream.name(), upstream));
        for (Routable taker : routables) {
            checkPolicies(taker, policyByName, upstreamByName);
            checkBehind(taker, policyByName);

            if (taker.action instanceof Action.Forward forward) {
                checkUpstreams(taker, forward, policyByName, upstreamByName);
            }
        }
        listenerPolicies.forEach((listener, place) -> checkListener(named(listener.policies(), policyByName), place));
        ties.check();
        tcp.check(upstreamByName);
    }

    private void checkPolicies(Routable taker, Map<String, Policy> byName, Map<String, Upstream> upstreams) {
        if (taker.policies.isEmpty()) {
            return;
        }
        Map<PolicyKind<?>, String> once = new HashMap<>();
        for (String name : taker.policies) {
            Policy policy = byName.get(name);
            if (policy == null) {
                continue;
            }
            PolicyKind<?> kind = PolicyKind.of(policy);
            if (kind.has(PolicyKind.Rule.ONCE_PER_ROUTE)) {
                String first = once.putIfAbsent(kind, name);
                if (first != null) {
                    String message = "\"" + first + "\" and \"" + name + "\" are both of the kind " + kind.word();
                    mistakes.add(taker.policiesAt, message, "one policy of that kind");
                }
            }
            checkRules(kind, policy, taker, byName);
            checkTemplates(policy, taker, byName);
            kind.check(policy, new CheckedRoute(taker, byName, upstreams, mistakes));
            if (policy instanceof Policy.Authorize authorize) {
                checkCertificate(authorize, taker);
            }
            policy.requestKeys().forEach(key -> checkPath(key, "\"" + name + "\"", taker));
            checkMcp(policy, taker, byName);
        }
    }

    private void checkMcp(Policy policy, Routable taker, Map<String, Policy> byName) {
        boolean needed = policy instanceof Policy.Authorize authorize
                ? authorize.rule().requiresMcp()
                : policy.requestKeys().stream().anyMatch(RequestKey::requiresMcp);
        if (needed
                && named(taker.policies, byName).stream()
                        .noneMatch(other -> PolicyKind.of(other).has(PolicyKind.Rule.READS_MCP))) {
            String message =
                    "\"" + policy.name() + "\" depends on the MCP method or tool, but no policy here reads them";
            mistakes.add(taker.policiesAt, message, "an mcp policy as well");
        }
    }

    private void checkTemplates(Policy policy, Routable taker, Map<String, Policy> byName) {
        if (policy instanceof RewritePolicy rewrite) {
            rewrites(taker, byName).check(rewrite);
        } else if (policy instanceof AddHeadersPolicy headers) {
            rewrites(taker, byName).check(headers);
        } else if (!policy.variables().isEmpty()) {
            rewrites(taker, byName).variables(policy);
        }
    }

    private static List<Policy> named(List<String> names, Map<String, Policy> byName) {
        return names.stream().map(byName::get).filter(Objects::nonNull).toList();
    }

    private record CheckedRoute(
            Routable taker, Map<String, Policy> byName, Map<String, Upstream> upstreams, Mistakes mistakes)
            implements PolicyKind.RouteCheck {
        @Override
        public Optional<Upstream> upstream(String name) {
            return Optional.ofNullable(upstreams.get(name));
        }

        @Override
        public List<Policy> policies() {
            return named(taker.policies, byName);
        }

        @Override
        public List<Policy> backendPolicies() {
            return named(taker.behind, byName);
        }

        @Override
        public Collection<Policy> allPolicies() {
            return byName.values();
        }

        @Override
        public List<FieldEdits> headerEdits() {
            return taker.edits;
        }

        @Override
        public void mistake(String message, String expected) {
            mistakes.add(taker.policiesAt, message, expected);
        }
    }

    private void checkRules(PolicyKind<?> kind, Policy policy, Routable taker, Map<String, Policy> byName) {
        String owner = "\"" + policy.name() + "\"";
        if (kind.identifiesBy(policy) && !authenticates(taker, byName)) {
            String message = owner + " depends on the consumer, but no policy here identifies one";
            mistakes.add(taker.policiesAt, message, "an authenticate policy as well");
        }
        if (kind.has(PolicyKind.Rule.NOT_WITH_GRPC)
                && taker.policies.stream().anyMatch(name -> PolicyKind.callsGrpc(byName.get(name)))) {
            String message = owner + " cannot " + kind.word() + " gRPC calls";
            mistakes.add(taker.policiesAt, message, "a route without grpc-web and transcode");
        }
        boolean choosesFile = taker.files
                && policy instanceof RewritePolicy rewrite
                && rewrite.request().path().isPresent()
                && rewrite.response().isEmpty();
        if (kind.has(PolicyKind.Rule.NEEDS_UPSTREAM) && !(taker.action instanceof Action.Forward) && !choosesFile) {
            mistakes.add(taker.policiesAt, owner + " has nothing to " + kind.word(), "a route that forwards");
        }
    }

    /** The variables in the base version's rewrites must also be available for this version's requests. */
    private void checkBehind(Routable taker, Map<String, Policy> byName) {
        named(taker.behind, byName).forEach(policy -> checkTemplates(policy, taker, byName));
    }

    private RewriteChecks rewrites(Routable taker, Map<String, Policy> byName) {
        List<Policy> policies = named(taker.policies, byName);
        boolean isOpen =
                PathPattern.of(taker.path).filter(PathPattern::isPrefix).isPresent();
        return new RewriteChecks(
                mistakes, policies, taker.parameters(), taker.groups, isOpen, taker.path.isEmpty(), taker.policiesAt);
    }

    /** Reports a certificate rule when no listener requests client certificates. */
    private void checkCertificate(Policy.Authorize authorize, Routable taker) {
        if (authorize.rule().requiresCertificate() && !clientCertificatesRequested) {
            String message = "\"" + authorize.name() + "\" requires a client certificate, but no listener requests one";
            mistakes.add(taker.policiesAt, message, "a listener with tls.client");
        }
    }

    private void checkUpstreams(
            Routable taker, Action.Forward forward, Map<String, Policy> policies, Map<String, Upstream> upstreams) {
        forward.splitBy().ifPresent(key -> checkKey(key, "the split", taker, policies));
        for (String target : forward.upstreams()) {
            Upstream upstream = upstreams.get(target);
            if (upstream == null) {
                continue;
            }
            String owner = "upstream \"" + upstream.name() + "\"";
            tcp.forwards(upstream, taker.at);
            checkCalls(upstream, owner, taker, policies);
            if (forward.hedge().isPresent()
                    && forward.targets().stream().anyMatch(one -> one.upstream().equals(target))) {
                checkHedge(upstream, owner, taker);
            }
            upstream.balance().key().ifPresent(key -> checkKey(key, owner, taker, policies));
            if (upstream.sticky().orElse(null) instanceof Sticky.Learned learned) {
                checkKey(learned.key(), owner, taker, policies);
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
    private void checkCalls(Upstream upstream, String owner, Routable taker, Map<String, Policy> policies) {
        for (String name : taker.policies) {
            if (PolicyKind.callsGrpc(policies.get(name)) && upstream.protocol() == UpstreamProtocol.HTTP_1_1) {
                String message = "\"" + name + "\" calls gRPC, but " + owner + " uses HTTP/1.1";
                mistakes.add(taker.policiesAt, message, "protocol: h2 of the upstream");
            }
        }
    }

    /** The key must be available for requests on this route. */
    private void checkKey(RequestKey key, String owner, Routable taker, Map<String, Policy> byName) {
        if (key.requiresConsumer() && !authenticates(taker, byName)) {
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

    private static boolean authenticates(Routable taker, Map<String, Policy> byName) {
        return taker.policies.stream().anyMatch(name -> byName.get(name) instanceof Policy.Authenticate);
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
