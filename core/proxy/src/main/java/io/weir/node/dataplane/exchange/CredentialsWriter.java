package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.state.UpstreamCredentials;
import io.weir.node.state.UpstreamCredentials.Head;
import io.weir.node.state.UpstreamCredentials.Header;
import io.weir.node.state.UpstreamPlan;
import io.weir.protocol.grpc.GrpcCode;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.Problem;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Puts the credentials of an upstream into a finished head, as the last step of an attempt. They never enter the state of the exchange,
 * so another upstream of the same request cannot get them.
 */
final class CredentialsWriter {
    private CredentialsWriter() {}

    /** Null if the upstream has none. */
    static @Nullable UpstreamCredentials of(UpstreamPlan upstream, Exchange exchange) {
        UpstreamCredentials credentials = upstream.credentials();
        return credentials == null ? null : credentials.of(exchange.context);
    }

    /** Why the request must not be sent to the upstream; null if it may. Overwrites the loop's head buffer. */
    static @Nullable Problem check(UpstreamPlan upstream, Exchange exchange) {
        UpstreamCredentials credentials = of(upstream, exchange);
        if (credentials == null) {
            return null;
        }
        HeadBuffer line = exchange.loop.headBytes().clear();
        RequestHeadWriter.target(line, exchange, exchange.preparedRoute());
        String[] words = text(line).split(" ", 2);
        // The response to TRACE would show the credentials.
        return words[0].equalsIgnoreCase("TRACE")
                ? UpstreamCredentials.TRACE_DENIED
                : credentials.check(() -> new Head(words[0], words[1], clientHeaders(exchange)));
    }

    private static List<Header> clientHeaders(Exchange exchange) {
        ParsedRequest request = exchange.request;
        HeaderTable fields = request.headers();
        boolean trusted = exchange.client().peer().trusted();
        List<Header> headers = new ArrayList<>(fields.count());
        for (int field = 0; field < fields.count(); field++) {
            if (RequestHeadWriter.isForwarded(
                    fields, field, request.buffer(), exchange.preparedRoute(), exchange.changes, trusted)) {
                headers.add(new Header(
                        request.text(fields.nameStart(field), fields.nameEnd(field)),
                        request.text(fields.valueStart(field), fields.valueEnd(field))));
            }
        }
        return headers;
    }

    /** Returns false if the head must not be sent, because the upstream has no valid credentials. */
    static boolean write(HeadBuffer head, UpstreamPlan upstream, Exchange exchange) {
        return upstream.credentials() == null || write(head, of(upstream, exchange), body(exchange));
    }

    /** @param body null if it is not in memory */
    static boolean write(HeadBuffer head, @Nullable UpstreamCredentials credentials, @Nullable ByteBuffer body) {
        if (credentials == null) {
            return true;
        }
        Head authenticated = credentials.apply(parse(head), body);
        if (authenticated == null) {
            return false;
        }
        replace(head, authenticated);
        return true;
    }

    static void explain(HeadBuffer head, UpstreamPlan upstream) {
        UpstreamCredentials credentials = upstream.credentials();
        if (credentials != null) {
            replace(head, credentials.explain(parse(head)));
        }
    }

    static void onResponse(
            @Nullable UpstreamCredentials credentials, ParsedResponse head, GrpcCall call, long sentNanos) {
        if (credentials != null && (head.status() == 401 || call.codeIn(head) == GrpcCode.UNAUTHENTICATED)) {
            credentials.onUnauthorized(sentNanos);
        }
    }

    private static @Nullable ByteBuffer body(Exchange exchange) {
        byte[] whole = exchange.held.bytes();
        if (!exchange.held.translations.isEmpty()) {
            return null;
        } else if (whole != null) {
            return ByteBuffer.wrap(whole);
        }
        return exchange.bodyReader().ended() && exchange.bodyReader().data() == 0 ? ByteBuffer.allocate(0) : null;
    }

    /** The lines come from the gateway and are well-formed. */
    private static Head parse(HeadBuffer head) {
        List<String> lines = text(head).lines().toList();
        List<Header> headers = new ArrayList<>(lines.size());
        for (String line : lines.subList(1, lines.size() - 1)) {
            int colon = line.indexOf(':');
            headers.add(new Header(
                    line.substring(0, colon), line.substring(colon + 1).trim()));
        }
        String first = lines.getFirst();
        int space = first.indexOf(' ');
        return new Head(first.substring(0, space), first.substring(space + 1, first.lastIndexOf(' ')), headers);
    }

    private static void replace(HeadBuffer out, Head head) {
        out.clear()
                .add(head.method())
                .add(' ')
                .add(head.target())
                .add(" HTTP/1.1")
                .line();
        for (Header header : head.headers()) {
            out.add(header.name()).add(": ").add(header.value()).line();
        }
        out.line();
    }

    private static String text(HeadBuffer head) {
        return new String(head.bytes(), 0, head.length(), StandardCharsets.ISO_8859_1);
    }
}
