package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;

import java.util.List;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/**
 * The targets that a WeirPolicy goes on guarding, because it was changed to one that does not exist. Only its status remembers them, so
 * they outlast a restart or a move of the controller.
 */
final class FormerTargets {
    /** The message by which the status tells a route that names the policy from a target. */
    static final String OF_FILTER = "named in a filter";

    private FormerTargets() {}

    static List<PolicyTarget> of(Inputs inputs, Resource policy) {
        List<JsonNode> missing = missing(inputs, policy);
        if (missing.isEmpty()) {
            return List.of();
        }
        List<JsonNode> reported = items(policy.status().path("ancestors")).stream()
                .filter(entry -> entry.path("controllerName").asString("").equals(Statuses.CONTROLLER))
                .toList();
        boolean justChanged = missing.stream()
                .map(reference -> WeirPolicy.ancestor(policy.key(), reference))
                .anyMatch(ancestor -> reported.stream()
                        .noneMatch(entry -> entry.path("ancestorRef").equals(ancestor)));
        List<PolicyTarget> present = PolicyTarget.all(policy);
        return reported.stream()
                .filter(entry -> isFormer(entry) || justChanged && !isOfFilter(entry))
                .flatMap(entry -> target(policy, entry.path("ancestorRef")).stream())
                .filter(target -> !present.contains(target) && target.hasObject(inputs))
                .distinct()
                .toList();
    }

    /** Its {@code targetRefs} that lead to nothing. */
    static List<JsonNode> missing(Inputs inputs, Resource policy) {
        return items(policy.spec().path("targetRefs")).stream()
                .filter(reference -> target(policy, reference)
                        .filter(one -> one.missing(inputs).isEmpty())
                        .isEmpty())
                .toList();
    }

    private static Optional<PolicyTarget> target(Resource policy, JsonNode reference) {
        return PolicyTarget.of(policy.key(), reference)
                .filter(one -> WeirPolicy.TARGETS.contains(one.object().kind()));
    }

    private static boolean isOfFilter(JsonNode entry) {
        return entry.path("conditions")
                .valueStream()
                .anyMatch(one -> one.path("message").asString("").startsWith(OF_FILTER));
    }

    private static boolean isFormer(JsonNode entry) {
        return entry.path("conditions")
                .valueStream()
                .anyMatch(one -> one.path("type").asString("").equals(Statuses.FORMER_TARGET));
    }
}
