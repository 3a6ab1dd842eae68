package io.weir.node.telemetry;

import static io.weir.node.support.Waits.await;

import io.weir.config.formation.AccessLogSettingsReader;
import io.weir.config.parse.Units;
import io.weir.node.admin.AdminException;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminRequest;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.RecentRequests.Cursor;
import io.weir.node.telemetry.LogReader.Conditions;
import io.weir.node.telemetry.LogReader.Line;
import io.weir.node.telemetry.LogReader.Lines;
import io.weir.node.telemetry.LogReader.Query;
import io.weir.node.usage.NameCheck;
import io.weir.protocol.http.value.AcceptHeader;
import io.weir.protocol.http.value.Unicode;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * {@code /v1/logs}: the recent requests of all nodes. A stream polls each node on its own and only as fast as the client reads, so
 * neither a slow client nor a slow node holds up anything else.
 */
public final class LogResource implements AdminExtension {
    private static final ContentType NDJSON = ContentTypes.parse("application/x-ndjson");
    private static final ContentType EVENTS = ContentTypes.parse("text/event-stream");
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** Also frees the stream of a client that has left, which only a write reveals. */
    private static final Duration HEARTBEAT = Duration.ofSeconds(2);

    private static final long POLL_MILLIS = 100;
    private static final long BUSY_POLL_MILLIS = 10;
    private static final int PAGE_LINES = 500;
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_STREAMS = 16;
    private static final int MAX_NODES = 1024;

    private final NodeCalls calls;
    private final NameCheck names;
    private final AtomicInteger streams = new AtomicInteger();

    /** Also serves this node's requests to the other nodes. */
    public LogResource(NodeCalls calls, RecentRequests recent, NameCheck names, Executor blocking) {
        this.names = names;
        this.calls = calls;
        LogReader reader = new LogReader(calls.self(), recent);
        calls.serve(LogReader.TOPIC, query -> CompletableFuture.supplyAsync(() -> reader.read(query), blocking));
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        routes.add(
                "GET",
                "/v1/logs",
                AdminRole.VIEWER,
                "recent requests of all nodes, or a stream of new ones",
                call -> get(call, system.executionContext()));
    }

    private HttpResponse get(AdminRequest call, Executor executor) {
        call.allowQuery("follow", "route", "consumer", "upstream", "method", "path", "status", "slower", "limit");
        boolean follow = call.flag("follow");
        int limit = call.number("limit", 0, RecentRequests.CAPACITY, follow ? 0 : DEFAULT_LIMIT);
        Tail tail = new Tail(
                conditions(call), AcceptHeader.names(call.header("Accept").orElse(""), "text/event-stream"), executor);
        if (follow && streams.get() >= MAX_STREAMS) {
            throw AdminException.of(
                    503,
                    "too-many-streams",
                    "Too many streams",
                    "This node serves " + MAX_STREAMS + " log streams. Close one, or use another node.");
        }
        ContentType type = tail.events ? EVENTS : NDJSON;
        NodeCalls.Replies<Lines> replies =
                await(calls.callAll(LogReader.TOPIC, new Query(tail.conditions, null, limit), TIMEOUT));
        String first = tail.begin(replies, limit);
        HttpResponse response = follow
                ? AdminResponses.text(200, type, "")
                        .withEntity(HttpEntities.createChunked(type, tail.follow(first)))
                        .addHeader(AdminResponses.header("X-Accel-Buffering", "no"))
                : AdminResponses.text(200, type, first);
        boolean found = replies.byNode().values().stream()
                .anyMatch(reply -> !reply.lines().isEmpty());
        List<String> unknown = await(names.ofFilters(call, found, calls.clock().instant()));
        return NameCheck.withHeader(response, unknown);
    }

    private static Conditions conditions(AdminRequest call) {
        Set<Integer> statuses = new HashSet<>();
        for (String status :
                call.query("status").map(list -> List.of(list.split(",", -1))).orElse(List.of())) {
            statuses.addAll(AccessLogSettingsReader.statuses(status.strip())
                    .orElseThrow(() -> AdminException.invalidValue(
                            "status", status, "statuses such as 429, 5xx or 400-404, separated by commas")));
        }
        long slower = call.query("slower")
                .map(text -> Units.duration(text)
                        .orElseThrow(() ->
                                AdminException.invalidValue("slower", text, "a duration with its unit, such as 1s")))
                .map(TimeUnit.MICROSECONDS::convert)
                .orElse(-1L);
        String path = call.query("path").orElse("");
        if (!path.isEmpty() && !path.startsWith("/")) {
            throw AdminException.invalidValue("path", path, "the start of a path, such as /orders");
        }
        return new Conditions(
                call.query("route").orElse(""),
                call.query("consumer").map(Unicode::normalize).orElse(""),
                call.query("upstream").orElse(""),
                call.query("method").orElse(""),
                path,
                statuses,
                slower);
    }

