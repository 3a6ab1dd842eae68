package io.weir.node.cache;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.MessageParts;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Wire;
import io.weir.node.state.EndpointPlan.BackendTls;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.PeerPlan;
import io.weir.node.support.OnDemandTask;
import io.weir.policy.api.Caches;
import io.weir.policy.api.PeerDirectory;
import io.weir.protocol.cluster.PeerMessage;
import io.weir.protocol.cluster.PeerMessage.Changed;
import io.weir.protocol.cluster.PeerMessage.There;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the peer caches of this node's region. Each member replies to a call with its port and access token. Also broadcasts invalidations
 * caused by unsafe methods, to all regions. Thread-safe.
 */
public final class ClusterPeers implements PeerDirectory {
    private static final Duration RETRY = Duration.ofMillis(300);
    private static final Duration MAX_RETRY = Duration.ofSeconds(30);
    private static final Duration ASK_BOUND = Duration.ofSeconds(2);
    private static final String WIRE = "weir-peers-wire";
    private static final int TOKEN_BYTES = 32;

    /** The request is the member's id: a restarted node shares its name with its predecessor for a while. */
    private static final NodeCalls.Topic<String, There> PORT =
            new NodeCalls.Topic<>("cache-peer-port", String.class, There.class);

    private final ActorSystem<?> system;
    private final NodeCalls calls;
    private final Wire<PeerMessage> wire;
    private final Executor blocking;
    private final InvalidationBatcher changes;
    private final String token;
    private final Map<UniqueAddress, PeerPlan> known = new HashMap<>();
    private final Set<UniqueAddress> asked = new HashSet<>();
    private final OnDemandTask timer;

    /** Grows while a member does not reply, as one without a peer listener never does. */
    private Duration retry = RETRY;

    private boolean used;
    private volatile @Nullable LocalListener listener;
    private volatile Group group = Group.ALONE;
    private volatile Map<String, PeerPlan> plans = Map.of();

    /** Available once the peer listener is open. */
    private record LocalListener(int port, EndpointStatuses statuses, Function<String, Optional<BackendTls>> tls) {}

    private ClusterPeers(ActorSystem<?> system, NodeCalls calls, Caches caches) {
        this.calls = calls;
        this.system = system;
        this.blocking = system.dispatchers().lookup(DispatcherSelector.blocking());
        this.changes = new InvalidationBatcher(system, this::broadcast);
        timer = Periodic.onDemand(system, "cache-peers", RETRY, () -> {
            discover();
            return false;
        });
        byte[] bytes = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(bytes);
        token = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        wire = Wire.open(system, WIRE, message -> received(message, caches));
    }

    /** Call before the node joins. */
    public static ClusterPeers start(ActorSystem<?> system, NodeCalls calls, Caches caches) {
        ClusterPeers peers = new ClusterPeers(system, calls, caches);
        caches.onInvalidation(peers.changes::add);
        return peers;
    }

    private void received(PeerMessage message, Caches caches) {
        if (message instanceof Changed changed) {
            changed.urls().forEach(caches::changed);
        }
    }

    /**
     * Starts accepting and discovering peers.
     *
     * @param port the peer listener's port
     * @param tls by host; empty for plaintext
     */
    public void open(int port, EndpointStatuses statuses, Function<String, Optional<BackendTls>> tls) {
        listener = new LocalListener(port, statuses, tls);
        calls.serve(
                PORT,
                id -> id.equals(Members.id(Members.of(system).self()))
                        ? CompletableFuture.completedFuture(new There(port, token))
                        : CompletableFuture.failedFuture(new IOException("this node is not " + id)));
        Members.onChange(system, this::membersChanged);
    }

    /** Edge nodes connect to each other only while the configuration has a cache. */
    public synchronized void setUsed(boolean used) {
        this.used = used;
        if (used && listener != null) {
            discover();
        }
    }

    private synchronized void membersChanged() {
        retry = RETRY;
        discover();
    }

