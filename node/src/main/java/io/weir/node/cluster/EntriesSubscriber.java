package io.weir.node.cluster;

import io.weir.node.cluster.SharedEntries.EntryShards;
import io.weir.node.cluster.SharedEntries.SyncState;
import io.weir.protocol.cluster.EntryMessage;
import io.weir.protocol.cluster.EntryMessage.Await;
import io.weir.protocol.cluster.EntryMessage.Held;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/**
 * Subscribes to all shards and reports changes. After joining or regaining a majority, a node has caught up only once
 * it has compared every shard with a majority.
 */
final class EntriesSubscriber extends AbstractBehavior<EntriesCommand> {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration COMPARE_BOUND = Duration.ofSeconds(1);
    private static final Duration RETRY = Duration.ofMillis(500);

    /** By then the requester has long timed out. */
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(5);

    /** Shards read concurrently. On a busy machine each reply is slow, however small. */
    private static final int READS = 128;

    private static final int FEW_SHARDS = 16;

    private final EntryShards shards;
    private final SyncState catchUp;
    private final SharedEntries.Listener listener;
    private final ReplicatorMessageAdapter<EntriesCommand, LWWMap<String, String>> replicator;
    private final TimerScheduler<EntriesCommand> timers;
    private final ActorRef<EntryMessage.Compared> comparisons;
    private final List<ShardContent> content = new ArrayList<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private final Deque<Integer> unread = new ArrayDeque<>();
    private final Set<Integer> reading = new HashSet<>();
    private final Map<ActorRef<EntryMessage.Compared>, EntryMessage.Compare> unanswered = new HashMap<>();
    private final Set<Integer> differing = new HashSet<>();
    private Duration compareBound = COMPARE_BOUND;

    /** The local replica has been read once. */
    private boolean loaded;

    private boolean connected;
    private int look;
    private int begun;
    private boolean readsOthers;
    /** Replies still needed. */
    private int same;

    private boolean comparing;

    private record Waiting(Await await, long untilNanos) {}

    private EntriesSubscriber(
            ActorContext<EntriesCommand> context,
            TimerScheduler<EntriesCommand> timers,
            ReplicatorMessageAdapter<EntriesCommand, LWWMap<String, String>> replicator,
            EntryShards shards,
            SyncState catchUp,
            SharedEntries.Listener listener) {
        super(context);
        this.timers = timers;
        this.replicator = replicator;
        this.shards = shards;
        this.catchUp = catchUp;
        this.listener = listener;
        this.comparisons = context.messageAdapter(EntryMessage.Compared.class, EntriesCommand.Compared::new);
        for (int shard = 0; shard < shards.count(); shard++) {
            content.add(new ShardContent());
            replicator.subscribe(shards.key(shard), EntriesCommand.Changed::new);
        }
        ActorRef<EntriesCommand> self = context.getSelf();
        Members.onChange(context.getSystem(), () -> self.tell(EntriesCommand.Own.MEMBERS_CHANGED));
    }

