package io.weir.node.limits;

import io.weir.node.limits.LimitAgentCommand.Own;
import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.CopyMessage;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.NodeLeases;
import io.weir.node.limits.decide.WitnessCopies;
import io.weir.protocol.cluster.LimitDeskMessage;
import io.weir.protocol.cluster.LimitEnvelope;
import io.weir.protocol.cluster.LimitMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * This node's rate limit agent. Requests leases from owners in per-partition batches, decides waiting requests, sends
 * pings for local partitions and replies to other nodes' pings. It is the only writer of the {@link NodeLeases}.
 */
final class LimitAgent extends AbstractBehavior<LimitAgentCommand> {
    static final Duration TICK = Duration.ofMillis(20);
    static final Duration SWEEP = Duration.ofSeconds(1);

    private final NodeLeases nodeLeases;
    private final LeaseWaitQueue room;
    private final LimitPinger pinging;
    private final AtomicBoolean called;
    private final ActorRef<LimitEnvelope> region;
    private final ActorRef<LimitDeskMessage> wire;
    private final LimitNodeContext node;
    private final WitnessCopies copies = new WitnessCopies();
    private boolean leaving;

    /** @param called set by the sender of {@link Own#ATTEND} */
    LimitAgent(
            ActorContext<LimitAgentCommand> context,
            NodeLeases nodeLeases,
            LeaseWaitQueue room,
            LimitPinger pinging,
            AtomicBoolean called,
            ActorRef<LimitEnvelope> region,
            ActorRef<LimitDeskMessage> wire,
            LimitNodeContext node) {
        super(context);
        this.nodeLeases = nodeLeases;
        this.room = room;
        this.pinging = pinging;
        this.called = called;
        this.region = region;
        this.wire = wire;
        this.node = node;
    }

    @Override
    public Receive<LimitAgentCommand> createReceive() {
        return newReceiveBuilder()
                .onMessage(LimitAgentCommand.Wire.class, heard -> then(() -> onMessage(heard.message())))
                .onMessageEquals(Own.ATTEND, () -> then(this::drainQueues))
                .onMessageEquals(Own.TICK, () -> then(this::tick))
                .onMessageEquals(Own.PING, () -> then(this::ping))
                .onMessageEquals(Own.PING_SOON, () -> then(this::pingSoon))
                .onMessageEquals(Own.SWEEP, () -> then(this::sweep))
                .onMessageEquals(Own.PLACE, () -> then(pinging::place))
                .onMessageEquals(Own.REST, () -> then(() -> leaving = true))
                .build();
    }

    private Behavior<LimitAgentCommand> then(Runnable effect) {
        effect.run();
        return this;
    }

    private void drainQueues() {
        // Reset before draining the queues, so that later arrivals signal again.
        called.set(false);
        long now = System.nanoTime();
        room.admitNewcomers(now);
        send(nodeLeases.process(now));
        room.deliver();
    }

    private void tick() {
        long now = System.nanoTime();
        nodeLeases.tick(now);
        room.recheck(now);
        send(nodeLeases.process(now));
        room.deliver();
    }

    private void onMessage(LimitDeskMessage message) {
        if (message instanceof LimitDeskMessage.Grants grants) {
            granted(grants);
        } else if (message instanceof LimitDeskMessage.Pings pings) {
            pings.desk().tell(pinging.reply(pings));
        } else if (message instanceof LimitDeskMessage.Pongs pongs) {
            pinging.onPongs(pongs);
        } else if (message instanceof LimitDeskMessage.Store store) {
            var request = new CopyMessage.Store(
                    store.partition(), store.incarnation(), store.whole(), LimitWire.copy(store.copy()));
            copies.store(request, System.nanoTime()).ifPresent(reply -> node.send(store.node(), reply));
        } else if (message instanceof LimitDeskMessage.Fetch fetch) {
            copies.fetch(new CopyMessage.Fetch(fetch.partition(), fetch.incarnation()), System.nanoTime())
                    .ifPresent(reply -> node.send(fetch.node(), reply));
        } else if (message instanceof LimitDeskMessage.Stored stored) {
            tellOwner(
                    stored.node(), new CopyMessage.Stored(stored.partition(), stored.incarnation(), stored.version()));
        } else if (message instanceof LimitDeskMessage.Fetched fetched) {
            tellOwner(
                    fetched.node(),
                    new CopyMessage.Fetched(
                            fetched.partition(), fetched.incarnation(), LimitWire.copy(fetched.copy())));
        }
    }

