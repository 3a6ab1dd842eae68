import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.DoubleSummaryStatistics;
import java.util.List;

/** The times for which a JVM has stopped all its threads, from its log of safepoints. Garbage collections are among them. */
final class Stops {
    private final Path log;
    private int read;

    Stops(Path log) {
        this.log = log;
    }

    /** The flags of the JVM that make it write the log. */
    String javaOptions() {
        return "-Xlog:safepoint:file=" + log + "::filecount=0";
    }

    /** Those since the last call, in milliseconds. */
    DoubleSummaryStatistics take() throws IOException {
        List<String> lines = Files.readAllLines(log);
        List<String> added = lines.subList(read, lines.size());
        read = lines.size();
        return added.stream().mapToDouble(line -> Lab.number(line, "Total: (\\d+) ns") / 1e6).summaryStatistics();
    }
}
