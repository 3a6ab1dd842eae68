package io.weir.policy.api.testkit;

import java.util.PriorityQueue;

/** Simulated time, in nanoseconds from 0. Events run in the order of their time, and then of their creation. Not thread-safe. */
public final class Scheduler {
    private static final Host ALWAYS_UP = new Host() {
        @Override
        public boolean isAlive() {
            return true;
        }

        @Override
        public long pausedUntil() {
            return Long.MIN_VALUE;
        }
    };

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long count;

    /** A simulated process. Its events wait while it is paused, and are dropped once it has ended. */
    public interface Host {
        boolean isAlive();

        long pausedUntil();
    }

    private static final class Event implements Comparable<Event> {
        final long order;
        final Host host;
        final Runnable action;
        long at;

        Event(long at, long order, Host host, Runnable action) {
            this.at = at;
            this.order = order;
            this.host = host;
            this.action = action;
        }

        @Override
        public int compareTo(Event other) {
            return at == other.at ? Long.compare(order, other.order) : Long.compare(at, other.at);
        }
    }

    public long now() {
        return now;
    }

    public void after(long nanos, Runnable action) {
        after(nanos, ALWAYS_UP, action);
    }

    public void after(long nanos, Host host, Runnable action) {
        events.add(new Event(now + nanos, ++count, host, action));
    }

    public void runUntil(long end) {
        for (Event next = events.peek(); next != null && next.at <= end; next = events.peek()) {
            events.remove();
            now = next.at;
            if (!next.host.isAlive()) {
                continue;
            }
            if (now < next.host.pausedUntil()) {
                next.at = next.host.pausedUntil();
                events.add(next);
            } else {
                next.action.run();
            }
        }
        now = end;
    }

    /** Runs all events of the next moment that has any. */
    public void runNext() {
        if (!isIdle()) {
            runUntil(events.element().at);
        }
    }

    public boolean isIdle() {
        return events.isEmpty();
    }

    /** The number of events that were scheduled. */
    public long count() {
        return count;
    }
}
