package io.weir.kubernetes.translate;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Kubernetes object. It is kept as JSON, which takes a fifth of the memory of its tree, and is parsed when it is read.
 * Immutable.
 */
public final class Resource {
    /** The order in which Gateway API resolves conflicts. */
    static final Comparator<Resource> OLDEST_FIRST =
            Comparator.comparing(Resource::age).thenComparing(one -> one.key.kind());

    private static final byte[] NO_STATUS = new byte[0];
    private static final String VERSION = "resourceVersion";

    /** The heap for this object, its key, and its entries in the maps of the controller. */
    private static final int OVERHEAD_BYTES = 600;

    private final ObjectKey key;
    private final String age;
    private final byte[] content;
    private final byte[] status;
    private final String version;
    private volatile @Nullable WeakReference<JsonNode> tree;

    private Resource(ObjectKey key, String age, byte[] content, byte[] status, String version) {
        this.key = key;
        this.age = age;
        this.content = content;
        this.status = status;
        this.version = version;
    }

    public static Resource of(Kind kind, JsonNode object) {
        ObjectKey key = ObjectKey.of(kind, object);
        ObjectNode content = Json.mapping();
        object.forEachEntry(content::set);
        ObjectNode metadata = content.putObject("metadata");
        object.path("metadata").forEachEntry(metadata::set);
        metadata.remove(VERSION);
        content.remove("status");
        return new Resource(
                key,
                metadata.path("creationTimestamp").asString("") + " " + key.namespace() + "/" + key.name(),
                Json.bytes(content),
                object.hasNonNull("status") ? Json.bytes(object.get("status")) : NO_STATUS,
                object.path("metadata").path(VERSION).asString(""));
    }

    public ObjectKey key() {
        return key;
    }

    /** Its creation time in RFC 3339 and UTC, its namespace and its name, which sort as text. */
    String age() {
        return age;
    }

    /** Changes with each write, also of the status. */
    public String version() {
        return version;
    }

    /** Stays equal while only the status is written. */
    public Resource withoutStatus() {
        return new Resource(key, age, content, NO_STATUS, "");
    }

    /** An estimate of the heap that it takes. */
    public int bytes() {
        return OVERHEAD_BYTES + content.length + status.length;
    }

    /** Must not be changed. */
    public JsonNode node() {
        WeakReference<JsonNode> known = tree;
        JsonNode node = known == null ? null : known.get();
        if (node == null) {
            ObjectNode parsed = (ObjectNode) Json.parse(content);
            if (!version.isEmpty()) {
                parsed.withObjectProperty("metadata").put(VERSION, version);
            }
            node = status.length == 0 ? parsed : parsed.set("status", Json.parse(status));
            tree = new WeakReference<>(node);
        }
        return node;
    }

    JsonNode metadata() {
        return node().path("metadata");
    }

    JsonNode spec() {
        return node().path("spec");
    }

    JsonNode status() {
        return node().path("status");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this
                || other instanceof Resource that
                        && version.equals(that.version)
                        && key.equals(that.key)
                        && Arrays.equals(content, that.content)
                        && Arrays.equals(status, that.status);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    /** The content may be secret. */
    @Override
    public String toString() {
        return key.toString();
    }
}
