package io.weir.protocol.cluster;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The protocol of concurrency limits: nodes lease slots from a coordinator, which the core nodes elect while slots are in use. */
public sealed interface SlotMessage extends ClusterMessage {
    /** The id of the sender. */
    String from();

    /** @param limit names an upstream, a policy, or a plan of a policy */
    record SlotKey(String limit, long hash) {}

    /**
     * The changed keys of a node. It renews the lease of all of them. The node ignores what belongs to earlier sequences.
     *
     * @param heard the number of the last {@link Grants} that it has applied
     * @param reset all its keys follow, in this and the next messages
     * @param complete the coordinator has now got all its keys
     */
    record Claims(String from, long sequence, long heard, boolean reset, boolean complete, List<Claim> claims)
            implements SlotMessage {}

    /**
     * @param max the limit; if it is adaptive, the last one that the node knows
     * @param allowed the slots that the node may use
     * @param waiting the number of requests for each importance, the most important first
     * @param waitedNanos of the oldest waiting request
     * @param latencies null unless the limit is adaptive
     */
    record Claim(
            SlotKey key,
            int max,
            int allowed,
            int used,
            List<Integer> waiting,
            long waitedNanos,
            @Nullable Latencies latencies) {
        public int allWaiting() {
            return waiting.stream().mapToInt(Integer::intValue).sum();
        }
    }

    /**
     * The responses since the last claim.
     *
     * @param logSum of the natural logarithms of their latencies in microseconds
     * @param logSquareSum of their squares
     * @param baselineMicros the last one that the node knows; 0 if none
     */
    record Latencies(int count, double logSum, double logSquareSum, double baselineMicros) {}

    /** @param reply whether it is the first after the claims of {@code sequence} */
    record Grants(String from, long sequence, long number, boolean reply, List<Grant> grants) implements SlotMessage {}

    /**
     * @param allowed the slots that the node may use
     * @param share its part of a limit that is used up, including unused slots that others have yet to give up; -1 if slots are left
     * @param watch the node reports each change of its demand for a while
     * @param report the node reports its demand now
     * @param othersWaiting the requests in the queues of the other nodes, as in {@link Claim}
     * @param nodes the nodes that use the key
     * @param overloaded whether an adaptive limit was lowered lately
     */
    record Grant(
            SlotKey key,
            int max,
            int allowed,
            int share,
            boolean watch,
            boolean report,
            List<Integer> othersWaiting,
            int nodes,
            boolean overloaded,
            double baselineMicros) {}

    /** The reply to claims that continue a lease which the coordinator does not have. */
    record Unknown(String from, long sequence) implements SlotMessage {}

    /** To the core nodes, while claims have no reply. Only the coordinator replies, and the others pass it on to that. */
    record Find(String from, long sequence) implements SlotMessage {}

    /** The reply to {@link Find}, and to claims that have reached another core node. */
    record Coordinator(String from, long sequence, String id) implements SlotMessage {}

    /** A message between a node and a coordinator that have no link. The core node {@code via} passes it on. */
    record Relayed(
            String via,
            String to,
            @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME) SlotMessage message) implements SlotMessage {
        @Override
        public String from() {
            return message.from();
        }
    }

    /** From a coordinator that stops for good, to its successor. Only {@code holders} have slots. */
    record Handover(String from, List<String> holders) implements SlotMessage {}

    /**
     * Requests the promise to elect no other coordinator for a while.
     *
     * @param succeeds the node that has sent it a {@link Handover}, so that promises to that node have ended; or empty
     */
    record Candidacy(String from, long sentNanos, boolean elected, String succeeds) implements SlotMessage {}

    /** @param otherAgeNanos how long ago the voter's last promise to another node, {@code other}, ended */
    record Promise(String from, long sentNanos, String other, long otherAgeNanos) implements SlotMessage {}
}
