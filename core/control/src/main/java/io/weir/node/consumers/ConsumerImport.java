package io.weir.node.consumers;

import static io.weir.node.support.Waits.await;

import io.weir.config.model.Consumer;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.ConsumerJson;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.config.parse.SyntaxNodes;
import io.weir.config.parse.UnknownNames;
import io.weir.node.admin.AdminException;
import io.weir.node.consumers.ConsumerEdits.Effect;
import io.weir.node.consumers.ConsumerStore.Valid;
import io.weir.node.log.Row;
import io.weir.protocol.admin.ConsumerReports;
import io.weir.protocol.admin.ConsumerReports.RejectedLine;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * One import: a consumer on each line, in batches. Most lines are stored at once. Those that depend on others wait in {@link ImportMoves}.
 */
final class ConsumerImport {
    static final int BATCH_LINES = 2_000;
    static final int BATCH_BYTES = 512 * 1024;
    private static final int MAX_LINE_BYTES = 2 * ConsumerEdits.MAX_BYTES;
    private static final int MAX_ERRORS = 10_000;
    private static final int MAX_PLANS = 1_000;
    private static final int MAX_NAME_LENGTH = 200;
    private static final ByteString LINE_END = ByteString.fromString("\n");
    private static final byte[] REJECTED_BEFORE = "{\"rejected\":".getBytes(StandardCharsets.US_ASCII);

    private final ConsumerStore store;
    private final Executor blocking;
    private final ImportLine.Mode mode;
    private final Scope scope;
    private final ImportMoves moves;
    private final Set<String> plans = ConcurrentHashMap.newKeySet();
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
    private final Map<Effect, Long> counts = new EnumMap<>(Effect.class);
    private final NavigableMap<Long, String> errors = new TreeMap<>();
    private final Set<String> missing = new TreeSet<>();
    private boolean divided;
    private long lines;
    private long rejected;

    /** How much of its file the request has. */
    enum Scope {
        WHOLE,
        /** More requests follow. Lines that must wait are only reported, and the client sends them again with the last request. */
        MORE,
        /** It also has the lines that were rejected before, as <code>{"rejected": LINE}</code>, so that their values stay. */
        LAST
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Line(long number, byte[] bytes) {}

    sealed interface Result {
        /** @param fresh the consumer if none of its name is stored; null if that is unlikely, or invalid */
        record Parsed(
                Line line, ImportLine content, @Nullable Valid fresh) implements Result {}

        record Stored(long number, Effect effect) implements Result {}

        record Deferred(ImportMoves.Waiting waiting) implements Result {}

        /**
         * @param cause empty if the line is not counted
         * @param values those in it that a stored consumer has
         */
        record Rejected(long number, String cause, String name, List<UniqueValue> values) implements Result {}
    }

    ConsumerImport(ConsumerStore store, ImportLine.Mode mode, Scope scope, Executor blocking) {
        this.store = store;
        this.mode = mode;
        this.scope = scope;
        this.blocking = blocking;
        moves = new ImportMoves(store, this::evaluate, this::count);
    }

    /** Blocks. The next batch is parsed while one is written. */
    ConsumerReports.Imported run(Source<ByteString, ?> body, GatewayConfig config, ActorSystem<?> system) {
        Source<List<Result>, ?> parsed = body.concat(Source.single(LINE_END))
                .mapConcat(this::split)
                .groupedWeightedWithin(
                        BATCH_BYTES, BATCH_LINES, line -> (long) line.bytes.length, Duration.ofMillis(500))
                .mapAsync(
                        1,
                        batch -> CompletableFuture.supplyAsync(
                                () -> batch.stream().map(this::parse).toList(), blocking));
        SinkQueueWithCancel<List<Result>> batches =
                parsed.runWith(Sink.<List<Result>>queue().addAttributes(Attributes.inputBuffer(1, 1)), system);
        try {
            Stream.generate(() -> await(batches.pull()))
                    .takeWhile(Optional::isPresent)
                    .forEach(batch -> store(batch.orElseThrow()));
        } finally {
            batches.cancel();
        }
        if (scope != Scope.MORE) {
            moves.settle();
        }
        return report(config);
    }

