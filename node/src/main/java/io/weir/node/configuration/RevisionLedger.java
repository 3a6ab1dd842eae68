package io.weir.node.configuration;

import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.cluster.ConfigWriterMessage.Propose;
import io.weir.protocol.cluster.ConfigWriterMessage.Report;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The writer's record of the live revision, the used numbers and each member's stored state. Confined to one writer. */
final class RevisionLedger {
    private static final Logger LOG = LoggerFactory.getLogger(RevisionLedger.class);

    private final LongFunction<String> hashes;
    private final Map<String, Report> reports = new HashMap<>();
    /** Members' live revisions that conflict with this history. */
    private final Set<ConfigMark> reported = new HashSet<>();

    private boolean recovered;
    private boolean fresh = true;
    private ConfigMark live = ConfigMark.NONE;
    private long highest;
    private long lastNumber;

    /** @param hashes of the live revision's ancestors, by number; empty if unknown */
    RevisionLedger(LongFunction<String> hashes) {
        this.hashes = hashes;
    }

    void onReport(Report report) {
        reports.put(report.member(), report);
    }

    /** Drops reports from nodes that are no longer members. */
    void keepOnly(Collection<String> members) {
        reports.keySet().removeIf(member -> !members.contains(member));
    }

    boolean hasReportsFrom(Collection<String> members) {
        return reports.keySet().containsAll(members);
    }

    boolean isUpToDate(String member) {
        Report report = reports.get(member);
        return report != null && report.live().same(live) && Recovery.highest(report) >= highest;
    }

    Collection<Report> reports() {
        return reports.values();
    }

    Optional<Report> report(String member) {
        return Optional.ofNullable(reports.get(member));
    }

    Map<String, Long> liveByNode() {
        Map<String, Long> byNode = new TreeMap<>();
        reports.values()
                .forEach(report -> byNode.put(report.node(), report.live().number()));
        return byNode;
    }

    ConfigMark live() {
        return live;
    }

    /** How many of these members have reported the live revision. */
    long liveCopies(Set<String> members) {
        return reports.values().stream()
                .filter(report ->
                        members.contains(report.member()) && report.live().same(live))
                .count();
    }

    boolean recovered() {
        return recovered;
    }

    /** Starts from the highest revision that members reported. */
    void recover() {
        recovered = true;
        live = Recovery.live(reports.values());
        highest = Recovery.highest(reports.values());
        LOG.info(
                "this node coordinates changes of the configuration from now on; live in the cluster: {}",
                live.number() == 0 ? "none yet" : "revision " + live.number());
    }

    /** The revision that a proposal would become. */
    ConfigMark next(Propose propose, long atMillis) {
        lastNumber = Math.max(live.number(), highest) + 1;
        return new ConfigMark(
                lastNumber, propose.hash(), live.number(), live.hash(), atMillis, propose.author(), propose.note());
    }

    /** @param initial whether it is a node's startup configuration, which conflicts with no other revision */
    void accepted(ConfigMark mark, boolean initial) {
        live = mark;
        fresh = fresh && initial;
    }

    /** The command for a member between rounds; empty if no reachable node can supply the configuration. */
    Optional<ConfigAgentMessage> advise(Report report, long epoch, Predicate<String> reachable, Set<String> cores) {
        if (ofAnotherWriter(report)) {
            highest = Math.max(highest, Recovery.highest(report));
        }
        return switch (Recovery.advise(
                live, fresh, report.live(), hashes.apply(report.live().number()))) {
            case KEEP -> Optional.of(keep(report, epoch));
            case CATCH_UP -> catchUp(epoch, reachable, cores);
            case ADOPT -> {
                LOG.warn("Adopting revision {} from node {}", report.live().number(), report.node());
                live = report.live();
                yield Optional.of(keep(report, epoch));
            }
            case CONFLICT -> {
                if (reported.add(report.live())) {
                    LOG.warn(
                            "{} had changes that this cluster does not have: revision {}, made by {} at {}, was live there. "
                                    + "Revision {} replaces it. GET /v1/config/revisions on {} lists its revisions; submit one again "
                                    + "if you need it",
                            report.node(),
                            report.live().number(),
                            report.live().author(),
                            Instant.ofEpochMilli(report.live().atMillis()),
                            live.number(),
                            report.node());
                }
                yield catchUp(epoch, reachable, cores);
            }
        };
    }

    private ConfigAgentMessage keep(Report report, long epoch) {
        return report.candidate() == 0
                ? new ConfigAgentMessage.Current(epoch, live.number(), highest)
                : new ConfigAgentMessage.Abort(epoch, ofAnotherWriter(report));
    }

    /** Another writer's candidate may have been live on a departed member; one that this writer aborted never was. */
    private boolean ofAnotherWriter(Report report) {
        return report.candidate() == 0 || report.candidate() > lastNumber;
    }

    /** Prefers a core node as the source: edge nodes come and go. */
    private Optional<ConfigAgentMessage> catchUp(long epoch, Predicate<String> reachable, Set<String> cores) {
        return reports.values().stream()
                .filter(other -> other.live().same(live) && reachable.test(other.member()))
                .max(Comparator.comparing(other -> cores.contains(other.member())))
                .map(source -> new ConfigAgentMessage.CatchUp(epoch, live, source.agent()));
    }

    /**
     * Derives the cluster's state from what members have on disk. Pure.
     *
     * <p>An acknowledged revision is on every member's disk, so each reports it or a later one, and the highest wins.
     * Holders never decide on a candidate: either it is live somewhere, or it is aborted and its number is never
     * reused.
     */
    static final class Recovery {
        /** How to reconcile a member. */
        enum Advice {
            /** It has the live revision. */
            KEEP,
            /** It has an older revision, or none. */
            CATCH_UP,
            /** It has a newer revision, decided by a writer that then died. The cluster adopts it. */
            ADOPT,
            /** Its revision belongs to another history; it takes the cluster's. */
            CONFLICT
        }

        private Recovery() {}

        /** The revision that a new writer begins with. */
        static ConfigMark live(Collection<Report> reports) {
            return reports.stream()
                    .map(Report::live)
                    .max(Comparator.comparingLong(ConfigMark::number).thenComparing(ConfigMark::hash))
                    .orElse(ConfigMark.NONE);
        }

        /** New revisions get numbers above this one. */
        static long highest(Collection<Report> reports) {
            return reports.stream().mapToLong(Recovery::highest).max().orElse(0);
        }

        static long highest(Report report) {
            return Math.max(report.live().number(), Math.max(report.candidate(), report.highest()));
        }

        /**
         * @param fresh the writer has acknowledged nothing yet, so a higher revision cannot conflict
         * @param led hash of the live revision's ancestor with the reported number; empty if unknown
         */
        static Advice advise(ConfigMark live, boolean fresh, ConfigMark reported, String led) {
            if (reported.same(live)) {
                return Advice.KEEP;
            }
            if (reported.number() < live.number()) {
                return led.isEmpty() || led.equals(reported.hash()) ? Advice.CATCH_UP : Advice.CONFLICT;
            }
            boolean later = reported.number() > live.number();
            return later && (fresh || reported.follows(live)) ? Advice.ADOPT : Advice.CONFLICT;
        }
    }
}
