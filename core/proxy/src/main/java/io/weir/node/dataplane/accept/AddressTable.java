package io.weir.node.dataplane.accept;

import io.netty.channel.Channel;
import io.weir.config.model.Listener.ListenerLimits.PerAddress;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.state.decide.GcraRate;
import java.net.InetAddress;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Connection counts per client address for one listener, across all loops. IPv6 is grouped by /64, one customer's
 * allocation. Consulted once per connection, never per request. An idle entry is removed at once or, while its rate
 * state matters, by later connections, which each check two. Thread-safe; locks are held only briefly.
 */
final class AddressTable {
    /** Addresses beyond this number are admitted untracked. */
    static final int MAX = 131_072;

    private static final int EVICTION_CHECKS = 2;

    private final ConcurrentHashMap<Long, ClientAddressState> entries = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<ClientAddressState> leaving = new ConcurrentLinkedQueue<>();
    private final int max;

    AddressTable() {
        this(MAX);
    }

    AddressTable(int max) {
        this.max = max;
    }

    /** The address's entry, or null if the table is full. It may be retired before the caller enters it. */
    @Nullable
    ClientAddressState of(InetAddress address, long now) {
        forget(now);
        Long key = key(address.getAddress());
        ClientAddressState known = entries.get(key);
        if (known != null || entries.mappingCount() >= max) {
            return known;
        }
        ClientAddressState fresh = new ClientAddressState(key, now);
        ClientAddressState other = entries.putIfAbsent(key, fresh);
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
    void leave(ClientAddressState visitor, long now) {
        if (visitor.leave() && !drop(visitor, now)) {
            queue(visitor);
        }
    }

    /** Removes a retired entry. Any thread that finds one may do so. */
    void remove(ClientAddressState retired) {
        entries.remove(retired.key, retired);
    }

    private boolean drop(ClientAddressState visitor, long now) {
        boolean retired = visitor.retire(now);
        if (retired) {
            remove(visitor);
        }
        return retired;
    }

    private void queue(ClientAddressState visitor) {
        if (visitor.queue()) {
            leaving.add(visitor);
        }
    }

    private void forget(long now) {
        for (int i = 0; i < EVICTION_CHECKS; i++) {
            ClientAddressState visitor = leaving.poll();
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
        return entries.mappingCount();
    }

    /** The state of an address that has open or recent connections. Thread-safe. */
    static final class ClientAddressState {
        private static final int RETIRED = -1;

        final Long key;
        private final AtomicInteger open = new AtomicInteger();
        private final AtomicLong fullAt;
        private final AtomicBoolean queued = new AtomicBoolean();

        /** The result of {@link #enter}. */
        enum Entry {
            IN,
            FULL,
            /** The entry was evicted; get a new one from the table. */
            RETIRED
        }

        ClientAddressState(Long key, long now) {
            this.key = key;
            this.fullAt = new AtomicLong(now);
        }

        /** Adds a connection if there are fewer than {@code max}. */
        Entry enter(int max) {
            int before = open.get();
            while (before >= 0 && before < max) {
                if (open.compareAndSet(before, before + 1)) {
                    return Entry.IN;
                }
                before = open.get();
            }
            return before < 0 ? Entry.RETIRED : Entry.FULL;
        }

        /** Removes a connection; returns true if it was the last. */
        boolean leave() {
            return open.decrementAndGet() == 0;
        }

        boolean isOpen() {
            return open.get() > 0;
        }

        /** Whether the rate allows another connection now. If so, it is counted. */
        boolean tryAcquire(GcraRate pace, long now) {
            long before = fullAt.get();
            while (pace.admits(before, now)) {
                if (fullAt.compareAndSet(before, pace.after(before, now))) {
                    return true;
                }
                before = fullAt.get();
            }
            return false;
        }

        /** Retires the entry if it holds no state. Later attempts to enter fail. */
        boolean retire(long now) {
            return fullAt.get() - now <= 0 && open.compareAndSet(0, RETIRED);
        }

        /** Returns false if it is already queued for eviction. */
        boolean queue() {
            return queued.compareAndSet(false, true);
        }

        void unqueue() {
            queued.set(false);
        }
    }

    /**
     * Per-address connection limits of a listener. Connections are counted even without a limit, so that one added later
     * starts from correct counts. Thread-safe.
     */
    static final class AddressLimits {
        private final ListenerState gate;
        private final AddressTable addresses;

        /** Any loop; all have the same snapshots. */
        private final LoopContext loop;

        AddressLimits(ListenerState gate, AddressTable addresses, LoopContext loop) {
            this.loop = loop;
            this.gate = gate;
            this.addresses = addresses;
        }

        /** Returns null if admitted. The connection then counts until closed, unless the address table is full. */
        @Nullable
        ConnectionRefusal admit(Channel connection, InetAddress address) {
            ListenerGuard guard = loop.snapshots().current().routing().listenerGuard();
            if (guard != null && guard.refuses(gate.name(), address.getAddress())) {
                return ConnectionRefusal.BANNED;
            }
            long now = System.nanoTime();
            boolean trusted = gate.trusts(address);
            PerAddress limits = gate.perAddress();
            int max = trusted || limits.connections() == 0 ? Integer.MAX_VALUE : limits.connections();
            ClientAddressState visitor = addresses.of(address, now);
            ClientAddressState.Entry entry = visitor == null ? ClientAddressState.Entry.IN : visitor.enter(max);
            while (visitor != null && entry == ClientAddressState.Entry.RETIRED) {
                addresses.remove(visitor);
                visitor = addresses.of(address, now);
                entry = visitor == null ? ClientAddressState.Entry.IN : visitor.enter(max);
            }
            if (visitor == null) {
                return null;
            }
            if (entry == ClientAddressState.Entry.FULL) {
                return ConnectionRefusal.CONNECTIONS_PER_ADDRESS;
            }
            GcraRate pace = gate.pace();
            if (pace != null && !trusted && !visitor.tryAcquire(pace, now)) {
                addresses.leave(visitor, now);
                return ConnectionRefusal.NEW_CONNECTIONS_PER_ADDRESS;
            }
            ClientAddressState entered = visitor;
            connection.closeFuture().addListener(_ -> addresses.leave(entered, System.nanoTime()));
            return null;
        }
    }
}
