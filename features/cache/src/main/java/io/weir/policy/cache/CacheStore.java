package io.weir.policy.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import io.weir.policy.api.support.HeapBudget;
import io.weir.policy.cache.CacheStores.Authorities;
import io.weir.policy.cache.CacheStores.CachePeers;
import io.weir.policy.cache.PeerCacheProtocol.PeerCacheRequest;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.decide.CacheControl;
import io.weir.policy.cache.decide.CacheFreshness;
import io.weir.policy.cache.decide.CacheReuse;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One policy's cache on this node. A response is stored under its URL's key or, if it varies, under a key from {@link
 * Variants}. Dropping the URL's entry drops all variants. Thread-safe; lookups take no lock.
 */
final class CacheStore {
    private static final int MAX_PASSING = 10_000;
    private static final int COUNTERS = 1024;
    private static final Duration PASSING = Duration.ofSeconds(30);

    /** An invalidation reaches all nodes within this time, or is lost. */
    private static final Duration PROPAGATION_TIME = Duration.ofSeconds(5);

    /** Starts at random, because the disk may hold generations from earlier runs. */
    private static final AtomicLong GENERATIONS = new AtomicLong(new SecureRandom().nextLong() >>> 2);

    private final CachePolicy policy;
    final InstantSource clock;
    private final CacheKeyRule rule;
    private final MemoryTier entries;
    /** Keyed by hash, because clients control the key length. Colliding keys are briefly treated alike. */
    private final Cache<Long, Boolean> passing = Caffeine.newBuilder()
            .maximumSize(MAX_PASSING)
            .expireAfterWrite(PASSING)
            .executor(Runnable::run)
            .build();

    private final Cache<Long, Boolean> changed = Caffeine.newBuilder()
            .maximumSize(MAX_PASSING)
            .expireAfterWrite(PROPAGATION_TIME)
            .executor(Runnable::run)
            .build();
    private final ConcurrentHashMap<String, PendingFetch> flights = new ConcurrentHashMap<>();
    private final AtomicLong inFlight = new AtomicLong();
    /** Counted by the hash of the URL, so that a change of one resource rarely keeps another from being stored. */
    private final AtomicLongArray invalidations = new AtomicLongArray(COUNTERS);

    private final PurgeLog purges = new PurgeLog();
    private final BooleanSupplier current;
    private final CachePeers peering;
    private final Authorities authorities;
    private final String fingerprint;
    private volatile @Nullable DiskTier disk;
    final CacheStats stats = new CacheStats();

    CacheStore(
            CachePolicy policy,
            BooleanSupplier current,
            CachePeers peering,
            Authorities authorities,
            InstantSource clock) {
        this.clock = clock;
        this.authorities = authorities;
        this.policy = policy;
        this.peering = peering;
        this.fingerprint = fingerprint(policy);
        this.rule = new CacheKeyRule(policy);
        this.current = current;
        entries = new MemoryTier(policy.memoryBytes(), stats);
    }

    /**
     * Enables the disk tier. Earlier purges are applied first, since the disk content may predate them.
     *
     * @param before completes when the previous user has released the directory
     * @param alone whether no other node could purge
     * @param all whether some purges are no longer known here
     */
    void openDisk(Path folder, CompletableFuture<Void> before, BooleanSupplier alone, boolean all) {
        CachePolicy.Disk terms = policy.disk().orElse(null);
        if (terms == null) {
            return;
        }
        DiskTier opened =
                new DiskTier(policy, terms, folder, new DiskTier.PurgeSyncState(current, alone), this::isPurged, clock);
        disk = opened; // later purges reach it directly; earlier ones are in the log
        List<Purge> noted = purges.known();
        if (all || noted.size() < purges.last()) {
            opened.note(new Purge(Purge.Kind.ALL, ""));
        }
        noted.forEach(opened::note);
        opened.start(before);
    }

    /** Empty without a disk. Blocks. */
    Optional<Caches.Verified> verify() throws IOException {
        DiskTier known = disk;
        return known == null ? Optional.empty() : known.verify();
    }

