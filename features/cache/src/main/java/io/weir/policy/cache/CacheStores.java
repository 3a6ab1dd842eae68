package io.weir.policy.cache;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.config.model.Policy;
import io.weir.policy.api.Caches;
import io.weir.policy.api.Caches.Purge;
import io.weir.policy.api.Filter;
import io.weir.policy.api.PeerDirectory;
import io.weir.policy.api.PeerDirectory.CachePeer;
import io.weir.policy.cache.PurgeLog.PurgeTarget;
import io.weir.policy.cache.disk.DiskLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's caches, which outlive configuration revisions. A changed policy starts with an empty cache; the old one
 * remains while a snapshot uses it. Thread-safe.
 */
public final class CacheStores implements Caches {
    private static final int CLOSE_SECONDS = 3;
    private static final int MAX_DEPTH = 8;

    private final Map<String, CacheStore> byName = new HashMap<>();
    private final Set<CacheStore> all = Collections.newSetFromMap(new WeakHashMap<>());
    private final Map<String, CacheStore> staged = new HashMap<>();
    private final Deque<Purged> latest = new ArrayDeque<>();
    private final Authorities authorities = new Authorities();
    private final CachePeers peering;
    private final InstantSource wall;
    private final @Nullable Path folder;
    /** The names of the live policies; null before the first configuration. */
    private @Nullable Set<String> configured;

    private boolean forgot;
    private volatile Consumer<String> changes = _ -> {};
    private volatile boolean leaving;
    private volatile BooleanSupplier current = () -> true;
    private volatile BooleanSupplier alone = () -> true;

    /** A recent purge, kept because a new cache may find matching entries on disk or at peers. */
    private record Purged(String id, Purge purge) {}

    /** Without a disk. */
    public CacheStores() {
        this(System::nanoTime);
    }

    /** @param clock times waiting requests and unresponsive peers */
    CacheStores(LongSupplier clock) {
        folder = null;
        wall = InstantSource.system();
        peering = new CachePeers(clock);
    }

    /** @param dataDir the base of relative disk paths */
    public CacheStores(Path dataDir, InstantSource wall) {
        this.wall = wall;
        folder = dataDir;
        peering = new CachePeers(System::nanoTime);
    }

    /** The cache for this policy. A staged cache is independent of the live one with the same name. */
    synchronized CacheStore of(CachePolicy policy) {
        CacheStore live = byName.get(policy.name());
        CacheStore next = staged.get(policy.name());
        if (live != null && live.policy().equals(policy)) {
            return live;
        }
        if (next != null && next.policy().equals(policy)) {
            return next;
        }
        CacheStore made = new CacheStore(policy, () -> current.getAsBoolean(), peering, authorities, wall);
        latest.forEach(purged -> made.recordPurge(purged.id, purged.purge));
        all.add(made);
        if (live == null) {
            begin(made, CompletableFuture.completedFuture(null));
        } else {
            staged.put(policy.name(), made);
        }
        return made;
    }

    /**
     * Activates these policies and discards the disk content of the ones they replace. The cache of a removed policy is
     * emptied, because it misses invalidations from now on, and a rollback can bring it back.
     */
    @Override
    public synchronized void live(List<? extends Policy> policies) {
        for (Policy policy : policies) {
            CacheStore before = byName.get(policy.name());
            CacheStore next = staged.remove(policy.name());
            if (next != null
                    && before != null
                    && next.policy().equals(policy)
                    && !before.policy().equals(policy)) {
                begin(next, before.closeDisk());
            }
        }
        Set<String> names = policies.stream()
                .filter(CachePolicy.class::isInstance)
                .map(Policy::name)
                .collect(Collectors.toSet());
        Set<String> previous = Objects.requireNonNullElse(configured, Set.of());
        byName.forEach((name, store) -> {
            if (previous.contains(name) && !names.contains(name)) {
                store.empty();
            }
        });
        configured = names;
    }

    @Override
    public boolean isUsedBy(List<? extends Policy> policies) {
        return policies.stream().anyMatch(CachePolicy.class::isInstance);
    }

    private void begin(CacheStore store, CompletableFuture<Void> before) {
        byName.put(store.policy().name(), store);
        Path own = folder(store.policy());
        if (own != null) {
            store.openDisk(own, before, () -> alone.getAsBoolean(), forgot);
        }
    }

    private @Nullable Path folder(CachePolicy policy) {
        Path root = folder;
        return root == null
                ? null
                : policy.disk()
                        .map(disk -> root.resolve(disk.path()).resolve(policy.name()))
                        .orElse(null);
    }

    private synchronized List<CacheStore> all() {
        return new ArrayList<>(all);
    }

    void forEach(Consumer<CacheStore> action) {
        all().forEach(action);
    }

    @Override
    public void purge(String id, Purge purge) {
        remembering(new Purged(id, purge)).forEach(store -> store.purge(id, purge));
    }

    private synchronized List<CacheStore> remembering(Purged purged) {
        if (latest.size() == PurgeLog.KEPT) {
            latest.removeFirst();
            forgot = true;
        }
        latest.add(purged);
        return new ArrayList<>(all);
    }

    @Override
    public void changed(String url) {
        int path = url.indexOf('/');
        String target = path < 0 ? "" : url.substring(path);
        for (String authority : authorities.of(path < 0 ? url : url.substring(0, path))) {
            forEach(store -> {
                String counted = store.rule().url(target);
                store.invalidate(CacheRequest.primary(false, authority, counted));
                store.invalidate(CacheRequest.primary(true, authority, counted));
            });
        }
    }

