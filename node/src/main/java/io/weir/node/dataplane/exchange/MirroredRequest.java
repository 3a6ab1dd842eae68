package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.config.model.Route.Action.Mirror;
import io.weir.config.model.Upstream;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.balancing.RequestSource;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.exchange.LoopExchanges.ForwardingRules;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.LoopCounters;
import io.weir.node.dataplane.loop.LoopCounters.Outcome;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.upstream.ResponseSink;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamPools.ConnectionRequester;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.TrafficRecorder.MirrorSkip;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.Slot;
import io.weir.policy.api.support.HeapBudget;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One copy of a request at a mirror. It keeps no reference to its exchange, and its response is discarded. Confined to its loop. */
final class MirroredRequest extends TimerEntry implements ConnectionRequester, RequestSource, ResponseSink {
    private static final byte[] MARK = Octets.ascii("X-Weir-Mirror: true\r\n");
    private static final byte[] LENGTH = Octets.ascii("Content-Length: ");
    /** An estimate of the heap that a copy needs with its connection, without head and body. */
    private static final int OVERHEAD_BYTES = 4096;

    private static final int PART_BYTES = 16 * 1024;
    private static final int MAX_RESPONSE_BYTES = 1024 * 1024;
    /** For an upstream with neither {@code timeouts.total} nor {@code timeouts.response}. */
    private static final long DEFAULT_NANOS = 60_000_000_000L;

    private final LoopExchanges traffic;
    private final LoopContext loop;
    private final RoutePlan route;
    private final ForwardingRules rules;
    private final EndpointPlan endpoint;
    private final AtomicInteger inFlight;
    private final ExchangeRecord record = new ExchangeRecord();
    private final GrpcCall call;
    /** Without the empty line. */
    private final byte[] head;

    private final byte[] body;
    private final int length;
    private final long pathHash;
    private final long clientHash;
    private final boolean isHead;
    /** The request has a body whose length the client did not declare. */
    private final boolean lacksLength;

    private @Nullable UpstreamStream stream;
    private Slot slot = Slot.NONE;
    private int sent;
    private boolean over;

    private MirroredRequest(
            Exchange exchange,
            LoopExchanges traffic,
            UpstreamPlan upstream,
            EndpointPlan endpoint,
            byte[] body,
            int length) {
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.route = exchange.route();
        this.rules = traffic.upstreamState(upstream).rules(Upstream.Overrides.NONE);
        this.endpoint = endpoint;
        this.inFlight = traffic.pools().mirrored(upstream);
        this.call = exchange.call.copy();
        this.body = body;
        this.length = length;
        pathHash = RequestSource.path(upstream, exchange);
        clientHash = RequestSource.client(upstream, exchange);
        isHead = exchange.changes.retriedMethod() == Method.HEAD && !exchange.call.needsTrailers();
        lacksLength = length > 0
                && exchange.held.replacement == null
                && (exchange.request.headers().contentLength() < 0 || !exchange.held.translations.isEmpty());
        record.endpoint = endpoint;
        record.startNanos = System.nanoTime();
        HeadBuffer lines = loop.headBytes();
        boolean trailers = endpoint.protocol() != UpstreamProtocol.HTTP_1_1;
        RequestHeadWriter.write(lines, exchange, endpoint.origin(), false, trailers, record.startNanos);
        head = Arrays.copyOf(lines.bytes(), lines.length() - 2);
    }

    /**
     * The only place where a copy begins. Returns why it does not, or null; in that case {@link #end} follows exactly once.
     *
     * @param body its first {@code length} bytes; must not be modified
     */
    static @Nullable MirrorSkip begin(
            Exchange exchange, LoopExchanges traffic, Mirror mirror, byte[] body, int length) {
        LoopContext loop = traffic.loop();
        UpstreamPlan upstream =
                Objects.requireNonNull(exchange.snapshot.upstreams().get(mirror.upstream()));
        if (traffic.pools().mirrored(upstream).get() >= mirror.maxInFlight()
                || upstream.admission().isOnHold()) {
            return MirrorSkip.BUSY;
        }
        // Half of the sockets is less than the level at which the node closes idle connections of other upstreams.
        if (!loop.memory().hasRoom() || loop.sockets().open() > loop.sockets().limit() / 2) {
            return MirrorSkip.OVERLOADED;
        }
        String cookie = exchange.response.sessionCookie;
        EndpointPlan endpoint = exchange.propose(upstream);
        exchange.response.sessionCookie = cookie; // the client must not get one of the mirror
        if (endpoint == null) {
            return MirrorSkip.NO_ENDPOINT;
        }
        MirroredRequest copy = new MirroredRequest(exchange, traffic, upstream, endpoint, body, length);
        if (!HeapBudget.MIRRORED_REQUESTS.tryReserve(copy.heapBytes())) {
            return MirrorSkip.OVERLOADED;
        }
        if (copy.inFlight.incrementAndGet() > mirror.maxInFlight()) { // another loop was faster
            copy.release();
            return MirrorSkip.BUSY;
        }

        loop.counters().begun(endpoint.status());
        copy.slot = upstream.admission().acquire(loop.events(), copy::connect); // after the original has been sent
        return null;
    }

