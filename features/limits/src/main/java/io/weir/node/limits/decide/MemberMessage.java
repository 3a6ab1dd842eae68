package io.weir.node.limits.decide;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the {@link LimitNode}s of two members send each other. Messages may be lost, delayed, duplicated or reordered. */
public sealed interface MemberMessage
        permits LeaseMessage, TakeoverMessage, CopyMessage, MemberMessage.Pings, MemberMessage.Pongs {

    /**
     * One {@linkplain LeaseMessage.Ping ping} for each partition that the sender owns.
     *
     * @param rest the receiver has no shares of these partitions until a later ping without this flag
     * @param retired the sender is leaving and will never activate a share again
     * @param version of the sender's claim
     * @param claim null if the receiver has confirmed this version
     * @param credit whether the receiver has credit in the partitions of that mode, for one lease from {@code echo} on
     * @param confirmed the receiver's requests on credit with lower numbers have been counted
     */
    record Pings(
            boolean fenced,
            boolean rest,
            boolean retired,
            long pingSent,
            long echo,
            long lagNanos,
            long version,
            @Nullable Claim claim,
            boolean credit,
            long confirmed)
            implements MemberMessage {}

    /** @param members all that may have a share */
    record Claim(List<String> members, List<Claimed> partitions) {}

    /** @param report the owner is new, so the receiver reports its leases */
    record Claimed(int partition, long incarnation, boolean report, Mode mode) {}

    /** What members may admit in a partition without a lease. The ordinals are part of the wire format. */
    enum Mode {
        /** Their fallback shares, when pings end. The owner reserves the share of each member that does not reply. */
        USUAL,
        /** Also a few requests of each key, see {@link OwnerCredit}. */
        CREDIT
    }

    /**
     * The requests on credit that the owners' node has not confirmed.
     *
     * @param first the number of the first one
     * @param complete false if further ones did not fit
     */
    record Spent(long first, List<BucketKey> keys, boolean complete) {
        public static final Spent NOTHING = new Spent(0, List.of(), true);
    }

    /**
     * The reply to {@link Pings}, whose first four fields it echoes. Unless {@code fenced}, the sender has dropped its shares.
     *
     * @param version 0 if the sender lacks the claim; the reply is then fenced
     * @param member whether the sender considers the receiver a member
     * @param refused partitions of which the sender knows a newer owner
     */
    record Pongs(
            boolean fenced,
            boolean rest,
            long pingSent,
            long version,
            boolean member,
            boolean retired,
            long pongSent,
            List<Integer> refused,
            List<LeaseMessage.Pong> reports,
            Spent spent)
            implements MemberMessage {}
}
