package io.weir.node.dataplane.exchange;

import io.weir.config.model.Route.Action;
import io.weir.node.dataplane.exchange.DataPlaneProblems.ProblemBody;
import io.weir.node.dataplane.exchange.RequestWait.Wait;
import io.weir.node.dataplane.exchange.ResponseHeadWriter.ReasonPhrases;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.state.DenialFormat;
import io.weir.node.state.Routing;
import io.weir.node.state.Snapshot;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Sends the responses that no upstream makes: problems, denials, redirects, fixed and stored responses. Reused; confined to its loop. */
final class LocalResponder {
    private static final byte[] NO_BODY = {};

    private final Exchange exchange;
    private final LoopExchanges traffic;

    LocalResponder(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
    }

    /** Sends the redirect or the fixed response of a route. Returns false if the action is to forward. */
    boolean sendIfLocal(Action action) {
        return switch (action) {
            case Action.Respond fixed -> {
                sendOrEndCall(fixed.status(), fixed.contentType(), exchange.preparedRoute().fixedBody);
                yield true;
            }
            case Action.Redirect redirect -> {
                sendRedirect(redirect.status());
                yield true;
            }
            case Action.Forward _, Action.Split _ -> false;
        };
    }

    private void sendRedirect(int status) {
        String location =
                Objects.requireNonNull(exchange.preparedRoute().redirect).fill(exchange.context);
        if (location == null) {
            sendProblem(TemplateValueException.ofPath().problem());
        } else {
            exchange.response.addHeader("Location", location);
            send(status, "", NO_BODY);
        }
    }

    /** Sends what the filter that has returned {@code RESPONDED} has left: a stored response, its own one, or a problem. */
    void sendResponseOfFilter() {
        if (exchange.record.trace != null) {
            exchange.record.trace.decided();
        }
        ResponseChanges.LocalResponse local = exchange.response.local;
        Problem denied = exchange.context.denied;
        if (exchange.response.served != null || exchange.response.live != null) {
            sendStored();
        } else if (local == null) {
            sendOrDelay(Objects.requireNonNullElse(denied, DataPlaneProblems.INTERNAL));
        } else if (endsCall(local.status())) {
            endCall(local.status(), ReasonPhrases.of(local.status()));
        } else {
            exchange.record.problemType = denied == null ? null : denied.type();
            send(local.status(), local.contentType(), local.body());
        }
    }

    /** Sends the response that a filter has passed to {@code serve}. */
    void sendStored() {
        exchange.enter(Phase.RESPOND);
        exchange.response.startServing(exchange.serving);
    }

    /** There is no room to collect the body. Reading those of retries would take the time that the collected ones need. */
    void rejectBody() {
        if (exchange.phase() == Phase.AWAIT && !exchange.progress.hasPassedPolicies()) {
            exchange.enter(Phase.DECIDE);
            exchange.context.deny(DataPlaneProblems.TOO_MANY_BODIES);
        }
        sendOrDelay(DataPlaneProblems.TOO_MANY_BODIES);
    }

    /** The phase stays {@code DECIDE} during the delay, so that no late result of a filter resumes the request. */
    private void sendOrDelay(Problem problem) {
        boolean mayDelay = problem.status() == 503
                && exchange.phase() == Phase.DECIDE
                && !exchange.isOwnTraffic()
                && !exchange.progress.hasPassedPolicies();
        if (mayDelay) {
            long now = System.nanoTime();
            long due = exchange.record.startNanos + exchange.loop.shedder().maxLag();
            if (traffic.busyRejections.delays(problem, now) && due - now > 0) {
                exchange.held.clear();
                exchange.waiting.begin(Wait.REJECTION, due);
                return;
            }
        }
        sendProblem(problem);
    }

    void sendRetryLater(Problem problem) {
        exchange.response.addHeader("Retry-After", "1");
        sendProblem(problem);
    }

    /** Responds with the problem, unless a policy has another upstream or a stale response in its place. */
    void sendProblem(Problem problem) {
        if (exchange.decision.failsOverAfter(problem)) {
            exchange.decision.failOver();
            return;
        }
        exchange.response.sessionCookie = null; // a session begins only at an endpoint that has responded
        WatchedResponse watch = exchange.response.watched;
        if (watch != null && problem.status() >= 500 && watch.problem(problem.status(), exchange.context)) {
            sendStored();
            return;
        }
        exchange.record.problemType = problem.type();
        exchange.record.problem = problem;
        if (exchange.call.isActive()) {
            String detail = problem.detail().isEmpty() ? "" : ": " + problem.detail();
            endCall(problem.status(), problem.title() + detail);
        } else {
            sendFormatted(problem);
        }
    }

    /** The format of a policy comes first, then an error page, and then the problem as JSON. */
    private void sendFormatted(Problem problem) {
        DenialFormat format = exchange.context.attached(DenialFormat.class);
        DenialFormat.Response formatted = format == null ? null : format.response(problem);
        if (formatted != null) {
            send(formatted.status(), formatted.contentType(), formatted.body());
            return;
        }
        Routing.ErrorPage page = errorPage(problem);
        if (page == null) {
            send(problem.status(), ProblemBody.CONTENT_TYPE, ProblemBody.of(problem, exchange.context.ids()));
        } else {
            send(problem.status(), page.type(), page.body());
        }
    }

    private Routing.@Nullable ErrorPage errorPage(Problem problem) {
        Snapshot snapshot = exchange.snapshot.revision() > 0
                ? exchange.snapshot
                : exchange.loop.snapshots().current();
        Routing.ErrorPage configured = exchange.isOwnTraffic()
                ? null
                : snapshot.routing()
                        .errorPage(exchange.context, exchange.record.route, exchange.progress.hasHead(), problem);
        // The policy that denies the request may have a default.
        return configured == null ? exchange.context.attached(Routing.ErrorPage.class) : configured;
    }

    private void sendOrEndCall(int status, String contentType, byte[] content) {
        if (endsCall(status)) {
            endCall(status, ReasonPhrases.of(status));
        } else {
            send(status, contentType, content);
        }
    }

    private boolean endsCall(int status) {
        return status >= 400 && exchange.call.isActive();
    }

    /** A gRPC call gets 200, and the code that stands for the status. */
    private void endCall(int status, String message) {
        byte[] content = exchange.call.localResponse(exchange, status, message);
        send(200, exchange.call.contentType(), content);
    }

    void send(int status, String contentType, byte[] content) {
        boolean hasHead = exchange.progress.hasHead();
        boolean unread = hasHead && !exchange.bodyReader().ended();
        boolean drains = exchange.clientConnection.onLocalResponse(unread);
        exchange.record.status = status;
        HeadBuffer out = exchange.headBytes();
        ResponseHeadWriter.writeLocal(
                out, status, contentType, content.length, exchange.preparedRoute, exchange, exchange.loop);
        boolean bodiless = exchange.request.method() == Method.HEAD || status == 204 || status == 304;
        int length = bodiless ? 0 : content.length;
        exchange.client().sendLocal(out, content, length);
        exchange.record.bytesOut = length;
        if (drains) {
            exchange.drainAndEnd();
        } else {
            exchange.end(exchange.clientConnection.isKept(), unread || !hasHead);
        }
    }
}
