package io.weir.node.log;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A core node's part in the log: it finds the others, stores entries, and as the leader changes the voters. While nothing is amiss,
 * only the heartbeats of the leader are sent. Confined to one loop, which may block on the disk.
 */
public final class LogServer {
    private static final Logger LOG = LoggerFactory.getLogger(LogServer.class);
    private static final long TICK_MILLIS = 500;
    /** Between two attempts to use a disk that has failed, and between two searches for a voter that is away. */
    private static final long RETRY_MILLIS = 2_000;
    /** Nodes that are stopped together have all said so by then. */
    private static final long TOGETHER_MILLIS = 300;

    private static final long MAX_LEAVING_MILLIS = 4_000;
    private static final int MAX_HOPS = 3;

    /** The reply to {@link Frame.Remove} has this key. */
    static final String REMOVAL = "removal";

    private final Host host;
    private final Loop loop;
    private final Network network;
    private final Peers peers;
    private final Links links;
    private final Summaries summaries;
    private final LogStore store;
    private final TableDisk tableDisk;
    private final Download download;
    private final Upload upload;
    private final Digests digests;
    private final Housekeeping housekeeping = new Housekeeping();
    private final Random random;
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    /** The members that have been asked who they are. */
    private final Set<Long> greeted = new HashSet<>();

    private Peer.Phase phase = Peer.Phase.RUNNING;
    /** A node that was removed gets no entry that says so. */
    private Group leadersGroup = Group.NONE;
    /** The position of this node's client, as far as this server has moved it. */
    private Position delivered = Position.NONE;

    /** A repeated request gets the same reply. */
    private Frame.@Nullable Remove lastRemoval;

    /** A part of a snapshot that waits for its bases. */
    private Frame.@Nullable Raft deferred;

    private @Nullable Peer announced;
    private long announcedGroup;
    private long searchedMillis = Long.MIN_VALUE / 2;
    /** As a leader, this node has applied all entries. */
    private boolean hasLed;

    /** Whether this process has been a member of a cluster of actor systems. */
    private boolean wasMember;

    private volatile Optional<Tables> tables = Optional.empty();
    /** See {@link #serveStored}. */
    private @Nullable LogState provisional;
    /** The last entry that was stored at the start, or that {@link #provisional} has. */
    private long replayIndex;

    private long repairedMillis = Long.MIN_VALUE / 2;
    private OptionalLong suspectedSince = OptionalLong.empty();
    private String loggedProblem = "";
    private boolean ticking;
    private boolean stepping;

    /** The node around the server. Called on the loop; must not block. */
    public interface Host {
        String name();

        Peer.Presence presence();

        /** The addresses of the seeds or discovered nodes. */
        List<String> contacts();

        /** The core nodes in this node's cluster of actor systems: their addresses, by uid. */
        Map<Long, String> members();

        /** Whether one of the {@link #contacts} is an edge node, which names the voters to a node that asks. */
        default boolean hasEdgeContact() {
            return false;
        }

        /** The id of the cluster in which this node remembers other core nodes, apart from its log; empty if there is none. */
        default String rememberedCluster() {
            return "";
        }

        /** Of a member or a voter; empty without regions. */
        default String regionOf(String node) {
            return "";
        }

        /** To the farthest region; 0 without regions. */
        default long roundTripMillis() {
            return 0;
        }

        /** Whether edge nodes get this node's state although it hears no leader. */
        default boolean servesRegionAlone() {
            return false;
        }

        /** A short text on what a log has, by which an operator can tell it from that of another cluster. May read some rows. */
        default String summarize(Function<String, Map<String, String>> sets, Function<String, Table> tables) {
            return "";
        }

        /** This voter gives up its state. What the node has taken from it may be wrong, and gets no changes until the repair has ended. */
        void distrust();

        /** The state of this voter is about to change. */
        default void before(Upcoming change) {}

        void changed(LogStatus status);
    }

