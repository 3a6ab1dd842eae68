package io.weir.node.cluster;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.Member;

/**
 * Finds one actor on each member. Core nodes find each other through the receptionist. It does not
 * reach edge nodes, so the actor also has a name. An actor that is found by name may not have started yet.
 */
public final class Services {
    private static final AtomicLong SUBSCRIBERS = new AtomicLong();

    private Services() {}

    /**
     * Once for each key and node.
     *
     * @param receiver see {@link Wire#open}
     */
    public static <T> Wire<T> register(ActorSystem<?> system, ServiceKey<T> key, Consumer<T> receiver) {
        Wire<T> wire = new Wire<>(system, name(key));
        MemberSystem.forEach(system, member -> {
            ActorRef<T> service = member.systemActorOf(Wire.forwarding(system, receiver), name(key), Props.empty());
            wire.set(service);
            CoreRole.onTake(member, () -> member.receptionist().tell(Receptionist.register(key, service)));
        });
        return wire;
    }

    /**
     * Calls the listener with the actors of all members, this one included, whenever they change. There are none while this node is
     * removed. One call at a time.
     */
    public static <T> void subscribe(ActorSystem<?> system, ServiceKey<T> key, Consumer<Set<ActorRef<T>>> listener) {
        Directory<T> directory = new Directory<>(system, key, listener);
        Behavior<Receptionist.Listing> listings = Behaviors.receiveMessage(listing -> {
            directory.listed(listing.getServiceInstances(key));
            return Behaviors.same();
        });
        String name = key.id() + "-listings-" + SUBSCRIBERS.incrementAndGet();
        MemberSystem.forEach(system, member -> {
            directory.listed(Set.of());
            CoreRole.onTake(
                    member,
                    () -> member.receptionist()
                            .tell(Receptionist.subscribe(key, member.systemActorOf(listings, name, Props.empty()))));
        });
        Members.onChange(system, directory::publish);
    }

    private static String name(ServiceKey<?> key) {
        return key.id() + "-service";
    }

    private static final class Directory<T> {
        private final ActorSystem<?> system;
        private final ServiceKey<T> key;
        private final Consumer<Set<ActorRef<T>>> listener;
        private Set<ActorRef<T>> listed = Set.of();
        private Set<ActorRef<T>> published = Set.of();

        Directory(ActorSystem<?> system, ServiceKey<T> key, Consumer<Set<ActorRef<T>>> listener) {
            this.system = system;
            this.key = key;
            this.listener = listener;
        }

        synchronized void listed(Set<ActorRef<T>> services) {
            listed = services;
            publish();
        }

        synchronized void publish() {
            Members members = Members.of(system);
            Set<ActorRef<T>> all = members.isRemoved() ? Set.of() : find(members, MemberSystem.of(system));
            if (!all.equals(published)) {
                published = Set.copyOf(all);
                listener.accept(published);
            }
        }

        private Set<ActorRef<T>> find(Members members, ActorSystem<?> own) {
            Set<ActorRef<T>> all = new HashSet<>(listed);
            Set<Address> found = listed.stream()
                    .map(service -> service.path().address())
                    .map(address -> address.hasGlobalScope() ? address : own.address())
                    .collect(Collectors.toSet());
            for (Member member : members.serving()) {
                // The listing of a core node comes by gossip, seconds after the node is up.
                if (!found.contains(member.address()) && members.isReachable(member)) {
                    all.add(SystemActors.on(own, member.address(), name(key)));
                }
            }
            return all;
        }
    }
}
