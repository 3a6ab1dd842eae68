package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.loop.TimerEntry;
import io.weir.node.dataplane.upstream.ResponseSink;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamPools.ConnectionRequester;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.PeerPlan;
import io.weir.node.support.NodeClock;
import io.weir.policy.api.PeerDirectory.PeerReplyListener;
import io.weir.protocol.http.ParsedResponse;
import org.jspecify.annotations.Nullable;

/** One request to another node's cache, independent of any client. Confined to its loop. */
final class PeerCacheCall extends TimerEntry implements ConnectionRequester, ResponseSink {
    private static final long SILENCE_NANOS = 1_000_000_000L;

    private final LoopExchanges traffic;
    private final PeerPlan peer;
    private final byte[] request;
    private final long headNanos;
    private final PeerReplyListener response;
    private @Nullable UpstreamStream stream;
    private long dueNanos;
    private boolean responding;
    private boolean over;

    PeerCacheCall(LoopExchanges traffic, PeerPlan peer, byte[] request, long headNanos, PeerReplyListener response) {
        this.traffic = traffic;
        this.peer = peer;
        this.request = request;
        this.headNanos = headNanos;
        this.response = response;
    }

    void begin() {
        waitFor(peer.upstream().model().timeouts().connect().toNanos());
        traffic.pools().acquire(peer.upstream(), peer.endpoint(), this, 0);
    }

    private void waitFor(long nanos) {
        NodeClock clock = traffic.loop().clock();
        dueNanos = clock.nanos() + nanos;
        traffic.loop().timer().set(this, clock.nextCheck(dueNanos));
    }

    @Override
    protected void onDeadline(long nowNanos) {
        NodeClock clock = traffic.loop().clock();
        if (!clock.isMissed(clock.nanos() - dueNanos)) {
            traffic.loop().timer().set(this, clock.nextCheck(dueNanos));
            return;
        }
        if (responding && response.onSilence()) {
            waitFor(SILENCE_NANOS);
            return;
        }
        if (stream == null) {
            traffic.pools().cancel(peer.endpoint(), this, 0);
            notAsked();
        } else {
            abort();
        }
    }

    /** Aborts the call. */
    private void abort() {
        UpstreamStream open = stream;
        stream = null;
        if (open != null) {
            open.abandon();
        }
        fail();
    }

    private void notAsked() {
        if (end()) {
            response.onNotSent();
        }
    }

    private void fail() {
        if (end()) {
            response.onFailure();
        }
    }

    private boolean end() {
        boolean first = !over;
        over = true;
        stream = null;
        traffic.loop().timer().remove(this);
        return first;
    }

    @Override
    public boolean wantsConnection(long ticket) {
        return !over && stream == null;
    }

    @Override
    public void onConnection(UpstreamStream taken) {
        stream = taken;
        waitFor(headNanos);
        taken.begin(this, false);
        taken.sendHead(traffic.loop().headBytes().clear().add(request), true);
    }

    @Override
    public void onNoConnection(UpstreamFailure failure) {
        if (failure == UpstreamFailure.OVERLOADED || failure == UpstreamFailure.NO_SOCKET) {
            notAsked();
        } else {
            fail();
        }
    }

    @Override
    public void onInterim(ParsedResponse head) {
        waitFor(headNanos);
        response.onProgress();
    }

    @Override
    public boolean acceptsTunnel(ParsedResponse head) {
        return false;
    }

    @Override
    public void onHead(
            ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
        if (framing == BodyReader.Framing.CHUNKED || framing == BodyReader.Framing.CLOSE) {
            abort(); // peers always send a content length
            return;
        }
        responding = true;
        response.onHead(head);
        onBody(in, start, length, ended);
    }

    @Override
    public void onBody(ByteBuf in, int start, int length, boolean ended) {
        if (over) {
            return;
        }
        if (length > 0) {
            byte[] data = new byte[length];
            in.getBytes(start, data);
            response.onData(data);
        }
        if (ended && end()) {
            response.onEnd();
        } else if (!ended) {
            waitFor(SILENCE_NANOS);
        }
    }

    @Override
    public void onTrailers(byte[] lines) {
        if (end()) {
            response.onEnd();
        }
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        stream = null;
        fail();
    }

    @Override
    public void onUpstreamWritable() {}
}
