package io.weir.node.warmup;

import io.weir.config.model.Credential;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.model.Policy;
import io.weir.config.model.Upstream;
import io.weir.config.parse.PolicyKind;
import io.weir.node.auth.token.ThrowawayIssuer;
import io.weir.node.dataplane.WarmUpClient.Target;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * The configuration of the private gateway. It takes from the live one only which protocols and kinds of policy occur, so no address, file
 * or secret of that one can be reached. Pure.
 *
 * @param targets the listeners for the client
 * @param backends the listeners that stand for upstreams
 */
record WarmUpPlan(List<Target> targets, List<Target> backends, List<Route> routes) {
    static final String CERTIFICATE = "warm-up";
    static final String JWT = "jwt";
    static final String API_KEY = "api-key";
    static final String JSON =
            "{\"id\":7,\"status\":\"open\",\"items\":[{\"sku\":\"a-1\",\"quantity\":2,\"price\":9.5}]}";

    static final String TCP = "tcp";
    private static final String LIMIT = "rate-limit";
    private static final String AUTHORIZE = "authorize";

    /** An example of each kind that works without the cluster and without another server, by the kind's word. */
    static final Map<String, String> SAMPLES = Map.ofEntries(
            Map.entry("add-headers", "{ response: { X-Path: \"{request.path}\" } }"),
            Map.entry("address", "{ allow: [127.0.0.0/8] }"),
            Map.entry("cache", "{ memory: 1MiB }"),
            Map.entry("compress", "{}"),
            Map.entry("cors", "{ origins: [\"https://warm-up.invalid\"] }"),
            Map.entry("csrf", "{}"),
            Map.entry("decompress", "{}"),
            Map.entry("errors", "{ pages: [{ body: sorry }] }"),
            Map.entry("graphql", "{ max-depth: 10 }"),
            Map.entry("headers", "{ request: { set: { X-Team: green } }, response: { set: { X-Team: green } } }"),
            Map.entry("hsts", "{ max-age: 365d }"),
            Map.entry("maintenance", "{ allow: [127.0.0.0/8] }"),
            Map.entry("nginx-headers", "{}"),
            Map.entry("request-id", "{}"),
            Map.entry("request-limits", "{ body: 1MiB }"),
            Map.entry("rewrite", "{ request: { headers: { set: { X-Path: \"{request.path}\" } } } }"),
            Map.entry("security-headers", "{}"),
            Map.entry(
                    "transform",
                    "{ response: { formats: [application/xml, application/json], from: application/json } }"),
            Map.entry(
                    "validate",
                    "{ schema: { type: object, required: [id], properties: { id: { type: integer }, items: { type: array } } } }"));

    /** @param name also the first segment of its paths, and the credential or the sample that it has */
    record Route(String name, List<String> policies) {}

    static WarmUpPlan of(GatewayConfig live) {
        Set<Target> targets = new LinkedHashSet<>();
        live.listeners().forEach(listener -> targets.addAll(targets(listener)));
        Set<Target> backends = new LinkedHashSet<>(List.of(target("backend", false, false)));
        live.upstreams().forEach(upstream -> backends.add(backend(upstream)));
        return new WarmUpPlan(List.copyOf(targets), List.copyOf(backends), routes(live));
    }

    /** The client has no HTTP/3. Those requests share most of their path with HTTP/2. */
    private static List<Target> targets(Listener listener) {
        boolean tls = listener.tls().isPresent();
        if (listener.tcp().isPresent()) {
            return List.of(new Target(TCP, false, false));
        }
        return listener.tls().map(Listener.ListenerTls::protocols).orElse(listener.protocols()).stream()
                .map(protocol -> target("public", tls, !protocol.equals("http/1.1")))
                .toList();
    }

    private static Target backend(Upstream upstream) {
        return target("backend", upstream.tls().isPresent(), upstream.protocol() != Upstream.UpstreamProtocol.HTTP_1_1);
    }

    private static Target target(String role, boolean tls, boolean http2) {
        return new Target(role + (tls ? "-tls" : "") + (http2 ? "-h2" : ""), tls, http2);
    }

    private static List<Route> routes(GatewayConfig live) {
        Set<String> kinds = new TreeSet<>();
        Set<String> credentials = new TreeSet<>();
        for (Policy policy : live.policies()) {
            kinds.add(PolicyKind.of(policy).word());
            if (policy instanceof Policy.Authenticate authenticate) {
                // The other credentials share the filter, and what follows it, with API keys.
                authenticate
                        .requirement()
                        .credentials()
                        .forEach(one -> credentials.add(one instanceof Credential.Jwt ? JWT : API_KEY));
            }
        }
        List<Route> routes = new ArrayList<>();
        for (String credential : credentials) {
            List<String> policies = new ArrayList<>(List.of(credential));
            if (kinds.contains(AUTHORIZE)) {
                policies.add(AUTHORIZE);
            }
            if (kinds.contains(LIMIT)) {
                policies.add(credential + "-limit");
            }
            routes.add(new Route(credential, policies));
        }
        routes.add(new Route("plain", kinds.contains(LIMIT) ? List.of(LIMIT) : List.of()));
        kinds.stream().filter(SAMPLES::containsKey).forEach(kind -> routes.add(new Route(kind, List.of(kind))));
        return routes;
    }

