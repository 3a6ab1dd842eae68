package io.weir.node.telemetry;

import io.weir.config.formation.OtlpSettings;
import io.weir.node.state.CallContext;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RequestTrace;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.IpAddress;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Keeps one loop's requests in the ring, and queues the traces that are to be exported. Confined to that loop. */
final class RequestRecorder {

    /** The codes that OpenTelemetry's conventions count as a server's errors. */
    private static final Set<GrpcCode> SERVER_ERRORS = EnumSet.of(
            GrpcCode.UNKNOWN,
            GrpcCode.DEADLINE_EXCEEDED,
            GrpcCode.UNIMPLEMENTED,
            GrpcCode.INTERNAL,
            GrpcCode.UNAVAILABLE,
            GrpcCode.DATA_LOSS);

    private static final HeaderName USER_AGENT = HeaderName.of("user-agent");
    private static final int MAX_TRACESTATE = 512;

    private final RequestRing.Writer ring;
    private final @Nullable BatchQueue<EndedTrace> traces;
    private final OtlpSettings.Sampling sampling;

    /**
     * A copy of what the spans of an exchange need.
     *
     * @param parentId 0 if the trace started here
     * @param port as requested; -1 if unknown
     * @param error empty unless the request failed
     */
    record EndedTrace(
            RequestBlock request,
            long parentId,
            String state,
            boolean secure,
            int port,
            String pathPattern,
            String userAgent,
            String upstreamMethod,
            String upstreamPath,
            String error,
            long startNanos,
            long endNanos,
            List<RequestTrace.Event> events,
            List<RequestTrace.Attempt> attempts,
            List<CallContext.Span> calls) {}

    RequestRecorder(RequestRing.Writer ring, @Nullable BatchQueue<EndedTrace> traces, OtlpSettings.Sampling sampling) {
        this.ring = ring;
        this.traces = traces;
        this.sampling = sampling;
    }

    OtlpSettings.@Nullable Sampling sampling() {
        return traces == null ? null : sampling;
    }

    void add(ExchangeRecord exchange) {
        ring.add(exchange);
        RequestTrace trace = exchange.trace;
        if (trace == null || traces == null) {
            return;
        }
        boolean failed = exchange.status >= 500 || isAborted(exchange) || SERVER_ERRORS.contains(exchange.grpcCode);
        if (trace.isKept(failed, exchange.latencyNanos()) && traces.admits()) {
            traces.add(copy(exchange, trace, failed ? error(exchange) : ""));
            exchange.traceExported = true;
        }
    }

    private EndedTrace copy(ExchangeRecord exchange, RequestTrace trace, String error) {
        RequestHead head = exchange.head;
        String state = head == null || trace.parent.spanId == 0 ? null : head.joined(RequestTrace.TRACESTATE, ",");
        String agent = head == null ? null : head.header(USER_AGENT);
        boolean forwarded = exchange.endpoint != null;
        return new EndedTrace(
                ring.copyLast(),
                trace.parent.spanId,
                state == null || state.length() > MAX_TRACESTATE ? "" : state,
                trace.secure,
                head == null ? -1 : port(head, trace.secure),
                exchange.route == null ? "" : exchange.route.path(),
                agent == null ? "" : RequestBlock.cut(agent),
                forwarded ? RequestBlock.cut(trace.upstream.method()) : "",
                forwarded ? RequestBlock.withoutParameters(RequestBlock.cut(trace.upstream.path())) : "",
                error,
                exchange.startNanos,
                exchange.endNanos,
                trace.events(),
                trace.takeAttempts(),
                trace.calls());
    }

    private static int port(RequestHead head, boolean secure) {
        String rest = head.text(head.hostEnd(), head.authorityEnd());
        int colon = rest.indexOf(':');
        return colon >= 0 ? IpAddress.number(rest.substring(colon + 1), 65_535) : secure ? 443 : 80;
    }

    private static boolean isAborted(ExchangeRecord exchange) {
        return exchange.reset != null && exchange.reset != ExchangeRecord.Reset.CLIENT_CLOSED;
    }

    private static String error(ExchangeRecord exchange) {
        if (exchange.problemType != null) {
            return exchange.problemType;
        }
        if (isAborted(exchange)) {
            return "response-aborted";
        }
        return exchange.grpcCode == null ? Integer.toString(exchange.status) : exchange.grpcCode.name();
    }
}
