package io.weir.node.portal;

import io.weir.config.model.Credential;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Route.Match.FieldMatch;
import io.weir.config.parse.OpenApiUrls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** An OpenAPI or Swagger description, cut down to the operations that one plan opens. Immutable. */
final class ApiDocument {
    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;
    private static final List<String> METHODS = List.of("get", "post", "put", "patch", "delete", "head", "options");

    private final ObjectNode source;
    private final Schemas schemas;
    private final String base;
    private final List<Operation> operations = new ArrayList<>();

    /** @param parameters also those of its path, with references resolved */
    private record Operation(
            String method, String path, ObjectNode node, List<JsonNode> parameters, Catalog.Entry entry) {}

    private ApiDocument(ObjectNode source, String base) {
        this.source = source;
        this.schemas = new Schemas(source);
        this.base = base;
    }

    /** @param entries all that validate with this file, also those of other plans */
    static ApiDocument of(ObjectNode file, Optional<String> basePath, List<Catalog.Entry> entries, String plan) {
        ApiDocument document = new ApiDocument(file, basePath.orElseGet(() -> basePath(file)));
        for (Map.Entry<String, JsonNode> path : file.path("paths").properties()) {
            JsonNode item = document.schemas.resolve(path.getValue());
            List<String> segments = Catalog.segments(document.base + path.getKey());
            for (String method : METHODS) {
                if (path.getKey().startsWith("/") && item.get(method) instanceof ObjectNode node) {
                    entries.stream()
                            .filter(entry -> entry.takes(method.toUpperCase(Locale.ROOT), segments))
                            .max(Catalog.Entry.PRECEDENCE.thenComparing(
                                    entry -> entry.plans().contains(plan)))
                            .filter(entry -> entry.plans().contains(plan))
                            .ifPresent(entry -> document.add(method, path.getKey(), item, node, entry));
                }
            }
        }
        return document;
    }

    /** For routes without a file, from their paths and methods. */
    static ApiDocument ofRoutes(List<Catalog.Entry> entries, String plan) {
        ObjectNode file = JSON.objectNode().put("openapi", "3.0.3");
        String version = entries.getFirst().version();
        file.putObject("info")
                .put("title", version.isEmpty() ? "Routes" : version)
                .put("version", "1");
        ApiDocument document = new ApiDocument(file, "");
        for (Catalog.Entry entry : entries) {
            if (!entry.plans().contains(plan) || entry.match().pathRegex().isPresent()) {
                continue;
            }
            String path = entry.match().path();
            ObjectNode node = JSON.objectNode().put("summary", entry.name());
            if (path.endsWith("/**")) {
                node.put("description", "Also all paths below this one.");
            }
            entry.segments().stream()
                    .filter(segment -> segment.startsWith("{"))
                    .forEach(segment -> node.withArrayProperty("parameters")
                            .add(parameter(segment.substring(1, segment.length() - 1), "path")));
            node.putObject("responses").putObject("default").put("description", "The response of the API.");
            for (String method : METHODS) {
                List<String> methods = entry.match().methods();
                if (methods.isEmpty() ? method.equals("get") : methods.contains(method.toUpperCase(Locale.ROOT))) {
                    document.add(method, path.replaceFirst("\\*\\*$", ""), MissingNode.getInstance(), node, entry);
                }
            }
        }
        return document;
    }

    private static ObjectNode parameter(String name, String in) {
        ObjectNode parameter = JSON.objectNode().put("name", name).put("in", in).put("required", true);
        parameter.putObject("schema").put("type", "string");
        return parameter;
    }

    private static String basePath(ObjectNode file) {
        JsonNode server = file.path("servers").path(0);
        String url = file.has("openapi")
                ? server.path("url").asString("")
                : "//host/" + file.path("basePath").asString("").replaceFirst("^/", "");
        for (Map.Entry<String, JsonNode> variable : server.path("variables").properties()) {
            url = url.replace(
                    "{" + variable.getKey() + "}",
                    variable.getValue().path("default").asString(""));
        }
        return OpenApiUrls.basePath(url);
    }

