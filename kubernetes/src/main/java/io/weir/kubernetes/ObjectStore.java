package io.weir.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The objects that are translated. Thread-safe. */
final class ObjectStore {
    private static final String OMITTED = "omitted";
    private static final List<String> METADATA = List.of(
            "name",
            "namespace",
            "uid",
            "resourceVersion",
            "generation",
            "creationTimestamp",
            "deletionTimestamp",
            "labels",
            "annotations");

    private final Map<ObjectKey, JsonNode> objects = new HashMap<>();

    /** Secrets and ConfigMaps that exist, but whose content is not kept because nothing refers to it. */
    private final Set<ObjectKey> omitted = new HashSet<>();

    /** The status that this controller is writing. */
    private final Map<ObjectKey, JsonNode> written = new HashMap<>();

    private final Runnable changed;
    private Set<ObjectKey> needed = Set.of();

    /** @param changed called if the translation may be different now; must not block */
    ObjectStore(Runnable changed) {
        this.changed = changed;
    }

    synchronized Map<ObjectKey, JsonNode> snapshot() {
        return new HashMap<>(objects);
    }

    synchronized Optional<JsonNode> get(ObjectKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    synchronized JsonNode trim(Kind kind, ObjectNode object) {
        ObjectNode metadata = object.withObjectProperty("metadata").retain(METADATA);
        if (metadata.get("annotations") instanceof ObjectNode annotations) {
            annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
        }
        // Items of lists lack these two.
        object.remove(List.of("kind", "apiVersion"));
        // Certificates are kept, so that a controller that starts does not have to fetch each one.
        boolean kept = !isContent(kind)
                || needed.contains(ObjectKey.of(kind, object))
                || object.path("type").asText().equals("kubernetes.io/tls");
        return kept ? object : object.retain("metadata").put(OMITTED, true);
    }

    private static boolean isContent(Kind kind) {
        return kind == Kind.SECRET || kind == Kind.CONFIG_MAP;
    }

    synchronized void replaceAll(Kind kind, List<JsonNode> all) {
        Set<ObjectKey> present =
                all.stream().map(object -> ObjectKey.of(kind, object)).collect(Collectors.toSet());
        Predicate<ObjectKey> gone = key -> key.kind() == kind && !present.contains(key);
        objects.keySet().removeIf(gone);
        omitted.removeIf(gone);
        written.keySet().removeIf(gone);
        all.forEach(object -> put(kind, object));
        changed.run();
    }

    synchronized void put(Kind kind, JsonNode object) {
        ObjectKey key = ObjectKey.of(kind, object);
        JsonNode before = objects.get(key);
        if (object.equals(before)) {
            return; // the translator remembers its results by identity
        }
        if (object.has(OMITTED)) {
            objects.remove(key);
            omitted.add(key);
        } else {
            objects.put(key, object);
            omitted.remove(key);
        }
        JsonNode own = written.remove(key);
        boolean isEcho = before != null && object.path("status").equals(own) && hasSameInput(before, object);
        if (matters(key) && !isEcho) {
            changed.run();
        }
    }

    private boolean matters(ObjectKey key) {
        return key.kind() != Kind.SERVICE && !isContent(key.kind()) || needed.contains(key);
    }

    private static boolean hasSameInput(JsonNode before, JsonNode after) {
        return Stream.of("/metadata/uid", "/metadata/generation", "/metadata/labels", "/metadata/annotations")
                .allMatch(field -> before.at(field).equals(after.at(field)));
    }

    synchronized void remove(ObjectKey key) {
        objects.remove(key);
        omitted.remove(key);
        written.remove(key);
        if (matters(key)) {
            changed.run();
        }
    }

    /** The event for this status needs no translation. */
    synchronized void expect(ObjectKey key, JsonNode status) {
        written.put(key, status);
    }

    /**
     * Sets the Services, Secrets and ConfigMaps that a translation has looked up.
     *
     * @return those whose content must be {@link #fetched}, or has changed since {@code translated}
     */
    synchronized Set<ObjectKey> need(Set<ObjectKey> keys, Map<ObjectKey, JsonNode> translated) {
        Set<ObjectKey> before = needed;
        needed = keys;
        return keys.stream()
                .filter(key -> omitted.contains(key)
                        || !before.contains(key) && !Objects.equals(objects.get(key), translated.get(key)))
                .collect(Collectors.toSet());
    }

    /** The watch has the last word, if it was faster. */
    synchronized void fetched(ObjectKey key, Optional<ObjectNode> object) {
        if (omitted.remove(key)) {
            object.ifPresent(found -> objects.put(key, trim(key.kind(), found)));
        }
    }
}
