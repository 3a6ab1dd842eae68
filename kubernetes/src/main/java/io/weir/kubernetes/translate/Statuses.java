package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.mapping;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Builds the status of one object. Times of conditions that have not changed, and what others have written, stay. */
final class Statuses {
    static final String CONTROLLER = "weir.io/gateway-controller";
    static final String ACCEPTED = "Accepted";
    static final String PROGRAMMED = "Programmed";
    static final String RESOLVED_REFS = "ResolvedRefs";
    static final String CONFLICTED = "Conflicted";
    static final String PARTIALLY_INVALID = "PartiallyInvalid";
    static final String FORMER_TARGET = "FormerTarget";
    static final String INSECURE = "InsecureFrontendValidationMode";

    /** Conditions that are removed when they no longer apply. */
    private static final Set<String> OWN =
            Set.of(ACCEPTED, PROGRAMMED, RESOLVED_REFS, CONFLICTED, PARTIALLY_INVALID, INSECURE, FORMER_TARGET);

    private static final int MAX_MESSAGE = 2000;
    private static final int MAX_PARENTS = 32;
    private static final int MAX_ANCESTORS = 16;

    record Condition(String type, boolean holds, String reason, String message) {
        /** True unless there is a problem. */
        static Condition unless(String type, Optional<Problem> problem) {
            return problem.map(found -> of(type, false, found)).orElseGet(() -> new Condition(type, true, type, ""));
        }

        static Condition of(String type, boolean holds, Problem problem) {
            return new Condition(type, holds, problem.reason(), problem.message());
        }
    }

    private final Resource object;
    private final Instant now;

    Statuses(Resource object, Instant now) {
        this.object = object;
        this.now = now;
    }

    /** @param holder has the present {@code conditions} */
    List<JsonNode> conditions(JsonNode holder, List<Condition> wanted) {
        Map<String, JsonNode> byType = new LinkedHashMap<>();
        holder.path("conditions").forEach(old -> byType.put(old.path("type").asString(""), old));
        byType.keySet().removeIf(type -> OWN.contains(type) && wanted.stream().noneMatch(one -> one.type.equals(type)));
        for (Condition condition : wanted) {
            JsonNode old = byType.getOrDefault(condition.type, MissingNode.getInstance());
            String status = condition.holds ? "True" : "False";
            String time = now.truncatedTo(ChronoUnit.SECONDS).toString();
            byType.put(
                    condition.type,
                    mapping(
                            "type",
                            condition.type,
                            "status",
                            status,
                            "reason",
                            condition.reason,
                            "message",
                            condition.message.substring(0, Math.min(MAX_MESSAGE, condition.message.length())),
                            "observedGeneration",
                            object.metadata().path("generation").asLong(0),
                            "lastTransitionTime",
                            old.path("status").asString("").equals(status)
                                    ? old.path("lastTransitionTime").asString(time)
                                    : time));
        }
        return List.copyOf(byType.values());
    }

    /** The status of a route, if it changes. */
    Optional<JsonNode> withParents(Map<JsonNode, List<Condition>> byParent) {
        return withEntries("parents", "parentRef", byParent, MAX_PARENTS);
    }

    /** The status of a policy, if it changes. */
    Optional<JsonNode> withAncestors(Map<JsonNode, List<Condition>> byAncestor) {
        return withEntries("ancestors", "ancestorRef", byAncestor, MAX_ANCESTORS);
    }

    static ObjectNode reference(ObjectKey key) {
        return mapping(
                "group",
                key.kind().group(),
                "kind",
                key.kind().kind(),
                "namespace",
                key.namespace(),
                "name",
                key.name());
    }

    /** Entries keep their places, so that two controllers do not reorder each other's. */
    private Optional<JsonNode> withEntries(String list, String field, Map<JsonNode, List<Condition>> wanted, int max) {
        Map<JsonNode, List<Condition>> missing = new LinkedHashMap<>(wanted);
        List<JsonNode> entries = new ArrayList<>();
        for (JsonNode old : object.status().path(list)) {
            if (!old.path("controllerName").asString("").equals(CONTROLLER)) {
                entries.add(old);
            } else if (missing.containsKey(old.path(field))) {
                entries.add(
                        entry(field, old.path(field), old, Objects.requireNonNull(missing.remove(old.path(field)))));
            }
        }
        missing.forEach((reference, conditions) -> {
            if (entries.size() < max) {
                entries.add(entry(field, reference, MissingNode.getInstance(), conditions));
            }
        });
        return with(mapping(list, Json.node(entries)));
    }

    private JsonNode entry(String field, JsonNode reference, JsonNode old, List<Condition> conditions) {
        return mapping(field, reference, "controllerName", CONTROLLER, "conditions", conditions(old, conditions));
    }

    /** The status with these fields, if it changes. */
    Optional<JsonNode> with(ObjectNode fields) {
        if (fields.propertyStream()
                .allMatch(field -> same(field.getValue(), object.status().path(field.getKey())))) {
            return Optional.empty();
        }
        ObjectNode status = mapping();
        object.status().forEachEntry(status::set);
        return Optional.of(status.setAll(fields));
    }

    /** The API server omits some empty values, and a parser chooses the type of a number by its size. */
    private static boolean same(JsonNode wanted, JsonNode present) {
        if (wanted.isValueNode() || present.isValueNode()) {
            return wanted.asString("").equals(present.asString(""));
        }
        if (wanted.isArray() || present.isArray()) {
            return wanted.size() == present.size()
                    && IntStream.range(0, wanted.size()).allMatch(i -> same(wanted.path(i), present.path(i)));
        }
        return Stream.concat(wanted.propertyStream(), present.propertyStream())
                .map(Map.Entry::getKey)
                .distinct()
                .allMatch(name -> same(wanted.path(name), present.path(name)));
    }
}
