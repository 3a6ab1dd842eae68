package io.weir.node.cluster;

import io.weir.config.formation.ControlPlaneConfig;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.cluster.decide.RegionLoss;
import io.weir.node.log.Command;
import io.weir.node.log.FeedCursor;
import io.weir.node.log.FeedPage;
import io.weir.node.log.Frame;
import io.weir.node.log.LogClient;
import io.weir.node.log.Loop;
import io.weir.node.log.Network;
import io.weir.node.log.Position;
import io.weir.node.log.Removal;
import io.weir.node.log.Row;
import io.weir.node.log.Rows;
import io.weir.node.log.Table;
import io.weir.node.log.TableDisk;
import io.weir.node.log.TableFiles;
import io.weir.node.log.Tables;
import io.weir.node.log.Upcoming;
import io.weir.node.support.Mailbox;
import io.weir.node.support.NodeClock;
import io.weir.node.support.Quarantine;
import io.weir.node.support.ReplicationResult;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/**
 * How features use the replicated log: they write commands, follow sets of entries, and wait until they have caught up. The same on
 * core and edge nodes. A command that is under way when the node is removed is repeated after it has
 * joined again, and takes effect once. Thread-safe, never blocks.
 */
public final class ClusterLog implements Extension {
    /** Longer than the election of a new leader. */
    public static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** For changes that nobody waits for. They outlast a short isolation. */
    public static final Duration PATIENCE = Duration.ofMinutes(2);

    /** For counts. A write that has timed out may have taken effect, so it could neither be repeated nor left out. */
    public static final Duration UNTIL_WRITTEN = Duration.ofDays(3_650);

    private static final int NEVER = -1;
    private static final Duration FILL_INTERVAL = Duration.ofMillis(200);
    private static final ExtensionId<ClusterLog> ID = new ExtensionId<>() {
        @Override
        public ClusterLog createExtension(ActorSystem<?> system) {
            ClusterLog log = new ClusterLog(system);
            log.gate.onCurrent = log::checkReturn;
            MemberSystem.fromBegin(system, log::attach);
            return log;
        }
    };

    final LogClient client;
    final TableFiles copies;
    private final Removals removals;

    /** Drops what is sent between two member systems. */
    final Network network = new Link();

    private final ActorSystem<?> process;
    private final NodeScope scope;
    private final Mailbox mailbox;

    /** How long members may take to confirm a change. */
    private final Duration confirmWithin;

    private final Duration decideWithin;

    private final RevisionGate gate;
    private final AtomicInteger absences = new AtomicInteger();

    /** Set before {@link #get} returns. */
    private volatile @Nullable Attachment attachment;

    /** The number of absences before the last successful catch-up. */
    private volatile int covered = NEVER;

    private volatile CompletableFuture<Void> writable = CompletableFuture.completedFuture(null);

    /** This node's voter; null on an edge node. */
    private volatile @Nullable Server server;
    /** The core node of an edge node's region, also while that is no member. */
    private volatile Optional<String> nearCore = Optional.empty();

    private final CompletableFuture<Void> everCaughtUp = new CompletableFuture<>();
    private final List<Runnable> onReturn = new CopyOnWriteArrayList<>();
    private final List<Consumer<Duration>> onAbsence = new CopyOnWriteArrayList<>();
    private volatile Runnable onDistrust = () -> {};

    /** From the end of a member until the next one has caught up and runs the revision. */
    private volatile boolean returning;

    private volatile Connection connection = Connection.NONE;
    private int attempt;

    /** Since when this node may lack changes. Confined to the mailbox. */
    private OptionalLong awaySince = OptionalLong.empty();

    /** How this node gets changes. */
    private enum Connection {
        NONE,
        /** It joins again, and its voter hears the leader. */
        AS_VOTER,
        AS_MEMBER
    }

    record Server(Consumer<Frame.ToServer> receiver, Supplier<Optional<Tables>> tables) {}

