package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.MemberSystem;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.decide.NodeLife;
import io.weir.node.cluster.decide.NodeLife.Action;
import io.weir.node.cluster.decide.NodeLife.Contact;
import io.weir.node.cluster.decide.NodeLife.Event;
import io.weir.node.log.History;
import io.weir.node.log.LogStatus;
import io.weir.node.support.Mailbox;
import io.weir.node.support.NodeClock;
import io.weir.node.support.OnDemandTask;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the {@link NodeLife} its facts, and carries out its actions. Thread-safe, never blocks. */
public final class LifeDriver {
    private static final Logger LOG = LoggerFactory.getLogger(LifeDriver.class);
    private static final String START_ALONE_AFTER = "pekko.cluster.weir.start-alone-after";

    /** For the requests that have passed the hold, and still wait for a limit or for the log. */
    private static final Duration BEFORE_MOVE = Duration.ofMillis(250);

    final PauseTimer pauses;
    private final OnDemandTask.Scheduler scheduler;
    private final NodeClock clock;
    private final OnDemandTask timer;
    private final CompletableFuture<Void> givenUp = new CompletableFuture<>();
    private final NodeLife life;
    private @Nullable Attached attached;

    /** The member system that has left in order, and so ended the voter and its tables; null once the node has other tables. */
    private @Nullable Attached resigning;

    /** The member system that ends for a {@link #move}; null once the next one is up to date. */
    private @Nullable Attached moving;

    private CompletableFuture<Void> moved = CompletableFuture.completedFuture(null);

    /** Of the log with which this node has last been up to date. */
    private Optional<History> history = Optional.empty();

    private Consumer<CompletionStage<?>> onEnding = _ -> {};
    private CompletableFuture<Void> back = CompletableFuture.completedFuture(null);

    /** @param leave begins an orderly leave */
    record Attached(ActorSystem<?> system, ClusterLog log, CoreLog voter, Runnable leave) {}

    LifeDriver(NodeScope scope, NodeSettings settings) {
        clock = scope.clock();
        life = new NodeLife(settings.isolated(), !settings.region().isEmpty());
        Mailbox mailbox = scope.mailbox("weir-life");
        scheduler = mailbox.scheduler();
        pauses = new PauseTimer(clock, scheduler, this::update);
        timer = new OnDemandTask("isolation", PauseTimer.INTERVAL, scheduler, () -> {
            update();
            return false;
        });
    }

    void attach(Attached next) {
        ActorSystem<?> system = next.system;
        Duration after = system.settings().config().hasPath(START_ALONE_AFTER)
                ? system.settings().config().getDuration(START_ALONE_AFTER)
                : Duration.ZERO;
        synchronized (this) {
            attached = next;
            life.begin(after, clock.nanos());
        }
        pauses.start();
        Members.onChange(system, this::update);
        next.voter.onChange(_ -> update());
        next.log.onCaughtUp(this::update);
    }

    /** Calls {@code detector} several times a second, on a thread that other work does not hold up. */
    public void watch(PauseDetector detector) {
        pauses.set(detector);
    }

    /** The listener runs when a member system begins to end without a request to stop, and gets its end. It must not block. */
    public synchronized void onEnding(Consumer<CompletionStage<?>> listener) {
        onEnding = listener;
    }

    /** Completes when the node must stop by {@code weir.isolated}. */
    CompletionStage<Void> whenGivenUp() {
        return givenUp;
    }

    synchronized void join(boolean mayStartAlone) {
        life.join(mayStartAlone, clock.nanos());
    }

    /** Ignores the events of an earlier member system. */
    synchronized void on(ActorSystem<?> system, Event event) {
        Attached present = attached;
        if (present != null && MemberSystem.isSame(present.system, system)) {
            update();
            perform(life.on(event, clock.nanos()), present);
        }
    }

    /** Holds requests, and ends the member system. See {@link Membership#move}. */
    synchronized void move() {
        Attached present = Objects.requireNonNull(attached);
        moving = present;
        moved = new CompletableFuture<>();
        update();
        var _ = scheduler.schedule(() -> on(present.system, Event.MOVES), BEFORE_MOVE);
    }

    /** Completes when the member system after a {@link #move} is up to date. */
    synchronized CompletionStage<Void> whenMoved() {
        return moved;
    }

    /** No further member system is started. */
    synchronized void stop() {
        life.on(Event.STOP, clock.nanos());
    }

