package io.weir.kubernetes;

import io.weir.kubernetes.translate.Capacity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Lists one resource in all namespaces, then watches it, until its thread is interrupted. A failure leaves the sink as it is. */
final class Reflector<T> {
    static final String OBJECTS = "application/json";

    private static final Logger LOG = LoggerFactory.getLogger(Reflector.class);
    private static final int PAGE_SIZE = 500;
    private static final int MIN_WATCH_SECONDS = 60;
    private static final int WATCH_GRACE_SECONDS = 10;

    private final ApiClient api;
    private final Resource resource;
    private final Sink<T> sink;
    private final Problems failures;
    private final Backoff backoff;

    /** Where the next watch begins; empty if a list is needed. */
    private String version = "";

    private boolean failing;

    /**
     * @param name of its failures
     * @param path changes when another version is tried
     * @param selector for fields; may be empty
     */
    record Resource(String name, Supplier<String> path, String selector, boolean onlyMetadata) {
        Resource(String path, String selector, boolean onlyMetadata) {
            this(path, () -> path, selector, onlyMetadata);
        }

        String accept(String suffix) {
            return onlyMetadata ? OBJECTS + ";as=PartialObjectMetadata" + suffix + ";g=meta.k8s.io;v=v1" : OBJECTS;
        }

        String target(String query) {
            return path.get() + "?" + query
                    + (selector.isEmpty() ? "" : "&fieldSelector=" + ApiClient.encode(selector));
        }
    }

    /** It may throw {@link Capacity.ExceededException}. The resource is then listed again after a long pause. */
    interface Sink<T> {
        default void beginList() {}

        /** Reduces an object to what is needed, before a whole list is in memory. */
        T trim(ObjectNode object);

        void replaceAll(List<T> objects);

        void put(T object);

        void remove(JsonNode object);

        /**
         * The server does not have the resource. Blocks until it may.
         *
         * @param lasting whether it has replied so for some seconds
         */
        void notFound(boolean lasting) throws InterruptedException;

        /** After a 404. Returns whether the resource has another path, which is tried at once. */
        default boolean triesOtherPath() {
            return false;
        }

        /** The server does not allow a list. */
        default void forbidden() throws InterruptedException {}

        /** Objects have not fitted, so those of the sink are not all. */
        default void full() {}
    }

    Reflector(ApiClient api, Resource resource, Sink<T> sink, Problems failures) {
        this(api, resource, sink, failures, new Backoff());
    }

    Reflector(ApiClient api, Resource resource, Sink<T> sink, Problems failures, Backoff backoff) {
        this.backoff = backoff;
        this.api = api;
        this.resource = resource;
        this.sink = sink;
        this.failures = failures;
    }

    void run() throws InterruptedException {
        while (!Thread.interrupted()) {
            try {
                if (version.isEmpty()) {
                    list();
                }
                watch();
            } catch (IOException | RuntimeException e) {
                if (e instanceof ApiClient.StatusException status && status.code == 404 && sink.triesOtherPath()) {
                    version = "";
                } else {
                    failed(e);
                    backoff.sleepAfter(e);
                }
            }
        }
    }

    private void failed(Exception cause) throws InterruptedException {
        int code = cause instanceof ApiClient.StatusException status ? status.code : 0;
        // 504: this API server is behind the version, for example after etcd was restored.
        if (code == 404 || code == 410 || code == 504 || cause instanceof RuntimeException) {
            version = "";
        }
        if (code == 404) {
            failures.succeeded(resource.name()); // a kind that is not installed is not requested again

            boolean lasting = backoff.isAtMaximum();
            sink.notFound(lasting);
            if (lasting) {
                backoff.reset();
            }
        } else if (code != 410 && !Thread.currentThread().isInterrupted()) {
            failures.failed(resource.name(), cause);
            if (!failing) {
                failing = true;
                LOG.warn(
                        "{} cannot be read from the API server, and the last state stays in use: {}",
                        resource.name(),
                        cause instanceof IOException || cause instanceof Capacity.ExceededException
                                ? cause.getMessage()
                                : cause.toString());
            }
            if (code == 403) {
                sink.forbidden();
            } else if (cause instanceof Capacity.ExceededException) {
                sink.full();
            }
        }
    }

    private void list() throws IOException, InterruptedException {
        List<T> objects = new ArrayList<>();
        sink.beginList();
        JsonNode metadata;
        String next = "";
        do {
            metadata = api.list(
                    resource.target("limit=" + PAGE_SIZE + "&continue=" + ApiClient.encode(next)),
                    resource.accept("List"),
                    item -> objects.add(sink.trim(item)));
            next = metadata.path("continue").asString("");
        } while (!next.isEmpty());
        sink.replaceAll(objects);
        version = metadata.path("resourceVersion").asString("");
        recovered();
    }

    private void watch() throws IOException, InterruptedException {
        int seconds = ThreadLocalRandom.current().nextInt(MIN_WATCH_SECONDS, 2 * MIN_WATCH_SECONDS);
        String before = version;
        api.watch(
                resource.target("watch=true&allowWatchBookmarks=true&timeoutSeconds=" + seconds + "&resourceVersion="
                        + ApiClient.encode(version)),
                resource.accept(""),
                Duration.ofSeconds(seconds + WATCH_GRACE_SECONDS),
                () -> failures.succeeded(resource.name()), // the first event may take a minute
                this::onEvent);
        if (version.equals(before)) {
            backoff.sleep(); // a server that is shutting down ends each watch at once
        }
    }

    private void onEvent(JsonNode event) throws IOException {
        ObjectNode object = (ObjectNode) event.path("object");
        String seen = object.path("metadata").path("resourceVersion").asString("");
        switch (event.path("type").asString("")) {
            case "ADDED", "MODIFIED" -> sink.put(sink.trim(object));
            case "DELETED" -> sink.remove(object);
            case "ERROR" ->
                throw new ApiClient.StatusException(object.path("code").asInt(0), object, "");
            default -> {} // a bookmark
        }
        version = seen;
        backoff.reset();
        recovered();
    }

    private void recovered() {
        if (failing) {
            failing = false;
            LOG.info("{} is read from the API server again", resource.name());
        }
    }
}
