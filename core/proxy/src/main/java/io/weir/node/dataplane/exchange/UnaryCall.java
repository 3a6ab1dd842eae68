package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.CoreContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.grpc.GrpcFrames;
import java.util.Objects;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** A gRPC call of a filter, with one message each way. */
final class UnaryCall extends SideRequest {
    private static final int MAX_REPLY_BYTES = 256 * 1024;

    private static final int MAX_ATTEMPTS = 3;

    private final CoreContext.Call call;
    private final String authority;
    private final String via;
    private final GrpcFrames frames = new GrpcFrames(MAX_REPLY_BYTES);
    /** Begins the next attempt, unless the given number has been made. */
    private final IntConsumer repeat;

    private UnaryCall(
            Exchange exchange,
            LoopExchanges traffic,
            UpstreamPlan upstream,
            EndpointPlan endpoint,
            CoreContext.Call call,
            byte[] frame,
            IntConsumer repeat) {
        super(exchange, traffic, upstream, endpoint, GrpcCall.own(), frame, frame.length);
        this.call = call;
        this.repeat = repeat;
        authority = endpoint.origin().authority();
        via = String.join(", ", exchange.context.via());
    }

    /** The call only asks, so it is repeated if its connection fails before a reply, while the request still waits. */
    static void begin(Exchange exchange, LoopExchanges traffic, CoreContext.Call call) {
        begin(exchange, traffic, call, 1);
    }

    private static void begin(Exchange exchange, LoopExchanges traffic, CoreContext.Call call, int attempt) {
        UpstreamPlan upstream =
                Objects.requireNonNull(exchange.snapshot.upstreams().get(call.upstream()));
        EndpointPlan endpoint = pick(exchange, upstream);
        Runnable fail = () -> call.onReply().accept(null);
        if (endpoint == null) {
            exchange.context.loop().execute(fail);
            return;
        }
        IntConsumer again = maxAttempts -> {
            if (attempt < maxAttempts && exchange.phase() == Phase.AWAIT) {
                begin(exchange, traffic, call, attempt + 1);
            } else {
                fail.run();
            }
        };
        new UnaryCall(exchange, traffic, upstream, endpoint, call, GrpcFrames.frame(0, call.message()), again).start();
    }

    @Override
    HeadBuffer begin(UpstreamStream taken) {
        HeadBuffer lines = loop.headBytes()
                .clear()
                .add("POST " + call.path() + " HTTP/1.1\r\nHost: " + authority
                        + "\r\nVia: " + via + "\r\nContent-Type: application/grpc\r\nTE: trailers\r\ngrpc-timeout: "
                        + call.timeout().toMillis() + "m\r\n\r\n");
        taken.begin(this, false);
        return lines;
    }

    @Override
    long maxNanos() {
        return call.timeout().toNanos();
    }

    @Override
    void onData(ByteBuf in, int start, int bytes) {
        frames.add(ByteBufUtil.getBytes(in, start, bytes), 0, bytes);
    }

    /** In a task of its own, because the connection is still in use by the caller. */
    @Override
    void onEnd(@Nullable UpstreamFailure failure) {
        if (failure == UpstreamFailure.REFUSED) {
            loop.events().execute(() -> repeat.accept(RetryState.MAX_LATE_REPEATS));
        } else if (record.upstreamStartNanos == 0
                || failure == UpstreamFailure.RESET && record.upstreamHeadNanos == 0) {
            loop.events().execute(() -> repeat.accept(MAX_ATTEMPTS));
        } else {
            boolean replied = record.status == 200
                    && record.grpcCode == GrpcCode.OK
                    && frames.next() == GrpcFrames.Found.MESSAGE
                    && frames.flags() == 0;
            loop.events().execute(() -> call.onReply().accept(replied ? frames.message() : null));
        }
    }
}
