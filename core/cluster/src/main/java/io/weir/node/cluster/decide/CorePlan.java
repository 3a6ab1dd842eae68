package io.weir.node.cluster.decide;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides which node becomes a core node next. It removes no voter: the log does that when the successor is there. Pure.
 *
 * @param wanted {@code weir.cluster.cores}
 * @param newcomers the core nodes that do not vote yet, and those that have just been appointed
 * @param succeeded the voters that have a successor
 */
public record CorePlan(
        int wanted, List<Voter> voters, List<Newcomer> newcomers, Set<String> succeeded, List<Candidate> candidates) {

    /** In the order in which voters get successors. */
    public enum State {
        /** It has been away for {@code weir.cluster.replace-after}. */
        GONE,
        AWAY,
        STOPPING,
        RUNNING
    }

    /** In the order of preference within a zone. */
    public enum Standing {
        /** It is starting, and has been a core node. */
        RETURNING,
        /** It is starting, and others look for the cluster at its address. */
        SEED,
        /** An edge node that has been reachable for a while. */
        STABLE,
        STARTING,
        /** An edge node that is only taken for a node that stops. */
        RECENT
    }

    public record Voter(String name, String zone, State state) {}

    public record Newcomer(String name, String zone) {}

    public record Candidate(String name, String zone, Standing standing) {}

    /** @param succeeds the voter that it replaces; empty for an additional one */
    public record Appointment(Candidate node, String succeeds) {}

    public Optional<Appointment> next() {
        Optional<Voter> replaced = leaving()
                .filter(voter -> !succeeded.contains(voter.name()))
                .min(Comparator.comparing(Voter::state).thenComparing(Voter::name));
        long staying = voters.size() - leaving().count() + newcomers.size();
        // More voters than are wanted are only kept up as far as the next failure needs it.
        boolean fragile = replaced.isPresent() && voters.size() > wanted && !isMajority(staying - 1);
        if (staying >= wanted && !fragile) {
            return Optional.empty();
        }
        return candidates.stream()
                .filter(candidate -> candidate.standing() != Standing.RECENT || stopEndsMajority())
                .min(Comparator.comparingLong((Candidate candidate) -> coresIn(candidate.zone()))
                        .thenComparing(Candidate::standing)
                        .thenComparing(Candidate::name))
                .map(node -> new Appointment(node, replaced.map(Voter::name).orElse("")));
    }

    /** Whether a voter that stops should wait, because others are about to take over. */
    public boolean handsOver() {
        return stopEndsMajority() && (!newcomers.isEmpty() || next().isPresent());
    }

    /** Whether time alone can lead to an appointment. */
    public boolean mayChange() {
        return !candidates.isEmpty() && (count(State.RUNNING) < voters.size() || voters.size() < wanted);
    }

    /** Voters that all stop together keep their roles for the next start. */
    private boolean stopEndsMajority() {
        long stopping = count(State.STOPPING);
        long running = count(State.RUNNING);
        return isMajority(running + stopping) && !isMajority(running) && (running > 0 || stopping == 1);
    }

    private Stream<Voter> leaving() {
        boolean urgent = stopEndsMajority();
        return voters.stream().filter(voter -> urgent ? voter.state() != State.RUNNING : voter.state() == State.GONE);
    }

    private long coresIn(String zone) {
        List<Voter> leaving = leaving().toList();
        return Stream.concat(
                        voters.stream()
                                .filter(voter -> !leaving.contains(voter))
                                .map(Voter::zone),
                        newcomers.stream().map(Newcomer::zone))
                .filter(zone::equals)
                .count();
    }

    private long count(State state) {
        return voters.stream().filter(voter -> voter.state() == state).count();
    }

    private boolean isMajority(long count) {
        return count * 2 > voters.size();
    }
}
