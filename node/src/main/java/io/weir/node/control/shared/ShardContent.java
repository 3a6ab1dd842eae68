package io.weir.node.control.shared;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.cluster.ddata.LWWMap;

/** The local copy of one shard. Updates are merged, so a late, older one changes nothing. */
final class ShardContent {
    private LWWMap<String, String> known = LWWMap.create();
    private Map<String, String> entries = Map.of();
    private long digest;

    /** The entry's text; empty: there is none. */
    String text(String id) {
        return entries.getOrDefault(id, "");
    }

    /** Equal for equal entries. Digests of several shards may be summed. */
    long digest() {
        return digest;
    }

    /** Order-independent. Each entry is mixed with the SplitMix64 finalizer to make collisions unlikely. */
    private static long digestOf(Map<String, String> entries) {
        long sum = 0;
        for (Map.Entry<String, String> entry : entries.entrySet()) {
            long mixed = (long) entry.getKey().hashCode() << 32
                    ^ entry.getValue().hashCode()
                    ^ (long) entry.getValue().length() << 20;
            mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
            mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
            sum += mixed ^ mixed >>> 31;
        }
        return sum;
    }

    /** @return the changed entries by id; an empty text means removed */
    Map<String, String> learn(LWWMap<String, String> news) {
        known = known.merge(news);
        Map<String, String> now = known.getEntries();
        Map<String, String> changes = new HashMap<>();
        now.forEach((id, text) -> {
            if (!text.equals(entries.get(id))) {
                changes.put(id, text);
            }
        });
        entries.keySet().forEach(id -> {
            if (!now.containsKey(id)) {
                changes.put(id, "");
            }
        });
        if (!changes.isEmpty()) {
            entries = Map.copyOf(now);
            digest = digestOf(entries);
        }
        return changes;
    }
}
