package io.weir.node.status;

import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.protocol.admin.StatusReport.Finding;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Figures;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds endpoints that count as healthy, but hang, or fail or are slow while others of their upstream are not. Pure. */
final class EndpointFindings {
    private static final int MIN_REQUESTS = 5;
    private static final int MAX_FINDINGS = 10;
    private static final int SLOWER = 5;
    private static final int MIN_SLOW_MILLIS = 100;

    private EndpointFindings() {}

    /** @param recent by upstream, endpoint and the region of the node */
    static List<Finding> of(UsageReport recent, List<EndpointHealth> endpoints) {
        Map<String, String> regions = new HashMap<>();
        endpoints.stream()
                .filter(one -> !one.region().isEmpty())
                .forEach(one -> regions.put(one.upstream() + "/" + one.endpoint(), one.region()));
        Map<String, Finding> found = new TreeMap<>();
        recent.rows().stream()
                .filter(row -> !endpoint(row).isEmpty()
                        && !endpoint(row).startsWith("(")
                        && row.figures().requests() >= MIN_REQUESTS)
                .collect(Collectors.groupingBy(row -> List.of(row.key().getOrDefault("upstream", ""), origin(row))))
                .values()
                .stream()
                .flatMap(rows -> compare(rows, row -> regions.getOrDefault(name(row), origin(row))))
                .forEach(finding -> found.putIfAbsent(finding.name(), finding));
        return found.values().stream().limit(MAX_FINDINGS).toList();
    }

    /**
     * Latency includes the distance, so it is compared only among the endpoints of one region.
     *
     * @param rows the requests of one region to one upstream
     */
    private static Stream<Finding> compare(List<UsageReport.Row> rows, Function<UsageReport.Row, String> region) {
        // Quick errors are no measure for the others.
        Map<String, Optional<Figures>> usual = rows.stream()
                .filter(row -> !isOften(row.figures().errors() + row.figures().abandoned(), row.figures()))
                .collect(Collectors.groupingBy(
                        region, Collectors.collectingAndThen(Collectors.toList(), EndpointFindings::median)));
        return rows.stream()
                .flatMap(row -> trouble(
                        row.figures(), !usual.isEmpty(), usual.getOrDefault(region.apply(row), Optional.empty()))
                        .map(text -> origin(row).isEmpty() ? text : text + " (from " + origin(row) + ")")
                        .map(text -> new Finding(Finding.WARNING, "endpoint", name(row), text, "", ""))
                        .stream());
    }

    private static String name(UsageReport.Row row) {
        return row.key().getOrDefault("upstream", "") + "/" + endpoint(row);
    }

    private static String origin(UsageReport.Row row) {
        return row.key().getOrDefault("region", "");
    }

    private static String endpoint(UsageReport.Row row) {
        return row.key().getOrDefault("endpoint", "");
    }

    /** By latency; of two, the faster. */
    private static Optional<Figures> median(List<UsageReport.Row> all) {
        return all.stream()
                .map(UsageReport.Row::figures)
                .sorted(Comparator.comparingDouble(Figures::p50Millis))
                .skip(Math.max(0, all.size() - 1) / 2)
                .findFirst();
    }

    private static boolean isOften(long count, Figures of) {
        return count >= MIN_REQUESTS && count * 5 >= of.requests();
    }

    private static Optional<String> trouble(Figures own, boolean othersWork, Optional<Figures> usual) {
        if (isOften(own.abandoned(), own)) {
            return Optional.of(
                    "hanging: clients gave up on " + own.abandoned() + " of " + own.requests() + " requests");
        }
        if (othersWork && isOften(own.errors(), own)) {
            return Optional.of(
                    "failing: " + own.errors() + " of " + own.requests() + " requests, unlike other endpoints");
        }
        return usual.filter(others -> own.p50Millis() >= Math.max(MIN_SLOW_MILLIS, SLOWER * others.p50Millis()))
                .map(others -> "slow: median " + Math.round(own.p50Millis()) + " ms, others "
                        + Math.round(others.p50Millis()) + " ms");
    }
}
