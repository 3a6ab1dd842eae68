package io.weir.node.upgrade;

import io.weir.config.formation.ControlPlaneConfig;
import io.weir.node.cluster.CutOffNodes;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Replica;
import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.cluster.SystemActors;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.cluster.EntryMessage;
import io.weir.protocol.cluster.EntryMessage.Held;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;

/** One set of entries in distributed data, as release 0.3.0 has it. Thread-safe, never blocks. */
final class OldEntries {
    private final ActorSystem<?> system;
    private final Replica replica;
    private final EntryShards shards;
    private final SyncState catchUp;
    private final Runnable readAgain;
    private final SelfUniqueAddress self;
    /** How long members may take to confirm a change. */
    private final Duration confirmWithin;

    private OldEntries(ActorSystem<?> system, EntryShards shards, SyncState catchUp, Runnable readAgain) {
        this.readAgain = readAgain;
        this.replica = Replica.of(system);
        this.system = system;
        this.shards = shards;
        this.catchUp = catchUp;
        this.self = ReplicatedValue.self(system);
        this.confirmWithin =
                system.settings().config().getDuration("pekko.cluster.distributed-data.weir.confirm-within");
    }

    /** One thread at a time. */
    interface Listener {
        /** Completes when they are applied. An empty text means removed. */
        CompletionStage<Void> changed(Map<String, String> texts);
    }

    static OldEntries start(ActorSystem<?> system, EntryShards keys, Listener listener) {
        SyncState catchUp = new SyncState();
        Runnable readAgain = Members.of(system).isCore()
                ? EntriesSubscriber.start(system, keys, catchUp, listener)
                : EdgeEntries.start(system, keys, catchUp, listener);
        return new OldEntries(system, keys, catchUp, readAgain);
    }

    /** An empty text removes its entry. A write that times out is on this node's disk, and goes on by gossip. */
    CompletionStage<ReplicationResult> write(Map<String, String> texts, boolean reports) {
        Map<Integer, Map<String, String>> byShard = new HashMap<>();
        texts.forEach((id, text) ->
                byShard.computeIfAbsent(shards.of(id), shard -> new HashMap<>()).put(id, text));
        CompletionStage<Boolean> stored = CompletableFuture.completedFuture(true);
        for (Map.Entry<Integer, Map<String, String>> shard : byShard.entrySet()) {
            stored = stored.thenCombine(
                    replica.write(
                            shards.key(shard.getKey()),
                            LWWMap.create(),
                            Quorum.ALL,
                            confirmWithin,
                            all -> with(all, shard.getValue(), self)),
                    (others, outcome) -> others && outcome != Outcome.FAILED);
        }
        // A node that is asked for one of the changes applies all that have arrived.
        Map.Entry<String, String> one = texts.entrySet().iterator().next();
        Members members = Members.of(system);
        Map<Member, CompletableFuture<Boolean>> asked = new HashMap<>();
        (reports ? members.expected() : members.cores())
                .forEach(member -> asked.put(member, ask(member, one.getKey(), one.getValue())));
        if (!reports) {
            return stored.thenApply(kept -> new ReplicationResult(List.of(), List.of(), kept));
        }
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .thenCombine(
                        stored, (replied, kept) -> new ReplicationResult(names(asked, true), names(asked, false), kept))
                .thenCompose(result -> CutOffNodes.get(system).names().thenApply(result::missingAlso));
    }

    static LWWMap<String, String> with(
            LWWMap<String, String> entries, Map<String, String> texts, SelfUniqueAddress self) {
        LWWMap<String, String> next = entries;
        for (Map.Entry<String, String> one : texts.entrySet()) {
            next = one.getValue().isEmpty()
                    ? next.remove(self, one.getKey())
                    : next.put(self, one.getKey(), one.getValue());
        }
        return next;
    }

    /** Whether this node has all that a majority of the members has. */
    boolean caughtUp() {
        return catchUp.done();
    }

    /** Marks the node as out of sync after an absence, until it has reread everything. */
    void wasAway() {
        catchUp.wasAway();
        readAgain.run();
    }

    /** Completes when this node has caught up for the first time. */
    CompletionStage<Void> whenCaughtUp() {
        return catchUp.first();
    }

    private CompletableFuture<Boolean> ask(Member member, String id, String text) {
        ActorRef<EntryMessage> there = SystemActors.on(system, member.address(), shards.wire());
        CompletionStage<Held> held = AskPattern.ask(
                there,
                (ActorRef<Held> replyTo) -> new EntryMessage.Await(id, text, replyTo),
                confirmWithin,
                system.scheduler());
        return held.handle((reply, failure) -> reply != null).toCompletableFuture();
    }

    private static List<String> names(Map<Member, CompletableFuture<Boolean>> replies, boolean held) {
        return replies.entrySet().stream()
                .filter(reply -> reply.getValue().join() == held)
                .map(reply -> Members.name(reply.getKey()))
                .sorted()
                .toList();
    }

    /** Tracks whether this node is in sync with the others. Thread-safe. */
    static final class SyncState {
        private static final int NEVER = -1;

        private final CompletableFuture<Void> first = new CompletableFuture<>();
        private final AtomicInteger absences = new AtomicInteger();
        private volatile int covered = NEVER;

        boolean done() {
            return covered == absences.get();
        }

        CompletionStage<Void> first() {
            return first.minimalCompletionStage();
        }

        /** Invalidates completed and running reads after an absence. */
        void wasAway() {
            absences.incrementAndGet();
        }

        /** @return a token for the read that starts now, to pass to {@link #end} */
        int begin() {
            return absences.get();
        }

        void end(int begun) {
            covered = begun;
            first.complete(null);
        }

        /** Contact with the other nodes was lost. */
        void lost() {
            covered = NEVER;
        }
    }

    /**
     * Spreads entries over distributed data keys, keeping each far below the frame size. The shard count is part of the
     * on-disk format and must not change.
     */
    static final class EntryShards {
        private final List<Key<LWWMap<String, String>>> keys = new ArrayList<>();
        private final String actor;
        private final AtomicLong total;

        /** @param total the digest of all sets */
        EntryShards(String name, int count, AtomicLong total) {
            this.total = total;
            actor = "weir-" + name;
            for (int shard = 0; shard < count; shard++) {
                keys.add(LWWMapKey.create(ControlPlaneConfig.DURABLE_PREFIX + name + '-' + shard));
            }
        }

        /** The digest of a shard has changed. The odd factor tells equal entries of different sets apart. */
        void replaceDigest(long before, long after) {
            total.addAndGet((after - before) * (2L * actor.hashCode() + 1));
        }

        String actor() {
            return actor;
        }

        /** The name of each node's actor for remote messages. */
        String wire() {
            return actor + "-wire";
        }

        int count() {
            return keys.size();
        }

        Key<LWWMap<String, String>> key(int shard) {
            return keys.get(shard);
        }

        /** The shard number of a key. */
        int numbered(String keyId) {
            return Integer.parseInt(keyId.substring(keyId.lastIndexOf('-') + 1));
        }

        int of(String id) {
            return Math.floorMod(id.hashCode(), keys.size());
        }
    }
}
