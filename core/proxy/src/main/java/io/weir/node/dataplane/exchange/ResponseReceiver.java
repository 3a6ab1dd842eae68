package io.weir.node.dataplane.exchange;

import io.netty.buffer.ByteBuf;
import io.weir.node.dataplane.body.BodyReader;
import io.weir.node.dataplane.exchange.ResponseHeadWriter.RelocatedHead;
import io.weir.node.dataplane.upstream.ResponseSink;
import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.node.dataplane.upstream.UpstreamStream;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.ParsedResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Receives the response of the {@link Forwarder}'s current attempt. Its head decides whether it is sent to the client, or something else
 * follows: a retry, another upstream, an internal route, a stored response or a tunnel. Reused; confined to its loop.
 */
final class ResponseReceiver implements ResponseSink {
    private static final long MAX_TRANSLATING_NANOS = 5_000_000_000L;

    private final Exchange exchange;
    private final Forwarder forwarder;
    private final ResponseRelay relay;
    private @Nullable TranslatedResponse translated;
    private @Nullable Tunnel tunnel;

    /** Whether the URLs in this attempt's response head are still to be rewritten. */
    private boolean relocates;

    /** The bytes that were waiting for the client when the response last moved. */
    private long unsentBytes;

    ResponseReceiver(Exchange exchange, Forwarder forwarder) {
        this.exchange = exchange;
        this.forwarder = forwarder;
        this.relay = new ResponseRelay(exchange);
    }

    void clear() {
        endTranslation();
        tunnel = null;
        unsentBytes = 0;
        relay.clear();
    }

    void onAttempt() {
        relocates = true;
    }

    /** The sink for the response on this stream, with the translations of the policies in front of this one. */
    ResponseSink sinkFor(UpstreamStream stream) {
        if (exchange.response.translations.isEmpty()) {
            return exchange.response.late == null ? this : new LateSink(exchange.response, this, stream);
        }
        exchange.response.takeLate();
        translated = new TranslatedResponse(exchange, this, stream, exchange.response.translations);
        return translated;
    }

    @Override
    public void onHead(
            ParsedResponse received, BodyReader.Framing framing, ByteBuf in, int start, int length, boolean ended) {
        ParsedResponse head = relocated(received);
        exchange.record.upstreamHeadNanos = System.nanoTime();
        forwarder.use.onHead(head.status());
        if (head.status() == 101) {
            exchange.context.showUpstreamHead(head);
            beginTunnel(head, in, start, length);
            return;
        }
        if (translated == null) {
            exchange.record.backendStatus = head.status();
            exchange.call.onResponseHead(head);
        }
        if (forwarder.retriesAfter(head, ended)) {
            return;
        }
        if (head.status() >= 400 && exchange.context.failsOver(head)) {
            forwarder.discardResponse(head.status(), ended);
            exchange.decision.failOver();
            return;
        }
        exchange.context.showUpstreamHead(head);
        if (translated == null && exchange.context.isRedirectedBy(head)) {
            forwarder.discardResponse(head.status(), ended);
            exchange.decision.redirectInternally(head);
            return;
        }
        WatchedResponse watch = exchange.response.watched;
        if (watch != null && forwarder.isBoundToClient()) { // it is personal, although the request has no credentials
            head = head.with("Cache-Control: private\r\nCDN-Cache-Control: private");
        }
        if (watch != null && watch.head(head, framing, exchange.context)) {
            forwarder.discardResponse(head.status(), ended);
            exchange.responder.sendStored();
            return;
        }
        accept(head, ended);
        afterPart(relay.sendHead(forwarder.connection(), head, framing, in, start, length, ended), ended);
    }

    /** From here on, nothing can replace the response. */
    private void accept(ParsedResponse head, boolean ended) {
        if (relay.begin(head, ended)) {
            forwarder.deadlines.liftTotal();
        }
        exchange.context.slots.onResponseHead(
                exchange.record, exchange.bodyReader().data());
        exchange.enter(Phase.RESPOND);
        WatchedResponse watch = exchange.response.watched;
        if (watch == null ? exchange.context.failover != null : !watch.wantsRest()) {
            exchange.context.endFailover();
            exchange.releaseRevision();
        }
        forwarder.onResponseAccepted();
    }

    @Override
    public void onBody(ByteBuf in, int start, int length, boolean ended) {
        if (exchange.phase() == Phase.TUNNEL) {
            tunnel().fromBackend(in, start, length, ended);
        } else {
            afterPart(relay.sendPart(in, start, length, ended), ended);
        }
    }

    @Override
    public void onTrailers(byte[] lines) {
        if (translated == null) {
            exchange.call.ended(lines);
        }
        relay.sendTrailers(lines);
        afterPart(true, true);
    }

    /**
     * @param sent false if no buffer could be allocated for the client
     * @param ended whether the response is complete, so that its connection is back in the pool
     */
    private void afterPart(boolean sent, boolean ended) {
        if (ended) {
            forwarder.backendIsDone();
        }
        if (!sent) {
            forwarder.abandon();
            exchange.record.resetBy(ExchangeRecord.Reset.GATEWAY);
            exchange.client().abort();
        } else if (ended) {
            forwarder.onResponseComplete();
            exchange.endAfterResponse();
        } else if (exchange.isOnlyMetered() && !exchange.response.isMeteredWithoutClient()) {
            exchange.client().abort();
        } else {
            awaitNextPart();
        }
    }

    private void awaitNextPart() {
        UpstreamStream stream = forwarder.connection();
        if (stream == null) {
            return;
        }
        boolean takesMore = canReadMore();
        if (translated == null) {
            stream.setReading(takesMore);
        }
        long now = System.nanoTime();
        relay.awaitBackendSince(takesMore ? now : 0);
        unsentBytes = takesMore ? 0 : exchange.client().unsentBytes();
        forwarder.deadlines.set(now + idleTimeout(takesMore));
    }

