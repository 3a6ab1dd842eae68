package io.weir.node.cluster;

import io.weir.node.cluster.decide.RosterState;
import io.weir.node.cluster.decide.RosterState.Entry;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.internals.pekko.ReachabilityReports;
import io.weir.protocol.cluster.EdgeMessage;
import io.weir.protocol.cluster.ReplicaMessage.Outcome;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.LWWMap;
import org.apache.pekko.cluster.ddata.LWWMapKey;
import org.apache.pekko.cluster.ddata.SelfUniqueAddress;
import org.apache.pekko.util.Version;
import org.jspecify.annotations.Nullable;
import scala.jdk.javaapi.CollectionConverters;

/** Runs the {@link RosterState} of a core node, with its entries in distributed data. Confined to one actor. */
public final class EdgeRoster implements Extension {
    static final String WIRE = "weir-edges";

    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);
    private static final Key<LWWMap<String, String>> KEY = LWWMapKey.create("weir-edges");

    private static final ExtensionId<EdgeRoster> ID = new ExtensionId<>() {
        @Override
        public EdgeRoster createExtension(ActorSystem<?> system) {
            return new EdgeRoster(system);
        }
    };

    private final ActorSystem<?> system;
    private final ActorRef<Runnable> actor;
    private final Replica replica;
    private final long uid;

    private final RosterState state;
    /** Null until the entries have been read. */
    private @Nullable Map<String, String> texts;

    private boolean loading;
    private volatile Set<Address> own = Set.of();
    private volatile LongSupplier revision = () -> 0;

    private EdgeRoster(ActorSystem<?> system) {
        this.system = system;
        replica = new CoreReplica(system);
        uid = Members.of(system).self().uniqueAddress().longUid();
        actor = SystemActors.tasks(system, "weir-edge-roster", SystemActors.membershipDispatcher(system));
        state = new RosterState(system.address().toString(), uid, cores(), new Effects());
    }

    /** Makes this core node accept edge nodes. Call once, before it joins. */
    public static void start(ActorSystem<?> system) {
        EdgeRoster roster = system.registerExtension(ID);
        ActorRef<Runnable> actor = roster.actor;
        if (Members.mayHaveHome(system)) {
            EdgeReplica.get(system); // it shares its address with the server
        }
        ReplicaServer.start(system);
        GuestRelay.serve(system);
        SystemActors.receive(system, WIRE, actor::tell, roster::onMessage);
        roster.replica.subscribe(KEY, _ -> actor.tell(roster::reload));
        Runnable update = () -> actor.tell(() -> {
            roster.state.setCores(roster.cores(), System.nanoTime());
            roster.load();
        });
        Members.onChange(system, update);
        ClusterLog.get(system).onCaughtUp(update);
    }

    /** Gossip brings the entries seconds after the join, and never shows that there are none. */
    private void load() {
        Members members = Members.of(system);
        if (texts != null || loading || !members.isCore() || !members.isUp()) {
            return;
        }
        loading = true;
        replica.read(KEY, Quorum.MAJORITY, WRITE_TIMEOUT)
                .whenComplete((found, _) -> actor.tell(() -> {
                    if (found == null || found.outcome() != Outcome.CONFIRMED) {
                        SystemActors.later(system, actor, WRITE_TIMEOUT, () -> {
                            loading = false;
                            load();
                        });
                    } else if (texts == null) {
                        hold(found.value().map(LWWMap::getEntries).orElse(Map.of()));
                    }
                }));
    }

    private void onMessage(EdgeMessage message) {
        if (message instanceof EdgeMessage.Heartbeat beat && !Release.REQUIRED.isReachedBy(member(beat.edge()))) {
            new Effects()
                    .send(
                            beat.edge().address(),
                            new EdgeMessage.Rejected(
                                    system.address().toString(), "it " + Release.TOO_OLD + "; update it"));
        } else {
            state.onMessage(message, System.nanoTime());
        }
    }

    /** Sets the live revision, by which a returning edge node finds that it is behind. */
    public static void announce(ActorSystem<?> system, LongSupplier revision) {
        MemberSystem.forEach(
                system, member -> CoreRole.onTake(member, () -> member.registerExtension(ID).revision = revision));
    }

    /** The edge nodes whose home is this node. Any thread. */
    public static Set<Address> edgesOf(ActorSystem<?> system) {
        return system.registerExtension(ID).own;
    }

    static void setEdgesOf(ActorSystem<?> system, Set<Address> edges) {
        system.registerExtension(ID).own = edges;
    }

    static EdgeMessage.Node node(Member member, boolean reachable) {
        return new EdgeMessage.Node(
                member.address().toString(),
                member.uniqueAddress().longUid(),
                member.getRoles().stream().sorted().toList(),
                member.status().toString(),
                reachable);
    }

    /** The core nodes for a view. Their order tells edge nodes which one is the oldest. */
    static List<EdgeMessage.Node> coreNodes(Members members) {
        return members.cores().stream()
                .sorted(Members.OLDEST_FIRST)
                .map(core -> node(core, members.isReachable(core)))
                .toList();
    }

    /** The members that an edge node has from the nodes of a view. */
    static Members members(Member self, List<EdgeMessage.Node> nodes, @Nullable String leader) {
        List<Member> all = new ArrayList<>(List.of(self));
        Set<Member> unreachable = new HashSet<>();
        for (EdgeMessage.Node node : nodes) {
            Member member = member(node, all.size());
            if (!member.address().equals(self.address())) {
                all.add(member);
                if (!node.reachable()) {
                    unreachable.add(member);
                }
            }
        }
        return new Members(self, all, unreachable, leader == null ? null : AddressFromURIString.parse(leader));
    }

    private static Member member(EdgeMessage.Node edge) {
        return member(edge, Integer.MAX_VALUE);
    }

    private static Member member(EdgeMessage.Node node, int upNumber) {
        MemberStatus status = Stream.of(
                        MemberStatus.joining(),
                        MemberStatus.weaklyUp(),
                        MemberStatus.up(),
                        MemberStatus.leaving(),
                        MemberStatus.exiting())
                .filter(known -> known.toString().equals(node.status()))
                .findFirst()
                .orElse(MemberStatus.down());
        return PrivateValues.member(
                new UniqueAddress(AddressFromURIString.parse(node.address()), node.uid()),
                upNumber,
                status,
                CollectionConverters.asScala(node.roles()).toSet(),
                Version.Zero());
    }

    private RosterState.Cores cores() {
        Members members = Members.of(system);
        // Edge nodes leave a good home for one in their region, which may still be fetching its tables.
        boolean current = !members.hasRegions() || ClusterLog.get(system).hasCaughtUpAsMember();
        Optional<String> obstacle = members.isCore() && members.isUp() && current
                ? Optional.empty()
                : Optional.of("it is starting or stopping");
        boolean alone = ClusterLog.get(system).servesRegionAlone();
        return new RosterState.Cores(
                coreNodes(members),
                homes(members).map(core -> core.uniqueAddress().longUid()).collect(Collectors.toSet()),
                members.cores().stream()
                        .filter(members::isLeader)
                        .map(core -> core.address().toString())
                        .findFirst()
                        .orElse(null),
                members.seesMajority() && !alone,
                obstacle,
                alone ? Optional.of(Members.REGION_ROLE + members.region()) : Optional.empty());
    }

    /** A home to which only this node has no link still watches its edge nodes. */
    private Stream<Member> homes(Members members) {
        ReachabilityReports reports = ReachabilityReports.of(system);
        List<Member> reached = members.voters();
        List<Member> witnesses = reached.stream()
                .filter(core -> members.seesMajority() && core.status().equals(MemberStatus.up()))
                .toList();
        return members.cores().stream()
                .filter(core -> reached.contains(core)
                        || !core.status().equals(MemberStatus.down())
                                && witnesses.stream().anyMatch(witness -> !reports.misses(witness, core)));
    }

    /** Reads in one place, because a notification may be older than the result of a write. */
    private CompletionStage<?> reload() {
        return replica.read(KEY, Quorum.ONE, WRITE_TIMEOUT)
                .thenAccept(found -> found.value().ifPresent(all -> actor.tell(() -> hold(all.getEntries()))));
    }

    private void hold(Map<String, String> stored) {
        if (stored.equals(texts)) {
            return;
        }
        texts = stored;
        List<Entry> entries = stored.entrySet().stream()
                .map(text -> parse(text.getKey(), text.getValue()))
                .toList();
        setEdgesOf(
                system,
                entries.stream()
                        .filter(entry -> entry.home() == uid)
                        .map(entry -> AddressFromURIString.parse(entry.edge().address()))
                        .collect(Collectors.toUnmodifiableSet()));
        List<Member> edges = entries.stream()
                .map(entry -> Members.withHome(member(entry.edge()), entry.home()))
                .toList();
        Set<Member> unreachable = entries.stream()
                .filter(entry -> !entry.edge().reachable())
                .map(entry -> member(entry.edge()))
                .collect(Collectors.toSet());
        Members.setRoster(system, new Members(Members.of(system).self(), edges, unreachable, null));
        state.hold(entries, System.nanoTime());
    }

    private static Entry parse(String address, String text) {
        List<String> words = List.of(text.split("\t"));
        return new Entry(
                new EdgeMessage.Node(
                        address,
                        Long.parseLong(words.get(0)),
                        words.subList(5, words.size()),
                        "Up",
                        Boolean.parseBoolean(words.get(4))),
                Long.parseLong(words.get(1)),
                Long.parseLong(words.get(2)),
                Long.parseLong(words.get(3)));
    }

    private static String text(Entry entry) {
        EdgeMessage.Node edge = entry.edge();
        return Stream.concat(
                        Stream.of(edge.uid(), entry.home(), entry.registration(), entry.stay(), edge.reachable()),
                        edge.roles().stream())
                .map(String::valueOf)
                .collect(Collectors.joining("\t"));
    }

    private final class Effects implements RosterState.Effects {
        @Override
        public boolean isMissed(long overdueNanos) {
            return NodeScope.clock(system).isMissed(overdueNanos);
        }

        @Override
        public void send(String edge, EdgeMessage message) {
            SystemActors.on(system, AddressFromURIString.parse(edge), EdgeLink.WIRE)
                    .tell(message);
        }

        @Override
        public void write(String edge, UnaryOperator<Optional<Entry>> change, Runnable then) {
            SelfUniqueAddress self = ReplicatedValue.self(system);
            UnaryOperator<LWWMap<String, String>> modify = map -> {
                Optional<Entry> before =
                        Optional.ofNullable(map.getEntries().get(edge)).map(text -> parse(edge, text));
                Optional<Entry> after = change.apply(before);
                return after.equals(before)
                        ? map
                        : after.map(entry -> map.put(self, edge, text(entry))).orElseGet(() -> map.remove(self, edge));
            };
            replica.write(KEY, LWWMap.create(), Quorum.ALL, WRITE_TIMEOUT, modify)
                    .thenCompose(_ -> reload())
                    .whenComplete((_, _) -> actor.tell(then));
        }

        @Override
        public boolean hasEnded(EdgeMessage.Node edge) {
            Set<String> ended = Members.of(system).ended();
            return !ended.isEmpty() && ended.contains(Members.id(member(edge)));
        }

        @Override
        public void probe(EdgeMessage.Node edge, Consumer<Boolean> ended) {
            // A refusal from another region may come from any firewall on the way.
            CompletionStage<Boolean> result = Members.of(system).isNear(member(edge))
                    ? PortProbe.start(PortProbe.addressOf(member(edge)))
                    : CompletableFuture.completedFuture(false);
            result.thenAccept(closed -> actor.tell(() -> ended.accept(closed)));
        }

        @Override
        public void cutOff(EdgeMessage.Node edge) {
            MissingNodes.get(system).add(member(edge));
        }

        @Override
        public void later(Duration delay, Runnable task) {
            SystemActors.later(system, actor, delay, task);
        }

        @Override
        public void nextTick(LongConsumer task) {
            later(
                    NodeScope.of(system).timers().register("edge-nodes", RosterState.TICK),
                    () -> task.accept(System.nanoTime()));
        }

        @Override
        public long random() {
            return ThreadLocalRandom.current().nextLong();
        }

        @Override
        public long revision() {
            return revision.getAsLong();
        }

        @Override
        public Map<String, Duration> roundTrips() {
            return RoundTrips.get(system).byRegion();
        }

        @Override
        public long entriesDigest() {
            return ClusterLog.get(system).digest();
        }
    }
}
