package io.weir.node.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.node.support.Daemons;
import io.weir.node.testkit.Answer;
import io.weir.node.testkit.Hammer;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.KeepAliveClient;
import io.weir.node.testkit.LiveFiles;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.ProcessCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCli;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Three core nodes and an edge node as real processes, with the service account and role of the rendered chart, beside a real API server.
 * They run in a network namespace, because EndpointSlices reject loopback addresses. The cases build on each other.
 */
@Tag("process")
@Tag("slow")
class ProcessKubernetesTest {
    @Test
    void objectsBecomeRoutesOnAllNodes(@TempDir Path folder) throws Exception {
        ApiServer.PROGRAMS.forEach(program -> assumeTrue(
                ApiServer.isInstalled(program),
                () -> program + " is missing; ./weir test --all installs it with micromamba"));
        Optional<String> obstacle = Namespaces.obstacle();
        assumeTrue(obstacle.isEmpty(), () -> "no network namespaces: " + obstacle.orElseThrow());
        Namespaces.run(Cases.class, folder.resolve("cases.log"), folder.toString());
    }

    static final class Cases {
        private static final int NODES = 4;
        private static final int EDGE = 3;
        private static final int HTTP = 8080;
        private static final int HTTPS = 443;
        private static final String GATEWAY_API = "/apis/gateway.networking.k8s.io/v1/namespaces/shop/";
        private static final String POLICIES = "/apis/weir.io/v1alpha1/namespaces/shop/weirpolicies/";
        private static final String SLICES = "/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/";

        /** They are on port 80. */
        private static final Set<String> INGRESS_PATHS = Set.of("/members", "/sticky", "/broken", "/screened");

        private static final String READY = "{ ready: true }";
        private static final String TERMINATING = "{ ready: false, serving: true, terminating: true }";

        private final TestCa authority = TestCa.root("shop");
        private final List<TestCertificate> issued = new ArrayList<>();
        private final Map<String, TestBackend> pods = new HashMap<>();
        private final CountDownLatch slowArrived = new CountDownLatch(1);
        private final CompletableFuture<Void> slowReleased = new CompletableFuture<>();
        private final Path folder;
        private final ApiServer api;
        private final ProcessCluster cluster;

        private Cases(Path folder, ApiServer api, ProcessCluster cluster) {
            this.folder = folder;
            this.api = api;
            this.cluster = cluster;
        }

        public static void main(String[] arguments) throws Exception {
            Path folder = Path.of(arguments[0]);
            new Namespaces(0).close();
            try (ApiServer api = new ApiServer(folder.resolve("api"))) {
                api.installChart();
                JsonNode pod = api.get("/apis/apps/v1/namespaces/weir/statefulsets/weir")
                        .at("/spec/template/spec");
                assertThat(pod.at("/containers/0/lifecycle/preStop/sleep/seconds")
                                .asInt())
                        .isEqualTo(70);
                assertThat(pod.path("terminationGracePeriodSeconds").asInt()).isEqualTo(430);
                api.issueToken();
                List<String> settings = new ArrayList<>(api.podEnvironment());
                settings.addAll(List.of(
                        "weir.kubernetes.enabled=true",
                        "weir.kubernetes.service=weir/weir",
                        EDGE + ":weir.node.role=edge"));
                // The nodes become ready without a configuration file, a Gateway or even its definition.
                try (ProcessCluster cluster = ProcessCluster.startWithTestClock(
                        folder.resolve("weir"), NODES, "", settings.toArray(String[]::new))) {
                    new Cases(folder, api, cluster).run();
                }
                settings.removeIf(setting -> setting.startsWith(EDGE + ":"));
                withOlderDefinitionsAndFewerRights(folder, api, settings.toArray(String[]::new));
            }
            System.exit(0);
        }

