package io.weir.node.limits.decide;

import java.util.Collection;
import java.util.List;

/**
 * The state that an owner hands to its successor on a graceful stop. Uses durations, since clocks differ.
 *
 * @param incarnation of the stopping owner; only the next incarnation may use this state
 * @param slowTimeline the timeline of {@linkplain LimitSpec#isSlow slow} buckets
 * @param debtors the number of members whose {@linkplain OwnerCredit credit} counts as spent
 */
public record HandoverState(
        int partition,
        long incarnation,
        List<Aged> timeline,
        List<Aged> slowTimeline,
        List<Carried> buckets,
        int debtors) {
    /** Keeps a message below the frame size of the transport. */
    static final long MAX_BYTES = 150_000;

    /** Three seconds for the largest state. */
    private static final long TRANSFER_NANOS_PER_BYTE = 20_000;

    public HandoverState {
        timeline = List.copyOf(timeline);
        slowTimeline = List.copyOf(slowTimeline);
        buckets = List.copyOf(buckets);
    }

    /** With one timeline for all buckets. */
    public HandoverState(int partition, long incarnation, List<Aged> timeline, List<Carried> buckets) {
        this(partition, incarnation, timeline, timeline, buckets, 0);
    }

    /** A copy of slow buckets for or from a witness. */
    static HandoverState ofSlow(
            int partition, long incarnation, SilenceTimeline timeline, Collection<OwnerBucket> buckets, long nowNanos) {
        return new HandoverState(
                partition,
                incarnation,
                List.of(),
                timeline.aged(nowNanos),
                buckets.stream().map(bucket -> bucket.carry(nowNanos)).toList(),
                0);
    }

    public boolean fitsInMessage() {
        return bytes() <= MAX_BYTES;
    }

    /**
     * How much longer than a small one this state may be under way. After a crash, the states of all partitions are sent at once, and
     * repeating them early would fill the heap.
     */
    long transferNanos() {
        return bytes() * TRANSFER_NANOS_PER_BYTE;
    }

    /** The approximate wire size. */
    long bytes() {
        long size = bytes(timeline) + bytes(slowTimeline);
        for (Carried bucket : buckets) {
            size += bytes(bucket.key(), bucket.leases().size());
        }
        return size;
    }

    /** The approximate wire size of a bucket. */
    static long bytes(BucketKey key, int leases) {
        return 40L + key.bytes().length + 120L * leases;
    }

    private static long bytes(List<Aged> timeline) {
        long size = 0;
        for (Aged aged : timeline) {
            for (Silent silent : aged.silent()) {
                size += 60L + 50L * silent.members().size();
            }
            size += 30;
        }
        return size;
    }

    /** The members that were silent from {@code ageNanos} ago. */
    public record Aged(long ageNanos, List<Silent> silent) {
        public Aged {
            silent = List.copyOf(silent);
        }
    }

    /**
     * A silent member and its view of the membership.
     *
     * @param gainsForNanos how long its share may have gained tokens
     */
    public record Silent(String member, List<String> members, long gainsForNanos) {
        public Silent {
            members = List.copyOf(members);
        }
    }

    public record Carried(BucketKey key, double tokens, List<CarriedLease> leases) {
        public Carried {
            leases = List.copyOf(leases);
        }
    }

    /** @param endsInNanos until the owner counts the lease as spent */
    public record CarriedLease(long leaseId, String node, long tokens, long endsInNanos) {}
}
