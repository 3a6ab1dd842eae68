package io.weir.kubernetes.translate;

import io.weir.kubernetes.translate.Fragment.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects the pieces of one translation. If they do not all fit, it leaves out the routes that the nodes do not serve yet. */
final class RouteAdmission {
    /** What is rejected stays in the heap, so after this many objects no additional one is translated. */
    private static final int MAX_TRIED = 16;

    final List<Part.Piece> pieces = new ArrayList<>();
    /** The objects that have routes which are left out. */
    final Set<ObjectKey> rejected = new LinkedHashSet<>();

    private final Capacity capacity;
    private final Optional<LiveRoutes> live;
    private long room;
    /** Of all routes, or with {@link #live} of those that are left out of objects which are served. */
    private long characters;

    private RouteAdmission(Capacity capacity, Optional<LiveRoutes> live, long room) {
        this.capacity = capacity;
        this.live = live;
        this.room = room;
    }

    /** {@link #add} throws if the routes do not all fit. */
    static RouteAdmission ofAll(Capacity capacity) {
        return new RouteAdmission(capacity, Optional.empty(), 0);
    }

    /** @param hasRoom false if a node has none, whatever the capacity is */
    static RouteAdmission beside(LiveRoutes live, Capacity capacity, boolean hasRoom) {
        return new RouteAdmission(
                capacity, Optional.of(live), hasRoom ? capacity.routeCharacters() - live.characters() : 0);
    }

    boolean isFull() {
        return rejected.size() >= MAX_TRIED;
    }

    /** Whether they are rejected without a translation. */
    boolean skips(List<Resource> objects) {
        boolean skips = isFull() && objects.stream().allMatch(live.orElseThrow()::isAdditional);
        if (skips) {
            objects.forEach(object -> rejected.add(object.key()));
        }
        return skips;
    }

    /** @throws Capacity.ExceededException before the translation fills the heap */
    void add(Part.Piece piece) {
        if (live.isEmpty()) {
            characters += piece.routeCharacters();
            pieces.add(piece);
        } else {
            Map<ObjectKey, List<Entry>> byObject = new LinkedHashMap<>();
            piece.routes()
                    .forEach(route -> byObject.computeIfAbsent(route.origin(), _ -> new ArrayList<>())
                            .add(route));
            Set<Entry> out = new HashSet<>();
            byObject.forEach((object, routes) ->
                    out.addAll(rejectedOf(object, routes, live.get().of(object))));
            pieces.add(
                    out.isEmpty()
                            ? piece
                            : new Part.Piece(
                                    piece.routes().stream()
                                            .filter(route -> !out.contains(route))
                                            .toList(),
                                    piece.shared(),
                                    piece.secrets(),
                                    piece.servicePorts()));
        }
        capacity.checkRoutes(characters);
    }

    /** A changed match has another name, so as many new routes stay as the object has lost: first those with policies. */
    private List<Entry> rejectedOf(ObjectKey object, List<Entry> routes, Set<String> served) {
        List<Entry> added = routes.stream()
                .filter(route -> !served.contains(route.item().name()))
                .toList();
        List<Entry> additional = added.stream()
                .sorted(Comparator.comparing(route ->
                        !route.json().contains("\"policies\":") && !route.json().contains("\"respond\":")))
                .skip(Math.max(0, served.size() - (routes.size() - added.size())))
                .toList();
        long length =
                additional.stream().mapToLong(route -> route.json().length()).sum();
        if (length == 0 || length <= room) {
            room -= length;
            return List.of();
        }
        rejected.add(object);
        characters += served.isEmpty() ? 0 : length;
        return additional;
    }
}
