package io.weir.node.soak;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.weir.node.testkit.ProcessCluster;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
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
 * @param auditBytes the recent audit entries as JSON. A node holds up to 11,000, so a soak test may end before they stop growing
 * @param classes the live bytes of each class
 */
record Footprint(int revision, Map<Resource, Long> values, long auditBytes, Map<String, Long> classes) {
    private static final long MIB = 1 << 20;
    private static final Pattern HISTOGRAM_LINE = Pattern.compile(" *\\d+: +\\d+ +(\\d+) +(\\S+).*");

    /** A core node holds an entry as a voter and as a reader, and has it on disk in the log and in a snapshot. */
    private static final int AUDIT_COPIES = 2;

    /** Folders that are meant to grow, up to a size or an age of their own. */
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

    static Footprint of(ProcessCluster cluster, int node, Path dataDir, int revision)
            throws IOException, InterruptedException {
        List<String> metrics = cluster.get(node, "/metrics")
                .lines()
                .filter(line -> !line.startsWith("#"))
                .toList();
        Map<String, Long> classes = liveClasses(cluster.node(node).pid());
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
                auditBytes(cluster, node),
                classes);
    }

    private static long auditBytes(ProcessCluster cluster, int node) throws IOException {
        long bytes = 0;
        String after = "0";
        while (!after.isEmpty()) {
            String page = cluster.get(node, "/v1/audit?limit=1000&after=" + after);
            bytes += page.length();
            after = new ObjectMapper().readTree(page).path("next").asText();
        }
        return bytes;
    }

    private static long gauge(List<String> metrics, String name) {
        return metrics.stream()
                .filter(line -> line.startsWith(name + " "))
                .map(line -> (long) Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no metric " + name));
    }

    /** The serial collector leaves gaps, which count as arrays, except in every fourth full collection. */
    private static Map<String, Long> liveClasses(long pid) throws IOException, InterruptedException {
        List<Map<String, Long>> histograms = new ArrayList<>();
        while (histograms.size() < 4) {
            histograms.add(histogram(pid));
        }
        return Collections.min(histograms, Comparator.comparingLong(Footprint::total));
    }

    private static long total(Map<String, Long> classes) {
        return classes.values().stream().mapToLong(Long::longValue).sum();
    }

    private static Map<String, Long> histogram(long pid) throws IOException, InterruptedException {
        Process jcmd = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                        Long.toString(pid),
                        "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        String output = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(jcmd.waitFor()).as(output).isZero();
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
                        .filter(child -> !RECORDS.contains(child.getName()))
                        .mapToLong(Footprint::size)
                        .sum();
    }

    long get(Resource resource) {
        return Objects.requireNonNull(values.get(resource));
    }

    private long withoutAudit(Resource resource) {
        return get(resource) - (resource == Resource.HEAP || resource == Resource.DISK ? AUDIT_COPIES * auditBytes : 0);
    }

    /** The resources that are larger in the last third of the samples than in the second. The first is for tables to fill. */
    static List<Resource> growing(List<Footprint> samples) {
        int third = samples.size() / 3;
        List<Footprint> middle = samples.subList(samples.size() - 2 * third, samples.size() - third);
        List<Footprint> last = samples.subList(samples.size() - third, samples.size());
        // The entries of the log since its last snapshot come and go. A short run has only seen them come.
        long logEntries = middle.get(0).revision > 1_000 ? 2 * MIB : 0;
        return Stream.of(Resource.values())
                .filter(resource -> median(last, resource) - median(middle, resource)
                        > resource.noise + (resource == Resource.HEAP ? logEntries : 0))
                .toList();
    }

    private static long median(List<Footprint> samples, Resource resource) {
        return samples.stream()
                .mapToLong(sample -> sample.withoutAudit(resource))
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
                        .collect(Collectors.joining())
                + "%14s".formatted("audit");
    }

    String row() {
        return "%8d".formatted(revision)
                + Stream.of(Resource.values())
                        .map(resource -> "%,14d".formatted(get(resource)))
                        .collect(Collectors.joining())
                + "%,14d".formatted(auditBytes);
    }
}
