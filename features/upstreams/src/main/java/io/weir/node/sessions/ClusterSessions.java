package io.weir.node.sessions;

import io.weir.config.model.Upstream.Sticky;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.PartitionExtractor;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Placement;
import io.weir.node.cluster.RoundTrips;
import io.weir.node.cluster.Services;
import io.weir.node.cluster.Wire;
import io.weir.node.control.session.PartitionEnvelope;
import io.weir.node.sessions.SessionAgent.OwnedSessions;
import io.weir.node.sessions.SessionPartition.SessionPartitionCommand;
import io.weir.node.sessions.SessionService.SessionQuery;
import io.weir.node.sessions.decide.SessionTable.SessionKey;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.node.support.FileCheck;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.admin.SessionsView;
import io.weir.protocol.cluster.SessionDeskMessage;
import io.weir.protocol.cluster.SessionMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.jspecify.annotations.Nullable;

/** Cluster-wide learned sessions: a local cache in front of authoritative sharded owners. A node with a region has a second instance for the sessions of that region. */
public final class ClusterSessions implements SessionService, SessionQuery {
    private static final String FILE = "sessions";
    private static final Duration SAVE_EVERY = Duration.ofMinutes(1);
    private static final Duration SAVE_SUPPLIED = Duration.ofMillis(500);
    private static final Duration REPORT_USE = Duration.ofSeconds(1);
    private static final Duration EXPIRE = Duration.ofSeconds(5);
    private static final Duration SUPPLY_AGAIN = Duration.ofSeconds(5);
    private static final int PARALLEL_PROPOSALS = 16;

    /** To the owner, and from there for the copies, the arbiter and the new copy. */
    private static final int TRIPS_OF_NEW_SESSION = 4;

    private static final Duration OWNER_BOUND = Duration.ofSeconds(1);

    /** For the owner, the copies, and the core nodes that keep a proposal. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);
    /** After this time without a reply of the owner, a node without a copy asks the core nodes for theirs. */
    private static final Duration LOOKUP_AFTER = Duration.ofMillis(200);

    private static final EntityTypeKey<SessionPartitionCommand> TYPE =
            EntityTypeKey.create(SessionPartitionCommand.class, "weir-session");

    private static final NodeCalls.Topic<ListRequest, SessionDeskMessage.Owned> LIST =
            new NodeCalls.Topic<>("sessions-list", ListRequest.class, SessionDeskMessage.Owned.class);

    record ListRequest(String upstream, int max) {}

    private final ActorSystem<?> system;
    private final NodeCalls calls;
    private final ToLongFunction<String> idleMillis;
    private final SessionCache cache;
    private final ReplyDeadlines deadlines;
    private final SessionCopies copies;
    private final SessionArbiter arbiter;
    private final OwnedSessions owned;
    private final ActorRef<SessionAgent.Command> agent;
    private final OnDemandTask saving;
    private final OnDemandTask expiring;
    private final OnDemandTask supplying;
    private final Supplier<ActorRef<PartitionEnvelope>> owners;
    private final SessionFile file;

    /** Null in the instance for the whole gateway. */
    private final @Nullable SessionRegion region;

    /** The instance for this node's region, if this is the other one; and the same while regions are in effect. */
    private final @Nullable ClusterSessions near;

    private volatile Optional<SessionService> nearInEffect = Optional.empty();
    private final Predicate<String> isRegional;

    private volatile SessionNodes agents = SessionNodes.NONE;

