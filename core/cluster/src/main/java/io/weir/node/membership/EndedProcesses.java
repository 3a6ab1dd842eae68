package io.weir.node.membership;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.typesafe.config.Config;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.SystemActors;
import io.weir.node.cluster.decide.Silence;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.internals.pekko.PrivateValues;
import io.weir.node.internals.pekko.ReachabilityReports;
import io.weir.node.support.NodeClock;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.remote.DeadlineFailureDetector;
import org.apache.pekko.remote.FailureDetector;
import org.apache.pekko.remote.FailureDetectorWithAddress;
import org.apache.pekko.remote.PhiAccrualFailureDetector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices at once that the process of a member is gone ({@link PortWatch}). Such a core node is reported as unreachable, and is
 * downed as soon as a majority reports the same. A slow or frozen process keeps its connections, and is left to the failure
 * detector. Confined to one actor.
 */
final class EndedProcesses {
    private static final Logger LOG = LoggerFactory.getLogger(EndedProcesses.class);

    /** Nodes that fail together are judged together: the last but one must not help to remove the others. */
    private static final Duration SETTLE = Duration.ofMillis(400);

    /** Longer than anything waits for a removed member. A node that is still a member then is watched again. */
    private static final Duration REMEMBER = Duration.ofSeconds(20);

    private final ActorSystem<?> system;
    private final Cluster cluster;
    private final ActorRef<Runnable> actor;
    private final Map<Member, PortWatch> watched = new HashMap<>();
    private final Set<Member> ended = new HashSet<>();
    private final Set<Member> reported = new HashSet<>();
    private final Set<Member> settled = new HashSet<>();
    private ReachabilityReports reports = ReachabilityReports.NONE;
    private boolean stopped;

    private EndedProcesses(ActorSystem<?> system) {
        this.system = system;
        cluster = Cluster.get(system);
        actor = SystemActors.tasks(system, "weir-ended", SystemActors.membershipDispatcher(system));
    }

    static void watch(ActorSystem<?> system) {
        EndedProcesses own = new EndedProcesses(system);
        Members.onChange(
                system,
                () -> own.actor.tell(() -> {
                    own.follow();
                    own.reportEnded();
                }));
        Members.onEvent(
                system,
                "weir-ended-reports",
                ReachabilityReports.EVENT,
                event -> own.actor.tell(() -> {
                    own.reports = ReachabilityReports.of(event);
                    own.down();
                }));
        system.getWhenTerminated().thenRun(own::stop);
    }

    /** Core nodes watch all others, and edge nodes the core nodes. Not across regions, where a refusal may come from any firewall on the way. */
    private synchronized void follow() {
        Members members = Members.of(system).near();
        List<Member> wanted = stopped ? List.of() : members.isCore() ? members.others() : members.cores();
        Map.copyOf(watched).forEach((member, watch) -> {
            if (!wanted.contains(member)) {
                watched.remove(member);
                watch.close();
            }
        });
        for (Member member : wanted) {
            Address address = member.address();
            watched.computeIfAbsent(
                    member,
                    _ -> PortWatch.start(
                            () -> new InetSocketAddress(
                                    address.getHost().orElseThrow(),
                                    address.getPort().orElseThrow()),
                            () -> actor.tell(() -> onEnded(member))));
        }
    }

    private synchronized void stop() {
        stopped = true;
        watched.values().forEach(PortWatch::close);
    }

    private void onEnded(Member member) {
        ended.add(member);
        publish();
        reportEnded();
        SystemActors.later(system, actor, REMEMBER, () -> forget(member));
    }

    /** Also after each change of the members, because an edge node can end while it joins the core nodes. */
    private void reportEnded() {
        for (Member member : Members.of(system).cores()) {
            if (ended.contains(member) && isActiveCore(member) && reported.add(member)) {
                reportUnreachable(member.address());
                LOG.info("the process of {} has ended", Members.name(member));
                SystemActors.later(system, actor, SETTLE, () -> {
                    settled.add(member);
                    down();
                });
            }
        }
    }

    private synchronized void forget(Member member) {
        ended.remove(member);
        reported.remove(member);
        settled.remove(member);
        watched.remove(member);
        publish();
    }

    private void publish() {
        Members.setEnded(system, ended.stream().map(Members::id).collect(Collectors.toUnmodifiableSet()));
    }

