package io.weir.node.limits.decide;

import java.util.List;

/**
 * The protocol between nodes and owners. Times named {@code …Sent} are on the sender's clock and are only echoed back
 * to it; all others are durations. Messages may be lost, delayed, duplicated or reordered.
 */
public sealed interface LeaseMessage extends MemberMessage {
    /**
     * Node to owner: requests a lease and reports the current one's remainder.
     *
     * @param wanted at least 1
     * @param waiting the waiting requests, including the next; 0 from nodes that do not report it
     * @param leaseId the current lease, or 0
     * @param left the most that it may still spend of that lease
     * @param charge above 0: not a lease request, but tokens to deduct. It is resent with the same {@code askSent} until its receipt arrives
     */
    record Ask(
            BucketKey key, String node, long wanted, long waiting, long leaseId, long left, long askSent, long charge)
            implements LeaseMessage {
        public Ask(BucketKey key, String node, long wanted, long waiting, long leaseId, long left, long askSent) {
            this(key, node, wanted, waiting, leaseId, left, askSent, 0);
        }
    }

    /**
     * Node to owner: the lease is over, {@code tokens} of it were not used and never will be.
     *
     * @param urgent false if it can wait for the next message to that owner
     */
    record Return(BucketKey key, String node, long leaseId, long tokens, boolean urgent) implements LeaseMessage {
        /** The tokens of a lease whose grant has not arrived. */
        static final long ALL = Long.MAX_VALUE;

        public Return(BucketKey key, String node, long leaseId, long tokens) {
            this(key, node, leaseId, tokens, true);
        }
    }

    /**
     * Owner to node.
     *
     * <p>A grant with a {@code leaseId} but no tokens is a recall: the node returns that lease's remainder.
     *
     * @param leaseId increases across incarnations; 0 if nothing was granted
     * @param tokens 0 if nothing was granted
     * @param lifeNanos the lifetime, from {@code askSent}
     * @param pauseNanos positive: no more tokens for this long; 0: the node may retry at once; negative: retry after
     *     this long and keep requests waiting (only for nodes that report their waiting count)
     * @param askSent echoed from the request
     * @param rest the bucket's unleased tokens
     */
    record Grant(
            BucketKey key,
            long incarnation,
            long leaseId,
            long tokens,
            long lifeNanos,
            long pauseNanos,
            long askSent,
            long rest)
            implements LeaseMessage {
        static Grant recall(BucketKey key, long incarnation, long leaseId, long askSent) {
            return new Grant(key, incarnation, leaseId, 0, 0, 0, askSent, 0);
        }

        /** Confirms a charge. */
        static Grant receipt(Ask charge, long incarnation) {
            return new Grant(charge.key(), incarnation, 0, 0, -1, 0, charge.askSent(), 0);
        }

        boolean isReceipt() {
            return lifeNanos < 0;
        }

        boolean isRecall() {
            return leaseId != 0 && tokens == 0;
        }
    }

    /**
     * Owner to member.
     *
     * @param fenced a liveness check only: the owner grants nothing and the member keeps its share
     * @param report the owner is new, so the member reports its leases
     * @param pingSent echoed in the pong
     * @param echo the member's time from its last pong; {@link Long#MIN_VALUE} if none
     * @param lagNanos how long before the echoed pong arrived a majority was last known to be in contact
     * @param members all members that may have a share
     */
    record Ping(
            int partition,
            long incarnation,
            boolean fenced,
            boolean report,
            long pingSent,
            long echo,
            long lagNanos,
            List<String> members)
            implements LeaseMessage {
        public Ping {
            members = List.copyOf(members);
        }
    }

    /**
     * Member to owner. The member has dropped its share, unless the ping was fenced.
     *
     * @param awake the share was active at some time in the last T3
     * @param awakeNanos for at most this long; 0 if unknown
     * @param retired the member is leaving and will never activate a share again
     * @param pongSent echoed in the next ping
     * @param held the member's live leases; empty unless a report was requested
     */
    record Pong(
            int partition,
            long incarnation,
            String node,
            boolean fenced,
            boolean awake,
            long awakeNanos,
            boolean retired,
            long pingSent,
            long pongSent,
            List<Held> held)
            implements LeaseMessage {
        public Pong {
            held = List.copyOf(held);
        }
    }

    /** A live lease, as its node sees it. */
    record Held(BucketKey key, long leaseId, long left, long lifeNanos) {}
}
