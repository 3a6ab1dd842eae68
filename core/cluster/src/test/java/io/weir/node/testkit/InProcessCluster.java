package io.weir.node.testkit;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.weir.config.formation.ControlPlaneConfig;
import io.weir.config.formation.NodeSettings;
import io.weir.config.formation.NodeSettings.Profile;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.EdgeLink;
import io.weir.node.cluster.EdgeRoster;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Release;
import io.weir.node.log.Removal;
import io.weir.node.membership.Founding;
import io.weir.node.support.NodeEnvironment;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.ddata.typed.javadsl.DistributedData;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Join;

/** Several control planes in this process, one cluster, on free ports. Each has one actor system, and never joins again. */
public final class InProcessCluster implements AutoCloseable {
    /** Nobody is removed but by {@link #kill} and {@link #remove}. Members join and end more quickly than nodes do. */
    private static final String SETTINGS = """
            pekko.loglevel = ERROR
            pekko.coordinated-shutdown.run-by-actor-system-terminate = off
            pekko.remote.artery.advanced.shutdown-flush-timeout = 50 ms
            pekko.cluster {
              downing-provider-class = ""
              failure-detector.implementation-class = io.weir.node.testkit.ScriptedFailureDetector
              failure-detector.expected-response-after = 500 ms
              unreachable-nodes-reaper-interval = 100 ms
              periodic-tasks-initial-delay = 50 ms
              gossip-interval = 150 ms
              leader-actions-interval = 100 ms
              singleton-proxy.singleton-identification-interval = 100 ms
            }
            """;

    /** Limits rely on it: no node is removed sooner after its crash. */
    private static final Duration EARLIEST_REMOVAL = Duration.ofMillis(4_500);

    private static final Duration NOTICED_AFTER = Duration.ofMillis(500);

    /** Of all members. */
    public final TestClock clock = new TestClock();

    private final Path directory;
    private final List<ActorSystem<Void>> systems = new ArrayList<>();

    private final List<ActorSystem<Void>> edges = new ArrayList<>();
    private final Consumer<ActorSystem<Void>> beforeJoining;
    private final List<NodeScope> scopes = new ArrayList<>();
    private final Map<Address, String> names = new HashMap<>();
    private int started;

    private InProcessCluster(Path directory, Consumer<ActorSystem<Void>> beforeJoining) {
        TestKind.CLUSTER.requireTag();
        this.directory = directory;
        this.beforeJoining = beforeJoining;
    }

    /** Returns when all {@code size} members are up on each of them. */
    public static InProcessCluster of(int size, Path directory) {
        return of(size, directory, _ -> {});
    }

    /** @param beforeJoining what is started on each before it joins, as nodes do */
    public static InProcessCluster of(int size, Path directory, Consumer<ActorSystem<Void>> beforeJoining) {
        InProcessCluster cluster = new InProcessCluster(directory, beforeJoining);
        for (int i = 0; i < size; i++) {
            cluster.join(i, "");
        }
        cluster.awaitMembers(size);
        cluster.awaitVoters();
        return cluster;
    }

    /** The same, with one core node for each entry of {@code regions}. An empty text is no region. */
    public static InProcessCluster inRegions(
            List<String> regions, Path directory, Consumer<ActorSystem<Void>> beforeJoining) {
        InProcessCluster cluster = new InProcessCluster(directory, beforeJoining);
        regions.forEach(region -> cluster.join(inRegion(region)));
        cluster.awaitMembers(regions.size());
        cluster.awaitVoters();
        return cluster;
    }

    /** Settings for {@link #grow(String)}. */
    public static String inRegion(String region) {
        return "pekko.cluster.roles = [\"" + String.join("\", \"", rolesIn(region)) + "\"]\n";
    }

    /** Roles for {@link #startEdge(Supplier, List)}. */
    public static List<String> rolesIn(String region) {
        List<String> roles = new ArrayList<>(Release.ownRoles());
        roles.add(Members.REGION_ROLE + region);
        return roles;
    }

    public ActorSystem<Void> system(int index) {
        return systems.get(index);
    }

    /** Stops a member in order. */
    public void stop(int index) {
        ActorSystem<Void> leaving = systems.remove(index);
        CoreLog.get(leaving).stopping();
        CoordinatedShutdown.get(leaving.classicSystem()).runAll(CoordinatedShutdown.unknownReason());
        Await.until(() -> "a system ends", () -> leaving.whenTerminated().isCompleted());
        awaitMembers(systems.size());
    }

    /** What the other members call it. */
    public String name(int index) {
        return Members.name(Members.of(systems.get(index)).self());
    }

    /** Ends a member without a farewell and has the others remove it: once they have noticed. */
    public void kill(int index) {
        remove(silence(index));
    }

    /** The same, but no sooner than in a real cluster. */
    public void killSlowly(int index) {
        ScriptedFailureDetector.ended(systems.get(index).address(), EARLIEST_REMOVAL);
        kill(index);
    }

    /** Ends a member without a farewell; for the others it is unreachable after a while, and stays so. */
    public Address silence(int index) {
        ActorSystem<Void> victim = systems.remove(index);
        Address address = Cluster.get(victim).selfMember().address();
        victim.terminate();
        Await.until(() -> "a system ends", () -> victim.whenTerminated().isCompleted());
        return address;
    }

    /** Returns when the others are without the member that was silenced. */
    public void remove(Address silent) {
        Cluster.get(systems.getFirst()).manager().tell(new Down(silent));
        awaitMembers(systems.size());
    }

