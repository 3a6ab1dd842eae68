package io.weir.node.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.cli.Cli;
import io.weir.cli.Terminal;
import io.weir.node.certificates.local.CertFolder;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NeedsFeature.Feature;
import io.weir.node.testkit.Pebble;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The steps of the README on three nodes, in their order, and then the other commands. The CLI finds the nodes by itself. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("cluster")
@Tag("slow")
class CliEndToEndTest {
    private static final String DOCUMENT = """
            weir: 1 # hunter2
            listeners:
              - { name: public, address: "127.0.0.1:@PORT@" }
            upstreams:
              - { name: app, endpoints: ["%s", "%s"], sticky: { key: "header:X-Session" } }
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
              - { name: once, rate-limit: { key: address, rate: 1/h, burst: 1 } }
              - { name: works, maintenance: { enabled: false } }
              - { name: stored, cache: { memory: 16MiB } }
            apis:
              - { name: orders, path: /orders, versioning: { by: path }, versions: [{ name: v1, to: app }] }
            routes:
              - { name: hello, match: { path: /hello/** }, policies: [works], to: app }
              - { name: private, match: { path: /private }, policies: [keys], to: app }
              - { name: limited, match: { path: /limited }, policies: [once], to: app }
              - { name: cached, match: { path: /cached }, policies: [stored], to: app }
              - { name: report, match: { path: /report }, request-headers: { set: { name: hunter2 } }, to: app }
            """;
    private static final Map<String, String> ENVIRONMENT = new ConcurrentHashMap<>();

    @TempDir
    private static Path folder;

    private static TestBackend one;
    private static TestBackend two;
    private static EmbeddedCluster cluster;
    private static String key = "";
    private static volatile long reportMillis;

    private record Output(String out, String err) {}

    @BeforeAll
    static void start() throws IOException {
        one = TestBackend.answering(request -> respond(request, "one"));
        two = TestBackend.answering(request -> respond(request, "two"));
        cluster = EmbeddedCluster.startWithTls(folder, 3, DOCUMENT.formatted(one.address(), two.address()));
        ENVIRONMENT.putAll(Map.of("HOME", folder.toString(), "WEIR_NODE_DATA_DIR", folder.toString()));
    }

    private static String respond(WireMessage request, String name) {
        long end = System.nanoTime() + reportMillis * 1_000_000;
        while (System.nanoTime() < end) {
            Await.briefly();
        }
        String response = TestBackend.ok(name).replaceFirst("\r\n", "\r\nCache-Control: max-age=600\r\n");
        if (request.target().startsWith("/moved")) {
            return response.replace("200 OK", "404 Not Found");
        }
        return request.toString().contains("/hello/broken") ? response.replace("200 OK", "500 Broken") : response;
    }

