package io.weir.node.state;

import io.weir.config.formation.OtlpSettings;
import io.weir.policy.api.UpstreamRequest;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.TraceParent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The trace of one exchange, as plain numbers. It is filled for every request while tracing is on, because errors and slow
 * requests are known only at the end. Times are {@link System#nanoTime}. Reused; confined to its loop.
 */
public final class RequestTrace {
    public static final HeaderName TRACEPARENT = HeaderName.of("traceparent");
    public static final HeaderName TRACESTATE = HeaderName.of("tracestate");
    private static final int MAX_EVENTS = 16;

    /** Its span id is 0 if the trace starts here. */
    public final TraceParent parent = new TraceParent();

    /** The request as backends get it. */
    public final UpstreamRequest upstream;

    public long spanId;

    /** Whether the client used HTTPS. */
    public boolean secure;

    private final OtlpSettings.Sampling sampling;
    private final LongSupplier random;
    private final byte[] header = new byte[TraceParent.LENGTH];
    private final String[] eventNames = new String[MAX_EVENTS];
    private final long[] eventNanos = new long[MAX_EVENTS];
    private final List<Attempt> attempts = new ArrayList<>(1);
    private final List<CallContext> calls = new ArrayList<>(0);
    private int eventCount;
    private int attemptCount;
    private String phase = "";
    private boolean hasTrustedParent;
    private boolean sampled;

    public record Event(String name, long nanos) {}

    /** One attempt at an endpoint. Times and status are 0 for steps that were not reached. */
    public static final class Attempt {
        public EndpointPlan endpoint;
        public long spanId;
        public long startNanos;
        public long connectedNanos;
        public long headNanos;
        public long endNanos;
        public int status;

        /** A problem type or gRPC code; empty if there is none. */
        public String error = "";

        private Attempt(EndpointPlan endpoint) {
            this.endpoint = endpoint;
        }
    }

    /** @param random never 0 */
    public RequestTrace(OtlpSettings.Sampling sampling, LongSupplier random, UpstreamRequest upstream) {
        this.upstream = upstream;
        this.sampling = sampling;
        this.random = random;
    }

    /** Continues the client's trace or starts one. {@code head} is null if it could not be read. */
    public void begin(@Nullable RequestHead head, boolean trusted) {
        boolean continued = head != null && readParent(head);
        if (!continued) {
            parent.traceHigh = random.getAsLong();
            parent.traceLow = random.getAsLong();
            parent.spanId = 0;
            parent.flags = 0;
        }
        hasTrustedParent = continued && trusted;
        spanId = random.getAsLong();
        calls.clear();
        eventCount = 0;
        attemptCount = 0;
        phase = "";

        sample("");
    }

    private boolean readParent(RequestHead head) {
        int index = head.indexOf(TRACEPARENT, 0);
        return index >= 0
                && head.indexOf(TRACEPARENT, index + 1) < 0
                && parent.read(head.buffer(), head.valueStart(index), head.valueEnd(index));
    }

    /** Decides again when the route is known. */
    public void sample(String route) {
        sampled = sampling.atStart(
                hasTrustedParent, (parent.flags & TraceParent.SAMPLED) != 0, route, (spanId >>> 11) * 0x1p-53);
    }

    /** Ends the current phase. A phase with an empty name has no event. */
    public void enter(String next) {
        if (!phase.isEmpty()) {
            event(phase);
        }
        phase = next;
    }

    public void waits() {
        event(phase.isEmpty() ? "wait" : phase + ".wait");
    }

    /** All filters have run, or one has responded. */
    public void decided() {
        enter("");
        event("decide");
    }

    private void event(String name) {
        if (eventCount < MAX_EVENTS) {
            eventNames[eventCount] = name;
            eventNanos[eventCount++] = System.nanoTime();
        }
    }

    public Attempt beginAttempt(EndpointPlan endpoint, long nanos) {
        if (attemptCount == attempts.size()) {
            attempts.add(new Attempt(endpoint));
        }
        Attempt attempt = attempts.get(attemptCount++);
        attempt.endpoint = endpoint;
        attempt.spanId = random.getAsLong();
        attempt.startNanos = nanos;
        attempt.connectedNanos = 0;
        attempt.headNanos = 0;
        attempt.endNanos = 0;
        attempt.status = 0;
        attempt.error = "";
        return attempt;
    }

    /** The value of {@code traceparent} for the current attempt; valid until the next call. */
    public byte[] header() {
        parent.write(header, attemptCount == 0 ? spanId : attempts.get(attemptCount - 1).spanId, sampled);
        return header;
    }

    /** The final decision. A failed attempt or call counts even if a retry or the cache hid it from the client. */
    public boolean isKept(boolean failed, long nanos) {
        if (sampled) {
            return true;
        }
        boolean attemptFailed = attemptCount > 0
                && (attempts.getFirst().status >= 500
                        || !attempts.getFirst().error.isEmpty());
        for (int i = 0; i < calls.size(); i++) {
            for (CallContext.Span span : calls.get(i).spans()) {
                attemptFailed |= span.status >= 500 || span.status == 0 && span.endNanos != 0;
            }
        }
        return sampling.atEnd(failed || attemptFailed || attemptCount > 1, nanos);
    }

    boolean isSampled() {
        return sampled;
    }

    void add(CallContext context) {
        calls.add(context);
    }

    /** The calls to other servers than backends. */
    public List<CallContext.Span> calls() {
        return calls.stream().flatMap(context -> context.spans().stream()).toList();
    }

    public List<Event> events() {
        List<Event> events = new ArrayList<>(eventCount);
        for (int i = 0; i < eventCount; i++) {
            events.add(new Event(eventNames[i], eventNanos[i]));
        }
        return events;
    }

    /** Hands the attempts over; they are not reused. */
    public List<Attempt> takeAttempts() {
        List<Attempt> taken = List.copyOf(attempts.subList(0, attemptCount));
        attempts.clear();
        attemptCount = 0;
        return taken;
    }
}
