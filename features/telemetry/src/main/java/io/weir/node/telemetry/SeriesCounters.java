package io.weir.node.telemetry;

import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.InUse;
import io.weir.protocol.http.value.TraceParent;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import kamon.tag.TagSet;
import org.jspecify.annotations.Nullable;

/** One loop's counters for one tag set. The loop adds; a scrape reads the totals. */
@SuppressWarnings("EnumOrdinal") // ordinals index in-memory counters only
final class SeriesCounters {
    /** The subjects of metrics, with their tag names. */
    enum Series {
        /** The loop itself: untagged and present from startup. */
        LOOP,
        ROUTE("route"),
        TUNNEL("route"),
        MIRROR("route", "upstream"),
        CONSUMER("consumer"),
        VERSION_CALLER("api", "version", "consumer"),
        GRPC_METHOD("service", "method"),
        GRAPHQL_OPERATION("kind", "operation"),
        CODING("coding"),
        PROBLEM("type"),
        DENIAL("reason"),
        LISTENER("listener"),
        TCP("listener", "upstream"),
        ENDPOINT("upstream", "endpoint");

        private final String[] tags;

        Series(String... tags) {
            this.tags = tags;
        }

        /** Whether all that the labels name still exists. A label in parentheses, such as {@code (other)}, names nothing. */
        boolean isInUse(List<String> labels, InUse inUse) {
            if (labels.isEmpty() || labels.get(0).isEmpty() || labels.get(0).startsWith("(")) {
                return true;
            }
            String first = labels.get(0);
            String second = labels.size() > 1 ? labels.get(1) : "";
            return switch (this) {
                case ROUTE, TUNNEL -> inUse.hasRoute(first);
                case MIRROR -> inUse.hasRoute(first) && inUse.hasUpstream(second);
                case CONSUMER -> inUse.hasConsumer(first);
                case VERSION_CALLER -> inUse.hasRoute(first + '/' + second);
                case LISTENER -> inUse.hasListener(first);
                case TCP -> inUse.hasListener(first) && (second.startsWith("(") || inUse.hasUpstream(second));
                case ENDPOINT -> inUse.hasEndpoint(first, second);
                case LOOP, GRPC_METHOD, GRAPHQL_OPERATION, CODING, PROBLEM, DENIAL -> true;
            };
        }

        /** The labels for what is beyond the limit. */
        String[] otherLabels() {

            return this == GRPC_METHOD || this == GRAPHQL_OPERATION || this == MIRROR
                    ? new String[] {"", SeriesTable.OTHER}
                    : Collections.nCopies(tags.length, SeriesTable.OTHER).toArray(String[]::new);
        }
    }

    private static final Metric[] ALL = Metric.values();
    private static final int[] SIZES = new int[Series.values().length];

    /** Each metric's offset within the counts of its series. */
    private static final int[] OFFSETS = new int[ALL.length];

    static {
        for (Metric metric : ALL) {
            if (metric.series != null) {
                OFFSETS[metric.ordinal()] = SIZES[metric.series.ordinal()];
                SIZES[metric.series.ordinal()] += metric.measure.size();
            }
        }
    }

    private final Series series;
    private final Metric[] metrics;
    private final Measure[] ofExchanges;
    private final int[] places;
    private final TagSet tags;
    private final PaddedCounters counts;

    /** The newest by latency bucket; a series has at most one histogram. Null before the first. */
    private volatile @Nullable AtomicReferenceArray<Exemplars.Exemplar> exemplars;

    /** @param values of the series' tags */
    SeriesCounters(Series series, List<String> values) {
        this.series = series;
        metrics = Arrays.stream(ALL).filter(metric -> metric.series == series).toArray(Metric[]::new);
        Metric[] counted = Arrays.stream(metrics)
                .filter(metric -> metric.measure.isOfExchanges())
                .toArray(Metric[]::new);
        ofExchanges = Arrays.stream(counted).map(metric -> metric.measure).toArray(Measure[]::new);
        places = Arrays.stream(counted)
                .mapToInt(metric -> OFFSETS[metric.ordinal()])
                .toArray();
        TagSet named = TagSet.Empty();
        for (int i = 0; i < values.size(); i++) {
            named = named.withTag(series.tags[i], values.get(i));
        }
        tags = named;
        counts = new PaddedCounters(SIZES[series.ordinal()]);
    }

    /** Adds an exchange that has ended to all metrics of the series. */
    void add(ExchangeRecord exchange) {
        for (int i = 0; i < ofExchanges.length; i++) {
            ofExchanges[i].add(exchange, counts, places[i]);
        }
        if (exchange.traceExported && exchange.trace != null) {
            addExemplar(exchange, exchange.trace.parent);
        }
    }

    private void addExemplar(ExchangeRecord exchange, TraceParent trace) {
        for (Metric metric : metrics) {
            long nanos = metric.measure.nanos(exchange);
            if (nanos >= 0) {
                var pending = exemplars;
                if (pending == null) {
                    pending = new AtomicReferenceArray<>(Measure.LatencyBuckets.BUCKETS);
                    exemplars = pending;
                }
                pending.setRelease(
                        Measure.LatencyBuckets.bucketOf(nanos),
                        new Exemplars.Exemplar(
                                metric, trace.traceHigh, trace.traceLow, nanos / 1e9, exchange.endNanos));
            }
        }
    }

    void add(Metric metric, long amount) {
        counts.add(OFFSETS[metric.ordinal()], amount);
    }

    /** @param which the tag value, indexed by its ordinal */
    void add(Metric metric, Enum<?> which) {
        counts.add(OFFSETS[metric.ordinal()] + which.ordinal(), 1);
    }

    /** Updates a gauge of open items; {@code opened} is negative for closed ones. */
    void change(Metric metric, int opened) {
        counts.add(OFFSETS[metric.ordinal()], opened);
        counts.add(OFFSETS[metric.ordinal()] + Measure.CHANGES, 1);
    }

    /** Whether a gauge counts connections that are still open. */
    boolean hasOpenItems() {
        return Arrays.stream(metrics)
                .anyMatch(metric -> metric.measure.isGauge() && counts.get(OFFSETS[metric.ordinal()]) > 0);
    }

    /** Adds the totals to a scrape. */
    void report(Instruments to) {
        for (Metric metric : metrics) {
            metric.measure.report(counts, OFFSETS[metric.ordinal()], to, metric, tags, series == Series.LOOP);
        }
        var newest = exemplars;
        for (int i = 0; newest != null && i < newest.length(); i++) {
            if (newest.get(i) != null) {
                to.exemplars.add(tags, newest.get(i));
            }
        }
    }

    /**
     * Counters written by one loop and read by one collector. An increment is a load, an add and an opaque store, so that
     * the JIT cannot keep it in a register; the collector sees it almost at once.
     */
    static final class PaddedCounters {
        private static final VarHandle VALUES = MethodHandles.arrayElementVarHandle(long[].class);

        /** 128 bytes of padding on each side prevent false sharing between loops. */
        private static final int PADDING = 16;

        private final long[] values;

        PaddedCounters(int size) {
            values = new long[size + 2 * PADDING];
        }

        /** Only on the loop that these counters belong to. */
        void add(int index, long amount) {
            int at = PADDING + index;
            VALUES.setOpaque(values, at, values[at] + amount);
        }

        long get(int index) {
            return (long) VALUES.getOpaque(values, PADDING + index);
        }
    }
}