        private static void withOlderDefinitionsAndFewerRights(Path folder, ApiServer api, String[] settings) {
            api.serveOnly("ReferenceGrant", "v1beta1");
            api.serveOnly("ListenerSet", "v1alpha1");
            api.apply(
                    "{ apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: { name: late }, spec: { controllerName: weir.io/gateway-controller } }");
            api.apply("""
    { apiVersion: v1, kind: Service, metadata: { name: far, namespace: weir }, spec: { ports: [{ port: 80 }] } }
    ---
    apiVersion: gateway.networking.k8s.io/v1beta1
    kind: ReferenceGrant
    metadata: { name: shop, namespace: weir }
    spec: { from: [{ group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop }], to: [{ group: "", kind: Service }] }
    ---
    apiVersion: gateway.networking.k8s.io/v1
    kind: HTTPRoute
    metadata: { name: far, namespace: shop }
    spec:
      parentRefs: [{ name: public }]
      rules: [{ matches: [{ path: { type: PathPrefix, value: /far } }], backendRefs: [{ name: far, namespace: weir, port: 80 }] }]
    """);
            String role = "/apis/rbac.authorization.k8s.io/v1/clusterroles/weir-weir";
            String rule =
                    "[{ op: test, path: /rules/4/apiGroups, value: [weir.io] }, { op: replace, path: /rules/4/resources, value: [%s] }]";
            api.patch(role, rule.formatted("nothing"));
            try (ProcessCluster node =
                    ProcessCluster.startWithTestClock(folder.resolve("restricted"), 1, "", settings)) {
                Await.until(
                        () -> "the class is accepted",
                        () -> api.get("/apis/gateway.networking.k8s.io/v1/gatewayclasses/late")
                                .path("status")
                                .toString()
                                .contains("\"True\""));
                Await.until(
                        () -> node.get(0, "/v1/status"),
                        () -> node.get(0, "/v1/status").contains("lacks the right to list and watch weirpolicies"));
                // An unknown policy may restrict any route.
                Cases.await(0, "/far", answer -> answer.status() == 500);

                api.patch(role, rule.formatted("weirpolicies"));
                // The old ReferenceGrant allows the Service, which has no pods.
                Cases.await(0, "/far", answer -> answer.status() == 503);
                Await.until(
                        () -> node.get(0, "/v1/status"),
                        () -> node.get(0, "/v1/status")
                                .contains("listenersets are installed in a version that Weir cannot read"));
            }
        }

        private interface Case {
            void run() throws Exception;
        }

        private void run() throws Exception {
            try {
                run("HTTPS", this::aGatewayARouteAndASecretLeadToHttps);
                run("status", this::statusIsWrittenOnceAndKeepsOtherControllers);
                run("rotation", this::aRenewedSecretIsServedAndIsInNoRevisionOrLog);
                run("bad objects", this::badObjectsAffectOnlyThemselves);
                run("Ingress", this::anIngressGetsItsUsersFromASecretAndItsEvents);
                run("API keys", this::keysFromASecretAreLimitedOverAllNodesAndInNoFile);
                run("guards", this::aPolicyOutlastsAWrongTarget);
                run("probes", this::aPolicyOfAServiceStartsProbes);
                // It starts engine processes on all nodes, which takes long on a busy machine.
                if (Boolean.getBoolean("weir.long")) {
                    run("ModSecurity", this::aBrokenSnippetClosesOnlyItsIngress);
                }
                run("rolling deployment", this::aRollingDeploymentLosesNoRequestAndMakesNoRevision);
                run("takeover", this::noChangeIsLostWhenTheControllersNodeIsKilled);
                run("outage", this::trafficGoesOnWithoutTheApiServerAlsoAfterARestart);
            } catch (AssertionError | RuntimeException e) {
                IntStream.range(0, NODES)
                        .forEach(node -> System.out.println(cluster.node(node).output()));
                throw e;
            }
        }

        private static void run(String name, Case step) throws Exception {
            long begun = System.nanoTime();
            step.run();
            System.out.println(name + ": " + (System.nanoTime() - begun) / 1_000_000 + " ms");
        }

