package io.weir.node.control.health;

import io.weir.node.control.shared.ReplicatedValue;
import io.weir.node.decide.health.Drain;
import io.weir.node.state.Spread;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;

/** Endpoints drained by operators. Durable distributed data, written to all members before the operator gets a response. */
final class Drains {
    private final ReplicatedValue<LWWMap<String, Boolean>> value;

    private Drains(ActorSystem<?> system) {
        value = new ReplicatedValue<>(system, LWWMapKey.create("durable-drains"), LWWMap.create());
    }

    /** @param listener called on every change, on any thread */
    static Drains start(ActorSystem<?> system, Consumer<Set<String>> listener) {
        Drains drains = new Drains(system);
        drains.value.follow(all -> listener.accept(all.getEntries().entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet())));
        return drains;
    }

    /** Completes when each member has confirmed or failed to. Unreachable members catch up later. */
    CompletionStage<Spread> set(String key, Drain drain) {
        boolean drains = drain != Drain.NO;
        boolean moves = drain == Drain.SESSIONS_MOVE;
        return value.updateAndReport(
                all -> all.put(value.self(), key, drains).put(value.self(), Drain.moveKey(key), moves),
                all -> is(all, key, drains) && is(all, Drain.moveKey(key), moves));
    }

    private static boolean is(LWWMap<String, Boolean> all, String key, boolean value) {
        return all.getEntries().getOrDefault(key, false) == value;
    }
}