    private synchronized void discover() {
        Members view = Members.of(system).near();
        Member self = view.self();
        List<String> members = new ArrayList<>();
        Map<String, PeerPlan> reachable = new HashMap<>();
        for (Member member : view.up().stream().filter(view::isReachable).toList()) {
            PeerPlan plan = known.get(member.uniqueAddress());
            if (view.isSelf(member)) {
                members.add(Members.hostPort(member.address()));
            } else if (plan != null) {
                members.add(plan.member());
                if (Members.of(system).relayTo(member.address()).isEmpty()) {
                    reachable.put(plan.member(), plan);
                }
            } else if ((used || view.isCore() || Members.isCore(member)) && asked.add(member.uniqueAddress())) {
                ask(member);
            }
        }
        known.keySet().retainAll(view.all().stream().map(Member::uniqueAddress).toList());
        plans = Map.copyOf(reachable);
        boolean takesPart = members.contains(Members.hostPort(self.address()));
        group = takesPart ? new Group(Members.hostPort(self.address()), members) : Group.ALONE;
    }

    private void ask(Member member) {
        calls.call(Members.name(member), PORT, Members.id(member), ASK_BOUND)
                .whenCompleteAsync((there, _) -> onReply(member.uniqueAddress(), there), blocking);
    }

    /** Blocks while it looks up the host. */
    private void onReply(UniqueAddress member, @Nullable There there) {
        LocalListener open = listener;
        PeerPlan plan = null;
        if (there != null && open != null) {
            String host = member.address().host().get();
            plan = PeerPlan.of(
                    Members.hostPort(member.address()),
                    new InetSocketAddress(host, there.port()),
                    there.token(),
                    open.statuses,
                    open.tls.apply(host).orElse(null));
        }
        synchronized (this) {
            asked.remove(member);
            if (plan != null) {
                known.put(member, plan);
                discover();
            } else {
                timer.wakeAfter(retry);
                retry = Collections.min(List.of(retry.plus(RETRY), MAX_RETRY));
            }
        }
    }

    private void broadcast(List<String> urls) {
        Changed changed = new Changed(urls);
        Members.of(system).others().forEach(member -> wire.on(member.address()).tell(changed));
    }

    @Override
    public Group group() {
        return group;
    }

    @Override
    public @Nullable PeerPlan peer(String member) {
        return plans.get(member);
    }

    @Override
    public String token() {
        return token;
    }

    /**
     * Briefly batches invalidations caused by unsafe methods. Overflow is dropped, as RFC 9111 §4.4 allows.
     * Thread-safe, never blocks.
     */
    private static final class InvalidationBatcher {
        private static final Logger LOG = LoggerFactory.getLogger(InvalidationBatcher.class);
        private static final Duration GATHERED = Duration.ofMillis(2);
        private static final int MAX_WAITING = 4096;
        private static final int MAX_CHARS = 32 * 1024;

        private final ActorSystem<?> system;
        private final Consumer<List<String>> tell;
        private final ConcurrentLinkedQueue<String> waiting = new ConcurrentLinkedQueue<>();
        private final AtomicInteger count = new AtomicInteger();
        private final AtomicBoolean telling = new AtomicBoolean();
        private final AtomicBoolean warned = new AtomicBoolean();

        InvalidationBatcher(ActorSystem<?> system, Consumer<List<String>> tell) {
            this.system = system;
            this.tell = tell;
        }

        void add(String url) {
            if (url.length() > MAX_CHARS || count.incrementAndGet() > MAX_WAITING) {
                count.decrementAndGet();
                if (!warned.getAndSet(true)) {
                    LOG.warn("too many invalidations for the other nodes' caches: they serve what they"
                            + " have stored until it is stale");
                }
                return;
            }
            waiting.add(url);
            if (!telling.getAndSet(true)) {
                Periodic.scheduler(system).schedule(this::tellAll, GATHERED);
            }
        }

        private void tellAll() {
            telling.set(false);
            List<String> urls = new ArrayList<>();
            for (String url; urls.size() < MAX_WAITING && (url = waiting.poll()) != null; ) {
                count.decrementAndGet();
                urls.add(url);
            }
            if (!urls.isEmpty()) {
                MessageParts.of(urls, MessageParts::bytes).forEach(tell);
            }
            warned.set(false);
        }
    }
}
