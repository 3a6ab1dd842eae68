package io.weir.cli;

import io.weir.protocol.text.SavedText;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * {@code consumer import}: sends a file in batches, so that it can show progress and name every rejected line. The node defers lines that
 * depend on others. They are sent again with the last batch, together with the rejected lines, whose keys must not be removed.
 */
final class ConsumerUpload implements ConsumerCsv.Sink {
    private static final int BATCH_LINES = 10_000;
    private static final int BATCH_CHARACTERS = 4 << 20;
    private static final int MAX_ATTEMPTS = 6;
    private static final long PROGRESS_NANOS = 2_000_000_000L;
    private static final List<String> COUNTS = List.of("created", "updated", "unchanged", "rejected");

    private static final List<String> STORED = COUNTS.subList(0, 3);

    /** With one more batch, what a node judges together. */
    private static final int MAX_HELD_LINES = 130_000;

    private static final long MAX_HELD_CHARACTERS = 40 << 20;

    /** In place of the number of a line that has been counted as rejected. */
    private static final long REPORTED = 0;

    private final Invocation call;
    private final String file;
    private final List<Line> batch = new ArrayList<>();
    private final List<Line> held = new ArrayList<>();

    /** Later lines of these names must not overtake the held ones. CSV has each name once. */
    private final Set<String> heldNames = new HashSet<>();

