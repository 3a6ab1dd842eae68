package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.config.model.Route;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.exchange.LoopExchanges.ForwardingRules;
import io.weir.node.dataplane.exchange.ResponseHeadWriter.RelocatedHead;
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
import io.weir.node.state.Snapshot;
import io.weir.node.state.UpstreamAdmission.EndpointSlots;
import io.weir.node.state.UpstreamCredentials;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.node.state.decide.Slot;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.UpgradeOffer;
import io.weir.protocol.http.WebSocketHandshake;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The upstream half of an exchange: gets a connection for each attempt, and decides what follows a response, a failure or a deadline.
 * Reused; confined to its loop.
 */
final class Forwarder implements ConnectionRequester, ResponseSink {
    private static final long MAX_TRANSLATING_NANOS = 5_000_000_000L;

    private final Exchange exchange;
    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final RequestBodySender upload;
    private final RetryState attempts;
    final UpstreamDeadlines deadlines;
    final EndpointUse use;
    final ResponseRelay relay;
    private @Nullable UpstreamStream connection;
    private long ticket;

    /** That of {@link #rules}. */
    private long revision;

    private @Nullable HedgedRequest hedge;
    /** Set while it counts this request. */
    private @Nullable LongAdder unanswered;

    private @Nullable EndpointWait wait;
    private @Nullable TranslatedResponse translated;
    /** True until this attempt's response has started. */
    private boolean relocates;

    /** The connection is authenticated for this client. */
    private boolean bound;
    /** An endpoint that offers both protocols cannot serve this request over HTTP/2. */
    private boolean needsHttp1;

    /** What was waiting for the client when the response last moved. */
    private long unsentBytes;

    private @Nullable Tunnel tunnel;

    Forwarder(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.attempts = new RetryState(exchange, loop);
        this.deadlines = new UpstreamDeadlines(exchange, loop);
        this.use = new EndpointUse(exchange, loop, attempts);
        this.relay = new ResponseRelay(exchange);
        this.upload = new RequestBodySender(exchange, this);
    }

    void clear() {
        upload.clear();
        attempts.clear();
        use.clear();
        connection = null;
        endTranslation();
        tunnel = null;
        needsHttp1 = false;
        unsentBytes = 0;
        ticket++;
        deadlines.clear();
        relay.clear();
    }

