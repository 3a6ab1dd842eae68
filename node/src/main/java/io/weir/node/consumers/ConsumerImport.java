package io.weir.node.consumers;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.ConsumerJson;
import io.weir.config.parse.ParseResult.InvalidTextException;
import io.weir.config.parse.SyntaxNode;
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
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.OverflowStrategy;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** One import: a consumer on each line, in batches. A line that is rejected has no effect on the others. */
final class ConsumerImport {
    static final int BATCH_LINES = 2_000;
    private static final int BATCH_BYTES = 512 * 1024;
    private static final int MAX_LINE_BYTES = 2 * ConsumerEdits.MAX_BYTES;
    private static final int MAX_ERRORS = 10_000;
    private static final int MAX_PLANS = 1_000;
    private static final ByteString LINE_END = ByteString.fromString("\n");

    private final ConsumerStore store;
    private final Executor blocking;
    private final boolean merges;
    private final Set<String> plans = new TreeSet<>();
    private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
    private final Map<Effect, Long> counts = new EnumMap<>(Effect.class);
    private final List<RejectedLine> errors = new ArrayList<>();
    private final Set<String> missing = new TreeSet<>();
    private long lines;
    private long rejected;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Line(long number, byte[] bytes) {}

    /** @param fresh the consumer if none of its name is stored */
    private record Parsed(SyntaxNode tree, Valid fresh) {}

    /** Has a consumer or a cause, and after the write an effect or a cause. */
    private record Result(long number, @Nullable Parsed parsed, @Nullable Effect effect, String cause) {}

    /** @param merges whether each line is a merge patch */
    ConsumerImport(ConsumerStore store, boolean merges, Executor blocking) {
        this.store = store;
        this.merges = merges;
        this.blocking = blocking;
    }

    /** The next batch is parsed while one is written. */
    CompletionStage<ConsumerReports.Imported> run(
            Source<ByteString, ?> body, GatewayConfig config, ActorSystem<?> system) {
        return body.concat(Source.single(LINE_END))
                .mapConcat(this::split)
                .groupedWeightedWithin(
                        BATCH_BYTES, BATCH_LINES, line -> (long) line.bytes.length, Duration.ofMillis(500))
                .mapAsync(
                        1,
                        batch -> CompletableFuture.supplyAsync(
                                () -> batch.stream().map(this::parse).toList(), blocking))
                .buffer(1, OverflowStrategy.backpressure())
                .mapAsync(
                        1,
                        batch -> store.change(batch.size(), edits -> batch.stream()
                                .map(line -> put(edits, line))
                                .toList()))
                .runForeach(this::count, system)
                .thenApply(done -> new ConsumerReports.Imported(
                        counts.getOrDefault(Effect.CREATED, 0L),
                        counts.getOrDefault(Effect.UPDATED, 0L),
                        counts.getOrDefault(Effect.UNCHANGED, 0L),
                        rejected,
                        errors,
                        UnknownNames.ofPlans(config, plans),
                        List.copyOf(missing)));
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
        String cause;
        try {
            if (line.bytes.length > MAX_LINE_BYTES) {
                return new Result(line.number, null, null, "The line has more than " + MAX_LINE_BYTES + " bytes.");
            }
            String text = ConfigText.stripBom(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(line.bytes))
                    .toString());
            if (text.isBlank()) {
                return new Result(line.number, null, null, "");
            }
            SyntaxNode tree = ConsumerJson.syntax(text);
            Valid fresh = valid(merges ? SyntaxNodes.merge(SyntaxNodes.mapping(Map.of()), tree) : tree);
            fresh.consumer().plan().filter(plan -> plans.size() < MAX_PLANS).ifPresent(plans::add);
            return new Result(line.number, new Parsed(tree, fresh), null, "");
        } catch (CharacterCodingException e) {
            cause = "The line is not UTF-8 text.";
        } catch (InvalidTextException e) {
            cause = describe(e);
        } catch (AdminException e) {
            cause = e.report().detail();
        }
        return new Result(line.number, null, null, cause);
    }

    static String describe(InvalidTextException invalid) {
        return invalid.mistakes().stream()
                .limit(3)
                .map(mistake -> (mistake.path().isEmpty() ? "The consumer" : mistake.path()) + " " + mistake.message()
                        + (mistake.expected().isEmpty() ? "" : " (expected " + mistake.expected() + ")"))
                .collect(Collectors.joining("; "));
    }

    private Valid valid(SyntaxNode tree) {
        return store.validate(ConsumerJson.check(tree));
    }

    private Result put(ConsumerEdits edits, Result line) {
        Parsed parsed = line.parsed;
        if (parsed == null) {
            return line;
        }
        try {
            byte[] before = merges ? edits.json(parsed.fresh.consumer().name()) : Row.NONE;
            Valid next = before.length == 0
                    ? parsed.fresh
                    : valid(SyntaxNodes.merge(
                            ConsumerJson.syntax(new String(before, StandardCharsets.UTF_8)), parsed.tree));
            return new Result(line.number, null, edits.put(next.consumer(), next.json(), false), "");
        } catch (InvalidTextException e) {
            return new Result(line.number, null, null, describe(e));
        } catch (AdminException conflict) {
            return new Result(line.number, null, null, conflict.report().detail());
        }
    }

    private void count(ConsumerStore.Changed<List<Result>> batch) {
        missing.addAll(batch.missing());
        for (Result line : batch.result()) {
            if (line.effect != null) {
                counts.merge(line.effect, 1L, Long::sum);
            } else if (!line.cause.isEmpty() && rejected++ < MAX_ERRORS) {
                errors.add(new RejectedLine(line.number, line.cause));
            }
        }
    }
}
