package io.weir.config.adapt;

import io.weir.protocol.http.value.PercentEncoding;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The path after the version prefix, with the matched rule and its parameters. Mutable. */
final class PathText {
    private String text;
    private final Map<String, String> parameters = new HashMap<>();
    private @Nullable PathRule rule;

    /** A path rule with its condition. */
    record Choice(Condition when, PathRule rule) {}

    PathText(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    /** Selects the first matching rule, if any, and binds its parameters. */
    void begin(List<Choice> choices, Operation operation) {
        parameters.clear();
        rule = null;
        for (Choice choice : choices) {
            if (choice.when.holds(operation) && choice.rule.matches(text, parameters)) {
                rule = choice.rule;
                return;
            }
            parameters.clear();
        }
    }

    /** Rewrites the path with the selected rule. */
    void end() throws NotAdaptable {
        PathRule taken = rule;
        if (taken != null) {
            text = taken.build(parameters);
            rule = null;
        }
        parameters.clear();
    }

    /** The decoded value; empty if the parameter is unbound. */
    Optional<String> value(String name) throws NotAdaptable {
        String raw = parameters.get(name);
        if (raw == null) {
            return Optional.empty();
        }
        Optional<String> decoded = Optional.ofNullable(PercentEncoding.decode(raw, false));
        if (decoded.isEmpty()) {
            throw new NotAdaptable("path:" + name + " is not a string");
        }
        return decoded;
    }

    /** Whether the target path has the parameter. */
    boolean takes(String name) {
        PathRule taken = rule;
        return taken != null && taken.takes(name);
    }

    void remove(String name) {
        parameters.remove(name);
    }

    /** Accepts only values that every server parses as a single segment. */
    void set(String name, String value) throws NotAdaptable {
        boolean segment = !value.isEmpty()
                && !value.equals(".")
                && !value.equals("..")
                && value.length() <= 1_000
                && value.chars().allMatch(c -> c > ' ' && c != 0x7f && "/\\%".indexOf(c) < 0);
        if (!segment) {
            throw new NotAdaptable("the value for path:" + name + " is not a valid path segment");
        }
        parameters.put(name, PercentEncoding.encode(value, PercentEncoding.SEGMENT));
    }
}
