package io.weir.node.status;

import io.weir.config.parse.Parts;
import io.weir.node.cluster.Voters;
import io.weir.node.state.NodeResources;
import io.weir.protocol.admin.ClusterReport;
import io.weir.protocol.admin.RolloutsReport;
import io.weir.protocol.admin.StatusReport.Finding;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides what counts as wrong, and words it. Pure. */
final class Findings {
    private static final Duration ROLLBACK_TIME = Duration.ofSeconds(10);
    private static final Duration MAX_PAUSED = Duration.ofSeconds(12);

    private Findings() {}

    static Finding ofPending(Parts.Pending pending, Instant now) {
        Instant deadline = Instant.ofEpochMilli(pending.deadlineMillis());
        boolean overdue = now.isAfter(deadline.plus(ROLLBACK_TIME));
        return new Finding(
                overdue ? Finding.CRITICAL : Finding.WARNING,
                "confirmation",
                String.join(", ", pending.parts()),
                "change by " + pending.by() + " not confirmed: "
                        + (overdue
                                ? "the rollback is overdue; see the log"
                                : "it will be rolled back at " + deadline.truncatedTo(ChronoUnit.SECONDS)),
                Instant.ofEpochMilli(pending.sinceMillis()).toString(),
                "");
    }

    /** Those that were rolled back in the last hour. */
    static List<Finding> ofRollouts(List<RolloutsReport.Rollout> rollouts, Instant now) {
        return rollouts.stream()
                .filter(rollout -> rollout.state().equals("rolled-back"))
                .filter(rollout -> Instant.parse(rollout.since()).isAfter(now.minus(Duration.ofHours(1))))
                .map(rollout -> new Finding(
                        Finding.WARNING,
                        "rollout",
                        rollout.route(),
                        "back on " + rollout.from() + ": " + rollout.detail(),
                        rollout.since(),
                        ""))
                .toList();
    }

    static List<Finding> ofCluster(ClusterReport cluster, Map<String, Instant> lost) {
        List<Finding> found = new ArrayList<>();
        long newest = cluster.members().stream()
                .mapToLong(member -> Objects.requireNonNullElse(member.revision(), 0L))
                .max()
                .orElse(0);
        for (ClusterReport.Member member : cluster.members()) {
            String name = member.name().isEmpty() ? member.address() : member.name();

            Long revision = member.revision();
            if (member.self() && cluster.isolated()) {
                found.add(ofNode(Finding.CRITICAL, name, "isolated: it cannot reach a majority and rejects changes"));
            } else if (!member.reachable()) {
                found.add(
                        ofNode("edge".equals(member.role()) ? Finding.WARNING : Finding.CRITICAL, name, "unreachable"));
            } else if (!member.status().equals("up")) {
                found.add(ofNode(Finding.WARNING, name, member.status()));
            } else if (revision == null) {
                found.add(ofNode(Finding.WARNING, name, "no reply: it is starting or overloaded"));
            } else if (revision < newest) {
                found.add(ofNode(Finding.WARNING, name, "runs revision " + revision + " instead of " + newest));
            }
        }
        cluster.cutOff()
                .forEach(name -> found.add(ofNode(
                        Finding.WARNING,
                        name,
                        "removed as unreachable: it may still serve with an old configuration")));
        lost.forEach((name, since) -> {
            if (!cluster.cutOff().contains(name)) {
                boolean votes =
                        cluster.voters().stream().anyMatch(voter -> voter.name().equals(name));
                String text = votes
                        ? "lost: it stopped replying, and " + stillVotes(cluster, name)
                        : "lost: it stopped replying and was removed";
                found.add(new Finding(Finding.WARNING, "node", name, text, since.toString(), ""));
            }
        });
        for (ClusterReport.Voter voter : cluster.voters()) {
            String name = voter.name();
            if (!voter.problem().isEmpty()) {
                found.add(ofNode(Finding.WARNING, name, voter.problem()));
            } else if (!voter.present()
                    && found.stream().noneMatch(other -> other.name().equals(name))) {
                found.add(ofNode(Finding.WARNING, name, "away: it " + stillVotes(cluster, name)));
            }
        }
        // The loss of a zone is no worse than that of its region, and zones of two regions may have one name.
        if (cluster.regions().size() < 2) {
            ofZones(cluster.members()).ifPresent(found::add);
        }
        found.addAll(RegionFindings.of(cluster));
        return found;
    }

    /** Several nodes suggest a redundancy that fewer than three voters do not have. An isolated node cannot add one. */
    static Optional<Finding> ofFewVoters(ClusterReport cluster) {
        List<String> voters =
                cluster.voters().stream().map(ClusterReport.Voter::name).toList();
        if (voters.isEmpty() || voters.size() > 2 || cluster.members().size() < 2 || cluster.isolated()) {
            return Optional.empty();
        }
        String risk = voters.size() == 1
                ? "is the only voter: only its disk has all data, and its crash stops changes and, within seconds, quotas. "
                : "is one of only two voters: a crash of it or of " + voters.get(1)
                        + " stops changes and, within seconds, quotas. ";
        String remedy =
                cluster.members().size() == 2 ? "Add a third node" : "Run three nodes with the role auto or core";
        return Optional.of(ofNode(Finding.WARNING, voters.get(0), risk + remedy));
    }

