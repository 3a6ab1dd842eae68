package io.weir.node.membership;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.UnmergedData;
import io.weir.node.log.LogStatus;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorSystem;

/** Gives a cluster that has no log yet its first voter: the oldest core node, once all others have said that they have none. Not with old data. */
public final class Founding {
    private Founding() {}

    /** Call on each core node. */
    public static void start(ActorSystem<?> system) {
        CoreLog log = CoreLog.get(system);
        AtomicBoolean asked = new AtomicBoolean();
        log.onChange(status -> {
            if (!log.knowsCluster() && isFounder(status, Members.of(system)) && !asked.getAndSet(true)) {
                log.found(List.of());
            }
        });
    }

    private static boolean isFounder(LogStatus status, Members members) {
        return members.isUp()
                && members.all().stream().noneMatch(UnmergedData::isHeldBy)
                && members.leads()
                && members.cores().stream()
                        .allMatch(core -> members.isSelf(core)
                                || status.heard().contains(core.uniqueAddress().longUid()));
    }
}
