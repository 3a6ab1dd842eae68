import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The CPU time of the threads of some nodes at one moment, without the JVM's compilers. It is from {@code schedstat}, which counts
 * nanoseconds. The ticks of {@code stat} miss threads that wake often and briefly.
 */
final class ThreadTimes {
    private record Time(String pool, long nanos) {}

    private final Map<Path, Time> threads = new HashMap<>();
    private final long takenAt = System.nanoTime();

    private ThreadTimes() {}

    static ThreadTimes ofNodes(List<Fleet.Node> nodes) throws IOException {
        return of(nodes.stream().map(node -> node.process).toList());
    }

    static ThreadTimes of(List<Process> processes) throws IOException {
        ThreadTimes times = new ThreadTimes();
        for (Process process : processes) {
            try (Stream<Path> tasks = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
                tasks.forEach(times::read);
            }
        }
        return times;
    }

    private void read(Path task) {
        try {
            String name = Files.readString(task.resolve("comm")).strip();
            if (!name.contains("CompilerThre")) {
                long nanos = Long.parseLong(
                        Files.readString(task.resolve("schedstat")).split(" ")[0]);
                threads.put(task, new Time(name.replaceFirst("[-#\\d]+$", ""), nanos));
            }
        } catch (IOException ended) {
            // The thread has ended meanwhile.
        }
    }

    /** Milliseconds of CPU a second since the earlier moment, by the threads' names without their numbers. */
    Map<String, Double> byPoolSince(ThreadTimes earlier) {
        Map<String, Double> pools = new TreeMap<>();
        threads.forEach((task, time) -> {
            long nanos = time.nanos - earlier.threads.getOrDefault(task, new Time("", 0)).nanos;
            pools.merge(time.pool, 1e3 * nanos / (takenAt - earlier.takenAt), Double::sum);
        });
        return pools;
    }

    /** Milliseconds of CPU a second since the earlier moment. */
    double since(ThreadTimes earlier) {
        return byPoolSince(earlier).values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }
}
