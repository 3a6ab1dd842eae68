package io.weir.node.control.membership;

import io.weir.node.state.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Logs members that join, leave or become unreachable, and this node's isolation. One thread at a time. */
final class MembersLog {
    private final String self;
    private final ClusterView cluster;
    private final Consumer<String> info;
    private final Consumer<String> warn;
    private Map<String, ClusterView.Node> known = Map.of();
    private boolean isolated;

    /** @param self this node's name */
    MembersLog(String self, ClusterView cluster, Consumer<String> info, Consumer<String> warn) {
        this.self = self;
        this.cluster = cluster;
        this.info = info;
        this.warn = warn;
    }

    /** Logs the changes since the last call. */
    void look() {
        if (!cluster.up()) {
            return; // this node is leaving; the others have not changed
        }
        Map<String, ClusterView.Node> now = new TreeMap<>();
        for (ClusterView.Node member : cluster.members()) {
            if (!member.self() && !member.status().equals("joining")) {
                now.put(member.address(), member);
            }
        }
        now.forEach((address, member) -> compare(member, known.get(address)));
        known.forEach((address, member) -> {
            if (!now.containsKey(address)) {
                gone(member);
            }
        });
        known = now;
        lookAtMajority();
    }

    private void compare(ClusterView.Node member, ClusterView.@org.jspecify.annotations.Nullable Node before) {
        if (before == null) {
            info.accept(told(member) + " has joined the cluster");
        } else if (before.reachable() && !member.reachable()) {
            warn.accept(told(member) + " cannot be reached");
        } else if (!before.reachable() && member.reachable()) {
            info.accept(told(member) + " can be reached again");
        }
    }

    private void gone(ClusterView.Node member) {
        if (member.reachable()) {
            info.accept(told(member) + " has left the cluster");
        } else {
            warn.accept(told(member) + " has been removed from the cluster, because it could not be reached");
        }
    }

    private static String told(ClusterView.Node member) {
        return member.name() + " (" + member.address() + ")";
    }

    private void lookAtMajority() {
        boolean now = cluster.isolated();
        if (now && !isolated) {
            List<String> missing = known.values().stream()
                    .filter(member -> !member.reachable())
                    .map(MembersLog::told)
                    .toList();
            warn.accept(self + " cannot reach a majority of the cluster (missing: " + String.join(", ", missing)
                    + "): it keeps serving its current configuration and rejects changes until they are back");
        } else if (!now && isolated) {
            info.accept(self + " reaches a majority of the cluster again");
        }
        isolated = now;
    }
}
