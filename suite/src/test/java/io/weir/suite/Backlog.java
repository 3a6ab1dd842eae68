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

    /** The slow ones come first, so that no JVM is left alone with one at the end. Then come those that start the most. */
    private static final Comparator<Entry> ORDER = Comparator.comparing(Entry::isSlow)
            .thenComparing(Entry::kind)
            .reversed()
            .thenComparing(Entry::name);

    private final List<Entry> waiting;
    private final List<Entry> running = new ArrayList<>();

    Backlog(List<Entry> classes) {
        waiting = new ArrayList<>(classes.stream().sorted(ORDER).toList());
    }

    /** Empty if nothing is left that may begin now. The workers that are still running take the rest. */
    synchronized Optional<Entry> take() {
        List<Entry> allowed = waiting.stream().filter(this::mayBegin).toList();
        // Clusters in a JVM have many threads, and would starve the processes. So the lightest classes run beside
        // those.
        Optional<Entry> next = waiting.stream().anyMatch(Entry::hasProcesses)
                ? allowed.stream().filter(Entry::hasProcesses).findFirst().or(() -> allowed.stream()
                        .reduce((heavier, lighter) -> lighter))
                : allowed.stream().findFirst();
        next.ifPresent(waiting::remove);
        next.ifPresent(running::add);
        return next;
    }

    synchronized void finish(Entry entry) {
        running.remove(entry);
    }

    private boolean mayBegin(Entry entry) {
        if (entry.needsIdleMachine()) {
            return running.isEmpty() && waiting.stream().allMatch(Entry::needsIdleMachine);
        }
        return !entry.hasProcesses()
                || running.stream().filter(Entry::hasProcesses).count() < MAX_WITH_PROCESSES;
    }
}
