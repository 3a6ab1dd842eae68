package io.weir.node.upgrade;

import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.MessageParts;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Replica;
import io.weir.node.cluster.SystemActors;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.support.OnDemandTask;
import io.weir.node.upgrade.OldEntries.EntryShards;
import io.weir.node.upgrade.OldEntries.SyncState;
import io.weir.protocol.cluster.EntryMessage;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.ddata.DistributedData;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.Replicator;

/**
 * One set of {@link OldEntries} on a core node. It subscribes to all shards, and passes changes on to its edge nodes. After
 * joining or regaining a majority, it has caught up once it has compared digests with a majority and read the shards that
 * differ. Confined to one actor.
 */
final class EntriesSubscriber {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration LAST_RETRY = Duration.ofSeconds(8);

    /** Shards read concurrently. On a busy machine each reply is slow, however small. */
    private static final int READS = 128;

    private static final int FEW_SHARDS = 16;

    /** A change that is awaited arrives at about the same time as the request. It need not wait for the replicator's timer. */
    private static final Duration FLUSH_INTERVAL = Duration.ofMillis(10);

    private static final int FLUSHES = 5;

    private final ActorSystem<?> system;
    private final EntryShards shards;
    private final SyncState catchUp;
    private final EntryCopies copies;
    private final Replica replica;
    private final ActorRef<Runnable> actor;
    private final ActorRef<EntryMessage.Compared> comparisons;
    private final OnDemandTask flushes;
    private final AtomicInteger flushesLeft = new AtomicInteger();

    /** Values are merged, so a late, older one changes nothing. */
    private final Map<Integer, LWWMap<String, String>> known = new HashMap<>();

    private final Map<ActorRef<EntryMessage.Compared>, EntryMessage.Compare> pendingComparisons = new HashMap<>();
    private final Map<String, EntryMessage.Sync> pendingSyncs = new HashMap<>();

    /** The members asked in the current comparison, by the number in their reply. */
    private final Map<Integer, Member> asked = new HashMap<>();

    private final Set<Member> compared = new HashSet<>();
    private final Set<Integer> differing = new HashSet<>();
    private int questions;

    /** The local replica has been read. */
    private boolean loaded;

    private boolean connected;

    /** Increases whenever what is under way becomes obsolete. */
    private int attempt;

    private int begun;

    private EntriesSubscriber(
            ActorSystem<?> system, EntryShards shards, SyncState catchUp, OldEntries.Listener listener) {
        this.system = system;
        this.shards = shards;
        this.catchUp = catchUp;
        copies = new EntryCopies(system, shards, listener);
        replica = Replica.of(system);
        actor = SystemActors.tasks(system, shards.actor(), Props.empty());
        comparisons = SystemActors.receive(system, shards.actor() + "-compared", actor, this::compared);
        flushes = Periodic.onDemand(system, "replicated-changes", FLUSH_INTERVAL, this::flush);
    }

    /** @return starts a new comparison; any thread */
    static Runnable start(ActorSystem<?> system, EntryShards shards, SyncState catchUp, OldEntries.Listener listener) {
        EntriesSubscriber subscriber = new EntriesSubscriber(system, shards, catchUp, listener);
        ActorRef<Runnable> actor = subscriber.actor;
        SystemActors.receive(system, shards.wire(), actor, subscriber::onMessage);
        subscriber.subscribe();
        subscriber.load();
        Members.onChange(system, () -> actor.tell(subscriber::membersChanged));
        return () -> actor.tell(() -> {
            subscriber.connected = false;
            subscriber.membersChanged();
        });
    }

    private org.apache.pekko.actor.ActorRef replicator() {
        return DistributedData.get(Adapter.toClassic(system)).replicator();
    }

    private void subscribe() {
        ActorRef<Replicator.SubscribeResponse<LWWMap<String, String>>> changes =
                SystemActors.receive(system, shards.actor() + "-changes", actor, response -> {
                    if (response instanceof Replicator.Changed<LWWMap<String, String>> changed) {
                        hold(shards.numbered(changed.key().id()), changed.dataValue());
                    }
                });
        for (int shard = 0; shard < shards.count(); shard++) {
            replicator().tell(new Replicator.Subscribe<>(shards.key(shard), Adapter.toClassic(changes)), null);
        }
    }

    /** Reads the shards that this node has. Subscriptions deliver them too, but do not show when they are complete. */
    private void load() {
        PrivateActors.keyIds(replicator(), READ_TIMEOUT)
                .whenComplete((ids, failure) -> actor.tell(() -> {
                    if (ids == null) {
                        load();
                        return;
                    }
                    List<Integer> present = allShards().stream()
                            .filter(shard -> ids.contains(shards.key(shard).id()))
                            .toList();
                    new Reads(present, Quorum.ONE, this::loaded).next();
                }));
    }

    private List<Integer> allShards() {
        return IntStream.range(0, shards.count()).boxed().toList();
    }

    private void loaded() {
        loaded = true;
        replyToPending();
        membersChanged();
    }

    private void onMessage(EntryMessage message) {
        if (message instanceof EntryMessage.Compare compare) {
            pendingComparisons.put(compare.replyTo(), compare);
            replyToPending();
        } else if (message instanceof EntryMessage.Sync sync) {
            pendingSyncs.put(sync.edge(), sync);
            replyToPending();
        } else if (message instanceof EntryMessage.Await await && !copies.await(await)) {
            flushesLeft.set(FLUSHES);
            flushes.wake();
        }
    }

    private boolean flush() {
        replicator().tell(Replicator.flushChanges(), org.apache.pekko.actor.ActorRef.noSender());
        return flushesLeft.decrementAndGet() > 0;
    }