    /** Releases the disk for a successor with the same policy name. Completes after the last access. */
    CompletableFuture<Void> closeDisk() {
        DiskTier known = disk;
        return known == null ? CompletableFuture.completedFuture(null) : known.close();
    }

    /** The key of a disk entry that may serve the request and is not in memory, or null. */
    @Nullable
    String onDisk(CacheRequest asked, RequestHead head) {
        DiskTier known = disk;
        if (known == null) {
            return null;
        }
        String key = asked.primary();
        CacheValue held = entries.find(key);
        if (held instanceof Variants variants) {
            key = variants.key(key, asked.discriminator(), head);
            held = entries.find(key);
        }
        return held == null && known.mayHave(key) ? key : null;
    }

    /** Loads an entry into memory and passes it to {@code then} on {@code loop}; empty if not found. */
    void load(String key, Executor loop, Consumer<Optional<CacheValue>> then) {
        DiskTier known = disk;
        if (known == null) {
            loop.execute(() -> then.accept(Optional.empty()));
            return;
        }
        long before = invalidations(key);
        known.load(key, held -> promote(key, held, before), loop, then);
    }

    /** Skipped after a concurrent invalidation of its URL. */
    private boolean promote(String key, CacheValue held, long before) {
        switch (held) {
            case CachedResponse stored -> {
                authorities.add(stored.place().authority());
                entries.putIfAbsent(key, stored);
            }
            case Variants found -> entries.updateVariants(key, known -> known == null ? found : known);
        }
        if (invalidations(key) == before) {
            return true;
        }
        entries.remove(key);
        return false;
    }

    private static String fingerprint(CachePolicy policy) {
        return HexFormat.of().formatHex(Sha256.of(policy.identity()), 0, 8);
    }

    CachePolicy policy() {
        return policy;
    }

    CacheKeyRule rule() {
        return rule;
    }

    /** Whether entries may be served, because no purge can have been missed. */
    boolean isCurrent() {
        return current.getAsBoolean();
    }

    /** Call it after {@link #join} has registered a fetch: another loop may have stored the response since the miss. */
    @Nullable
    CachedResponse findFresh(CacheRequest asked, RequestHead head) {
        CachedResponse stored = find(asked, head);
        boolean fresh =
                stored != null && CacheReuse.of(asked.control(), stored.at(System.nanoTime())) == CacheReuse.FRESH;
        return fresh ? stored : null;
    }

    /** The stored response for the request, fresh or not. */
    @Nullable
    CachedResponse find(CacheRequest asked, RequestHead head) {
        String key = asked.primary();
        CacheValue held = entries.find(key);
        if (held instanceof Variants variants) {
            key = variants.key(key, asked.discriminator(), head);
            held = entries.find(key);
        } else if (asked.isDiscriminated()) {
            return null; // stored without a discriminator
        }
        if (!(held instanceof CachedResponse found) || !asked.accepts(found)) {
            return null;
        }
        long last = purges.last();
        long checked = found.checked();
        if (checked == last) {
            return found;
        }
        if (purges.hits(found, checked)) {
            entries.remove(found);
            return null;
        }
        found.check(last);
        return found;
    }

    /** Whether it was purged since it was found. */
    boolean isPurged(CachedResponse entry) {
        return purges.hits(entry, entry.checked());
    }

    /** The sequence number of the latest purge; later requests are newer than it. */
    long lastPurge() {
        return purges.last();
    }

    /** A number that changes when an unsafe method invalidates the URL of this key. */
    long invalidations(String key) {
        return invalidations.get(counter(key));
    }

    /** The counter of invalidations for this key. Which URLs share one differs in each process. */
    static int counter(String key) {
        int variant = key.indexOf('\n');
        return Math.floorMod(CacheSlot.hash(variant < 0 ? key : key.substring(0, variant)), COUNTERS);
    }

