package io.weir.node.status;

import io.weir.protocol.admin.ClusterReport.Member;
import io.weir.protocol.admin.ClusterReport.Voter;
import io.weir.protocol.admin.RegionReport;
import io.weir.protocol.admin.RegionReport.Credit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Sums up the nodes of each region. Pure. */
final class Regions {
    private Regions() {}

    /** Empty unless every member has a region. A region that is lost stays listed while it has a voter. */
    static List<RegionReport> of(
            List<Member> members, List<Voter> voters, boolean isolated, Map<String, RegionFigures> figures) {
        if (members.stream().anyMatch(member -> member.region() == null)) {
            return List.of();
        }
        Set<String> reached = members.stream()
                .filter(Member::reachable)
                .flatMap(member -> Stream.ofNullable(member.region()))
                .collect(Collectors.toSet());
        return Stream.concat(
                        members.stream().flatMap(member -> Stream.ofNullable(member.region())),
                        voters.stream().map(Voter::region))
                .filter(name -> !name.isEmpty())
                .distinct()
                .sorted()
                .map(name -> {
                    List<Member> own = members.stream()
                            .filter(member -> name.equals(member.region()))
                            .toList();
                    List<String> voting = voters.stream()
                            .filter(voter -> voter.region().equals(name))
                            .map(Voter::name)
                            .toList();
                    List<String> nodes = Stream.concat(own.stream().map(Member::name), voting.stream())
                            .distinct()
                            .toList();
                    List<RegionFigures> replies = nodes.stream()
                            .flatMap(node -> Stream.ofNullable(figures.get(node)))
                            .toList();
                    String state = isolated ? RegionReport.ISOLATED : RegionReport.UP;
                    return new RegionReport(
                            name,
                            reached.contains(name) ? state : RegionReport.UNREACHABLE,
                            nodes.size(),
                            (int) own.stream().filter(Member::reachable).count(),
                            voting,
                            roundTrips(replies, reached),
                            credit(replies));
                })
                .toList();
    }

    private static Map<String, Long> roundTrips(List<RegionFigures> nodes, Set<String> reached) {
        Map<String, Long> longest = new TreeMap<>();
        nodes.forEach(node -> node.roundTripMillis().forEach((to, millis) -> longest.merge(to, millis, Math::max)));
        longest.keySet().retainAll(reached);
        return longest;
    }

    private static List<Credit> credit(List<RegionFigures> nodes) {
        Map<String, Credit> sums = new TreeMap<>();
        nodes.stream()
                .flatMap(node -> node.credit().stream())
                .forEach(part -> sums.merge(
                        part.policy() + " " + part.kind(),
                        part,
                        (sum, more) -> new Credit(
                                sum.kind(),
                                sum.policy(),
                                sum.held() + more.held(),
                                sum.remaining() + more.remaining())));
        return List.copyOf(sums.values());
    }
}
