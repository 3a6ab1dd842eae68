package io.weir.node.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A real kube-apiserver with etcd and without nodes. Its ports are fixed, so it needs a network namespace of its own. */
final class ApiServer implements AutoCloseable {
    static final List<String> PROGRAMS = List.of("etcd", "kube-apiserver", "helm");

    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final String GATEWAY_API = "gateway.networking.k8s.io";
    private static final List<String> GATEWAY_KINDS = List.of(
            "GatewayClass",
            "Gateway",
            "ListenerSet",
            "HTTPRoute",
            "GRPCRoute",
            "TLSRoute",
            "TCPRoute",
            "ReferenceGrant",
            "BackendTLSPolicy");

    private final TestCa authority = TestCa.root("kubernetes");
    private final HttpClient client =
            HttpClient.newBuilder().sslContext(authority.trusting()).build();
    private final String adminToken = UUID.randomUUID().toString();
    private final Path folder;
    private final Process etcd;
    private Process server;

    ApiServer(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        TestCertificate own = authority.leaf("api").addresses("127.0.0.1").issue();
        Files.writeString(folder.resolve("ca.crt"), authority.pem());
        Files.writeString(folder.resolve("api.pem"), own.chainPem() + own.keyPem());
        Files.writeString(folder.resolve("tokens.csv"), adminToken + ",admin,1,system:masters\n");
        etcd = spawn("etcd --data-dir=etcd --unsafe-no-fsync --listen-peer-urls=http://127.0.0.1:2380"
                + " --listen-client-urls=http://127.0.0.1:2379 --advertise-client-urls=http://127.0.0.1:2379");
        server = spawnServer();
        awaitReady();
    }

    static boolean isInstalled(String program) {
        return Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
    }

    /** Each start has a new key for the tokens of service accounts. */
    private Process spawnServer() throws IOException {
        Files.writeString(
                folder.resolve("signing.key"),
                authority.leaf("tokens").rsa().issue().keyPem());
        return spawn("kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=127.0.0.1 --secure-port=6443"
                + " --advertise-address=127.0.0.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/16"
                + " --tls-cert-file=api.pem --tls-private-key-file=api.pem --token-auth-file=tokens.csv --authorization-mode=RBAC"
                + " --service-account-issuer=https://127.0.0.1:6443/" + UUID.randomUUID()
                + " --service-account-key-file=signing.key"
                + " --service-account-signing-key-file=signing.key");
    }

