package io.weir.node.sessions.former;

import io.weir.node.cluster.MessageParts;
import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.LogThrottle;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.SessionMessage.Session;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The copies of assignments, in the caches of the nodes and in their files from before a restart. Each core node gets a copy of
 * each assignment, also of those from before its start. Thread-safe, never blocks.
 */
final class SessionCopies {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCopies.class);
    /** Longer than a request waits: an owner keeps its proposal, so that later requests get the same endpoint. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    /** How long the other core nodes are awaited if a majority has no copy. */
    private static final long STRAGGLER_MILLIS = 200;

    /** How long a majority is awaited if there is a copy. */
    private static final long MAJORITY_MILLIS = 1_000;

    static final NodeCalls.Topic<Request, Reply> FIND =
            new NodeCalls.Topic<>("sessions-find", Request.class, Reply.class);

    private static final NodeCalls.Topic<Requests, Replies> FIND_MANY =
            new NodeCalls.Topic<>("sessions-find-many", Requests.class, Replies.class);

    private static final NodeCalls.Topic<Supply, Boolean> SUPPLY =
            new NodeCalls.Topic<>("sessions-supply", Supply.class, Boolean.class);

    /** Within the bound of a request. */
    private static final int SUPPLY_BYTES = 128 * 1024;

    /** Besides its texts. */
    private static final int REQUEST_BYTES = 32;

    record Supply(List<Aged> sessions) {}

    record Aged(Session session, long ageMillis) {}

    record Request(String upstream, String key) {}

    record Reply(@Nullable Copy copy) {}

    record Requests(List<Request> all) {}

    record Replies(List<Reply> all) {}

    /** @param ageMillis since its last use or update */
    record Copy(String endpoint, long ageMillis) {}

    private final NodeCalls calls;
    private final SessionCache cache;
    private final LogThrottle fullLog = new LogThrottle();
    private final SessionFile file;
    /** The ids of the core nodes that have got this node's copies, or are getting them. */
    private final Set<String> supplied = ConcurrentHashMap.newKeySet();

    /** Runs when this node has got sessions from before its start. They may be older than any file of a core node. */
    volatile Runnable onSupplied = () -> {};

    /** The copy in the other scope, of a session whose scope has just changed. */
    volatile Function<SessionKey, @Nullable Copy> former = _ -> null;

    /** The assignment that this release has made while no member had 0.7.0. */
    volatile Function<SessionKey, @Nullable Copy> successor = _ -> null;

    /** For merged lookups. */
    private final OnDemandTask.Scheduler timer;

    /** By the name of a core node. */
    private final Map<String, LookupBatches<Request, Reply>> lookups = new ConcurrentHashMap<>();

    private final NodeCalls.Topic<Request, Reply> findTopic;
    private final NodeCalls.Topic<Supply, Boolean> supplyTopic;
    private final @Nullable SessionRegion region;
    private final ReplyDeadlines deadlines;

    /** @param region chooses the nodes that stand in for the core nodes; null for the whole gateway */
    SessionCopies(
            NodeCalls calls,
            SessionCache cache,
            SessionFile file,
            @Nullable SessionRegion region,
            ReplyDeadlines deadlines,
            OnDemandTask.Scheduler timer) {
        this.timer = timer;
        this.region = region;
        this.deadlines = deadlines;
        this.findTopic = scoped(FIND);
        this.supplyTopic = scoped(SUPPLY);
        this.calls = calls;
        this.cache = cache;
        this.file = file;
        calls.serve(findTopic, request -> CompletableFuture.completedFuture(reply(request)));
        calls.serve(
                scoped(FIND_MANY),
                requests -> CompletableFuture.completedFuture(
                        new Replies(requests.all().stream().map(this::reply).toList())));
        calls.serve(supplyTopic, supply -> {
            supply.sessions().forEach(this::adopt);
            onSupplied.run();
            return CompletableFuture.completedFuture(true);
        });
    }

    private Reply reply(Request request) {
        return new Reply(local(new SessionKey(request.upstream(), request.key())));
    }

    /** A lookup in another region does not wait for the reply to an earlier one, which takes long. */
    private CompletionStage<Reply> lookUp(String core, Request request) {
        if (calls.isFar(core)) {
            return calls.call(core, findTopic, request, TIMEOUT);
        }
        return lookups.computeIfAbsent(core, this::newLookups).lookUp(request);
    }

    private LookupBatches<Request, Reply> newLookups(String core) {
        return new LookupBatches<>(
                all -> calls.call(core, scoped(FIND_MANY), new Requests(all), TIMEOUT)
                        .thenApply(Replies::all),
                request -> REQUEST_BYTES + MessageParts.bytes(request.upstream()) + MessageParts.bytes(request.key()),
                SUPPLY_BYTES,
                timer);
    }

    <Q, R> NodeCalls.Topic<Q, R> scoped(NodeCalls.Topic<Q, R> topic) {
        return region == null
                ? topic
                : new NodeCalls.Topic<>(topic.name() + SessionRegion.SUFFIX, topic.request(), topic.reply());
    }

    private boolean keepsCopies(NodeCalls.Node node) {
        return region == null ? node.core() : region.keepsCopies(node);
    }

    /** The longest between the nodes that have these sessions. */
    Duration roundTrip() {
        return deadlines.roundTrip();
    }

    /** Sends the cached sessions to each core node that is new. After {@code onFailure}, the next call tries again. */
    void supplyNewCores(Executor executor, Runnable onFailure) {
        if (region == null && !calls.isCore()) {
            return;
        }
        List<NodeCalls.Node> nodes = calls.nodes();
        supplied.retainAll(
                nodes.stream().filter(this::keepsCopies).map(NodeCalls.Node::id).collect(Collectors.toSet()));
        CompletionStage<List<List<Aged>>> cached = null;
        for (NodeCalls.Node node : nodes) {
            if (keepsCopies(node) && node.reachable() && !node.name().equals(calls.self()) && supplied.add(node.id())) {
                if (cached == null) {
                    cached = CompletableFuture.supplyAsync(this::cachedParts, executor);
                }
                cached.thenCompose(parts -> send(node.name(), parts)).exceptionally(_ -> {
                    supplied.remove(node.id());
                    onFailure.run();
                    return false;
                });
            }
        }
    }

    private List<List<Aged>> cachedParts() {
        List<Aged> all = new ArrayList<>();
        cache.forEach(System.nanoTime(), (session, ageMillis) -> all.add(new Aged(session, ageMillis)));
        return all.isEmpty()
                ? List.of()
                : MessageParts.of(all, SUPPLY_BYTES, aged -> SessionAgent.textBytes(aged.session()));
    }

    private CompletionStage<Boolean> send(String node, List<List<Aged>> parts) {
        CompletionStage<Boolean> sent = CompletableFuture.completedFuture(true);
        for (List<Aged> part : parts) {
            sent = sent.thenCompose(_ -> calls.call(node, supplyTopic, new Supply(part), TIMEOUT));
        }
        return sent;
    }

    private void adopt(Aged aged) {
        Session session = aged.session();
        SessionKey key = new SessionKey(session.upstream(), session.key());
        Copy own = local(key);
        if (own == null || own.ageMillis() > aged.ageMillis()) {
            cache.adopt(
                    key,
                    session.endpoint(),
                    TimeUnit.MILLISECONDS.toNanos(session.idleMillis()),
                    System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(aged.ageMillis()));
        }
    }

    void keep(Session session) {
        SessionKey key = new SessionKey(session.upstream(), session.key());
        cache.keep(key, session.endpoint(), TimeUnit.MILLISECONDS.toNanos(session.idleMillis()), System.nanoTime());
    }

    /** Whether this node knows the key or has room for it. Otherwise a refusal is counted. */
    boolean admit(SessionKey key) {
        boolean admitted = cache.capacity().hasRoom() || local(key) != null;
        if (!admitted) {
            cache.capacity().countRefusal();
            if (fullLog.tryAcquire()) {
                LOG.warn("Low on memory: learned sessions fill their part of the heap, so new ones are not sticky");
            }
        }
        return admitted;
    }

    /** This node's copy. Does not count as a use. */
    @Nullable
    Copy local(SessionKey key) {
        Copy stored = stored(key);
        Copy later = successor.apply(key);
        return later != null && (stored == null || later.ageMillis < stored.ageMillis) ? later : stored;
    }

    /** The same without the {@link #successor}. */
    @Nullable
    Copy stored(SessionKey key) {
        Copy copy = own(key);
        return copy != null ? copy : former.apply(key);
    }

    /** The same, but only in this scope. */
    @Nullable
    Copy own(SessionKey key) {
        Copy cached = cache.peek(key, System.nanoTime());
        return cached != null ? cached : file.find(key, calls.clock().millis());
    }

    /**
     * The endpoint of the newest copy that a majority of the core nodes has. An older one has missed a move. Fails if no copy is found
     * and no majority has replied, because the others may have one.
     *
     * <p>After a crash of all nodes, only one of them may have a copy. Another search can then miss it, and let the arbiter choose a new
     * endpoint. So such a copy is only a proposal to the arbiter too.
     *
     * @param arbiter returns the choice for a proposed endpoint
     */
    CompletionStage<Optional<String>> find(SessionKey key, Function<String, CompletionStage<String>> arbiter) {
        Request request = new Request(key.upstream(), key.key());
        List<NodeCalls.Node> cores =
                calls.nodes().stream().filter(this::keepsCopies).toList();
        List<String> reachable = cores.stream()
                .filter(NodeCalls.Node::reachable)
                .map(NodeCalls.Node::name)
                .toList();
        lookups.keySet().retainAll(reachable);
        Queue<Reply> replies = new ConcurrentLinkedQueue<>();
        CompletableFuture<Void> enough = new CompletableFuture<>();
        calls.gather(
                        reachable,
                        core -> deadlines.timed(lookUp(core, request)).thenApply(reply -> {
                            replies.add(reply);
                            if (replies.size() * 2 > cores.size()) {
                                if (newest(replies).isPresent()) {
                                    enough.complete(null);
                                }
                                calls.clock()
                                        .completeOnTimeout(
                                                enough, null, roundTrip().plusMillis(STRAGGLER_MILLIS));
                            } else if (reply.copy() != null) {
                                calls.clock().completeOnTimeout(enough, null, Duration.ofMillis(MAJORITY_MILLIS));
                            }
                            return reply;
                        }))
                .thenRun(() -> enough.complete(null));
        return enough.thenCompose(_ -> {
            boolean hasMajority = replies.size() * 2 > cores.size();
            Optional<String> found = newest(replies);
            long copies = replies.stream().filter(reply -> reply.copy() != null).count();
            if (found.isPresent() && copies < replies.size() && copies * 2 <= cores.size()) {
                return arbiter.apply(found.get()).thenApply(Optional::of).exceptionally(_ -> found);
            }
            return found.isPresent() || hasMajority
                    ? CompletableFuture.completedFuture(found)
                    : CompletableFuture.failedFuture(new IOException("no majority of the core nodes has replied"));
        });
    }

    private static Optional<String> newest(Queue<Reply> replies) {
        return replies.stream()
                .flatMap(reply -> Stream.ofNullable(reply.copy()))
                .min(Comparator.comparingLong(Copy::ageMillis))
                .map(Copy::endpoint);
    }
}
