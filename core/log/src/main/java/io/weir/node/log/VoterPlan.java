package io.weir.node.log;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Decides the next change of the voters. Pure. A timeout alone never removes one: that takes a successor, an orderly stop or an operator.
 *
 * @param heard the last word of each node of this history, and of those that have none
 * @param regions gives the region for the name of a node; an empty text if it has none
 */
record VoterPlan(String self, Group group, List<Heard> heard, UnaryOperator<String> regions) {
    enum Action {
        ADMIT,
        PROMOTE,
        REMOVE,
        /** Removes a stopped voter once a majority has answered. The others may count as alive for seconds after a loss. */
        RETIRE,
        HAND_OVER
    }

    record Step(Action action, VoterId node) {}

    /**
     * @param alive it has spoken in the last seconds
     * @param admissible it is a member of this node's cluster
     */
    record Heard(Peer peer, boolean alive, boolean admissible) {}

    /** For the leader. It never removes itself, since the library would go on counting its vote. */
    Optional<Step> next() {
        return forStop().or(this::forSuccessors).or(this::forLearners).or(this::forNewcomers);
    }

    /** Whether the others need nothing more from a node that stops. */
    boolean mayStop(boolean leads) {
        List<VoterId> staying = staying();
        long alive = group.voters().stream().filter(this::isAlive).count();
        return staying.isEmpty()
                || !group.isMajority(alive)
                || !leads && (!group.votes(self) || group.isMajority(staying.size()) && !resigns(self));
    }

    private Optional<Step> forStop() {
        List<VoterId> staying = staying();
        if (staying.isEmpty() || group.voters().stream().noneMatch(voter -> is(voter, Peer.Phase.LEAVING))) {
            return Optional.empty();
        }
        if (staying.stream().noneMatch(voter -> voter.id().equals(self))) {
            return staying.stream()
                    .max(Comparator.comparingLong(this::stored))
                    .map(voter -> new Step(Action.HAND_OVER, voter));
        }
        // Those that are away go first, or the others would need them for the next step. One that is leaving may be
        // gone already.
        return group.voters().stream()
                .filter(voter -> !staying.contains(voter))
                .filter(voter -> !group.isMajority(staying.size()) || resigns(voter.id()))
                .min(Comparator.comparing((VoterId voter) -> !isRelieved(voter, staying))
                        .thenComparing(this::isAlive)
                        .thenComparing(voter -> !is(voter, Peer.Phase.LEAVING)))
                .map(voter -> new Step(Action.REMOVE, voter));
    }

    private boolean resigns(String id) {
        return heard.stream()
                .map(Heard::peer)
                .anyMatch(peer ->
                        peer.id().equals(id) && peer.presence().candidacy().equals(Peer.Candidacy.RESIGNS));
    }

    /** Whether its region keeps a voter, and its removal is enough for a majority. A region that is cut off then keeps its seat. */
    private boolean isRelieved(VoterId voter, List<VoterId> staying) {
        return !region(voter).isEmpty()
                && staying.size() * 2 >= group.voters().size()
                && staying.stream().map(this::region).anyMatch(region(voter)::equals);
    }

    private String region(VoterId node) {
        return regions.apply(name(node));
    }

    /** A node that returns quickly with an empty disk may vote while its former self still counts as alive. */
    private Optional<Step> forSuccessors() {
        List<VoterId> oldestFirst = group.members();
        return group.voters().stream()
                .filter(this::isAlive)
                .flatMap(successor -> of(successor)
                        .flatMap(one -> predecessor(one.peer()))
                        .filter(former -> oldestFirst.indexOf(former) < oldestFirst.indexOf(successor))
                        .stream())
                .findFirst()
                .map(former -> new Step(Action.REMOVE, former));
    }

