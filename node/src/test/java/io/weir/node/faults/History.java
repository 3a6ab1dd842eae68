package io.weir.node.faults;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The events of one run. Any thread may add to it. */
final class History {
    /** Whether the promised times are judged too, which needs an idle machine. Safety is always judged. */
    final boolean timed;

    final boolean regions;

    final Instant start = Instant.now();

    private final long begun = System.nanoTime();

    /** Each event is listed under its class and under {@code Event.class}, and a request also under its route. */
    private final Map<Object, Queue<Event>> events = new ConcurrentHashMap<>();

    History(boolean timed) {
        this(timed, false);
    }

    History(boolean timed, boolean regions) {
        this.regions = regions;
        this.timed = timed;
    }

    /** The events so far, to be judged with times. */
    History timedCopy() {
        History copy = new History(true, regions);
        listed(Event.class).forEach(copy::add);
        return copy;
    }

    /** Rounded down: for the beginning of an event. */
    long now() {
        return (System.nanoTime() - begun) / 1_000_000;
    }

    /** Rounded up: for the end of an event. */
    long end() {
        return now() + 1;
    }

    <E extends Event> E add(E event) {
        listed(Event.class).add(event);
        listed(event.getClass()).add(event);
        if (event instanceof Event.Request request) {
            listed(request.route()).add(event);
        }
        return event;
    }

    /** Ordered by their beginning. */
    <E extends Event> List<E> all(Class<E> kind) {
        return ordered(kind, kind);
    }

    List<Event.Request> requests(Event.Route route) {
        return ordered(route, Event.Request.class);
    }

    private <E extends Event> List<E> ordered(Object key, Class<E> kind) {
        return listed(key).stream()
                .map(kind::cast)
                .sorted(Comparator.comparingLong(Event::at))
                .toList();
    }

    private Queue<Event> listed(Object key) {
        return events.computeIfAbsent(key, _ -> new ConcurrentLinkedQueue<>());
    }

    static String line(Event event) {
        return String.format(Locale.ROOT, "%8.3f s  %s", event.at() / 1000.0, event);
    }
}
