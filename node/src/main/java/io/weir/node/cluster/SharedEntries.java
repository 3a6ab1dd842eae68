package io.weir.node.cluster;

import io.weir.config.formation.ControlPlaneConfig;
import io.weir.node.cluster.ReplicatedValue.WriteQuorum;
import io.weir.node.support.ReplicationResult;
import io.weir.protocol.cluster.EntryMessage;
import io.weir.protocol.cluster.EntryMessage.Held;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;

/**
 * A durable, replicated map from ids to short texts. A change is written to all replicas, and its result lists the
 * members that have applied it. Thread-safe, never blocks.
 */
public final class SharedEntries {
    /** More removals at once would not fit in Pekko's one message of deltas, and are left to its gossip. */
    private static final int MAX_DELTAS = 200;

    private final ActorSystem<?> system;
    private final Replica replica;
    private final EntryShards shards;
    private final SyncState catchUp;
    private final Runnable readAgain;
    private final SelfUniqueAddress self;
    /** How long members may take to confirm a change. */
    private final Duration confirmWithin;

    private SharedEntries(ActorSystem<?> system, EntryShards shards, SyncState catchUp, Runnable readAgain) {
        this.readAgain = readAgain;
        this.replica = Replica.of(system);
        this.system = system;
        this.shards = shards;
        this.catchUp = catchUp;
        this.self = ReplicatedValue.self(system);
        this.confirmWithin =
                system.settings().config().getDuration("pekko.cluster.distributed-data.weir.confirm-within");
    }

    /** Receives all existing entries, then each change. One thread at a time. */
    public interface Listener {
        /** @param texts by id; an empty text means removed */
        void changed(Map<String, String> texts);
    }

    /**
     * Call before the node joins, so that the others can find it.
     *
     * @param name part of the keys on disk
     * @param shards number of keys; aim for about 100 entries of 300 bytes in each
     */
    public static SharedEntries start(ActorSystem<?> system, String name, int shards, Listener listener) {
        RecentMembers.get(system);
        EntryShards keys = new EntryShards(name, shards);
        SyncState catchUp = new SyncState();
        Runnable readAgain = Members.of(system).isCore()
                ? EntriesSubscriber.start(system, keys, catchUp, listener)
                : EdgeEntries.start(system, keys, catchUp, listener);
        return new SharedEntries(system, keys, catchUp, readAgain);
    }

    /** @param text not empty */
    public CompletionStage<ReplicationResult> put(String id, String text) {
        return change(id, text, entries -> entries.put(self, id, text));
    }

    public CompletionStage<ReplicationResult> remove(String id) {
        return change(id, "", entries -> entries.remove(self, id));
    }

    /** Completes with whether a majority has the entry on disk; the others get it by gossip. */
    public CompletionStage<Boolean> add(String id, String text) {
        Predicate<WriteQuorum> enough = RecentMembers.get(system).beforeWrite();
        return update(id, Quorum.MAJORITY, entries -> entries.put(self, id, text))
                .handle((response, failure) -> response == Outcome.CONFIRMED && enough.test(WriteQuorum.MAJORITY));
    }

    /** Sends the entry to all nodes at once, but does not ask who has applied it. */
    public void publish(String id, String text) {
        update(id, Quorum.ALL, entries -> entries.put(self, id, text));
    }

