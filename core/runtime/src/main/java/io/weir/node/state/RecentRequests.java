package io.weir.node.state;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/** The last requests of this node, without queries and credentials. Thread-safe. Reading takes milliseconds and does not delay traffic. */
public interface RecentRequests {
    /** At least this many are kept. */
    int CAPACITY = 10_000;

    /** Longer paths are cut. */
    int MAX_PATH = 512;

    /** The usual fields of the access log (docs/reference/access-log.md). Absent texts are empty, absent numbers -1.
     * {@code routingHeaders} has the lines of {@link Routing#headers}, for replays only. */
    record Request(
            Instant time,
            String listener,
            String client,
            String method,
            String host,
            String path,
            String protocol,
            String tlsProtocol,
            String tlsName,
            String route,
            String upstream,
            String endpoint,
            String consumer,
            String apiKey,
            int status,
            String grpcCode,
            String operation,
            String problem,
            String reason,
            String policy,
            String detail,
            String requestId,
            String traceId,
            String spanId,
            long durationMicros,
            long upstreamMicros,
            long bytesIn,
            long bytesOut,
            int retries,
            String cache,
            ModelUse model,
            String routingHeaders) {}

    /**
     * A position between requests.
     *
     * @param run identifies the run of the node; a cursor of another run stands for the start
     * @param counts the requests before it, by event loop
     */
    record Cursor(long run, List<Long> counts) {
        public static final Cursor START = new Cursor(0, List.of());
    }

    /**
     * @param requests the oldest first
     * @param examined the number of requests that the filter was applied to
     * @param lost the number of requests that were overwritten before they could be examined
     */
    record Page(List<Request> requests, Cursor next, int examined, long lost) {}

    /** The position after the newest request. */
    Cursor end();

    /** Reads on from a position, and stops soon after {@code enough} matches. */
    Page after(Cursor cursor, Predicate<Request> filter, int enough);

    /** All that are kept, the oldest first. */
    default List<Request> all() {
        return after(Cursor.START, _ -> true, Integer.MAX_VALUE).requests();
    }
}
