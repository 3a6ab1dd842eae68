package io.weir.node.cluster;

import com.typesafe.config.Config;
import io.weir.node.support.Mailbox;
import io.weir.node.support.NodeClock;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.support.PeriodicWork;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/** The clock, the timers and the mailboxes of a node, and the tasks for its stop. All its actor systems have the same scope. Thread-safe. */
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
                    .orElseGet(() -> new NodeScope(NodeEnvironment.ofProcess()));
            if (scope.system == null) {
                scope.system = system;
                if (!MemberSystem.isProcess(system)) { // nothing else closes the scope of a single system
                    system.getWhenTerminated().thenRun(() -> scope.mailboxes.forEach(Mailbox::stop));
                }
            }
            return scope;
        }
    };

    private final NodeEnvironment environment;
    private final PeriodicWork timers = new PeriodicWork();
    private final List<Mailbox> mailboxes = new CopyOnWriteArrayList<>();
    private final List<Runnable> closers = new CopyOnWriteArrayList<>();
    private volatile @Nullable ActorSystem<?> system;

    public NodeScope(NodeEnvironment environment) {
        this.environment = environment;
    }

    /** The scope in the setup of the actor system. A system without one gets its own. */
    public static NodeScope of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /** The extension of the process system, whichever system of the node asks for it. */
    public static <T extends Extension> T extension(ActorSystem<?> system, ExtensionId<T> id) {
        return of(system).system().registerExtension(id);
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

    /** It stops when the scope is closed. */
    public Mailbox mailbox(String name) {
        Mailbox mailbox = new Mailbox(name, timers);
        mailboxes.add(mailbox);
        return mailbox;
    }

    /** The process system: the first one that has asked for this scope. */
    ActorSystem<?> system() {
        return Objects.requireNonNull(system);
    }

    /** Runs the task when the node stops, after its last request and while it is still a member. */
    public void onStop(String name, Supplier<CompletionStage<Done>> task) {
        CoordinatedShutdown.get(system().classicSystem())
                .addTask(CoordinatedShutdown.PhaseBeforeClusterShutdown(), name, () -> whileStopping(task.get()));
    }

    /** Limits a task of one of the {@link #STOP_PHASES}. */
    public CompletionStage<Done> whileStopping(CompletionStage<Done> task) {
        return clock().within(stopTimeout(system().settings().config()), _ -> task);
    }

    /** How long each of the {@link #STOP_PHASES} may take. */
    public static Duration stopTimeout(Config pekko) {
        return pekko.getDuration("pekko.coordinated-shutdown.default-phase-timeout");
    }

    /** The task may block. */
    public void onClose(Runnable task) {
        closers.add(task);
    }

    /** Call after the actor systems and the event loops have ended. Blocks. */
    @Override
    public void close() {
        mailboxes.forEach(Mailbox::stop);
        closers.forEach(Runnable::run);
        closers.clear();
    }
}
