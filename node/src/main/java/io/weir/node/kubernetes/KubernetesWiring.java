package io.weir.node.kubernetes;

import io.weir.config.controller.Controller;
import io.weir.config.controller.ControllerProblem;
import io.weir.config.formation.NodeSettings;
import io.weir.config.model.Endpoint;
import io.weir.node.cluster.Members;
import io.weir.node.cluster.NodeScope;
import io.weir.node.cluster.Periodic;
import io.weir.node.configuration.ConfigControl;
import io.weir.node.secrets.Sealer;
import io.weir.node.state.Secrets;
import io.weir.node.state.Snapshots;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.support.Metrics;
import io.weir.node.support.OnDemandTask;
import io.weir.node.x509.UsedCertificate;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's copies of endpoints and secrets, and runs the controller while this is the oldest core node of a majority. Two
 * controllers may overlap briefly: revisions and status are conditional writes, and the survivor repairs the entries.
 */
public final class KubernetesWiring {
    private static final Logger LOG = LoggerFactory.getLogger(KubernetesWiring.class);
    private static final Duration RETRY = Duration.ofMillis(250);

    /** A watch that breaks is usually open again within this time. */
    private static final Duration MIN_PROBLEM_AGE = Duration.ofSeconds(5);

    private final Map<String, List<Endpoint>> byService = new ConcurrentHashMap<>();
    private final ActorSystem<?> system;
    private final NodeSettings settings;
    private final ChunkedEntries pods;
    private final ClusterSecrets secrets;
    private volatile @Nullable ControllerRun run;
    private volatile Optional<ControllerProblem> startProblem = Optional.empty();
    private Runnable stop = () -> {};
    private boolean terminated;
    private String failure = "";

    /** Call before the node joins. */
    public KubernetesWiring(ActorSystem<?> system, NodeSettings settings, Snapshots snapshots, Sealer sealing) {
        this.system = system;
        this.settings = settings;
        secrets = new ClusterSecrets(system, sealing);
        pods = new ChunkedEntries(system, "kubernetes-pods", changed -> {
            changed.forEach((name, chunks) ->
                    byService.compute(name, (_, _) -> chunks.isEmpty() ? null : PodLists.decode(chunks)));
            snapshots.refreshEndpoints(upstream -> uses(upstream, changed.keySet()));
        });
    }

    private static boolean uses(UpstreamPlan upstream, Set<String> services) {
        for (Endpoint endpoint : upstream.model().endpoints()) {
            if (services.contains(endpoint.address().host())) {
                return true;
            }
        }
        return false;
    }

    public List<Endpoint> pods(String service) {
        return byService.getOrDefault(service, List.of());
    }

    public Secrets secrets() {
        return secrets;
    }

    public CompletionStage<Void> whenCaughtUp() {
        return pods.entries()
                .whenCaughtUp()
                .thenCompose(_ -> secrets.chunks().entries().whenCaughtUp());
    }

    /** Empty unless this node is elected to run the controller. */
    public Optional<ControllerProblem> problem() {
        ControllerRun current = run;
        return (current == null ? startProblem : current.problem())
                .filter(problem -> problem.since()
                        .plus(MIN_PROBLEM_AGE)
                        .isBefore(NodeScope.clock(system).instant()));
    }

    /** Empty unless this node runs the controller. */
    public List<UsedCertificate> certificates(Instant now) {
        ControllerRun current = run;
        String source = settings.kubernetes()
                .flatMap(NodeSettings.Kubernetes::kubeconfig)
                .map(file -> "file:" + file)
                .orElse("service account");
        return current == null ? List.of() : current.certificates(source, now);
    }

    public void registerMetrics(Metrics metrics) {
        metrics.gauge(
                "weir.kubernetes.controller", "1: this node runs the Kubernetes controller", () -> run == null ? 0 : 1);
    }

    /** Call once the node is a member. */
    public void open(ConfigControl config) {
        OnDemandTask election = Periodic.onDemandBlocking(system, "kubernetes-election", RETRY, () -> elect(config));
        Members.onChange(system, () -> election.wakeAfter(Duration.ZERO));
        config.onActivate(() -> {
            ControllerRun current = run;
            if (current != null) {
                current.activated();
            }
        });
        system.getWhenTerminated().whenComplete((_, _) -> terminate());
    }

    /** Returns whether this node is elected and cannot start yet. */
    private synchronized boolean elect(ConfigControl config) {
        Members members = Members.of(system);
        boolean elected = !terminated
                && members.isUp()
                && !members.isIsolated()
                && members.oldestActiveCore(member -> member.hasRole(Members.KUBERNETES_ROLE)
                                && !members.ended().contains(Members.id(member)))
                        .filter(members::isSelf)
                        .isPresent();
        if (!elected) {
            resign();
        } else if (!members.all().stream()
                .filter(member -> member.hasRole(Members.KUBERNETES_ROLE))
                .allMatch(members::isNear)) {
            Optional<ControllerProblem> before = startProblem;
            resign();
            startProblem = before;
            cannotStart(
                    "nodes of several regions have weir.kubernetes.enabled (expected one region, because it watches one API server)");
        } else if (run == null) {
            if (!pods.entries().caughtUp() || !secrets.chunks().entries().caughtUp()) {
                return true;
            }
            ControllerRun next =
                    new ControllerRun(config, pods, secrets, settings.document().isPresent(), NodeScope.clock(system));
            try {
                stop = controller().start(settings.kubernetes().orElseThrow(), next);
                run = next;
                LOG.info("this node runs the Kubernetes controller");
            } catch (IOException e) {
                cannotStart(String.valueOf(e.getMessage()));
                return true;
            }
        }
        return false;
    }

    private void cannotStart(String reason) {
        if (!reason.equals(failure)) {
            LOG.error("the Kubernetes controller cannot start: {}", reason);
        }
        failure = reason;
        startProblem = Optional.of(new ControllerProblem(
                "the Kubernetes controller cannot start: " + reason,
                startProblem.map(ControllerProblem::since).orElseGet(NodeScope.clock(system)::instant)));
    }

    private static Controller controller() throws IOException {
        return ServiceLoader.load(Controller.class, Controller.class.getClassLoader())
                .findFirst()
                .orElseThrow(() -> new IOException("weir-kubernetes is missing in lib/"));
    }

    private synchronized void terminate() {
        terminated = true;
        resign();
    }

    private void resign() {
        startProblem = Optional.empty();
        ControllerRun current = run;
        if (current != null) {
            run = null;
            current.end();
            stop.run();
            LOG.info("this node no longer runs the Kubernetes controller");
        }
    }
}
