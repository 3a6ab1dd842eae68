package io.weir.node.testkit;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/** Follows the log of a node for the pauses and the isolation that it reports. Unlike a metric, the log survives a crash and a removal. One thread. */
public final class PauseReports {
    private static final Pattern REPORT = Pattern.compile("(\\S+Z) WARN .*(?:this node was paused for (\\d+) ms"
            + "|cannot reach a majority of the cluster|no majority of the core nodes replies)");

    /** A node counts itself as isolated after this time without a majority. */
    private static final Duration ISOLATED_AFTER = Duration.ofSeconds(4);

    /**
     * @param logged by the node's wall clock, shortly after the pause
     * @param isolated the node has run, but has heard no majority
     */
    public record Pause(Instant logged, Duration length, boolean isolated) {}

    private final Path log;
    private long position;

    public PauseReports(Path log) {
        this.log = log;
    }

    /** The pauses that were logged since the last call. */
    public List<Pause> next() {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(position);
            String text = new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
            String wholeLines = text.substring(0, text.lastIndexOf('\n') + 1);
            position += wholeLines.length();
            return REPORT.matcher(wholeLines)
                    .results()
                    .map(line -> line.group(2) == null
                            ? new Pause(Instant.parse(line.group(1)), ISOLATED_AFTER, true)
                            : new Pause(
                                    Instant.parse(line.group(1)),
                                    Duration.ofMillis(Long.parseLong(line.group(2))),
                                    false))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
