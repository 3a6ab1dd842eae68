package io.weir.node.decide.limit;

import io.weir.protocol.hash.Rendezvous;
import java.util.Collection;

/**
 * Divides a bucket into standing shares: one per member, of at least one token. A bucket smaller than the cluster has
 * shares only for the first {@code burst} members in the key's rendezvous order.
 *
 * <p>A node that sees more members takes a smaller share, or none. So differing views never add up to more than one
 * bucket, provided that the owner deducts by the smaller view.
 */
final class Shares {
    private Shares() {}

    /** The part of the bucket that {@code member} may hold, 0 to 1. */
    static double of(BucketKey key, String member, Collection<String> members) {
        int slots = slots(key, member, members);
        return slots == 0 ? 0 : 1.0 / slots;
    }

    /** The number of equal shares, one of which is the member's; 0 if it has none. */
    static int slots(BucketKey key, String member, Collection<String> members) {
        long burst = key.limit().burst();
        if (burst >= members.size()) {
            return members.size();
        }
        return rank(key, member, members) < burst ? (int) burst : 0;
    }

    private static int rank(BucketKey key, String member, Collection<String> members) {
        long own = Rendezvous.rank(Rendezvous.hash(member), key.hash());
        int before = 0;
        for (String other : members) {
            long rank = Rendezvous.rank(Rendezvous.hash(other), key.hash());
            if (!other.equals(member)
                    && (Long.compareUnsigned(rank, own) < 0 || rank == own && other.compareTo(member) < 0)) {
                before++;
            }
        }
        return before;
    }
}
