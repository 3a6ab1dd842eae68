package io.weir.policy.validate;

import com.networknt.schema.Error;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import io.weir.policy.validate.BodySchema.SchemaFaults;
import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.SchemaCompiler.SafePattern;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Checks schemas before compilation and rejects those that cannot be enforced as written: meta-schema violations,
 * external, dangling or cyclic references, unsafe patterns and obsolete keywords. Normalizes references to {@code
 * #/a/b}; within a single resource, {@code $dynamicRef} and anchors are equivalent to that. Single use, not
 * thread-safe.
 */
final class SchemaChecker {
    /** Without effect on validation, and often malformed. */
    static final List<String> ANNOTATIONS = List.of(
            "title",
            "description",
            "default",
            "example",
            "examples",
            "deprecated",
            "discriminator",
            "xml",
            "externalDocs",
            "writeOnly",
            "$comment",
            "$schema",
            "$id",
            "$vocabulary",
            "id",
            "collectionFormat");

    static final Set<String> KEYWORDS =
            Set.of(("$ref $dynamicRef $anchor $dynamicAnchor $defs definitions type enum const format readOnly"
                            + " multipleOf maximum exclusiveMaximum minimum exclusiveMinimum maxLength minLength pattern"
                            + " items prefixItems contains maxContains minContains maxItems minItems uniqueItems unevaluatedItems"
                            + " properties patternProperties additionalProperties propertyNames unevaluatedProperties required"
                            + " maxProperties minProperties dependentRequired dependentSchemas allOf anyOf oneOf not if then else"
                            + " contentMediaType contentEncoding contentSchema")
                    .split(" "));

    static final String UNKNOWN = "is not a keyword of JSON Schema 2020-12";

    private static final Map<String, String> OUTDATED = Map.of(
            "dependencies", "dependentRequired or dependentSchemas",
            "additionalItems", "items with prefixItems",
            "$recursiveRef", "$dynamicRef",
            "$recursiveAnchor", "$dynamicAnchor");
    private static final int MAX_SCHEMAS = 20_000;

    private final JsonNode document;
    private final ContractErrors faults;
    private final Map<String, String> anchors = new HashMap<>();
    private final Set<String> seen = new HashSet<>();
    private final Deque<String> waiting = new ArrayDeque<>();
    private final SchemaLoops loops = new SchemaLoops();

    /** @param document its schemas are changed: references are rewritten, {@code $id} and {@code $schema} are removed */
    SchemaChecker(JsonNode document, ContractErrors faults) throws SchemaException {
        this.document = document;
        this.faults = faults;
        findAnchors(document, "");
    }

    private void findAnchors(JsonNode node, String pointer) throws SchemaException {
        for (String keyword : List.of("$anchor", "$dynamicAnchor")) {
            JsonNode anchor = node.isObject() ? node.get(keyword) : null;
            if (anchor != null && anchor.isString() && anchors.put(anchor.stringValue(), pointer) != null) {
                throw new SchemaException(Pointers.child(pointer, keyword), "the anchor appears twice");
            }
        }
        if (node instanceof ObjectNode object) {
            for (Map.Entry<String, JsonNode> member : object.properties()) {
                findAnchors(member.getValue(), Pointers.child(pointer, member.getKey()));
            }
        }
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            findAnchors(node.get(i), Pointers.child(pointer, i));
        }
    }

    /** Checks a schema and all that it references. */
    void schema(String pointer) {
        faults.attempt(() -> meta(pointer));
        waiting.add(pointer);
        for (String next = waiting.poll(); next != null; next = waiting.poll()) {
            String at = next;
            faults.attempt(() -> look(at));
        }
    }

    /** Call after all schemas are checked. */
    void end() {
        faults.attempt(() -> loops.each((_, start) -> {
            throw new SchemaException(start, "is a circular reference");
        }));
    }

    /** Validators ignore such a keyword, but it is usually misspelled or misplaced. */
    static boolean isUnknown(String keyword) {
        return !KEYWORDS.contains(keyword) && !ANNOTATIONS.contains(keyword) && !keyword.startsWith("x-");
    }

    /** The first keyword whose value violates the meta-schema; empty if there is none. */
    static String invalidKeyword(ObjectNode schema) throws SchemaException {
        Error error = MetaSchema.firstError(schema, "");
        return error == null ? "" : error.getInstanceLocation().toString().replaceFirst("^/([^/]*).*", "$1");
    }

    private void meta(String pointer) throws SchemaException {
        JsonNode schema = Pointers.find(document, pointer);
        if (schema == null) {
            throw new SchemaException(pointer, "does not exist");
        }
        if (!seen.contains(pointer)) {
            MetaSchema.check(schema, pointer);
        }
    }

    private void look(String pointer) throws SchemaException {
        if (!seen.add(pointer) || !(Pointers.find(document, pointer) instanceof ObjectNode schema)) {
            return;
        }
        if (seen.size() > MAX_SCHEMAS) {
            throw new SchemaException(pointer, "there are more than " + MAX_SCHEMAS + " schemas");
        }
        outdated(schema, pointer);
        schema.propertyNames().forEach(keyword -> {
            if (isUnknown(keyword)) {
                faults.ignored(Pointers.child(pointer, keyword), UNKNOWN);
            }
        });
        identity(schema, pointer);
        patterns(schema, pointer);
        references(schema, pointer);
        Subschemas.each(schema, pointer, (part, same) -> {
            waiting.add(part);
            if (same) {
                loops.leads(pointer, part);
            }
        });
    }

    private static void outdated(ObjectNode schema, String pointer) throws SchemaException {
        for (Map.Entry<String, String> keyword : OUTDATED.entrySet()) {
            if (schema.has(keyword.getKey())) {
                throw new SchemaException(
                        Pointers.child(pointer, keyword.getKey()),
                        "is a keyword of older drafts; 2020-12 has " + keyword.getValue());
            }
        }
    }

    private static void identity(ObjectNode schema, String pointer) throws SchemaException {
        JsonNode dialect = schema.remove("$schema");
        if (dialect != null && !MetaSchema.isDialect(dialect.asString(""))) {
            throw new SchemaException(Pointers.child(pointer, "$schema"), "is not JSON Schema 2020-12");
        }
        if (schema.remove("$id") != null && !pointer.isEmpty()) {
            throw new SchemaException(
                    Pointers.child(pointer, "$id"), "nested schemas cannot have their own identifier");
        }
    }

    private static void patterns(ObjectNode schema, String pointer) throws SchemaException {
        JsonNode pattern = schema.get("pattern");
        if (pattern != null) {
            pattern(pattern.asString(""), Pointers.child(pointer, "pattern"));
        }
        if (schema.get("patternProperties") instanceof ObjectNode patterns) {
            for (Map.Entry<String, JsonNode> member : patterns.properties()) {
                String at = Pointers.child(pointer, "patternProperties");
                pattern(member.getKey(), Pointers.child(at, member.getKey()));
            }
        }
    }

    private static void pattern(String pattern, String pointer) throws SchemaException {
        try {
            SafePattern.of(pattern);
        } catch (IllegalArgumentException e) {
            throw new SchemaException(pointer, String.valueOf(e.getMessage()));
        }
    }

    private void references(ObjectNode schema, String pointer) throws SchemaException {
        List<String> targets = new ArrayList<>();
        for (String keyword : List.of("$ref", "$dynamicRef")) {
            JsonNode reference = schema.remove(keyword);
            if (reference != null) {
                targets.add(target(reference.asString(""), Pointers.child(pointer, keyword)));
            }
        }
        for (String target : targets) {
            meta(target);
            waiting.add(target);
            loops.leads(pointer, target);
            if (schema.has("$ref")) {
                schema.withArray("allOf").addObject().put("$ref", "#" + target);
            } else {
                schema.put("$ref", "#" + target);
            }
        }
    }

    private String target(String reference, String pointer) throws SchemaException {
        if (!reference.startsWith("#")) {
            throw new SchemaException(pointer, "is an external reference, which is not supported");
        }
        @Nullable String target = Pointers.of(reference);
        String found = target == null ? anchors.get(reference.substring(1)) : target;
        if (found == null || Pointers.find(document, found) == null) {
            throw new SchemaException(pointer, "cannot be resolved");
        }
        return found;
    }

    /** The 2020-12 meta-schema, loaded lazily from the library. */
    private static final class MetaSchema {
        private static final String ID = "https://json-schema.org/draft/2020-12/schema";
        private static final long STEPS = 50_000_000;

        private MetaSchema() {}

        private static final class Loaded {
            static final Schema SCHEMA = SchemaRegistry.withDialect(
                            SchemaCompiler.DIALECT, builder -> builder.schemaRegistryConfig(SchemaCompiler.CONFIG))
                    .getSchema(SchemaLocation.of(ID));
        }

        static boolean isDialect(String id) {
            return id.equals(ID) || id.equals(ID + "#");
        }

        /** @throws SchemaException at the first violation */
        static void check(JsonNode schema, String pointer) throws SchemaException {
            Error error = firstError(schema, pointer);
            if (error != null) {
                throw new SchemaException(
                        pointer + error.getInstanceLocation(),
                        "is not valid JSON Schema 2020-12: "
                                + SchemaFaults.of(error).detail());
            }
        }

        static @Nullable Error firstError(JsonNode schema, String pointer) throws SchemaException {
            ValidationBudget steps = new ValidationBudget(STEPS, 1);
            boolean ended = steps.run(() -> Loaded.SCHEMA.validate(steps, schema));
            if (!ended) {
                throw new SchemaException(pointer, "is too large to check");
            }
            return steps.found().stream().findFirst().orElse(null);
        }
    }

    /** Detects cycles of schemas applied to the same value, which would never terminate (2020-12 §9.4.1). */
    static final class SchemaLoops {
        interface Handler {
            /** @param way the schemas that were passed; the last one leads back to {@code start} */
            void loop(Deque<String> way, String start) throws SchemaException;
        }

        private final Map<String, List<String>> leads = new LinkedHashMap<>();

        void leads(String from, String to) {
            leads.computeIfAbsent(from, _ -> new ArrayList<>()).add(to);
        }

        void each(Handler handler) throws SchemaException {
            Set<String> done = new HashSet<>();
            for (String start : leads.keySet()) {
                follow(start, done, handler);
            }
        }

        /** Depth first, without recursion: chains may be long. */
        private void follow(String start, Set<String> done, Handler handler) throws SchemaException {
            Map<String, Iterator<String>> open = new HashMap<>();
            Deque<String> way = new ArrayDeque<>();
            enter(start, open, way);
            while (!way.isEmpty()) {
                String at = way.getLast();
                Iterator<String> rest = open.getOrDefault(at, List.<String>of().iterator());
                if (!rest.hasNext()) {
                    way.removeLast();
                    open.remove(at);
                    done.add(at);
                    continue;
                }
                String next = rest.next();
                if (open.containsKey(next)) {
                    handler.loop(way, next);
                } else if (!done.contains(next)) {
                    enter(next, open, way);
                }
            }
        }

        private void enter(String pointer, Map<String, Iterator<String>> open, Deque<String> way) {
            open.put(pointer, leads.getOrDefault(pointer, List.of()).iterator());
            way.addLast(pointer);
        }
    }

    /** Enumerates subschemas (2020-12 §10, §11). */
    static final class Subschemas {
        /** In-place applicators, which apply to the same value as their parent. */
        private static final List<String> SAME = List.of("not", "if", "then", "else");

        private static final List<String> SAME_LISTS = List.of("allOf", "anyOf", "oneOf");
        private static final List<String> INNER = List.of(
                "items",
                "contains",
                "additionalProperties",
                "propertyNames",
                "unevaluatedItems",
                "unevaluatedProperties",
                "contentSchema");
        private static final List<String> INNER_MAPS =
                List.of("properties", "patternProperties", "$defs", "definitions");

        private Subschemas() {}

        interface Visitor {
            /** @param same it is applied to the same value */
            void part(String pointer, boolean same) throws SchemaException;
        }

        static void each(ObjectNode schema, String pointer, Visitor visitor) throws SchemaException {
            for (String keyword : SAME) {
                one(schema, keyword, pointer, true, visitor);
            }
            for (String keyword : INNER) {
                one(schema, keyword, pointer, false, visitor);
            }
            for (String keyword : SAME_LISTS) {
                list(schema, keyword, pointer, true, visitor);
            }
            list(schema, "prefixItems", pointer, false, visitor);
            for (String keyword : INNER_MAPS) {
                map(schema, keyword, pointer, false, visitor);
            }
            map(schema, "dependentSchemas", pointer, true, visitor);
        }

        private static void one(ObjectNode schema, String keyword, String pointer, boolean same, Visitor visitor)
                throws SchemaException {
            if (schema.has(keyword)) {
                visitor.part(Pointers.child(pointer, keyword), same);
            }
        }

        private static void list(ObjectNode schema, String keyword, String pointer, boolean same, Visitor visitor)
                throws SchemaException {
            JsonNode list = schema.path(keyword);
            for (int i = 0; list.isArray() && i < list.size(); i++) {
                visitor.part(Pointers.child(Pointers.child(pointer, keyword), i), same);
            }
        }

        private static void map(ObjectNode schema, String keyword, String pointer, boolean same, Visitor visitor)
                throws SchemaException {
            if (schema.get(keyword) instanceof ObjectNode map) {
                for (var names = map.propertyNames().iterator(); names.hasNext(); ) {
                    visitor.part(Pointers.child(Pointers.child(pointer, keyword), names.next()), same);
                }
            }
        }
    }
}
