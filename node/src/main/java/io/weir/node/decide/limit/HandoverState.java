package io.weir.node.decide.limit;

import java.util.List;

/**
 * The state that an owner hands to its successor on a graceful stop. Uses durations, since clocks differ.
 *
 * @param incarnation of the stopping owner; only the next incarnation may use this state
 */
public record HandoverState(int partition, long incarnation, List<Aged> timeline, List<Carried> buckets) {
    /** Long enough for any share to have filled. */
    public static final long LONG = SilenceTimeline.LONG_AGO;

    public HandoverState {
        timeline = List.copyOf(timeline);
        buckets = List.copyOf(buckets);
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
    public record Silent(String member, List<String> told, long gainsForNanos) {
        public Silent {
            told = List.copyOf(told);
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
