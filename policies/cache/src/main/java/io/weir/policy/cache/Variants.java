package io.weir.policy.cache;

import io.weir.policy.cache.decide.Selecting;
import io.weir.protocol.http.FieldName;
import io.weir.protocol.http.RequestHead;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The answers of one URL differ by some fields of requests (RFC 9111 §4.1); so many lie beside each other at most. Thread-safe. */
final class Variants implements Held {
    /** Clients choose what they send: more would be room that one URL takes from the others. */
    static final int MAX = 256;

    /** So many of what the policy tells apart (consumers, say) are counted for themselves; with more, counting begins anew. */
    private static final int MAX_COUNTED = 1024;

    private final long generation;
    private final List<FieldName> names;
    private final Map<Long, Latest> latest = new HashMap<>();

    /**
     * @param generation answers of an earlier one are not found any more
     * @param names in a fixed order
     */
    Variants(long generation, List<FieldName> names) {
        this.generation = generation;
        this.names = List.copyOf(names);
    }

    long generation() {
        return generation;
    }

    List<FieldName> names() {
        return names;
    }

    /** Where the answer to this request is. */
    String key(String primary, String discriminator, RequestHead head) {
        return primary + '\n' + generation + '\n' + discriminator + values(names, head);
    }

    /** An answer will lie under this key; answers the hash of the oldest one if that has to make room. */
    synchronized OptionalLong admit(String discriminator, String key) {
        if (latest.size() > MAX_COUNTED) {
            latest.clear();
        }
        return names.isEmpty()
                ? OptionalLong.empty()
                : latest.computeIfAbsent(Slot.hash(discriminator), any -> new Latest())
                        .add(Slot.hash(key));
    }

    /** Hashes of keys in a ring. Keys themselves may be as long as heads of requests, and outlive their answers here. */
    private static final class Latest {
        private long[] hashes = new long[4];
        private int count;
        private int oldest;

        OptionalLong add(long hash) {
            for (int i = 0; i < count; i++) {
                if (hashes[i] == hash) {
                    return OptionalLong.empty();
                }
            }
            if (count < MAX) {
                hashes = count == hashes.length ? Arrays.copyOf(hashes, 2 * count) : hashes;
                hashes[count++] = hash;
                return OptionalLong.empty();
            }
            long surplus = hashes[oldest];
            hashes[oldest] = hash;
            oldest = (oldest + 1) % MAX;
            return OptionalLong.of(surplus);
        }
    }

    /** What the request says in these fields, as far as that makes a difference. */
    static String values(List<FieldName> names, RequestHead head) {
        StringBuilder values = new StringBuilder();
        for (FieldName name : names) {
            values.append('\n').append(Selecting.normal(name.toString(), head.joined(name, ", ")));
        }
        return values.toString();
    }
}
