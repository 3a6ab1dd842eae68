package io.weir.node.dataplane.exchange;

import io.weir.config.model.Importance;
import io.weir.config.model.Policy;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.node.state.CallContext;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.FormerRoutes;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.Routing;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.node.state.decide.Slot;
import io.weir.policy.api.ClientResponse;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.Identity;
import io.weir.policy.api.RequestBody;
import io.weir.policy.api.RequestIds;
import io.weir.policy.api.ResponseTranslation;
import io.weir.policy.api.RouteMatch;
import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A request as its filters see it, and what they have decided about it. Reused; confined to its loop. */
final class ExchangeContext implements CoreContext, Routing.Sessions {
    final Exchange exchange;
    final HeldSlots slots = new HeldSlots();

    @Nullable
    Identity identity;

    @Nullable
    Problem denied;

    @Nullable
    PluginCall plugin;

    private @Nullable Consumer<ParsedResponse> headListener;

    @Nullable
    Consumer<ParsedResponse> untranslatedHeadListener;

    int timesSent;

    /** A policy has chosen an upstream that is none of the route's. It gets neither the route's host nor its secrets. */
    boolean elsewhere;

    @Nullable
    Failover failover;

    /** Where a failover goes on: the filter, the length of the added response headers, and the number of slots. */
    int failoverFilter;

    private int failoverHeaders;
    private int failoverSlots;
    long tunnelIdleNanos;
    long tunnelLifetimeNanos;

    private final LoopContext loop;
    private final LoopExchanges traffic;
    private final Background background;
    private @Nullable UpstreamPlan target;
    private @Nullable String stuckTo;
    private @Nullable LongSupplier sessionId;
    boolean lostSession;
    private @Nullable AcceptedToken token;
    private boolean forwardsToken;
    private @Nullable String callerPlace;
    private final List<Object> attachments = new ArrayList<>(0);
    private final List<RecordObserver> recordObservers = new ArrayList<>(0);
    private @Nullable Runnable atEnd;
    private int timesSentElsewhere;
    private boolean once;
    private boolean followsRedirect;
    private @Nullable Future<?> delay;

    ExchangeContext(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
        this.loop = traffic.loop();
        background = new BackgroundWork(exchange, traffic);
    }

    void clear() {
        identity = null;
        token = null;
        callerPlace = null;
        timesSent = 0;
        leaveRoute();
    }

    /** Forgets what the filters have decided, except who the caller is. */
    void leaveRoute() {
        denied = null;
        plugin = null;
        headListener = null;
        untranslatedHeadListener = null;
        target = null;
        elsewhere = false;
        stuckTo = null;
        sessionId = null;
        lostSession = false;
        failover = null;
        timesSentElsewhere = timesSent;
        once = false;
        followsRedirect = false;
        tunnelIdleNanos = TUNNEL_IDLE.toNanos();
        tunnelLifetimeNanos = 0;
    }

    /** A pending delay would keep an abandoned request in memory. */
    private void cancelDelay() {
        if (delay != null) {
            delay.cancel(false);
            delay = null;
        }
    }

    /** Call once or more when the exchange ends. */
    void end() {
        Runnable tasks = atEnd;
        atEnd = null;
        if (tasks != null) {
            tasks.run();
        }
    }

    /** Call when the exchange is recycled. Attachments may hold a whole body. */
    void release() {
        cancelDelay();
        end();
        attachments.clear();
        recordObservers.clear();
        token = null;
        failover = null;
    }

    @Override
    public <T> @Nullable T attached(Class<T> type) {
        for (int i = 0; i < attachments.size(); i++) {
            if (type.isInstance(attachments.get(i))) {
                return type.cast(attachments.get(i));
            }
        }
        return null;
    }

    @Override
    public void attach(Object value) {
        attachments.removeIf(value.getClass()::isInstance);
        attachments.add(value);
    }

    @Override
    public void onRecord(RecordObserver observer) {
        if (!recordObservers.contains(observer)) {
            recordObservers.add(observer);
        }
    }

    void recorded(ExchangeRecord record) {
        for (int i = 0; i < recordObservers.size(); i++) {
            recordObservers.get(i).recorded(this, record);
        }
    }

    @Override
    public void sendOnce() {
        once = true;
    }

    @Override
    public boolean isSentOnce() {
        return once;
    }

    @Override
    public int timesSent() {
        return timesSent;
    }

    @Override
    public void billUnits(long units) {
        exchange.record.units = Math.max(exchange.record.units, units);
    }

