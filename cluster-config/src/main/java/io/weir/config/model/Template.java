package io.weir.config.model;

import com.google.re2j.Pattern;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Text with variables, expanded per exchange: {@code "/users/{path.id}"}, {@code "{query.page|1}"}. Literal braces are
 * doubled.
 */
public record Template(List<Part> parts) {
    /** A literal or a placeholder. */
    public sealed interface Part {}

    /** @param text with braces unescaped */
    public record Text(String text) implements Part {}

    /**
     * @param otherwise the default if the variable has no value
     * @param table present exactly for {@link Variable.Kind#MAP}
     */
    public record Filled(Variable variable, Optional<String> otherwise, Optional<Table> table) implements Part {}

    /**
     * Maps the text of a template to a value: by an equal key, else by the first regular expression that matches.
     *
     * @param otherwise the value if nothing matches
     */
    public record Table(
            Template from,
            Map<String, String> exact,
            List<Map.Entry<Pattern, String>> regexes,
            Optional<String> otherwise) {}

    public Template {
        parts = List.copyOf(parts);
    }

    /** In place of a map, the variables that it reads. */
    public Stream<Variable> variables() {
        return parts.stream()
                .filter(Filled.class::isInstance)
                .map(Filled.class::cast)
                .flatMap(filled ->
                        filled.table.map(table -> table.from.variables()).orElseGet(() -> Stream.of(filled.variable)));
    }

    /** In configuration syntax. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        for (Part part : parts) {
            switch (part) {
                case Text plain -> text.append(plain.text.replace("{", "{{").replace("}", "}}"));
                case Filled filled -> {
                    text.append('{').append(filled.variable);
                    filled.otherwise.ifPresent(value -> text.append('|').append(value));
                    text.append('}');
                }
            }
        }
        return text.toString();
    }

    /**
     * A {@link Template} variable: {@code path.id}, {@code consumer.name}, {@code request.header.x}.
     *
     * @param name the path parameter, query parameter, header or claim; empty for other kinds
     */
    public record Variable(Kind kind, String name) {
        public enum Kind {
            /** The suffix matched by {@code /**} in the route's path. */
            PATH_REST("path.**", false),
            PATH("path.", true),
            QUERY("query.", true),
            /** A group of the route's regular expressions, by number or name. */
            MATCH("match.", true),
            CONSUMER_NAME("consumer.name", false),
            CONSUMER_GROUPS("consumer.groups", false),
            CONSUMER_PLAN("consumer.plan", false),
            CONSUMER_EXTERNAL_ID("consumer.external-id", false),
            CONSUMER_METADATA("consumer.metadata.", true),
            JWT("jwt.", true),
            REQUEST_HEADER("request.header.", true),
            REQUEST_METHOD("request.method", false),
            REQUEST_HOST("request.host", false),
            REQUEST_PATH("request.path", false),
            /** Path and query. */
            REQUEST_URI("request.uri", false),
            REQUEST_QUERY("request.query", false),
            REQUEST_SCHEME("request.scheme", false),
            REQUEST_PORT("request.port", false),
            REQUEST_AUTHORITY("request.authority", false),
            REQUEST_ID("request.id", false),
            /** A table of {@code maps}. */
            MAP("map.", true),
            CLIENT_ADDRESS("client.address", false),
            CLIENT_COUNTRY("client.country", false),
            CLIENT_ASN("client.asn", false),
            API_NAME("api.name", false),
            API_VERSION("api.version", false),
            RESPONSE_HEADER("response.header.", true),
            RESPONSE_STATUS("response.status", false),
            /** Only in {@link AddHeadersPolicy}. */
            CACHE_STATUS("cache.status", false);

            private final String word;
            private final boolean named;

            Kind(String word, boolean named) {
                this.word = word;
                this.named = named;
            }

            /** The variable's full name, or its prefix if a name follows. */
            public String word() {
                return word;
            }

            /** Whether a name follows. */
            public boolean isNamed() {
                return named;
            }

            /** Whether it is available only after the backend has responded. */
            public boolean requiresResponse() {
                return this == RESPONSE_HEADER || this == RESPONSE_STATUS;
            }

            /** Whether it is available only after authentication. */
            public boolean requiresIdentity() {
                return this == JWT || requiresConsumer();
            }

            /** Whether it describes the consumer. */
            public boolean requiresConsumer() {
                return word.startsWith("consumer.");
            }
        }

        /** Empty if the variable is unknown. The name part is not validated. */
        public static Optional<Variable> of(String text) {
            return Arrays.stream(Kind.values())
                    .filter(kind -> kind.named
                            ? text.startsWith(kind.word) && text.length() > kind.word.length()
                            : text.equals(kind.word))
                    .map(kind -> new Variable(kind, text.substring(kind.word.length())))
                    .findFirst();
        }

        /** In configuration syntax. */
        @Override
        public String toString() {
            return kind.word + name;
        }
    }
}