    /**
     * Reads the disk. Blocks.
     *
     * @throws IOException with the remedy, if the files are damaged and no other node has their data
     */
    public LogServer(Host host, Loop loop, Network network, LogDisk disk, Random random, Retention retention)
            throws IOException {
        this.host = host;
        this.loop = loop;
        this.network = network;
        peers = new Peers(loop);
        links = new Links(loop);
        summaries = new Summaries(loop, this::summarize);
        tableDisk = disk.tables();
        download = new Download(tableDisk, loop, network, true, this::onFetched);
        upload = new Upload(tableDisk, loop, network);
        this.random = random;
        digests = new Digests(loop, tableDisk.reader(), this::digested);
        store = new LogStore(
                host.name(),
                host.rememberedCluster(),
                disk,
                random,
                file -> new Voter(file, loop, random, retention, new Effects()));
        replayIndex = store.stored();
    }

    public void start() {
        tableDisk.onDamage(() -> loop.execute(this::changed));
        store.run();
        changed();
        search();
    }

    /** Founds a cluster with this node as its only voter, unless it has a log. */
    public void found(List<Change> entries) {
        if (!store.history().exists()) {
            store.found(entries);
            changed();
        }
    }

    /** Makes this node the only voter, with the entries that it has. Other nodes of the cluster give up theirs when they hear it. */
    public void formAlone(long nowMillis) {
        store.formAlone(nowMillis);
        if (store.voter().isEmpty()) {
            loop.schedule(this::reopen, RETRY_MILLIS);
        }
        stepping = false;
        leadersGroup = Group.NONE;
        changed();
    }

    /**
     * For a voter that hears no leader. If it has not applied what it had stored at its start, clients without a copy get the result of
     * all stored entries until it has. The disk does not tell which of them are final, and leaving one out could undo a revocation.
     *
     * @return false unless this node votes, and its files are intact
     */
    public boolean serveStored() {
        if (provisional == null && !hasReplayed()) {
            provisional = store.replayIntact().orElse(null);
            if (provisional != null) {
                replayIndex = store.stored();
                provisional.tables().markProvisional();
                tables = Optional.of(provisional.tables());
            }
        }
        return store.isIntactVoter() && (provisional != null || hasReplayed());
    }

    /** Whether clients get entries that may never become final. */
    public boolean isProvisional() {
        return provisional != null;
    }

    /** A leader may have replaced the last of these entries by fewer ones. */
    private boolean hasReplayed() {
        return store.voter()
                .filter(voter -> voter.committed() >= Math.min(replayIndex, store.stored()))
                .isPresent();
    }

    /** A voter without a majority has applied only its snapshot, which could make the real data look empty. */
    private String summarize() {
        try {
            return (hasReplayed() ? store.voter().map(Voter::state) : store.replayIntact())
                    .map(state -> host.summarize(state.entries()::set, state.tables()::table))
                    .orElse("");
        } catch (UncheckedIOException _) {
            return ""; // the table reports its damage
        }
    }

    /** Asks core nodes that are not among the contacts who they are. */
    public void meet(List<String> addresses) {
        addresses.stream().filter(address -> peers.at(address).isEmpty()).forEach(address -> greet(address, true));
    }

    /** Announces an orderly stop. */
    public void stopping() {
        if (phase == Peer.Phase.RUNNING) {
            phase = Peer.Phase.STOPPING;
            changed();
        }
    }

    /** Completes when the other voters can go on without this node, or cannot be helped. Call after {@link #stopping}. */
    public CompletionStage<Void> leave() {
        if (phase == Peer.Phase.STOPPING) {
            Runnable ask = () -> {
                phase = phase == Peer.Phase.STOPPING ? Peer.Phase.LEAVING : phase;
                changed();
            };
            boolean alone = store.group().voters().size() <= 1;
            loop.schedule(ask, alone ? 0 : TOGETHER_MILLIS);
            loop.schedule(this::release, MAX_LEAVING_MILLIS);
            search();
        }
        return phase == Peer.Phase.RUNNING ? CompletableFuture.completedFuture(null) : released;
    }

    private void release() {
        if (phase != Peer.Phase.GONE) {
            phase = Peer.Phase.GONE;
            changed();
            released.complete(null);
        }
    }

