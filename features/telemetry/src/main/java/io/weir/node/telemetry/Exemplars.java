package io.weir.node.telemetry;

import io.weir.protocol.http.value.TraceParent;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;
import kamon.tag.TagSet;
import org.jspecify.annotations.Nullable;

/** The newest exported trace in each histogram bucket, and the OpenMetrics format that can carry them. One thread at a time. */
final class Exemplars {
    private static final String BUCKET = "_seconds_bucket";
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    /** OpenMetrics names a counter's family without the suffix of its samples. */
    private static final Pattern COUNTER_FAMILY = Pattern.compile("^(# \\w+ \\w+)_total ");

    private final Map<Bucket, Exemplar> newest = new HashMap<>();

    /** @param endNanos a {@link System#nanoTime} */
    record Exemplar(Metric metric, long traceHigh, long traceLow, double seconds, long endNanos) {}

    private record Bucket(String name, Map<String, String> labels, int index) {}

    void add(TagSet tags, Exemplar exemplar) {
        Bucket bucket = new Bucket(
                exemplar.metric.id.replace('.', '_') + BUCKET,
                Instruments.labels(tags),
                Instruments.bucketOf(exemplar.seconds));
        newest.merge(bucket, exemplar, (one, other) -> one.endNanos - other.endNanos > 0 ? one : other);
    }

    /** Converts Prometheus' text format, which is the only one that Kamon writes. */
    String openMetrics(String text, WallClock clock) {
        long clockOffset = clock.offsetNanos();
        StringBuilder out = new StringBuilder(text.length());
        text.lines().forEach(line -> {
            out.append(
                    line.startsWith("#")
                            ? COUNTER_FAMILY.matcher(line).replaceFirst("$1 ").replace("\"", "\\\"")
                            : line);
            Exemplar exemplar = find(line);
            if (exemplar != null) {
                out.append(" # {trace_id=\"")
                        .append(TraceParent.traceId(exemplar.traceHigh, exemplar.traceLow))
                        .append("\"} ")
                        .append(exemplar.seconds)
                        .append(' ')
                        .append(BigDecimal.valueOf((exemplar.endNanos + clockOffset) / 1_000_000, 3));
            }
            out.append('\n');
        });
        return out.append("# EOF\n").toString();
    }

    private @Nullable Exemplar find(String line) {
        int brace = line.indexOf('{');
        if (!line.startsWith(BUCKET, brace - BUCKET.length())) {
            return null;
        }
        Map<String, String> labels = new HashMap<>();
        LABEL.matcher(line.substring(brace))
                .results()
                .forEach(label -> labels.put(
                        label.group(1), ESCAPE.matcher(label.group(2)).replaceAll("$1")));
        String bound = labels.remove("le");
        double seconds = bound == null || bound.equals("+Inf") ? Double.MAX_VALUE : Double.parseDouble(bound);
        return newest.get(new Bucket(line.substring(0, brace), labels, Instruments.bucketOf(seconds)));
    }
}