    private long heapBytes() {
        return (long) OVERHEAD_BYTES + head.length + body.length;
    }

    private void release() {
        inFlight.decrementAndGet();
        slot.release(record.upstreamStartNanos, HeldSlots.latency(record));
        HeapBudget.MIRRORED_REQUESTS.release(heapBytes());
    }

    private void connect(boolean admitted) {
        if (!admitted) {
            end(UpstreamFailure.OVERLOADED);
            return;
        }
        loop.timer().set(this, System.nanoTime() + rules.connectNanos);
        traffic.pools().acquire(rules.plan, endpoint, this, 0);
    }

    @Override
    public boolean wantsConnection(long ticket) {
        return !over && stream == null;
    }

    /** A copy is never sent twice. */
    @Override
    public boolean isRepeatable() {
        return false;
    }

    @Override
    public void onConnection(UpstreamStream taken) {
        stream = taken;
        record.upstreamStartNanos = System.nanoTime();
        loop.timer().set(this, record.upstreamStartNanos + maxNanos());
        HeadBuffer lines = loop.headBytes().clear().add(head).add(MARK);
        if (lacksLength && !taken.framesBodies()) {
            lines.add(LENGTH).number(length).line();
        }
        taken.begin(this, isHead);
        taken.sendHead(lines.line(), length == 0);
        onUpstreamWritable();
    }

    private long maxNanos() {
        if (rules.totalNanos > 0) {
            return rules.totalNanos;
        }
        return rules.plan.model().timeouts().response().isZero() ? DEFAULT_NANOS : rules.responseNanos;
    }

    /** In parts, so that a mirror that does not read holds little of the memory that traffic needs. */
    @Override
    public void onUpstreamWritable() {
        while (stream != null && sent < length && stream.isWritable()) {
            int start = sent;
            sent = Math.min(length, start + PART_BYTES);
            stream.send(Unpooled.wrappedBuffer(body, start, sent - start), sent == length);
        }
    }

    @Override
    public void onNoConnection(UpstreamFailure failure) {
        onFailure(failure);
    }

    @Override
    public void onInterim(ParsedResponse interim) {}

    @Override
    public boolean acceptsTunnel(ParsedResponse response) {
        return false;
    }

    @Override
    public void onHead(
            ParsedResponse response, BodyReader.Framing framing, ByteBuf in, int start, int bytes, boolean ended) {
        record.upstreamHeadNanos = System.nanoTime();
        record.status = response.status();
        call.onResponseHead(response);
        onBody(in, start, bytes, ended);
    }

    @Override
    public void onBody(ByteBuf in, int start, int bytes, boolean ended) {
        record.bytesOut += bytes;
        if (ended) {
            record.grpcCode = call.code();
            end(null);
        } else if (record.bytesOut > MAX_RESPONSE_BYTES) {
            cancel(null);
        }
    }

    @Override
    public void onTrailers(byte[] lines) {
        call.ended(lines);
        record.grpcCode = call.code();
        end(null);
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        end(failure);
    }

    @Override
    protected void onDeadline(long nowNanos) {
        if (stream != null) {
            cancel(record.status == 0 ? UpstreamFailure.TIMEOUT : null);
        } else {
            end(
                    traffic.pools().cancel(endpoint, this, 0)
                            ? UpstreamFailure.OVERLOADED
                            : UpstreamFailure.CONNECT_TIMEOUT);
        }
    }

    private void cancel(@Nullable UpstreamFailure failure) {
        UpstreamStream open = stream;
        end(failure);
        if (open != null) {
            open.abandon();
        }
    }

    private void end(@Nullable UpstreamFailure failure) {
        if (over) {
            return;
        }
        over = true;
        stream = null;
        loop.timer().remove(this);
        release();
        record.endNanos = System.nanoTime();
        if (failure != null) {
            record.status = 0;
            record.problemType = DataPlaneProblems.of(failure).type();
        }
        loop.counters().ended(endpoint.status());
        if (failure == null) {
            long latency = record.upstreamHeadNanos - record.upstreamStartNanos;
            loop.counters()
                    .record(
                            rules.plan,
                            endpoint,
                            this,
                            Outcome.of(record.status, record.grpcCode),
                            latency,
                            record.endNanos);
        } else if (failure.blamesEndpoint()) {
            Outcome outcome = record.upstreamStartNanos == 0 ? Outcome.UNREACHABLE : Outcome.FAILURE;
            loop.counters().record(rules.plan, endpoint, this, outcome, LoopCounters.NO_LATENCY, record.endNanos);
        }
        loop.recorder().mirrorEnded(route, rules.plan.name(), record);
    }

    @Override
    public long pathHash() {
        return pathHash;
    }

    @Override
    public long clientHash() {
        return clientHash;
    }
}
