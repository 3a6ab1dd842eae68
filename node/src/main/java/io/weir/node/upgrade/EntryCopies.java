package io.weir.node.upgrade;

import io.weir.node.cluster.Members;
import io.weir.node.upgrade.OldEntries.EntryShards;
import io.weir.protocol.cluster.EntryMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** The entries of one set that this node has applied. Confined to one actor. */
final class EntryCopies {
    /** By then the requester has long timed out. */
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(5);

    private final ActorSystem<?> system;
    private final EntryShards shards;
    private final OldEntries.Listener listener;
    private final List<Map<String, String>> texts;
    private final long[] digests;
    private final List<Waiting> waiting = new ArrayList<>();

    private CompletionStage<Void> applied = CompletableFuture.completedFuture(null);

    private record Waiting(EntryMessage.Await await, long untilNanos) {}

    EntryCopies(ActorSystem<?> system, EntryShards shards, OldEntries.Listener listener) {
        this.system = system;
        this.shards = shards;
        this.listener = listener;
        texts = new ArrayList<>(Collections.nCopies(shards.count(), Map.of()));
        digests = new long[shards.count()];
    }

    Map<String, String> texts(int shard) {
        return texts.get(shard);
    }

    /** Equal for equal entries. */
    long digest(int shard) {
        return digests[shard];
    }

    long digest() {
        return Arrays.stream(digests).sum();
    }

    List<Long> digests() {
        return Arrays.stream(digests).boxed().toList();
    }

    /** Order-independent. Each entry is mixed with the SplitMix64 finalizer to make collisions unlikely. */
    static long digestOf(Map<String, String> entries) {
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

    /** The changed entries by id; an empty text means removed. */
    static Map<String, String> changes(Map<String, String> before, Map<String, String> now) {
        Map<String, String> changes = new HashMap<>();
        now.forEach((id, text) -> {
            if (!text.equals(before.get(id))) {
                changes.put(id, text);
            }
        });
        before.keySet().forEach(id -> {
            if (!now.containsKey(id)) {
                changes.put(id, "");
            }
        });
        return changes;
    }

    /** Applies the new content of a shard, and returns its {@link #changes}. */
    Map<String, String> replace(int shard, Map<String, String> now) {
        Map<String, String> changes = changes(texts.get(shard), now);
        if (!changes.isEmpty()) {
            texts.set(shard, Map.copyOf(now));
            long before = digests[shard];
            digests[shard] = digestOf(now);
            shards.replaceDigest(before, digests[shard]);
            applied = listener.changed(changes);
            waiting.removeIf(one -> replyIfApplied(one.await));
        }
        return changes;
    }

    /** Replies now or when the entry arrives. Returns whether it has replied. */
    boolean await(EntryMessage.Await await) {
        if (replyIfApplied(await)) {
            return true;
        }
        long now = System.nanoTime();
        waiting.removeIf(old -> old.untilNanos - now < 0);
        waiting.add(new Waiting(await, now + AWAIT_TIMEOUT.toNanos()));
        return false;
    }

    boolean has(EntryMessage.Await await) {
        return texts.get(shards.of(await.id())).getOrDefault(await.id(), "").equals(await.text());
    }

    private boolean replyIfApplied(EntryMessage.Await await) {
        if (!has(await)) {
            return false;
        }
        applied.thenRun(() -> await.replyTo()
                .tell(new EntryMessage.Held(Members.name(Members.of(system).self()))));
        return true;
    }
}
