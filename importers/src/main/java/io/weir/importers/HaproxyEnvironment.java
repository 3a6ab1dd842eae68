package io.weir.importers;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * HAProxy's environment variables: those of the import, with what the file has set so far. One that neither has is
 * unknown, because HAProxy may have it.
 */
final class HaproxyEnvironment {
    private static final Pattern REFERENCE =
            Pattern.compile("\\\\.|\\$(?:([A-Za-z_]\\w*)|\\{([A-Za-z_]\\w*)(?:-([^}]*))?})");

    private final Function<String, Optional<String>> imported;
    private final Map<String, String> set = new HashMap<>();

    HaproxyEnvironment(Function<String, Optional<String>> imported) {
        this.imported = imported;
    }

    Optional<String> value(String name) {
        return Optional.ofNullable(set.get(name)).or(() -> imported.apply(name));
    }

    /** Follows a line that sets a variable, and ignores any other. */
    void apply(Statement line) {
        if (line.name.equals("setenv")
                || line.name.equals("presetenv") && value(line.value()).isEmpty()) {
            set.put(line.value(), line.argument(1));
        }
    }

    /**
     * Replaces the known variables in an address, or in text between double quotes.
     *
     * @param escape is applied to each value
     */
    String expand(String text, UnaryOperator<String> escape) {
        return REFERENCE
                .matcher(text)
                .replaceAll(found -> Matcher.quoteReplacement(Optional.ofNullable(found.group(1))
                        .or(() -> Optional.ofNullable(found.group(2)))
                        .flatMap(this::value)
                        .map(escape)
                        .orElse(found.group())));
    }
}
