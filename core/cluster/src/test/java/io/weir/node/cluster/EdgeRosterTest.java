package io.weir.node.cluster;

import static io.weir.node.cluster.TestMembers.up;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.apache.pekko.cluster.Member;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an edge node learns about the core nodes from its home. */
final class EdgeRosterTest {
    /** The oldest one decides about new sessions and outliers, so all nodes must ask the same. */
    @ParameterizedTest
    @CsvSource({"1, 2, 3, '', a", "4, 2, 3, '', b", "4, 5, 3, '', c", "4, 2, 3, b, c", "7, 7, 7, '', a"})
    void anEdgeNodeHasTheSameOldestCoreNodeAsItsHome(int a, int b, int c, String unreachable, String oldest) {
        List<Member> cores = List.of(up("a", a), up("b", b), up("c", c));
        Members home = new Members(cores.getFirst(), cores, Set.of(up(unreachable, 0)), null);
        Member edge = up("e", Integer.MAX_VALUE, Members.EDGE_ROLE);

        Members view = EdgeRoster.members(edge, EdgeRoster.coreNodes(home), null);

        assertThat(List.of(home, view))
                .extracting(members -> members.oldestActiveCore()
                        .orElseThrow()
                        .address()
                        .host()
                        .get())
                .containsOnly(oldest);
    }
}
