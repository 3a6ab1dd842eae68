package io.weir.config.model;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** One step in translating a message between versions. JSON values are held as JSON text. */
public sealed interface AdaptationRule {
    /** The target type of a value. */
    enum Form {
        AS_IS,
        TEXT,
        NUMBER,
        BOOLEAN
    }

    /** The keyword of a move in the configuration. */
    enum Word {
        /** Within one object. */
        RENAME,
        MOVE,
        /** Keeps the source. */
        COPY
    }

    /** The rule without its condition. */
    default AdaptationRule action() {
        return this;
    }

    /** The requests that the rule applies to. Response rules also select by request. */
    default When when() {
        return When.ALWAYS;
    }

    /**
     * Selects requests as clients of this version send them.
     *
     * @param methods empty for all
     * @param path after the version prefix, as in {@link Path}; empty for all
     */
    record When(List<String> methods, Optional<String> path) {
        public static final When ALWAYS = new When(List.of(), Optional.empty());

        public When {
            methods = List.copyOf(methods);
        }
    }

    /** A rule that applies only to some requests. */
    record Conditional(When when, AdaptationRule action) implements AdaptationRule {}

    /** Moves a value, overwriting the target. Does nothing if the source is absent. */
    record Move(Word word, ValuePlace from, ValuePlace to, Form as) implements AdaptationRule {}

    /** Sets a value if absent. */
    record Default(ValuePlace at, String json) implements AdaptationRule {}

    /** Sets a value unconditionally. */
    record SetValue(ValuePlace at, String json) implements AdaptationRule {}

    /**
     * Builds a string from other values. Does nothing if one is missing.
     *
     * @param template text with locations in braces: <code>{/first} {/last}</code>; double a brace to escape it
     */
    record Compute(ValuePlace at, String template) implements AdaptationRule {}

    /** Removes values. */
    record Drop(List<ValuePlace> places) implements AdaptationRule {
        public Drop {
            places = List.copyOf(places);
        }
    }

    /** Converts a value to another type. */
    record Convert(ValuePlace at, Form to) implements AdaptationRule {}

    /**
     * Maps values through a table.
     *
     * @param values replacements by the text of the value
     * @param otherwise replaces unmapped values; empty leaves them unchanged
     */
    record MapValues(ValuePlace at, Map<String, String> values, Optional<String> otherwise) implements AdaptationRule {
        public MapValues {
            values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
        }
    }

    /** Maps response statuses. */
    record Status(Map<Integer, Integer> statuses) implements AdaptationRule {
        public Status {
            statuses = Collections.unmodifiableMap(new TreeMap<>(statuses));
        }
    }

    /** Rewrites the path after the version prefix. Both templates have parameters in braces. */
    record Path(String from, String to) implements AdaptationRule {}

    /**
     * The location of a value in a message.
     *
     * @param name for the body, a JSON Pointer (RFC 6901) in which {@code *} selects every array element; otherwise the
     *     parameter or header name
     */
    record ValuePlace(Kind kind, String name) {
        private static final Pattern POINTER = Pattern.compile("(?:/(?:[^/~]|~[01])*)*");
        private static final Pattern FIELD = Pattern.compile("[!#$%&'*+.^_`|~0-9A-Za-z-]{1,200}");
        private static final Pattern QUERY = Pattern.compile("[A-Za-z0-9._~!$'()*,;:@/\\[\\]-]{1,100}");
        private static final Pattern PARAMETER = Pattern.compile("[A-Za-z_][A-Za-z0-9_-]{0,63}");
        private static final int MAX_POINTER_LENGTH = 1_000;

        public enum Kind {
            BODY,
            HEADER,
            QUERY,
            /** A path parameter declared by a {@code path} rule. */
            PATH
        }

        /** Parses {@code /customer/id}, {@code header:X-Tenant}, {@code query:page} or {@code path:id}. */
        public static Optional<ValuePlace> of(String text) {
            if (text.isEmpty() || text.startsWith("/")) {
                boolean good = text.length() <= MAX_POINTER_LENGTH
                        && POINTER.matcher(text).matches();
                return good ? Optional.of(new ValuePlace(Kind.BODY, text)) : Optional.empty();
            }
            int colon = text.indexOf(':');
            String name = text.substring(colon + 1);
            return switch (colon < 0 ? "" : text.substring(0, colon)) {
                case "header" -> named(Kind.HEADER, FIELD, name);
                case "query" -> named(Kind.QUERY, QUERY, name);
                case "path" -> named(Kind.PATH, PARAMETER, name);
                default -> Optional.empty();
            };
        }

        private static Optional<ValuePlace> named(Kind kind, Pattern pattern, String name) {
            return pattern.matcher(name).matches() ? Optional.of(new ValuePlace(kind, name)) : Optional.empty();
        }

        public boolean inBody() {
            return kind == Kind.BODY;
        }

        /** In configuration syntax. */
        @Override
        public String toString() {
            return inBody() ? name : kind.name().toLowerCase(java.util.Locale.ROOT) + ":" + name;
        }
    }
}
