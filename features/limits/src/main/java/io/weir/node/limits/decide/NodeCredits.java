package io.weir.node.limits.decide;

import io.weir.node.limits.decide.MemberMessage.Spent;
import io.weir.node.limits.decide.OwnerTracker.MembershipState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * A node's side of {@linkplain OwnerCredit credit}: it admits a few requests of any key without asking, and reports them in
 * its replies to pings. Any loop may call {@link #take}; the rest belongs to the control side.
 */
final class NodeCredits {
    /** Keys that share a slot share their credit. */
    private static final int SLOTS = 1 << 16;

    static final int MAX_KEY_BYTES = 128;

    /** Keeps a reply below the frame size of the transport. */
    private static final int MAX_REPORT_BYTES = 100_000;

    private final MembershipState membership;
    private final Map<String, Account> accounts = new HashMap<>();
    private final AtomicReferenceArray<@Nullable Account> byPartition =
            new AtomicReferenceArray<>(BucketKey.PARTITIONS);

    /** For each slot, the requests that no owner has confirmed yet. Made with the first credit. */
    private @Nullable AtomicIntegerArray slots;

    /** What one member has granted with its last ping. */
    private record Terms(BitSet partitions, int members, long untilNanos, AtomicIntegerArray slots) {}

    /** The requests on one member's credit. */
    private static final class Account {
        volatile @Nullable Terms terms;
        final Queue<BucketKey> unreported = new ConcurrentLinkedQueue<>();
        final Queue<BucketKey> unconfirmed = new ArrayDeque<>();

        /** The number of the first of {@link #unconfirmed}. */
        long first;
    }

    NodeCredits(MembershipState membership) {
        this.membership = membership;
    }

    /** Takes one token on credit. Returns the estimated tokens left, or {@link LimitCell#WAIT}. */
    long take(LimitSpec limit, long seed, byte[] bytes, int start, int end, long nowNanos) {
        long hash = BucketKey.hash(seed, bytes, start, end);
        int partition = BucketKey.partition(hash);
        Account account = byPartition.get(partition);
        Terms terms = terms(account, partition, nowNanos);
        if (account == null || terms == null || end - start > MAX_KEY_BYTES) {
            return LimitCell.WAIT;
        }
        int size = OwnerCredit.size(limit, terms.members());
        int taken;
        do {
            taken = terms.slots().get(slot(hash));
            if (taken >= size) {
                return LimitCell.WAIT;
            }
        } while (!terms.slots().compareAndSet(slot(hash), taken, taken + 1));
        account.unreported.add(new BucketKey(limit, Arrays.copyOfRange(bytes, start, end), hash));
        // If the credit has ended meanwhile, the last report may have gone without this request.
        return terms(account, partition, nowNanos) == null ? LimitCell.WAIT : limit.burst() - taken - 1;
    }

    private @Nullable Terms terms(@Nullable Account account, int partition, long nowNanos) {
        Terms terms = account == null ? null : account.terms;
        boolean valid = terms != null
                && nowNanos - terms.untilNanos() < 0
                && terms.partitions().get(partition)
                && byPartition.get(partition) == account
                && !membership.retired;
        return valid ? terms : null;
    }

    private static int slot(long hash) {
        return (int) hash & (SLOTS - 1);
    }

    /** Ends an earlier owner's credit. */
    void ownedBy(String member, int partition) {
        Account before = byPartition.get(partition);
        if (before != null && before != accounts.get(member)) {
            byPartition.set(partition, null);
        }
    }

    /**
     * Replaces the member's credit, and returns the report for it.
     *
     * @param partitions those in which it grants credit; must not change afterwards
     * @param confirmed it has all requests with lower numbers
     */
    Spent onPings(String member, BitSet partitions, int members, long untilNanos, long confirmed) {
        if (partitions.isEmpty() && !accounts.containsKey(member)) {
            return Spent.NOTHING;
        }
        if (slots == null) {
            slots = new AtomicIntegerArray(SLOTS);
        }
        Account account = accounts.computeIfAbsent(member, _ -> new Account());
        account.terms = new Terms(partitions, members, untilNanos, slots);
        for (int at = partitions.nextSetBit(0); at >= 0; at = partitions.nextSetBit(at + 1)) {
            if (byPartition.get(at) != account) {
                byPartition.set(at, account);
            }
        }
        // After the new terms, because the confirmed requests may have ended the credit of their partition.
        for (; account.first < confirmed && !account.unconfirmed.isEmpty(); account.first++) {
            release(account.unconfirmed.remove());
        }
        return report(account);
    }

    private static Spent report(Account account) {
        for (BucketKey key = account.unreported.poll(); key != null; key = account.unreported.poll()) {
            account.unconfirmed.add(key);
        }
        List<BucketKey> keys = new ArrayList<>();
        Set<LimitSpec> limits = new HashSet<>();
        int bytes = 0;
        for (BucketKey key : account.unconfirmed) {
            boolean repeated = !keys.isEmpty() && keys.getLast().limit().equals(key.limit());
            if (!repeated && limits.add(key.limit())) {
                bytes += 3 * key.limit().name().length() + 50;
            }
            bytes += key.bytes().length + 4;
            if (bytes > MAX_REPORT_BYTES) {
                break;
            }
            keys.add(key);
        }
        return new Spent(account.first, keys, keys.size() == account.unconfirmed.size());
    }

    private void release(BucketKey key) {
        if (slots != null) {
            slots.decrementAndGet(slot(key.hash()));
        }
    }

    void removeAll() {
        List.copyOf(accounts.keySet()).forEach(this::remove);
    }

    /** Closes the account of a member that is gone. Its successors count that credit as spent. */
    void remove(String member) {
        Account account = accounts.remove(member);
        if (account != null) {
            account.terms = null;
            account.unreported.forEach(this::release);
            account.unconfirmed.forEach(this::release);
        }
    }
}
