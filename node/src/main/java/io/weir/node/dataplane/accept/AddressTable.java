package io.weir.node.dataplane.accept;

import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Connection counts per client address for one listener, across all loops. IPv6 is grouped by /64, one customer's
 * allocation. Consulted once per connection, never per request. An idle entry is removed at once or, while its rate
 * state matters, by later connections, which each check two. Thread-safe; locks are held only briefly.
 */
final class AddressTable {
    /** Addresses beyond this number are admitted untracked. */
    static final int MAX = 131_072;

    private static final int LOOKED_AT = 2;

    private final ConcurrentHashMap<Long, Visitor> visitors = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<Visitor> leaving = new ConcurrentLinkedQueue<>();
    private final int most;

    AddressTable() {
        this(MAX);
    }

    AddressTable(int most) {
        this.most = most;
    }

    /** The address's entry, or null if the table is full. It may be retired before the caller enters it. */
    @Nullable
    Visitor of(InetAddress address, long now) {
        forget(now);
        Long key = key(address.getAddress());
        Visitor known = visitors.get(key);
        if (known != null || visitors.mappingCount() >= most) {
            return known;
        }
        Visitor fresh = new Visitor(key, now);
        Visitor other = visitors.putIfAbsent(key, fresh);
        return other == null ? fresh : other;
    }

    /** The upper half of an IPv6 address. IPv4 maps to a range that no IPv6 network uses. */
    static Long key(byte[] address) {
        long key = address.length == 4 ? 0xffffL : 0;
        for (int i = 0; i < Math.min(address.length, 8); i++) {
            key = key << 8 | address[i] & 0xff;
        }
        return key;
    }

    /** Called when a connection is closed or rejected. */
    void leave(Visitor visitor, long now) {
        if (visitor.leave() && !drop(visitor, now)) {
            queue(visitor);
        }
    }

    /** Removes a retired entry. Any thread that finds one may do so. */
    void remove(Visitor retired) {
        visitors.remove(retired.key, retired);
    }

    private boolean drop(Visitor visitor, long now) {
        boolean retired = visitor.retire(now);
        if (retired) {
            remove(visitor);
        }
        return retired;
    }

    private void queue(Visitor visitor) {
        if (visitor.queue()) {
            leaving.add(visitor);
        }
    }

    private void forget(long now) {
        for (int i = 0; i < LOOKED_AT; i++) {
            Visitor visitor = leaving.poll();
            if (visitor == null) {
                return;
            }
            visitor.unqueue();
            if (!visitor.isOpen() && !drop(visitor, now)) {
                queue(visitor); // must be retained a while longer
            }
        }
    }

    /** Number of tracked addresses. */
    long size() {
        return visitors.mappingCount();
    }
}
