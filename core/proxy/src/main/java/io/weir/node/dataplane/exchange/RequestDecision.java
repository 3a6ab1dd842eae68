package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.exchange.LoopExchanges.AcmeChallengeResponder;
import io.weir.node.dataplane.exchange.RequestHeadWriter.RepeatedHead;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeadFault;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The steps between the head of a request and its upstream, in the order of {@code Exchange.take}. A step returns true if the next one
 * follows at once. Otherwise it has responded, or begun a wait. Reused; confined to its loop.
 */
final class RequestDecision {
    private final Exchange exchange;
    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final ParsedRequest request;
    private final ExchangeRecord record;

    /** The listener's settings when the head arrived. */
    private ListenerState.@Nullable Settings listener;

    /** Null unless a backend has handed the request over to an internal route. */
    private @Nullable InternalRedirect redirect;

    RequestDecision(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
        this.loop = exchange.loop;
        this.request = exchange.request;
        this.record = exchange.record;
    }

    void clear() {
        listener = null;
        redirect = null;
    }

    boolean identifyClient() {
        ClientStream client = exchange.client();
        listener = client.settings();
        record.startNanos = System.nanoTime();
        exchange.progress.onHeadParsed();
        RequestChecks.identifyClient(request, client.peer(), listener);
        exchange.requestId.take(request, loop);
        exchange.beginTrace();
        client.beginBody(exchange.bodyReader(), request.headers(), exchange.changes.refusedTrailers);
        exchange.clientConnection.onHead(listener);
        return true;
    }

    boolean takeConfiguration() {
        // This comes before the snapshot is read, because the node may catch up between the two.
        boolean stale = loop.snapshots().freshness().isStale(record.startNanos);
        useCurrentSnapshot();
        if (stale) {
            exchange.suspend();
            exchange.waiting.forConfiguration();
            loop.snapshots()
                    .freshness()
                    .await(
                            record.startNanos,
                            loop.events(),
                            current -> exchange.continueWith(() -> onCaughtUp(current)));
        }
        return !stale;
    }

    private void onCaughtUp(boolean current) {
        if (exchange.phase() != Phase.AWAIT) {
            return;
        }
        exchange.progress.onResumed();
        exchange.enter(Phase.DECIDE);
        if (current) {
            useCurrentSnapshot();
            exchange.proceedFrom(Exchange.Step.ROUTE);
        } else {
            exchange.responder.sendProblem(DataPlaneProblems.OUT_OF_DATE);
        }
    }

    private void useCurrentSnapshot() {
        Snapshot snapshot = loop.snapshots().current();
        exchange.snapshot = snapshot;
        request.locateWith(snapshot.locator());
        request.useLists(snapshot.lists());
        record.geo = snapshot.document().defaults().geo();
    }

    boolean findRoute() {
        ListenerState.Settings settings = Objects.requireNonNull(listener);
        if (settings.internalRoute() != null) {
            // The request of another node is no client traffic, and is never forwarded.
            exchange.progress.markAsOwnTraffic();
            record.route = settings.internalRoute();
            request.from(
                    exchange.client().peer().address(),
                    exchange.client().settings().name());
            return true;
        }
        byte[] proof = traffic.challenges().responseTo(request);
        if (proof != null) {
            exchange.responder.send(200, AcmeChallengeResponder.CONTENT_TYPE, proof);
            return false;
        }
        Problem problem = checkRequest(settings);
        return passesListenerGuard(settings) && (problem == null ? matchRoute() : rejectRequest(problem));
    }

    /** Returns why no route may get the request, or null. */
    private @Nullable Problem checkRequest(ListenerState.Settings settings) {
        ClientStream client = exchange.client();
        ConnectionAdmission admission = client.admission();
        Problem ofConnection = admission == null ? null : checkConnection(admission);
        addClientCertificate();
        record.routingHeaders = exchange.snapshot.routing().headers();
        Problem ofCall = client.framesBodies() ? exchange.call.begin(request, record.startNanos) : null;
        Problem problem = ofConnection == null ? ofCall : ofConnection;
        if (problem == null) {
            problem = RequestChecks.problem(request, settings, client.tls(), loop.via());
        }
        boolean expects = request.headers().expectation() >= 0
                && !request.http10()
                && !exchange.bodyReader().ended();
        if (expects && !DataPlaneProblems.BAD_EXPECTATION.equals(problem)) {
            exchange.clientConnection.onExpectation();
        }
        return problem;
    }

    /** Returns why the connection admits no request, or null. Routes and policies know its listener by the name in their own revision. */
    private @Nullable Problem checkConnection(ConnectionAdmission admission) {
        Problem denial = admission.denial();
        String name = admission.listenerIn(exchange.snapshot);
        if (name == null) {
            return denial == null ? DataPlaneProblems.LISTENER_REMOVED : denial;
        }
        request.setListener(name);
        return denial;
    }

