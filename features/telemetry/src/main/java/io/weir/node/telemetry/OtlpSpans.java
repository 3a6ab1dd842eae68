package io.weir.node.telemetry;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanId;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.TraceStateBuilder;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import io.weir.config.parse.ServerUrls;
import io.weir.node.state.CallContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ModelUse;
import io.weir.node.state.RecentRequests;
import io.weir.node.state.RequestTrace;
import io.weir.node.telemetry.RequestRecorder.EndedTrace;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.value.IpAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;

/** The spans of one ended trace, by OpenTelemetry's semantic conventions for HTTP. Built on the export thread. */
final class OtlpSpans {
    private final EndedTrace trace;
    private final RecentRequests.Request request;
    private final Resource resource;
    private final long clockOffset;
    private final TraceState state;

    OtlpSpans(EndedTrace trace, Resource resource, long clockOffset) {
        this.trace = trace;
        this.resource = resource;
        this.clockOffset = clockOffset;
        request = trace.request().next(clockOffset);
        state = state(trace.state());
    }

    /** The builder ignores invalid members, and puts each new one first. */
    private static TraceState state(String header) {
        TraceStateBuilder state = TraceState.builder();
        String[] members = header.split(",");
        for (int i = members.length - 1; i >= 0; i--) {
            String[] pair = members[i].strip().split("=", 2);
            if (pair.length == 2) {
                state.put(pair[0], pair[1]);
            }
        }
        return state.build();
    }

    void addTo(List<SpanData> spans) {
        SpanContext server = context(request.spanId());
        spans.add(server(server));
        trace.calls().forEach(call -> spans.add(call(server, call)));
        for (int i = 0; i < trace.attempts().size(); i++) {
            spans.add(client(server, i));
        }
    }

    private SpanData server(SpanContext context) {
        AttributesBuilder to = common(request.method(), request.status(), trace.error());
        put(to, "url.scheme", trace.secure() ? "https" : "http");
        put(to, "url.path", request.path());
        put(to, "http.route", trace.pathPattern());
        put(to, "server.address", IpAddress.withoutBrackets(request.host()));
        put(to, "server.port", trace.port());
        put(to, "client.address", request.client());
        put(to, "user_agent.original", trace.userAgent());
        put(
                to,
                "network.protocol.version",
                request.protocol().replace("http/", "").replace("h", ""));
        put(to, "http.request.body.size", request.bytesIn());
        put(to, "http.response.body.size", request.bytesOut());
        put(to, "weir.request_id", request.requestId());
        put(to, "weir.listener", request.listener());
        put(to, "weir.route", request.route());
        put(to, "weir.consumer", request.consumer());
        put(to, "weir.reason", request.reason());
        put(to, "weir.policy", request.policy());
        put(to, "weir.cache", request.cache());
        putModel(to, request.model());
        if (!request.grpcCode().isEmpty()) {
            to.put("rpc.grpc.status_code", GrpcCode.valueOf(request.grpcCode()).number());
        }
        SpanContext parent = trace.parentId() == 0
                ? SpanContext.getInvalid()
                : SpanContext.createFromRemoteParent(
                        request.traceId(), SpanId.fromLong(trace.parentId()), TraceFlags.getSampled(), state);
        return new Span(
                (name(request.method()) + " " + trace.pathPattern()).strip(),
                SpanKind.SERVER,
                context,
                parent,
                status(trace.error()),
                trace.startNanos() + clockOffset,
                trace.endNanos() + clockOffset,
                to.build(),
                events(trace.events()),
                resource);
    }

    /** By the conventions for generative AI, which have no name for the cost. */
    private static void putModel(AttributesBuilder to, ModelUse use) {
        put(to, "gen_ai.provider.name", use.api());
        put(to, "gen_ai.operation.name", use.operation());
        put(to, "gen_ai.request.model", use.model());
        put(to, "gen_ai.response.model", use.responseModel());
        put(to, "gen_ai.usage.input_tokens", use.inputTokens());
        put(to, "gen_ai.usage.cache_read.input_tokens", use.cachedTokens());
        put(to, "gen_ai.usage.output_tokens", use.outputTokens());
        if (use.cost() >= 0) {
            to.put("weir.cost", use.cost() / 1e6);
        }
    }

