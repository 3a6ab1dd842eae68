package io.weir.node.status;

import io.weir.config.controller.Controller;
import io.weir.config.model.ClosedRoute;
import io.weir.node.admin.ConfigService;
import io.weir.node.state.FormerRoutes;
import io.weir.protocol.admin.StatusReport.Finding;
import io.weir.protocol.admin.UsageReport;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What recent changes of the configuration have caused. Pure. */
final class RevisionFindings {
    static final Duration RECENT = Duration.ofMinutes(15);
    static final int MAX_ROUTES = 5;
    private static final int MAX_CLOSED = 20;

    private RevisionFindings() {}

    /** @param byRoute also by outcome */
    static List<Finding> ofUnrouted(UsageReport byRoute, FormerRoutes former) {
        return byRoute.rows().stream()
                .filter(row -> row.figures().unrouted() > 0)
                .sorted(Comparator.comparingLong(row -> -row.figures().unrouted()))
                .flatMap(row ->
                        former.named(row.key().getOrDefault("route", "")).filter(route -> isAfter(row, route)).stream()
                                .map(route -> {
                                    long count = row.figures().unrouted();
                                    long percent = Math.round(
                                            100.0 * count / byRoute.total().requests());
                                    return new Finding(
                                            percent >= 5 && count >= 5 ? Finding.CRITICAL : Finding.WARNING,
                                            "revision",
                                            Long.toString(route.revision()),
                                            "left requests without a route: " + count
                                                    + (count == 1 ? " recent one (" : " recent ones (") + percent
                                                    + " %) that "
                                                    + route.route() + " served before. "
                                                    + (Controller.hasNamed(route.route())
                                                            ? "To undo it, change the objects in Kubernetes"
                                                            : "To undo: weir revert " + route.revision()),
                                            Instant.ofEpochSecond(route.sinceMillis() / 1000)
                                                    .toString(),
                                            "");
                                }))
                .limit(MAX_ROUTES)
                .toList();
    }

    /** The revision that repairs a route changes it too, and must not be blamed for the requests before it. */
    private static boolean isAfter(UsageReport.Row row, FormerRoutes.Former change) {
        return row.last() != null && Instant.parse(row.last()).toEpochMilli() > change.sinceMillis() + 100;
    }

    /** The first few, by name. */
    static List<Finding> ofClosed(Map<String, ClosedRoute> closed) {
        return closed.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_CLOSED)
                .map(route -> new Finding(
                        Finding.CRITICAL,
                        "route",
                        route.getKey(),
                        "is closed" + (closed.size() > MAX_CLOSED ? ", as one of " + closed.size() : "") + ": "
                                + route.getValue(),
                        "",
                        ""))
                .toList();
    }

    static Optional<Finding> ofRollback(List<ConfigService.Revision> history, Instant now) {
        return history.stream()
                .filter(revision -> revision.author().equals(ConfigService.Origin.AUTOMATIC_ROLLBACK))
                .filter(revision -> Instant.ofEpochMilli(revision.atMillis()).isAfter(now.minus(RECENT)))
                .max(Comparator.comparingLong(ConfigService.Revision::number))
                .map(revision -> new Finding(
                        Finding.WARNING,
                        "revision",
                        revision.id(),
                        "is an automatic rollback: " + revision.note().message(),
                        Instant.ofEpochSecond(revision.atMillis() / 1000).toString(),
                        ""));
    }
}
