package io.weir.importers;

import static io.weir.importers.Draft.map;
import static io.weir.importers.HaproxyImport.after;

import io.weir.importers.RouteList.Leaf;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Builds the routes for requests that have passed HAProxy's rules, with what it does to their responses. */
final class HaproxyRoute {
    private static final Pattern EDIT = Pattern.compile("http-(?:after-)?response (set|add|del)-header|rspadd");

    private final Draft draft;
    private final HaproxyImport file;
    private final Statement frontend;
    private final Statement backend;

    HaproxyRoute(Draft draft, HaproxyImport file, Statement frontend, Statement backend) {
        this.draft = draft;
        this.file = file;
        this.frontend = frontend;
        this.backend = backend;
    }

    /** Those of the backend come first, as for responses. */
    private List<Statement> lines(String names) {
        return Stream.of(backend, frontend)
                .flatMap(section -> file.lines(section).stream())
                .distinct()
                .filter(line -> line.name.matches(names))
                .toList();
    }

    private Statement sectionOf(Statement rule) {
        return backend.children.contains(rule) ? backend : frontend;
    }

    List<Leaf> respond(HaproxyState state, Map<String, Object> action, Statement origin) {
        String status = String.valueOf(Draft.nested(action, action.containsKey("respond") ? "respond" : "redirect")
                .get("status"));
        return HaproxyResponses.divide(
                state,
                lines("http-after-response (set|add|del)-header"),
                this::sectionOf,
                Optional.of(status),
                (known, edits) -> {
                    Map<String, Object> route = map("policies", List.copyOf(known.policies));
                    route.putAll(copied(action));
                    HaproxyResponses.write(edits, route, map());
                    return new Leaf(known.requests, route, origin);
                });
    }

    private static Map<String, Object> copied(Map<?, ?> fields) {
        Map<String, Object> copy = new LinkedHashMap<>();
        fields.forEach((name, value) ->
                copy.put(String.valueOf(name), value instanceof Map<?, ?> inner ? copied(inner) : value));
        return copy;
    }

    List<Leaf> forward(HaproxyState state) {
        Optional<String> upstream = file.upstream(backend, true);
        if (upstream.isEmpty()) {
            Map<String, Object> route = map();
            Draft.block(route);
            return List.of(new Leaf(state.requests, route, backend));
        }
        List<Statement> edits = lines(EDIT.pattern()).stream()
                .sorted(Comparator.comparing(line -> line.name.contains("after")))
                .toList();
        return HaproxyResponses.divide(
                state,
                edits,
                this::sectionOf,
                Optional.empty(),
                (known, applied) -> forward(known.copy(known.requests), upstream.get(), applied));
    }

    /** Edits with variables go into the policy. */
    static void write(
            Map<String, String> set,
            Map<String, String> added,
            Map<String, Object> route,
            String field,
            Map<String, Object> rewrite) {
        Map.of("set", set, "add", added).entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(edits -> edits.getValue().forEach((name, value) -> {
                    if (value.contains("{") && field.startsWith("request")) {
                        Draft.nested(rewrite, "request.headers." + edits.getKey())
                                .put(name, value);
                    } else if (!value.isEmpty()) {
                        Draft.nested(route, field + "." + edits.getKey()).put(name, value);
                    }
                }));
        List<String> removed =
                set.keySet().stream().filter(name -> "".equals(set.get(name))).toList();
        if (!removed.isEmpty()) {
            Draft.set(route, field + ".remove", removed);
        }
    }

    private Leaf forward(HaproxyState state, String upstream, List<HaproxyResponses.Edit> edits) {
        Map<String, Object> fields = map("to", upstream);
        Map<String, Object> rewrite = map();
        Optional<Requests> requests = state.path.apply(state.requests, fields, rewrite);
        if (requests.isEmpty()) {
            return Leaf.blocked(state.requests, backend, "routes cannot build its path");
        }
        String host = Objects.requireNonNullElse(state.set.remove("Host"), "");
        fields.putAll(map("host", host.contains("{") ? "" : host));
        if (!state.path.isUnchanged() || fields.containsKey("host")) {
            fields.put("redirects", "keep");
        }
        for (Statement option : lines("option forwardfor")) {
            if (option.arguments.contains("header")) {
                state.set.put(after(option.taken().arguments, "header"), "{client.address}");
            }
        }
        write(state.set, state.added, fields, "request-headers", rewrite);
        HaproxyResponses.write(edits, fields, rewrite);
        if (!rewrite.isEmpty()) {
            state.policies.add(draft.policy("rewrite", backend, rewrite));
        }
        addPolicies(state.policies);
        Map<String, Object> route =
                map("policies", state.policies.stream().distinct().toList());
        route.putAll(fields);
        return new Leaf(requests.get(), route, backend);
    }

    private void addPolicies(List<String> policies) {
        List<Statement> compression = lines("compression");
        compression.forEach(line -> line.differs("all usual text types are compressed, with gzip"));
        compression.stream()
                .filter(line -> line.value().startsWith("algo"))
                .findFirst()
                .ifPresent(line -> policies.add(draft.policy("compress", line, map("encodings", List.of("gzip")))));
        List<Statement> cache = lines("http-request cache-use|http-response cache-store");
        if (cache.size() == 2 && cache.stream().allMatch(line -> line.arguments.size() == 1)) {
            cache.forEach(
                    line -> line.differs("64 MiB of memory; only responses with a lifetime of their own are stored"));
            policies.add(draft.policy("cache", cache.getFirst(), map("heuristic", 0)));
        }
        Map<String, Object> pages = map();
        lines("errorfile").forEach(line -> page(line).ifPresent(page -> pages.putIfAbsent(line.value(), page)));
        if (!pages.isEmpty()) {
            policies.add(draft.policy("errors", backend, map("pages", List.copyOf(pages.values()))));
        }
    }

    /** The file is a whole response. */
    private static Optional<Map<String, Object>> page(Statement line) {
        if (line.argument(1).matches(".*/errors/\\d{3}\\.http")) {
            line.notNeeded("Weir has its own errors in place of those that come with HAProxy");
            return Optional.empty();
        }
        try {
            String[] parts = Conversion.read(Path.of(line.argument(1))).split("\n\n", 2);
            line.differs("only its body is used, and clients that ask for JSON get Weir's own error");
            // Weir reports a server that cannot be reached with 502.
            return Optional.of(map(
                    "status",
                    line.value().equals("503") ? List.of(502, 503) : Draft.number(line.value()),
                    "body",
                    parts[parts.length - 1]));
        } catch (IOException _) {
            line.differs(line.argument(1) + " cannot be read here, so clients get Weir's own error");
            return Optional.empty();
        }
    }
}
