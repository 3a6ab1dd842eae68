package io.weir.node.usage;

import static com.datadoghq.sketch.ddsketch.encoding.VarEncodingHelper.decodeUnsignedVarLong;
import static com.datadoghq.sketch.ddsketch.encoding.VarEncodingHelper.encodeUnsignedVarLong;

import com.datadoghq.sketch.ddsketch.DDSketch;
import com.datadoghq.sketch.ddsketch.encoding.Input;
import com.datadoghq.sketch.ddsketch.encoding.Output;
import com.datadoghq.sketch.ddsketch.mapping.CubicallyInterpolatedMapping;
import com.datadoghq.sketch.ddsketch.mapping.IndexMapping;
import com.datadoghq.sketch.ddsketch.store.UnboundedSizeDenseStore;
import io.weir.node.usage.ClusterUsage.Outcome;
import io.weir.protocol.admin.UsageReport;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;

/**
 * Sums of requests, with their latencies as the bins of a DDSketch. The bins are packed into one array, because most rows have few and
 * the library's stores take hundreds of bytes. Not thread-safe.
 */
final class UsageCounts {
    /** Of microseconds, to within 2 %. Part of the stored format. */
    private static final IndexMapping MAPPING = new CubicallyInterpolatedMapping(0.02);

    /** The class of requests without a status. */
    static final String ABANDONED = "abandoned";

    private static final int COUNT_BITS = 52;
    private static final long COUNT_MASK = (1L << COUNT_BITS) - 1;
    private static final long MAX_INDEX = Long.MAX_VALUE >>> COUNT_BITS;

    long requests;
    private long bytesIn;
    private long bytesOut;
    private long micros;
    long cost;

    /** In seconds since 1970; 0 in counts of release 0.2.0. */
    long last;

    /** Whether its table has listed it for the next change. */
    boolean changed;

    /** Ascending; the index in the high bits, the count in the low ones. */
    private long[] bins = new long[1];

    private int used;

    void add(long in, long out, long latencyMicros, long itsCost, long nowSeconds) {
        requests++;
        cost += itsCost;
        last = nowSeconds;
        bytesIn += in;
        bytesOut += out;
        micros += latencyMicros;
        addToBin(MAPPING.index((double) Math.max(1, latencyMicros)), 1);
    }

    void add(UsageCounts other) {
        requests += other.requests;
        cost += other.cost;
        last = Math.max(last, other.last);
        bytesIn += other.bytesIn;
        bytesOut += other.bytesOut;
        micros += other.micros;
        for (int i = 0; i < other.used; i++) {
            addToBin(other.bins[i] >>> COUNT_BITS, other.bins[i] & COUNT_MASK);
        }
    }

    private void addToBin(long index, long count) {
        int at = -Arrays.binarySearch(bins, 0, used, index << COUNT_BITS) - 1; // never found: no bin is empty
        if (at == used || bins[at] >>> COUNT_BITS != index) {
            bins = used < bins.length ? bins : Arrays.copyOf(bins, used + used / 4 + 2);
            System.arraycopy(bins, at, bins, at + 1, used++ - at);
            bins[at] = index << COUNT_BITS;
        }
        bins[at] += Math.min(count, COUNT_MASK - (bins[at] & COUNT_MASK));
    }

    /** @param byClass requests by class of status and by outcome */
    UsageReport.Figures figures(Map<String, Long> byClass) {
        DDSketch sketch = new DDSketch(MAPPING, UnboundedSizeDenseStore::new);
        for (int i = 0; i < used; i++) {
            sketch.getPositiveValueStore().add((int) (bins[i] >>> COUNT_BITS), bins[i] & COUNT_MASK);
        }
        long unrouted = byClass.getOrDefault(Outcome.UNROUTED.word, 0L);
        return new UsageReport.Figures(
                requests,
                byClass.getOrDefault("5xx", 0L),
                byClass.getOrDefault("4xx", 0L),
                bytesIn,
                bytesOut,
                millis(micros / (double) Math.max(1, requests)),
                percentile(sketch, 50),
                percentile(sketch, 90),
                percentile(sketch, 95),
                percentile(sketch, 99),
                byClass.getOrDefault(Outcome.FORWARDED.word, 0L),
                byClass.getOrDefault(Outcome.DENIED.word, 0L) + unrouted,
                byClass.getOrDefault(Outcome.CACHED.word, 0L),
                byClass.getOrDefault(ABANDONED, 0L),
                cost,
                byClass.getOrDefault("", 0L),
                unrouted);
    }

    /** By nearest rank. The library rounds ranks down, which would hide the slowest of a few requests. */
    private double percentile(DDSketch sketch, int percent) {
        long rank = (requests * percent + 99) / 100;
        return requests == 0 ? 0 : millis(sketch.getValueAtQuantile(Math.min(1, (rank - 0.5) / (requests - 1))));
    }

    private static double millis(double micros) {
        return Math.rint(micros) / 1000;
    }

    void write(Output out) throws IOException {
        encodeUnsignedVarLong(out, bytesIn);
        encodeUnsignedVarLong(out, bytesOut);
        encodeUnsignedVarLong(out, micros);
        encodeUnsignedVarLong(out, used);
        for (int i = 0; i < used; i++) {
            encodeUnsignedVarLong(out, (bins[i] >>> COUNT_BITS) - (i == 0 ? 0 : bins[i - 1] >>> COUNT_BITS));
            encodeUnsignedVarLong(out, bins[i] & COUNT_MASK);
        }
    }

    static UsageCounts read(Input in) throws IOException {
        UsageCounts counts = new UsageCounts();
        counts.bytesIn = decodeUnsignedVarLong(in);
        counts.bytesOut = decodeUnsignedVarLong(in);
        counts.micros = decodeUnsignedVarLong(in);
        counts.used = (int) within(decodeUnsignedVarLong(in), 0, MAX_INDEX + 1);
        counts.bins = new long[counts.used];
        long index = 0;
        for (int i = 0; i < counts.used; i++) {
            index += within(decodeUnsignedVarLong(in), i == 0 ? 0 : 1, MAX_INDEX - index);
            long count = within(decodeUnsignedVarLong(in), 1, COUNT_MASK);
            counts.bins[i] = index << COUNT_BITS | count;
            counts.requests += count;
        }
        return counts;
    }

    private static long within(long value, long min, long max) throws IOException {
        if (value < min || value > max) {
            throw new IOException("the latencies of a usage table have " + value + ", expected " + min + " to " + max);
        }
        return value;
    }
}