    private SpanData client(SpanContext server, int index) {
        RequestTrace.Attempt attempt = trace.attempts().get(index);
        boolean last = attempt.endNanos == 0;
        String error = attempt.error;
        if (error.isEmpty()) {
            error = attempt.status >= 400 ? Integer.toString(attempt.status) : last ? trace.error() : "";
        }
        EndpointPlan endpoint = attempt.endpoint;
        AttributesBuilder to = common(trace.upstreamMethod(), attempt.status, error);
        put(to, "http.request.resend_count", index);
        put(to, "weir.upstream", endpoint.upstream());
        put(to, "weir.endpoint", endpoint.id());
        put(
                to,
                "url.full",
                (endpoint.tls() == null ? "http://" : "https://")
                        + endpoint.origin().authority()
                        + trace.upstreamPath());
        if (endpoint.address() instanceof InetSocketAddress address) {
            put(to, "server.address", address.getHostString());
            put(to, "server.port", address.getPort());
        } else {
            put(to, "server.address", endpoint.id());
        }
        List<EventData> events = events(List.of(
                new RequestTrace.Event("connect", attempt.connectedNanos),
                new RequestTrace.Event("first-byte", attempt.headNanos)));
        return new Span(
                name(trace.upstreamMethod()),
                SpanKind.CLIENT,
                context(SpanId.fromLong(attempt.spanId)),
                server,
                status(error),
                attempt.startNanos + clockOffset,
                (last ? trace.endNanos() : attempt.endNanos) + clockOffset,
                to.build(),
                events,
                resource);
    }

    private SpanData call(SpanContext server, CallContext.Span call) {
        long end = call.endNanos;
        URI uri = call.uri;
        String host = ServerUrls.host(uri);
        int port = ServerUrls.port(uri);
        AttributesBuilder to = common(call.method, call.status, call.error);
        put(to, "url.full", uri.getScheme() + "://" + host + (port < 0 ? "" : ":" + port) + uri.getRawPath());
        put(to, "server.address", IpAddress.withoutBrackets(host));
        put(to, "server.port", port >= 0 ? port : "https".equalsIgnoreCase(uri.getScheme()) ? 443 : 80);
        return new Span(
                name(call.method),
                SpanKind.CLIENT,
                context(SpanId.fromLong(call.id)),
                server,
                status(call.error),
                call.startNanos + clockOffset,
                (end == 0 ? Math.max(call.startNanos, trace.endNanos()) : end) + clockOffset,
                to.build(),
                List.of(),
                resource);
    }

    private static String name(String method) {
        return Method.of(method) == Method.OTHER ? "HTTP" : method;
    }

    private SpanContext context(String spanId) {
        return SpanContext.create(request.traceId(), spanId, TraceFlags.getSampled(), state);
    }

    private static AttributesBuilder common(String method, int status, String error) {
        boolean known = Method.of(method) != Method.OTHER;
        AttributesBuilder to = Attributes.builder();
        put(to, "http.request.method", known ? method : "_OTHER");
        put(to, "http.request.method_original", known ? "" : method);
        put(to, "http.response.status_code", status);
        put(to, "error.type", error);
        return to;
    }

    private List<EventData> events(List<RequestTrace.Event> events) {
        List<EventData> reached = new ArrayList<>(events.size());
        for (RequestTrace.Event event : events) {
            if (event.nanos() != 0) {
                reached.add(EventData.create(event.nanos() + clockOffset, event.name(), Attributes.empty()));
            }
        }
        return reached;
    }

    private static StatusData status(String error) {
        return error.isEmpty() ? StatusData.unset() : StatusData.error();
    }

    private static void put(AttributesBuilder to, String name, String value) {
        if (!value.isEmpty()) {
            to.put(name, value);
        }
    }

    private static void put(AttributesBuilder to, String name, long value) {
        if (value > 0) {
            to.put(name, value);
        }
    }

    /** The components are named after the methods that they implement. */
    private record Span(
            String getName,
            SpanKind getKind,
            SpanContext getSpanContext,
            SpanContext getParentSpanContext,
            StatusData getStatus,
            long getStartEpochNanos,
            long getEndEpochNanos,
            Attributes getAttributes,
            List<EventData> getEvents,
            Resource getResource)
            implements SpanData {
        @Override
        public List<LinkData> getLinks() {
            return List.of();
        }

        @Override
        public boolean hasEnded() {
            return true;
        }

        @Override
        public int getTotalRecordedEvents() {
            return getEvents.size();
        }

        @Override
        public int getTotalRecordedLinks() {
            return 0;
        }

        @Override
        public int getTotalAttributeCount() {
            return getAttributes.size();
        }

        @Override
        public InstrumentationScopeInfo getInstrumentationScopeInfo() {
            return OtlpExport.SCOPE;
        }

        @Override
        @SuppressWarnings("deprecation") // the interface still requires it
        public io.opentelemetry.sdk.common.InstrumentationLibraryInfo getInstrumentationLibraryInfo() {
            return io.opentelemetry.sdk.common.InstrumentationLibraryInfo.create(OtlpExport.SCOPE.getName(), null);
        }
    }
}