        private void aGatewayARouteAndASecretLeadToHttps() throws IOException {
            api.installGatewayApi();
            api.installChart("--api-versions=gateway.networking.k8s.io/v1/GatewayClass", "--set=edge.enabled=true");
            api.patch(
                    "/api/v1/namespaces/weir/services/weir/status",
                    "[{ op: add, path: /status/loadBalancer, value: { ingress: [{ ip: 192.0.2.7 }] } }]");
            api.apply("""
                    { apiVersion: v1, kind: Namespace, metadata: { name: shop } }
                    ---
                    { apiVersion: v1, kind: Service, metadata: { name: cart, namespace: shop }, spec: { ports: [{ name: web, port: 80 }] } }
                    """);
            TestCertificate certificate =
                    secret("site", authority.leaf("shop").hosts("localhost").issue());
            gateway("public", "{ name: http, protocol: HTTP, port: " + HTTP + " }, " + https(HTTPS, "site"));
            route("cart");
            awaitOnAll("/cart", answer -> answer.status() == 503);

            pod("first", READY);
            awaitOnAll("/cart", answer -> answer.body().equals("first"));
            IntStream.range(0, NODES)
                    .forEach(node -> assertThat(servedWith(HTTPS + node)).contains(certificate.leaf()));
            awaitStatus("gateways/public", "Programmed=True");
            assertThat(api.get(GATEWAY_API + "gateways/public")
                            .at("/status/addresses/0/value")
                            .asString())
                    .isEqualTo("192.0.2.7");
        }

        private void statusIsWrittenOnceAndKeepsOtherControllers() {
            String cart = GATEWAY_API + "httproutes/cart";
            awaitStatus("httproutes/cart", "Accepted=True");
            api.patch(cart + "/status", """
                    - op: add
                      path: /status/parents/-
                      value:
                        controllerName: example.com/other
                        parentRef: { name: other }
                        conditions: [{ type: Accepted, status: "True", reason: Accepted, message: "", lastTransitionTime: "2020-01-01T00:00:00Z" }]
                    """);
            api.patch(
                    cart + "/status",
                    "[{ op: replace, path: /status/parents/0/conditions/0/lastTransitionTime, value: '2021-01-01T00:00:00Z' }]");
            api.patch(
                    cart,
                    "[{ op: add, path: /spec/rules/-, value: { matches: [{ path: { type: Exact, value: /more } }] } }]");
            Await.until(
                    () -> "the second generation",
                    () -> api.get(cart).findValues("observedGeneration").stream()
                            .anyMatch(seen -> seen.asInt() == 2));
            JsonNode written = api.get(cart);
            assertThat(written.at("/status/parents").findValuesAsString("lastTransitionTime"))
                    .contains("2020-01-01T00:00:00Z", "2021-01-01T00:00:00Z");

            route("later");
            awaitStatus("httproutes/later", "Accepted=True");
            assertThat(api.get(cart)).isEqualTo(written);
            // The controller may run on another node, and writes the status without waiting for a slow one.
            Await.until(
                    () -> "a revision for the route: " + cluster.get(0, "/v1/config/revisions"),
                    () -> cluster.get(0, "/v1/config/revisions").contains("HTTPRoute shop/later"));
        }

        private void aRenewedSecretIsServedAndIsInNoRevisionOrLog() throws IOException {
            Path token = Files.writeString(folder.resolve("token"), cluster.token());
            TestCli.run(cluster, folder, token, 0, "backup saved");
            TestCertificate renewed =
                    secret("site", authority.leaf("shop").hosts("localhost").issue());
            awaitServedWith(HTTPS, renewed);
            // The backup names the former Secret, which is gone.
            assertThat(TestCli.run(cluster, folder, token, 0, "restore saved --yes"))
                    .doesNotContain("secret_shop_site");
            List<String> keys = issued.stream()
                    .map(TestCertificate::keyPem)
                    .flatMap(pem ->
                            Stream.of(pem.lines().toList().get(2), base64(pem).substring(120, 160)))
                    .toList();
            assertThat(cluster.get(0, "/v1/config/parts/kubernetes"))
                    .contains("secret:shop/site/")
                    .doesNotContain(keys);
            LiveFiles.read(folder.resolve("weir"))
                    .forEach((file, text) -> assertThat(keys).as(file).noneMatch(text::contains));
        }

        private void badObjectsAffectOnlyThemselves() throws IOException {
            try (ServerSocket taken = new ServerSocket(9000 + 1)) {
                secret("old", authority.leaf("old").hosts("localhost").expired().issue());
                gateway("expired", https(8443, "old"));
                gateway("taken", "{ name: http, protocol: HTTP, port: " + (taken.getLocalPort() - 1) + " }");
                route("beside");
                awaitOnAll("/beside", answer -> answer.status() == 200);
                awaitStatus("gateways/expired", "ResolvedRefs=False InvalidCertificateRef");
                awaitStatus("gateways/taken", "Accepted=False PortUnavailable");

                awaitServedWith(
                        8443,
                        secret("old", authority.leaf("old").hosts("localhost").issue()));
                api.delete(GATEWAY_API + "gateways/taken");
            }
        }

