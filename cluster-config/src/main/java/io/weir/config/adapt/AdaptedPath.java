package io.weir.config.adapt;

import io.weir.config.adapt.AdaptationChain.AdaptationException;
import io.weir.config.adapt.AdaptedMessage.VersionOperation;
import io.weir.config.adapt.RuleCompiler.RuleCondition;
import io.weir.protocol.http.value.PercentEncoding;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The path after the version prefix, with the matched rule and its parameters. Mutable. */
final class AdaptedPath {
    private String text;
    private final Map<String, String> parameters = new HashMap<>();
    private @Nullable PathRule rule;

    /** A path rule with its condition. */
    record Choice(RuleCondition when, PathRule rule) {}

    AdaptedPath(String text) {
        this.text = text;
    }

    String text() {
        return text;
    }

    /** Selects the first matching rule, if any, and binds its parameters. */
    void begin(List<Choice> choices, VersionOperation operation) {
        parameters.clear();
        rule = null;
        for (Choice choice : choices) {
            if (choice.when.matches(operation) && choice.rule.matches(text, parameters)) {
                rule = choice.rule;
                return;
            }
            parameters.clear();
        }
    }

    /** Rewrites the path with the selected rule. */
    void end() throws AdaptationException {
        PathRule taken = rule;
        if (taken != null) {
            text = taken.build(parameters);
            rule = null;
        }
        parameters.clear();
    }

    /** The decoded value; empty if the parameter is unbound. */
    Optional<String> value(String name) throws AdaptationException {
        String raw = parameters.get(name);
        if (raw == null) {
            return Optional.empty();
        }
        Optional<String> decoded = Optional.ofNullable(PercentEncoding.decode(raw, false));
        if (decoded.isEmpty()) {
            throw new AdaptationException("path:" + name + " is not a string");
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
    void set(String name, String value) throws AdaptationException {
        boolean segment = !value.isEmpty()
                && !value.equals(".")
                && !value.equals("..")
                && value.length() <= 1_000
                && value.chars().allMatch(c -> c > ' ' && c != 0x7f && "/\\%".indexOf(c) < 0);
        if (!segment) {
            throw new AdaptationException("the value for path:" + name + " is not a valid path segment");
        }
        parameters.put(name, PercentEncoding.encode(value, PercentEncoding.SEGMENT));
    }

    /** Rewrites one path template to another. Immutable. */
    static final class PathRule {
        private static final String REST = "**";

        private final String[] from;
        private final String[] to;

        PathRule(String from, String to) {
            this.from = segments(from);
            this.to = segments(to);
        }

        /** The empty path and {@code /} have no segments. */
        private static String[] segments(String path) {
            String bare = path.equals("/") ? "" : path;
            return bare.isEmpty() ? new String[0] : bare.substring(1).split("/", -1);
        }

        private static boolean isParameter(String segment) {
            return segment.startsWith("{");
        }

        private static String name(String segment) {
            return segment.substring(1, segment.length() - 1);
        }

        /** Matches the path and fills {@code parameters}. A mismatch may leave them partly filled. */
        boolean matches(String path, Map<String, String> parameters) {
            String[] segments = segments(path);
            boolean open = from.length > 0 && from[from.length - 1].equals(REST);
            int fixed = open ? from.length - 1 : from.length;
            if (open ? segments.length < fixed : segments.length != fixed) {
                return false;
            }
            for (int i = 0; i < fixed; i++) {
                if (isParameter(from[i]) && !segments[i].isEmpty()) {
                    parameters.put(name(from[i]), segments[i]);
                } else if (!from[i].equals(segments[i])) {
                    return false;
                }
            }
            if (open) {
                StringBuilder rest = new StringBuilder();
                for (int i = fixed; i < segments.length; i++) {
                    rest.append('/').append(segments[i]);
                }
                parameters.put(REST, rest.toString());
            }
            return true;
        }

        /** Whether the target path has the parameter. */
        boolean takes(String name) {
            return Arrays.asList(to).contains("{" + name + "}");
        }

        String build(Map<String, String> parameters) throws AdaptationException {
            StringBuilder path = new StringBuilder();
            for (String segment : to) {
                if (segment.equals(REST)) {
                    path.append(parameters.getOrDefault(REST, ""));
                } else if (isParameter(segment)) {
                    String value = parameters.get(name(segment));
                    if (value == null) {
                        throw new AdaptationException("path:" + name(segment) + " is missing");
                    }
                    path.append('/').append(value);
                } else {
                    path.append('/').append(segment);
                }
            }
            return path.toString();
        }
    }
}
