package io.weir.node.cluster;

import io.weir.protocol.cluster.EdgeMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The membership of an edge node. It finds a core node as its {@link Home}, sends it a heartbeat each second, and receives the
 * members from it. It changes its home when that one fails, and so also follows core nodes that form a new cluster. Confined to
 * one actor.
 */
public final class EdgeLink {
    static final String WIRE = "weir-home";

    private static final Logger LOG = LoggerFactory.getLogger(EdgeLink.class);
    static final Duration HEARTBEAT = Duration.ofSeconds(1);

    /** After one heartbeat without a reply, the other core nodes are asked. */
    private static final long SEARCH_NANOS = Duration.ofMillis(1500).toNanos();

    /** More time for the first registration, which is slow on nodes that have just started. */
    private static final long FIRST_VIEW_NANOS = Duration.ofSeconds(5).toNanos();

    private static final long ISOLATED_NANOS = Duration.ofMillis(3500).toNanos();
    /** Shorter than the silence after which changes no longer wait for an edge node. */
    private static final long AWAY_NANOS = Duration.ofMillis(2500).toNanos();

    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(5);

    /** A search asks with each heartbeat at first, and then with every fifth. */
    private static final int EAGER_SEARCHES = 60;

    /** The same before the first home. Many edge nodes that start together must not keep the core nodes from forming a cluster. */
    private static final int FIRST_EAGER_SEARCHES = 2;

    private final ActorSystem<?> system;
    private final ActorRef<Runnable> actor;
    private final Supplier<CompletionStage<List<Address>>> seeds;
    private final Home home;
    private final Member self;

    private final CompletableFuture<Done> left = new CompletableFuture<>();
    private final Set<String> logged = new HashSet<>();
    private final Patience patience = new Patience();

    /** Gets the heartbeats. It is the home once it has replied with a view. */
    private @Nullable Address chosen;

    private long chosenNanos;
    private long viewNanos;
    private long tickNanos = System.nanoTime();
    private long registration;
    private long version;
    private int searches;
    private boolean leaving;

    private EdgeLink(ActorSystem<?> system, Supplier<CompletionStage<List<Address>>> seeds) {
        this.system = system;
        this.seeds = seeds;
        home = Home.get(system);
        self = withStatus(Members.of(system).self(), MemberStatus.up());
        actor = SystemActors.tasks(system, "weir-edge-link", SystemActors.membershipDispatcher(system));
    }

    /**
     * Call once.
     *
     * @param seeds addresses of core nodes; must not block
     */
    public static void join(ActorSystem<?> system, Supplier<CompletionStage<List<Address>>> seeds) {
        EdgeLink link = new EdgeLink(system, seeds);
        EdgeReplica.get(system);
        SystemActors.receive(system, WIRE, link.actor, link::onMessage);
        Periodic.start(
                system,
                "edge-heartbeat",
                Duration.ZERO,
                HEARTBEAT,
                () -> link.actor.tell(link::tick),
                system.dispatchers().lookup(SystemActors.membershipDispatcher(system)));
        CoordinatedShutdown.get(system.classicSystem())
                .addTask(CoordinatedShutdown.PhaseClusterLeave(), "weir-edge-leave", () -> {
                    link.actor.tell(link::leave);
                    return link.left.completeOnTimeout(Done.getInstance(), 2, TimeUnit.SECONDS);
                });
    }

    /** Sets what runs when this node has a home again after it may have been left out of changes. It must not block. */
    public static void onReconnect(ActorSystem<?> system, Runnable listener) {
        Home.get(system).onReconnect = listener;
    }

    /** Whether the home is known to have entries that this node lacks, or a later revision. False on a core node. */
    public static boolean isBehind(ActorSystem<?> system, long revision) {
        Home home = Home.get(system);
        return !home.differing.isEmpty() || home.revision > revision;
    }

    private static Member withStatus(Member member, MemberStatus status) {
        return new Member(member.uniqueAddress(), member.upNumber(), status, member.roles(), member.appVersion());
    }

    private void tick() {
        long now = System.nanoTime();
        // The silence of the home means nothing while this node was held up itself.
        long late = Math.max(0, now - tickNanos - HEARTBEAT.toNanos());
        chosenNanos = Math.min(now, chosenNanos + late);
        viewNanos = Math.min(now, viewNanos + late);
        tickNanos = now;
        if (leaving) {
            return;
        }
        heartbeat();
        if (home.address().isPresent() && now - viewNanos > ISOLATED_NANOS) {
            isolate();
        }
        if (needsHome(now)) {
            if (searches < (Members.of(system).cores().isEmpty() ? FIRST_EAGER_SEARCHES : EAGER_SEARCHES)
                    || searches % 5 == 0) {
                search();
            }
            searches++;
        }
    }

    /** A change of the home is costly, so one that is only slow is kept. */
    private boolean needsHome(long now) {
        Members members = Members.of(system);
        boolean ended = members.cores().stream()
                .anyMatch(
                        core -> core.address().equals(chosen) && members.ended().contains(Members.id(core)));
        long extra = members.cores().isEmpty() ? FIRST_VIEW_NANOS : patience.extraNanos(now);
        return chosen == null || now - chosenNanos > SEARCH_NANOS + (ended ? 0 : extra);
    }