    /** Members that exit or are down are removed anyway. */
    private boolean isActiveCore(Member member) {
        Members members = Members.of(system);
        return members.isCore() && Members.isCore(member) && members.expected().contains(member);
    }

    private void reportUnreachable(Address address) {
        cluster.failureDetector().heartbeat(address); // there is no detector before the first one
        if (PrivateValues.failureDetector(cluster, address).orElse(null) instanceof Detector detector) {
            detector.end();
            PrivateActors.reapUnreachable(cluster);
        }
    }

    private void down() {
        Members members = Members.of(system);
        List<Member> cores = members.cores().stream()
                .filter(core -> !core.status().equals(MemberStatus.down()))
                .toList();
        List<Member> witnesses = members.voters().stream()
                .filter(core -> !ended.contains(core) && members.serving().contains(core))
                .filter(core -> members.isSelf(core) || !reports.isReported(core))
                .toList();
        for (Member member : settled) {
            if (members.seesMajority()
                    && isActiveCore(member)
                    && isConfirmed(member, cores.size(), witnesses, reports::misses)) {
                cluster.down(member.address());
            }
        }
    }

    /**
     * Whether more than half of all core nodes report that they cannot reach the member. Their reports have arrived here, so they
     * are on this side of any partition. A node that only sees rejected connections can therefore down nobody.
     */
    static <M> boolean isConfirmed(M member, int cores, List<M> witnesses, BiPredicate<M, M> misses) {
        return witnesses.stream()
                                .filter(witness -> misses.test(witness, member))
                                .count()
                        * 2
                > cores;
    }

    /** Pekko's failure detector, which can also be told that the process has ended, and accuses nobody while this node is late itself. Named in {@code pekko.conf}. Thread-safe. */
    public static final class Detector implements FailureDetector, FailureDetectorWithAddress {
        /** As {@code unreachable-nodes-reaper-interval}, at which Pekko asks. */
        private static final Duration CHECKS = Duration.ofMillis(500);

        /** Pekko passes a detector nothing of its actor system but the stream of events. */
        private static final Cache<EventStream, NodeClock> CLOCKS =
                Caffeine.newBuilder().weakKeys().build();

        private final NodeClock clock;
        private final FailureDetector heartbeats;
        private final Silence silence = new Silence(CHECKS, System.nanoTime());
        private final Duration bound;
        private volatile boolean ended;
        private volatile long endedNanos;
        private boolean overdue;
        private long overdueSinceNanos;

        /** Pekko calls it. */
        public Detector(Config settings, EventStream events) {
            clock = Objects.requireNonNullElse(CLOCKS.getIfPresent(events), NodeClock.SYSTEM);
            heartbeats = settings.getBoolean("weir.fixed-deadline")
                    ? new DeadlineFailureDetector(settings, events)
                    : new PhiAccrualFailureDetector(settings, events);
            bound = settings.getDuration("heartbeat-interval")
                    .plus(settings.getDuration("acceptable-heartbeat-pause"))
                    .plus(CHECKS);
        }

        /** Call before the node joins. */
        static void useClockOf(ActorSystem<?> system) {
            CLOCKS.put(system.classicSystem().eventStream(), NodeScope.clock(system));
        }

        void end() {
            endedNanos = System.nanoTime();
            ended = true;
        }

        @Override
        public synchronized boolean isAvailable() {
            boolean excused = silence.isExcused(bound, System.nanoTime());
            return !ended && (excused || heartbeats.isAvailable() || !isMissed());
        }

        /** Counts from the first check that has found the heartbeats overdue. */
        private boolean isMissed() {
            long now = System.nanoTime();
            overdueSinceNanos = overdue ? overdueSinceNanos : now;
            overdue = true;
            return clock.isMissed(now - overdueSinceNanos);
        }

        @Override
        public boolean isMonitoring() {
            return heartbeats.isMonitoring();
        }

        /** One that was not already on its way shows that the process runs after all. */
        @Override
        public synchronized void heartbeat() {
            silence.heard(System.nanoTime());
            overdue = false;
            if (ended && System.nanoTime() - endedNanos > SETTLE.toNanos()) {
                ended = false;
            }
            heartbeats.heartbeat();
        }

        @Override
        public void setAddress(String address) {
            if (heartbeats instanceof FailureDetectorWithAddress named) {
                named.setAddress(address);
            }
        }
    }
}
