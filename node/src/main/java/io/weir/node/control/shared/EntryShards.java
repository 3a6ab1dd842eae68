package io.weir.node.control.shared;

import io.weir.config.formation.ControlPlane;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;

/**
 * Spreads entries over distributed data keys, keeping each far below the frame size. The shard count is part of the
 * on-disk format and must not change.
 */
final class EntryShards {
    private final List<Key<LWWMap<String, String>>> keys = new ArrayList<>();
    private final String wire;

    EntryShards(String name, int count) {
        wire = "weir-" + name + "-wire";
        for (int shard = 0; shard < count; shard++) {
            keys.add(LWWMapKey.create(ControlPlane.DURABLE_PREFIX + name + '-' + shard));
        }
    }

    /** The name of each node's actor for remote messages. */
    String wire() {
        return wire;
    }

    int count() {
        return keys.size();
    }

    Key<LWWMap<String, String>> key(int shard) {
        return keys.get(shard);
    }

    /** The shard number of a key. */
    int numbered(String keyId) {
        return Integer.parseInt(keyId.substring(keyId.lastIndexOf('-') + 1));
    }

    int of(String id) {
        return Math.floorMod(id.hashCode(), keys.size());
    }
}
