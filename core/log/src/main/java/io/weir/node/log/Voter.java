package io.weir.node.log;

import io.microraft.MembershipChangeMode;
import io.microraft.Ordered;
import io.microraft.QueryPolicy;
import io.microraft.RaftConfig;
import io.microraft.RaftEndpoint;
import io.microraft.RaftNode;
import io.microraft.RaftNodeStatus;
import io.microraft.exception.RaftNodeFatalException;
import io.microraft.executor.RaftNodeExecutor;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.RaftMessage;
import io.microraft.report.RaftNodeReport;
import io.microraft.statemachine.StateMachine;
import io.microraft.transport.Transport;
import io.weir.node.support.DamagedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the library's node on a {@link LogFile} and a {@link LogState}, until it is closed or its disk fails. Confined to one loop. */
final class Voter {
    private static final Logger LOG = LoggerFactory.getLogger(Voter.class);
    private static final int MAX_PENDING = 4096;
    /** The library needs room for the first entry of a new term. */
    private static final int RESERVE = 100;

    /** A node that catches up needs a round trip for each message. {@link RaftWire} also bounds the bytes. */
    private static final int ENTRIES_OF_A_MESSAGE = 1024;

    private static final int MAX_REPLIES = 256;

    private static final int ELECTION_MILLIS = 300;
    private static final int LEADER_TIMEOUT_SECONDS = 2;
    private static final int REPORT_SECONDS = 3600;

    /** The longest time for which a hand-over waits for the entries under way. */
    private static final int DRAIN_MILLIS = 1_000;

    /** A query that only shows that a majority answers. */
    private static final String ROLL_CALL = "roll call";

    private final LogFile file;
    private final Loop loop;
    private final Effects effects;
    private final Random random;
    private final RaftNode node;
    private final RaftGuards guards;
    private final TableMerger merger;
    private final int snapshotEvery;
    private final int tailBytes;
    /** The sessions whose batch this leader has appended and not applied yet. */
    private final Map<Long, Long> underWay = new HashMap<>();

    /**
     * By session, the oldest first: the reply to the last batch that this leader has applied. A slow log gets many repetitions. If each
     * became an entry, the voters would never catch up with them.
     */
    private final SequencedMap<Long, Frame.Done> replies = new LinkedHashMap<>();

    /** The library's timers wait for up to an hour. The loop has only their keys, so that they keep no closed voter in the heap. */
    private final Map<Object, Runnable> timers = new HashMap<>();

    private LogState state;
    private long applied;
    /** Handed to the library, and not yet in its log. */
    private int queuedParts;

    private @Nullable HandOver handOver;

    private boolean closed;
    private boolean timerStarted;
    private boolean tidying;

    /** The next task of the library runs at once, so that no entry is applied before it. */
    private boolean inline;

    /** @param ready completes when that voter has all entries, and they are committed */
    private record HandOver(VoterId to, CompletableFuture<Void> ready) {}

    interface Effects {
        void send(VoterId to, RaftWire.Message message);

        /** The state is about to change, or to be replaced. */
        void before(Upcoming change);

        /** The state has a new position. */
        void applied(LogState state);

        /** The entry that was applied last asks the voters to compare their state. */
        void compare(LogState state, String request);

        /** See {@link LogHost#roundTripMillis}. */
        long roundTripMillis();

        /** The leader or the group may have changed. */
        void changed();

        /** This voter is closed, and a new one may be started from the disk. */
        void failed(String reason);
    }

