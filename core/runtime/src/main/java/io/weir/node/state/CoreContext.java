package io.weir.node.state;

import io.weir.config.model.Importance;
import io.weir.config.model.Policy;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.node.state.decide.Slot;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.RequestBody;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The context with the parts that only the node's own filters and the balancer use. */
public interface CoreContext extends FilterContext {
    /** How long a WebSocket may be idle, unless {@link #limitTunnel} is called. */
    Duration TUNNEL_IDLE = Duration.ofMinutes(5);

    /** Every context that the data plane passes to a filter is one. */
    static CoreContext of(FilterContext exchange) {
        return (CoreContext) exchange;
    }

    /** The upstream of the request. The first call draws it from the route's targets. */
    UpstreamPlan upstream();

    /** The endpoint that the balancer would pick now; null if none is available. */
    @Nullable
    EndpointPlan propose(UpstreamPlan upstream);

    /** Call before a credential is checked, with the version of the revocations. While that stays, it need not be checked again. */
    default void beginCredentialCheck(long version) {}

    /** The endpoint of the current attempt; null before the first. */
    @Nullable
    EndpointPlan endpoint();

    /** Binds the request to the endpoint of its session, as long as that is available. */
    void stickTo(String endpointId);

    @Nullable
    String stuckTo();

    /** Sets what gives the id of the request's session by key. It is asked only if the request leaves the session's endpoint. */
    default void setSessionId(LongSupplier id) {}

    /** 0 if the request has no session by key. */
    default long sessionId() {
        return 0;
    }

    /** Whether no connection could be made to the endpoint of the request's session. */
    default boolean hasLostSession() {
        return false;
    }

    /** As {@code response().translate}, but a response that it does not want costs no translation. */
    default void translateLate(LateTranslation translation) {
        response().translate(translation);
    }

    interface LateTranslation extends Supplier<ResponseTranslation> {
        /** The translation may also get other responses. */
        boolean translates(ParsedResponse head);
    }

    /** Sets the sticky cookie of the response. A retry replaces it. */
    void setSessionCookie(String headerValue);

    /** Passes an upgrade to one of these protocols on to the backend. Returns whether the request asks for one. */
    default boolean allowUpgrade(List<String> protocols) {
        return false;
    }

    /** Follows {@code X-Accel-Redirect} in the response of this route's upstream. */
    default void allowInternalRedirect() {}

    /** Sets the timeouts of an upgraded connection; a lifetime of zero is unlimited. */
    void limitTunnel(Duration idle, Duration lifetime);

    /**
     * Lets a translation read the response as the backend sends it, without a content coding. If the client leaves, the response is
     * still read for ten minutes, unless it is passed through.
     */
    void meterResponse(Supplier<ResponseTranslation> meter);

    /** As {@link #meterResponse}, but the translation reads the response after those of later filters, as {@link #replay} needs it. */
    void recordResponse(Supplier<ResponseTranslation> recorder);

    /**
     * Responds as if the backend had: the translations of earlier filters apply, but no meter. A filter returns what this returns.
     *
     * @param trailers lines that end with CRLF; may be empty
     */
    Filter.Outcome replay(ParsedResponse head, byte[] body, byte[] trailers);

    /**
     * A unary gRPC call.
     *
     * @param timeout from the connection on
     * @param onReply gets the message, or null after any failure; once, in a later turn of the loop
     */
    record Call(String upstream, String path, byte[] message, Duration timeout, Consumer<byte @Nullable []> onReply) {}

    /** For a filter that then returns {@code WAIT}. */
    void call(Call call);

    /**
     * The {@code Via} entries for a call that is made for this request: one for each time that the request has passed the cluster,
     * this time included. They end the loop if the call leads to a route that makes such a call.
     */
    List<String> via();

    /** Calls {@code listener} with the head of the upstream response, unless the attempt is retried. */
    void onUpstreamHead(Consumer<ParsedResponse> listener);

    /** As {@link #onUpstreamHead}, before a policy changes the head. It is only called if one does, and then for each attempt. */
    default void onUntranslatedHead(Consumer<ParsedResponse> listener) {}

    /** Adds header lines when the response begins. {@code lines} gets the outcome of the cache, which is empty without one. */
    void addLinesByCacheOutcome(UnaryOperator<String> lines);

    /** Releases the slot when the exchange ends. */
    void releaseAtEnd(Slot slot);

    /** That of the route, or else that of the consumer's plan. */
    Importance importance();

    /** Adds to the timeout of the wait that the calling filter is about to begin. */
    void extendWait(long nanos);

    /** As {@link #extendWait}, for a wait that the filter ends in any case. The total timeout of the request ends it sooner, with 504. */
    void extendWaitUpToTotal(long nanos);

    /** Returns {@code WAIT}, and runs {@code then} after the delay unless the request has ended. */
    Filter.Outcome injectDelay(long nanos, Runnable then);

    /** As {@link #deny}. A gRPC call gets {@code code}, if there is one. */
    Filter.Outcome injectAbort(Problem problem, @Nullable GrpcCode code);

    /** For calls to other servers that are made for this request. Allocates. */
    default CallContext callContext() {
        return CallContext.NONE;
    }

