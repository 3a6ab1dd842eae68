package io.weir.node.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.weir.config.parse.ConfigText;
import io.weir.config.parse.SyntaxNodes;
import io.weir.kubernetes.translate.PolicyFields;
import io.weir.node.testkit.Namespaces;
import io.weir.node.testkit.Repository;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The chart with Helm, and the definition of WeirPolicy in a real API server. No node runs. */
@Tag("process")
class ProcessChartTest {
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "edge.enabled=true                                       | ''",
                "edge.enabled=true,service.edgeOnly=null                 | ''",
                "edge.enabled=true,service.edgeOnly=true                 | edge",
                "edge.enabled=true,service.edgeOnly=true,edge.replicas=0 | edge"
            })
    void theServiceSelectsOnlyEdgeNodesOnRequest(String values, String component) throws IOException {
        ApiServer.Output helm = render(values);

        assertThat(helm.status()).as(helm.text()).isZero();
        JsonNode selector = tree(helm.text()).at("/spec/selector");
        assertThat(selector.path("app.kubernetes.io/name").asString()).isEqualTo("weir");
        assertThat(selector.path("app.kubernetes.io/component").asString()).isEqualTo(component);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "edge.enabled=false                                               | set edge.enabled as well",
                "edge.enabled=true,edge.autoscaling.enabled=false,edge.replicas=0 | edge.replicas is 0"
            })
    void aServiceWithoutPodsIsRejected(String values, String message) throws IOException {
        ApiServer.Output helm = render("service.edgeOnly=true," + values);

        assertThat(helm.status()).isNotZero();
        assertThat(helm.text()).contains("service.edgeOnly", message);
    }

    private static ApiServer.Output render(String values) throws IOException {
        assumeTrue(ApiServer.isInstalled("helm"), "helm is missing; ./weir test --all installs it with micromamba");
        return ApiServer.helm("template", "--show-only=templates/service.yaml", "--set=" + values);
    }

    @Test
    void theApiServerRejectsMisspelledFieldsAndDropsNone(@TempDir Path folder) throws Exception {
        ApiServer.PROGRAMS.forEach(program -> assumeTrue(
                ApiServer.isInstalled(program),
                () -> program + " is missing; ./weir test --all installs it with micromamba"));
        Optional<String> obstacle = Namespaces.obstacle();
        assumeTrue(obstacle.isEmpty(), () -> "no network namespaces: " + obstacle.orElseThrow());

        Namespaces.run(Cases.class, folder.resolve("cases.log"), folder.toString());
    }

    private static JsonNode tree(String yaml) {
        return JSON.valueToTree(new Yaml().load(yaml));
    }

    static final class Cases {
        private static final String POLICIES = "/apis/weir.io/v1alpha1/namespaces/weir/weirpolicies";
        private static final String CHECK =
                "/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings/fields.weirpolicies.weir.io";
        private static final String TYPO = "{ address: { allow: [10.0.0.0/8], dney: [10.0.0.1], except: null } }";
        private static final Pattern BLOCK = Pattern.compile("(?s)```\\w*\n(.*?)```");

        /** Other forms of values, earlier names, and what has no fixed names. */
        private static final List<String> VALID = List.of(
                "{ rate-limit: { key: [address, 'header:X-A'], rate: 10/m, burst: '5', cost: { response-json: [[/a, /b], /c] } } }",
                "{ rate-limit: { key: address, rate: 10/m, burst: 5, cost: 2 } }",
                "{ cors: { origins: '*', max-age: 0, credentials: 'false' } }",
                "{ websocket: false }",
                "{ authenticate: { guessing: 'off', all-of: [{ any-of: [{ all-of: [{ any-of: [{ basic: { realm: 2024 } }] }] }] }] } }",
                "{ headers: { request: { set: { X-A: 1.5, X-B: true, X-C: { from: 'secret:a/b' } } } } }",
                "{ transform: { request: { body: [{ merge: { a: null, b: { c: [null] } } }, { patch: [{ op: add, path: /a, value: null }] }] } } }",
                "{ validate: { schema: { type: object, properties: { a: { default: null } } } } }",
                "{ rewrite: { response: [{ when: { status: 404 }, status: 200 }] } }",
                "{ rewrite: { response: { when: { status: [404, 5xx] }, status: 200 } } }");

        private static final Map<String, String> MISSPELLED = Map.of(
                TYPO,
                "spec.address.dney",
                "{ helth: {} }",
                "spec.helth",
                "{ targetRefs: [{ kind: HTTPRoute, name: r, sectionname: a }], hsts: {} }",
                "spec.targetRefs.sectionname",
                "{ balance: { hsah: address } }",
                "spec.balance.hsah",
                "{ health: { active: { headers: { X-A: { form: x } } } } }",
                "spec.health.active.headers.*.form",
                "{ rewrite: { response: [{ when: { staus: 404 } }] } }",
                "spec.rewrite.response.when.staus",
                "{ authenticate: { any-of: [{ all-of: [{ api-key: { haeder: X-Key } }] }] } }",
                "api-key.haeder",
                "{ authorize: " + "{ not: ".repeat(7) + "{ claim: { nmae: a } }" + " }".repeat(8),
                "claim.nmae",
                "{ health: [] }",
                "spec.health",
                "{ limits: { scope: galaxy } }",
                "spec.limits.scope");

        private Cases() {}

        public static void main(String[] arguments) throws Exception {
            new Namespaces(0).close();
            try (ApiServer api = new ApiServer(Path.of(arguments[0]))) {
                api.installWithHelm();
                Await.until(
                        () -> "the check is in force: " + create(api, tree(TYPO), "Ignore"),
                        () -> create(api, tree(TYPO), "Ignore").toString().contains("unknown field"));
                MISSPELLED.forEach((spec, field) -> Stream.of("Strict", "Ignore")
                        .forEach(mode -> assertThat(create(api, tree(spec), mode)
                                        .path("message")
                                        .asString())
                                .as(spec)
                                .contains(field)));
                for (String target :
                        List.of("kind: HttpRoute", "kind: HTTPRoute, group: gateway.networking.k8s.io/v1")) {
                    assertThat(create(api, tree("{ targetRefs: [{ " + target + ", name: r }], hsts: {} }"), "Strict")
                                    .path("message")
                                    .asString())
                            .contains("unknown kind or group");
                }
                List<JsonNode> valid = examples();
                assertThat(valid).hasSizeGreaterThan(50);
                VALID.forEach(spec -> valid.add(tree(spec)));
                for (JsonNode spec : valid) {
                    JsonNode created = create(api, spec, "Strict");
                    assertThat(created.path("spec")).as(created.toString()).isEqualTo(spec);
                }
                aStoredMistakeStays(api);
            }
            System.exit(0);
        }

        /** As one that was stored under the definition of 0.6.0. Without its misspelled field, it would be valid. */
        private static void aStoredMistakeStays(ApiServer api) throws IOException {
            api.delete(CHECK);
            Await.until(
                    () -> "no check", () -> create(api, tree(TYPO), "Ignore").has("spec"));
            api.apply(
                    "{ apiVersion: weir.io/v1alpha1, kind: WeirPolicy, metadata: { name: old, namespace: weir }, spec: "
                            + TYPO + " }");
            api.installChart();
            Await.until(
                    () -> "the check", () -> !create(api, tree(TYPO), "Ignore").has("spec"));

            api.patch(POLICIES + "/old", "[{ op: add, path: /metadata/labels, value: { team: shop } }]");
            api.patch(POLICIES + "/old/status", "[{ op: add, path: /status, value: { ancestors: [] } }]");

            assertThat(api.get(POLICIES + "/old").path("spec")).isEqualTo(tree(TYPO));
        }

        /** Returns the object as it would be stored, or the error. */
        private static JsonNode create(ApiServer api, JsonNode spec, String validation) {
            ObjectNode policy =
                    (ObjectNode) tree("{ apiVersion: weir.io/v1alpha1, kind: WeirPolicy, metadata: { name: trial } }");
            return api.tryPost(POLICIES + "?dryRun=All&fieldValidation=" + validation, policy.set("spec", spec));
        }

        /** The WeirPolicies of the docs, and all policies and settings of upstreams there that could be one. */
        private static List<JsonNode> examples() throws IOException {
            List<JsonNode> specs = new ArrayList<>();
            try (Stream<Path> files = Files.walk(Repository.path("docs"))) {
                for (Path page :
                        files.filter(file -> file.toString().endsWith(".md")).toList()) {
                    Matcher block = BLOCK.matcher(Files.readString(page));
                    while (block.find()) {
                        addExamples(block.group(1), specs);
                    }
                }
            }
            return specs;
        }

        private static void addExamples(String block, List<JsonNode> specs) throws IOException {
            if (block.startsWith("apiVersion:")) {
                for (Object document : new Yaml().loadAll(block)) {
                    JsonNode object = JSON.valueToTree(document);
                    if (object.path("kind").asString().equals("WeirPolicy")) {
                        specs.add(object.path("spec"));
                    }
                }
            } else if (block.startsWith("weir: 1")) {
                JsonNode configuration = JSON.readTree(ConfigText.json(SyntaxNodes.fromYaml(block)));
                Map.of("policies", PolicyFields.KINDS, "upstreams", PolicyFields.OF_SERVICES)
                        .forEach((section, fields) -> configuration
                                .path(section)
                                .valueStream()
                                .map(item -> ((ObjectNode) item).retain(fields))
                                .filter(spec -> !spec.isEmpty())
                                .forEach(specs::add));
            }
        }
    }
}
