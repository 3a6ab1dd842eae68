package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.upstream.UpstreamFailure;
import io.weir.policy.api.Filter;
import io.weir.policy.api.ServedResponse;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Passes a whole response through the translations of a request, and serves the result. Single use; confined to its loop. */
final class ReplayedResponse implements TranslationChain.Outlet {
    private final Exchange exchange;
    private final TranslationChain chain;
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private int status;
    private @Nullable ResponseHeaderLines lines;
    private byte @Nullable [] trailers;

    private ReplayedResponse(Exchange exchange) {
        this.exchange = exchange;
        chain = new TranslationChain(exchange.loop.events(), this, exchange.response.withoutMeters());
    }

    /** See {@code CoreContext.replay}. */
    static Filter.Outcome start(Exchange exchange, ParsedResponse head, byte[] body, byte[] trailers) {
        exchange.call.onResponseHead(head);
        exchange.call.ended(trailers);
        if (exchange.response.withoutMeters().isEmpty()) {
            return serve(exchange, head.status(), ResponseHeaderLines.of(head), body, trailers);
        }
        TranslationChain chain = new ReplayedResponse(exchange).chain;
        exchange.context.onEnd(chain::close);
        // The result must not arrive before the filter has returned.
        exchange.loop
                .events()
                .execute(() -> chain.run(() -> {
                    chain.deliverHead(head);
                    if (body.length > 0) {
                        chain.feed(body);
                    }
                    chain.feedEnd(trailers);
                }));
        return Filter.Outcome.WAIT;
    }

    private static Filter.Outcome serve(
            Exchange exchange, int status, ResponseHeaderLines lines, byte[] body, byte[] trailers) {
        boolean hasBody = status != 204 && status != 304;
        lines.drop("content-length", "transfer-encoding");
        if (hasBody && trailers.length == 0) {
            lines.add("Content-Length", String.valueOf(body.length));
        }
        String head = "HTTP/1.1 " + status + " \r\n" + new String(lines.bytes(), StandardCharsets.ISO_8859_1) + "\r\n";
        exchange.response.serve(
                new ServedResponse(head.getBytes(StandardCharsets.ISO_8859_1), ByteBuffer.wrap(body), hasBody));
        exchange.response.servedTrailers = hasBody && trailers.length > 0 ? trailers : null;
        return Filter.Outcome.RESPONDED;
    }

    @Override
    public boolean takesMore() {
        return true;
    }

    @Override
    public void head(ParsedResponse head) {
        status = head.status();
        lines = ResponseHeaderLines.of(head);
    }

    @Override
    public void body(byte[] bytes) {
        body.writeBytes(bytes);
    }

    @Override
    public void end(byte[] last) {
        trailers = last;
    }

    @Override
    public void flush() {}

    @Override
    public void onIdle() {
        if (!chain.isAborted() && trailers == null) {
            return;
        }
        chain.close();
        exchange.resume(
                chain.isAborted() || lines == null || trailers == null
                        ? exchange.context.deny(DataPlaneProblems.of(UpstreamFailure.MALFORMED))
                        : serve(exchange, status, lines, body.toByteArray(), trailers));
    }
}
