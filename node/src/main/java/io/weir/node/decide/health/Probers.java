package io.weir.node.decide.health;

import io.weir.protocol.hash.Rendezvous;
import java.util.Collection;
import java.util.List;

/** Which nodes probe an endpoint: the {@code k} live ones that rank highest for it, so cost does not grow with the cluster. */
public final class Probers {
    private Probers() {}

    /**
     * The same on every node that knows the same members; fewer than {@code k} when there are fewer.
     *
     * @param endpointKey {@code upstream/endpoint}
     * @param members names of the live nodes, in any order
     */
    public static List<String> choose(String endpointKey, Collection<String> members, int k) {
        long key = Rendezvous.hash(endpointKey);
        List<String> distinct = members.stream().distinct().toList();
        return Rendezvous.ranking(distinct, member -> Rendezvous.rank(Rendezvous.hash(member), key)).stream()
                .limit(k)
                .toList();
    }
}
