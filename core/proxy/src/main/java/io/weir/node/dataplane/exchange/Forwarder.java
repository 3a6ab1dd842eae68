package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.exchange.LoopExchanges.ForwardingRules;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.LoopCounters.Outcome;
import io.weir.node.dataplane.upstream.BoundConnections;
import io.weir.node.dataplane.upstream.Http1UpstreamConnection;
import io.weir.node.dataplane.upstream.ResponseSink;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamPools.ConnectionRequester;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RequestTrace;
import io.weir.node.state.UpstreamAdmission.EndpointSlots;
import io.weir.node.state.UpstreamCredentials;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.Slot;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The attempts of an exchange. {@link #attempt} gets an endpoint and a slot, {@link #connect} a connection, and {@link #onConnection}
 * sends the request. {@link ResponseReceiver} takes the response.
 *
 * <p>A status that is retried leads to {@link #retriesAfter}, a broken connection to {@link #onFailure}, and a timeout to
 * {@link #onDeadline}. {@link RetryState} then decides between {@link #retry} and the end. Reused; confined to its loop.
 */
final class Forwarder implements ConnectionRequester {
    private final Exchange exchange;
    private final LoopExchanges traffic;
    private final LoopContext loop;
    final RequestBodySender upload;
    final RetryState attempts;
    final UpstreamDeadlines deadlines;
    final EndpointUse use;
    final ResponseReceiver receiver;
    private @Nullable UpstreamStream connection;

    /** It changes whenever a connection, a token or a delay that is being awaited is no longer wanted. */
    private long ticket;

    private @Nullable HedgedRequest hedge;

    private @Nullable EndpointWait wait;

    /** The connection is authenticated for this client. */
    private boolean bound;

    /** An endpoint that offers both protocols cannot serve this request over HTTP/2. */
    private boolean needsHttp1;

    Forwarder(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.attempts = new RetryState(exchange, traffic);
        this.deadlines = new UpstreamDeadlines(exchange, loop);
        this.use = new EndpointUse(exchange, loop, attempts);
        this.receiver = new ResponseReceiver(exchange, this);
        this.upload = new RequestBodySender(exchange, this);
    }

    void clear() {
        upload.clear();
        attempts.clear();
        use.clear();
        connection = null;
        receiver.clear();
        needsHttp1 = false;
        ticket++;
        deadlines.clear();
    }

    void start() {
        UpstreamPlan target = exchange.context.upstream();
        attempts.begin(target);
        exchange.changes.applyRouteEdits();
        if (exchange.record.trace != null) {
            exchange.changes.propagate(exchange.record.trace);
        }
        deadlines.begin(rules());
        Route.Action.Hedge hedging = exchange.preparedRoute().hedge;
        hedge = hedging == null || !target.model().allowsHedging()
                ? null
                : HedgedRequest.of(exchange, this, traffic, hedging);
        upload.prepare(target.model().protocol(), hedge != null);
        if (exchange.preparedRoute().mirrors.length > 0 && exchange.progress.takeMirrors()) {
            upload.copyTo(RequestCopies.draw(exchange, traffic));
        }
        if (exchange.response.watched == null && exchange.context.failover == null) { // these may repeat the request
            exchange.releaseRevision();
        }
        attempt();
    }

    private ForwardingRules rules() {
        return attempts.rules();
    }

    @Nullable
    EndpointSlots slots() {
        return rules().plan.admission().endpoints();
    }

    private void attempt() {
        attempts.followRevision();
        ForwardingRules rules = rules();
        Http1UpstreamConnection boundConnection = exchange.record.retries == 0
                ? BoundConnections.take(exchange.client().channel(), rules.plan)
                : null;
        EndpointPlan endpoint = boundConnection == null ? attempts.next() : boundConnection.endpoint();
        if (endpoint == null) {
            leave();
            exchange.responder.sendProblem(DataPlaneProblems.NO_ENDPOINT);
            return;
        }
        exchange.enter(Phase.CONNECT);
        EndpointSlots slots = slots();
        Slot slot = slots == null ? null : slots.tryAcquire(endpoint);
        if (slots == null || slot != null) {
            attemptAt(endpoint, slot, boundConnection);
        } else {
            awaitSlot(slots, endpoint, boundConnection);
        }
    }

    private void awaitSlot(
            EndpointSlots slots, EndpointPlan picked, @Nullable Http1UpstreamConnection boundConnection) {
        if (boundConnection != null) {
            boundConnection.abandon(); // the client authenticates again on another connection
        }
        ticket++;
        deadlines.suspend();
        wait = new EndpointWait(exchange, this, slots, picked);
        wait.begin();
    }

    void onSlot(EndpointPlan endpoint, Slot slot) {
        wait = null;
        if (exchange.response.sessionCookie != null
                || !loop.picker().keepsSession(rules().plan, endpoint, exchange.context)) {
            loop.picker().beginSession(rules().plan, endpoint, exchange.context);
        }
        attemptAt(endpoint, slot, null);
    }

    void onNoSlot(Problem problem) {
        exchange.response.addHeader("Retry-After", "1");
        giveUp(problem);
    }

    /** @param boundConnection the connection on which the client has authenticated with NTLM or Negotiate */
    private void attemptAt(
            EndpointPlan endpoint, @Nullable Slot slot, @Nullable Http1UpstreamConnection boundConnection) {
        long now = System.nanoTime();
        use.begin(endpoint, slot, now);
        upload.rewind();
        ticket++;
        UpstreamCredentials credentials = CredentialsWriter.of(rules().plan, exchange);
        if (credentials == null) {
            connect(endpoint, boundConnection, now);
        } else {
            connectWith(credentials, endpoint, boundConnection);
        }
    }

    /** Waits for a token if there is none. That does not count towards the timeouts of the attempt. */
    private void connectWith(
            UpstreamCredentials credentials, EndpointPlan endpoint, @Nullable Http1UpstreamConnection boundConnection) {
        if (boundConnection != null) {
            boundConnection.abandon(); // it is authenticated as the client
        }
        Problem rejected = CredentialsWriter.check(rules().plan, exchange);
        if (rejected != null) {
            giveUp(rejected);
            return;
        }
        long waiting = ticket;
        Runnable then = () -> {
            if (wantsConnection(waiting) && credentials.isAvailable()) {
                connect(endpoint, null, System.nanoTime());
            } else if (wantsConnection(waiting)) {
                Problem denied = CredentialsWriter.check(rules().plan, exchange); // it may have learned more meanwhile
                if (denied == null) {
                    fail(UpstreamFailure.NO_CREDENTIALS);
                } else {
                    giveUp(denied);
                }
            }
        };
        CompletionStage<?> pending = credentials.prepare();
        if (pending == null) {
            then.run();
        } else {
            deadlines.suspend();
            pending.thenRun(() -> loop.events().execute(() -> exchange.continueWith(then)));
        }
    }

    private void connect(EndpointPlan endpoint, @Nullable Http1UpstreamConnection boundConnection, long now) {
        ForwardingRules rules = rules();
        deadlines.onConnecting(rules, now);
        if (boundConnection == null) {
            traffic.pools().acquire(rules.plan, endpoint, this, ticket);
        } else {
            onConnection(boundConnection);
        }
    }

    @Override
    public boolean wantsConnection(long asked) {
        return asked == ticket && exchange.phase() == Phase.CONNECT;
    }

    @Override
    public boolean isRepeatable() {
        return exchange.changes.retriedMethod().isIdempotent()
                && !exchange.context.isSentOnce()
                && exchange.bodyReader().ended()
                && rules().retries.repeatsAfterReset();
    }

    @Override
    public boolean needsNewConnection() {
        return attempts.hasLostReusedConnection();
    }

    @Override
    public boolean needsHttp1() {
        return needsHttp1;
    }

    @Override
    public void onNoConnection(UpstreamFailure failure) {
        fail(failure);
    }

    @Override
    public void onConnection(UpstreamStream stream) {
        bound = stream.useFor(exchange.client().channel(), exchange.request);
        connection = stream;
        receiver.onAttempt();
        exchange.enter(Phase.FORWARD);
        exchange.record.upstreamStartNanos = System.nanoTime();
        deadlines.onConnected();
        use.onConnected();
        stream.begin(
                hedge == null ? receiver.sinkFor(stream) : hedge.watch(stream, receiver.sinkFor(stream)), isHead());
        if (exchange.context.isUpgrade() && !stream.requestTunnel(exchange.request, exchange.upgrade.isWebSocket())) {
            connection = null;
            onNoTunnel();
            return;
        }
        upload.begin(stream);
        if (exchange.credential.isLost()) {
            abandonConnection();
            use.release();
            exchange.credential.onLost();
            return;
        }
        RequestHeadWriter.write(
                loop.headBytes(),
                exchange,
                use.endpoint().origin(),
                upload.isChunked(),
                stream.framesBodies(),
                exchange.record.upstreamStartNanos);
        if (!CredentialsWriter.write(loop.headBytes(), rules().plan, exchange)) {
            abandonConnection();
            fail(UpstreamFailure.NO_CREDENTIALS);
            return;
        }
        attempts.sent(stream.isReused());
        exchange.context.timesSent++;
        stream.sendHead(loop.headBytes(), upload.isEmpty());
        upload.start();
    }

    /** Nothing was sent, so asking the same endpoint for another connection is no retry. */
    private void onNoTunnel() {
        if (needsHttp1 || use.endpoint().protocol() != UpstreamProtocol.AUTO) {
            giveUp(exchange.upgrade.isWebSocket() ? DataPlaneProblems.NO_WEBSOCKET : DataPlaneProblems.NO_UPGRADE);
            return;
        }
        needsHttp1 = true;
        ticket++;
        receiver.endTranslation();
        exchange.enter(Phase.CONNECT);
        connect(use.endpoint(), null, System.nanoTime());
    }

    private boolean isHead() {
        return exchange.changes.retriedMethod() == Method.HEAD && !exchange.call.needsTrailers();
    }

    /** Sends the request of a hedge. Returns false if the backend's or the client's credentials are lacking. */
    boolean sendAgain(UpstreamStream to, EndpointPlan other, ResponseSink sink, long nowNanos) {
        to.useFor(exchange.client().channel(), exchange.request);
        to.begin(sink, isHead());
        exchange.context.timesSent++;
        if (!exchange.credential.isLost() && upload.sendAgain(to, rules().plan, other, nowNanos)) {
            return true;
        }
        exchange.context.timesSent--;
        return false;
    }

    /**
     * Replaces the current attempt with a hedge that has been sent, and returns the sink for its response. The deadline stays.
     *
     * @param replaced of the current attempt; null if it is no evidence about its endpoint
     */
    ResponseSink continueWith(
            UpstreamStream stream,
            EndpointPlan other,
            RequestTrace.@Nullable Attempt otherSpan,
            long startNanos,
            @Nullable Outcome replaced) {
        abandonConnection();
        use.continueAt(other, otherSpan, startNanos, replaced);
        connection = stream;
        attempts.sent(stream.isReused());
        return receiver.sinkFor(stream);
    }

    /** The connection is back in the pool, or has been closed. */
    void backendIsDone() {
        connection = null;
    }

    @Nullable
    UpstreamStream connection() {
        return connection;
    }

    boolean isBoundToClient() {
        return bound;
    }

    long idleNanos() {
        return rules().idleNanos;
    }

    /** Called when the whole request has been sent. */
    void requestSent() {
        if (exchange.phase() == Phase.FORWARD) {
            long now = System.nanoTime();
            use.onSent(now);
            deadlines.onSent(rules(), now);
            if (hedge != null && !bound && upload.isReplayable()) {
                hedge.onSent(now);
            }
        } else if (exchange.phase() == Phase.RESPOND) {
            receiver.renewIdleDeadline();
        }
    }

    /** Forwards more of the request body; may be empty to signal its end. */
    void sendBody(ByteBuf in) {
        upload.read(in, connection);
    }

    /** False if the gateway has cut the response off, or if no upstream sends one. */
    boolean isReceiving() {
        return connection != null || receiver.isTranslating();
    }

    boolean isBackendWritable() {
        UpstreamStream stream = connection;
        return stream != null && stream.isWritable();
    }

    /** Returns whether this response is discarded for another attempt. */
    boolean retriesAfter(ParsedResponse head, boolean ended) {
        exchange.record.upstreamCredentials = rules().plan.credentials() != null;
        CredentialsWriter.onResponse(
                CredentialsWriter.of(rules().plan, exchange), head, exchange.call, exchange.record.upstreamStartNanos);
        if (!attempts.plansRetry(head, use.endpoint(), isReplayable())) {
            return false;
        }
        dropConnection(ended);
        receiver.endTranslation();
        use.onFailed();
        retry();
        return true;
    }

    /** Another response is sent in place of this one. */
    void discardResponse(int status, boolean ended) {
        dropConnection(ended);
        use.onResponded(status);
        leave();
    }

    /** @param ended whether the response is complete, so that its connection is back in the pool */
    private void dropConnection(boolean ended) {
        if (!ended) {
            abandonConnection();
        }
        connection = null;
    }

    void onResponseAccepted() {
        attempts.onAnswered();
        attempts.releaseBudget();
    }

    void onResponseComplete() {
        use.onResponded(exchange.record.status);
        leave();
    }

    /** The attempt counts as a success, and the tunnel no longer counts toward the retry budget. */
    void onTunnelAccepted() {
        leave();
        use.record(Outcome.SUCCESS, exchange.record.upstreamHeadNanos);
    }

    /** Both sides have ended, or the gateway ends it. {@code lingering}: the client may still be sending. */
    void endTunnel(boolean lingering) {
        receiver.closeTunnel();
        UpstreamStream stream = connection;
        connection = null;
        if (stream != null) {
            stream.endTunnel();
        }
        use.release();
        exchange.end(false, lingering);
    }

    /** The client has left, and its timer with it. */
    void onClientReplaced() {
        deadlines.setAgain();
        if (exchange.phase() == Phase.RESPOND) {
            receiver.onClientWritable();
        }
    }

    void onFailure(UpstreamFailure failure) {
        boolean requiresHttp1 = connection != null && connection.requiresHttp1();
        if (connection != null && connection.cameTooLate()) {
            attempts.cameTooLate();
        }
        connection = null;
        receiver.endTranslation();
        if (exchange.call.deadline() <= System.nanoTime()) {
            onDeadline(); // the upstream had the same deadline and noticed first
            return;
        }
        if (exchange.phase() == Phase.TUNNEL) {
            receiver.tunnel().onBackendGone();
        } else if (exchange.phase() == Phase.RESPOND && failure == UpstreamFailure.NO_MEMORY) {
            abandon();
            exchange.abortResponse(GrpcCode.UNAVAILABLE, DataPlaneProblems.LOW_MEMORY.title());
        } else if (exchange.phase() == Phase.RESPOND) {
            use.onFailed();
            leave();
            exchange.record.resetBy(ExchangeRecord.Reset.UPSTREAM_CLOSED);
            exchange.abortResponse(GrpcCode.UNAVAILABLE, "The backend ended the call before it was complete");
        } else if (requiresHttp1 && use.endpoint().protocol() == UpstreamProtocol.AUTO) {
            // The endpoint has not processed the request, so this is no failure.
            needsHttp1 = true;
            attempts.cameTooLate();
            fail(UpstreamFailure.REFUSED);
        } else {
            fail(failure);
        }
    }

    /** The attempt failed before a response started. */
    private void fail(UpstreamFailure failure) {
        attempts.remember(failure);
        if ((failure == UpstreamFailure.REFUSED || failure == UpstreamFailure.TOO_LARGE) && attempts.isSent()) {
            exchange.context.timesSent--;
        }
        use.onFailed(failure);
        if (attempts.plansRetry(failure, use.endpoint(), isReplayable())) {
            retry();
        } else {
            leave();
            exchange.responder.sendProblem(DataPlaneProblems.of(failure));
        }
    }

    private boolean isReplayable() {
        return !exchange.context.isSpent()
                && (upload.isReplayable() || exchange.bodyReader().data() == 0 && !attempts.isSent());
    }

    private void retry() {
        cancelHedge();
        use.onRetry();
        exchange.record.retries++;
        exchange.enter(Phase.CONNECT);
        long delay = attempts.delayNanos();
        if (delay == 0) {
            attempt();
        } else {
            attemptAfter(delay);
        }
    }

    private void attemptAfter(long delay) {
        long waiting = ++ticket;
        deadlines.onBackoff(rules(), delay);
        loop.events()
                .schedule(
                        () -> {
                            if (wantsConnection(waiting)) {
                                attempt();
                            }
                        },
                        delay,
                        TimeUnit.NANOSECONDS);
    }

    /** A deadline has passed. Before the response has begun, the attempt may be repeated. */
    void onDeadline() {
        UpstreamStream stream = connection;
        if (exchange.phase() == Phase.RESPOND) {
            receiver.onDeadline();
        } else if (deadlines.isTotalOver()) {
            giveUp(DataPlaneProblems.TOTAL_TIMEOUT);
        } else if (stream == null ? receiver.isTranslating() : receiver.waitsForWorkers() || upload.waits()) {
            giveUp(DataPlaneProblems.OVERLOADED); // the delay is that of the node's own workers, not of the endpoint
        } else if (stream == null && deadlines.canConnectLonger() && !attempts.hasAlternative(use.endpoint())) {
            deadlines.connectLonger();
        } else if (stream == null) {
            // A timeout in the pool queue is no evidence about endpoint health.
            boolean queued = traffic.pools().cancel(use.endpoint(), this, ticket);
            ticket++;
            fail(queued ? UpstreamFailure.OVERLOADED : UpstreamFailure.CONNECT_TIMEOUT);
        } else if (!exchange.bodyReader().ended() && stream.isWritable()) {
            giveUp(DataPlaneProblems.CLIENT_TIMEOUT);
        } else {
            abandonConnection();
            fail(UpstreamFailure.TIMEOUT);
        }
    }

    private void giveUp(Problem problem) {
        abandon();
        exchange.responder.sendProblem(problem);
    }

    private void abandonConnection() {
        UpstreamStream stream = connection;
        connection = null;
        receiver.endTranslation();
        if (stream != null) {
            stream.abandon();
        }
    }

    /** Ends the attempt without a failure of its endpoint. If the request was sent, its time can still mark the endpoint as slow. */
    void abandon() {
        if (wait != null) {
            wait.cancel();
            wait = null;
        }
        receiver.closeTunnel();
        abandonConnection();
        if (use.isBusy()) {
            traffic.pools().cancel(use.endpoint(), this, ticket);
            if (exchange.phase() == Phase.FORWARD) {
                use.record(Outcome.CANCELLED, System.nanoTime());
            }
            use.release();
        }
        ticket++;
        leave();
    }

    private void cancelHedge() {
        if (hedge != null) {
            hedge.cancel();
        }
    }

    private void leave() {
        attempts.onAnswered();
        cancelHedge();
        hedge = null;
        receiver.endTranslation();
        upload.clear();
        attempts.end();
    }
}
