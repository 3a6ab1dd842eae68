package io.weir.node.cluster;

import com.typesafe.config.Config;
import io.weir.node.support.Mailbox;
import io.weir.node.support.NodeClock;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.support.PeriodicWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * Holds the services that outlive an actor system. A core node that was removed joins again with a new one, and starts all features
 * anew. A feature {@link #keep}s what running requests still use, and what the node has counted but not written.
 *
 * <p>Such a service holds no actor system: it uses a {@link #mailbox}, {@link #members} and {@link #onSystem}. See {@code
 * docs/dev/membership.md}. Thread-safe.
 */
public final class NodeScope extends Setup implements Extension, AutoCloseable {
    /** The phases of the shutdown in which features hand over their state. */
    public static final List<String> STOP_PHASES =
            List.of(CoordinatedShutdown.PhaseServiceUnbind(), CoordinatedShutdown.PhaseBeforeClusterShutdown());

    private static final ExtensionId<NodeScope> ID = new ExtensionId<>() {
        @Override
        public NodeScope createExtension(ActorSystem<?> system) {
            NodeScope scope = system.settings()
                    .setup()
                    .get(NodeScope.class)
                    .orElseGet(() -> forOneSystem(NodeEnvironment.ofProcess()));
            if (scope.hasOneSystem) {
                scope.current = system;
                system.getWhenTerminated().thenRun(() -> scope.mailboxes.forEach(Mailbox::stop));
            }
            return scope;
        }
    };

    private final NodeEnvironment environment;
    private final PeriodicWork timers = new PeriodicWork();
    private final Map<Class<?>, Object> kept = new HashMap<>();
    private final List<Consumer<ActorSystem<?>>> listeners = new ArrayList<>();
    private final List<Mailbox> mailboxes = new CopyOnWriteArrayList<>();
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();
    private volatile @Nullable ActorSystem<?> current;
    private volatile boolean rejoining;
    private volatile boolean rejoined;
    private volatile boolean hasOneSystem;
    private volatile boolean goesOn;

    public NodeScope(NodeEnvironment environment) {
        this.environment = environment;
    }

    public interface Factory<T, E extends Exception> {
        T create() throws E;
    }

    /** The scope in the setup of the actor system. A system without one has a scope that ends with it. */
    public static NodeScope of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /** A scope that ends with the actor system that has it in its setup. */
    public static NodeScope forOneSystem(NodeEnvironment environment) {
        NodeScope scope = new NodeScope(environment);
        scope.hasOneSystem = true;
        return scope;
    }

    public static NodeClock clock(ActorSystem<?> system) {
        return of(system).clock();
    }

    public NodeClock clock() {
        return environment.clock();
    }

    public PeriodicWork timers() {
        return timers;
    }

    public NodeEnvironment environment() {
        return environment;
    }

    /** The service of this type. Only the first call creates it. */
    public synchronized <T, E extends Exception> T keep(Class<T> type, Factory<T, E> factory) throws E {
        Object service = kept.get(type);
        if (service == null) {
            service = factory.create();
            kept.put(type, service);
        }
        return type.cast(service);
    }

    /** The service of this type, if it has been created. */
    public synchronized <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(kept.get(type)).map(type::cast);
    }

    /** It stops when the scope is closed. */
    public Mailbox mailbox(String name) {
        Mailbox mailbox = new Mailbox(name, timers);
        mailboxes.add(mailbox);
        return mailbox;
    }

    /** The latest one, which may have ended. */
    public ActorSystem<?> system() {
        return Objects.requireNonNull(current);
    }

    public Members members() {
        return Members.of(system());
    }

    /** Runs the listener now, and for each later actor system before that joins. */
    public synchronized void onSystem(Consumer<ActorSystem<?>> listener) {
        listeners.add(listener);
        listener.accept(system());
    }

    /** Runs the task when the node stops, after its last request and while it is still a member. Not when it joins again. */
    public void onStop(String name, Supplier<CompletionStage<Done>> task) {
        onSystem(system -> CoordinatedShutdown.get(system.classicSystem())
                .addTask(
                        CoordinatedShutdown.PhaseBeforeClusterShutdown(),
                        name,
                        () -> isObsolete(system)
                                ? CompletableFuture.completedFuture(Done.getInstance())
                                : whileStopping(task.get())));
    }

    /** Limits a task of one of the {@link #STOP_PHASES}. */
    public CompletionStage<Done> whileStopping(CompletionStage<Done> task) {
        return clock().within(stopTimeout(system().settings().config()), ofPhase -> task);
    }

    /** How long each of the {@link #STOP_PHASES} may take. */
    public static Duration stopTimeout(Config pekko) {
        return pekko.getDuration("pekko.coordinated-shutdown.default-phase-timeout");
    }

    /** Whether the node has had an earlier actor system, or was about to get another. */
    public boolean hasRestarted() {
        return rejoining || rejoined;
    }

    /** Whether the scope ends with its first actor system. */
    public boolean hasOneSystem() {
        return hasOneSystem;
    }

    /** Whether this node has no majority. That includes the time from its removal until it is a member again. */
    public boolean isIsolated() {
        Members members = members();
        return rejoining || members.isIsolated() || rejoined && !members.isServing() && !members.isDeparting();
    }

    /** Whether the node is isolated, or its requests still use the state that it had in the cut. */
    public boolean isOutdated() {
        return goesOn || isIsolated();
    }

    public void setGoesOn(boolean next) {
        goesOn = next;
    }

    /** Whether the node joins again, and serves with the state of an {@link #isObsolete obsolete} actor system meanwhile. */
    public boolean goesOn() {
        return goesOn;
    }

    /** The node uses this actor system from now on. */
    public synchronized void begin(ActorSystem<?> system) {
        rejoined = current != null;
        current = system;
        rejoining = false;
        listeners.forEach(listener -> listener.accept(system));
    }

    /** The present actor system ends, and another one will follow. */
    public void rejoin() {
        rejoining = true;
    }

    /** Whether another actor system follows this one, or has followed it. */
    public boolean isObsolete(ActorSystem<?> system) {
        // In this order, because begin writes them in the other.
        return rejoining || !system.classicSystem().equals(system().classicSystem());
    }

    /** The task may block. */
    public void onClose(Runnable task) {
        closers.add(task);
    }

    /** The actor system has ended, and no request uses it any more. Blocks. */
    void onSystemEnded() {
        if (hasOneSystem) {
            close();
        }
    }

    /** Call after the last actor system and the event loops have ended. Blocks. */
    @Override
    public void close() {
        mailboxes.forEach(Mailbox::stop);
        closers.forEach(Runnable::run);
        closers.clear();
    }
}