    private ClusterSessions(
            ActorSystem<?> system,
            NodeCalls calls,
            ToLongFunction<String> idleMillis,
            Predicate<String> isRegional,
            Path path,
            KeyCapacity capacity,
            @Nullable SessionRegion region) {
        this.region = region;
        this.isRegional = isRegional;
        this.file = SessionFile.open(path);
        this.system = system;
        this.calls = calls;
        this.idleMillis = idleMillis;
        BooleanSupplier saveOnce = () -> {
            saveOwn();
            return false;
        };
        saving = Periodic.onDemandBlocking(system, "session-file", SAVE_EVERY, saveOnce);
        expiring = Periodic.onDemand(system, "session-expiry", EXPIRE, this::expire);
        supplying = Periodic.onDemand(system, "session-supply", SUPPLY_AGAIN, this::supply);
        cache = new SessionCache(capacity, Periodic.onDemand(system, "session-use", REPORT_USE, this::onUse)::wake);
        owned = new OwnedSessions(expiring::wake);
        deadlines = new ReplyDeadlines(calls.clock(), this::roundTrip);
        copies = new SessionCopies(calls, cache, file, region, deadlines, Periodic.scheduler(system));
        copies.onSupplied = Periodic.onDemandBlocking(system, "session-file-supplied", SAVE_SUPPLIED, saveOnce)::wake;
        arbiter = new SessionArbiter(system, () -> agents, deadlines);

        IntFunction<Behavior<SessionPartitionCommand>> partition =
                number -> SessionPartition.create(number, owned, copies, arbiter, () -> agents);
        owners = region != null ? region.start(partition) : sharded(partition)::ref;
        agent = system.systemActorOf(
                SessionAgent.create(
                        cache,
                        copies,
                        region,
                        new SessionAgent.Owners(this::tell, owned, () -> region == null ? agents.cores() : List.of())),
                region == null ? "weir-session-desk" : "weir-session-desk" + SessionRegion.SUFFIX,
                Props.empty());
        calls.serve(copies.scoped(LIST), request -> {
            agent.tell(SessionAgent.Own.WAKE_OWNERS);
            return CompletableFuture.completedFuture(owned.list(request.upstream(), request.max()));
        });
        saving.wake();
        near = region == null && Members.of(system).hasOwnRegion() ? startNear(path, capacity) : null;
        Members.onChange(system, this::onMembers);
    }

    private Wire<PartitionEnvelope> sharded(IntFunction<Behavior<SessionPartitionCommand>> partition) {
        Services.subscribe(system, SessionAgent.KEY, found -> agents = SessionNodes.of(found, Members.of(system)));
        return Placement.sharded(
                system,
                TYPE,
                _ -> Entity.of(TYPE, context -> partition.apply(Integer.parseInt(context.getEntityId())))
                        .withStopMessage(SessionPartition.STOP)
                        .withMessageExtractor(new PartitionExtractor<>(
                                PartitionEnvelope::partition,
                                envelope -> new SessionPartitionCommand.Wire(envelope.message()))));
    }

    /** Sessions keep their endpoints when regions take effect, and when they cease to. */
    private ClusterSessions startNear(Path path, KeyCapacity capacity) {
        ClusterSessions other = new ClusterSessions(
                system, calls, idleMillis, isRegional, regionFile(path), capacity, new SessionRegion(system));
        other.copies.former = key -> isRegional.test(key.upstream()) ? copies.own(key) : null;
        copies.former = key -> isRegional.test(key.upstream()) ? other.copies.own(key) : null;
        return other;
    }

    private static Path regionFile(Path path) {
        return path.resolveSibling(path.getFileName() + SessionRegion.SUFFIX);
    }

    @Override
    public Optional<SessionService> ofRegion() {
        return nearInEffect;
    }

    private Duration roundTrip() {
        return nearInEffect.isPresent() ? RoundTrips.get(system).longest() : Duration.ZERO;
    }

    /** The time plus what a new session can take between regions. */
    private Duration withTrips(Duration time) {
        return time.plus(roundTrip().multipliedBy(TRIPS_OF_NEW_SESSION));
    }

    private boolean isIsolated() {
        return region != null ? !region.hasOwner() : Members.of(system).isIsolated();
    }

    private void onMembers() {
        nearInEffect = Optional.ofNullable(Members.of(system).hasRegions() ? near : null);
        if (region != null) {
            agents = region.agents();
        }
        supply();
        if (cache.setIsolated(isIsolated())) {
            proposeGuesses();
        }
    }

    private void proposeGuesses() {
        Queue<SessionKey> guesses = new ConcurrentLinkedQueue<>(cache.guesses());
        for (int i = 0; i < PARALLEL_PROPOSALS; i++) {
            proposeNext(guesses);
        }
    }

    private boolean supply() {
        copies.supplyNewCores(system.executionContext(), supplying::wake);
        return false;
    }

    /** The owner takes a guess only if it finds no copy. */
    private void proposeNext(Queue<SessionKey> guesses) {
        for (SessionKey key = guesses.poll(); key != null; key = guesses.poll()) {
            String guess = cache.guessed(key, System.nanoTime());
            if (guess != null) {
                assign(key.upstream(), key.key(), guess, null, system.executionContext(), _ -> proposeNext(guesses));
                return;
            }
        }
    }

    private boolean onUse() {
        agent.tell(SessionAgent.Own.TELL_USED);
        saving.wake();
        expiring.wake();
        return false;
    }

    private boolean expire() {
        cache.expire(System.nanoTime());
        owned.expire(System.nanoTime());
        return cache.size() + owned.size() > 0;
    }

