package io.weir.importers;

import static io.weir.importers.Draft.map;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Converts the plugins request-transformer and response-transformer of one route. */
final class KongTransformers {
    private static final Pattern EXPRESSION =
            Pattern.compile("\\$\\((uri_captures|headers|query_params)(?:\\.(\\w+)|\\[[\"']?([\\w-]+)[\"']?])"
                    + "(?: or ([\"'])([\\w .:/-]+)\\4)?\\)");

    /** The field {@code request} of the route's policy {@code rewrite}. */
    final Map<String, Object> rewrite = map();

    /** The steps of the route's policy {@code transform}. */
    final List<Object> body = new ArrayList<>();

    private boolean complete = true;

    /** Returns false if an edit is lost: a backend may trust what it sets, and clients must not see what it removes. */
    boolean convert(Statement config, boolean request, Map<String, Object> route) {
        String fixed = request ? "request-headers" : "response-headers";
        List<String> removed = new ArrayList<>(config.child("remove").taken().texts("headers"));
        List<String> removedEarlier = new ArrayList<>();
        for (String verb : List.of("add", "replace", "append")) {
            Statement edits = config.child(verb).taken();
            String kind = verb.equals("append") ? "add" : "set";
            pairs(edits, "headers").forEach((name, value) -> {
                if (request && value.contains("$(")) {
                    Draft.nested(rewrite, "headers." + kind).put(name, template(value, edits));
                    // The route's own edits come after those of the policy.
                    if (removed.removeIf(name::equalsIgnoreCase)) {
                        removedEarlier.add(name);
                    }
                } else {
                    Draft.nested(route, fixed + "." + kind).put(name, value);
                    edits.setsHeader(name);
                }
                edits.differs("it applies whether or not the header is there");
            });
            if (request) {
                pairs(edits, "querystring").forEach((name, value) -> {
                    Draft.nested(rewrite, "query." + kind).put(name, template(value, edits));
                    edits.differs("it applies whether or not the parameter is there");
                });
            }
        }
        if (!removed.isEmpty()) {
            Draft.set(route, fixed + ".remove", removed);
        }
        if (!removedEarlier.isEmpty()) {
            Draft.set(rewrite, "headers.remove", removedEarlier);
        }
        if (request) {
            requestLine(config);
            requestBody(config);
        }
        for (Statement verb : config.children) {
            verb.children.stream()
                    .filter(edit -> edit.isOpen() && edit.isPresent())
                    .forEach(edit -> lose(edit.takenWhole(), "it is not imported"));
        }
        return complete;
    }

    private void requestLine(Statement config) {
        Statement rename = config.child("rename").taken();
        pairs(rename, "headers")
                .forEach((old, name) -> Draft.nested(rewrite, "headers.rename").put(old, name));
        pairs(rename, "querystring")
                .forEach((old, name) -> Draft.nested(rewrite, "query.rename").put(old, name));
        List<String> removed = config.child("remove").texts("querystring");
        if (!removed.isEmpty()) {
            Draft.set(rewrite, "query.remove", removed);
        }
        Statement replace = config.child("replace");
        rewrite.putAll(
                map("method", config.text("http_method", ""), "path", template(replace.text("uri", ""), replace)));
    }

    /** A patch cannot test that a member is absent, so {@code add} needs a {@code remove} or an equal {@code replace}. */
    private void requestBody(Statement config) {
        List<String> removed = config.child("remove").texts("body");
        Map<String, String> replaced = pairs(config.child("replace"), "body");
        Map<String, String> added = pairs(config.child("add"), "body");
        removed.forEach(name ->
                body.add(map("patch", List.of(map("op", "remove", "path", pointer(name))), "on-failure", "skip")));
        replaced.forEach((name, value) -> {
            if (!added.containsKey(name)) {
                body.add(map("patch", patch("replace", name, value, config), "on-failure", "skip"));
            }
        });
        added.forEach((name, value) -> {
            if (!removed.contains(name) && !value.equals(replaced.get(name))) {
                lose(config.child("add"), "a member of a body can be set, but not added only where it is absent");
            }
            body.add(map("patch", patch("add", name, value, config)));
        });
        if (!body.isEmpty()) {
            config.differs(
                    "JSON and forms of up to 1 MiB (max-body) are edited; multipart and plain text get 415, and an empty body stays empty");
        }
    }

    private List<Object> patch(String operation, String name, String value, Statement origin) {
        if (value.isEmpty() || value.contains("$(")) {
            lose(origin, "only fixed texts are put into bodies");
        }
        return List.of(map("op", operation, "path", pointer(name), "value", template(value, origin)));
    }

    /** RFC 6901 §3. */
    private static String pointer(String member) {
        return "/" + member.replace("~", "~0").replace("/", "~1");
    }

    private Map<String, String> pairs(Statement edits, String field) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String pair : edits.texts(field)) {
            String[] parts = pair.split(":", 2);
            if (parts.length < 2 || KongTemplate.isPlaceholder(parts[1].strip())) {
                lose(edits, "a value is not in the file: set its variable and import with --env");
            } else {
                pairs.put(parts[0].strip(), parts[1].strip());
            }
        }
        return pairs;
    }

    private String template(String value, Statement origin) {
        String template = EXPRESSION
                .matcher(value.replace("{", "{{").replace("}", "}}"))
                .replaceAll(found -> "{"
                        + Map.of("uri_captures", "match.", "headers", "request.header.")
                                .getOrDefault(found.group(1), "query.")
                        + found.group(found.group(2) == null ? 3 : 2)
                        + (found.group(5) == null ? "" : "|" + found.group(5)) + "}");
        if (template.contains("$(")) {
            lose(origin, "Lua is not imported");
        }
        return template;
    }

    private void lose(Statement edit, String why) {
        edit.impossible(why + "; " + Draft.BLOCKED);
        complete = false;
    }
}
