package io.weir.cli;

import java.util.List;

/**
 * An option of a {@link Syntax}.
 *
 * @param syntax such as {@code --watch}, {@code -m --message TEXT}, {@code --sort errors|p99}, or {@code --set VALUE...} if it can be repeated
 * @param help empty to hide it
 */
public record Option(String syntax, String help) {
    String name() {
        return syntax.substring(syntax.indexOf("--") + 2).split(" ")[0];
    }

    /** Empty for a flag. */
    String value() {
        return syntax.substring(syntax.indexOf("--") + 2 + name().length()).strip();
    }

    /** Such as {@code -m} and {@code --message}. */
    List<String> spellings() {
        return List.of(
                syntax.substring(0, syntax.indexOf("--") + 2 + name().length()).split(" "));
    }
}
