package io.weir.node.telemetry;

import io.weir.node.state.NodeCalls;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.RecentRequests.Cursor;
import io.weir.node.state.RecentRequests.Request;
import io.weir.protocol.json.DataFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** One node's part of {@code /v1/logs}: filters and formats its recent requests. It keeps nothing for a reader. */
public record LogReader(String node, RecentRequests recent) {
    static final NodeCalls.Topic<Query, Lines> TOPIC = new NodeCalls.Topic<>("logs", Query.class, Lines.class);

    /** ASCII only, as the access log is, so that a line cannot control a terminal. */
    private static final ObjectWriter JSON = DataFormat.JSON.mapper().writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** All conditions must hold. An empty value and a negative time are no condition. */
    record Conditions(
            String route,
            String consumer,
            String upstream,
            String method,
            String path,
            Set<Integer> statuses,
            long slowerMicros) {
        boolean match(Request request) {
            return (route.isEmpty() || route.equals(request.route()))
                    && (consumer.isEmpty() || consumer.equals(request.consumer()))
                    && (upstream.isEmpty() || upstream.equals(request.upstream()))
                    && (method.isEmpty() || method.equalsIgnoreCase(request.method()))
                    && request.path().startsWith(path)
                    && (statuses.isEmpty() || statuses.contains(request.status()))
                    && request.durationMicros() > slowerMicros;
        }
    }

    /** @param after null for the newest {@code limit} lines */
    record Query(Conditions conditions, @Nullable Cursor after, int limit) {}

    record Line(long epochMicros, String json) {}

    /** See {@link RecentRequests.Page}. */
    record Lines(List<Line> lines, Cursor next, int examined, long lost) {}

    /**
     * @param lines JSON as in {@code /v1/logs}, the newest first
     * @param complete whether all nodes have replied
     */
    public record Failures(List<String> lines, boolean complete) {}

    /** The latest requests of a consumer that got a status from 400 on, from all nodes. */
    public static CompletionStage<Failures> failures(NodeCalls calls, String consumer, int limit) {
        Set<Integer> statuses = IntStream.range(400, 600).boxed().collect(Collectors.toSet());
        Query query = new Query(new Conditions("", consumer, "", "", "", statuses, -1), null, limit);
        return calls.survey(TOPIC, query, Duration.ofSeconds(3))
                .thenApply(replies -> new Failures(
                        replies.byNode().values().stream()
                                .flatMap(reply -> reply.lines.stream())
                                .sorted(Comparator.comparingLong(Line::epochMicros)
                                        .reversed())
                                .limit(limit)
                                .map(Line::json)
                                .toList(),
                        replies.missing().isEmpty()));
    }

    Lines read(Query query) {
        if (query.after != null) {
            RecentRequests.Page page = recent.after(query.after, query.conditions::match, query.limit);
            return new Lines(lines(page.requests()), page.next(), page.examined(), page.lost());
        }
        if (query.limit == 0) {
            return new Lines(List.of(), recent.end(), 0, 0);
        }
        RecentRequests.Page page = recent.after(Cursor.START, query.conditions::match, Integer.MAX_VALUE);
        return new Lines(lines(last(page.requests(), query.limit)), page.next(), page.examined(), 0);
    }

    static <T> List<T> last(List<T> all, int count) {
        return all.subList(Math.max(0, all.size() - count), all.size());
    }

    private List<Line> lines(List<Request> requests) {
        return requests.stream()
                .map(request ->
                        new Line(ChronoUnit.MICROS.between(Instant.EPOCH, request.time()), json(fields(request))))
                .toList();
    }

    private ObjectNode fields(Request request) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("time", TIME.format(request.time()))
                .put("node", node)
                .put("listener", request.listener())
                .put("client", request.client())
                .put("method", request.method())
                .put("host", request.host())
                .put("path", request.path())
                .put("protocol", request.protocol())
                .put("tlsProtocol", request.tlsProtocol())
                .put("tlsName", request.tlsName())
                .put("route", request.route())
                .put("upstream", request.upstream())
                .put("endpoint", request.endpoint())
                .put("consumer", request.consumer())
                .put("apiKey", request.apiKey())
                .put("status", request.status())
                .put("grpcCode", request.grpcCode())
                .put("operation", request.operation())
                .put("problem", request.problem())
                .put("reason", request.reason())
                .put("policy", request.policy())
                .put("detail", request.detail())
                .put("requestId", request.requestId())
                .put("traceId", request.traceId())
                .put("spanId", request.spanId())
                .put("durationMicros", request.durationMicros())
                .put("upstreamMicros", request.upstreamMicros())
                .put("bytesIn", request.bytesIn())
                .put("bytesOut", request.bytesOut())
                .put("retries", request.retries())
                .put("cache", request.cache())
                .put("model", request.model().model())
                .put("inputTokens", request.model().inputTokens())
                .put("cachedTokens", request.model().cachedTokens())
                .put("outputTokens", request.model().outputTokens())
                .put("cost", request.model().costText())
                .removeIf(value -> value.isNumber()
                        ? value.asLong(0) < 0
                        : value.asString("").isEmpty());
    }

    static String json(ObjectNode fields) {
        return JSON.writeValueAsString(fields);
    }
}
