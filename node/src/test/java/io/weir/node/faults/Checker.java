package io.weir.node.faults;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.Status;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges a history. It never accuses falsely: an operation took effect at some moment between its beginning and its end, and one
 * without a response may have taken effect at any later time. It allows the exceptions that the docs name, and no others.
 *
 * <p>Safety is judged in every history, and its verdict does not depend on the speed of the machine. What has to happen in time is only
 * judged in a timed history. Other runs wait for it, and record it if it never happens.
 */
final class Checker {
    private Checker() {}

    /** Ordered by time. */
    static List<Violation> check(History history) {
        Timeline timeline = new Timeline(history);
        ChangeChecks changes = new ChangeChecks(history, timeline);
        TrafficChecks traffic = new TrafficChecks(history, timeline);
        RegionChecks regions = new RegionChecks(history, timeline);
        FeatureChecks features = new FeatureChecks(history, timeline);
        List<Violation> found = new ArrayList<>();
        found.addAll(changes.safety());
        found.addAll(features.safety());
        found.addAll(new LinkChecks(history, timeline).all());
        found.addAll(new LimitChecks(history, timeline).all());
        found.addAll(traffic.safety());
        found.addAll(OnceChecks.all(history));
        found.addAll(BudgetChecks.all(history));
        found.addAll(history.regions ? regions.safety() : List.of());
        history.all(Event.Stalled.class)
                .forEach(stall -> found.add(Violation.at(stall.at(), stall.promise(), stall.what())));
        if (history.timed) {
            found.addAll(changes.times());
            found.addAll(traffic.times());
            found.addAll(features.times());
            found.addAll(history.regions ? regions.times() : List.of());
            found.addAll(agreement(history, timeline));
            found.addAll(status(history, timeline, found));
        }
        found.sort(Comparator.comparingLong(Violation::from));
        return found;
    }

    /** After a recovery, each node is ready, has all nodes as members, and has the revisions from before the recovery. */
    private static List<Violation> agreement(History history, Timeline timeline) {
        List<Change> changes = history.all(Change.class);
        List<Violation> found = new ArrayList<>();
        Map<Host, List<Status>> byHost = history.all(Status.class).stream()
                .collect(Collectors.groupingBy(Status::host, TreeMap::new, Collectors.toList()));
        byHost.forEach((_, statuses) -> {
            List<Status> run = new ArrayList<>();
            for (Status status : statuses) {
                if (timeline.recovered(status.at(), status.end()) && !agrees(status, changes, timeline)) {
                    run.add(status);
                } else {
                    endRun(run, found);
                }
            }
            endRun(run, found);
        });
        return found;
    }

    private static boolean agrees(Status status, List<Change> changes, Timeline timeline) {
        return status.isReadyWithAllMembers()
                && changes.stream()
                        .noneMatch(change -> change.end() < status.at() - timeline.recoveryMillis
                                && change.revision() > status.revision());
    }

    private static void endRun(List<Status> run, List<Violation> found) {
        if (!run.isEmpty()) {
            Status first = run.getFirst();
            Status last = run.getLast();
            found.add(new Violation(
                    Promise.AGREEMENT,
                    first.host() + " is not ready, lacks a member, or is on an old revision",
                    first.at(),
                    last.end(),
                    Stream.<Event>of(first, last).distinct().toList()));
            run.clear();
        }
    }

    /** A node that has just lost the majority needs time to notice that. Afterwards it has that problem to report. */
    private static List<Violation> status(History history, Timeline timeline, List<Violation> broken) {
        List<Status> content = history.all(Status.class).stream()
                .filter(Status::saysNoProblems)
                .filter(status -> timeline.last(status.end(), _ -> true) < status.at() - timeline.recoveryMillis
                        || timeline.onMajoritySide(status.host(), status.at(), status.end()))
                .toList();
        return broken.stream()
                .flatMap(violation -> content.stream()
                        .filter(status -> status.at() >= violation.from() && status.end() <= violation.to())
                        .limit(1)
                        .map(status -> new Violation(
                                Promise.STATUS,
                                status.host() + " reports no problem, but " + violation.text(),
                                status.at(),
                                status.end(),
                                Stream.concat(violation.evidence().stream(), Stream.of(status))
                                        .distinct()
                                        .toList())))
                .toList();
    }
}
