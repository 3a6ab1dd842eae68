package io.weir.kubernetes.translate;

import static io.weir.kubernetes.translate.Json.items;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Decides what may cross namespaces: by ReferenceGrants, and by the selectors of Gateways. */
final class Permissions {
    static final String NOT_PERMITTED = "RefNotPermitted";

    private Permissions() {}

    /** @throws Problem.Failure unless both are in one namespace, or a ReferenceGrant allows the reference */
    static void require(Inputs inputs, ObjectKey from, ObjectKey to) {
        if (!from.namespace().equals(to.namespace())
                && inputs
                        .derived(
                                List.of("grants", to.namespace()),
                                () -> grants(inputs).getOrDefault(to.namespace(), List.of()))
                        .stream()
                        .noneMatch(grant -> allows(grant.spec(), from, to))) {
            throw Problem.failure(
                    NOT_PERMITTED,
                    "no ReferenceGrant in " + to.namespace() + " allows a "
                            + from.kind().kind() + " of " + from.namespace() + " to refer to " + to);
        }
    }

    private static Map<String, List<Resource>> grants(Inputs inputs) {
        return inputs.derived(
                Kind.REFERENCE_GRANT,
                () -> inputs.all(Kind.REFERENCE_GRANT).stream()
                        .collect(Collectors.groupingBy(grant -> grant.key().namespace())));
    }

    private static boolean allows(JsonNode grant, ObjectKey from, ObjectKey to) {
        return items(grant.path("from")).stream()
                        .anyMatch(one -> isKind(one, from.kind())
                                && one.path("namespace").asString("").equals(from.namespace()))
                && items(grant.path("to")).stream()
                        .anyMatch(one -> isKind(one, to.kind())
                                && one.path("name").asString(to.name()).equals(to.name()));
    }

    private static boolean isKind(JsonNode entry, Kind kind) {
        return entry.path("group").asString("").equals(kind.group())
                && entry.path("kind").asString("").equals(kind.kind());
    }

    /**
     * @param namespaces of {@code allowedRoutes} or {@code allowedListeners} in {@code owner}
     * @param normal the default of {@code from}
     */
    static boolean admits(Inputs inputs, JsonNode namespaces, String normal, ObjectKey owner, String namespace) {
        return switch (namespaces.path("from").asString(normal)) {
            case "All" -> true;
            case "Same" -> owner.namespace().equals(namespace);
            case "Selector" ->
                namespaces.hasNonNull("selector")
                        && inputs.find(new ObjectKey(Kind.NAMESPACE, "", namespace))
                                .filter(found -> selects(
                                        namespaces.path("selector"),
                                        found.metadata().path("labels")))
                                .isPresent();
            default -> false;
        };
    }

    private static boolean selects(JsonNode selector, JsonNode labels) {
        return selector.path("matchLabels")
                        .propertyStream()
                        .allMatch(one -> one.getValue().equals(labels.path(one.getKey())))
                && items(selector.path("matchExpressions")).stream().allMatch(one -> holds(one, labels));
    }

    private static boolean holds(JsonNode expression, JsonNode labels) {
        JsonNode label = labels.path(expression.path("key").asString(""));
        return switch (expression.path("operator").asString("")) {
            case "In" -> items(expression.path("values")).contains(label);
            case "NotIn" -> !items(expression.path("values")).contains(label);
            case "Exists" -> !label.isMissingNode();
            case "DoesNotExist" -> label.isMissingNode();
            default -> false;
        };
    }
}
