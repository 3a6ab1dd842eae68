package io.weir.node.log;

import io.weir.node.cluster.decide.NodeLife.Standing;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** One actor system of a {@link Machine}, with Pekko's membership as {@code pekko.conf} and {@code IsolatedSideStays} set it up. */
final class ModelSystem {
    private static final long UNREACHABLE_MILLIS = 3_500;
    private static final long UNREACHABLE_IN_REGIONS_MILLIS = 6_000;
    private static final long STABLE_MILLIS = 2_000;
    private static final long JOINING_PATIENCE_MILLIS = 20_000;
    private static final long DENIED_MILLIS = 6_000;
    /** A handshake, the search for a seed, and the join itself. */
    private static final int TRIPS_OF_A_JOIN = 4;

    final Machine.Run run;
    final long uid;
    /** With this one, in the order of their joins. */
    final Map<ModelSystem, Standing> members = new LinkedHashMap<>();

    final ModelRoster roster;
    final ModelRemovals removals;
    boolean ended;

    private final World world;
    private final Set<ModelSystem> removed = new HashSet<>();
    /** The removed ones that this system has had as members. Pekko passes no quarantine on to a node that joins later. */
    private final Set<ModelSystem> quarantined = new HashSet<>();

    private final Map<ModelSystem, Long> heardMillis = new HashMap<>();
    private long tickMillis;
    private String joining = "";
    private long joinMillis;
    private long knownMillis;

    ModelSystem(World world, Machine.Run run) {
        this.world = world;
        this.run = run;
        uid = world.nextNumber();
        roster = new ModelRoster(world, this);
        removals = new ModelRemovals(world, this);
    }

    static Optional<ModelSystem> at(World world, String address) {
        return world.machines.stream()
                .filter(machine -> machine.address.equals(address) && machine.runs())
                .map(machine -> ModelLife.of(machine).system)
                .filter(ModelSystem::runs)
                .findFirst();
    }

    Machine machine() {
        return run.machine();
    }

    boolean runs() {
        return !ended && run.isCurrent();
    }

    Standing standing() {
        return members.getOrDefault(this, Standing.OUTSIDE);
    }

    /** No message passes between a member and one that has seen its removal. */
    boolean reaches(String address) {
        return runs()
                && at(world, address)
                        .filter(other -> !quarantined.contains(other) && !other.quarantined.contains(this))
                        .isPresent();
    }

    private boolean isConnectedTo(ModelSystem other) {
        return world.connects(machine(), other.machine()) && world.connects(other.machine(), machine());
    }

    /** A frozen process does not reply. */
    private boolean hears(ModelSystem other) {
        return other.runs() && isConnectedTo(other) && world.now - other.tickMillis <= 2 * ModelLife.TICK_MILLIS;
    }

    private boolean hasClosedItsPort(ModelSystem other) {
        return !other.runs() && isConnectedTo(other) && world.regionOf(other.machine()) == world.regionOf(machine());
    }

    private long unreachableMillis(ModelSystem other) {
        long limit = world.roundTripMillis == 0 ? UNREACHABLE_MILLIS : UNREACHABLE_IN_REGIONS_MILLIS;
        return world.now - heardMillis.getOrDefault(other, world.now) - limit;
    }

    boolean isReachable(ModelSystem other) {
        return other.equals(this) || unreachableMillis(other) < 0 && !hasClosedItsPort(other);
    }

    boolean isIsolated() {
        List<Long> voters = run.lastStatus().stream()
                .flatMap(status -> status.voters().stream())
                .map(LogStatus.Voting::uid)
                .toList();
        long reached = members.keySet().stream()
                .filter(member -> isReachable(member) && (voters.isEmpty() || voters.contains(member.uid)))
                .count();
        return !members.isEmpty() && 2 * reached <= (voters.isEmpty() ? members.size() : voters.size());
    }

    void join(String address) {
        if (address.equals(machine().address)) {
            members.putIfAbsent(this, Standing.MEMBER);
        } else if (!address.equals(joining)) {
            joining = address;
            joinMillis = world.now;
        }
    }

    void tick() {
        if (world.now - tickMillis > 2 * ModelLife.TICK_MILLIS) {
            heardMillis.clear(); // its own pause is no silence of the others
        }
        tickMillis = world.now;
        if (members.isEmpty()) {
            at(world, joining).ifPresent(this::ask);
            return;
        }
        for (ModelSystem other : List.copyOf(members.keySet())) {
            heardMillis.putIfAbsent(other, world.now);
            if (!other.equals(this) && hears(other) && members.containsKey(other)) {
                heardMillis.put(other, world.now);
                merge(other);
            }
        }
        removals.tick();
        watchJoin();
        if (standing() == Standing.MEMBER) {
            if (hasVoters(true)) {
                removeLost();
            }
            if (members.keySet().stream().noneMatch(removals::isReported)
                    && members.keySet().stream().allMatch(other -> other.equals(this) || hears(other))) {
                members.replaceAll((_, _) -> Standing.MEMBER);
            }
        }
    }

