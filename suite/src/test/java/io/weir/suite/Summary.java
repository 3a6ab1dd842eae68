package io.weir.suite;

import io.weir.suite.TestClasses.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Prints the progress of a suite, and its summary. Thread-safe. */
final class Summary {
    private static final int SLOWEST = 10;
    private static final int PROGRESS_EVERY = 50;

    private final int total;
    private final boolean allowsJvms;
    private final long startNanos = System.nanoTime();
    private final List<Row> rows = new ArrayList<>();
    private final Set<Long> pids = new HashSet<>();
    private final Map<WorkerProcess, Integer> newJvms = new HashMap<>();

    private record Row(Entry.Kind kind, ClassResult result, int jvms) {
        String line() {
            return String.format(
                    Locale.ROOT,
                    "%7.1f s %7.1f s CPU %3d JVMs  %-8s %s",
                    result.seconds(),
                    result.cpuSeconds(),
                    jvms,
                    kind,
                    result.simpleName());
        }
    }

    /** @param allowsJvms otherwise a class fails if it starts one */
    Summary(int total, boolean allowsJvms) {
        this.allowsJvms = allowsJvms;
        this.total = total;
    }

    /** They count for the class that the worker runs now. */
    synchronized void sawJvms(WorkerProcess worker, List<Long> running) {
        running.stream().filter(pids::add).forEach(_ -> newJvms.merge(worker, 1, Integer::sum));
    }

    synchronized void add(Entry entry, ClassResult reported, WorkerProcess worker) {
        int jvms = newJvms.getOrDefault(worker, 0);
        newJvms.remove(worker);
        ClassResult result = jvms == 0 || allowsJvms
                ? reported
                : reported.withFailure("it has started a JVM, and needs the tag process");
        rows.add(new Row(entry.kind(), result, jvms));
        result.failed().forEach(failure -> System.out.println("FAILED " + failure));
        if (rows.size() % PROGRESS_EVERY == 0) {
            System.out.printf(
                    "%d of %d classes after %d s%n",
                    rows.size(), total, (System.nanoTime() - startNanos) / 1_000_000_000);
        }
    }

    /** Returns whether all tests have passed. */
    synchronized boolean print(Path reports, int workers) throws IOException {
        rows.sort(
                Comparator.comparingDouble((Row row) -> row.result().seconds()).reversed());
        List<String> lines = rows.stream().map(Row::line).toList();
        Files.write(reports.resolve("times.txt"), lines);
        Files.writeString(reports.resolve("jvms.txt"), 1 + workers + pids.size() + "\n");
        System.out.println("\nSlowest classes:");
        lines.stream().limit(SLOWEST).forEach(System.out::println);
        System.out.printf("%n%-10s %8s %8s %8s %6s%n", "tests", "classes", "passed", "CPU s", "JVMs");
        rows.stream().map(Row::kind).distinct().sorted().forEach(this::printKind);
        List<String> skipped = all(ClassResult::skipped);
        List<String> failed = all(ClassResult::failed);
        printList("Skipped", skipped);
        printList(
                "Failed",
                failed.stream()
                        .map(failure -> failure.lines().findFirst().orElse(""))
                        .toList());
        int passed = rows.stream().mapToInt(row -> row.result().passed()).sum();
        System.out.printf("%n%d passed, %d failed, %d skipped%n", passed, failed.size(), skipped.size());
        return failed.isEmpty() && !rows.isEmpty();
    }

    private void printKind(Entry.Kind kind) {
        List<Row> own = rows.stream().filter(row -> row.kind() == kind).toList();
        System.out.printf(
                "%-10s %8d %8d %8.0f %6d%n",
                kind,
                own.size(),
                own.stream().mapToInt(row -> row.result().passed()).sum(),
                own.stream().mapToDouble(row -> row.result().cpuSeconds()).sum(),
                own.stream().mapToInt(Row::jvms).sum());
    }

    private List<String> all(Function<ClassResult, List<String>> part) {
        return rows.stream().flatMap(row -> part.apply(row.result()).stream()).toList();
    }

    private static void printList(String title, List<String> lines) {
        System.out.println("\n" + title + (lines.isEmpty() ? ": none" : ":"));
        lines.forEach(line -> System.out.println("  " + line));
    }
}
