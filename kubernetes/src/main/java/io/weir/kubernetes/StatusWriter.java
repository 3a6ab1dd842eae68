package io.weir.kubernetes;

import io.weir.kubernetes.translate.Event;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Resource;
import io.weir.kubernetes.translate.Translation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

/** Writes the status and the events of the latest translation, on the threads that call {@link #run}. Thread-safe. */
final class StatusWriter {
    private static final Logger LOG = LoggerFactory.getLogger(StatusWriter.class);
    private static final Duration AFTER_CONFLICT = Duration.ofMillis(100);
    private static final int MAX_MESSAGE = 1024;

    /** The API server deletes an event after an hour. */
    static final Duration REPEAT_EVENTS = Duration.ofMinutes(30);

    /** Classes, Gateways and ListenerSets come first, because tools wait for them. */
    private static final Comparator<ObjectKey> ORDER =
            Comparator.comparing(ObjectKey::kind).thenComparing(Comparator.naturalOrder());

    private final ApiClient api;
    private final InstantSource clock;
    private final ObjectStore store;
    private final Consumer<Duration> translateAfter;
    private final Duration repeatEvents;

    private final Map<ObjectKey, Write> statuses = new TreeMap<>(ORDER);
    private final Set<Event> events = new LinkedHashSet<>();
    private final Set<Event> sent = new HashSet<>();
    private long sentPeriod;

    /** Also those that are under way. A translation that began before such a write asks for it again. */
    private final Map<ObjectKey, Write> done = new ConcurrentHashMap<>();

    /** Writes that the server has rejected as invalid, by the version that they were based on. They are not repeated. */
    private final Map<ObjectKey, String> invalid = new HashMap<>();

    /** @param version of the object that was translated */
    private record Write(ObjectKey key, String version, String status) {}

    StatusWriter(
            ApiClient api,
            ObjectStore store,
            Consumer<Duration> translateAfter,
            Duration repeatEvents,
            InstantSource clock) {
        this.clock = clock;
        this.repeatEvents = repeatEvents;
        this.api = api;
        this.store = store;
        this.translateAfter = translateAfter;
    }

    /** Replaces what is waiting. */
    synchronized void submit(Translation translation, Function<ObjectKey, Optional<Resource>> translated) {
        statuses.clear();
        invalid.keySet().retainAll(translation.statuses().keySet());
        done.keySet().retainAll(translation.statuses().keySet());
        translation.statuses().forEach((key, status) -> {
            String version = translated.apply(key).orElseThrow().version();
            if (!version.equals(invalid.get(key))) {
                statuses.put(key, new Write(key, version, status));
            }
        });
        sent.retainAll(new HashSet<>(translation.events()));
        events.clear();
        translation.events().stream().filter(event -> !sent.contains(event)).forEach(events::add);
        notifyAll();
    }

    void run() throws InterruptedException {
        Backoff backoff = new Backoff();
        while (!Thread.interrupted()) {
            Object next = take();
            try {
                if (next instanceof Write write) {
                    write(write);
                } else {
                    send((Event) next);
                }
                backoff.reset();
            } catch (IOException e) {
                failed(next, e, backoff);
            }
        }
    }

    private synchronized Object take() throws InterruptedException {
        while (statuses.isEmpty() && events.isEmpty()) {
            if (sent.isEmpty()) {
                wait();
            } else if (sentPeriod == period()) {
                wait(repeatEvents.toMillis() - clock.millis() % repeatEvents.toMillis());
            } else {
                events.addAll(sent);
                sent.clear();
            }
        }
        Iterator<?> first =
                statuses.isEmpty() ? events.iterator() : statuses.values().iterator();
        Object next = first.next();
        first.remove();
        if (next instanceof Event event) {
            sentPeriod = sent.isEmpty() ? period() : sentPeriod;
            sent.add(event);
        }
        return next;
    }

    private long period() {
        return clock.millis() / repeatEvents.toMillis();
    }

    private void write(Write write) throws IOException, InterruptedException {
        ObjectKey key = write.key;
        if (write.equals(done.put(key, write))) {
            return;
        }
        if (!store.get(key).map(Resource::version).equals(Optional.of(write.version))) {
            translateAfter.accept(AFTER_CONFLICT);
            return;
        }
        // The version makes the write conditional, so the entries of other controllers are never overwritten.
        ArrayNode patch = JsonNodeFactory.instance.arrayNode();
        patch.addObject()
                .put("op", "replace")
                .put("path", "/metadata/resourceVersion")
                .put("value", write.version);
        patch.addObject().put("op", "add").put("path", "/status").putRawValue("value", new RawValue(write.status));
        api.send(
                "PATCH",
                api.path(key.kind(), key.namespace()) + "/" + key.name() + "/status",
                "application/json-patch+json",
                patch);
    }

    private void send(Event event) throws IOException, InterruptedException {
        ObjectKey key = event.object();
        Optional<JsonNode> object = store.get(key).map(Resource::node);
        if (object.isEmpty()) {
            return;
        }
        String uid = object.get().at("/metadata/uid").asString("");
        String namespace = key.namespace().isEmpty() ? "default" : key.namespace();
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        ObjectNode body = JsonNodeFactory.instance
                .objectNode()
                .put("type", "Warning")
                .put("reason", event.reason())
                .put(
                        "message",
                        event.message()
                                .substring(
                                        0, Math.min(MAX_MESSAGE, event.message().length())))
                .put("count", 1)
                .put("firstTimestamp", now)
                .put("lastTimestamp", now);
        // The next controller finds this name taken, and does not repeat the event in this period.
        String cause = uid + object.get().at("/metadata/generation") + event.reason() + event.message() + period();
        body.putObject("metadata")
                .put("name", "weir." + UUID.nameUUIDFromBytes(cause.getBytes(StandardCharsets.UTF_8)));
        body.putObject("source").put("component", "weir");
        body.putObject("involvedObject")
                .put("apiVersion", key.kind().apiVersion())
                .put("kind", key.kind().kind())
                .put("namespace", key.namespace())
                .put("name", key.name())
                .put("uid", uid);
        api.send("POST", "/api/v1/namespaces/" + namespace + "/events", Reflector.OBJECTS, body);
    }

    private void failed(Object work, IOException cause, Backoff backoff) throws InterruptedException {
        if (work instanceof Write write) {
            done.remove(write.key, write);
        }
        int code = cause instanceof ApiClient.StatusException status ? status.code : 0;
        if (code == 404 || code == 409) {
            if (work instanceof Write && code == 409) {
                translateAfter.accept(AFTER_CONFLICT);
            }
            return;
        }
        String what =
                work instanceof Write write ? "the status of " + write.key : "an event for " + ((Event) work).object();
        // A namespace that is being deleted takes no events, and an admission policy may deny single objects.
        if (code == 400 || code == 403 || code == 413 || code == 422) {
            LOG.warn("{} was rejected by the API server: {}", what, cause.getMessage());
            synchronized (this) {
                if (work instanceof Write write) {
                    invalid.put(write.key, write.version);
                }
            }
            return;
        }
        LOG.debug("{} was not written: {}", what, cause.getMessage());
        synchronized (this) {
            if (work instanceof Event event) {
                sent.remove(event);
            }
        }
        backoff.sleep();
        translateAfter.accept(Duration.ZERO);
    }
}
