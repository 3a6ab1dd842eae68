package io.weir.node.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.audit.AuditRows;
import io.weir.node.testkit.JvmChild;
import io.weir.node.testkit.ProcessCluster;
import java.io.File;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a node holds after a revision.
 *
 * @param classes the live bytes of each class
 */
record Footprint(int revision, Map<Resource, Long> values, Map<String, Long> classes) {
    /**
     * Makes each full collection complete. Otherwise it leaves gaps, which count as arrays, and 3 MB of the JDK's soft references,
     * whose release in the middle of a run would hide a leak of that size.
     */
    static final String JVM_FLAGS = "-XX:MarkSweepAlwaysCompactCount=1 -XX:SoftRefLRUPolicyMSPerMB=0";

    private static final long MIB = 1 << 20;
    private static final Pattern HISTOGRAM_LINE = Pattern.compile(" *\\d+: +\\d+ +(\\d+) +(\\S+).*");

    /** Folders that are meant to grow, up to a size or an age of their own. So is the table of audit entries. */
    private static final Set<String> RECORDS = Set.of("audit", "usage", "errors");

    enum Resource {
        HEAP(2 * MIB),
        BUFFERS(4 * MIB),
        DESCRIPTORS(50),
        THREADS(10),
        /** Without the buckets of histograms. */
        SERIES(1_000),
        DISK(8 * MIB);

        /** The difference between two samples that is no growth. */
        final long noise;

        Resource(long noise) {
            this.noise = noise;
        }
    }

    static Footprint of(ProcessCluster cluster, int node, Path dataDir, int revision) {
        List<String> metrics = cluster.get(node, "/metrics")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
        Map<String, Long> classes = liveClasses(cluster.node(node));
        return new Footprint(
                revision,
                Map.of(
                        Resource.HEAP, total(classes),
                        Resource.BUFFERS, gauge(metrics, "weir_network_buffers_bytes"),
                        Resource.DESCRIPTORS, gauge(metrics, "weir_process_open_files"),
                        Resource.THREADS, gauge(metrics, "weir_jvm_threads"),
                        Resource.SERIES,
                                metrics.stream()
                                        .filter(line -> !line.contains("_bucket{"))
                                        .count(),
                        Resource.DISK, size(dataDir.toFile())),
                classes);
    }

    private static long gauge(List<String> metrics, String name) {
        return metrics.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no metric " + name));
    }

    /** The JVM skips the collection while native code holds an array, so this takes the smaller of two histograms. */
    private static Map<String, Long> liveClasses(JvmChild node) {
        return Collections.min(List.of(histogram(node), histogram(node)), Comparator.comparingLong(Footprint::total));
    }

    private static long total(Map<String, Long> classes) {
        return classes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<String, Long> histogram(JvmChild node) {
        String output = node.jcmd("GC.class_histogram");
        assertThat(output).contains("Total");
        return output.lines()
                .map(HISTOGRAM_LINE::matcher)
                .filter(Matcher::matches)
                .collect(Collectors.toMap(line -> line.group(2), line -> Long.parseLong(line.group(1)), Long::sum));
    }

    /** Files may be deleted meanwhile. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children)
                        .filter(child -> !RECORDS.contains(child.getName())
                                && !child.getName().startsWith(AuditRows.TABLE))
                        .mapToLong(Footprint::size)
                        .sum();
    }

    long get(Resource resource) {
        return Objects.requireNonNull(values.get(resource));
    }

    /** The resources that are larger in the last third of the samples than in the second. The first is for caches to fill. */
    static List<Resource> growing(List<Footprint> samples) {
        int third = samples.size() / 3;
        List<Footprint> middle = samples.subList(samples.size() - 2 * third, samples.size() - third);
        List<Footprint> last = samples.subList(samples.size() - third, samples.size());
        return Stream.of(Resource.values())
                .filter(resource -> median(last, resource) - median(middle, resource) > resource.noise)
                .toList();
    }

    private static long median(List<Footprint> samples, Resource resource) {
        return samples.stream()
                .mapToLong(sample -> sample.get(resource))
                .sorted()
                .toArray()[samples.size() / 2];
    }

    /** The classes that have grown most since an earlier sample. */
    String growthSince(Footprint earlier) {
        return classes.entrySet().stream()
                .map(entry ->
                        Map.entry(entry.getKey(), entry.getValue() - earlier.classes.getOrDefault(entry.getKey(), 0L)))
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(25)
                .map(entry -> "%,12d  %s%n".formatted(entry.getValue(), entry.getKey()))
                .collect(Collectors.joining());
    }

    static String heading() {
        return "%8s".formatted("revision")
                + Stream.of(Resource.values())
                        .map(resource -> "%14s".formatted(resource.name().toLowerCase(Locale.ROOT)))
                        .collect(Collectors.joining());
    }

    String row() {
        return "%8d".formatted(revision)
                + Stream.of(Resource.values())
                        .map(resource -> "%,14d".formatted(get(resource)))
                        .collect(Collectors.joining());
    }
}