    /** The freshness lifetime in seconds. */
    long lifetime(StoredHead of) {
        // Old applications send only Pragma. Browsers honor it, and a heuristic must not guess against it.
        boolean guesses =
                !of.has("pragma") || !CacheControl.parse(of.header("pragma")).noCache();
        CacheFreshness.Defaults defaults = new CacheFreshness.Defaults(
                guesses ? policy.defaultTtl().toSeconds() : 0,
                guesses ? policy.heuristic().toSeconds() : 0,
                policy.negative().toSeconds());
        return CacheFreshness.lifetime(of.control(), of.targeted(), of.times(), of.status(), of.nowSeconds(), defaults);
    }

    CachePeers peering() {
        return peering;
    }

    /** A fingerprint of the policy, equal on all nodes with the same settings. */
    String fingerprint() {
        return fingerprint;
    }

    /** Builds the peer request for a cache request. */
    PeerCacheRequest peerRequest(PeerCacheRequest.Kind kind, String from, long flight, CacheRequest asked) {
        return new PeerCacheRequest(
                kind,
                from,
                flight,
                asked.isSecure(),
                policy.name(),
                fingerprint,
                asked.route(),
                asked.peerDiscriminator());
    }

    /** The matching purges that predate this entry, to send to a peer; see {@link #hasUnseenPurge}. */
    String precedingPurges(CachedResponse entry) {
        return purges.preceding(entry.place(), entry.checked());
    }

    /** Whether this node has a matching purge that a peer's entry was not checked against. */
    boolean hasUnseenPurge(PurgeTarget place, Set<String> outlived) {
        return purges.hasUnseen(place, outlived);
    }

    /** Whether an unsafe method on any node recently changed the URL, so that peer copies may be stale. */
    boolean wasInvalidated(String primary) {
        return changed.getIfPresent(CacheSlot.hash(primary)) != null;
    }

    /** Returns false if the response was purged or invalidated during the fetch. */
    boolean put(CacheRequest asked, RequestHead head, CachedResponse entry) {
        return put(asked, head, entry, false);
    }

    /** Stores a memory-only copy of an entry that another node owns. */
    boolean putCopy(CacheRequest asked, RequestHead head, CachedResponse entry) {
        return put(asked, head, entry, true);
    }

    private boolean put(CacheRequest asked, RequestHead head, CachedResponse entry, boolean copy) {
        if (isPurged(entry)) {
            return false;
        }
        List<String> vary = entry.head().vary();
        String key = asked.primary();
        if (!vary.isEmpty() || asked.isDiscriminated() || isWithoutPreference(asked, head)) {
            Variants variants = variants(key, vary);
            key = variants.key(key, asked.discriminator(), head);
            variants.admit(asked.discriminator(), key).ifPresent(this::evictVariant);
        }
        MemoryEntry stored = entries.put(key, entry);
        if (stored == null) {
            stats.crowded.increment();
            dropOnDisk(key);
            return false;
        }
        if (copy) {
            dropOnDisk(key); // the key's owner has it on disk
        } else {
            writeOnDisk(key, stored);
        }
        stored.release();
        authorities.add(entry.place().authority());
        passing.invalidate(CacheSlot.hash(asked.coalescingKey()));
        PendingFetch waiting = flights.get(flightKey(asked, head));
        if (waiting != null) {
            waiting.wake(); // requests that gave up on an earlier fetch
        }
        stats.stored.increment();
        return true;
    }

    /**
     * RFC 9111 §4.1: the response to a request without the varying headers often lacks {@code Vary}. It must not
     * replace the other variants.
     */
    private boolean isWithoutPreference(CacheRequest asked, RequestHead head) {
        return entries.find(asked.primary()) instanceof Variants variants
                && variants.names().stream().allMatch(name -> head.indexOf(name, 0) < 0);
    }