    public void receive(Frame.ToServer frame) {
        switch (frame) {
            case Frame.Request request -> serve(request);
            case Frame.Relay relay -> {
                if (relay.reply() instanceof Frame.ToClient reply) {
                    network.send(relay.origin(), reply);
                }
            }
            case Frame.Hello hello -> onHello(hello);
            case Frame.Raft raft -> onRaft(raft);
            case Frame.Fetch fetch ->
                store.voter().flatMap(voter -> voter.lend(fetch.table())).ifPresent(base -> upload.send(base, fetch));
            case Frame.ServerBlock block -> download.receive(block.source(), block.block());
        }
    }

    /** All that this voter has applied; empty if that is nothing, or is known to be wrong. */
    public Optional<FixedState> fix() {
        return store.voter()
                .filter(_ -> tables.isPresent() && comparison().problem().isEmpty())
                .map(voter -> voter.state().fix());
    }

    /** Reads the file of the log again, and replaces it if it is damaged. Returns what was wrong. */
    public Optional<String> verify() throws IOException {
        return store.verify();
    }

    private void digested() {
        // Followers do not count as alive to each other while only the leader speaks.
        peers.all().stream().filter(peer -> store.group().has(peer.id())).forEach(peer -> greet(peer.address(), false));
        changed();
    }

    private LogStatus.Comparison comparison() {
        return digests.compare(store.group(), plan(store.group())::name);
    }

    /** The log itself is intact, so this node goes on voting for as long as the others need it. */
    private void repairIfPossible() {
        LogStatus.Comparison comparison = comparison();
        String problem = comparison.outvoted() || store.damage().isEmpty() ? comparison.problem() : store.damage();
        Group group = store.group();
        if (problem.isEmpty()) {
            suspectedSince = OptionalLong.empty();
        } else if (suspectedSince.isEmpty()) {
            suspectedSince = OptionalLong.of(loop.millis());
        }
        boolean wrong = comparison.outvoted() || !store.damage().isEmpty();
        if (wrong
                && phase == Peer.Phase.RUNNING
                && loop.millis() - repairedMillis >= RETRY_MILLIS
                && (!group.votes(store.id())
                        || group.isMajority(group.voters().stream()
                                .filter(voter -> peers.get(voter.id())
                                        .filter(peer -> peers.isAlive(peer.id()) && peer.phase() == Peer.Phase.RUNNING)
                                        .isPresent())
                                .count()))) {
            repairedMillis = loop.millis();
            tables = Optional.empty();
            host.distrust();
            if (store.repair(problem)) {
                forgetLog();
            }
        } else if (!problem.isEmpty()
                && !problem.equals(loggedProblem)
                && (group.voters().size() == 1 || loop.millis() - suspectedSince.getAsLong() > RETRY_MILLIS)) {
            loggedProblem = problem;
            LOG.error("{}. This node cannot repair that without a majority of other voters that agree", problem);
        }
    }

    private void keepHouse() {
        Voter voter = store.voter()
                .filter(own -> isLevelWithLeader(own) && tables.isPresent() && phase == Peer.Phase.RUNNING)
                .orElse(null);
        if (voter != null) {
            housekeeping
                    .next(store.group(), store.id(), voter.leads(), loop.millis())
                    .ifPresent(command -> {
                        loop.execute(() -> serve(new Frame.Request(
                                network.self(),
                                0,
                                new Frame.Propose(random.nextLong(), 1, Cbor.list(List.of(Cbor.encode(command)))))));
                        loop.schedule(this::keepHouse, RETRY_MILLIS);
                    });
        }
    }

    /** A voter that is behind would not see its own command, and would have the others compare their tables again and again. */
    private boolean isLevelWithLeader(Voter voter) {
        return voter.leader()
                .filter(leader -> peers.seen(leader.id()).committed() <= store.stored())
                .isPresent();
    }

    /** Any thread. The tables of this voter; empty until it has applied an entry. */
    public Optional<Tables> tables() {
        return tables;
    }

