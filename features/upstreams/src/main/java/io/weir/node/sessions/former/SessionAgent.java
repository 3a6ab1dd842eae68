package io.weir.node.sessions.former;

import io.weir.node.cluster.Members;
import io.weir.node.cluster.MessageParts;
import io.weir.node.cluster.Services;
import io.weir.node.cluster.Wire;
import io.weir.node.sessions.former.PartitionTable.SessionKey;
import io.weir.protocol.cluster.SessionDeskMessage;
import io.weir.protocol.cluster.SessionMessage;
import io.weir.protocol.cluster.SessionMessage.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.Member;
import org.jspecify.annotations.Nullable;

/** The actor for this node's session cache: reports usage to owners, replies to recalls and caches the owners' decisions. */
final class SessionAgent {
    static final ServiceKey<SessionDeskMessage> KEY = ServiceKey.create(SessionDeskMessage.class, "weir-session-desk");

    sealed interface Command {}

    record Received(SessionDeskMessage message) implements Command {}

    enum Own implements Command {
        TELL_USED,
        WAKE_OWNERS
    }

    private final ActorSystem<?> system;
    private final SessionCache cache;
    private final SessionCopies copies;
    private final Owners owners;
    private final Wire<SessionDeskMessage> wire;
    private final UseReports<Address> reports = new UseReports<>();

    /**
     * @param tell sends a message to the owner of a partition
     * @param local those on this node
     * @param cores the agents of the core nodes; none within a region, whose first member owns all partitions
     */
    record Owners(
            BiConsumer<Integer, SessionMessage> tell,
            OwnedSessions local,
            Supplier<List<ActorRef<SessionDeskMessage>>> cores) {}

    private SessionAgent(
            ActorSystem<?> system,
            SessionCache cache,
            SessionCopies copies,
            Owners owners,
            Wire<SessionDeskMessage> wire) {
        this.system = system;
        this.cache = cache;
        this.copies = copies;
        this.owners = owners;
        this.wire = wire;
    }

    /** @param region null for the whole gateway */
    static Behavior<Command> create(
            SessionCache cache, SessionCopies copies, @Nullable SessionRegion region, Owners owners) {
        return Behaviors.setup(context -> {
            ActorRef<Command> own = context.getSelf();
            Consumer<SessionDeskMessage> receiver = message -> own.tell(new Received(message));
            Wire<SessionDeskMessage> wire =
                    region != null ? region.listen(receiver) : Services.register(context.getSystem(), KEY, receiver);
            SessionAgent agent = new SessionAgent(context.getSystem(), cache, copies, owners, wire);
            return Behaviors.receive(Command.class)
                    .onMessage(Received.class, received -> agent.onMessage(received.message()))
                    .onMessageEquals(Own.WAKE_OWNERS, agent::wakeOwners)
                    .onMessageEquals(Own.TELL_USED, agent::reportUsed)
                    .build();
        });
    }

    private Behavior<Command> onMessage(SessionDeskMessage message) {
        switch (message) {
            case SessionDeskMessage.Recall recall -> recalled(recall, cache, wire.ref());
            case SessionDeskMessage.Used used -> passOn(used);
            case SessionDeskMessage.Hosts hosts ->
                reports.hostedBy(hosts.desk().path().address(), hosts.partitions());
            case SessionDeskMessage.Remember remember -> {
                copies.keep(remember.session());
                remember.owner().tell(new SessionMessage.Remembered(remember.number()));
            }
            case SessionDeskMessage.Lookup lookup -> {
                SessionKey key = new SessionKey(lookup.upstream(), lookup.key());
                cache.use(key, System.nanoTime());
                SessionCopies.Copy copy = copies.local(key);
                String endpoint = copy == null ? null : copy.endpoint();
                Session proposed = lookup.proposed();
                if (endpoint == null && proposed != null) {
                    endpoint = proposed.endpoint();
                    if (copies.admit(key)) {
                        copies.keep(proposed);
                        // A proposal that a partition has delayed may have lost already.
                        cache.reportSoon(key);
                    }
                }
                if (endpoint != null) {
                    lookup.replyTo().tell(new SessionMessage.Assigned(endpoint));
                }
            }
        }
        return Behaviors.same();
    }