    /** As {@link #publish}, with one write for each shard. An empty text removes its entry. Completes when the core nodes have replied or timed out. */
    public CompletionStage<Void> publishAll(Map<String, String> texts) {
        Map<Integer, Map<String, String>> byShard = new HashMap<>();
        texts.forEach((id, text) ->
                byShard.computeIfAbsent(shards.of(id), shard -> new HashMap<>()).put(id, text));
        CompletionStage<Void> written = CompletableFuture.allOf(byShard.entrySet().stream()
                .map(shard -> replica.write(
                                shards.key(shard.getKey()),
                                LWWMap.create(),
                                Quorum.ALL,
                                confirmWithin,
                                entries -> with(entries, shard.getValue()))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
        // A core node that is asked for one of the changes applies all that have arrived.
        texts.entrySet().stream()
                .findAny()
                .ifPresent(one -> Members.of(system).cores().forEach(core -> ask(core, one.getKey(), one.getValue())));
        return written;
    }

    private LWWMap<String, String> with(LWWMap<String, String> entries, Map<String, String> texts) {
        LWWMap<String, String> next = entries;
        for (Map.Entry<String, String> one : texts.entrySet()) {
            next = one.getValue().isEmpty()
                    ? next.remove(self, one.getKey())
                    : next.put(self, one.getKey(), one.getValue());
        }
        return next;
    }

    /** A best-effort local write that spreads by gossip. */
    public void putLocal(String id, String text) {
        update(id, Quorum.ONE, entries -> entries.put(self, id, text));
    }

    /** Removes obsolete entries locally; the removal spreads by gossip. */
    public void forget(Collection<String> ids) {
        boolean many = ids.size() > MAX_DELTAS;
        ids.stream().collect(Collectors.groupingBy(shards::of)).forEach((shard, gone) -> {
            replica.write(
                    shards.key(shard),
                    LWWMap.create(),
                    Quorum.ONE,
                    confirmWithin,
                    entries -> many ? without(entries, gone).resetDelta() : without(entries, gone));
        });
    }

    private LWWMap<String, String> without(LWWMap<String, String> entries, List<String> gone) {
        LWWMap<String, String> left = entries;
        for (String id : gone) {
            left = left.remove(self, id);
        }
        return left;
    }

    /** Whether this node has all that a majority of the members has. */
    public boolean caughtUp() {
        return catchUp.done();
    }

    /** Marks the node as out of sync after an absence, until it has reread everything. */
    public void wasAway() {
        catchUp.wasAway();
        readAgain.run();
    }

    /** Completes when this node has caught up for the first time. */
    public CompletionStage<Void> whenCaughtUp() {
        return catchUp.first();
    }

    private CompletionStage<ReplicationResult> change(
            String id, String text, UnaryOperator<LWWMap<String, String>> modify) {
        CompletionStage<Boolean> stored = write(id, modify);
        return spread(system, true, member -> ask(member, id, text))
                .thenCombine(stored, (spread, kept) -> new ReplicationResult(spread.applied(), spread.missing(), kept));
    }

    /**
     * Asks every member whether it has a change.
     *
     * @param stored whether this node has written it
     * @param ask never completes exceptionally
     */
    static CompletionStage<ReplicationResult> spread(
            ActorSystem<?> system, boolean stored, Function<Member, CompletableFuture<Boolean>> ask) {
        return MemberPoll.call(() -> Members.of(system).expected(), ask)
                .thenApply(replies -> new ReplicationResult(names(replies, true), names(replies, false), stored))
                .thenApply(spread -> withFailedNodes(spread, RecentMembers.get(system)))
                .thenCompose(spread -> CutOffNodes.get(system).names().thenApply(spread::missingAlso));
    }

    /** A change that only a minority has is not complete, even if the other nodes are not members at the moment. */
    private static ReplicationResult withFailedNodes(ReplicationResult result, RecentMembers recent) {
        return result.applied().size() >= recent.requiredCopies()
                ? result
                : result.missingAlso(recent.names().stream()
                        .filter(name -> !result.applied().contains(name))
                        .toList());
    }

    private CompletionStage<Boolean> write(String id, UnaryOperator<LWWMap<String, String>> modify) {
        // A write that timed out is on this node's disk and goes on by gossip.
        return update(id, Quorum.ALL, modify)
                .handle((outcome, failure) -> failure == null && outcome != Outcome.FAILED);
    }

    private CompletionStage<Outcome> update(String id, Quorum quorum, UnaryOperator<LWWMap<String, String>> modify) {
        return replica.write(shards.key(shards.of(id)), LWWMap.create(), quorum, confirmWithin, modify);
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

    private static List<String> names(Map<Member, Boolean> replies, boolean held) {
        return replies.entrySet().stream()
                .filter(reply -> reply.getValue() == held)
                .map(reply -> Members.name(reply.getKey()))
                .sorted()
                .toList();
    }

    /**
     * Polls all members for a change, then any that joined meanwhile, until there are no new ones. A joining node may
     * have read from a majority before the change reached it.
     */
    static final class MemberPoll {
        private MemberPoll() {}

        /**
         * @param members supplies the current members
         * @param ask never completes exceptionally
         * @return each member's reply
         */
        static <M> CompletableFuture<Map<M, Boolean>> call(
                Supplier<? extends Collection<M>> members, Function<M, CompletableFuture<Boolean>> ask) {
            return goOn(Map.of(), members, ask);
        }

        private static <M> CompletableFuture<Map<M, Boolean>> goOn(
                Map<M, Boolean> known,
                Supplier<? extends Collection<M>> members,
                Function<M, CompletableFuture<Boolean>> ask) {
            Map<M, CompletableFuture<Boolean>> asked = new LinkedHashMap<>();
            for (M member : members.get()) {
                if (!known.containsKey(member)) {
                    asked.put(member, ask.apply(member));
                }
            }
            if (asked.isEmpty()) {
                return CompletableFuture.completedFuture(known);
            }
            return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                    .thenCompose(replied -> {
                        Map<M, Boolean> all = new HashMap<>(known);
                        asked.forEach((member, reply) -> all.put(member, reply.join()));
                        return goOn(all, members, ask);
                    });
        }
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

        EntryShards(String name, int count) {
            actor = "weir-" + name;
            for (int shard = 0; shard < count; shard++) {
                keys.add(LWWMapKey.create(ControlPlaneConfig.DURABLE_PREFIX + name + '-' + shard));
            }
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
