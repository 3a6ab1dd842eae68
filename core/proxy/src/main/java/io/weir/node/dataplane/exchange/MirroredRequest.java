package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.config.model.Route.Action.Mirror;
import io.weir.config.model.Upstream.UpstreamProtocol;
import io.weir.node.dataplane.exchange.RequestHeadWriter.Recipient;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.RoutePlan;
import io.weir.node.state.TrafficRecorder.MirrorSkip;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.Identity;
import io.weir.policy.api.Identity.CredentialLifetime;
import io.weir.policy.api.support.HeapBudget;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Octets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One copy of a request at a mirror. Its response is discarded. Confined to its loop. */
final class MirroredRequest extends SideRequest {
    private static final byte[] MARK = Octets.ascii("X-Weir-Mirror: true\r\n");
    private static final byte[] LENGTH = Octets.ascii("Content-Length: ");
    /** An estimate of the heap that a copy needs with its connection, without head and body. */
    private static final int OVERHEAD_BYTES = 4096;

    /** For an upstream with neither {@code timeouts.total} nor {@code timeouts.response}. */
    private static final long DEFAULT_NANOS = 60_000_000_000L;

    private final RoutePlan route;
    private final @Nullable CredentialLifetime credential;
    private final AtomicInteger inFlight;
    /** Without the empty line. */
    private final byte[] head;

    private final int bodyBytes;
    private final boolean isHead;
    /** The request has a body whose length the client did not declare. */
    private final boolean lacksLength;

    private MirroredRequest(
            Exchange exchange,
            LoopExchanges traffic,
            UpstreamPlan upstream,
            EndpointPlan endpoint,
            byte[] body,
            int length) {
        super(exchange, traffic, upstream, endpoint, exchange.call.copy(), body, length);
        route = exchange.route();
        Identity caller = exchange.context.identity();
        credential = caller == null ? null : caller.lifetime();
        inFlight = traffic.pools().mirrored(upstream);
        bodyBytes = body.length;
        isHead = exchange.changes.retriedMethod() == Method.HEAD && !exchange.call.needsTrailers();
        lacksLength = length > 0
                && exchange.held.replacement == null
                && (exchange.request.headers().contentLength() < 0 || !exchange.held.translations.isEmpty());

        HeadBuffer lines = loop.headBytes();
        boolean http2 = endpoint.protocol() != UpstreamProtocol.HTTP_1_1;
        Recipient recipient = Recipient.MIRROR;
        for (UpstreamPlan own : route.targets().upstreams()) {
            recipient = own.name().equals(upstream.name()) ? Recipient.OF_ROUTE : recipient;
        }
        RequestHeadWriter.write(lines, exchange, endpoint.origin(), false, http2, record.startNanos, recipient);
        head = Arrays.copyOf(lines.bytes(), lines.length() - 2);
    }

    @Override
    boolean isWithdrawn() {
        return credential != null && loop.snapshots().current().routing().isRevoked(credential);
    }

    /**
     * The only place where a copy begins. Returns why it does not, or null; in that case {@link #onEnd} follows exactly once.
     *
     * @param body its first {@code length} bytes; must not be modified
     */
    static @Nullable MirrorSkip begin(
            Exchange exchange, LoopExchanges traffic, Mirror mirror, UpstreamPlan upstream, byte[] body, int length) {
        LoopContext loop = traffic.loop();

        if (traffic.pools().mirrored(upstream).get() >= mirror.maxInFlight()
                || upstream.admission().isOnHold()) {
            return MirrorSkip.BUSY;
        }
        // Half of the sockets is less than the level at which the node closes idle connections of other upstreams.
        if (!loop.memory().hasRoom() || loop.sockets().open() > loop.sockets().limit() / 2) {
            return MirrorSkip.OVERLOADED;
        }
        if (CredentialsWriter.check(upstream, exchange) != null) {
            return MirrorSkip.UNSUPPORTED;
        }
        EndpointPlan endpoint = pick(exchange, upstream);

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

        copy.start(); // after the original has been sent
        return null;
    }

    private long heapBytes() {
        return (long) OVERHEAD_BYTES + head.length + bodyBytes;
    }

    private void release() {
        inFlight.decrementAndGet();
        HeapBudget.MIRRORED_REQUESTS.release(heapBytes());
    }

    @Override
    HeadBuffer begin(UpstreamStream taken) {
        HeadBuffer lines = loop.headBytes().clear().add(head).add(MARK);
        if (lacksLength && !taken.framesBodies()) {
            lines.add(LENGTH).number(length).line();
        }
        taken.begin(this, isHead);
        return lines.line();
    }

    @Override
    long maxNanos() {
        if (rules.totalNanos > 0) {
            return rules.totalNanos;
        }
        return rules.plan.model().timeouts().response().isZero() ? DEFAULT_NANOS : rules.responseNanos;
    }

    @Override
    void onData(ByteBuf in, int start, int bytes) {}

    @Override
    void onEnd(@Nullable UpstreamFailure failure) {
        release();
        loop.recorder().mirrorEnded(route, rules.plan.name(), record);
    }
}