    private void store(List<Result> batch) {
        count(
                batch.stream().anyMatch(Result.Parsed.class::isInstance)
                        ? await(store.change(batch.size(), edits -> put(edits, batch)))
                        : new ConsumerStore.Changed<>(batch, List.of()));
        if (moves.isFull()) {
            divided = true;
            moves.settle();
        }
    }

    private ConsumerReports.Imported report(GatewayConfig config) {
        List<String> warnings = new ArrayList<>(UnknownNames.ofPlans(config, new TreeSet<>(plans)));
        if (divided) {
            warnings.add("so many lines move or remove unique values that the file was judged in parts."
                    + " A line that needs a value from a later part is rejected: repeat the import then");
        }
        return new ConsumerReports.Imported(
                counts.getOrDefault(Effect.CREATED, 0L),
                counts.getOrDefault(Effect.UPDATED, 0L),
                counts.getOrDefault(Effect.UNCHANGED, 0L),
                rejected,
                errors.entrySet().stream()
                        .map(error -> new RejectedLine(error.getKey(), error.getValue()))
                        .toList(),
                warnings,
                List.copyOf(missing),
                moves.lineNumbers());
    }

    /** Keeps only the start of a line that is too long. */
    private List<Line> split(ByteString chunk) {
        List<Line> complete = new ArrayList<>();
        byte[] bytes = chunk.toArrayUnsafe();
        for (int start = 0, end = 0; end <= bytes.length; end++) {
            if (end < bytes.length && bytes[end] != '\n') {
                continue;
            }
            unfinished.write(bytes, start, Math.min(end - start, MAX_LINE_BYTES + 1 - unfinished.size()));
            start = end + 1;
            if (end < bytes.length) {
                complete.add(new Line(++lines, unfinished.toByteArray()));
                unfinished.reset();
            }
        }
        return complete;
    }

