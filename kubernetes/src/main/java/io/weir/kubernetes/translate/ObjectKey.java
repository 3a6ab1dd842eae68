package io.weir.kubernetes.translate;

import java.util.Comparator;
import java.util.Locale;
import tools.jackson.databind.JsonNode;

/**
 * Identifies a Kubernetes object.
 *
 * @param namespace empty for kinds without one
 */
public record ObjectKey(Kind kind, String namespace, String name) implements Comparable<ObjectKey> {
    private static final Comparator<ObjectKey> ORDER = Comparator.comparing(
                    ObjectKey::namespace, ObjectKey::compareNamespaces)
            .thenComparing(ObjectKey::name)
            .thenComparing(ObjectKey::kind);

    public static ObjectKey of(Kind kind, JsonNode object) {
        JsonNode metadata = object.path("metadata");
        return new ObjectKey(
                kind,
                metadata.path("namespace").asString(""),
                metadata.path("name").asString(""));
    }

    /** The target of a reference in this object, by default in the same namespace. */
    ObjectKey resolve(Kind target, JsonNode reference) {
        return new ObjectKey(
                target,
                reference.path("namespace").asString(namespace),
                reference.path("name").asString(""));
    }

    ObjectKey sibling(Kind other, String otherName) {
        return new ObjectKey(other, namespace, otherName);
    }

    /** A name for an item of the configuration. Kubernetes names have no underscore, so objects cannot collide. */
    String itemName(Object... suffixes) {
        StringBuilder text = new StringBuilder(kind.kind().toLowerCase(Locale.ROOT));
        text.append('_').append(namespace).append('_').append(name);
        for (Object suffix : suffixes) {
            text.append('_').append(suffix);
        }
        return text.toString();
    }

    /** In the order of {@code namespace/name}, without building that text for the usual case. */
    private static int compareNamespaces(String one, String other) {
        return one.equals(other) ? 0 : (one + "/").compareTo(other + "/");
    }

    private String path() {
        return namespace.isEmpty() ? name : namespace + "/" + name;
    }

    @Override
    public int compareTo(ObjectKey other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return kind.kind() + " " + path();
    }
}
