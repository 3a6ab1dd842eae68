package io.weir.node.cluster;

import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.support.Metrics;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.jspecify.annotations.Nullable;

/** Counts the messages that this node has sent to other nodes, including those of Pekko. Thread-safe. */
public final class SentMessages implements Extension {

    private static final ExtensionId<SentMessages> ID = new ExtensionId<>() {
        @Override
        public SentMessages createExtension(ActorSystem<?> system) {
            return new SentMessages(system);
        }
    };

    private final Map<Class<?>, LongAdder> counts = new ConcurrentHashMap<>();

    private final Map<String, LongAdder> toRegions = new ConcurrentHashMap<>();
    private final ActorSystem<?> system;

    /** For each member of another region, the count of that region. */
    private volatile Map<Address, LongAdder> far = Map.of();

    private SentMessages(ActorSystem<?> system) {
        this.system = system;
    }

    public static SentMessages of(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    /** By the name of the message's class, without its package. Those of Pekko begin with {@code pekko.}. */
    public Map<String, Long> byType() {
        Map<String, Long> byType = new TreeMap<>();
        counts.forEach((type, count) -> byType.merge(name(type), count.sum(), Long::sum));
        return byType;
    }

    /** Stand for the arrays of bytes that the log and the rate limits send. */
    private enum LogMessage {}

    private enum LimitBatch {}

    private static Class<?> type(@Nullable ActorRef recipient, Object content) {
        if (!(content instanceof byte[])) {
            return content.getClass();
        }
        return recipient != null && recipient.path().name().startsWith("weir-limit-")
                ? LimitBatch.class
                : LogMessage.class;
    }

    private static String name(Class<?> type) {
        if (type.getEnclosingClass() == SentMessages.class) {
            return type.getSimpleName();
        }
        String name = type.getName().replaceAll("^.*\\.|\\$$", "").replace('$', '.');
        return type.getName().startsWith("org.apache.pekko.") ? "pekko." + name : name;
    }

    /** Counts a message that has not gone through Pekko. */
    void add(Class<?> type, Address to) {
        LongAdder count = counts.get(type);
        (count != null ? count : counts.computeIfAbsent(type, _ -> new LongAdder())).increment();
        LongAdder region = far.isEmpty() ? null : far.get(to);
        if (region != null) {
            region.increment();
        }
    }

    public void registerMetrics(Metrics metrics) {
        metrics.counters("weir.cluster.messages.sent", "Messages sent to other nodes", "type", this::byType);
        metrics.counters(
                "weir.region.messages.sent", "Messages sent to members in other regions", "to", this::byRegion);
        Members.onChange(system, this::findFarMembers);
    }

    private Map<String, Long> byRegion() {
        Map<String, Long> byRegion = new TreeMap<>();
        toRegions.forEach((region, count) -> byRegion.put(region, count.sum()));
        return byRegion;
    }

    private void findFarMembers() {
        Members members = Members.of(system);
        Map<Address, LongAdder> found = new HashMap<>();
        for (Member member : members.all()) {
            if (!members.isNear(member)) {
                found.put(member.address(), toRegions.computeIfAbsent(members.region(member), _ -> new LongAdder()));
            }
        }
        far = found;
    }

    /** Named in {@code pekko.conf}. It adds nothing to the messages. */
    public static final class Instrument extends RemoteInstrument {
        private final SentMessages sent;

        public Instrument(ExtendedActorSystem system) {
            sent = of(Adapter.toTyped(system));
        }

        @Override
        public byte identifier() {
            return 23; // any that Pekko has not reserved
        }

        @Override
        public void remoteMessageSent(
                @Nullable ActorRef recipient, Object message, ActorRef sender, int size, long time) {
            Object content = PrivateValues.unwrap(message);
            sent.counts
                    .computeIfAbsent(type(recipient, content), _ -> new LongAdder())
                    .increment();
            LongAdder region = recipient == null || sent.far.isEmpty()
                    ? null
                    : sent.far.get(recipient.path().address());
            if (region != null) {
                region.increment();
            }
        }

        @Override
        public void remoteWriteMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

        @Override
        public void remoteReadMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

        @Override
        public void remoteMessageReceived(ActorRef recipient, Object message, ActorRef sender, int size, long time) {}
    }
}