    /** As {@code JoinWatch}. */
    private void watchJoin() {
        List<ModelSystem> heard = members.keySet().stream()
                .filter(other -> !other.equals(this) && hears(other))
                .toList();
        if (standing() != Standing.JOINING
                || heard.isEmpty()
                || heard.stream().anyMatch(other -> other.members.containsKey(this))) {
            knownMillis = world.now;
        } else if (world.now - knownMillis >= DENIED_MILLIS) {
            ModelLife.of(machine()).joinAgain();
        }
    }

    private void ask(ModelSystem seed) {
        if (!hears(seed) || seed.standing() != Standing.MEMBER || seed.removed.contains(this)) {
            joinMillis = world.now;
        } else if (world.now - joinMillis >= 2 * TRIPS_OF_A_JOIN * world.distanceMillis(machine(), seed.machine())) {
            // Pekko downs an earlier member with the same address.
            List.copyOf(seed.members.keySet()).stream()
                    .filter(member -> member.machine().equals(machine()))
                    .forEach(seed::remove);
            knownMillis = world.now;
            seed.members.put(this, Standing.JOINING);
            members.putAll(seed.members);
            removed.addAll(seed.removed);
        }
    }

    private void merge(ModelSystem other) {
        if (other.removed.contains(this)) {
            members.remove(this);
            if (ModelLife.of(machine()).link.isPresent()) {
                // Pekko ends the system of a removed member, also while a promoted node still has its link.
                ModelLife.of(machine()).joinAgain();
            }
        } else if (other.members.containsKey(this) && members.containsKey(this)) {
            removed.addAll(other.removed);
            members.keySet().stream().filter(removed::contains).forEach(quarantined::add);
            other.members.forEach((member, standing) ->
                    members.merge(member, standing, (own, theirs) -> own == Standing.MEMBER ? own : theirs));
            members.keySet().removeAll(removed);
            roster.merge(other.roster);
            removals.merge(other.removals);
        }
    }

    private void removeLost() {
        List<ModelSystem> due = members.keySet().stream().filter(this::isDue).toList();
        boolean needsOutsider = !hasVoters(false);
        List<ModelSystem> byLog = due.stream()
                .filter(member -> needsOutsider && !hasClosedItsPort(member) && !hasRestarted(member))
                .toList();
        due.stream().filter(member -> !byLog.contains(member)).forEach(this::remove);
        if (!byLog.isEmpty()) {
            removals.propose(byLog);
        }
    }

    /** @param outsiders whether voters count that have restarted */
    private boolean hasVoters(boolean outsiders) {
        return run.lastStatus()
                .filter(status -> 2
                                * status.voters().stream()
                                        .filter(voter -> isHere(voter, status, outsiders))
                                        .count()
                        > status.voters().size())
                .isPresent();
    }

    private boolean isHere(LogStatus.Voting voter, LogStatus status, boolean outsiders) {
        return members.keySet().stream()
                .filter(member -> member.uid == voter.uid() && (outsiders || members.get(member) == Standing.MEMBER))
                .findFirst()
                .map(member -> member.equals(this) || !removals.isReported(member))
                .orElse(outsiders && voter.alive() && status.hasLeader());
    }

    private boolean hasRestarted(ModelSystem member) {
        return run.lastStatus().stream()
                .flatMap(status -> status.alive().stream())
                .anyMatch(peer -> peer.name().equals(member.machine().name)
                        && peer.presence().uid() != member.uid);
    }

    private boolean isDue(ModelSystem member) {
        long patience = members.get(member) == Standing.JOINING && !hasRestarted(member) ? JOINING_PATIENCE_MILLIS : 0;
        return !member.equals(this)
                && removals.isMissedByAll(member)
                && (hasClosedItsPort(member) || unreachableMillis(member) >= STABLE_MILLIS + patience);
    }

    /** The members that it does not reach remove it later, like one that has crashed. */
    void leave() {
        List.copyOf(members.keySet()).stream()
                .filter(other -> !other.equals(this) && hears(other))
                .forEach(other -> other.remove(this));
    }

    void remove(ModelSystem member) {
        world.trace(machine().name + " removes " + member.machine().name);
        members.remove(member);
        removed.add(member);
        quarantined.add(member);
    }
}