    Voter(LogFile file, Loop loop, Random random, Retention retention, Effects effects) {
        this.file = file;
        this.loop = loop;
        this.effects = effects;
        this.random = random;
        snapshotEvery = retention.snapshotEvery();
        tailBytes = retention.tailBytes();
        state = new LogState(file.identity().history(), file.tables(), tailBytes);
        merger = new TableMerger(file.tables(), loop);
        Ports ports = new Ports();
        node = RaftNode.newBuilder()
                .setGroupId(RaftWire.GROUP_ID)
                .setConfig(RaftConfig.newBuilder()
                        .setLeaderHeartbeatPeriodSecs(1)
                        .setLeaderHeartbeatTimeoutSecs(LEADER_TIMEOUT_SECONDS)
                        .setLeaderElectionTimeoutMillis(ELECTION_MILLIS)
                        .setCommitCountToTakeSnapshot(snapshotEvery)
                        .setMaxPendingLogEntryCount(MAX_PENDING + RESERVE)
                        .setAppendEntriesRequestBatchSize(ENTRIES_OF_A_MESSAGE)
                        .setTransferSnapshotsFromFollowersEnabled(false)
                        .setRaftNodeReportPublishPeriodSecs(REPORT_SECONDS)
                        .build())
                .setRestoredState(file.restore(failure -> fail(String.valueOf(failure.getMessage()))))
                .setStore(file)
                .setExecutor(ports)
                .setTransport(ports)
                .setStateMachine(ports)
                .setRaftNodeReportListener(this::reported)
                .setRandom(random)
                .setClock(clock())
                .build();
        guards = new RaftGuards(node);
        node.start();
    }

    /** The library takes time 0 for its last heartbeat until it gets a later one, and the loop's clock may be negative. */
    private Clock clock() {
        long origin = loop.millis() - TimeUnit.SECONDS.toMillis(LEADER_TIMEOUT_SECONDS);
        InstantSource monotonic = () -> Instant.ofEpochMilli(loop.millis() - origin);
        return monotonic.withZone(ZoneOffset.UTC);
    }

    private void reported(RaftNodeReport report) {
        if (report.getStatus() == RaftNodeStatus.TERMINATED) {
            fail("the log has ended");
        } else {
            later(effects::changed);
        }
    }

    private void fail(String reason) {
        if (!closed) {
            closed = true;
            loop.execute(() -> effects.failed(reason));
        }
    }

    /** From now on nothing that the library does has an effect. */
    void close() {
        closed = true;
        timers.clear();
        merger.close();
    }

    /** Static, so that the result does not refer to the voter. */
    private static Runnable timer(Map<Object, Runnable> timers, Runnable task) {
        Object key = new Object();
        timers.put(key, task);
        return () -> Optional.ofNullable(timers.remove(key)).ifPresent(Runnable::run);
    }

    private void later(Runnable task) {
        loop.execute(unlessClosed(task));
    }

    private Runnable unlessClosed(Runnable task) {
        return () -> {
            try {
                if (!closed) {
                    task.run();
                }
            } catch (RaftNodeFatalException e) {
                // The library reports a failure of the disk first, which closes this voter, and then throws it.
                if (!closed) {
                    throw e;
                }
            }
        };
    }

    void receive(RaftWire.Message message, long sendersLast) {
        guards.deliver(RaftWire.model(message), sendersLast);
        if (handOver != null) {
            later(this::checkHandOver);
        }
    }

    /** The tables whose bases must be fetched before this message can be received. */
    List<String> lacking(RaftWire.Message message) {
        return Optional.ofNullable(message.load().chunk())
                .filter(chunk -> chunk.index() > applied)
                .map(file::lacking)
                .orElse(List.of());
    }

    /** The base of a table, for another node. It stays as it is for a moment. */
    Optional<TableDisk.Base> lend(String table) {
        merger.hold();
        return state.tables().bases().stream()
                .filter(base -> base.table().equals(table))
                .findFirst();
    }

    /** A closed layer leaves the heap in two steps: a snapshot, then the merge. */
    private void tidy() {
        tidying = false;
        if (state.tables().needsSnapshot(file.snapshotIndex()) && isFarFromSnapshots()) {
            inline = true;
            try {
                node.takeSnapshot();
            } finally {
                inline = false;
            }
        }
        merger.merge(state.tables(), file.storedSnapshot());
    }

    /** The library keeps a tenth of the entries before a snapshot, and corrupts its log if an earlier one has dropped them. */
    private boolean isFarFromSnapshots() {
        long kept = Math.max(1, snapshotEvery / 10);
        return applied - file.snapshotIndex() > kept && snapshotEvery - applied % snapshotEvery > kept;
    }

    private void tidySoon() {
        if (!tidying) {
            tidying = true;
            later(this::tidy);
        }
    }

    /** Once the snapshot is on disk, no other bases are needed for a start. */
    private void retainAfter(long snapshotIndex) {
        List<TableDisk.Base> named = state.tables().bases();
        later(() -> {
            if (file.storedSnapshot() == snapshotIndex) {
                file.tables()
                        .retain(Stream.concat(named.stream(), state.tables().bases().stream())
                                .toList());
            }
            tidySoon();
        });
    }

