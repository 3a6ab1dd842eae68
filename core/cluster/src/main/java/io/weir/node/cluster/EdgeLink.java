package io.weir.node.cluster;

import io.weir.node.cluster.decide.LinkState;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.support.OnDemandTask;
import io.weir.protocol.cluster.EdgeMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link LinkState} of an edge node, and keeps its {@link Home} and {@link Members} up to date. Confined to one actor. */
public final class EdgeLink {
    static final String WIRE = "weir-home";

    private static final Logger LOG = LoggerFactory.getLogger(EdgeLink.class);
    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(5);

    /** The other core nodes count a guest as an edge node until they see that it is up. */
    private static final Duration AFTER_JOIN = Duration.ofSeconds(3);

    private final ActorSystem<?> system;
    private final ActorRef<Runnable> actor;
    private final Supplier<CompletionStage<List<Address>>> seeds;
    private final Home home;
    private final Member self;

    private final CompletableFuture<Done> left = new CompletableFuture<>();
    private final LinkState state;

    private EdgeLink(ActorSystem<?> system, Supplier<CompletionStage<List<Address>>> seeds) {
        this.system = system;
        this.seeds = seeds;
        home = Home.get(system);
        Member own = Members.of(system).self();
        self = withStatus(
                Members.isGuest(system)
                        ? Members.withRole(Members.withRole(own, Members.EDGE_ROLE), Members.GUEST_ROLE)
                        : own,
                MemberStatus.up());
        actor = SystemActors.tasks(system, "weir-edge-link", SystemActors.membershipDispatcher(system));
        state = new LinkState(EdgeRoster.node(self, true), new Effects(), System.nanoTime());
    }

