package io.weir.kubernetes;

import io.weir.config.controller.ControllerHost;
import io.weir.config.controller.ControllerHost.Result;
import io.weir.kubernetes.translate.Capacity;
import io.weir.kubernetes.translate.Event;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.LiveRoutes;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Resource;
import io.weir.kubernetes.translate.ServicePort;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Translates the objects whenever they change, applies the result and has the status written. Changes that arrive meanwhile share the next
 * revision. Confined to one thread.
 */
final class Reconciler {
    private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);
    private static final Duration RETRY_REJECTED = Duration.ofSeconds(30);
    private static final int MAX_NAMED = 3;

    /** A part that does not fit may stall the traffic while the nodes find that out, so it is not tried often. */
    private static final Duration RETRY_TOO_LARGE = Duration.ofMinutes(5);

    private static final Duration RETRY_SMALLER = Duration.ofSeconds(10);
    private static final String APPLYING = "applying";

    private static final String ROOM = "room";

    private final Capacity capacity;
    private final ApiClient api;
    private final ControllerHost host;
    private final Translator translator;
    private final Rejections rejections = new Rejections();
    private final Backoff backoff = new Backoff();
    private final Wakeup wakeup = new Wakeup();
    private final AtomicBoolean stale = new AtomicBoolean(true);
    private final ObjectStore store;
    private final Problems problems;
    private final Set<Kind> unreadable = ConcurrentHashMap.newKeySet();

    /** Kinds whose objects have not all fitted into the store. */
    private final Set<Kind> incomplete = ConcurrentHashMap.newKeySet();

    /** The objects that the next revision is about. */
    private final Set<ObjectKey> changed = new TreeSet<>();

    private final PodTracker pods;
    private final StatusWriter writer;
    private String applied = "";
    private Optional<TooLarge> tooLarge = Optional.empty();
    private long retryNanos;
    private String failure = "";
    private volatile Served served = new Served("", new LiveRoutes(""));

    private record Served(String part, LiveRoutes routes) {}

    /**
     * A part that the nodes had no room for.
     *
     * @param hadNoNewRoutes leaving routes out does not help
     */
    private record TooLarge(int length, long atNanos, boolean hadNoNewRoutes) {
        /** Not positive if a part of this length may be tried. */
        Duration left(int otherLength, long nowNanos) {
            return (otherLength < length ? RETRY_SMALLER : RETRY_TOO_LARGE).minusNanos(nowNanos - atNanos);
        }
    }

    Reconciler(ApiClient api, ControllerHost host, Settings settings, Capacity capacity, Problems problems) {
        this.problems = problems;
        this.capacity = capacity;
        store = new ObjectStore(capacity, this::liveRoutes, this::translateAfter);
        this.api = api;
        this.host = host;
        translator = new Translator(settings, capacity, this::liveRoutes);
        pods = new PodTracker(host);
        writer = new StatusWriter(api, store, this::translateAfter, StatusWriter.REPEAT_EVENTS, host.clock());
    }

    /** Any thread. */
    private LiveRoutes liveRoutes() {
        String part = host.part();
        Served last = served;
        if (!last.part.equals(part)) {
            last = new Served(part, new LiveRoutes(part));
            served = last;
        }
        return last.routes;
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

    /** Any thread. Nothing is applied meanwhile, because a missing object may be one that restricts access. */
    void setIncomplete(Kind kind, boolean value) {
        if (value ? incomplete.add(kind) : incomplete.remove(kind)) {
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
        translator.keepNames(host.part());
        // Traffic needs these, even if nothing can be translated.
        pods.follow(ServicePort.allIn(host.part()));
        while (!Thread.interrupted()) {
            try {
                // An operator's change or rollback of the part is undone.
                if (stale.getAndSet(false) || isRetryDue() || !host.part().equals(applied)) {
                    reconcile();
                }
            } catch (Capacity.ExceededException e) {
                forgetChanged();
                report(Problems.refused(String.valueOf(e.getMessage())));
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
        boolean held = !incomplete.isEmpty()
                || !unknown.stream().allMatch(kind -> Translator.lacks(live, kind)) && live.contains("\"upstreams\"");
        for (ObjectKey key : store.withRoom()) {
            fetch(key);
        }
        Map<ObjectKey, Optional<Resource>> changes = store.takeChanges();
        noteChanged(changes);
        rejections.expire(key -> changes.getOrDefault(key, translator.object(key)));
        Translation translation = translator.translate(
                changes,
                rejections.reasons(),
                held ? Set.of() : unknown,
                true,
                host.clock().instant());
        Set<ObjectKey> missing = store.need(translation.needed());
        for (ObjectKey key : missing) {
            fetch(key);
        }
        if (!missing.isEmpty()) {
            return true;
        }
        pods.follow(translation.servicePorts());
        if (held) {
            forgetChanged();
            return false;
        }
        int length = translation.part().length();
        Duration pause =
                tooLarge.map(last -> last.left(length, System.nanoTime())).orElse(Duration.ZERO);
        boolean hasRoom = pause.compareTo(Duration.ZERO) <= 0;
        if (!hasRoom) {
            translateAfter(pause);
            translation = translator.translate(
                    Map.of(), rejections.reasons(), unknown, false, host.clock().instant());
            if (tooLarge.orElseThrow().hadNoNewRoutes && translation.part().length() > live.length()) {
                return false;
            }
            pods.follow(translation.servicePorts());
        }
        Result result = host.apply(translation.part(), translation.secrets(), message());
        return switch (result) {
            case Result.Invalid invalid ->
                rejections.blame(invalid.mistakes(), translation, translator::object)
                        || failed(invalid.mistakes().getFirst().toString());
            case Result.Rejected rejected ->
                rejections.blame(rejected.reason(), host.part(), translation, translator::object)
                        || failed(rejected.node() + ": " + rejected.reason());
            case Result.TooLarge refused -> {
                tooLarge = Optional.of(new TooLarge(length, System.nanoTime(), !hasRoom));
                if (!hasRoom) {
                    forgetChanged();
                    report(Problems.refused(refused.reason()));
                }
                yield hasRoom;
            }
            case Result.Failed failed -> failed(failed.reason());
            case Result.Applied _ -> {
                applied = translation.part();
                changed.clear();
                tooLarge = tooLarge.filter(_ -> !hasRoom);
                problems.succeeded(APPLYING);
                boolean isFull = reportRoom(translation);
                failure = "";
                backoff.reset();
                pods.retain(translation.servicePorts());
                if (rejections.accepted()) {
                    yield true;
                }
                writer.submit(translation, translator::object);
                // What this revision has deleted makes room.
                yield isFull && !applied.equals(live) || !store.withRoom().isEmpty();
            }
        };
    }

    /** Returns whether routes are left out. */
    private boolean reportRoom(Translation translation) {
        Optional<ObjectKey> first = translation.events().stream()
                .filter(event -> event.reason().equals(Translator.NO_ROOM))
                .map(Event::object)
                .findFirst()
                .or(store::firstLeftOut);
        first.ifPresentOrElse(
                key -> problems.failed(
                        ROOM, "additional routes, such as those of " + key + ", are left out: " + capacity.noRoom()),
                () -> problems.succeeded(ROOM));
        return first.isPresent();
    }

    /** By a list, so that the role needs no other verb. */
    private void fetch(ObjectKey key) throws IOException, InterruptedException {
        JsonNode list = api.get(
                api.path(key.kind(), key.namespace()) + "?fieldSelector="
                        + ApiClient.encode("metadata.name=" + key.name()),
                Reflector.OBJECTS);
        store.fetched(key, Optional.ofNullable((ObjectNode) list.path("items").get(0)));
    }

    private void noteChanged(Map<ObjectKey, Optional<Resource>> changes) {
        if (!applied.isEmpty()) {
            changes.forEach((key, object) -> {
                if (!object.map(Resource::withoutStatus)
                        .equals(translator.object(key).map(Resource::withoutStatus))) {
                    changed.add(key);
                }
            });
        }
    }

    /** They would pile up for as long as nothing is applied. */
    private void forgetChanged() {
        changed.clear();
        applied = "";
    }

    /** Names the objects that have changed since the last revision. */
    private String message() {
        if (applied.isEmpty()) {
            return "all objects";
        }
        return changed.stream().limit(MAX_NAMED).map(ObjectKey::toString).collect(Collectors.joining(", "))
                + (changed.size() > MAX_NAMED ? " and " + (changed.size() - MAX_NAMED) + " more" : "");
    }

    /** Plans the next attempt, and returns false. */
    private boolean failed(String reason) {
        translateAfter(backoff.next());
        // Short failures are normal while a node joins or leaves.
        if (backoff.isAtMaximum()) {
            report("the Kubernetes objects cannot be applied, and the last state stays in use: " + reason);
        }
        return false;
    }

    private void report(String problem) {
        problems.failed(APPLYING, problem);
        if (!problem.equals(failure)) {
            failure = problem;
            LOG.warn("{}", problem);
        }
    }
}