    /** Call before the node joins. Blocks. */
    public static ClusterSessions start(ActorSystem<?> system, NodeCalls calls, Snapshots snapshots, Path dataDir) {
        return start(
                system,
                calls,
                upstream -> idleMillis(snapshots.current().upstreams().get(upstream)),
                upstream ->
                        StickyFilter.isRegional(snapshots.current().upstreams().get(upstream)),
                dataDir.resolve(FILE),
                KeyCapacity.ofHeap(3));
    }

    private static long idleMillis(@Nullable UpstreamPlan plan) {
        return plan != null && plan.model().sticky().orElse(null) instanceof Sticky.Learned learned
                ? learned.idle().toMillis()
                : 0;
    }

    /**
     * Blocks while reading {@code file}.
     *
     * @param idleMillis the session idle timeout by upstream name
     * @param file persists this node's sessions across restarts; need not exist
     */
    static ClusterSessions start(ActorSystem<?> system, NodeCalls calls, ToLongFunction<String> idleMillis, Path file) {
        return start(system, calls, idleMillis, _ -> false, file, KeyCapacity.ofHeap(3));
    }

    static ClusterSessions start(
            ActorSystem<?> system,
            NodeCalls calls,
            ToLongFunction<String> idleMillis,
            Predicate<String> isRegional,
            Path file,
            KeyCapacity capacity) {
        return new ClusterSessions(system, calls, idleMillis, isRegional, file, capacity, null);
    }

    /** Reads the file of a stopped node. Blocks. */
    public static void verify(Path dataDir, FileCheck check) throws IOException {
        SessionFile.verify(dataDir.resolve(FILE), check);
        SessionFile.verify(regionFile(dataDir.resolve(FILE)), check);
    }

    /** Reads this node's file, and writes it again if it is damaged. Blocks. */
    public void verify(FileCheck check) throws IOException {
        if (near != null) {
            near.verify(check);
        }
        if (!file.verify(check)) {
            save();
        }
    }

    /** Also runs every minute while sessions are used, in case the node is killed. Blocks. */
    public void save() {
        if (near != null) {
            near.save();
        }
        saveOwn();
    }

    private void saveOwn() {
        file.save(cache, System.nanoTime(), calls.clock().millis());
    }

    @Override
    public @Nullable String cached(String upstream, String key) {
        return cache.useIfValidated(new SessionKey(upstream, key), System.nanoTime());
    }

    /** Called when an endpoint that had lost its clients becomes usable again. */
    public void returning(EndpointStatus endpoint) {
        if (near != null) {
            near.returning(endpoint);
        }
        cache.markForRevalidation(endpoint.upstream(), endpoint.endpoint());
    }

    @Override
    public void assign(
            String upstream, String key, String proposed, @Nullable String lost, Executor loop, Consumer<String> then) {
        SessionKey session = new SessionKey(upstream, key);
        long idle = idleMillis.applyAsLong(upstream);
        SessionCopies.Copy before = lost == null ? copies.local(session) : null;
        String guessed = cache.guessed(session, System.nanoTime());
        String unconfirmed = guessed != null && lost == null ? guessed : proposed;
        String wanted = before != null ? before.endpoint() : unconfirmed;
        boolean isGuess = before == null && (lost == null || guessed != null);
        // An owner on this side may lack the copies of the other.
        if (isIsolated()) {
            String endpoint = withoutOwner(session, wanted, lost, isGuess);
            loop.execute(() -> then.accept(endpoint));
            return;
        }
        CompletionStage<SessionMessage.Assigned> reply = Wire.ask(
                system,
                owners.get(),
                (ActorRef<SessionMessage.Assigned> replyTo) -> new PartitionEnvelope(
                        session.partition(), new SessionMessage.Assign(upstream, key, wanted, lost, idle, replyTo)),
                withTrips(OWNER_BOUND));
        boolean unknown = lost == null && cache.peek(session, System.nanoTime()) == null;
        var proposal = new SessionMessage.Session(upstream, key, wanted, idle);
        (unknown ? orCopy(reply, session, proposal) : reply).whenComplete((assigned, failure) -> {
            if (failure == null && isReply(reply.toCompletableFuture(), assigned)) {
                cache.put(session, assigned.endpoint(), idleNanos(session), System.nanoTime());
            } else if (failure == null) {
                keepForNextOwner(session, assigned.endpoint());
            }
            String endpoint = failure == null ? assigned.endpoint() : withoutOwner(session, wanted, lost, isGuess);
            loop.execute(() -> then.accept(endpoint));
        });
    }

    private static boolean isReply(CompletableFuture<SessionMessage.Assigned> owner, SessionMessage.Assigned assigned) {
        return owner.isDone()
                && !owner.isCompletedExceptionally()
                && owner.join().equals(assigned);
    }