    private void tellOwner(String witness, CopyMessage reply) {
        var owned = node.owned().get(reply.partition());
        if (owned != null) {
            owned.owner.tell(new LimitPartitionCommand.CopyReply(witness, reply));
        }
    }

    private void sweep() {
        long now = System.nanoTime();
        nodeLeases.forgetIdle(now);
        copies.forgetIdle(now);
    }

    private void granted(LimitDeskMessage.Grants grants) {
        long now = System.nanoTime();
        List<LimitSpec> limits = LimitWire.limits(grants.terms());
        for (LimitDeskMessage.Grant grant : grants.grants()) {
            var cell = nodeLeases.granted(
                    new LeaseMessage.Grant(
                            BucketKey.of(limits.get(grant.terms()), grant.key()),
                            grants.incarnation(),
                            grant.lease(),
                            grant.tokens(),
                            grant.lifeNanos(),
                            grant.pauseNanos(),
                            grant.askSent(),
                            grant.rest()),
                    now);
            if (cell != null) {
                room.decide(cell, now);
            }
        }
        send(nodeLeases.process(now));
        room.deliver();
    }

    private void ping() {
        pinging.refreshMembers();
        pinging.ping(wire);
        wakePartitions(pinging.missing());
        wakePartitions(pinging.unplaced());
    }

    private void pingSoon() {
        pinging.ping(wire);
        wakePartitions(pinging.unplaced());
    }

    private void wakePartitions(List<Integer> partitions) {
        partitions.forEach(partition -> tell(partition, new LimitMessage.Rouse()));
    }

    /** One message for each partition. */
    private void send(List<LeaseMessage> messages) {
        Map<Integer, AskBatch> batches = new HashMap<>();
        for (LeaseMessage message : messages) {
            BucketKey key;
            if (message instanceof LeaseMessage.Ask ask) {
                key = ask.key();
            } else if (message instanceof LeaseMessage.Return back) {
                key = back.key();
            } else {
                continue;
            }
            batches.computeIfAbsent(key.partition(), partition -> new AskBatch())
                    .add(message);
        }
        batches.forEach((partition, batch) -> tell(partition, batch.message(node.self(), wire)));
    }

    /** Sends nothing while leaving: a stopping region buffers undeliverable messages and waits for them. */
    private void tell(int partition, LimitMessage message) {
        if (!leaving) {
            region.tell(new LimitEnvelope(partition, message));
        }
    }

    /** The pending messages for one partition. */
    private static final class AskBatch {
        private final LimitWire.Terms terms = new LimitWire.Terms();
        private final List<LimitMessage.Ask> asks = new ArrayList<>();
        private final List<LimitMessage.Back> returns = new ArrayList<>();

        void add(LeaseMessage message) {
            if (message instanceof LeaseMessage.Ask ask) {
                asks.add(new LimitMessage.Ask(
                        terms.index(ask.key().limit()),
                        ask.key().bytes(),
                        ask.wanted(),
                        ask.waiting(),
                        ask.leaseId(),
                        ask.left(),
                        ask.askSent(),
                        ask.charge()));
            } else if (message instanceof LeaseMessage.Return back) {
                returns.add(new LimitMessage.Back(
                        terms.index(back.key().limit()), back.key().bytes(), back.leaseId(), back.tokens()));
            }
        }

        LimitMessage.Asks message(String node, ActorRef<LimitDeskMessage> limitAgent) {
            return new LimitMessage.Asks(node, limitAgent, terms.list(), asks, returns);
        }
    }
}
