package io.weir.node.limits.decide;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Buckets without leases in one array: 16 bytes and the key for each, a tenth of what their objects take. Immutable. */
final class PackedBuckets {
    static final PackedBuckets NONE = of(List.of(), 0);

    private static final int FIXED_BYTES = 2 * Integer.BYTES + Double.BYTES;

    private final List<LimitSpec> limits;
    private final byte[] packed;
    private final long settledNanos;

    private PackedBuckets(List<LimitSpec> limits, byte[] packed, long settledNanos) {
        this.limits = limits;
        this.packed = packed;
        this.settledNanos = settledNanos;
    }

    /** @param settledNanos when all of them were settled */
    static PackedBuckets of(List<OwnerBucket> buckets, long settledNanos) {
        List<LimitSpec> limits = new ArrayList<>();
        ByteBuffer out = ByteBuffer.allocate(buckets.stream()
                .mapToInt(bucket -> FIXED_BYTES + bucket.key().bytes().length)
                .sum());
        for (OwnerBucket bucket : buckets) {
            BucketKey key = bucket.key();
            if (!limits.contains(key.limit())) {
                limits.add(key.limit());
            }
            out.putInt(limits.indexOf(key.limit()))
                    .putInt(key.bytes().length)
                    .put(key.bytes())
                    .putDouble(bucket.tokens());
        }
        return new PackedBuckets(limits, out.array(), settledNanos);
    }

    void unpack(Consumer<OwnerBucket> reader) {
        long[] seeds = limits.stream().mapToLong(BucketKey::seed).toArray();
        for (ByteBuffer in = ByteBuffer.wrap(packed); in.hasRemaining(); ) {
            int limit = in.getInt();
            byte[] bytes = new byte[in.getInt()];
            in.get(bytes);
            BucketKey key = BucketKey.of(limits.get(limit), seeds[limit], bytes);
            reader.accept(new OwnerBucket(new HandoverState.Carried(key, in.getDouble(), List.of()), settledNanos));
        }
    }
}
