package io.weir.policy.validate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.config.json.JsonLimits;
import io.weir.policy.validate.ContentReader.BodyContent;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.ContractPaths.OpenApiPath;
import io.weir.policy.validate.OpenApiParameter.ParameterReader;
import io.weir.protocol.http.Method;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Compiles an OpenAPI description (3.0, 3.1) for request validation. Unsupported constructs are rejected, never
 * ignored. The first pass collects and checks all schemas; the second compiles them. Single use.
 */
final class ContractReader {
    private static final List<Method> METHODS = List.of(
            Method.GET,
            Method.PUT,
            Method.POST,
            Method.DELETE,
            Method.OPTIONS,
            Method.HEAD,
            Method.PATCH,
            Method.TRACE);
    private static final String BASE_PATH_HINT = "; set base-path in the policy";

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
            String path, Method method, List<ParameterReader.Draft> parameters, ContentReader.Draft content) {}

    /**
     * @param document modified: its references are rewritten
     * @throws SchemaException with all errors
     */
    static ContractPaths read(ObjectNode document, Validation.OpenApi terms, JsonLimits limits, ContractErrors faults)
            throws SchemaException {
        ContractReader reader = new ContractReader(ContractTree.of(document), terms, limits, faults);
        String base = terms.basePath().isPresent() ? terms.basePath().get() : serversBasePath(document);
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

    private void path(String path, String pointer) throws SchemaException {
        ContractTree.Place item = tree.follow(pointer);
        noServers(item);
        List<ContractTree.Place> shared = tree.items(item, "parameters");
        for (Method method : METHODS) {
            String name = method.name().toLowerCase(Locale.ROOT);
            if (item.node().has(name)) {
                faults.attempt(
                        () -> operation(path, method, shared, tree.follow(Pointers.child(item.pointer(), name))));
            }
        }
    }

    private static void noServers(ContractTree.Place place) throws SchemaException {
        if (place.node().has("servers")) {
            throw new SchemaException(
                    Pointers.child(place.pointer(), "servers"), "servers of a single path are not supported");
        }
    }

    private void operation(String path, Method method, List<ContractTree.Place> shared, ContractTree.Place operation)
            throws SchemaException {
        noServers(operation);
        Map<String, ParameterReader.Draft> parameters = new LinkedHashMap<>();
        for (ContractTree.Place place : shared) {
            faults.attempt(() -> ParameterReader.read(place).ifPresent(draft -> parameters.put(draft.key(), draft)));
        }
        List<String> own = new ArrayList<>();
        for (ContractTree.Place place : tree.items(operation, "parameters")) {
            faults.attempt(() -> ParameterReader.read(place).ifPresent(draft -> {
                parameters.put(draft.key(), draft);
                own.add(draft.key());
            }));
        }
        if (own.stream().distinct().count() != own.size()) {
            throw new SchemaException(Pointers.child(operation.pointer(), "parameters"), "has a parameter twice");
        }
        OpenApiPath.checkNames(path, parameters.values(), operation.pointer());
        drafts.add(new Draft(
                path,
                method,
                List.copyOf(parameters.values()),
                ContentReader.read(tree, operation, terms.unchecked())));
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
                faults.attempt(() -> parameters.add(parameter.compile(tree.root(), compiler)));
            }
            faults.attempt(() -> paths.add(
                    draft.path(),
                    draft.method(),
                    new Operation(parameters, draft.content().compile(tree.root(), compiler, limits))));
        }
        faults.end();
        return paths.build();
    }

    /** The parameters and body of an operation. */
    record Operation(List<OpenApiParameter> parameters, BodyContent content) {}

    /** By method. */
    static EnumMap<Method, Operation> none() {
        return new EnumMap<>(Method.class);
    }

    /** Derives the base path from {@code servers}. Empty, or a path without a trailing slash. */
    private static String serversBasePath(ObjectNode document) throws SchemaException {
        JsonNode servers = document.path("servers");
        String found = null;
        for (int i = 0; i < servers.size(); i++) {
            String pointer = Pointers.child(Pointers.child("/servers", i), "url");
            String path = serverPath(servers.get(i).path("url").asText(), pointer);
            if (found != null && !found.equals(path)) {
                throw new SchemaException(pointer, "has a different path than the previous server" + BASE_PATH_HINT);
            }
            found = path;
        }
        return found == null ? "" : found;
    }

    private static String serverPath(String url, String pointer) throws SchemaException {
        int authority = url.indexOf("://");
        int slash = authority < 0 ? (url.startsWith("/") ? 0 : -1) : url.indexOf('/', authority + 3);
        if (authority < 0 && slash < 0) {
            throw new SchemaException(pointer, "is neither a URL nor a path" + BASE_PATH_HINT);
        }
        String path = slash < 0 ? "" : url.substring(slash);
        if (path.indexOf('{') >= 0 || path.indexOf('?') >= 0 || path.indexOf('#') >= 0) {
            throw new SchemaException(pointer, "has a path that is not fixed" + BASE_PATH_HINT);
        }
        return path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }
}
