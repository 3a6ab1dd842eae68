package io.weir.policy.validate;

import io.weir.config.json.JsonLimits;
import io.weir.config.parse.OpenApiUrls;
import io.weir.policy.validate.ContentReader.BodyContent;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.ContractPaths.OpenApiPath;
import io.weir.policy.validate.OpenApiParameter.ParameterReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Compiles an OpenAPI or Swagger description for request validation. What cannot be checked is passed on, with a
 * warning. The first pass collects and checks all schemas; the second compiles them. Single use.
 */
final class ContractReader {
    /** Those with a field of their own in a path. */
    private static final List<String> METHODS =
            List.of("GET", "PUT", "POST", "DELETE", "OPTIONS", "HEAD", "PATCH", "TRACE", "QUERY");

    private final ContractTree tree;
    private final Validation.OpenApi terms;
    private final JsonLimits limits;
    private final List<Draft> drafts = new ArrayList<>();
    private final ContractErrors faults;

    private ContractReader(ContractTree tree, Validation.OpenApi terms, JsonLimits limits, ContractErrors faults) {
        this.tree = tree;
        this.terms = terms;
        this.limits = limits;
        this.faults = faults;
    }

    /** An operation that is described, before its schemas are compiled. */
    private record Draft(
            String pointer,
            OpenApiPath path,
            String method,
            List<ParameterReader.Draft> parameters,
            ContentReader.Draft content) {}

    /**
     * @param document modified: its references are rewritten
     * @throws SchemaException with all errors
     */
    static ContractPaths read(ObjectNode document, Validation.OpenApi terms, JsonLimits limits, ContractErrors faults)
            throws SchemaException {
        ContractReader reader = new ContractReader(ContractTree.of(document, faults), terms, limits, faults);
        String base = terms.basePath().isPresent() ? terms.basePath().get() : reader.serversBasePath();
        reader.paths();
        return reader.compile(base);
    }

    private void paths() throws SchemaException {
        JsonNode paths = tree.root().path("paths");
        if (!paths.isObject() || paths.isEmpty()) {
            throw new SchemaException("/paths", "describes no path");
        }
        for (Map.Entry<String, JsonNode> path : ((ObjectNode) paths).properties()) {
            if (!path.getKey().startsWith("x-")) {
                faults.attempt(() -> path(path.getKey(), Pointers.child("/paths", path.getKey())));
            }
        }
    }

    private void path(String text, String pointer) throws SchemaException {
        OpenApiPath path = OpenApiPath.of(text, pointer);
        List<ContractTree.Place> found = new ArrayList<>();
        if (!faults.tolerate(() -> found.add(tree.follow(pointer)))) {
            METHODS.forEach(method -> addUnchecked(pointer, path, method));
            return;
        }
        ContractTree.Place item = found.getFirst();
        ownServers(item);
        Map<String, String> operations = new LinkedHashMap<>();
        for (String method : METHODS) {
            String name = method.toLowerCase(Locale.ROOT);
            if (item.node().has(name)) {
                operations.put(method, Pointers.child(item.pointer(), name));
            }
        }
        // OpenAPI 3.2, Path Item Object: these keys are methods as they are sent.
        String others = Pointers.child(item.pointer(), "additionalOperations");
        item.node()
                .path("additionalOperations")
                .propertyNames()
                .forEach(method -> operations.putIfAbsent(method, Pointers.child(others, method)));
        operations.forEach((method, at) -> {
            if (!faults.tolerate(() -> operation(path, method, item, tree.follow(at)))) {
                addUnchecked(at, path, method);
            }
        });
    }

    private void addUnchecked(String pointer, OpenApiPath path, String method) {
        drafts.add(new Draft(pointer, path, method, List.of(), ContentReader.Draft.ANY));
    }

    private void ownServers(ContractTree.Place place) {
        JsonNode servers = place.node().path("servers");
        if (!servers.isEmpty()
                && !serverPath(servers.path(0))
                        .equals(serverPath(tree.root().path("servers").path(0)))) {
            faults.warn(
                    Pointers.child(place.pointer(), "servers"),
                    "has a path of its own; the policy's base path applies");
        }
    }

