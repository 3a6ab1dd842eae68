package io.weir.node.limits;

import io.weir.node.limits.decide.BucketKey;
import io.weir.node.limits.decide.CopyMessage;
import io.weir.node.limits.decide.LeaseMessage;
import io.weir.node.limits.decide.LimitSpec;
import io.weir.node.limits.decide.MemberMessage;
import io.weir.node.limits.decide.MemberMessage.Claim;
import io.weir.node.limits.decide.MemberMessage.Claimed;
import io.weir.protocol.cluster.LimitDeskMessage;
import io.weir.protocol.cluster.LimitMessage;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The limit protocol in single messages, which nodes of release 0.2.0 use, and which go through sharding while a partition's
 * owner is unknown. An instance sends to one member.
 */
final class UnbatchedMessages implements Consumer<MemberMessage> {

    private final String self;
    private final ActorRef<LimitDeskMessage> agent;
    private final Consumer<LimitDeskMessage> member;

    UnbatchedMessages(String self, ActorRef<LimitDeskMessage> agent, Consumer<LimitDeskMessage> member) {
        this.self = self;
        this.agent = agent;
        this.member = member;
    }

    @Override
    public void accept(MemberMessage message) {
        if (message instanceof LeaseMessage.Grant grant) {
            member.accept(grants(grant));
        } else if (message instanceof MemberMessage.Pings pings) {
            member.accept(pings(pings));
        } else if (message instanceof MemberMessage.Pongs pongs) {
            member.accept(pongs(pongs));
        } else {
            member.accept(LimitWire.message(self, (CopyMessage) message));
        }
    }

    private static LimitDeskMessage grants(LeaseMessage.Grant grant) {
        var item = new LimitDeskMessage.Grant(
                0,
                grant.key().bytes(),
                grant.leaseId(),
                grant.tokens(),
                grant.lifeNanos(),
                grant.pauseNanos(),
                grant.askSent(),
                grant.rest());
        return new LimitDeskMessage.Grants(
                grant.incarnation(), List.of(LimitWire.terms(grant.key().limit())), List.of(item));
    }

    /** The member confirms no version, so all its pings have a claim. */
    private LimitDeskMessage pings(MemberMessage.Pings pings) {
        Claim claim = Objects.requireNonNull(pings.claim());
        List<Claimed> owned = pings.fenced() ? List.of() : claim.partitions();
        return new LimitDeskMessage.Pings(
                self,
                agent,
                pings.fenced(),
                pings.pingSent(),
                pings.echo(),
                pings.lagNanos(),
                claim.members(),
                owned.stream().mapToInt(Claimed::partition).toArray(),
                owned.stream().mapToLong(Claimed::incarnation).toArray(),
                owned.stream()
                        .filter(Claimed::report)
                        .mapToInt(Claimed::partition)
                        .toArray());
    }

    private LimitDeskMessage pongs(MemberMessage.Pongs pongs) {
        LimitWire.Terms terms = new LimitWire.Terms();
        List<LimitDeskMessage.Report> reports = pongs.reports().stream()
                .map(pong -> new LimitDeskMessage.Report(
                        pong.partition(),
                        pong.incarnation(),
                        pong.awake(),
                        pong.awakeNanos(),
                        pong.held().stream()
                                .map(held -> new LimitDeskMessage.Held(
                                        terms.index(held.key().limit()),
                                        held.key().bytes(),
                                        held.leaseId(),
                                        held.left(),
                                        held.lifeNanos()))
                                .toList()))
                .toList();
        return new LimitDeskMessage.Pongs(
                self,
                pongs.fenced(),
                pongs.member(),
                pongs.retired(),
                pongs.pingSent(),
                pongs.pongSent(),
                pongs.refused().stream().mapToInt(Integer::intValue).toArray(),
                terms.list(),
                reports);
    }

