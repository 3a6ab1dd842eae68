package io.weir.node.faults;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NodeCluster;
import io.weir.node.testkit.Relays;
import io.weir.node.testkit.TestNode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Consumer;

/** Nodes in the JVM of the test. They cannot be frozen or moved, and their disks neither fill up nor drop unsynced writes. */
final class EmbeddedPlatform implements Platform {
    private static final String LOOPBACK = "127.0.0.1";

    private final Path disks;
    private final EmbeddedCluster cluster;

    /** @param folder gets the logs */
    EmbeddedPlatform(Path folder, Path disks, boolean regions) {
        this.disks = disks;
        cluster = EmbeddedCluster.prepare(folder, Host.ALL.size());
        Host.ALL.forEach(host -> cluster.ownClock(host.index()));
        if (regions) {
            cluster.links.delay(Host::inDifferentRegions, Host.BETWEEN_REGIONS);
        }
    }

    @Override
    public String backendAddress() {
        return LOOPBACK;
    }

    @Override
    public NodeCluster start(String configuration, List<String> settings) {
        settings.forEach(cluster::set);
        cluster.writeFiles(configuration.replace("0.0.0.0", LOOPBACK));
        cluster.startAll();
        return cluster;
    }

    @Override
    public Disk disk(Host host) {
        return new Disk(disks.resolve(host.toString()), Disk.Type.FOLDER);
    }

    @Override
    public void kill(List<Host> hosts) {
        atOnce(hosts, TestNode::kill);
    }

    @Override
    public void stop(List<Host> hosts) {
        atOnce(hosts, TestNode::terminate);
    }

    private void atOnce(List<Host> hosts, Consumer<TestNode> action) {
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (Host host : hosts) {
            ends.add(CompletableFuture.runAsync(
                    () -> action.accept(cluster.node(host.index())), task -> new Thread(task).start()));
        }
        ends.forEach(CompletableFuture::join);
    }

    @Override
    public void freeze(Host host) {
        throw new UnsupportedOperationException("only a process can be frozen");
    }

    @Override
    public void thaw(Host host) {
        throw new UnsupportedOperationException("only a process can be frozen");
    }

    @Override
    public void cut(BiPredicate<Integer, Integer> link) {
        cluster.links.cut(link);
    }

    @Override
    public void stallPeerPorts() {
        cluster.links.cut(Relays.Port.PEER, (_, _) -> true);
    }

    @Override
    public void heal() {
        cluster.links.heal();
    }

    /** The relays have dropped it when the node ended. */
    @Override
    public void discardUnsent(Host host) {}

    @Override
    public void move(List<Host> hosts) {
        throw new UnsupportedOperationException("only a host with its own network namespace can move");
    }

    @Override
    public void setClock(Host host, int seconds) {
        cluster.ownClock(host.index()).setTo(Instant.now().plusSeconds(seconds));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
