package io.weir.kubernetes.translate;

import io.weir.kubernetes.translate.Fragment.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Joins pieces to the text of the part. It counts the users of what the pieces share, so that only the pieces that have
 * come or gone are looked into.
 */
final class Part {
    private static final List<String> SECTIONS =
            List.of(Item.LISTENERS, Item.CERTIFICATES, Item.UPSTREAMS, Item.POLICIES, Item.ROUTES);

    /**
     * A finished {@link Fragment}, in less memory.
     *
     * @param shared all items but routes
     * @param secrets in ISO 8859-1
     */
    record Piece(List<Entry> routes, List<Entry> shared, Map<String, String> secrets, Set<ServicePort> servicePorts) {
        int routeCharacters() {
            int sum = 0;
            for (Entry route : routes) {
                sum += route.json().length();
            }
            return sum;
        }
    }

    /** By section. They are sorted, so that their first user does not matter. */
    private final Map<String, Map<Entry, Integer>> shared = new HashMap<>();

    private final Map<String, Integer> secretUsers = new HashMap<>();
    private final Map<String, byte[]> secretContents = new HashMap<>();
    private final Map<ServicePort, Integer> portUsers = new HashMap<>();
    private List<Piece> pieces = List.of();
    private String text = "";
    private Map<String, byte[]> secrets = Map.of();
    private Set<ServicePort> servicePorts = Set.of();
    private boolean portsChanged;

    /** @param next in the order of their routes, which decides ties. Unchanged ones are the same instances as last time */
    void update(List<Piece> next) {
        List<Piece> before = pieces;
        pieces = List.copyOf(next);
        if (!text.isEmpty() && pieces.equals(before)) {
            return;
        }
        IdentityHashMap<Piece, Integer> difference = new IdentityHashMap<>();
        int common = Math.min(before.size(), pieces.size());
        int start = 0;
        while (start < common && before.get(start).equals(pieces.get(start))) {
            start++;
        }
        before.subList(start, before.size()).forEach(piece -> count(difference, piece, -1));
        pieces.subList(start, pieces.size()).forEach(piece -> count(difference, piece, 1));
        difference.forEach(this::addUsers);
        if (!secrets.keySet().equals(secretUsers.keySet())) {
            secretContents.keySet().retainAll(secretUsers.keySet());
            secrets = Map.copyOf(secretContents);
        }
        if (portsChanged) {
            portsChanged = false;
            servicePorts = Collections.unmodifiableSet(new HashSet<>(portUsers.keySet()));
        }
        text = write();
    }

    private void addUsers(Piece piece, int users) {
        for (Entry entry : piece.shared) {
            count(
                    shared.computeIfAbsent(
                            entry.item().section(), _ -> new TreeMap<>(Comparator.comparing(Entry::json))),
                    entry,
                    users);
        }
        piece.secrets.forEach((id, content) -> {
            count(secretUsers, id, users);
            secretContents.computeIfAbsent(id, _ -> content.getBytes(StandardCharsets.ISO_8859_1));
        });
        for (ServicePort port : piece.servicePorts) {
            int size = portUsers.size();
            count(portUsers, port, users);
            portsChanged |= portUsers.size() != size;
        }
    }

    private static <T> void count(Map<T, Integer> counts, T key, int change) {
        counts.merge(key, change, (one, other) -> one + other == 0 ? null : one + other);
    }

    /** The lines are joined once, because the text may have megabytes. */
    private String write() {
        List<String> lines = new ArrayList<>(List.of("{\"weir\":1"));
        for (String section : SECTIONS) {
            int first = lines.size();
            if (section.equals(Item.ROUTES)) {
                pieces.forEach(piece -> piece.routes.forEach(route -> lines.add(route.json())));
            } else {
                addShared(section, lines);
            }
            if (lines.size() > first) {
                lines.set(first, '"' + section + "\":[\n" + lines.get(first));
                append(lines, "\n]");
            }
        }
        append(lines, "}\n");
        return String.join(",\n", lines);
    }

    private static void append(List<String> lines, String end) {
        lines.set(lines.size() - 1, lines.getLast() + end);
    }

    /** Of two items with one name, that of the first piece stays. Each line begins with its name. */
    private void addShared(String section, List<String> lines) {
        Item last = null;
        for (Entry entry : shared.getOrDefault(section, Map.of()).keySet()) {
            if (entry.item().equals(last)) {
                lines.set(
                        lines.size() - 1,
                        find(pieces, entry.item()).orElseThrow().json());
            } else {
                lines.add(entry.json());
            }
            last = entry.item();
        }
    }

    private static Optional<Entry> find(List<Piece> pieces, Item item) {
        boolean isRoute = item.section().equals(Item.ROUTES);
        return pieces.stream()
                .flatMap(piece -> (isRoute ? piece.routes : piece.shared).stream())
                .filter(entry -> entry.item().equals(item))
                .findFirst();
    }

    String text() {
        return text;
    }

    Translation translation(Set<ObjectKey> needed, Map<ObjectKey, String> statuses, List<Event> events) {
        List<Piece> now = pieces;
        return new Translation(
                text,
                secrets,
                servicePorts,
                needed,
                statuses,
                events,
                item -> find(now, item).map(Entry::origin));
    }
}