        private void anIngressGetsItsUsersFromASecretAndItsEvents() throws IOException {
            String hash = OpenBSDBCrypt.generate("2y", "word".toCharArray(), new byte[16], 4);
            api.apply("{ apiVersion: v1, kind: Secret, metadata: { name: users, namespace: shop }, data: { auth: '"
                    + base64("ann:" + hash) + "' } }");
            ingress(
                    "members",
                    "nginx.ingress.kubernetes.io/auth-type: basic, nginx.ingress.kubernetes.io/auth-secret: users");
            ingress(
                    "closed",
                    "nginx.ingress.kubernetes.io/auth-type: digest, nginx.ingress.kubernetes.io/auth-secret: users");
            awaitOnAll("/members", answer -> answer.status() == 401);
            assertThat(get(EDGE, "/members", "Authorization: Basic " + base64("ann:word") + "\r\n")
                            .body())
                    .isEqualTo("first");
            Await.until(
                    () -> "an event",
                    () -> api.get("/api/v1/namespaces/shop/events?fieldSelector=involvedObject.name=closed")
                                    .path("items")
                                    .size()
                            == 1);
            Await.until(
                    () -> "an address",
                    () -> api.get("/apis/networking.k8s.io/v1/namespaces/shop/ingresses/members")
                            .at("/status/loadBalancer/ingress/0/ip")
                            .asString()
                            .equals("192.0.2.7"));
        }

        private void keysFromASecretAreLimitedOverAllNodesAndInNoFile() throws IOException {
            String secret =
                    "{ apiVersion: v1, kind: Secret, metadata: { name: keys, namespace: shop }, data: { ann: '%s' } }";
            api.apply(secret.formatted(base64("first-api-key\n")));
            policy(
                    "keys",
                    "HTTPRoute",
                    "keyed",
                    "authenticate: { any-of: [{ api-key: { header: X-Key, keys: 'secret:keys' } }] }");
            policy("quota", "HTTPRoute", "keyed", "rate-limit: { key: consumer, rate: 1/d, burst: 4 }");
            route("keyed");
            awaitOnAll("/keyed", answer -> answer.status() == 401);
            for (String name : List.of("keys", "quota")) {
                Await.until(
                        () -> name + " is accepted",
                        () -> api.get(POLICIES + name).path("status").toString().contains("\"True\""));
            }

            assertThat(IntStream.range(0, 2 * NODES)
                            .map(i -> get(i % NODES, "/keyed", "X-Key: first-api-key\r\n")
                                    .status()))
                    .containsExactly(200, 200, 200, 200, 429, 429, 429, 429);
            String usage = "/v1/usage?by=consumer";
            Await.until(() -> cluster.get(0, usage), () -> cluster.get(0, usage).contains("shop/ann (in key list)"));

            api.apply(secret.formatted(base64("second-api-key")));
            Await.until(
                    () -> "the caller keeps its count",
                    () -> get(EDGE, "/keyed", "X-Key: second-api-key\r\n").status() == 429);
            assertThat(get(EDGE, "/keyed", "X-Key: first-api-key\r\n").status()).isEqualTo(401);
            List<String> hidden = Stream.of("first-api-key", "second-api-key")
                    .flatMap(key -> Stream.of(key, Hashes.sha256(key).substring(0, 8)))
                    .toList();
            LiveFiles.read(folder.resolve("weir"))
                    .forEach((file, text) -> assertThat(hidden).as(file).noneMatch(text::contains));

            api.delete("/api/v1/namespaces/shop/secrets/keys");
            awaitOnAll("/keyed", answer -> answer.status() == 500);
        }