    @Override
    public void learn(String upstream, String key, String endpoint, Executor loop, Runnable then) {
        keepForNextOwner(new SessionKey(upstream, key), endpoint);
        SessionService.super.learn(upstream, key, endpoint, loop, then);
    }

    /** If neither the owner nor a copy is found, the arbiter decides without the owner. */
    private CompletionStage<SessionMessage.Assigned> orCopy(
            CompletionStage<SessionMessage.Assigned> owner, SessionKey key, SessionMessage.Session proposal) {
        CompletableFuture<Optional<String>> copy = new CompletableFuture<>();
        Cancellable timer = system.scheduler()
                .scheduleOnce(
                        withTrips(LOOKUP_AFTER),
                        () -> copies.find(key, endpoint -> arbiter.choose(proposal, endpoint))
                                .thenAccept(copy::complete),
                        system.executionContext());
        CompletableFuture<SessionMessage.Assigned> first = new CompletableFuture<>();
        copy.thenAccept(found -> found.map(SessionMessage.Assigned::new).ifPresent(first::complete));
        owner.whenComplete((assigned, _) -> {
            if (assigned != null) {
                timer.cancel();
                first.complete(assigned);
            } else {
                copy.thenAccept(found -> {
                    if (found.isEmpty()) {
                        arbiter.choose(proposal).thenAccept(chosen -> {
                            arbiter.announce(new SessionMessage.Session(
                                    key.upstream(), key.key(), chosen, proposal.idleMillis()));
                            first.complete(new SessionMessage.Assigned(chosen));
                        });
                    }
                });
            }
        });
        deadlines.unlessDone(first, withTrips(MAX_WAIT), () -> first.completeExceptionally(new TimeoutException()));
        return first;
    }

    /** Falls back to the local cache, or else keeps the proposal there. */
    private String withoutOwner(SessionKey session, String proposed, @Nullable String lost, boolean isGuess) {
        long now = System.nanoTime();
        String remembered = cache.use(session, now);
        String endpoint = remembered == null || remembered.equals(lost) ? proposed : remembered;
        if (isGuess && cache.peek(session, now) == null) {
            cache.guess(session, endpoint, idleNanos(session), now);
        } else {
            keepForNextOwner(session, endpoint);
        }
        return endpoint;
    }

    /** The owner gets it from this cache, as an assignment that is in use, and corrects it if it has another. */
    private void keepForNextOwner(SessionKey session, String endpoint) {
        cache.put(session, endpoint, idleNanos(session), System.nanoTime());
        cache.reportSoon(session);
    }

    private long idleNanos(SessionKey session) {
        return TimeUnit.MILLISECONDS.toNanos(idleMillis.applyAsLong(session.upstream()));
    }

    @Override
    public CompletionStage<SessionsView> sessions(String upstream, int max) {
        if (near != null && nearInEffect.isPresent() && isRegional.test(upstream)) {
            return near.sessions(upstream, max);
        }
        ListRequest request = new ListRequest(upstream, max);
        CompletionStage<SessionsView> sum = CompletableFuture.completedFuture(new SessionsView(upstream, 0, List.of()));
        for (NodeCalls.Node node : calls.nodes()) {
            if ((node.core() || region != null) && node.reachable()) {
                sum = sum.thenCombine(
                        calls.call(node.name(), copies.scoped(LIST), request, OWNER_BOUND),
                        (view, more) -> add(view, more, max));
            }
        }
        return sum;
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauge(
                "weir.sessions.owned",
                "Learned sessions that this node owns",
                () -> owned.size() + (near == null ? 0 : near.owned.size()));
        metrics.gauge(
                "weir.sessions.cached",
                "Learned sessions cached on this node",
                () -> cache.size() + (near == null ? 0 : near.cache.size()));
        metrics.counter("weir.sessions.refused", "New keys of sessions that had no room", cache.capacity()::refusals);
    }

    Optional<String> warning() {
        return cache.capacity().warning("learned sessions");
    }

    private static SessionsView add(SessionsView view, SessionDeskMessage.Owned more, int max) {
        List<SessionsView.Session> sessions = new ArrayList<>(view.sessions());
        more.sessions().stream()
                .limit(Math.max(0, max - sessions.size()))
                .forEach(session -> sessions.add(new SessionsView.Session(session.key(), session.endpoint())));
        return new SessionsView(view.upstream(), view.count() + more.count(), List.copyOf(sessions));
    }

    private void tell(int partition, SessionMessage message) {
        owners.get().tell(new PartitionEnvelope(partition, message));
    }
}
