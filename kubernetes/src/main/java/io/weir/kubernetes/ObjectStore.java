package io.weir.kubernetes;

import io.weir.kubernetes.translate.Capacity;
import io.weir.kubernetes.translate.Kind;
import io.weir.kubernetes.translate.LiveRoutes;
import io.weir.kubernetes.translate.ObjectKey;
import io.weir.kubernetes.translate.Resource;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** The objects that are translated, within their share of the heap. Thread-safe. */
final class ObjectStore {
    /** Most new statuses are the controller's own, so they are looked at together, and after the changes that matter. */
    private static final Duration AFTER_STATUS = Duration.ofSeconds(1);

    /** Changes of objects that nothing refers to are passed on in batches, so that they do not pile up. */
    private static final int MAX_UNUSED_CHANGES = 1000;

    /** Other changes wait while objects that were left out are fetched. */
    private static final int MAX_FETCHED = 100;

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

    private final Map<ObjectKey, Resource> objects = new HashMap<>();
    private final Map<Kind, Long> bytes = new EnumMap<>(Kind.class);

    /** Secrets and ConfigMaps that exist, but whose content is not kept because nothing refers to it. */
    private final Set<ObjectKey> omitted = new HashSet<>();

    /** The objects with additional routes that there is no room for, with their sizes. */
    private final Map<ObjectKey, Integer> leftOut = new LinkedHashMap<>();

    private final Supplier<LiveRoutes> live;
    private final Capacity capacity;
    private final Consumer<Duration> translateAfter;
    private Map<ObjectKey, Optional<Resource>> changes = new HashMap<>();
    private Set<ObjectKey> needed = Set.of();

    /**
     * @param content empty if it is not kept
     * @param neededBytes above 0 if that is for lack of room
     */
    record Trimmed(ObjectKey key, Optional<Resource> content, int neededBytes) {
        Trimmed(ObjectKey key, Optional<Resource> content) {
            this(key, content, 0);
        }

        int bytes() {
            return content.map(Resource::bytes).orElse(0);
        }
    }

    /** @param translateAfter called if the translation may be different now; must not block */
    ObjectStore(Capacity capacity, Supplier<LiveRoutes> live, Consumer<Duration> translateAfter) {
        this.live = live;
        this.capacity = capacity;
        this.translateAfter = translateAfter;
    }

    /** Since the last call; empty for an object that has gone. */
    synchronized Map<ObjectKey, Optional<Resource>> takeChanges() {
        Map<ObjectKey, Optional<Resource>> taken = changes;
        changes = new HashMap<>();
        return taken;
    }

    synchronized Optional<Resource> get(ObjectKey key) {
        return Optional.ofNullable(objects.get(key));
    }

    synchronized Trimmed trim(Kind kind, ObjectNode object) {
        ObjectNode metadata = object.withObjectProperty("metadata").retain(METADATA);
        if (metadata.get("annotations") instanceof ObjectNode annotations) {
            annotations.remove("kubectl.kubernetes.io/last-applied-configuration");
        }
        // Items of lists lack these two.
        object.remove(List.of("kind", "apiVersion"));
        ObjectKey key = ObjectKey.of(kind, object);
        // Certificates are kept, so that a controller that starts does not have to fetch each one.
        if (isContent(kind)
                && !needed.contains(key)
                && !object.path("type").asString("").equals("kubernetes.io/tls")) {
            return new Trimmed(key, Optional.empty());
        }
        Resource read = Resource.of(kind, object);
        // A new list must not be a second copy of all objects.
        Resource kept = get(key).filter(read::equals).orElse(read);
        return new Trimmed(kept.key(), Optional.of(kept));
    }

    private static boolean isContent(Kind kind) {
        return kind == Kind.SECRET || kind == Kind.CONFIG_MAP;
    }

    /**
     * Leaves an object out if it only adds routes, and there is no room for them.
     *
     * @param ofKind what the objects of its kind take without it
     */
    synchronized Trimmed admit(Trimmed object, long ofKind) {
        Kind kind = object.key.kind();
        long needed = ofKind + object.bytes();
        return !capacity.admitsRoutes(total() - bytes(kind) + needed)
                        && object.content
                                .filter(one -> live.get().isAdditional(one))
                                .isPresent()
                ? new Trimmed(object.key, Optional.empty(), object.bytes())
                : object;
    }

    /** Evicts additional objects, the largest first, until the others have their share. */
    private void makeRoom(long growth) {
        if (growth <= 0 || capacity.admitsRoutes(total() + growth)) {
            return;
        }
        LiveRoutes served = live.get();
        for (Resource object : objects.values().stream()
                .filter(served::isAdditional)
                .sorted(Comparator.comparingInt(one -> -one.bytes()))
                .toList()) {
            if (!capacity.admitsRoutes(total() + growth)) {
                store(new Trimmed(object.key(), Optional.empty(), object.bytes()));
            }
        }
        capacity.checkObjects(total() + growth);
    }