    private Optional<Step> forLearners() {
        for (VoterId learner : learners()) {
            if (!is(learner, Peer.Phase.RUNNING) || hasLostAppointment(learner)) {
                return Optional.of(new Step(Action.REMOVE, learner));
            }
            if (stored(learner) >= group.index() && !waitsForPredecessor(learner)) {
                return Optional.of(seat(learner));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether the voter that this learner was to replace runs again. Their region could have half of the votes with both of them, so
     * that its loss would end the majority. The learner resigns when that voter is back in the cluster.
     */
    private boolean waitsForPredecessor(VoterId learner) {
        String predecessor = candidacy(learner).succeeds();
        return !region(learner).isEmpty() && staying().stream().map(this::name).anyMatch(predecessor::equals);
    }

    /** A learner that has restarted does not know whom it replaces. In a region it has to ask for its role again. */
    private boolean hasLostAppointment(VoterId learner) {
        return !region(learner).isEmpty() && !candidacy(learner).stands();
    }

    private Peer.Candidacy candidacy(VoterId node) {
        return of(node).map(one -> one.peer().presence().candidacy()).orElse(Peer.Candidacy.NONE);
    }

    /**
     * A learner that has caught up takes the place of its predecessor, or else of a voter that was stopped in order. Until then that
     * voter stays, because its copy of the log is needed if it returns and another one is lost.
     */
    private Step seat(VoterId learner) {
        return of(learner)
                .flatMap(one -> predecessor(one.peer()))
                .map(former -> new Step(Action.REMOVE, former))
                .or(() -> stoppedInOrder(region(learner)).map(former -> new Step(Action.RETIRE, former)))
                .orElseGet(() -> new Step(Action.PROMOTE, learner));
    }

    /** One at a time. A node's former self goes first, because its log is lost. */
    private Optional<Step> forNewcomers() {
        return heard.stream()
                .filter(one -> one.alive()
                        && one.admissible()
                        && one.peer().presence().candidacy().stands()
                        && learners().stream().allMatch(this::waitsForPredecessor))
                .map(Heard::peer)
                .filter(peer -> peer.stored() == 0 && peer.phase() == Peer.Phase.RUNNING && !group.has(peer.id()))
                .min(Comparator.comparing(Peer::name))
                .map(peer -> away(peer.name())
                        .map(former -> new Step(Action.REMOVE, former))
                        .orElseGet(() -> new Step(Action.ADMIT, new VoterId(peer.id(), peer.name()))));
    }

    /** Its former self, or the voter that it was appointed to replace. */
    private Optional<VoterId> predecessor(Peer peer) {
        return away(peer.name()).or(() -> away(peer.presence().candidacy().succeeds()));
    }

    /** The voter with this name, if it does not run. */
    Optional<VoterId> away(String name) {
        return group.voters().stream()
                .filter(voter -> name(voter).equals(name)
                        && !isAlive(voter)
                        && !voter.id().equals(self))
                .findFirst();
    }

    private Optional<VoterId> stoppedInOrder(String region) {
        return group.voters().stream()
                .filter(voter -> region(voter).isEmpty() || region(voter).equals(region))
                .filter(voter -> !voter.id().equals(self))
                .filter(voter -> of(voter)
                        .filter(one -> one.peer().phase() == Peer.Phase.GONE)
                        .isPresent())
                .findFirst();
    }

    String name(VoterId voter) {
        return of(voter).map(one -> one.peer().name()).orElse(voter.name());
    }

    private List<VoterId> learners() {
        return group.members().stream()
                .filter(member -> !group.voters().contains(member))
                .toList();
    }

    private List<VoterId> staying() {
        return group.voters().stream()
                .filter(voter -> is(voter, Peer.Phase.RUNNING))
                .toList();
    }

    private boolean is(VoterId node, Peer.Phase phase) {
        return of(node).filter(one -> one.alive() && one.peer().phase() == phase)
                .isPresent();
    }

    boolean isAlive(VoterId node) {
        return of(node).filter(one -> one.alive() && one.peer().phase() != Peer.Phase.GONE)
                .isPresent();
    }

    private long stored(VoterId node) {
        return of(node).map(one -> one.peer().stored()).orElse(0L);
    }

    Optional<Heard> of(VoterId node) {
        return heard.stream().filter(one -> one.peer().id().equals(node.id())).findFirst();
    }
}
