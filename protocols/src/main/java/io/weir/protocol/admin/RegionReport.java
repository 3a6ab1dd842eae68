package io.weir.protocol.admin;

import java.util.List;
import java.util.Map;

/**
 * A region, as the queried node sees it.
 *
 * @param state isolated if the queried node reaches it, but no majority; unreachable if it is cut off or lost
 * @param nodes its members, and its voters that are away
 * @param reachable how many of them the queried node reaches
 * @param voters their names
 * @param roundTripMillis from this region to each other one that has been measured
 * @param credit of each quota and budget that has the field {@code credit}, summed over the nodes that have replied
 */
@Schema(name = "Region")
public record RegionReport(
        String name,
        @Schema(values = {"up", "isolated", "unreachable"}) String state,
        int nodes,
        int reachable,
        List<String> voters,
        Map<String, Long> roundTripMillis,
        List<Credit> credit) {
    public static final String UP = "up";
    public static final String ISOLATED = "isolated";
    public static final String UNREACHABLE = "unreachable";

    /**
     * @param held the fraction of a key's quota or budget that the nodes have taken; 0.01 is 1%
     * @param remaining what is left of that, on each node for the key that has the least
     */
    @Schema(name = "RegionCredit")
    public record Credit(
            @Schema(values = {"quota", "budget"}) String kind, String policy, double held, double remaining) {}
}
