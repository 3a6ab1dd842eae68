package io.weir.node.budget;

import io.weir.node.limits.decide.JsonNumberScanner;
import io.weir.node.models.ModelApi;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.MediaType;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the usage from the response of a model API while it passes. One attempt; confined to its loop. */
final class UsageMeter implements ResponseTranslation {
    /** An event with only the usage is far smaller. */
    private static final int MAX_HELD = 8 * 1024;

    private static final Pattern ONLY_USAGE =
            Pattern.compile("(?s)(?=.*\"choices\"\\s*:\\s*\\[\\s*])(?=.*\"usage\"\\s*:\\s*\\{)");

    /** Anthropic's streams begin with the input in {@code message}. Only later events have the final output. */
    private static final List<String> OUTPUT = at(List.of("", "/response"), "completion_tokens", "output_tokens");

    private static final List<String> INPUT = anywhere("prompt_tokens", "input_tokens");
    private static final List<String> TOTAL = anywhere("total_tokens");
    private static final List<String> CACHED =
            anywhere("prompt_tokens_details/cached_tokens", "input_tokens_details/cached_tokens");
    private static final List<String> WRITTEN =
            anywhere("prompt_tokens_details/cache_write_tokens", "input_tokens_details/cache_write_tokens");

    /** These are not part of Anthropic's input. */
    private static final List<String> ALSO_CACHED = anywhere("cache_read_input_tokens");

    private static final List<String> ALSO_WRITTEN = anywhere("cache_creation_input_tokens");
    private static final List<String> WRITTEN_FOR_LONG = anywhere("cache_creation/ephemeral_1h_input_tokens");

    private static final JsonNumberScanner.Pointers ALL = new JsonNumberScanner.Pointers(
            Stream.of(OUTPUT, INPUT, TOTAL, CACHED, WRITTEN, ALSO_CACHED, ALSO_WRITTEN, WRITTEN_FOR_LONG)
                    .flatMap(List::stream)
                    .toList());

    private final JsonNumberScanner scanner = new JsonNumberScanner(ALL);
    private final Bill bill;
    private final ModelApi api;
    private final ByteArrayOutputStream held = new ByteArrayOutputStream(0);
    private boolean hidesUsage;
    private boolean events;

    /** @param hidesUsage the client has not asked for the event with the usage, and may fail on it */
    UsageMeter(Bill bill, ModelApi api, boolean hidesUsage) {
        this.bill = bill;
        this.api = api;
        this.hidesUsage = hidesUsage;
    }

    private static List<String> anywhere(String... counts) {
        return at(List.of("", "/response", "/message"), counts);
    }

    private static List<String> at(List<String> roots, String... counts) {
        return roots.stream()
                .flatMap(root -> Stream.of(counts).map(count -> root + "/usage/" + count))
                .toList();
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        ResponseHeaderLines lines = ResponseHeaderLines.of(head);
        events = MediaType.essence(Objects.requireNonNullElse(lines.value("content-type"), ""))
                .equals("text/event-stream");
        hidesUsage &= events;
        if (head.status() >= 300) {
            bill.onError(head.status());
            to.passThrough(head.status(), lines.bytes());
        } else {
            to.head(head.status(), (hidesUsage ? lines.onBodyReplaced() : lines).bytes());
        }
    }

    @Override
    public void onData(byte[] data, Response to) {
        int start = 0;
        for (int i = 0; i < data.length; i++) {
            if (!events) {
                scanner.take(data[i]);
            } else if (scanner.takeInEvents(data[i]) && hidesUsage) {
                int end = data[i] == '\r' && i + 1 < data.length && data[i + 1] == '\n' ? i + 2 : i + 1;
                held.write(data, start, end - start);
                start = end;
                pass(to);
            }
        }
        if (hidesUsage) {
            held.write(data, start, data.length - start);
            if (held.size() > MAX_HELD) {
                to.body(held.toByteArray());
                held.reset();
            }
        } else {
            to.body(data);
        }
    }

    private void pass(Response to) {
        boolean hidden = held.size() <= MAX_HELD
                && scanner.highest(INPUT) > 0
                && ONLY_USAGE
                        .matcher(held.toString(StandardCharsets.ISO_8859_1))
                        .lookingAt();
        if (!hidden && held.size() > 0) {
            to.body(held.toByteArray());
        }
        held.reset();
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        boolean complete = count(OUTPUT) > 0 || count(INPUT) > 0 && !(events && api == ModelApi.MESSAGES);
        if (complete) {
            bill.settle(tokens());
        }
        pass(to);
        to.end(trailers);
    }

    private Price.Tokens tokens() {
        long input = count(INPUT);
        // Some servers count reasoning only in the total.
        long output = Math.max(count(OUTPUT), api == ModelApi.MESSAGES ? 0 : count(TOTAL) - input);
        if (api == ModelApi.MESSAGES) {
            long forLong = Math.min(count(ALSO_WRITTEN), count(WRITTEN_FOR_LONG));
            return new Price.Tokens(input, count(ALSO_CACHED), count(ALSO_WRITTEN) - forLong, forLong, output);
        }
        long written = Math.min(input, count(WRITTEN));
        long cached = Math.min(input - written, count(CACHED));
        return new Price.Tokens(input - written - cached, cached, written, 0, output);
    }

    private long count(List<String> pointers) {
        return (long) Math.min(Price.MAX_TOKENS, Math.ceil(scanner.highest(pointers)));
    }
}
