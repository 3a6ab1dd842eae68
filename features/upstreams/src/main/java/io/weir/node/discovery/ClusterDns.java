package io.weir.node.discovery;

import io.weir.config.formation.NodeSettings;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SharedEntries;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Snapshots;
import io.weir.node.support.Daemons;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import java.io.IOException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the names of endpoints. Every node looks them up, but all use the result of one, the publisher of the name: servers
 * may give each node other addresses, and sessions, hashes and health need the same. Another node becomes the publisher when
 * that one is unreachable or its look-ups fail. Results are stored, so they also outlive a restart during an outage. Thread-safe.
 *
 * <p>Each region has its own publisher and entry, {@code NAME REGION}. That does not wait until all members have a region: a member
 * without one must not give the others addresses that they cannot reach.
 */
public final class ClusterDns implements HostResolver {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterDns.class);
    private static final Duration TICK = Duration.ofMillis(250);
    /** A configuration change waits no longer for new names. */
    private static final long PREFETCH_MILLIS = 1500;
    /** How long a name is followed that only a staged or an earlier revision has. */
    private static final long UNUSED_NANOS = Duration.ofMinutes(1).toNanos();

    private static final int MAX_ADDRESSES = 500;
    private static final int THREADS = 16;

    private final ActorSystem<?> system;
    private final NodeSettings.Dns settings;
    private final DnsClient client;
    private final String region;
    private final Snapshots snapshots;
    private final SharedEntries entries;
    private final ThreadPoolExecutor lookups;
    private final OnDemandTask timer;
    private final Map<String, Followed> followed = new ConcurrentHashMap<>();
    private final Map<String, Published> published = new ConcurrentHashMap<>();

    /** The entries of all regions as the log has them, by id. */
    private final Map<String, String> stored = new ConcurrentHashMap<>();

    private final AtomicBoolean changed = new AtomicBoolean();
    private final AtomicLong failures = new AtomicLong();
    private volatile Set<String> live = Set.of();

    private static final class Followed {
        final AtomicBoolean running = new AtomicBoolean();
        final CompletableFuture<Void> first = new CompletableFuture<>();
        /** Only the running look-up uses it. */
        final Map<String, DnsClient.Target> targets = new HashMap<>();

        volatile long dueNanos;
        volatile long wantedNanos;
        volatile @Nullable LastLookup last;

        /** Since when every look-up has found that the name has no address, while no other node has published any. */
        volatile OptionalLong emptySinceNanos = OptionalLong.empty();

        Followed(long nowNanos) {
            dueNanos = nowNanos;
            wantedNanos = nowNanos;
        }
    }

    /** @param publisher the uid of a member, or {@link #NOBODY} */
    record Published(long publisher, List<Address> addresses) {
        static final long NOBODY = 0;
        static final Published NONE = new Published(NOBODY, List.of());

        /** The entry after a look-up of node {@code self}, which found nothing if it failed. Known addresses keep their places. */
        Published after(long self, boolean publisherIsLive, List<Address> found) {
            if (found.isEmpty()) {
                return publisher == self ? new Published(NOBODY, addresses) : this;
            }
            if (publisher != self && publisherIsLive) {
                return this;
            }
            return new Published(
                    self,
                    Stream.concat(addresses.stream().filter(Set.copyOf(found)::contains), found.stream())
                            .distinct()
                            .limit(MAX_ADDRESSES)
                            .toList());
        }

        String text() {
            return publisher
                    + addresses.stream()
                            .map(one -> " " + one.ip() + "," + one.port() + "," + one.weight() + "," + one.priority())
                            .collect(Collectors.joining());
        }

        static Published parse(String text) {
            String[] words = text.split(" ");
            return new Published(
                    Long.parseLong(words[0]),
                    Arrays.stream(words)
                            .skip(1)
                            .map(word -> word.split(","))
                            .map(one -> new Address(
                                    one[0],
                                    Integer.parseInt(one[1]),
                                    Integer.parseInt(one[2]),
                                    Integer.parseInt(one[3])))
                            .toList());
        }
    }

    private ClusterDns(ActorSystem<?> system, NodeSettings.Dns settings, Snapshots snapshots) {
        this.system = system;
        this.settings = settings;
        this.snapshots = snapshots;
        region = Members.configuredRegion(Members.of(system).self());
        client = new DnsClient(
                settings.servers(),
                Optional.ofNullable(System.getProperty("jdk.net.hosts.file")).map(Path::of),
                () -> NodeScope.clock(system).nanos());
        lookups = new ThreadPoolExecutor(
                THREADS, THREADS, 2, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), Daemons.named("weir-dns"));
        lookups.allowCoreThreadTimeOut(true);
        timer = Periodic.onDemandBlocking(system, "dns", TICK, this::tick);
        entries = SharedEntries.start(system, "dns", texts -> texts.forEach(this::onEntry));
        // A removed node has used its own results, which the log does not have.
        Members.onNewSelf(system, () -> Map.copyOf(stored).forEach(this::onEntry));
    }

    /** Call before the node joins. */
    public static ClusterDns start(ActorSystem<?> system, NodeSettings.Dns settings, Snapshots snapshots) {
        ClusterDns dns = new ClusterDns(system, settings, snapshots);
        snapshots.onActivate(snapshot -> {
            long now = NodeScope.clock(system).nanos();
            dns.live.forEach(
                    name -> Optional.ofNullable(dns.followed.get(name)).ifPresent(state -> state.wantedNanos = now));
            dns.live = snapshot.document().dnsNames();
            dns.timer.wake();
        });
        return dns;
    }

    public void registerMetrics(Metrics metrics) {
        metrics.counter("weir.dns.failures", "Look-ups of the names of endpoints that failed", this::failures);
    }

    @Override
    public List<Address> addresses(String name) {
        return published.getOrDefault(name, Published.NONE).addresses;
    }

    @Override
    public String region() {
        return region;
    }

    @Override
    public void prefetch(Collection<String> names) {
        NodeScope.clock(system)
                .completeOnTimeout(
                        CompletableFuture.allOf(
                                names.stream().map(name -> follow(name).first).toArray(CompletableFuture[]::new)),
                        null,
                        Duration.ofMillis(PREFETCH_MILLIS))
                .join();
    }

    @Override
    public Optional<LastLookup> lastLookup(String name) {
        return Optional.ofNullable(followed.get(name)).map(state -> state.last);
    }

    /** Look-ups of this node that have failed. */
    public long failures() {
        return failures.get();
    }

    private boolean tick() {
        live.forEach(this::follow);
        long now = NodeScope.clock(system).nanos();
        List<String> unused = followed.entrySet().stream()
                .filter(name -> now - name.getValue().wantedNanos > UNUSED_NANOS && !live.contains(name.getKey()))
                .map(Map.Entry::getKey)
                .toList();
        unused.forEach(followed::remove);
        if (!unused.isEmpty()) {
            // Also for the other regions, because one that was removed has nobody to do it.
            Set<String> names = Set.copyOf(unused);
            entries.forget(Stream.concat(
                            unused.stream().map(this::id),
                            stored.keySet().stream().filter(id -> names.contains(nameOf(id))))
                    .distinct()
                    .toList());
        }
        if (changed.getAndSet(false)) {
            snapshots.refreshEndpoints();
        }
        followed.forEach((name, state) -> {
            if (!state.running.get()) {
                long due = live.contains(name) ? state.dueNanos : state.wantedNanos + UNUSED_NANOS;
                timer.wakeAfter(Duration.ofNanos(Math.max(due - now, TICK.toNanos())));
            }
        });
        return false;
    }

    private Followed follow(String name) {
        long now = NodeScope.clock(system).nanos();
        Followed state = followed.computeIfAbsent(name, _ -> new Followed(now));
        state.wantedNanos = now;
        if (now - state.dueNanos >= 0 && state.running.compareAndSet(false, true)) {
            lookups.execute(() -> {
                try {
                    lookUp(name, state);
                } finally {
                    state.running.set(false);
                    state.first.complete(null);
                    timer.wake();
                }
            });
        }
        return state;
    }

    private void lookUp(String name, Followed state) {
        List<Address> found = List.of();
        long ttlNanos = 0;
        String error = "";
        boolean empty = false;
        try {
            DnsClient.Result result = client.lookUp(name, state.targets);
            found = result.addresses();
            ttlNanos = TimeUnit.SECONDS.toNanos(result.ttlSeconds());
        } catch (IOException | RuntimeException e) {
            failures.incrementAndGet();
            empty = e instanceof UnknownHostException;
            error = Objects.requireNonNullElse(e.getMessage(), e.toString());
        }
        LastLookup before = state.last;
        boolean failedBefore = before != null && !before.error().isEmpty();
        if (!error.isEmpty() && !failedBefore) {
            LOG.warn(
                    "the endpoint name {} cannot be resolved ({}); {}",
                    name,
                    error,
                    addresses(name).isEmpty()
                            ? "it is used as soon as it can"
                            : "its last addresses stay in use"
                                    + (empty ? " for " + settings.dropAfter().toSeconds() + " s" : ""));
        } else if (error.isEmpty() && failedBefore) {
            LOG.info("the endpoint name {} can be resolved again", name);
        }
        state.last = new LastLookup(NodeScope.clock(system).instant(), error);
        state.dueNanos = NodeScope.clock(system).nanos()
                + Math.max(
                        settings.minTtl().toNanos(), Math.min(settings.maxTtl().toNanos(), ttlNanos));
        publish(name, state, found, empty);
    }

    private void publish(String name, Followed state, List<Address> found, boolean empty) {
        String withoutRegion = stored.get(name);
        if (found.isEmpty() && !empty && withoutRegion != null && !published.containsKey(name)) {
            // The node has got its region during an outage of DNS.
            use(name, new Published(Published.NOBODY, Published.parse(withoutRegion).addresses));
        }
        Published before = published.getOrDefault(name, Published.NONE);
        Members members = Members.of(system);
        long self = members.self().uniqueAddress().longUid();
        // The publisher's results travel through the log, so in a region that is cut off each node uses its own.
        boolean cutOff = !region.isEmpty() && !members.seesMajority();
        boolean isLive = !cutOff
                && members.reachable().stream()
                        .anyMatch(member -> member.uniqueAddress().longUid() == before.publisher);
        Published next = before.after(self, isLive, found);
        boolean gone = empty && (!isLive || next.publisher == Published.NOBODY);
        long now = NodeScope.clock(system).nanos();
        long since = state.emptySinceNanos.orElse(now);
        state.emptySinceNanos = gone ? OptionalLong.of(since) : OptionalLong.empty();
        // Another service may get the addresses of a name that no longer has them.
        if (gone && now - since >= settings.dropAfter().toNanos()) {
            next = Published.NONE;
        }
        if (!next.equals(before)) {
            use(name, next);
        }
        boolean unsent =
                !region.isEmpty() && next.publisher == self && !next.text().equals(stored.get(id(name)));
        if (!cutOff && (unsent || !next.equals(before))) {
            entries.publish(id(name), next.text());
        }
    }

    private String id(String name) {
        return region.isEmpty() ? name : name + " " + region;
    }

    private static String nameOf(String id) {
        return id.split(" ", 2)[0];
    }

    private void onEntry(String id, String text) {
        stored.compute(id, (_, _) -> text.isEmpty() ? null : text);
        String name = nameOf(id);
        if (!id.equals(id(name))) {
            return;
        }
        if (!text.isEmpty()) {
            use(name, Published.parse(text));
        } else { // another node has forgotten it: publish it again if it is still in use here
            published.computeIfPresent(
                    name,
                    (_, known) -> followed.containsKey(name) ? new Published(Published.NOBODY, known.addresses) : null);
        }
    }

    private void use(String name, Published next) {
        Published before = published.put(name, next);
        if (before == null || !before.addresses.equals(next.addresses)) {
            changed.set(true);
            timer.wake();
            if (live.contains(name)) {
                LOG.info(
                        "the endpoint name {} now has the addresses {}",
                        name,
                        next.addresses.stream().map(Address::text).toList());
            }
        }
    }
}
