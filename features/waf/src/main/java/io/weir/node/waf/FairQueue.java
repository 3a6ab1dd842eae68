package io.weir.node.waf;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A queue in which routes take turns, and so do the clients of each route. Not thread-safe. */
final class FairQueue<T extends FairQueue.Item> {
    /** In the order of their next turn. None is empty. */
    private final Map<String, Lane<T>> routes = new LinkedHashMap<>();

    private int count;
    private long bytes;

    interface Item {
        String route();

        String client();

        long size();
    }

    private static final class Lane<T> {
        final Map<String, Deque<T>> clients = new LinkedHashMap<>();
        int count;
        long bytes;
    }

    int count() {
        return count;
    }

    void add(T item) {
        Lane<T> lane = routes.computeIfAbsent(item.route(), _ -> new Lane<>());
        lane.clients.computeIfAbsent(item.client(), _ -> new ArrayDeque<>()).add(item);
        account(lane, item, 1);
    }

    private void account(Lane<T> lane, T item, int sign) {
        lane.count += sign;
        lane.bytes += sign * item.size();
        count += sign;
        bytes += sign * item.size();
    }

    /** The next item among those of the accepted clients; null if there is none. */
    @Nullable
    T poll(Predicate<String> accepted) {
        for (Lane<T> lane : routes.values()) {
            for (Deque<T> items : lane.clients.values()) {
                if (accepted.test(items.element().client())) {
                    T item = items.remove();
                    lane.clients.put(item.client(), Objects.requireNonNull(lane.clients.remove(item.client())));
                    routes.put(item.route(), Objects.requireNonNull(routes.remove(item.route())));
                    return removed(lane, items, item);
                }
            }
        }
        return null;
    }

    private T removed(Lane<T> lane, Deque<T> items, T item) {
        account(lane, item, -1);
        if (items.isEmpty()) {
            lane.clients.remove(item.client());
        }
        if (lane.count == 0) {
            routes.remove(item.route());
        }
        return item;
    }

    /** Until the queue is within the bounds, drops the newest item of the client that has most, on the route that has most. */
    void trim(int maxCount, long maxBytes, Consumer<T> dropped) {
        while (count > maxCount || bytes > maxBytes) {
            boolean byCount = count > maxCount;
            Lane<T> lane = lastLargest(routes.values(), one -> byCount ? one.count : one.bytes);
            Deque<T> items = lastLargest(
                    lane.clients.values(),
                    one -> byCount
                            ? one.size()
                            : one.stream().mapToLong(Item::size).sum());
            dropped.accept(removed(lane, items, items.removeLast()));
        }
    }

    private static <E> E lastLargest(Collection<E> all, ToLongFunction<E> size) {
        E largest = null;
        long max = 0;
        for (E one : all) {
            long own = size.applyAsLong(one);
            if (own >= max) {
                largest = one;
                max = own;
            }
        }
        return Objects.requireNonNull(largest);
    }

    /** Drops the oldest items of each client, as long as they are obsolete. */
    void expire(Predicate<T> obsolete, Consumer<T> dropped) {
        for (Lane<T> lane : List.copyOf(routes.values())) {
            for (Deque<T> items : List.copyOf(lane.clients.values())) {
                while (!items.isEmpty() && obsolete.test(items.element())) {
                    dropped.accept(removed(lane, items, items.remove()));
                }
            }
        }
    }
}
