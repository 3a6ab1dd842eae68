package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.config.formation.OtlpSettings;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.exchange.RequestWait.Wait;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.RequestTrace;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Snapshot;
import io.weir.node.support.UnreadableTableException;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.RouteMatch;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestParser;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and its response. {@link #take} shows its steps in order. This class has the parts of a request, and passes the events of
 * the client to the part that its {@link Phase} names. Filters see an {@link ExchangeContext}. Reused; confined to its loop.
 */
public final class Exchange {
    /** See docs/reference/errors.md. */
    public static final Problem TOO_MANY_CONNECTIONS = DataPlaneProblems.TOO_MANY_CONNECTIONS;

    /** For HTTP/1.1 requests on an HTTP/2-only listener. */
    public static final Problem HTTP2_ONLY = DataPlaneProblems.HTTP2_ONLY;

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final int FIRST_BUFFER = 1024;
    private static final int HEAD_PART = 2048;

    /** What follows the head of a request, in order. */
    enum Step {
        CLIENT,
        CONFIGURATION,
        ROUTE,
        TURN,
        POLICIES,
        LOCAL_RESPONSE,
        UPSTREAM_QUEUE,
        FORWARD
    }

    private static final Step[] STEPS = Step.values();

    final LoopContext loop;

    // The request, and what the policies make of it.
    final ParsedRequest request = new ParsedRequest(FIRST_BUFFER);
    final RequestParser parser = RequestParser.acceptingHiddenParents(request);
    final RouteMatch match = new RouteMatch();
    final RequestId requestId = new RequestId();
    final GrpcCall call = new GrpcCall();
    final RequestedUpgrade upgrade = new RequestedUpgrade();
    final RequestChanges changes = new RequestChanges(this);
    final BufferedRequestBody held = new BufferedRequestBody(this);
    final ResponseChanges response = new ResponseChanges(this);
    final ExchangeRecord record = new ExchangeRecord();
    final ExchangeContext context;

    // The parts that work on it.
    final Progress progress = new Progress();
    final RequestWait waiting = new RequestWait(this);
    final ClientConnectionUse clientConnection = new ClientConnectionUse(this);
    final StoredResponseSender serving = new StoredResponseSender(this);
    final RequestDecision decision;
    final CredentialWatch credential;
    final LocalResponder responder;
    final Forwarder forwarding;

    /** It is empty before the request is routed, and after {@link #releaseRevision}. */
    Snapshot snapshot = Snapshot.EMPTY;

    @Nullable
    PreparedRoute preparedRoute;

    /** {@code IdentifiedExchanges} keeps its list in this field and the next two. */
    @Nullable
    CredentialLifetime credentialLifetime;

    @Nullable
    Exchange nextIdentified;

    @Nullable
    Exchange previousIdentified;

    private final LoopExchanges traffic;
    private final BodyReader body = new BodyReader();
    private final @Nullable RequestTrace reusedTrace;
    private @Nullable ClientStream client;
    private Phase phase = Phase.DONE;

    /** How many requests this one counts as in the heap. */
    private int weight;

    Exchange(LoopExchanges traffic) {
        this.loop = traffic.loop();
        this.traffic = traffic;
        this.context = new ExchangeContext(this, traffic);
        this.decision = new RequestDecision(this, traffic);
        this.credential = new CredentialWatch(this, traffic);
        this.responder = new LocalResponder(this, traffic);
        this.forwarding = new Forwarder(this, traffic);
        OtlpSettings.Sampling sampling = loop.recorder().sampling();
        this.reusedTrace = sampling == null ? null : new RequestTrace(sampling, loop::random, changes);
    }

    /**
     * The life of a request, after {@link #readHead}. A step returns true if the next one follows at once. Otherwise it has responded
     * through {@link LocalResponder}, or begun one of the waits of {@link RequestWait}, after which the request goes on.
     *
     * <p>{@link Forwarder} then makes the attempts, with their retries and timeouts. {@link ResponseReceiver} sends the upstream's
     * response to the client. Each way leads to {@link #end}, where {@link RecordWriter} logs the request.
     */
    private boolean take(Step step) {
        return switch (step) {
            case CLIENT -> decision.identifyClient(); // its address, the request id and the trace
            case CONFIGURATION -> decision.takeConfiguration(); // waits if the node is out of date
            case ROUTE -> decision.findRoute(); // after the checks of the listener
            case TURN -> decision.takeTurn(); // waits if the loop is overloaded
            case POLICIES -> decision.runPolicies(); // each may respond, or wait for a limit, a server or the body
            case LOCAL_RESPONSE -> !responder.sendIfLocal(route().action()); // a redirect or a fixed response
            case UPSTREAM_QUEUE -> decision.passUpstreamQueue(); // waits during a hold, or for a slot
            case FORWARD -> {
                if (credential.isLost()) {
                    credential.deny();
                } else if (waiting.hasUsedUpTotal()) {
                    responder.sendProblem(DataPlaneProblems.TOTAL_TIMEOUT);
                } else {
                    forwarding.start();
                }
                yield false;
            }
        };
    }

    @SuppressWarnings("EnumOrdinal") // the order of the constants is that of the steps
    void proceedFrom(Step first) {
        int step = first.ordinal();
        while (take(STEPS[step])) {
            step++;
        }
    }

    /** The request waits for a callback, which ends the wait with {@link #resume}. */
    void suspend() {
        enter(Phase.AWAIT);
        progress.onSuspended();
    }

    /** Goes on after the wait of a filter, of the loop or of the upstream's queue. {@link Progress} has what is not repeated. */
    void resume(Filter.Outcome outcome) {
        if (phase != Phase.AWAIT) {
            return;
        }
        if (outcome == Filter.Outcome.WAIT) {
            waiting.forFilter();
            return;
        }
        progress.onResumed();
        context.enterPlugin(null);
        try {
            enter(Phase.DECIDE);
            if (outcome == Filter.Outcome.RESPONDED) {
                responder.sendResponseOfFilter();
            } else {
                proceedFrom(Step.POLICIES);
            }
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** Runs a callback, whose exception ends the request. */
    void continueWith(Runnable then) {
        try {
            then.run();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    void failed(RuntimeException e) {
        if (context.plugin != null && phase == Phase.AWAIT) {
            resume(context.plugin.failed(context, e));
            return;
        }
        boolean unreadable = e instanceof UnreadableTableException; // the table reports that itself
        if (!unreadable) {
            LOG.error("a request failed with an unexpected error", e);
        }
        if (phase.isUndecided()) {
            responder.sendProblem(unreadable ? DataPlaneProblems.OUT_OF_DATE : DataPlaneProblems.INTERNAL);
        } else {
            record.resetBy(ExchangeRecord.Reset.GATEWAY);
            response.endWatch();
            client().abort();
        }
    }

    void begin(ClientStream newClient) {
        client = newClient;
        parser.clear();
        changes.clear();
        held.begin();
        response.clear();
        record.clear();
        call.clear();
        upgrade.clear();
        context.clear();
        progress.clear();
        waiting.clear();
        clientConnection.clear();
        serving.clear();
        decision.clear();
        credential.clear();
        forwarding.clear();
        snapshot = Snapshot.EMPTY;
        preparedRoute = null;
        setWeight(1);
        enter(Phase.READ_HEAD);
    }

    private void setWeight(int newWeight) {
        traffic.countRequests(newWeight - weight);
        weight = newWeight;
    }

    /** The only place where the phase changes. Tests run with assertions enabled. */
    void enter(Phase next) {
        assert next.mayFollow(phase) : "illegal phase change: " + phase + " to " + next;
        phase = next;
        waiting.end();
    }

    /** Consumes as many request bytes as the current phase can use. */
    public void onBytes(ByteBuf in) {
        switch (phase) {
            case READ_HEAD -> readHead(in);
            case FORWARD, RESPOND -> forwarding.sendBody(in);
            case TUNNEL -> forwarding.receiver.tunnel().fromClient(in);
            case DRAIN -> drain(in);
            case AWAIT -> held.read(in);
            case DECIDE, CONNECT, DONE -> {}
        }
    }

    private void readHead(ByteBuf in) {
        ListenerState.Settings listener = client().settings();
        while (in.isReadable()) {
            int count = Math.min(in.readableBytes(), HEAD_PART);
            if (parser.limit() >= weight * HEAD_PART) {
                setWeight(weight + 1);
                if (!traffic.hasMemory()) {
                    response.addHeader("Retry-After", "1");
                    reject(DataPlaneProblems.LOW_MEMORY);
                    return;
                }
            }
            parser.reserve(count);
            in.readBytes(parser.buffer(), parser.limit(), count);
            parser.added(count);
            RequestParser.Progress parsed = parser.parse(listener.headBytes(), listener.fields());
            if (parsed == RequestParser.Progress.BAD) {
                reject(parser.fault().problem());
                return;
            }
            if (parsed == RequestParser.Progress.DONE) {
                in.readerIndex(in.readerIndex() - (parser.limit() - parser.end()));
                onHead();
                return;
            }
        }
    }

    private void onHead() {
        try {
            enter(Phase.DECIDE);
            proceedFrom(Step.CLIENT);
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** Rejects a request whose head is malformed or unacceptable, and closes the connection. */
    public void reject(Problem problem) {
        record.startNanos = System.nanoTime();
        requestId.make(loop);
        beginTrace();
        record.headFault = problem.detail().isEmpty() ? null : problem.detail();
        request.from(client().peer().address(), client().settings().name());
        ListenerGuard guard = loop.snapshots().current().routing().listenerGuard();
        if (guard != null) {
            guard.onMalformed(context);
        }
        clientConnection.closeAfterResponse();
        responder.sendProblem(problem);
    }

    void beginTrace() {
        if (reusedTrace != null) {
            reusedTrace.begin(
                    progress.hasHead() ? request : null, client().peer().trusted());
            reusedTrace.secure =
                    progress.hasHead() ? context.isSecure() : client().peer().secure();
            record.trace = reusedTrace;
        }
    }

    void useRoute(RoutePlan plan) {
        record.route = plan;
        preparedRoute = traffic.preparedRoutes.of(plan);
    }

    /** Keeps only what forwarding needs. A stream may outlast many revisions, and each may fill much of the heap. */
    void releaseRevision() {
        snapshot = Snapshot.EMPTY;
        record.route = traffic.preparedRoutes.decided(route());
    }

    /** Called when the deadline set on the client stream expires. */
    public void onDeadline() {
        switch (phase) {
            case READ_HEAD -> onHeadTimeout();
            case DECIDE, AWAIT -> waiting.onDeadline();
            case CONNECT, FORWARD -> forwarding.onDeadline();
            case RESPOND -> onResponseTimeout();
            case TUNNEL -> forwarding.receiver.tunnel().onDeadline();
            case DRAIN, DONE -> client().abort();
        }
    }

    private void onHeadTimeout() {
        if (parser.isUntouched()) {
            client().abort();
        } else {
            reject(DataPlaneProblems.CLIENT_TIMEOUT);
        }
    }

    private void onResponseTimeout() {
        if (serving.isActive()) {
            client().abort();
        } else {
            forwarding.receiver.onDeadline();
        }
    }

    public void onClientWritable() {
        if (serving.isActive()) {
            serving.resume();
        } else if (phase == Phase.RESPOND) {
            forwarding.receiver.onClientWritable();
        } else if (phase == Phase.TUNNEL) {
            forwarding.receiver.tunnel().onClientWritable();
        }
    }

    /** Rejects the request, unless its response has begun. */
    public void onNoMemory() {
        if (waiting.is(Wait.REJECTION) || phase == Phase.AWAIT || phase == Phase.CONNECT || phase == Phase.FORWARD) {
            forwarding.abandon();
            responder.sendRetryLater(DataPlaneProblems.LOW_MEMORY);
        }
    }

    /** Sets the end of a tunnel if its connection drains. */
    public void onDrain() {
        ConnectionAdmission admission = client().admission();
        if (phase == Phase.TUNNEL && admission != null && admission.isDraining()) {
            forwarding.receiver.tunnel().closeAt(admission.tunnelEndNanos());
        }
    }

    /** The client's connection is closed, or it has reset the exchange. */
    public void onClientGone() {
        Phase at = phase;
        if ((at == Phase.FORWARD || at == Phase.RESPOND)
                && (isNeededByOthers() || response.isMeteredWithoutClient())
                && body.ended()
                && forwarding.isReceiving()
                && !traffic.isAborted()) {
            client = new DiscardingClientStream(this, client(), traffic.abandoned);
            forwarding.onClientReplaced();
            return;
        }
        record.stalled = at == Phase.RESPOND && forwarding.receiver.isStalled();
        serving.clear();
        forwarding.abandon();
        enter(Phase.DONE);
        if (progress.hasHead() && at != Phase.DRAIN) {
            if (at != Phase.TUNNEL) {
                record.resetBy(ExchangeRecord.Reset.CLIENT_CLOSED);
            }
            RecordWriter.write(this);
        }
        recycle();
    }

    /** Ends an exchange without a client after its response was aborted. */
    void onAbsentClientCut() {
        if (phase != Phase.DONE) {
            forwarding.abandon();
            enter(Phase.DONE);
            RecordWriter.write(this);
            recycle();
        }
    }

    /** Whether anything besides the client needs the response. */
    boolean isNeededByOthers() {
        WatchedResponse watch = response.watched;
        return watch != null && watch.wantsRest();
    }

    /** Whether the client has left, and at most a meter still reads the response. */
    boolean isOnlyMetered() {
        return client() instanceof DiscardingClientStream && !isNeededByOthers();
    }

    /** Aborts a response that has started and cannot be completed. */
    void abortResponse(GrpcCode code, String message) {
        response.endWatch();
        record.resetBy(ExchangeRecord.Reset.GATEWAY);
        if (call.isResponding() && client().isWritable()) {
            call.end(client(), code, message);
            endAfterResponse();
        } else {
            client().abort();
        }
    }

    /** Ends the exchange when the rest of the request body has been discarded. */
    void drainAndEnd() {
        RecordWriter.write(this);
        enter(Phase.DRAIN);
        client().setDeadline(System.nanoTime() + client().settings().bodyNanos());
        client().resume();
    }

    private void drain(ByteBuf in) {
        body.read(in, null);
        if (body.isMalformed() || body.ended()) {
            releaseClient(true, body.isMalformed());
        }
    }

    void endAfterResponse() {
        end(clientConnection.isKept(), !body.ended());
    }

    /** Ends the exchange after a complete response. {@code lingering}: the client may still be sending. */
    void end(boolean keepsConnection, boolean lingering) {
        RecordWriter.write(this);
        releaseClient(keepsConnection, lingering);
    }

    private void releaseClient(boolean keepsConnection, boolean lingering) {
        enter(Phase.DONE);
        if (lingering) {
            client().endUnread();
        } else {
            client().exchangeEnded(keepsConnection);
        }
        recycle();
    }

    /** Returns this object to the pool, unless a pending filter may still call back. */
    private void recycle() {
        setWeight(0);
        context.release();
        traffic.identified().leave(this);
        held.clear();
        response.release();
        if (!progress.isCallbackPending()) {
            traffic.recycle(this);
        }
    }

    /** Decides on connection reuse before the response head is written. */
    public void decideKeepAlive(boolean bodyDelimited) {
        clientConnection.onResponse(bodyDelimited);
    }

    /** Whether the connection is closed as soon as the response is written. */
    public boolean isLast() {
        return !clientConnection.isKept() && body.ended() && phase != Phase.TUNNEL;
    }

    Phase phase() {
        return phase;
    }

    boolean isOwnTraffic() {
        return progress.isOwnTraffic();
    }

    /** The reader of the request body. */
    public BodyReader bodyReader() {
        return body;
    }

    /** The status of the response; 0 before it has begun. */
    public int status() {
        return record.status;
    }

    public boolean isHttp10() {
        return request.http10();
    }

    Via.Protocol viaProtocol() {
        return request.http10() ? Via.Protocol.HTTP_1_0 : client().viaProtocol();
    }

    /** The loop's scratch space for a head. */
    public HeadBuffer headBytes() {
        return loop.headBytes();
    }

    ClientStream client() {
        return Objects.requireNonNull(client, "the exchange has not begun");
    }

    PreparedRoute preparedRoute() {
        return Objects.requireNonNull(preparedRoute, "the request has no route yet");
    }

    RoutePlan route() {
        return Objects.requireNonNull(record.route, "the request has no route yet");
    }

    /** @param total the bytes of the body that the client has been sent so far */
    void onBodySent(long total) {
        record.bytesOut = total;
        traffic.countSentPart();
    }
}
