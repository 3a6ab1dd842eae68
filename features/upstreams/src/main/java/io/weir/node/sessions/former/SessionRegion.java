package io.weir.node.sessions.former;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.RegionMembers;
import io.weir.node.cluster.Wire;
import io.weir.node.control.session.PartitionEnvelope;
import io.weir.node.sessions.former.SessionPartition.SessionPartitionCommand;
import io.weir.node.state.NodeCalls;
import io.weir.protocol.cluster.SessionDeskMessage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;

/**
 * Places the sessions of a region, without sharding, which needs other regions. The first of its reachable members owns all
 * partitions, and the first three keep the copies that core nodes keep for the whole gateway. Thread-safe.
 */
final class SessionRegion {
    /** Ends the names of the region's actors, topics and file. */
    static final String SUFFIX = "-region";

    private static final String OWNER = "weir-session" + SUFFIX;
    private static final String DESK = "weir-session-wire" + SUFFIX;
    private static final int KEEPERS = 3;
    private static final Object RESIGN = new Object();

    private final ActorSystem<?> system;
    private final Wire<SessionDeskMessage> desks;
    private volatile Consumer<SessionDeskMessage> desk = _ -> {};

    /** Empty while this node is removed. */
    private volatile List<Member> ranked = List.of();

    SessionRegion(ActorSystem<?> system) {
        this.system = system;
        desks = Wire.open(system, DESK, message -> desk.accept(message));
    }

    /** Sets the receiver of the messages for this node's agent. */
    Wire<SessionDeskMessage> listen(Consumer<SessionDeskMessage> receiver) {
        desk = receiver;
        return desks;
    }

    /** Returns what supplies the actor that passes messages to the owners of their partitions. Call once. */
    Supplier<ActorRef<PartitionEnvelope>> start(IntFunction<Behavior<SessionPartitionCommand>> partition) {
        Wire<Object> hosts = Wire.host(system, OWNER, Behaviors.setup(_ -> host(partition)));
        Wire<PartitionEnvelope> proxy = Wire.open(
                system,
                OWNER + "-proxy",
                envelope -> ranked.stream()
                        .findFirst()
                        .ifPresent(owner -> hosts.on(owner.address()).tell(envelope)));
        Members.onChange(system, () -> {
            Members view = Members.of(system);
            ranked = view.isRemoved() ? List.of() : reachable(view);
            if (!isOwner()) {
                hosts.ref().tell(RESIGN);
            }
        });
        return proxy::ref;
    }

    private static List<Member> reachable(Members view) {
        return RegionMembers.ranked(view, Members.configuredRegion(view.self())).stream()
                .filter(view::isReachable)
                .toList();
    }

    private Behavior<Object> host(IntFunction<Behavior<SessionPartitionCommand>> partition) {
        Map<Integer, ActorRef<SessionPartitionCommand>> running = new HashMap<>();
        return Behaviors.receive((context, message) -> {
            if (!(message instanceof PartitionEnvelope envelope)) {
                running.values().forEach(context::stop);
                running.clear();
            } else if (isOwner()) {
                running.computeIfAbsent(
                                envelope.partition(),
                                number -> context.spawnAnonymous(Behaviors.supervise(partition.apply(number))
                                        .onFailure(SupervisorStrategy.restart())))
                        .tell(new SessionPartitionCommand.Wire(envelope.message()));
            }
            return Behaviors.same();
        });
    }

    private boolean isOwner() {
        return ranked.stream().limit(1).anyMatch(Members.of(system)::isSelf);
    }

    boolean hasOwner() {
        return !ranked.isEmpty();
    }

    boolean keepsCopies(NodeCalls.Node node) {
        return ranked.stream().limit(KEEPERS).map(Members::id).anyMatch(node.id()::equals);
    }

    SessionNodes agents() {
        List<ActorRef<SessionDeskMessage>> all =
                ranked.stream().map(member -> desks.on(member.address())).toList();
        int keepers = Math.min(KEEPERS, all.size());
        return new SessionNodes(all.subList(0, keepers), all.subList(keepers, all.size()));
    }
}
