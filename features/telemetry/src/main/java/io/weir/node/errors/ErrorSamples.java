package io.weir.node.errors;

import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RuleMatches;
import io.weir.protocol.admin.ErrorsReport.RuleMatch;
import io.weir.protocol.admin.ErrorsReport.Sample;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Copies what is safe to keep of a failed request. */
final class ErrorSamples {
    static final int MAX_MATCHES = 24;

    private static final int MAX_HEADERS = 24;
    private static final int MAX_NAME = 40;
    private static final int MAX_TEXT = 160;

    /** Of a fixed length, so that the texts sort by time. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    /** Any other header may carry a credential. */
    private static final Set<String> SHOWN = Set.of(
            "accept",
            "accept-encoding",
            "accept-language",
            "cache-control",
            "connection",
            "content-encoding",
            "content-length",
            "content-type",
            "expect",
            "grpc-encoding",
            "grpc-timeout",
            "host",
            "origin",
            "range",
            "te",
            "traceparent",
            "transfer-encoding",
            "upgrade",
            "user-agent");

    private ErrorSamples() {}

    static Sample of(ExchangeRecord exchange, String node, String consumer, long now) {
        RequestHead head = exchange.head;
        return new Sample(
                TIME.format(Instant.ofEpochMilli(now)),
                node,
                new String(exchange.requestId, 0, exchange.requestIdLength, StandardCharsets.ISO_8859_1),
                exchange.traceId(),
                head == null ? "" : shortened(head.methodText()),
                head == null ? "" : path(head),
                exchange.protocol,
                consumer,
                exchange.status,
                exchange.retries,
                millis(exchange.startNanos, exchange.endNanos),
                millis(exchange.startNanos, exchange.upstreamStartNanos),
                millis(exchange.upstreamStartNanos, exchange.upstreamHeadNanos),
                head == null ? Map.of() : headers(head),
                matches(exchange.ruleMatches));
    }

    private static List<RuleMatch> matches(@Nullable RuleMatches found) {
        return found == null
                ? List.of()
                : found.matches().stream()
                        .limit(MAX_MATCHES)
                        .map(match -> new RuleMatch(match.rule(), shortened(match.message()), match.variable()))
                        .toList();
    }

    /** Ends before path parameters, such as {@code ;jsessionid=}. */
    private static String path(RequestHead head) {
        String path = text(head, head.pathStart(), head.pathEnd(), MAX_TEXT);
        int parameters = path.indexOf(';');
        return parameters < 0 ? path : path.substring(0, parameters) + ";…";
    }

    private static Map<String, String> headers(RequestHead head) {
        Map<String, String> headers = new LinkedHashMap<>();
        for (int i = 0; i < Math.min(head.headerCount(), MAX_HEADERS); i++) {
            String name =
                    text(head, head.nameStart(i), head.nameEnd(i), MAX_NAME).toLowerCase(Locale.ROOT);
            headers.putIfAbsent(
                    name,
                    SHOWN.contains(name) ? text(head, head.valueStart(i), head.valueEnd(i), MAX_TEXT) : "(hidden)");
        }
        return headers;
    }

    private static String text(RequestHead head, int start, int end, int max) {
        return end - start <= max ? head.text(start, end) : head.text(start, start + max) + "…";
    }

    static String shortened(String text) {
        if (text.length() <= MAX_TEXT) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(MAX_TEXT)) ? MAX_TEXT - 1 : MAX_TEXT) + "…";
    }

    private static double millis(long fromNanos, long toNanos) {
        return fromNanos == 0 || toNanos == 0 || toNanos - fromNanos < 0
                ? -1
                : TimeUnit.NANOSECONDS.toMicros(toNanos - fromNanos) / 1000.0;
    }
}
