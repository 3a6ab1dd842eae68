package io.weir.config.parse;

import io.weir.config.model.Scope;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reads {@code defaults.parts}. */
final class ScopeReader {
    private static final String PART = "a mapping such as { name: shop, hosts: [shop.example.com] }";

    private ScopeReader() {}

    static Map<String, Scope> ofParts(MappingReader defaults) {
        Map<String, Scope> scopes = new LinkedHashMap<>();
        defaults.items("parts", PART, (item, at) -> {
            MappingReader part = defaults.item(item, at, PART);
            String name = part.required("name", ValueParsers::name, "the name of a part", "");
            Scope scope = new Scope(
                    list(part, "hosts", ValueParsers.HOST, ValueParsers::hostPattern),
                    list(part, "paths", "a prefix such as /shop", Scope::prefix),
                    groups(part));
            if (scopes.put(name, scope) != null) {
                part.mistake("name", "appears twice", "each part once");
            }
            part.end();
            return name;
        });
        return Collections.unmodifiableMap(scopes);
    }

    static List<String> groups(MappingReader fields) {
        return list(fields, "consumer-groups", "the name of a group", ValueParsers::name);
    }

    /** An empty list would look as if it allowed nothing. */
    private static List<String> list(
            MappingReader fields, String field, String expected, Function<String, Optional<String>> parse) {
        List<String> items = RouteReader.distinct(fields, field, expected, parse);
        if (fields.isEmptyList(field)) {
            fields.mistake(field, "is empty", "at least one item, or no such field to allow all");
        }
        return items;
    }
}
