package io.weir.node.sessions;

import io.weir.config.model.Upstream.Sticky;
import io.weir.node.cluster.AgentMailbox;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.MemberBatches;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.PeerConnections;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.RegionMembers;
import io.weir.node.cluster.Removals;
import io.weir.node.cluster.RoundTrips;
import io.weir.node.cluster.Wire;
import io.weir.node.cluster.decide.AskPace;
import io.weir.node.sessions.decide.Assignment;
import io.weir.node.sessions.decide.SessionBatch;
import io.weir.node.sessions.decide.SessionId;
import io.weir.node.sessions.decide.SessionItem.Basis;
import io.weir.node.sessions.decide.SessionItem.Outcome;
import io.weir.node.sessions.decide.SessionItem.Proposal;
import io.weir.node.sessions.decide.SessionNode;
import io.weir.node.sessions.decide.SessionTable;
import io.weir.node.sessions.decide.SessionTables;
import io.weir.node.sessions.decide.SessionView;
import io.weir.node.support.FileCheck;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's part in the sessions of one scope: those of the whole gateway, or those of its region. It runs a {@link SessionNode} on the
 * loop of the peer connections, as the limits run theirs. Thread-safe; never blocks, except where noted.
 */
final class SessionCircle implements SessionService {
    private static final Logger LOG = LoggerFactory.getLogger(SessionCircle.class);
    private static final Duration SAVE_EVERY = Duration.ofMinutes(1);

    /** Sessions from before this node's start may be older than any file of a core node. */
    private static final Duration SAVE_SUPPLIED = Duration.ofSeconds(1);

    private static final int KEEPERS_OF_REGION = 3;

    /** The limits share the loop, and a flood must not delay their pings. */
    private static final int MAX_INPUTS_IN_ROUND = 1_000;

    /** A round waits this long for the answers to the last one, so that busy nodes send fewer and larger batches. */
    private static final long MAX_ROUND_NANOS = 10_000_000;

    final SessionTables tables;

    private final ActorSystem<?> system;
    private final NodeClock clock;
    private final Removals removals;
    private final SessionTerms terms;
    private final boolean isRegional;
    private final Surroundings surroundings;
    private final SessionTablesFile file;
    private final OnDemandTask saving;
    private final OnDemandTask savingSoon;
    private final PeerConnections connections;
    private final PeerConnections.Channel channel;
    private final Wire<Object> wire;
    private final AgentMailbox agent;
    private final OnDemandTask.Scheduler scheduler;
    private final SessionNode node;
    private final AskPace pace = new AskPace(System.nanoTime());
    private final SessionTable.Uses uses = this::onUse;

    /** From the loops: {@link Input}s, and the {@link SessionId}s of uses. */
    private final Queue<Object> inputs = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean called = new AtomicBoolean();
    private volatile SessionView view;

    /** Null while this node is no member. */
    private @Nullable MemberBatches batches;

    private long roundNanos = System.nanoTime();
    private long alarmNanos;
    private boolean hasAlarm;

    /** The rest of the node's sessions. */
    interface Surroundings {
        void wake(int group);

        @Nullable
        String former(Proposal proposal);
    }

    private record Input(Proposal proposal, SessionNode.Reply reply) {}

    private record Placed(int group, boolean isHere) {}

    private record Alarm(long nanos) {}

    private enum Own {
        INPUTS,
        MEMBERS
    }

    /** Reads the file. Blocks. */
    SessionCircle(
            ActorSystem<?> system,
            SessionTerms terms,
            boolean isRegional,
            Path path,
            int capacity,
            Surroundings surroundings) {
        this.system = system;
        this.terms = terms;
        this.isRegional = isRegional;
        this.surroundings = surroundings;
        clock = NodeScope.clock(system);
        removals = ClusterLog.get(system).removals();
        tables = new SessionTables(terms, capacity, new SecureRandom().nextLong());
        file = new SessionTablesFile(path);
        file.load(tables, clock.millis());
        BooleanSupplier saveOnce = () -> {
            save();
            return false;
        };
        saving = Periodic.onDemandBlocking(system, "session-file", SAVE_EVERY, saveOnce);
        savingSoon = Periodic.onDemandBlocking(system, "session-file-supplied", SAVE_SUPPLIED, saveOnce);
        view = SessionView.alone(Members.id(Members.of(system).self()));
        node = new SessionNode(view.self(), tables, new Effects(), System.nanoTime());
        connections = PeerConnections.of(system);
        scheduler = connections.scheduler();
        channel = isRegional ? PeerConnections.Channel.REGION_SESSIONS : PeerConnections.Channel.SESSIONS;
        agent = new AgentMailbox(connections);
        wire = Wire.open(system, isRegional ? "weir-sessions-region" : "weir-sessions", agent::tell);
        connections.listen(channel, agent::tell);
    }

