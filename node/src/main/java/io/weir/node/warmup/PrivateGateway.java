package io.weir.node.warmup;

import io.weir.config.model.GatewayConfig;
import io.weir.node.dataplane.DataPlane;
import io.weir.node.dataplane.WarmUpClient;
import io.weir.node.dataplane.accept.ListenerSet;
import io.weir.node.dataplane.tls.BackendTlsCompiler;
import io.weir.node.dataplane.tls.TlsEngine;
import io.weir.node.dataplane.tls.TlsResources;
import io.weir.node.feature.NodeModule;
import io.weir.node.feature.WarmUpParts;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.routing.SnapshotCompiler;
import io.weir.node.state.Certificates;
import io.weir.node.state.DataSources;
import io.weir.node.state.EndpointStatus.EndpointStatuses;
import io.weir.node.state.HostResolver;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshot;
import io.weir.node.state.Snapshots;
import io.weir.node.state.TicketKeys;
import io.weir.node.support.Daemons;
import io.weir.node.support.NodeClock;
import io.weir.node.telemetry.Telemetry;
import io.weir.policy.api.ConfigFiles;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * A second gateway in the process, with its client and its backends. It runs the same classes as the node, on instances of its own. For one
 * thread; all methods block.
 */
final class PrivateGateway implements AutoCloseable {
    private final ThreadPoolExecutor worker = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Daemons.named("weir-warm-up-worker"),
            new ThreadPoolExecutor.DiscardPolicy());
    private final Snapshots snapshots = new Snapshots();
    private final Telemetry telemetry;
    private final SnapshotCompiler compiler;
    private final DataPlane plane;
    final WarmUpClient client;

    PrivateGateway(
            DataPlane real, Telemetry realTelemetry, Certificates certificates, Secrets secrets, NodeClock clock) {
        TlsResources tls = new TlsResources(TlsEngine::best, certificates, TicketKeys.NODE_LOCAL, secrets, clock);
        telemetry = realTelemetry.startPrivate();
        try {
            WarmUpParts parts = new WarmUpParts(clock, worker, secrets, telemetry);
            NodeModule.all().forEach(module -> module.addWarmUp(parts));
            // The configuration names no list and no file, so the folder is never used.
            Path nowhere = Path.of("");
            compiler = new SnapshotCompiler(new CompilerPorts(
                    new EndpointStatuses(),
                    HostResolver.NONE,
                    certificates,
                    new BackendTlsCompiler(tls, worker),
                    secrets,
                    new ConfigFiles(nowhere),
                    worker,
                    parts.services().with(DataSources.class, new DataSources(nowhere))));
            plane = real.startPrivate(snapshots, telemetry, tls);
        } catch (RuntimeException e) {
            telemetry.close();
            throw e;
        }
        client = new WarmUpClient(plane);
    }

    void activate(GatewayConfig document) {
        Snapshot snapshot = compiler.compile(snapshots.current().revision() + 1, "", document);
        ListenerSet.Staged listeners = plane.stage(snapshot);
        snapshots.activate(snapshot);
        listeners.activate();
    }

    Map<String, InetSocketAddress> listening() {
        return plane.listening();
    }

    @Override
    public void close() {
        plane.stop().toCompletableFuture().join();
        client.close();
        worker.shutdownNow();
        telemetry.close();
    }
}