    private Process spawn(String command) throws IOException {
        String[] words = command.split(" ");
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(words[0] + ".log").toFile());
        builder.environment().put("GOGC", "400");
        return builder.start();
    }

    private void awaitReady() {
        Await.until(() -> "the API server is ready", () -> {
            assertThat(server.isAlive()).as(() -> log()).isTrue();
            try {
                return send("GET", "/readyz", "application/json", "").statusCode() == 200;
            } catch (UncheckedIOException _) {
                return false;
            }
        });
    }

    private String log() {
        try {
            return Files.readString(folder.resolve("kube-apiserver.log"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void stop() {
        server.destroyForcibly().onExit().join();
    }

    /** The earlier tokens of service accounts are no longer valid. */
    void startAgain() throws IOException {
        server = spawnServer();
        awaitReady();
    }

    /** What Kubernetes gives a pod, with the paths of the two files. */
    List<String> podEnvironment() {
        return List.of(
                "KUBERNETES_SERVICE_HOST=127.0.0.1",
                "KUBERNETES_SERVICE_PORT=6443",
                "KUBERNETES_CERTS_CA_FILE=" + folder.resolve("ca.crt"),
                "KUBERNETES_AUTH_SERVICEACCOUNT_TOKEN=" + folder.resolve("token"));
    }

    /** Writes a new token of the chart's service account, as the kubelet does. */
    void issueToken() throws IOException {
        JsonNode issued = call(
                "POST", "/api/v1/namespaces/weir/serviceaccounts/weir/token", "application/json", "{\"spec\": {}}");
        Files.writeString(folder.resolve("token"), issued.at("/status/token").asString());
    }

    record Output(int status, String text) {}

    /** Runs Helm for the release {@code weir} of the chart. */
    static Output helm(String verb, String... options) throws IOException {
        List<String> command = new ArrayList<>(List.of("helm", verb, "weir", "../packaging/helm", "--namespace=weir"));
        command.addAll(List.of(options));
        Process helm = new ProcessBuilder(command).start();
        String output = new String(helm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        String errors = new String(helm.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
        int status = helm.onExit().join().exitValue();
        return new Output(status, status == 0 ? output : errors);
    }

    void installChart(String... options) throws IOException {
        Output rendered = helm(
                "template",
                Stream.concat(Stream.of("--include-crds"), Stream.of(options)).toArray(String[]::new));
        assertThat(rendered.status).as(rendered.text).isZero();
        apply("{ apiVersion: v1, kind: Namespace, metadata: { name: weir } }");
        apply(rendered.text);
    }

    /** Helm treats the folder {@code crds} in its own way, which {@link #installChart} does not show. */
    void installWithHelm() throws IOException {
        Output installed = helm(
                "install",
                "--create-namespace",
                "--kubeconfig=" + Files.writeString(folder.resolve("kubeconfig"), ""),
                "--kube-apiserver=https://127.0.0.1:6443",
                "--kube-ca-file=" + folder.resolve("ca.crt"),
                "--kube-token=" + adminToken);
        assertThat(installed.status).as(installed.text).isZero();
    }

    /** The definitions in the folder {@code GATEWAY_API_CRDS}, or else ones without a schema. */
    void installGatewayApi() throws IOException {
        String real = System.getenv().getOrDefault("GATEWAY_API_CRDS", "");
        if (real.isEmpty()) {
            GATEWAY_KINDS.forEach(kind -> apply("""
                    apiVersion: apiextensions.k8s.io/v1
                    kind: CustomResourceDefinition
                    metadata: { name: %1$s.%2$s, annotations: { api-approved.kubernetes.io: unapproved } }
                    spec:
                      group: %2$s
                      scope: %4$s
                      names: { kind: %3$s, plural: %1$s }
                      versions:
                        - name: v1
                          served: true
                          storage: true
                          subresources: { status: {} }
                          schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
                    """.formatted(
                            plural(kind), GATEWAY_API, kind, kind.equals("GatewayClass") ? "Cluster" : "Namespaced")));
        } else {
            for (String kind : GATEWAY_KINDS) {
                apply(Files.readString(Path.of(real, GATEWAY_API + "_" + plural(kind) + ".yaml")));
            }
        }
        for (String kind : GATEWAY_KINDS) {
            Await.until(
                    () -> kind + " is served",
                    () -> send("GET", "/apis/" + GATEWAY_API + "/v1/" + plural(kind), "application/json", "")
                                    .statusCode()
                            == 200);
        }
    }

    /** As an older release of Gateway API does. */
    void serveOnly(String kind, String version) {
        patch(
                "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/" + plural(kind) + "." + GATEWAY_API,
                "[{ op: replace, path: /spec/versions, value: [{ name: v1, served: false, storage: true, %2$s }, { name: %1$s, served: true, storage: false, %2$s }] }]"
                        .formatted(
                                version,
                                "schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }"));
        Await.until(
                () -> kind + " in " + version,
                () -> send("GET", "/apis/" + GATEWAY_API + "/" + version + "/" + plural(kind), "application/json", "")
                                .statusCode()
                        == 200);
    }

    private static String plural(String kind) {
        return (kind.toLowerCase(Locale.ROOT).replaceFirst("cy$", "cie").replaceFirst("ss$", "sse")) + "s";
    }

    /** Creates or replaces each object of the YAML. Unknown fields are errors. */
    void apply(String yaml) {
        for (Object document : new Yaml().loadAll(yaml)) {
            if (document != null) {
                JsonNode object = JSON.valueToTree(document);
                String version = object.path("apiVersion").asString();
                String namespace = object.at("/metadata/namespace").asString();
                call(
                        "PATCH",
                        (version.equals("v1") ? "/api/" : "/apis/") + version
                                + (namespace.isEmpty() ? "" : "/namespaces/" + namespace)
                                + "/" + plural(object.path("kind").asString()) + "/"
                                + object.at("/metadata/name").asString()
                                + "?fieldManager=test&force=true&fieldValidation=Strict",
                        "application/apply-patch+yaml",
                        object.toString());
            }
        }
    }

    JsonNode get(String path) {
        return call("GET", path, "application/json", "");
    }

    /** Returns the response, also if it is an error. */
    JsonNode tryPost(String path, JsonNode object) {
        return read(send("POST", path, "application/json", object.toString()));
    }

    void delete(String path) {
        call("DELETE", path, "application/json", "");
    }

    /** @param yaml a JSON patch */
    void patch(String path, String yaml) {
        call(
                "PATCH",
                path,
                "application/json-patch+json",
                JSON.valueToTree(new Yaml().load(yaml)).toString());
    }

    private JsonNode call(String method, String path, String type, String body) {
        HttpResponse<String> response = send(method, path, type, body);
        assertThat(response.statusCode()).as(path + ": " + response.body()).isBetween(200, 299);
        return read(response);
    }

    private static JsonNode read(HttpResponse<String> response) {
        return JSON.readTree(response.body());
    }

    private HttpResponse<String> send(String method, String path, String type, String body) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:6443" + path))
                .header("Authorization", "Bearer " + adminToken)
                .header("Content-Type", type)
                .timeout(Duration.ofSeconds(Await.SECONDS))
                .method(method, BodyPublishers.ofString(body))
                .build();
        try {
            return client.sendAsync(request, BodyHandlers.ofString()).join();
        } catch (CompletionException e) {
            throw new UncheckedIOException(new IOException(path, e));
        }
    }

    @Override
    public void close() {
        stop();
        etcd.destroyForcibly().onExit().join();
    }
}
