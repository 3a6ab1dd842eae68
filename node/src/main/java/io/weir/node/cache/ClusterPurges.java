package io.weir.node.cache;

import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ExpiredEntries;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.support.NodeClock;
import io.weir.node.support.ReplicationResult;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cluster-wide purges. Each is a replicated entry, applied on a node once its caches have dropped the matching
 * responses. A node without a majority does not trust its caches, and reads missed purges first when it reconnects.
 * Thread-safe.
 */
public final class ClusterPurges implements PurgeService {

    private static final int ID_BYTES = 12;

    static final Duration RETENTION = Duration.ofMinutes(10);

    /** A node that has had no changes for this long may have missed a purge for good. The margin is for clocks that differ. */
    static final Duration MAX_ABSENCE = RETENTION.dividedBy(2);

    private static final Logger LOG = LoggerFactory.getLogger(ClusterPurges.class);

    private final Caches caches;
    private final NodeClock clock;
    private final SharedEntries entries;
    private final Map<String, Instant> known = new ConcurrentHashMap<>();
    private final SecureRandom random = new SecureRandom();

    private ClusterPurges(ActorSystem<?> system, Caches caches) {
        clock = NodeScope.clock(system);
        this.caches = caches;
        entries = SharedEntries.start(system, "purges", this::changed);
        caches.trust(entries::caughtUp, () -> Members.of(system).count() <= 1);
        ClusterLog.get(system).onAbsence(length -> {
            if (length.compareTo(MAX_ABSENCE) >= 0) {
                LOG.info("this node has had no changes for {} min, and empties its caches", length.toMinutes());
                caches.purge(new Purge(Purge.Kind.ALL, ""));
            }
        });
        ExpiredEntries.of(system).watch(entries, this::old);
    }

    /** Call before the node joins. */
    public static ClusterPurges start(ActorSystem<?> system, Caches caches) {
        return new ClusterPurges(system, caches);
    }

    /** An entry is confirmed as applied only after this returns, when the caches have been purged. */
    private void changed(Map<String, String> texts) {
        texts.forEach((id, text) -> {
            if (text.isEmpty()) {
                known.remove(id);
                return;
            }
            PurgeText purge = PurgeText.parse(text);
            if (purge == null) {
                LOG.error("The purge {} is of a kind that this version does not support: everything is purged", id);
                caches.purge(id, new Purge(Purge.Kind.ALL, ""));
            } else {
                known.put(id, purge.at());
                caches.purge(id, purge.purge());
            }
        });
    }

    private List<String> old(Instant now) {
        return known.entrySet().stream()
                .filter(entry -> entry.getValue().isBefore(now.minus(RETENTION)))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public CompletionStage<Purged> purge(Purge purge) {
        byte[] bytes = new byte[ID_BYTES];
        random.nextBytes(bytes);
        String id = HexFormat.of().formatHex(bytes);
        CompletionStage<ReplicationResult> spread = entries.put(id, new PurgeText(clock.instant(), purge).text());
        return spread.thenApply(reached -> new Purged(id, reached));
    }

    @Override
    public int count() {
        return known.size();
    }

    @Override
    public boolean caughtUp() {
        return entries.caughtUp();
    }

    @Override
    public List<Caches.Found> find(String url, int max) {
        return caches.find(url, max);
    }

    @Override
    public List<Caches.Stats> stats() {
        return caches.stats();
    }

    /** The stored form of a purge, tab-separated: time, kind, value. */
    private record PurgeText(Instant at, Purge purge) {
        private static final int PARTS = 3;

        String text() {
            return at.toEpochMilli() + "\t" + purge.kind() + "\t" + purge.value();
        }

        /** Null if this version does not recognize the format. */
        static @Nullable PurgeText parse(String text) {
            String[] parts = text.split("\t", PARTS);
            try {
                Purge purge = new Purge(Purge.Kind.valueOf(parts[1]), parts[2]);
                return new PurgeText(Instant.ofEpochMilli(Long.parseLong(parts[0])), purge);
            } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException _) {
                return null;
            }
        }
    }
}
