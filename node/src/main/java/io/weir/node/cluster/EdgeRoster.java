package io.weir.node.cluster;

import io.weir.node.support.PeriodicWork;
import io.weir.protocol.cluster.EdgeMessage;
import io.weir.protocol.cluster.ReplicaMessage.Quorum;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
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

/**
 * The edge nodes, as a core node keeps them. Each edge node sends heartbeats to one core node, its home, which writes its entry
 * to distributed data and sends it the members. The leader watches the edge nodes whose home is gone. Confined to one actor.
 */
public final class EdgeRoster implements Extension {
    /** The role of core nodes that accept edge nodes. */
    public static final String CAPABILITY = "serves-edges";

    static final String WIRE = "weir-edges";

    private static final Duration TICK = Duration.ofMillis(500);

    /** After one missed heartbeat, a closed port shows that the process has ended. */
    private static final long PROBE_NANOS = Duration.ofMillis(1300).toNanos();

    /** Longer than the pause after which a node catches up before it serves. */
    private static final long UNREACHABLE_NANOS = Duration.ofSeconds(3).toNanos();

    private static final long REMOVE_NANOS = Duration.ofSeconds(6).toNanos();
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(1);

    /** Changes of the members within this time are sent together. */
    private static final Duration SEND_DELAY = Duration.ofMillis(50);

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

    /** When the watched edge nodes were last heard. */
    private final Map<Member, Long> heardNanos = new HashMap<>();

    private final Set<Member> registering = new HashSet<>();
    private final Set<Member> probing = new HashSet<>();
    private final Patience patience = new Patience();
    private Map<Member, Entry> entries = Map.of();
    private volatile Set<Address> own = Set.of();
    private volatile LongSupplier revision = () -> 0;
    private List<EdgeMessage.Node> nodes = List.of();
    private @Nullable String leader;
    private long version;
    private boolean ticking;
    private boolean sending;

    /**
     * Stored under the address of the edge node.
     *
     * @param home the uid of a core node
     * @param registration new whenever the edge node may have missed messages
     */
    record Entry(Member edge, long home, long registration, boolean reachable) {
        static Entry parse(String address, String text) {
            List<String> words = List.of(text.split("\t"));
            return new Entry(
                    member(new EdgeMessage.Node(
                            address, Long.parseLong(words.get(0)), words.subList(4, words.size()), "Up", true)),
                    Long.parseLong(words.get(1)),
                    Long.parseLong(words.get(2)),
                    Boolean.parseBoolean(words.get(3)));
        }

        String key() {
            return edge.address().toString();
        }

        String text() {
            return edge.uniqueAddress().longUid() + "\t" + home + "\t" + registration + "\t" + reachable + "\t"
                    + String.join("\t", edge.getRoles());
        }
    }

    private EdgeRoster(ActorSystem<?> system) {
        this.system = system;
        replica = new CoreReplica(system);
        uid = Members.of(system).self().uniqueAddress().longUid();
        actor = SystemActors.tasks(system, "weir-edge-roster", SystemActors.membershipDispatcher(system));
    }

    /** Makes this core node accept edge nodes. Call once, before it joins. */
    public static void start(ActorSystem<?> system) {
        EdgeRoster roster = system.registerExtension(ID);
        ActorRef<Runnable> actor = roster.actor;
        ReplicaServer.start(system);
        SystemActors.receive(system, WIRE, actor, roster::onMessage);
        roster.replica.subscribe(KEY, all -> actor.tell(roster::reload));
        Members.onChange(system, () -> actor.tell(roster::membersChanged));
    }

    /** Sets the live revision, by which a returning edge node finds that it is behind. Core nodes only. */
    public static void announce(ActorSystem<?> system, LongSupplier revision) {
        system.registerExtension(ID).revision = revision;
    }

    /** The edge nodes whose home is this node. Any thread. */
    static Set<Address> edgesOf(ActorSystem<?> system) {
        return system.registerExtension(ID).own;
    }

    static EdgeMessage.Node node(Member member, boolean reachable) {
        return new EdgeMessage.Node(
                member.address().toString(),
                member.uniqueAddress().longUid(),
                List.copyOf(member.getRoles()),
                member.status().toString(),
                reachable);
    }

