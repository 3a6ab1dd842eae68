package io.weir.policy.validate;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The rules of OpenAPI that concern a schema together with all that it inherits by {@code $ref} and {@code allOf}. */
final class CombinedSchemas {
    /** For inheritance that is circular, or deeper than any real one. */
    private static final int MAX_DEPTH = 10;

    private final ContractTree tree;
    /** The members that allow null only because their own schema does not require them. */
    private final Set<JsonNode> nullAsAbsent = Collections.newSetFromMap(new IdentityHashMap<>());

    CombinedSchemas(ContractTree tree) {
        this.tree = tree;
    }

    /** The schema and all that apply to the same value with it. */
    private List<ObjectNode> parts(JsonNode schema) {
        List<ObjectNode> parts = new ArrayList<>();
        Set<JsonNode> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        if (schema instanceof ObjectNode first && seen.add(first)) {
            parts.add(first);
        }
        for (int i = 0; i < parts.size(); i++) {
            ObjectNode part = parts.get(i);
            for (JsonNode next :
                    Stream.concat(inline(part), target(part).stream()).toList()) {
                if (next instanceof ObjectNode object && seen.add(object)) {
                    parts.add(object);
                }
            }
        }
        return parts;
    }

    /** What {@code nullable} has moved below {@code else} still applies to all objects. */
    private static Stream<JsonNode> inline(ObjectNode schema) {
        boolean nullable = schema.path("if").size() == 1
                && schema.path("if").path("type").asString("").equals("null");
        return Stream.concat(
                schema.path("allOf").valueStream(), nullable ? Stream.of(schema.path("else")) : Stream.empty());
    }

    private Optional<JsonNode> target(ObjectNode schema) {
        return Optional.ofNullable(Pointers.of(schema.path("$ref").asString("")))
                .filter(pointer -> !pointer.isEmpty())
                .map(pointer -> Pointers.find(tree.root(), pointer));
    }

    private static Set<String> required(List<ObjectNode> parts) {
        return parts.stream()
                .flatMap(part -> part.path("required").valueStream())
                .map(each -> each.asString(""))
                .collect(Collectors.toCollection(HashSet::new));
    }

    /** All schemas that apply to one member. */
    private Stream<ObjectNode> member(List<ObjectNode> parts, String name) {
        return parts.stream().flatMap(part -> parts(part.path("properties").path(name)).stream());
    }

    private boolean isReadOnly(List<ObjectNode> parts, String name) {
        return member(parts, name).anyMatch(part -> part.path("readOnly").asBoolean(false));
    }

    /** A member that is {@code readOnly} is required only in responses (OpenAPI 3.0.4, Schema Object). Idempotent. */
    void makeReadOnlyMembersOptional(ObjectNode schema) {
        List<ObjectNode> parts = parts(schema);
        Set<String> names = required(parts);
        names.removeIf(name -> !isReadOnly(parts, name));
        if (!names.isEmpty()) {
            makeOptional(schema, names, 0);
        }
    }

    private void makeOptional(ObjectNode schema, Set<String> names, int depth) {
        if (schema.get("required") instanceof ArrayNode required) {
            required.removeIf(name -> names.contains(name.asString("")));
        }
        JsonNode target = target(schema).orElse(null);
        if (target != null && depth < MAX_DEPTH && staysRequired(target, names) && canInline(schema, target)) {
            // Other users of the target may not have these members as readOnly, so this one gets a copy.
            tree.dropIgnoredSiblings(schema);
            schema.remove("$ref");
            schema.withArray("allOf").add(target.deepCopy());
        }
        for (JsonNode part : inline(schema).toList()) {
            if (part instanceof ObjectNode object) {
                makeOptional(object, names, depth + 1);
            }
        }
    }

    void allowNullAsAbsent(ObjectNode member) {
        if (!declaresNull(member)) {
            nullAsAbsent.add(member);
        }
        member.put("x-nullable", true);
    }

    private boolean declaresNull(ObjectNode schema) {
        return !nullAsAbsent.contains(schema)
                && (schema.path("nullable").asBoolean(false)
                        || schema.path("x-nullable").asBoolean(false)
                        || SchemaTypes.isNullable(schema)
                        || schema.path("type")
                                .valueStream()
                                .anyMatch(type -> type.asString("").equals("null")));
    }

