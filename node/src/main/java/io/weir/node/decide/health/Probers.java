package io.weir.node.decide.health;

import io.weir.protocol.hash.Rendezvous;
import java.util.Collection;
import java.util.List;

/** Assigns each endpoint to its {@code k} highest-ranking live nodes, so that probe cost does not grow with the cluster. */
public final class Probers {
    private Probers() {}

    /**
     * Returns up to {@code k} probers, the same on all nodes with the same members.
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
