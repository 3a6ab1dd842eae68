package io.weir.node.limits.decide;

import io.weir.config.model.Policy.WhenOwnerLost;
import io.weir.node.limits.decide.LeaseMessage.Ask;
import io.weir.node.limits.decide.LeaseMessage.Grant;
import io.weir.node.limits.decide.LeaseMessage.Ping;
import io.weir.node.limits.decide.LeaseMessage.Pong;
import io.weir.node.limits.decide.LeaseMessage.Return;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Times, limits, and an owner with its nodes that hear each other at once: for the examples of this package. */
final class Fixture {
    static final LimitTimes TIMES = LimitTimes.DEFAULT;
    static final List<String> ABC = List.of("a", "b", "c");

    private Fixture() {}

    static long ms(long millis) {
        return millis * 1_000_000;
    }

    static LimitSpec limit(double ratePerSecond, long burst) {
        return new LimitSpec("test", ratePerSecond, burst, WhenOwnerLost.SHARE);
    }

    static NodeLeases node(String name) {
        return new NodeLeases(name, TIMES, () -> {});
    }

    static LimitCell cell(NodeLeases node, BucketKey key, long now) {
        LimitCell cell = node.cell(node.table(key.limit()), key.bytes(), now);
        if (cell == null) {
            throw new AssertionError("the table is full");
        }
        return cell;
    }

    /** All those members get a ping and answer it at once. */
    static void ping(OwnerState owner, long now, NodeLeases... nodes) {
        for (NodeLeases node : nodes) {
            Ping ping = owner.ping(node.membership().self, now);
            Optional<Pong> pong = node.ping(ping, false, MemberMessage.Mode.USUAL, now);
            pong.ifPresent(reply -> owner.onPong(reply, now));
        }
        owner.advance(now);
    }

    /** What the node has to say reaches the owner, and the owner's answers the node, without delay. */
    static List<Grant> exchange(NodeLeases node, OwnerState owner, long now) {
        List<Grant> grants = new ArrayList<>();
        for (LeaseMessage message : node.process(now)) {
            if (message instanceof Ask ask) {
                owner.ask(ask, now).ifPresent(grants::add);
            } else if (message instanceof Return back) {
                owner.returned(back, now);
            }
        }
        grants.forEach(grant -> node.granted(grant, now));
        return grants;
    }

    /** Asks the owner for {@code count} waiting requests; how many of them are admitted then. */
    static long request(NodeLeases node, OwnerState owner, LimitCell cell, long count, long now) {
        node.await(cell, count);
        exchange(node, owner, now);
        node.decided(cell, count);
        return admit(cell, count, now);
    }

    /** How many of {@code count} requests the cell admits by itself. */
    static long admit(LimitCell cell, long count, long now) {
        long admitted = 0;
        for (long i = 0; i < count; i++) {
            admitted += cell.admit(now) >= 0 ? 1 : 0;
        }
        return admitted;
    }

    static Ask ask(BucketKey key, String node, long wanted, long sent) {
        return new Ask(key, node, wanted, 0, 0, 0, sent);
    }

    /** An owner that is in touch with all its members. */
    static OwnerState owner(BucketKey key, long now, NodeLeases... nodes) {
        Set<String> names = new java.util.TreeSet<>();
        for (NodeLeases node : nodes) {
            names.add(node.membership().self);
        }
        OwnerState owner = OwnerState.first(key.partition(), 1, "a", names, TIMES, now);
        ping(owner, now, nodes);
        return owner;
    }
}