    private static void recalled(
            SessionDeskMessage.Recall recall, SessionCache cache, ActorRef<SessionDeskMessage> self) {
        List<List<Session>> parts =
                MessageParts.of(cache.ofPartition(recall.partition(), System.nanoTime()), SessionAgent::textBytes);
        for (int i = 0; i < parts.size(); i++) {
            recall.owner().tell(new SessionMessage.Recalled(parts.get(i), i == parts.size() - 1, self));
        }
    }

    private Behavior<Command> reportUsed() {
        ActorRef<SessionDeskMessage> self = wire.ref();
        Map<Address, ActorRef<SessionDeskMessage>> cores = takingBundles();
        var plan = reports.plan(cache.usedSinceLastCall(System.nanoTime()), cores.keySet());
        plan.single().forEach((partition, used) -> refresh(partition, used, self));
        cores.forEach((address, core) -> Stream.ofNullable(plan.bundles().get(address))
                .flatMap(used -> MessageParts.of(used, SessionAgent::textBytes).stream())
                .forEach(part -> core.tell(new SessionDeskMessage.Used(part, self))));
        return Behaviors.same();
    }

    /** The other core nodes that this one reaches. */
    private Map<Address, ActorRef<SessionDeskMessage>> takingBundles() {
        Members members = Members.of(system);
        Set<Address> active = members.active().stream()
                .filter(member -> !members.isSelf(member))
                .map(Member::address)
                .collect(Collectors.toSet());
        return owners.cores().get().stream()
                .filter(core -> active.contains(core.path().address()))
                .collect(Collectors.toMap(core -> core.path().address(), core -> core, (one, _) -> one));
    }

    private void passOn(SessionDeskMessage.Used used) {
        used.sessions().stream()
                .collect(
                        Collectors.groupingBy(session -> new SessionKey(session.upstream(), session.key()).partition()))
                .forEach((partition, sessions) ->
                        owners.tell().accept(partition, new SessionMessage.Refresh(sessions, used.desk())));
        used.desk().tell(new SessionDeskMessage.Hosts(owners.local().partitions(), wire.ref()));
    }

    private void refresh(int partition, List<Session> used, ActorRef<SessionDeskMessage> self) {
        MessageParts.of(used, SessionAgent::textBytes)
                .forEach(part -> owners.tell().accept(partition, new SessionMessage.Refresh(part, self)));
    }

    /** A partition that has moved starts with its next message, and lists nothing until then. */
    private Behavior<Command> wakeOwners() {
        cache.partitions().forEach(partition -> refresh(partition, List.of(), wire.ref()));
        return Behaviors.same();
    }

    static int textBytes(Session session) {
        return MessageParts.bytes(session.upstream())
                + MessageParts.bytes(session.key())
                + MessageParts.bytes(session.endpoint());
    }

    /** The tables of the partitions that this node owns now, for the admin API. Thread-safe. */
    static final class OwnedSessions {
        private final ConcurrentHashMap<Integer, PartitionTable> tables = new ConcurrentHashMap<>();

        private final Runnable onChange;

        OwnedSessions(Runnable onChange) {
            this.onChange = onChange;
        }

        /** A table has got a session. */
        void changed() {
            onChange.run();
        }

        void expire(long nowNanos) {
            tables.values().forEach(table -> table.expire(nowNanos));
        }

        List<Integer> partitions() {
            return List.copyOf(tables.keySet());
        }

        void add(int partition, PartitionTable table) {
            tables.put(partition, table);
        }

        void remove(int partition, PartitionTable table) {
            tables.remove(partition, table);
        }

        SessionDeskMessage.Owned list(String upstream, int max) {
            long count = 0;
            List<Session> sessions = new ArrayList<>();
            for (PartitionTable table : tables.values()) {
                count += table.count(upstream);
                table.list(upstream, max - sessions.size())
                        .forEach(entry -> sessions.add(new Session(upstream, entry.getKey(), entry.getValue(), 0)));
            }
            return new SessionDeskMessage.Owned(count, sessions);
        }

        /** All assignments of all owned partitions. */
        long size() {
            return tables.values().stream().mapToLong(PartitionTable::size).sum();
        }
    }
}
