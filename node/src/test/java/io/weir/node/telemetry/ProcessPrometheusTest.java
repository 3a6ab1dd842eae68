package io.weir.node.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.certificates.local.CertFolder;
import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The files in {@code docker/}, with a real Prometheus that scrapes two nodes. The third one is down. */
@Tag("process")
final class ProcessPrometheusTest {
    private static final int RUNNING = 2;
    private static final Path DOCKER = Repository.path("docker");
    private static final String CERTIFICATES = "/etc/weir/(admin|certs)";
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final String CONFIGURATION = """
    weir: 1
    certificates: [{ name: shop, chain: "file:shop.pem", key: "file:shop.key" }]
    listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
    upstreams:
      - { name: orders, endpoints: ["@BACKEND@"] }
      - { name: gone, endpoints: ["@GONE@"], health: { active: { path: /, interval: 500ms, timeout: 400ms } } }
      - { name: unchecked, endpoints: ["@GONE@"] }
    policies: [{ name: key, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }]
    consumers: [{ name: acme, api-keys: [{ sha256: @KEY@ }] }]
    apis:
      - { name: orders, path: /orders, policies: [key], versioning: { by: path }, versions: [{ name: v1, to: orders }] }
    routes: [{ name: broken, match: { path: /broken }, to: unchecked }]
    """;

    private final TestBackend backend = TestBackend.saying("ok");
    private final TestBackend gone = TestBackend.playing(TestBackend.Connection::reset);
    private final List<AutoCloseable> running = new ArrayList<>(List.of(backend, gone));
    private final List<JvmChild> nodes = new ArrayList<>();
    private final int dataPort = Ports.freeDemoBase();
    private final int adminPort = dataPort + 100;
    private final int clusterPort = dataPort + 200;
    private final int prometheusPort = dataPort + 1021;

