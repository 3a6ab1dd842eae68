package io.weir.node.auth.revocation;

import io.weir.config.model.EnumNames;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.Revocations.Kind;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ExpiredEntries;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.Metrics;
import io.weir.node.support.NodeClock;
import io.weir.node.support.ReplicationResult;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Cluster-wide revocations, stored in replicated entries and looked up in a local index. Thread-safe. */
public final class ClusterRevocations implements RevocationService {

    private static final String SET = "revocations";
    private static final Logger LOG = LoggerFactory.getLogger(ClusterRevocations.class);

    private final RevocationIndex index = new RevocationIndex();
    private final NodeClock clock;
    private final StalenessGuard operators = new StalenessGuard();
    private final SharedEntries entries;

    private ClusterRevocations(ActorSystem<?> system) {
        clock = NodeScope.clock(system);
        index.consumers = ClusterLog.get(system)::tableVersion;
        entries = SharedEntries.startRestrictions(system, SET, texts -> changed(index, texts), _ -> false);
        entries.writeAlong(index::rowsWith);
        ExpiredEntries.of(system).watch(entries, index::expired);
    }

    /** Call before the node joins. */
    public static ClusterRevocations start(ActorSystem<?> system) {
        return new ClusterRevocations(system);
    }

    /** An index that no cluster fills. */
    public static Revocations emptyIndex() {
        return new RevocationIndex();
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauge("weir.revocations", "Revocations on this node", this::count);
    }

    /** The index used by requests. */
    public Revocations index() {
        return index;
    }

    /** Completes when this node has synchronized with the other members. */
    public CompletionStage<Void> whenCaughtUp() {
        return entries.whenCaughtUp();
    }

    /** What an entry revokes, such as {@code consumer acme}. */
    public static String describe(String id, String text) {
        Revocation revocation = RevocationCodec.parse(id, text);
        return revocation == null ? id : EnumNames.of(revocation.kind()) + " " + revocation.value();
    }

    private static void changed(RevocationIndex index, Map<String, String> texts) {
        texts.forEach((id, text) -> {
            Revocation revocation = text.isEmpty() ? null : RevocationCodec.parse(id, text);
            if (revocation != null) {
                index.put(revocation);
            } else {
                index.remove(id);
                if (!text.isEmpty()) {
                    LOG.error(
                            "The revocation {} is of a kind that this version does not support; it has no effect", id);
                }
            }
        });
    }

    @Override
    public CompletionStage<ReplicationResult> revoke(Kind kind, String value, Optional<Instant> expires, String by) {
        String id = idOf(kind, value);
        return entries.put(id, RevocationCodec.of(new Revocation(id, kind, value, clock.instant(), expires, by)));
    }

    @Override
    public CompletionStage<ReplicationResult> restore(String id) {
        return entries.remove(id);
    }

    @Override
    public Optional<Revocation> find(String id) {
        return index.find(id);
    }

    @Override
    public String idOf(Kind kind, String value) {
        return RevocationCodec.id(kind, value);
    }

    @Override
    public List<Revocation> list(Optional<Kind> kind, String after, int max) {
        return index.list(kind, after, max);
    }

    @Override
    public int count() {
        return index.count();
    }

    @Override
    public StalenessGuard freshness() {
        return operators;
    }

    @Override
    public boolean caughtUp() {
        return entries.caughtUp();
    }
}
