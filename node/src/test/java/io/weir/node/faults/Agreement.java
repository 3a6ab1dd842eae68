package io.weir.node.faults;

import io.weir.node.faults.Event.Agreed;
import io.weir.node.faults.Event.Change;
import io.weir.node.faults.Event.Operation;
import io.weir.node.faults.Event.Request;
import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Status;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Finds out whether the cluster has recovered, in a run that judges no times, and records that as {@link Agreed}. Thread-safe. */
final class Agreement {
    private final History history;
    private final Clients clients;

    /** All nodes were seen to have these. */
    private final Set<Change> verified = new HashSet<>();

    private int probes;

    Agreement(History history, Clients clients) {
        this.history = history;
        this.clients = clients;
    }

    /** Makes an attempt if the checker still excuses a node, although all faults are repaired. */
    synchronized void renew() {
        Timeline timeline = new Timeline(history);
        long now = history.now();
        boolean inDoubt = unverified().stream()
                .anyMatch(change -> change.status() == 202 || !change.missing().isEmpty());
        if (timeline.allConnected(now, now) && (inDoubt || !timeline.allConnected(timeline.settledSince(now), now))) {
            attempt();
        }
    }

    /** Returns what shows that the nodes do not agree yet. */
    synchronized Optional<Event> attempt() {
        long at = history.now();
        Optional<Event> obstacle = onAnyHost(this::lacksMembers);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        String key = "probe-" + ++probes;
        Change probe = clients.change(Host.ALL.get(probes % Host.ALL.size()), Operation.ADD, key);
        if (!probe.acknowledged()) {
            return Optional.of(probe);
        }
        List<Change> changes = unverified();
        obstacle = onAnyHost(host -> lacksChange(host, changes))
                .or(() -> onAnyHost(host -> failsRequest(host, key + "-" + host)))
                .or(() -> onAnyHost(host -> lacksMembersOrRevision(host, probe.revision())));
        if (obstacle.isEmpty()) {
            verified.addAll(changes);
            history.add(new Agreed(at, history.end()));
        }
        return obstacle;
    }

    private List<Change> unverified() {
        return history.all(Change.class).stream()
                .filter(change -> change.acknowledged() && !verified.contains(change))
                .toList();
    }

    private static Optional<Event> onAnyHost(Function<Host, Optional<Event>> obstacle) {
        return Host.ALL.stream().map(obstacle).flatMap(Optional::stream).findFirst();
    }

    private Optional<Event> lacksMembers(Host host) {
        return lacksMembersOrRevision(host, 0);
    }

    private Optional<Event> lacksMembersOrRevision(Host host, long revision) {
        Status status = clients.status(host);
        return status.isReadyWithAllMembers() && status.revision() >= revision ? Optional.empty() : Optional.of(status);
    }

    private Optional<Event> lacksChange(Host host, List<Change> changes) {
        for (String key : changes.stream().map(Change::key).distinct().toList()) {
            Request read = clients.request(host, Route.KEY, key);
            List<Change> ofKey = history.all(Change.class).stream()
                    .filter(change -> change.key().equals(key))
                    .toList();
            if (!read.judgesKey() || ChangeChecks.contradicted(ofKey, read).isPresent()) {
                return Optional.of(read);
            }
        }
        return Optional.empty();
    }

    private Optional<Event> failsRequest(Host host, String key) {
        Request request = clients.request(host, Route.CALM, key);
        return request.status() == 200 ? Optional.empty() : Optional.of(request);
    }
}
