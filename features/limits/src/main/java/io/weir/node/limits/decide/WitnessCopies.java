package io.weir.node.limits.decide;

import io.weir.node.limits.decide.CopyMessage.Copy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The copies of slow buckets that this node keeps for owners on other nodes; see {@link CopyWriter}. Not thread-safe. */
public final class WitnessCopies {
    private final Map<Integer, Replica> replicas = new HashMap<>();
    private final long[] newestOwners = new long[BucketKey.PARTITIONS];
    private int sweeps;

    /** Each sweep covers one in this many partitions, so that it does not delay pings. */
    private static final int SWEEP_STRIDE = 32;

    private static final class Replica {
        final long incarnation;
        Map<BucketKey, OwnerBucket> buckets = new HashMap<>();

        /** A bucket that is also in the map is outdated. */
        PackedBuckets resting = PackedBuckets.NONE;

        final List<String> witnesses;
        /** Null while copying is suspended. */
        final @Nullable SilenceTimeline timeline;

        long version;

        /** Until then, the last reply to a successor may be under way. */
        long fetchedUntilNanos;

        Replica(long incarnation, Copy copy, long nowNanos) {
            this.incarnation = incarnation;
            this.witnesses = copy.witnesses();
            this.fetchedUntilNanos = nowNanos;
            this.timeline = copy.state()
                    .map(state -> SilenceTimeline.of(state.slowTimeline(), nowNanos))
                    .orElse(null);
        }

        void forgetIdle(long nowNanos) {
            SilenceTimeline known = timeline;
            if (known != null) {
                resting.unpack(bucket -> buckets.putIfAbsent(bucket.key(), bucket));
                resting = PackedBuckets.NONE;
                buckets.values().forEach(bucket -> bucket.settle(known, nowNanos));
                buckets.values().removeIf(bucket -> bucket.isEvictable(known, nowNanos));
            }
        }

        void sweep(long nowNanos) {
            forgetIdle(nowNanos);
            if (timeline != null && !buckets.isEmpty()) {
                List<OwnerBucket> idle = new ArrayList<>();
                Map<BucketKey, OwnerBucket> leased = new HashMap<>();
                for (OwnerBucket bucket : buckets.values()) {
                    if (bucket.loans().isEmpty()) {
                        idle.add(bucket);
                    } else {
                        leased.put(bucket.key(), bucket);
                    }
                }
                resting = PackedBuckets.of(idle, nowNanos);
                buckets = leased;
            }
        }
    }

    /** Returns the confirmation, unless the owner is outdated. Buckets refill from their arrival, so a delay adds no tokens. */
    public Optional<CopyMessage> store(CopyMessage.Store store, long nowNanos) {
        int partition = store.partition();
        if (!acceptOwner(store)) {
            return Optional.empty();
        }
        Copy copy = store.copy();
        Replica replica = replicas.get(partition);
        if (replica == null
                || replica.incarnation != store.incarnation()
                || store.whole() && copy.version() > replica.version) {
            if (!store.whole()) {
                return Optional.empty();
            }
            replica = new Replica(store.incarnation(), copy, nowNanos);
            replicas.put(partition, replica);
        }
        if (copy.version() > replica.version) {
            replica.version = copy.version();
            for (HandoverState.Carried bucket :
                    copy.state().map(HandoverState::buckets).orElse(List.of())) {
                replica.buckets.put(bucket.key(), new OwnerBucket(bucket, nowNanos));
            }
            // After a crash, whole copies of all partitions arrive at once. Unpacked, they might not fit into the heap.
            if (store.whole()) {
                replica.sweep(nowNanos);
            }
        }
        return Optional.of(new CopyMessage.Stored(partition, store.incarnation(), replica.version));
    }

    /** Returns the reply, unless the owner is outdated or an earlier reply is under way. */
    public Optional<CopyMessage> fetch(CopyMessage.Fetch fetch, long nowNanos) {
        if (!acceptOwner(fetch)) {
            return Optional.empty();
        }
        Replica replica = replicas.get(fetch.partition());
        Copy copy = Copy.NONE;
        if (replica != null && replica.incarnation == fetch.incarnation() - 1) {
            if (nowNanos - replica.fetchedUntilNanos < 0) {
                return Optional.empty();
            }
            replica.forgetIdle(nowNanos);
            copy = new Copy(
                    replica.version,
                    replica.witnesses,
                    Optional.ofNullable(replica.timeline)
                            .map(timeline -> HandoverState.ofSlow(
                                    fetch.partition(),
                                    replica.incarnation,
                                    timeline,
                                    replica.buckets.values(),
                                    nowNanos))
                            .filter(HandoverState::fitsInMessage));
            replica.fetchedUntilNanos =
                    nowNanos + copy.state().map(HandoverState::transferNanos).orElse(0L);
            replica.sweep(nowNanos);
        }
        return Optional.of(new CopyMessage.Fetched(fetch.partition(), fetch.incarnation(), copy));
    }

    private boolean acceptOwner(CopyMessage message) {
        int partition = message.partition();
        newestOwners[partition] = Math.max(newestOwners[partition], message.incarnation());
        return newestOwners[partition] == message.incarnation();
    }

    /** Evicts buckets that have refilled. Call about once a second. */
    public void forgetIdle(long nowNanos) {
        sweeps = (sweeps + 1) % SWEEP_STRIDE;
        replicas.forEach((partition, replica) -> {
            if (partition % SWEEP_STRIDE == sweeps) {
                replica.sweep(nowNanos);
            }
        });
    }
}