    private void onHello(Frame.Hello hello) {
        Peer from = hello.from();
        if (from.presence().uid() == host.presence().uid()) {
            return; // a seed is another name of this node
        }
        boolean news = hear(from, hello.you());
        news |= links.onHello(hello, network.self());
        news |= hello.digest() != null && digests.heard(from.id(), hello.digest());
        if (from.history().isForeignTo(store.history()) && summaries.heard(from, hello.summary())) {
            news = true;
            if (hello.summary() == null) {
                greet(from.address(), true); // it had not heard of this cluster yet
            }
        }
        Group group = hello.group();
        if (group != null && from.history().equals(store.history()) && store.isReplacedBy(group, hello.term())) {
            leadersGroup = group;
            boolean goesOn =
                    phase == Peer.Phase.RUNNING || host.presence().candidacy().equals(Peer.Candidacy.RESIGNS);
            if (!group.has(store.id()) && store.stored() > 0 && goesOn) {
                LOG.info("this node is no voter any more, and gives up its log");
                restart(from.history());
            }
            news = true;
        }
        // A node that has just started may know less than this one has seen of it.
        if (hello.asks() || from.stored() < peers.seen(from.id()).committed() && news) {
            greet(from.address(), false);
        }
        hello.addresses().stream()
                .filter(address ->
                        !address.equals(network.self()) && peers.at(address).isEmpty() && !hello.asks())
                .forEach(address -> greet(address, true));
        if (news) {
            changed();
        }
    }

    private void onRaft(Frame.Raft raft) {
        Peer from = raft.from();
        boolean news = hear(from, raft.you());
        boolean forMe = raft.you().id().equals(store.id());
        if (forMe && from.role() == Peer.Role.LEADER && store.awaitsAdmission(from.history())) {
            store.admit(from.history(), raft.message().sender());
            news = true;
        }
        if (forMe && from.role() == Peer.Role.FOLLOWER && leads()) {
            links.replied(from.address());
        }
        deliver(raft, Set.of());
        boolean unknown = !store.group().has(from.id()) && leads();
        if (!forMe
                || unknown
                || !from.history().equals(store.history())
                || store.voter().isEmpty()) {
            greet(from.address(), false);
        }
        if (news || leads() && !store.group().votes(from.id())) {
            changed();
        }
    }

    /**
     * A snapshot replaces entries that this node may have acknowledged, so its bases come first.
     *
     * @param fetched tables that have just arrived. If one still does not fit, only a later snapshot can
     */
    private void deliver(Frame.Raft raft, Set<String> fetched) {
        Voter voter = store.voter().orElse(null);
        if (voter == null
                || !raft.you().id().equals(store.id())
                || !raft.from().history().equals(store.history())) {
            return;
        }
        List<String> lacking = voter.lacking(raft.message());
        if (lacking.isEmpty()) {
            voter.receive(raft.message(), raft.from().stored());
        } else if (lacking.stream().noneMatch(fetched::contains)) {
            deferred = raft;
            download.start(raft.from().address(), lacking);
        }
    }

    /** The leader repeats its snapshot too, but only after a second. */
    private void onFetched(Set<String> fetched) {
        Frame.Raft raft = deferred;
        deferred = null;
        if (raft != null) {
            deliver(raft, fetched);
        }
    }

    /** Returns whether anything may have changed. */
    private boolean hear(Peer from, Frame.Seen me) {
        boolean news = peers.heard(from);
        if (from.history().replaces(store.history())) {
            LOG.warn(
                    "{} belongs to a cluster that was formed anew. This node gives up its log, with the changes that {} lacks",
                    from.name(),
                    from.name());
            store.keepCopy();
            restart(from.history());
            return true;
        }
        if (me.id().equals(store.id())
                && me.committed() > store.stored()
                && store.failure().isEmpty()) {
            LOG.warn(
                    "the data directory is an old copy: {} has seen later entries in it. This node joins as a new voter",
                    from.name());
            restart(store.history());
            return true;
        }
        return news;
    }

    private void restart(History history) {
        store.startOver(history);
        forgetLog();
    }

    private void forgetLog() {
        digests.forgetOwn();
        provisional = null;
        delivered = Position.NONE; // the client needs the tables of the next voter, also if nothing changes
        stepping = false;
        leadersGroup = Group.NONE;
    }

    private void reopen() {
        if (store.reopen()) {
            loop.schedule(this::reopen, RETRY_MILLIS);
        }
        changed();
    }

