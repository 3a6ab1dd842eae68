package io.weir.node.telemetry;

import io.weir.config.model.EnumNames;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.telemetry.SeriesCounters.PaddedCounters;
import io.weir.protocol.grpc.GrpcCode;
import java.util.Arrays;
import java.util.function.ToLongFunction;
import kamon.tag.TagSet;
import org.jspecify.annotations.Nullable;

/**
 * How a metric is counted on a loop and exported by the collector. Immutable. Per-exchange counting uses a switch,
 * because interface calls would cost more than the counting.
 */
final class Measure {
    /** A gauge has its value first, and here the number of its changes. */
    static final int CHANGES = 1;

    /** The first is for exchanges without a response. */
    private static final String[] STATUSES = {"none", "1xx", "2xx", "3xx", "4xx", "5xx"};

    private enum Kind {
        /** Counted when it happens. */
        EVENTS,
        SUM,
        STATUS,
        UPSTREAM_STATUS,
        GRPC_CODE,
        DURATION,
        RESPONSE_DURATION,
        UPSTREAM_DURATION,
        /** A gauge kept as two counts: opened and closed. */
        OPEN
    }

    private final Kind kind;
    private final @Nullable ToLongFunction<ExchangeRecord> value;

    /** An additional tag name, or empty. Each of its values has a count. */
    private final String tag;

    private final String[] labels;

    private Measure(Kind kind, @Nullable ToLongFunction<ExchangeRecord> value, String tag, String... labels) {
        this.kind = kind;
        this.value = value;
        this.tag = tag;
        this.labels = labels;
    }

    /** An event counter. */
    static Measure events() {
        return new Measure(Kind.EVENTS, null, "");
    }

    /** An event counter tagged by enum constants, which must be the first ones of their type. */
    static Measure events(String tag, Enum<?>... constants) {
        return new Measure(
                Kind.EVENTS,
                null,
                tag,
                Arrays.stream(constants).map(EnumNames::of).toArray(String[]::new));
    }

    /** Sums a value over exchanges. */
    static Measure sum(ToLongFunction<ExchangeRecord> value) {
        return new Measure(Kind.SUM, value, "");
    }

    /** A counter of exchanges by class of status. */
    static Measure statuses() {
        return new Measure(Kind.STATUS, null, "status", STATUSES);
    }

    /** Counts upstream responses by status class. */
    static Measure upstreamStatuses() {
        return new Measure(Kind.UPSTREAM_STATUS, null, "status", STATUSES);
    }

    /** Counts gRPC calls by status code. */
    static Measure grpcCodes() {
        String[] names = Arrays.stream(GrpcCode.values()).map(GrpcCode::name).toArray(String[]::new);
        return new Measure(Kind.GRPC_CODE, null, "code", names);
    }

    /** A histogram of exchange durations. */
    static Measure durations() {
        return new Measure(Kind.DURATION, null, "");
    }

    /** Like {@link #durations}, but a WebSocket counts only until it opens. */
    static Measure responseDurations() {
        return new Measure(Kind.RESPONSE_DURATION, null, "");
    }

    /** A histogram of the time until the upstream response head. */
    static Measure upstreamDurations() {
        return new Measure(Kind.UPSTREAM_DURATION, null, "");
    }

    /** A gauge of open items. */
    static Measure open() {
        return new Measure(Kind.OPEN, null, "");
    }

    /** How many counts it needs. */
    int size() {
        return switch (kind) {
            case DURATION, RESPONSE_DURATION, UPSTREAM_DURATION -> LatencyBuckets.BUCKETS;
            case OPEN -> 2;
            default -> Math.max(1, labels.length);
        };
    }

    /** Whether it is updated when an exchange ends. */
    boolean isOfExchanges() {
        return kind != Kind.EVENTS && kind != Kind.OPEN;
    }

    void add(ExchangeRecord exchange, PaddedCounters counts, int at) {
        switch (kind) {
            case SUM -> {
                if (value != null) {
                    counts.add(at, value.applyAsLong(exchange));
                }
            }
            case STATUS -> counts.add(at + statusClass(exchange.status), 1);
            case UPSTREAM_STATUS -> {
                if (hasUpstreamResponse(exchange)) {
                    counts.add(at + statusClass(upstreamStatus(exchange)), 1);
                }
            }
            case GRPC_CODE -> {
                GrpcCode code = exchange.grpcCode;
                if (code != null) {
                    counts.add(at + code.number(), 1);
                }
            }
            case DURATION, RESPONSE_DURATION, UPSTREAM_DURATION -> {
                long nanos = nanos(exchange);
                if (nanos >= 0) {
                    counts.add(at + LatencyBuckets.bucketOf(nanos), 1);
                }
            }
            case EVENTS, OPEN -> {}
        }
    }