    /** Call once, when the {@link Surroundings} work. */
    void start() {
        agent.start(this::handle);
        Members.onChange(system, () -> agent.tell(Own.MEMBERS));
        removals.onFence(() -> agent.tell(Own.MEMBERS));
    }

    @Override
    public @Nullable String cached(String upstream, String key) {
        SessionTable table = tables.find(upstream);
        Sticky.Learned sticky = terms.of(upstream);
        return table == null
                ? null
                : table.use(
                        SessionTerms.id(sticky, key),
                        sticky == null ? table.idleMillis() : sticky.idle().toMillis(),
                        System.nanoTime(),
                        uses);
    }

    private void onUse(String upstream, long id) {
        add(new SessionId(upstream, id));
    }

    @Override
    public boolean followsHash(String upstream) {
        return view.isolated() && !removals.expectsReturn() || tables.followsHash(upstream, System.nanoTime());
    }

    @Override
    public void assign(
            String upstream, String key, String proposed, @Nullable String lost, Executor loop, Consumer<String> then) {
        Basis basis = followsHash(upstream) ? Basis.HASH : Basis.BALANCER;
        propose(proposal(upstream, key, proposed, Objects.requireNonNullElse(lost, Proposal.NONE), basis), loop, then);
    }

    @Override
    public void learn(String upstream, String key, String endpoint, Executor loop, Runnable then) {
        propose(proposal(upstream, key, endpoint, Proposal.ANY, Basis.BALANCER), loop, _ -> then.run());
    }

    @Override
    public void moveIfNew(String upstream, String key, String from, String to, Executor loop, Runnable then) {
        propose(proposal(upstream, key, to, from, Basis.FIRST_REQUEST), loop, _ -> then.run());
    }

    @Override
    public void release(String upstream, String key, String endpoint) {
        propose(proposal(upstream, key, Assignment.released(endpoint), endpoint, Basis.MEMORY), (_, _) -> {});
    }

    @Override
    public long idleNanos(String upstream) {
        return TimeUnit.MILLISECONDS.toNanos(terms.idleMillis(upstream));
    }

    private Proposal proposal(String upstream, String key, String proposed, String lost, Basis basis) {
        return new Proposal(upstream, SessionTerms.id(terms.of(upstream), key), key, proposed, lost, basis);
    }

    private void propose(Proposal proposal, Executor loop, Consumer<String> then) {
        propose(proposal, (endpoint, outcome) -> {
            boolean byHash = outcome == Outcome.REFUSED
                    && proposal.basis() == Basis.BALANCER
                    && !endpoint.equals(Assignment.NOWHERE);
            loop.execute(() -> then.accept(byHash ? BY_HASH : Assignment.lastEndpoint(endpoint)));
        });
    }

    /** @param reply must not block */
    void propose(Proposal proposal, SessionNode.Reply reply) {
        add(new Input(proposal, reply));
    }

    private void add(Object input) {
        inputs.add(input);
        if (!called.get() && !called.getAndSet(true)) {
            agent.tell(Own.INPUTS);
        }
    }

    void place(int group, boolean isHere) {
        agent.tell(new Placed(group, isHere));
    }

    SessionView view() {
        return view;
    }

    /** The sessions of the groups that this node owns. */
    long owned() {
        return IntStream.range(0, Assignment.GROUPS)
                .filter(node::owns)
                .mapToLong(tables::sizeOf)
                .sum();
    }

    /** Blocks. */
    void save() {
        file.save(tables, clock.millis());
    }

    /** Writes the file again if it is damaged. Blocks. */
    void verify(FileCheck check) throws IOException {
        if (!file.verify(check)) {
            save();
        }
    }

    private void handle(Object message) {
        long now = System.nanoTime();
        try {
            switch (message) {
                case byte[] batch -> receive(batch, now);
                case Placed placed -> {
                    followMembers(now); // the entity can start before this node hears that it is up
                    node.place(placed.group, placed.isHere, now);
                }
                case Alarm alarm -> hasAlarm &= alarm.nanos != alarmNanos;
                case Own.MEMBERS -> followMembers(now);
                default -> {}
            }
            long untilRound = takeInputs(now);
            long untilStep = node.step(now);
            wakeAfter(SessionNode.earlier(untilRound, untilStep), now);
        } catch (RuntimeException e) {
            LOG.error("a message of the sticky sessions could not be handled", e);
            wakeAfter(TimeUnit.MILLISECONDS.toNanos(100), now);
        }
    }

