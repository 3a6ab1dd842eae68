package io.weir.node.cluster;

import io.weir.node.cluster.decide.CorePlan;
import io.weir.node.cluster.decide.CorePlan.Appointment;
import io.weir.node.cluster.decide.CorePlan.Candidate;
import io.weir.node.cluster.decide.CorePlan.Newcomer;
import io.weir.node.cluster.decide.CorePlan.Standing;
import io.weir.node.cluster.decide.CorePlan.State;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a core node remembers for the {@link CorePlan}: since when voters are away and edge nodes are there, and whom it has appointed.
 * A new leader lacks the appointments, and so may make one core node too many. Nodes are named by their names. Not thread-safe.
 */
public final class Seating {
    static final long STABLE_NANOS = Duration.ofSeconds(5).toNanos();

    /** A node that has not joined the core nodes by then leaves its seat to another. */
    static final long JOIN_NANOS = Duration.ofSeconds(45).toNanos();

    /** Before a node that has declined is asked again. */
    static final long DECLINED_NANOS = Duration.ofSeconds(2).toNanos();

    private final int wanted;
    private final boolean inPairs;
    private final long replaceNanos;
    private final Map<String, Long> awaySince = new HashMap<>();
    private final Map<String, Long> edgeSince = new HashMap<>();
    private final Map<String, Long> regionSince = new HashMap<>();
    private final Map<String, Long> declinedAt = new HashMap<>();
    private final Map<String, Granted> granted = new HashMap<>();

    /** Also of voters that are away. */
    private final Map<String, String> zones = new HashMap<>();

    private Map<String, State> voters = Map.of();
    private Set<String> cores = Set.of();
    private Map<String, String> regions = Map.of();

    public record Node(String name, String zone, long uid) {}

    private record Granted(Appointment appointment, long atNanos, boolean joined) {}

    /** @param inPairs see {@link CorePlan#inPairs} */
    public Seating(int wanted, boolean inPairs, Duration replaceAfter) {
        this.wanted = wanted;
        this.inPairs = inPairs;
        replaceNanos = replaceAfter.toNanos();
    }

    /** This node has no majority, so the absence of others means nothing. */
    public void forget() {
        awaySince.clear();
        edgeSince.clear();
        regionSince.clear();
    }

    /**
     * @param log empty before it has been read
     * @param members the reachable core nodes
     * @param edges the reachable edge nodes that may be promoted
     */
    public void observe(Optional<LogStatus> log, List<Node> members, List<Node> edges, long now) {
        Set<Long> running = members.stream().map(Node::uid).collect(Collectors.toSet());
        Set<Long> stopping = log.stream()
                .flatMap(status -> Stream.concat(Stream.of(status.self()), status.alive().stream()))
                .filter(peer -> peer.phase() != Peer.Phase.RUNNING)
                .map(peer -> peer.presence().uid())
                .collect(Collectors.toSet());
        Map<String, State> voting = new TreeMap<>();
        for (LogStatus.Voting voter : log.map(LogStatus::voters).orElse(List.of())) {
            State present = stopping.contains(voter.uid()) ? State.STOPPING : State.RUNNING;
            State state = voter.alive() || running.contains(voter.uid()) ? present : State.AWAY;
            voting.merge(voter.name(), state, (one, other) -> one == State.AWAY ? other : one);
        }
        Map<String, String> coreZones = zonesOf(members.stream().filter(core -> !stopping.contains(core.uid())));
        Map<String, String> edgeZones = zonesOf(edges.stream());
        voters = voting;
        cores = coreZones.keySet();
        zones.keySet().retainAll(voting.keySet());
        zones.putAll(edgeZones);
        zones.putAll(coreZones);
        awaySince.keySet().removeIf(name -> voting.get(name) != State.AWAY);
        voting.forEach((name, state) -> {
            if (state == State.AWAY && cores.contains(name)) {
                awaySince.put(name, now); // it has returned without its log, and waits for its admission
            } else if (state == State.AWAY) {
                awaySince.putIfAbsent(name, now);
            }
        });
        edgeSince.keySet().retainAll(edgeZones.keySet());
        edgeZones.keySet().forEach(name -> edgeSince.putIfAbsent(name, now));
        declinedAt.values().removeIf(at -> now - at > DECLINED_NANOS);
        granted.replaceAll((name, one) -> cores.contains(name) ? new Granted(one.appointment(), now, true) : one);
        granted.entrySet().removeIf(one -> isOver(one.getKey(), one.getValue(), now));
    }

