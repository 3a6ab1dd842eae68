import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.yaml.snakeyaml.Yaml;

/** A real API server without nodes, and a backend for all pod addresses. It changes the network, so it needs a namespace of its own. */
final class KubernetesLab {
    static final int POD_PORT = 8080;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String GATEWAY_API = "/apis/gateway.networking.k8s.io/v1/";
    private static final String WEIR_API = "/apis/weir.io/v1alpha1/";
    private static final int CLIENTS = 4;

    private final String token = UUID.randomUUID().toString();
    private final HttpClient client;
    private final Lab lab;

    interface Numbered {
        void run(int number) throws IOException, InterruptedException;
    }

    KubernetesLab(Lab lab) throws IOException, InterruptedException {
        this.lab = lab;
        client = HttpClient.newBuilder().sslContext(Lab.trustingAnybody()).build();
        String key = lab.work.resolve("api.key").toString();
        String certificate = lab.work.resolve("api.crt").toString();
        Lab.output("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=api",
                "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate);
        Path tokens = Files.writeString(lab.work.resolve("tokens.csv"), token + ",admin,1,system:masters\n");
        lab.spawn("etcd", "etcd", "--data-dir=" + lab.work.resolve("etcd"), "--unsafe-no-fsync");
        lab.spawn("api", "kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16",
                "--tls-cert-file=" + certificate, "--tls-private-key-file=" + key, "--token-auth-file=" + tokens,
                "--authorization-mode=RBAC", "--service-account-issuer=https://127.0.0.1:6443",
                "--service-account-key-file=" + key, "--service-account-signing-key-file=" + key);
        await("/readyz");
        define("GatewayClass", "gatewayclasses", "Cluster");
        define("Gateway", "gateways", "Namespaced");
        define("HTTPRoute", "httproutes", "Namespaced");
        define("ListenerSet", "listenersets", "Namespaced");
        apply("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/weirpolicies.weir.io",
                Files.readString(lab.options.root().resolve("packaging/helm/crds/weirpolicies.yaml")));
        await(WEIR_API + "weirpolicies");
    }

    /** Call once, before anything else. Each pod responds with its address. */
    static void servePods() throws IOException, InterruptedException {
        String own = Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
        if (System.getProperty("weir.outer-namespace", own).equals(own)) {
            throw new IOException("start it with ./weir bench kubernetes, which makes a network namespace");
        }
        Lab.output("sh", "-ec", "ip link set lo up; ip address add 10.244.0.1/16 dev lo");
        System.setProperty("sun.net.httpserver.nodelay", "true");
        HttpServer pods = HttpServer.create(new InetSocketAddress(POD_PORT), 0);
        pods.createContext("/", exchange -> {
            byte[] body = exchange.getLocalAddress().getAddress().getHostAddress().getBytes();
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        pods.start();
    }

    private void define(String kind, String plural, String scope) throws IOException, InterruptedException {
        apply("/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + plural + ".gateway.networking.k8s.io", """
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: { annotations: { api-approved.kubernetes.io: unapproved } }
                spec:
                  group: gateway.networking.k8s.io
                  scope: %s
                  names: { kind: %s, plural: %s }
                  versions:
                    - { name: v1, served: true, storage: true, subresources: { status: {} },
                        schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } } }
                """.formatted(scope, kind, plural));
        await(GATEWAY_API + plural);
    }

    Path kubeconfig() throws IOException {
        return Files.writeString(lab.work.resolve("kubeconfig"), """
                current-context: bench
                contexts: [{ name: bench, context: { cluster: bench, user: bench } }]
                clusters: [{ name: bench, cluster: { server: "https://127.0.0.1:6443", certificate-authority: api.crt } }]
                users: [{ name: bench, user: { token: %s } }]
                """.formatted(token));
    }

    void gateway(int port) throws IOException, InterruptedException {
        apply(GATEWAY_API + "gatewayclasses/weir", """
                apiVersion: gateway.networking.k8s.io/v1
                kind: GatewayClass
                spec: { controllerName: weir.io/gateway-controller }
                """);
        apply(GATEWAY_API + "namespaces/default/gateways/public", """
                apiVersion: gateway.networking.k8s.io/v1
                kind: Gateway
                spec:
                  gatewayClassName: weir
                  allowedListeners: { namespaces: { from: Same } }
                  listeners: [{ name: http, protocol: HTTP, port: %d }]
                """.formatted(port));
    }

    /** For the host {@code NAME.example}. */
    void route(String name, String service) throws IOException, InterruptedException {
        apply(GATEWAY_API + "namespaces/default/httproutes/" + name, """
                apiVersion: gateway.networking.k8s.io/v1
                kind: HTTPRoute
                spec:
                  parentRefs: [{ name: public }]
                  hostnames: [%s.example]
                  rules: [{ matches: [{ path: { type: PathPrefix, value: / } }], backendRefs: [{ name: %s, port: 80 }] }]
                """.formatted(name, service));
    }

    /** For the host {@code NAME.example}. */
    void listenerSet(String name, int port) throws IOException, InterruptedException {
        apply(GATEWAY_API + "namespaces/default/listenersets/" + name, """
                apiVersion: gateway.networking.k8s.io/v1
                kind: ListenerSet
                spec:
                  parentRef: { group: gateway.networking.k8s.io, kind: Gateway, name: public }
                  listeners: [{ name: http, protocol: HTTP, port: %d, hostname: %s.example, allowedRoutes: { namespaces: { from: Same } } }]
                """.formatted(port, name));
    }

    /** For the paths from {@code /NAME/0} on. It has the defaults that the real definition would add. */
    void routeOfSet(String set, String name, int paths, String service) throws IOException, InterruptedException {
        String matches = IntStream.range(0, paths)
                .mapToObj(path -> "{ path: { type: PathPrefix, value: /" + name + "/" + path + " } }")
                .collect(Collectors.joining(", "));
        apply(GATEWAY_API + "namespaces/default/httproutes/" + set + "-" + name, """
                apiVersion: gateway.networking.k8s.io/v1
                kind: HTTPRoute
                spec:
                  parentRefs: [{ group: gateway.networking.k8s.io, kind: ListenerSet, name: %s }]
                  hostnames: [%1$s.example]
                  rules: [{ matches: [%s], backendRefs: [{ group: "", kind: Service, name: %s, port: 80, weight: 1 }] }]
                """.formatted(set, matches, service));
    }

    /** The translation accepts it, and a node rejects its keys. */
    void rejectedPolicy(String route) throws IOException, InterruptedException {
        apply("/api/v1/namespaces/default/secrets/keys", "{ apiVersion: v1, kind: Secret, stringData: { jwks: '{' } }");
        apply(WEIR_API + "namespaces/default/weirpolicies/rejected", """
                apiVersion: weir.io/v1alpha1
                kind: WeirPolicy
                spec:
                  targetRefs: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, name: %s }]
                  authenticate: { any-of: [{ jwt: { issuer: "https://id.example", audience: shop, jwks: "secret:keys/jwks" } }] }
                """.formatted(route));
        awaitThat(WEIR_API + "namespaces/default/weirpolicies/rejected", body -> body.contains("secret:default/keys/jwks"));
    }

    void delete(String plural, String name) throws IOException, InterruptedException {
        String path = (plural.equals("weirpolicies") ? WEIR_API : GATEWAY_API) + "namespaces/default/" + plural + "/" + name;
        check(path, send(request(path).DELETE()));
    }

    /** The controller writes those of routes in the order of their names. */
    void awaitAllStatuses() throws IOException, InterruptedException {
        route("zzz", "app");
        while (!hasStatus("zzz")) {
            Thread.sleep(500);
        }
    }

    static void inParallel(int count, Numbered work) throws IOException, InterruptedException {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Callable<Integer>> all = IntStream.range(0, count)
                    .<Callable<Integer>>mapToObj(number -> () -> {
                        work.run(number);
                        return number;
                    })
                    .toList();
            for (Future<Integer> done : clients.invokeAll(all)) {
                done.get();
            }
        } catch (ExecutionException e) {
            throw new IOException(e.getCause());
        } finally {
            clients.shutdownNow();
        }
    }

    boolean hasStatus(String route) throws IOException, InterruptedException {
        return send(request(GATEWAY_API + "namespaces/default/httproutes/" + route)).body().contains("\"Accepted\"");
    }

    void service(String name) throws IOException, InterruptedException {
        apply("/api/v1/namespaces/default/services/" + name, """
                apiVersion: v1
                kind: Service
                spec: { clusterIP: None, ports: [{ name: web, port: 80 }] }
                """);
    }

    void pods(String service, List<String> addresses) throws IOException, InterruptedException {
        String endpoints = addresses.stream()
                .map(address -> "{ addresses: [" + address + "], conditions: { ready: true, serving: true, terminating: false } }")
                .collect(Collectors.joining(", "));
        apply("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/" + service, """
                apiVersion: discovery.k8s.io/v1
                kind: EndpointSlice
                metadata: { labels: { kubernetes.io/service-name: %s } }
                addressType: IPv4
                ports: [{ name: web, port: %d }]
                endpoints: [%s]
                """.formatted(service, POD_PORT, endpoints));
    }

    private void apply(String path, String yaml) throws IOException, InterruptedException {
        ObjectNode object = JSON.valueToTree(new Yaml().load(yaml));
        object.withObjectProperty("metadata").put("name", path.substring(path.lastIndexOf('/') + 1));
        check(path, send(request(path + "?fieldManager=bench")
                .header("Content-Type", "application/apply-patch+yaml")
                .method("PATCH", BodyPublishers.ofString(object.toString()))));
    }

    private static void check(String path, HttpResponse<String> response) throws IOException {
        if (response.statusCode() >= 300) {
            throw new IOException(path + ": " + response.body());
        }
    }

    private void await(String path) throws IOException, InterruptedException {
        awaitThat(path, body -> true);
    }

    private void awaitThat(String path, Predicate<String> expected) throws IOException, InterruptedException {
        String last = "";
        for (int attempt = 0; attempt < 600; attempt++) {
            try {
                HttpResponse<String> response = send(request(path));
                if (response.statusCode() == 200 && expected.test(response.body())) {
                    return;
                }
                last = response.body();
            } catch (IOException e) {
                last = e.toString();
            }
            Thread.sleep(100);
        }
        throw new IOException("the API server does not serve " + path + ": " + last);
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("https://127.0.0.1:6443" + path)).header("Authorization", "Bearer " + token);
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }
}
