package io.weir.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.weir.config.controller.ControllerHost;
import io.weir.config.controller.ControllerHost.Result;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Settings;
import io.weir.kubernetes.translate.Translation;
import io.weir.kubernetes.translate.Translator;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Translates the objects whenever they change, applies the result and has the status written. Changes that arrive meanwhile share the next
 * revision. Confined to one thread.
 */
final class Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final Duration RETRY_REJECTED = Duration.ofSeconds(30);
    private static final int MAX_NAMED = 3;

    private final ApiClient api;
    private final ControllerHost host;
    private final Translator translator;
    private final Rejections rejections = new Rejections();
    private final Backoff backoff = new Backoff();
    private final Wakeup wakeup = new Wakeup();
    private final AtomicBoolean stale = new AtomicBoolean(true);
    private final ObjectStore store = new ObjectStore(() -> translateAfter(Duration.ZERO));
    private final Set<Kind> unreadable = ConcurrentHashMap.newKeySet();
    private final PodTracker pods;
    private final StatusWriter writer;
    private String applied = "";
    private Map<ObjectKey, JsonNode> translated = Map.of();
    private long retryNanos;
    private String failure = "";

    Reconciler(ApiClient api, ControllerHost host, Settings settings) {
        this.api = api;
        this.host = host;
        translator = new Translator(settings);
        pods = new PodTracker(host);
        writer = new StatusWriter(api, store, this::translateAfter, StatusWriter.REPEAT_EVENTS, host.clock());
    }

    ObjectStore store() {
        return store;
    }

    PodTracker pods() {
        return pods;
    }

    StatusWriter writer() {
        return writer;
    }

    /** Any thread. */
    void setUnreadable(Kind kind, boolean value) {
        if (value ? unreadable.add(kind) : unreadable.remove(kind)) {
            translateAfter(Duration.ZERO);
        }
    }

    /** Any thread. */
    private void translateAfter(Duration delay) {
        stale.set(true);
        wakeup.after(delay);
    }

    /** Call when all kinds have been listed: a translation of some of them would remove routes. */
    void run() throws InterruptedException {
        host.onRevision(() -> wakeup.after(Duration.ZERO));
        while (!Thread.interrupted()) {
            try {
                // An operator's change or rollback of the part is undone.
                if (stale.getAndSet(false) || isRetryDue() || !host.part().equals(applied)) {
                    reconcile();
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("the controller has failed", e);
                failed(e.toString());
            }
            if (!rejections.isEmpty()) {
                wakeup.after(Duration.ofNanos(retryNanos - System.nanoTime()));
            }
            wakeup.await();
        }
    }

    private void reconcile() throws IOException, InterruptedException {
        if (isRetryDue() || rejections.isEmpty()) {
            rejections.retryAll();
            retryNanos = System.nanoTime() + RETRY_REJECTED.toNanos();
        }
        while (attempt()) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
        }
    }

    private boolean isRetryDue() {
        return !rejections.isEmpty() && System.nanoTime() - retryNanos >= 0;
    }

    /** Returns whether it has learned something that changes the translation. */
    private boolean attempt() throws IOException, InterruptedException {
        Set<Kind> unknown = Set.copyOf(unreadable);
        String live = host.part();
        // A part that was made with such objects stays, or a lost right would take all its routes away. Its pods are
        // still followed.
        boolean held =
                live.contains("\"upstreams\"") && !unknown.stream().allMatch(kind -> Translator.lacks(live, kind));
        Map<ObjectKey, JsonNode> objects = store.snapshot();
        rejections.expire(objects);
        Translation translation = translator.translate(
                objects,
                rejections.reasons(),
                held ? Set.of() : unknown,
                host.clock().instant());
        Set<ObjectKey> missing = store.need(translation.needed(), objects);
        for (ObjectKey key : missing) {
            fetch(key);
        }
        if (!missing.isEmpty()) {
            return true;
        }
        pods.follow(translation.servicePorts());
        if (held) {
            return false;
        }
        Result result = host.apply(translation.part(), translation.secrets(), message(objects));
        if (result instanceof Result.Invalid invalid) {
            return rejections.blame(invalid.mistakes(), translation, objects)
                    || failed(invalid.mistakes().get(0).toString());
        }
        if (result instanceof Result.Rejected rejected) {
            return rejections.blame(rejected.reason(), host.part(), translation, objects)
                    || failed(rejected.node() + ": " + rejected.reason());
        }
        if (result instanceof Result.Failed failed) {
            return failed(failed.reason());
        }
        applied = translation.part();
        translated = objects;
        failure = "";
        backoff.reset();
        pods.retain(translation.servicePorts());
        if (rejections.accepted()) {
            return true;
        }
        writer.submit(translation, objects);
        return false;
    }

    /** By a list, so that the role needs no other verb. */
    private void fetch(ObjectKey key) throws IOException, InterruptedException {
        JsonNode list = api.get(
                api.path(key.kind(), key.namespace()) + "?fieldSelector="
                        + ApiClient.encode("metadata.name=" + key.name()),
                Reflector.OBJECTS);
        store.fetched(key, Optional.ofNullable((ObjectNode) list.path("items").get(0)));
    }

    /** Names the objects that have changed since the last revision. */
    @SuppressWarnings("ReferenceEquality") // an unchanged object is the same instance
    private String message(Map<ObjectKey, JsonNode> objects) {
        if (translated.isEmpty()) {
            return "all objects";
        }
        Set<ObjectKey> changed = new TreeSet<>();
        objects.forEach((key, object) -> {
            JsonNode before = translated.get(key);
            if (before != object && !Rejections.version(before).equals(Rejections.version(object))) {
                changed.add(key);
            }
        });
        translated.keySet().stream().filter(key -> !objects.containsKey(key)).forEach(changed::add);
        return changed.stream().limit(MAX_NAMED).map(ObjectKey::toString).collect(Collectors.joining(", "))
                + (changed.size() > MAX_NAMED ? " and " + (changed.size() - MAX_NAMED) + " more" : "");
    }

    /** Plans the next attempt, and returns false. */
    private boolean failed(String reason) {
        translateAfter(backoff.next());
        // Short failures are normal while a node joins or leaves.
        if (backoff.isAtMaximum() && !reason.equals(failure)) {
            failure = reason;
            LOG.warn("the Kubernetes objects cannot be applied, and the last state stays in use: {}", reason);
        }
        return false;
    }
}
