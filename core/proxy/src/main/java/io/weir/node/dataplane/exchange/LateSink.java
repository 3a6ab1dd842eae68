package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.upstream.ResponseSink;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.protocol.http.ParsedResponse;

/** Passes a response to the receiver, and puts a translation in between only if its head needs one. One for each attempt. */
final class LateSink implements ResponseSink {
    private final ResponseChanges changes;
    private final ResponseReceiver receiver;
    private final UpstreamStream stream;
    private ResponseSink next;

    LateSink(ResponseChanges changes, ResponseReceiver receiver, UpstreamStream stream) {
        this.changes = changes;
        this.receiver = receiver;
        this.stream = stream;
        next = receiver;
    }

    @Override
    public void onHead(
            ParsedResponse head, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
        if (head.status() != 101 && changes.late != null && changes.late.translates(head)) {
            changes.takeLate();
            next = receiver.sinkFor(stream);
        }
        next.onHead(head, framing, in, start, length, ended);
    }

    @Override
    public void onInterim(ParsedResponse head) {
        next.onInterim(head);
    }

    @Override
    public boolean acceptsTunnel(ParsedResponse head) {
        return next.acceptsTunnel(head);
    }

    @Override
    public void onBody(ByteBuf in, int start, int length, boolean ended) {
        next.onBody(in, start, length, ended);
    }

    @Override
    public void onTrailers(byte[] lines) {
        next.onTrailers(lines);
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        next.onFailure(failure);
    }

    @Override
    public void onUpstreamWritable() {
        next.onUpstreamWritable();
    }
}