    /** @throws Capacity.ExceededException before a list fills the heap. It may have additional objects, which are evicted later */
    void checkList(long listedBytes) {
        capacity.checkObjects(listedBytes / 2);
    }

    synchronized Optional<ObjectKey> firstLeftOut() {
        return leftOut.keySet().stream().findFirst();
    }

    /** Those that were left out, and that fit now. They must be {@link #fetched}. */
    synchronized List<ObjectKey> withRoom() {
        List<ObjectKey> fitting = new ArrayList<>();
        long used = total();
        for (Map.Entry<ObjectKey, Integer> object : leftOut.entrySet()) {
            if (fitting.size() < MAX_FETCHED && capacity.admitsRoutes(used + object.getValue())) {
                fitting.add(object.getKey());
                used += object.getValue();
            }
        }
        return fitting;
    }

    private long total() {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }

    private long bytes(Kind kind) {
        return bytes.getOrDefault(kind, 0L);
    }

    /** @throws Capacity.ExceededException if there is no room even without additional routes */
    synchronized void replaceAll(Kind kind, List<Trimmed> all) {
        Set<ObjectKey> present = all.stream().map(Trimmed::key).collect(Collectors.toSet());
        Stream.of(objects.keySet(), omitted, leftOut.keySet())
                .flatMap(Set::stream)
                .filter(key -> key.kind() == kind && !present.contains(key))
                .toList()
                .forEach(this::remove);
        all.forEach(this::put);
    }

    /** @throws Capacity.ExceededException if there is no room even without additional routes */
    synchronized void put(Trimmed object) {
        int before = get(object.key).map(Resource::bytes).orElse(0);
        Trimmed admitted = admit(object, bytes(object.key.kind()) - before);
        makeRoom(admitted.bytes() - before);
        store(admitted);
    }

    private void store(Trimmed object) {
        if (object.neededBytes > 0) {
            if (leftOut.put(object.key, object.neededBytes) == null) {
                translateAfter.accept(AFTER_STATUS);
            }
            set(object.key, Optional.empty());
            return;
        }
        leftOut.remove(object.key);
        boolean wasOmitted = omitted.remove(object.key);
        if (object.content.isEmpty()) {
            omitted.add(object.key);
            if (!wasOmitted && matters(object.key)) {
                translateAfter.accept(Duration.ZERO);
            }
        }
        set(object.key, object.content);
    }

    synchronized void remove(ObjectKey key) {
        omitted.remove(key);
        if (leftOut.remove(key) != null) {
            translateAfter.accept(AFTER_STATUS);
        }
        set(key, Optional.empty());
    }

    private void set(ObjectKey key, Optional<Resource> object) {
        Optional<Resource> before = get(key);
        if (object.equals(before)) {
            return;
        }
        objects.compute(key, (_, _) -> object.orElse(null));
        bytes.merge(
                key.kind(),
                (long) object.map(Resource::bytes).orElse(0)
                        - before.map(Resource::bytes).orElse(0),
                Long::sum);
        changes.put(key, object);
        // The status of a Service has the address of the Gateways.
        boolean onlyStatus = !key.kind().isFoundByName()
                && object.map(Resource::withoutStatus).equals(before.map(Resource::withoutStatus));
        if (matters(key)) {
            translateAfter.accept(onlyStatus ? AFTER_STATUS : Duration.ZERO);
        } else if (changes.size() % MAX_UNUSED_CHANGES == 0) {
            translateAfter.accept(AFTER_STATUS);
        }
    }

    private boolean matters(ObjectKey key) {
        return !key.kind().isFoundByName() || needed.contains(key);
    }

    /**
     * Sets the Services, Secrets and ConfigMaps that a translation has looked up.
     *
     * @return those whose content must be {@link #fetched}, or has changed since the changes were taken
     */
    synchronized Set<ObjectKey> need(Set<ObjectKey> keys) {
        Set<ObjectKey> before = needed;
        needed = keys;
        return keys.stream()
                .filter(key -> omitted.contains(key) || changes.containsKey(key) && !before.contains(key))
                .collect(Collectors.toSet());
    }

    /**
     * The watch has the last word, if it was faster.
     *
     * @throws Capacity.ExceededException and changes nothing
     */
    synchronized void fetched(ObjectKey key, Optional<ObjectNode> object) {
        if (omitted.contains(key) || leftOut.containsKey(key)) {
            object.ifPresentOrElse(found -> put(trim(key.kind(), found)), () -> remove(key));
        }
    }
}