    @Override
    public boolean isRejected() {
        ResponseChanges.LocalResponse own = exchange.response.local;
        return timesSent == 0
                && (exchange.record.problemType != null
                        || own != null && (own.status() >= 400 || exchange.record.isTurnedAway()));
    }

    /** Whether another attempt could be the second that a backend gets, although that is forbidden. */
    boolean isSpent() {
        return once && timesSent > timesSentElsewhere;
    }

    @Override
    public void onEnd(Runnable task) {
        Runnable earlier = atEnd;
        atEnd = earlier == null
                ? task
                : () -> {
                    earlier.run();
                    task.run();
                };
    }

    @Override
    public RoutePlan route() {
        return exchange.route();
    }

    @Override
    public void resume(Filter.Outcome outcome) {
        exchange.resume(outcome);
    }

    @Override
    public @Nullable ClientTls tls() {
        TlsConnection tls = exchange.client().tls();
        return tls == null ? null : tls.client();
    }

    @Override
    public boolean isSecure() {
        return exchange.client().peer().secure() || exchange.request.isSecure();
    }

    @Override
    public RequestHead head() {
        return exchange.request;
    }

    @Override
    public RequestHead current() {
        return exchange.changes.current();
    }

    @Override
    public RouteMatch match() {
        return exchange.match;
    }

    @Override
    public InstantSource clock() {
        return exchange.loop.clock();
    }

    @Override
    public long nowNanos() {
        return exchange.record.startNanos;
    }

    @Override
    public String requestId() {
        return new String(exchange.requestId.bytes(), 0, exchange.requestId.length(), StandardCharsets.ISO_8859_1);
    }

    @Override
    public CallContext callContext() {
        return CallContext.of(head(), exchange.requestId.header(), requestId(), exchange.record.trace);
    }

    @Override
    public RequestIds ids() {
        return new RequestIds(requestId(), exchange.record.traceId());
    }

    @Override
    public @Nullable Identity identity() {
        return identity;
    }

    @Override
    public void identify(Identity newIdentity) {
        identity = callerPlace == null ? newIdentity : newIdentity.in(callerPlace);
        exchange.credential.onIdentified(newIdentity.lifetime());
    }

    /** For a request that repeats another. */
    void identifyAs(ExchangeContext first) {
        identity = first.identity;
        token = first.token;
        forwardsToken = first.forwardsToken;
    }

    @Override
    public void acceptToken(AcceptedToken accepted, boolean forwarded) {
        if (token == null) {
            token = accepted;
            forwardsToken = forwarded;
        }
    }

    @Override
    public @Nullable String acceptedToken() {
        return token == null ? null : token.readFrom(head());
    }

    @Override
    public @Nullable String tokenForBackend() {
        return token != null && (forwardsToken || targets().exchangeTokens()) ? acceptedToken() : null;
    }

    @Override
    public FormerRoutes.@Nullable Former formerRoute() {
        return loop.snapshots().formerRoutes.match(head(), loop.clock());
    }

    @Override
    public void beginCredentialCheck(long version) {
        exchange.credential.onCheck(version);
    }

    @Override
    public boolean isWebSocket() {
        return exchange.upgrade.isWebSocket();
    }

    @Override
    public boolean isUpgrade() {
        return exchange.upgrade.isRequested();
    }

    @Override
    public boolean allowUpgrade(List<String> protocols) {
        return exchange.upgrade.allow(exchange.request, protocols);
    }

    @Override
    public void allowInternalRedirect() {
        followsRedirect = true;
    }

    /** Whether this head of the upstream hands the request over to an internal route. */
    boolean isRedirectedBy(ParsedResponse head) {
        return followsRedirect && InternalRedirect.isRequested(head);
    }

    @Override
    public void limitTunnel(Duration idle, Duration lifetime) {
        tunnelIdleNanos = idle.toNanos();
        tunnelLifetimeNanos = lifetime.toNanos();
    }

    @Override
    public @Nullable EndpointPlan propose(UpstreamPlan upstream) {
        return loop.picker().pick(upstream, this, loop.counters(), 0, (int) loop.random());
    }

    @Override
    public @Nullable EndpointPlan endpoint() {
        return exchange.record.endpoint;
    }

    @Override
    public void stickTo(String endpointId) {
        stuckTo = endpointId;
    }

    @Override
    public @Nullable String stuckTo() {
        return stuckTo;
    }

    @Override
    public void setSessionId(LongSupplier id) {
        sessionId = id;
    }

    @Override
    public long sessionId() {
        return sessionId == null ? 0 : sessionId.getAsLong();
    }

    @Override
    public boolean hasLostSession() {
        return lostSession;
    }

