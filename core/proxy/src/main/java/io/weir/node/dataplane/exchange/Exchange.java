package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.config.formation.OtlpSettings;
import io.weir.config.model.Route.Action;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.decide.WaitingList;
import io.weir.node.dataplane.exchange.DataPlaneProblems.ProblemBody;
import io.weir.node.dataplane.exchange.LoopExchanges.AcmeChallengeResponder;
import io.weir.node.dataplane.exchange.RequestHeadWriter.RepeatedHead;
import io.weir.node.dataplane.exchange.ResponseHeadWriter.ReasonPhrases;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.dataplane.upstream.BoundConnections;
import io.weir.node.state.DenialFormat;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.ListenerGuard;
import io.weir.node.state.McpCall;
import io.weir.node.state.ModelUse;
import io.weir.node.state.NodeResources;
import io.weir.node.state.RequestTrace;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Routing;
import io.weir.node.state.Snapshot;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.UnreadableTableException;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.ServedResponse;
import io.weir.policy.api.StreamingResponse;
import io.weir.policy.api.support.CompiledTemplate.TemplateValueException;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.HeadFault;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestParser;
import io.weir.protocol.http.UpgradeOffer;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of one request and its response ({@code docs/dev/architecture.md}). Reads the head, routes, runs
 * filters and sends local responses; {@link Forwarder} handles the upstream, and filters see an {@link ExchangeContext}. Reused; confined to its loop.
 */
public final class Exchange {
    /** See docs/reference/errors.md. */
    public static final Problem TOO_MANY_CONNECTIONS = DataPlaneProblems.TOO_MANY_CONNECTIONS;

    /** For HTTP/1.1 requests on an HTTP/2-only listener. */
    public static final Problem HTTP2_ONLY = DataPlaneProblems.HTTP2_ONLY;

    private static final Logger LOG = LoggerFactory.getLogger(Exchange.class);
    private static final int FIRST_BUFFER = 1024;
    private static final int HEAD_PART = 2048;
    private static final long AWAIT_NANOS = 5_000_000_000L;
    private static final long MAX_DRAINED = 64 * 1024;
    private static final byte[] NOTHING = {};

    /** Whether the deadline of {@link Phase#AWAIT} is the gateway's own, and not a timeout of the route. */
    private boolean awaitsDecision;

    /** On the node's clock. */
    private long decisionDueNanos;

    /** Managed by {@link IdentifiedExchanges}. */
    @Nullable
    CredentialLifetime credentialLifetime;

    @Nullable
    Exchange nextIdentified;

    @Nullable
    Exchange previousIdentified;

    final LoopContext loop;
    final ParsedRequest request = new ParsedRequest(FIRST_BUFFER);
    final RequestChanges changes = new RequestChanges(this);
    final BufferedRequestBody held = new BufferedRequestBody(this);
    final ResponseChanges response = new ResponseChanges(this);
    final ExchangeRecord record = new ExchangeRecord();
    final GrpcCall call = new GrpcCall();
    final RequestId requestId = new RequestId();
    final ExchangeContext context;
    /** Empty before the request is routed, and after {@link #releaseRevision}. */
    Snapshot snapshot = Snapshot.EMPTY;

    @Nullable
    PreparedRoute preparedRoute;

    boolean webSocket;

    /** The other protocols that the backend is offered; after its 101, the one that it has chosen. */
    @Nullable
    UpgradeOffer upgrade;

    /** Null unless a backend has handed the request over to an internal route. */
    @Nullable
    InternalRedirect redirect;

    final RouteMatch match = new RouteMatch();
    private final LoopExchanges traffic;
    private final RequestParser parser;
    private final Forwarder forwarding;
    private final @Nullable RequestTrace reusedTrace;
    final Progress progress = new Progress();
    private final BodyReader body = new BodyReader();
    private final StoredResponseSender serving = new StoredResponseSender(this);
    private final Turn turn = new Turn();
    private @Nullable ClientStream client;
    private Phase phase = Phase.DONE;

    /** How many requests this one counts as in the heap. */
    private int weight;

    Exchange(LoopExchanges traffic) {
        this.loop = traffic.loop();
        this.traffic = traffic;
        this.context = new ExchangeContext(this, traffic);
        this.parser = RequestParser.acceptingHiddenParents(request);
        this.forwarding = new Forwarder(this, traffic);
        OtlpSettings.Sampling sampling = loop.recorder().sampling();
        this.reusedTrace = sampling == null ? null : new RequestTrace(sampling, loop::random, changes);
    }

