package io.weir.node.dataplane.accept;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.weir.node.dataplane.accept.AddressTable.AddressLimits;
import io.weir.node.dataplane.decide.ProxyHeader;
import io.weir.node.dataplane.decide.ProxyHeaderReader;
import io.weir.node.dataplane.decide.ProxyHeaderReader.ProxyParseResult;
import io.weir.node.dataplane.exchange.ListenerState;
import io.weir.node.dataplane.exchange.ProxiedAddresses;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import org.jspecify.annotations.Nullable;

/**
 * The first handler on a PROXY protocol connection. Reads the trusted peer's header, applies the address limits to the
 * client and removes itself. Resets the connection if the header is missing or invalid. Confined to its loop.
 */
final class ProxyHeaderHandler extends ChannelInboundHandlerAdapter {
    private final LoopContext loop;
    private final ListenerState gate;
    private final AddressLimits limits;
    private final TimerEntry clock = new TimerEntry() {
        @Override
        protected void onDeadline(long nowNanos) {
            onTimeout();
        }
    };
    private @Nullable ChannelHandlerContext context;
    private @Nullable ByteBuf held;
    private boolean done;

    ProxyHeaderHandler(LoopContext loop, ListenerState gate, AddressLimits limits) {
        this.loop = loop;
        this.gate = gate;
        this.limits = limits;
    }

    @Override
    public void channelActive(ChannelHandlerContext own) {
        context = own;
        loop.timer().set(clock, System.nanoTime() + gate.settings().headNanos());
        own.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext own, Object message) {
        ByteBuf in = (ByteBuf) message;
        if (done) {
            in.release();
            return;
        }
        held = held == null ? in : NetworkMemory.join(held, in);
        int count = Math.min(held.readableBytes(), ProxyHeaderReader.MAX_BYTES);
        ProxyParseResult reading = ProxyHeaderReader.read(ByteBufUtil.getBytes(held, held.readerIndex(), count));
        if (reading instanceof ProxyParseResult.Complete complete) {
            held.skipBytes(complete.length());
            take(own, complete.header());
        } else if (reading == ProxyParseResult.Other.MALFORMED) {
            refuse(own, ConnectionRefusal.PROXY_PROTOCOL);
        }
    }

    private void take(ChannelHandlerContext own, ProxyHeader header) {
        if (header.namesClient()) {
            ProxiedAddresses peer = new ProxiedAddresses(
                    address(header.source(), header.sourcePort()),
                    address(header.destination(), header.destinationPort()));
            ConnectionRefusal refusal =
                    limits.admit(own.channel(), peer.client().getAddress());
            if (refusal != null) {
                refuse(own, refusal);
                return;
            }
            peer.attachTo(own.channel());
        }
        done = true;
        ByteBuf rest = held;
        held = null;
        own.fireUserEventTriggered(ProxiedAddresses.HeaderRead.TOLD);
        if (rest != null && rest.isReadable()) {
            own.fireChannelRead(rest);
            own.fireChannelReadComplete();
        } else if (rest != null) {
            rest.release();
        }
        own.pipeline().remove(this);
    }

    private static InetSocketAddress address(byte[] address, int port) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(address), port);
        } catch (UnknownHostException e) {
            throw new IllegalStateException("addresses have 4 or 16 bytes", e);
        }
    }

    private void onTimeout() {
        ChannelHandlerContext own = context;
        if (own != null && !done) {
            refuse(own, ConnectionRefusal.PROXY_PROTOCOL);
        }
    }

    private void refuse(ChannelHandlerContext own, ConnectionRefusal why) {
        done = true;
        loop.recorder().connectionRefused(gate.name(), why);
        own.channel().config().setAutoRead(false);
        own.channel().config().setOption(ChannelOption.SO_LINGER, 0);
        own.close(); // bypasses TLS
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext own) {
        loop.timer().remove(clock);
        if (held != null) {
            held.release();
            held = null;
        }
    }
}
