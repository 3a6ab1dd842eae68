package io.weir.node.suite;

import io.weir.node.suite.TestClasses.Entry;
import io.weir.node.testkit.TestKind;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Shares the test classes among a few {@link Worker} JVMs. Each runs one class at a time, so tests may use what their JVM has only once.
 * The first takes the unit tests, which need the processor. The others take those that mostly wait.
 */
final class Suite {
    /** Each has to load and compile the code again, and more would only take the processors from each other. */
    private static final int WAITING_WORKERS = Integer.getInteger("weir.test.workers", 4);

    private static final long LOOK_MILLIS = 250;

    private final Deque<Entry> waiting = new ConcurrentLinkedDeque<>();
    private final Deque<Entry> computing = new ConcurrentLinkedDeque<>();
    private final Summary summary;

    private Suite(List<Entry> classes, int workers) {
        classes.forEach(entry -> (workers > 1 && entry.kind().equals("unit") ? computing : waiting).add(entry));
        summary = new Summary(classes.size());
    }

    /** @param arguments the folder for reports, and then nothing, {@code --all}, or names of classes */
    public static void main(String[] arguments) throws IOException {
        Path reports = Files.createDirectories(Path.of(arguments[0]));
        List<String> wanted = List.of(arguments).subList(1, arguments.length);
        List<String> excluded = wanted.isEmpty() ? List.of(TestKind.PROCESS.tag()) : List.of();
        List<Entry> classes = wanted.isEmpty() || wanted.equals(List.of("--all"))
                ? TestClasses.all().stream()
                        .filter(entry -> entry.tags().stream().noneMatch(excluded::contains))
                        .toList()
                : TestClasses.named(wanted);
        int workers = Math.min(classes.size(), 1 + WAITING_WORKERS);
        Suite suite = new Suite(classes, workers);
        suite.run(IntStream.range(0, workers)
                .mapToObj(i -> new WorkerProcess(flags(i == 0 && workers > 1), reports, excluded))
                .toList());
        System.exit(suite.summary.print(reports, workers) ? 0 : 1);
    }

    /** The optimizing compiler only pays for simulations, and in a long run. */
    private static List<String> flags(boolean computes) {
        boolean optimizes = computes || Boolean.getBoolean("weir.long");
        return List.of("-Xms1g", "-Xmn500m", "-Xmx2g", "-XX:TieredStopAtLevel=" + (optimizes ? 4 : 1));
    }

    private void run(List<WorkerProcess> workers) {
        List<CompletableFuture<Void>> running = new ArrayList<>();
        for (WorkerProcess worker : workers) {
            boolean computes = running.isEmpty() && workers.size() > 1;
            running.add(CompletableFuture.runAsync(() -> work(worker, computes), task -> new Thread(task).start()));
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(running.toArray(CompletableFuture<?>[]::new));
        while (!all.isDone()) {
            workers.forEach(worker -> summary.sawJvms(worker, worker.jvms()));
            Await.sleep(LOOK_MILLIS);
        }
        all.join();
    }

    private void work(WorkerProcess worker, boolean computes) {
        try (worker) {
            for (Entry entry = next(computes); entry != null; entry = next(computes)) {
                summary.add(entry, worker.run(entry.name()), worker);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A worker whose own queue is empty helps with the short classes of the other. */
    private @Nullable Entry next(boolean computes) {
        Entry own = (computes ? computing : waiting).pollFirst();
        return own != null ? own : (computes ? waiting : computing).pollLast();
    }
}