    boolean has(String route) {
        return routes.stream().anyMatch(one -> one.name.equals(route));
    }

    /** The first step of the configuration. The system chooses the ports, which the second one needs. */
    String backendsOnly() {
        return document(backends.stream().map(this::listener).toList(), backendRoutes());
    }

    /** @param ports of the backends, by their names */
    String complete(ToIntFunction<String> ports, String apiKeySha256) {
        List<String> listeners = new ArrayList<>();
        backends.forEach(one -> listeners.add(listener(one)));
        targets.forEach(one -> listeners.add(listener(one)));
        List<String> all = new ArrayList<>(backendRoutes());
        for (Route route : routes) {
            for (int i = 0; i < backends.size(); i++) {
                all.add("{ name: %s-%s, match: { path: /%s/%s/** }, policies: %s, to: %s }"
                        .formatted(
                                route.name,
                                i,
                                route.name,
                                i,
                                route.policies,
                                backends.get(i).listener()));
            }
        }
        List<String> upstreams = backends.stream()
                .map(one -> "{ name: %s, endpoints: [\"127.0.0.1:%s\"]%s%s }"
                        .formatted(
                                one.listener(),
                                ports.applyAsInt(one.listener()),
                                one.http2() ? ", protocol: h2" : "",
                                one.tls() ? ", tls: { verify: false }" : ""))
                .toList();
        List<String> policies = routes.stream()
                .flatMap(route -> route.policies.stream())
                .distinct()
                .map(name -> "{ name: " + name + ", " + policy(name) + " }")
                .toList();
        return document(listeners, all)
                + list("upstreams", upstreams)
                + list("policies", policies)
                + list("consumers", List.of("{ name: warm-up, api-keys: [{ sha256: \"" + apiKeySha256 + "\" }] }"));
    }

    private static String policy(String name) {
        return switch (name) {
            case JWT ->
                "authenticate: { any-of: [{ jwt: { issuer: \"%s\", audience: %s, jwks: \"file:jwks.json\" } }] }"
                        .formatted(ThrowawayIssuer.ISSUER, ThrowawayIssuer.AUDIENCE);
            case API_KEY -> "authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] }";
            case AUTHORIZE -> "authorize: { any-of: [{ scope: read }, { method: GET }, { method: POST }] }";
            case JWT + "-limit" -> "rate-limit: { key: \"claim:sub\", rate: 100/s }";
            case API_KEY + "-limit" -> "rate-limit: { key: consumer, rate: 100000/s }";
            case LIMIT -> "rate-limit: { key: address, rate: 100000/s }";
            default -> name + ": " + SAMPLES.get(name);
        };
    }

    /** A short response, one that is worth compressing, and one that may be cached. */
    private List<String> backendRoutes() {
        String route =
                "{ name: %s, priority: 1, match: { listeners: %s, path: \"%s\" }, respond: { body: '%s', content-type: application/json }%s }";
        List<String> on = backends.stream().map(Target::listener).toList();
        String large = "[" + (JSON + ",").repeat(20) + JSON + "]";
        return List.of(
                route.formatted("backend", on, "/**", JSON, ""),
                route.formatted("backend-large", on, "/{route}/{backend}/orders", large, ""),
                route.formatted(
                        "backend-cached",
                        on,
                        "/cache/**",
                        JSON,
                        ", response-headers: { set: { Cache-Control: max-age=60 } }"));
    }

    private String listener(Target target) {
        String kind = target.listener().equals(TCP)
                ? "tcp: { to: backend }"
                : target.tls()
                        ? "tls: { certificates: [" + CERTIFICATE + "] }"
                        : target.http2() ? "protocols: [http/1.1, h2c]" : "protocols: [http/1.1]";
        // So that some upstream responses have a Connection header, and some connections end. The client behind a TCP
        // listener cannot reconnect.
        boolean relays = targets.stream().anyMatch(one -> one.listener().equals(TCP));
        String age = target.listener().equals("backend") && !relays ? ", max-connection-age: 300ms" : "";
        return "{ name: " + target.listener() + ", address: \"127.0.0.1:0\", " + kind + age + " }";
    }

    /** The files of the certificate are never read. */
    private static String document(List<String> listeners, List<String> routes) {
        return "weir: 1\n"
                + list(
                        "certificates",
                        List.of("{ name: " + CERTIFICATE + ", chain: \"file:chain.pem\", key: \"file:key.pem\" }"))
                + list("listeners", listeners)
                + list("routes", routes);
    }

    private static String list(String name, List<String> items) {
        return items.stream().collect(Collectors.joining(",\n  ", name + ": [", "]\n"));
    }
}
