package io.weir.node.cluster;

import io.weir.node.log.Removal;
import io.weir.protocol.admin.ClusterReport;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.MemberStatus;

/** {@link Members} as operators see them, with the nodes that were lost. */
public final class ClusterMembers implements ClusterView {

    private final ActorSystem<?> system;
    private final MissingNodes missing;

    public ClusterMembers(ActorSystem<?> system) {
        this.system = system;
        missing = MissingNodes.get(system);
    }

    @Override
    public List<ClusterView.Node> members() {
        Members members = Members.of(system);
        return members.all().stream()
                .map(member -> new ClusterView.Node(
                        Members.configuredName(member).orElse(""),
                        Members.hostPort(member.address()),
                        (members.isRemoved() && members.isSelf(member) ? MemberStatus.joining() : member.status())
                                .toString()
                                .toLowerCase(Locale.ROOT),
                        // An edge node whose process has ended is removed before it is reported as unreachable.
                        members.isReachable(member) && !members.ended().contains(Members.id(member)),
                        members.isSelf(member),
                        members.isLeader(member),
                        Members.isCore(member),
                        Members.zone(member),
                        Members.configuredRegion(member)))
                .sorted(Comparator.comparing(ClusterView.Node::address))
                .toList();
    }

    /** Other members with this node's name. */
    public List<ClusterView.Node> sameNameMembers() {
        String own = Members.configuredName(Members.of(system).self()).orElse("");
        return members().stream()
                .filter(member -> !member.self() && member.name().equals(own))
                .toList();
    }

    @Override
    public CompletionStage<List<String>> cutOff() {
        return missing.cutOff();
    }

    @Override
    public boolean forget(String name) {
        return missing.forget(name);
    }

    @Override
    public CompletionStage<List<ClusterReport.Voter>> voters() {
        return Voters.get(system).report();
    }

    @Override
    public CompletionStage<Removal> removeVoter(String name) {
        return ClusterLog.get(system).removeVoter(name);
    }

    @Override
    public Map<String, Instant> lost() {
        return missing.lost();
    }

    @Override
    public boolean isolated() {
        return Members.of(system).isIsolated();
    }

    @Override
    public boolean up() {
        Members members = Members.of(system);
        return members.isUp() && !members.isRemoved();
    }

    /** Logs members that join, leave or become unreachable, and this node's isolation. Thread-safe. */
    public static final class MembersLog {
        private final String self;
        private final ClusterView cluster;
        private final Consumer<String> info;
        private final Consumer<String> warn;
        private Map<String, ClusterView.Node> known = Map.of();
        private boolean isolated;

        /** @param self this node's name */
        public MembersLog(String self, ClusterView cluster, Consumer<String> info, Consumer<String> warn) {
            this.self = self;
            this.cluster = cluster;
            this.info = info;
            this.warn = warn;
        }

        /** Logs the changes since the last call. */
        public synchronized void update() {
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
            checkMajority();
        }

        private void compare(ClusterView.Node member, ClusterView.@org.jspecify.annotations.Nullable Node before) {
            if (before == null || member.core() && !before.core()) {
                info.accept(
                        describe(member) + (before == null ? " has joined the cluster" : " has become a core node"));
            } else if (before.reachable() && !member.reachable()) {
                warn.accept(describe(member) + " cannot be reached");
            } else if (!before.reachable() && member.reachable()) {
                info.accept(describe(member) + " can be reached again");
            }
        }

        private void gone(ClusterView.Node member) {
            if (member.status().equals("exiting")
                    || member.reachable() && !member.status().equals("down")) {
                info.accept(describe(member) + " has left the cluster");
            } else {
                warn.accept(describe(member) + " has been removed from the cluster, because it could not be reached");
            }
        }

        private static String describe(ClusterView.Node member) {
            return member.name() + " (" + member.address() + ")";
        }

        private void checkMajority() {
            boolean now = cluster.isolated();
            if (now && !isolated) {
                List<String> missing = cluster.members().stream()
                        .filter(member -> member.core() && !member.reachable())
                        .map(MembersLog::describe)
                        .toList();
                warn.accept(self + " cannot reach a majority of the cluster"
                        + (missing.isEmpty() ? "" : " (missing: " + String.join(", ", missing) + ")")
                        + ": it keeps serving its current configuration and rejects changes until they are back");
            } else if (!now && isolated) {
                info.accept(self + " reaches a majority of the cluster again");
            }
            isolated = now;
        }
    }
}
