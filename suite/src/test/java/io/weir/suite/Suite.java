package io.weir.suite;

import io.weir.suite.TestClasses.Entry;
import io.weir.suite.WorkerProcess.Priority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Shares the test classes among a few {@link Worker} JVMs. Each runs one class at a time, so tests may use what their JVM has only once. */
final class Suite {
    /** Most tests wait much of their time. But each JVM has to load and compile the code again. */
    private static final int NORMAL_WORKERS = 4;

    /** The last one runs in the background. */
    private static final int MAX_WORKERS = NORMAL_WORKERS + 1;

    /** Starting a JVM costs more than it saves for fewer classes. */
    private static final int CLASSES_PER_WORKER = 12;

    private static final String WITHOUT = "--without=";
    private static final long LOOK_MILLIS = 300;

    private final Backlog backlog;
    private final Summary summary;

    private Suite(List<Entry> classes, boolean allowsJvms) {
        backlog = new Backlog(classes);
        summary = new Summary(classes.size(), allowsJvms);
    }

    /** @param arguments the folder for reports, any number of {@code --without=TAG}, and the classes unless all are wanted */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path reports = Files.createDirectories(Path.of(arguments[0]));
        List<String> words = List.of(arguments).subList(1, arguments.length);
        List<String> names =
                words.stream().filter(word -> !word.startsWith(WITHOUT)).toList();
        List<String> excluded = words.stream()
                .filter(word -> word.startsWith(WITHOUT))
                .map(word -> word.substring(WITHOUT.length()))
                .toList();
        List<Entry> classes = (names.isEmpty() ? TestClasses.all() : TestClasses.named(names))
                .stream()
                        .filter(entry -> entry.tags().stream().noneMatch(excluded::contains))
                        .toList();
        int count = Math.clamp(
                Integer.getInteger("weir.test.workers", classes.size() / CLASSES_PER_WORKER), 1, MAX_WORKERS);
        List<WorkerProcess> workers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            workers.add(
                    new WorkerProcess(reports, excluded, i < NORMAL_WORKERS ? Priority.NORMAL : Priority.BACKGROUND));
        }
        Suite suite = new Suite(classes, !excluded.contains(Entry.Kind.PROCESS.toString()));
        suite.run(workers);
        System.exit(suite.summary.print(reports, count) ? 0 : 1);
    }

    private void run(List<WorkerProcess> workers) throws InterruptedException {
        CompletableFuture<Void> all = CompletableFuture.allOf(workers.stream()
                .map(worker -> CompletableFuture.runAsync(() -> work(worker), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new));
        Set<ProcessHandle> known = new HashSet<>();
        Optional<ProcessHandle> launcher = ProcessHandle.current().parent();
        while (!all.isDone()) {
            if (!ProcessHandle.current().parent().equals(launcher)) {
                abandon();
            }
            // Each look reads the state of all processes, so the workers are only asked if there is a new one.
            if (known.addAll(ProcessHandle.current()
                    .descendants()
                    .filter(WorkerProcess::isJvm)
                    .toList())) {
                workers.forEach(worker -> summary.sawJvms(worker, worker.jvms()));
            }
            Thread.sleep(LOOK_MILLIS);
        }
        all.join();
    }

    /** A signal has ended the launcher alone, and nobody waits for the result. */
    private static void abandon() {
        ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
        Runtime.getRuntime().halt(1);
    }

    private void work(WorkerProcess worker) {
        try (worker) {
            for (Optional<Entry> next = backlog.take(worker.priority);
                    next.isPresent();
                    next = backlog.take(worker.priority)) {
                try {
                    summary.add(next.get(), worker.run(next.get().name()), worker);
                } finally {
                    backlog.finish(next.get());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a class", e);
        }
    }
}