    private void receive(byte[] message, long now) {
        MemberBatches ways = batches;
        MemberBatches.Arrival arrival = ways == null ? null : ways.open(message);
        if (ways != null && arrival != null) {
            SessionBatch batch = SessionBatch.decode(arrival.batch());
            ways.onReceived(batch.from(), arrival, now);
            node.receive(batch, now);
            saving.wake();
        }
    }

    /** Returns the nanoseconds until the next round if inputs wait for it, and otherwise 0. */
    private long takeInputs(long now) {
        if (!called.get()) {
            return 0;
        }
        // Pekko's timer is too coarse for the pace.
        long forReplies = node.awaitsAnswers() ? roundNanos + MAX_ROUND_NANOS - now : 0;
        long wait = connections.inLoop() ? Math.max(pace.waitNanos(now), forReplies) : 0;
        if (wait > 0) {
            return wait;
        }
        pace.onRound(now);
        roundNanos = now;
        saving.wake();
        called.set(false);
        for (int i = 0; i < MAX_INPUTS_IN_ROUND && !inputs.isEmpty(); i++) {
            switch (inputs.remove()) {
                case Input input -> node.propose(input.proposal, input.reply, now);
                case Object session -> node.used((SessionId) session, now);
            }
        }
        if (inputs.isEmpty()) {
            return 0;
        }
        called.set(true);
        return 1;
    }

    private void wakeAfter(long nanos, long now) {
        if (nanos > 0 && (!hasAlarm || alarmNanos - (now + nanos) > 0)) {
            hasAlarm = true;
            alarmNanos = now + nanos;
            Alarm alarm = new Alarm(alarmNanos);
            scheduler.schedule(() -> agent.tell(alarm), Duration.ofNanos(nanos));
        }
    }

    private void followMembers(long now) {
        Members all = Members.of(system);
        String self = Members.id(all.self());
        boolean isOut = all.isRemoved() || !ClusterSessions.haveAllThisRelease(all);
        List<Member> scope = isOut ? List.of() : isRegional ? ofRegion(all) : all.all();
        List<String> keepers = (isRegional
                        ? scope.stream().limit(KEEPERS_OF_REGION)
                        : all.serving().stream().filter(member -> !isOut && Members.isCore(member)))
                .map(Members::id)
                .toList();
        if (isOut) {
            batches = null;
        } else {
            if (batches == null || !self.equals(view.self())) {
                batches = new MemberBatches(self, wire, connections, channel);
            }
            batches.setMembers(all, !isRegional);
        }
        view = new SessionView(
                self,
                keepers,
                scope.stream()
                        .map(Members::id)
                        .filter(id -> !keepers.contains(id))
                        .sorted()
                        .toList(),
                scope.stream()
                        .filter(member ->
                                !all.isReachable(member) || all.ended().contains(Members.id(member)))
                        .map(Members::id)
                        .collect(Collectors.toSet()),
                keepers.isEmpty() || !isRegional && all.isIsolated());
        pace.setMembers(scope.size(), now);
        node.expectReturn(removals.expectsReturn());
        node.setView(view, now);
    }

    /** A region goes on with the members that it reaches. */
    private static List<Member> ofRegion(Members all) {
        return RegionMembers.ranked(all, Members.configuredRegion(all.self())).stream()
                .filter(all::isReachable)
                .toList();
    }

    private final class Effects implements SessionNode.Effects {
        @Override
        public void send(String id, SessionBatch batch) {
            if (batches != null) {
                batches.send(id, batch.encode(), System.nanoTime());
            }
        }

        @Override
        public void wake(int group) {
            surroundings.wake(group);
        }

        @Override
        public @Nullable String former(Proposal proposal) {
            return surroundings.former(proposal);
        }

        @Override
        public boolean isMissed(long overdueNanos) {
            return removals.isMissed(overdueNanos);
        }

        @Override
        public long roundTripNanos() {
            return !isRegional && Members.of(system).hasRegions()
                    ? RoundTrips.get(system).longest().toNanos()
                    : 0;
        }

        @Override
        public long wallSeconds() {
            return clock.millis() / 1000;
        }

        @Override
        public void supplied() {
            savingSoon.wake();
        }
    }
}