        private void aPolicyOutlastsAWrongTarget() {
            String office = "address: { allow: [192.0.2.0/24] }";
            route("outer");
            policy("office", "HTTPRoute", "outer", office);
            awaitOnAll("/outer", answer -> answer.status() == 403);
            Await.until(
                    () -> "its status",
                    () -> api.get(POLICIES + "office").path("status").toString().contains("outer"));

            policy("office", "HTTPRoute", "typo", office);
            Await.until(
                    () -> "its status",
                    () -> api.get(POLICIES + "office").path("status").toString().contains("FormerTarget"));
            assertThat(get(EDGE, "/outer", "").status()).isEqualTo(403);

            policy("office", "HTTPRoute", "outer, sectionName: typo", office);
            awaitOnAll("/outer", answer -> answer.status() == 500);
            api.delete(POLICIES + "office");
            awaitOnAll("/outer", answer -> answer.status() == 200);
        }

        private void aPolicyOfAServiceStartsProbes() {
            policy("probes", "Service", "cart", "health: { active: { path: /probed } }, balance: least-request");

            Await.until(
                    () -> "a probe",
                    () -> Objects.requireNonNull(pods.get("first")).requests().stream()
                            .anyMatch(request -> request.target().equals("/probed")));

            api.delete(POLICIES + "probes");
            IntStream.range(0, NODES)
                    .forEach(node -> Await.until(
                            () -> "no probes on node " + node,
                            () -> !cluster.get(node, "/v1/config/parts/kubernetes")
                                    .contains("/probed")));
        }

        private void policy(String name, String kind, String target, String fields) {
            api.apply(
                    "{ apiVersion: weir.io/v1alpha1, kind: WeirPolicy, metadata: { name: %s, namespace: shop }, spec: { targetRefs: [{ kind: %s, name: %s }], %s } }"
                            .formatted(name, kind, target, fields));
        }

        private void aBrokenSnippetClosesOnlyItsIngress() {
            String snippet =
                    "nginx.ingress.kubernetes.io/modsecurity-snippet: 'SecRuleEngine On SecAction \"id:1,phase:1,%s\"'";
            ingress("broken", snippet.formatted("denny"));
            ingress("screened", snippet.formatted("deny"));
            awaitOnAll("/screened", answer -> answer.status() == 403);
            awaitOnAll("/broken", answer -> answer.status() == 503);
            Await.until(
                    () -> "an event with the cause",
                    () -> api.get("/api/v1/namespaces/shop/events?fieldSelector=involvedObject.name=broken")
                            .toString()
                            .contains("denny"));
            for (String name : List.of("broken", "screened")) {
                ingress(name, "");
                awaitOnAll("/" + name, answer -> answer.status() == 200);
            }
        }

        private void aRollingDeploymentLosesNoRequestAndMakesNoRevision() throws Exception {
            ingress("sticky", "nginx.ingress.kubernetes.io/affinity: cookie");
            awaitOnAll("/sticky", answer -> answer.status() == 200);
            String cookie = "Cookie: "
                    + get(0, "/sticky", "").header("set-cookie").orElseThrow().split(";")[0] + "\r\n";
            String revision = metric(0, "weir_config_revision");
            // On two cores the common pool has one thread, which the client of the API server needs.
            CompletableFuture<Answer> slow =
                    CompletableFuture.supplyAsync(() -> get(1, "/cart/slow", ""), task -> Daemons.start("slow", task));
            slowArrived.await();
            Hammer load = load(IntStream.range(0, NODES).boxed().toList());
            String old = "first";
            for (String next : List.of("second", "third", "fourth")) {
                pod(next, READY);
                pod(old, TERMINATING);
                for (int node = 0; node < NODES; node++) {
                    int asked = node;
                    Await.until(
                            () -> "only " + next,
                            () -> Stream.generate(() -> get(asked, "/cart", ""))
                                    .limit(8)
                                    .allMatch(answer -> answer.body().equals(next)));
                }
                boolean hasClients = old.equals("first");
                if (hasClients) {
                    IntStream.range(0, NODES)
                            .forEach(node -> assertThat(
                                            get(node, "/sticky", cookie).body())
                                    .isEqualTo("first"));
                }
                api.delete(SLICES + old);
                if (hasClients) {
                    Await.until(
                            () -> "the session moves",
                            () -> get(1, "/sticky", cookie).body().equals(next));
                    slowReleased.complete(null);
                    assertThat(slow.get().body()).isEqualTo("first");
                }
                Objects.requireNonNull(pods.remove(old)).close();
                old = next;
            }
            assertNoneLost(load);
            assertThat(metric(0, "weir_config_revision")).isEqualTo(revision);
        }

