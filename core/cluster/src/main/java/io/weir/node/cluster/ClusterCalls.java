package io.weir.node.cluster;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.weir.node.state.NodeCalls;
import io.weir.node.support.CborFormat;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import io.weir.protocol.cluster.CallMessage;
import io.weir.protocol.cluster.CallMessage.Part;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Member;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries {@link NodeCalls}. The caller fetches a long reply part by part, so that other messages are not held up. */
public final class ClusterCalls implements NodeCalls {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterCalls.class);
    private static final String WIRE = "weir-calls";
    private static final int PART_BYTES = 200 * 1024;
    private static final int MAX_REPLY_BYTES = 16 << 20;
    private static final Part FAILED = new Part(0, -1, new byte[0]);

    private final ActorSystem<?> system;
    private final MissingNodes missingNodes;
    private final boolean skipsUnreachable;
    private final Map<String, Function<byte[], CompletionStage<byte[]>>> handlers;
    private final Cache<Long, byte[]> unfinished = Caffeine.newBuilder()
            .expireAfterAccess(Duration.ofSeconds(20))
            .maximumWeight(2L * MAX_REPLY_BYTES)
            .weigher((Long _, byte[] reply) -> reply.length)
            .build();

    private ClusterCalls(
            ActorSystem<?> system,
            Map<String, Function<byte[], CompletionStage<byte[]>>> handlers,
            boolean skipsUnreachable) {
        this.system = system;
        this.skipsUnreachable = skipsUnreachable;
        this.handlers = handlers;
        missingNodes = MissingNodes.get(system);
    }

    /** Call before the node joins. It also replies while it joins again, because the others may see that first. */
    public static ClusterCalls start(ActorSystem<?> system) {
        ClusterCalls calls = new ClusterCalls(system, new ConcurrentHashMap<>(), true);
        Behavior<CallMessage> wire = Behaviors.receive(CallMessage.class)
                .onMessage(CallMessage.Call.class, calls::onCall)
                .onMessage(CallMessage.Next.class, calls::onNext)
                .build();
        MemberSystem.forEach(system, member -> member.systemActorOf(wire, WIRE, Props.empty()));
        MissingNodes.get(system).serve(calls);
        MajorityClock.of(system).serve(calls);
        return calls;
    }

    /** The same calls, to the nodes that this member system knows while it joins. */
    public ClusterCalls within(ActorSystem<?> member) {
        return new ClusterCalls(member, handlers, true);
    }

    /** The same calls, which also try the members that count as unreachable instead of failing at once. */
    public ClusterCalls tryingAll() {
        return new ClusterCalls(system, handlers, false);
    }

    private Behavior<CallMessage> onCall(CallMessage.Call call) {
        handle(call.topic(), call.body()).whenComplete((reply, failure) -> {
            if (failure != null) {
                LOG.debug("the call {} failed", call.topic(), failure);
            }
            GuestRelay.tell(
                    system,
                    call.replyTo(),
                    reply == null ? FAILED : part(ThreadLocalRandom.current().nextLong(), reply, 0));
        });
        return Behaviors.same();
    }

    private Behavior<CallMessage> onNext(CallMessage.Next next) {
        byte[] reply = unfinished.getIfPresent(next.reply());
        GuestRelay.tell(system, next.replyTo(), reply == null ? FAILED : part(next.reply(), reply, next.offset()));
        return Behaviors.same();
    }

    private Part part(long id, byte[] reply, int offset) {
        int end = Math.min(reply.length, offset + PART_BYTES);
        if (end < reply.length) {
            unfinished.put(id, reply);
        } else {
            unfinished.invalidate(id);
        }
        return new Part(id, reply.length, Arrays.copyOfRange(reply, offset, end));
    }

    private CompletionStage<byte[]> handle(String topic, byte[] body) {
        Function<byte[], CompletionStage<byte[]>> handler = handlers.get(topic);
        return handler == null
                ? failed("this node does not serve " + topic)
                : CompletableFuture.completedFuture(body).thenComposeAsync(handler, system.executionContext());
    }

    @Override
    public NodeClock clock() {
        return NodeScope.clock(system);
    }

    @Override
    public PeriodicWork timers() {
        return NodeScope.of(system).timers();
    }

    @Override
    public String self() {
        return Members.name(Members.of(system).self());
    }

    @Override
    public List<Node> nodes() {
        Members members = Members.of(system);
        Map<String, Node> byName = new TreeMap<>();
        for (Member member : Stream.concat(Stream.of(members.self()), members.serving().stream())
                .toList()) {
            Node node = new Node(
                    Members.name(member), Members.id(member), Members.isCore(member), members.isReachable(member));

            // A node that has restarted on another address shares its name with its predecessor for a while.
            byName.merge(node.name(), node, (one, other) -> one.reachable() ? one : other);
        }
        return List.copyOf(byName.values());
    }

    @Override
    public void onChange(Runnable listener) {
        Members.onChange(system, listener);
    }

    @Override
    public boolean isCore() {
        return Members.of(system).isCore();
    }

    @Override
    public boolean isFar(String node) {
        Members members = Members.of(system);
        return members.hasRegions()
                && members.all().stream()
                        .anyMatch(member ->
                                !members.isNear(member) && Members.name(member).equals(node));
    }

    @Override
    public List<String> absent() {
        return missingNodes.absent();
    }

    @Override
    public CompletionStage<List<String>> withCutOff(List<String> missing) {
        return missingNodes
                .cutOff()
                .thenApply(names -> Stream.concat(missing.stream(), names.stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Override
    public <Q, R> void serve(Topic<Q, R> topic, Function<Q, CompletionStage<R>> handler) {
        handlers.put(
                topic.name(),
                body -> handler.apply(CborFormat.CBOR.decode(body, topic.request()))
                        .thenApply(reply -> encode(reply, MAX_REPLY_BYTES)));
    }

    /** This node no longer serves the topic. */
    public void withdraw(Topic<?, ?> topic) {
        handlers.remove(topic.name());
    }

    @Override
    public <Q, R> CompletionStage<R> call(String node, Topic<Q, R> topic, Q request, Duration nearby) {
        Duration timeout = withTrips(nearby);
        return clock().orTimeout(
                        CompletableFuture.completedFuture(request)
                                .thenCompose(body -> send(node, topic.name(), encode(body, PART_BYTES), timeout))
                                .thenApplyAsync(
                                        reply -> CborFormat.CBOR.decode(reply, topic.reply()),
                                        system.executionContext()),
                        timeout);
    }

    private CompletionStage<byte[]> send(String node, String topic, byte[] body, Duration timeout) {
        if (node.equals(self())) {
            return handle(topic, body);
        }
        return this.<CallMessage>actor(node, WIRE)
                .map(peer -> receive(
                        peer,
                        replyTo -> new CallMessage.Call(topic, body, replyTo),
                        new ByteArrayOutputStream(),
                        timeout))
                .orElseGet(() -> failed(node + " cannot be called"));
    }

    /** As {@link #call}, for a message that has an actor of its own. */
    public <M, R> CompletionStage<R> ask(
            String node, String actorName, Function<ActorRef<R>, M> request, Duration timeout) {
        return this.<M>actor(node, actorName)
                .map(peer -> SystemActors.<M, R>ask(system, peer, request, withTrips(timeout)))
                .orElseGet(() -> failed(node + " cannot be called"));
    }

    /** One for the call, and one for a packet that is sent again. */
    private Duration withTrips(Duration timeout) {
        return RoundTrips.get(system).extend(timeout, 2);
    }

    private <M> Optional<ActorRef<M>> actor(String node, String actorName) {
        Members members = Members.of(system);
        return Stream.concat(Stream.of(members.self()), members.serving().stream())
                .filter(member -> Members.name(member).equals(node))
                .filter(member -> !skipsUnreachable || members.isReachable(member))
                .findFirst()
                .map(member -> GuestRelay.on(MemberSystem.of(system), member.address(), actorName));
    }

    private CompletionStage<byte[]> receive(
            ActorRef<CallMessage> peer,
            Function<ActorRef<Part>, CallMessage> request,
            ByteArrayOutputStream reply,
            Duration timeout) {
        return SystemActors.ask(system, peer, request, timeout).thenCompose(part -> {
            if (part.length() < 0) {
                return failed("the call failed on " + peer.path().address());
            }
            reply.writeBytes(part.bytes());
            return reply.size() >= part.length()
                    ? CompletableFuture.completedFuture(reply.toByteArray())
                    : receive(
                            peer, replyTo -> new CallMessage.Next(part.reply(), reply.size(), replyTo), reply, timeout);
        });
    }

    private static <T> CompletionStage<T> failed(String why) {
        return CompletableFuture.failedFuture(new IOException(why));
    }

    private static byte[] encode(Object value, int maxBytes) {
        byte[] bytes = CborFormat.CBOR.bytes(value);
        if (bytes.length > maxBytes) {
            throw new UncheckedIOException(
                    new IOException("a message has " + bytes.length + " bytes (expected at most " + maxBytes + ")"));
        }
        return bytes;
    }
}
