package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.loop.HeadBytes;
import io.weir.node.dataplane.loop.Loop;
import io.weir.protocol.http.FieldTable;
import io.weir.protocol.http.KnownField;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.WebSocketHandshake;
import org.jspecify.annotations.Nullable;

/** Writes response heads for clients: edited upstream heads and local ones. Confined to one loop. */
public final class AnswerWriter {
    private static final byte[] VERSION = Octets.ascii("HTTP/1.1 ");
    private static final byte[] CHUNKED = Octets.ascii("Transfer-Encoding: chunked\r\n");
    private static final byte[] CLOSE = Octets.ascii("Connection: close\r\n");
    private static final byte[] KEEP_ALIVE = Octets.ascii("Connection: keep-alive\r\n");
    private static final byte[] UPGRADE = Octets.ascii(WebSocketHandshake.UPGRADE_LINES);
    private static final byte[] VIA = Octets.ascii("Via: 1.1 weir\r\n");
    private static final byte[] CONTENT_TYPE = Octets.ascii("Content-Type: ");
    private static final byte[] CONTENT_LENGTH = Octets.ascii("Content-Length: ");
    private static final byte[] SET_COOKIE = Octets.ascii("Set-Cookie: ");

    private static final byte[] NO_LINES = {};

    static final ParsedResponse PROCESSING = interim("HTTP/1.1 102 Processing\r\n\r\n");

    private AnswerWriter() {}

    /** The connection persistence announced to the client. */
    enum Persistence {
        /** The default; no header is needed. */
        USUAL,
        /** To an HTTP/1.0 client that asked for it. */
        KEEP_ALIVE,
        CLOSE,
        /** The connection becomes a WebSocket. */
        UPGRADE
    }

    /** Writes an upstream head; {@code chunked} if the body is forwarded in chunks. */
    public static void write(HeadBytes out, ParsedResponse head, boolean chunked, Exchange exchange) {
        RouteSheet sheet = exchange.sheet;
        byte[] buffer = head.buffer();
        FieldTable fields = head.fields();
        out.clear().add(VERSION).number(head.status()).add(' ');
        reason(out, head);
        int count = fields.count();
        boolean dated = false;
        int run = fields.lineStart(0);
        for (int field = 0; field < count; field++) {
            int known = fields.known(field);
            dated |= known == KnownField.DATE;
            if (!KnownField.isHopByHop(known)
                    && known != KnownField.X_REQUEST_ID
                    && !exchange.requestId.isIn(buffer, fields, field)
                    && !fields.isNamedByConnection(field)
                    && (sheet == null || !sheet.removesFromResponse(buffer, fields, field))) {
                continue;
            }
            out.add(buffer, run, fields.lineStart(field));
            run = fields.lineStart(field + 1);
        }
        out.add(buffer, run, fields.end());
        if (!dated) {
            out.add(exchange.loop.dateLine().line());
        }
        if (chunked) {
            out.add(CHUNKED);
        }
        if (!exchange.isOwnTraffic() && (sheet == null || sheet.tellsVia)) {
            out.add(VIA);
        }
        if (sheet != null) {
            sheet.addMissing(out, buffer, fields, exchange.response.extraLines(), exchange.response.extraLength());
        }
        finish(out, sheet == null ? NO_LINES : sheet.responseLines, exchange);
    }

    private static ParsedResponse interim(String lines) {
        byte[] bytes = Octets.ascii(lines);
        ParsedResponse head = new ParsedResponse();
        head.parse(bytes, bytes.length);
        return head;
    }

    /** Forwards an interim head without its hop-by-hop headers. */
    public static void writeInterim(HeadBytes out, ParsedResponse head) {
        byte[] buffer = head.buffer();
        FieldTable fields = head.fields();
        out.clear().add(VERSION).number(head.status()).add(' ');
        reason(out, head);
        for (int field = 0; field < fields.count(); field++) {
            if (fields.known(field) == KnownField.OTHER && !fields.isNamedByConnection(field)) {
                out.add(buffer, fields.nameStart(field), fields.valueEnd(field)).line();
            }
        }
        out.line();
    }

    /** Uses the standard phrase if the upstream sent none (HTTP/2), because some clients require one. */
    private static void reason(HeadBytes out, ParsedResponse head) {
        if (head.reasonEnd() > head.reasonStart()) {
            out.add(head.buffer(), head.reasonStart(), head.reasonEnd());
        } else {
            out.add(Reasons.of(head.status()));
        }
        out.line();
    }

    /** Writes a local response head. {@code length} is the body length, even if it is not sent (HEAD). */
    static void writeOwn(
            HeadBytes out,
            int status,
            String contentType,
            int length,
            @Nullable RouteSheet sheet,
            Exchange exchange,
            Loop loop) {
        out.clear().add(VERSION).number(status).add(' ').add(Reasons.of(status)).line();
        out.add(loop.dateLine().line());
        if (length > 0) {
            out.add(CONTENT_TYPE).add(contentType).line();
        }
        if (status != 204 && status != 304) {
            out.add(CONTENT_LENGTH).number(length).line();
        }
        if (sheet != null) {
            sheet.addMissing(out, NO_LINES, null, exchange.response.extraLines(), exchange.response.extraLength());
        }
        finish(out, sheet == null ? NO_LINES : sheet.ownAnswerLines, exchange);
    }

    /** @param edits lines that the route adds */
    private static void finish(HeadBytes out, byte[] edits, Exchange exchange) {
        exchange.requestId.writeTo(out);
        out.add(exchange.response.extraLines(), 0, exchange.response.extraLength());
        String cookie = exchange.response.sessionCookie;
        if (cookie != null) {
            out.add(SET_COOKIE).add(cookie).line();
        }
        out.add(edits);
        switch (exchange.persistence()) {
            case CLOSE -> out.add(CLOSE);
            case KEEP_ALIVE -> out.add(KEEP_ALIVE);
            case UPGRADE -> out.add(UPGRADE);
            case USUAL -> {}
        }
        out.line();
    }
}
