package io.weir.policy.cache;

import io.weir.policy.cache.decide.VaryNormalizer;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The Vary index of one URL (RFC 9111 §4.1), with a limit on its variants. Thread-safe. */
final class Variants implements CacheValue {
    /** Clients control header values, so one URL could otherwise crowd out the rest. */
    static final int MAX = 256;

    /** Limit on separately tracked discriminators, such as consumers. Beyond it, tracking restarts. */
    private static final int MAX_COUNTED = 1024;

    private final long generation;
    private final List<HeaderName> names;
    private final Map<Long, Latest> latest = new HashMap<>();

    /**
     * @param generation hides the responses of earlier generations
     * @param names in a fixed order
     */
    Variants(long generation, List<HeaderName> names) {
        this.generation = generation;
        this.names = List.copyOf(names);
    }

    long generation() {
        return generation;
    }

    List<HeaderName> names() {
        return names;
    }

    /** The key of the variant for this request. */
    String key(String primary, String discriminator, RequestHead head) {
        return primary + '\n' + generation + '\n' + discriminator + values(names, head);
    }

    /** Registers a variant. Returns the hash of the oldest one if that must be evicted. */
    synchronized OptionalLong admit(String discriminator, String key) {
        if (latest.size() > MAX_COUNTED) {
            latest.clear();
        }
        return names.isEmpty()
                ? OptionalLong.empty()
                : latest.computeIfAbsent(CacheSlot.hash(discriminator), _ -> new Latest())
                        .add(CacheSlot.hash(key));
    }

    /** A ring of key hashes. Keys can be as long as request heads and would outlive their responses here. */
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

    /** The request's normalized values of these headers. */
    static String values(List<HeaderName> names, RequestHead head) {
        StringBuilder values = new StringBuilder();
        for (HeaderName name : names) {
            values.append('\n').append(VaryNormalizer.normalize(name.toString(), head.joined(name, ", ")));
        }
        return values.toString();
    }
}