    /** What belongs to one member system. */
    private final class Attachment {
        final ActorSystem<?> system;
        final LogNetwork network;
        final CompletableFuture<Void> first = new CompletableFuture<>();
        final List<Runnable> onCaughtUp = new CopyOnWriteArrayList<>();
        volatile Consumer<String> onSearch = _ -> {};
        volatile boolean hearsLeader;
        volatile boolean admitted;
        volatile boolean startsAlone;
        volatile boolean ended;

        Attachment(ActorSystem<?> system) {
            this.system = system;
            network = new LogNetwork(system, frame -> {
                Server voter = server;
                if (frame instanceof Frame.ToClient toClient) {
                    client.receive(toClient);
                } else if (voter != null && frame instanceof Frame.ToServer toServer) {
                    voter.receiver().accept(toServer);
                } else if (frame instanceof Frame.Hello hello
                        && hello.from().history().exists()) {
                    onSearch.accept(hello.from().address());
                }
            });
        }
    }

    private ClusterLog(ActorSystem<?> system) {
        process = system;
        scope = NodeScope.of(system);
        decideWithin = system.settings().config().getDuration("pekko.cluster.distributed-data.weir.decide-within");
        confirmWithin = system.settings().config().getDuration("pekko.cluster.distributed-data.weir.confirm-within");
        mailbox = scope.mailbox("weir-log-client");
        Path folder = Path.of(system.settings().config().getString(ControlPlaneConfig.TABLES));
        copies =
                new TableFiles(folder, tableMemory(system), new Quarantine(Objects.requireNonNull(folder.getParent())));
        try {
            copies.open();
            copies.setDamagedAside();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        gate = new RevisionGate(new Consumers(), scope.clock(), mailbox);
        scope.onClose(gate::releaseTables);
        scope.onClose(copies::close);
        client = new LogClient(new Host(), new MailboxLoop(), network, copies, new SecureRandom());
        removals = new Removals(client, scope.clock());
        onReturn(removals::onReturn);
        removals.subscribe();
    }

    private void attach(ActorSystem<?> system) {
        attachment = new Attachment(system);
        Members.onChange(system, this::checkConnection);
        Home.get(system).onRepair(client::sync);
        Home.get(system)
                .onChange(() -> mailbox.execute(() -> {
                    connection = Connection.NONE;
                    client.repeat();
                    client.sync();
                    connect();
                }));
    }

    /** The member system ends. Subscriptions and commands under way stay. Idempotent. */
    public void detach() {
        Attachment last = attachment();
        if (!last.ended) {
            last.ended = true;
            returning = true;
            wasAway(Duration.ZERO);
        }
    }

    private Attachment attachment() {
        return Objects.requireNonNull(attachment);
    }

    /** The present member system. */
    private ActorSystem<?> system() {
        return attachment().system;
    }

    static int tableMemory(ActorSystem<?> system) {
        return Math.toIntExact(system.settings().config().getBytes("pekko.cluster.distributed-data.weir.table-memory"));
    }

    /** The first call starts it; make it before the node joins. */
    public static ClusterLog get(ActorSystem<?> system) {
        return NodeScope.extension(system, ID);
    }

    /**
     * The listener gets all existing entries of the set, then each change; one call at a time. Completes when it has the former.
     */
    public CompletionStage<Void> subscribe(String set, LogClient.Listener listener) {
        return client.subscribe(set, listener);
    }

    public RevisionGate gate() {
        return gate;
    }

    /**
     * Completes when a majority of the voters has the command on disk: with a position that includes it, or empty if a condition did not
     * hold. After a {@link NotReplicatedException} it may take effect all the same.
     */
    public CompletionStage<Optional<Position>> write(Command command, Duration timeout) {
        return withMajority(() -> propose(command, timeout));
    }

    private CompletableFuture<Optional<Position>> propose(Command command, Duration timeout) {
        return whenWritable(command, timeout).thenApply(result -> result.map(LogClient.Written::position));
    }

    private CompletableFuture<Optional<LogClient.Written>> whenWritable(Command command, Duration timeout) {
        return writable.isDone()
                ? client.claim(command, timeout)
                : clock().orTimeout(writable.copy(), timeout).thenCompose(_ -> client.claim(command, timeout));
    }

    /** As {@link #write}, for a command with rows. */
    public CompletionStage<Optional<LogClient.Written>> writeRows(Command command, Duration timeout) {
        return withMajority(() -> whenWritable(command, timeout));
    }

    /** This node's copy of a followed table. Do not keep it. Requests read the stored consumers from the {@link #gate}. */
    public Table table(String name) {
        return client.table(name);
    }

    public Removals removals() {
        return removals;
    }

    /** The files of an edge node's tables. */
    public TableFiles tableFiles() {
        return copies;
    }

    /** See {@link LogClient#repairing}. */
    public String repairing() {
        return client.repairing();
    }

    /** See {@link LogClient#tableVersion}. It also covers {@link RevisionGate#consumers}. */
    public long tableVersion() {
        return client.tableVersion() + gate.version();
    }

    /** All tables, as far as this node has applied the log. Empty on an edge node. */
    public Optional<Tables> votersTables() {
        Server voter = server;
        return voter == null ? Optional.empty() : voter.tables().get();
    }

    /** See {@link LogClient#get}. */
    public CompletionStage<LogClient.Selection> get(String table, List<byte[]> keys) {
        return withMajority(() -> client.get(table, keys, withElection(TIMEOUT)));
    }

    /** Extends a timeout for which a request waits, so that it outlasts the loss of the leader's region. */
    public Duration withElection(Duration timeout) {
        return Members.of(process).hasRegions() ? timeout.plusNanos(RegionLoss.ELECTION_NANOS) : timeout;
    }

    /** See {@link LogClient#getNearby}. It needs no majority. */
    public CompletionStage<LogClient.Selection> getNearby(String table, List<byte[]> keys, long index) {
        return client.getNearby(table, keys, index, TIMEOUT);
    }

    /** See {@link LogClient#watch}. It needs no majority. */
    public CompletionStage<FeedPage> watch(String table, int shift, FeedCursor cursor) {
        return client.watch(table, shift, cursor, TIMEOUT);
    }

    /** See {@link LogClient#scan}. */
    public CompletionStage<List<Row>> scan(String table, byte[] from, int limit) {
        return withMajority(() -> client.scan(table, from, limit, TIMEOUT)).thenApply(LogClient.Selection::rows);
    }

    public CompletionStage<List<String>> tableNames() {
        return withMajority(() -> client.names(true, TIMEOUT));
    }

    public CompletionStage<List<String>> unfollowedSets() {
        return withMajority(() -> client.names(false, TIMEOUT));
    }

    /** Removes the {@link Table#expiring} tables whose time has passed for most core nodes. Whoever starts such a table calls this, so no timer is needed. */
    public void dropExpired(Instant now) {
        tableNames().thenAccept(names -> {
            if (expired(names, now).length > 0) {
                MajorityClock.of(process).confirm(now).thenAccept(passed -> {
                    Rows[] drops = expired(names, passed);
                    if (drops.length > 0) {
                        writeRows(Command.of(drops), TIMEOUT);
                    }
                });
            }
        });
    }

    private static Rows[] expired(List<String> tables, Instant now) {
        return tables.stream()
                .filter(name -> Table.expiry(name) < now.getEpochSecond())
                .map(name -> Rows.of(name, Rows.Op.DROP, List.of()))
                .toArray(Rows[]::new);
    }

    /** Does not wait, and may be lost. A removed node drops it: its voter may reach the leader, but its view of the members is old. */
    public void publish(Command command) {
        if (!command.changes().isEmpty() && !Members.of(process).isRemoved()) {
            propose(command, PATIENCE);
        }
    }

    /** Writes a command without conditions, and reports the nodes that have applied it. Never fails. */
    public CompletionStage<ReplicationResult> writeAndReport(Command command) {
        return withMajority(() -> propose(command, TIMEOUT))
                .thenCompose(position -> report(position.orElseThrow(), !gate.mayDefer(command)))
                .exceptionally(_ -> new ReplicationResult(List.of(), List.of(), false));
    }

    /** Waits until the members have applied a command. A node that joins later catches up before it serves. */
    public CompletionStage<ReplicationResult> report(Position position) {
        return report(position, false);
    }

    /** A node that returns during the wait is no longer listed as cut off, but may serve without the command. So it is asked too. */
    private CompletionStage<ReplicationResult> report(Position position, boolean onArrival) {
        Map<String, CompletableFuture<Boolean>> replies = new TreeMap<>();
        return askOthers(replies, position, onArrival)
                .thenCompose(_ -> MissingNodes.get(system()).cutOff())
                .thenCompose(cutOff -> askOthers(replies, position, onArrival)
                        .thenApply(_ -> new ReplicationResult(names(replies, true), names(replies, false), true)
                                .missingAlso(cutOff)));
    }

    /** Adds the replies of the members that have not been asked, and waits for them. */
    private CompletionStage<Void> askOthers(
            Map<String, CompletableFuture<Boolean>> replies, Position position, boolean onArrival) {
        Members members = Members.of(system());
        Set<String> asked = Set.copyOf(replies.keySet());
        for (Member member : members.expected()) {
            if (asked.contains(Members.name(member))) {
                continue;
            }
            CompletableFuture<Boolean> reply = members.isReachable(member)
                    ? client.await(
                                    member.address().toString(),
                                    position,
                                    onArrival,
                                    roundTrips().extend(confirmWithin, 3))
                            .handle((_, failure) -> failure == null)
                    : CompletableFuture.completedFuture(false);
            replies.merge(Members.name(member), reply, (one, other) -> one.thenCombine(other, Boolean::logicalAnd));
        }
        return CompletableFuture.allOf(replies.values().toArray(CompletableFuture<?>[]::new));
    }

    private static List<String> names(Map<String, CompletableFuture<Boolean>> replies, boolean applied) {
        return replies.entrySet().stream()
                .filter(reply -> reply.getValue().join() == applied)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The entries of a set, with all that was acknowledged before this call. */
    public CompletionStage<Map<String, String>> read(String set, Duration timeout) {
        return withMajority(() -> client.read(set, timeout));
    }

    /**
     * The entries by set and id, with all that was acknowledged before this call. The followed sets are those of one position. The
     * others are read afterwards, one at a time, so that no message has them all.
     */
    public CompletionStage<Map<String, Map<String, String>>> readAll() {
        Map<String, Map<String, String>> sets = new TreeMap<>();
        return catchUp(TIMEOUT)
                .thenCompose(_ -> client.entries())
                .thenAcceptAsync(
                        entries -> entries.forEach(entry -> sets.computeIfAbsent(entry.set(), _ -> new TreeMap<>())
                                .put(entry.id(), entry.text())),
                        process.executionContext())
                .thenCompose(_ -> unfollowedSets())
                .thenCompose(names -> {
                    CompletionStage<?> all = CompletableFuture.completedFuture(null);
                    for (String name : names) {
                        all = all.thenCompose(_ -> read(name, TIMEOUT)).thenAccept(texts -> sets.put(name, texts));
                    }
                    return all.thenApply(_ -> sets);
                });
    }

    /** Completes when the listeners have all that was acknowledged before this call. */
    public CompletionStage<Void> catchUp(Duration timeout) {
        return withMajority(() -> client.catchUp(timeout));
    }

    /** Completes when the listeners have all changes up to that position. */
    public CompletionStage<Void> await(Position position, Duration timeout) {
        return client.await(position, timeout);
    }

    public Position position() {
        return client.position();
    }

    /** Whether this node's copy may have entries that never become final. */
    public boolean isProvisional() {
        return client.isProvisional();
    }

    /** Removes the voter with this name, unless it runs. */
    public CompletionStage<Removal> removeVoter(String name) {
        return withMajority(() -> client.removeVoter(name, TIMEOUT));
    }

    private <T> CompletionStage<T> withMajority(Supplier<CompletableFuture<T>> call) {
        return Members.of(process).isIsolated()
                ? CompletableFuture.failedFuture(new NotReplicatedException("the log", "this node is isolated"))
                : call.get()
                        .exceptionallyCompose(
                                _ -> CompletableFuture.failedFuture(new NotReplicatedException("the log", "no reply")));
    }

    /** Whether this node is a member, and {@link #hasAllChanges}. Only then may it judge entries by its list of the members. */
    public boolean caughtUp() {
        return connection == Connection.AS_MEMBER && hasAllChanges();
    }

    /** Whether this node has all that was acknowledged before it last started, was paused or was isolated. It needs no membership. */
    public boolean hasAllChanges() {
        return covered == absences.get();
    }

    /** Whether this node {@link #hasAllChanges}, and after a removal also runs their revision. */
    public boolean isUpToDate() {
        return hasAllChanges() && (!isReturning() || gate.isCurrent());
    }

    /** Whether a member of this node has ended, and the next one has not caught up and activated the revision yet. */
    public boolean isReturning() {
        return returning;
    }

    /** Whether this node is isolated, or may still have the limits and the revision that it had in a cut. */
    public boolean isOutdated() {
        return returning || Members.of(process).isIsolated();
    }

    private void checkReturn() {
        Attachment present = attachment();
        if (returning && !present.ended && present.first.isDone() && gate.isCurrent()) {
            returning = false;
            returning |= present.ended; // it may have ended meanwhile
            onReturn.forEach(Runnable::run);
        }
    }

    /** Runs the listener each time that {@link #isReturning} ends. It must not block. */
    public void onReturn(Runnable listener) {
        onReturn.add(listener);
    }

    /**
     * The listener gets the time for which this node has had no changes, each time before it counts as caught up again. Entries may have
     * been written and deleted in that time. It runs on the thread of the subscribers.
     */
    public void onAbsence(Consumer<Duration> listener) {
        onAbsence.add(listener);
    }

    /** The time to decide a small change of the configuration. */
    public Duration decideWithin() {
        return decideWithin;
    }

    /** This node's clock, which also watches the timeouts of the log. */
    public NodeClock clock() {
        return scope.clock();
    }

    public RoundTrips roundTrips() {
        return RoundTrips.get(system());
    }

    /** Lets this node start with the state that its region has, if that is cut off: an edge node with that of its home. */
    public void startAlone() {
        client.repeat(); // its pauses have grown while nobody replied
        attachment().startsAlone = true;
        checkConnection();
    }

    /** Whether this core node is the home of its region's edge nodes, although it has no majority, or has not caught up since it had none. */
    public boolean servesRegionAlone() {
        Members members = Members.of(system());
        return members.isCore()
                && members.isUp()
                && members.hasRegions()
                && (members.isIsolated() || covered == NEVER)
                && attachment().first.isDone();
    }

    /** Runs the listener each time that this node has caught up, until the member system ends. It must not block. */
    public void onCaughtUp(Runnable listener) {
        attachment().onCaughtUp.add(listener);
    }

    /**
     * Completes when this node has caught up for the first time; a core node is a voter by then. After {@link #startAlone}, the state of
     * its region is enough.
     */
    public CompletionStage<Void> whenCaughtUp() {
        return everCaughtUp.minimalCompletionStage();
    }

    /** The same for the first time since the present member system has joined. */
    public CompletionStage<Void> whenCaughtUpAsMember() {
        return attachment().first.minimalCompletionStage();
    }

    /** Whether {@link #whenCaughtUpAsMember} is complete. */
    public boolean hasCaughtUpAsMember() {
        return attachment().first.isDone();
    }

    /** Whether this node knows of a change that it lacks. */
    public boolean isBehind() {
        return client.isBehind();
    }

    /**
     * This node may have missed changes, and has not caught up until it has asked the leader again.
     *
     * @param unnoticed how long ago that may have begun
     */
    public void wasAway(Duration unnoticed) {
        absences.incrementAndGet();
        long noticed = clock().nanos();
        mailbox.execute(() -> {
            noteAbsence(noticed, unnoticed);
            connection = Connection.NONE;
            connect();
        });
    }

    /** The listener runs when this node's copy has turned out to be wrong. It must hold requests until the node has caught up. */
    public void onDistrust(Runnable listener) {
        onDistrust = listener;
    }

    void distrust() {
        client.distrust();
        gate.releaseTables();
        onDistrust.run();
    }

    /** Equal on nodes with equal copies. */
    long digest() {
        return position().digest();
    }

    /** Call before anything is written. */
    public void holdWritesUntil(CompletableFuture<Void> open) {
        CompletableFuture<Void> former = writable;
        writable = open;
        open.thenRun(() -> former.complete(null));
    }

    /** Until this node is a core node, the listener gets the address of each voter that looks for the others here. */
    public void onSearch(Consumer<String> listener) {
        attachment().onSearch = listener;
    }

    void setServer(@Nullable Server voter) {
        server = voter;
    }

    /** This core node has become a voter. */
    void admitted() {
        if (!attachment().admitted) {
            attachment().admitted = true;
            checkConnection();
        }
    }

    /** Sets whether this node's voter has a seat, and gets the entries of a leader. */
    void setHearsLeader(boolean hears) {
        if (attachment().hearsLeader != hears) {
            attachment().hearsLeader = hears;
            checkConnection();
        }
    }

    private void checkConnection() {
        mailbox.execute(this::connect);
    }

    private void connect() {
        Attachment present = attachment();
        Members members = Members.of(present.system);
        if (members.hasRegions()) {
            members.near().cores().stream()
                    .findFirst()
                    .ifPresent(core -> nearCore = Optional.of(core.address().toString()));
        }
        Connection now = connectionOf(present, members);
        if (now == Connection.NONE) {
            attempt++;
            covered = NEVER;
            noteAbsence(clock().nanos(), Duration.ZERO);
            if (present.startsAlone && members.isCutOffRegion()) {
                fillAlone(present, attempt);
            }
        } else if (now != connection) {
            client.repeat(); // its pauses have grown while nobody replied
            confirm(present, now, ++attempt, absences.get());
        }
        connection = now;
    }

    private void noteAbsence(long noticedNanos, Duration unnoticed) {
        if (everCaughtUp.isDone()) {
            awaySince = OptionalLong.of(awaySince.orElse(noticedNanos) - unnoticed.toNanos());
        }
    }

    private void endAbsence() {
        awaySince.ifPresent(
                since -> onAbsence.forEach(listener -> listener.accept(Duration.ofNanos(clock().nanos() - since))));
        awaySince = OptionalLong.empty();
    }

    private Connection connectionOf(Attachment present, Members members) {
        if (present.ended || members.isCutOffRegion()) {
            return Connection.NONE;
        }
        boolean votes = members.isCore() && present.admitted && members.isServing() && !members.isIsolated();
        if (votes || Home.get(present.system).address().isPresent()) {
            return Connection.AS_MEMBER;
        }
        return returning && present.hearsLeader && !present.first.isDone() ? Connection.AS_VOTER : Connection.NONE;
    }

    private void noteCaughtUp(Attachment present, Connection how) {
        if (how == Connection.AS_MEMBER) {
            present.first.complete(null);
            everCaughtUp.complete(null);
            checkReturn();
        }
        present.onCaughtUp.forEach(Runnable::run);
    }

    private void fillAlone(Attachment present, int ofAttempt) {
        if (attempt != ofAttempt || present.ended || present.first.isDone()) {
            return;
        }
        // It may have heard of later changes before the link failed. They will not arrive.
        if (client.hasCopy()) {
            noteCaughtUp(present, Connection.AS_MEMBER);
        } else {
            client.sync();
            mailbox.scheduler().schedule(() -> fillAlone(present, ofAttempt), FILL_INTERVAL);
        }
    }

    private void confirm(Attachment present, Connection how, int ofAttempt, int ofAbsences) {
        client.catchUp(TIMEOUT)
                .whenComplete((_, failure) -> mailbox.execute(() -> {
                    if (attempt == ofAttempt && failure != null) {
                        confirm(present, how, ofAttempt, ofAbsences);
                    } else if (attempt == ofAttempt) {
                        endAbsence();
                        covered = ofAbsences;
                        noteCaughtUp(present, how);
                    }
                }));
    }

    /** A node that is being promoted uses its home until it votes, and a guest its own voter. The voter of a region has counts for its edge nodes while it is no home. */
    private final class Host implements LogClient.Host {
        @Override
        public void before(Upcoming change) {
            gate.before(change);
        }

        @Override
        public void whenVisible(Runnable task) {
            gate.whenVisible(task);
        }

        @Override
        public Optional<String> server() {
            Optional<String> home = Home.get(system()).address().map(Address::toString);
            return isCore() && (attachment().admitted || home.isEmpty())
                    ? Optional.of(network.self())
                    : home.or(() -> nearCore);
        }

        @Override
        public Optional<String> otherServer() {
            Members members = Members.of(system());
            List<String> others = members.active().stream()
                    .filter(member -> !isCore() && Members.isCore(member))
                    .map(core -> core.address().toString())
                    .filter(core -> !Home.get(system()).is(core))
                    .toList();
            return others.isEmpty()
                    ? Optional.empty()
                    : Optional.of(others.get(ThreadLocalRandom.current().nextInt(others.size())));
        }

        @Override
        public long roundTripMillis() {
            return roundTrips().longest().toMillis();
        }

        @Override
        public boolean isCore() {
            return Members.asCore(system()).isCore();
        }

        @Override
        public Optional<Tables> tables() {
            return votersTables();
        }

        @Override
        public Collection<String> followers() {
            return Members.of(system()).isCore()
                    ? EdgeRoster.edgesOf(system()).stream()
                            .map(Address::toString)
                            .toList()
                    : List.of();
        }
    }

    private final class Consumers implements RevisionGate.Source {
        @Override
        public Table latest() {
            return client.table(RevisionGate.TABLE);
        }

        @Override
        public TableDisk.Fixed fix() {
            return client.fix(RevisionGate.TABLE);
        }
    }

    private final class Link implements Network {
        @Override
        public String self() {
            return attachment().network.self();
        }

        @Override
        public void send(String address, Frame frame) {
            Attachment present = attachment();
            if (!present.ended) {
                present.network.send(address, frame);
            }
        }

        @Override
        public void reconnect(String address) {
            Attachment present = attachment();
            if (!present.ended) {
                present.network.reconnect(address);
            }
        }
    }

    private final class MailboxLoop implements Loop {
        @Override
        public void execute(Runnable task) {
            mailbox.execute(task);
        }

        @Override
        public void schedule(Runnable task, long delayMillis) {
            mailbox.scheduler().schedule(task, Duration.ofMillis(delayMillis));
        }

        @Override
        public long millis() {
            return TimeUnit.NANOSECONDS.toMillis(clock().nanos());
        }

        @Override
        public boolean isMissed(long overdueMillis) {
            return clock().isMissed(TimeUnit.MILLISECONDS.toNanos(overdueMillis));
        }
    }
}
