package io.weir.node.cluster;

import io.weir.node.support.RepeatedTask;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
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

/**
 * The members as this node sees them at one moment. Every definition of who counts is a query of this class. Lists are in the
 * order of the addresses. Immutable.
 */
public final class Members {
    /** A member's name travels as one of its roles. */
    public static final String NAME_ROLE = "name:";

    /** The member sends on change and expects the same. Nodes of release 0.2.0 lack it, and need messages at a fixed rate. */
    public static final String QUIET_ROLE = "quiet";

    private static final ExtensionId<Watch> WATCH = new ExtensionId<>() {
        @Override
        public Watch createExtension(ActorSystem<?> system) {
            return new Watch(system);
        }
    };

    private final Member self;
    private final CurrentClusterState state;

    private Members(Cluster cluster) {
        self = cluster.selfMember();
        state = cluster.state();
    }

    /** The current view. Any thread, never blocks. */
    public static Members of(ActorSystem<?> system) {
        return new Members(Cluster.get(system));
    }

    /** Runs the listener now, and whenever {@link #of} may return something new. It must be thread-safe and must not block. */
    public static void onChange(ActorSystem<?> system, Runnable listener) {
        system.registerExtension(WATCH).listeners.add(new RepeatedTask("members", listener));
        listener.run();
    }

    /** For those that need every single event, which {@link #onChange} may merge. */
    static <E extends ClusterDomainEvent> void onEvent(
            ActorSystem<?> system, String actorName, Class<E> type, Consumer<E> listener) {
        Behavior<E> watch = Behaviors.setup(context -> {
            Cluster.get(system).subscriptions().tell(Subscribe.create(context.getSelf(), type));
            return Behaviors.receiveMessage(event -> {
                listener.accept(event);
                return Behaviors.same();
            });
        });
        system.systemActorOf(watch, actorName, Props.empty());
    }

    public Member self() {
        return self;
    }

    public boolean isSelf(Member member) {
        return member.uniqueAddress().equals(self.uniqueAddress());
    }

    public boolean isReachable(Member member) {
        return !state.unreachable().contains(member);
    }

    /** In any status, reachable or not; without this node until it has begun to join. */
    public List<Member> all() {
        return where(member -> true);
    }

    /** The size of {@link #all}. */
    public int count() {
        return state.members().size();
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

    /** Up or leaving. They count in the quorums of distributed data, and reply to {@link NodeCalls}. */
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

    /** Reachable and not down. A vote waits for them. */
    public List<Member> voters() {
        return where(member -> isReachable(member) && !is(member, MemberStatus.down()));
    }

    /** Whether this node is up and not leaving. */
    public boolean isUp() {
        return is(self, MemberStatus.up());
    }

    public boolean isServing() {
        return serves(self);
    }

    /** Whether this node is leaving, exiting or down. */
    public boolean isDeparting() {
        return is(self, MemberStatus.leaving()) || is(self, MemberStatus.exiting()) || is(self, MemberStatus.down());
    }

    /** Whether this node does the work that one node does for all. Each side of a partition has a leader. */
    public boolean leads() {
        return isLeader(self);
    }

    boolean isLeader(Member member) {
        return member.address().equals(state.getLeader());
    }

    /** Whether more than half of {@link #all} are reachable. Neither half of an even split has a majority. */
    public boolean seesMajority() {
        return reachable().size() * 2 > count();
    }

    /** Whether this node is on the side of a partition that loses. Of two halves, the one with the lowest address wins. */
    public boolean isIsolated() {
        int twice = reachable().size() * 2;
        return twice < count() || twice == count() && twice > 0 && !isReachable(all().get(0));
    }

    /** The member's {@code weir.node.name}. */
    public static Optional<String> configuredName(Member member) {
        return member.getRoles().stream()
                .filter(role -> role.startsWith(NAME_ROLE))
                .map(role -> role.substring(NAME_ROLE.length()))
                .findFirst();
    }

    /** The configured name, or else {@code host:port}. */
    public static String name(Member member) {
        return configuredName(member).orElseGet(() -> hostPort(member.address()));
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
        return StreamSupport.stream(state.getMembers().spliterator(), false)
                .filter(counts)
                .toList();
    }

    private static boolean serves(Member member) {
        return is(member, MemberStatus.up()) || is(member, MemberStatus.leaving());
    }

    private static boolean is(Member member, MemberStatus status) {
        return member.status().equals(status);
    }

    /** Calls the listeners. An event can arrive before its effect can be read, so a timer checks again. */
    private static final class Watch implements Extension {
        private static final Duration CHECK_AGAIN = Duration.ofMillis(200);

        private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
        private final Cluster cluster;
        private @Nullable CurrentClusterState announced;

        Watch(ActorSystem<?> system) {
            cluster = Cluster.get(system);
            onEvent(system, "weir-members", ClusterDomainEvent.class, event -> check());
            Periodic.start(system, "members", CHECK_AGAIN, this::check);
        }

        /** Compares by identity: between two equal states there may have been another, which a listener has read. */
        @SuppressWarnings("ReferenceEquality")
        private synchronized void check() {
            CurrentClusterState now = cluster.state();
            if (now != announced) {
                announced = now;
                listeners.forEach(Runnable::run);
            }
        }
    }
}