    @AfterAll
    static void stop() {
        one.close();
        two.close();
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    @Order(1)
    void addsAConsumer() {
        key = weir("key new zoë --part main").strip();
        String second = weir("key new zoë --name next --scope read --expires 30d --group gold")
                .strip();
        assertThat(statuses("/private", key)).containsOnly(200);
        assertThat(statuses("/private", second)).containsOnly(200);
        assertThat(statuses("/private", "wrong")).containsOnly(401);
        assertThat(weir("get consumers")).containsPattern("zoë +- +gold +2 +main");
        assertThat(weir("show")).contains("# hunter2").doesNotContain(key);
    }

    @Test
    @Order(2)
    void seesItsTraffic() {
        awaitOutput("usage --by consumer", "zoë +6 ");
        assertThat(weir("logs --consumer zoë"))
                .contains("node-0", "node-1", "node-2", "/private")
                .doesNotContain(" 401 ");
        assertThat(weir("describe consumer zoë")).contains("requests: 6");
        assertThat(weir("usage --by consumer -o csv")).contains("\"zoë\",6");
    }

    @Test
    @Order(3)
    void findsOutWhyARequestGets404() {
        assertThat(statuses("/hi/you", "")).containsOnly(404);
        String url = "http://127.0.0.1:" + cluster.dataPort(0);
        assertThat(weir("explain GET " + url + "/hi/you")).contains("404").containsPattern("hello +no +.*path");
        assertThat(weir("explain curl -s -H X-Colour:red -d a=1 " + url + "/hello/you"))
                .contains("POST /hello/you", "red");
    }

    @Test
    @Order(4)
    void deploysAChangedRouteWithConfirm() throws IOException {
        write("next.yaml", weir("show").replace("/hello/", "/hi/"));
        assertThat(run(1, "diff next.yaml").out).contains("route hello", "+  - { name: hello, match: { path: /hi/**");
        assertThat(run(1, "what-if next.yaml").out).contains("/hi/you", "-> hello");
        weir("apply next.yaml --dry-run");
        assertThat(statuses("/hi/you", "")).containsOnly(404);
        assertThat(run(0, "apply next.yaml --confirm 5m -m kürzer").err).contains("weir confirm");
        assertThat(statuses("/hi/you", "")).containsOnly(200);
        assertThat(run(1, "status").out).contains("confirmation");
        weir("confirm");
        assertThat(weir("diff next.yaml")).isEmpty();
        assertThat(run(0, "apply next.yaml").err).contains("No changes");
        assertThat(weir("history")).containsPattern("routes/hello changed +kürzer");
    }

    @Test
    @Order(5)
    void rollsItBack() {
        weir("rollback");
        assertThat(statuses("/hi/you", "")).containsOnly(404);
        assertThat(weir("show --diff")).contains("route hello");
        weir("apply next.yaml --confirm 5m");
        weir("rollback --dry-run");
        assertThat(statuses("/hi/you", "")).containsOnly(200);
        weir("rollback");
        assertThat(statuses("/hi/you", "")).containsOnly(404);
        run(2, "confirm");
        assertThat(run(2, "rollback").err).contains("was a rollback already");
        assertThat(run(2, "rollback r1").err).contains("--yes to delete consumers/zoë");
        assertThat(weir("show r1")).contains("/hello/").doesNotContain("zoë");
    }

    @Test
    @Order(6)
    void drainsAnEndpoint() {
        change("drain app/" + one.address());
        awaitBackends("two");
        assertThat(run(1, "get endpoints --only-bad -o name").out).isEqualTo("app/" + one.address() + "\n");
        assertThat(run(Set.of(0, 1), "drain app/" + two.address()).err).contains("app has no healthy endpoint left");
        awaitOutput("status", "all endpoints drained");
        awaitOutput("status", "The cluster survives the failure of 1 more core node\\.");
        change("undrain app/" + two.address());
        change("undrain app/" + one.address());
        awaitBackends("one", "two");
    }

    @Test
    @Order(7)
    void findsTheSlowestRoute() throws IOException {
        // Slower than all before it, however busy the machine was.
        reportMillis =
                200 + json("usage --sort p99").at("/rows/0/figures/p99Millis").asLong() * 11 / 10;
        try {
            get(1, "/report", "");
        } finally {
            reportMillis = 0;
        }
        awaitOutput("usage --sort p99", "UNITS\nreport ");
        awaitOutput("logs --slower 200ms --route report", "node-1 .*/report");
    }

    @Test
    @Order(8)
    @Tag("process")
    void renewsACertificate() throws Exception {
        try (Pebble pebble = new Pebble(folder)) {
            pebble.start(cluster.dataPort(0), cluster.tlsPort(0), false);
            write("tls.yaml", """
                    weir: 1
                    listeners: [{ name: secure, address: "127.0.0.1:%d", tls: { certificates: [shop] } }]
                    certificates:
                      - { name: shop, acme: { directory: "%s", hosts: [shop.example.com], trust: "file:acme-ca.pem" } }
                    """.formatted(cluster.tlsPort(0), pebble.directory()));
            weir("apply tls.yaml --part tls");
            awaitOutput("cert list", "shop.example.com +held");
            Await.until(() -> "the certificate", () -> served(pebble, 0).isPresent());
            Certificate old = served(pebble, 0).orElseThrow();
            change("cert order shop");
            Await.until(
                    () -> "a new certificate on all nodes",
                    () -> IntStream.range(0, 3)
                            .allMatch(node -> !served(pebble, node).orElse(old).equals(old)));
            weir("delete part tls --yes");
        }
    }

    @Test
    @Order(8)
    void uploadsACertificate() throws Exception {
        CertFolder.Leaf leaf = new CertFolder(folder.resolve("own"), Instant.now()).server(List.of());
        change("cert upload own " + folder.relativize(leaf.chain()) + " " + folder.relativize(leaf.key()));
        awaitOutput("cert list", "own +uploaded");
        change("delete certificate own --yes");
    }

    @Test
    void appliesSeveralPartsAndEditsOne() throws IOException {
        write("a.yaml", "weir: 1\nroutes: [{ name: a, match: { path: /a }, to: b }]\n");
        write("b.yaml", "weir: 1\nupstreams: [{ name: b, endpoints: ['" + one.address() + "'] }]\n");
        assertThat(run(2, "apply a.yaml --part a").err).contains("a.yaml:2:");
        weir("apply a.yaml b.yaml");
        assertThat(weir("diff a.yaml")).isEmpty();
        assertThat(weir("what-if a.yaml")).startsWith("0 of");
        ENVIRONMENT.put("EDITOR", "sed -i s:/a:/edited:");
        weir("edit --part a");
        assertThat(statuses("/edited", "")).containsOnly(200);
        ENVIRONMENT.put("EDITOR", "sed -i s:match:mistake:");
        Path kept =
                Path.of(run(2, "edit --part a").err.split("your text is in ")[1].strip());
        assertThat(kept).content().contains("mistake");
        Files.delete(kept);
        run(2, "delete route a");
        weir("delete route a --yes");
        assertThat(statuses("/edited", "")).containsOnly(404);
    }

    @Test
    void weighsAndRegistersEndpoints() {
        weir("weight app/" + two.address() + " 0");
        awaitBackends("one");
        weir("rollback");
        try (TestBackend three = TestBackend.saying("three")) {
            change("register app/" + three.address() + " --ttl 5m");
            awaitBackends("one", "two", "three");
            change("delete registration app/" + three.address() + " --yes");
            awaitBackends("one", "two");
        }
    }

    @Test
    void holdsAndReleasesAnUpstream() {
        change("hold app --for 10m");
        CompletableFuture<Integer> status =
                CompletableFuture.supplyAsync(() -> get(1, "/hello/x", "").status());
        Await.until(
                () -> "a held request", () -> cluster.get(0, "/v1/concurrency").matches("(?s).*\"held\" ?: ?1.*"));
        assertThat(cluster.get(0, "/v1/status")).contains("on hold until");
        change("release app --rate 100/s");
        assertThat(status.join()).isEqualTo(200);
    }

    @Test
    void switchesMaintenanceAndPurges() {
        change("maintenance on");
        awaitStatus("/hello/x", "", 503);
        change("maintenance reset works");
        awaitStatus("/hello/x", "", 200);
        get(0, "/cached", "");
        int fetched = one.requests().size() + two.requests().size();
        change("purge --all");
        Await.until(
                () -> "a new fetch",
                () -> get(0, "/cached", "").status() == 200
                        && one.requests().size() + two.requests().size() > fetched);
    }

    @Test
    void resetsALimit() {
        awaitStatus("/limited", "", 429);
        assertThat(weir("limit show once 127.0.0.1")).containsPattern("once +127.0.0.1 +0");
        assertThat(weir("limit reset once 127.0.0.1")).containsPattern("once +127.0.0.1 +1");
    }

    @Test
    void revokesAKey() throws IOException {
        JsonNode issued = json("key new leaky --part consumers");
        assertThat(change("revoke api-key " + issued.path("sha256").asString()))
                .contains("revoked API key", "of leaky");
        awaitStatus("/private", issued.path("key").asString(), 401);
        change("delete revocation --yes " + weir("get revocations -o name").strip());
        awaitStatus("/private", issued.path("key").asString(), 200);
    }

    @Test
    void followsLogsUntilTheTokenIsRevoked() throws Exception {
        write("viewer", change("token new reader --expires 1h"));
        assertThat(run(2, "purge --all --token-file viewer").err).contains("operator");
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        CompletableFuture<Integer> following =
                CompletableFuture.supplyAsync(() -> execute("logs -f --token-file viewer", out, out));
        Await.until(
                () -> "a line: " + out.toString(UTF_8),
                () -> get(2, "/hello/new", "").status() == 200
                        && out.toString(UTF_8).contains("/hello/new"));
        change("token revoke reader --yes");
        assertThat(following.get(Await.SECONDS, TimeUnit.SECONDS)).isEqualTo(2);
    }

    @Test
    void showsLiveRates() {
        CompletableFuture<Void> seen = CompletableFuture.runAsync(
                () -> awaitOutput("top endpoints --seconds 1", "app +" + one.address() + " +[1-9]"));
        Await.until(() -> "a sample", () -> get(1, "/hello/x", "").status() == 200 && seen.isDone());
        seen.join();
    }

    @Test
    void listsMutesAndResolvesErrors() throws IOException {
        get(1, "/hello/broken", "");
        awaitOutput("errors --status 5xx --upstream app", "open +1 +500 .*hello");
        String id = weir("errors list")
                .lines()
                .filter(line -> line.contains(" 500 "))
                .findFirst()
                .orElseThrow()
                .split(" ")[0];
        assertThat(weir("describe error " + id)).contains("/hello/broken");
        assertThat(weir("errors mute " + id + " --for 1h")).contains("muted");
        assertThat(weir("errors resolve " + id)).contains("resolved");
        assertThat(weir("errors")).doesNotContain(id);
    }

    @Test
    void listsAndDescribesEveryKind() {
        get(0, "/hello/x", "X-Session: s\r\n");
        awaitOutput("get sessions app", "\napp ");
        for (String kind : weir("completion words -- weir get ")
                .lines()
                .filter(word -> !Feature.isLeftOut("/v1/" + word))
                .toList()) {
            weir("get " + kind + " -o wide");
            weir("get " + kind + " -o name")
                    .lines()
                    .limit(1)
                    .forEach(name ->
                            assertThat(weir("describe " + kind + " " + name)).isNotBlank());
        }
        assertThat(weir("get versions -o name")).isEqualTo("orders/v1\n");
        assertThat(weir("get limits -o name")).isEqualTo("once\n");
    }

    @Test
    void examinesAllNodesAndBundlesNoSecrets() throws IOException {
        awaitOutput("doctor", "(?s)node-0 +ports +ok.*node-1 +clock +ok.*node-2 +cluster-tls +ok +the certificate");
        StringBuilder all = new StringBuilder();
        try (ZipFile zip =
                new ZipFile(folder.resolve(weir("debug bundle").strip()).toFile())) {
            for (ZipEntry entry : zip.stream().toList()) {
                all.append(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
            }
        }
        assertThat(all).contains("request-headers", "node-2", "weir_").doesNotContain("hunter2", cluster.token());
    }

    @Test
    void sendsAFoundTokenToItsNodesOnly() {
        assertThat(weir("token whoami --server " + cluster.admin(2, ""))).contains("role: admin");
        assertThat(run(2, "status --server http://" + one.address()).err).contains("no token");
    }

    @Test
    void noticesARouteThatIsGoneAndRevertsOnlyThatChange() throws IOException {
        String part = "weir: 1\nroutes: [{ name: search, match: { path: /search/** }, respond: { body: found } }]\n";
        write("search.yaml", part);
        change("apply search.yaml --part search");
        assertThat(statuses("/search/a", "")).containsOnly(200);
        write("search.yaml", part.replace("/search/", "/serach/"));

        assertThat(run(0, "apply search.yaml").err()).contains("3 of ", "status: 200 -> 404 no-route");
        String bad = DataFormat.JSON
                .mapper()
                .readTree(run(Set.of(0, 1), "status -o json").out())
                .path("revision")
                .asString();
        assertThat(statuses("/search/b", "")).containsOnly(404);
        assertThat(statuses("/never", "")).containsOnly(404);
        Await.until(
                () -> "status names the revision",
                () -> statuses("/search/b", "").contains(404)
                        && run(Set.of(0, 1), "status")
                                .out()
                                .contains("search served before. To undo: weir revert " + bad));

        weir("key new latecomer --part search");
        change("revert " + bad);
        assertThat(statuses("/search/b", "")).containsOnly(200);
        assertThat(weir("get consumers")).contains("latecomer");
        assertThat(run(Set.of(0, 1), "status").out()).doesNotContain("search served before");

        change("apply search.yaml --yes --confirm 10m");
        Await.until(
                () -> "an automatic rollback", () -> statuses("/search/c", "").equals(List.of(200, 200, 200)));
        awaitOutput("status", "is an automatic rollback: .* lost their route");
        assertThat(run(2, "confirm").err()).contains("was rolled back: ");
    }

    @Test
    void rollsBackAChangeAfterWhichTheBackendFindsNothing() throws IOException {
        String part = "weir: 1\nupstreams: [{ name: store, endpoints: ['" + one.address()
                + "'] }]\nroutes: [{ name: store, match: { path: /store/** }, to: store }]\n";
        write("store.yaml", part);
        change("apply store.yaml --part store");
        for (int i = 0; i < 10; i++) {
            assertThat(statuses("/store/moved", "")).containsOnly(200);
        }
        assertThat(weir("usage --route store -o csv")).contains("store,30,");
        write("store.yaml", part.replace("to: store", "path-rewrite: { strip-prefix: /store }, to: store"));

        change("apply store.yaml --yes --confirm 10m");

        Await.until(
                () -> "an automatic rollback",
                () -> statuses("/store/moved", "").equals(List.of(200, 200, 200)));
        awaitOutput("status", "is an automatic rollback: .* got 4xx from a backend");
        assertThat(weir("errors --route store")).containsPattern("404 +upstream-response");
    }

    @Test
    void rotatesAKeyAndBillsItsConsumer() throws IOException {
        String old = weir("key new rotating --name old --part main").strip();
        String next = weir("key new rotating --name next").strip();
        assertThat(statuses("/private", old)).containsOnly(200);
        assertThat(weir("key list rotating"))
                .containsPattern("old +valid +\\S.* 3 +0 ")
                .containsPattern("next +valid +- +0 ");
        assertThat(statuses("/private", next)).containsOnly(200);

        assertThat(weir("key revoke rotating old")).contains("revoked");
        assertThat(statuses("/private", old)).containsOnly(401);
        assertThat(weir("logs --consumer rotating --status 401 -o json"))
                .contains("\"apiKey\":\"old\"", "\"reason\":\"revoked\"");
        assertThat(weir("key list rotating")).containsPattern("old +revoked .* 6 +3 ");
        assertThat(weir("errors --consumer rotating")).containsPattern("OF-CONSUMER(?s).* 3 .*rotating.*revoked");

        JsonNode billed = json("usage --consumer rotating").path("total");
        assertThat(List.of("requests", "forwarded", "denied", "cost"))
                .map(name -> billed.path(name).asInt())
                .containsExactly(9, 6, 3, 6);
        assertThat(json("describe consumer rotating").path("lastHour")).isEqualTo(billed);
        assertThat(run(2, "key delete rotating " + old).err())
                .contains("no such key")
                .doesNotContain(old);
        weir("key delete rotating old --yes");
        assertThat(weir("key list rotating")).containsPattern("old +removed").containsPattern("next +valid");
        assertThat(weir("usage --by endpoint")).contains("127.0.0.1:");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void usesAnotherNodeAfterACrash() {
        cluster.node(0).kill();
        awaitOutput("status", "(?s)" + cluster.admin(1, "") + ".*PROBLEM.* node +node-0");
    }

    private static int execute(String line, OutputStream out, OutputStream err) {
        return Cli.run(
                new Terminal(
                        InputStream.nullInputStream(),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        ENVIRONMENT,
                        folder,
                        false,
                        false),
                line.split(" ", -1));
    }

    private static Output run(Set<Integer> statuses, String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = execute(line, out, err);
        Output output = new Output(out.toString(UTF_8), err.toString(UTF_8));

        assertThat(status).as("weir %s: %s", line, output).isIn(statuses);
        return output;
    }

    private static Output run(int status, String line) {
        return run(Set.of(status), line);
    }

    private static String weir(String line) {
        return run(0, line).out;
    }

    /** On a busy machine, a node may confirm too late. */
    private static String change(String line) {
        return run(Set.of(0, 1), line).out;
    }

    private static JsonNode json(String line) throws IOException {
        return DataFormat.JSON.mapper().readTree(weir(line + " -o json"));
    }

    private static void awaitOutput(String line, String pattern) {
        Supplier<String> output = () -> run(Set.of(0, 1, 2), line).out;
        Await.until(
                () -> pattern + " in " + output.get(),
                () -> Pattern.compile(pattern).matcher(output.get()).find());
    }

    private static void write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text);
    }

    private static WireMessage get(int node, String path, String headers) {
        try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(node)))) {
            return client.get(path, headers);
        }
    }

    private static List<Integer> statuses(String path, String apiKey) {
        return IntStream.range(0, 3)
                .mapToObj(
                        node -> get(node, path, "X-Api-Key: " + apiKey + "\r\n").status())
                .toList();
    }

    private static void awaitStatus(String path, String apiKey, int status) {
        Await.until(
                () -> status + " for " + path, () -> statuses(path, apiKey).equals(List.of(status, status, status)));
    }

    private static void awaitBackends(String... names) {
        Await.until(
                () -> "responses of " + List.of(names),
                () -> IntStream.range(0, 24)
                        .mapToObj(i -> get(i % 3, "/hello/x", "").body())
                        .collect(Collectors.toSet())
                        .equals(Set.of(names)));
    }

    private static Optional<Certificate> served(Pebble pebble, int node) {
        try (WireClient client = WireClient.secure(
                new InetSocketAddress("127.0.0.1", cluster.tlsPort(node)), pebble.trusting(), "shop.example.com")) {
            return Optional.of(((SSLSocket) client.socket()).getSession().getPeerCertificates()[0]);
        } catch (IOException | UncheckedIOException _) {
            return Optional.empty();
        }
    }

    @Test
    void tellsWhoHasAccessAndRefusesToGiveMore() throws IOException {
        String guarded =
                "weir: 1\nroutes: [{ name: vault, match: { path: /vault }, policies: [keys], respond: { status: 200 } }]\n";
        write("vault.yaml", guarded);
        assertThat(run(0, "apply vault.yaml --part vault").err)
                .contains("new access to route vault: consumers with an API key (the route is new)");
        assertThat(weir("access vault")).containsPattern("vault +yes +consumers with an API key +keys +.*zoë");
        assertThat(weir("access --anonymous")).contains("hello").doesNotContain("vault");
        assertThat(weir("access --consumer zoë")).containsPattern("vault +yes +with an API key");
        assertThat(run(1, "access --consumer zoe").err).contains("did you mean zoë");

        write("vault.yaml", guarded.replace("[keys]", "[keys, works]"));
        run(1, "diff vault.yaml");
        run(0, "diff vault.yaml --no-new-access");
        write("vault.yaml", guarded.replace("[keys]", "[]"));
        assertThat(run(1, "diff vault.yaml --no-new-access").err).contains("new access to route vault: anyone");
        assertThat(run(2, "apply vault.yaml --no-new-access --yes").err).contains("nothing was changed");
        assertThat(cluster.send(
                                0,
                                "PATCH",
                                "/v1/config/routes/vault?no-new-access=true",
                                "application/merge-patch+json",
                                "{\"policies\": []}")
                        .body())
                .contains("urn:weir:problem:new-access");
        assertThat(statuses("/vault", "")).containsOnly(401);

        weir("apply vault.yaml");
        write("vault.yaml", guarded);
        weir("apply vault.yaml --no-new-access");
        assertThat(run(2, "rollback --no-new-access --yes").err).contains("new access to route vault: anyone");
        assertThat(statuses("/vault", "")).containsOnly(401);
    }

    @Test
    void aRollbackWithoutARevisionUndoesOnlyWhatIsMeant() throws IOException {
        write("team", change("token new team --role admin --part team"));
        for (int status : new int[] {201, 202}) {
            write(
                    "team.yaml",
                    "weir: 1\nroutes: [{ name: t, match: { path: /t }, respond: { status: " + status + " } }]\n");
            weir("apply team.yaml --token-file team");
        }
        weir("key new other --part others");
        weir("rollback --token-file team");
        assertThat(statuses("/t", "")).containsOnly(201);

        weir("apply team.yaml --confirm 5m");
        weir("key new other --part others");
        weir("confirm");
        assertThat(run(2, "rollback").err).contains("came between");
        weir("key new other --part others");
        assertThat(run(2, "rollback").err).contains("--yes to delete API keys");
        String withKey = json("get revisions").at("/0/id").asString();
        run(0, "rollback --yes");
        assertThat(run(2, "rollback " + withKey).err).contains("of other valid again");
        assertThat(run(1, "logs -f --route helo").err).contains("did you mean hello");
    }
}