    static Behavior<EntriesCommand> create(EntryShards shards, SyncState catchUp, SharedEntries.Listener listener) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> DistributedData.withReplicatorMessageAdapter(
                (ReplicatorMessageAdapter<EntriesCommand, LWWMap<String, String>> replicator) ->
                        new EntriesSubscriber(context, timers, replicator, shards, catchUp, listener))));
    }

    @Override
    public Receive<EntriesCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(EntriesCommand.Wire.class, wire -> then(() -> onMessage(wire.message())))
                .onMessage(EntriesCommand.Changed.class, changed -> then(() -> changed(changed)))
                .onMessage(EntriesCommand.Found.class, found -> then(() -> found(found)))
                .onMessageEquals(EntriesCommand.Own.MEMBERS_CHANGED, () -> then(this::membersChanged))
                .onMessageEquals(EntriesCommand.Own.READ_ON, () -> then(this::readNext))
                .onMessage(EntriesCommand.Compared.class, compared -> then(() -> compared(compared.reply())))
                .onMessageEquals(EntriesCommand.Own.COMPARED_LATE, () -> then(this::comparedLate))
                .onMessageEquals(EntriesCommand.Own.READ_AGAIN, () -> then(this::readAgain))
                .build();
    }

    private Behavior<EntriesCommand> then(Runnable effect) {
        effect.run();
        return this;
    }

    private void onMessage(EntryMessage message) {
        if (message instanceof EntryMessage.Compare compare) {
            unanswered.put(compare.replyTo(), compare);
            answerComparisons();
        } else if (message instanceof Await await && !replyIfApplied(await)) {
            long now = System.nanoTime();
            waiting.removeIf(old -> old.untilNanos - now < 0);
            waiting.add(new Waiting(await, now + AWAIT_TIMEOUT.toNanos()));
        }
    }

    /** As in a read from a majority, a replica counts whether or not it has caught up itself. */
    private void answerComparisons() {
        if (!loaded) {
            return;
        }
        unanswered.forEach((replyTo, compare) -> {
            boolean equal = compare.digest() == digest();
            replyTo.tell(new EntryMessage.Compared(
                    compare.look(),
                    equal,
                    equal ? null : content.stream().map(ShardContent::digest).toList()));
        });
        unanswered.clear();
    }

    private boolean replyIfApplied(Await await) {
        if (!content.get(shards.of(await.id())).text(await.id()).equals(await.text())) {
            return false;
        }
        await.replyTo().tell(new Held(Members.name(members().self())));
        return true;
    }

    private void changed(EntriesCommand.Changed changed) {
        if (changed.response() instanceof Replicator.Changed<LWWMap<String, String>> now) {
            int shard = shards.numbered(now.key().id());
            hold(shard, now.get(shards.key(shard)));
        }
    }

    private void hold(int shard, LWWMap<String, String> news) {
        Map<String, String> changes = content.get(shard).merge(news);
        if (!changes.isEmpty()) {
            listener.changed(changes);
            for (Iterator<Waiting> each = waiting.iterator(); each.hasNext(); ) {
                if (replyIfApplied(each.next().await)) {
                    each.remove();
                }
            }
        }
    }

    private void readAgain() {
        connected = false;
        membersChanged();
    }

    private void membersChanged() {
        // The minority side of a partition may miss changes.
        Members members = members();
        boolean now = members.isUp() && members.seesMajority();
        if (now && !connected) {
            begun = catchUp.begin();
            compareBound = COMPARE_BOUND;
            read(false);
        } else if (!now) {
            catchUp.lost();
            unread.clear();
            comparing = false;
        }
        connected = now;
    }

    /** @param others read from a majority instead of the local replica */
    private void read(boolean others) {
        look++;
        readsOthers = others;
        comparing = false;
        reading.clear();
        unread.clear();
        for (int shard = 0; shard < shards.count(); shard++) {
            if (!others || differing.contains(shard)) {
                unread.add(shard);
            }
        }
        readNext();
    }

    /**
     * Compares digests first. They nearly always match, so one message per node replaces reading every shard, which
     * takes seconds on a busy machine.
     */
    private void compare() {
        look++;
        differing.clear();
        Members members = members();
        same = members.count() / 2; // a majority, counting this node
        comparing = true;
        if (same == 0) {
            caughtUp();
        } else {
            EntryMessage.Compare question = new EntryMessage.Compare(look, digest(), comparisons);
            members.others().forEach(member -> SystemActors.<EntryMessage>on(
                            getContext().getSystem(), member.address(), shards.wire())
                    .tell(question));
            timers.startSingleTimer(EntriesCommand.Own.COMPARED_LATE, compareBound);
        }
    }

    private long digest() {
        long sum = 0;
        for (ShardContent shard : content) {
            sum += shard.digest();
        }
        return sum;
    }

    private void compared(EntryMessage.Compared reply) {
        if (!comparing || reply.look() != look) {
            return;
        }
        List<Long> digests = reply.shards();
        for (int shard = 0; digests != null && shard < content.size(); shard++) {
            if (digests.get(shard) != content.get(shard).digest()) {
                differing.add(shard);
            }
        }
        if (--same == 0) {
            readDiffering();
        }
    }

    /** Slow nodes are asked again: reading every shard from them would make them slower still. */
    private void comparedLate() {
        // A node of the previous release never replies about a set of entries that it does not have.
        if (shards.count() <= FEW_SHARDS || compareBound.compareTo(READ_TIMEOUT) > 0) {
            readOthers();
        } else if (comparing) {
            compareBound = compareBound.multipliedBy(2);
            compare();
        }
    }

    private void readOthers() {
        if (comparing) {
            IntStream.range(0, shards.count()).forEach(differing::add);
            readDiffering();
        }
    }

    private void readDiffering() {
        timers.cancel(EntriesCommand.Own.COMPARED_LATE);
        if (differing.isEmpty()) {
            caughtUp();
        } else {
            read(true);
        }
    }

    private void caughtUp() {
        timers.cancel(EntriesCommand.Own.COMPARED_LATE);
        comparing = false;
        catchUp.end(begun);
    }

    private Members members() {
        return Members.of(getContext().getSystem());
    }

    private void readNext() {
        while (!unread.isEmpty() && reading.size() < READS) {
            int shard = unread.poll();
            int current = look;
            reading.add(shard);
            replicator.askGet(
                    (ActorRef<Replicator.GetResponse<LWWMap<String, String>>> replyTo) -> new Replicator.Get<>(
                            shards.key(shard),
                            readsOthers ? new Replicator.ReadMajority(READ_TIMEOUT) : Replicator.readLocal(),
                            replyTo),
                    response -> new EntriesCommand.Found(current, shard, response));
        }
    }

    /** Ignores results of reads started before contact was lost, since they may be stale. */
    private void found(EntriesCommand.Found found) {
        if (found.look() != look) {
            return;
        }
        reading.remove(found.shard());
        if (found.response() instanceof Replicator.GetSuccess<LWWMap<String, String>> success) {
            hold(found.shard(), success.get(shards.key(found.shard())));
        } else if (connected && !(found.response() instanceof Replicator.NotFound<?>)) {
            unread.add(found.shard());
            timers.startSingleTimer(EntriesCommand.Own.READ_ON, RETRY);
            return;
        }
        if (!unread.isEmpty()) {
            readNext();
        } else if (reading.isEmpty() && connected) {
            if (readsOthers) {
                caughtUp();
            } else {
                loaded = true;
                answerComparisons();
                compare();
            }
        }
    }

    /** The local copy of one shard. Updates are merged, so a late, older one changes nothing. */
    static final class ShardContent {
        private LWWMap<String, String> known = LWWMap.create();
        private Map<String, String> entries = Map.of();
        private long digest;

        /** The entry's text; empty: there is none. */
        String text(String id) {
            return entries.getOrDefault(id, "");
        }

        /** Equal for equal entries. Digests of several shards may be summed. */
        long digest() {
            return digest;
        }

        /** Order-independent. Each entry is mixed with the SplitMix64 finalizer to make collisions unlikely. */
        private static long digestOf(Map<String, String> entries) {
            long sum = 0;
            for (Map.Entry<String, String> entry : entries.entrySet()) {
                long mixed = (long) entry.getKey().hashCode() << 32
                        ^ entry.getValue().hashCode()
                        ^ (long) entry.getValue().length() << 20;
                mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
                mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
                sum += mixed ^ mixed >>> 31;
            }
            return sum;
        }

        /** @return the changed entries by id; an empty text means removed */
        Map<String, String> merge(LWWMap<String, String> news) {
            known = known.merge(news);
            Map<String, String> now = known.getEntries();
            Map<String, String> changes = new HashMap<>();
            now.forEach((id, text) -> {
                if (!text.equals(entries.get(id))) {
                    changes.put(id, text);
                }
            });
            entries.keySet().forEach(id -> {
                if (!now.containsKey(id)) {
                    changes.put(id, "");
                }
            });
            if (!changes.isEmpty()) {
                entries = Map.copyOf(now);
                digest = digestOf(entries);
            }
            return changes;
        }
    }
}
