package io.weir.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.cluster.ClusterMembers.MembersLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MembersLogTest {
    private static final ClusterView.Node SELF = node("gateway-1", "10.0.0.1:7400", "up", true, true);

    private final List<String> lines = new ArrayList<>();
    private List<ClusterView.Node> members = List.of(SELF);
    private boolean isolated;
    private final ClusterView cluster = new ClusterView() {
        @Override
        public List<Node> members() {
            return members;
        }

        @Override
        public boolean isolated() {
            return isolated;
        }

        @Override
        public boolean up() {
            return true;
        }
    };
    private final MembersLog log =
            new MembersLog("gateway-1", cluster, line -> lines.add("INFO " + line), line -> lines.add("WARN " + line));

    private static ClusterView.Node node(String name, String address, String status, boolean reachable, boolean self) {
        return new ClusterView.Node(name, address, status, reachable, self, false, true, "", "");
    }

    private List<String> after(boolean alone, ClusterView.Node... others) {
        isolated = alone;
        members = new ArrayList<>(List.of(others));
        members.add(SELF);
        lines.clear();
        log.update();
        return List.copyOf(lines);
    }

    @Test
    void eachEventHasOneLineWithTheNodesName() {
        ClusterView.Node joining = node("gateway-2", "10.0.0.2:7400", "joining", true, false);
        ClusterView.Node up = node("gateway-2", "10.0.0.2:7400", "up", true, false);
        ClusterView.Node silent = node("gateway-2", "10.0.0.2:7400", "up", false, false);
        assertThat(after(false, joining)).isEmpty();
        assertThat(after(false, up)).containsExactly("INFO gateway-2 (10.0.0.2:7400) has joined the cluster");
        assertThat(after(false, up)).isEmpty();
        assertThat(after(true, silent))
                .containsExactly(
                        "WARN gateway-2 (10.0.0.2:7400) cannot be reached",
                        "WARN gateway-1 cannot reach a majority of the cluster (missing: gateway-2 (10.0.0.2:7400)): it "
                                + "keeps serving its current configuration and rejects changes until they are back");
        assertThat(after(false, up))
                .containsExactly(
                        "INFO gateway-2 (10.0.0.2:7400) can be reached again",
                        "INFO gateway-1 reaches a majority of the cluster again");
        assertThat(after(false)).containsExactly("INFO gateway-2 (10.0.0.2:7400) has left the cluster");
        after(false, silent);
        assertThat(after(false))
                .containsExactly(
                        "WARN gateway-2 (10.0.0.2:7400) has been removed from the cluster, because it could not be"
                                + " reached");
    }
}