    /** The headers, query parameters and cookies that the route requires become parameters too. */
    private void add(String method, String path, JsonNode item, ObjectNode node, Catalog.Entry entry) {
        Map<String, JsonNode> parameters = new LinkedHashMap<>();
        Consumer<JsonNode> put = parameter -> parameters.put(
                place(parameter.path("in").asString(""), parameter.path("name").asString("")), parameter);
        Stream.of(item, node)
                .flatMap(owner -> owner.path("parameters").valueStream())
                .map(schemas::resolve)
                .forEach(put);
        BiConsumer<String, List<FieldMatch>> required = (in, fields) -> fields.forEach(field -> {
            ObjectNode parameter = parameter(field.name(), in);
            field.value()
                    .ifPresent(value -> parameter
                            .withObjectProperty("schema")
                            .putArray("enum")
                            .add(value));
            if (!source.has("openapi")) {
                parameter.setAll((ObjectNode) parameter.remove("schema"));
            }
            if (field.value().isPresent() || !parameters.containsKey(place(in, field.name()))) {
                put.accept(parameter);
            }
        });
        required.accept("header", entry.match().headers());
        required.accept("query", entry.match().query());
        required.accept("cookie", entry.match().cookies());
        entry.key().ifPresent(key -> parameters.remove(place(EnumNames.of(key.place()), key.name())));
        operations.add(new Operation(method, path, node, List.copyOf(parameters.values()), entry));
    }

    private static String place(String in, String name) {
        return in + ":" + (in.equals("header") ? name.toLowerCase(Locale.ROOT) : name);
    }

    boolean isEmpty() {
        return operations.isEmpty();
    }

    /** For pages that do not read OpenAPI. */
    ObjectNode summary(Function<Catalog.Entry, String> origins) {
        ObjectNode json = JSON.objectNode()
                .put("title", source.path("info").path("title").asString(""))
                .put("description", source.path("info").path("description").asString(""));
        for (Operation operation : operations) {
            ObjectNode item = json.withArrayProperty("operations")
                    .addObject()
                    .put("method", operation.method.toUpperCase(Locale.ROOT))
                    .put("path", base + operation.path)
                    .put("summary", operation.node.path("summary").asString(""))
                    .put("description", operation.node.path("description").asString(""))
                    .put("deprecated", operation.node.path("deprecated").asBoolean(false));
            ArrayNode parameters = item.putArray("parameters");
            operation.parameters.stream()
                    .filter(parameter -> !parameter.path("in").asString("").equals("body"))
                    .forEach(parameter -> parameters
                            .addObject()
                            .put("name", parameter.path("name").asString(""))
                            .put("in", parameter.path("in").asString(""))
                            .put("required", parameter.path("required").asBoolean(false))
                            .put("type", schemas.typeText(Schemas.of(parameter)))
                            .put("description", parameter.path("description").asString("")));
            Optional<Map.Entry<String, JsonNode>> body = body(operation);
            body.ifPresent(content -> schemas.fields(content.getValue().path("schema"))
                    .forEach(field -> parameters
                            .addObject()
                            .put("name", field.name())
                            .put("in", "body")
                            .put("required", field.required())
                            .put("type", schemas.typeText(field.schema()))
                            .put(
                                    "description",
                                    field.schema().path("description").asString(""))));
            ObjectNode responses = item.putObject("responses");
            operation.node.path("responses").properties().stream()
                    .filter(response -> !response.getKey().startsWith("x-"))
                    .forEach(response -> responses.put(
                            response.getKey(),
                            schemas.resolve(response.getValue())
                                    .path("description")
                                    .asString("")));
            item.put("curl", curl(operation, origins));
        }
        return json;
    }

    private String curl(Operation operation, Function<Catalog.Entry, String> origins) {
        return new CurlExample(schemas)
                .of(
                        operation.method,
                        origins.apply(operation.entry),
                        base + operation.path,
                        operation.parameters,
                        body(operation),
                        operation.entry.key());
    }

    /** The title, and a harmless command with which to try a key. */
    ObjectNode outline(Function<Catalog.Entry, String> origins) {
        return JSON.objectNode()
                .put("title", source.path("info").path("title").asString(""))
                .put(
                        "curl",
                        operations.stream()
                                .filter(operation -> operation.method.equals("get")
                                        && operation.entry.key().isPresent())
                                .findFirst()
                                .map(operation -> curl(operation, origins))
                                .orElse(null));
    }

    /** The route of each operation. */
    List<Catalog.Entry> entries() {
        return operations.stream().map(Operation::entry).toList();
    }