    /** Slows this voter down to the speed of its disk. */
    private void limitHeap() {
        try {
            if (merger.isFull(state.tables())) {
                merger.mergeNow(state.tables(), file.storedSnapshot());
            }
        } catch (IOException e) {
            fail(String.valueOf(e.getMessage()));
        }
    }

    LogState state() {
        return state;
    }

    /** The index of the last entry that is both final and on this node's disk. */
    long committed() {
        return Math.min(applied, file.stored());
    }

    /** The term of the last entry that is known to be final. */
    int finalTerm() {
        return file.termAt(applied);
    }

    Optional<VoterId> leader() {
        return Optional.ofNullable(closed ? null : (VoterId) node.getTerm().getLeaderEndpoint());
    }

    boolean leads() {
        return leader().filter(node.getLocalEndpoint()::equals).isPresent();
    }

    /** Empty while a change is under way. */
    Optional<Group> finalGroup() {
        return Optional.of(Group.of(node.getCommittedMembers()))
                .filter(group -> group.index() == node.getEffectiveMembers().getLogIndex());
    }

    /** There is no reply if it fails: the proposer repeats it. */
    void propose(Frame.Propose batch, Consumer<Frame> reply) {
        Frame.Done known = replies.get(batch.session());
        if (known != null && known.sequence() >= batch.sequence()) {
            if (known.sequence() == batch.sequence()) {
                reply.accept(known);
            }
            return;
        }
        List<LogState.Part> parts = LogState.Part.of(batch);
        if (handOver != null
                || underWay.getOrDefault(batch.session(), 0L) >= batch.sequence()
                || file.lastIndex() - applied + queuedParts + parts.size() > MAX_PENDING) {
            return;
        }
        underWay.put(batch.session(), batch.sequence());
        queuedParts += parts.size();
        CompletableFuture<Ordered<Optional<Frame.Done>>> last = new CompletableFuture<>();
        for (LogState.Part part : parts) {
            last = node.replicate(part);
        }
        later(() -> queuedParts -= parts.size());
        last.whenComplete((result, _) -> {
            underWay.remove(batch.session(), batch.sequence());
            if (result != null && !closed) {
                result.getResult().ifPresent(done -> {
                    replies.putLast(batch.session(), done);
                    if (replies.size() > MAX_REPLIES) {
                        replies.pollFirstEntry();
                    }
                    reply.accept(done);
                });
            }
        });
    }

