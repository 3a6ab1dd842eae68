package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.decide.Via;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.tls.TlsConnection;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedResponse;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A client stream that discards everything. Used when there is no client, or it has disconnected, but others still need
 * the response. Confined to its loop.
 */
class DiscardingClientStream extends TimerEntry implements ClientStream {
    private final ListenerState.Settings settings;
    private final ClientPeer peer;
    private final ByteBufAllocator allocator;
    private final Via.Protocol viaProtocol;
    private final boolean framesBodies;
    private @Nullable Exchange exchange;
    private @Nullable Set<ClientStream> running;

    /** @param like supplies the listener, address and allocator */
    DiscardingClientStream(ClientStream like) {
        this(like.settings(), like.peer(), like.allocator(), like.viaProtocol(), like.framesBodies());
    }

    DiscardingClientStream(
            ListenerState.Settings settings,
            ClientPeer peer,
            ByteBufAllocator allocator,
            Via.Protocol viaProtocol,
            boolean framesBodies) {
        this.settings = settings;
        this.peer = peer;
        this.allocator = allocator;
        this.viaProtocol = viaProtocol;
        this.framesBodies = framesBodies;
    }

    /**
     * Replaces a disconnected client.
     *
     * @param running has this stream until its exchange ends
     */
    DiscardingClientStream(Exchange exchange, ClientStream gone, Set<ClientStream> running) {
        this(gone);
        this.exchange = exchange;
        this.running = running;
        running.add(this);
    }

    void serve(Exchange begun) {
        exchange = begun;
    }

    private void over() {
        Exchange known = exchange;
        exchange = null;
        if (known != null) {
            known.loop.timer().remove(this);
        }
        if (running != null) {
            running.remove(this);
        }
    }

    @Override
    protected void onDeadline(long nowNanos) {
        Exchange known = exchange;
        if (known != null) {
            known.onDeadline();
        }
    }

    @Override
    public void setDeadline(long nanos) {
        Exchange known = exchange;
        if (known != null) {
            known.loop.timer().set(this, nanos);
        }
    }

    /** Deferred, because the caller is still using the exchange. */
    @Override
    public void abort() {
        Exchange known = exchange;
        over();
        if (known != null) {
            known.loop.events().execute(known::onAbsentClientCut);
        }
    }

    @Override
    public void exchangeEnded(boolean keeps) {
        over();
    }

    @Override
    public void endUnread() {
        over();
    }

    @Override
    public ListenerState.Settings settings() {
        return settings;
    }

    @Override
    public ClientPeer peer() {
        return peer;
    }

    @Override
    public @Nullable TlsConnection tls() {
        return null;
    }

    @Override
    public ByteBufAllocator allocator() {
        return allocator;
    }

    @Override
    public boolean framesBodies() {
        return framesBodies;
    }

    @Override
    public Via.Protocol viaProtocol() {
        return viaProtocol;
    }

    @Override
    public void beginBody(BodyReader body, HeaderTable fields, List<HeaderName> refused) {
        body.beginRequest(fields, refused);
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void resume() {}

    @Override
    public void sendContinue() {}

    @Override
    public void sendInterim(ParsedResponse head) {}

    @Override
    public void sendLocal(HeadBuffer head, byte[] content, int length) {}

    @Override
    public void sendHead(
            ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {}

    @Override
    public void sendPart(ByteBuf in, int start, int length, boolean ended) {}

    @Override
    public void sendTrailers(byte[] lines) {}
}
