package io.weir.policy.api;

import io.weir.config.model.Route.Rewrite;
import io.weir.policy.api.PeerDirectory.PeerReplyListener;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A request and its response, as a filter sees them. Only to be used on the event loop of the request. */
public interface FilterContext {
    /** Method, target and headers as the client sent them. To key, limit or judge a request, use {@link #current}. */
    RequestHead head();

    /**
     * The request as the filters so far have left it. A header or parameter that they have set, and the {@code X-Forwarded-} headers of
     * the gateway, take the place of the client's. One that was only removed, such as an API key, is still there. Method and path are
     * the client's. Later changes do not show in the result; call it again to see them.
     */
    default RequestHead current() {
        return head();
    }

    RouteInfo route();

    /** The path parameters. */
    RouteMatch match();

    /** {@link System#nanoTime} when the head was complete. */
    long nowNanos();

    /** The node's wall clock. Use it in place of the system's, so that tests can set the date. */
    default InstantSource clock() {
        return InstantSource.system();
    }

    /** The id that the access log, the backend and the client get. */
    String requestId();

    /** The ids for a problem response. Allocates. */
    default RequestIds ids() {
        return new RequestIds(requestId(), "");
    }

    /** The client's TLS connection; null without TLS. */
    @Nullable
    ClientTls tls();

    /** Whether the client used TLS, to this gateway or to a trusted proxy in front of it. */
    boolean isSecure();

    /** Whether the request is a valid WebSocket handshake on a route that forwards. */
    boolean isWebSocket();

    /** Whether the backend may switch the connection to another protocol, which may be WebSocket. No filter sees its data. */
    default boolean isUpgrade() {
        return isWebSocket();
    }

    /** Null until the client is authenticated. */
    @Nullable
    Identity identity();

    /** The consumer of {@link #identity}, or null. */
    default @Nullable ConsumerPlan consumer() {
        Identity known = identity();
        return known == null ? null : known.consumer();
    }

    void identify(Identity identity);

    /**
     * The bearer token that authentication has accepted, if a backend of the route gets it, or another one in exchange for it. A response
     * may then depend on all its claims. Otherwise null. Allocates.
     */
    default @Nullable String tokenForBackend() {
        return null;
    }

    /** The request that the backend will get. */
    UpstreamRequest request();

    RequestBody body();

    /** The response that the client will get. */
    ClientResponse response();

    Log log();

    Background background();

    /** Rejects the request with a problem response, and returns {@link Filter.Outcome#RESPONDED} for the filter to return. */
    Filter.Outcome deny(Problem problem);

    /** The event loop of the request. Work that was done elsewhere returns here before it calls {@link #resume}. */
    Executor loop();

    /** Delivers the outcome of a filter that returned {@link Filter.Outcome#WAIT}. Does nothing if the request has ended. */
    void resume(Filter.Outcome outcome);

    /**
     * Goes on with the result of asynchronous work, on the request's loop. A filter returns what this returns. If the work fails, the
     * request gets 503 {@code undecided}.
     *
     * @param then decides about the request, and may wait again. It is not called if the request has ended
     */
    default <T> Filter.Outcome await(CompletionStage<T> work, Function<T, Filter.Outcome> then) {
        Executor loop = loop();
        work.whenComplete((result, failure) -> loop.execute(() -> resume(
                failure == null
                        ? then.apply(result)
                        : deny(Problem.of(503, "undecided", "A policy could not decide")))));
        return Filter.Outcome.WAIT;
    }

    /**
     * Goes on by whether the request has a body. If its length is unknown, as in chunks, this waits for its first byte or its end. After
     * an empty one, the request is like one with {@code Content-Length: 0}. A filter returns what this returns.
     *
     * @param present usually rejects the request. Otherwise a body that has begun to arrive is no longer translated as a stream
     */
    default Filter.Outcome ifBody(Supplier<Filter.Outcome> present, Supplier<Filter.Outcome> absent) {
        return body().length() == 0 ? absent.get() : present.get();
    }

    /** The route that matched, or the version of an API. */
    interface RouteInfo {
        /** The route's name, or {@code api/version}. */
        String name();

        @Nullable
        String api();

        @Nullable
        String version();

        /** In the order of {@link RouteMatch}. */
        List<String> parameterNames();

        Optional<Rewrite> rewrite();

        /** The longest time that one attempt may take until the response head arrives. */
        long maxResponseNanos();
    }

    /** Details for the access log and metrics. Clients do not see them. */
    interface Log {
        void denialReason(DenialReason reason);

        /** Names the policy that denies the request, where a route may have several of its kind. */
        default void deniedBy(String policy) {}

        /** Call before a denial that the client has not caused alone. Otherwise a 4xx counts towards its ban. */
        default void blame(Blame whose) {}

        /** The API key that the request has, even if it is no longer valid. */
        default void apiKey(ConsumerPlan owner, String name) {}

        /** What the request counts as in usage reports. The highest cost is kept. */
        default void cost(long counted) {}

        void cache(String outcome);

        /** A GraphQL operation, such as {@code query Orders}, or an MCP call, such as {@code tools/call search}. */
        void operation(String operation);

        /** The content coding of the response, and its size before and after compression. */
        void compression(String coding, long plainBytes, long codedBytes);
    }

    /** Work that runs on the same event loop and may outlive the request. */
    interface Background {
        /**
         * Repeats the request as a GET without a client. The filters after the calling one run for it.
         *
         * @param instead runs in place of the calling filter; it may wait, and watch the response
         */
        void repeat(Function<FilterContext, Filter.Outcome> instead);

        /**
         * Sends a request to the cache of another node. The callback is never called within this call.
         *
         * @param request the whole head of a GET
         * @param timeout until the response head, or the next interim response
         */
        void askPeer(PeerDirectory.CachePeer peer, byte[] request, Duration timeout, PeerReplyListener callback);

        void schedule(Duration delay, Runnable task);
    }
}
