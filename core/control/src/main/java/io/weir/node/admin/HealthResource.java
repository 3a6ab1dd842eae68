package io.weir.node.admin;

import io.weir.config.controller.Controller;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.admin.ReadyReport;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.management.HealthCheckSettings;
import org.apache.pekko.management.javadsl.CheckResult;
import org.apache.pekko.management.javadsl.HealthChecks;
import org.jspecify.annotations.Nullable;

/**
 * {@code /health}: the checks that the operator has configured in Pekko Management, plus the gateway's
 * readiness checks. Available from process start.
 */
final class HealthResource implements NodeHealth {
    private static final String NO_MEMBER = "a cluster: this node is no member";

    private final ActorSystem<?> system;
    private final HealthChecks checks;
    private final NodeLifecycle lifecycle;
    private volatile @Nullable AdminServices ports;

    HealthResource(ActorSystem<?> system, NodeLifecycle lifecycle) {
        this.system = system;
        this.checks = new HealthChecks(
                (ExtendedActorSystem) system.classicSystem(),
                HealthCheckSettings.create(system.settings().config().getConfig("pekko.management.health-checks")));
        this.lifecycle = lifecycle;
    }

    /** Called once the node is a member and its services are available. */
    void open(AdminServices opened) {
        ports = opened;
    }

    /** Serves the two paths while there is no admin API yet. */
    CompletionStage<HttpResponse> serveEarly(HttpRequest request) {
        return TextBody.discard(request, system).thenCompose(_ -> respond(request));
    }

    private CompletionStage<HttpResponse> respond(HttpRequest request) {
        String method = request.method().value();
        String path = request.getUri().path();
        if (method.equals("GET") || method.equals("HEAD")) {
            if (path.equals(LIVE)) {
                return live();
            }
            if (path.equals(READY)) {
                return ready();
            }
        }
        Problem starting = new Problem(
                503, "starting", "The node is starting", "Waiting for: " + String.join("; ", waitingFor()) + ".");
        return CompletableFuture.completedFuture(AdminResponses.problem(ProblemReport.of(starting))
                .addHeader(AdminResponses.header("Retry-After", "2")));
    }

    CompletionStage<HttpResponse> live() {
        return liveness().thenApply(HealthResource::response);
    }

    CompletionStage<HttpResponse> ready() {
        return readiness().thenApply(HealthResource::response);
    }

    private static HttpResponse response(ReadyReport report) {
        return AdminResponses.json(report.ready() ? 200 : 503, report);
    }

    @Override
    public CompletionStage<ReadyReport> liveness() {
        return checks.aliveResult().thenApply(result -> {
            List<String> missing = missing(result);
            lifecycle.stalled().ifPresent(missing::add);
            return report(missing);
        });
    }

    @Override
    public CompletionStage<ReadyReport> readiness() {
        AdminServices opened = ports;
        List<String> own = ownMissing(opened);
        if (opened == null || !lifecycle.isServing()) {
            return CompletableFuture.completedFuture(report(own));
        }
        return checks.readyResult().thenApply(result -> {
            List<String> missing = missing(result);
            if (missing.isEmpty() && !takesPart(opened)) {
                missing.add(NO_MEMBER);
            }
            missing.addAll(own);
            return report(missing);
        });
    }

    /** The gateway's own conditions: a live configuration, bound listeners, membership. */
    boolean isReady() {
        AdminServices opened = ports;
        return opened != null && takesPart(opened) && ownMissing(opened).isEmpty();
    }

    private boolean takesPart(AdminServices opened) {
        return opened.cluster().up() || lifecycle.isReturning();
    }

    List<String> waitingFor() {
        return ownMissing(ports);
    }

    /** Whether the node is ready, or lacks only listeners, which an operator must configure. */
    boolean hasStarted(boolean expectsDocument) {
        AdminServices opened = ports;
        return isReady()
                || opened != null
                        && lifecycle.isServing()
                        && opened.config().ready()
                        && (!expectsDocument || opened.config().live().revision() > 0)
                        && opened.config().live().document().listeners().isEmpty();
    }

    private List<String> ownMissing(@Nullable AdminServices opened) {
        List<String> missing = new ArrayList<>();
        lifecycle.pending().ifPresent(missing::add);
        if (opened == null || !missing.isEmpty()) {
            return missing;
        }
        lifecycle.stalled().ifPresent(missing::add);
        lifecycle.repairing().ifPresent(missing::add);
        addConfiguration(opened, missing);
        // An isolated node cannot synchronize, so it serves with the revocations and tokens it has, and goes on while
        // it returns.
        boolean lacksRevocations =
                !opened.caughtUp().getAsBoolean() && !opened.cluster().isolated() && !lifecycle.isReturning();
        if (opened.tokenFreshness().isStale(System.nanoTime()) || lifecycle.isOverdue()) {
            String failure = opened.config().failure();
            missing.add(failure.isEmpty() ? "the changes since this node was away" : failure);
        } else if (lacksRevocations) {
            missing.add("the cluster's revocations");
        }
        if (!opened.node().listening().getAsBoolean()) {
            missing.add("listeners");
        }
        if (missing.isEmpty() && lifecycle.isWarmingUp()) {
            missing.add("its warm-up");
        }
        return missing;
    }

    private static void addConfiguration(AdminServices opened, List<String> missing) {
        ConfigService config = opened.config();
        long revision = config.live().revision();
        if (config.ready() && revision > 0 && !config.rejectsCredentials()) {
            // A node that cannot apply a newer revision keeps serving this one.
            // In Kubernetes the pods must be ready before there is a Gateway.
            if (config.live().document().listeners().isEmpty()
                    && config.live()
                            .configuration()
                            .parts()
                            .text(Controller.PART)
                            .isEmpty()) {
                missing.add("a listener: revision " + revision + " has none");
            }
        } else if (!config.failure().isEmpty()) {
            missing.add(config.failure());
        } else {
            missing.add(
                    config.ready()
                            ? "a configuration: there is none yet; send one with PUT /v1/config"
                            : config.compiling().orElse("the cluster's configuration"));
        }
    }

    private static List<String> missing(CheckResult result) {
        List<String> missing = new ArrayList<>();
        if (!result.isSuccess()) {
            missing.add(result.failure().orElse("a health check failed"));
        }
        return missing;
    }

    private ReadyReport report(List<String> missing) {
        AdminServices opened = ports;
        boolean isolated = opened != null && opened.cluster().isolated();
        return new ReadyReport(missing.isEmpty(), missing, isolated);
    }
}