    private static Optional<Finding> ofZones(List<ClusterReport.Member> members) {
        Set<String> ofCores = zones(members.stream().filter(member -> "core".equals(member.role())));
        Set<String> others = zones(members.stream());
        others.removeAll(ofCores);
        others.remove("");
        if (ofCores.size() != 1 || ofCores.contains("") || others.isEmpty()) {
            return Optional.empty();
        }
        String zone = ofCores.iterator().next();
        return Optional.of(new Finding(
                Finding.WARNING,
                "zone",
                zone,
                "has all core nodes: its failure stops all changes. Replace a core node by one in "
                        + String.join(" or ", others),
                "",
                ""));
    }

    private static Set<String> zones(Stream<ClusterReport.Member> members) {
        return members.map(member -> Objects.requireNonNullElse(member.zone(), ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** How many more voters may fail. Empty if the voters are not known, or those that work are no majority. */
    static Optional<Integer> survivedFailures(ClusterReport cluster) {
        int working = (int) cluster.voters().stream()
                .filter(voter -> voter.present() && !voter.problem().startsWith(Voters.CANNOT_WRITE))
                .count();
        return Optional.of(working - cluster.voters().size() / 2 - 1)
                .filter(spare -> spare >= 0 && !cluster.isolated());
    }

    /** An isolated node cannot tell whether the others run, and cannot delete one. */
    private static String stillVotes(ClusterReport cluster, String name) {
        return cluster.isolated()
                ? "still counts as a voter. Check that it runs, and that this node can reach it"
                : "still counts as a voter until it is replaced. Start it, or run weir delete node " + name;
    }

    /** A node that is ready while it warms up has no problem. */
    static List<String> notesOfWarmUp(Map<String, NodeFigures> byNode) {
        return byNode.entrySet().stream()
                .filter(node -> node.getValue().isIn(NodeFigures.WarmUpPhase.WHILE_IDLE))
                .map(node -> node.getKey() + " is ready, and warms up while it is idle.")
                .toList();
    }

    /** The nodes that use more than three quarters of something. From seven eighths they may reject new requests. */
    static List<Finding> ofResources(Map<String, NodeFigures> byNode) {
        List<Finding> found = new ArrayList<>();
        byNode.forEach((node, figures) -> {
            if (figures.isIn(NodeFigures.WarmUpPhase.BEFORE_READINESS)) {
                found.add(ofNode(Finding.WARNING, node, "warming up: it is not ready for up to 20 s"));
            }
            ofDisk(node, figures).ifPresent(found::add);
            figures.warnings().forEach(warning -> found.add(ofNode(Finding.WARNING, node, warning)));
            if (!figures.configFailure().isEmpty()) {
                found.add(ofConfigFailure(node, figures.configFailure()));
            }
            figures.controller()
                    .ifPresent(problem -> found.add(new Finding(
                            Finding.WARNING,
                            "node",
                            node,
                            problem.text(),
                            problem.since().truncatedTo(ChronoUnit.SECONDS).toString(),
                            "")));
            NodeResources has = figures.dataPlane();
            ofShare(
                            node,
                            has.bufferBytes() >> 20,
                            has.maxBufferBytes() >> 20,
                            "low on memory: %d of %d MiB of network buffers in use")
                    .ifPresent(found::add);
            ofShare(
                            node,
                            has.requests(),
                            has.maxRequests(),
                            "low on memory: %d of the %d requests that its heap holds are in progress")
                    .ifPresent(found::add);
            if (has.shedding()) {
                found.add(
                        ofNode(Finding.CRITICAL, node, "low on CPU: it rejects the requests that it has no time for"));
            }
            ofShare(node, has.sockets(), has.maxSockets(), "low on sockets: %d of %d are open")
                    .ifPresent(found::add);
        });
        return found;
    }

    /** A single long pause is no finding, because a busy machine can cause one. */
    static Optional<String> ofPauses(LongSummaryStatistics lastMinute) {
        return lastMinute.getSum() < MAX_PAUSED.toMillis()
                ? Optional.empty()
                : Optional.of("low on memory: the garbage collector has stopped it for %d s of the last minute"
                        .formatted(lastMinute.getSum() / 1_000));
    }

    /** Nearly full is less than a tenth and less than 256 MiB, so that neither small nor large disks warn early. */
    private static Optional<Finding> ofDisk(String node, NodeFigures figures) {
        long free = figures.freeDiskBytes();
        if (free >= Math.min(figures.diskBytes() / 10, 256L << 20)) {
            return Optional.empty();
        }
        String disk = "the disk of " + figures.dataDir();
        return Optional.of(
                free < 1 << 20
                        ? ofNode(Finding.CRITICAL, node, disk + " is full: changes cannot be stored")
                        : ofNode(Finding.WARNING, node, disk + " is nearly full: " + (free >> 20) + " MiB free"));
    }

    private static Optional<Finding> ofShare(String node, long used, long max, String text) {
        String severity = used >= max - max / 8 ? Finding.CRITICAL : Finding.WARNING;
        return used > max - max / 4 ? Optional.of(ofNode(severity, node, text.formatted(used, max))) : Optional.empty();
    }

    static Finding ofConfigFailure(String node, String reason) {
        return ofNode(
                Finding.CRITICAL,
                node,
                "configuration not applied: " + reason.lines().findFirst().orElse(""));
    }

    static Finding ofNode(String severity, String name, String text) {
        return new Finding(severity, "node", name, text, "", "");
    }
}
