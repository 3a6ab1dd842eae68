package io.weir.node.versions;

import io.weir.config.model.EnumNames;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.MessageParts;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.SystemActors;
import io.weir.node.versions.TrafficService.VersionCallers;
import io.weir.node.versions.TrafficService.VersionCallers.Caller;
import io.weir.node.versions.TrafficService.VersionCallers.Kind;
import io.weir.protocol.cluster.TrafficMessage;
import io.weir.protocol.cluster.TrafficMessage.Told;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;

/**
 * Collects traffic counts from all members. Reports are also fetched and cached every minute, so a dead node loses at
 * most its last minute. Thread-safe.
 */
public final class ClusterTraffic implements TrafficService {
    private static final String WIRE = "weir-traffic-wire";
    private static final Duration BOUND = Duration.ofSeconds(1);
    private static final Duration EVERY = Duration.ofMinutes(1);
    private static final int MAX_NODES = 64;

    private final ActorSystem<?> system;
    private final Map<String, Told> last = new ConcurrentHashMap<>();

    private ClusterTraffic(ActorSystem<?> system) {
        this.system = system;
    }

    /** Call before the node joins. */
    public static ClusterTraffic start(ActorSystem<?> system, VersionCallers own) {
        ClusterTraffic traffic = new ClusterTraffic(system);
        system.systemActorOf(wire(own), WIRE, Props.empty());
        Periodic.start(system, "version-callers", EVERY, traffic::traffic);
        return traffic;
    }

    private static Behavior<TrafficMessage> wire(VersionCallers own) {
        return Behaviors.receive(TrafficMessage.class)
                .onMessage(TrafficMessage.Ask.class, ask -> {
                    ask.replyTo().tell(told(own));
                    return Behaviors.same();
                })
                .build();
    }

    private static Told told(VersionCallers own) {
        // Most recent callers first.
        List<TrafficMessage.Caller> callers = own.callers().stream()
                .map(caller -> new TrafficMessage.Caller(
                        caller.version(),
                        EnumNames.of(caller.kind()),
                        caller.name(),
                        caller.hour(),
                        caller.day(),
                        caller.total(),
                        caller.seen().toEpochMilli()))
                .toList();
        return new Told(
                own.since().toEpochMilli(),
                MessageParts.first(
                        callers, caller -> MessageParts.bytes(caller.version()) + MessageParts.bytes(caller.name())));
    }

    @Override
    public CompletionStage<Traffic> traffic() {
        Map<String, CompletableFuture<Boolean>> asked = new TreeMap<>();
        Members.of(system).expected().forEach(member -> asked.put(Members.name(member), ask(member)));
        return CompletableFuture.allOf(asked.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> concluded(asked));
    }

    private CompletableFuture<Boolean> ask(Member member) {
        ActorRef<TrafficMessage> there = SystemActors.on(system, member.address(), WIRE);
        CompletionStage<Told> told = AskPattern.ask(
                there, (ActorRef<Told> replyTo) -> new TrafficMessage.Ask(replyTo), BOUND, system.scheduler());
        return told.handle((reply, failure) -> reply != null && keep(Members.name(member), reply))
                .toCompletableFuture();
    }

    private boolean keep(String node, Told told) {
        if (last.size() >= MAX_NODES && !last.containsKey(node)) {
            last.keySet().stream().findFirst().ifPresent(last::remove);
        }
        last.put(node, told);
        return true;
    }

    private Traffic concluded(Map<String, CompletableFuture<Boolean>> asked) {
        List<String> missing = new ArrayList<>();
        asked.forEach((name, replied) -> {
            if (!replied.join()) {
                missing.add(name);
            }
        });
        List<NodeTraffic> nodes = new ArrayList<>();
        new TreeMap<>(last)
                .forEach((name, told) -> nodes.add(new NodeTraffic(
                        name,
                        Instant.ofEpochMilli(told.sinceMillis()),
                        asked.containsKey(name),
                        told.callers().stream().map(ClusterTraffic::caller).toList())));
        return new Traffic(nodes, missing);
    }

    private static Caller caller(TrafficMessage.Caller caller) {
        Kind kind =
                switch (caller.kind()) {
                    case "consumer" -> Kind.CONSUMER;
                    case "network" -> Kind.NETWORK;
                    default -> Kind.OTHER;
                };
        return new Caller(
                caller.version(),
                kind,
                caller.name(),
                caller.hour(),
                caller.day(),
                caller.total(),
                Instant.ofEpochMilli(caller.seenMillis()));
    }
}
