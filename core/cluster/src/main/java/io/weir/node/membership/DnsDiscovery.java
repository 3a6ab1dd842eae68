package io.weir.node.membership;

import io.weir.config.model.HostPort;
import io.weir.node.cluster.NodeScope;
import io.weir.node.membership.SeedBootstrap.ClusterFormation;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.JoinSeedNodes;

/** Discovers other nodes through a DNS name, and stops once this node has joined. */
final class DnsDiscovery {
    private static final Duration EVERY = Duration.ofSeconds(1);

    private final HostPort self;
    private final DnsNames names;
    private final Duration formAfter;
    private final Contacts contacts;

    DnsDiscovery(HostPort self, DnsNames names, Duration formAfter, Contacts contacts) {
        this.contacts = contacts;
        this.self = self;
        this.names = names;
        this.formAfter = formAfter;
    }

    sealed interface Command {
        enum Look implements Command {
            NOW
        }

        record Found(List<InetAddress> addresses) implements Command {}
    }

    Behavior<Command> behavior() {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            context.getLog().info("Looking for the cluster behind {}", names);
            context.getSelf().tell(Command.Look.NOW);
            return looking(context, timers, NodeScope.clock(context.getSystem()).nanos(), List.of());
        }));
    }

    /**
     * Formats IPv6 with {@code ::}, as Kubernetes does and Java does not. A node only accepts messages for the exact
     * spelling of its own address.
     */
    static String text(InetAddress address) {
        String text = address.getHostAddress().replaceFirst("%.*", "");
        if (address instanceof Inet6Address) {
            for (int zeros = 8; zeros > 1; zeros--) {
                Matcher run =
                        Pattern.compile("(^|:)0(:0){" + (zeros - 1) + "}(:|$)").matcher(text);
                if (run.find()) {
                    return text.substring(0, run.start()) + "::" + text.substring(run.end());
                }
            }
        }
        return text;
    }

    /**
     * Only core nodes can admit this one, and the cluster may have chosen none of those behind the name.
     *
     * @param referred the core nodes that a member has named
     * @param knowsCluster if so, this node only joins
     */
    static List<Address> seeds(HostPort self, List<HostPort> found, List<Address> referred, boolean knowsCluster) {
        Address own = Membership.addressOf(self);
        return Stream.concat(
                        found.stream().map(Membership::addressOf).filter(seed -> !knowsCluster || !seed.equals(own)),
                        referred.stream().filter(core -> !core.equals(own)))
                .distinct()
                .toList();
    }

    /** @param asked the members already being contacted */
    private Behavior<Command> looking(
            ActorContext<Command> context, TimerScheduler<Command> timers, long sinceNanos, List<Address> asked) {
        Cluster cluster = Cluster.get(context.getSystem());
        return Behaviors.receive(Command.class)
                .onMessage(Command.Look.class, _ -> {
                    if (!cluster.selfMember().status().equals(MemberStatus.removed())) {
                        return Behaviors.stopped();
                    }
                    context.pipeToSelf(
                            names.lookup(),
                            (found, failure) ->
                                    new Command.Found(failure == null && found != null ? found : List.of()));
                    return Behaviors.same();
                })
                .onMessage(Command.Found.class, found -> {
                    timers.startSingleTimer(Command.Look.NOW, EVERY);
                    List<HostPort> nodes = found.addresses().stream()
                            .map(address -> new HostPort(text(address), self.port()))
                            .toList();
                    Duration waited = Duration.ofNanos(
                            NodeScope.clock(context.getSystem()).nanos() - sinceNanos);
                    List<Address> seeds = seeds(
                            self,
                            ClusterFormation.seeds(self, nodes, waited, formAfter),
                            contacts.referred(),
                            contacts.knowsCluster());
                    // Contacting the same members again would restart the join attempt.
                    if (seeds.isEmpty() || seeds.equals(asked)) {
                        return Behaviors.same();
                    }
                    cluster.manager().tell(new JoinSeedNodes(seeds));
                    return looking(context, timers, sinceNanos, seeds);
                })
                .build();
    }

    /** Resolves a DNS name. */
    static final class DnsNames {
        private final String name;
        private final Executor blocking;

        DnsNames(String name, Executor blocking) {
            this.name = name;
            this.blocking = blocking;
        }

        /** Lowest first; empty while the name does not exist. */
        CompletionStage<List<InetAddress>> lookup() {
            return CompletableFuture.supplyAsync(
                    () -> {
                        try {
                            return Arrays.stream(InetAddress.getAllByName(name))
                                    .distinct()
                                    .sorted(Comparator.comparing(
                                            InetAddress::getAddress,
                                            Comparator.<byte[]>comparingInt(bytes -> bytes.length)
                                                    .thenComparing(Arrays::compareUnsigned)))
                                    .toList();
                        } catch (UnknownHostException _) {
                            return List.of();
                        }
                    },
                    blocking);
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
