package io.weir.node.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Quotes the logs of the nodes in a report, because a build server may keep nothing else. */
final class NodeLogs {
    private static final int MAX_LINES = 20;
    private static final int MAX_LENGTH = 140;

    /** A node often logs a cause a moment after a client has seen its effect. */
    private static final long LATER_MILLIS = 2_000;

    private static final Pattern RELEVANT = Pattern.compile(
            "(\\S+Z) ((?:WARN|ERROR|INFO +(?:LogServer|Leadership|PauseDetector|Promotion|Download)).*)");

    private record Line(long at, Host host, String text) {}

    private NodeLogs() {}

    /** The last warnings and steps of a recovery. The times are wrong on a node whose clock was stepped. */
    static Stream<String> before(Path folder, History history, long at) {
        List<Line> lines = Host.ALL.stream()
                .flatMap(host -> read(folder, host, history.start))
                .filter(line -> line.at() <= at + LATER_MILLIS)
                .sorted(Comparator.comparingLong(Line::at))
                .toList();
        return lines.stream()
                .skip(Math.max(0, lines.size() - MAX_LINES))
                .map(line ->
                        String.format(Locale.ROOT, "%8.3f s  %s: %s", line.at() / 1000.0, line.host(), line.text()))
                .map(text -> text.substring(0, Math.min(MAX_LENGTH, text.length())));
    }

    private static Stream<Line> read(Path folder, Host host, Instant start) {
        try {
            return Files.readAllLines(folder.resolve("node-" + host.index() + ".log"), StandardCharsets.ISO_8859_1)
                    .stream()
                    .map(RELEVANT::matcher)
                    .filter(Matcher::matches)
                    .map(line -> new Line(
                            Duration.between(start, Instant.parse(line.group(1)))
                                    .toMillis(),
                            host,
                            line.group(2)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