    /** RFC 9111 §4.1: responses for one URL may vary on different headers; the union applies. */
    private Variants variants(String primary, List<String> vary) {
        List<HeaderName> named = vary.stream().map(HeaderName::of).toList();
        return entries.updateVariants(primary, before -> {
            List<HeaderName> known = before == null ? List.of() : before.names();
            if (before != null && known.containsAll(named)) {
                return before;
            }
            Set<HeaderName> all = new LinkedHashSet<>(known);
            all.addAll(named);
            if (all.size() > StoredHead.MAX_VARY) {
                all.retainAll(named); // Vary keeps changing
            }
            Variants made = new Variants(GENERATIONS.incrementAndGet(), List.copyOf(all));
            DiskTier there = disk;
            if (there != null) {
                there.write(primary, made);
            }
            return made;
        });
    }

    /** Drops exactly this entry. */
    void drop(CachedResponse entry) {
        stats.invalidated.increment();
        entries.remove(entry);
        dropOnDisk(entry.key());
    }

    private void writeOnDisk(String key, MemoryEntry stored) {
        DiskTier known = disk;
        if (known != null) {
            known.write(key, stored);
        }
    }

    /** Evicts a variant beyond the limit. */
    private void evictVariant(long hash) {
        entries.remove(hash);
        DiskTier known = disk;
        if (known != null) {
            known.forget(hash);
        }
    }

    private void dropOnDisk(String key) {
        DiskTier known = disk;
        if (known != null) {
            known.drop(key);
        }
    }

    /** Drops all responses and pending fetches of a URL (RFC 9111 §4.4). */
    void invalidate(String primary) {
        invalidations.incrementAndGet(counter(primary));
        changed.put(CacheSlot.hash(primary), true);
        String prefix = primary + '\n';
        flights.forEach((key, flight) -> {
            if (key.startsWith(prefix)) {
                flight.outdate();
                retire(flight);
            }
        });
        dropOnDisk(primary);
        if (entries.remove(primary)) {
            stats.invalidated.increment();
        }
    }

    /** Creates a pending fetch, which starts with {@link #join}. */
    PendingFetch flight(CacheRequest asked, RequestHead head) {
        return new PendingFetch(flightKey(asked, head), asked.place(), peering.clock());
    }

    /** Returns the existing fetch, or null if {@code own} was registered. */
    @Nullable
    PendingFetch join(PendingFetch own) {
        return flights.putIfAbsent(own.key(), own);
    }

    /** The pending fetch for a key, or null. */
    @Nullable
    PendingFetch flight(String key) {
        return flights.get(key);
    }

    /** Whether this URL has or had responses that vary on request headers. */
    boolean isVaried(CacheRequest asked) {
        return entries.find(asked.primary()) instanceof Variants variants
                && !variants.names().isEmpty();
    }

    /** Whether waiters should keep waiting; see {@link PendingFetch#isPending}. */
    @SuppressWarnings("ReferenceEquality") // whether another has taken its place
    boolean isPending(PendingFetch flight, boolean forAll) {
        return flights.get(flight.key()) == flight && flight.isPending(forAll);
    }

    /** The streaming response, if new requests may use it. Otherwise null, and the fetch takes no more waiters. */
    @Nullable
    ArrivingResponse begun(PendingFetch flight, boolean forAll) {
        ArrivingResponse arriving = flight.arriving();
        if (arriving == null || forAll || flight.isOutdated() || isPurged(arriving.entry())) {
            retire(flight);
            return null;
        }
        return arriving;
    }

    /** Stops further requests from joining. */
    void retire(PendingFetch flight) {
        flights.remove(flight.key(), flight);
        flights.remove(flight.variantKey(), flight);
    }

    void complete(PendingFetch flight) {
        retire(flight);
        flight.complete();
    }

    /** The coalescing key, which includes the values of known Vary headers. */
    String flightKey(CacheRequest asked, RequestHead head) {
        return entries.find(asked.primary()) instanceof Variants variants
                ? variants.key(asked.primary(), asked.peerDiscriminator(), head) + '\n' + asked.route()
                : asked.coalescingKey();
    }

