package io.weir.cli;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One run of a command: its checked arguments, its terminal and its connection. */
final class Invocation extends Arguments {
    private final Terminal terminal;
    private final Set<String> warned = new HashSet<>();
    private final Map<String, String> filesByPart = new HashMap<>();
    private @Nullable Api api;

    Invocation(Arguments arguments, Terminal terminal) {
        super(arguments);
        this.terminal = terminal;
    }

    Terminal terminal() {
        return terminal;
    }

    Api api() {
        if (api == null) {
            api = new Api(Connection.of(this), filesByPart);
        }
        return api;
    }

    /** Mistakes in that part are then reported with the name of its file. */
    void noteFile(String part, String file) {
        if (!file.equals("-")) {
            filesByPart.put(part, file);
        }
    }

    /** Adds those of the options that were given to a path, as query parameters of the same names. */
    String withQuery(String path, String... names) {
        String target = path;
        for (String name : names) {
            for (String value : all(name)) {
                target = Api.query(target, name, value.isEmpty() ? "true" : value);
            }
        }
        return target;
    }

    /** Those of the options that were given, as fields of the same names. */
    ObjectNode fields(String... names) {
        ObjectNode fields = Json.object();
        for (String name : names) {
            option(name).ifPresent(value -> fields.put(name, value));
        }
        return fields;
    }

    String format() {
        return option("output").orElse("text");
    }

    boolean isForPrograms() {
        return format().equals("json") || format().equals("yaml");
    }

    /** Prints a result in the chosen format, and what it lacks on stderr. Returns 1 if a node is missing from it or a name is unknown, otherwise 0. */
    int show(JsonNode result, Runnable asText) {
        switch (format()) {
            case "json" -> terminal.printLines(Json.write(result));
            case "yaml" -> terminal.printLines(Json.yaml(result));
            default -> asText.run();
        }
        return warn(result);
    }

    int show(JsonNode result, String line) {
        return show(result, () -> terminal.print(line));
    }

    int show(JsonNode result) {
        return show(result, () -> terminal.printLines(Json.yaml(result)));
    }

    /** A change and its preview have many of the same warnings. */
    void warnOnce(String warning) {
        if (warned.add(warning)) {
            terminal.note("warning: " + warning);
        }
    }

    int warn(JsonNode result) {
        for (JsonNode warning : result.path("warnings")) {
            warnOnce(warning.asString(""));
        }
        result.path("unknown").forEach(sentence -> terminal.note("weir: " + sentence.asString("")));
        if (result.path("missing").isEmpty() && result.path("everywhere").asBoolean(true)) {
            return result.path("unknown").isEmpty() ? 0 : 1;
        }
        terminal.note(
                "warning: no reply from " + (result.has("missing") ? Json.text(result, "missing") : "some nodes"));
        return 1;
    }

    /** @param action such as "delete route orders" */
    void approve(String action) {
        if (!has("yes") && !terminal.ask("Really " + action + "?")) {
            throw new CliException("nothing was changed" + (terminal.interactive() ? "" : "; add --yes to " + action));
        }
    }
}
