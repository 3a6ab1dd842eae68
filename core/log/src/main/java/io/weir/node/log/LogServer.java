package io.weir.node.log;

import static io.weir.node.log.LocalPeer.RETRY_MILLIS;
import static io.weir.node.log.LocalPeer.TICK_MILLIS;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A core node's part in the log. It runs the voter, and passes frames and changes to {@link Discovery}, {@link ClientRequests},
 * {@link Leadership}, {@link Repair} and {@link ServedState}. While nothing is amiss,
 * only the heartbeats of the leader are sent. Confined to one loop, which may block on the disk.
 */
public final class LogServer {
    private static final Logger LOG = LoggerFactory.getLogger(LogServer.class);
    /** Nodes that are stopped together have all said so by then. */
    private static final long TOGETHER_MILLIS = 300;

    private static final long MAX_LEAVING_MILLIS = 4_000;

    /** The reply to {@link Frame.Remove} has this key. */
    static final String REMOVAL = "removal";

    private final LogHost host;
    private final Loop loop;
    private final Network network;
    private final LogStore store;
    private final LocalPeer me;
    private final Peers peers;
    private final Links links;
    private final Summaries summaries;
    private final TableDisk tableDisk;
    private final Download download;
    private final Upload upload;
    private final Digests digests;
    private final Discovery discovery;
    private final ServedState served;
    private final Leadership leadership;
    private final ClientRequests requests;
    private final Repair repair;
    private final CompletableFuture<Void> released = new CompletableFuture<>();

    /** A part of a snapshot that waits for its bases. */
    private Frame.@Nullable Raft deferred;

    /** Whether this process has been a member of a cluster of actor systems. */
    private boolean wasMember;

    private boolean ticking;

    /**
     * Reads the disk. Blocks.
     *
     * @throws IOException with the remedy, if the files are damaged and no other node has their data
     */
    public LogServer(LogHost host, Loop loop, Network network, LogDisk disk, Random random, Retention retention)
            throws IOException {
        this.host = host;
        this.loop = loop;
        this.network = network;
        tableDisk = disk.tables();
        download = new Download(tableDisk, loop, network, true, this::onFetched);
        upload = new Upload(tableDisk, loop, network);
        digests = new Digests(loop, tableDisk.reader(), this::digested);
        store = new LogStore(
                host.name(),
                host.rememberedCluster(),
                disk,
                random,
                file -> new Voter(file, loop, random, retention, new Effects()));
        me = new LocalPeer(host, loop, network, store);
        peers = me.peers;
        links = me.links;
        served = new ServedState(me, this::keepHouse);
        summaries = new Summaries(loop, served::summarize);
        discovery = new Discovery(me, summaries, digests);
        leadership = new Leadership(me, served, this::changed);
        requests = new ClientRequests(me, served, leadership, random);
        repair = new Repair(me, digests, served, requests);
    }

    public void start() {
        tableDisk.onDamage(() -> loop.execute(this::changed));
        store.run();
        changed();
        discovery.search();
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
        leadership.forgetStep();
        me.leadersGroup = Group.NONE;
        changed();
    }

    /**
     * For a voter that hears no leader. If it has not applied what it had stored at its start, clients without a copy get the result of
     * all stored entries until it has. The disk does not tell which of them are final, and leaving one out could undo a revocation.
     *
     * @return false unless this node votes, and its files are intact
     */
    public boolean serveStored() {
        return served.serveStored();
    }

    /** Whether clients get entries that may never become final. */
    public boolean isProvisional() {
        return served.provisional().isPresent();
    }

    /** Asks core nodes that are not among the contacts who they are. */
    public void meet(List<String> addresses) {
        discovery.meet(addresses);
    }

    /** Announces an orderly stop. */
    public void stopping() {
        if (me.isRunning()) {
            me.phase = Peer.Phase.STOPPING;
            changed();
        }
    }

    /** Completes when the other voters can go on without this node, or cannot be helped. Call after {@link #stopping}. */
    public CompletionStage<Void> leave() {
        if (me.phase == Peer.Phase.STOPPING) {
            Runnable ask = () -> {
                me.phase = me.phase == Peer.Phase.STOPPING ? Peer.Phase.LEAVING : me.phase;
                changed();
            };
            boolean alone = store.group().voters().size() <= 1;
            loop.schedule(ask, alone ? 0 : TOGETHER_MILLIS);
            loop.schedule(this::release, MAX_LEAVING_MILLIS);
            discovery.search();
        }
        return me.isRunning() ? CompletableFuture.completedFuture(null) : released;
    }

    private void release() {
        if (me.phase != Peer.Phase.GONE) {
            me.phase = Peer.Phase.GONE;
            changed();
            released.complete(null);
        }
    }

