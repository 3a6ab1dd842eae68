package io.weir.policy.validate;

import io.weir.policy.validate.ContractErrors.SchemaException;
import io.weir.policy.validate.SchemaChecker.Subschemas;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Rewrites the schemas of a description as JSON Schema 2020-12 that {@link SchemaChecker} accepts. A keyword that cannot
 * be enforced is removed with a warning. Such a schema accepts more values, so keywords that depend on its failing
 * ({@code not}, {@code oneOf}) are relaxed too: no valid request is rejected because of a removal. Single use.
 */
final class OpenApiSchemas {
    private static final List<String> COMBINATIONS = List.of("$ref", "allOf", "anyOf", "oneOf");

    private static final String DEPENDS = "depends on ";

    private final ContractTree tree;
    private final ObjectNode root;
    private final ContractErrors faults;
    private final CombinedSchemas combined;

    /** The schemas that accept more than they describe. */
    private final Set<String> relaxed = new HashSet<>();

    OpenApiSchemas(ContractTree tree, ContractErrors faults) {
        this.tree = tree;
        this.root = tree.root();
        this.faults = faults;
        combined = new CombinedSchemas(tree);
    }

    /** Rewrites these schemas and all that they refer to. */
    void rewrite(List<String> pointers) throws SchemaException {
        // A removal can leave references without a target, so it is followed by another round.
        boolean changed = true;
        while (changed) {
            changed = new Round().run(pointers);
        }
    }

    private final class Round {
        private final Map<String, ObjectNode> schemas = new LinkedHashMap<>();
        private final Map<String, List<String>> users = new HashMap<>();
        private final SchemaChecker.SchemaLoops loops = new SchemaChecker.SchemaLoops();
        private final Deque<String> waiting = new ArrayDeque<>();
        private boolean changed;

        /** Returns whether another round is needed. */
        boolean run(List<String> pointers) throws SchemaException {
            waiting.addAll(pointers);
            for (String next = waiting.poll(); next != null; next = waiting.poll()) {
                JsonNode node = Pointers.find(root, next);
                if (node instanceof ObjectNode schema) {
                    if (schemas.putIfAbsent(next, schema) == null) {
                        visit(schema, next);
                    }
                } else if (node != null && !node.isBoolean()) {
                    Pointers.replace(root, next, BooleanNode.TRUE);
                    relaxed.add(next);
                    faults.unchecked(next, "is not a schema");
                }
            }
            loops.each((way, _) -> breakLoop(way));
            spreadRelaxation();
            schemas.forEach(this::relaxDependents);
            return changed;
        }

        private void visit(ObjectNode schema, String pointer) throws SchemaException {
            warnOfOverlap(schema, pointer);
            translate(schema);
            removeUnsupported(schema, pointer);
            if (schema.has("$ref")) {
                String reference = schema.get("$ref").asString("");
                String target = Pointers.of(reference);
                if (target != null && !target.isEmpty() && Pointers.find(root, target) != null) {
                    link(pointer, target, true);
                } else if (target != null || !reference.startsWith("#")) {
                    remove(schema, pointer, "$ref", target == null ? "is an external reference" : "cannot be resolved");
                }
            }
            Subschemas.each(schema, pointer, (part, same) -> link(pointer, part, same));
        }

        private void link(String from, String to, boolean sameValue) {
            waiting.add(to);
            users.computeIfAbsent(to, _ -> new ArrayList<>()).add(from);
            if (sameValue) {
                loops.leads(from, to);
            }
        }

        private void removeUnsupported(ObjectNode schema, String pointer) throws SchemaException {
            for (String keyword :
                    schema.properties().stream().map(Map.Entry::getKey).toList()) {
                if (SchemaChecker.isUnknown(keyword)) {
                    remove(schema, pointer, keyword, SchemaChecker.UNKNOWN);
                }
            }
            ObjectNode shallow = schema.deepCopy();
            shallow.remove("$ref");
            Subschemas.each(shallow, "", (part, _) -> Pointers.replace(shallow, part, BooleanNode.TRUE));
            for (String keyword = SchemaChecker.invalidKeyword(shallow);
                    shallow.remove(keyword) != null;
                    keyword = SchemaChecker.invalidKeyword(shallow)) {
                remove(schema, pointer, keyword, "is not valid JSON Schema 2020-12");
            }
            removeUnsafe(schema, pointer, "pattern", schema.path("pattern").asString(""));
            for (Map.Entry<String, JsonNode> member :
                    schema.path("patternProperties").properties()) {
                removeUnsafe(schema, pointer, "patternProperties", member.getKey());
            }
        }

        private void removeUnsafe(ObjectNode schema, String pointer, String keyword, String pattern) {
            try {
                SchemaCompiler.SafePattern.of(pattern);
            } catch (IllegalArgumentException e) {
                remove(schema, pointer, keyword, String.valueOf(e.getMessage()));
            }
        }

