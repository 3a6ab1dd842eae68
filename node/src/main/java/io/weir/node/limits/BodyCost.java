package io.weir.node.limits;

import io.weir.config.model.Policy;
import io.weir.node.limits.decide.JsonNumberScanner;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.MediaType;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Reads a cost from a JSON response or from the data of its events, and passes each part on at once. */
final class BodyCost implements ResponseTranslation {
    private static final byte[] DATA = Octets.ascii("data:");

    private final Policy.Cost cost;
    private final JsonNumberScanner scanner;
    private final LongConsumer onCost;
    private boolean events;

    /** How much of {@link #DATA} the line has begun with; -1 in another line. */
    private int prefix;

    private byte previous;

    /** @param onCost gets the whole cost so far, before the client sees the part that states it */
    BodyCost(Policy.Cost cost, LongConsumer onCost) {
        this.cost = cost;
        scanner = new JsonNumberScanner(
                Stream.concat(cost.responseJson().stream().flatMap(List::stream), cost.totals().stream())
                        .toList());
        this.onCost = onCost;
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
                takeInEvents(next);
            } else {
                scanner.take(next);
            }
        }
        double sum = 0;
        for (List<String> alternatives : cost.responseJson()) {
            sum += scanner.highest(alternatives);
        }
        onCost.accept((long) Math.min(Policy.Cost.MAX, Math.ceil(Math.max(sum, scanner.highest(cost.totals())))));
        to.body(data);
    }

    /** HTML, "Server-sent events": lines end with CR, LF or both, and an empty one ends the event. */
    private void takeInEvents(byte next) {
        if (next == '\r' || next == '\n') {
            if (prefix == DATA.length) {
                scanner.take(next);
            } else if (prefix == 0 && !(previous == '\r' && next == '\n')) {
                scanner.restart();
            }
            prefix = 0;
        } else if (prefix == DATA.length) {
            scanner.take(next);
        } else if (prefix >= 0) {
            prefix = next == DATA[prefix] ? prefix + 1 : -1;
        }
        previous = next;
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        to.end(trailers);
    }
}
