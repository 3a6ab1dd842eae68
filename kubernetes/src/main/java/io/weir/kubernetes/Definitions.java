package io.weir.kubernetes;

import io.weir.kubernetes.translate.Kind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The names of the custom resource definitions, so that a kind is watched as soon as it is installed. Thread-safe. */
final class Definitions implements Reflector.Sink<JsonNode> {
    static final Reflector.Resource RESOURCE =
            new Reflector.Resource("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", "", true);

    private static final Logger LOG = LoggerFactory.getLogger(Definitions.class);

    private final Map<String, String> versions = new HashMap<>();
    private boolean listed;
    private boolean forbidden;

    @Override
    public JsonNode trim(ObjectNode object) {
        object.withObjectProperty("metadata").retain("name", "resourceVersion");
        return object;
    }

    @Override
    public synchronized void replaceAll(List<JsonNode> objects) {
        versions.clear();
        objects.forEach(this::put);
        listed = true;
        notifyAll();
    }

    @Override
    public synchronized void put(JsonNode object) {
        versions.put(
                object.at("/metadata/name").asString(""),
                object.at("/metadata/resourceVersion").asString(""));
        notifyAll();
    }

    @Override
    public synchronized void remove(JsonNode object) {
        versions.remove(object.at("/metadata/name").asString(""));
    }

    @Override
    public void notFound(boolean lasting) {}

    @Override
    public synchronized void forbidden() {
        forbidden = true;
        notifyAll();
    }

    /** Blocks until that is known. True also if the definitions cannot be read. */
    synchronized boolean mayBeInstalled(Kind kind) throws InterruptedException {
        while (!listed && !forbidden) {
            wait();
        }
        return !kind.isCustom() || !listed || versions.containsKey(name(kind));
    }

    private static String name(Kind kind) {
        return kind.plural() + "." + kind.group();
    }

    /**
     * Called after a 404 for a kind. If it is really absent, runs {@code absent} with whether it is installed in another version, and blocks until its definition changes. An API server that is
     * starting also responds with 404, which must not remove any route.
     */
    void awaitInstallation(Kind kind, boolean lasting, Consumer<Boolean> absent) throws InterruptedException {
        String name = name(kind);
        String version;
        synchronized (this) {
            while (!listed && !forbidden) {
                wait();
            }
            version = versions.get(name);
        }
        if (!kind.isCustom() || (version != null || !isListed()) && !lasting) {
            return;
        }
        LOG.info("{} is not installed in version {}, and is used as soon as it is", name, kind.version());
        absent.accept(version != null);
        synchronized (this) {
            while (listed && Objects.equals(versions.get(name), version)) {
                wait();
            }
        }
    }

    private synchronized boolean isListed() {
        return listed;
    }
}
