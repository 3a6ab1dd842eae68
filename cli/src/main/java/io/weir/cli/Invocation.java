package io.weir.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One run of a command: its checked arguments, its terminal and its connection. */
final class Invocation {
    private final Command command;
    private final Terminal terminal;
    private final List<String> operands = new ArrayList<>();
    private final Map<String, List<String>> options = new HashMap<>();
    private final Set<String> warned = new HashSet<>();
    private final Map<String, String> filesByPart = new HashMap<>();
    private @Nullable Api api;

    Invocation(Command command, List<String> arguments, Terminal terminal) {
        this.command = command;
        this.terminal = terminal;
        for (Iterator<String> rest = arguments.iterator(); rest.hasNext(); ) {
            String word = rest.next();
            if (word.equals("--")) {
                rest.forEachRemaining(operands::add);
            } else if (word.startsWith("-") && word.length() > 1) {
                readOption(word, rest);
            } else {
                operands.add(word);
                if (command.name().equals("explain") && operands.equals(List.of("curl"))) {
                    rest.forEachRemaining(operands::add);
                }
            }
        }
        checkOperands();
    }

    private void readOption(String word, Iterator<String> rest) {
        String name = optionName(word);
        Command.Option option = findOption(name)
                .orElseThrow(() -> usage(
                        name.equals("--token")
                                ? "other users can read arguments: give the token by --token-file"
                                : "there is no option " + name));
        String value = word.substring(name.length());
        if (option.value().isEmpty()) {
            if (!value.isEmpty()) {
                throw usage(name + " takes no value");
            }
        } else {
            if (value.isEmpty() && rest.hasNext()) {
                value = rest.next();
                // An empty variable of the shell leaves no word, and the next option may be --dry-run.
                if (isOption(value)) {
                    throw usage(name + " needs a value: " + option.value() + ". For one that looks like the option "
                            + optionName(value) + ", write " + name + "=VALUE");
                }
            } else if (value.startsWith("=")) {
                value = value.substring(1);
            }
            if (value.isEmpty()) {
                throw usage(name + " needs a value: " + option.value());
            }
            checkChoice(option.value(), value);
        }
        if (has(option.name()) && !option.value().endsWith("...")) {
            throw usage(name + " is given twice");
        }
        options.computeIfAbsent(option.name(), _ -> new ArrayList<>()).add(value);
    }

    private static String optionName(String word) {
        return word.startsWith("--") ? word.split("=")[0] : word.substring(0, 2);
    }

    private Optional<Command.Option> findOption(String name) {
        return command.options().stream().filter(each -> each.matches(name)).findFirst();
    }

    /** A short option counts only by itself, because values such as {@code -old} begin like one. */
    private boolean isOption(String word) {
        return word.matches("(?s)--.+|-.") && findOption(optionName(word)).isPresent();
    }

    private void checkOperands() {
        List<String> labels = command.labels();
        for (int i = 0; i < labels.size(); i++) {
            if (i < operands.size() && !operands.get(i).isEmpty()) {
                checkChoice(labels.get(i), operands.get(i));
            } else if (i < operands.size() || !labels.get(i).startsWith("[")) {
                throw usage(labels.get(i) + " is missing");
            }
        }
        if (operands.size() > labels.size() && !command.operands().contains("...")) {
            throw usage(
                    command.equals(SecretCommand.COMMAND)
                            ? "other users can read arguments: give the value on the standard input"
                            : "unexpected argument '" + operands.get(labels.size()) + "'");
        }
    }

    private void checkChoice(String label, String value) {
        List<String> choices = Command.choices(label);
        if (!choices.isEmpty() && !choices.contains(value)) {
            throw usage("'" + value + "' is not one of " + String.join(", ", choices));
        }
    }

    CliException usage(String mistake) {
        return new CliException(0, mistake, List.of("usage: " + command.synopsis() + " (--help has the details)"));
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

    List<String> operands() {
        return operands;
    }

    /** Empty if it is absent. */
    String operand(int index) {
        return index < operands.size() ? operands.get(index) : "";
    }

    boolean has(String option) {
        return options.containsKey(option);
    }

    List<String> all(String option) {
        return options.getOrDefault(option, List.of());
    }

    Optional<String> option(String name) {
        return has(name) ? Optional.of(all(name).getFirst()) : Optional.empty();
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
