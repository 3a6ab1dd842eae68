package io.weir.node.cluster;

import com.typesafe.config.Config;
import io.weir.config.formation.ControlPlaneConfig;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.ddata.Replicator;
import org.apache.pekko.cluster.ddata.Replicator$Internal$ClockTick$;
import org.apache.pekko.cluster.ddata.Replicator$Internal$DeltaPropagationTick$;
import org.apache.pekko.cluster.ddata.Replicator$Internal$GossipTick$;
import org.apache.pekko.cluster.ddata.Replicator$Internal$Read;
import org.apache.pekko.cluster.ddata.Replicator$Internal$RemovedNodePruningTick$;
import org.apache.pekko.cluster.ddata.Replicator$Internal$Status;
import org.apache.pekko.cluster.ddata.Replicator$Internal$Write;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.MailboxType;
import org.apache.pekko.dispatch.MessageQueue;
import org.apache.pekko.dispatch.NodeMessageQueue;
import scala.Option;

/**
 * Lets a replicator notify its subscribers soon after each message that may change data. By itself it would need a timer that runs
 * many times a second, also when nothing changes. Named in {@code pekko.conf}.
 */
public final class ReplicatorMailbox implements MailboxType {
    /** Changes within this time cause one notification for each key. */
    private static final Duration DELAY = Duration.ofMillis(50);

    private static final String URGENT_KEYS = ControlPlaneConfig.DURABLE_PREFIX + "kubernetes-";

    private static final Set<Class<?>> CHANGE_NOTHING = Set.of(
            Replicator.flushChanges().getClass(),
            Replicator.Get.class,
            Replicator$Internal$Read.class,
            Replicator$Internal$Status.class,
            Replicator$Internal$ClockTick$.class,
            Replicator$Internal$GossipTick$.class,
            Replicator$Internal$DeltaPropagationTick$.class,
            Replicator$Internal$RemovedNodePruningTick$.class);

    /** Pekko calls it. */
    public ReplicatorMailbox(ActorSystem.Settings settings, Config config) {}

    @Override
    public MessageQueue create(Option<ActorRef> owner, Option<ActorSystem> system) {
        ActorRef replicator = owner.get();
        return new Queue(Periodic.onDemand(Adapter.toTyped(system.get()), "replicated-changes", DELAY, () -> {
            replicator.tell(Replicator.flushChanges(), ActorRef.noSender());
            return false;
        }));
    }

    /** Requests go to a pod that is gone until its removal arrives. The controller already gathers its writes. */
    private static boolean isUrgent(Object message) {
        return message instanceof Replicator$Internal$Write write && write.key().startsWith(URGENT_KEYS)
                || message instanceof Replicator.Update<?> update
                        && update.key().id().startsWith(URGENT_KEYS);
    }

    private static final class Queue implements MessageQueue {
        private final MessageQueue messages = new NodeMessageQueue();
        private final OnDemandTask flush;

        Queue(OnDemandTask flush) {
            this.flush = flush;
        }

        @Override
        public void enqueue(ActorRef receiver, Envelope envelope) {
            messages.enqueue(receiver, envelope);
            if (isUrgent(envelope.message())) {
                receiver.tell(Replicator.flushChanges(), ActorRef.noSender());
            } else if (!CHANGE_NOTHING.contains(envelope.message().getClass())) {
                flush.wake();
            }
        }

        @Override
        public Envelope dequeue() {
            return messages.dequeue();
        }

        @Override
        public int numberOfMessages() {
            return messages.numberOfMessages();
        }

        @Override
        public boolean hasMessages() {
            return messages.hasMessages();
        }

        @Override
        public void cleanUp(ActorRef owner, MessageQueue deadLetters) {
            messages.cleanUp(owner, deadLetters);
        }
    }
}