    @Override
    public void translateLate(LateTranslation translation) {
        exchange.response.late = translation;
    }

    @Override
    public Filter.Outcome injectDelay(long nanos, Runnable then) {
        exchange.record.faultDelayed = true;
        // The timer of deadlines is coarser, so a delay that ends just after the total timeout would come before it.
        if (System.nanoTime() + nanos < exchange.waiting.totalDeadline()) {
            delay = loop.events().schedule(then, nanos, TimeUnit.NANOSECONDS);
        }
        extendWaitUpToTotal(nanos);
        return Filter.Outcome.WAIT;
    }

    @Override
    public Filter.Outcome injectAbort(Problem problem, @Nullable GrpcCode code) {
        exchange.record.faultAborted = true;
        exchange.call.respondWith(code);
        return deny(problem);
    }

    @Override
    public void releaseAtEnd(Slot slot) {
        slots.add(slot);
    }

    @Override
    public Importance importance() {
        Optional<Importance> ofRoute = route().overrides().importance();
        if (ofRoute.isPresent() || identity == null) {
            return ofRoute.orElse(Importance.NORMAL);
        }
        return loop.snapshots()
                .current()
                .document()
                .defaults()
                .importance()
                .getOrDefault(identity.consumer().plan(), Importance.NORMAL);
    }

    @Override
    public void extendWait(long nanos) {
        exchange.waiting.extendNext(nanos, false);
    }

    @Override
    public void extendWaitUpToTotal(long nanos) {
        exchange.waiting.extendNext(nanos, true);
    }

    @Override
    public void meterResponse(Supplier<ResponseTranslation> meter) {
        exchange.response.meter(meter);
    }

    @Override
    public void recordResponse(Supplier<ResponseTranslation> recorder) {
        exchange.response.record(recorder);
    }

    @Override
    public Filter.Outcome replay(ParsedResponse head, byte[] body, byte[] trailers) {
        return ReplayedResponse.start(exchange, head, body, trailers);
    }

    @Override
    public void call(Call grpc) {
        UnaryCall.begin(exchange, traffic, grpc);
    }

    @Override
    public List<String> via() {
        Via via = exchange.loop.via();
        int before = via.passes(exchange.request.buffer(), exchange.request.headers());
        return Collections.nCopies(before + 1, via.entry(exchange.viaProtocol()));
    }

    @Override
    public void addLinesByCacheOutcome(UnaryOperator<String> lines) {
        UnaryOperator<String> earlier = exchange.response.linesByCacheOutcome;
        exchange.response.linesByCacheOutcome =
                earlier == null ? lines : outcome -> earlier.apply(outcome) + lines.apply(outcome);
    }

    @Override
    public void onUpstreamHead(Consumer<ParsedResponse> listener) {
        headListener = headListener == null ? listener : headListener.andThen(listener);
    }

    /** Shows the head that is not retried to the filters that have asked for it. */
    void showUpstreamHead(ParsedResponse head) {
        if (headListener != null) {
            headListener.accept(head);
        }
    }

    @Override
    public void onUntranslatedHead(Consumer<ParsedResponse> listener) {
        untranslatedHeadListener =
                untranslatedHeadListener == null ? listener : untranslatedHeadListener.andThen(listener);
    }

    @Override
    public Filter.Outcome deny(Problem problem) {
        denied = problem;
        return Filter.Outcome.RESPONDED;
    }

    @Override
    public Executor loop() {
        PluginCall caller = plugin;
        if (caller == null) {
            return loop.events();
        }
        long began = exchange.record.startNanos;
        return task -> loop.events().execute(() -> runForPlugin(task, caller, began));
    }

    @Override
    public <T> Filter.Outcome await(CompletionStage<T> work, Function<T, Filter.Outcome> then) {
        if (work instanceof CompletableFuture<T> future && future.isDone() && !future.isCompletedExceptionally()) {
            return then.apply(future.join());
        }
        Executor own = loop();
        long began = exchange.record.startNanos;
        work.whenComplete((result, failure) -> own.execute(() -> {
            if (exchange.phase() == Phase.AWAIT && began == exchange.record.startNanos) {
                try {
                    exchange.resume(failure == null ? then.apply(result) : deny(DataPlaneProblems.UNDECIDED));
                } catch (RuntimeException e) {
                    exchange.failed(e);
                }
            }
        }));
        return Filter.Outcome.WAIT;
    }

