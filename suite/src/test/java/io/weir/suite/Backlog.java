package io.weir.suite;

import io.weir.suite.TestClasses.Entry;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides which test class runs next. Thread-safe. */
final class Backlog {
    /** Their JVMs are cold and have the system's clock, so more of them would starve each other. */
    private static final int MAX_WITH_PROCESSES = 2;

    /**
     * Most others wait for the classes with processes. Then come the slow ones, so that no JVM is left alone with one at the end, and then those
     * that start the most.
     */
    private static final Comparator<Entry> ORDER = Comparator.comparing(Entry::hasProcesses)
            .thenComparing(Entry::isSlow)
            .thenComparing(Entry::kind)
            .reversed()
            .thenComparing(Entry::name);

    private final List<Entry> waiting;
    private final List<Entry> running = new ArrayList<>();

    Backlog(List<Entry> classes) {
        waiting = new ArrayList<>(classes.stream().sorted(ORDER).toList());
    }

    /** Waits until a class may begin. Empty if none is left. */
    synchronized Optional<Entry> take() throws InterruptedException {
        Optional<Entry> next = poll();
        while (next.isEmpty() && !waiting.isEmpty()) {
            wait();
            next = poll();
        }
        return next;
    }

    /** Empty if no class may begin now. */
    synchronized Optional<Entry> poll() {
        Optional<Entry> next = waiting.stream().filter(this::mayBegin).findFirst();
        next.ifPresent(entry -> {
            waiting.remove(entry);
            running.add(entry);
            notifyAll();
        });
        return next;
    }

    synchronized void finish(Entry entry) {
        running.remove(entry);
        notifyAll();
    }

    private boolean mayBegin(Entry entry) {
        if (entry.needsIdleMachine()) {
            return running.isEmpty() && waiting.stream().allMatch(Entry::needsIdleMachine);
        }
        if (entry.hasProcesses()) {
            return running.stream().filter(Entry::hasProcesses).count() < MAX_WITH_PROCESSES;
        }
        // Processes keep dozens of threads busy, so gateways and clusters in a JVM would starve beside them.
        return entry.kind() == Entry.Kind.UNIT
                || waiting.stream().noneMatch(other -> other.hasProcesses() && !other.needsIdleMachine());
    }
}
