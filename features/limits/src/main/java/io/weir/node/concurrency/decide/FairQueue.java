package io.weir.node.concurrency.decide;

import io.weir.config.model.Importance;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Waiting requests. The most important go first, and among equals the clients take turns. Not thread-safe. */
final class FairQueue {
    /** Without empty values. Clients are in the order of their turns. */
    private final Map<Importance, Map<Long, Deque<SlotRequest>>> classes = new EnumMap<>(Importance.class);

    private final Set<SlotRequest> byArrival = new LinkedHashSet<>();

    private final int[] counts = new int[Importance.values().length];

    /** The number of requests for each importance. */
    List<Integer> counts() {
        return Arrays.stream(counts).boxed().toList();
    }

    /** The index in {@link #counts} of the most important requests; the queue must not be empty. */
    int firstRank() {
        int rank = 0;
        while (counts[rank] == 0) {
            rank++;
        }
        return rank;
    }

    /** Likewise, of the least important ones; that of the last importance if the queue is empty. */
    int lastRank() {
        int rank = counts.length - 1;
        while (counts[rank] == 0 && !isEmpty()) {
            rank--;
        }
        return rank;
    }

    @SuppressWarnings("EnumOrdinal") // they are declared in this order
    private static int rank(SlotRequest request) {
        return request.importance.ordinal();
    }

    int size() {
        return byArrival.size();
    }

    boolean isEmpty() {
        return byArrival.isEmpty();
    }

    void add(SlotRequest request) {
        byArrival.add(request);
        counts[rank(request)]++;
        classes.computeIfAbsent(request.importance, _ -> new LinkedHashMap<>())
                .computeIfAbsent(request.client, _ -> new ArrayDeque<>(2))
                .add(request);
    }

    /** The queue must not be empty, as for the following methods. */
    SlotRequest oldest() {
        return first(byArrival);
    }

    SlotRequest removeNext() {
        Map<Long, Deque<SlotRequest>> clients = first(classes.values());
        SlotRequest next = first(clients.values()).element();
        remove(next);
        Deque<SlotRequest> rest = clients.remove(next.client);
        if (rest != null) {
            clients.put(next.client, rest);
        }
        return next;
    }

    /** Removes the newest request of the client that has most, among the least important. */
    SlotRequest removeLast() {
        Map<Long, Deque<SlotRequest>> clients = Map.of();
        for (Map<Long, Deque<SlotRequest>> less : classes.values()) {
            clients = less;
        }
        SlotRequest last = Collections.max(
                        clients.values(),
                        Comparator.<Deque<SlotRequest>>comparingInt(Deque::size)
                                .thenComparingLong(requests -> requests.getLast().sinceNanos))
                .getLast();
        remove(last);
        return last;
    }

    void remove(SlotRequest request) {
        if (!byArrival.remove(request)) {
            return;
        }
        counts[rank(request)]--;
        classes.computeIfPresent(request.importance, (_, clients) -> {
            clients.computeIfPresent(request.client, (_, requests) -> {
                if (requests.getLast().equals(request)) {
                    requests.removeLast();
                } else {
                    requests.remove(request);
                }
                return requests.isEmpty() ? null : requests;
            });
            return clients.isEmpty() ? null : clients;
        });
    }

    private static <T> T first(Collection<T> items) {
        return items.iterator().next();
    }
}
