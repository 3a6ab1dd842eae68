package io.weir.node.status;

import static io.weir.node.support.Waits.await;

import com.sun.management.UnixOperatingSystemMXBean;
import io.weir.config.controller.ControllerProblem;
import io.weir.config.formation.NodeSettings;
import io.weir.node.admin.AdminExtension;
import io.weir.node.admin.AdminResponses;
import io.weir.node.admin.AdminRole;
import io.weir.node.admin.AdminRoutes;
import io.weir.node.admin.AdminServices;
import io.weir.node.membership.ClusterTls;
import io.weir.node.state.HostResolver;
import io.weir.node.state.NodeCalls;
import io.weir.node.status.NodeChecks.ClockReading;
import io.weir.node.support.OpenFiles;
import io.weir.node.support.ProcessMemory;
import io.weir.node.x509.decide.CertificateFault;
import io.weir.protocol.admin.DiagnosticsReport;
import io.weir.protocol.admin.DiagnosticsReport.Check;
import io.weir.protocol.admin.DiagnosticsReport.Task;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;

/** {@code /v1/diagnostics}: each node examines its machine and its connections to the others. */
public final class DiagnosticsResource implements AdminExtension {
    private static final NodeCalls.Topic<Time, Time> CLOCK = new NodeCalls.Topic<>("clock", Time.class, Time.class);
    private static final NodeCalls.Topic<Time, DiagnosticsReport> CHECKS =
            new NodeCalls.Topic<>("diagnostics", Time.class, DiagnosticsReport.class);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    record Time(long epochMillis) {}

    private final NodeCalls calls;
    private final HostResolver resolver;
    private final Supplier<NodeSettings.Cluster> cluster;
    private final Supplier<CertificateFault> clusterFault;
    private final Supplier<Optional<ControllerProblem>> controller;
    private final Path dataDir;
    private final Supplier<ProcessMemory> memory;
    private final InstantSource clock;
    private final Executor blocking;
    private final NodeChecks judge;

    DiagnosticsResource(
            NodeCalls calls,
            HostResolver resolver,
            Supplier<NodeSettings.Cluster> cluster,
            Supplier<CertificateFault> clusterFault,
            Supplier<Optional<ControllerProblem>> controller,
            Path dataDir,
            Supplier<ProcessMemory> memory,
            InstantSource clock,
            Executor blocking) {
        this.calls = calls;
        this.resolver = resolver;
        this.cluster = cluster;
        this.clusterFault = clusterFault;
        this.controller = controller;
        this.dataDir = dataDir;
        this.memory = memory;
        this.clock = clock;
        this.blocking = blocking;
        this.judge = new NodeChecks(calls.self());
    }

    @Override
    public void register(AdminRoutes routes, AdminServices ports, ActorSystem<?> system) {
        calls.serve(CLOCK, _ -> CompletableFuture.completedFuture(new Time(clock.millis())));
        calls.serve(
                CHECKS,
                _ -> calls.gather(this::readClock)
                        .thenCombineAsync(lookUpSeeds(), (peers, seeds) -> examine(ports, peers, seeds), blocking));
        routes.add(
                "GET",
                "/v1/diagnostics",
                AdminRole.VIEWER,
                "ports, clocks, DNS, cluster TLS, file limits, disk and memory of all nodes",
                call -> {
                    call.allowQuery();
                    NodeCalls.Replies<DiagnosticsReport> replies =
                            await(calls.callAll(CHECKS, new Time(clock.millis()), TIMEOUT));
                    return AdminResponses.json(
                            200,
                            new DiagnosticsReport(
                                    replies.byNode().values().stream()
                                            .flatMap(reply -> reply.checks().stream())
                                            .toList(),
                                    replies.missing(),
                                    periodic(replies.byNode())));
                });
    }

    /** One entry for each name and interval. */
    private static List<Task> periodic(Map<String, DiagnosticsReport> byNode) {
        Map<Task, List<String>> nodes =
                new TreeMap<>(Comparator.comparing(Task::name).thenComparingLong(Task::intervalMillis));
        byNode.forEach((node, report) -> report.periodic()
                .forEach(task ->
                        nodes.computeIfAbsent(task, _ -> new ArrayList<>()).add(node)));
        return nodes.entrySet().stream()
                .map(task -> new Task(task.getKey().name(), task.getKey().intervalMillis(), task.getValue()))
                .toList();
    }