    /** Whether {@link #serveNearby} may reply to it. */
    public static boolean isNearby(Frame.ToServer frame) {
        return frame instanceof Frame.Request request
                && (request.call() instanceof Frame.Watch
                        || request.call() instanceof Frame.Select select && select.atLeast() > 0);
    }

    /** Any thread; blocks on the disk. Replies to a read that this voter's tables are new enough for, and returns whether it has. */
    public boolean serveNearby(Frame.ToServer frame) {
        Tables applied = tables.orElse(null);
        if (applied == null || !isNearby(frame) || !(frame instanceof Frame.Request request)) {
            return false;
        }
        try {
            if (request.call() instanceof Frame.Watch watch) {
                reply(request, applied.feeds.read(applied, watch, random::nextLong));
                return true;
            }
            if (request.call() instanceof Frame.Select select && applied.index() >= select.atLeast()) {
                reply(request, LogState.select(applied, select));
                return true;
            }
        } catch (UncheckedIOException e) {
            LOG.debug("a table cannot be read", e); // it reports its damage, and the leader replies
        }
        return false;
    }

    private void reply(Frame.Request request, Frame reply) {
        String via = request.via();
        if (via == null || via.equals(request.origin())) {
            network.send(request.origin(), reply);
        } else {
            network.send(via, new Frame.Relay(request.origin(), reply));
        }
    }

    private void serve(Frame.Request request) {
        if (serveNearby(request) || request.call() instanceof Frame.Watch) {
            return;
        }
        Consumer<Frame> reply = frame -> reply(request, frame);
        Voter voter = store.voter().orElse(null);
        Frame.Call call = request.call();
        boolean own = request.origin().equals(network.self());
        String source = own ? "" : network.self();
        if (call instanceof Frame.Sync sync && provisional != null) {
            if (!sync.from().history().exists()) {
                reply.accept(provisional.provisional(source));
            }
        } else if (call instanceof Frame.Sync sync
                && voter != null
                && (voter.leader().isPresent() || !own && host.servesRegionAlone())) {
            voter.state().since(sync.from(), source).ifPresent(reply);
        } else if (voter != null && voter.leads()) {
            lead(voter, call, reply);
        } else if (call instanceof Frame.Read read && read.set().isEmpty() && isAloneWithoutDisk()) {
            reply.accept(new Frame.Found(read.id(), delivered, Map.of()));
        } else if (request.hops() < MAX_HOPS) {
            relay().ifPresent(next -> network.send(next.address(), request.passedOnBy(network.self())));
        }
    }

    /** Nothing can have changed since this node could last write. */
    private boolean isAloneWithoutDisk() {
        return hasLed && !store.failure().isEmpty() && store.group().members().size() == 1;
    }

    private void lead(Voter voter, Frame.Call call, Consumer<Frame> reply) {
        switch (call) {
            case Frame.Propose batch -> voter.propose(batch, reply);
            case Frame.Read _, Frame.Select _ -> voter.read(call, reply);
            case Frame.Remove remove
            when !stepping -> voter.finalGroup().ifPresent(group -> remove(voter, group, remove, reply));
            case Frame.Watch _, Frame.Sync _, Frame.Remove _ -> {}
        }
    }

    private void remove(Voter voter, Group group, Frame.Remove remove, Consumer<Frame> reply) {
        VoterPlan plan = plan(group);
        Consumer<Removal> answer =
                result -> reply.accept(new Frame.Found(remove.id(), delivered, Map.of(REMOVAL, result.name())));
        Optional<VoterId> away = plan.away(remove.name());
        if (remove.equals(lastRemoval)) {
            answer.accept(Removal.REMOVED);
        } else if (away.isPresent()) {
            take(voter, new VoterPlan.Step(VoterPlan.Action.REMOVE, away.get()), group, () -> {
                lastRemoval = remove;
                answer.accept(Removal.REMOVED);
            });
        } else {
            boolean runs =
                    group.voters().stream().anyMatch(one -> plan.name(one).equals(remove.name()));
            answer.accept(runs ? Removal.RUNNING : Removal.UNKNOWN);
        }
    }

