package io.weir.node.internals.pekko;

import java.util.Map;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.SchedulerException;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterHeartbeatSender;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ActorSystemDependentAllocationStrategy;
import org.apache.pekko.cluster.sharding.ShardCoordinator.ShardAllocationStrategy;
import org.apache.pekko.remote.DefaultFailureDetectorRegistry;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.util.Version;
import scala.collection.immutable.Set;
import scala.jdk.javaapi.OptionConverters;

/** Constructors and methods of Pekko's values that are private to Pekko. */
public final class PrivateValues {
    private PrivateValues() {}

    /** Edge nodes are not in Pekko's cluster, but features see them as members. */
    public static Member member(
            UniqueAddress address, int upNumber, MemberStatus status, Set<String> roles, Version version) {
        return new Member(address, upNumber, status, roles, version);
    }

    /** Higher for members that came up later, and {@link Integer#MAX_VALUE} until the member is up. */
    public static int upNumber(Member member) {
        return member.upNumber();
    }

    /** The entries with their timestamps. */
    public static <K, V> Map<K, LWWRegister<V>> registers(LWWMap<K, V> map) {
        return map.underlying().getEntries();
    }

    /** Empty before the first heartbeat of that node. */
    public static Optional<FailureDetector> failureDetector(Cluster cluster, Address node) {
        return cluster.failureDetector() instanceof DefaultFailureDetectorRegistry<Address> detectors
                ? OptionConverters.toJava(detectors.failureDetector(node))
                : Optional.empty();
    }

    /** Pekko does this only for the strategy that it was given, and not for one that this strategy wraps. */
    public static void start(ShardAllocationStrategy strategy, ActorSystem system) {
        if (strategy instanceof ActorSystemDependentAllocationStrategy dependent) {
            dependent.start(system);
        }
    }

    /** The message, without the envelope that it has if it is sent to a path. */
    public static Object unwrap(Object message) {
        return message instanceof ActorSelectionMessage selection ? selection.msg() : message;
    }

    /** If the message replies to a heartbeat, passes on its sender, and the {@link System#nanoTime} at which the heartbeat was sent. */
    public static void ifHeartbeatReply(Object message, ObjLongConsumer<UniqueAddress> receiver) {
        if (message instanceof ClusterHeartbeatSender.HeartbeatRsp reply) {
            receiver.accept(reply.from(), reply.creationTimeNanos());
        }
    }

    /** What a closed scheduler throws. Pekko's repeating timers recognize its cause, and end quietly. */
    public static IllegalStateException schedulerClosed() {
        String message = "cannot enqueue after timer shutdown";
        return new IllegalStateException(message, new SchedulerException(message));
    }
}