    @TempDir
    Path folder;

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable one : running) {
            one.close();
        }
    }

    @Test
    void everyRuleAndBoardQueryReturnsData() throws Exception {
        startNodes();
        startPrometheus();
        Await.until(
                () -> api("targets") + nodes.getFirst().output(),
                () -> hasData("count(weir_config_revision > 0) == 2"));

        List<String> empty = new ArrayList<>(boardQueries());
        List<String> rules = api("rules").findValuesAsString("query");
        assertThat(rules).hasSameSizeAs(yaml("prometheus/rules.yml").findValues("alert"));
        rules.forEach(rule -> empty.add(rule.replaceFirst(" (<|>|==) [\\d.]+$", "")));
        Await.until(() -> "no data for\n" + String.join("\n", empty), () -> {
            sendTraffic();
            while (!empty.isEmpty() && hasData(empty.getFirst())) {
                empty.removeFirst();
            }
            // So little traffic may cause no collection for a minute.
            if (!empty.isEmpty() && empty.getFirst().contains("gc_pause")) {
                nodes.getFirst().jcmd("GC.run");
            }
            return empty.isEmpty();
        });

        awaitAlerts(
                "WeirNodeDown", "WeirHighErrorRate", "WeirEndpointDown", "WeirUpstreamDown", "WeirCertificateExpires");
        assertThat(alerts()).doesNotContain("WeirFewFileDescriptors", "WeirAccessLogLoss", "WeirUsageLoss");

        assertThat(api("rules").findValuesAsString("health")).containsOnly("ok");
        assertThat(api("alerts").findValuesAsString("summary"))
                .contains("gone has no healthy endpoint")
                .noneMatch(text -> text.contains("error expanding"));
    }

    @Test
    void composeRestartsItsServersAndMountsFilesThatExist() throws IOException {
        for (JsonNode service : yaml("compose.yaml").path("services")) {
            boolean runsOnce = service.at("/entrypoint/1").asString().equals("/certs.sh");
            assertThat(service.path("restart").asString()).isEqualTo(runsOnce ? "" : "unless-stopped");
            for (JsonNode volume : service.path("volumes")) {
                if (volume.asString().startsWith("./")) {
                    assertThat(DOCKER.resolve(volume.asString().split(":", 2)[0]))
                            .exists();
                }
            }
        }
    }

    private void startNodes() throws Exception {
        Instant now = Instant.now();
        CertFolder certificates = new CertFolder(folder, now);
        certificates.server(List.of());
        certificates.client("prometheus");
        TestCa.root("Root")
                .leaf("shop.test")
                .valid(now.minusSeconds(60), now.plus(Duration.ofDays(3)))
                .issue()
                .write(folder, "shop");
        Path configuration = Files.writeString(
                folder.resolve("weir.yaml"),
                CONFIGURATION
                        .replace("@PORT@", Integer.toString(dataPort))
                        .replace("@BACKEND@", backend.address())
                        .replace("@GONE@", gone.address())
                        .replace("@KEY@", Sha256.hex("acme-key")));
        for (int node = 0; node < RUNNING; node++) {
            List<String> arguments = new ArrayList<>(List.of(
                    "node",
                    "--set=weir.node.name=node-" + node,
                    "--set=weir.node.data-dir=" + folder.resolve("node-" + node),
                    "--set=weir.node.port-offset=" + node,
                    "--set=weir.node.document=" + configuration,
                    "--set=weir.admin.port=" + (adminPort + node),
                    "--set=weir.cluster.port=" + (clusterPort + node),
                    "--set=weir.cluster.seeds=127.0.0.1:" + clusterPort));
            for (Map.Entry<String, JsonNode> variable :
                    yaml("compose.yaml").at("/x-node/environment").properties()) {
                if (variable.getKey().startsWith("WEIR_ADMIN_TLS_")) {
                    arguments.add("--set="
                            + variable.getKey().toLowerCase(Locale.ROOT).replace('_', '.') + "="
                            + variable.getValue().asString().replaceAll(CERTIFICATES, folder.toString()));
                }
            }
            nodes.add(JvmChild.start("node", folder.resolve("node-" + node + ".log"), arguments));
            running.add(nodes.get(node));
        }
        for (JvmChild node : nodes) {
            Await.until(node::output, () -> node.output().contains("admin API on") || !node.isAlive());
            assertThat(node.isAlive()).as(node.output()).isTrue();
        }
    }

    private void startPrometheus() throws IOException {
        String settings = Files.readString(DOCKER.resolve("prometheus/prometheus.yml"))
                .replace("15s", "2s")
                .replaceAll(CERTIFICATES, folder.toString());
        for (int node = 0; node < 3; node++) {
            String address = yaml("compose.yaml")
                    .at("/services/node-" + (node + 1) + "/networks/weir/ipv4_address")
                    .asString();
            settings = settings.replace(address + ":8180", "127.0.0.1:" + (adminPort + node));
        }
        assertThat(settings).as("all targets are nodes of compose.yaml").doesNotContain(":8180\"");
        Files.writeString(folder.resolve("prometheus.yml"), settings);
        Files.copy(DOCKER.resolve("prometheus/rules.yml"), folder.resolve("rules.yml"));
        Process prometheus = new ProcessBuilder(
                        "prometheus",
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=127.0.0.1:" + prometheusPort)
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("prometheus.log").toFile())
                .start();
        running.add(() -> prometheus.destroyForcibly().waitFor());
    }

    private void sendTraffic() {
        for (int node = 0; node < RUNNING; node++) {
            try (WireClient client = new WireClient(new InetSocketAddress("127.0.0.1", dataPort + node))) {
                client.send(
                                "POST /orders/v1/ HTTP/1.1\r\nHost: a\r\nX-Api-Key: acme-key\r\nContent-Length: 2\r\n\r\n{}")
                        .answer();
                client.get("/orders/v1/");
                client.get("/broken");
            }
        }
    }

    /** The queries of all panels and variables, with the variables filled in as by Grafana. */
    private static List<String> boardQueries() throws IOException {
        List<String> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(DOCKER.resolve("grafana/boards"))) {
            for (Path file : files.toList()) {
                JsonNode board = JSON.readTree(file.toFile());
                List<String> queries = new ArrayList<>(board.findValuesAsString("expr"));
                assertThat(queries).as(file.toString()).isNotEmpty();
                for (JsonNode variable : board.at("/templating/list")) {
                    if (variable.path("type").asString().equals("query")) {
                        queries.add(variable.path("query")
                                .asString()
                                .replaceFirst("label_values\\((\\w+).*, (\\w+)\\)", "$1{$2!=''}"));
                        queries.replaceAll(query -> query.replace(
                                "$" + variable.path("name").asString(),
                                variable.path("allValue").asString("weir")));
                    }
                }
                queries.forEach(query -> all.add(query.replace("$__rate_interval", "1m")));
            }
        }
        return all;
    }

    private void awaitAlerts(String... names) {
        Await.until(() -> "only " + alerts(), () -> alerts().containsAll(List.of(names)));
    }

    private List<String> alerts() {
        return api("alerts").findValuesAsString("alertname");
    }

    private boolean hasData(String query) {
        return api("query?query=" + URLEncoder.encode(query, StandardCharsets.UTF_8)).findValues("value").stream()
                .anyMatch(sample -> !sample.path(1).asString().equals("NaN"));
    }

    /** The failure as text while Prometheus starts, or if it rejects the request. */
    private JsonNode api(String path) {
        try (InputStream body = URI.create("http://127.0.0.1:" + prometheusPort + "/api/v1/" + path)
                .toURL()
                .openStream()) {
            return JSON.readTree(body);
        } catch (IOException e) {
            return JSON.valueToTree(e.toString());
        }
    }

    private static JsonNode yaml(String file) throws IOException {
        return JSON.valueToTree(new Yaml().load(Files.readString(DOCKER.resolve(file))));
    }
}