    private void operation(OpenApiPath path, String method, ContractTree.Place item, ContractTree.Place operation) {
        ownServers(operation);
        List<ContractTree.Place> places = new ArrayList<>(tree.items(item, "parameters", faults));
        places.addAll(tree.items(operation, "parameters", faults));
        // A later definition replaces an earlier one, also if it cannot be checked.
        Map<String, ContractTree.Place> latest = new LinkedHashMap<>();
        for (ContractTree.Place place :
                tree.isSwagger() ? SwaggerOperations.upgrade(tree.root(), operation.node(), places) : places) {
            String in = place.node().path("in").asString("");
            String name = place.node().path("name").asString("");
            latest.put(in + ":" + (in.equals("header") ? name.toLowerCase(Locale.ROOT) : name), place);
        }
        List<ParameterReader.Draft> parameters = new ArrayList<>();
        for (ContractTree.Place place : latest.values()) {
            if (place.node().path("in").asString("").equals("path")
                    && !path.names().contains(place.node().path("name").asString(""))) {
                faults.unchecked(place.pointer(), "is not the only parameter of a segment of the path");
            } else {
                faults.tolerate(() -> ParameterReader.read(place).ifPresent(parameters::add));
            }
        }
        drafts.add(new Draft(
                operation.pointer(),
                path,
                method,
                parameters,
                ContentReader.read(tree, operation, terms.unchecked(), faults)));
    }

    private ContractPaths compile(String base) throws SchemaException {
        List<String> schemas = new ArrayList<>();
        for (Draft draft : drafts) {
            draft.parameters().forEach(parameter -> schemas.add(parameter.schema()));
            schemas.addAll(draft.content().schemas());
        }
        tree.review(schemas, faults);
        faults.end();
        SchemaCompiler compiler = SchemaCompiler.of(tree.root(), terms.formats());
        ContractPaths.Builder paths = new ContractPaths.Builder(base);
        for (Draft draft : drafts) {
            List<OpenApiParameter> parameters = new ArrayList<>();
            for (ParameterReader.Draft parameter : draft.parameters()) {
                faults.tolerate(() -> parameters.add(parameter.compile(tree.root(), compiler)));
            }
            if (!paths.add(
                    draft.method(),
                    new Operation(
                            draft.path(),
                            parameters,
                            draft.content().compile(tree.root(), compiler, limits, faults)))) {
                faults.unchecked(draft.pointer(), "has the same requests as another operation");
                paths.add(
                        draft.method(),
                        new Operation(
                                draft.path(),
                                List.of(),
                                ContentReader.Draft.ANY.compile(tree.root(), compiler, limits, faults)));
            }
        }
        return paths.build();
    }

    /** The parameters and body of an operation. */
    record Operation(OpenApiPath template, List<OpenApiParameter> parameters, BodyContent content) {}

    /** The path of the first server. Empty, or a path without a trailing slash. */
    private String serversBasePath() throws SchemaException {
        if (tree.isSwagger()) {
            return OpenApiUrls.basePath(
                    "//host/" + tree.root().path("basePath").asString("").replaceFirst("^/", ""));
        }
        JsonNode servers = tree.root().path("servers");
        String first = serverPath(servers.path(0));
        if (first.contains("{")) {
            throw new SchemaException(
                    "/servers/0/url", "has a variable without a default; set base-path in the policy");
        }
        if (servers.valueStream().anyMatch(server -> !serverPath(server).equals(first))) {
            faults.warn("/servers", "have different paths; the first one applies unless the policy has base-path");
        }
        return first;
    }

    private static String serverPath(JsonNode server) {
        String url = server.path("url").asString("");
        for (Map.Entry<String, JsonNode> variable : server.path("variables").properties()) {
            url = url.replace(
                    "{" + variable.getKey() + "}",
                    variable.getValue().path("default").asString(""));
        }
        return OpenApiUrls.basePath(url);
    }
}