    private CompletionStage<ClockReading> readClock(String node) {
        long sent = clock.millis();
        return calls.call(node, CLOCK, new Time(sent), PROBE_TIMEOUT)
                .thenApply(remote -> new ClockReading(sent, remote.epochMillis(), clock.millis()));
    }

    /** The errors by name. */
    private CompletionStage<Map<String, String>> lookUpSeeds() {
        Map<String, String> errors = new ConcurrentSkipListMap<>();
        Stream.concat(
                        cluster.get().seeds().stream().map(seed -> seed.host()),
                        cluster.get().discoveryService().stream())
                .forEach(name -> errors.put(name, "no reply in time"));
        return calls.clock()
                .completeOnTimeout(
                        CompletableFuture.supplyAsync(
                                () -> {
                                    errors.replaceAll((name, _) -> address(name).isPresent() ? "" : "not found");
                                    return errors;
                                },
                                blocking),
                        errors,
                        PROBE_TIMEOUT);
    }

    private static Optional<InetAddress> address(String host) {
        try {
            return Optional.of(InetAddress.getByName(host));
        } catch (UnknownHostException _) {
            return Optional.empty();
        }
    }

    private DiagnosticsReport examine(
            AdminServices ports, NodeCalls.Replies<ClockReading> peers, Map<String, String> seeds) {
        Map<String, String> names = new TreeMap<>(seeds);

        ports.config().live().document().upstreams().stream()
                .flatMap(upstream -> upstream.endpoints().stream())
                .flatMap(endpoint -> endpoint.dnsName().stream())
                .forEach(name -> names.put(
                        name,
                        resolver.lastLookup(name)
                                .map(HostResolver.LastLookup::error)
                                .filter(error -> !error.isEmpty())
                                .orElse(resolver.addresses(name).isEmpty() ? "no addresses" : "")));
        List<Check> checks = new ArrayList<>();
        checks.add(judge.ports(
                ports.node().listening().getAsBoolean(),
                ports.node().listeners().get().stream()
                        .map(listener -> listener.address())
                        .sorted()
                        .toList(),
                peers.missing()));
        if (ports.config().live().document().listeners().stream()
                .flatMap(listener -> listener.tls().stream())
                .anyMatch(tls -> tls.hasHttp3())) {
            checks.add(judge.http3(ports.node().servesHttp3().getAsBoolean()));
        }
        checks.add(judge.clock(peers.byNode()));
        checks.add(judge.dns(names));
        checks.add(cluster.get()
                .tls()
                .map(tls -> certificate(tls.certificate()))
                .orElseGet(() -> judge.plaintext(address(cluster.get().address().host())
                        .filter(InetAddress::isLoopbackAddress)
                        .isPresent())));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            checks.add(judge.files(OpenFiles.count(unix), unix.getMaxFileDescriptorCount()));
        }
        checks.add(judge.disk(dataDir.toFile().getUsableSpace(), Files.isWritable(dataDir)));
        checks.add(judge.memory(memory.get(), ProcessMemory.childBytes()));
        checks.add(judge.classArchive(ClassArchive.ofProcess()));
        controller.get().map(judge::controller).ifPresent(checks::add);
        List<Task> periodic = new ArrayList<>();
        calls.timers()
                .all()
                .forEach((name, interval) -> periodic.add(new Task(name, interval.toMillis(), List.of(calls.self()))));
        return new DiagnosticsReport(checks, List.of(), periodic);
    }

    private Check certificate(Path file) {
        try {
            X509Certificate own = ClusterTls.readCertificate(file);
            CertificateFault fault = clusterFault.get();
            if (!fault.text().isEmpty()) {
                return judge.check(
                        "cluster-tls", fault.critical(), true, fault.text(), "correct the files of weir.cluster.tls");
            }
            return judge.certificate(
                    own.getNotBefore().toInstant(), own.getNotAfter().toInstant(), clock.instant());
        } catch (IOException _) {
            return judge.check(
                    "cluster-tls",
                    true,
                    false,
                    file + " has no readable certificate",
                    "restore it before the node restarts");
        }
    }
}