    private final Map<Long, String> causes = new TreeMap<>();
    private final Map<String, Long> counts = new LinkedHashMap<>();
    private final Set<String> missing = new TreeSet<>();
    private final Set<String> warnings = new ConcurrentSkipListSet<>();
    /** The next batch is read while one is sent. The reader uses only {@link #batch} and {@link #warnings}. */
    private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);

    private boolean isCsv;
    private long batchCharacters;
    private long heldCharacters;
    private long shownNanos = System.nanoTime();

    private record Line(long number, String json, String cause) {}

    private ConsumerUpload(Invocation call) {
        this.call = call;
        file = call.operand(0);
        COUNTS.forEach(count -> counts.put(count, 0L));
    }

    static int run(Invocation call) {
        return new ConsumerUpload(call).run();
    }

    private int run() {
        try {
            read();
        } catch (IOException e) {
            throw new CliException("cannot read " + file, e);
        }
        awaitSent();
        send(batch, true);
        if (counts.values().stream().allMatch(count -> count == 0)) {
            throw new CliException(file
                    + " has no consumers; expected one JSON object on each line, or CSV with rows below its header");
        }
        ObjectNode result = Json.object();
        counts.forEach(result::put);
        warnings.forEach(text -> result.withArrayProperty("warnings").add(text));
        missing.forEach(node -> result.withArrayProperty("missing").add(node));
        return Math.max(call.show(result, summary()), counts.getOrDefault("rejected", 0L) > 0 ? 1 : 0);
    }

    private void read() throws IOException {
        Path path = call.terminal().folder().resolve(file);
        byte[] piped = Files.isRegularFile(path) && !file.equals("-")
                ? null
                : call.terminal().readBytes(file);
        Opener opener = () -> open(piped == null ? Files.newInputStream(path) : new ByteArrayInputStream(piped));
        ConsumerCsv.Options options = new ConsumerCsv.Options(call.has("allow-short-keys"), call.all("skip-column"));
        try (BufferedReader text = opener.open()) {
            isCsv = !isJson(text);
            if (!isCsv) {
                long number = 0;
                for (String line = text.readLine(); line != null; line = text.readLine()) {
                    accept(++number, line, line.indexOf(ConsumerCsv.UNDECODABLE) < 0 ? "" : ConsumerCsv.NOT_TEXT);
                }
                return;
            }
            // A stray quote spoils all rows after it, so it must be found before any is stored.
            ConsumerCsv.check(text, options);
        }
        try (BufferedReader text = opener.open()) {
            ConsumerCsv.read(text, options, this);
        }
    }

    private interface Opener {
        BufferedReader open() throws IOException;
    }

    /** Bytes that are no text become a character for which their line is rejected. */
    private BufferedReader open(InputStream bytes) throws IOException {
        InputStream in = new BufferedInputStream(bytes);
        in.mark(2);
        Charset marked = SavedText.charset(in.readNBytes(2));
        in.reset();
        CharsetDecoder decoder = encoding()
                .orElse(marked)
                .newDecoder()
                .onMalformedInput(CodingErrorAction.REPLACE)
                .onUnmappableCharacter(CodingErrorAction.REPLACE)
                .replaceWith(String.valueOf(ConsumerCsv.UNDECODABLE));
        BufferedReader text = new BufferedReader(new InputStreamReader(in, decoder));
        text.mark(1);
        if (text.read() != SavedText.MARK.charAt(0)) {
            text.reset();
        }
        return text;
    }

    private Optional<Charset> encoding() {
        try {
            return call.option("encoding").map(Charset::forName);
        } catch (IllegalArgumentException _) {
            throw call.usage("--encoding is not known; expected a name such as windows-1252");
        }
    }

    private boolean isJson(BufferedReader text) throws IOException {
        char[] start = new char[1024];
        text.mark(start.length);
        String first = new String(start, 0, Math.max(0, text.read(start))).stripLeading();
        text.reset();
        // UTF-16 without a mark has a NUL beside each letter.
        if (first.lines().limit(1).anyMatch(line -> line.contains("\0"))) {
            throw new CliException(file + ":1: " + ConsumerCsv.NOT_TEXT);
        }
        return first.startsWith("{") || first.isEmpty() || file.endsWith(".ndjson") || file.endsWith(".jsonl");
    }

    @Override
    public void accept(long line, String json, String cause) {
        if (!cause.isEmpty() || !json.isBlank()) {
            batch.add(new Line(line, json, cause));
            batchCharacters += json.length();
        }
        if (batch.size() >= BATCH_LINES || batchCharacters >= BATCH_CHARACTERS) {
            List<Line> full = List.copyOf(batch);
            batch.clear();
            batchCharacters = 0;
            awaitSent();
            sending = CompletableFuture.runAsync(() -> send(full, isTooMuchHeld()));
        }
    }

    private void awaitSent() {
        try {
            sending.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private boolean isTooMuchHeld() {
        boolean full = held.size() >= MAX_HELD_LINES || heldCharacters >= MAX_HELD_CHARACTERS;
        if (full) {
            warn("so many lines are rejected, or move or remove unique values, that the file was judged in parts."
                    + " A line that needs a value from a later part is rejected: repeat the import then");
        }
        return full;
    }

    @Override
    public void warn(String warning) {
        warnings.add(warning);
    }

    private void reject(Line line, String cause) {
        counts.merge("rejected", 1L, Long::sum);
        causes.put(line.number, cause);
        hold(new Line(REPORTED, "{\"rejected\":" + line.json + "}", ""));
    }

    private void hold(Line line) {
        held.add(line);
        heldCharacters += line.json.length();
    }

    /** Empty if it has none. */
    private static String name(String json) {
        try {
            return Normalizer.normalize(Json.text(Json.parse(json), "name"), Normalizer.Form.NFC);
        } catch (CliException _) {
            return "";
        }
    }

    /** @param last whether the lines that were held back go with it */
    private void send(List<Line> next, boolean last) {
        List<Line> lines = new ArrayList<>();
        for (Line line : next) {
            if (!line.cause.isEmpty()) {
                reject(line, line.cause);
            } else if (!heldNames.isEmpty() && heldNames.contains(name(line.json))) {
                hold(line);
            } else {
                lines.add(line);
            }
        }
        if (last) {
            lines.addAll(held);
            lines.sort(Comparator.comparingLong(Line::number));
            held.clear();
            heldNames.clear();
            heldCharacters = 0;
        }
        JsonNode result = lines.stream().allMatch(line -> line.number == REPORTED) ? Json.object() : post(lines, last);
        STORED.forEach(count -> counts.merge(count, result.path(count).asLong(0), Long::sum));
        result.path("missing").forEach(node -> missing.add(node.asString("")));
        result.path("warnings").forEach(text -> warn(text.asString("")));
        for (JsonNode error : result.path("errors")) {
            Line line = lines.get(error.path("line").asInt(0) - 1);
            if (line.number != REPORTED) {
                reject(line, Json.text(error, "cause"));
            }
        }
        for (JsonNode number : result.path("deferred")) {
            Line line = lines.get(number.asInt(0) - 1);
            hold(line);
            if (!isCsv) {
                heldNames.add(name(line.json));
            }
        }
        causes.forEach((line, cause) -> call.terminal().note(file + ":" + line + ": " + cause));
        if (System.nanoTime() - shownNanos >= PROGRESS_NANOS && !last) {
            shownNanos = System.nanoTime();
            call.terminal().note("line " + next.getLast().number + ": " + summary());
        }
        causes.clear();
    }

    /** An import can be repeated, so a change of the leader need not end it. */
    private JsonNode post(List<Line> lines, boolean last) {
        Map<String, String> headers = Map.of(
                "Content-Type",
                "application/x-ndjson",
                "Weir-Import",
                (last ? "last" : "more") + (isCsv ? ", text" : ""));
        String body = lines.stream().map(Line::json).collect(Collectors.joining("\n"));
        for (int attempt = 1; ; attempt++) {
            try {
                return call.api()
                        .send("POST", "/v1/consumers?merge=" + (isCsv || call.has("merge")), headers, body)
                        .json();
            } catch (CliException e) {
                if (e.httpStatus() != 503 || attempt == MAX_ATTEMPTS) {
                    call.terminal()
                            .note("Stopped " + (last ? "before the end" : "at line " + lines.getFirst().number)
                                    + " with " + summary() + ". The import can be repeated.");
                    throw e;
                }
                call.terminal().note(e.getMessage() + " Trying again.");
                LockSupport.parkNanos(PROGRESS_NANOS);
            }
        }
    }

    private String summary() {
        return COUNTS.stream().map(count -> counts.get(count) + " " + count).collect(Collectors.joining(", "));
    }
}
