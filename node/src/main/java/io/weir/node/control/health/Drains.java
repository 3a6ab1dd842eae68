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

/** Which endpoints operators drain: durable distributed data, written to all members before the operator is answered. */
final class Drains {
    private final ReplicatedValue<LWWMap<String, Boolean>> value;

    private Drains(ActorSystem<?> system) {
        value = new ReplicatedValue<>(system, LWWMapKey.create("durable-drains"), LWWMap.create());
    }

    /** @param listener told of every change, on any thread */
    static Drains start(ActorSystem<?> system, Consumer<Set<String>> listener) {
        Drains drains = new Drains(system);
        drains.value.follow(all -> listener.accept(all.getEntries().entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .collect(Collectors.toUnmodifiableSet())));
        return drains;
    }

    /** Completes when the members know, or when it is known which of them do not; they learn it when they can be reached. */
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
