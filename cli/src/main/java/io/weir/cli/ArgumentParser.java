package io.weir.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.commons.cli.CommandLine;
import org.apache.commons.cli.DefaultParser;
import org.apache.commons.cli.MissingArgumentException;
import org.apache.commons.cli.Options;
import org.apache.commons.cli.ParseException;
import org.apache.commons.cli.UnrecognizedOptionException;

/** Checks a command line against its {@link Syntax}. The messages are not the library's, which quote values that may be secret. */
final class ArgumentParser {
    private static final Set<String> READ_SECRETS = Set.of("secret set", "hash", "join");

    private ArgumentParser() {}

    static Arguments parse(Syntax syntax, List<String> words) {
        // All that follows curl are its own options.
        boolean mayBeCurl = syntax.name().equals("explain") && words.contains("curl");
        CommandLine line = split(syntax, words, mayBeCurl);
        if (mayBeCurl && line.getArgList().indexOf("curl") != 0) {
            line = split(syntax, words, false);
        }
        Map<String, List<String>> options = new HashMap<>();
        List.of(line.getOptions())
                .forEach(given -> options.computeIfAbsent(given.getLongOpt(), _ -> new ArrayList<>())
                        .add(Objects.requireNonNullElse(given.getValue(), "")));
        syntax.options().forEach(option -> check(syntax, option, options.getOrDefault(option.name(), List.of())));
        checkOperands(syntax, line.getArgList());
        return new Arguments(syntax, line.getArgList(), options);
    }

    private static CommandLine split(Syntax syntax, List<String> words, boolean endsAtOperand) {
        Options known = new Options();
        for (Option option : syntax.options()) {
            String letter =
                    option.syntax().startsWith("--") ? null : option.syntax().substring(1, 2);
            known.addOption(letter, option.name(), !option.value().isEmpty(), option.value());
        }
        try {
            return DefaultParser.builder()
                    .setAllowPartialMatching(false)
                    .setStripLeadingAndTrailingQuotes(false)
                    .get()
                    .parse(known, words.toArray(String[]::new), endsAtOperand);
        } catch (UnrecognizedOptionException e) {
            String name = e.getOption().startsWith("--")
                    ? e.getOption().split("=")[0]
                    : e.getOption().substring(0, 2);
            if (known.hasOption(name)) {
                throw syntax.misused(name + " takes no value");
            }
            throw syntax.misused(
                    name.equals("--token")
                            ? "other users can read arguments: give the token by --token-file"
                            : "there is no option " + name);
        } catch (MissingArgumentException e) {
            // An empty variable of the shell leaves no word, and the next option may be --dry-run.
            String name = "--" + e.getOption().getLongOpt();
            throw syntax.misused(name + " needs a value: " + e.getOption().getDescription()
                    + ". For one that looks like an option, write " + name + "=VALUE");
        } catch (ParseException _) {
            throw syntax.misused("the options cannot be read");
        }
    }

    private static void check(Syntax syntax, Option option, List<String> values) {
        if (values.size() > 1 && !option.value().endsWith("...")) {
            throw syntax.misused("--" + option.name() + " is given twice");
        }
        if (values.contains("") && !option.value().isEmpty()) {
            throw syntax.misused("--" + option.name() + " needs a value: " + option.value());
        }
        values.forEach(value -> checkChoice(syntax, option.value(), value));
    }

    private static void checkOperands(Syntax syntax, List<String> operands) {
        List<String> labels = syntax.labels();
        for (int i = 0; i < labels.size(); i++) {
            if (i < operands.size() && !operands.get(i).isEmpty()) {
                checkChoice(syntax, labels.get(i), operands.get(i));
            } else if (i < operands.size() || !labels.get(i).startsWith("[")) {
                throw syntax.misused(labels.get(i) + " is missing");
            }
        }
        if (operands.size() > labels.size() && !syntax.operands().contains("...")) {
            throw syntax.misused(
                    READ_SECRETS.contains(syntax.name())
                            ? "other users can read arguments: give the value on the standard input"
                            : "unexpected argument " + shown(operands.get(labels.size())));
        }
    }

    private static void checkChoice(Syntax syntax, String label, String value) {
        List<String> choices = Syntax.choices(label);
        if (!choices.isEmpty() && !choices.contains(value)) {
            throw syntax.misused(shown(value) + " is not one of " + String.join(", ", choices));
        }
    }

    /** Anything but a short word may be a secret in the wrong place. */
    private static String shown(String argument) {
        return "'"
                + (argument.matches("[a-z.-]{0,15}")
                        ? argument
                        : argument.substring(0, argument.length() < 12 ? 0 : 3) + "...")
                + "'";
    }
}