    /** @param began tells the request from a later one of this exchange */
    void runForPlugin(Runnable task, PluginCall caller, long began) {
        try {
            task.run();
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            if (!caller.equals(plugin) || began != exchange.record.startNanos || exchange.phase() != Phase.AWAIT) {
                throw e;
            }
            exchange.resume(caller.failed(this, e));
        }
    }

    @Override
    public void enterPlugin(@Nullable PluginCall call) {
        plugin = call;
    }

    @Override
    public UpstreamRequest request() {
        return exchange.changes;
    }

    @Override
    public RequestBody body() {
        return exchange.held;
    }

    @Override
    public ClientResponse response() {
        return exchange.response;
    }

    @Override
    public Log log() {
        return exchange.record;
    }

    @Override
    public Background background() {
        return background;
    }

    @Override
    public UpstreamPlan upstream() {
        if (target == null) {
            target = targets().ofSession(this);
            target = target == null ? targets().pick(this, (int) loop.random()) : target;
            exchange.record.upstream = target.name();
        }
        return target;
    }

    @Nullable
    UpstreamPlan chosenUpstream() {
        return target;
    }

    @Override
    public RoutePlan.WeightedTargets targets() {
        return route().targets();
    }

    @Override
    public void sendTo(UpstreamPlan upstream) {
        target = upstream;
        exchange.record.upstream = upstream.name();
        elsewhere = true;
        for (UpstreamPlan own : targets().upstreams()) {
            elsewhere &= !own.name().equals(upstream.name());
        }
    }

    @Override
    public boolean hasCookieOf(UpstreamPlan upstream) {
        return loop.picker().hasCookieOf(upstream, this);
    }

    @Override
    public Map<String, String> headers() {
        return exchange.changes.headers();
    }

    @Override
    public String clientQuery() {
        return exchange.changes.clientQuery();
    }

    @Override
    public void countAs(ConsumerPlan consumer, String place) {
        callerPlace = place;
        exchange.record.countedAs = consumer;
    }

    @Override
    public String protocol() {
        return exchange.request.http10() ? "http/1.0" : exchange.client().protocol();
    }

    @Override
    public Filter.Outcome readFirstMessage(int maxBytes, Function<byte[], Filter.Outcome> then) {
        return exchange.held.isMessageStream()
                ? exchange.held.collectFirstMessage(maxBytes, then)
                : CoreContext.super.readFirstMessage(maxBytes, then);
    }

    @Override
    public Filter.Outcome readStart(int bytes, Function<byte[], Filter.Outcome> then) {
        return exchange.held.collectStart(bytes, then);
    }

    @Override
    public Filter.Outcome ifBody(Supplier<Filter.Outcome> present, Supplier<Filter.Outcome> absent) {
        BufferedRequestBody body = exchange.held;
        return body.mayBeEmpty()
                ? body.collectStart(0, start -> start.length == 0 ? absent.get() : present.get())
                : CoreContext.super.ifBody(present, absent);
    }

    @Override
    public void setSessionCookie(String headerValue) {
        exchange.response.sessionCookie = headerValue;
    }

    @Override
    public boolean isOn(Policy.Maintenance policy) {
        return loop.snapshots().maintenance().isOn(policy);
    }

    @Override
    public void mapLocations(@Nullable LocationRewriter rewriter) {
        exchange.response.relocateWith(rewriter);
    }

    @Override
    public UpstreamPlan upstreamNamed(String name) {
        return Objects.requireNonNull(exchange.snapshot.upstreams().get(name));
    }

    @Override
    public void onUpstreamError(Failover next) {
        failover = next;
        failoverFilter = exchange.progress.nextFilter() - 1;
        failoverHeaders = exchange.response.extraLength();
        failoverSlots = slots.size();
    }

    /** Whether another upstream is to be tried. Not for a client that has left. */
    boolean failsOver(@Nullable ParsedResponse head) {
        return failover != null && failover.triesAnother(head) && !exchange.isOnlyMetered();
    }

    /** A response has been accepted. */
    void endFailover() {
        failover = null;
    }

    /** The filter that the request waits for has not replied in time. */
    void onPolicyTimeout() {
        if (plugin != null) {
            plugin.timedOut(this);
        }
    }

    /** Forgets what was decided for the upstream that has failed. */
    void leaveUpstream() {
        failover = null;
        denied = null;
        stuckTo = null;
        sessionId = null;
        lostSession = false;
        timesSentElsewhere = timesSent;
        slots.releaseFrom(failoverSlots);
        exchange.response.startOver(failoverHeaders);
    }

    @Override
    public boolean guardsFile(String path) {
        return exchange.snapshot.routing().guardsFile(exchange.route(), path, head());
    }
}