    private void addClientCertificate() {
        TlsConnection tls = exchange.client().tls();
        if (tls != null && tls.requestLines().length > 0) {
            exchange.changes.addLines(tls.requestLines());
        }
    }

    private boolean passesListenerGuard(ListenerState.Settings settings) {
        ListenerGuard guard = exchange.snapshot.routing().listenerGuard();
        if (guard == null || guard.onRequest(exchange.context) == Filter.Outcome.CONTINUE) {
            return true;
        }
        // The connection of a proxy serves other clients too.
        if (guard.refuses(settings.name(), exchange.client().peer().address())) {
            exchange.clientConnection.closeAfterResponse();
        }
        exchange.responder.sendResponseOfFilter();
        return false;
    }

    private boolean rejectRequest(Problem problem) {
        if (problem.equals(DataPlaneProblems.CLIENT_CERTIFICATE)) {
            record.denialReason(DenialReason.REVOKED);
        }
        exchange.responder.sendProblem(problem);
        return false;
    }

    private boolean matchRoute() {
        RoutePlan plan = exchange.snapshot.routing().match(request, exchange.match);
        // Only the routes that forward paths as they were sent accept such a path.
        if (request.hidesParent() && !exchange.match.isForwardedAsSent()) {
            Problem problem = HeadFault.BAD_PATH.problem();
            record.headFault = problem.detail();
            exchange.clientConnection.closeAfterResponse();
            return rejectRequest(problem);
        }
        if (plan == null) {
            return rejectRequest(RequestChecks.noRoute(exchange.match, exchange));
        }
        Problem ofHandshake = enterRoute(plan);
        if (record.trace != null) {
            record.trace.sample(exchange.route().name());
        }
        return ofHandshake == null || rejectRequest(ofHandshake);
    }

    /** Returns what is wrong with a WebSocket handshake, or null. */
    private @Nullable Problem enterRoute(RoutePlan matched) {
        RoutePlan plan = exchange.snapshot.routing().branchOfSession(matched, exchange.context);
        exchange.useRoute(plan);
        return request.headers().upgrade() < 0 ? null : RequestChecks.checkUpgrade(exchange, plan);
    }

    boolean takeTurn() {
        if (exchange.isOwnTraffic()) {
            return true;
        }
        boolean behind = loop.isBehind(record.startNanos);
        if (!traffic.hasMemory()) {
            exchange.responder.sendRetryLater(DataPlaneProblems.LOW_MEMORY);
            return false;
        }
        if (behind) {
            exchange.enter(Phase.AWAIT);
            exchange.waiting.forTurn();
            return false;
        }
        exchange.progress.onTurn();
        return true;
    }

    /** Runs the filters that have not run yet. After the last one, a short body that is to be translated is read. */
    boolean runPolicies() {
        Filter[] filters = exchange.route().filters();
        Progress progress = exchange.progress;
        while (progress.nextFilter() < filters.length || exchange.held.isDue()) {
            exchange.enter(Phase.DECIDE);
            boolean isFilter = progress.nextFilter() < filters.length;
            if (record.trace != null) {
                record.trace.enter(isFilter ? filters[progress.nextFilter()].phase() : "");
            }
            Filter.Outcome outcome = isFilter
                    ? filters[progress.onFilter()].onRequest(exchange.context)
                    : exchange.held.collect(Integer.MAX_VALUE, () -> exchange.resume(Filter.Outcome.CONTINUE));
            if (!passes(outcome)) {
                return false;
            }
        }
        if (record.trace != null) {
            record.trace.decided();
        }
        return true;
    }

    private boolean passes(Filter.Outcome outcome) {
        if (outcome == Filter.Outcome.RESPONDED) {
            exchange.responder.sendResponseOfFilter();
        } else if (outcome == Filter.Outcome.WAIT) {
            exchange.suspend();
            exchange.waiting.forFilter();
        }
        return outcome == Filter.Outcome.CONTINUE;
    }

    /** The time in the queue counts towards the request's total timeout. */
    boolean passUpstreamQueue() {
        if (exchange.progress.hasPassedPolicies()) {
            return true; // the request goes on after its wait in the queue
        }
        exchange.progress.onPoliciesPassed();
        UpstreamPlan upstream = exchange.context.upstream();
        record.upstream = upstream.name();
        if (passes(upstream.admission().onRequest(exchange.context))) {
            return true;
        }
        if (exchange.phase() == Phase.AWAIT) {
            record.onHold = upstream.admission().isOnHold();
        }
        return false;
    }

