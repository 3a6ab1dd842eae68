package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.weir.config.model.EnumNames;
import io.weir.config.model.Route.Action.Mirror;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.upstream.BoundConnections;
import io.weir.node.state.TrafficRecorder.MirrorSkip;
import io.weir.node.state.UpstreamPlan;
import io.weir.policy.api.support.HeapBudget;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies the body of one request for the mirrors that it was drawn for, while the body passes to the upstream. It never delays the
 * body: a mirror for which it does not fit is skipped. Confined to its loop.
 */
final class RequestCopies {
    private static final String SENT = "sent";
    private static final byte[] EMPTY = {};

    private final Exchange exchange;
    private final LoopExchanges traffic;
    private final List<Mirror> mirrors = new ArrayList<>(1);
    private final Map<String, UpstreamPlan> upstreams = new HashMap<>(2);
    private @Nullable BodyReader chunks;
    /** Its capacity is reserved in the heap budget. */
    private byte[] body = EMPTY;

    private int length;

    private RequestCopies(Exchange exchange, LoopExchanges traffic) {
        this.exchange = exchange;
        this.traffic = traffic;
    }

    /** Null if the request is for none of the route's mirrors. */
    static @Nullable RequestCopies draw(Exchange exchange, LoopExchanges traffic) {
        RequestCopies copies = null;
        for (Mirror mirror : exchange.preparedRoute().mirrors) {
            if ((exchange.loop.random() >>> 11) * 0x1p-53 < mirror.share() && !exchange.isOwnTraffic()) {
                copies = copies == null ? new RequestCopies(exchange, traffic) : copies;
                copies.mirrors.add(mirror);
                copies.upstreams.put(
                        mirror.upstream(), exchange.snapshot.upstreams().get(mirror.upstream()));
            }
        }
        if (copies != null) {
            if (exchange.context.isUpgrade() || BoundConnections.hasCredentials(exchange.request)) {
                copies.skipAll(MirrorSkip.UNSUPPORTED);
            }
            copies.skipSmallerThan(exchange.held.length());
        }
        return copies;
    }

    /** The parts will have the chunked encoding. */
    void expectChunks() {
        chunks = BodyReader.unchunking(false);
    }

    /** Does not change or retain {@code part}. */
    void add(ByteBuf part) {
        if (mirrors.isEmpty()) {
            return;
        }
        ByteBuf data = part;
        if (chunks != null) {
            data = Unpooled.wrappedBuffer(new byte[part.readableBytes()]).clear();
            chunks.read(part.duplicate(), data);
        }
        int total = length + data.readableBytes();
        skipSmallerThan(total);
        if (!mirrors.isEmpty() && (total <= body.length || grow(total))) {
            data.getBytes(data.readerIndex(), body, length, data.readableBytes());
            length = total;
        } else {
            skipAll(MirrorSkip.OVERLOADED);
        }
    }

    /** Grows with the data, not to the declared length, which costs a client nothing to claim. */
    private boolean grow(int needed) {
        int capacity = Math.max(needed, 2 * body.length);
        if (!HeapBudget.MIRRORED_REQUESTS.tryReserve(capacity - body.length)) {
            return false;
        }
        body = Arrays.copyOf(body, capacity);
        return true;
    }

    /** The body is complete. */
    void send() {
        byte[] whole = body;
        release(); // each copy reserves it again
        for (Mirror mirror : mirrors) {
            UpstreamPlan upstream = Objects.requireNonNull(upstreams.get(mirror.upstream()));
            MirrorSkip skip = MirroredRequest.begin(exchange, traffic, mirror, upstream, whole, length);
            if (skip != null) {
                skipped(mirror, skip);
            } else if (exchange.record.mirror == null) {
                exchange.record.mirror = SENT;
            }
        }
    }

    /** The exchange ends before the body. */
    void abandon() {
        skipAll(MirrorSkip.INCOMPLETE);
    }

    private void skipSmallerThan(long bytes) {
        for (int i = mirrors.size() - 1; i >= 0; i--) {
            if (mirrors.get(i).maxBodyBytes() < bytes) {
                skipped(mirrors.remove(i), MirrorSkip.BODY_TOO_LARGE);
            }
        }
    }

    private void skipAll(MirrorSkip reason) {
        mirrors.forEach(mirror -> skipped(mirror, reason));
        mirrors.clear();
        release();
    }

    private void skipped(Mirror mirror, MirrorSkip reason) {
        exchange.record.mirror = EnumNames.of(reason);
        exchange.loop.recorder().mirrorSkipped(exchange.route(), mirror.upstream(), reason);
    }

    private void release() {
        if (body.length > 0) {
            HeapBudget.MIRRORED_REQUESTS.release(body.length);
            body = EMPTY;
        }
    }
}
