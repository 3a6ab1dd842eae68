package io.weir.node.app;

import io.weir.node.cluster.CoreLog;
import io.weir.node.cluster.Home;
import io.weir.node.support.NodeClock;
import io.weir.node.support.NodeEnvironment;
import io.weir.node.testkit.FolderImage;
import io.weir.node.testkit.NodeLog;
import io.weir.node.testkit.TestKind;
import io.weir.node.testkit.TestNode;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.stream.SystemMaterializer;

/** What {@code weir node} runs, on a thread of the test's JVM. */
public final class EmbeddedNode implements TestNode {
    private static final int KILLED = 137;

    private final NodeLog log;
    private final Runnable disconnect;
    private final AtomicBoolean halted = new AtomicBoolean();

    /** Empty if its settings or its configuration file are rejected. */
    private final CompletableFuture<Optional<NodeProcess>> process = new CompletableFuture<>();

    private final CompletableFuture<Integer> returned = new CompletableFuture<>();
    private final CompletableFuture<Integer> status = new CompletableFuture<>();

    private EmbeddedNode(Path log, Runnable disconnect) {
        this.log = new NodeLog(log);
        this.disconnect = disconnect;
    }

    /**
     * @param options those of {@code weir node}
     * @param disconnect ends its connections to other nodes
     */
    public static EmbeddedNode start(
            List<String> options, Map<String, String> variables, NodeClock clock, Path log, Runnable disconnect) {
        return start(
                options,
                variables,
                clock,
                log,
                disconnect,
                NodeEnvironment.ofProcess().peerRoutes());
    }

    public static EmbeddedNode start(
            List<String> options,
            Map<String, String> variables,
            NodeClock clock,
            Path log,
            Runnable disconnect,
            NodeEnvironment.PeerRoutes routes) {
        TestKind.CLUSTER.requireTag();
        List<String> arguments = new ArrayList<>(options);
        // Otherwise the node of a crash would leave the cluster in order.
        arguments.addAll(List.of("--set", "pekko.coordinated-shutdown.run-by-actor-system-terminate=off"));
        EmbeddedNode node = new EmbeddedNode(log, disconnect);
        NodeEnvironment environment =
                new NodeEnvironment(clock, variables, exit -> new Thread(() -> node.halt(exit, true)).start(), routes);
        NodeCommand command = new NodeCommand(NodeCommand.SYNTAX.parse(arguments), environment);
        new Thread(() -> node.run(command), "embedded-node").start();
        return node;
    }

    private void run(NodeCommand command) {
        log.followThisThread();
        int exit = 1;
        try {
            exit = command.run(log::println, started -> process.complete(Optional.of(started)));
        } finally {
            process.complete(Optional.empty());
            returned.complete(exit);
            if (halted.compareAndSet(false, true)) {
                disconnect.run();
                log.close();
                status.complete(exit);
            }
        }
    }

    /**
     * No thread can be killed. So the node first loses all its connections, after which it can acknowledge nothing. Then its files are
     * copied, and what it writes while its threads end is undone.
     */
    private void halt(int exit, boolean keepsFiles) {
        if (!halted.compareAndSet(false, true)) {
            return;
        }
        try {
            log.close();
            disconnect.run();
            process.join().ifPresent(running -> crash(running, keepsFiles));
            status.complete(exit);
        } catch (RuntimeException | AssertionError e) {
            status.completeExceptionally(e);
        }
    }

    private void crash(NodeProcess running, boolean keepsFiles) {
        running.closeDataPlane();
        Optional<FolderImage> files = Optional.empty();
        if (keepsFiles) {
            Await.until(() -> "the admin API has closed", () -> returned.isDone() || closeAdminApi(running));
            files = Optional.of(FolderImage.of(running.settings.dataDir()));
        }
        running.abort();
        Await.until(() -> "the threads of a killed node end:" + BusyThreads.dump(), returned::isDone);
        files.ifPresent(FolderImage::restore);
    }

    /** Returns whether its port is closed. */
    private static boolean closeAdminApi(NodeProcess running) {
        try (Socket socket = new Socket()) {
            var address = running.settings.admin().address();
            socket.connect(new InetSocketAddress(address.host(), address.port()));
            running.membership()
                    .ifPresent(own ->
                            SystemMaterializer.get(own.system()).materializer().shutdown());
            return false;
        } catch (IOException refused) {
            return true;
        }
    }

    ActorSystem<?> processSystem() {
        return process.join().flatMap(NodeProcess::membership).orElseThrow().system();
    }

    /** The cluster port of an edge node's home. Empty while it has none. */
    public Optional<Integer> homePort() {
        return Home.get(processSystem()).address().flatMap(Address::getPort);
    }

    /** Blocks the thread of the log for this time, as a slow disk does. Returns when that has begun. */
    public void stallLog(Duration time) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        CoreLog.get(processSystem()).follow(_ -> {
            if (begun.complete(null)) {
                Await.sleep(time.toMillis());
            }
        });
        begun.join();
    }

    /** As SIGUSR1. */
    public void reopenLogs() {
        process.join().orElseThrow().reopenLogs();
    }

    @Override
    public boolean isAlive() {
        return !status.isDone();
    }

    @Override
    public void kill() {
        halt(KILLED, true);
        awaitEnd();
    }

    @Override
    public int terminate() {
        if (!halted.get()) {
            Thread signal = new Thread(() -> {
                log.followThisThread();
                process.join().ifPresent(NodeProcess::stop);
            });
            signal.start();
        }
        return awaitEnd();
    }

    @Override
    public int awaitEnd() {
        Await.until(() -> "the node ends:\n" + output(), status::isDone);
        return status.join();
    }

    @Override
    public String output() {
        return log.text();
    }

    /** As {@link #kill}, but its files stay as they are when its threads have ended. */
    @Override
    public void close() {
        halt(KILLED, false);
        awaitEnd();
    }
}
