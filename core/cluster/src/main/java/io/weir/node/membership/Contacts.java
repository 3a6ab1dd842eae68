package io.weir.node.membership;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.HostPort;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.Periodic;
import io.weir.node.log.LogStatus;
import io.weir.node.membership.DnsDiscovery.DnsNames;
import io.weir.node.membership.RoleWire.Applicant;
import io.weir.node.membership.RoleWire.Question;
import io.weir.node.membership.RoleWire.Reply;
import io.weir.node.membership.RoleWire.Verdict;
import io.weir.node.support.FileCheck;
import io.weir.node.support.OnDemandTask;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/**
 * Finds the core nodes while this node reaches no majority: it asks the seeds and the core nodes that it remembers, and any member
 * names the current ones. The same question can ask for a role. Confined to one actor, except where noted.
 */
final class Contacts {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /** Many nodes that start together must leave the processors to the seeds. Those reply again when they know more. */
    private static final int ROUNDS_OF_OTHERS = 4;

    /** Of many seeds, a round asks the first ones and some others in turn. */
    private static final int FIRST = 3;

    private static final int IN_TURN = 2;

    private final ActorSystem<?> system;
    private final NodeSettings settings;
    private final RoleWire wire;
    private final ActorRef<Runnable> actor;
    private final OnDemandTask timer;
    private final OnDemandTask storing;
    private volatile KnownCores known;
    private volatile List<String> referred = List.of();
    /** The core nodes that have replied without a majority since a member has last replied. */
    private volatile List<String> isolated = List.of();

    private volatile boolean clusterExists;
    private @Nullable Applicant applicant;
    private CompletableFuture<Verdict> verdict = new CompletableFuture<>();
    private boolean begun;
    private int round;

    Contacts(ActorSystem<?> system, NodeSettings settings, KnownCores known, RoleWire wire, ActorRef<Runnable> actor) {
        this.system = system;
        this.settings = settings;
        this.known = known;
        this.wire = wire;
        this.actor = actor;
        // Core nodes know it from their log. An empty seed must not found a second cluster, nor must an invited node.
        clusterExists = settings.cluster().invited() || known.exists() && settings.role() == NodeSettings.Role.AUTO;
        timer = Periodic.onDemand(system, "core-search", INTERVAL, () -> {
            actor.tell(this::search);
            return false;
        });
        storing = Periodic.onDemandBlocking(system, "known-cores", INTERVAL, this::store);
        ClusterLog.get(system).onSearch(this::onSearch);
    }

    /** Any thread. Further calls do nothing. */
    void begin() {
        actor.tell(() -> {
            if (!begun) {
                begun = true;
                Members.onChange(system, this::onMembers);
                CoreLog.get(system).onChange(this::onLog);
                ClusterLog.get(system).whenCaughtUpAsMember().thenRun(this::onMembers);
                search();
            }
        });
    }

    /** Any thread. Asks until the result is complete, and completes it with the reply of the cluster. */
    void askForRole(Applicant self, CompletableFuture<Verdict> result) {
        actor.tell(() -> {
            applicant = self;
            verdict = result;
            round = 0;
            timer.wakeAfter(Duration.ZERO);
        });
    }

    /** Any thread. Whether this node has belonged to a cluster or has heard of one. It then must not found one. */
    boolean knowsCluster() {
        return clusterExists
                || CoreLog.get(system).knowsCluster()
                || ClusterLog.get(system).position().history().exists();
    }

    /** Any thread. The id of the cluster in which this node has been; may be empty. */
    String knownCluster() {
        return known.cluster();
    }

    /** Any thread. The core nodes that a member has named last. */
    List<Address> referred() {
        return referred.stream().map(AddressFromURIString::parse).toList();
    }

    /** Any thread. The nodes that an edge node asks for a home. In a region that is cut off, no member can name its core node. */
    CompletionStage<List<Address>> homes() {
        return seeds().thenApply(seeds -> Stream.of(
                        referred().stream(), isolated.stream().map(AddressFromURIString::parse), seeds.stream())
                .flatMap(addresses -> addresses)
                .distinct()
                .toList());
    }

    /** Any thread. The configured seeds and the nodes behind the discovery service. */
    CompletionStage<List<Address>> seeds() {
        return discovered()
                .thenApply(found -> Stream.concat(
                                settings.cluster().seeds().stream().map(Membership::addressOf), found.stream())
                        .toList());
    }