    private void heartbeat() {
        if (chosen != null) {
            send(chosen, new EdgeMessage.Heartbeat(EdgeRoster.node(self, true), version));
        }
    }

    private void isolate() {
        Members last = Members.of(system);
        version = 0;
        Members.extend(system, new Members(self, last.all(), Set.copyOf(last.others()), null));
        home.set(Optional.empty());
    }

    private void search() {
        List<Address> known =
                Members.of(system).cores().stream().map(Member::address).toList();
        known.forEach(this::ask);
        seeds.get().thenAccept(found -> found.stream()
                .filter(seed -> !known.contains(seed) && !seed.equals(self.address()))
                .forEach(this::ask));
    }

    /** Checks first that the node can read an {@link EdgeMessage}. Any thread. */
    private void ask(Address node) {
        Patterns.ask(
                        Adapter.toClassic(system).actorSelection(SystemActors.path(node, EdgeRoster.WIRE)),
                        new Identify(WIRE),
                        IDENTIFY_TIMEOUT)
                .thenAccept(reply -> {
                    if (reply instanceof ActorIdentity identity
                            && identity.getActorRef().isPresent()) {
                        send(node, new EdgeMessage.Find(self.address().toString()));
                    } else {
                        actor.tell(() -> rejected(
                                node, "it is starting, is an edge node, or runs a release without edge nodes"));
                    }
                });
    }

    private void onMessage(EdgeMessage message) {
        if (message instanceof EdgeMessage.Left) {
            left.complete(Done.getInstance());
        } else if (leaving) {
            return;
        } else if (message instanceof EdgeMessage.Offer offer) {
            offered(AddressFromURIString.parse(offer.core()));
        } else if (message instanceof EdgeMessage.Rejected rejected) {
            rejected(AddressFromURIString.parse(rejected.core()), rejected.reason());
        } else if (message instanceof EdgeMessage.Orphaned orphaned) {
            if (registration == orphaned.registration() && home.address().equals(Optional.ofNullable(chosen))) {
                chosen = null;
                search();
            }
        } else if (message instanceof EdgeMessage.View view
                && chosen != null
                && view.core().equals(chosen.toString())) {
            hold(chosen, view);
        }
    }

    private void offered(Address core) {
        long now = System.nanoTime();
        if (needsHome(now)) {
            chosen = core;
            chosenNanos = now;
            version = 0;
            heartbeat();
        }
    }

    private void rejected(Address core, String reason) {
        if (core.equals(chosen)) {
            chosen = null;
            search();
        }
        if (home.address().isEmpty() && searches > 2 && logged.add(core + reason)) {
            LOG.warn("{} does not accept this edge node: {}. Trying again", Members.hostPort(core), reason);
        }
    }

    private void hold(Address core, EdgeMessage.View view) {
        chosenNanos = System.nanoTime();
        boolean wasAway = home.address().isEmpty() || chosenNanos - viewNanos > AWAY_NANOS;
        if (home.is(view.core())) {
            patience.late(chosenNanos - viewNanos - HEARTBEAT.toNanos(), chosenNanos);
        }
        viewNanos = chosenNanos;
        home.revision = view.revision();
        List<EdgeMessage.Node> nodes = view.members();
        if (nodes == null && version != view.version()) {
            return; // the reply to a heartbeat from before the isolation
        }
        // Before the members, so that a node that is up has a home.
        if (!home.is(view.core()) || registration != view.registration()) {
            registration = view.registration();
            home.set(Optional.of(core));
            if (wasAway) {
                home.onReconnect.run();
            }
        }
        if (nodes != null) {
            version = view.version();
            publish(nodes, view.leader());
        }
        searches = 0;
        logged.clear();
    }

    private void publish(List<EdgeMessage.Node> nodes, @Nullable String leader) {
        List<Member> all = new ArrayList<>(List.of(self));
        Set<Member> unreachable = new HashSet<>();
        for (EdgeMessage.Node node : nodes) {
            Member member = EdgeRoster.member(node);
            if (!member.address().equals(self.address())) {
                all.add(member);
                if (!node.reachable()) {
                    unreachable.add(member);
                }
            }
        }
        Members.extend(
                system,
                new Members(self, all, unreachable, leader == null ? null : AddressFromURIString.parse(leader)));
    }

    private void leave() {
        leaving = true;
        Member gone = withStatus(self, MemberStatus.exiting());
        Members last = Members.of(system);
        List<Member> all = new ArrayList<>(last.others());
        all.add(gone);
        Set<Member> unreachable =
                all.stream().filter(member -> !last.isReachable(member)).collect(Collectors.toSet());
        Members.extend(system, new Members(gone, all, unreachable, null));
        if (chosen == null || home.address().isEmpty()) {
            left.complete(Done.getInstance());
        } else {
            send(chosen, new EdgeMessage.Leave(EdgeRoster.node(self, true)));
        }
    }

    private void send(Address core, EdgeMessage message) {
        SystemActors.on(system, core, EdgeRoster.WIRE).tell(message);
    }
}
