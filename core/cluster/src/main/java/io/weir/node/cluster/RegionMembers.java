package io.weir.node.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;

/**
 * The members that share the state with {@code scope: region}. They go by their configured region, so that the state has an owner
 * before regions take effect.
 *
 * @param all in any status
 * @param ranked see {@link #ranked(Members, String)}; empty until this node knows the edge nodes
 * @param missing those that became unreachable and were dropped while this node was isolated. They may have joined the majority
 * @param unreachable those of {@code all}
 */
public record RegionMembers(List<Member> all, List<Member> ranked, List<Member> missing, List<Member> unreachable) {
    public static final RegionMembers NONE = new RegionMembers(List.of(), List.of(), List.of(), List.of());

    /** The serving members of a region, in the order in which they own its state: core nodes, edge nodes, leaving ones. */
    public static List<Member> ranked(Members view, String region) {
        return view.serving().stream()
                .filter(member -> Members.configuredRegion(member).equals(region))
                .sorted(Comparator.comparing((Member member) -> !member.status().equals(MemberStatus.up()))
                        .thenComparing(member -> !Members.isCore(member)))
                .toList();
    }

    /** The value that follows this one. */
    public RegionMembers next(Members view) {
        String region = Members.configuredRegion(view.self());
        List<Member> present = view.all().stream()
                .filter(member -> Members.configuredRegion(member).equals(region))
                .toList();
        List<Member> lost = Stream.concat(missing.stream(), unreachable.stream())
                .filter(member -> view.isIsolated() && !view.ended().contains(Members.id(member)))
                .filter(member -> present.stream().map(Member::address).noneMatch(member.address()::equals))
                .toList();
        return new RegionMembers(
                present,
                view.knowsEdges() || view.isIsolated() ? ranked(view, region) : List.of(),
                lost,
                present.stream().filter(member -> !view.isReachable(member)).toList());
    }
}