        private void noChangeIsLostWhenTheControllersNodeIsKilled() throws IOException {
            int killed = controller().orElseThrow();
            List<Integer> others = IntStream.range(0, NODES)
                    .filter(node -> node != killed)
                    .boxed()
                    .toList();
            Hammer load = load(others);
            List<String> names = IntStream.range(0, 10)
                    .mapToObj(number -> "change-" + number)
                    .toList();
            names.subList(0, 5).forEach(this::route);
            cluster.node(killed).kill();
            long begun = System.nanoTime();
            names.subList(5, 10).forEach(this::route);
            api.delete(GATEWAY_API + "httproutes/later");
            pod("fifth", READY);
            pod("fourth", TERMINATING);
            for (int node : others) {
                names.forEach(
                        name -> await(node, "/" + name, answer -> answer.body().equals("fifth")));
                await(node, "/later", answer -> answer.status() == 404);
            }
            System.out.println("changes are live " + (System.nanoTime() - begun) / 1_000_000 + " ms after the kill");
            names.forEach(name -> awaitStatus("httproutes/" + name, "Accepted=True"));
            assertNoneLost(load);
        }

        private void trafficGoesOnWithoutTheApiServerAlsoAfterARestart() throws IOException {
            api.stop();
            cluster.close();
            cluster.startAll();
            IntStream.range(0, NODES).forEach(node -> {
                assertThat(get(node, "/change-9", "").body()).isEqualTo("fifth");
                assertThat(servedWith(HTTPS + node)).contains(issued.get(1).leaf());
            });

            // The controller has read a token that the API server no longer accepts.
            Await.until(() -> "a controller", () -> controller().isPresent());
            awaitReports(text -> text.contains("the Kubernetes API server is unreachable"));
            Hammer load = load(List.of(0, EDGE));
            api.startAgain();
            api.issueToken();
            route("afterwards");
            awaitOnAll("/afterwards", answer -> answer.status() == 200);
            assertNoneLost(load);
            awaitReports(text -> !text.contains("Kubernetes API server"));
        }

        private void awaitReports(Predicate<String> expected) {
            for (String report : List.of("/v1/status", "/v1/diagnostics")) {
                IntStream.range(0, NODES)
                        .forEach(node -> Await.until(
                                () -> report + " of node " + node + ": " + cluster.get(node, report),
                                () -> expected.test(cluster.get(node, report))));
            }
        }

        private Optional<Integer> controller() {
            return IntStream.range(0, NODES)
                    .filter(node -> metric(node, "weir_kubernetes_controller").startsWith("1"))
                    .boxed()
                    .findFirst();
        }

        private String metric(int node, String name) {
            return cluster.get(node, "/metrics")
                    .lines()
                    .filter(line -> line.startsWith(name))
                    .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                    .findFirst()
                    .orElseThrow();
        }

        private static Hammer load(List<Integer> nodes) {
            List<Integer> ports = nodes.stream().map(node -> HTTP + node).toList();
            return Hammer.start(ports.size(), ports, client -> new Hammer.Target(ports.get(client), "/cart", ""));
        }

        private static void assertNoneLost(Hammer load) {
            load.close();
            assertThat(load.failures()).isEmpty();
            assertThat(load.answers())
                    .isNotEmpty()
                    .filteredOn(answer -> answer.status() != 200)
                    .isEmpty();
        }

        private TestCertificate secret(String name, TestCertificate certificate) {
            issued.add(certificate);
            api.apply(
                    "{ apiVersion: v1, kind: Secret, metadata: { name: %s, namespace: shop }, type: kubernetes.io/tls, data: { tls.crt: '%s', tls.key: '%s' } }"
                            .formatted(name, base64(certificate.chainPem()), base64(certificate.keyPem())));
            return certificate;
        }

        private static String base64(String text) {
            return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
        }

        private static String https(int port, String secret) {
            return "{ name: https, protocol: HTTPS, port: %d, tls: { mode: Terminate, certificateRefs: [{ name: %s }] } }"
                    .formatted(port, secret);
        }

