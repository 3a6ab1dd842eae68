package io.weir.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.ClusterView;
import io.weir.node.cluster.MemberSystem;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.ReplicatedValue;
import io.weir.node.cluster.Services;
import io.weir.node.internals.Library;
import io.weir.node.internals.pekko.PrivateActors;
import io.weir.node.testkit.Logged;
import io.weir.node.testkit.Ports;
import io.weir.policy.api.testkit.Await;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.apache.pekko.cluster.ddata.Flag;
import org.apache.pekko.cluster.ddata.FlagKey;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Tag("slow")
class MembershipTest {
    private final List<Membership> started = new CopyOnWriteArrayList<>();

    @TempDir
    private Path directory;

    private String pekko = "";

    @AfterEach
    void endAll() {
        started.forEach(Membership::abort);
        started.forEach(membership -> Await.until(
                () -> "a system ends",
                () -> membership.whenEnded().toCompletableFuture().isDone()));
    }

    /** Blocks the stream that sends {@link #MESSAGE}. */
    public static final class Stalling extends RemoteInstrument {
        static final String MESSAGE = "stall";
        static final Semaphore STALLED = new Semaphore(0);
        static final Semaphore RESUME = new Semaphore(0);

        @Override
        public byte identifier() {
            return 24;
        }

        @Override
        public void remoteMessageSent(ActorRef recipient, Object message, ActorRef sender, int size, long time) {
            if (message instanceof ActorSelectionMessage selection
                    && selection.msg().equals(MESSAGE)) {
                STALLED.release();
                RESUME.acquireUninterruptibly();
            }
        }

        @Override
        public void remoteWriteMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

        @Override
        public void remoteReadMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

        @Override
        public void remoteMessageReceived(ActorRef recipient, Object message, ActorRef sender, int size, long time) {}
    }

    @Test
    void aSystemStopsItsActorsAlthoughAStreamToAnotherNodeDoesNotComplete() throws Exception {
        pekko = "pekko.remote.weir.shutdown-timeout = 100 ms, pekko.remote.artery.advanced.instruments = [\"%s\"]"
                .formatted(Stalling.class.getName());
        Membership ending = join(settings("ending", Profile.LOCAL, 0, List.of()));
        Membership other = join(settings("other", Profile.LOCAL, 0, List.of()));
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        Behavior<Object> witness = Behaviors.receive(Object.class)
                .onSignal(PostStop.class, _ -> {
                    stopped.complete(true);
                    return Behaviors.same();
                })
                .build();
        MemberSystem.of(ending.system()).systemActorOf(witness, "witness", Props.empty());
        MemberSystem.of(ending.system())
                .classicSystem()
                .actorSelection(MemberSystem.of(other.system()).address() + "/user/nobody")
                .tell(Stalling.MESSAGE, ActorRef.noSender());
        Stalling.STALLED.acquire();

        try {
            ending.abort();

            assertThat(stopped).succeedsWithin(Duration.ofSeconds(Await.SECONDS));
        } finally {
            Stalling.RESUME.release();
        }
    }

    @Test
    void aNodeWithoutSeedsIsAClusterOfOne() throws Exception {
        Membership only = join(settings("only", Profile.LOCAL, 0, List.of()));
        Await.until(() -> "it leads", () -> only.view().members().getFirst().leader());

        assertThat(only.view().up()).isTrue();
        assertThat(Cluster.get(MemberSystem.of(only.system())).selfMember().getRoles())
                .as("what nodes of earlier releases check")
                .contains(
                        "quiet", "serves-edges", "refreshes", "log", "release:0.5.0", "release:0.6.0", "release:0.7.0");
        assertThat(only.view().members()).singleElement().satisfies(member -> {
            assertThat(member.name()).isEqualTo("only");
            assertThat(member.address()).isEqualTo("127.0.0.1:" + port(only));
            assertThat(member.status()).isEqualTo("up");
            assertThat(member.reachable() && member.self() && member.leader()).isTrue();
        });
    }