    private Result parse(Line line) {
        if (scope == Scope.LAST && Arrays.mismatch(line.bytes, REJECTED_BEFORE) == REJECTED_BEFORE.length) {
            return reject(line, "", whole -> new ImportLine(SyntaxNodes.field(whole.tree(), "rejected")));
        }
        if (line.bytes.length > MAX_LINE_BYTES) {
            return reject(line, "The line has more than " + MAX_LINE_BYTES + " bytes.");
        }
        try {
            String text = ConfigText.stripBom(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line.bytes))
                    .toString());
            if (text.isBlank()) {
                return new Result.Rejected(line.number, "", "", List.of());
            }
            ImportLine content = new ImportLine(ConsumerJson.syntax(text));
            Consumer stored = store.consumers().find(content.name()).orElse(null);
            Result deferred = stored == null ? null : deferIfRemoving(line, content, stored);
            boolean isWhole = stored == null || mode == ImportLine.Mode.REPLACE;
            return deferred != null ? deferred : new Result.Parsed(line, content, isWhole ? fresh(content) : null);
        } catch (CharacterCodingException _) {
            return reject(line, "The line is not UTF-8 text.");
        } catch (InvalidTextException e) {
            return reject(line, describe(e));
        }
    }

    /** A line that waits is checked at the end, so this spares a file that replaces all keys most of a second check. */
    private @Nullable Result deferIfRemoving(Line line, ImportLine content, Consumer stored) {
        Set<UniqueValue> before = UniqueValue.of(stored);
        Set<UniqueValue> stated = content.values();
        List<UniqueValue> touched = new ArrayList<>(before);
        touched.removeIf(value -> stated.contains(value) || !content.replaces(value.kind(), mode));
        if (touched.isEmpty()) {
            return null;
        }
        // If the line turns out to be invalid, it must hold back the lines that remove any key in it.
        ImportLine.hashes(line.bytes).forEach(stated::add);
        stated.removeAll(before);
        touched.addAll(stated);
        return defer(stored.name(), line, false, touched.stream());
    }

    private static Result defer(String name, Line line, boolean isNew, Stream<UniqueValue> touched) {
        return new Result.Deferred(new ImportMoves.Waiting(
                name, line, isNew, touched.mapToLong(UniqueValue::fingerprint).toArray()));
    }

    /** Does most of the work before the batch has its turn. */
    private @Nullable Valid fresh(ImportLine line) {
        try {
            return valid(line, Row.NONE, _ -> Optional.empty());
        } catch (InvalidTextException | AdminException _) {
            return null; // an earlier line may add what it lacks
        }
    }

    private Result reject(Line line, String cause) {
        return reject(line, cause, UnaryOperator.identity());
    }

    private Result reject(Line line, String cause, UnaryOperator<ImportLine> unwrap) {
        ImportLine content;
        try {
            content = unwrap.apply(ImportLine.of(line.bytes));
        } catch (InvalidTextException _) {
            content = new ImportLine(SyntaxNodes.mapping(Map.of()));
        }
        return new Result.Rejected(
                line.number,
                cause,
                content.name().length() <= MAX_NAME_LENGTH ? content.name() : "",
                Stream.concat(ImportLine.hashes(line.bytes), content.values().stream())
                        .filter(value -> store.consumers().find(value).isPresent())
                        .toList());
    }

    static String describe(InvalidTextException invalid) {
        return invalid.mistakes().stream()
                .limit(3)
                .map(mistake -> (mistake.path().isEmpty() ? "The consumer" : mistake.path()) + " " + mistake.message()
                        + (mistake.expected().isEmpty() ? "" : " (expected " + mistake.expected() + ")"))
                .collect(Collectors.joining("; "));
    }

    private Valid evaluate(ConsumerEdits edits, ImportLine line, byte[] before) {
        return valid(line, before, edits::storedOwner);
    }

    private Valid valid(ImportLine line, byte[] before, Function<UniqueValue, Optional<Consumer>> owners) {
        Valid valid = store.validate(ConsumerJson.check(line.applyTo(before, mode, owners)));
        if (!line.plan().isEmpty() && plans.size() < MAX_PLANS) {
            plans.add(line.plan());
        }
        return valid;
    }

    private List<Result> put(ConsumerEdits edits, List<Result> batch) {
        Set<String> waiting = new HashSet<>();
        List<Result> results = new ArrayList<>(batch.size());
        for (Result line : batch) {
            Result result = line instanceof Result.Parsed parsed ? put(edits, parsed, waiting) : line;
            if (result instanceof Result.Deferred deferred) {
                waiting.add(deferred.waiting.name());
            }
            results.add(result);
        }
        return results;
    }

    /** @param waiting the names whose lines wait since this batch */
    private Result put(ConsumerEdits edits, Result.Parsed parsed, Set<String> waiting) {
        String name = parsed.content.name();
        try {
            byte[] before = edits.json(name);
            Valid next = parsed.fresh != null && (before.length == 0 || mode == ImportLine.Mode.REPLACE)
                    ? parsed.fresh
                    : evaluate(edits, parsed.content, before);
            ImportMoves.Change change = ImportMoves.Change.of(edits, before, next);

            // The lines of one name keep their order.
            if (!change.mustWait() && !waiting.contains(name) && !moves.has(name)) {
                return new Result.Stored(parsed.line.number, change.write(edits));
            }

            return defer(name, parsed.line, before.length == 0, change.touched());
        } catch (InvalidTextException e) {
            return reject(parsed.line, describe(e));
        } catch (AdminException conflict) {
            return reject(parsed.line, conflict.report().detail());
        }
    }

    private void count(ConsumerStore.Changed<List<Result>> batch) {
        missing.addAll(batch.missing());
        for (Result result : batch.result()) {
            switch (result) {
                case Result.Stored stored -> counts.merge(stored.effect, 1L, Long::sum);
                case Result.Deferred deferred -> moves.add(deferred.waiting);
                case Result.Rejected line -> {
                    line.values.forEach(value -> moves.protect(value, line.name));
                    noteError(line);
                }
                case Result.Parsed _ -> {}
            }
        }
    }

    private void noteError(Result.Rejected line) {
        if (!line.cause.isEmpty()) {
            rejected++;
            errors.put(line.number, line.cause);
            // The last request has the waiting lines of all others.
            if (errors.size() > (scope == Scope.LAST ? ImportMoves.MAX_LINES : MAX_ERRORS)) {
                errors.pollLastEntry();
            }
        }
    }
}
