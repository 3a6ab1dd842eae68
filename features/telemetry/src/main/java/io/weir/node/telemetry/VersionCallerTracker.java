package io.weir.node.telemetry;

import io.weir.node.state.InUse;
import io.weir.node.telemetry.VersionCounters.CallerCounter;
import io.weir.node.versions.TrafficService.VersionCallers;
import io.weir.protocol.http.value.ClientAddress;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks this node's API version callers and when each was last seen. Loops only increment their own counters, which
 * are read every few seconds. Callers are limited per kind and version, and the excess shares one entry, so that many
 * networks cannot displace consumers, nor one version another. Thread-safe; loops never wait on a long-held lock.
 */
final class VersionCallerTracker implements VersionCallers {
    static final int MAX_OF_A_KIND = 300;
    static final int MAX = 10_000;
    static final int MAX_TOLD = 1_000;

    private final InstantSource clock;
    private final Instant since;
    private final AtomicInteger count = new AtomicInteger();
    private final Map<String, Page> pages = new ConcurrentHashMap<>();
    private final Queue<Entry> entries = new ConcurrentLinkedQueue<>();

    private volatile Runnable listener = () -> {};
    private boolean unread;

    private record Entry(Page page, CallerCounter tally, CallerStats caller) {}

    VersionCallerTracker(InstantSource clock) {
        this.clock = clock;
        this.since = clock.instant();
    }

    /** Drops the callers of versions that are gone. */
    synchronized void retain(InUse inUse) {
        for (Page page : List.copyOf(pages.values())) {
            if (!inUse.hasRoute(page.version)) {
                pages.remove(page.version);
                page.removed = true;
                count.addAndGet(-page.consumers.size() - page.networks.size());
            }
        }
        entries.removeIf(entry -> entry.page.removed);
    }

    /** The callers of one {@code api/version}. */
    Page page(String version) {
        return pages.computeIfAbsent(version, Page::new);
    }

    /** The callers of one version. Thread-safe. */
    final class Page {
        private final String version;
        private final Map<String, CallerStats> consumers = new ConcurrentHashMap<>();
        private final Map<Long, CallerStats> networks = new ConcurrentHashMap<>();
        private final CallerStats otherConsumers;
        private final CallerStats otherNetworks;

        private volatile boolean removed;

        private Page(String version) {
            this.version = version;
            this.otherConsumers = new CallerStats(version, Kind.OTHER, "consumers");
            this.otherNetworks = new CallerStats(version, Kind.OTHER, "networks");
        }

        /** Null if the caller limit is reached. */
        @Nullable
        CallerStats consumer(String consumerKey) {
            return line(consumers, consumerKey, key -> new CallerStats(version, Kind.CONSUMER, key));
        }

        /** @param network from {@link ClientNetwork} */
        @Nullable
        CallerStats network(long network) {
            return line(networks, network, key -> new CallerStats(version, Kind.NETWORK, ClientNetwork.text(key)));
        }

        boolean isRemoved() {
            return removed;
        }

        CallerStats otherConsumers() {
            return otherConsumers;
        }

        CallerStats otherNetworks() {
            return otherNetworks;
        }

        private <K> @Nullable CallerStats line(Map<K, CallerStats> lines, K key, Function<K, CallerStats> make) {
            CallerStats known = lines.get(key);
            if (known != null || lines.size() >= MAX_OF_A_KIND || count.get() >= MAX) {
                return known;
            }
            // Concurrent loops may exceed the limit by one entry each.
            return lines.computeIfAbsent(key, fresh -> {
                count.incrementAndGet();
                return make.apply(fresh);
            });
        }
    }

    /** Attributes the counter to the caller. */
    void read(Page page, CallerCounter tally, CallerStats caller) {
        entries.add(new Entry(page, tally, caller));
    }

    void counted() {
        listener.run();
    }

    @Override
    public void onRequest(Runnable next) {
        listener = next;
    }

    @Override
    public synchronized boolean read() {
        collect();
        boolean before = unread;
        unread = false;
        return before;
    }

    private void collect() {
        long now = clock.millis();
        for (Entry entry : entries) {
            long more = entry.tally.take();
            if (more > 0) {
                entry.caller.add(more, now);
                unread = true;
            }
        }
    }

    @Override
    public Instant since() {
        return since;
    }

    @Override
    public synchronized List<Caller> callers() {
        collect();
        long now = clock.millis();
        return entries.stream()
                .map(Entry::caller)
                .distinct()
                .filter(CallerStats::wasSeen)
                .map(caller -> caller.toReport(now))
                .sorted(Comparator.comparing(Caller::seen).reversed())
                .limit(MAX_TOLD)
                .toList();
    }

    /**
     * Truncates a client address to a typical allocation: {@code /24} for IPv4, {@code /48} for IPv6. This locates callers
     * without storing personal addresses.
     */
    static final class ClientNetwork {
        private static final int V4_BYTES = 3;
        private static final int V6_BYTES = 6;
        private static final long V6 = 1L << 56;

        private ClientNetwork() {}

        /** The network as a number; does not allocate. */
        static long of(byte[] address) {
            boolean v4 = ClientAddress.isV4(address);
            long network = v4 ? 0 : V6;
            int start = ClientAddress.start(address);
            int end = start + (v4 ? V4_BYTES : V6_BYTES);
            long bytes = 0;
            for (int i = start; i < end && i < address.length; i++) {
                bytes = bytes << 8 | address[i] & 0xff;
            }
            return network | bytes;
        }

        /** CIDR notation: {@code 10.0.0.0/24}, {@code 2001:db8:1::/48}. */
        static String text(long network) {
            if ((network & V6) == 0) {
                return (network >> 16 & 0xff) + "." + (network >> 8 & 0xff) + "." + (network & 0xff) + ".0/24";
            }
            return Long.toHexString(network >> 32 & 0xffff)
                    + ":" + Long.toHexString(network >> 16 & 0xffff)
                    + ":" + Long.toHexString(network & 0xffff) + "::/48";
        }
    }
}