    public void receive(Frame.ToServer frame) {
        switch (frame) {
            case Frame.Request request -> requests.serve(request);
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
                .filter(_ -> served.tables().isPresent()
                        && repair.comparison().problem().isEmpty())
                .map(voter -> voter.state().fix());
    }

    /** Reads the file of the log again, and replaces it if it is damaged. Returns what was wrong. */
    public Optional<String> verify() throws IOException {
        return store.verify();
    }

    private void digested() {
        // Followers do not count as alive to each other while only the leader speaks.
        peers.all().stream()
                .filter(peer -> store.group().has(peer.id()))
                .forEach(peer -> discovery.greet(peer.address(), false));
        changed();
    }

    /** Any thread. The tables of this voter; empty until it has applied an entry. */
    public Optional<Tables> tables() {
        return served.tables();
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
                discovery.greet(from.address(), true); // it had not heard of this cluster yet
            }
        }
        Group group = hello.group();
        if (group != null && from.history().equals(store.history()) && store.isReplacedBy(group, hello.term())) {
            me.leadersGroup = group;
            boolean goesOn = me.isRunning() || host.presence().candidacy().equals(Peer.Candidacy.RESIGNS);
            if (!group.has(store.id()) && store.stored() > 0 && goesOn) {
                LOG.info("this node is no voter any more, and gives up its log");
                restart(from.history());
            }
            news = true;
        }
        // A node that has just started may know less than this one has seen of it.
        if (hello.asks() || from.stored() < peers.seen(from.id()).committed() && news) {
            discovery.greet(from.address(), false);
        }
        hello.addresses().stream()
                .filter(address ->
                        !address.equals(network.self()) && peers.at(address).isEmpty() && !hello.asks())
                .forEach(address -> discovery.greet(address, true));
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
        if (forMe && from.role() == Peer.Role.FOLLOWER && me.leads()) {
            links.replied(from.address());
        }
        deliver(raft, Set.of());
        boolean unknown = !store.group().has(from.id()) && me.leads();
        if (!forMe
                || unknown
                || !from.history().equals(store.history())
                || store.voter().isEmpty()) {
            discovery.greet(from.address(), false);
        }
        if (news || me.leads() && !store.group().votes(from.id())) {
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
    private boolean hear(Peer from, Frame.Seen seen) {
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
        if (seen.id().equals(store.id())
                && seen.committed() > store.stored()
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
        served.forget();
        leadership.forgetStep();
        me.leadersGroup = Group.NONE;
    }

    private void reopen() {
        if (store.reopen()) {
            loop.schedule(this::reopen, RETRY_MILLIS);
        }
        changed();
    }

    /** Whether {@link #serveNearby} may reply to it. */
    public static boolean isNearby(Frame.ToServer frame) {
        return ClientRequests.isNearby(frame);
    }

    /** Any thread; blocks on the disk. Replies to a read that this voter's tables are new enough for, and returns whether it has. */
    public boolean serveNearby(Frame.ToServer frame) {
        return requests.serveNearby(frame);
    }

    private void keepHouse() {
        repair.keepHouse();
    }

    public LogStatus status() {
        Group group = me.group();
        VoterPlan plan = me.plan(group);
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
        Peer self = me.self();
        return new LogStatus(
                self,
                voters,
                alive,
                heard,
                store.failure(),
                store.damage(),
                store.repairing(),
                repair.comparison(),
                mesh,
                summaries.of(self, alive));
    }

    /** Call when anything that the {@link LogHost} reports has changed. */
    public void changed() {
        wasMember |= host.presence().member();
        if (repair.repairIfPossible()) {
            forgetLog();
        }
        keepHouse();
        discovery.announce();
        leadership.takeNextStep();
        if (me.phase == Peer.Phase.LEAVING && me.plan(me.group()).mayStop(me.leads())) {
            release();
        }
        LogStatus status = status();
        host.changed(status);
        if (!ticking && (!isSettled(status.comparison()) || discovery.isHidden())) {
            ticking = true;
            loop.schedule(this::tick, TICK_MILLIS);
        }
    }

    private boolean isSettled(LogStatus.Comparison comparison) {
        Group group = store.group();
        return me.self().role() != Peer.Role.APART
                && host.presence().member()
                && me.isRunning()
                && group.votes(store.id())
                && group.members().size() == group.voters().size()
                && discovery.hasHeardAllMembers()
                && host.presence().majority()
                && !links.needsGreetings()
                && (group.voters().size() == 1
                        || store.damage().isEmpty() && comparison.problem().isEmpty());
    }

    private void tick() {
        ticking = false;
        if (!isSettled(repair.comparison()) || discovery.isHidden() && discovery.maySearchAgain()) {
            discovery.search();
        }
        changed();
    }

    private final class Effects implements Voter.Effects {
        @Override
        public void send(VoterId to, RaftWire.Message message) {
            boolean alive = peers.isAlive(to.id());
            // Large messages would pile up for a node that is away.
            peers.get(to.id())
                    .filter(_ -> alive || !message.isLarge())
                    .ifPresent(peer ->
                            network.send(peer.address(), new Frame.Raft(me.self(), peers.seen(to.id()), message)));
            if (me.leads() && discovery.maySearchAgain() && (!alive || discovery.lacksLink())) {
                discovery.search();
                loop.execute(LogServer.this::changed);
            }
        }

        @Override
        public void before(Upcoming change) {
            host.before(change);
        }

        @Override
        public void applied(LogState state) {
            served.applied(state);
        }

        @Override
        public void compare(LogState state, String request) {
            repair.compare(state, request);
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
            leadership.forgetStep();
            loop.schedule(LogServer.this::reopen, RETRY_MILLIS);
            LogServer.this.changed();
        }
    }
}