    @Override
    public void onInvalidation(Consumer<String> listener) {
        changes = listener;
    }

    /** Invalidates the URL here, and asynchronously on other nodes. */
    void invalidate(String url) {
        changed(url);
        changes.accept(url);
    }

    @Override
    public void share(PeerDirectory peers) {
        peering.use(peers);
    }

    @Override
    public Optional<Filter> peerServer() {
        return Optional.of(new PeerCacheServer(this));
    }

    CachePeers peering() {
        return peering;
    }

    /** The cache with this policy name and fingerprint, or null. */
    synchronized @Nullable CacheStore named(String policy, String print) {
        CacheStore known = byName.get(policy);
        if (known == null || !known.fingerprint().equals(print)) {
            known = staged.get(policy); // the peer activated the revision first
        }
        return known == null || !known.fingerprint().equals(print) ? null : known;
    }

    @Override
    public void leave() {
        leaving = true;
    }

    boolean isLeaving() {
        return leaving;
    }

    @Override
    public void close() {
        List<CompletableFuture<Void>> left =
                all().stream().map(CacheStore::closeDisk).toList();
        CompletableFuture.allOf(left.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, CLOSE_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    @Override
    public void trust(BooleanSupplier newCurrent, BooleanSupplier newAlone) {
        current = newCurrent;
        alone = newAlone;
    }

    /** A copy, so that scans do not hold the lock that event loops need. */
    private synchronized List<CacheStore> named() {
        return new ArrayList<>(byName.values());
    }

    @Override
    public List<Caches.Found> find(String url, int max) {
        return named().stream().flatMap(store -> store.find(url, max).stream()).toList();
    }

    @Override
    public List<Caches.Verified> verify() throws IOException {
        List<Caches.Verified> all = new ArrayList<>();
        for (CacheStore store : named()) {
            store.verify().ifPresent(all::add);
        }
        return all;
    }

    @Override
    public List<Caches.Verified> verifyStopped() throws IOException {
        List<Caches.Verified> all = new ArrayList<>();
        Path root = folder;
        if (root != null) {
            try (Stream<Path> marks = Files.find(
                    root, MAX_DEPTH, (file, attributes) -> file.endsWith("alive") && attributes.isRegularFile())) {
                for (Path mark : marks.sorted().toList()) {
                    Path own = Objects.requireNonNull(mark.getParent());
                    all.add(new Caches.Verified(own, DiskLog.verify(own)));
                }
            }
        }
        return all;
    }

    @Override
    public List<Caches.Stats> stats() {
        return named().stream()
                .filter(this::isConfigured)
                .map(CacheStore::stats)
                .toList();
    }

    /** A policy that was removed, or only previewed, has a cache too. */
    private synchronized boolean isConfigured(CacheStore store) {
        return configured == null || configured.contains(store.policy().name());
    }

    /**
     * The authorities under which a host's responses are stored. Listeners on different ports and schemes serve the same
     * resources, so invalidation must cover all of them. Thread-safe.
     */
    static final class Authorities {
        private static final int MAX_HOSTS = 10_000;

        /** Bounded, because clients can send any port. */
        private static final int MAX_OF_HOST = 16;

        private final Cache<String, Set<String>> byHost = Caffeine.newBuilder()
                .maximumSize(MAX_HOSTS)
                .executor(Runnable::run)
                .build();

        /** Records an authority that has entries. */
        void add(String authority) {
            String host = PurgeTarget.withoutPort(authority);
            Set<String> known = byHost.getIfPresent(host);
            if (known == null || !known.contains(authority)) {
                byHost.asMap().merge(host, Set.of(authority), Authorities::joined);
            }
        }

        private static Set<String> joined(Set<String> known, Set<String> more) {
            Set<String> all = new LinkedHashSet<>(known);
            all.addAll(more);
            return all.size() > MAX_OF_HOST ? known : Set.copyOf(all);
        }

        /** All known authorities of the host, including {@code authority}. */
        Set<String> of(String authority) {
            Set<String> known = byHost.getIfPresent(PurgeTarget.withoutPort(authority));
            return known == null ? Set.of(authority) : joined(Set.of(authority), known);
        }
    }

    /** The peer caches, with a backoff for unresponsive ones. Thread-safe. */
    static final class CachePeers {
        /** A peer silent for this long counts as dead. Peers waiting for a backend report progress every second. */
        static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(3);

        private static final long BACKOFF_NANOS = 1_000_000_000L;

        private final LongSupplier clock;
        private final ConcurrentMap<String, Long> backoffUntil = new ConcurrentHashMap<>();
        private volatile PeerDirectory peerDirectory = PeerDirectory.NONE;

        /** @param clock monotonic, in nanoseconds */
        CachePeers(LongSupplier clock) {
            this.clock = clock;
        }

        /** Times waiting requests and unresponsive peers. */
        LongSupplier clock() {
            return clock;
        }

        void use(PeerDirectory newBook) {
            peerDirectory = newBook;
        }

        PeerDirectory.Group circle() {
            return peerDirectory.group();
        }

        String token() {
            return peerDirectory.token();
        }

        /** Null if the peer is currently unavailable. */
        @Nullable
        CachePeer peer(String member) {
            Long until = backoffUntil.get(member);
            if (until != null && clock.getAsLong() - until < 0) {
                return null;
            }
            return peerDirectory.peer(member);
        }

        /** Starts a short backoff. */
        void failed(String member) {
            long now = clock.getAsLong();
            backoffUntil.values().removeIf(until -> now - until >= 0);
            backoffUntil.put(member, now + BACKOFF_NANOS);
        }
    }
}