    static Member member(EdgeMessage.Node node) {
        MemberStatus status = Stream.of(
                        MemberStatus.joining(),
                        MemberStatus.weaklyUp(),
                        MemberStatus.up(),
                        MemberStatus.leaving(),
                        MemberStatus.exiting())
                .filter(known -> known.toString().equals(node.status()))
                .findFirst()
                .orElse(MemberStatus.down());
        return new Member(
                new UniqueAddress(AddressFromURIString.parse(node.address()), node.uid()),
                Integer.MAX_VALUE,
                status,
                CollectionConverters.asScala(node.roles()).toSet(),
                Version.Zero());
    }

    private void onMessage(EdgeMessage message) {
        if (message instanceof EdgeMessage.Find find) {
            send(AddressFromURIString.parse(find.edge()), rejection().orElseGet(() -> new EdgeMessage.Offer(self())));
        } else if (message instanceof EdgeMessage.Heartbeat heartbeat) {
            Member edge = member(heartbeat.edge());
            rejection().ifPresentOrElse(why -> send(edge.address(), why), () -> heard(edge, heartbeat.version()));
        } else if (message instanceof EdgeMessage.Leave leave) {
            Member edge = member(leave.edge());
            write(map -> map.remove(ReplicatedValue.self(system), edge.address().toString()))
                    .thenRun(() -> send(edge.address(), new EdgeMessage.Left(self())));
        }
    }

    private Optional<EdgeMessage> rejection() {
        Members members = Members.of(system);
        Optional<String> older = members.cores().stream()
                .filter(core -> !core.hasRole(CAPABILITY))
                .findFirst()
                .map(core ->
                        "the member " + Members.name(core) + " runs a release without edge nodes; update it first");
        return older.or(() -> members.isUp() ? Optional.empty() : Optional.of("it is starting or stopping"))
                .or(() -> members.seesMajority() ? Optional.empty() : Optional.of("it cannot reach a majority"))
                .map(reason -> new EdgeMessage.Rejected(self(), reason));
    }

    private void heard(Member edge, long knownVersion) {
        Entry entry = entries.get(edge);
        long now = System.nanoTime();
        Long before = heardNanos.put(edge, now);
        if (before != null && entry != null && entry.reachable) {
            patience.late(now - before - EdgeLink.HEARTBEAT.toNanos(), now);
        }
        if (registering.contains(edge)) {
            return;
        }
        if (entry != null && entry.home == uid && entry.reachable) {
            sendView(entry, knownVersion != version);
            return;
        }
        registering.add(edge);
        Entry next = new Entry(edge, uid, ThreadLocalRandom.current().nextLong(), true);
        // The edge node serves only after the other core nodes have its entry, so that their changes wait for it.
        write(map -> map.put(ReplicatedValue.self(system), next.key(), next.text()))
                .whenComplete((done, failure) -> actor.tell(() -> {
                    registering.remove(edge);
                    updateView();
                    if (entries.containsKey(edge)) {
                        sendView(entries.get(edge), true);
                    }
                }));
    }

    /** Completes after the result has been passed to the actor. */
    private CompletionStage<?> write(UnaryOperator<LWWMap<String, String>> change) {
        return replica.write(KEY, LWWMap.create(), Quorum.ALL, WRITE_TIMEOUT, change)
                .thenCompose(outcome -> reload());
    }

    /** Reads in one place, because a notification may be older than the result of a write. */
    private CompletionStage<?> reload() {
        return replica.read(KEY, Quorum.ONE, WRITE_TIMEOUT)
                .thenAccept(found -> found.value().ifPresent(all -> actor.tell(() -> hold(all.getEntries()))));
    }

    private void hold(Map<String, String> texts) {
        Map<Member, Entry> now = texts.entrySet().stream()
                .map(text -> Entry.parse(text.getKey(), text.getValue()))
                .collect(Collectors.toMap(Entry::edge, entry -> entry));
        if (now.equals(entries)) {
            return;
        }
        entries = now;
        own = now.values().stream()
                .filter(entry -> entry.home == uid)
                .map(entry -> entry.edge.address())
                .collect(Collectors.toUnmodifiableSet());
        Set<Member> unreachable = now.values().stream()
                .filter(entry -> !entry.reachable)
                .map(Entry::edge)
                .collect(Collectors.toSet());
        Members.extend(system, new Members(Members.of(system).self(), now.keySet(), unreachable, null));
    }