    /** One more member; returns when all see it up. */
    public ActorSystem<Void> grow() {
        return grow("");
    }

    /** @param settings of Pekko, where it differs from the others */
    public ActorSystem<Void> grow(String settings) {
        join(settings);
        awaitMembers(systems.size());
        awaitVoters();
        return systems.getLast();
    }

    /** Like {@link #grow}, but does not wait. */
    public void join(String settings) {
        join(systems.size(), settings);
    }

    /** Starts an edge node with these core nodes as seeds, and does not wait. It is not counted by the other methods. */
    public ActorSystem<Void> startEdge(int... seeds) {
        List<Address> cores = Arrays.stream(seeds)
                .mapToObj(seed -> systems.get(seed).address())
                .toList();
        return startEdge(() -> cores);
    }

    /** The same, with seeds that can change. */
    public ActorSystem<Void> startEdge(Supplier<List<Address>> seeds) {
        return startEdge(seeds, Release.ownRoles());
    }

    /** The same, with the roles of another release. */
    public ActorSystem<Void> startEdge(Supplier<List<Address>> seeds, List<String> release) {
        List<String> roles = new ArrayList<>(release);
        roles.addAll(List.of(Members.EDGE_ROLE, Members.NAME_ROLE + "edge-" + edges.size()));
        Config config = ConfigFactory.parseMap(Map.of("pekko.cluster.roles", roles))
                .withFallback(config(100 + edges.size(), ""));
        ActorSystem<Void> edge = create(config);
        edges.add(edge);
        ClusterLog.get(edge);
        beforeJoining.accept(edge);
        EdgeLink.join(edge, () -> CompletableFuture.completedFuture(seeds.get()));
        return edge;
    }

    private void join(int index, String settings) {
        ActorSystem<Void> system = create(config(index, settings));
        systems.add(system);
        Address address = system.address();
        ScriptedFailureDetector.started(address);
        system.getWhenTerminated().thenRun(() -> ScriptedFailureDetector.ended(address, NOTICED_AFTER));
        // As on a node: a replicator that starts later does not know at first whom else to ask.
        DistributedData.get(system);
        EdgeRoster.start(system);
        String name = "node-" + ++started;
        names.put(address, name);
        CoreLog log = CoreLog.get(system);

        log.start(name, directory.resolve("log-of-" + name), "", () -> CompletableFuture.completedFuture(List.of()))
                .join();
        Founding.start(system);
        beforeJoining.accept(system);
        Cluster.get(system)
                .manager()
                .tell(Join.create(Cluster.get(systems.getFirst()).selfMember().address()));
    }

    private ActorSystem<Void> create(Config config) {
        NodeScope scope = new NodeScope(new NodeEnvironment(clock, Map.of(), _ -> {}));
        scopes.add(scope);
        return ActorSystem.create(
                Behaviors.empty(),
                ControlPlaneConfig.SYSTEM_NAME,
                ActorSystemSetup.create(BootstrapSetup.create(config), scope));
    }

    private Config config(int index, String settings) {
        String name = "node-" + (index + 1);
        NodeSettings node = new NodeSettings(
                Profile.LOCAL,
                Transport.AUTO,
                name,
                directory.resolve(name),
                0,
                Optional.empty(),
                new NodeSettings.Admin(new HostPort("127.0.0.1", 0), directory.resolve("token")),
                new NodeSettings.Cluster(
                        new HostPort("127.0.0.1", 0),
                        List.of(),
                        Optional.empty(),
                        Duration.ofSeconds(1),
                        Optional.empty(),
                        Optional.empty()),
                new NodeSettings.AccessLog(new NodeSettings.Target.Off(), 0, 0),
                Duration.ofSeconds(1),
                ConfigFactory.parseString(SETTINGS + settings)
                        .withFallback(ConfigFactory.parseMap(Map.of("pekko.cluster.roles", Release.ownRoles()))));
        return ControlPlaneConfig.pekkoConfig(node);
    }

    private void awaitVoters() {
        for (ActorSystem<Void> system : systems) {
            Await.until(
                    () -> system.address() + " has caught up: "
                            + CoreLog.get(system).status(),
                    () -> ClusterLog.get(system).caughtUp());
        }
    }

    /** Kills a member, and removes its vote as {@code weir delete node} does. */
    public void killForGood(int index) {
        String name = Objects.requireNonNull(names.get(systems.get(index).address()));
        kill(index);
        Await.until(
                () -> name + " is no voter",
                () -> ClusterLog.get(systems.getFirst())
                        .removeVoter(name)
                        .handle((removal, _) -> removal == Removal.REMOVED || removal == Removal.UNKNOWN)
                        .toCompletableFuture()
                        .join());
    }

    @SuppressWarnings("ReferenceEquality")
    private void awaitMembers(int size) {
        for (ActorSystem<Void> system : systems) {
            Await.until(() -> system.address() + " sees " + size + " members up", () -> {
                int up = 0;
                for (var member : Cluster.get(system).state().getMembers()) {
                    up += member.status() == MemberStatus.up() ? 1 : 0;
                }
                return up == size;
            });
        }
    }

    @Override
    public void close() {
        systems.addAll(edges);
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system ->
                Await.until(() -> "a system ends", () -> system.whenTerminated().isCompleted()));
        scopes.forEach(NodeScope::close);
    }
}
