package io.weir.node.log;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;

/**
 * A core node's view of the log at one moment. Immutable.
 *
 * @param voters empty until this node is one of them, or has been
 * @param alive the other core nodes that have spoken in the last seconds
 * @param heard the uids of all that have ever spoken
 * @param failure why this node cannot store entries; empty if it can
 * @param damage what it has found while it ran, and cannot repair without a majority of other voters; empty if nothing
 * @param repairing the damage for which it has given up its log, until it votes again
 * @param summaries of the data of this node and of those {@link #withOtherLog}, by id; empty unless there are such nodes
 */
public record LogStatus(
        Peer self,
        List<Voting> voters,
        List<Peer> alive,
        Set<Long> heard,
        String failure,
        String damage,
        String repairing,
        Comparison comparison,
        Mesh mesh,
        Map<String, String> summaries) {
    public LogStatus(Peer self, List<Voting> voters, List<Peer> alive, Set<Long> heard, String failure) {
        this(self, voters, alive, heard, failure, "", "", Comparison.NONE, Mesh.NONE, Map.of());
    }

    /**
     * The links between core nodes, which are named by their addresses. Only a node that searches knows all of its own, as one that is no
     * member does.
     *
     * @param wasMember whether this process is or was a member of a cluster of actor systems
     * @param links the nodes that reply to this one
     * @param reported by the nodes that have greeted this one in the last seconds
     * @param names of the nodes that have been heard
     */
    public record Mesh(
            boolean wasMember, List<String> links, Map<String, Frame.Reach> reported, Map<String, String> names) {
        public static final Mesh NONE = new Mesh(false, List.of(), Map.of(), Map.of());

        private List<String> namesWithoutLink(String node, List<String> members, List<String> linked) {
            return members.stream()
                    .filter(member -> !member.equals(node) && !linked.contains(member))
                    .map(member -> names.getOrDefault(member, member))
                    .toList();
        }
    }

    /** The names of the core nodes in the cluster of that member which do not reply to this node, or its own until it has listed them. */
    public List<String> unreachedBeside(Peer member) {
        Frame.Reach reach = mesh.reported.get(member.address());
        return reach != null && reach.members().contains(member.address())
                ? mesh.namesWithoutLink(self.address(), reach.members(), mesh.links)
                : List.of(member.name());
    }

    /** The names of those among these members which do not reply to a node that is no member. None until it has had a reply of this node. */
    public List<String> unreachedBy(Peer outsider, List<String> members) {
        Frame.Reach reach = mesh.reported.get(outsider.address());
        return reach == null || !reach.links().contains(self.address())
                ? List.of()
                : mesh.namesWithoutLink(outsider.address(), members, reach.links());
    }

    /**
     * The last comparison of this node's state with that of the other voters, as far as they have replied.
     *
     * @param request the text of the entry that has asked for it
     * @param outvoted a majority has one other state
     * @param confirmed a majority has this state
     */
    public record Comparison(
            long index,
            String request,
            List<String> equal,
            List<String> different,
            boolean outvoted,
            boolean confirmed) {
        static final Comparison NONE = new Comparison(0, "", List.of(), List.of(), false, false);

        /** Empty unless this node may be the one that is wrong. */
        public String problem() {
            return different.isEmpty() || confirmed
                    ? ""
                    : "its state at entry " + index + " of the log differs from that of "
                            + String.join(", ", different);
        }
    }

    /** @param uid 0 if it has not been heard */
    public record Voting(String name, long uid, boolean alive) {}

    public boolean hasLog() {
        return self.history().exists();
    }

    /** Whether this node hears a leader, which a majority has elected and still follows. */
    public boolean hasLeader() {
        return self.role() != Peer.Role.APART;
    }

    public boolean votes() {
        return voters.stream().anyMatch(voter -> voter.uid() == self.presence().uid());
    }

    /** Whether this node, or one that it hears, has a log. */
    public boolean knowsCluster() {
        return hasLog() || alive.stream().anyMatch(peer -> peer.history().exists());
    }

    /** The names of running nodes that have stored nothing, and do not vote. A new voter may not have reported its first entry yet. */
    public List<String> withoutLog() {
        return alive.stream()
                .filter(peer -> peer.stored() == 0)
                .map(Peer::name)
                .filter(name -> voters.stream()
                        .noneMatch(voter -> voter.alive() && voter.name().equals(name)))
                .toList();
    }

    /** The running nodes with the same log. */
    public List<Peer> withSameLog() {
        return alive.stream()
                .filter(peer -> hasLog() && peer.history().equals(self.history()))
                .toList();
    }

    /** The running nodes with the log of another cluster. */
    public List<Peer> withOtherLog() {
        return alive.stream()
                .filter(peer -> peer.history().isForeignTo(self.history()))
                .toList();
    }

    /** What this node has, and the node with the longest log of each other cluster. */
    public String compareWithOtherLogs() {
        Map<String, Peer> longest = withOtherLog().stream()
                .sorted(Comparator.comparing(Peer::name))
                .collect(Collectors.toMap(
                        peer -> peer.history().cluster(),
                        peer -> peer,
                        BinaryOperator.maxBy(Comparator.comparingLong(Peer::stored)),
                        LinkedHashMap::new));
        return longest.values().stream()
                .map(peer -> "; " + peer.name() + " has " + describe(peer))
                .collect(Collectors.joining("", self.name() + " has " + describe(self), ""));
    }

    private String describe(Peer node) {
        String summary = summaries.getOrDefault(node.id(), "");
        return (summary.isEmpty() ? "" : summary + " and ")
                + node.stored()
                + (node.stored() == 1 ? " log entry" : " log entries");
    }
}
