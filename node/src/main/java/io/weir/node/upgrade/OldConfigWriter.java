package io.weir.node.upgrade;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Predecessor;
import io.weir.node.cluster.SystemActors;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.protocol.cluster.ConfigAgentMessage;
import io.weir.protocol.cluster.ConfigMark;
import io.weir.protocol.cluster.ConfigWriterMessage;
import io.weir.protocol.cluster.ConfigWriterMessage.Report;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;

/** Stands in for the writer of release 0.3.0: it tells nodes which revision is live, and makes no new one. Confined to one actor. */
final class OldConfigWriter {
    private static final long COLLECT_NANOS = Duration.ofSeconds(5).toNanos();

    private final ActorSystem<?> system;
    private final long begunNanos = System.nanoTime();
    private final Map<String, Report> reports = new HashMap<>();
    private ConfigMark live = ConfigMark.NONE;
    private boolean collected;

    private OldConfigWriter(ActorSystem<?> system) {
        this.system = system;
    }

    static Behavior<ConfigWriterMessage> create() {
        return Behaviors.setup(context -> {
            OldConfigWriter writer = new OldConfigWriter(context.getSystem());
            writer.askForReports();
            return Behaviors.receiveMessage(message -> {
                writer.onMessage(message);
                return Behaviors.same();
            });
        });
    }

    /** Higher for each later writer, because it runs on the oldest member. */
    private long epoch() {
        return (long) PrivateValues.upNumber(Members.of(system).self()) << 20;
    }

    private void askForReports() {
        for (Member member : Members.of(system).active()) {
            if (!reports.containsKey(Members.id(member))) {
                SystemActors.on(system, member.address(), OldConfigAgent.SOURCE)
                        .tell(new ConfigAgentMessage.Lead(epoch()));
            }
        }
    }

    private void onMessage(ConfigWriterMessage message) {
        if (message instanceof Report report && report.epoch() != epoch()) {
            report.agent().tell(new ConfigAgentMessage.Lead(epoch()));
        } else if (message instanceof Report report) {
            onReport(report);
        } else if (message instanceof ConfigWriterMessage.Propose propose) {
            propose.replyTo()
                    .tell(new ConfigWriterMessage.Decided(
                            ConfigWriterMessage.Verdict.UNAVAILABLE,
                            live.number(),
                            live.number(),
                            "",
                            Predecessor.NO_CHANGES));
        } else if (message instanceof ConfigWriterMessage.ListRevisions list) {
            Map<String, Long> byNode = new TreeMap<>();
            reports.values()
                    .forEach(report -> byNode.put(report.node(), report.live().number()));
            list.replyTo().tell(new ConfigWriterMessage.Revisions(byNode, collected ? live.number() : -1));
        }
    }

    private void onReport(Report report) {
        Members members = Members.of(system);
        reports.put(report.member(), report);
        reports.keySet().retainAll(Members.ids(members.reachable()));
        live = report.live().number() > live.number() ? report.live() : live;
        collected = collected
                || reports.keySet().containsAll(Members.ids(members.cores()))
                || System.nanoTime() - begunNanos > COLLECT_NANOS;
        if (!collected) {
            return;
        }
        if (!report.live().same(live)) {
            reports.values().stream()
                    .filter(other -> other.live().same(live))
                    .findFirst()
                    .ifPresent(source ->
                            report.agent().tell(new ConfigAgentMessage.CatchUp(epoch(), live, source.agent())));
        } else if (report.candidate() != 0) {
            report.agent().tell(new ConfigAgentMessage.Abort(epoch(), true));
        } else {
            report.agent().tell(new ConfigAgentMessage.Current(epoch(), live.number(), live.number()));
        }
    }
}
