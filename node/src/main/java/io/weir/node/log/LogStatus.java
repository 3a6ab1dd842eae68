package io.weir.node.log;

import java.util.List;
import java.util.Set;

/**
 * A core node's view of the log at one moment. Immutable.
 *
 * @param voters empty until this node is one of them, or has been
 * @param alive the other core nodes that have spoken in the last seconds
 * @param heard the incarnations of all that have ever spoken
 * @param failure why this node cannot store entries; empty if it can
 */
public record LogStatus(Peer self, List<Voting> voters, List<Peer> alive, Set<Long> heard, String failure) {
    /** @param incarnation 0 if it has not been heard */
    public record Voting(String name, long incarnation, boolean alive) {}

    public boolean hasLog() {
        return self.history().exists();
    }

    /** Whether this node hears a leader, which a majority has elected and still follows. */
    public boolean hasLeader() {
        return self.role() != Peer.Role.APART;
    }

    public boolean votes() {
        return voters.stream()
                .anyMatch(voter -> voter.incarnation() == self.presence().incarnation());
    }

    /** Whether this node, or one that it hears, has a log. */
    public boolean knowsCluster() {
        return hasLog() || alive.stream().anyMatch(peer -> peer.history().exists());
    }

    /** The running nodes with the same log. */
    public List<Peer> fellows() {
        return alive.stream()
                .filter(peer -> hasLog() && peer.history().equals(self.history()))
                .toList();
    }

    /** The running nodes with the log of another cluster. */
    public List<Peer> strangers() {
        return alive.stream()
                .filter(peer -> hasLog()
                        && peer.history().exists()
                        && !peer.history().cluster().equals(self.history().cluster()))
                .toList();
    }
}