    /** Its media type, preferably JSON, and the object that has its schema and examples. */
    private Optional<Map.Entry<String, JsonNode>> body(Operation operation) {
        return Stream.concat(
                        schemas.resolve(operation.node.path("requestBody")).path("content").properties().stream(),
                        operation.parameters.stream()
                                .filter(parameter ->
                                        parameter.path("in").asString("").equals("body"))
                                .map(parameter -> Map.entry("application/json", parameter)))
                .min(Comparator.comparing(content -> !content.getKey().contains("json")));
    }

    /**
     * For tools. Servers and security are those of the gateway. Vendor extensions of the file and its operations, which often have the
     * addresses of backends, are left out, as is all that these operations do not refer to.
     */
    ObjectNode download(Function<Catalog.Entry, String> origins) {
        boolean swagger = !source.has("openapi");
        ObjectNode file = JSON.objectNode();
        Stream.of("openapi", "swagger", "info", "jsonSchemaDialect", "externalDocs", "consumes", "produces")
                .filter(source::has)
                .forEach(field -> file.set(field, source.get(field)));
        String origin = origins.apply(operations.getFirst().entry);
        if (swagger) {
            file.put("host", origin.replaceFirst(".*://", "")).put("basePath", base.isEmpty() ? "/" : base);
            file.putArray("schemes").add(origin.replaceFirst("://.*", ""));
        } else {
            file.putArray("servers").addObject().put("url", origin + base);
        }
        ObjectNode paths = file.putObject("paths");
        Map<ObjectNode, String> schemes = new LinkedHashMap<>();
        for (Operation operation : operations) {
            ObjectNode node = paths.withObjectProperty(operation.path).putObject(operation.method);
            operation.node.properties().stream()
                    .filter(field -> !field.getKey().matches("x-.*|servers|schemes"))
                    .forEach(field -> node.set(field.getKey(), field.getValue()));
            node.putArray("parameters").addAll(operation.parameters);
            String scheme = schemes.computeIfAbsent(
                    securityScheme(operation.entry.key()), _ -> "key" + (schemes.isEmpty() ? "" : schemes.size() + 1));
            node.putArray("security").addObject().putArray(scheme);
            if (!swagger && !origins.apply(operation.entry).equals(origin)) {
                node.putArray("servers").addObject().put("url", origins.apply(operation.entry) + base);
            }
        }
        copyTags(file);
        schemas.copyReferenced(file);
        ObjectNode security = swagger
                ? file.putObject("securityDefinitions")
                : file.withObjectProperty("components").putObject("securitySchemes");
        schemes.forEach((scheme, name) -> security.set(name, scheme));
        return file;
    }

    /** The order, descriptions and groups of the tags that these operations have. */
    private void copyTags(ObjectNode file) {
        Set<JsonNode> used = operations.stream()
                .flatMap(operation -> operation.node.path("tags").valueStream())
                .collect(Collectors.toSet());
        for (JsonNode tag : source.path("tags")) {
            if (tag instanceof ObjectNode fields && used.contains(tag.path("name"))) {
                file.withArrayProperty("tags")
                        .add(fields.deepCopy().retain("name", "description", "externalDocs", "x-displayName"));
            }
        }
        ArrayNode groups = JSON.arrayNode();
        Set<JsonNode> grouped = new HashSet<>();
        for (JsonNode group : source.path("x-tagGroups")) {
            List<JsonNode> tags =
                    group.path("tags").valueStream().filter(used::contains).toList();
            if (grouped.addAll(tags)) {
                groups.addObject()
                        .put("name", group.path("name").asString(""))
                        .putArray("tags")
                        .addAll(tags);
            }
        }
        // Readers hide what is in no group.
        if (grouped.equals(used)
                && operations.stream()
                        .noneMatch(operation -> operation.node.path("tags").isEmpty())) {
            file.set("x-tagGroups", groups);
        }
    }

    private static ObjectNode securityScheme(Optional<Credential.ApiKey> key) {
        Credential.ApiKey sent = key.orElse(CurlExample.BEARER);
        ObjectNode scheme = JSON.objectNode()
                .put("type", "apiKey")
                .put("in", EnumNames.of(sent.place()))
                .put("name", sent.name());
        sent.scheme()
                .ifPresent(word -> scheme.put("description", "The value begins with \"" + word + " \".")
                        .put("x-prefix", word + " "));
        return scheme;
    }
}
