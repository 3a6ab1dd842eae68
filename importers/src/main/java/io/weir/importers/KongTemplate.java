package io.weir.importers;

import io.weir.protocol.bundle.MaskedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Kong's files are often templates that a script or decK fills in. */
final class KongTemplate {
    private static final Pattern VARIABLE =
            Pattern.compile("(?<!\\$)\\$(?:([A-Z_][A-Z0-9_]*)\\b|\\{\\{ *env +\"(\\w+)\" *}})");
    private static final Pattern PLACEHOLDER = Pattern.compile(
            "^\\$[A-Za-z_]\\w*$|\\$[A-Z][A-Z0-9]*_[A-Z0-9_]+|\\$\\{|\\{\\{.*}}|\\{vault:|^__\\w+__$|^<[\\w -]+>$");
    private static final Pattern NAME =
            Pattern.compile("(?:\\$\\{?|\\$\\{\\{ *env +\"|__)([A-Za-z_]\\w*?)(?:}|\" *}}|__)?");

    private KongTemplate() {}

    /** Besides <code>${NAME}</code>, fills <code>$NAME</code> and decK's <code>${{ env "NAME" }}</code> if they are set. */
    static MaskedText read(Path file, ImportOptions options) throws IOException {
        Matcher found = VARIABLE.matcher(Conversion.read(file));
        StringBuilder text = new StringBuilder();
        while (found.find()) {
            String name = found.group(found.group(1) == null ? 2 : 1);
            boolean set = options.variable(name, file).isPresent();
            found.appendReplacement(text, Matcher.quoteReplacement(set ? "${" + name + "}" : found.group()));
        }
        return options.masked(found.appendTail(text).toString(), file);
    }

    static boolean isPlaceholder(String value) {
        return PLACEHOLDER.matcher(value).find();
    }

    /** The variable that is the whole value, if any. */
    static Optional<String> variable(String value) {
        Matcher name = NAME.matcher(value);
        return name.matches() && isPlaceholder(value) ? Optional.of(name.group(1)) : Optional.empty();
    }
}
