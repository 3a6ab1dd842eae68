package io.weir.config.parse;

import io.weir.config.model.Scope;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Reads {@code defaults.parts}. */
final class ScopeReader {
    private static final String PART = "a mapping such as { name: shop, hosts: [shop.example.com] }";

    private static final Pattern FIELD = Pattern.compile("\\*|[a-z]+(\\.[a-z0-9-]+){1,2}");

    private static final Pattern CONSUMERS = Pattern.compile("[^*]+\\*?|\\*");

    private ScopeReader() {}

    static Map<String, Scope> ofParts(MappingReader defaults) {
        Map<String, Scope> scopes = new LinkedHashMap<>();
        defaults.items("parts", PART, (item, at) -> {
            MappingReader part = defaults.item(item, at, PART);
            String name = part.required("name", ValueParsers::name, "the name of a part", "");
            Scope scope = new Scope(
                    list(part, "hosts", ValueParsers.HOST, ValueParsers::hostPattern),
                    list(
                            part,
                            "paths",
                            "a prefix such as /shop, or / for all",
                            text -> text.equals("/") ? Optional.of("") : Scope.prefix(text)),
                    names(part, "consumer-groups", "a group"),
                    list(part, "consumers", "a name, which may end in *", text -> Optional.of(text)
                            .filter(CONSUMERS.asMatchPredicate())),
                    names(part, "plans", "a plan"),
                    names(part, "upstreams", "an upstream"),
                    names(part, "policies", "a policy"),
                    list(part, "fields", "a list and a field, such as consumers.metadata", text -> Optional.of(text)
                            .filter(FIELD.asMatchPredicate())));
            if (scopes.put(name, scope) != null) {
                part.mistake("name", "appears twice", "each part once");
            }
            part.end();
            return name;
        });
        return Collections.unmodifiableMap(scopes);
    }

    private static List<String> names(MappingReader fields, String field, String of) {
        return list(
                fields,
                field,
                "the name of " + of + ", or \"*\" for all",
                text -> text.equals(Scope.ANY) ? Optional.of(text) : ValueParsers.name(text));
    }

    static List<String> groups(MappingReader fields) {
        return list(fields, "consumer-groups", "the name of a group", ValueParsers::name);
    }

    /** An empty list could be read as none or as all. */
    private static List<String> list(
            MappingReader fields, String field, String expected, Function<String, Optional<String>> parse) {
        List<String> items = RouteReader.distinct(fields, field, expected, parse);
        if (fields.isEmptyList(field)) {
            fields.mistake(field, "is empty", "at least one item, or no such field");
        }
        return items;
    }
}