    void start() {
        UpstreamPlan target = exchange.context.upstream();
        attempts.begin(traffic.upstreamState(target));
        revision = exchange.snapshot.revision();
        exchange.changes.applyRouteEdits();
        if (exchange.record.trace != null) {
            exchange.changes.propagate(exchange.record.trace);
        }
        deadlines.begin(rules());
        if (exchange.route().targets().upstreams().length > 1) {
            unanswered = target.unanswered();
            unanswered.increment();
        }
        Route.Action.Hedge hedging = exchange.preparedRoute().hedge;
        hedge = hedging == null || !target.model().allowsHedging()
                ? null
                : HedgedRequest.of(exchange, this, traffic, hedging);
        upload.prepare(target.model().protocol(), hedge != null);
        if (exchange.preparedRoute().mirrors.length > 0 && !exchange.progress.mirrored) {
            exchange.progress.mirrored = true;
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

    /**
     * A request that has waited, or is retried, goes to the endpoints of the current revision. One with secrets does not: they were
     * meant for the old endpoints.
     */
    private void followRevision() {
        Snapshot current = loop.snapshots().current();
        if (current.revision() == revision) {
            return;
        }
        revision = current.revision();
        UpstreamPlan newer = current.upstreams().get(rules().plan.name());
        if (newer != null
                && newer.model().protocol() == rules().plan.model().protocol()
                && exchange.route().edits().request().secrets().isEmpty()) {
            exchange.context.sendTo(newer);
            attempts.follow(traffic.upstreamState(newer));
        }
    }

    /** For a request that waits for a slot. */
    List<EndpointPlan> candidates(EndpointPlan picked) {
        followRevision();
        return attempts.candidates(picked);
    }

    @Nullable
    EndpointSlots slots() {
        return rules().plan.admission().endpoints();
    }

    private void attempt() {
        followRevision();
        ForwardingRules rules = rules();
        Http1UpstreamConnection own = exchange.record.retries == 0
                ? BoundConnections.take(exchange.client().channel(), rules.plan)
                : null;
        EndpointPlan endpoint = own == null ? attempts.next() : own.endpoint();
        if (endpoint == null) {
            leave();
            exchange.respondWithProblem(DataPlaneProblems.NO_ENDPOINT);
            return;
        }
        exchange.enter(Phase.CONNECT);
        EndpointSlots slots = slots();
        Slot slot = slots == null ? null : slots.tryAcquire(endpoint);
        if (slots == null || slot != null) {
            attemptAt(endpoint, slot, own);
        } else {
            awaitSlot(slots, endpoint, own);
        }
    }

    private void awaitSlot(EndpointSlots slots, EndpointPlan picked, @Nullable Http1UpstreamConnection own) {
        if (own != null) {
            own.abandon();
        } // the client authenticates again on another connection
        ticket++;
        deadlines.suspend();
        wait = new EndpointWait(exchange, this, slots, picked);
        wait.begin();
    }

    void onSlot(EndpointPlan endpoint, Slot taken) {
        wait = null;
        if (exchange.response.sessionCookie != null
                || !loop.picker().keepsSession(rules().plan, endpoint, exchange.context)) {
            loop.picker().beginSession(rules().plan, endpoint, exchange.context);
        }
        attemptAt(endpoint, taken, null);
    }

    void onNoSlot(Problem problem) {
        exchange.response.addHeader("Retry-After", "1");
        giveUp(problem);
    }

    /** @param own the connection that is bound to the client */
    private void attemptAt(EndpointPlan endpoint, @Nullable Slot slot, @Nullable Http1UpstreamConnection own) {
        long now = System.nanoTime();
        use.begin(endpoint, slot, now);
        upload.rewind();
        ticket++;
        UpstreamCredentials credentials = CredentialsWriter.of(rules().plan, exchange);
        if (credentials == null) {
            connect(endpoint, own, now);
        } else {
            connectWith(credentials, endpoint, own);
        }
    }

    /** Waits for a token if there is none. That does not count towards the timeouts of the attempt. */
    private void connectWith(
            UpstreamCredentials credentials, EndpointPlan endpoint, @Nullable Http1UpstreamConnection own) {
        if (own != null) {
            own.abandon(); // it is authenticated as the client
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

    private void connect(EndpointPlan endpoint, @Nullable Http1UpstreamConnection own, long now) {
        ForwardingRules rules = rules();
        deadlines.onConnecting(rules, now);
        if (own == null) {
            traffic.pools().acquire(rules.plan, endpoint, this, ticket);
        } else {
            onConnection(own);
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
    public void onConnection(UpstreamStream taken) {

        bound = taken.useFor(exchange.client().channel(), exchange.request);
        connection = taken;
        relocates = true;
        exchange.enter(Phase.FORWARD);
        exchange.record.upstreamStartNanos = System.nanoTime();
        deadlines.onConnected();
        use.onConnected();
        taken.begin(hedge == null ? sink(taken) : hedge.watch(taken, sink(taken)), isHead());
        if (exchange.context.isUpgrade() && !taken.requestTunnel(exchange.request, exchange.webSocket)) {
            connection = null;
            onNoTunnel();
            return;
        }
        upload.begin(taken);
        if (exchange.hasLostCredential()) {
            abandonConnection();
            use.release();
            exchange.onCredentialInvalid();
            return;
        }
        RequestHeadWriter.write(
                loop.headBytes(),
                exchange,
                use.endpoint().origin(),
                upload.isChunked(),
                taken.framesBodies(),
                exchange.record.upstreamStartNanos);
        if (!CredentialsWriter.write(loop.headBytes(), rules().plan, exchange)) {
            abandonConnection();
            fail(UpstreamFailure.NO_CREDENTIALS);
            return;
        }
        attempts.sent(taken.isReused());
        exchange.context.timesSent++;
        taken.sendHead(loop.headBytes(), upload.isEmpty());
        upload.start();
    }

    /** Nothing was sent, so asking the same endpoint for another connection is no retry. */
    private void onNoTunnel() {
        if (needsHttp1 || use.endpoint().protocol() != UpstreamProtocol.AUTO) {
            giveUp(exchange.webSocket ? DataPlaneProblems.NO_WEBSOCKET : DataPlaneProblems.NO_UPGRADE);
            return;
        }
        needsHttp1 = true;
        ticket++;
        endTranslation();
        exchange.enter(Phase.CONNECT);
        connect(use.endpoint(), null, System.nanoTime());
    }

    private boolean isHead() {
        return exchange.changes.retriedMethod() == Method.HEAD && !exchange.call.needsTrailers();
    }

    /** For a hedge; null if there is none, or if a change has removed it or ruled out hedging since the request began. */
    @Nullable
    EndpointPlan otherEndpoint() {
        EndpointPlan other = attempts.beside(use.endpoint());
        UpstreamPlan current =
                loop.snapshots().current().upstreams().get(rules().plan.name());
        return other != null && current != null && current.model().allowsHedging() && current.bit(other) != 0
                ? other
                : null;
    }

    /** Sends the request of a hedge. Returns false if the backend's or the client's credentials are lacking. */
    boolean sendAgain(UpstreamStream to, EndpointPlan other, ResponseSink sink, long nowNanos) {
        to.useFor(exchange.client().channel(), exchange.request);
        to.begin(sink, isHead());
        exchange.context.timesSent++;
        if (!exchange.hasLostCredential() && upload.sendAgain(to, rules().plan, other, nowNanos)) {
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
            UpstreamStream taken,
            EndpointPlan other,
            RequestTrace.@Nullable Attempt otherSpan,
            long startNanos,
            @Nullable Outcome replaced) {
        abandonConnection();
        use.continueAt(other, otherSpan, startNanos, replaced);
        connection = taken;
        attempts.sent(taken.isReused());
        return sink(taken);
    }

    private ResponseSink sink(UpstreamStream taken) {
        if (exchange.response.translations.isEmpty()) {
            return this;
        }
        TranslatedResponse begun = new TranslatedResponse(exchange, this, taken, exchange.response.translations);
        translated = begun;
        return begun;
    }

    /** The upstream has finished or is no longer needed, but the translated response is still pending. */
    void backendIsDone() {
        connection = null;
    }

    /** The upstream head with its URLs rewritten for clients. Only the first call rewrites. */
    ParsedResponse relocated(ParsedResponse head) {
        LocationRewriter relocation = relocates ? exchange.response.relocation() : null;
        relocates = false;
        if (relocation == null || head.status() < 200) {
            return head;
        }
        return RelocatedHead.of(head, relocation, exchange, use.endpoint());
    }

    /** Stops translating after the response head. */
    void withoutTranslation() {
        exchange.response.metered = false;
        endTranslation();
    }

    /** Whether to keep reading. A response that others need is buffered for a slow client while memory allows. */
    boolean canReadMore() {
        return exchange.client().isWritable()
                || exchange.isNeededByOthers() && loop.memory().hasRoom();
    }

    /** Called when translations have processed all they can. {@code waits}: asynchronous work is pending. */
    void renewDeadline(boolean waits) {
        if (waits) {
            deadlines.set(System.nanoTime() + MAX_TRANSLATING_NANOS);
        } else if (exchange.phase() == Phase.RESPOND) {
            deadlines.set(System.nanoTime() + idleTimeout(canReadMore()));
        } else if (upload.isSent()) {
            deadlines.set(System.nanoTime() + rules().idleNanos);
        }
    }

    private long idleTimeout(boolean takesMore) {
        return takesMore ? rules().idleNanos : exchange.client().settings().bodyNanos();
    }

    private void endTranslation() {
        TranslatedResponse ended = translated;
        translated = null;
        if (ended != null) {
            ended.close();
        }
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
            deadlines.set(System.nanoTime() + idleTimeout(canReadMore()));
        }
    }

    /** Forwards more of the request body; may be empty to signal its end. */
    void sendBody(ByteBuf in) {
        upload.read(in, connection);
    }

    /** False if the gateway has cut the response off, or if no upstream sends one. */
    boolean isReceiving() {
        return connection != null || translated != null;
    }

    boolean isBackendWritable() {
        UpstreamStream taken = connection;
        return taken != null && taken.isWritable();
    }

    /** Sets the timeout for whichever side stalls the upload. Once the response has started, activity on either counts. */
    void awaitMoreOfBody() {
        boolean forClient = exchange.phase() == Phase.FORWARD && isBackendWritable();
        deadlines.set(
                System.nanoTime() + (forClient ? exchange.client().settings().bodyNanos() : rules().idleNanos));
    }

    /** Aborts the upload, so that the upstream cannot mistake a partial body for a complete one. */
    void rejectBody(Problem problem) {
        boolean begun = exchange.phase() == Phase.RESPOND;
        abandon();
        if (begun) {
            exchange.client().abort();
        } else {
            exchange.respondWithProblem(problem);
        }
    }

    @Override
    public void onUpstreamWritable() {
        if (exchange.phase() == Phase.FORWARD && !upload.isSent()) {
            deadlines.set(System.nanoTime() + exchange.client().settings().bodyNanos());
        }
        upload.resume();
    }

    @Override
    public void onInterim(ParsedResponse head) {
        if (!exchange.request.http10()) {
            exchange.client().sendInterim(head);
        }
    }

    @Override
    public boolean acceptsTunnel(ParsedResponse head) {
        UpgradeOffer offer = exchange.upgrade;
        return offer == null
                ? exchange.webSocket && WebSocketHandshake.isAccepted(exchange.request, head)
                : offer.choice(head).isPresent();
    }

    @Override
    public void onHead(
            ParsedResponse received, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
        ParsedResponse head = relocated(received);
        exchange.record.upstreamHeadNanos = System.nanoTime();
        use.onHead(head.status());
        if (head.status() == 101) {
            if (exchange.context.headListener != null) {
                exchange.context.headListener.accept(head);
            }
            beginTunnel(head, in, start, length);
            return;
        }
        if (translated == null) {
            exchange.record.backendStatus = head.status();
            exchange.call.onResponseHead(head);
        }
        exchange.record.upstreamCredentials = rules().plan.credentials() != null;
        CredentialsWriter.onResponse(
                CredentialsWriter.of(rules().plan, exchange), head, exchange.call, exchange.record.upstreamStartNanos);
        if (attempts.shouldRetry(head, use.endpoint(), isReplayable())) {
            if (!ended) {
                abandonConnection();
            }
            connection = null;
            endTranslation();
            use.onFailed();
            retry();
            return;
        }
        if (head.status() >= 400 && exchange.context.failsOver(head)) {
            replaced(head.status(), ended);
            exchange.failOver();
            return;
        }
        if (exchange.context.headListener != null) {
            exchange.context.headListener.accept(head);
        }
        if (translated == null && exchange.context.isRedirectedBy(head)) {
            replaced(head.status(), ended);
            exchange.redirectInternally(head);
            return;
        }
        WatchedResponse watch = exchange.response.watched;
        if (watch != null && bound) { // personal, although the request has no credentials
            head = head.with("Cache-Control: private\r\nCDN-Cache-Control: private");
        }
        if (watch != null && watch.head(head, framing, exchange.context)) {
            replaced(head.status(), ended);
            exchange.replyServed();
            return;
        }
        if (relay.begin(head, ended)) {
            deadlines.liftTotal();
        }
        exchange.context.slots.onResponseHead(
                exchange.record, exchange.bodyReader().data());
        exchange.enter(Phase.RESPOND);
        if (watch == null ? exchange.context.failover != null : !watch.wantsRest()) {
            exchange.context.failover = null;
            exchange.releaseRevision();
        }
        answered();
        attempts.releaseBudget();
        if (relay.sendHead(connection, head, framing, in, start, length, ended)) {
            afterPart(ended);
        } else {
            cutOff(ended);
        }
    }

    /** Another response is sent in place of this one. */
    private void replaced(int status, boolean ended) {
        if (!ended) {
            abandonConnection();
        }
        connection = null;
        use.onResponded(status);
        leave();
    }

    /** The attempt counts as a success, and the tunnel no longer counts toward the retry budget. */
    private void beginTunnel(ParsedResponse head, ByteBuf in, int start, int length) {
        UpstreamStream taken = connection;
        if (taken == null) {
            throw new IllegalStateException("a tunnel without a backend");
        }
        endTranslation();
        leave();
        use.record(Outcome.SUCCESS, exchange.record.upstreamHeadNanos);
        exchange.enter(Phase.TUNNEL);
        exchange.releaseRevision();
        exchange.record.status = head.status();
        if (exchange.upgrade != null) {
            exchange.upgrade = exchange.upgrade.choice(head).orElseThrow();
        }
        exchange.context.slots.onResponseHead(
                exchange.record, exchange.bodyReader().data());
        exchange.client().sendHead(head, BodyReader.Framing.FRAMES, in, start, 0, false);
        Tunnel begun = new Tunnel(exchange, this, taken);
        tunnel = begun;
        begun.begin(in, start, length);
        exchange.onDrain();
    }

    Tunnel tunnel() {
        Tunnel known = tunnel;
        if (known == null) {
            throw new IllegalStateException("the exchange is not a tunnel");
        }
        return known;
    }

    /** Both sides have ended, or the gateway ends it. {@code lingering}: the client may still be sending. */
    void endTunnel(boolean lingering) {
        closeTunnel();
        UpstreamStream taken = connection;
        connection = null;
        if (taken != null) {
            taken.endTunnel();
        }
        use.release();
        exchange.end(false, lingering);
    }

    private void closeTunnel() {
        Tunnel known = tunnel;
        if (known != null) {
            known.detach();
            tunnel = null;
            loop.recorder().tunnelEnded(exchange.route(), System.nanoTime() - exchange.record.upstreamHeadNanos);
        }
    }

    @Override
    public void onBody(ByteBuf in, int start, int length, boolean ended) {
        if (exchange.phase() == Phase.TUNNEL) {
            tunnel().fromBackend(in, start, length, ended);
        } else if (relay.sendPart(in, start, length, ended)) {
            afterPart(ended);
        } else {
            cutOff(ended);
        }
    }

    @Override
    public void onTrailers(byte[] lines) {
        if (translated == null) {
            exchange.call.ended(lines);
        }
        relay.sendTrailers(lines);
        afterPart(true);
    }

    /** If the response has {@code ended}, its connection is back in the pool. */
    private void cutOff(boolean ended) {
        if (ended) {
            connection = null;
        }
        abandon();
        exchange.record.resetBy(ExchangeRecord.Reset.GATEWAY);
        exchange.client().abort();
    }

    private void afterPart(boolean ended) {
        UpstreamStream taken = connection;
        if (ended) {
            connection = null;
            onResponseComplete();
        } else if (exchange.isUnneeded()) {
            exchange.client().abort();
        } else if (taken != null) {
            boolean takesMore = canReadMore();
            if (translated == null) {
                taken.setReading(takesMore);
            }
            long now = System.nanoTime();
            relay.awaitBackendSince(takesMore ? now : 0);
            unsentBytes = takesMore ? 0 : exchange.client().unsentBytes();
            deadlines.set(now + idleTimeout(takesMore));
        }
    }

    /** An HTTP/2 endpoint may send a window of megabytes at once, which a slow client needs longer than its timeout to read. */
    private boolean isClientStillReading() {
        long before = unsentBytes;
        unsentBytes = exchange.client().isWritable() ? 0 : exchange.client().unsentBytes();
        return unsentBytes > 0 && unsentBytes < before;
    }

    private void onResponseComplete() {
        use.onResponded(exchange.record.status);
        leave();
        exchange.end(exchange.keepAlive(), !exchange.bodyReader().ended());
    }

    /** The client has left, and its timer with it. */
    void onClientReplaced() {
        deadlines.setAgain();
        if (exchange.phase() == Phase.RESPOND) {
            onClientWritable();
        }
    }

    void onClientWritable() {
        UpstreamStream taken = connection;
        TranslatedResponse translation = translated;
        if (translation != null) {
            translation.resume();
        } else if (taken != null) {
            taken.setReading(true);
            long now = System.nanoTime();
            relay.awaitBackendSince(now);
            deadlines.set(now + rules().idleNanos);
        }
    }

    boolean isStalled() {
        return connection != null && relay.isStalled();
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        boolean requiresHttp1 = connection != null && connection.requiresHttp1();
        if (connection != null && connection.cameTooLate()) {
            attempts.cameTooLate();
        }
        connection = null;
        endTranslation();
        if (exchange.call.deadline() <= System.nanoTime()) {
            onDeadline(); // the upstream had the same deadline and noticed first
            return;
        }
        if (exchange.phase() == Phase.TUNNEL) {
            tunnel().onBackendGone();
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
        if (attempts.shouldRetry(failure, use.endpoint(), isReplayable())) {
            retry();
        } else {
            leave();
            exchange.respondWithProblem(DataPlaneProblems.of(failure));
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

    void onDeadline() {
        UpstreamStream taken = connection;
        if (exchange.phase() == Phase.RESPOND && !deadlines.isTotalOver() && isClientStillReading()) {
            deadlines.set(System.nanoTime() + idleTimeout(false));
        } else if (exchange.phase() == Phase.RESPOND) {
            abandon();
            boolean total = deadlines.isTotalOver();
            exchange.record.resetBy(
                    exchange.client().isWritable()
                            ? ExchangeRecord.Reset.UPSTREAM_TIMEOUT
                            : ExchangeRecord.Reset.CLIENT_STALLED);
            if (total) {
                exchange.abortResponse(GrpcCode.DEADLINE_EXCEEDED, "The call took too long");
            } else {
                exchange.abortResponse(GrpcCode.UNAVAILABLE, "The stream was idle for longer than timeouts.idle");
            }
        } else if (deadlines.isTotalOver()) {
            giveUp(DataPlaneProblems.TOTAL_TIMEOUT);
        } else if (translated != null && (taken == null || translated.waits()) || taken != null && upload.waits()) {
            giveUp(DataPlaneProblems.OVERLOADED);
        } else if (taken == null && deadlines.canConnectLonger() && !attempts.hasAlternative(use.endpoint())) {
            deadlines.connectLonger();
        } else if (taken == null) {
            // A timeout in the pool queue is no evidence about endpoint health.
            boolean queued = traffic.pools().cancel(use.endpoint(), this, ticket);
            ticket++;
            fail(queued ? UpstreamFailure.OVERLOADED : UpstreamFailure.CONNECT_TIMEOUT);
        } else if (!exchange.bodyReader().ended() && taken.isWritable()) {
            giveUp(DataPlaneProblems.HEAD_TIMEOUT);
        } else {
            abandonConnection();
            fail(UpstreamFailure.TIMEOUT);
        }
    }

    private void giveUp(Problem problem) {
        abandon();
        exchange.respondWithProblem(problem);
    }

    private void abandonConnection() {
        UpstreamStream taken = connection;
        connection = null;
        endTranslation();
        if (taken != null) {
            taken.abandon();
        }
    }

    /** The client left or was disconnected; endpoint health is unaffected. */
    void abandon() {
        if (wait != null) {
            wait.cancel();
            wait = null;
        }
        closeTunnel();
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

    private void answered() {
        if (unanswered != null) {
            unanswered.decrement();
            unanswered = null;
        }
    }

    private void leave() {
        answered();
        cancelHedge();
        hedge = null;
        endTranslation();
        upload.clear();
        attempts.end();
    }
}
