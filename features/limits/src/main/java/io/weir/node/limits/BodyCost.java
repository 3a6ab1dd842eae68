package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.JsonScanner;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.MediaType;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Reads a cost from a JSON response or from the data of its events, and passes each part on at once. */
final class BodyCost implements ResponseTranslation {

    private final Policy.Cost cost;
    private final JsonScanner scanner;
    private final LongConsumer onCost;
    private boolean events;

    /** @param onCost gets the whole cost so far, before the client sees the part that states it. It is not called without one */
    BodyCost(Policy.Cost cost, JsonScanner.Pointers pointers, LongConsumer onCost) {
        this.cost = cost;
        this.scanner = new JsonScanner(pointers);
        this.onCost = onCost;
    }

    static JsonScanner.Pointers pointers(Policy.Cost cost) {
        return new JsonScanner.Pointers(
                Stream.concat(cost.responseJson().stream().flatMap(List::stream), cost.totals().stream())
                        .toList());
    }

    @Override
    public void onHead(ParsedResponse head, Response to) {
        ResponseHeaderLines lines = ResponseHeaderLines.of(head);
        String type = MediaType.essence(Objects.requireNonNullElse(lines.value("content-type"), ""));
        events = type.equals("text/event-stream");
        if (events || type.contains("json")) {
            to.head(head.status(), lines.bytes());
        } else {
            to.passThrough(head.status(), lines.bytes());
        }
    }

    @Override
    public void onData(byte[] data, Response to) {
        for (byte next : data) {
            if (events) {
                scanner.takeInEvents(next);
            } else {
                scanner.take(next);
            }
        }
        double sum = 0;
        for (List<String> alternatives : cost.responseJson()) {
            sum += scanner.highest(alternatives);
        }
        long whole = (long) Math.min(Policy.Cost.MAX, Math.ceil(Math.max(sum, scanner.highest(cost.totals()))));
        if (whole > 0 || scanner.hasNumber() && isComplete()) {
            onCost.accept(whole);
        }
        to.body(data);
    }

    /** A request is free only if no part of its cost is unknown. */
    private boolean isComplete() {
        return scanner.hasNumber(cost.totals()) || cost.responseJson().stream().allMatch(scanner::hasNumber);
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        to.end(trailers);
    }
}