    /** @param message a request or a return */
    static LimitMessage toOwner(String self, ActorRef<LimitDeskMessage> agent, LeaseMessage message) {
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

    /** @param receiver gets each message with its sender, which grants do not name */
    static void read(LimitDeskMessage message, BiConsumer<String, MemberMessage> receiver) {
        if (message instanceof LimitDeskMessage.Grants grants) {
            List<LimitSpec> limits = LimitWire.limits(grants.terms());
            for (LimitDeskMessage.Grant grant : grants.grants()) {
                BucketKey key = BucketKey.of(limits.get(grant.terms()), grant.key());
                receiver.accept(
                        "",
                        new LeaseMessage.Grant(
                                key,
                                grants.incarnation(),
                                grant.lease(),
                                grant.tokens(),
                                grant.lifeNanos(),
                                grant.pauseNanos(),
                                grant.askSent(),
                                grant.rest()));
            }
        } else if (message instanceof LimitDeskMessage.Pings pings) {
            receiver.accept(pings.node(), read(pings));
        } else if (message instanceof LimitDeskMessage.Pongs pongs) {
            receiver.accept(pongs.node(), read(pongs));
        } else if (message instanceof LimitDeskMessage.Store store) {
            CopyMessage.Copy copy = LimitWire.copy(store.copy());
            receiver.accept(
                    store.node(), new CopyMessage.Store(store.partition(), store.incarnation(), store.whole(), copy));
        } else if (message instanceof LimitDeskMessage.Stored stored) {
            receiver.accept(
                    stored.node(), new CopyMessage.Stored(stored.partition(), stored.incarnation(), stored.version()));
        } else if (message instanceof LimitDeskMessage.Fetch fetch) {
            receiver.accept(fetch.node(), new CopyMessage.Fetch(fetch.partition(), fetch.incarnation()));
        } else if (message instanceof LimitDeskMessage.Fetched fetched) {
            CopyMessage.Copy copy = LimitWire.copy(fetched.copy());
            receiver.accept(fetched.node(), new CopyMessage.Fetched(fetched.partition(), fetched.incarnation(), copy));
        }
    }

    /** Fenced pings list no partitions, although their sender still has them. */
    private static MemberMessage read(LimitDeskMessage.Pings pings) {
        Set<Integer> reporting = Arrays.stream(pings.reporting()).boxed().collect(Collectors.toSet());
        List<Claimed> owned = IntStream.range(0, pings.partitions().length)
                .mapToObj(i -> new Claimed(
                        pings.partitions()[i],
                        pings.incarnations()[i],
                        reporting.contains(pings.partitions()[i]),
                        MemberMessage.Mode.USUAL))
                .toList();
        Claim claim = pings.fenced() ? null : new Claim(List.copyOf(pings.members()), owned);
        return new MemberMessage.Pings(
                pings.fenced(), false, false, pings.pingSent(), pings.echo(), pings.lagNanos(), 0, claim, false, 0);
    }

    private static MemberMessage read(LimitDeskMessage.Pongs pongs) {
        List<LimitSpec> limits = LimitWire.limits(pongs.terms());
        List<LeaseMessage.Pong> reports = pongs.reports().stream()
                .map(report -> new LeaseMessage.Pong(
                        report.partition(),
                        report.incarnation(),
                        pongs.node(),
                        pongs.fenced(),
                        report.awake(),
                        report.awakeNanos(),
                        pongs.retired(),
                        pongs.pingSent(),
                        pongs.pongSent(),
                        report.held().stream()
                                .map(held -> new LeaseMessage.Held(
                                        BucketKey.of(limits.get(held.terms()), held.key()),
                                        held.lease(),
                                        held.left(),
                                        held.lifeNanos()))
                                .toList()))
                .toList();
        List<Integer> refused = Arrays.stream(pongs.refused()).boxed().toList();
        return new MemberMessage.Pongs(
                pongs.fenced(),
                false,
                pongs.pingSent(),
                0,
                pongs.member(),
                pongs.retired(),
                pongs.pongSent(),
                refused,
                reports,
                MemberMessage.Spent.NOTHING,
                List.of());
    }
}