    /** @param cursor null until the node has replied for the first time */
    private record Position(@Nullable Cursor cursor, long pauseMillis, boolean missing) {
        static final Position JOINED = new Position(Cursor.START, 0, false);
    }

    /** The response to one request. */
    private final class Tail {
        private final Conditions conditions;
        private final boolean events;
        private final Executor executor;
        private final Map<String, Position> positions = new ConcurrentHashMap<>();
        private final Set<String> followed = ConcurrentHashMap.newKeySet();

        Tail(Conditions conditions, boolean events, Executor executor) {
            this.conditions = conditions;
            this.events = events;
            this.executor = executor;
        }

        String begin(NodeCalls.Replies<Lines> replies, int limit) {
            replies.byNode().forEach((node, reply) -> positions.put(node, new Position(reply.next(), 0, false)));
            replies.missing().forEach(node -> positions.put(node, new Position(null, 0, true)));
            List<Line> merged = replies.byNode().values().stream()
                    .flatMap(reply -> reply.lines().stream())
                    .sorted(Comparator.comparingLong(Line::epochMicros))
                    .toList();
            return rows(LogReader.last(merged, limit))
                    + replies.missing().stream().map(this::missing).collect(Collectors.joining());
        }

        /** {@code AdminStreams} ends it with its credential. */
        Source<ByteString, ?> follow(String first) {
            return Source.tick(Duration.ZERO, CHECK_INTERVAL, NotUsed.getInstance())
                    .mapConcat(_ -> calls.members())
                    .filter(followed::add)
                    .flatMapMerge(MAX_NODES, this::polls)
                    .prepend(Source.single(first))
                    .filter(text -> !text.isEmpty())
                    .keepAlive(HEARTBEAT, () -> events ? ":\n\n" : "\n")
                    .map(ByteString::fromString)
                    .watchTermination((_, ended) -> {
                        streams.incrementAndGet();
                        return ended.whenComplete((_, _) -> streams.decrementAndGet());
                    });
        }

        /** Ends when the node is no longer a member. */
        private Source<String, NotUsed> polls(String node) {
            return Source.repeat(node).takeWhile(this::isFollowed).mapAsync(1, this::poll);
        }

        private boolean isFollowed(String node) {
            boolean member = calls.members().contains(node);
            if (!member) {
                followed.remove(node);
            }
            return member;
        }

        private CompletionStage<String> poll(String node) {
            Position at = positions.getOrDefault(node, Position.JOINED);
            return CompletableFuture.completedFuture(
                            new Query(conditions, at.cursor, at.cursor == null ? 0 : PAGE_LINES))
                    .thenComposeAsync(
                            query -> calls.call(node, LogReader.TOPIC, query, TIMEOUT),
                            CompletableFuture.delayedExecutor(at.pauseMillis, TimeUnit.MILLISECONDS, executor))
                    .handle((reply, _) -> {
                        if (reply == null) {
                            positions.put(node, new Position(at.cursor, CHECK_INTERVAL.toMillis(), true));
                            return at.missing ? "" : missing(node);
                        }
                        positions.put(
                                node,
                                new Position(
                                        reply.next(),
                                        reply.examined() >= PAGE_LINES ? BUSY_POLL_MILLIS : POLL_MILLIS,
                                        false));
                        return (reply.lost() == 0 ? "" : notice(node, "lost", reply.lost())) + rows(reply.lines());
                    });
        }

        private String rows(List<Line> lines) {
            return lines.stream().map(line -> row(line.json())).collect(Collectors.joining());
        }

        private String row(String json) {
            return events ? "data: " + json + "\n\n" : json + "\n";
        }

        private String missing(String node) {
            return notice(node, "missing", true);
        }

        private String notice(String node, String name, Object value) {
            return (events ? "event: " + name + "\n" : "")
                    + row(LogReader.json(JsonNodeFactory.instance
                            .objectNode()
                            .put("node", node)
                            .putPOJO(name, value)));
        }
    }
}