    /** Any thread. The nodes behind the discovery service, lowest address first. */
    CompletionStage<List<Address>> discovered() {
        int port = system.address().getPort().orElseThrow();
        return settings.cluster()
                .discoveryService()
                .map(service ->
                        new DnsNames(service, system.dispatchers().lookup(DispatcherSelector.blocking())).lookup())
                .orElseGet(() -> CompletableFuture.completedFuture(List.of()))
                .thenApply(found -> found.stream()
                        .map(address -> Membership.addressOf(new HostPort(DnsDiscovery.text(address), port)))
                        .toList());
    }

    /** Any thread. */
    boolean isSeed() {
        return settings.cluster().seeds().stream().map(Membership::addressOf).anyMatch(system.address()::equals);
    }

    private void onMembers() {
        if (lacksMajority()) {
            timer.wake();
        } else if (current().addsTo(known)) {
            storing.wakeAfter(Duration.ZERO);
        }
    }

    /** An empty core node that is the only seed hears of its cluster only when that looks for it. */
    private void onLog(LogStatus status) {
        if (!status.hasLog() && referred.isEmpty()) {
            status.alive().stream().filter(peer -> peer.history().exists()).forEach(voter -> onSearch(voter.address()));
        }
    }

    private void onSearch(String voter) {
        actor.tell(() -> onReply(new Reply(voter, false, true, List.of(voter), null)));
    }

    private boolean lacksMajority() {
        Members members = Members.of(system);
        return !members.isDeparting() && (!members.isUp() || members.isIsolated());
    }

    private KnownCores current() {
        Members members = Members.of(system);
        return new KnownCores(
                ClusterLog.get(system).position().history().cluster(),
                members.up().stream()
                        .filter(member -> Members.isCore(member) && !members.isSelf(member))
                        .map(core -> core.address().toString())
                        .toList());
    }

    /** Any thread. Writes the file of the core nodes again if it is damaged. Blocks. */
    void verify(FileCheck check) throws IOException {
        if (!KnownCores.verify(settings.dataDir(), check) && known.exists()) {
            known.write(settings.dataDir());
        }
    }

    private boolean store() {
        KnownCores now = current();
        if (now.addsTo(known) && now.write(settings.dataDir())) {
            known = now;
        }
        return false;
    }

    private void search() {
        if (verdict.isDone()) {
            applicant = null;
        }
        if (applicant == null && !lacksMajority()) {
            round = 0;
            return;
        }
        timer.wake();
        int now = round++;
        // The first question is lost if the other node still has a connection to this one's predecessor.
        if (now % ROUNDS_OF_OTHERS == 0 || now == 1 || applicant != null && isSeed()) {
            seeds().thenAccept(seeds -> actor.tell(() -> ask(seeds, now)));
        }
    }

    private void ask(List<Address> seeds, int turn) {
        List<String> others = seeds.stream().map(Address::toString).distinct().toList();
        List<String> chosen = some(others, turn / ROUNDS_OF_OTHERS);
        Stream<String> cores =
                Members.of(system).cores().stream().map(core -> core.address().toString());
        List<String> all = Stream.of(
                        chosen.stream(), referred.stream(), applicant == null ? Stream.<String>empty() : cores)
                .flatMap(addresses -> addresses)
                .distinct()
                .toList();
        all.forEach(node -> ask(node, ""));
        // A node of another cluster may have such an address by now.
        known.addresses().stream().filter(core -> !all.contains(core)).forEach(core -> ask(core, known.cluster()));
    }

    static List<String> some(List<String> seeds, int turn) {
        int rest = seeds.size() - FIRST;
        return rest <= IN_TURN
                ? seeds
                : Stream.concat(
                                seeds.stream().limit(FIRST),
                                IntStream.range(0, IN_TURN)
                                        .mapToObj(i -> seeds.get(FIRST + Math.floorMod(turn * IN_TURN + i, rest))))
                        .toList();
    }

    private void ask(String node, String cluster) {
        if (!node.equals(wire.self())) {
            wire.ask(node, new Question(wire.self(), cluster, applicant));
        }
    }

    void onReply(Reply reply) {
        List<String> cores = reply.cores();
        clusterExists = clusterExists || reply.founded();
        CoreLog.get(system).meet(cores);
        isolated = reply.member()
                ? List.of()
                : Stream.concat(isolated.stream(), cores.stream()).distinct().toList();
        List<String> before = referred;
        if (reply.member() || before.isEmpty()) {
            referred = cores;
        }
        if (applicant != null && reply.verdict() != null) {
            applicant = null;
            verdict.complete(reply.verdict());
        } else if (applicant != null) {
            referred.stream().filter(core -> !before.contains(core)).forEach(core -> ask(core, ""));
        }
    }
}