    /** The duration that this histogram counts, or -1. */
    long nanos(ExchangeRecord exchange) {
        return switch (kind) {
            case DURATION -> Math.max(0, exchange.endNanos - exchange.startNanos);
            case RESPONSE_DURATION -> exchange.startNanos == 0 ? -1 : Math.max(0, exchange.latencyNanos());
            case UPSTREAM_DURATION ->
                hasUpstreamResponse(exchange)
                        ? Math.max(0, exchange.upstreamHeadNanos - exchange.upstreamStartNanos)
                        : -1;
            default -> -1;
        };
    }

    private static int statusClass(int status) {
        return status >= 100 && status < 600 ? status / 100 : 0;
    }

    /** A head that is older than the last attempt belongs to an earlier one. */
    private static boolean hasUpstreamResponse(ExchangeRecord exchange) {
        return exchange.problemType == null
                && exchange.status != 0
                && exchange.upstreamHeadNanos != 0
                && exchange.upstreamHeadNanos - exchange.upstreamStartNanos >= 0;
    }

    /** The client may have got another status, such as that of a cached response. A transcoded call has that of its code. */
    private static int upstreamStatus(ExchangeRecord exchange) {
        return exchange.backendStatus == 0 || exchange.status == 101 || exchange.grpcCode != null
                ? exchange.status
                : exchange.backendStatus;
    }

    /** Whether the endpoint gave no complete response, unless the client is the cause. */
    static boolean isUpstreamFailure(ExchangeRecord exchange) {
        if (hasUpstreamResponse(exchange)) {
            return exchange.isCutOff() && exchange.reset != ExchangeRecord.Reset.GATEWAY;
        }
        int status = exchange.problem == null ? exchange.status : exchange.problem.status();
        boolean clientLeft = status == 0 && exchange.problemType == null;
        return !clientLeft && statusClass(status) != 4;
    }

    boolean isGauge() {
        return kind == Kind.OPEN;
    }

    /** @param always whether a series appears before it has counted anything */
    void report(PaddedCounters counts, int at, Instruments to, Metric metric, TagSet tags, boolean always) {
        switch (kind) {
            case DURATION, RESPONSE_DURATION, UPSTREAM_DURATION -> {
                for (int bucket = 0; bucket < LatencyBuckets.BUCKETS; bucket++) {
                    long count = counts.get(at + bucket);
                    if (count > 0) {
                        to.record(metric, tags, bucket, count);
                    }
                }
            }
            case OPEN -> {
                if (counts.get(at + CHANGES) > 0 || always) {
                    to.gauge(metric, tags, (double) counts.get(at));
                }
            }
            default -> {
                for (int i = 0; i < size(); i++) {
                    long count = counts.get(at + i);
                    if (count > 0 || always) {
                        to.count(metric, tag.isEmpty() ? tags : tags.withTag(tag, labels[i]), count);
                    }
                }
            }
        }
    }

    /**
     * Log-linear duration buckets: one per microsecond below 16 µs, then eight per doubling. A bucket is at most 12.5 %
     * wide, so its midpoint is within 6 %. The last holds everything from 134 s.
     */
    static final class LatencyBuckets {
        private static final int LINEAR = 16;
        private static final int FIRST_BIT = 4;
        private static final int LAST_BIT = 26;
        private static final int PER_DOUBLING = 8;

        static final int BUCKETS = LINEAR + (LAST_BIT - FIRST_BIT + 1) * PER_DOUBLING;

        /** Above the middle of every bucket, in microseconds. */
        static final long MAX_MICROS = 1L << (LAST_BIT + 1);

        private LatencyBuckets() {}

        /** The bucket of a duration; negative ones count as zero. */
        static int bucketOf(long nanos) {
            long micros = nanos / 1000;
            if (micros < LINEAR) {
                return (int) Math.max(0, micros);
            }
            int bit = 63 - Long.numberOfLeadingZeros(micros);
            if (bit > LAST_BIT) {
                return BUCKETS - 1;
            }
            int within = (int) (micros >>> (bit - 3)) & (PER_DOUBLING - 1);
            return LINEAR + (bit - FIRST_BIT) * PER_DOUBLING + within;
        }

        /** The bucket's representative value, in microseconds. */
        static long middleMicros(int bucket) {
            if (bucket < LINEAR) {
                return bucket;
            }
            int shift = (bucket - LINEAR) / PER_DOUBLING + FIRST_BIT - 3;
            long start = (long) (PER_DOUBLING + (bucket - LINEAR) % PER_DOUBLING) << shift;
            return start + (1L << shift) / 2;
        }
    }
}