        private void remove(ObjectNode schema, String pointer, String keyword, String why) {
            JsonNode removed = schema.remove(keyword);
            if (removed != null) {
                changed |= removed.isContainer();
                // An unknown keyword has no effect for other validators either.
                boolean restricts = SchemaChecker.KEYWORDS.contains(keyword)
                        || keyword.matches("dependencies|additionalItems|\\$recursiveRef");
                if (restricts) {
                    relaxed.add(pointer);
                }
                if (restricts && !why.startsWith(DEPENDS)) {
                    faults.unchecked(Pointers.child(pointer, keyword), why);
                } else {
                    faults.ignored(Pointers.child(pointer, keyword), why);
                }
                if (keyword.matches("properties|patternProperties")) {
                    remove(schema, pointer, "additionalProperties", DEPENDS + keyword);
                }
            }
        }

        /** Common where a parent lists its subtypes in oneOf, and these include the parent in allOf. */
        private void breakLoop(Deque<String> way) {
            changed = true;
            for (var back = way.descendingIterator(); back.hasNext(); ) {
                String pointer = back.next();
                ObjectNode schema = schemas.get(pointer);
                if (schema != null && schema.has("$ref")) {
                    remove(schema, pointer, "$ref", "is a circular reference");
                    return;
                }
            }
        }

        private void spreadRelaxation() {
            Deque<String> open = new ArrayDeque<>(relaxed);
            for (String next = open.poll(); next != null; next = open.poll()) {
                users.getOrDefault(next, List.of()).stream()
                        .filter(relaxed::add)
                        .forEach(open::add);
            }
        }

        private void relaxDependents(String pointer, ObjectNode schema) {
            if (!relaxed.contains(pointer)) {
                return;
            }
            String why = DEPENDS + "a schema that is not fully checked";
            for (String keyword : List.of("not", "if")) {
                if (relaxed.contains(Pointers.child(pointer, keyword))) {
                    remove(schema, pointer, keyword, why);
                }
            }
            List.of("unevaluatedProperties", "unevaluatedItems", "maxContains")
                    .forEach(keyword -> remove(schema, pointer, keyword, why));
            String branches = Pointers.child(pointer, "oneOf");
            for (int i = 0; i < schema.path("oneOf").size(); i++) {
                if (relaxed.contains(Pointers.child(branches, i))) {
                    faults.warn(branches, why + "; several of its branches may match");
                    JsonNode list = schema.remove("oneOf");
                    (schema.has("anyOf") ? schema.withArray("allOf").addObject() : schema).set("anyOf", list);
                    changed = true;
                }
            }
        }
    }

    private void warnOfOverlap(ObjectNode schema, String pointer) {
        List<Integer> branches = combined.overlap(schema);
        if (!branches.isEmpty()) {
            faults.warn(
                    Pointers.child(pointer, "oneOf"),
                    "values of branch " + branches.get(0) + " can match branch " + branches.get(1)
                            + " too, and are then rejected, because the discriminator does not choose a branch;"
                            + " give its property an enum or const in each branch, or use anyOf");
        }
    }

    /** Idempotent. Descriptions mix the forms of all versions, so each is read wherever it has only one meaning. */
    private void translate(ObjectNode schema) {
        boolean nullable = schema.path("nullable").asBoolean(false)
                || schema.path("x-nullable").asBoolean(false);
        schema.remove(List.of("nullable", "x-nullable"));
        schema.remove(SchemaChecker.ANNOTATIONS);
        tree.dropIgnoredSiblings(schema);
        if (schema.path("type").asString("").equals("file")) {
            schema.remove("type");
        }
        exclusive(schema, "minimum", "exclusiveMinimum");
        exclusive(schema, "maximum", "exclusiveMaximum");
        combined.makeReadOnlyMembersOptional(schema);
        optionalMembers(schema);
        if (nullable) {
            allowNull(schema);
        }
    }

    private static void exclusive(ObjectNode schema, String bound, String keyword) {
        if (schema.path(keyword).isBoolean() && schema.remove(keyword).booleanValue() && schema.has(bound)) {
            schema.set(keyword, schema.remove(bound));
        }
    }

    private static void allowNull(ObjectNode schema) {
        JsonNode type = schema.path("type");
        if (type.isString() && !type.asString("").equals("null")) {
            schema.putArray("type").add(type).add("null");
        }
        if (schema.get("enum") instanceof ArrayNode values
                && values.valueStream().noneMatch(JsonNode::isNull)) {
            values.addNull();
        }
        if (!schema.has("if") && COMBINATIONS.stream().anyMatch(schema::has)) {
            schema.putObject("if").put("type", "null");
            ObjectNode otherwise = schema.putObject("else");
            COMBINATIONS.stream()
                    .filter(schema::has)
                    .forEach(keyword -> otherwise.set(keyword, schema.remove(keyword)));
        }
    }

    /** Swagger 2.0 has no null: clients send it for absent members. */
    private void optionalMembers(ObjectNode schema) {
        Set<String> needed = new HashSet<>();
        if (schema.get("required") instanceof ArrayNode required) {
            for (int i = required.size() - 1; i >= 0; i--) {
                String name = required.get(i).asString("");
                if (!needed.add(name)) {
                    required.remove(i);
                }
            }
        }
        for (Map.Entry<String, JsonNode> member : schema.path("properties").properties()) {
            if (tree.isSwagger()
                    && !needed.contains(member.getKey())
                    && member.getValue() instanceof ObjectNode optional) {
                combined.allowNullAsAbsent(optional);
            }
        }
        if (tree.isSwagger()) {
            combined.rejectNullInRequiredMembers(schema);
        }
    }
}
