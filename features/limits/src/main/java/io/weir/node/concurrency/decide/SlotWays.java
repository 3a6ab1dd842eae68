package io.weir.node.concurrency.decide;

import io.weir.protocol.cluster.SlotMessage;
import io.weir.protocol.cluster.SlotMessage.Claims;
import io.weir.protocol.cluster.SlotMessage.Grants;
import io.weir.protocol.cluster.SlotMessage.Relayed;
import io.weir.protocol.cluster.SlotMessage.Unknown;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The ways between nodes and the coordinator. Claims take the way on which the coordinator has first replied to a search, and its replies
 * take the way of the claims. So a broken link ends no lease. Not thread-safe.
 */
final class SlotWays {
    static final String DIRECT = "";

    /** Trying the direct link again costs one search if it is still broken. */
    private static final long RETRY = 30_000 * SlotTimes.MILLISECOND;

    private final BiConsumer<String, SlotMessage> network;

    /** Only for the nodes whose last claims were passed on. */
    private final Map<String, String> ofClaims = new HashMap<>();

    private String coordinator = "";
    private String toCoordinator = DIRECT;
    private long foundNanos;

    SlotWays(BiConsumer<String, SlotMessage> network) {
        this.network = network;
    }

    void onCoordinator(String member, String via, long nowNanos) {
        coordinator = member;
        toCoordinator = via;
        foundNanos = nowNanos;
    }

    void onClaims(String member, String via) {
        ofClaims.compute(member, (_, _) -> via.equals(DIRECT) ? null : via);
    }

    void tick(boolean hasLeases, long nowNanos) {
        if (nowNanos - foundNanos >= RETRY) {
            toCoordinator = DIRECT;
        }
        if (!hasLeases) {
            ofClaims.clear();
        }
    }

    void send(String member, SlotMessage message) {
        send(
                member,
                message,
                switch (message) {
                    case Claims _ -> member.equals(coordinator) ? toCoordinator : DIRECT;
                    case Grants _, Unknown _ -> ofClaims.getOrDefault(member, DIRECT);
                    default -> DIRECT;
                });
    }

    void send(String member, SlotMessage message, String via) {
        if (via.equals(DIRECT)) {
            network.accept(member, message);
        } else {
            network.accept(via, new Relayed(via, member, message));
        }
    }
}
