package io.weir.node.cluster;

import io.weir.node.internals.pekko.PrivateValues;
import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWRegister;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;

/**
 * A change of distributed data without its author. An edge node cannot write in its own name: the replicators take each writer
 * that is not among them for a removed node, and after some minutes discard what it writes. Pure.
 *
 * @param added a value of the same type with only what is new
 * @param removed keys of a map with the timestamps of the removed entries
 */
@SuppressWarnings("unchecked") // keys are strings
record Edit(ReplicatedData added, Map<String, Long> removed) {

    static Edit between(ReplicatedData before, ReplicatedData after, SelfUniqueAddress self) {
        if (after instanceof LWWMap<?, ?>) {
            return ofMaps(registers(before), registers(after), self);
        }
        if (after instanceof LWWRegister<?>) {
            return new Edit(after, Map.of());
        }
        throw new IllegalArgumentException(
                "an edge node cannot change a " + after.getClass().getSimpleName());
    }

    private static Edit ofMaps(
            Map<String, LWWRegister<Object>> before, Map<String, LWWRegister<Object>> after, SelfUniqueAddress self) {
        LWWMap<String, Object> added = LWWMap.create();
        for (Map.Entry<String, LWWRegister<Object>> entry : after.entrySet()) {
            if (!entry.getValue().equals(before.get(entry.getKey()))) {
                added = put(added, self, entry);
            }
        }
        Map<String, Long> removed = new HashMap<>();
        before.forEach((key, register) -> {
            if (!after.containsKey(key)) {
                removed.put(key, register.timestamp());
            }
        });
        return new Edit(added, removed);
    }

    /** The value to apply this to if there is none yet. */
    ReplicatedData initial() {
        return added instanceof LWWMap<?, ?> ? LWWMap.create() : added;
    }

    /** Entries keep their timestamps, so an edit that arrives late does not undo a newer one. */
    ReplicatedData applyTo(ReplicatedData current, SelfUniqueAddress self) {
        if (current instanceof LWWMap<?, ?>) {
            return applyToMap((LWWMap<String, Object>) current, self);
        }
        return ((LWWRegister<Object>) current).merge((LWWRegister<Object>) added);
    }

    private LWWMap<String, Object> applyToMap(LWWMap<String, Object> current, SelfUniqueAddress self) {
        Map<String, LWWRegister<Object>> known = registers(current);
        LWWMap<String, Object> map = current;
        for (Map.Entry<String, Long> entry : removed.entrySet()) {
            LWWRegister<Object> there = known.get(entry.getKey());
            if (there != null && there.timestamp() <= entry.getValue()) {
                map = map.remove(self, entry.getKey());
            }
        }
        for (Map.Entry<String, LWWRegister<Object>> entry : registers(added).entrySet()) {
            LWWRegister<Object> there = known.get(entry.getKey());
            if (there == null || there.timestamp() < entry.getValue().timestamp()) {
                map = put(map, self, entry);
            }
        }
        // Deltas of many keys would be sent in one message, which could exceed a frame.
        return map.resetDelta();
    }

    private static LWWMap<String, Object> put(
            LWWMap<String, Object> map, SelfUniqueAddress self, Map.Entry<String, LWWRegister<Object>> entry) {
        LWWRegister<Object> register = entry.getValue();
        return map.put(self, entry.getKey(), register.getValue(), (_, _) -> register.timestamp());
    }

    private static Map<String, LWWRegister<Object>> registers(ReplicatedData map) {
        return PrivateValues.registers((LWWMap<String, Object>) map);
    }
}
