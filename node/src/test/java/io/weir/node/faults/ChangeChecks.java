package io.weir.node.faults;

import static java.util.stream.Collectors.groupingBy;

import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.ChangesEnded;
import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Fault.Kind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The promises about changes and revocations. */
final class ChangeChecks {
    private final History history;
    private final Timeline timeline;
    private final List<Change> changes;
    /** Those that tell whether a key is valid. */
    private final List<Request> reads;

    ChangeChecks(History history, Timeline timeline) {
        this.history = history;
        this.timeline = timeline;
        this.changes = history.all(Change.class);
        this.reads =
                history.requests(Route.KEY).stream().filter(Request::judgesKey).toList();
    }

    List<Violation> safety() {
        return Stream.concat(lost().stream(), forks().stream()).toList();
    }

    List<Violation> times() {
        return Stream.concat(stalls().stream(), differences().stream()).toList();
    }

    /** One violation for each change and node that contradicts it. */
    private List<Violation> lost() {
        Map<String, List<Change>> byKey = changes.stream().collect(groupingBy(Change::key));
        Map<List<Object>, Violation> found = new LinkedHashMap<>();
        for (Request read : reads) {
            contradicted(byKey.getOrDefault(read.key(), List.of()), read)
                    .filter(change -> !mayLack(read, change))
                    .ifPresent(change -> found.merge(
                            List.of(change, read.host()),
                            new Violation(
                                    Promise.CHANGES,
                                    read.host() + (read.status() == 200 ? " accepts " : " rejects ") + read.key(),
                                    read.end(),
                                    read.end(),
                                    List.of(change, read)),
                            (first, _) -> new Violation(
                                    Promise.CHANGES,
                                    first.text(),
                                    first.from(),
                                    Math.max(first.to(), read.at()),
                                    first.evidence())));
        }
        return List.copyOf(found.values());
    }

    /** The acknowledged change that a read shows not to be in effect. */
    static Optional<Change> contradicted(List<Change> ofKey, Request read) {
        return decisive(ofKey, read)
                .filter(change -> (change.operation() == Operation.ADD || change.operation() == Operation.LIFT)
                        != (read.status() == 200));
    }

    /** The change that must be in effect for a read: the last one that had begun, if it was acknowledged before the read. */
    private static Optional<Change> decisive(List<Change> ofKey, Request read) {
        return ofKey.stream()
                .filter(change -> change.at() <= read.end() && change.status() / 100 != 4)
                .reduce((_, later) -> later)
                .filter(change -> change.acknowledged() && change.end() <= read.at());
    }

    /** A process that was out of touch serves with what it has until it has recovered. A new process must catch up first. */
    private boolean mayLack(Request read, Change change) {
        Host host = read.host();
        boolean confirmed = change.isOfARevocation() && change.status() == 200
                || change.applied().contains(host.toString());
        if (history.regions
                && timeline.mayHaveStartedAlone(host, read.at())
                && host.neighbours().stream().anyMatch(source -> !reached(source, change, read))) {
            return true; // it has what the voter of its region has stored
        }
        if (timeline.started(host, read.at()) >= change.end() || confirmed) {
            return false;
        }
        if (change.missing().contains(host.toString()) && timeline.settledSince(read.at()) < change.end()) {
            return true;
        }
        // A revocation is also acknowledged by a node that cannot pass it on yet.
        return !reached(host, change, read) || (change.isOfARevocation() && !reached(change.host(), change, read));
    }

    /** Whether the host was on the majority's side during the change, or has recovered at some time since. */
    private boolean reached(Host host, Change change, Request read) {
        return timeline.onMajoritySide(host, change.at(), change.end())
                || Stream.concat(timeline.faults().stream().map(fault -> fault.at() - 1), Stream.of(read.at()))
                        .filter(at -> timeline.settledSince(at) >= change.end() && at <= read.at())
                        .anyMatch(at -> !history.timed || timeline.connected(host, timeline.settledSince(at), at));
    }

    /** All acknowledged revisions form one sequence: one content for each number, and later changes have higher numbers. */
    private List<Violation> forks() {
        List<Change> revisions = changes.stream()
                .filter(change -> change.acknowledged() && change.revision() > 0)
                .toList();
        List<Violation> found = new ArrayList<>();
        for (Change later : revisions) {
            revisions.stream()
                    .takeWhile(earlier -> !earlier.equals(later))
                    .filter(earlier -> earlier.revision() == later.revision()
                            ? !earlier.detail().equals(later.detail())
                            : earlier.end() <= later.at() && earlier.revision() > later.revision())
                    .findFirst()
                    .ifPresent(earlier -> found.add(Violation.at(
                            later.end(),
                            Promise.ONE_SIDE,
                            "revision " + later.revision() + " was acknowledged after another revision "
                                    + earlier.revision(),
                            earlier,
                            later)));
        }
        return found;
    }

    /** Once the cluster has had time to recover, a majority with room on its disks accepts changes. */
    private List<Violation> stalls() {
        return changes.stream()
                .filter(Change::failed)
                .filter(change -> timeline.onMajoritySide(change.host(), change.at(), change.end()))
                .filter(this::followsARecovery)
                .filter(change -> !timeline.sometime(
                        change.at(),
                        change.end(),
                        state -> state.full().contains(change.host())
                                || timeline.side(change.host(), change.at()).stream()
                                                .filter(core -> !state.full().contains(core))
                                                .count()
                                        < 2))
                .map(change -> new Violation(
                        Promise.PROGRESS,
                        change.host() + " does not accept a change",
                        change.at(),
                        change.end(),
                        List.of(change)))
                .toList();
    }

    /** With one broken link, regions give the cluster no more time. */
    private boolean followsARecovery(Change change) {
        long last = timeline.last(change.end(), fault -> fault.kind() != Kind.FILL_DISK);
        return last < change.at() - timeline.recoveryMillis
                || timeline.brokenLinks().stream()
                        .anyMatch(link -> link.begin() == last && link.isSettled(change.at(), change.end()));
    }

    /** In the end all nodes have the same keys, also those whose change got no response. */
    private List<Violation> differences() {
        long ended = history.all(ChangesEnded.class).stream()
                .mapToLong(Event::at)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        Map<String, Request> firstOfKey = new LinkedHashMap<>();
        List<Violation> found = new ArrayList<>();
        for (Request read : reads) {
            if (read.at() >= ended && timeline.recovered(read.at(), read.end())) {
                Request first = firstOfKey.computeIfAbsent(read.key(), _ -> read);
                if (first.status() != read.status()) {
                    found.add(Violation.at(
                            read.end(),
                            Promise.AGREEMENT,
                            first.host() + " and " + read.host() + " differ about " + read.key(),
                            first,
                            read));
                }
            }
        }
        return found;
    }
}
