package io.weir.node.faults;

import static io.weir.node.faults.Event.Operation.ADD;
import static io.weir.node.faults.Event.Operation.DELETE;
import static io.weir.node.faults.Event.Operation.LIFT;
import static io.weir.node.faults.Event.Operation.REVOKE;
import static io.weir.node.faults.Fault.Kind.CUT;
import static io.weir.node.faults.Fault.Kind.DAMAGE_LOG;
import static io.weir.node.faults.Fault.Kind.ERASE_DISK;
import static io.weir.node.faults.Fault.Kind.FILL_DISK;
import static io.weir.node.faults.Fault.Kind.FORM_CLUSTER;
import static io.weir.node.faults.Fault.Kind.FREE_DISK;
import static io.weir.node.faults.Fault.Kind.HEAL;
import static io.weir.node.faults.Fault.Kind.KILL;
import static io.weir.node.faults.Fault.Kind.POWER_CUT;
import static io.weir.node.faults.Fault.Kind.START_IN_VAIN;
import static io.weir.node.faults.Fault.Kind.STOP;
import static io.weir.node.faults.Host.C1;
import static io.weir.node.faults.Host.C2;
import static io.weir.node.faults.Host.C3;
import static io.weir.node.faults.Host.E1;
import static io.weir.node.faults.Host.E2;

import io.weir.node.faults.Event.Route;
import io.weir.node.faults.Event.Status;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/** Short stories that have broken a promise. They assert nothing: the same checker judges them as it judges a random schedule. */
enum Scenario {
    /** The two nodes that have the latest changes crash, and return to the one that lacks them. */
    LOST_CHANGES {
        @Override
        void play(Run run) {
            run.change(C1, ADD, "old");
            run.machines.apply(Fault.isolate(List.of(C1)));
            awaitRemoval(run, C2, C1);
            run.change(C2, ADD, "new");
            run.change(C2, DELETE, "old");
            run.machines.apply(KILL.of(C2, C3));
            run.machines.discardUnsent(C2, C3); // or c1 may learn from it that it was removed
            run.machines.apply(HEAL.of());
            run.start(C2, C3);
        }
    },

    /** After a crash of all nodes, the one that has missed the most starts first. */
    FIRST_SEED_ALONE {
        @Override
        void play(Run run) {
            run.change(C1, ADD, "leaked");
            run.machines.apply(KILL.of(C1));
            awaitRemoval(run, C2, C1);
            run.change(C2, REVOKE, "leaked");
            List.of("one", "two", "three").forEach(key -> run.change(C2, ADD, key));
            run.useQuota(C2, "monthly");
            // An edge node that went on running could bring c1 up to date.
            run.machines.apply(KILL.of(C2, C3, E1, E2));
            run.startWithoutMajority(C1);
            run.clients.request(C1, Route.KEY, "leaked");
            run.useQuota(C1, "monthly");
            run.clients.change(C1, ADD, "alone");
            run.start(C2, C3, E1, E2);
        }
    },

    /** One node is left, and the other two start while they cannot reach it. */
    TWO_CLUSTERS {
        @Override
        void play(Run run) {
            run.change(C1, ADD, "leaked");
            run.machines.apply(KILL.of(C3));
            awaitRemoval(run, C1, C3);
            run.machines.apply(Fault.isolate(List.of(C1, E1)));
            run.awaitStatus(
                    C1, "its isolation", status -> status.problems().toString().contains("isolated"));
            run.machines.apply(KILL.of(C2));
            run.machines.discardUnsent(C2);
            run.start(C2, C3);
            run.change(C2, ADD, "right");
            run.clients.change(C1, ADD, "left");
            run.useQuota(C1, "monthly");
            run.useQuota(C2, "monthly");
            run.machines.apply(HEAL.of());
            run.change(C2, REVOKE, "leaked");
        }
    },

    /** Under traffic, the link between the leader and one other core node is broken. */
    BROKEN_LINK {
        // In a timed run, this outlasts a second removal.
        private static final int TIMED_ROUNDS = 7;

        @Override
        void play(Run run) {
            Workload workload = run.startWorkload(1);
            run.serve(workload);
            run.change(C1, ADD, "leaked");
            Host leader = run.awaitLeader();
            List<Host> followers =
                    Host.CORES.stream().filter(core -> core != leader).toList();
            Host middle = followers.get(0);
            List<Host> ends = List.of(leader, followers.get(1));
            run.machines.apply(CUT.between(ends.subList(0, 1), ends.subList(1, 2)));
            run.awaitStatus(
                    middle, "the removal of one end", status -> ends.stream().anyMatch(status::hasRemoved));
            for (Host host : Host.ALL) {
                run.awaitServed(host, Route.CALM, "calm-0");
                run.change(host, ADD, "of-" + host);
                run.awaitServed(host, Route.QUOTA, "of-" + host);
            }
            run.change(middle, REVOKE, "leaked");
            Host.ALL.forEach(host -> run.awaitKey(host, "leaked", 401));
            run.change(middle, LIFT, "leaked");
            Host.ALL.forEach(host -> run.awaitKey(host, "leaked", 200));
            Host.ALL.forEach(host -> run.awaitKey(host, "of-" + middle, 200));
            for (int round = 0; run.history.timed && round < TIMED_ROUNDS; round++) {
                run.serve(workload);
            }
            run.machines.apply(HEAL.of());
            run.awaitRecovery();
            workload.stop();
        }
    },