    private void replyToPending() {
        // As in a read from a majority, a replica counts whether or not it has caught up itself.
        if (loaded) {
            pendingComparisons.forEach((replyTo, compare) -> {
                boolean equal = compare.digest() == copies.digest();
                replyTo.tell(new EntryMessage.Compared(compare.look(), equal, equal ? null : copies.digests()));
            });
            pendingComparisons.clear();
        }
        if (catchUp.done()) {
            pendingSyncs.forEach(
                    (edge, sync) -> SystemActors.on(system, AddressFromURIString.parse(edge), shards.wire())
                            .tell(synced(sync)));
            pendingSyncs.clear();
        }
    }

    private EntryMessage.Synced synced(EntryMessage.Sync sync) {
        if (sync.shards() == null) {
            return new EntryMessage.Synced(sync.look(), Map.of(), sync.digest() == copies.digest());
        }
        List<Integer> needed = differingFrom(sync.shards());
        Map<Integer, Map<String, String>> part = new HashMap<>();
        MessageParts.first(needed, this::bytes).forEach(shard -> part.put(shard, copies.texts(shard)));
        return new EntryMessage.Synced(sync.look(), part, part.size() == needed.size());
    }

    private int bytes(int shard) {
        return copies.texts(shard).entrySet().stream()
                .mapToInt(entry -> MessageParts.bytes(entry.getKey()) + MessageParts.bytes(entry.getValue()) + 8)
                .sum();
    }

    private List<Integer> differingFrom(List<Long> digests) {
        return allShards().stream()
                .filter(shard -> digests.get(shard) != copies.digest(shard))
                .toList();
    }

    private void hold(int shard, LWWMap<String, String> news) {
        Map<String, String> changes =
                copies.replace(shard, known.merge(shard, news, LWWMap::merge).getEntries());
        if (!changes.isEmpty()) {
            EntryMessage.Push push =
                    new EntryMessage.Push(system.address().toString(), shard, changes, copies.digest(shard));
            EdgeRoster.edgesOf(system).forEach(edge -> SystemActors.on(system, edge, shards.wire())
                    .tell(push));
        }
    }

    private void membersChanged() {
        // The minority side of a partition may miss changes.
        Members members = Members.of(system);
        boolean now = loaded && members.isUp() && members.seesMajority();
        if (now != connected || !now) {
            attempt++;
            asked.clear();
            compared.clear();
            differing.clear();
        }
        if (!now) {
            catchUp.lost();
        } else if (!connected) {
            begun = catchUp.begin();
            compare(FIRST_RETRY);
        }
        connected = now;
    }

    /** Digests nearly always match, so one message for each node replaces reading every shard. */
    private void compare(Duration timeout) {
        if (readIfCompared()) {
            return;
        }
        Members members = Members.of(system);
        for (Member member : members.cores()) {
            if (!members.isSelf(member) && !compared.contains(member)) {
                asked.put(++questions, member);
                SystemActors.on(system, member.address(), shards.wire())
                        .tell(new EntryMessage.Compare(questions, copies.digest(), comparisons));
            }
        }
        int current = attempt;
        SystemActors.later(system, actor, timeout, () -> {
            if (attempt != current) {
                return;
            }
            // A node of the previous release never replies about a set of entries that it does not have.
            if (shards.count() <= FEW_SHARDS && !timeout.equals(FIRST_RETRY)) {
                read(allShards());
            } else {
                compare(longer(timeout));
            }
        });
    }

    private void compared(EntryMessage.Compared reply) {
        Member member = asked.remove(reply.look());
        if (member != null) {
            compared.add(member);
            if (reply.shards() != null) {
                differing.addAll(differingFrom(reply.shards()));
            }
            readIfCompared();
        }
    }

    private boolean readIfCompared() {
        // With this node they are a majority.
        boolean enough = compared.size() >= Members.of(system).cores().size() / 2;
        if (enough) {
            read(differing);
        }
        return enough;
    }

    private void read(Collection<Integer> wanted) {
        attempt++;
        asked.clear();
        new Reads(wanted, Quorum.MAJORITY, () -> {
                    catchUp.end(begun);
                    replyToPending();
                })
                .next();
    }

    private static Duration longer(Duration timeout) {
        return timeout.compareTo(LAST_RETRY) < 0 ? timeout.multipliedBy(2) : timeout;
    }

    /** Reads some shards. Reads from a majority end when contact is lost, since their results may be stale. */
    private final class Reads {
        private final Deque<Integer> unread;
        private final Quorum quorum;
        private final Runnable done;
        private final int ofAttempt = attempt;
        private int reading;

        Reads(Collection<Integer> wanted, Quorum quorum, Runnable done) {
            this.unread = new ArrayDeque<>(wanted);
            this.quorum = quorum;
            this.done = done;
        }

        void next() {
            while (!unread.isEmpty() && reading < READS) {
                reading++;
                read(unread.remove(), FIRST_RETRY);
            }
            if (reading == 0) {
                done.run();
            }
        }

        private boolean isObsolete() {
            return quorum == Quorum.MAJORITY && attempt != ofAttempt;
        }

        private void read(int shard, Duration retry) {
            if (isObsolete()) {
                return;
            }
            replica.read(shards.key(shard), quorum, READ_TIMEOUT)
                    .whenComplete((found, failure) -> actor.tell(() -> {
                        if (found == null || found.outcome() != Outcome.CONFIRMED) {
                            SystemActors.later(system, actor, retry, () -> read(shard, longer(retry)));
                            return;
                        }
                        found.value().ifPresent(value -> hold(shard, value));
                        reading--;
                        if (!isObsolete()) {
                            next();
                        }
                    }));
        }
    }
}