    @Test
    void aNodeWithSeedsJoinsThemAndLeavesInOrder() throws Exception {
        Membership first = join(settings("first", Profile.LOCAL, 0, List.of()));
        List<HostPort> seeds = List.of(new HostPort("127.0.0.1", port(first)));
        Membership second = join(settings("second", Profile.STATIC, 0, seeds));
        Await.until(
                () -> "both see both: " + first.view().members(),
                () -> names(first).equals(List.of("first", "second"))
                        && names(second).equals(List.of("first", "second")));
        assertThat(second.view().members().stream().filter(ClusterView.Node::self))
                .singleElement()
                .extracting(ClusterView.Node::name)
                .isEqualTo("second");

        CompletableFuture<Boolean> memberWhileDraining = new CompletableFuture<>();
        second.beforeLeaving("drain", () -> {
            memberWhileDraining.complete(second.view().up());
            return CompletableFuture.completedFuture(Done.getInstance());
        });
        second.leave().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);

        assertThat(memberWhileDraining).isCompletedWithValue(true);
        Await.until(
                () -> "the first is alone: " + first.view().members(),
                () -> names(first).equals(List.of("first")));
    }

    @Test
    void nodesThatStartAtOnceAreOneClusterAndTheFirstSeedComesBackToIt() throws Exception {
        List<HostPort> seeds = List.of(
                new HostPort("127.0.0.1", freePort()),
                new HostPort("127.0.0.1", freePort()),
                new HostPort("127.0.0.1", freePort()));
        List<Membership> nodes = new ArrayList<>();
        for (HostPort seed : seeds) {
            NodeSettings settings = settings("node-" + nodes.size(), Profile.STATIC, seed.port(), seeds);
            nodes.add(Membership.start(settings));
            started.add(nodes.getLast());
            nodes.getLast().join();
        }
        awaitEverywhere(nodes, "node-0", "node-1", "node-2");

        nodes.getFirst().leave();
        nodes.removeFirst().whenEnded().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
        awaitEverywhere(nodes, "node-1", "node-2");
        nodes.add(join(settings("node-0", Profile.STATIC, seeds.getFirst().port(), seeds)));
        awaitEverywhere(nodes, "node-0", "node-1", "node-2");
    }

    @Test
    void aMemberWhosePortClosesIsRemovedWithoutTheFailureDetectorButOnlyByAMajority() throws Exception {
        pekko = """
                pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                pekko.cluster.failure-detector.acceptable-heartbeat-pause = 1 h
                pekko.cluster.split-brain-resolver.stable-after = 1 h
                pekko.cluster.unreachable-nodes-reaper-interval = 1 h
                """;
        Membership first = join(settings("node-0", Profile.LOCAL, 0, List.of()));
        List<HostPort> seeds = List.of(new HostPort("127.0.0.1", port(first)));
        Membership second = join(settings("node-1", Profile.LOCAL, 0, seeds));
        Membership third = join(settings("node-2", Profile.LOCAL, 0, seeds));
        awaitEverywhere(List.of(first, second, third), "node-0", "node-1", "node-2");
        String firstId = Members.id(Members.of(first.system()).self());

        first.abort();
        Await.until(() -> "the removal", () -> Members.of(third.system()).count() == 2);
        assertThat(Members.of(third.system()).ended()).containsExactly(firstId);

        second.abort();
        Await.until(
                () -> "the second end",
                () -> Members.of(third.system()).reachable().size() == 1);
        assertThat(names(third)).containsExactly("node-1", "node-2");
    }

    @Test
    void membersAndDataSpreadAfterAJoinWithoutPekkosOwnTimers() throws Exception {
        pekko = """
                pekko.cluster {
                  gossip-interval = 1 h
                  leader-actions-interval = 1 h
                  distributed-data { gossip-interval = 1 h, delta-crdt.enabled = off }
                  typed.receptionist.distributed-data { gossip-interval = 1 h, delta-crdt.enabled = off }
                }
                """;
        ServiceKey<String> service = ServiceKey.create(String.class, "service");
        Membership first = join(settings("first", Profile.LOCAL, 0, List.of()));
        flag(first).updateCores(Flag::switchOn).toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
        Services.register(first.system(), service, _ -> {});
        NodeSettings settings = settings("second", Profile.LOCAL, 0, List.of(new HostPort("127.0.0.1", port(first))));
        Membership second = Membership.start(settings);
        started.add(second);
        List<Object> arrived = new CopyOnWriteArrayList<>();
        flag(second).subscribe(_ -> arrived.add("flag"));
        Services.subscribe(second.system(), service, actors -> actors.forEach(_ -> arrived.add("service")));
        second.join();

        awaitEverywhere(List.of(first, second), "first", "second");
        Await.until(() -> "both, and not only " + arrived, () -> arrived.containsAll(List.of("flag", "service")));
    }

    private static ReplicatedValue<Flag> flag(Membership node) {
        return new ReplicatedValue<>(node.system(), FlagKey.create("flag"), Flag.create());
    }

    @Test
    void warnsOnlyOfActorsOfPekkoThatAreMissing() throws Exception {
        pekko =
                "pekko.cluster.weir.replicators = [/system/ddataReplicator, /system/clusterReceptionist/replicator, /system/moved]";
        Membership only = join(settings("only", Profile.LOCAL, 0, List.of()));
        flag(only).local().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);

        try (Logged logged = Logged.of(PrivateActors.class.getName())) {
            PrivateActors.checkPaths(MemberSystem.of(only.system()), true)
                    .toCompletableFuture()
                    .get(Await.SECONDS, TimeUnit.SECONDS);

            assertThat(logged.lines())
                    .singleElement()
                    .asString()
                    .endsWith("lacks the actor /system/moved; Weir was tested with Pekko "
                            + Library.PEKKO.testedVersion());
        }
    }

    @Test
    void aMajorityOfTheSeedsFormsTheClusterWithoutTheFirst() throws Exception {
        List<HostPort> seeds = List.of(
                new HostPort("127.0.0.1", freePort()),
                new HostPort("127.0.0.1", freePort()),
                new HostPort("127.0.0.1", freePort()));
        List<Membership> nodes = new ArrayList<>();
        for (int i = 2; i > 0; i--) {
            NodeSettings settings =
                    settings("node-" + i, Profile.STATIC, seeds.get(i).port(), seeds, Duration.ofSeconds(1));
            Membership node = Membership.start(settings);
            started.add(node);
            nodes.add(node);
            node.join();
        }
        awaitEverywhere(nodes, "node-1", "node-2");
        nodes.add(join(settings("node-0", Profile.STATIC, seeds.getFirst().port(), seeds, Duration.ofSeconds(1))));
        awaitEverywhere(nodes, "node-0", "node-1", "node-2");
    }

    @Test
    void theFirstSeedFormsAClusterAloneWhenNothingRunsWhereTheOthersWouldBe() throws Exception {
        List<HostPort> seeds = List.of(new HostPort("127.0.0.1", freePort()), new HostPort("127.0.0.1", freePort()));
        Membership first =
                join(settings("first", Profile.STATIC, seeds.getFirst().port(), seeds, Duration.ofSeconds(1)));
        awaitEverywhere(List.of(first), "first");
    }

    @Test
    void theLastSeedFormsAClusterAloneWhenItIsTold() throws Exception {
        List<HostPort> seeds = List.of(new HostPort("127.0.0.1", freePort()), new HostPort("127.0.0.1", freePort()));
        NodeSettings last = settings("last", Profile.STATIC, seeds.get(1).port(), List.of(seeds.get(1)), Duration.ZERO);
        Membership alone = join(last);
        Membership other = join(settings("other", Profile.STATIC, seeds.get(0).port(), seeds));
        awaitEverywhere(List.of(alone, other), "last", "other");
    }

    static void awaitEverywhere(List<Membership> nodes, String... names) {
        Await.until(
                () -> "every node sees " + List.of(names),
                () -> nodes.stream().allMatch(node -> names(node).equals(List.of(names))));
        nodes.forEach(node -> Await.until(() -> "it votes", ClusterLog.get(node.system())::caughtUp));
    }

    @Test
    void aTaskThatNeverEndsDoesNotKeepTheNode() throws Exception {
        Membership only = join(settings("only", Profile.LOCAL, 0, List.of()));
        only.beforeLeaving("stuck", CompletableFuture::new);
        only.leave().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
        assertThat(only.whenEnded()).succeedsWithin(Duration.ofSeconds(Await.SECONDS));
    }

    @Test
    void nodesBehindANameFormOneCluster() throws Exception {
        Membership only = join(settings("pod", Profile.KUBERNETES, freePort(), List.of()));
        assertThat(names(only)).containsExactly("pod");
    }

    @Test
    void aPortInUseIsNamedAndNothingIsLeftRunning() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            assertThatThrownBy(() -> Membership.start(settings("late", Profile.LOCAL, taken.getLocalPort(), List.of())))
                    .hasStackTraceContaining("127.0.0.1:" + taken.getLocalPort());
        }
        Await.until(
                () -> "the failed system's threads end",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread ->
                                !before.contains(thread) && thread.getName().startsWith("weir-")));
    }

    private Membership join(NodeSettings settings) throws Exception {
        Membership membership = Membership.start(settings);
        started.add(membership);
        membership.join();
        membership.whenUp().toCompletableFuture().get(Await.SECONDS, TimeUnit.SECONDS);
        Await.until(() -> "the view follows", membership.view()::up);
        return membership;
    }

    /** Of the members that are up. */
    private static List<String> names(Membership membership) {
        return membership.view().members().stream()
                .filter(member -> member.status().equals("up"))
                .map(ClusterView.Node::name)
                .sorted()
                .toList();
    }

    private static int port(Membership membership) {
        return (Integer) Cluster.get(MemberSystem.of(membership.system()))
                .selfMember()
                .address()
                .port()
                .get();
    }

    static int freePort() {
        return Ports.lasting(1).getFirst();
    }

    private NodeSettings settings(String name, Profile profile, int port, List<HostPort> seeds) {
        // Who has seeds is to find them, however slow the machine; who has a name is to give up soon.
        Duration formAfter = Duration.ofSeconds(profile == Profile.KUBERNETES ? 1 : 60);
        return settings(name, profile, port, seeds, formAfter);
    }

    private NodeSettings settings(String name, Profile profile, int port, List<HostPort> seeds, Duration formAfter) {
        return settings(directory, pekko, name, profile, port, seeds, formAfter);
    }

    static NodeSettings settings(
            Path directory,
            String pekko,
            String name,
            Profile profile,
            int port,
            List<HostPort> seeds,
            Duration formAfter) {
        return new NodeSettings(
                profile,
                Transport.AUTO,
                name,
                directory.resolve(name),
                0,
                Optional.empty(),
                new NodeSettings.Admin(new HostPort("127.0.0.1", 0), directory.resolve("token")),
                new NodeSettings.Cluster(
                        new HostPort("127.0.0.1", port),
                        seeds,
                        profile == Profile.KUBERNETES ? Optional.of("127.0.0.1") : Optional.empty(),
                        formAfter,
                        Optional.empty(),
                        Optional.empty()),
                new NodeSettings.AccessLog(new NodeSettings.Target.Off(), 0, 0),
                Duration.ofMillis(500),
                ConfigFactory.parseString("""
                        pekko.loglevel = ERROR
                        pekko.stdout-loglevel = OFF
                        pekko.cluster.sharding.handoff-timeout = 10 m
                        pekko.coordinated-shutdown.phases.cluster-sharding-shutdown-region.timeout = 10 m
                        """ + pekko));
    }
}