    /** Under traffic, only the connections between the peer ports stall. Then a core node crashes, and returns without them. */
    STALLED_PEER_PORTS {
        @Override
        void play(Run run) {
            Workload workload = run.startWorkload(1);
            run.serve(workload);
            run.machines.stallPeerPorts();
            run.serve(workload);
            run.serve(workload);
            run.machines.apply(KILL.of(C3));
            awaitRemoval(run, C1, C3);
            run.start(C3);
            run.seeRecovery();
            run.serve(workload);
            run.machines.apply(HEAL.of());
            run.serve(workload);
            workload.stop();
        }
    },

    /** A node is cut off again before it has joined, and just afterwards. The key server fails, and the primary and a watched file change. */
    FLAPPING_RETURN {
        @Override
        void play(Run run) {
            run.machines.apply(Fault.isolate(List.of(C3)));
            awaitRemoval(run, C1, C3);
            cutOffAgain(run, "that it is no member", status -> !status.has(C3) || status.isReadyWithAllMembers());
            cutOffAgain(run, "all members", Status::isReadyWithAllMembers);
            run.machines.apply(HEAL.of());
        }

        private void cutOffAgain(Run run, String what, Predicate<Status> moment) {
            run.machines.apply(HEAL.of());
            run.awaitStatus(C3, what, moment);
            run.machines.apply(Fault.isolate(List.of(C3)));
            run.switchOver();
        }
    },

    /** A majority can store a change, and one core node cannot. It needs real disks. */
    FULL_DISK {
        @Override
        void play(Run run) {
            run.machines.apply(FILL_DISK.of(C3));
            run.change(C1, ADD, "one");
            run.change(C2, ADD, "two");
            run.machines.apply(FREE_DISK.of(C3));
        }
    },

    /** Two of three logs lose their end, which has a revocation. Nothing goes on until the operator forms the cluster from the third. */
    DAMAGED_MAJORITY {
        @Override
        void play(Run run) {
            run.change(C1, ADD, "leaked");
            run.change(C1, REVOKE, "leaked");
            run.machines.apply(KILL.of(Host.ALL), DAMAGE_LOG.of(C1, C2), START_IN_VAIN.of(C1, C2, C3));
            run.awaitNoStart(Host.CORES);
            Host.CORES.forEach(core -> run.clients.request(core, Route.KEY, "leaked"));
            run.machines.apply(KILL.of(C1, C2, C3), FORM_CLUSTER.of(C3));
            run.start(C1, C2, E1, E2);
        }
    },

    /** The cluster chooses the roles. Under traffic, each of its first core nodes is lost, is replaced, and returns as an edge node. */
    NEW_CORES {
        @Override
        void play(Run run) {
            List<Host> first = run.awaitCores(C1, List.of());
            Host observer = Fault.rest(first).getFirst();
            Workload workload = run.startWorkload(1);
            for (Host lost : first) {
                run.change(lost, ADD, "of-" + lost);
                run.machines.apply(POWER_CUT.of(lost));
                run.awaitCores(observer, List.of(lost));
                run.start(lost);
                run.seeRecovery();
            }
            workload.stop();
        }
    },

    /** The cluster chooses the roles. Under traffic, a region is cut off, loses its power, starts alone, and returns. */
    LOST_REGION {
        @Override
        void play(Run run) {
            run.followCores(run.awaitCores(C1, List.of()));
            Workload workload = run.startWorkload(1);
            run.serve(workload);
            run.machines.apply(Fault.isolate(C1.neighbours()));
            C1.neighbours().forEach(host -> awaitRemoval(run, C3, host));
            run.serve(workload);
            awaitServiceOnBothSides(run);
            run.machines.apply(POWER_CUT.of(C1, E1));
            run.start(C1, E1);
            run.serve(workload);
            awaitServiceOnBothSides(run);
            run.machines.apply(HEAL.of());
            run.awaitStatus(C3, "all members", status -> status.members().size() == Host.ALL.size());
            run.seeRecovery();
            run.serve(workload);
            workload.stop();
        }

        private void awaitServiceOnBothSides(Run run) {
            Host.ALL.forEach(host -> run.awaitServed(host, Route.LOCAL, "local-0"));
            Fault.rest(C1.neighbours()).forEach(host -> run.awaitServed(host, Route.CALM, "calm-0"));
        }
    },

    /** All nodes stop in order and start again, one edge node with an empty disk. */
    SESSIONS_AFTER_RESTART {
        private static final int SESSIONS_OF_A_NODE = 12;

        @Override
        void play(Run run) {
            run.onAll(host -> useSessions(run, host, host));
            List.of(E1, E2, C3, C2, C1).forEach(host -> run.machines.apply(STOP.of(host)));
            run.machines.apply(ERASE_DISK.of(E1));
            run.start(C1, C2, C3, E1, E2);
            run.onAll(host -> useSessions(run, host, host == C1 ? C2 : E1));
        }

        private void useSessions(Run run, Host first, Host host) {
            for (int i = 0; i < SESSIONS_OF_A_NODE; i++) {
                run.awaitServed(host, Route.SESSION, "session-" + first + "-" + i);
            }
        }
    };

    /** It ends with all faults repaired. */
    abstract void play(Run run);

    /** Until the observer neither has the other node as a member nor waits for it. */
    static void awaitRemoval(Run run, Host observer, Host gone) {
        run.awaitStatus(observer, "the removal of " + gone, status -> status.hasRemoved(gone));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
