package io.weir.node.admin;

import static io.weir.node.support.Waits.await;

import io.weir.node.admin.AdminRequest.AdminCaller;
import io.weir.node.admin.AdminRoutes.Resource;
import io.weir.node.cluster.ReplicatedValue.NotReplicatedException;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.Failures;
import io.weir.protocol.admin.ProblemReport;
import io.weir.protocol.http.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Authorizes and dispatches admin requests, and writes the audit log. Thread-safe. */
final class AdminRequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger(AdminRequestHandler.class);

    private static final Pattern KEY = Pattern.compile("([?&]key=|/keys/weir_)[^&]*");

    private static final ThreadFactory THREADS =
            Thread.ofVirtual().name("weir-admin").factory();

    private final ActorSystem<?> system;
    private final AdminServices ports;
    private final AdminAuthenticator callers;
    private final AdminRoutes resources;
    private final AdminHostGuard hosts;
    private final DashboardFiles dashboard = new DashboardFiles();

    AdminRequestHandler(
            ActorSystem<?> system,
            AdminServices ports,
            AdminHostGuard hosts,
            AdminAuthenticator callers,
            AdminRoutes resources) {
        this.system = system;
        this.ports = ports;
        this.hosts = hosts;
        this.callers = callers;
        this.resources = resources;
    }

    /** Serves the request on a virtual thread. Never completes exceptionally. */
    CompletionStage<HttpResponse> handle(HttpRequest request) {
        return CompletableFuture.supplyAsync(
                () -> serve(request), task -> THREADS.newThread(task).start());
    }

    private HttpResponse serve(HttpRequest request) {
        AuditEventBuilder attempt = new AuditEventBuilder(
                request.method().value(), resourceOf(request), AdminAuthenticator.textOf(request), liveRevision());
        HttpResponse response;
        try {
            response = dispatch(request, attempt);
        } catch (RuntimeException | StackOverflowError e) {
            response = errorResponse(request, e, attempt);
            if (response.status().intValue() != 413) { // TextBody has dealt with a body that is too large
                await(TextBody.discard(request, system));
            }
        }
        return attempt.isAudited() ? audit(attempt, response) : response;
    }

    private HttpResponse dispatch(HttpRequest request, AuditEventBuilder attempt) {
        List<String> segments = new ArrayList<>();
        request.getUri().pathSegments().forEach(segments::add);
        AdminRoutes.Found found = resources.find(request.method().value(), segments);
        Resource resource = found.resource();
        if (resource == null || !resource.reads()) {
            await(TextBody.discard(request, system));
        }
        if (resource != null && resource.role().isEmpty()) {
            AdminRequest call = new AdminRequest(request, found.path(), AdminCaller.ANONYMOUS, attempt);
            if (!resource.changes()) {
                return resource.handler().handle(call);
            }
            hosts.check(request);
            return callers.login(call, resource.handler());
        }
        hosts.check(request);
        Optional<HttpResponse> file = dashboard.find(request);
        if (file.isPresent()) {
            return file.get();
        }
        await(currentTokens());
        return dispatch(request, found, callers.authenticate(request, attempt), attempt);
    }

    /** The cluster revokes neither client certificates nor the token of a node's file. */
    private boolean mayBeRevoked(HttpRequest request, AdminCaller caller) {
        return ports.isolation().isEnforced()
                && request.getHeader("Authorization").isPresent()
                && !caller.hasOwnToken();
    }

    /** After an absence the node might accept a revoked token, so it synchronizes first. */
    private CompletionStage<Done> currentTokens() {
        StalenessGuard freshness = ports.tokenFreshness();
        long now = System.nanoTime();
        if (!freshness.isStale(now)) {
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        CompletableFuture<Done> caughtUp = new CompletableFuture<>();
        freshness.await(now, system.executionContext(), current -> {
            if (current) {
                caughtUp.complete(Done.getInstance());
            } else {
                caughtUp.completeExceptionally(new AdminException(ProblemReport.of(StalenessGuard.OUT_OF_DATE)));
            }
        });
        return caughtUp;
    }

    private HttpResponse dispatch(
            HttpRequest request, AdminRoutes.Found found, AdminCaller caller, AuditEventBuilder attempt) {
        attempt.by(caller);
        if (mayBeRevoked(request, caller)) {
            throw new AdminException(ProblemReport.of(StalenessGuard.OUT_OF_DATE.withDetail(
                    "It has had no revocations for too long, so it accepts only the token of its own file.")));
        }
        Resource resource = found.resource();
        if (resource == null) {
            throw found.methods().isEmpty() ? noSuchPath(request) : noSuchMethod(found);
        }
        AdminRole needed = resource.role().orElse(AdminRole.ADMIN);
        boolean managesConsumers = caller.role() == AdminRole.CONSUMERS && resources.acceptsConsumerRole(resource);
        AdminRequest call = new AdminRequest(request, found.path(), caller, attempt);
        boolean previews = caller.role() == AdminRole.PREVIEW && resources.acceptsPreview(resource, call);
        if (!caller.role().includes(needed)
                && !managesConsumers
                && !previews
                && !(caller.isLimited() && resources.acceptsPartTokens(resource))) {
            attempt.markAudited();
            throw roleNeeded(caller, needed);
        }
        if (resource.changes()) {
            attempt.markAudited();
        }
        return AdminStreams.whileAllowed(
                resource.handler().handle(call),
                () -> currentTokens()
                        .thenCompose(_ -> mayBeRevoked(request, caller)
                                ? CompletableFuture.completedFuture(false)
                                : callers.isStillValid(request)));
    }

    private HttpResponse audit(AuditEventBuilder attempt, HttpResponse response) {
        AuditLog.Event event = attempt.event(response.status().intValue(), liveRevision());
        // Every node logs a new revision separately; dry runs are not logged. Consumers may change thousands of times a
        // second.
        boolean isQuiet =
                (event.resource().startsWith("/v1/config") || event.resource().startsWith("/v1/consumers/"))
                        && event.outcome() < 400;
        if (!event.who().isEmpty() && !isQuiet) {
            LOG.info(
                    "admin API: {} {} by {}: {}",
                    event.method(),
                    event.resource(),
                    event.who(),
                    (event.outcome() + " " + event.problem()).strip());
        }
        AuditLog.Receipt noted = await(ports.audit().append(event));
        HttpResponse named =
                noted.id().isEmpty() ? response : response.addHeader(AdminResponses.header("Weir-Audit", noted.id()));
        // The action has taken effect, so only report that its audit entry is not replicated yet.
        return noted.replicated() ? named : named.addHeader(AdminResponses.header("Weir-Audit-Replicated", "false"));
    }

    private long liveRevision() {
        return ports.config().live().revision();
    }

    private static String resourceOf(HttpRequest request) {
        String query = request.getUri().rawQueryString().map(raw -> "?" + raw).orElse("");
        // The key of a limit can be a credential, and so can what was mistaken for the name of one.
        return KEY.matcher(request.getUri().path() + query).replaceAll("$1…");
    }

    private static AdminException noSuchPath(HttpRequest request) {
        return AdminException.notFound("path", "There is no " + request.getUri().path() + ".", "a resource of /v1");
    }

    private static AdminException noSuchMethod(AdminRoutes.Found found) {
        String allowed = String.join(", ", found.methods());
        Problem problem = Problem.METHOD_NOT_ALLOWED;
        return new AdminException(
                ProblemReport.of(problem).at("method", allowed), AdminResponses.header("Allow", allowed));
    }

    private static AdminException roleNeeded(AdminCaller caller, AdminRole needed) {
        Problem problem = new Problem(
                403,
                "role-needed",
                "Access denied",
                caller.name()
                        + (caller.isLimited()
                                ? " is limited to the part " + caller.part()
                                : " has the role " + caller.role().word())
                        + ".");
        return new AdminException(ProblemReport.of(problem)
                .at(
                        "Authorization",
                        "a token with the role " + needed.word()
                                + (caller.isLimited() ? " that is not limited to a part" : "")));
    }

    private HttpResponse errorResponse(HttpRequest request, Throwable failure, AuditEventBuilder attempt) {
        Throwable cause = Failures.unwrap(failure);
        if (ConfigProblems.translate(cause) instanceof AdminException refusal) {
            attempt.rejected(refusal.report().type());
            return AdminResponses.problem(refusal.report()).addHeaders(refusal.headers());
        }
        if (cause instanceof TimeoutException || cause instanceof NotReplicatedException) {
            String advice = ports.cluster().isolated()
                    ? "This node cannot reach a majority of the cluster. Use another node, or start the missing ones."
                    : "Try again in a few seconds.";
            Problem problem = new Problem(503, "no-answer-in-time", "The cluster did not reply in time", advice);
            attempt.rejected(problem.type());
            return AdminResponses.problem(ProblemReport.of(problem))
                    .addHeader(AdminResponses.header("Retry-After", "2"));
        }
        LOG.error("{} {} failed", request.method().value(), request.getUri().path(), cause);
        Problem problem = new Problem(500, "internal-error", "Internal error", "See the node's log for the cause.");
        attempt.rejected(problem.type());
        return AdminResponses.problem(ProblemReport.of(problem));
    }
}
