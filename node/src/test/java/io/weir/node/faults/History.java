package io.weir.node.faults;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The events of one run. Any thread may add to it. */
final class History {
    /** Whether the promised times are judged too, which needs an idle machine. Safety is always judged. */
    final boolean timed;

    final boolean regions;

    final Instant start = Instant.now();

    private final long begun = System.nanoTime();
    private final Queue<Event> events = new ConcurrentLinkedQueue<>();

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
        copy.events.addAll(events);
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
        events.add(event);
        return event;
    }

    /** Ordered by their beginning. */
    <E extends Event> List<E> all(Class<E> kind) {
        return events.stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .sorted(Comparator.comparingLong(Event::at))
                .toList();
    }

    List<Event.Request> requests(Event.Route route) {
        return events.stream()
                .filter(event -> event instanceof Event.Request request && request.route() == route)
                .map(Event.Request.class::cast)
                .sorted(Comparator.comparingLong(Event::at))
                .toList();
    }

    static String line(Event event) {
        return String.format(Locale.ROOT, "%8.3f s  %s", event.at() / 1000.0, event);
    }
}
