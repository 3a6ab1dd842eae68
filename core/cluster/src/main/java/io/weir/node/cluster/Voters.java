package io.weir.node.cluster;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.weir.node.log.LogStatus;
import io.weir.node.log.Peer;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.Metrics;
import io.weir.protocol.admin.ClusterReport;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** The voters of the log, for operators. Thread-safe, never blocks. */
public final class Voters implements Extension {
    /** The beginning of the problem of a voter that does not count for a majority. */
    public static final String CANNOT_WRITE = "cannot write the log: ";

    private static final NodeCalls.Topic<Boolean, View> VIEW =
            new NodeCalls.Topic<>("voters", Boolean.class, View.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final ExtensionId<Voters> ID = new ExtensionId<>() {
        @Override
        public Voters createExtension(ActorSystem<?> system) {
            return new Voters(system);
        }
    };

    private final ActorSystem<?> system;
    private volatile Optional<NodeCalls> calls = Optional.empty();

    /**
     * What one core node knows.
     *
     * @param present by the name of each voter
     * @param links the problem of each core node that has a broken link, by its name
     */
    record View(
            boolean leads,
            Map<String, Boolean> present,
            String problem,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
            Map<String, String> regions,

            @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
            Map<String, String> links) {
        static final View NONE = new View(false, Map.of(), "", Map.of(), Map.of());
    }

    private Voters(ActorSystem<?> system) {
        this.system = system;
    }

    public static Voters get(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    public void serve(NodeCalls nodes) {
        nodes.serve(VIEW, _ -> CompletableFuture.completedFuture(view()));
        calls = Optional.of(nodes);
    }

    /** By name, as the leader sees them, or else another voter. Asks the core nodes, and never fails. */
    CompletionStage<List<ClusterReport.Voter>> report() {
        return calls.map(nodes -> nodes.gather(nodes.cores(), core -> nodes.call(core, VIEW, true, TIMEOUT))
                        .thenApply(replies -> merge(replies.byNode())))
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()));
    }

    static List<ClusterReport.Voter> merge(Map<String, View> views) {
        View best = views.values().stream()
                .max(Comparator.comparing(View::leads)
                        .thenComparingInt(view -> view.present().size()))
                .orElse(View.NONE);
        Map<String, String> links = new TreeMap<>();
        views.values().forEach(view -> links.putAll(view.links()));
        return new TreeMap<>(best.present())
                .entrySet().stream()
                        .map(voter -> {
                            View own = views.getOrDefault(voter.getKey(), View.NONE);
                            return new ClusterReport.Voter(
                                    voter.getKey(),
                                    voter.getValue(),
                                    own.leads(),
                                    own.problem().isEmpty() ? links.getOrDefault(voter.getKey(), "") : own.problem(),
                                    best.regions().getOrDefault(voter.getKey(), ""));
                        })
                        .toList();
    }

    private View view() {
        Optional<LogStatus> status =
                Members.asCore(system).isCore() ? CoreLog.get(system).status() : Optional.empty();
        return status.map(log -> new View(
                        log.self().role() == Peer.Role.LEADER, present(log), problem(log), regions(log), links(log)))
                .orElse(View.NONE);
    }

    /** A node that has been removed is not asked, but it tells the members that it reaches. */
    private Map<String, String> links(LogStatus log) {
        Map<String, String> problems = new TreeMap<>();
        ClusterLog.get(system)
                .removals()
                .brokenLinks()
                .forEach((name, others) -> problems.put(name, "has no link to " + String.join(", ", others)));
        List<String> members = Members.of(system).cores().stream()
                .map(core -> core.address().toString())
                .toList();
        for (Peer peer : log.withSameLog()) {
            List<String> unreached = log.unreachedBy(peer, members);
            if (!members.contains(peer.address()) && peer.phase() == Peer.Phase.RUNNING && !unreached.isEmpty()) {
                problems.put(peer.name(), staysOut(unreached));
            }
            List<String> own =
                    Members.of(system).isRemoved() || Members.isGuest(system) ? log.unreachedBeside(peer) : List.of();
            if (!own.isEmpty() && !own.contains(peer.name())) {
                problems.put(log.self().name(), staysOut(own));
            }
        }
        return problems;
    }

    private static String staysOut(List<String> unreached) {
        return "has no link to " + String.join(", ", unreached)
                + ", and serves as an edge node until that is repaired. It keeps its vote, but owns no limits or sessions";
    }

    private Map<String, String> regions(LogStatus log) {
        Map<String, String> regions = new TreeMap<>();
        log.voters()
                .forEach(voter -> regions.put(voter.name(), CoreLog.get(system).regionOf(voter.name())));
        regions.values().removeIf(String::isEmpty);
        return regions;
    }

    private Map<String, Boolean> present(LogStatus log) {
        Set<Long> running = Members.of(MemberSystem.of(system)).voters().stream()
                .map(member -> member.uniqueAddress().longUid())
                .collect(Collectors.toSet());
        return log.voters().stream()
                .collect(Collectors.toMap(
                        LogStatus.Voting::name, voter -> running.contains(voter.uid()), Boolean::logicalOr));
    }

    private static String problem(LogStatus log) {
        if (!log.failure().isEmpty()) {
            return CANNOT_WRITE + log.failure();
        }
        List<String> others =
                log.withOtherLog().stream().map(Peer::name).sorted().toList();
        return others.isEmpty()
                ? ""
                : "hears another cluster: the data of " + String.join(", ", others)
                        + " does not belong to this one. " + log.compareWithOtherLogs()
                        + ". Both sides may have consumers and counts that the other lacks, so save each with"
                        + " `weir backup FILE`. Then stop the side that you do not keep, move its data directories aside, and start it again";
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauges("weir.cluster.voters", "Voters of the log, as a core node sees them", "state", () -> {
            Collection<Boolean> all = view().present().values();
            double away = Collections.frequency(all, false);
            return all.isEmpty() ? Map.of() : Map.of("present", all.size() - away, "away", away);
        });
        metrics.gauges("weir.region.voters", "Voters of each region that are present", "region", () -> {
            View now = view();
            return now.regions().entrySet().stream()
                    .collect(Collectors.toMap(
                            Map.Entry::getValue,
                            voter -> now.present().getOrDefault(voter.getKey(), false) ? 1.0 : 0.0,
                            Double::sum));
        });
        metrics.gauge(
                "weir.log.index",
                "The last change of the log that this node has applied",
                () -> ClusterLog.get(system).position().index());
        metrics.gauge("weir.log.leader", "1: this node is the leader of the log", () -> view().leads() ? 1 : 0);
    }
}
