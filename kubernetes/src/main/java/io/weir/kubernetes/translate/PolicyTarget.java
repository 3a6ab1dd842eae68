package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * What a policy applies to.
 *
 * @param section a listener, rule or port; empty for the whole object
 */
record PolicyTarget(ObjectKey object, String section) {
    /** No section has this name. It stands for those that the object lacks. */
    private static final String WRONG_SECTION = "?";

    private record Query(PolicyTarget target, Kind policy) {}

    private record Existence(PolicyTarget target) {}

    /** Finds the WeirPolicies that name a section which the object lacks. */
    static PolicyTarget wrongSectionOf(ObjectKey object) {
        return new PolicyTarget(object, WRONG_SECTION);
    }

    /** Targets are always in the policy's namespace. Empty for an unknown kind. */
    static Optional<PolicyTarget> of(ObjectKey policy, JsonNode reference) {
        // A policy with a forgotten group must not leave its target unprotected.
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.kind().equals(reference.path("kind").asString(""))
                        && Set.of(kind.group(), "-")
                                .contains(Json.text(reference.path("group")).orElse("-")))
                .findFirst()
                .map(kind -> new PolicyTarget(
                        policy.sibling(kind, reference.path("name").asString("")),
                        reference.path("sectionName").asString("")));
    }

    boolean isService() {
        return object.kind() == Kind.SERVICE;
    }

    /** The policies of a kind that name this target, the oldest first. A {@link ServicePolicy} is found only at Services, and no other WeirPolicy is. */
    List<ObjectKey> policies(Inputs inputs, Kind kind) {
        Supplier<List<ObjectKey>> query = () -> index(inputs, kind).getOrDefault(this, List.of());
        // Thousands of routes may ask for the policies of one listener, or of one Service.
        boolean isShared = isService() || object.kind() == Kind.GATEWAY || object.kind() == Kind.LISTENER_SET;
        return isShared ? inputs.derived(new Query(this, kind), query) : inputs.read(query);
    }

    private static Map<PolicyTarget, List<ObjectKey>> index(Inputs inputs, Kind kind) {
        return inputs.derived(kind, () -> {
            Map<PolicyTarget, List<ObjectKey>> index = new HashMap<>();
            for (Resource policy : inputs.all(kind)) {
                boolean ofServices = ServicePolicy.isOne(policy);
                boolean guards = kind == Kind.WEIR_POLICY && !ofServices;
                Stream.concat(all(policy).stream(), guards ? FormerTargets.of(inputs, policy).stream() : Stream.empty())
                        .filter(target -> kind != Kind.WEIR_POLICY || target.isService() == ofServices)
                        .map(target ->
                                guards && target.hasWrongSection(inputs) ? wrongSectionOf(target.object) : target)
                        .forEach(target -> index.computeIfAbsent(target, _ -> new ArrayList<>())
                                .add(policy.key()));
            }
            return index;
        });
    }

    /** With a misspelled {@code sectionName}, a policy would apply to the whole object. */
    static void requireKnownFields(Resource policy) {
        items(policy.spec().path("targetRefs"))
                .forEach(reference -> reference.forEachEntry((field, _) -> {
                    if (!PolicyFields.OF_TARGETS.contains(field)) {
                        throw Problem.unsupported("targetRefs has the field " + field + "; expected "
                                + String.join(", ", PolicyFields.OF_TARGETS));
                    }
                }));
    }

    static List<PolicyTarget> all(Resource policy) {
        return items(policy.spec().path("targetRefs")).stream()
                .flatMap(reference -> of(policy.key(), reference).stream())
                .distinct()
                .toList();
    }

    boolean hasWrongSection(Inputs inputs) {
        return !section.isEmpty() && missing(inputs).isPresent() && hasObject(inputs);
    }

    boolean hasObject(Inputs inputs) {
        return new PolicyTarget(object, "").missing(inputs).isEmpty();
    }

    /** Why a policy cannot attach. */
    Optional<Problem> missing(Inputs inputs) {
        return inputs.derived(new Existence(this), () -> findProblem(inputs));
    }

    private Optional<Problem> findProblem(Inputs inputs) {
        Optional<JsonNode> spec = inputs.find(object).map(Resource::spec);
        if (spec.isEmpty()) {
            return Optional.of(new Problem("TargetNotFound", object + " does not exist"));
        }
        boolean found = section.isEmpty()
                || Stream.of("listeners", "rules", "ports")
                        .flatMap(list -> items(spec.get().path(list)).stream())
                        .anyMatch(one -> one.path("name").asString("").equals(section));
        return found
                ? Optional.empty()
                : Optional.of(new Problem("TargetNotFound", object + " has no section " + section));
    }
}