        private void gateway(String name, String listeners) {
            api.apply("""
                    apiVersion: gateway.networking.k8s.io/v1
                    kind: Gateway
                    metadata: { name: %s, namespace: shop }
                    spec: { gatewayClassName: weir, listeners: [%s] }
                    """.formatted(name, listeners));
        }

        private void route(String name) {
            api.apply("""
                    apiVersion: gateway.networking.k8s.io/v1
                    kind: HTTPRoute
                    metadata: { name: %1$s, namespace: shop }
                    spec:
                      parentRefs: [{ name: public }]
                      rules: [{ matches: [{ path: { type: PathPrefix, value: /%1$s } }], backendRefs: [{ name: cart, port: 80 }] }]
                    """.formatted(name));
        }

        private void ingress(String name, String annotations) {
            api.apply("""
                    apiVersion: networking.k8s.io/v1
                    kind: Ingress
                    metadata: { name: %1$s, namespace: shop, annotations: { %2$s } }
                    spec:
                      ingressClassName: weir
                      rules:
                        - http: { paths: [{ path: /%1$s, pathType: Prefix, backend: { service: { name: cart, port: { number: 80 } } } }] }
                    """.formatted(name, annotations));
        }

        /** Starts a backend that responds with its name, and lists it in an EndpointSlice of its own. */
        private void pod(String name, String conditions) throws IOException {
            InetAddress address = InetAddress.getByName(Namespaces.ROUTER);
            TestBackend pod = pods.computeIfAbsent(
                    name,
                    _ -> TestBackend.on(
                            address,
                            connection -> connection.answerAll(request -> {
                                if (request.start().contains("/cart/slow")) {
                                    slowArrived.countDown();
                                    slowReleased.join();
                                }
                                return TestBackend.ok(name);
                            })));
            api.apply("""
                    apiVersion: discovery.k8s.io/v1
                    kind: EndpointSlice
                    metadata: { name: %s, namespace: shop, labels: { kubernetes.io/service-name: cart } }
                    addressType: IPv4
                    ports: [{ name: web, port: %d }]
                    endpoints: [{ addresses: [%s], conditions: %s }]
                    """.formatted(name, pod.port(), Namespaces.ROUTER, conditions));
        }

        /** @param condition {@code Type=Status}, and optionally a space and the reason */
        private void awaitStatus(String object, String condition) {
            Await.until(
                    () -> condition + " in " + api.get(GATEWAY_API + object).path("status"),
                    () -> api.get(GATEWAY_API + object).path("status").findParents("reason").stream()
                            .map(one -> one.path("type").asString() + "="
                                    + one.path("status").asString() + " "
                                    + one.path("reason").asString())
                            .anyMatch(one -> one.startsWith(condition)));
        }

        private void awaitServedWith(int port, TestCertificate certificate) {
            IntStream.range(0, NODES)
                    .forEach(node -> Await.until(
                            () -> "the certificate on port " + (port + node),
                            () -> servedWith(port + node).equals(Optional.of(certificate.leaf()))));
        }

        /** The certificate of a new connection on which a request is answered; through the public Gateway, by a pod. */
        private Optional<Certificate> servedWith(int port) {
            try (SSLSocket socket =
                    (SSLSocket) authority.trusting().getSocketFactory().createSocket("localhost", port)) {
                socket.getOutputStream()
                        .write("GET /cart HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                String status = new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
                return Optional.of(socket.getSession().getPeerCertificates()[0])
                        .filter(_ -> status.endsWith(port < HTTPS + NODES ? "200" : "404"));
            } catch (IOException _) {
                return Optional.empty();
            }
        }

        private static void awaitOnAll(String path, Predicate<Answer> expected) {
            IntStream.range(0, NODES).forEach(node -> await(node, path, expected));
        }

        private static void await(int node, String path, Predicate<Answer> expected) {
            Await.until(
                    () -> path + " on node " + node + ": " + get(node, path, ""),
                    () -> expected.test(get(node, path, "")));
        }

        /** The status is 0 if the request has failed. */
        private static Answer get(int node, String path, String headers) {
            try (KeepAliveClient client = new KeepAliveClient((INGRESS_PATHS.contains(path) ? 80 : HTTP) + node)) {
                return client.get(path, headers);
            } catch (IOException e) {
                return new Answer(0, 0, 0, Map.of(), e.toString());
            }
        }
    }
}