    /** Whether the policy is switched on now. */
    boolean isOn(Policy.Maintenance policy);

    /** Sets how the URLs in the backend's response headers are mapped back, in place of the route's way; null keeps them. */
    void mapLocations(@Nullable LocationRewriter rewriter);

    /** The request's headers as the filters have left them so far, by their names in lower case. Without {@code Host}. */
    default Map<String, String> headers() {
        return Map.of();
    }

    /** The client's query without the parameters that filters have removed, such as an API key. Allocates. */
    default String clientQuery() {
        return head().text(head().queryStart(), head().queryEnd());
    }

    /**
     * Logs and bills the request for this consumer, whoever the caller is. Call before authentication.
     *
     * @param place keeps the caller's limits and bans apart from those that its name has elsewhere
     */
    default void countAs(ConsumerPlan consumer, String place) {}

    /**
     * Hands on the bearer token that authentication has accepted, so that nothing else has to look for one in the client's headers. Of
     * several, the first one counts.
     *
     * @param forwarded whether the backend gets it
     */
    default void acceptToken(AcceptedToken token, boolean forwarded) {}

    interface AcceptedToken {
        String readFrom(RequestHead head);
    }

    /** See {@link #acceptToken}. Null if the caller has none. Allocates. */
    default @Nullable String acceptedToken() {
        return null;
    }

    /** The route that a recent revision has removed, or given other conditions, and that the request would match. Allocates. */
    default FormerRoutes.@Nullable Former formerRoute() {
        return null;
    }

    /** See {@link Routing#guardsFile}. Allocates. */
    default boolean guardsFile(String path) {
        return false;
    }

    /** As in the access log, such as {@code h2}. */
    default String protocol() {
        return "http/1.1";
    }

    /**
     * As {@link RequestBody#collect}, but of a gRPC stream only the first message, since its client may wait for a reply.
     *
     * @param then gets what has been read, also at once
     */
    default Filter.Outcome readFirstMessage(int maxBytes, Function<byte[], Filter.Outcome> then) {
        Filter.Outcome collected =
                body().collect(maxBytes, () -> resume(then.apply(Objects.requireNonNull(body().bytes()))));
        return collected == Filter.Outcome.CONTINUE ? then.apply(Objects.requireNonNull(body().bytes())) : collected;
    }

    /**
     * Reads the body until it ends or has more than {@code bytes}. The backend still gets all of it. A body that an earlier filter
     * translates is read whole, within that filter's limit.
     *
     * @param then gets the whole body, or more than {@code bytes} of it; also at once
     */
    default Filter.Outcome readStart(int bytes, Function<byte[], Filter.Outcome> then) {
        return readFirstMessage(Integer.MAX_VALUE, then);
    }

    /** The upstreams among which {@link #upstream} chooses. */
    default RoutePlan.WeightedTargets targets() {
        return RoutePlan.WeightedTargets.NONE;
    }

    /** Replaces the choice of {@link #upstream} by another of {@link #targets}. */
    default void sendTo(UpstreamPlan upstream) {}

    /** A filter that may send a request to an upstream outside of its route's targets, whose timeouts then do not apply. */
    interface UpstreamChooser extends Filter {}

    /** Names the plugin whose filter runs or is awaited; null ends that. */
    default void enterPlugin(@Nullable PluginCall call) {}

    /** Reports what goes wrong while a request waits for a plugin. */
    interface PluginCall {
        /** Denies the request. */
        Filter.Outcome failed(FilterContext exchange, Throwable cause);

        void timedOut(FilterContext exchange);
    }

    /** What an earlier filter has attached to the request; null if there is none. */
    <T> @Nullable T attached(Class<T> type);

    /** Keeps a value until the request ends, in place of another of its class. */
    void attach(Object value);

    /** Once the request has been sent, it is not retried or hedged, whatever its method and the route say. */
    void sendOnce();

    boolean isSentOnce();

    /** Raises the weight of the request on a bill to this. Without a call, it is 1. */
    default void billUnits(long units) {}

    /** How many attempts may have reached a backend so far. With 0, none has. */
    int timesSent();

    /** Whether the gateway has responded with an error of its own, and no backend can have got the request. For {@link #onEnd}. */
    default boolean isRejected() {
        return false;
    }

    /** Runs the task on the request's loop when the exchange ends, with any outcome, before it is logged. */
    void onEnd(Runnable task);

    /** Shows the complete record of a client's request to the observer, once, however often it was added. Does not allocate. */
    default void onRecord(RecordObserver observer) {}

    interface RecordObserver {
        /** Runs on the request's loop, and must keep neither argument. */
        void recorded(CoreContext exchange, ExchangeRecord record);
    }

    /** An upstream of the request's revision. Only while filters run. */
    default UpstreamPlan upstreamNamed(String name) {
        throw new UnsupportedOperationException("there are no upstreams");
    }

    /** If the upstream fails before its response begins, and {@code failover} agrees, the calling filter and those after it run again. */
    default void onUpstreamError(Failover failover) {}

    interface Failover {
        /** @param head the upstream's response with a status from 400; null if there is none */
        boolean triesAnother(@Nullable ParsedResponse head);
    }
}
