package io.weir.node.limits;

import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.protocol.cluster.LimitMessage;
import java.util.List;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;

/** Requests and returns as single messages, which go through sharding while the owner of their partition is unknown. */
final class RoutedMessages {
    private RoutedMessages() {}

    /** @param message a request or a return */
    static LimitMessage toOwner(String self, ActorRef<Object> agent, LeaseMessage message) {
        if (message instanceof LeaseMessage.Ask ask) {
            var item = new LimitMessage.Ask(
                    0,
                    ask.key().bytes(),
                    ask.wanted(),
                    ask.waiting(),
                    ask.leaseId(),
                    ask.left(),
                    ask.askSent(),
                    ask.charge());
            return new LimitMessage.Asks(
                    self, agent, List.of(LimitWire.terms(ask.key().limit())), List.of(item), List.of());
        }
        var back = (LeaseMessage.Return) message;
        var item = new LimitMessage.Back(0, back.key().bytes(), back.leaseId(), back.tokens());
        return new LimitMessage.Asks(
                self, agent, List.of(LimitWire.terms(back.key().limit())), List.of(), List.of(item));
    }

    /** @param receiver gets each message with its sender */
    static void read(LimitMessage.Asks asks, BiConsumer<String, MemberMessage> receiver) {
        List<LimitSpec> limits = LimitWire.limits(asks.terms());
        String node = asks.node();
        for (LimitMessage.Back back : asks.returns()) {
            BucketKey key = BucketKey.of(limits.get(back.terms()), back.key());
            receiver.accept(node, new LeaseMessage.Return(key, node, back.lease(), back.tokens()));
        }
        for (LimitMessage.Ask ask : asks.asks()) {
            BucketKey key = BucketKey.of(limits.get(ask.terms()), ask.key());
            receiver.accept(
                    node,
                    new LeaseMessage.Ask(
                            key,
                            node,
                            ask.wanted(),
                            ask.waiting(),
                            ask.lease(),
                            ask.left(),
                            ask.askSent(),
                            ask.charge()));
        }
    }
}
