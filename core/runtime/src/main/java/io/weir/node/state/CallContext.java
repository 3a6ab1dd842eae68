package io.weir.node.state;

import io.weir.node.support.Failures;
import io.weir.policy.api.RequestIdHeader;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.TraceParent;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Gives the calls that are made for one request its id and trace, and records their spans. It has copies of both, because a call
 * may outlive its exchange. Thread-safe.
 */
public final class CallContext {
    /** For calls that belong to no request. */
    public static final CallContext NONE = new CallContext(Map.of(), null, false);

    /** W3C Trace Context §3.3.1.5 allows a longer one to be dropped. */
    private static final String TRACESTATE = "[ -~]{1,512}";

    private final Map<String, String> headers;
    private final @Nullable TraceParent trace;
    private final boolean sampled;
    private final Queue<Span> spans = new ConcurrentLinkedQueue<>();

    /** One call. Times are {@link System#nanoTime}. */
    public static final class Span {
        public final String method;
        public final URI uri;
        public final long id = ThreadLocalRandom.current().nextLong() | 1; // never 0
        public final long startNanos = System.nanoTime();

        /** 0 without a response. */
        public volatile int status;

        /** The status from 400 on, or the class of the exception. */
        public volatile String error = "";

        /** 0 while the call is running. */
        public volatile long endNanos;

        private Span(HttpCalls.Call call) {
            method = call.method();
            uri = call.uri();
        }

        private void end(HttpCalls.@Nullable Reply reply, @Nullable Throwable failure) {
            if (reply != null) {
                status = reply.status();
                error = reply.status() >= 400 ? Integer.toString(reply.status()) : "";
            } else if (failure != null) {
                error = Failures.unwrap(failure).getClass().getName();
            }
            endNanos = System.nanoTime();
        }
    }

    private CallContext(Map<String, String> headers, @Nullable TraceParent trace, boolean sampled) {
        this.headers = headers;
        this.trace = trace;
        this.sampled = sampled;
    }

    /** Call on the request's loop. Without a {@code trace}, the client's is passed on, as it is to backends. */
    public static CallContext of(RequestHead head, RequestIdHeader idHeader, String id, @Nullable RequestTrace trace) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        String line = new String(idHeader.lineStart(), StandardCharsets.US_ASCII);
        headers.put(line.substring(0, line.indexOf(':')), id);
        String parent = head.joined(RequestTrace.TRACEPARENT, ",");
        String state = head.joined(RequestTrace.TRACESTATE, ",");
        boolean continued = trace == null ? parent != null && isTraceParent(parent) : trace.parent.spanId != 0;
        if (continued && parent != null) {
            headers.put("traceparent", parent);
            if (state != null && state.matches(TRACESTATE)) {
                headers.put("tracestate", state);
            }
        }
        if (trace == null) {
            return new CallContext(headers, null, false);
        }
        TraceParent copy = new TraceParent();
        copy.traceHigh = trace.parent.traceHigh;
        copy.traceLow = trace.parent.traceLow;
        copy.flags = trace.parent.flags;
        CallContext context = new CallContext(headers, copy, trace.isSampled());
        trace.add(context);
        return context;
    }

    private static boolean isTraceParent(String text) {
        return text.matches("[!-~]+")
                && new TraceParent().read(text.getBytes(StandardCharsets.US_ASCII), 0, text.length());
    }

    public CompletionStage<HttpCalls.Reply> send(HttpCalls calls, HttpCalls.Call call) {
        Map<String, String> all = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        all.putAll(call.fields());
        if (trace != null) {
            all.remove("tracestate"); // a copied one may belong to another trace
        }
        all.putAll(headers);
        if (trace == null) {
            return calls.send(call.withFields(all));
        }
        Span span = new Span(call);
        byte[] parent = new byte[TraceParent.LENGTH];
        trace.write(parent, span.id, sampled);
        all.put("traceparent", new String(parent, StandardCharsets.US_ASCII));
        spans.add(span);
        return calls.send(call.withFields(all)).whenComplete(span::end);
    }

    List<Span> spans() {
        return List.copyOf(spans);
    }
}