    /** Takes back {@link #allowNullAsAbsent} where one part declares a member and another one requires it. Idempotent. */
    void rejectNullInRequiredMembers(ObjectNode schema) {
        if (!schema.path("allOf").isArray()) {
            return;
        }
        List<ObjectNode> parts = parts(schema);
        for (String name : required(parts)) {
            String type = type(member(parts, name));
            boolean isChecked = parts.stream()
                    .map(List::of)
                    .anyMatch(part -> required(part).contains(name)
                            && !type(member(part, name)).isEmpty());
            if (!type.isEmpty() && !isChecked && member(parts, name).noneMatch(this::declaresNull)) {
                ObjectNode rule = schema.withArray("allOf").addObject();
                rule.putArray("required").add(name);
                rule.putObject("properties").putObject(name).put("type", type);
            }
        }
    }

    /** The first type that these schemas declare, without the null that may have been added to it; empty if there is none. */
    private static String type(Stream<ObjectNode> schemas) {
        return schemas.map(schema -> schema.path("type"))
                .map(type -> type.isArray()
                                && type.size() == 2
                                && type.get(1).asString("").equals("null")
                        ? type.get(0)
                        : type)
                .filter(JsonNode::isString)
                .map(each -> each.asString(""))
                .findFirst()
                .orElse("");
    }

    private boolean staysRequired(JsonNode schema, Set<String> names) {
        List<ObjectNode> parts = parts(schema);
        return required(parts).stream().anyMatch(name -> names.contains(name) && !isReadOnly(parts, name));
    }

    /** An anchor may appear only once, and a copy of a circular reference would be copied again. */
    private boolean canInline(ObjectNode user, JsonNode target) {
        return (!user.has("allOf") || user.get("allOf").isArray())
                && target.findValue("$anchor") == null
                && target.findValue("$dynamicAnchor") == null
                && parts(target).stream().noneMatch(part -> part.path("$ref").equals(user.path("$ref")));
    }

    /**
     * A {@code discriminator} does not choose among {@code oneOf} in a validation, which fails if several branches match.
     *
     * @return two branches, of which the second accepts the usual values of the first; empty if there are none
     */
    List<Integer> overlap(ObjectNode schema) {
        String property = schema.path("discriminator").path("propertyName").asString("");
        if (property.isEmpty() || !schema.path("oneOf").isArray()) {
            return List.of();
        }
        List<Branch> branches = schema.path("oneOf")
                .valueStream()
                .map(branch -> branch(parts(branch), property))
                .toList();
        for (int i = 0; i < branches.size(); i++) {
            for (int j = 0; j < branches.size(); j++) {
                if (i != j && branches.get(j).accepts(branches.get(i))) {
                    return List.of(i, j);
                }
            }
        }
        return List.of();
    }

    /** @param kinds the values that it allows for the discriminator's property; null for any */
    private record Branch(
            Set<String> members,
            Set<String> required,
            boolean closed,
            @Nullable Set<JsonNode> kinds) {
        boolean accepts(Branch other) {
            return (kinds == null || other.kinds != null && !Collections.disjoint(kinds, other.kinds))
                    && other.members.containsAll(required)
                    && (!closed || members.containsAll(other.required));
        }
    }

    private Branch branch(List<ObjectNode> parts, String property) {
        Set<String> members = required(parts);
        parts.stream()
                .flatMap(part -> part.path("properties").propertyStream())
                .map(Map.Entry::getKey)
                .forEach(members::add);
        Set<JsonNode> kinds = null;
        for (ObjectNode rule : member(parts, property).toList()) {
            if (rule.has("const") || rule.has("enum")) {
                Set<JsonNode> own = (rule.has("const")
                                ? Stream.of(rule.get("const"))
                                : rule.get("enum").valueStream())
                        .collect(Collectors.toCollection(HashSet::new));
                if (kinds != null) {
                    own.retainAll(kinds);
                }
                kinds = own;
            }
        }
        boolean closed = parts.stream()
                .anyMatch(part -> !part.path("additionalProperties").asBoolean(true)
                        || !part.path("unevaluatedProperties").asBoolean(true));
        return new Branch(members, required(parts), closed, kinds);
    }
}