    /** Whether the problem is one of the upstream, and a policy wants another one to be tried. */
    boolean failsOverAfter(Problem problem) {
        return exchange.context.failover != null
                && exchange.progress.hasPassedPolicies()
                && exchange.phase() != Phase.AWAIT
                && problem.status() >= 502 // another upstream cannot help after a 500 or 501 of the gateway
                && !problem.equals(DataPlaneProblems.TOTAL_TIMEOUT)
                && !problem.equals(DataPlaneProblems.LOW_MEMORY)
                && exchange.context.failsOver(null);
    }

    /** Runs the last filters again, for another upstream. The forwarder has left the first. */
    void failOver() {
        exchange.context.leaveUpstream();
        exchange.forwarding.clear();
        record.retries++;
        exchange.progress.continueAt(exchange.context.failoverFilter);
        exchange.continueWith(() -> exchange.proceedFrom(Exchange.Step.POLICIES));
    }

    /** Follows the {@code X-Accel-Redirect} of this response, which the forwarder has left. */
    void redirectInternally(ParsedResponse head) {
        InternalRedirect kept = redirect == null ? new InternalRedirect(request, exchange.route()) : redirect;
        Optional<byte[]> target = kept.take(head, exchange.response);
        redirect = kept;
        leaveRoute();
        if (exchange.client() instanceof DiscardingClientStream) {
            exchange.client().abort();
        } else if (kept.isExhausted()) {
            exchange.responder.sendProblem(DataPlaneProblems.TOO_MANY_REDIRECTS);
        } else if (target.isEmpty() || !kept.load(target.get(), exchange.parser, request)) {
            kept.restore(exchange.parser, request);
            exchange.responder.sendProblem(DataPlaneProblems.BAD_REDIRECT);
        } else {
            exchange.continueWith(this::enterInternalRoute);
        }
    }

    /** The caller stays known, and the request has no body from here on. */
    private void leaveRoute() {
        exchange.enter(Phase.DECIDE);
        exchange.context.slots.release(record, exchange.bodyReader().data());
        exchange.context.leaveRoute();
        exchange.forwarding.clear();
        exchange.response.endWatch();
        exchange.response.clear();
        exchange.held.drop();
        exchange.changes.clearForInternalRoute();
        exchange.changes.removeClientHeader(exchange.requestId.header().name());
        addClientCertificate();
        exchange.progress.onNewRoute();
        exchange.upgrade.clear();
        record.cache = null;
    }

    /** The request's own revision has been released, so the current one decides. */
    private void enterInternalRoute() {
        useCurrentSnapshot();
        request.markInternal();
        RoutePlan plan = exchange.snapshot.routing().match(request, exchange.match);
        Problem problem = plan == null ? DataPlaneProblems.NO_INTERNAL_ROUTE : enterRoute(plan);
        if (problem == null) {
            exchange.proceedFrom(Exchange.Step.POLICIES);
        } else {
            exchange.responder.sendProblem(problem);
        }
    }

    @Nullable
    InternalRedirect redirect() {
        return redirect;
    }

    /** After an internal redirect, the record has what the client has asked for. */
    void restoreClientRequest() {
        if (redirect != null) {
            redirect.restore(exchange.parser, request);
            record.route = redirect.route;
        }
    }

    /** Makes this exchange a repetition of {@code first} without a client, in which {@code instead} replaces the running filter. */
    void repeat(Exchange first, Function<FilterContext, Filter.Outcome> instead) {
        exchange.progress.markAsOwnTraffic();
        boolean parsed = exchange.parser.parseWhole(RepeatedHead.of(first.request, first.match.isForwardedAsSent()));
        record.startNanos = System.nanoTime();
        exchange.progress.onHeadParsed();
        exchange.snapshot = first.snapshot;
        request.from(first.request);
        request.locateAs(first.request);
        if (first.request.isInternal()) {
            request.markInternal();
        }
        exchange.requestId.make(loop, first.requestId.header());
        RoutePlan plan = parsed ? first.snapshot.routing().match(request, exchange.match) : null;
        exchange.enter(Phase.DECIDE);
        if (plan == null) {
            exchange.responder.sendProblem(DataPlaneProblems.INTERNAL);
            return;
        }
        // A split would draw another branch.
        exchange.useRoute(plan.name().equals(first.route().name()) ? first.route() : plan);
        exchange.context.identifyAs(first.context);
        exchange.changes.copy(first.changes);
        exchange.client().beginBody(exchange.bodyReader(), request.headers(), exchange.changes.refusedTrailers);
        exchange.progress.continueAt(first.progress.nextFilter());
        exchange.suspend();
        exchange.continueWith(() -> exchange.resume(instead.apply(exchange.context)));
    }
}
