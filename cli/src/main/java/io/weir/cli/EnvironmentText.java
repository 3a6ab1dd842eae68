package io.weir.cli;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.scanner.Scanner;
import org.yaml.snakeyaml.scanner.ScannerImpl;
import org.yaml.snakeyaml.tokens.ScalarToken;
import org.yaml.snakeyaml.tokens.Token;

/** Replaces {@code ${NAME}} and {@code ${NAME:-default}} in a file's text. Lines keep their numbers. */
public record EnvironmentText(Map<String, String> environment) {

    private static final int MAX_NESTING = 8;

    /** A default ends at the brace that matches, or else at the first one. */
    private static final Pattern VARIABLE =
            Pattern.compile("(\\$?)\\$\\{([A-Za-z_]\\w*)(?::-(" + balanced(MAX_NESTING) + "|[^}]*))?}");

    private static final Pattern MASK = Pattern.compile("weirVariable\\d+x");

    private static String balanced(int depth) {
        return depth == 0 ? "[^{}]*+" : "(?:[^{}]++|\\{" + balanced(depth - 1) + "})*+";
    }

    /** @throws IllegalArgumentException with a line for each variable that is missing or cannot be inserted */
    public String fill(String text, String file) {
        return fill(text, file, false);
    }

    /** As {@link #fill}, for formats that have variables of their own: those that are not set stay. */
    public String fillKnown(String text, String file) {
        return fill(text, file, true);
    }

    private String fill(String text, String file, boolean keepsUnknown) {
        List<String> mistakes = new ArrayList<>();
        String[] lines = text.split("(?<=\n)|(?<=\r)(?!\n)");
        Set<Place> commented = keepsUnknown ? Set.of() : inComments(lines);
        for (int i = 0; i < lines.length; i++) {
            int line = i;
            String place = file + ":" + (i + 1) + ": the environment variable ";
            if (!lines[i].replace("\ufeff", "").stripLeading().startsWith("#")) {
                lines[i] = VARIABLE.matcher(lines[i])
                        .replaceAll(found -> Matcher.quoteReplacement(
                                commented.contains(new Place(line, found.start()))
                                        ? found.group()
                                        : value(found, keepsUnknown, mistake -> mistakes.add(place + mistake))));
            }
        }
        if (!mistakes.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", mistakes));
        }
        return String.join("", lines);
    }

    private String value(MatchResult found, boolean keepsUnknown, Consumer<String> mistakes) {
        if (!found.group(1).isEmpty()) {
            return found.group().substring(1);
        }
        String name = found.group(2);
        String value = environment.getOrDefault(name, "");
        if (value.isEmpty() && found.group(3) != null) {
            return VARIABLE.matcher(found.group(3))
                    .replaceAll(inner -> Matcher.quoteReplacement(value(inner, keepsUnknown, mistakes)));
        }
        if (!environment.containsKey(name)) {
            if (!keepsUnknown) {
                mistakes.accept(name + " is not set (expected a value, or ${" + name + ":-default})");
            }
            return found.group();
        }
        if (value.contains("\n") || value.contains("\r")) {
            mistakes.accept(name + " has a line break (expected one line)");
        } else if (value.indexOf(Cli.UNDECODABLE) >= 0) {
            mistakes.accept(name + " is not valid in this locale (expected UTF-8, and LC_ALL=C.UTF-8)");
        }
        return value;
    }

    private record Place(int line, int column) {}

    /**
     * The variables in comments of YAML. A {@code #} in quotes or in a block of text begins none, so the scanner decides: each variable
     * after a {@code #} is replaced by a numbered word, and is in a comment if no scalar has that word.
     */
    private static Set<Place> inComments(String[] lines) {
        Map<String, Place> suspects = new HashMap<>();
        StringBuilder masked = new StringBuilder();
        for (int i = 0; i < lines.length; i++) {
            int line = i;
            int hash = lines[i].indexOf('#');
            masked.append(VARIABLE.matcher(lines[i]).replaceAll(found -> {
                if (hash < 0 || found.start() < hash) {
                    return "value";
                }
                String word = "weirVariable" + suspects.size() + "x";
                suspects.put(word, new Place(line, found.start()));
                return word;
            }));
        }
        if (suspects.isEmpty()) {
            return Set.of();
        }
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(Integer.MAX_VALUE);
        try {
            Scanner scanner = new ScannerImpl(new StreamReader(masked.toString()), options);
            while (!scanner.checkToken(Token.ID.StreamEnd)) {
                if (scanner.getToken() instanceof ScalarToken scalar) {
                    MASK.matcher(scalar.getValue()).results().forEach(word -> suspects.remove(word.group()));
                }
            }
        } catch (YAMLException notYaml) {
            // JSON has no comments, and the check of the configuration reports any other mistake.
            return Set.of();
        }
        return Set.copyOf(suspects.values());
    }
}
