import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Something under test: what is asked, and the process whose time and memory count, with its children (nginx has a master
 * and workers).
 */
record Subject(String name, Process process, String url, List<String> headers) {
    /** The name of the release that is judged. */
    static final String WEIR = "weir";

    private static final double TICK_MICROS = tickMicros();

    private static double tickMicros() {
        try {
            return 1e6 / Long.parseLong(Lab.output("getconf", "CLK_TCK").strip());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("getconf CLK_TCK", e);
        }
    }

    boolean isWeir() {
        return name.startsWith(WEIR);
    }

    private List<ProcessHandle> family() {
        return Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
    }

    /** User and system time so far, all threads, in microseconds. */
    double cpuMicros() throws IOException {
        long ticks = 0;
        for (ProcessHandle one : family()) {
            ticks += ticks(Files.readString(Path.of("/proc/" + one.pid() + "/stat")));
        }
        return ticks * TICK_MICROS;
    }

    /** The same for the running threads whose name contains the text. */
    double cpuMicros(String threadName) throws IOException {
        long ticks = 0;
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + process.pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                try {
                    String stat = Files.readString(thread.resolve("stat"));
                    ticks += stat.contains(threadName) ? ticks(stat) : 0;
                } catch (IOException ended) {
                    // The thread has ended meanwhile.
                }
            }
        }
        return ticks * TICK_MICROS;
    }

    /** The time so far in which the host of this virtual machine has withheld a processor, in microseconds. */
    static double stolenMicros() throws IOException {
        return Long.parseLong(Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +")[8]) * TICK_MICROS;
    }

    private static long ticks(String stat) {
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ");
        return Long.parseLong(fields[11]) + Long.parseLong(fields[12]);
    }

    /** Resident memory in KiB. */
    double memoryKib() throws IOException {
        double kib = 0;
        for (ProcessHandle one : family()) {
            kib += Lab.number(Files.readString(Path.of("/proc/" + one.pid() + "/status")), "VmRSS:\\s+(\\d+) kB");
        }
        return kib;
    }
}
