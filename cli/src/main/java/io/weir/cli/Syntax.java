package io.weir.cli;

import java.util.ArrayList;
import java.util.List;

/**
 * The command line of one command, also of those of the node. Parsing, help and completion all use this description.
 *
 * @param name one or two words
 * @param operands such as {@code KIND [NAME]} or {@code FILE...}
 * @param help a summary line, and optionally more
 */
public record Syntax(String name, String operands, String help, List<Option> options) {
    public Syntax(String name, String operands, String help, Option... options) {
        this(name, operands, help, List.of(options));
    }

    public static boolean asksForHelp(List<String> words) {
        List<String> options = words.contains("--") ? words.subList(0, words.indexOf("--")) : words;
        return options.contains("--help") || options.contains("-h");
    }

    /**
     * @param words those after its name
     * @throws CliException if they do not fit
     */
    public Arguments parse(List<String> words) {
        return ArgumentParser.parse(this, words);
    }

    public List<String> helpLines() {
        List<String> lines = new ArrayList<>(("usage: " + synopsis() + " [OPTION...]\n\n" + help.strip() + "\n\n")
                .lines()
                .toList());
        options.stream()
                .filter(option -> !option.help().isEmpty())
                .forEach(option ->
                        lines.add(String.format("  %-34s %s", option.syntax().replace(" --", ", --"), option.help())));
        return lines;
    }

    CliException misused(String mistake) {
        return new CliException(0, mistake, List.of("usage: " + synopsis() + " (--help has the details)"));
    }

    /** The words that a label such as {@code on|off} allows; empty if it allows any. */
    static List<String> choices(String label) {
        return label.contains("|")
                ? List.of(label.replace("[", "").replace("]", "").split("\\|"))
                : List.of();
    }

    public List<String> words() {
        return List.of(name.split(" "));
    }

    List<String> labels() {
        return operands.isEmpty() ? List.of() : List.of(operands.split(" "));
    }

    String synopsis() {
        return ("weir " + name + " " + operands).strip();
    }
}
