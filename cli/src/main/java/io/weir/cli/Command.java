package io.weir.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/**
 * One command. Parsing, help and completion all use this description.
 *
 * @param name one or two words
 * @param operands such as {@code KIND [NAME]} or {@code FILE...}
 * @param help a summary line, and optionally more
 * @param action returns the exit status
 */
record Command(String name, String operands, String help, ToIntFunction<Invocation> action, Option... own) {
    static final Option OUTPUT = new Option("-o --output json|yaml|wide", "the format; default: text");
    static final Option YES = new Option("-y --yes", "do not ask for approval");

    static final List<Option> CONNECTION = List.of(
            new Option("--server URL", "the admin API of any node (WEIR_SERVER); default: a node on this machine"),
            new Option("--context NAME", "a context of ~/.config/weir/config.yaml (WEIR_CONTEXT)"),
            new Option("--token-file FILE", "holds the admin token (WEIR_TOKEN_FILE)"),
            new Option("--ca-file FILE", "the authorities to trust, as PEM (WEIR_CA_FILE)"),
            new Option("--cert-file FILE", "a client certificate with its key, as PEM (WEIR_CERT_FILE)"));

    /** @param syntax such as {@code --watch}, {@code -m --message TEXT} or {@code --sort errors|p99} */
    record Option(String syntax, String help) {
        String name() {
            return syntax.substring(syntax.indexOf("--") + 2).split(" ")[0];
        }

        /** Empty for a flag. */
        String value() {
            return syntax.substring(syntax.indexOf("--") + 2 + name().length()).strip();
        }

        boolean matches(String word) {
            return word.equals("--" + name()) || syntax.startsWith(word + " --");
        }
    }

    /** The words that a label such as {@code on|off} allows; empty if it allows any. */
    static List<String> choices(String label) {
        return label.contains("|")
                ? List.of(label.replace("[", "").replace("]", "").split("\\|"))
                : List.of();
    }

    List<String> words() {
        return List.of(name.split(" "));
    }

    List<String> labels() {
        return operands.isEmpty() ? List.of() : List.of(operands.split(" "));
    }

    List<Option> options() {
        List<Option> all = new ArrayList<>(List.of(own));
        all.addAll(CONNECTION);
        return all;
    }

    String synopsis() {
        return ("weir " + name + " " + operands).strip();
    }

    void printHelp(Terminal terminal) {
        terminal.printLines("usage: " + synopsis() + " [OPTION...]\n\n" + help.strip() + "\n\n");
        for (Option option : options()) {
            terminal.print(String.format("  %-34s %s", option.syntax.replace(" --", ", --"), option.help));
        }
    }
}