    /** The leader, or else a node that hears it. */
    private Optional<Peer> relay() {
        return store.voter()
                .flatMap(Voter::leader)
                .flatMap(leader -> peers.get(leader.id()))
                .or(() -> peers.alive().stream()
                        .filter(peer -> peer.role() != Peer.Role.APART)
                        .filter(peer -> peer.history().equals(store.history())
                                || !store.history().exists() && isMember(peer))
                        .max(Comparator.comparing(Peer::role)));
    }

    private boolean isMember(Peer peer) {
        return host.members().containsKey(peer.presence().uid());
    }

    private boolean leads() {
        return store.voter().filter(Voter::leads).isPresent();
    }

    private Peer self() {
        boolean led = store.voter().flatMap(Voter::leader).isPresent();
        Peer.Role role = leads() ? Peer.Role.LEADER : led ? Peer.Role.FOLLOWER : Peer.Role.APART;
        return new Peer(
                network.self(),
                store.id(),
                host.name(),
                store.history(),
                host.presence(),
                phase,
                role,
                store.stored(),
                store.voter().map(Voter::committed).orElse(0L));
    }

    private VoterPlan plan(Group group) {
        Stream<VoterPlan.Heard> others = peers.all().stream()
                .filter(peer -> peer.history().equals(store.history())
                        || !peer.history().exists())
                .map(peer -> new VoterPlan.Heard(
                        peer, peers.isAlive(peer.id()), peer.presence().member() && isMember(peer)));
        return new VoterPlan(
                store.id(),
                group,
                Stream.concat(Stream.of(new VoterPlan.Heard(self(), true, true)), others)
                        .toList(),
                host::regionOf);
    }

    /** The latest one that this node knows of. */
    private Group group() {
        Group own = store.group();
        return leadersGroup.index() > own.index() && store.stored() > 0 && !leadersGroup.has(store.id())
                ? leadersGroup
                : own;
    }

    public LogStatus status() {
        Group group = group();
        VoterPlan plan = plan(group);
        // A newcomer passes through earlier groups while it catches up.
        List<LogStatus.Voting> voters = group.voters().stream()
                .filter(_ -> store.group().votes(store.id()))
                .map(voter -> new LogStatus.Voting(
                        plan.name(voter),
                        plan.of(voter).map(one -> one.peer().presence().uid()).orElse(0L),
                        plan.isAlive(voter)))
                .toList();
        Set<Long> heard =
                peers.all().stream().map(peer -> peer.presence().uid()).collect(Collectors.toUnmodifiableSet());
        List<Peer> alive = peers.alive();
        Map<String, String> names =
                peers.all().stream().collect(Collectors.toMap(Peer::address, Peer::name, (_, other) -> other));
        LogStatus.Mesh mesh = new LogStatus.Mesh(wasMember, links.working(), links.reported(alive), names);
        Peer self = self();
        return new LogStatus(
                self,
                voters,
                alive,
                heard,
                store.failure(),
                store.damage(),
                store.repairing(),
                comparison(),
                mesh,
                summaries.of(self, alive));
    }

    /** Call when anything that the {@link Host} reports has changed. */
    public void changed() {
        wasMember |= host.presence().member();
        repairIfPossible();
        keepHouse();
        announce();
        store.voter()
                .filter(voter -> voter.leads() && !stepping)
                .ifPresent(voter -> voter.finalGroup()
                        .ifPresent(group -> plan(group).next().ifPresent(step -> take(voter, step, group, () -> {}))));
        moveLeadIfLinkFails();
        if (phase == Peer.Phase.LEAVING && plan(group()).mayStop(leads())) {
            release();
        }
        LogStatus status = status();
        host.changed(status);
        if (!ticking && (!isSettled(status.comparison()) || isHidden())) {
            ticking = true;
            loop.schedule(this::tick, TICK_MILLIS);
        }
    }

