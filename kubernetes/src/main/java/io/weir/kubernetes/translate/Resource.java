package io.weir.kubernetes.translate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;

/**
 * A Kubernetes object.
 *
 * @param age its creation time in RFC 3339 and UTC, its namespace and its name, which sort as text
 */
record Resource(ObjectKey key, JsonNode node, String age) {
    /** The order in which Gateway API resolves conflicts. */
    static final Comparator<Resource> OLDEST_FIRST =
            Comparator.comparing(Resource::age).thenComparing(one -> one.key.kind());

    static Resource of(ObjectKey key, JsonNode node) {
        return new Resource(
                key,
                node,
                node.path("metadata").path("creationTimestamp").asText("") + " " + key.namespace() + "/" + key.name());
    }

    JsonNode metadata() {
        return node.path("metadata");
    }

    JsonNode spec() {
        return node.path("spec");
    }

    JsonNode status() {
        return node.path("status");
    }
}
