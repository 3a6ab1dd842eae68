package io.weir.node.admin;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.weir.node.testkit.NeedsFeature;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The description of the admin API says what is so, and nothing else. */
@Tag("wire")
class OpenApiTest {
    private static final SchemaRegistry SCHEMAS = SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_2020_12);

    private final FakeNode node = new FakeNode();
    private AdminClient admin;
    private JsonNode api;

    private record Operation(String method, String path, JsonNode says) {
        List<String> parameters(String in) {
            List<String> names = new ArrayList<>();
            says.path("parameters").forEach(parameter -> {
                if (parameter.path("in").asString().equals(in)) {
                    names.add(parameter.path("name").asString());
                }
            });
            return names;
        }
    }

    @BeforeEach
    void start() throws Exception {
        admin = AdminClient.of(node);
        api = AdminClient.json(admin.send(admin.anonymous("/v1/openapi.json")));
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    @NeedsFeature(PORTAL)
    void parametersAreThoseThatAreTaken() throws Exception {
        for (Operation operation : operations()) {
            List<String> inBraces = Arrays.stream(operation.path.split("/"))
                    .filter(segment -> segment.startsWith("{"))
                    .map(segment -> segment.substring(1, segment.length() - 1))
                    .toList();
            assertThat(operation.parameters("path")).as(operation.path).isEqualTo(inBraces);

            HttpResponse<String> response =
                    admin.send(admin.request(operation.path.replaceAll("\\{\\w+}", "x") + "?unheard-of=1")
                            .method(operation.method, BodyPublishers.noBody()));
            JsonNode problem = response.body().startsWith("{")
                    ? AdminClient.json(response)
                    : AdminClient.json(admin.get("/v1/nothing"));
            List<String> taken = problem.path("field").asString().equals("unheard-of")
                    ? Arrays.stream(problem.path("expected").asString().split(", "))
                            .filter(name -> !name.equals("no query"))
                            .toList()
                    : List.of();
            assertThat(operation.parameters("query"))
                    .as(operation.method + " " + operation.path)
                    .containsExactlyInAnyOrderElementsOf(taken);
        }
    }

    /** A generated client has a method for each. */
    @Test
    void noTwoOperationsHaveOneId() {
        assertThat(operations().stream()
                        .map(operation -> operation.says.path("operationId").asString()))
                .doesNotContain("")
                .doesNotHaveDuplicates();
    }

    /** Generated clients take the type of a body from its first media type, and then prefer JSON on the wire. */
    @Test
    void jsonIsTheFirstMediaType() {
        assertThat(api.findValues("content"))
                .filteredOn(content -> content.has("application/json"))
                .isNotEmpty()
                .allMatch(content -> content.propertyNames().iterator().next().equals("application/json"));
    }

    @Test
    void whatIsReferredToIsThereAndEveryOperationMayFail() {
        List<JsonNode> references = api.findValues("$ref");
        assertThat(references).isNotEmpty();
        for (JsonNode reference : references) {
            assertThat(api.at(reference.asString().substring(1)).isMissingNode())
                    .as(reference.asString())
                    .isFalse();
        }
        for (Operation operation : operations()) {
            JsonNode responses = operation.says.path("responses");
            assertThat(responses.has("default")).as(operation.path).isTrue();
            boolean open = operation.says.path("x-weir-role").asString().equals("anybody");
            assertThat(responses.has("401"))
                    .as(operation.path)
                    .isEqualTo(!open || operation.path.equals("/v1/login/session"));
            assertThat(operation.says.path("security").isEmpty())
                    .as(operation.path)
                    .isEqualTo(open);
        }
    }

    @Test
    @NeedsFeature(PORTAL)
    void whatIsAnsweredHasADescribedStatusAndForm() throws Exception {
        Map<String, String> queries = Map.of(
                "/v1/limits", "?policy=per-client&key=10.0.0.1",
                "/v1/sessions", "?upstream=orders");
        for (Operation operation : operations()) {
            String path = operation.path.replaceAll("\\{\\w+}", "x") + queries.getOrDefault(operation.path, "");
            HttpResponse<String> response =
                    admin.send(admin.request(path).method(operation.method, BodyPublishers.noBody()));
            JsonNode described = operation.says.path("responses").path(Integer.toString(response.statusCode()));
            assertThat(described.isMissingNode())
                    .as(operation.method + " " + path + " " + response.statusCode() + ": " + response.body())
                    .isFalse();
            String type =
                    response.headers().firstValue("Content-Type").orElse("").split(";")[0];
            JsonNode resolved = described.has("$ref")
                    ? api.at(described.path("$ref").asString().substring(1))
                    : described;
            assertThat(resolved.path("content").has(type))
                    .as(operation.method + " " + path + " answers " + type)
                    .isTrue();
            if (type.endsWith("json") && !type.endsWith("ndjson")) {
                ObjectNode schema = resolved.path("content")
                        .path(type)
                        .path("schema")
                        .deepCopy()
                        .asObject();
                schema.set("components", api.path("components"));
                assertThat(SCHEMAS.getSchema(schema).validate(AdminClient.json(response)))
                        .as(operation.method + " " + path)
                        .isEmpty();
            }
        }
    }

    private List<Operation> operations() {
        List<Operation> operations = new ArrayList<>();
        for (Map.Entry<String, JsonNode> path : api.path("paths").properties()) {
            for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
                operations.add(
                        new Operation(method.getKey().toUpperCase(Locale.ROOT), path.getKey(), method.getValue()));
            }
        }
        return operations;
    }
}
