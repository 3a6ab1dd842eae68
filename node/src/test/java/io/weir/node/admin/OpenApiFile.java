package io.weir.node.admin;

import io.weir.node.testkit.Repository;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.Separators;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes {@code openapi.json}. The routes give each operation its summary and its role, {@link RecordSchemas} gives the schemas, and
 * {@code src/main/openapi.yaml} of the modules has the rest:
 *
 * <pre>
 * POST /v1/things/{name}:
 *   id: addThing
 *   path: {name: a thing}                 # likewise query and header: a description, or the fields of OpenAPI's parameter
 *   body: {application/json: object}
 *   responses:
 *     200: {description: the thing, application/json: Thing}
 *   problems: [400, 404]                  # besides those of authentication
 * </pre>
 *
 * A media type is followed by the name of a record's schema, by {@code string}, {@code binary} or {@code object}, or by a schema. One with a title is
 * listed under that name.
 */
final class OpenApiFile {
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final Pattern SEGMENT = Pattern.compile("\\{(\\w+)}");
    private static final Set<String> FIELDS = Set.of("id", "path", "query", "header", "body", "responses", "problems");
    private static final List<String> OF_AUTHENTICATION = List.of("401", "403", "421", "429");

    private final RecordSchemas records = new RecordSchemas();
    private final Map<String, JsonNode> schemas = new TreeMap<>();

    private OpenApiFile() throws IOException, ClassNotFoundException {}

    static String text(AdminRoutes routes) throws IOException, ClassNotFoundException {
        return new OpenApiFile().write(routes);
    }

    private String write(AdminRoutes routes) throws IOException {
        ObjectNode api = read(Repository.path("core/control/src/main/openapi-head.yaml"));
        ObjectNode described = JSON.createObjectNode();
        for (Path file : sources()) {
            described.setAll(read(file));
        }
        for (var route : routes.all().stream()
                .sorted(Comparator.comparing(one -> one.path()))
                .toList()) {
            String name = route.method() + " " + route.path();
            JsonNode source = described.remove(name);
            if (source == null || source.has("body") != route.reads() || !FIELDS.containsAll(names(source))) {
                throw new IllegalStateException("no openapi.yaml describes " + name
                        + (route.reads() ? " with" : " without") + " a body, and with no other fields than " + FIELDS);
            }
            ObjectNode operation = api.withObjectProperty("paths")
                    .withObjectProperty(route.path())
                    .putObject(route.method().toLowerCase(Locale.ROOT))
                    .put("operationId", source.path("id").asString())
                    .put("summary", route.summary())
                    .put("x-weir-role", route.role().map(AdminRole::word).orElse("anybody"));
            describe(operation, route.path(), source, route.role().isPresent());
        }
        if (!described.isEmpty()) {
            throw new IllegalStateException("an openapi.yaml describes what is no route: " + names(described));
        }
        records.reference("Problem");
        records.definitions().properties().forEach(schema -> schemas.put(schema.getKey(), schema.getValue()));
        api.withObjectProperty("components").putObject("schemas").setAll(schemas);
        Separators separators = Separators.createDefaultInstance().withObjectNameValueSpacing(Separators.Spacing.AFTER);
        return JSON.writer()
                        .with(new DefaultPrettyPrinter(separators).withObjectIndenter(new DefaultIndenter("  ", "\n")))
                        .writeValueAsString(api)
                + "\n";
    }

    private static List<Path> sources() throws IOException {
        List<Path> modules = new ArrayList<>(List.of(Repository.path("node")));
        for (String group : List.of("core", "features")) {
            try (Stream<Path> all = Files.list(Repository.path(group))) {
                modules.addAll(all.toList());
            }
        }
        return modules.stream()
                .map(module -> module.resolve("src/main/openapi.yaml"))
                .filter(Files::exists)
                .toList();
    }

    private void describe(ObjectNode operation, String path, JsonNode source, boolean needsRole) {
        ArrayNode security = operation.putArray("security");
        if (needsRole) {
            List.of("token", "certificate")
                    .forEach(scheme -> security.addObject().putArray(scheme));
        }
        SEGMENT.matcher(path)
                .results()
                .map(segment -> segment.group(1))
                .forEach(name -> addParameter(
                        operation, "path", name, source.path("path").path(name)));
        for (String in : List.of("query", "header")) {
            source.path(in).properties().forEach(one -> addParameter(operation, in, one.getKey(), one.getValue()));
        }
        if (source.has("body")) {
            operation.putObject("requestBody").put("required", true).setAll(message(source.path("body")));
        }
        Map<String, JsonNode> responses = new TreeMap<>();
        JsonNode problem = JSON.createObjectNode().put("$ref", "#/components/responses/Problem");
        responses.put("default", problem);
        source.path("problems").forEach(status -> responses.put(status.asString(), problem));
        if (needsRole) {
            OF_AUTHENTICATION.forEach(status -> responses.put(status, problem));
        }
        source.path("responses").properties().forEach(one -> responses.put(one.getKey(), message(one.getValue())));
        operation.putObject("responses").setAll(responses);
    }

    private static void addParameter(ObjectNode operation, String in, String name, JsonNode source) {
        ObjectNode parameter = operation.withArrayProperty("parameters").addObject();
        parameter.put("name", name).put("in", in).put("required", in.equals("path"));
        if (source instanceof ObjectNode fields) {
            parameter.setAll(fields);
        } else if (source.isString()) {
            parameter.set("description", source);
        }
        parameter.putIfAbsent("schema", JSON.createObjectNode().put("type", "string"));
    }

    /** The body of a request, or a response. */
    private ObjectNode message(JsonNode source) {
        ObjectNode message = JSON.createObjectNode();
        source.properties().forEach(field -> {
            if (field.getKey().contains("/")) {
                message.withObjectProperty("content").putObject(field.getKey()).set("schema", schema(field.getValue()));
            } else {
                message.set(field.getKey(), field.getValue());
            }
        });
        return message;
    }

    private JsonNode schema(JsonNode source) {
        if (source.has("title")) {
            String name = source.path("title").asString();
            schemas.put(name, source);
            return JSON.createObjectNode().put("$ref", "#/components/schemas/" + name);
        }
        if (!source.isString()) {
            return source;
        }
        if (source.asString().equals("binary")) {
            return JSON.createObjectNode().put("type", "string").put("format", "binary");
        }
        return Character.isLowerCase(source.asString().charAt(0))
                ? JSON.createObjectNode().set("type", source)
                : records.reference(source.asString());
    }

    private static List<String> names(JsonNode mapping) {
        return mapping.propertyStream().map(Map.Entry::getKey).toList();
    }

    private static ObjectNode read(Path file) throws IOException {
        return JSON.valueToTree(new Yaml().load(Files.readString(file)));
    }
}
