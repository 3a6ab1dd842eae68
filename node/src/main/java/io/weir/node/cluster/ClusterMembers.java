package io.weir.node.cluster;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;

/** Reads the cluster's state as it is gossiped. A member's name travels as one of its roles. */
public final class ClusterMembers implements ClusterView {
    public static final String NAME_ROLE = "name:";

    private final Cluster cluster;
    private final CutOffNodes cutOff;

    /** Kept up to date by {@link MembersLog}. */
    public final Map<String, Instant> lost = new ConcurrentHashMap<>();

    public ClusterMembers(ActorSystem<?> system) {
        this.cluster = Cluster.get(system);
        this.cutOff = CutOffNodes.get(system);
    }

    @Override
    public List<ClusterView.Node> members() {
        CurrentClusterState state = cluster.state();
        Set<Member> unreachable = state.getUnreachable();
        Address leader = state.getLeader();
        return StreamSupport.stream(state.getMembers().spliterator(), false)
                .map(member -> view(
                        member, !unreachable.contains(member), member.address().equals(leader)))
                .sorted(Comparator.comparing(ClusterView.Node::address))
                .toList();
    }

    /** Other members with this node's name. */
    public List<ClusterView.Node> sameNameMembers() {
        String own = name(cluster.selfMember());
        return members().stream()
                .filter(member -> !member.self() && member.name().equals(own))
                .toList();
    }

    public List<DurableDataAge> durableDataOfOthers() {
        Member self = cluster.selfMember();
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
                .filter(member -> !member.uniqueAddress().equals(self.uniqueAddress()))
                .flatMap(member -> member.getRoles().stream())
                .flatMap(role -> DurableDataAge.ofRole(role).stream())
                .toList();
    }

    private ClusterView.Node view(Member member, boolean reachable, boolean leader) {
        return new ClusterView.Node(
                name(member),
                member.address().hostPort().replaceFirst("^[^@]*@", ""),
                member.status().toString().toLowerCase(Locale.ROOT),
                reachable,
                member.uniqueAddress().equals(cluster.selfMember().uniqueAddress()),
                leader);
    }

    /** The member's {@code weir.node.name}, which it announces as a role. */
    public static Optional<String> configuredName(Member member) {
        return member.getRoles().stream()
                .filter(role -> role.startsWith(NAME_ROLE))
                .map(role -> role.substring(NAME_ROLE.length()))
                .findFirst();
    }

    /** The configured name, or else {@code host:port}. */
    public static String nameOrAddress(Member member) {
        return configuredName(member)
                .orElseGet(() -> member.address().hostPort().replaceFirst("^[^@]*@", ""));
    }

    private static String name(Member member) {
        return configuredName(member).orElse("");
    }

    @Override
    public CompletionStage<List<String>> cutOff() {
        return cutOff.names();
    }

    @Override
    public boolean forget(String name) {
        boolean wasLost = lost.remove(name) != null;
        return cutOff.forget(name) || wasLost;
    }

    @Override
    public Map<String, Instant> lost() {
        return Map.copyOf(lost);
    }

    @Override
    public boolean isolated() {
        CurrentClusterState state = cluster.state();
        Set<Member> unreachable = state.getUnreachable();
        int own = 0;
        int other = 0;
        boolean lowest = false;
        for (Member member : state.getMembers()) { // the lowest address comes first, as in IsolatedSideStays
            boolean here = !unreachable.contains(member);
            lowest = own + other == 0 ? here : lowest;
            own += here ? 1 : 0;
            other += here ? 0 : 1;
        }
        return other > own || other == own && other > 0 && !lowest;
    }

    @Override
    public boolean up() {
        return cluster.selfMember().status().equals(MemberStatus.up());
    }

    /** Logs members that join, leave or become unreachable, and this node's isolation. One thread at a time. */
    public static final class MembersLog {
        private final String self;
        private final ClusterView cluster;
        private final Map<String, Instant> lost;
        private final Consumer<String> info;
        private final Consumer<String> warn;
        private Map<String, ClusterView.Node> known = Map.of();
        private boolean isolated;

        /** @param self this node's name */
        public MembersLog(
                String self,
                ClusterView cluster,
                Map<String, Instant> lost,
                Consumer<String> info,
                Consumer<String> warn) {
            this.self = self;
            this.lost = lost;
            this.cluster = cluster;
            this.info = info;
            this.warn = warn;
        }

        /** Logs the changes since the last call. */
        public void update() {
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
            now.values().forEach(member -> lost.remove(member.name()));
            known = now;
            checkMajority();
        }

        private void compare(ClusterView.Node member, ClusterView.@org.jspecify.annotations.Nullable Node before) {
            if (before == null) {
                info.accept(describe(member) + " has joined the cluster");
                if (!lost.containsKey(member.name())) {
                    // A replacement may have another name.
                    lost.entrySet().stream()
                            .min(Map.Entry.comparingByValue())
                            .ifPresent(oldest -> lost.remove(oldest.getKey()));
                }
            } else if (before.reachable() && !member.reachable()) {
                warn.accept(describe(member) + " cannot be reached");
            } else if (!before.reachable() && member.reachable()) {
                info.accept(describe(member) + " can be reached again");
            }
        }

        private void gone(ClusterView.Node member) {
            if (member.reachable()) {
                info.accept(describe(member) + " has left the cluster");
            } else {
                warn.accept(describe(member) + " has been removed from the cluster, because it could not be reached");
                lost.put(member.name(), Instant.now().truncatedTo(ChronoUnit.SECONDS));
            }
        }

        private static String describe(ClusterView.Node member) {
            return member.name() + " (" + member.address() + ")";
        }

        private void checkMajority() {
            boolean now = cluster.isolated();
            if (now && !isolated) {
                List<String> missing = cluster.members().stream()
                        .filter(member -> !member.reachable())
                        .map(MembersLog::describe)
                        .toList();
                warn.accept(self + " cannot reach a majority of the cluster (missing: " + String.join(", ", missing)
                        + "): it keeps serving its current configuration and rejects changes until they are back");
            } else if (!now && isolated) {
                info.accept(self + " reaches a majority of the cluster again");
            }
            isolated = now;
        }
    }
}
