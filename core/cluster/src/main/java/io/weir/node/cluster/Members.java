package io.weir.node.cluster;

import io.weir.node.cluster.decide.NodeLife;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.internals.pekko.ReachabilityReports;
import io.weir.node.support.RepeatedTask;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Subscribe;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The members as this node sees them at one moment. Every definition of who counts is a query of this class. Lists are in the
 * order of the addresses. Immutable.
 *
 * <p>Only core nodes are members of Pekko's cluster. Edge nodes are reached by a {@link Wire}, but have no sharding,
 * singletons, receptionist or remote death watch of their own: use {@link Placement} and {@link Services}. An edge node can become a
 * core node while it runs, and keeps its {@link #id}: see {@link CoreRole}.
 */
public final class Members {
    /** A member's name travels as one of its roles. */
    public static final String NAME_ROLE = "name:";

    public static final String ZONE_ROLE = "zone:";

    public static final String REGION_ROLE = "region:";

    /** The member has {@code weir.kubernetes.enabled}. */
    public static final String KUBERNETES_ROLE = "kubernetes";

    /** The member has joined again, and may serve with its last state until it has caught up. */
    public static final String RETURNING_ROLE = "returning";

    /** Members without it are core nodes. */
    public static final String EDGE_ROLE = "edge";

    /** The cluster chooses whether the member is a core node. While it is none, {@link #EDGE_ROLE} is added outside of Pekko. */
    public static final String AUTO_ROLE = "auto";

    /** A {@linkplain #isGuest guest} has it outside of Pekko. */
    static final String GUEST_ROLE = "guest";

    /** Ends with the uid of a guest's home. Only that node and the core nodes see it. */
    private static final String HOME_ROLE = "home:";

    static final Comparator<Member> OLDEST_FIRST =
            Comparator.comparingInt(PrivateValues::upNumber).thenComparing(Members::id);

    private static final ExtensionId<Watch> WATCH = new ExtensionId<>() {
        @Override
        public Watch createExtension(ActorSystem<?> system) {
            return new Watch(system);
        }
    };

    private final Member self;
    private final List<Member> members;
    private final List<Member> cores;
    private final int reachableCores;
    private final boolean hasGuest;
    private final String region;
    private final Set<Member> unreachable;
    private final @Nullable Address leader;
    private final Set<String> ended;
    /** Their uids; empty if they are not known. */
    private final List<Long> voters;
    /** False on a core node until it has read the list of the edge nodes. */
    private final boolean knowsEdges;

    private final boolean removed;

    Members(Member self, Collection<Member> members, Set<Member> unreachable, @Nullable Address leader) {
        this(self, members, unreachable, leader, Set.of(), List.of(), true);
    }

    private Members(
            Member self,
            Collection<Member> members,
            Set<Member> unreachable,
            @Nullable Address leader,
            Set<String> ended,
            List<Long> voters,
            boolean knowsEdges) {
        this(self, members, unreachable, leader, ended, voters, knowsEdges, false);
    }

    private Members(
            Member self,
            Collection<Member> members,
            Set<Member> unreachable,
            @Nullable Address leader,
            Set<String> ended,
            List<Long> voters,
            boolean knowsEdges,
            boolean removed) {
        this.removed = removed;
        this.knowsEdges = knowsEdges;
        this.ended = ended;
        this.voters = voters;
        this.self = self;
        this.members = members.stream().sorted(Member.ordering()).toList();
        this.unreachable = unreachable;
        this.leader = leader;
        this.cores = where(member -> isCore(member));
        this.hasGuest = members.stream().anyMatch(member -> member.hasRole(GUEST_ROLE));
        String own = configuredRegion(self);
        this.region =
                own.isEmpty() || members.stream().map(Members::configuredRegion).anyMatch(String::isEmpty) ? "" : own;
        this.reachableCores = (int) cores.stream()
                .filter(core -> isReachable(core)
                        && (voters.isEmpty()
                                || voters.contains(core.uniqueAddress().longUid())))
                .count();
    }

    /** The current view: of that member system, or for the process system the {@link LastingMembers}. Any thread, never blocks. */
    public static Members of(ActorSystem<?> system) {
        return MemberSystem.isProcess(system)
                ? LastingMembers.get(system).current()
                : system.registerExtension(WATCH).current();
    }

    /**
     * The same as {@link #of} for the present member system, except on a {@linkplain #isGuest guest}: that has only the core nodes that it
     * has begun to join.
     */
    public static Members asCore(ActorSystem<?> system) {
        return MemberSystem.of(system).registerExtension(WATCH).built().asCore();
    }

    /**
     * Whether this is a core node that cannot join the others, and takes part as an edge node meanwhile. It keeps its voter. When it has
     * joined, it is a core node with the same {@link #id}.
     */
    public static boolean isGuest(ActorSystem<?> system) {
        return MemberSystem.of(system).registerExtension(WATCH).built().guest();
    }

    /** Whether this member system may have a {@link Home} at some time. */
    static boolean mayHaveHome(ActorSystem<?> system) {
        return !of(system).isCore() || of(system).self().hasRole(RETURNING_ROLE);
    }

    /** Lets this core node follow its home until it is up in Pekko's cluster. */
    static void becomeGuest(ActorSystem<?> system) {
        system.registerExtension(WATCH)
                .extend(before -> new Extra(before.homeView(), before.roster(), before.joins(), true));
    }

    /** Sets all members, as an edge node has them from its home. */
    static void setHomeView(ActorSystem<?> system, Members known) {
        Watch watch = system.registerExtension(WATCH);
        watch.extend(before -> new Extra(known, before.roster(), before.joins(), before.visits()));
    }

    /** Sets the edge nodes, as a core node has them from the others. */
    static void setRoster(ActorSystem<?> system, Members edges) {
        Watch watch = system.registerExtension(WATCH);
        watch.extend(before -> new Extra(before.homeView(), edges, before.joins(), before.visits()));
    }

    /** Makes this node a core node: at once, or if it runs as an edge node, when it is up in Pekko's cluster. */
    static void becomeCore(ActorSystem<?> system) {
        Watch watch = system.registerExtension(WATCH);
        watch.extend(before -> new Extra(before.homeView(), before.roster(), true, before.visits()));
    }

    /** Sets {@link #ended}. */
    public static void setEnded(ActorSystem<?> system, Set<String> ids) {
        Watch watch = system.registerExtension(WATCH);
        watch.ended = ids;
        watch.check();
    }

    /** Sets the voters of the log, by their uids; 0 for one that has not been heard. */
    static void setVoters(ActorSystem<?> system, List<Long> uids) {
        Watch watch = system.registerExtension(WATCH);
        if (!watch.voters.equals(uids)) {
            watch.voters = uids;
            watch.check();
        }
    }

    /** Runs the listener now, and whenever {@link #of} may return something new. It must be thread-safe and must not block. */
    public static void onChange(ActorSystem<?> system, Runnable listener) {
        RepeatedTask task = new RepeatedTask(NodeScope.of(system).timers(), "members", listener);
        if (MemberSystem.isProcess(system)) {
            LastingMembers.get(system).add(task);
        } else {
            system.registerExtension(WATCH).listeners.add(task);
        }
        listener.run();
    }

    /** Runs the listener each time that this node has joined again, and so has a new {@link #id}. It must not block. */
    public static void onNewSelf(ActorSystem<?> system, Runnable listener) {
        AtomicReference<String> known = new AtomicReference<>(id(of(system).self()));
        onChange(system, () -> {
            String id = id(of(system).self());
            if (!id.equals(known.getAndSet(id))) {
                listener.run();
            }
        });
    }

    /** For those that need every single event of the core nodes, which {@link #onChange} may merge. */
    public static <E extends ClusterDomainEvent> void onEvent(
            ActorSystem<?> system, String actorName, Class<E> type, Consumer<E> listener) {
        Behavior<E> watch = Behaviors.setup(context -> {
            Cluster.get(context.getSystem()).subscriptions().tell(Subscribe.create(context.getSelf(), type));
            return Behaviors.receiveMessage(event -> {
                listener.accept(event);
                return Behaviors.same();
            });
        });
        MemberSystem.fromBegin(system, member -> member.systemActorOf(watch, actorName, Props.empty()));
    }

    public Member self() {
        return self;
    }

    /** Core nodes vote, own shards and singletons, and keep the data. */
    public static boolean isCore(Member member) {
        return !member.hasRole(EDGE_ROLE);
    }

    public boolean isCore() {
        return isCore(self);
    }

    public boolean isSelf(Member member) {
        return member.uniqueAddress().equals(self.uniqueAddress());
    }

    /**
     * The ids of the nodes whose process is gone: their connection closed, and a new one was refused. An id stays for some seconds
     * after the member is removed. Edge nodes know this only of core nodes.
     */
    public Set<String> ended() {
        return ended;
    }

    /**
     * Whether this node reaches the member, whatever other nodes report. An edge node has the view of its home, and a core node knows of
     * an edge node what the home of that node reports.
     */
    public boolean isReachable(Member member) {
        return !unreachable.contains(member);
    }

    /** The home of a guest, if it is between this node and the member at that address. A guest has no link to some core nodes. */
    public Optional<Member> relayTo(Address node) {
        if (!hasGuest) {
            return Optional.empty();
        }
        return where(other -> other.address().equals(node) && !isSelf(other)).stream()
                .flatMap(other -> (isCore(other)
                                ? roleValue(self, HOME_ROLE)
                                : roleValue(other, HOME_ROLE).filter(_ -> isCore()))
                        .stream())
                .flatMap(uid -> cores.stream()
                        .filter(core ->
                                uid.equals(Long.toString(core.uniqueAddress().longUid()))))
                .filter(home -> !isSelf(home) && !home.address().equals(node) && isReachable(home))
                .findFirst();
    }

    /** In any status, reachable or not; without this node until it has begun to join. */
    public List<Member> all() {
        return members;
    }

    /** The core nodes among {@link #all}. */
    public List<Member> cores() {
        return cores;
    }

    /** The edge nodes among {@link #all}. */
    public List<Member> edges() {
        return where(member -> !isCore(member));
    }

    /** The size of {@link #all}. */
    public int count() {
        return members.size();
    }

    public List<Member> others() {
        return where(member -> !isSelf(member));
    }

    public List<Member> reachable() {
        return where(this::isReachable);
    }

    /** Full members that are not leaving. They get each revision of the configuration. */
    public List<Member> up() {
        return where(member -> is(member, MemberStatus.up()));
    }

    /** Up or leaving. They reply to {@link NodeCalls}, and the core nodes count in the quorums of distributed data. */
    public List<Member> serving() {
        return where(Members::serves);
    }

    /** Those that take traffic or soon may. Joining ones are included so that they miss no change. */
    public List<Member> expected() {
        return where(member -> !is(member, MemberStatus.down()) && !is(member, MemberStatus.exiting()));
    }

    /** Those that are no longer joining. They may hold leases of limits until they are removed, even if they are down. */
    public List<Member> joined() {
        return where(member -> !is(member, MemberStatus.joining()) && !is(member, MemberStatus.weaklyUp()));
    }

    /** Reachable, and up or weakly up. They share the probing of endpoints. */
    public List<Member> active() {
        return where(member ->
                isReachable(member) && (is(member, MemberStatus.up()) || is(member, MemberStatus.weaklyUp())));
    }

    /** It changes only when that node leaves or is lost, so the next one has seen its work. */
    public Optional<Member> oldestActiveCore() {
        return oldestActiveCore(_ -> true);
    }

    /** The same among those that can do a job. */
    public Optional<Member> oldestActiveCore(Predicate<Member> able) {
        return active().stream().filter(Members::isCore).filter(able).min(OLDEST_FIRST);
    }

    /** Core nodes that are reachable and not down. A vote waits for them. */
    public List<Member> voters() {
        return where(member -> isCore(member) && isReachable(member) && !is(member, MemberStatus.down()));
    }

    /** Whether this node is up and not leaving. */
    public boolean isUp() {
        return is(self, MemberStatus.up());
    }

    public boolean isServing() {
        return serves(self);
    }

    /** Outside before it has begun to join, and when it is down or removed. */
    public NodeLife.Standing standing() {
        if (is(self, MemberStatus.down()) || is(self, MemberStatus.removed())) {
            return NodeLife.Standing.OUTSIDE;
        }
        return isServing() ? NodeLife.Standing.MEMBER : NodeLife.Standing.JOINING;
    }

    /** Whether this node is leaving, exiting or down. */
    public boolean isDeparting() {
        return is(self, MemberStatus.leaving()) || is(self, MemberStatus.exiting()) || is(self, MemberStatus.down());
    }

    /** Whether this node does the work that one node does for all. Each side of a partition has such a node, so the work must tolerate two. */
    public boolean leads() {
        return oldestActiveCore().filter(this::isSelf).isPresent();
    }

    /** Pekko's leader, which changes the states of members. */
    boolean isLeader(Member member) {
        return member.address().equals(leader);
    }

    /** Whether more than half of the voters are reachable members. A node that does not know the voters counts {@link #cores}. */
    public boolean seesMajority() {
        return reachableCores * 2 > (voters.isEmpty() ? cores.size() : voters.size());
    }

    /** Whether this node has joined, and has no majority. If it does not know the voters, it follows the half with the lowest address. */
    public boolean isIsolated() {
        boolean winsTie = voters.isEmpty()
                && reachableCores * 2 == cores.size()
                && (cores.isEmpty() || isReachable(cores.getFirst()));
        return !cores.isEmpty() && !seesMajority() && !winsTie;
    }

    /**
     * Whether all members, core and edge, reachable or not, run this release or a later one. Check it before each use of a log command,
     * key or message that the release has added. It is false until this node has joined and knows the edge nodes.
     *
     * <p>A stopped node is no member. So the result is true while the last old node is stopped, and false again if that node returns
     * without the update.
     */
    public boolean allAtLeast(Release release) {
        return knowsEdges && !members.isEmpty() && members.stream().allMatch(release::isReachedBy);
    }

    boolean knowsEdges() {
        return knowsEdges;
    }

    /** Whether this node has a region, in effect or not. */
    public boolean hasOwnRegion() {
        return !configuredRegion(self).isEmpty();
    }

    /** Whether the region is cut off and has no core node of another among its members, as after a start in that state. */
    public boolean isRegionAlone() {
        return isCutOffRegion() && cores.stream().allMatch(this::isNear);
    }

    /** The member's {@code weir.node.name}. */
    public static Optional<String> configuredName(Member member) {
        return roleValue(member, NAME_ROLE);
    }

    /** The configured name, or else {@code host:port}. */
    public static String name(Member member) {
        return configuredName(member).orElseGet(() -> hostPort(member.address()));
    }

    /** The member's {@code weir.node.zone}; empty if it has none. */
    public static String zone(Member member) {
        return roleValue(member, ZONE_ROLE).orElse("");
    }

    /** The member's {@code weir.node.region}, whether or not regions are in effect; empty if it has none. */
    public static String configuredRegion(Member member) {
        return roleValue(member, REGION_ROLE).orElse("");
    }

    /**
     * Whether regions are in effect: this node and all members have one. Nodes learn of a change at different times.
     */
    public boolean hasRegions() {
        return !region.isEmpty();
    }

    /** This node's region; empty unless {@link #hasRegions}. */
    public String region() {
        return region;
    }

    /** Empty unless {@link #hasRegions}. */
    public String region(Member member) {
        return hasRegions() ? configuredRegion(member) : "";
    }

    /** Whether the member is in this node's region. Without regions, all are. */
    public boolean isNear(Member member) {
        return region(member).equals(region);
    }

    /** Whether this node is isolated, and goes on with the others of its region. */
    public boolean isCutOffRegion() {
        return hasRegions() && isIsolated();
    }

    /**
     * Whether this node has been removed, or has left to change its role, and is no member again yet. It then has the last list, and is
     * isolated. Only the process system has such a view.
     */
    public boolean isRemoved() {
        return removed;
    }

    Members asRemoved() {
        return new Members(self, members, Set.copyOf(others()), null, Set.of(), List.of(0L), knowsEdges, true);
    }

    /** For an edge node whose home has no majority. The other voters may not be among the members. */
    Members withoutMajority() {
        return new Members(self, members, unreachable, leader, ended, List.of(0L), knowsEdges);
    }

    /** A node without a majority gets no news about the edge nodes of the regions that it cannot reach. */
    private Members withSilentRegions() {
        Set<String> heard =
                cores.stream().filter(this::isReachable).map(this::region).collect(Collectors.toSet());
        Set<Member> silent =
                Set.copyOf(where(member -> !isReachable(member) || !isNear(member) && !heard.contains(region(member))));
        return new Members(self, members, silent, leader, ended, voters, knowsEdges);
    }

    /** The members of this node's region, or all without regions. Do not ask the result about majorities or releases. */
    public Members near() {
        return hasRegions()
                ? new Members(self, where(this::isNear), unreachable, leader, ended, voters, knowsEdges)
                : this;
    }

    /**
     * The members that share what they observe of endpoints: those with this node's {@link #configuredRegion}. Unlike {@link #near},
     * this stays so when a member without a region joins, because nodes must not judge endpoints that they cannot reach.
     */
    public Members observers() {
        String own = configuredRegion(self);
        return new Members(
                self,
                where(member -> configuredRegion(member).equals(own)),
                unreachable,
                leader,
                ended,
                voters,
                knowsEdges);
    }

    private static Optional<String> roleValue(Member member, String prefix) {
        return member.getRoles().stream()
                .filter(role -> role.startsWith(prefix))
                .map(role -> role.substring(prefix.length()))
                .findFirst();
    }

    public static String hostPort(Address address) {
        return address.hostPort().replaceFirst("^[^@]*@", "");
    }

    /** Differs for each start of a node. */
    public static String id(Member member) {
        return member.uniqueAddress().toString();
    }

    public static Set<String> ids(List<Member> members) {
        return members.stream().map(Members::id).collect(Collectors.toCollection(TreeSet::new));
    }

    private List<Member> where(Predicate<Member> counts) {
        return members.stream().filter(counts).toList();
    }

    /** Adds what only this node knows. */
    private Members with(Set<String> gone, List<Long> voting, boolean hasEdges) {
        Members whole =
                new Members(self, members, unreachable, leader, gone, voting.isEmpty() ? voters : voting, hasEdges);
        return whole.isCutOffRegion() ? whole.withSilentRegions() : whole;
    }

    /** Only a guest changes. */
    static Member withHome(Member edge, long uid) {
        return edge.hasRole(GUEST_ROLE) ? withRole(edge, HOME_ROLE + uid) : edge;
    }

    static Member withRole(Member member, String role) {
        return PrivateValues.member(
                member.uniqueAddress(),
                PrivateValues.upNumber(member),
                member.status(),
                member.roles().incl(role),
                member.appVersion());
    }

    private static boolean serves(Member member) {
        return is(member, MemberStatus.up()) || is(member, MemberStatus.leaving());
    }

    private static boolean is(Member member, MemberStatus status) {
        return member.status().equals(status);
    }

    /**
     * The view of a core node. A node that is being promoted is in both lists, and counts as an edge node until it is up as a core
     * node. So it never seems to join or to leave.
     */
    static Members merge(Member self, Members cores, Members edges) {
        List<Member> all = new ArrayList<>();
        Set<Member> unreachable = new HashSet<>();
        BiConsumer<Members, Member> add = (source, member) -> {
            all.add(member);
            if (!source.isReachable(member)) {
                unreachable.add(member);
            }
        };
        cores.members.stream()
                .filter(core ->
                        !is(core, MemberStatus.joining()) || !edges.edges().contains(core))
                .forEach(core -> add.accept(cores, core));
        Set<Member> taken = Set.copyOf(all);
        edges.edges().stream().filter(edge -> !taken.contains(edge)).forEach(edge -> add.accept(edges, edge));
        return new Members(self, all, unreachable, cores.leader);
    }

    /**
     * What Pekko does not know.
     *
     * @param joins this node is to become a core node
     * @param visits this core node has begun to be a guest
     */
    private record Extra(
            @Nullable Members homeView, @Nullable Members roster, boolean joins, boolean visits) {}

    /** Holds the current view and calls the listeners. */
    private static final class Watch implements Extension {
        private static final Duration FIRST_CHECK = Duration.ofMillis(10);
        private static final Duration LAST_CHECK = Duration.ofSeconds(10);

        private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
        private final ActorSystem<?> system;
        private final Cluster cluster;
        private final AtomicReference<Extra> extension = new AtomicReference<>(new Extra(null, null, false, false));
        private volatile boolean core;
        private volatile boolean wasUp;
        private volatile Set<String> ended = Set.of();
        private volatile List<Long> voters = List.of();
        private volatile @Nullable Built built;
        private @Nullable Members announced;
        private Cancellable nextCheck = Cancellable.alreadyCancelled();

        private record Built(
                CurrentClusterState state,
                ReachabilityReports reports,
                Extra extension,
                List<Long> voters,
                Members view,
                Members asCore,
                boolean guest) {}

        Watch(ActorSystem<?> system) {
            this.system = system;
            cluster = Cluster.get(system);
            core = isCore(cluster.selfMember()) && !cluster.selfMember().hasRole(AUTO_ROLE);
            onEvent(system, "weir-members", ClusterDomainEvent.class, _ -> checkAfterEvent(FIRST_CHECK));
        }

        Members current() {
            return built().view;
        }

        /** Compares by identity: between two equal states there may have been another, which a listener has read. */
        @SuppressWarnings("ReferenceEquality")
        Built built() {
            Built last = built;
            CurrentClusterState state = cluster.state();
            ReachabilityReports reports = ReachabilityReports.of(system);
            Extra more = Objects.requireNonNull(extension.get());
            Set<String> gone = ended;
            List<Long> voting = voters;
            if (last == null
                    || last.view.ended != gone
                    || last.voters != voting
                    || last.extension != more
                    || last.state.members() != state.members()
                    || last.state.unreachable() != state.unreachable()
                    || !reports.isSameAs(last.reports)
                    || last.state.leader() != state.leader()) {
                last = build(state, reports, more, gone, voting);
                built = last;
            }
            return last;
        }

        private Built build(
                CurrentClusterState state,
                ReachabilityReports reports,
                Extra more,
                Set<String> gone,
                List<Long> voting) {
            List<Member> all = List.copyOf(CollectionConverters.asJava(state.members()));
            Member own = cluster.selfMember();
            Member self = all.stream().filter(own::equals).findFirst().orElse(own);
            Members homeView = more.homeView();
            if (all.contains(self) && serves(self)) {
                wasUp = true;
            }
            if (more.joins() && (homeView == null || wasUp)) {
                core = true;
            }
            boolean guest = more.visits() && !wasUp;
            Members cores = new Members(self, all, reports.missedBy(self, state.getUnreachable()), state.getLeader());
            Members edges = more.roster() != null ? more.roster() : homeView;
            Members view;
            if (homeView != null && (guest || !core)) {
                view = homeView;
            } else if (!core) {
                view = new Members(withRole(self, EDGE_ROLE), List.of(), Set.of(), null);
            } else {
                view = edges == null || all.isEmpty() ? cores : merge(self, cores, edges);
            }
            // The voter of a guest does not hear all core nodes, and so may not know their present members.
            Members whole = view.with(gone, guest && homeView != null ? List.of() : voting, edges != null);
            return new Built(
                    state, reports, more, voting, whole, guest ? cores.with(gone, voting, false) : whole, guest);
        }

        void extend(UnaryOperator<Extra> change) {
            extension.updateAndGet(change);
            check();
        }

        /** An event can arrive before its effect can be read, so it is checked again at growing intervals. */
        private synchronized void checkAfterEvent(Duration again) {
            check();
            nextCheck.cancel();
            if (again.compareTo(LAST_CHECK) < 0 && !cluster.isTerminated()) {
                nextCheck = system.scheduler()
                        .scheduleOnce(again, () -> checkAfterEvent(again.multipliedBy(3)), system.executionContext());
            }
        }

        @SuppressWarnings("ReferenceEquality")
        private synchronized void check() {
            Members now = current();
            if (now != announced) {
                announced = now;
                listeners.forEach(Runnable::run);
            }
        }
    }
}
