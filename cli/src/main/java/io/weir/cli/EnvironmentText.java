package io.weir.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Replaces {@code ${NAME}} and {@code ${NAME:-default}} in a file's text. Lines keep their numbers. */
public record EnvironmentText(Map<String, String> environment) {

    private static final Pattern VARIABLE = Pattern.compile("(\\$?)\\$\\{([A-Za-z_]\\w*)(?::-([^}]*))?}");

    /** @throws IllegalArgumentException with a line for each variable that is missing or has a line break */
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
        for (int i = 0; i < lines.length; i++) {
            String place = file + ":" + (i + 1) + ": the environment variable ";
            if (!lines[i].replace("\ufeff", "").stripLeading().startsWith("#")) {
                lines[i] = VARIABLE.matcher(lines[i]).replaceAll(found -> {
                    String name = found.group(2);
                    String value = environment.getOrDefault(name, "");
                    if (!found.group(1).isEmpty()) {
                        value = found.group().substring(1);
                    } else if (value.isEmpty() && found.group(3) != null) {
                        value = found.group(3);
                    } else if (!environment.containsKey(name)) {
                        value = found.group();
                        if (!keepsUnknown) {
                            mistakes.add(place + name + " is not set (expected a value, or ${" + name + ":-default})");
                        }
                    } else if (value.contains("\n") || value.contains("\r")) {
                        mistakes.add(place + name + " has a line break (expected one line)");
                    }
                    return Matcher.quoteReplacement(value);
                });
            }
        }
        if (!mistakes.isEmpty()) {
            throw new IllegalArgumentException(String.join("\n", mistakes));
        }
        return String.join("", lines);
    }
}
