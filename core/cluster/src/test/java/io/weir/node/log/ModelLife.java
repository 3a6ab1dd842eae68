package io.weir.node.log;

import io.weir.config.formation.NodeSettings.IsolationMode;
import io.weir.node.cluster.decide.NodeLife;
import io.weir.node.cluster.decide.NodeLife.Action;
import io.weir.node.cluster.decide.NodeLife.Contact;
import io.weir.node.cluster.decide.NodeLife.Event;
import io.weir.node.cluster.decide.NodeLife.Standing;
import io.weir.node.membership.LogJoin;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Runs the real {@link NodeLife} and {@link LogJoin} of one process. Its steps take as long as on a node that has the processor to itself. */
final class ModelLife implements Machine.Life, LogJoin.Effects {
    static final long TICK_MILLIS = 100;

    private static final long SHUTDOWN_MILLIS = 1_500;
    private static final long FEATURES_MILLIS = 500;
    private static final long COMPILE_MILLIS = 500;
    private static final long SEAT_MILLIS = 5_000;
    private static final long PAUSE_MILLIS = 2_000;
    private static final Duration START_ALONE_AFTER = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    final NodeLife life;
    ModelSystem system;
    Optional<ModelLink> link = Optional.empty();

    /** The number of actor systems. */
    int starts;
    /** For how long requests have waited. */
    long heldMillis;

    private final World world;
    private final Machine.Run run;
    private Optional<LogJoin> join = Optional.empty();
    private boolean hasRole;
    private boolean started;
    private boolean alone;
    private boolean hasLog;
    private boolean catchingUp;
    /** Whether the log has caught up since the last isolation. */
    private boolean current;

    private boolean paused;

    /** Whether the revision is live that the log had when it last caught up after a restart. */
    private boolean compiled;

    private long tickMillis;

    ModelLife(World world, Machine.Run run) {
        this.world = world;
        this.run = run;
        life = new NodeLife(IsolationMode.SERVE, world.roundTripMillis > 0);
        system = new ModelSystem(world, run);
    }

    static ModelLife of(Machine machine) {
        return (ModelLife) Objects.requireNonNull(machine.run().life);
    }

    @Override
    public boolean reaches(String address) {
        return system.reaches(address);
    }

    private long now() {
        return world.now * 1_000_000;
    }

    @Override
    public void start() {
        tickMillis = world.now;
        begin();
        run.serverLoop.schedule(this::tick, TICK_MILLIS);
    }

    private void begin() {
        starts++;
        system = new ModelSystem(world, run);
        run.uid = system.uid;
        run.home = null;
        link = Optional.empty();
        join = Optional.empty();
        hasRole = started = alone = hasLog = catchingUp = current = compiled = false;
        life.begin(START_ALONE_AFTER, now());
        if (world.roles != null
                && starts > 1
                && run.machine().core
                && !run.machine().disk.exists()) {
            run.retire(); // its promotion has not reached the log, so it asks for a role like a new node
        }
        boolean checksSeat = world.roles != null && run.machine().core;
        if (checksSeat) {
            run.candidacy = Peer.Candidacy.NONE;
        }
        later(checksSeat ? SEAT_MILLIS : 0, this::takeRole);
        publish();
    }

    /** Runs the task unless the actor system has ended by then. */
    private void later(long millis, Runnable task) {
        ModelSystem present = system;
        run.serverLoop.schedule(
                () -> {
                    if (present.runs()) {
                        task.run();
                    }
                },
                millis);
    }

    private void takeRole() {
        if (hasRole) {
            return;
        }
        hasRole = true;
        later(FEATURES_MILLIS, () -> {
            started = true;
            life.join(run.machine().core, now());
            if (!run.machine().core) {
                link = Optional.of(new ModelLink(world, system));
            }
        });
    }

    /** The leader's reply to a node that has lost its seat. */
    @Override
    public void onReplaced() {
        if (!hasRole) {
            run.retire();
            takeRole();
        } else {
            perform(life.on(Event.REPLACED, now()));
        }
    }

    private void tick() {
        run.serverLoop.schedule(this::tick, TICK_MILLIS);
        heldMillis += life.state() == NodeLife.State.HOLDING ? world.now - tickMillis : 0;
        if (world.now - tickMillis > PAUSE_MILLIS) {
            paused = true;
            current = false;
        }
        tickMillis = world.now;
        if (system.runs()) {
            system.tick();
            if (started && run.machine().core) {
                actAsCore();
            }
            publish();
            catchUp();
        }
        observe();
    }