    /**
     * Call once.
     *
     * @param seeds addresses of nodes that may be core nodes; must not block
     */
    public static void join(ActorSystem<?> system, Supplier<CompletionStage<List<Address>>> seeds) {
        EdgeLink link = new EdgeLink(system, seeds);
        EdgeReplica.get(system);
        SystemActors.receive(
                system,
                WIRE,
                link.actor::tell,
                (EdgeMessage message) -> link.state.onMessage(message, System.nanoTime()));
        Periodic.repeat(
                system,
                "edge-heartbeat",
                LinkState.HEARTBEAT,
                () -> {
                    boolean goesOn = !link.home.outgrown;
                    link.actor.tell(goesOn ? link::tick : link::close);
                    return goesOn;
                },
                system.dispatchers().lookup(SystemActors.membershipDispatcher(system)));
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseClusterLeave(), "weir-edge-leave", () -> {
                    if (link.home.outgrown) {
                        return CompletableFuture.completedFuture(Done.getInstance());
                    }
                    link.actor.tell(link::leave);
                    return NodeScope.clock(system)
                            .completeOnTimeout(link.left, Done.getInstance(), Duration.ofSeconds(2));
                });
    }

    /** As {@link #join}, for a core node that becomes a {@linkplain Members#isGuest guest}. The link ends when it has joined. */
    public static void visit(ActorSystem<?> system, Supplier<CompletionStage<List<Address>>> cores) {
        Members.becomeGuest(system);
        join(system, cores);
        OnDemandTask ending = Periodic.onDemand(system, "guest", AFTER_JOIN, () -> {
            end(system);
            return false;
        });
        Members.onChange(system, () -> {
            if (!Members.isGuest(system) && !Home.get(system).outgrown) {
                ending.wake();
            }
        });
    }

    /** Ends the link of a node that has become a core node and a voter. */
    public static void end(ActorSystem<?> system) {
        Home.get(system).outgrown = true;
    }

    /** Sets what runs when this node has a home again after it may have been left out of changes. It must not block. */
    public static void onReconnect(ActorSystem<?> system, Runnable listener) {
        Home.get(system).onReconnect = listener;
    }

    /** Sets whether this node is starting and short of CPU. A core node admits such nodes one after the other. */
    public static void setStarved(ActorSystem<?> system, boolean starved) {
        Home.get(system).starved = starved;
    }

    /**
     * Lets this node send fewer heartbeats while it has no traffic.
     *
     * @param idle whether it has had none since the last call
     * @param revision of its live configuration
     */
    public static void allowRest(ActorSystem<?> system, BooleanSupplier idle, LongSupplier revision) {
        MemberSystem.forEach(system, member -> {
            Home.get(member).ownRevision = revision;
            Home.get(member).idle = idle;
        });
    }

    /** Whether this is an edge node that has had no traffic for a while. */
    public static boolean isResting(ActorSystem<?> system) {
        return Home.get(system).resting;
    }

    /** Whether the home is known to have a later revision. False on a core node. */
    public static boolean isBehind(ActorSystem<?> system, long revision) {
        return Home.get(system).revision > revision;
    }

    private static Member withStatus(Member member, MemberStatus status) {
        return PrivateValues.member(
                member.uniqueAddress(), PrivateValues.upNumber(member), status, member.roles(), member.appVersion());
    }

    private void close() {
        state.leave();
        home.resting = false;
        home.revision = 0;
        home.set(Optional.empty());
    }

    private void tick() {
        state.tick(System.nanoTime());
        home.resting = state.isResting();
    }

    private void leave() {
        Member gone = withStatus(self, MemberStatus.exiting());
        Members last = Members.of(system);
        List<Member> all = new ArrayList<>(last.others());
        all.add(gone);
        Set<Member> unreachable =
                all.stream().filter(member -> !last.isReachable(member)).collect(Collectors.toSet());
        Members.setHomeView(system, new Members(gone, all, unreachable, null));
        state.leave();
    }

    /** Checks first that the node can read an {@link EdgeMessage}. Any thread. */
    private void ask(Address node) {
        SystemActors.identify(
                        system,
                        Adapter.toClassic(system).actorSelection(SystemActors.path(node, EdgeRoster.WIRE)),
                        WIRE,
                        IDENTIFY_TIMEOUT)
                .thenAccept(reply -> {
                    if (reply instanceof ActorIdentity identity
                            && identity.getActorRef().isPresent()) {
                        SystemActors.on(system, node, EdgeRoster.WIRE)
                                .tell(new EdgeMessage.Find(self.address().toString(), List.copyOf(self.getRoles())));
                    } else {
                        String reason = "it is starting, or is an edge node";
                        actor.tell(() ->
                                state.onMessage(new EdgeMessage.Rejected(node.toString(), reason), System.nanoTime()));
                    }
                });
    }

    private final class Effects implements LinkState.Effects {
        @Override
        public boolean isMissed(long overdueNanos) {
            return NodeScope.clock(system).isMissed(overdueNanos);
        }

        @Override
        public void send(String core, EdgeMessage message) {
            SystemActors.on(system, AddressFromURIString.parse(core), EdgeRoster.WIRE)
                    .tell(message);
        }

        @Override
        public void search() {
            List<Address> known = Members.of(system).cores().stream()
                    .filter(core -> !core.equals(self))
                    .map(Member::address)
                    .toList();
            known.forEach(EdgeLink.this::ask);
            seeds.get()
                    .thenAccept(found -> found.stream()
                            .filter(seed -> !known.contains(seed) && !seed.equals(self.address()))
                            .forEach(EdgeLink.this::ask));
        }

        @Override
        public boolean hasEnded(String core) {
            Members members = Members.of(system);
            return !members.ended().isEmpty()
                    && members.cores().stream()
                            .anyMatch(member -> members.ended().contains(Members.id(member))
                                    && member.address().toString().equals(core));
        }

        @Override
        public boolean isStarved() {
            return home.starved;
        }

        @Override
        public boolean isIdle() {
            return home.idle.getAsBoolean() && !Members.of(system).isCore();
        }

        @Override
        public long revision() {
            return home.ownRevision.getAsLong();
        }

        @Override
        public boolean isCurrent() {
            ClusterLog log = ClusterLog.get(system);
            return log.caughtUp() && log.gate().isCurrent();
        }

        @Override
        public void registered(String core) {
            home.set(Optional.of(AddressFromURIString.parse(core)));
        }

        @Override
        public boolean isGuest() {
            return Members.isGuest(system);
        }

        /** A node with a voter follows the log without its home. */
        @Override
        public void reconnected() {
            if (!Members.asCore(system).isCore()) {
                home.onReconnect.run();
            }
        }

        @Override
        public void setHomeRevision(long revision) {
            home.revision = revision;
        }

        @Override
        public long entriesDigest() {
            return ClusterLog.get(system).digest();
        }

        @Override
        public void repairEntries() {
            home.repairs.forEach(Runnable::run);
        }

        @Override
        public void publish(List<EdgeMessage.Node> nodes, @Nullable String leader, boolean cutOff) {
            long homeUid = nodes.stream()
                    .filter(node -> home.is(node.address()))
                    .mapToLong(EdgeMessage.Node::uid)
                    .findFirst()
                    .orElse(0);
            Members view = EdgeRoster.members(Members.withHome(self, homeUid), nodes, leader);
            Members.setHomeView(system, cutOff ? view.withoutMajority() : view);
        }

        @Override
        public List<String> nearCores() {
            Members members = Members.of(system);
            return !members.hasRegions() || members.isCore()
                    ? List.of()
                    : members.near().active().stream()
                            .filter(Members::isCore)
                            .map(core -> core.address().toString())
                            .toList();
        }

        /** Of a home in another region, only the round trip to this one applies. */
        @Override
        public void setRoundTrips(String core, Map<String, Duration> fromHome) {
            Members members = Members.of(system);
            RoundTrips trips = RoundTrips.get(system);
            if (!members.hasRegions() || nearCores().contains(core)) {
                trips.set(fromHome);
            } else if (fromHome.containsKey(members.region()) && !members.isCore()) {
                Map<String, Duration> known = new HashMap<>(trips.byRegion());
                members.cores().stream()
                        .filter(member -> member.address().toString().equals(core))
                        .forEach(member -> known.put(members.region(member), fromHome.get(members.region())));
                trips.set(known);
            }
        }

        @Override
        public void isolated() {
            Members last = Members.of(system);
            Members.setHomeView(system, new Members(self, last.all(), Set.copyOf(last.others()), null));
            home.set(Optional.empty());
        }

        @Override
        public void left() {
            left.complete(Done.getInstance());
        }

        @Override
        public void warn(String core, String reason) {
            LOG.warn(
                    "{} does not accept this edge node: {}. Trying again",
                    Members.hostPort(AddressFromURIString.parse(core)),
                    reason);
        }
    }
}