    void begin(ClientStream newClient) {
        client = newClient;
        parser.clear();
        changes.clear();
        held.begin();
        response.clear();
        record.clear();
        call.clear();
        forwarding.clear();
        serving.clear();
        context.clear();
        snapshot = Snapshot.EMPTY;
        preparedRoute = null;
        webSocket = false;
        upgrade = null;
        redirect = null;
        progress.clear();
        setWeight(1);
        enter(Phase.READ_HEAD);
    }

    private void setWeight(int newWeight) {
        traffic.countRequests(newWeight - weight);
        weight = newWeight;
    }

    Phase phase() {
        return phase;
    }

    /** The only place where the phase changes. Tests run with assertions enabled. */
    void enter(Phase next) {
        assert next.mayFollow(phase) : "illegal phase change: " + phase + " to " + next;
        phase = next;
        turn.leave();
    }

    ClientStream client() {
        ClientStream known = client;
        if (known == null) {
            throw new IllegalStateException("the exchange has not begun");
        }
        return known;
    }

    /** The reader of the request body. */
    public BodyReader bodyReader() {
        return body;
    }

    /** Consumes as many request bytes as the current phase can use. */
    public void onBytes(ByteBuf in) {
        switch (phase) {
            case READ_HEAD -> readHead(in);
            case FORWARD, RESPOND -> forwarding.sendBody(in);
            case TUNNEL -> forwarding.tunnel().fromClient(in);
            case DRAIN -> drain(in);
            case AWAIT -> held.read(in);
            case DECIDE, CONNECT, DONE -> {}
        }
    }

    private void readHead(ByteBuf in) {
        ListenerState.Settings terms = client().settings();
        while (in.isReadable()) {
            int count = Math.min(in.readableBytes(), HEAD_PART);
            if (parser.limit() >= weight * HEAD_PART) {
                setWeight(weight + 1);
                if (!traffic.hasMemory()) {
                    reject(retryLater(DataPlaneProblems.LOW_MEMORY));
                    return;
                }
            }
            parser.reserve(count);
            in.readBytes(parser.buffer(), parser.limit(), count);
            parser.added(count);
            RequestParser.Progress parsed = parser.parse(terms.headBytes(), terms.fields());
            if (parsed == RequestParser.Progress.BAD) {
                reject(parser.fault().problem());
                return;
            }
            if (parsed == RequestParser.Progress.DONE) {
                in.readerIndex(in.readerIndex() - (parser.limit() - parser.end()));
                decideSafely(terms);
                return;
            }
        }
    }

