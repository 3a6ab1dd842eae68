package io.weir.suite;

import io.weir.suite.TestClasses.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Shares the test classes among a few {@link Worker} JVMs. Each runs one class at a time, so tests may use what their JVM has only once. */
final class Suite {
    /** Most tests wait much of their time. But each JVM has to load and compile the code again. */
    private static final int MAX_WORKERS = Integer.getInteger("weir.test.workers", 5);

    /** Starting a JVM costs more than it saves for fewer classes. */
    private static final int CLASSES_PER_WORKER = 12;

    private static final String WITHOUT = "--without=";
    private static final long LOOK_MILLIS = 300;

    private final Summary summary;

    private Suite(List<Entry> classes, boolean allowsJvms) {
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
        int count = Math.max(
                1, Math.min(MAX_WORKERS, Integer.getInteger("weir.test.workers", classes.size() / CLASSES_PER_WORKER)));
        // A long run optimizes in all JVMs.
        boolean optimizesApart = count == MAX_WORKERS && count > 1 && !Boolean.getBoolean("weir.long");
        Map<Boolean, List<Entry>> byJvm =
                classes.stream().collect(Collectors.partitioningBy(entry -> optimizesApart && entry.computes()));
        Map<WorkerProcess, Backlog> workers = new LinkedHashMap<>();
        Backlog shared = new Backlog(byJvm.getOrDefault(false, List.of()));
        List<Entry> computing = byJvm.getOrDefault(true, List.of());
        if (!computing.isEmpty()) {
            workers.put(new WorkerProcess(reports, excluded, true), new Backlog(computing));
        }
        while (workers.size() < count) {
            workers.put(new WorkerProcess(reports, excluded, Boolean.getBoolean("weir.long")), shared);
        }
        Suite suite = new Suite(classes, !excluded.contains(Entry.Kind.PROCESS.toString()));
        suite.run(workers);
        System.exit(suite.summary.print(reports, count) ? 0 : 1);
    }

    private void run(Map<WorkerProcess, Backlog> workers) throws InterruptedException {
        CompletableFuture<Void> all = CompletableFuture.allOf(workers.entrySet().stream()
                .map(worker -> CompletableFuture.runAsync(
                        () -> work(worker.getKey(), worker.getValue()), task -> new Thread(task).start()))
                .toArray(CompletableFuture<?>[]::new));
        Set<ProcessHandle> known = new HashSet<>();
        while (!all.isDone()) {
            // Each look reads the state of all processes, so the workers are only asked if there is a new one.
            if (known.addAll(ProcessHandle.current()
                    .descendants()
                    .filter(WorkerProcess::isJvm)
                    .toList())) {
                workers.keySet().forEach(worker -> summary.sawJvms(worker, worker.jvms()));
            }
            Thread.sleep(LOOK_MILLIS);
        }
        all.join();
    }

    private void work(WorkerProcess worker, Backlog backlog) {
        try (worker) {
            for (Optional<Entry> next = backlog.take(); next.isPresent(); next = backlog.take()) {
                try {
                    summary.add(next.get(), worker.run(next.get().name()), worker);
                } finally {
                    backlog.finish(next.get());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
