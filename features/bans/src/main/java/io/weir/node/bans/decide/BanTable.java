package io.weir.node.bans.decide;

import io.weir.protocol.hash.Rendezvous;
import io.weir.protocol.http.value.ClientAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's copy of all bans. One thread writes it. Requests read it without locks or allocation, from a hash table whose chains are
 * immutable: one probe for each prefix length that has been used.
 */
public final class BanTable {
    private static final int BUCKETS = 1 << 15;
    private static final int CONSUMER = 0;
    private static final int V6 = 64;

    private final long seed;
    private final Map<String, Ban> byId = new ConcurrentHashMap<>();

    /** It gets its size with the first ban. */
    private volatile AtomicReferenceArray<@Nullable Link> buckets = new AtomicReferenceArray<>(1);

    /** Bit {@code n - 1} is set if a prefix of {@code n} bits has been banned. */
    private final AtomicLong v4Lengths = new AtomicLong();

    private final AtomicLong v6Lengths = new AtomicLong();

    /** @param shape {@link #CONSUMER}, or the length of the prefix, plus {@link #V6} for that family */
    private record Link(
            int shape, long value, Ban ban, @Nullable Link next) {}

    /** @param seed secret, so that clients cannot choose addresses that share a chain */
    public BanTable(long seed) {
        this.seed = seed;
    }

    /** @param ban null to remove the entry */
    public void set(String id, @Nullable Ban ban) {
        Ban former = ban == null ? byId.remove(id) : byId.put(id, ban);
        Ban either = ban == null ? former : ban;
        if (either == null) {
            return;
        }
        if (buckets.length() < BUCKETS) {
            buckets = new AtomicReferenceArray<>(BUCKETS);
        }
        BanKey key = either.key();
        Prefix network = key.network().orElse(null);
        int shape = network == null ? CONSUMER : network.bits() + (network.v4() ? 0 : V6);
        long value = network == null ? key.value().hashCode() : network.value();
        if (network != null) {
            (network.v4() ? v4Lengths : v6Lengths).updateAndGet(all -> all | 1L << (network.bits() - 1));
        }
        Link chain = ban == null ? null : new Link(shape, value, ban, null);
        for (Link link = chain(value); link != null; link = link.next) {
            if (!link.ban.key().equals(key)) {
                chain = new Link(link.shape, link.value, link.ban, chain);
            }
        }
        buckets.set(hash(value) & (BUCKETS - 1), chain);
    }

    private int hash(long value) {
        return (int) Rendezvous.mix(value ^ seed);
    }

    private @Nullable Link chain(long value) {
        AtomicReferenceArray<@Nullable Link> all = buckets;
        return all.get(hash(value) & (all.length() - 1));
    }

    /** The last ban that covers the address, or null. It may have ended. */
    public @Nullable Ban ofAddress(String policy, boolean withShadow, byte[] address) {
        boolean v4 = ClientAddress.isV4(address);
        Ban last = null;
        for (long lengths = (v4 ? v4Lengths : v6Lengths).get(); lengths != 0; lengths &= lengths - 1) {
            int bits = Long.numberOfTrailingZeros(lengths) + 1;
            long value = Prefix.valueOf(address) & Prefix.mask(bits);
            for (Link link = chain(value); link != null; link = link.next) {
                if (link.value == value && link.shape == bits + (v4 ? 0 : V6)) {
                    last = later(last, link.ban, policy, withShadow);
                }
            }
        }
        return last;
    }

    /** The last ban of the consumer with this key, or null. It may have ended. */
    public @Nullable Ban ofConsumer(String policy, boolean withShadow, String consumer, String issuer) {
        Ban last = null;
        for (Link link = chain(consumer.hashCode()); link != null; link = link.next) {
            BanKey key = link.ban.key();
            if (key.consumer()
                    && key.value().equals(consumer)
                    && (key.issuer().isEmpty() || key.issuer().equals(issuer))) {
                last = later(last, link.ban, policy, withShadow);
            }
        }
        return last;
    }

    private static @Nullable Ban later(@Nullable Ban last, Ban other, String policy, boolean withShadow) {
        boolean applies = other.key().policy().equals(policy) && (withShadow || !other.shadow());
        return applies && (last == null || other.until() > last.until()) ? other : last;
    }

    public @Nullable Ban get(String id) {
        return byId.get(id);
    }

    /** With those that have ended and are still remembered. */
    public Stream<Ban> all() {
        return byId.values().stream();
    }

    public int size() {
        return byId.size();
    }
}