    /** A voter without a link to the leader gets no entries, and the others elect no new leader while they hear the present one. */
    private void moveLeadIfLinkFails() {
        Optional<Voter> leader = store.voter().filter(Voter::leads);
        Map<String, VoterId> others = new HashMap<>();
        Group group = leader.flatMap(Voter::finalGroup).orElse(Group.NONE);
        for (VoterId voter : group.voters()) {
            peers.get(voter.id())
                    .filter(peer -> peer.phase() == Peer.Phase.RUNNING)
                    .ifPresent(peer -> others.put(peer.address(), voter));
        }
        links.betterLeader(others.keySet())
                .map(others::get)
                .filter(next -> !stepping
                        && peers.get(next.id())
                                .filter(peer -> peer.role() == Peer.Role.FOLLOWER)
                                .isPresent())
                .ifPresent(next -> {
                    links.handingOver();
                    take(leader.orElseThrow(), new VoterPlan.Step(VoterPlan.Action.HAND_OVER, next), group, () -> {
                        links.handedOver();
                        LOG.info(
                                "{} leads the log now, because it reaches a voter that this node cannot reach",
                                plan(group).name(next));
                    });
                });
    }

    private void take(Voter voter, VoterPlan.Step step, Group from, Runnable then) {
        stepping = true;
        // An answer of the stopped voter itself, which has returned, changes the plan.
        CompletableFuture<Boolean> wanted = step.action() == VoterPlan.Action.RETIRE
                ? voter.callRoll()
                        .thenApply(answered -> answered && plan(from).next().equals(Optional.of(step)))
                : CompletableFuture.completedFuture(true);
        wanted.thenCompose(still -> still ? voter.take(step, from) : wanted).thenAccept(done -> {
            if (done) {
                log(step);
                then.run();
            }
            // One that has failed is tried again later.
            loop.schedule(
                    () -> {
                        stepping = false;
                        changed();
                    },
                    done ? 0 : TICK_MILLIS / 5);
        });
    }

    private static void log(VoterPlan.Step step) {
        if (step.action() == VoterPlan.Action.PROMOTE) {
            LOG.info("{} is a voter now", step.node().name());
        } else if (step.action() == VoterPlan.Action.REMOVE || step.action() == VoterPlan.Action.RETIRE) {
            LOG.info("{} is no voter any more", step.node().name());
        }
    }

    /** Tells the others what is new about this node. */
    private void announce() {
        Peer now = self();
        Peer before = announced;
        long group = store.voter()
                .filter(Voter::leads)
                .flatMap(Voter::finalGroup)
                .map(Group::index)
                .orElse(announcedGroup);
        if (before == null || !before.id().equals(now.id()) || !Peers.isSame(before, now) || group != announcedGroup) {
            announced = now;
            announcedGroup = group;
            peers.all().forEach(peer -> greet(peer.address(), false));
        }
        host.members().forEach((uid, address) -> {
            if (!isHeard(uid) && greeted.add(uid)) {
                greet(address, true);
            }
        });
        greeted.retainAll(host.members().keySet());
    }

    private boolean isHeard(long uid) {
        return uid == host.presence().uid()
                || peers.all().stream().anyMatch(peer -> peer.presence().uid() == uid);
    }

    private boolean isSettled(LogStatus.Comparison comparison) {
        Group group = store.group();
        return self().role() != Peer.Role.APART
                && host.presence().member()
                && phase == Peer.Phase.RUNNING
                && group.votes(store.id())
                && group.members().size() == group.voters().size()
                && host.members().keySet().stream().allMatch(this::isHeard)
                && host.presence().majority()
                && !links.needsGreetings()
                && (group.voters().size() == 1
                        || store.damage().isEmpty() && comparison.problem().isEmpty());
    }

    /** Nodes that start ask only the seeds. If none of those is with the leader, it has to find them. */
    private boolean isHidden() {
        if (!leads()) {
            return false;
        }
        List<String> contacts = host.contacts();
        return !contacts.isEmpty()
                && !contacts.contains(network.self())
                && !host.hasEdgeContact()
                && peers.alive().stream()
                        .noneMatch(peer -> contacts.contains(peer.address())
                                && store.group().has(peer.id()));
    }

    private void tick() {
        ticking = false;
        if (!isSettled(comparison()) || isHidden() && loop.millis() - searchedMillis >= RETRY_MILLIS) {
            search();
        }
        changed();
    }