    /** Rejects a malformed or unacceptable request and closes the connection. */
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
        progress.keepAlive = false;
        respondWithProblem(problem);
    }

    private void beginTrace() {
        if (reusedTrace != null) {
            reusedTrace.begin(progress.decided ? request : null, client().peer().trusted());
            reusedTrace.secure =
                    progress.decided ? context.isSecure() : client().peer().secure();
            record.trace = reusedTrace;
        }
    }

    private void decideSafely(ListenerState.Settings terms) {
        try {
            decide(terms);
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
        if (phase == Phase.DECIDE || phase == Phase.AWAIT) {
            respondWithProblem(unreadable ? DataPlaneProblems.OUT_OF_DATE : DataPlaneProblems.INTERNAL);
        } else {
            record.resetBy(ExchangeRecord.Reset.GATEWAY);
            response.endWatch();
            client().abort();
        }
    }

    private void decide(ListenerState.Settings terms) {
        enter(Phase.DECIDE);
        record.startNanos = System.nanoTime();
        progress.decided = true;
        // Before the snapshot is read: the node may catch up between the two.
        boolean stale = loop.snapshots().freshness().isStale(record.startNanos);
        snapshot = loop.snapshots().current();
        RequestChecks.identifyClient(request, client().peer(), terms);
        useDatabases();
        requestId.take(request, loop);
        beginTrace();
        HeaderTable fields = request.headers();
        client().beginBody(body, fields, changes.refusedTrailers);
        progress.keepAlive = request.keepsConnection();
        if (!progress.keepAlive && fields.upgrade() < 0) {
            client().onLastRequest();
        }
        // NTLM and Negotiate need one connection for several requests.
        if (terms.maxAgeNanos() != 0
                && progress.keepAlive
                && client().isTooOld(record.startNanos)
                && !BoundConnections.hasCredentials(request)) {
            progress.keepAlive = false;
            loop.recorder().connectionExpired(terms.name());
        }
        if (stale) {
            awaitSnapshot(terms);
        } else {
            decideBySnapshot(terms);
        }
    }

    /** Waits for resynchronization after a pause or a removal, during which the configuration may have changed. */
    private void awaitSnapshot(ListenerState.Settings terms) {
        enter(Phase.AWAIT);
        progress.awaited = true;
        // The guard ends the wait sooner.
        awaitDecision(StalenessGuard.MAX_HELD_IN_REGION_NANOS);
        loop.snapshots()
                .freshness()
                .await(record.startNanos, loop.events(), current -> continueWith(() -> onSnapshot(terms, current)));
    }

    private void onSnapshot(ListenerState.Settings terms, boolean current) {
        if (phase != Phase.AWAIT) {
            return;
        }
        progress.awaited = false;
        enter(Phase.DECIDE);
        if (current) {
            snapshot = loop.snapshots().current();
            useDatabases();
            decideBySnapshot(terms);
        } else {
            respondWithProblem(DataPlaneProblems.OUT_OF_DATE);
        }
    }

    private void useDatabases() {
        request.locateWith(snapshot.locator());
        request.useLists(snapshot.lists());
        record.geo = snapshot.document().defaults().geo();
    }

    private void decideBySnapshot(ListenerState.Settings terms) {
        if (terms.internalRoute() != null) {
            serveInternal(terms.internalRoute());
            return;
        }
        byte[] proof = traffic.challenges().responseTo(request);
        if (proof != null) {
            reply(200, AcmeChallengeResponder.CONTENT_TYPE, proof);
            return;
        }
        ConnectionAdmission admission = client().admission();
        Problem notAdmitted = admission == null ? null : admit(admission);
        tellClientCertificate();
        record.routingHeaders = snapshot.routing().headers();
        HeaderTable fields = request.headers();
        Problem problem = client().framesBodies() ? call.begin(request, record.startNanos) : null;
        problem = notAdmitted == null ? problem : notAdmitted;
        problem = problem == null ? RequestChecks.problem(request, terms, client().tls(), loop.via()) : problem;
        boolean expects = fields.expectation() >= 0 && !request.http10() && !body.ended();
        progress.expectsContinue = expects && !DataPlaneProblems.BAD_EXPECTATION.equals(problem);
        if (!passesListenerGuard(terms)) {
            return;
        }
        // Until it is fully compiled, the equals method of a record updates counters that all loops share.
        if (problem != null && problem.equals(DataPlaneProblems.CLIENT_CERTIFICATE)) {
            record.denialReason(DenialReason.REVOKED);
        }
        RoutePlan plan = problem == null ? snapshot.routing().match(request, match) : null;
        if (problem == null && request.hidesParent() && !match.isForwardedAsSent()) {
            rejectPath();
            return;
        }
        if (plan == null) {
            respondWithProblem(problem == null ? RequestChecks.noRoute(match, this) : problem);
            return;
        }
        Problem handshake = enterRoute(plan);
        if (record.trace != null) {
            record.trace.sample(route().name());
        }
        boolean behind = loop.isBehind(record.startNanos);
        if (handshake != null) {
            respondWithProblem(handshake);
        } else if (!traffic.hasMemory()) {
            respondWithProblem(retryLater(DataPlaneProblems.LOW_MEMORY));
        } else if (behind) {
            enter(Phase.AWAIT);
            awaitDecision(loop.shedder().maxLag());
            loop.shedder().addRequest(turn, context.importance());
        } else {
            progress.accepted = true;
            runFilters();
        }
    }

    /** Returns what is wrong with a WebSocket handshake, or null. */
    private @Nullable Problem enterRoute(RoutePlan matched) {
        RoutePlan plan = snapshot.routing().branchOfSession(matched, context);
        record.route = plan;
        preparedRoute = traffic.preparedRoutes.of(plan);
        return request.headers().upgrade() < 0 ? null : RequestChecks.checkUpgrade(this, plan);
    }

    /** The request while it waits for a loop that is behind. */
    private final class Turn extends WaitingList.Entry {
        @Override
        protected void serve() {
            progress.accepted = true;
            resume(Filter.Outcome.CONTINUE);
        }

        @Override
        protected void reject() {
            try {
                respondWithProblem(retryLater(NodeResources.LOW_CPU));
            } catch (RuntimeException e) {
                failed(e);
            }
        }
    }

    /** Returns why the connection admits no request, or null. Routes and policies know its listener by the name in their own revision. */
    private @Nullable Problem admit(ConnectionAdmission admission) {
        Problem denial = admission.denial();
        String listener = admission.listenerIn(snapshot);
        if (listener == null) {
            return denial == null ? DataPlaneProblems.LISTENER_REMOVED : denial;
        }
        request.setListener(listener);
        return denial;
    }

    private boolean passesListenerGuard(ListenerState.Settings terms) {
        ListenerGuard guard = snapshot.routing().listenerGuard();
        if (guard == null || guard.onRequest(context) == Filter.Outcome.CONTINUE) {
            return true;
        }
        // The connection of a proxy serves other clients too.
        progress.keepAlive &= !guard.refuses(terms.name(), client().peer().address());
        respondDenied();
        return false;
    }

    /** As {@link #reject}, for a path that is acceptable only to some routes. */
    private void rejectPath() {
        Problem problem = HeadFault.BAD_PATH.problem();
        record.headFault = problem.detail();
        progress.keepAlive = false;
        respondWithProblem(problem);
    }

    /** Serves an internal request, which is not client traffic and is never forwarded. */
    private void serveInternal(RoutePlan own) {
        progress.background = true;
        record.route = own;
        request.from(client().peer().address(), client().settings().name());
        runFilters();
    }

    boolean isOwnTraffic() {
        return progress.background;
    }

    private void tellClientCertificate() {
        TlsConnection tls = client().tls();
        if (tls != null && tls.requestLines().length > 0) {
            changes.addLines(tls.requestLines());
        }
    }

    private void runFilters() {
        Filter[] filters = route().filters();
        while (progress.nextFilter < filters.length || held.isDue()) {
            enter(Phase.DECIDE);
            if (record.trace != null) {
                record.trace.enter(progress.nextFilter < filters.length ? filters[progress.nextFilter].phase() : "");
            }
            Filter.Outcome outcome = progress.nextFilter < filters.length
                    ? filters[progress.nextFilter++].onRequest(context)
                    : held.collect(Integer.MAX_VALUE, () -> resume(Filter.Outcome.CONTINUE));
            if (!passes(outcome)) {
                return;
            }
        }
        act();
    }

    private boolean passes(Filter.Outcome outcome) {
        if (outcome == Filter.Outcome.RESPONDED) {
            respondDenied();
        } else if (outcome == Filter.Outcome.WAIT) {
            enter(Phase.AWAIT);
            progress.awaited = true;

            awaitOthersOrBody();
        }
        return outcome == Filter.Outcome.CONTINUE;
    }

    /** Returns false if the request waits in the upstream's queue. That counts towards its total timeout. */
    private boolean admit() {
        if (progress.admitted) {
            return true;
        }
        progress.admitted = true;
        if (passes(context.upstream().admission().onRequest(context))) {
            return true;
        }
        record.onHold = context.upstream().admission().isOnHold();
        long total =
                route().overrides().timeouts(context.upstream().model()).total().toNanos();
        long end = Math.min(call.deadline(), total == 0 ? Long.MAX_VALUE : record.startNanos + total);
        if (phase == Phase.AWAIT && end != Long.MAX_VALUE) {
            awaitsDecision = false;
            client().setDeadline(end);
        }
        return false;
    }

    /** Sets the timeout for the pending body or filter. */
    void awaitOthersOrBody() {
        if (record.trace != null) {
            record.trace.waits();
        }

        if (held.isAwaited()) {
            awaitsDecision = false;
            client().setDeadline(System.nanoTime() + client().settings().bodyNanos());
            sendContinue();
            client().resume();
        } else {
            awaitDecision(context.extraWaitNanos);
        }
        context.extraWaitNanos = 0;
    }

    /** Limits the wait for a policy. */
    void awaitDecision(long extraNanos) {
        awaitsDecision = true;
        decisionDueNanos = loop.clock().nanos() + AWAIT_NANOS + extraNanos;
        client().setDeadline(loop.clock().nextCheck(decisionDueNanos));
    }

    void continueWith(Runnable then) {
        try {
            then.run();
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    void resume(Filter.Outcome outcome) {
        if (phase != Phase.AWAIT) {
            return;
        }
        if (outcome == Filter.Outcome.WAIT) {
            awaitOthersOrBody();
            return;
        }
        progress.awaited = false;
        context.plugin = null;
        try {
            enter(Phase.DECIDE);
            if (outcome == Filter.Outcome.RESPONDED) {
                respondDenied();
            } else {
                runFilters();
            }
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** Sends the response passed to {@code serve}. */
    void replyServed() {
        ServedResponse served = response.served;
        StreamingResponse arriving = response.live;
        enter(Phase.RESPOND);
        if (arriving != null) {
            serving.start(arriving);
        } else if (served != null) {
            response.served = null; // released by the sender
            serving.start(served);
        } else {
            throw new IllegalStateException("nothing is served");
        }
    }

    private void respondDenied() {
        if (record.trace != null) {
            record.trace.decided();
        }

        if (response.served != null || response.live != null) {
            replyServed();
            return;
        }
        ResponseChanges.LocalResponse own = response.local;
        if (own != null && call.isActive() && own.status() >= 400) {
            replyToCall(own.status(), ReasonPhrases.of(own.status()));
            return;
        }
        if (own != null) {
            record.problemType = context.denied == null ? null : context.denied.type();
            reply(own.status(), own.contentType(), own.body());
            return;
        }
        respondOrDelay(Objects.requireNonNullElse(context.denied, DataPlaneProblems.INTERNAL));
    }

    private void respondOrDelay(Problem problem) {
        if (!delaysRejection(problem)) {
            respondWithProblem(problem);
        }
    }

    /** There is no room to collect it. Reading the bodies of retries would take the time that the collected ones need. */
    void rejectBody() {
        if (phase == Phase.AWAIT && !progress.admitted) {
            enter(Phase.DECIDE);
            context.denied = DataPlaneProblems.TOO_MANY_BODIES;
        }
        respondOrDelay(DataPlaneProblems.TOO_MANY_BODIES);
    }

    /** The phase stays, so that no late result of a filter resumes the request. */
    private boolean delaysRejection(Problem problem) {
        if (problem.status() != 503 || phase != Phase.DECIDE || progress.background || progress.admitted) {
            return false;
        }
        long now = System.nanoTime();
        long due = record.startNanos + loop.shedder().maxLag();
        progress.rejectionDelayed = traffic.busyRejections.delays(problem, now) && due - now > 0;
        if (progress.rejectionDelayed) {
            held.clear();
            client().setDeadline(due);
        }
        return progress.rejectionDelayed;
    }

    private void act() {
        if (record.trace != null) {
            record.trace.decided();
        }

        Action action = route().action();
        if (action instanceof Action.Respond fixed && fixed.status() >= 400 && call.isActive()) {
            replyToCall(fixed.status(), ReasonPhrases.of(fixed.status()));
        } else if (action instanceof Action.Respond fixed) {
            reply(fixed.status(), fixed.contentType(), preparedRoute().fixedBody);
        } else if (action instanceof Action.Redirect redirect) {
            String location = Objects.requireNonNull(preparedRoute().redirect).fill(context);
            if (location == null) {
                respondWithProblem(TemplateValueException.ofPath().problem());
                return;
            }
            response.addHeader("Location", location);
            reply(redirect.status(), "", NOTHING);
        } else if (admit()) {

            if (hasLostCredential()) {
                denyCredential();
            } else {
                forwarding.start();
            }
        }
    }

    /** From now until the exchange ends. */
    @SuppressWarnings("ReferenceEquality")
    void watchCredential(CredentialLifetime lifetime) {
        traffic.identified().leave(this);
        boolean undecided = phase == Phase.DECIDE || phase == Phase.AWAIT;
        if (undecided && lifetime != CredentialLifetime.ENDLESS && !progress.background) {
            traffic.identified().enter(this, lifetime, isCheckOutdated(lifetime));
        }
    }

    private boolean isCheckOutdated(CredentialLifetime lifetime) {
        return lifetime.version() != progress.checkedVersion
                || loop.snapshots().current().revision() != progress.checkedRevision;
    }

    /** Call before each attempt. It looks nothing up unless something has changed since the credential was checked. */
    boolean hasLostCredential() {
        ConnectionAdmission admission = client().admission();
        if (admission != null && admission.hasLostCertificate()) {
            return true;
        }
        Identity identity = context.identity;
        if (identity == null) {
            return false;
        }
        CredentialLifetime lifetime = identity.lifetime();
        long end = lifetime.endMillis();
        return end != Long.MAX_VALUE && loop.clock().millis() >= end
                || isCheckOutdated(lifetime) && traffic.isRevoked(lifetime);
    }

    private void denyCredential() {
        record.denialReason(DenialReason.REVOKED);
        respondWithProblem(DataPlaneProblems.UNAUTHENTICATED);
    }

    int currentFilter() {
        return progress.nextFilter - 1;
    }

    /** Runs the last filters again, for another upstream. The forwarder has left the first. */
    void failOver() {
        context.leaveUpstream();
        forwarding.clear();
        record.retries++;
        progress.admitted = false;
        progress.nextFilter = context.failoverFilter;
        continueWith(this::runFilters);
    }

    /** Follows the {@code X-Accel-Redirect} of this response, which the forwarder has left. */
    void redirectInternally(ParsedResponse head) {
        InternalRedirect kept = redirect == null ? new InternalRedirect(request, route()) : redirect;
        Optional<byte[]> target = kept.take(head, response);
        redirect = kept;
        leaveRoute();
        if (client() instanceof DiscardingClientStream) {
            client().abort();
        } else if (kept.isExhausted()) {
            respondWithProblem(DataPlaneProblems.TOO_MANY_REDIRECTS);
        } else if (target.isEmpty() || !kept.load(target.get(), parser, request)) {
            kept.restore(parser, request);
            respondWithProblem(DataPlaneProblems.BAD_REDIRECT);
        } else {
            continueWith(this::enterInternalRoute);
        }
    }

    /** The caller stays known, and the request has no body from here on. */
    private void leaveRoute() {
        enter(Phase.DECIDE);
        context.slots.release(record, body.data());
        context.leaveRoute();
        forwarding.clear();
        response.endWatch();
        response.clear();
        held.drop();
        changes.clear();
        changes.removeClientHeader(requestId.header().name());
        tellClientCertificate();
        progress.nextFilter = 0;
        progress.admitted = false;
        progress.mirrored = false;
        record.cache = null;
        webSocket = false;
        upgrade = null;
    }

    /** The request's own revision has been released, so the current one decides. */
    private void enterInternalRoute() {
        snapshot = loop.snapshots().current();
        request.markInternal();
        useDatabases();
        RoutePlan plan = snapshot.routing().match(request, match);
        if (plan == null) {
            respondWithProblem(DataPlaneProblems.NO_INTERNAL_ROUTE);
            return;
        }
        Problem handshake = enterRoute(plan);
        if (handshake == null) {
            runFilters();
        } else {
            respondWithProblem(handshake);
        }
    }

    /** Whether the problem is one of the upstream, and another is to be tried. */
    private boolean failsOver(Problem problem) {
        return context.failover != null
                && progress.admitted
                && phase != Phase.AWAIT
                && problem.status() > 501
                && !problem.equals(DataPlaneProblems.TOTAL_TIMEOUT)
                && !problem.equals(DataPlaneProblems.LOW_MEMORY)
                && context.failsOver(null);
    }

    /** Keeps only what forwarding needs. A stream may outlast many revisions, and each may fill much of the heap. */
    void releaseRevision() {
        snapshot = Snapshot.EMPTY;
        record.route = traffic.preparedRoutes.decided(route());
    }

    /** Until when the exchange may continue if its credential expires at {@code end}; Unix milliseconds. */
    long credentialDeadline(long end, long now) {
        return switch (phase) {
            case TUNNEL -> end;
            case RESPOND -> forwarding.relay.endOfResponse(end);
            default -> Math.max(end, now + 1); // a request made in time gets its response
        };
    }

    /** Called when the client's credential is no longer valid. */
    void onCredentialInvalid() {
        if (phase == Phase.TUNNEL) {
            forwarding.tunnel().closeForPolicy();
        } else if (phase == Phase.RESPOND) {
            forwarding.abandon();
            record.resetBy(ExchangeRecord.Reset.CREDENTIAL_ENDED);
            abortResponse(GrpcCode.UNAUTHENTICATED, "The credential is no longer valid");
        } else if (phase == Phase.AWAIT || phase == Phase.CONNECT || phase == Phase.FORWARD) {
            forwarding.abandon();
            denyCredential();
        }
    }

    void respondWithProblem(Problem problem) {
        if (failsOver(problem)) {
            failOver();
            return;
        }
        WatchedResponse watch = response.watched;
        if (watch != null && problem.status() >= 500 && watch.problem(problem.status(), context)) {
            replyServed();
            return;
        }
        record.problemType = problem.type();
        record.problem = problem;
        if (call.isActive()) {
            String detail = problem.detail().isEmpty() ? "" : ": " + problem.detail();
            replyToCall(problem.status(), problem.title() + detail);
            return;
        }
        DenialFormat format = context.attached(DenialFormat.class);
        DenialFormat.Response formatted = format == null ? null : format.response(problem);
        if (formatted != null) {
            reply(formatted.status(), formatted.contentType(), formatted.body());
            return;
        }
        Routing routing = (snapshot.revision() > 0 ? snapshot : loop.snapshots().current()).routing();
        Routing.ErrorPage page =
                progress.background ? null : routing.errorPage(context, record.route, progress.decided, problem);
        if (page == null) {
            page = context.attached(Routing.ErrorPage.class); // the default of the policy that denies
        }
        if (page != null) {
            reply(problem.status(), page.type(), page.body());
            return;
        }
        reply(problem.status(), ProblemBody.CONTENT_TYPE, ProblemBody.of(problem, context.ids()));
    }

    private void replyToCall(int wouldBe, String message) {
        byte[] content = call.localResponse(this, wouldBe, message);
        reply(200, call.contentType(), content);
    }

    /** Aborts a response that has started and cannot be completed. */
    void abortResponse(GrpcCode code, String message) {

        response.endWatch();
        record.resetBy(ExchangeRecord.Reset.GATEWAY);
        if (call.isResponding() && client().isWritable()) {
            call.end(client(), code, message);
            end(keepAlive(), !body.ended());
        } else {
            client().abort();
        }
    }

    private void reply(int newStatus, String contentType, byte[] content) {
        boolean unread = progress.decided && !body.ended();
        boolean drained = unread && !progress.expectsContinue && body.left() <= MAX_DRAINED;
        progress.keepAlive &= (!unread || drained) && !isAskedToMove();
        record.status = newStatus;
        HeadBuffer out = loop.headBytes();
        ResponseHeadWriter.writeLocal(out, newStatus, contentType, content.length, preparedRoute, this, loop);
        boolean bodiless = request.method() == Method.HEAD || newStatus == 204 || newStatus == 304;
        int length = bodiless ? 0 : content.length;
        client().sendLocal(out, content, length);
        record.bytesOut = length;
        if (drained && progress.keepAlive) {
            record();
            enter(Phase.DRAIN);
            client().setDeadline(System.nanoTime() + client().settings().bodyNanos());
            client().resume();
        } else {
            end(progress.keepAlive, unread || !progress.decided);
        }
    }

    /** Discards the rest of the request after the response has been sent. */
    private void drain(ByteBuf in) {
        body.read(in, null);
        if (body.isMalformed()) {
            enter(Phase.DONE);
            client().endUnread();
            recycle();
        } else if (body.ended()) {
            enter(Phase.DONE);
            client().exchangeEnded(true);
            recycle();
        }
    }

    /** Ends the exchange after a complete response. {@code lingering}: the client may still be sending. */
    void end(boolean keepsConnection, boolean lingering) {
        record();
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
        response.live = null; // these may hold a whole body
        response.watched = null;
        if (!progress.awaited) {
            traffic.recycle(this);
        }
    }

    private void record() {
        response.endWatch();
        if (redirect != null) {
            redirect.restore(parser, request);
            record.route = redirect.route;
        }
        context.end();
        context.slots.release(record, progress.decided ? body.data() : 0);
        if (progress.background) {
            if (record.endpoint != null) {
                loop.recorder().backgroundEnded(record.endpoint, record);
            }
            return;
        }
        if (progress.accepted) {
            loop.shedder().onEnded();
        } else {
            loop.shedder().onRead();
        }
        record.endNanos = System.nanoTime();
        record.head = progress.decided ? request : null;
        record.unread = progress.decided ? null : request;
        record.bytesIn = progress.decided ? body.data() : 0;
        record.consumer = record.countedAs != null
                ? record.countedAs
                : context.identity == null ? record.keyOwner : context.identity.consumer();

        record.protocol = context.protocol();
        record.tls = context.tls();
        record.grpcCode = call.codeAfter(record.reset);
        record.mcpCall = context.attached(McpCall.class);
        record.model = context.attached(ModelUse.class);
        record.callTarget = changes.ownTarget;
        record.requestId = requestId.bytes();
        record.requestIdLength = requestId.length();
        record.completeDenialReason();
        context.recorded(record);
        loop.recorder().exchangeEnded(record);
    }

    /** Sends 100 Continue if the client expects it. */
    void sendContinue() {
        if (progress.expectsContinue) {
            progress.expectsContinue = false;
            client().sendContinue();
        }
    }

    /** Called when the deadline set on the client stream expires. */
    public void onDeadline() {
        switch (phase) {
            case READ_HEAD -> {
                if (parser.isUntouched()) {
                    client().abort();
                } else {
                    reject(DataPlaneProblems.HEAD_TIMEOUT);
                }
            }
            case AWAIT -> {
                if (awaitsDecision && held.isAwaited()) {
                    return; // the filter has just asked for the body, whose deadline the next task sets
                }
                if (awaitsDecision && !loop.clock().isMissed(loop.clock().nanos() - decisionDueNanos)) {
                    client().setDeadline(loop.clock().nextCheck(decisionDueNanos));
                    return;
                }
                if (turn.isWaiting()) {
                    turn.reject();
                    return;
                }
                if (context.plugin != null && !held.isAwaited()) {
                    context.plugin.timedOut(context);
                }
                respondWithProblem(
                        held.isAwaited()
                                ? DataPlaneProblems.HEAD_TIMEOUT
                                : progress.admitted ? DataPlaneProblems.TOTAL_TIMEOUT : DataPlaneProblems.UNDECIDED);
            }
            case CONNECT, FORWARD, RESPOND -> {
                if (serving.isActive()) {
                    client().abort();
                } else {
                    forwarding.onDeadline();
                }
            }
            case TUNNEL -> forwarding.tunnel().onDeadline();
            case DECIDE -> {
                if (progress.rejectionDelayed) {
                    respondWithProblem(Objects.requireNonNull(context.denied));
                } else {
                    client().abort();
                }
            }
            case DRAIN, DONE -> client().abort();
        }
    }

    public void onClientWritable() {
        if (serving.isActive()) {
            serving.resume();
        } else if (phase == Phase.RESPOND) {
            forwarding.onClientWritable();
        } else if (phase == Phase.TUNNEL) {
            forwarding.tunnel().onClientWritable();
        }
    }

    /** Rejects the request, unless its response has begun. */
    public void onNoMemory() {
        boolean delayed = phase == Phase.DECIDE && progress.rejectionDelayed;
        if (delayed || phase == Phase.AWAIT || phase == Phase.CONNECT || phase == Phase.FORWARD) {
            forwarding.abandon();
            respondWithProblem(retryLater(DataPlaneProblems.LOW_MEMORY));
        }
    }

    private Problem retryLater(Problem problem) {
        response.addHeader("Retry-After", "1");
        return problem;
    }

    /** Sets the end of a tunnel if its connection drains. */
    public void onDrain() {
        ConnectionAdmission admission = client().admission();
        if (phase == Phase.TUNNEL && admission != null && admission.isDraining()) {
            forwarding.tunnel().closeAt(admission.tunnelEndNanos());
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
        record.stalled = at == Phase.RESPOND && forwarding.isStalled();
        serving.clear();
        forwarding.abandon();
        enter(Phase.DONE);
        if (progress.decided && at != Phase.DRAIN) {
            if (at != Phase.TUNNEL) {
                record.resetBy(ExchangeRecord.Reset.CLIENT_CLOSED);
            }
            record();
        }
        recycle();
    }

    /** Whether anything besides the client needs the response. */
    boolean isNeededByOthers() {
        WatchedResponse watch = response.watched;
        return watch != null && watch.wantsRest();
    }

    /** Whether neither a client nor an observer needs the rest of the response. */
    boolean isUnneeded() {
        return isOnlyMetered() && !response.isMeteredWithoutClient();
    }

    boolean isOnlyMetered() {
        return client() instanceof DiscardingClientStream && !isNeededByOthers();
    }

    void beginAgain(Exchange first, Function<FilterContext, Filter.Outcome> instead) {
        progress.background = true;
        boolean read = parser.parseWhole(RepeatedHead.of(first.request, first.match.isForwardedAsSent()));
        record.startNanos = System.nanoTime();
        progress.decided = true;
        snapshot = first.snapshot;
        request.from(first.request);
        request.locateAs(first.request);
        if (first.request.isInternal()) {
            request.markInternal();
        }
        requestId.make(loop, first.requestId.header());
        RoutePlan plan = read ? snapshot.routing().match(request, match) : null;
        enter(Phase.DECIDE);
        if (plan == null) {
            respondWithProblem(DataPlaneProblems.INTERNAL);
            return;
        }
        record.route = plan.name().equals(first.route().name()) ? first.route() : plan; // the same branch
        preparedRoute = traffic.preparedRoutes.of(route());
        context.identifyAs(first.context);
        changes.copy(first.changes);
        client().beginBody(body, request.headers(), changes.refusedTrailers);
        progress.nextFilter = first.progress.nextFilter;
        enter(Phase.AWAIT);
        progress.awaited = true;
        try {
            resume(instead.apply(context));
        } catch (RuntimeException e) {
            failed(e);
        }
    }

    /** Decides on connection reuse before the response head is written. */
    public void decideKeepAlive(boolean bodyDelimited) {
        progress.keepAlive &= bodyDelimited && body.ended() && !isAskedToMove();
    }

    /** Only HTTP/1 says so in the response. A client of NTLM or Negotiate keeps its connection for as long as possible. */
    private boolean isAskedToMove() {
        ConnectionAdmission admission = client().admission();
        return admission != null
                && admission.isLeaving()
                && !client().framesBodies()
                && (admission.isRetired() || !progress.decided || !BoundConnections.hasCredentials(request));
    }

    /** Whether the connection is closed as soon as the response is written. */
    public boolean isLast() {
        return !progress.keepAlive && body.ended() && phase != Phase.TUNNEL;
    }

    /** Ends an exchange without a client after its response was aborted. */
    void onAbsentClientCut() {
        if (phase != Phase.DONE) {
            forwarding.abandon();
            enter(Phase.DONE);
            record();
            recycle();
        }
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

    boolean keepAlive() {
        return progress.keepAlive;
    }

    ResponseHeadWriter.Persistence persistence() {
        if (phase == Phase.TUNNEL) {
            return ResponseHeadWriter.Persistence.UPGRADE;
        }
        if (!progress.keepAlive) {
            return ResponseHeadWriter.Persistence.CLOSE;
        }
        return request.http10() ? ResponseHeadWriter.Persistence.KEEP_ALIVE : ResponseHeadWriter.Persistence.USUAL;
    }

    PreparedRoute preparedRoute() {
        PreparedRoute known = preparedRoute;
        if (known == null) {
            throw new IllegalStateException("no route yet");
        }
        return known;
    }

    RoutePlan route() {
        RoutePlan known = record.route;
        if (known == null) {
            throw new IllegalStateException("no route yet");
        }
        return known;
    }
}
