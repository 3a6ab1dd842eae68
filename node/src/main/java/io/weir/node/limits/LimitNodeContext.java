package io.weir.node.limits;

import io.weir.node.limits.decide.CopyMessage;
import io.weir.node.limits.decide.LimitTimes;
import io.weir.node.limits.decide.MemberHeartbeats;
import io.weir.protocol.cluster.LimitDeskMessage;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * State shared by a node's partitions and its limit agent. Thread-safe.
 *
 * @param self the member's unique address
 * @param agents the agents of all members, by name
 * @param pingSoon triggers an immediate ping
 */
record LimitNodeContext(
        String self,
        LimitTimes times,
        MemberHeartbeats heartbeats,
        OwnedPartitions owned,
        Map<String, ActorRef<LimitDeskMessage>> agents,
        Runnable pingSoon) {
    void send(String member, CopyMessage message) {
        ActorRef<LimitDeskMessage> agent = agents.get(member);
        if (agent != null) {
            agent.tell(LimitWire.message(self, message));
        }
    }

    /** The partitions hosted on this node, for which its agent sends pings. Thread-safe. */
    static final class OwnedPartitions {
        private final ConcurrentHashMap<Integer, Owned> owned = new ConcurrentHashMap<>();

        private final ConcurrentHashMap<Integer, Stopped> stopped = new ConcurrentHashMap<>();

        private record Stopped(long incarnation, long nanos) {}

        /** One owner. */
        static final class Owned {
            final int partition;
            final long incarnation;
            final ActorRef<LimitPartitionCommand> owner;
            /** Whether the owner is new and awaiting member reports. */
            volatile boolean reporting;
            /** Whether a member has seen a newer incarnation. */
            volatile boolean outdated;

            Owned(int partition, long incarnation, ActorRef<LimitPartitionCommand> owner, boolean reporting) {
                this.partition = partition;
                this.incarnation = incarnation;
                this.owner = owner;
                this.reporting = reporting;
            }
        }

        /** Records that a remote owner stopped before this time, as its node no longer pings for it. */
        void stopped(int partition, long incarnation, long nanos) {
            stopped.put(partition, new Stopped(incarnation, nanos));
        }

        /** A time by which that owner had stopped, or {@code otherwise} if unknown. */
        long whenStopped(int partition, long incarnation, long otherwise) {
            Stopped known = stopped.get(partition);
            return known != null && known.incarnation() == incarnation ? known.nanos() : otherwise;
        }

        void add(Owned one) {
            owned.put(one.partition, one);
        }

        void remove(Owned one) {
            owned.remove(one.partition, one);
        }

        @Nullable
        Owned get(int partition) {
            return owned.get(partition);
        }

        Collection<Owned> all() {
            return owned.values();
        }

        int size() {
            return owned.size();
        }
    }
}