    /**
     * Records the Vary headers of a URL.
     *
     * @param flight the fetch for {@code head}, which stays joinable under its variant's key
     */
    void recordVary(CacheRequest asked, List<String> vary, PendingFetch flight, RequestHead head) {
        if (vary.isEmpty()) {
            return;
        }
        variants(asked.primary(), vary);
        String key = flightKey(asked, head);
        if (flights.putIfAbsent(key, flight) == null) {
            flight.setVariantKey(key);
        }
    }

    /** Whether the key was recently uncacheable, which disables coalescing for a while (hit-for-pass). */
    boolean isPassing(String key) {
        return passing.getIfPresent(CacheSlot.hash(key)) != null;
    }

    void pass(String key) {
        passing.put(CacheSlot.hash(key), true);
    }

    /** The number of pending fetches. */
    int flights() {
        return flights.size();
    }

    /** Reserves memory for an arriving body; false if there is not enough. */
    boolean reserve(long bytes) {
        if (inFlight.addAndGet(bytes) <= policy.memoryBytes() && HeapBudget.ARRIVING_RESPONSES.tryReserve(bytes)) {
            return true;
        }
        inFlight.addAndGet(-bytes);
        return false;
    }

    void release(long bytes) {
        HeapBudget.ARRIVING_RESPONSES.release(bytes);
        inFlight.addAndGet(-bytes);
    }

    /** Records a purge before anything is stored, since peer and disk entries may predate it. */
    Purge recordPurge(String id, Purge asked) {
        Purge purge = asked.kind() == Purge.Kind.URL ? new Purge(asked.kind(), rule.url(asked.value())) : asked;
        purges.add(id, purge);
        return purge;
    }

    /** On return, no matching entry is served again, even after a restart. */
    void purge(String id, Purge asked) {
        Purge purge = recordPurge(id, asked);
        purgeMemory(purge);
        DiskTier known = disk;
        if (known != null) {
            known.purge(purge);
        }
    }

    /** Drops all entries of a policy that is no longer configured. Does not wait for the disk. */
    void empty() {
        entries.clear();
        DiskTier known = disk;
        if (known != null) {
            known.note(new Purge(Purge.Kind.ALL, ""));
        }
    }

    private void purgeMemory(Purge purge) {
        long last = purges.last();
        flights.values().removeIf(flight -> flight.place().matches(purge)); // later requests need a newer response
        if (purge.kind() == Purge.Kind.ALL) {
            stats.purged.add(entries.clear());
            return;
        }
        stats.purged.add(entries.removeIf(entry -> {
            boolean meant = purges.hits(entry, entry.checked());
            if (!meant) {
                entry.check(last);
            }
            return meant;
        }));
    }

    /** The entries for a URL. Scans the whole cache. */
    List<Caches.Found> find(String url, int max) {
        Purge address = new Purge(Purge.Kind.URL, rule.url(url));
        List<Caches.Found> found = new ArrayList<>();
        entries.forEach(entry -> {
            if (found.size() < max && entry.place().matches(address) && !isPurged(entry)) {
                found.add(found(entry));
            }
        });
        return found;
    }

    private Caches.Found found(CachedResponse entry) {
        long age = entry.age(System.nanoTime());
        return new Caches.Found(
                policy.name(),
                RouteKey.name(entry.route()),
                entry.head().status(),
                age,
                entry.lifetime() - age,
                entry.body().length(),
                entry.head().etag(),
                entry.place().tags());
    }

    Caches.Stats stats() {
        DiskTier known = disk;
        return new Caches.Stats(
                policy.name(),
                entries.count(),
                entries.bytes(),
                policy.memoryBytes(),
                stats.hits.sum(),
                stats.stale.sum(),
                stats.misses.sum(),
                stats.revalidated.sum(),
                stats.coalesced.sum(),
                stats.passed.sum(),
                stats.stored.sum(),
                stats.crowded.sum(),
                stats.removed(),
                stats.peerHits.sum(),
                stats.peerMisses.sum(),
                stats.peerFailures.sum(),
                stats.peerServed.sum(),
                known == null ? Caches.Disk.NONE : known.stats());
    }
}
