package io.weir.kubernetes.translate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Comparator;

/**
 * A Kubernetes object.
 *
 * @param created in RFC 3339 and UTC, which sorts as text
 */
record Resource(ObjectKey key, JsonNode node, String created) {
    /** The order in which Gateway API resolves conflicts. */
    static final Comparator<Resource> OLDEST_FIRST =
            Comparator.comparing(Resource::created).thenComparing(Resource::key);

    static Resource of(ObjectKey key, JsonNode node) {
        return new Resource(
                key, node, node.path("metadata").path("creationTimestamp").asText(""));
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