    private void search() {
        searchedMillis = loop.millis();
        peers.prune(store.group());
        links.prune();
        Stream.of(
                        host.contacts().stream(),
                        host.members().values().stream(),
                        peers.all().stream().map(Peer::address))
                .flatMap(addresses -> addresses)
                .distinct()
                .filter(address -> !peers.isInTouch(address))
                .forEach(address -> greet(address, true));
    }

    private void greet(String address, boolean asks) {
        if (!address.equals(network.self())) {
            peers.greeted(address);
            if (asks) {
                links.asked(address, () -> network.reconnect(address));
            }
            Frame.Seen you = peers.seen(peers.at(address).map(Peer::id).orElse(""));
            Group group = store.voter()
                    .filter(Voter::leads)
                    .flatMap(Voter::finalGroup)
                    .orElse(null);
            String summary = peers.at(address)
                    .filter(peer -> peer.history().isForeignTo(store.history()))
                    .map(_ -> summaries.own(self()))
                    .orElse(null);
            network.send(
                    address,
                    new Frame.Hello(
                            self(),
                            you,
                            asks,
                            peers.alive().stream().map(Peer::address).toList(),
                            group,
                            store.voter().map(Voter::finalTerm).orElse(0),
                            digests.own(),
                            new Frame.Reach(
                                    host.members().values().stream().sorted().toList(), links.working()),
                            summary));
        }
    }

    private final class Effects implements Voter.Effects {
        private @Nullable LogState undelivered;
        private long linksCheckedMillis = Long.MIN_VALUE / 2;

        @Override
        public void send(VoterId to, RaftWire.Message message) {
            boolean alive = peers.isAlive(to.id());
            // Large messages would pile up for a node that is away.
            peers.get(to.id())
                    .filter(_ -> alive || !message.isLarge())
                    .ifPresent(
                            peer -> network.send(peer.address(), new Frame.Raft(self(), peers.seen(to.id()), message)));
            if (leads() && loop.millis() - searchedMillis >= RETRY_MILLIS && (!alive || lacksLink())) {
                search();
                loop.execute(LogServer.this::changed);
            }
        }

        /** Asked with each message to any voter, because the library sends ever fewer to one that does not reply. */
        private boolean lacksLink() {
            if (loop.millis() - linksCheckedMillis < TICK_MILLIS) {
                return false;
            }
            linksCheckedMillis = loop.millis();
            return store.group().voters().stream()
                    .flatMap(voter -> peers.get(voter.id()).stream())
                    .anyMatch(peer -> !links.works(peer.address()));
        }

        @Override
        public void before(Upcoming change) {
            host.before(change);
        }

        @Override
        public void applied(LogState state) {
            hasLed = hasLed || leads();
            if (provisional != null) {
                if (!hasReplayed()) {
                    return; // requests still use the later state
                }
                provisional = null;
                delivered = Position.NONE;
            }
            tables = Optional.of(state.tables());
            // Entries that become final together make one update, so the listeners run once.
            if (undelivered == null) {
                loop.execute(this::deliver);
            }
            undelivered = state;
        }

        private void deliver() {
            if (store.voter().filter(voter -> voter.state().equals(undelivered)).isEmpty() && tables.isEmpty()) {
                undelivered = null;
                return;
            }
            Objects.requireNonNull(undelivered).since(delivered, "").ifPresent(update -> {
                delivered = update.to();
                network.send(network.self(), update);
            });
            undelivered = null;
            keepHouse();
        }

        @Override
        public void compare(LogState state, String request) {
            if (store.group().votes(store.id()) && store.group().voters().size() > 1) {
                housekeeping.compares(store.id(), loop.millis());
                digests.compute(store.id(), store.history(), request, state.fix());
            }
        }

        @Override
        public long roundTripMillis() {
            return host.roundTripMillis();
        }

        @Override
        public void changed() {
            LogServer.this.changed();
        }

        @Override
        public void failed(String reason) {
            store.failed(reason);
            stepping = false;
            loop.schedule(LogServer.this::reopen, RETRY_MILLIS);
            LogServer.this.changed();
        }
    }
}
