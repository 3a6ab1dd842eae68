package io.weir.node.faults;

import java.util.List;

/**
 * A broken promise.
 *
 * @param from with {@code to}, a period during all of which it was broken. They are equal if it broke at one moment
 * @param evidence the few events that show it
 */
record Violation(Promise promise, String text, long from, long to, List<Event> evidence) {
    static Violation at(long at, Promise promise, String text, Event... evidence) {
        return new Violation(promise, text, at, at, List.of(evidence));
    }
}
