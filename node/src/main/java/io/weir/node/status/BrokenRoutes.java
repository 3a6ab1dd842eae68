package io.weir.node.status;

import io.weir.config.change.ErrorRate;
import io.weir.node.admin.ConfigService.Revision;
import io.weir.protocol.admin.ConfigReport.ObjectChange;
import io.weir.protocol.admin.StatusReport.Finding;
import io.weir.protocol.admin.UsageReport;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds routes whose share of 4xx and 5xx has risen with a recent revision, and is still high. Pure. */
final class BrokenRoutes {
    private static final Duration BASELINE = Duration.ofMinutes(5);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    /** The current minute is judged once it has this many requests. */
    private static final int MIN_REQUESTS = 10;

    private BrokenRoutes() {}

    /** The revisions to examine, the oldest first. */
    static List<Revision> recent(List<Revision> history, Instant now) {
        return history.stream()
                .filter(revision -> revision.number() > 1 && revision.note().changed() > 0)
                .filter(revision -> time(revision).isAfter(now.minus(RevisionFindings.RECENT)))
                .sorted(Comparator.comparingLong(Revision::number))
                .toList();
    }

    /** Where the report for these revisions must begin. */
    static Instant from(List<Revision> recent) {
        return minute(recent.getFirst()).minus(BASELINE);
    }

    /** @param byRoute with a row for each minute */
    static List<Finding> of(List<Revision> recent, UsageReport byRoute, Instant now) {
        Map<String, NavigableMap<Instant, ErrorRate>> routes = new TreeMap<>();
        for (UsageReport.Row row : byRoute.rows()) {
            String route = row.key().getOrDefault("route", "");
            if (row.time() != null && !route.isEmpty()) {
                // Requests that have lost their route have a finding of their own.
                UsageReport.Figures all = row.figures();
                routes.computeIfAbsent(route, _ -> new TreeMap<>())
                        .put(
                                OffsetDateTime.parse(row.time()).toInstant(),
                                new ErrorRate(
                                        all.requests() - all.unrouted(),
                                        all.errors() + all.clientErrors() - all.unrouted()));
            }
        }
        return routes.entrySet().stream()
                .flatMap(route -> judge(route.getKey(), route.getValue(), recent, now).stream())
                .limit(RevisionFindings.MAX_ROUTES)
                .toList();
    }

    private static Optional<Finding> judge(
            String route, NavigableMap<Instant, ErrorRate> minutes, List<Revision> recent, Instant now) {
        Instant current = now.truncatedTo(ChronoUnit.MINUTES);
        Instant judged = sum(minutes, current, MINUTE).requests() >= MIN_REQUESTS ? current : current.minus(MINUTE);
        ErrorRate latest = sum(minutes, judged, MINUTE.multipliedBy(2));
        List<Revision> suspects = recent.stream()
                .filter(revision -> mayAffect(revision, route))
                .filter(revision -> {
                    ErrorRate before = before(minutes, revision);
                    // A rise that began later has another cause.
                    return latest.isFarAbove(before)
                            && sum(minutes, minute(revision), MINUTE.multipliedBy(2))
                                    .isClearlyAbove(before);
                })
                .sorted(Comparator.comparing(revision -> !names(revision, route)))
                .toList();
        if (suspects.isEmpty()) {
            return Optional.empty();
        }
        Revision first = suspects.getFirst();
        // The minute of a repair still has the failures before it.
        if (recent.stream()
                .anyMatch(later -> later.number() > first.number()
                        && changesSame(first, later)
                        && !minute(later).isBefore(judged))) {
            return Optional.empty();
        }
        String others = suspects.stream()
                .skip(1)
                .filter(other -> minute(other).equals(minute(first)) || !names(first, route))
                .map(Revision::id)
                .collect(Collectors.joining(", "));
        return Optional.of(new Finding(
                Finding.WARNING,
                "revision",
                first.id(),
                "may have broken requests that " + route + " served before: " + percent(latest)
                        + " get 4xx or 5xx now, and "
                        + percent(before(minutes, first)) + " before"
                        + (others.isEmpty() ? "" : " (also possible: revision " + others + ")")
                        + (first.byController()
                                ? ". To undo it, change the objects in Kubernetes"
                                : ". To undo: weir revert " + first.id()),
                time(first).truncatedTo(ChronoUnit.SECONDS).toString(),
                ""));
    }

    /** False if the revision has only changed other routes, or added consumers. */
    private static boolean mayAffect(Revision revision, String route) {
        return names(revision, route)
                || revision.note().changed() > revision.note().objects().size()
                || revision.note().objects().stream()
                        .anyMatch(object -> object.change().equals("added")
                                ? !object.section().equals("consumers")
                                : !isRoute(object));
    }

    private static boolean names(Revision revision, String route) {
        return revision.note().objects().stream()
                .anyMatch(object ->
                        isRoute(object) && (route.equals(object.name()) || route.startsWith(object.name() + "/")));
    }

    private static boolean isRoute(ObjectChange object) {
        return object.section().equals("routes") || object.section().equals("apis");
    }

    private static boolean changesSame(Revision one, Revision other) {
        return one.note().objects().stream()
                .anyMatch(object -> other.note().objects().stream()
                        .anyMatch(again -> again.section().equals(object.section())
                                && again.name().equals(object.name())));
    }

    private static ErrorRate before(NavigableMap<Instant, ErrorRate> minutes, Revision revision) {
        return sum(minutes, minute(revision).minus(BASELINE), BASELINE);
    }

    private static ErrorRate sum(NavigableMap<Instant, ErrorRate> minutes, Instant from, Duration length) {
        return minutes.subMap(from, from.plus(length)).values().stream().reduce(ErrorRate.NONE, ErrorRate::plus);
    }

    private static Instant time(Revision revision) {
        return Instant.ofEpochMilli(revision.atMillis());
    }

    private static Instant minute(Revision revision) {
        return time(revision).truncatedTo(ChronoUnit.MINUTES);
    }

    private static String percent(ErrorRate rate) {
        return Math.round(100 * rate.share()) + " %";
    }
}
