package io.weir.node.log;

import io.weir.node.cluster.Seating;
import io.weir.node.cluster.decide.CorePlan;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Lets the machines of a {@link World} change their roles as the real {@link Seating} of their leader decides. */
final class Roles {
    static final int WANTED = 3;
    static final Duration REPLACE_AFTER = Duration.ofSeconds(5);

    private final World world;
    private final boolean inPairs;
    private final Map<Machine.Run, Seating> seatings = new HashMap<>();

    Roles(World world) {
        this(world, false);
    }

    Roles(World world, boolean inPairs) {
        this.world = world;
        this.inPairs = inPairs;
    }

    /** For a core node that runs. */
    void tick(Machine machine) {
        Machine.Run run = machine.run();
        Seating seating = seatings.computeIfAbsent(run, _ -> new Seating(WANTED, inPairs, REPLACE_AFTER));
        if (!run.presence().majority()) {
            seating.forget();
            return;
        }
        long now = world.now * 1_000_000;
        seating.observe(
                Optional.of(machine.status()),
                nodes(other -> run.memberUids().contains(other.run().uid)),
                // As in Members, a promoted node is listed as an edge node until it has joined the core nodes.
                nodes(other ->
                        !other.run().presence().member() && other.run().hasHome() && world.connects(other, machine)),
                now);
        if (!machine.leads()) {
            return;
        }
        List<Machine> returning = world.running().stream()
                .filter(other -> asksForRole(other) && world.connects(other, machine) && world.connects(machine, other))
                .toList();
        List<CorePlan.Candidate> asking = returning.stream()
                .map(other -> new CorePlan.Candidate(other.name, "", CorePlan.Standing.RETURNING))
                .toList();
        seating.appoint(asking, now).stream()
                .filter(next -> !asking.contains(next.node()))
                .forEach(next -> promote(machine, next));
        returning.forEach(other -> seating.seatOf(other.name)
                .ifPresentOrElse(succeeds -> stand(other.run(), succeeds), () -> demote(other)));
    }

    private static boolean asksForRole(Machine machine) {
        LogStatus status = machine.status();
        return !machine.run().candidacy.stands()
                && status.hasLog()
                && status.self().stored() == 0
                && !status.votes();
    }

    /** The call may get lost, and fetching usage takes time. */
    private void promote(Machine leader, CorePlan.Appointment appointment) {
        world.machines.stream()
                .filter(edge -> edge.name.equals(appointment.node().name()))
                .filter(edge -> edge.runs() && !edge.core && world.connects(leader, edge))
                .filter(_ -> world.random.nextDouble() >= world.loss)
                .forEach(edge -> {
                    world.trace(edge.name + " is promoted for '" + appointment.succeeds() + "'");
                    Machine.Run run = edge.run();
                    run.candidacy = Peer.Candidacy.NONE;
                    run.openLog();
                    world.after(world.random.nextInt(2_000), () -> stand(run, appointment.succeeds()));
                });
    }

    private void stand(Machine.Run run, String succeeds) {
        world.checks.excuse(succeeds);
        run.candidacy = new Peer.Candidacy(true, succeeds);
    }

    private void demote(Machine machine) {
        world.trace(machine.name + " becomes an edge node");
        Machine.Life life = machine.run().life;
        if (life != null) {
            life.onReplaced();
        } else {
            machine.restartWith(machine.disk::erase);
        }
    }

    private List<Seating.Node> nodes(Predicate<Machine> wanted) {
        return world.machines.stream()
                .filter(machine -> machine.runs() && wanted.test(machine))
                .map(machine -> new Seating.Node(machine.name, "", machine.run().uid))
                .toList();
    }
}
