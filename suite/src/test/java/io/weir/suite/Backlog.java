package io.weir.suite;

import io.weir.suite.TestClasses.Entry;
import io.weir.suite.TestClasses.Entry.Kind;
import io.weir.suite.WorkerProcess.Priority;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Decides which test class runs next. Thread-safe. */
final class Backlog {
    /** Their JVMs are cold and have the system's clock, so more of them would starve each other. */
    private static final int MAX_WITH_PROCESSES = 2;

    /** Their nodes and observers use CPU for as long as they run. More of them would each run longer, and need twice as much. */
    private static final int MAX_WITH_CLUSTERS = 3;

    /** Those that start the most come first, and among them the slow ones, so that no JVM is left alone with one at the end. */
    private static final Comparator<Entry> ORDER = Comparator.comparing(Entry::kind)
            .thenComparing(Entry::isSlow)
            .reversed()
            .thenComparing(Entry::name);

    private final List<Entry> waiting;
    private final List<Entry> running = new ArrayList<>();

    Backlog(List<Entry> classes) {
        waiting = new ArrayList<>(classes.stream().sorted(ORDER).toList());
    }

    /** Waits until a class may begin. Empty if none is left for such a worker. */
    synchronized Optional<Entry> take(Priority worker) throws InterruptedException {
        Optional<Entry> next = poll(worker);
        while (next.isEmpty() && waiting.stream().anyMatch(worker::runs)) {
            wait();
            next = poll(worker);
        }
        return next;
    }

    /** Empty if no class may begin now. */
    synchronized Optional<Entry> poll(Priority worker) {
        Optional<Entry> next = waiting.stream()
                .filter(entry -> worker.runs(entry) && mayBegin(entry, worker))
                .findFirst();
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

    private boolean mayBegin(Entry entry, Priority worker) {
        if (entry.needsIdleMachine()) {
            return running.isEmpty() && waiting.stream().allMatch(Entry::needsIdleMachine);
        }
        // Processes keep dozens of threads busy, so gateways and clusters in a JVM would starve beside them.
        return switch (entry.kind()) {
            case PROCESS -> running(Kind.PROCESS) < MAX_WITH_PROCESSES;
            case CLUSTER -> !waits(Kind.PROCESS) && running(Kind.CLUSTER) < MAX_WITH_CLUSTERS;
            case WIRE -> !waits(Kind.PROCESS);
            // At normal priority, a computation would delay the clusters.
            case UNIT ->
                !entry.isComputation() || worker == Priority.BACKGROUND || !waits(Kind.PROCESS) && !waits(Kind.CLUSTER);
        };
    }

    private long running(Kind kind) {
        return running.stream().filter(entry -> entry.kind() == kind).count();
    }

    private boolean waits(Kind kind) {
        return waiting.stream().anyMatch(entry -> entry.kind() == kind && !entry.needsIdleMachine());
    }
}