    private void membersChanged() {
        if (!ticking && !watched().isEmpty()) {
            scheduleTick();
        }
        if (!sending && !entries.isEmpty()) {
            sending = true;
            SystemActors.later(system, actor, SEND_DELAY, () -> {
                sending = false;
                updateView();
            });
        }
    }

    private void updateView() {
        Members members = Members.of(system);
        List<EdgeMessage.Node> now = members.all().stream()
                .map(member -> node(member, members.isReachable(member)))
                .toList();
        String leads = members.cores().stream()
                .filter(members::isLeader)
                .map(core -> core.address().toString())
                .findFirst()
                .orElse(null);
        if (now.equals(nodes) && Objects.equals(leads, leader)) {
            return;
        }
        nodes = now;
        leader = leads;
        version = ThreadLocalRandom.current().nextLong();
        Optional<EdgeMessage> rejection = rejection();
        for (Entry entry : watched()) {
            if (entry.home != uid) {
                send(entry.edge.address(), new EdgeMessage.Orphaned(entry.registration));
            } else if (rejection.isPresent()) {
                send(entry.edge.address(), rejection.get());
            } else if (entry.reachable && !registering.contains(entry.edge)) {
                sendView(entry, true);
            }
        }
    }

    private void sendView(Entry entry, boolean withMembers) {
        send(
                entry.edge.address(),
                new EdgeMessage.View(
                        self(), entry.registration, version, withMembers ? nodes : null, leader, revision.getAsLong()));
    }

    private List<Entry> watched() {
        Members members = Members.of(system);
        Set<Long> homes = members.voters().stream()
                .map(core -> core.uniqueAddress().longUid())
                .collect(Collectors.toSet());
        boolean adopts = members.leads() && members.seesMajority();
        return entries.values().stream()
                .filter(entry -> entry.home == uid || adopts && !homes.contains(entry.home))
                .toList();
    }

    private void scheduleTick() {
        ticking = true;
        long due = System.nanoTime() + TICK.toNanos();
        SystemActors.later(system, actor, PeriodicWork.register("edge-nodes", TICK), () -> tick(due));
    }

    private void tick(long dueNanos) {
        ticking = false;
        long now = System.nanoTime();
        List<Entry> watched = watched();
        // Silence means nothing if this node was held up itself, or is cut off.
        if (now - dueNanos > TICK.toNanos() || !Members.of(system).seesMajority()) {
            heardNanos.clear();
        }
        heardNanos.keySet().retainAll(watched.stream().map(Entry::edge).collect(Collectors.toSet()));
        watched.forEach(entry ->
                check(entry, now - heardNanos.computeIfAbsent(entry.edge, edge -> now), patience.extraNanos(now)));
        if (!watched.isEmpty()) {
            scheduleTick();
        }
    }

    private void check(Entry entry, long silentNanos, long extraNanos) {
        if (silentNanos > REMOVE_NANOS + 2 * extraNanos) {
            CutOffNodes.get(system).add(entry.edge);
            replace(entry, null);
            return;
        }
        if (silentNanos > UNREACHABLE_NANOS + extraNanos && entry.reachable) {
            replace(entry, new Entry(entry.edge, entry.home, entry.registration, false));
        }
        if (silentNanos > PROBE_NANOS && probing.add(entry.edge)) {
            CutOffNodes.probe(entry.edge)
                    .thenAccept(ended -> actor.tell(() -> {
                        probing.remove(entry.edge);
                        if (ended) {
                            replace(entry, null);
                        }
                    }));
        }
    }

    /** Does nothing if the edge node has registered again meanwhile. */
    private void replace(Entry seen, @Nullable Entry next) {
        SelfUniqueAddress self = ReplicatedValue.self(system);
        write(map -> {
            String text = map.getEntries().get(seen.key());
            if (text == null || Entry.parse(seen.key(), text).registration != seen.registration) {
                return map;
            }
            return next == null ? map.remove(self, seen.key()) : map.put(self, seen.key(), next.text());
        });
    }

    private String self() {
        return system.address().toString();
    }

    private void send(Address edge, EdgeMessage message) {
        SystemActors.on(system, edge, EdgeLink.WIRE).tell(message);
    }
}