    synchronized void update() {
        Attached present = attached;
        if (present != null) {
            pauses.setUnusable(isUnusable(present));
            NodeLife.Facts facts = facts(present);
            Action action = life.observe(facts, clock.nanos());
            pauses.setFindsNoLeader(life.findsNoLeader(facts, clock.nanos()));
            perform(action, present);
        }
    }

    /** A guest is still joining. So it can start alone only with another member system. */
    private NodeLife.Facts facts(Attached present) {
        Members members = Members.asCore(present.system);
        boolean guest = Members.isGuest(present.system);
        return new NodeLife.Facts(
                present.voter.status().map(LogJoin::contact).orElse(Contact.UNDECIDED),
                guest ? NodeLife.Standing.JOINING : members.standing(),
                members.isCore(),
                members.isIsolated(),
                !guest && present.log.hasCaughtUpAsMember(),
                present.log.isUpToDate(),
                !pauses.isCatchingUp());
    }

    /** Whether a node that joins again has damaged files, the state of a cluster that was formed anew, or no tables; or whether it moves. */
    private boolean isUnusable(Attached present) {
        Optional<LogStatus> status = present.voter.status();
        Optional<History> stored = status.filter(LogStatus::hasLog)
                .map(log -> log.self().history())
                .or(() -> history);
        history = present.log.hasAllChanges() || history.isEmpty() ? stored : history;
        boolean damaged = status.filter(
                        log -> !log.damage().isEmpty() || !log.repairing().isEmpty())
                .isPresent();
        if (!present.equals(resigning) && present.log.hasAllChanges()) {
            resigning = null;
        }
        if (moving != null
                && !present.equals(moving)
                && present.log.hasCaughtUpAsMember()
                && present.log.isUpToDate()) {
            moving = null;
            moved.complete(null);
        }
        return resigning != null || moving != null || present.log.isReturning() && (damaged || !stored.equals(history));
    }

    private void perform(Action action, Attached present) {
        switch (action) {
            case START_ALONE -> present.voter.startAlone().thenAccept(intact -> startAlone(present.system, intact));
            case RESTART -> end(present);
            case LEAVE_AND_RESTART -> {
                resigning = present;
                pauses.setUnusable(true);
                onEnding.accept(present.system.getWhenTerminated());
                present.leave.run();
            }
            case EXIT -> {
                end(present);
                givenUp.complete(null);
            }
            case NONE -> {}
        }
        if (life.state() != NodeLife.State.RETURNING || !present.log.isReturning()) {
            back.complete(null);
        } else if (back.isDone()) {
            back = new CompletableFuture<>();
        }
        if (life.awaitsTime()) {
            timer.wake();
        }
    }

    private void startAlone(ActorSystem<?> system, boolean intact) {
        if (intact) {
            LOG.warn(
                    "no majority of the voters replies. This node starts with the state on its disk, which may lack changes and revocations, and gets no new credit for quotas and budgets");
            Cluster.get(system).manager().tell(Join.create(system.address()));
        } else {
            on(system, Event.DAMAGED);
        }
    }

    /** An orderly leave would wait for members that do not know this one. */
    private void end(Attached present) {
        ActorSystem<?> system = present.system;
        present.log.detach();
        MemberSystem.end(system);
        pauses.setUnusable(isUnusable(present));
        onEnding.accept(system.getWhenTerminated());
        CoordinatedShutdown shutdown = CoordinatedShutdown.get(system.classicSystem());
        if (shutdown.getShutdownReason().isEmpty() && !system.whenTerminated().isCompleted()) {
            Cluster.get(system).manager().tell(new Down(system.address()));
            shutdown.runAll(CoordinatedShutdown.clusterDowningReason());
        }
    }

    public synchronized NodeLife.State state() {
        return life.state();
    }

    /** See {@link NodeLife#pause}. */
    synchronized Duration pause() {
        return life.pause();
    }

    /** Completes when a node that serves while it joins again has caught up; at once for any other. */
    public synchronized CompletableFuture<Void> whenBack() {
        return back.copy();
    }

    /** Whether the node serves while it returns. It then is ready without being a member, and without all revocations. */
    public synchronized boolean isReturning() {
        update(); // a health check may see the removal before the listeners do
        return life.state() == NodeLife.State.RETURNING;
    }

    /** See {@link NodeLife#isOverdue}. */
    public synchronized boolean isOverdue() {
        return life.isOverdue(clock.nanos());
    }

    synchronized boolean searches() {
        return life.searches();
    }
}
