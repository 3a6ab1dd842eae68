package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.config.model.Upstream;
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
import io.weir.node.state.UpstreamAdmission;
import io.weir.node.state.UpstreamAdmission.EndpointSlots;
import io.weir.node.state.UpstreamCredentials;
import io.weir.node.state.UpstreamPlan;
import io.weir.node.state.decide.Slot;
import io.weir.protocol.http.ParsedResponse;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at an endpoint, with a body in memory, beside the forwarding of a client's request. It counts for the endpoint's
 * load and health. It keeps no reference to the exchange. Confined to its loop.
 */
abstract class SideRequest extends TimerEntry implements ConnectionRequester, RequestSource, ResponseSink {
    private static final int PART_BYTES = 16 * 1024;
    private static final int MAX_RESPONSE_BYTES = 1024 * 1024;

    final LoopContext loop;
    final ForwardingRules rules;
    final ExchangeRecord record = new ExchangeRecord();
    final int length;
    private final LoopExchanges traffic;
    private final EndpointPlan endpoint;
    private final GrpcCall call;
    private final byte[] body;
    private final long pathHash;
    private final long clientHash;
    private @Nullable UpstreamStream stream;
    private Slot slot = Slot.NONE;
    private Slot endpointSlot = Slot.NONE;
    private int sent;
    private boolean over;

    /** @param body its first {@code length} bytes; must not be modified */
    SideRequest(
            Exchange exchange,
            LoopExchanges traffic,
            UpstreamPlan upstream,
            EndpointPlan endpoint,
            GrpcCall call,
            byte[] body,
            int length) {
        this.traffic = traffic;
        this.loop = traffic.loop();
        this.rules = traffic.upstreamState(upstream).rules(Upstream.Overrides.NONE);
        this.endpoint = endpoint;
        this.call = call;
        this.body = body;
        this.length = length;
        pathHash = RequestSource.path(upstream, exchange.context);
        clientHash = RequestSource.client(upstream, exchange.context);
        record.endpoint = endpoint;
        record.startNanos = System.nanoTime();
    }

    /** Null if no endpoint is available. */
    static @Nullable EndpointPlan pick(Exchange exchange, UpstreamPlan upstream) {
        String cookie = exchange.response.sessionCookie;
        EndpointPlan endpoint = exchange.context.propose(upstream);
        exchange.response.sessionCookie = cookie; // the client must not get one of this upstream
        return endpoint;
    }

    /** Begins the exchange on the stream, and returns the head to send. */
    abstract HeadBuffer begin(UpstreamStream taken);

    /** From the connection to the end of the response. */
    abstract long maxNanos();

    abstract void onData(ByteBuf in, int start, int bytes);

    /** Called once after {@link #start}, when the {@link #record} is complete. */
    abstract void onEnd(@Nullable UpstreamFailure failure);

    /** Connects in a later turn of the loop. */
    final void start() {
        loop.counters().begun(rules.plan, endpoint.status());
        UpstreamCredentials credentials = rules.plan.credentials();
        CompletionStage<?> pending = credentials == null ? null : credentials.prepare();
        if (pending == null) {
            admit();
        } else {
            pending.thenRun(() -> loop.events().execute(this::admit));
        }
    }

    private void admit() {
        slot = rules.plan.admission().acquire(loop.events(), this::awaitEndpoint);
    }

    private void awaitEndpoint(boolean admitted) {
        EndpointSlots slots = admitted ? rules.plan.admission().endpoints() : null;
        if (slots == null) {
            connect(admitted);
        } else {
            endpointSlot = slots.await(
                    endpoint,
                    null,
                    loop.events(),
                    admission -> connect(admission == UpstreamAdmission.Admission.ADMITTED));
        }
    }

    /** Whether it is no longer to be sent, after a wait. */
    boolean isWithdrawn() {
        return false;
    }

    private void connect(boolean admitted) {
        if (!admitted || isWithdrawn()) {
            end(UpstreamFailure.OVERLOADED);
            return;
        }
        UpstreamCredentials credentials = rules.plan.credentials();
        if (credentials != null && !credentials.isAvailable()) {
            end(UpstreamFailure.NO_CREDENTIALS);
            return;
        }
        loop.timer().set(this, System.nanoTime() + rules.connectNanos);
        traffic.pools().acquire(rules.plan, endpoint, this, 0);
    }

    @Override
    public boolean wantsConnection(long ticket) {
        return !over && stream == null;
    }

    @Override
    public boolean isRepeatable() {
        return false;
    }

    @Override
    public void onConnection(UpstreamStream taken) {
        stream = taken;
        record.upstreamStartNanos = System.nanoTime();
        loop.timer().set(this, record.upstreamStartNanos + maxNanos());
        HeadBuffer head = begin(taken);
        if (!CredentialsWriter.write(head, rules.plan.credentials(), ByteBuffer.wrap(body, 0, length))) {
            cancel(UpstreamFailure.NO_CREDENTIALS);
            return;
        }
        taken.sendHead(head, length == 0);
        onUpstreamWritable();
    }

    /** In parts, so that a server that does not read holds little of the memory that traffic needs. */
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
        CredentialsWriter.onResponse(rules.plan.credentials(), response, call, record.upstreamStartNanos);
        onBody(in, start, bytes, ended);
    }

    @Override
    public void onBody(ByteBuf in, int start, int bytes, boolean ended) {
        record.bytesOut += bytes;
        onData(in, start, bytes);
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
        slot.release(record.upstreamStartNanos, HeldSlots.latency(record));
        endpointSlot.release(0, Slot.NO_LATENCY);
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
        onEnd(failure);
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
