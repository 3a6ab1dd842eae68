package io.weir.node.versions;

import io.weir.config.model.EnumNames;
import io.weir.node.cluster.ClusterCalls;
import io.weir.node.cluster.CursorPull;
import io.weir.node.cluster.GuestRelay;
import io.weir.node.cluster.MessageParts;
import io.weir.node.cluster.Periodic;
import io.weir.node.cluster.Wire;
import io.weir.node.state.NodeCalls;
import io.weir.node.versions.TrafficService.VersionCallers;
import io.weir.node.versions.TrafficService.VersionCallers.Caller;
import io.weir.node.versions.TrafficService.VersionCallers.Kind;
import io.weir.protocol.cluster.TrafficMessage;
import io.weir.protocol.cluster.TrafficMessage.Told;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Collects traffic counts from all members. The core nodes also fetch those that have changed every minute, so a dead node
 * loses at most its last minute. Thread-safe.
 */
public final class ClusterTraffic implements TrafficService {
    private static final String WIRE = "weir-traffic-wire";

    /** A member that does not reply within it is reported as missing. */
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration READ_COUNTERS = Duration.ofSeconds(5);
    private static final int MAX_FORMER_NODES = 64;

    private static final NodeCalls.Topic<Boolean, Traffic> REPORT =
            new NodeCalls.Topic<>("version-callers-report", Boolean.class, Traffic.class);

    private final ClusterCalls calls;
    private final VersionCallers own;
    private final Map<String, Told> last = new ConcurrentSkipListMap<>();
    private final CursorPull<String> copies;
    private final Function<Boolean, CompletionStage<Traffic>> report;

    /** Call before the node joins. */
    public ClusterTraffic(ActorSystem<?> system, ClusterCalls calls, VersionCallers own) {
        this.calls = calls;
        this.own = own;
        Wire.host(system, WIRE, wire(system, own));
        // A node's report is always fetched whole, so there is no cursor.
        CursorPull.Settings<String> settings = new CursorPull.Settings<>(
                "version-callers", "version-callers-sync", "", Duration.ofMinutes(1), REPLY_TIMEOUT, false);
        copies = new CursorPull<>(settings, calls, Periodic.scheduler(system), new Copy());
        report = calls.onCore(REPORT, _ -> copies.pullAll(false).thenApply(this::concluded));
        if (calls.isCore()) { // an edge node has nothing to announce before its first count
            copies.start();
        }
        own.onRequest(Periodic.onDemand(system, "api-version-counts", READ_COUNTERS, () -> {
            boolean counted = own.read();
            if (counted) {
                copies.start();
                copies.changed();
            }
            return counted;
        })::wake);
    }

    /** Hands the counts to the core nodes, before this one leaves. Never fails. */
    public CompletionStage<List<String>> handOver() {
        return copies.handOver();
    }

    /** See {@link CursorPull#catchUp}. */
    public CompletionStage<?> catchUp() {
        copies.start();
        return copies.catchUp();
    }

    private static Behavior<TrafficMessage> wire(ActorSystem<?> system, VersionCallers own) {
        return Behaviors.receive(TrafficMessage.class)
                .onMessage(TrafficMessage.Ask.class, ask -> {
                    GuestRelay.tell(system, ask.replyTo(), reply(own));
                    return Behaviors.same();
                })
                .build();
    }

    private static Told reply(VersionCallers own) {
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
        return report.apply(true);
    }

    private final class Copy implements CursorPull.Store<String> {
        @Override
        public CompletionStage<CursorPull.Page<String>> pull(String node, String cursor, int page) {
            return calls.<TrafficMessage, Told>ask(node, WIRE, TrafficMessage.Ask::new, REPLY_TIMEOUT)
                    .thenApply(reply -> {
                        last.put(node, reply);
                        return new CursorPull.Page<>(cursor, false);
                    });
        }

        /** The copies are in memory only. Those of the former nodes that started first make room. */
        @Override
        public CompletionStage<?> save() {
            List<String> members = calls.members();
            last.entrySet().stream()
                    .filter(entry -> !members.contains(entry.getKey()))
                    .sorted(Comparator.comparingLong(entry -> -entry.getValue().sinceMillis()))
                    .skip(MAX_FORMER_NODES)
                    .forEach(entry -> last.remove(entry.getKey()));
            return CompletableFuture.completedFuture(true);
        }
    }

    private Traffic concluded(List<String> missing) {
        last.put(calls.self(), reply(own));
        List<String> members = calls.members();
        List<NodeTraffic> nodes = new ArrayList<>();
        last.forEach((name, reply) -> nodes.add(new NodeTraffic(
                name,
                Instant.ofEpochMilli(reply.sinceMillis()),
                members.contains(name),
                reply.callers().stream().map(ClusterTraffic::caller).toList())));
        return new Traffic(nodes, missing);
    }

    private static Caller caller(TrafficMessage.Caller caller) {
        Kind kind = switch (caller.kind()) {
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
