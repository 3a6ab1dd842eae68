import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.stream.Collectors;
import org.yaml.snakeyaml.Yaml;

/** A real API server without nodes, and a backend for all pod addresses. It changes the network, so it needs a namespace of its own. */
final class KubernetesLab {
    static final int POD_PORT = 8080;

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String GATEWAY_API = "/apis/gateway.networking.k8s.io/v1/";

    private final String token = UUID.randomUUID().toString();
    private final HttpClient client;
    private final Lab lab;

    KubernetesLab(Lab lab) throws IOException, InterruptedException {
        this.lab = lab;
        String own = Files.readSymbolicLink(Path.of("/proc/self/ns/net")).toString();
        if (System.getProperty("weir.outer-namespace", own).equals(own)) {
            throw new IOException("start it with ./weir bench kubernetes, which makes a network namespace");
        }
        Lab.output("sh", "-ec", "ip link set lo up; ip address add 10.244.0.1/16 dev lo");
        client = HttpClient.newBuilder().sslContext(Lab.trustingAnybody()).build();
        servePods();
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
    }

    /** Each pod responds with its address. */
    private static void servePods() throws IOException {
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
                spec: { gatewayClassName: weir, listeners: [{ name: http, protocol: HTTP, port: %d }] }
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
        HttpResponse<String> response = send(request(path + "?fieldManager=bench")
                .header("Content-Type", "application/apply-patch+yaml")
                .method("PATCH", BodyPublishers.ofString(object.toString())));
        if (response.statusCode() >= 300) {
            throw new IOException(path + ": " + response.body());
        }
    }

    private void await(String path) throws IOException, InterruptedException {
        String last = "";
        for (int attempt = 0; attempt < 600; attempt++) {
            try {
                HttpResponse<String> response = send(request(path));
                if (response.statusCode() == 200) {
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