    /** Replies when a majority has confirmed that this node still leads. */
    void read(Frame.Call read, Consumer<Frame> reply) {
        node.<Frame>query(read, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                .thenAccept(result -> {
                    if (!closed && result.getResult() != null) {
                        reply.accept(result.getResult());
                    }
                });
    }

    /** Completes with whether a majority has answered. */
    CompletableFuture<Boolean> callRoll() {
        return node.query(ROLL_CALL, QueryPolicy.LINEARIZABLE, Optional.empty(), Optional.empty())
                .handle((_, failure) -> failure == null && !closed);
    }

    /** Completes with whether it has succeeded. */
    CompletableFuture<Boolean> take(VoterPlan.Step step, Group from) {
        CompletableFuture<?> done = switch (step.action()) {
            case ADMIT -> node.changeMembership(step.node(), MembershipChangeMode.ADD_LEARNER, from.index());
            case PROMOTE ->
                node.changeMembership(step.node(), MembershipChangeMode.ADD_OR_PROMOTE_TO_FOLLOWER, from.index());
            case REMOVE, RETIRE -> node.changeMembership(step.node(), MembershipChangeMode.REMOVE_MEMBER, from.index());
            case HAND_OVER -> handOver(step.node());
        };
        return done.handle((_, failure) -> failure == null);
    }

    /** The library tries once, and fails if an entry is under way. So new proposals are refused until none is left. */
    private CompletableFuture<?> handOver(VoterId to) {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        handOver = new HandOver(to, ready);
        loop.schedule(() -> ready.complete(null), DRAIN_MILLIS);
        later(this::checkHandOver);
        return ready.thenCompose(_ -> {
            handOver = null;
            return node.transferLeadership(to);
        });
    }

    private void checkHandOver() {
        if (handOver != null && underWay.isEmpty() && guards.acknowledgedBy(handOver.to) >= file.lastIndex()) {
            handOver.ready.complete(null);
        }
    }

    private final class Ports implements RaftNodeExecutor, Transport, StateMachine {
        @Override
        public void execute(Runnable task) {
            if (inline) {
                inline = false;
                task.run();
            } else {
                later(task);
            }
        }

        @Override
        public void submit(Runnable task) {
            later(task);
        }

        /** The first timer is the check for a leader. A single voter takes the lead in it, and need not wait. */
        @Override
        public void schedule(Runnable task, long delay, TimeUnit unit) {
            boolean atOnce = !timerStarted
                    && file.group().voters().equals(List.of(file.identity().self()));
            timerStarted = true;
            if (!closed) {
                loop.schedule(timer(timers, unlessClosed(task)), atOnce ? 0 : withRoundTrips(unit.toMillis(delay)));
            }
        }

        /** Extends the timer of an election: the votes need a round trip, and two candidates must come apart by more than one. */
        private long withRoundTrips(long millis) {
            long trip = millis >= ELECTION_MILLIS && millis < 2 * ELECTION_MILLIS ? effects.roundTripMillis() : 0;
            return trip == 0 ? millis : millis + trip + random.nextLong(3 * trip);
        }

        @Override
        public boolean isReachable(RaftEndpoint endpoint) {
            return true;
        }

        @Override
        public void send(RaftEndpoint to, RaftMessage message) {
            // A former leader's snapshot would pass for that of the current one.
            boolean allowed = !(message instanceof InstallSnapshotRequest offer) || offer.isSenderLeader();
            if (!closed && allowed && guards.passes(to, message)) {
                effects.send((VoterId) to, RaftWire.of(message));
            }
        }

        @Override
        public Object getNewTermOperation() {
            return LogState.Part.NONE;
        }

        @Override
        public @Nullable Object runOperation(long index, Object operation) {
            if (ROLL_CALL.equals(operation)) {
                return operation;
            }
            if (operation instanceof Frame.Read read) {
                return state.read(read);
            }
            if (operation instanceof Frame.Select select) {
                try {
                    return state.select(select);
                } catch (UncheckedIOException _) {
                    return null; // the table reports its damage, and the client gets no reply
                }
            }
            return guarded(() -> {
                String before = Housekeeping.comparison(state.entries());
                Optional<Frame.Done> done = state.apply(index, (LogState.Part) operation, this::announce);
                advanced(index);
                String request = Housekeeping.comparison(state.entries());
                if (!request.equals(before) && !closed) {
                    effects.compare(state, request);
                }
                if (done.isPresent()) {
                    limitHeap();
                    tidySoon();
                }
                return done;
            });
        }

        @Override
        public void takeSnapshot(long index, Consumer<Object> chunks) {
            guarded(state::snapshot).forEach(chunks);
            retainAfter(index);
        }

        @Override
        public void installSnapshot(long index, List<Object> chunks) {
            List<LogState.Piece> pieces =
                    chunks.stream().map(LogState.Piece.class::cast).toList();
            Tables former = state.tables();
            state = guarded(() -> LogState.restore(file.identity().history(), file.tables(), tailBytes, pieces, index));
            announce(new VoterChange(
                    state.position(), state.entries(), table -> state.tables().has(table) || former.has(table)));
            advanced(index);
            retainAfter(index);
        }

        private void announce(Upcoming change) {
            if (!closed) {
                effects.before(change);
            }
        }

        private void advanced(long index) {
            applied = index;
            if (!closed) {
                effects.applied(state);
            }
        }

        /** The library would log the failure and go on with a wrong state. */
        private <T> T guarded(Supplier<T> work) {
            try {
                return work.get();
            } catch (RuntimeException | Error e) {
                LOG.debug("an entry of the log could not be applied", e);
                fail(
                        e instanceof UncheckedIOException io && io.getCause() instanceof DamagedException damage
                                ? String.valueOf(damage.getMessage())
                                : e.getClass().getSimpleName());
                throw e;
            }
        }
    }
}