    private void actAsCore() {
        Optional<LogStatus> status = run.lastStatus();
        // A node without a log, and one that is promoted, finds the members through the seeds.
        if (system.standing() == Standing.OUTSIDE
                && (link.isPresent() || status.filter(LogStatus::hasLog).isEmpty())) {
            world.running().stream()
                    .filter(core -> core.run().presence().majority() && world.connects(run.machine(), core))
                    .findFirst()
                    .ifPresent(core -> system.join(core.address));
        }
        if (join.isEmpty() && (link.isEmpty() || system.standing() == Standing.MEMBER)) {
            join = Optional.of(new LogJoin(Optional.of(run.contacts()), Duration.ofSeconds(10), false, this, now()));
        }
        if (status.filter(log -> log.votes() && log.hasLeader()).isPresent()) {
            link.ifPresent(ModelLink::end);
            link = Optional.empty();
        }
        system.roster.update(hasLog || world.roundTripMillis == 0, servesRegionAlone());
        if (world.roles != null) {
            world.roles.accept(run.machine());
        }
    }

    private void publish() {
        boolean member = system.runs() && system.standing() == Standing.MEMBER && !alone;
        Map<Long, String> cores = new TreeMap<>();
        system.members.keySet().forEach(core -> cores.put(core.uid, core.machine().address));
        run.setMembership(
                new Peer.Presence(system.uid, member, member && !system.isIsolated(), hasLog, run.candidacy), cores);
    }

    private Standing standing() {
        return link.filter(_ -> system.standing() != Standing.MEMBER)
                .map(own -> own.joined ? Standing.MEMBER : Standing.OUTSIDE)
                .orElse(system.standing());
    }

    boolean isIsolated() {
        return link.map(own -> own.isolated).orElse(system.isIsolated());
    }

    @Override
    public boolean servesRegionAlone() {
        return world.roundTripMillis > 0
                && system.standing() == Standing.MEMBER
                && hasLog
                && (system.isIsolated() || !current);
    }

    private void catchUp() {
        boolean connected = standing() == Standing.MEMBER
                && !isIsolated()
                && (link.isPresent()
                        || run.lastStatus().filter(LogStatus::votes).isPresent());
        current &= connected;
        if (connected && !current && !catchingUp) {
            catchingUp = true;
            ModelSystem present = system;
            run.client.repeat();
            run.client.catchUp(TIMEOUT).whenComplete((_, failure) -> {
                if (present.runs()) {
                    catchingUp = false;
                    current = failure == null;
                    paused &= !current;
                    if (current) {
                        onLog();
                    }
                }
            });
        } else if (!hasLog && (alone || link.isPresent() && run.home != null && isIsolated())) {
            run.client.sync();
            if (run.client.hasCopy()) {
                onLog();
            }
        }
    }

    private void onLog() {
        if (!hasLog) {
            hasLog = true;
            later(COMPILE_MILLIS, () -> {
                compiled = true;
                observe();
            });
        }
    }

    @Override
    public void onStatus(LogStatus status) {
        // The server is in the middle of a step.
        later(0, () -> {
            if (status.self().presence().uid() != system.uid) {
                return;
            }
            if (LogJoin.mayKeepSeat(status) || run.candidacy.stands()) {
                takeRole();
            }
            observe();
            if (life.searches()) {
                LogJoin.View view = new LogJoin.View(
                        system.standing(),
                        system.isIsolated(),
                        system.members.keySet().stream().map(core -> core.uid).toList());
                join.ifPresent(own -> own.onStatus(status, view, now()));
            }
        });
    }

    private void observe() {
        Optional<LogStatus> status = run.lastStatus();
        boolean intact = status.filter(
                        log -> !log.damage().isEmpty() || !log.repairing().isEmpty())
                .isEmpty();
        NodeLife.Facts facts = new NodeLife.Facts(
                status.map(LogJoin::contact).orElse(Contact.UNDECIDED),
                standing(),
                link.isEmpty(),
                isIsolated(),
                hasLog,
                current && compiled,
                (intact || starts == 1) && !paused);
        perform(life.observe(facts, now()));
    }

    private void perform(Action action) {
        if (action != Action.NONE) {
            world.trace(run.machine().name + ": " + action + ", " + life.state());
        }
        switch (action) {
            case START_ALONE -> startAlone();
            case RESTART, LEAVE_AND_RESTART -> {
                if (action == Action.LEAVE_AND_RESTART) {
                    system.leave();
                }
                system.ended = true;
                publish();
                run.serverLoop.schedule(
                        this::begin, SHUTDOWN_MILLIS + life.pause().toMillis());
            }
            case EXIT -> world.require(false, "no story leads to " + action);
            case NONE -> {}
        }
    }

    private void startAlone() {
        LogServer server = run.machine().server();
        alone = server.serveStored();
        if (!alone) {
            perform(life.on(Event.DAMAGED, now()));
            return;
        }
        if (server.isProvisional() && !run.client.isProvisional()) {
            run.client.distrust();
        }
        run.client.repeat();
        system.join(run.machine().address);
    }

    @Override
    public void join(String address) {
        system.join(address);
    }

    @Override
    public void formAlone() {
        world.require(false, "no node is forced to form a cluster");
    }

    @Override
    public void joinAgain() {
        perform(life.on(Event.REMOVED, now()));
    }

    @Override
    public void waitFor(String reason) {}

    @Override
    public void warn(String message) {
        world.trace(run.machine().name + ": " + message);
    }
}
