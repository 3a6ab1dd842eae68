package io.weir.node.membership;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Removals;
import io.weir.node.cluster.SystemActors;
import io.weir.node.cluster.decide.RemovalPlan;
import io.weir.node.internals.pekko.IsolatedSideStays;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.internals.pekko.ReachabilityReports;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.support.OnDemandTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link RemovalPlan} of a core node. Confined to one actor. */
final class LoggedRemovals implements RemovalPlan.Effects {
    private static final Logger LOG = LoggerFactory.getLogger(LoggedRemovals.class);

    private final ActorSystem<?> system;
    private final IsolatedSideStays.LocalHealth overload;
    private final Removals removals;
    private final ActorRef<Runnable> actor;
    private final OnDemandTask timer;
    private final RemovalPlan plan;
    private Map<String, Member> cores = Map.of();
    private Set<String> fenced = Set.of();

    private LoggedRemovals(ActorSystem<?> system, IsolatedSideStays.LocalHealth overload) {
        this.system = system;
        this.overload = overload;
        removals = ClusterLog.get(system).removals();
        actor = SystemActors.tasks(system, "weir-removals", SystemActors.membershipDispatcher(system));
        plan = new RemovalPlan(this, System.nanoTime());
        timer = Periodic.onDemand(system, "removals", RemovalPlan.TICK, () -> {
            changed();
            return false;
        });
    }

    static LoggedRemovals start(ActorSystem<?> system, IsolatedSideStays.LocalHealth overload) {
        LoggedRemovals own = new LoggedRemovals(system, overload);
        own.removals.setFenced(Set.of());
        own.removals.onChange(own::changed, system.getWhenTerminated());
        Members.onEvent(system, "weir-removal-reports", ReachabilityReports.EVENT, _ -> own.changed());
        Members.onChange(system, own::changed);
        return own;
    }

    /** Any thread. See {@link RemovalPlan#propose}. */
    void propose(List<Member> members) {
        actor.tell(() -> {
            observe();
            plan.propose(Members.ids(members), System.nanoTime());
        });
    }

    private void changed() {
        actor.tell(this::observe);
    }

    private void observe() {
        Members members = Members.asCore(system);
        ReachabilityReports reports = ReachabilityReports.of(system);
        List<Member> present = members.cores().stream()
                .filter(core -> !core.status().equals(MemberStatus.down()))
                .toList();
        cores = present.stream().collect(Collectors.toMap(Members::id, core -> core));
        List<RemovalPlan.Node> nodes = present.stream()
                .map(core -> new RemovalPlan.Node(
                        Members.id(core),
                        PrivateValues.upNumber(core),
                        core.status().equals(MemberStatus.up()),
                        present.stream()
                                .filter(other -> reports.misses(core, other))
                                .map(Members::id)
                                .collect(Collectors.toSet())))
                .toList();
        long now = System.nanoTime();
        RemovalPlan.View view = new RemovalPlan.View(
                Members.id(members.self()),
                nodes,
                CoreLog.get(system).status().flatMap(this::leader),
                overload.isRecent(now));
        removals.setBrokenLinks(byName(view.brokenLinks()));
        Map<String, String> entries = removals.entries();
        plan.observe(view, entries, now);
        if (plan.isBusy()) {
            timer.wake();
        }
        if (!entries.isEmpty()) {
            timer.wakeAfter(RemovalPlan.EXPIRY);
        }
    }

    /** An empty text if the leader is no member. */
    private Optional<String> leader(LogStatus status) {
        return Stream.concat(Stream.of(status.self()), status.withSameLog().stream())
                .filter(peer -> status.hasLeader() && peer.role() == Peer.Role.LEADER)
                .findFirst()
                .map(peer -> cores.values().stream()
                        .filter(core -> core.uniqueAddress().longUid()
                                == peer.presence().uid())
                        .map(Members::id)
                        .findFirst()
                        .orElse(""));
    }

    private Map<String, List<String>> byName(List<RemovalPlan.Link> links) {
        Map<String, List<String>> ends = new TreeMap<>();
        for (RemovalPlan.Link link : links) {
            if (link.mutual()) {
                String one = nameOf(link.one().id());
                String other = nameOf(link.other().id());
                ends.computeIfAbsent(one, _ -> new ArrayList<>()).add(other);
                ends.computeIfAbsent(other, _ -> new ArrayList<>()).add(one);
            }
        }
        return ends;
    }

    private String nameOf(String id) {
        return Optional.ofNullable(cores.get(id)).map(Members::name).orElse(id);
    }

    @Override
    public void write(Map<String, String> expected, Map<String, String> texts) {
        removals.write(expected, texts);
    }

    @Override
    public void fence(Set<String> ids) {
        ids.stream()
                .filter(id -> !fenced.contains(id))
                .forEach(id -> LOG.warn(
                        "{} has no link to another core node, and will be removed in {} s",
                        nameOf(id),
                        RemovalPlan.FENCE.toSeconds()));
        fenced = ids;
        if (ids.contains(Members.id(Members.of(system).self()))) {
            removals.expectReturn();
        }
        removals.setFenced(ids);
    }

    @Override
    public void down(String id) {
        Optional.ofNullable(cores.get(id))
                .ifPresent(member -> Cluster.get(system).down(member.address()));
    }
}