    @Override
    public void onInterim(ParsedResponse head) {
        if (!exchange.request.http10()) {
            exchange.client().sendInterim(head);
        }
    }

    @Override
    public void onUpstreamWritable() {
        forwarder.upload.onUpstreamWritable();
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        forwarder.onFailure(failure);
    }

    void onClientWritable() {
        UpstreamStream stream = forwarder.connection();
        if (translated != null) {
            translated.resume();
        } else if (stream != null) {
            stream.setReading(true);
            long now = System.nanoTime();
            relay.awaitBackendSince(now);
            forwarder.deadlines.set(now + forwarder.idleNanos());
        }
    }

    /** A deadline has passed after the response has begun. */
    void onDeadline() {
        if (!forwarder.deadlines.isTotalOver() && isClientStillReading()) {
            forwarder.deadlines.set(System.nanoTime() + idleTimeout(false));
            return;
        }
        forwarder.abandon();
        exchange.record.resetBy(
                exchange.client().isWritable()
                        ? ExchangeRecord.Reset.UPSTREAM_TIMEOUT
                        : ExchangeRecord.Reset.CLIENT_STALLED);
        if (forwarder.deadlines.isTotalOver()) {
            exchange.abortResponse(GrpcCode.DEADLINE_EXCEEDED, "The call took too long");
        } else {
            exchange.abortResponse(GrpcCode.UNAVAILABLE, "The stream was idle for longer than timeouts.idle");
        }
    }

    /** An HTTP/2 endpoint may send a window of megabytes at once, which a slow client needs longer than its timeout to read. */
    private boolean isClientStillReading() {
        long before = unsentBytes;
        unsentBytes = exchange.client().isWritable() ? 0 : exchange.client().unsentBytes();
        return unsentBytes > 0 && unsentBytes < before;
    }

    /** Whether to keep reading. A response that others need is buffered for a slow client while memory allows. */
    boolean canReadMore() {
        return exchange.client().isWritable()
                || exchange.isNeededByOthers() && exchange.loop.memory().hasRoom();
    }

    /** The response has begun, and one side has moved. */
    void renewIdleDeadline() {
        forwarder.deadlines.set(System.nanoTime() + idleTimeout(canReadMore()));
    }

    /** @param takesMore whether the backend is awaited, and not the client */
    private long idleTimeout(boolean takesMore) {
        return takesMore ? forwarder.idleNanos() : exchange.client().settings().bodyNanos();
    }

    boolean isStalled() {
        return forwarder.connection() != null && relay.isStalled();
    }

    /** See {@link ResponseRelay#endOfResponse}. */
    long endOfResponse(long credentialEndMillis) {
        return relay.endOfResponse(credentialEndMillis);
    }

    /** The upstream head with its URLs rewritten for clients. Only the first call rewrites. */
    ParsedResponse relocated(ParsedResponse head) {
        LocationRewriter relocation = relocates ? exchange.response.relocation() : null;
        relocates = false;
        if (relocation == null || head.status() < 200) {
            return head;
        }
        return RelocatedHead.of(head, relocation, exchange, forwarder.use.endpoint());
    }

    boolean isTranslating() {
        return translated != null;
    }

    /** Whether a translation waits for worker threads. */
    boolean waitsForWorkers() {
        return translated != null && translated.waits();
    }

    /** The upstream has finished or is no longer needed, but the translated response is still pending. */
    void backendIsDone() {
        forwarder.backendIsDone();
    }

    /** Called when translations have processed all they can. {@code waits}: asynchronous work is pending. */
    void renewDeadline(boolean waits) {
        if (waits) {
            forwarder.deadlines.set(System.nanoTime() + MAX_TRANSLATING_NANOS);
        } else if (exchange.phase() == Phase.RESPOND) {
            renewIdleDeadline();
        } else if (forwarder.upload.isSent()) {
            forwarder.deadlines.set(System.nanoTime() + forwarder.idleNanos());
        }
    }

    /** The body passes as it is, and no meter reads it. */
    void withoutTranslation() {
        exchange.response.endMetering();
        endTranslation();
    }

    void endTranslation() {
        TranslatedResponse ended = translated;
        translated = null;
        if (ended != null) {
            ended.close();
        }
    }

    @Override
    public boolean acceptsTunnel(ParsedResponse head) {
        return exchange.upgrade.isAcceptedBy(exchange.request, head);
    }

    private void beginTunnel(ParsedResponse head, ByteBuf in, int start, int length) {
        UpstreamStream stream = Objects.requireNonNull(forwarder.connection(), "a tunnel needs a backend");
        forwarder.onTunnelAccepted();
        exchange.enter(Phase.TUNNEL);
        exchange.releaseRevision();
        exchange.record.status = head.status();
        exchange.upgrade.onAccepted(head);
        exchange.context.slots.onResponseHead(
                exchange.record, exchange.bodyReader().data());
        exchange.client().sendHead(head, BodyReader.Framing.FRAMES, in, start, 0, false);
        Tunnel begun = new Tunnel(exchange, forwarder, stream);
        tunnel = begun;
        begun.begin(in, start, length);
        exchange.onDrain();
    }

    Tunnel tunnel() {
        return Objects.requireNonNull(tunnel, "the exchange is not a tunnel");
    }

    void closeTunnel() {
        Tunnel closed = tunnel;
        if (closed != null) {
            closed.detach();
            tunnel = null;
            exchange.loop
                    .recorder()
                    .tunnelEnded(exchange.route(), System.nanoTime() - exchange.record.upstreamHeadNanos);
        }
    }
}
