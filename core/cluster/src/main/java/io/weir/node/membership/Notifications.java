package io.weir.node.membership;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.weir.config.formation.NodeSettings.Role;
import io.weir.node.cluster.ReplicatedValue;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Overrides settings that would delay the notifications of the replicators. Release 0.3.0 had an interval of an hour and a mailbox
 * that notified instead, and operators may have copied both into their settings.
 */
final class Notifications {
    private static final Logger LOG = LoggerFactory.getLogger(Notifications.class);
    private static final String INTERVAL = ".distributed-data.notify-subscribers-interval";
    private static final Duration MAX_RECEPTIONIST_INTERVAL = Duration.ofMillis(500);
    private static final String REMOVED_MAILBOX = "pekko.actor.replicator-mailbox";
    private static final List<String> MAILBOXES = List.of(
            "pekko.actor.deployment.\"/ddataReplicator\".mailbox",
            "pekko.actor.deployment.\"/clusterReceptionist/replicator\".mailbox");

    private Notifications() {}

    static Config bounded(Config settings, Role role) {
        Config pekko = settings;
        for (String path : MAILBOXES) {
            if (pekko.hasPath(path) && pekko.getString(path).equals(REMOVED_MAILBOX)) {
                LOG.warn("the setting {} is ignored, because that mailbox no longer exists; remove it", path);
                pekko = pekko.withoutPath(path);
            }
        }
        if (role != Role.EDGE) { // nothing subscribes to the replicators of an edge node
            pekko = atMost(pekko, "pekko.cluster" + INTERVAL, ReplicatedValue.NOTIFY_INTERVAL);
            pekko = atMost(pekko, "pekko.cluster.typed.receptionist" + INTERVAL, MAX_RECEPTIONIST_INTERVAL);
        }
        return pekko;
    }

    private static Config atMost(Config pekko, String path, Duration max) {
        if (pekko.getDuration(path).compareTo(max) <= 0) {
            return pekko;
        }
        LOG.warn("the setting {} is ignored, because it is above {} ms; remove it", path, max.toMillis());
        return pekko.withValue(path, ConfigValueFactory.fromAnyRef(max));
    }
}