    /**
     * Call after each {@link #observe}.
     *
     * @param byName of all voters, members and applicants; empty unless regions are in effect
     */
    public void locate(Map<String, String> byName, long now) {
        Map<String, String> next = new HashMap<>(byName.isEmpty() ? Map.of() : regions);
        next.keySet().retainAll(granted.keySet());
        next.putAll(byName);
        regions = next;
        Set<String> present = byName.keySet().stream()
                .filter(name -> voters.get(name) != State.AWAY)
                .map(name -> next.getOrDefault(name, ""))
                .collect(Collectors.toSet());
        regionSince.keySet().retainAll(present);
        present.forEach(region -> regionSince.putIfAbsent(region, now));
    }

    private static Map<String, String> zonesOf(Stream<Node> nodes) {
        return nodes.collect(Collectors.toMap(Node::name, Node::zone, (one, _) -> one));
    }

    private boolean isOver(String name, Granted one, long now) {
        if (!cores.contains(name)) {
            Standing standing = one.appointment().node().standing();
            boolean wasEdge = standing == Standing.STABLE || standing == Standing.RECENT;
            return one.joined() || wasEdge && !edgeSince.containsKey(name) || now - one.atNanos() > JOIN_NANOS;
        }
        return voters.containsKey(name) && !voters.containsKey(one.appointment().succeeds());
    }

    /** @param asking nodes that wait for their roles */
    public CorePlan plan(List<Candidate> asking, long now) {
        Map<String, Newcomer> newcomers = new TreeMap<>();
        cores.forEach(name -> newcomers.put(name, new Newcomer(name, zoneOf(name))));
        asking.forEach(one -> newcomers.remove(one.name()));
        granted.forEach((name, one) ->
                newcomers.put(name, new Newcomer(name, one.appointment().node().zone())));
        newcomers.keySet().removeAll(voters.keySet());

        List<Candidate> candidates = new ArrayList<>(asking);
        edgeSince.forEach((name, since) -> candidates.add(
                new Candidate(name, zoneOf(name), now - since < STABLE_NANOS ? Standing.RECENT : Standing.STABLE)));
        candidates.removeIf(one -> seatOf(one.name()).isPresent() || declinedAt.containsKey(one.name()));

        Set<String> returning = asking.stream().map(Candidate::name).collect(Collectors.toSet());
        Map<String, String> known = regions;
        return new CorePlan(
                wanted,
                inPairs,
                voters.keySet().stream()
                        .map(name -> new CorePlan.Voter(
                                name, zoneOf(name), returning.contains(name) ? State.RUNNING : stateOf(name, now)))
                        .toList(),
                List.copyOf(newcomers.values()),
                granted.values().stream()
                        .map(one -> one.appointment().succeeds())
                        .collect(Collectors.toSet()),
                candidates,
                name -> known.getOrDefault(name, ""));
    }

    private State stateOf(String voter, long now) {
        return now - awaySince.getOrDefault(voter, now) >= replaceNanos && !mayBeReturning(voter, now)
                ? State.GONE
                : voters.getOrDefault(voter, State.AWAY);
    }

    /** After a cut, edge nodes are back sooner than their region's voter, which has to join again. */
    private boolean mayBeReturning(String voter, long now) {
        String region = regions.getOrDefault(voter, "");
        return !region.isEmpty() && now - regionSince.getOrDefault(region, now) < JOIN_NANOS;
    }

    private String zoneOf(String name) {
        return zones.getOrDefault(name, "");
    }

    /** Fills all free seats, and remembers that. */
    public List<Appointment> appoint(List<Candidate> asking, long now) {
        // A voter that returns with an empty disk has as long to join as any other node.
        asking.forEach(one -> awaySince.computeIfPresent(one.name(), (_, _) -> now));
        List<Appointment> made = new ArrayList<>();
        for (Optional<Appointment> next = plan(asking, now).next();
                next.isPresent();
                next = plan(asking, now).next()) {
            granted.put(next.get().node().name(), new Granted(next.get(), now, false));
            made.add(next.get());
        }
        return made;
    }

    /** Present if the node is to be a core node: the voter that it succeeds, or an empty text. A voter succeeds itself. */
    public Optional<String> seatOf(String name) {
        return Optional.ofNullable(granted.get(name))
                .map(one -> one.appointment().succeeds())
                .or(() -> voters.containsKey(name) ? Optional.of("") : Optional.empty());
    }

    /** Whether a promotion may have to be repeated. The plan lacks that node meanwhile, and its partner may be voting already. */
    public boolean mayRepeat() {
        return inPairs && (!declinedAt.isEmpty() || granted.values().stream().anyMatch(one -> !one.joined()));
    }

    public void declined(String name, long now) {
        granted.remove(name);
        declinedAt.put(name, now);
    }
}
