package io.weir.node.status;

import io.weir.protocol.admin.StatusReport.Finding;
import io.weir.protocol.admin.UsageReport;
import io.weir.protocol.admin.UsageReport.Figures;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds endpoints that count as healthy, but hang, or fail or are slow while others of their upstream are not. Pure. */
final class EndpointFindings {
    private static final int MIN_REQUESTS = 5;
    private static final int MAX_FINDINGS = 10;
    private static final int SLOWER = 5;
    private static final int MIN_SLOW_MILLIS = 100;

    private EndpointFindings() {}

    /** @param recent by upstream and endpoint */
    static List<Finding> of(UsageReport recent) {
        return recent.rows().stream()
                .filter(row -> !endpoint(row).isEmpty()
                        && !endpoint(row).startsWith("(")
                        && row.figures().requests() >= MIN_REQUESTS)
                .collect(Collectors.groupingBy(row -> row.key().getOrDefault("upstream", "")))
                .entrySet()
                .stream()
                .flatMap(upstream -> {
                    List<Figures> all = upstream.getValue().stream()
                            .map(UsageReport.Row::figures)
                            .toList();
                    // Quick errors are no measure for the others.
                    Optional<Figures> usual = median(all.stream()
                            .filter(one -> !isOften(one.errors() + one.abandoned(), one))
                            .toList());
                    return upstream.getValue().stream().flatMap(row -> trouble(row.figures(), usual).stream()
                            .map(text -> new Finding(
                                    Finding.WARNING,
                                    "endpoint",
                                    upstream.getKey() + "/" + endpoint(row),
                                    text,
                                    "",
                                    "")));
                })
                .sorted(Comparator.comparing(Finding::name))
                .limit(MAX_FINDINGS)
                .toList();
    }

    private static String endpoint(UsageReport.Row row) {
        return row.key().getOrDefault("endpoint", "");
    }

    /** By latency; of two, the faster. */
    private static Optional<Figures> median(List<Figures> all) {
        return all.stream()
                .sorted(Comparator.comparingDouble(Figures::p50Millis))
                .skip(Math.max(0, all.size() - 1) / 2)
                .findFirst();
    }

    private static boolean isOften(long count, Figures of) {
        return count >= MIN_REQUESTS && count * 5 >= of.requests();
    }

    private static Optional<String> trouble(Figures own, Optional<Figures> usual) {
        if (isOften(own.abandoned(), own)) {
            return Optional.of(
                    "hanging: clients gave up on " + own.abandoned() + " of " + own.requests() + " requests");
        }
        if (usual.isPresent() && isOften(own.errors(), own)) {
            return Optional.of(
                    "failing: " + own.errors() + " of " + own.requests() + " requests, unlike other endpoints");
        }
        return usual.filter(others -> own.p50Millis() >= Math.max(MIN_SLOW_MILLIS, SLOWER * others.p50Millis()))
                .map(others -> "slow: median " + Math.round(own.p50Millis()) + " ms, others "
                        + Math.round(others.p50Millis()) + " ms");
    }
}
