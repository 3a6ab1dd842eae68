package io.weir.node.state;

import io.weir.config.model.EnumNames;
import io.weir.config.model.Geo;
import io.weir.policy.api.Blame;
import io.weir.policy.api.ClientTls;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.TraceParent;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The facts about an exchange that the access log and metrics use. The exchange fills it in and reuses it, so a recorder reads it
 * only during {@link TrafficRecorder#exchangeEnded}. Times are {@link System#nanoTime}, or 0 for a step that was not reached.
 */
public class ExchangeRecord implements FilterContext.Log {
    /** Null if the head could not be read. */
    public @Nullable RequestHead head;

    /** A request that has only its client and its listener, if the head could not be read. */
    public @Nullable RequestHead unread;

    public @Nullable RoutePlan route;

    /** Of a request without a route that had one until lately. */
    public FormerRoutes.@Nullable Former formerRoute;

    /** See {@link Routing#headers}. */
    public List<HeaderName> routingHeaders = List.of();

    /** The name of the upstream that was chosen among those of the route, even if no endpoint was. */
    public @Nullable String upstream;

    /** Of the last attempt. */
    public @Nullable EndpointPlan endpoint;

    public @Nullable ConsumerPlan consumer;
    /** The name of the API key, also of one that was rejected. */
    public @Nullable String apiKey;

    /** Stands for the consumer if the key was rejected. */
    public @Nullable ConsumerPlan keyOwner;

    /** Takes the place of the caller in logs and usage. */
    public @Nullable ConsumerPlan countedAs;

    /** The highest cost that a limit has counted; 0 if none has one. */
    public long cost;

    /** The same among the limits that set the units on a bill. A backend may report 0, so it is -1 if none has one. */
    public long units = -1;

    /** Of the client: {@code http/1.0}, {@code http/1.1} or {@code h2}. */
    public String protocol = "http/1.1";

    public @Nullable ClientTls tls;
    /** 0 if the client disconnected first. */
    public int status;
    /** Of a gRPC call that has ended. */
    public @Nullable GrpcCode grpcCode;
    /** The target that a filter has set, such as {@code /package.Service/Method} of a transcoded call. */
    public @Nullable String callTarget;
    /** Of the gateway's own problem response, such as {@code no-route}. */
    public @Nullable String problemType;

    public @Nullable DenialReason denialReason;

    /** The limit that denied the request. */
    public @Nullable String policy;

    private @Nullable Blame statedBlame;
    /** Of the last response of a backend, before any policy has changed it; 0 without one. */
    public int backendStatus;
    /** Whether the upstream that responded has credentials. */
    public boolean upstreamCredentials;
    /** What is wrong with a head that could not be read; a fixed text. */
    public @Nullable String headFault;

    /** Null while tracing is off. */
    public @Nullable RequestTrace trace;

    /** Whether the trace was queued for export, so that it can serve as an exemplar. */
    public boolean traceExported;

    public @Nullable String cache;
    public @Nullable String operation;

    /** Null unless the policy {@code mcp} has read the request. */
    public @Nullable McpCall mcpCall;

    /** Null unless the request was for a model or a priced tool. */
    public @Nullable ModelUse model;

    /** Null unless the policy {@code waf} has checked the request. */
    public @Nullable RuleMatches ruleMatches;

    public @Nullable String coding;
    public long plainBytes;
    public long codedBytes;
    /** ASCII, in the first {@link #requestIdLength} bytes. */
    public byte[] requestId = {};

    public int requestIdLength;
    /** The request head was complete. */
    public long startNanos;
    /** When the last attempt was written to the endpoint. */
    public long upstreamStartNanos;
    /** The response head arrived from the endpoint. */
    public long upstreamHeadNanos;
    /** Whether it arrived while its upstream was on hold. */
    public boolean onHold;

    /** Whether the backend's response is a stream: an event stream, or a body of unknown length that has not ended with its head. */
    public boolean streamed;

    /** Whether the client left while the backend was holding back the rest of its response. */
    public boolean stalled;

    public long endNanos;
    /** Body bytes from the client. */
    public long bytesIn;
    /** Body bytes to the client. */
    public long bytesOut;
    /** Attempts after the first. */
    public int retries;

    /** Of the request's revision. */
    public Geo geo = Geo.NONE;

    /** By a {@code fault} policy. */
    public boolean faultDelayed;

    public boolean faultAborted;

    /** Null unless the request was slow enough to be hedged. */
    public @Nullable HedgeResult hedge;

    /** {@code sent}, or why a mirror was skipped; null if the request was drawn for none. */
    public @Nullable String mirror;

    /** The problem that {@link #problemType} names, unless a filter has written the response itself. */
    public @Nullable Problem problem;

    /** Null if the response was complete. */
    public @Nullable Reset reset;

    /** What became of the second attempt of a slow request. */
    public enum HedgeResult {
        /** It took the place of the first attempt. */
        WON,
        LOST,
        NO_BUDGET,
        NO_ENDPOINT;

        public final String word = EnumNames.of(this);
    }

    /** Why an exchange ended without a complete response. */
    public enum Reset {
        UPSTREAM_CLOSED,
        UPSTREAM_TIMEOUT,
        GATEWAY,
        CREDENTIAL_ENDED,
        CLIENT_STALLED,
        CLIENT_CLOSED
    }

    /** Whether the backend or the gateway ended a response before it was complete. */
    public boolean isCutOff() {
        return reset != null
                && status != 101
                && (reset == Reset.UPSTREAM_CLOSED || reset == Reset.UPSTREAM_TIMEOUT || reset == Reset.GATEWAY);
    }

    /** The status, or the equivalent of a gRPC code or of a denied MCP call; 502 for a response that was cut off. */
    public int effectiveStatus() {
        if (mcpCall != null && problem != null && status == 200) {
            return problem.status();
        }
        return isCutOff() ? 502 : grpcCode == null || status != 200 ? status : grpcCode.httpStatus();
    }

    /** What has the client's address and the listener, also if the head could not be read. */
    public @Nullable RequestHead sender() {
        return head == null ? unread : head;
    }

    /** The latency of a WebSocket or a stream ends with its head. Undefined if {@link #startNanos} is 0. */
    public long latencyNanos() {
        return (status == 101 || streamed && !stalled ? upstreamHeadNanos : endNanos) - startNanos;
    }

    /** Keeps the first cause, because the later ones follow from it. */
    public void resetBy(Reset cause) {
        if (reset == null) {
            reset = cause;
        }
    }

    /** Resets the values that are not set at the end of every exchange. */
    public void clear() {
        routingHeaders = List.of();
        route = null;
        formerRoute = null;
        apiKey = null;
        keyOwner = null;
        countedAs = null;
        cost = 0;
        units = -1;
        upstream = null;
        endpoint = null;
        status = 0;
        problemType = null;
        denialReason = null;
        policy = null;
        statedBlame = null;
        backendStatus = 0;
        upstreamCredentials = false;
        headFault = null;
        unread = null;
        trace = null;
        traceExported = false;
        cache = null;
        operation = null;
        mcpCall = null;
        model = null;
        ruleMatches = null;
        coding = null;
        plainBytes = 0;
        codedBytes = 0;
        startNanos = 0;
        upstreamStartNanos = 0;
        upstreamHeadNanos = 0;
        onHold = false;
        streamed = false;
        stalled = false;
        bytesOut = 0;
        problem = null;
        reset = null;
        retries = 0;
        geo = Geo.NONE;
        hedge = null;
        mirror = null;
        faultDelayed = false;
        faultAborted = false;
    }

    /** 32 hex digits, or empty if the request has no trace. Allocates. */
    public String traceId() {
        return trace == null ? "" : TraceParent.traceId(trace.parent.traceHigh, trace.parent.traceLow);
    }

    /** What a {@code fault} policy did, or null. */
    public @Nullable String fault() {
        if (faultDelayed) {
            return faultAborted ? "delay,abort" : "delay";
        }
        return faultAborted ? "abort" : null;
    }

    /** Why the request was rejected, or null if it was not. */
    public @Nullable String reason() {
        if (denialReason != null) {
            return denialReason.word();
        }
        if (problemType == null && isCutOff()) {
            return "response-aborted";
        }
        if (problemType != null || status < 400) {
            return problemType;
        }
        if (endpoint == null && cache == null) {
            return DenialReason.OTHER.word();
        }
        return status == 429 || status == 503 ? DenialReason.BACKEND.word() : null;
    }

    @Override
    public void deniedBy(String name) {
        policy = name;
    }

    @Override
    public void blame(Blame whose) {
        statedBlame = whose;
    }

    /**
     * Whose fault the response is, if it is an error.
     *
     * @param sendsCredentials whether its route puts credentials of the gateway into requests
     */
    public Blame blame(boolean sendsCredentials) {
        if (statedBlame != null) {
            return statedBlame;
        }
        if (formerRoute != null || effectiveStatus() >= 500 || backendStatus >= 500) {
            return Blame.GATEWAY;
        }
        if (problemType != null) {
            return Blame.ofProblem(problemType);
        }
        // A cached response may have been for an upstream with credentials.
        boolean ownCredentials = backendStatus == 0 ? cache != null : sendsCredentials || upstreamCredentials;
        return switch (!ownCredentials ? 0 : backendStatus >= 400 ? backendStatus : effectiveStatus()) {
            case 401, 403, 407 -> Blame.GATEWAY;
            // All clients use the gateway's one account at the backend.
            case 402, 429 -> Blame.SHARED;
            default -> Blame.CLIENT;
        };
    }

    /** Whether a policy has turned the request away, whatever the status. A firewall or a login may do so with a redirect. */
    public boolean isTurnedAway() {
        return endpoint == null && (policy != null || denialReason != null);
    }

    /** Gives every 401 and 403 a reason. */
    public void completeDenialReason() {
        int meant = effectiveStatus();
        if (denialReason != null || meant != 401 && meant != 403) {
            return;
        }
        if (problemType != null) {
            denialReason = DenialReason.ofProblem(problemType);
        } else {
            denialReason = endpoint != null || cache != null ? DenialReason.BACKEND : DenialReason.OTHER;
        }
    }

    @Override
    public void denialReason(DenialReason reason) {
        denialReason = reason;
    }

    @Override
    public void apiKey(ConsumerPlan owner, String name) {
        keyOwner = owner;
        apiKey = name;
    }

    @Override
    public void cost(long counted) {
        cost = Math.max(cost, counted);
    }

    @Override
    public void cache(String outcome) {
        cache = outcome;
    }

    @Override
    public void operation(String operation) {
        this.operation = operation;
    }

    @Override
    public void compression(String coding, long plainBytes, long codedBytes) {
        this.coding = coding;
        this.plainBytes = plainBytes;
        this.codedBytes = codedBytes;
    }
}
