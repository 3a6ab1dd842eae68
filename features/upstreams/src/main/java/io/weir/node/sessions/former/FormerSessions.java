package io.weir.node.sessions.former;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.RoundTrips;
import io.weir.node.cluster.Services;
import io.weir.node.cluster.Wire;
import io.weir.node.control.session.PartitionEnvelope;
import io.weir.node.sessions.SessionAdmin;
import io.weir.node.sessions.SessionService;
import io.weir.node.sessions.SessionTerms;
import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.node.sessions.former.SessionAgent.OwnedSessions;
import io.weir.node.sessions.former.SessionPartition.SessionPartitionCommand;
import io.weir.node.state.EndpointStatus;
import io.weir.node.state.NodeCalls;
import io.weir.node.state.decide.KeyCapacity;
import io.weir.node.support.FileCheck;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.SessionDeskMessage;
import io.weir.protocol.cluster.SessionMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.jspecify.annotations.Nullable;

/** Learned sessions as release 0.7.0 keeps them: a local cache in front of authoritative sharded owners. A node with a region has a second instance for the sessions of that region. */
public final class FormerSessions implements SessionService {
    public static final int PARTITIONS = SessionKey.PARTITIONS;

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
    private final @Nullable FormerSessions near;

    private volatile Optional<SessionService> nearInEffect = Optional.empty();
    private final Predicate<String> isRegional;

    private volatile SessionNodes agents = SessionNodes.NONE;

    /** The sessions of this release. */
    public interface Successor {
        @Nullable
        Assignment find(boolean isRegional, String upstream, String key);
    }

    /** Reads the files. Blocks. */
    public FormerSessions(
            ActorSystem<?> system,
            NodeCalls calls,
            SessionTerms terms,
            Path dataDir,
            Supplier<ActorRef<PartitionEnvelope>> owners,
            Successor successor) {
        this(
                system,
                calls,
                terms::idleMillis,
                terms::isRegional,
                dataDir.resolve(FILE),
                KeyCapacity.ofHeap(3),
                null,
                owners);
        copies.successor = key -> copyOf(successor.find(false, key.upstream(), key.key()));
        if (near != null) {
            near.copies.successor = key -> copyOf(successor.find(true, key.upstream(), key.key()));
        }
    }

    private static SessionCopies.@Nullable Copy copyOf(@Nullable Assignment entry) {
        return entry == null ? null : new SessionCopies.Copy(entry.lastEndpoint(), entry.ageMillis());
    }

    private FormerSessions(
            ActorSystem<?> system,
            NodeCalls calls,
            ToLongFunction<String> idleMillis,
            Predicate<String> isRegional,
            Path path,
            KeyCapacity capacity,
            @Nullable SessionRegion region,
            Supplier<ActorRef<PartitionEnvelope>> sharded) {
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

        owners = region != null ? region.start(this::partition) : sharded;
        if (region == null) {
            Services.subscribe(system, SessionAgent.KEY, found -> agents = SessionNodes.of(found, Members.of(system)));
        }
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
    }

    /** Call once, when the owners can be reached. */
    public void start() {
        if (near != null) {
            near.start();
        }
        Members.onChange(system, this::onMembers);
    }

    public Behavior<SessionPartitionCommand> partition(int number) {
        return SessionPartition.create(number, owned, copies, arbiter, () -> agents);
    }

    /** The endpoint in this node's cache or file; null if there is none. */
    public @Nullable String stored(boolean isRegional, String upstream, String key) {
        SessionCopies.Copy copy =
                (isRegional && near != null ? near : this).copies.stored(new SessionKey(upstream, key));
        return copy == null ? null : copy.endpoint();
    }

    public Optional<SessionService> ofOwnRegion() {
        return Optional.ofNullable(near);
    }

    public long owned() {
        return owned.size() + (near == null ? 0 : near.owned.size());
    }

    public long cached() {
        return (long) cache.size() + (near == null ? 0 : near.cache.size());
    }

    public KeyCapacity capacity() {
        return cache.capacity();
    }

    /** Sessions keep their endpoints when regions take effect, and when they cease to. */
    private FormerSessions startNear(Path path, KeyCapacity capacity) {
        FormerSessions other = new FormerSessions(
                system, calls, idleMillis, isRegional, regionFile(path), capacity, new SessionRegion(system), owners);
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

    /** The owners know neither the counts of the endpoints, nor an order. */
    public CompletionStage<SessionAdmin.Page> list(SessionAdmin.Selection selection) {
        if (near != null && nearInEffect.isPresent() && isRegional.test(selection.upstream())) {
            return near.list(selection);
        }
        ListRequest request = new ListRequest(selection.upstream(), selection.max());
        CompletionStage<SessionDeskMessage.Owned> sum =
                CompletableFuture.completedFuture(new SessionDeskMessage.Owned(0, List.of()));
        for (NodeCalls.Node node : calls.nodes()) {
            if ((node.core() || region != null) && node.reachable()) {
                sum = sum.thenCombine(
                        calls.call(node.name(), copies.scoped(LIST), request, OWNER_BOUND),
                        (some, more) -> new SessionDeskMessage.Owned(
                                some.count() + more.count(),
                                Stream.concat(some.sessions().stream(), more.sessions().stream())
                                        .toList()));
            }
        }
        return sum.thenApply(all -> new SessionAdmin.Page(
                Map.of("", all.count()),
                all.sessions().stream()
                        .map(one ->
                                new SessionAdmin.Session(SessionTerms.id(null, one.key()), one.key(), one.endpoint()))
                        .filter(one -> Long.compareUnsigned(one.id(), selection.from()) >= 0)
                        .filter(one -> selection.endpoint().isEmpty()
                                || selection.endpoint().equals(one.endpoint()))
                        .sorted((one, other) -> Long.compareUnsigned(one.id(), other.id()))
                        .limit(selection.max())
                        .toList()));
    }

    private void tell(int partition, SessionMessage message) {
        owners.get().tell(new PartitionEnvelope(partition, message));
    }
}
