package io.weir.node.cluster;

import io.weir.node.state.NodeCalls;
import io.weir.node.support.NodeClock;
import io.weir.node.support.PeriodicWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;

/** The calls of the services in a {@link NodeScope}. Their handlers and listeners move to each new actor system. Thread-safe. */
public final class LastingCalls implements NodeCalls {
    private final List<Consumer<NodeCalls>> registrations = new ArrayList<>();
    private volatile NodeCalls calls;

    private LastingCalls(NodeCalls calls) {
        this.calls = calls;
    }

    /** Call once for each actor system, before it joins. */
    public static NodeCalls over(ActorSystem<?> system, NodeCalls calls) {
        LastingCalls lasting = NodeScope.of(system).keep(LastingCalls.class, () -> new LastingCalls(calls));
        lasting.moveTo(calls);
        return lasting;
    }

    private synchronized void moveTo(NodeCalls next) {
        calls = next;
        registrations.forEach(registration -> registration.accept(next));
    }

    private synchronized void register(Consumer<NodeCalls> registration) {
        registrations.add(registration);
        registration.accept(calls);
    }

    @Override
    public void onChange(Runnable listener) {
        register(present -> present.onChange(listener));
    }

    @Override
    public <Q, R> void serve(Topic<Q, R> topic, Function<Q, CompletionStage<R>> handler) {
        register(present -> present.serve(topic, handler));
    }

    @Override
    public NodeClock clock() {
        return calls.clock();
    }

    @Override
    public PeriodicWork timers() {
        return calls.timers();
    }

    @Override
    public String self() {
        return calls.self();
    }

    @Override
    public List<Node> nodes() {
        return calls.nodes();
    }

    @Override
    public boolean isCore() {
        return calls.isCore();
    }

    @Override
    public boolean isFar(String node) {
        return calls.isFar(node);
    }

    @Override
    public List<String> absent() {
        return calls.absent();
    }

    @Override
    public CompletionStage<List<String>> withCutOff(List<String> missing) {
        return calls.withCutOff(missing);
    }

    @Override
    public <Q, R> CompletionStage<R> call(String node, Topic<Q, R> topic, Q request, Duration timeout) {
        return calls.call(node, topic, request, timeout);
    }
}
