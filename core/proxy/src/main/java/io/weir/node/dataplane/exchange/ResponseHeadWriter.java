package io.weir.node.dataplane.exchange;

import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.dataplane.loop.LoopContext;
import io.weir.node.state.EndpointPlan;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.RequestHead;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Writes response heads for clients: edited upstream heads and local ones. Confined to one loop. */
public final class ResponseHeadWriter {
    private static final byte[] VERSION = Octets.ascii("HTTP/1.1 ");
    private static final byte[] CHUNKED = Octets.ascii("Transfer-Encoding: chunked\r\n");
    private static final byte[] CLOSE = Octets.ascii("Connection: close\r\n");
    private static final byte[] KEEP_ALIVE = Octets.ascii("Connection: keep-alive\r\n");
    private static final byte[] VIA = Octets.ascii("Via: 1.1 weir\r\n");
    private static final byte[] CONTENT_TYPE = Octets.ascii("Content-Type: ");
    private static final byte[] CONTENT_LENGTH = Octets.ascii("Content-Length: ");
    private static final byte[] SET_COOKIE = Octets.ascii("Set-Cookie: ");

    private static final byte[] ALT_SVC = Octets.ascii("Alt-Svc: h3=\":");
    private static final byte[] ALT_SVC_END = Octets.ascii("\"; ma=86400\r\n");
    private static final byte[] NO_LINES = {};

    static final ParsedResponse PROCESSING = interim("HTTP/1.1 102 Processing\r\n\r\n");

    private ResponseHeadWriter() {}

    /** The connection persistence announced to the client. */
    enum Persistence {
        /** The default; no header is needed. */
        USUAL,
        /** To an HTTP/1.0 client that asked for it. */
        KEEP_ALIVE,
        CLOSE,
        /** The connection switches to another protocol. */
        UPGRADE
    }

    /** Writes an upstream head; {@code chunked} if the body is forwarded in chunks. */
    public static void write(HeadBuffer out, ParsedResponse received, boolean chunked, Exchange exchange) {
        InternalRedirect redirect = exchange.decision.redirect();
        ParsedResponse head = redirect == null
                ? received
                : redirect.amend(received, exchange.progress.hasPassedPolicies() || exchange.record.cache != null);
        PreparedRoute preparedRoute = exchange.preparedRoute;
        byte[] buffer = head.buffer();
        HeaderTable fields = head.headers();
        out.clear().add(VERSION).number(head.status()).add(' ');
        reason(out, head);
        int count = fields.count();
        boolean dated = false;
        int run = fields.lineStart(0);
        for (int field = 0; field < count; field++) {
            int known = fields.known(field);
            dated |= known == KnownHeader.DATE;
            if (!KnownHeader.isHopByHop(known)
                    && known != KnownHeader.X_REQUEST_ID
                    // RFC 9110 §8.6. HTTP/2 clients treat a 204 with a length as malformed.
                    && (known != KnownHeader.CONTENT_LENGTH || head.status() != 204 && head.status() != 101)
                    && !exchange.requestId.isIn(buffer, fields, field)
                    && !fields.isNamedByConnection(field)
                    && (preparedRoute == null || !preparedRoute.removesFromResponse(buffer, fields, field))) {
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
        if (!exchange.isOwnTraffic() && (preparedRoute == null || preparedRoute.addsVia)) {
            out.add(VIA);
        }
        if (preparedRoute != null) {
            preparedRoute.addMissing(
                    out, buffer, fields, exchange.response.extraLines(), exchange.response.extraLength());
        }
        finish(out, preparedRoute == null ? NO_LINES : preparedRoute.responseLines, exchange);
    }

    private static ParsedResponse interim(String lines) {
        byte[] bytes = Octets.ascii(lines);
        ParsedResponse head = new ParsedResponse();
        head.parse(bytes, bytes.length);
        return head;
    }

    /** Forwards an interim head without its hop-by-hop headers. */
    public static void writeInterim(HeadBuffer out, ParsedResponse head) {
        byte[] buffer = head.buffer();
        HeaderTable fields = head.headers();
        out.clear().add(VERSION).number(head.status()).add(' ');
        reason(out, head);
        for (int field = 0; field < fields.count(); field++) {
            if (fields.known(field) == KnownHeader.OTHER && !fields.isNamedByConnection(field)) {
                out.add(buffer, fields.nameStart(field), fields.valueEnd(field)).line();
            }
        }
        out.line();
    }

    /** Uses the standard phrase if the upstream sent none (HTTP/2), because some clients require one. */
    private static void reason(HeadBuffer out, ParsedResponse head) {
        if (head.reasonEnd() > head.reasonStart()) {
            out.add(head.buffer(), head.reasonStart(), head.reasonEnd());
        } else {
            out.add(ReasonPhrases.of(head.status()));
        }
        out.line();
    }

    /** Writes a local response head. {@code length} is the body length, even if it is not sent (HEAD). */
    static void writeLocal(
            HeadBuffer out,
            int status,
            String contentType,
            int length,
            @Nullable PreparedRoute preparedRoute,
            Exchange exchange,
            LoopContext loop) {
        out.clear()
                .add(VERSION)
                .number(status)
                .add(' ')
                .add(ReasonPhrases.of(status))
                .line();
        out.add(loop.dateLine().line());
        if (length > 0) {
            out.add(CONTENT_TYPE).add(contentType).line();
        }
        if (status != 204 && status != 304) {
            out.add(CONTENT_LENGTH).number(length).line();
        }
        if (preparedRoute != null) {
            preparedRoute.addMissing(
                    out, NO_LINES, null, exchange.response.extraLines(), exchange.response.extraLength());
        }
        finish(out, preparedRoute == null ? NO_LINES : preparedRoute.ownResponseLines, exchange);
    }

    /** @param edits lines that the route adds */
    private static void finish(HeadBuffer out, byte[] edits, Exchange exchange) {
        exchange.requestId.writeTo(out);
        out.add(exchange.response.extraLines(), 0, exchange.response.extraLength());
        String cookie = exchange.response.sessionCookie;
        if (cookie != null) {
            out.add(SET_COOKIE).add(cookie).line();
        }
        String outcomeHeader = exchange.response.cacheOutcomeHeader;
        if (outcomeHeader != null && exchange.record.cache != null) {
            out.add(outcomeHeader)
                    .add(": ")
                    .add(exchange.record.cache.toUpperCase(Locale.ROOT))
                    .line();
        }
        UnaryOperator<String> lines = exchange.response.linesByCacheOutcome;
        if (lines != null) {
            out.add(lines.apply(Objects.requireNonNullElse(exchange.record.cache, "")));
        }
        out.add(edits);
        InternalRedirect redirect = exchange.decision.redirect();
        if (redirect != null) {
            redirect.addLines(out);
        }
        if (exchange.client().settings().http3() && !exchange.isOwnTraffic()) {
            advertiseHttp3(out, exchange.request);
        }
        switch (exchange.clientConnection.persistence()) {
            case CLOSE -> out.add(CLOSE);
            case KEEP_ALIVE -> out.add(KEEP_ALIVE);
            case UPGRADE -> out.add(exchange.upgrade.lines());
            case USUAL -> {}
        }
        out.line();
    }

    /** RFC 9114 §3.1.1. The port is the one that the client used, which differs from the listener's behind a port mapping. */
    private static void advertiseHttp3(HeadBuffer out, RequestHead request) {
        byte[] buffer = request.buffer();
        int end = request.authorityEnd();
        int start = end;
        while (start > request.hostEnd() && buffer[start - 1] >= '0' && buffer[start - 1] <= '9') {
            start--;
        }
        if (end > request.hostStart()) {
            out.add(ALT_SVC);
            (start < end ? out.add(buffer, start, end) : out.number(443)).add(ALT_SVC_END);
        }
    }

    /** Detects server-sent events, whose responses may last indefinitely. */
    static final class EventStream {
        private static final byte[] CONTENT_TYPE = Octets.ascii("content-type");
        private static final byte[] EVENTS = Octets.ascii("text/event-stream");

        private EventStream() {}

        /** Whether the response is a stream of server-sent events, ignoring media type parameters. */
        static boolean is(ParsedResponse head) {
            HeaderTable fields = head.headers();
            byte[] buffer = head.buffer();
            for (int field = 0; field < fields.count(); field++) {
                if (Octets.equalsIgnoreCase(buffer, fields.nameStart(field), fields.nameEnd(field), CONTENT_TYPE)) {
                    int start = fields.valueStart(field);
                    int end = start + EVENTS.length;
                    return end <= fields.valueEnd(field)
                            && Octets.equalsIgnoreCase(buffer, start, end, EVENTS)
                            && (end == fields.valueEnd(field) || buffer[end] == ';' || buffer[end] == ' ');
                }
            }
            return false;
        }
    }

    /** Reason phrases for local responses. */
    static final class ReasonPhrases {
        private ReasonPhrases() {}

        static String of(int status) {
            return switch (status) {
                case 102 -> "Processing";
                case 103 -> "Early Hints";
                case 200 -> "OK";
                case 201 -> "Created";
                case 202 -> "Accepted";
                case 203 -> "Non-Authoritative Information";
                case 204 -> "No Content";
                case 205 -> "Reset Content";
                case 206 -> "Partial Content";
                case 301 -> "Moved Permanently";
                case 302 -> "Found";
                case 303 -> "See Other";
                case 304 -> "Not Modified";
                case 307 -> "Temporary Redirect";
                case 308 -> "Permanent Redirect";
                case 400 -> "Bad Request";
                case 401 -> "Unauthorized";
                case 403 -> "Forbidden";
                case 404 -> "Not Found";
                case 405 -> "Method Not Allowed";
                case 406 -> "Not Acceptable";
                case 408 -> "Request Timeout";
                case 409 -> "Conflict";
                case 410 -> "Gone";
                case 411 -> "Length Required";
                case 412 -> "Precondition Failed";
                case 413 -> "Content Too Large";
                case 414 -> "URI Too Long";
                case 415 -> "Unsupported Media Type";
                case 416 -> "Range Not Satisfiable";
                case 417 -> "Expectation Failed";
                case 421 -> "Misdirected Request";
                case 422 -> "Unprocessable Content";
                case 426 -> "Upgrade Required";
                case 429 -> "Too Many Requests";
                case 431 -> "Request Header Fields Too Large";
                case 500 -> "Internal Server Error";
                case 501 -> "Not Implemented";
                case 502 -> "Bad Gateway";
                case 503 -> "Service Unavailable";
                case 504 -> "Gateway Timeout";
                case 505 -> "HTTP Version Not Supported";
                case 508 -> "Loop Detected";
                default -> "";
            };
        }
    }

    /** Rewrites upstream URLs in a response head to their client-facing form. Only changed values are rewritten. */
    static final class RelocatedHead {
        private static final HeaderName[] NAMES =
                LocationRewriter.HEADERS.stream().map(HeaderName::of).toArray(HeaderName[]::new);

        private RelocatedHead() {}

        static ParsedResponse of(
                ParsedResponse head, LocationRewriter relocation, Exchange exchange, EndpointPlan endpoint) {
            ParsedResponse relocated = head;
            HeaderTable fields = head.headers();
            byte[] buffer = head.buffer();
            // Backwards, so that the offsets of the remaining headers stay valid.
            for (int field = fields.count() - 1; field >= 0; field--) {
                for (int name = 0; name < NAMES.length; name++) {
                    if (NAMES[name].matches(buffer, fields.nameStart(field), fields.nameEnd(field))) {
                        int start = fields.valueStart(field);
                        int end = fields.valueEnd(field);
                        String value = new String(buffer, start, end - start, StandardCharsets.ISO_8859_1);
                        String mapped = relocation.header(
                                LocationRewriter.HEADERS.get(name), value, origins(exchange, endpoint));
                        relocated = mapped.equals(value) ? relocated : with(relocated, start, end, mapped);
                    }
                }
            }
            return relocated;
        }

        private static LocationRewriter.Origins origins(Exchange exchange, EndpointPlan endpoint) {
            RequestHead request = exchange.request;
            return new LocationRewriter.Origins(
                    request.text(request.hostStart(), request.authorityEnd()),
                    exchange.context.isSecure(),
                    List.of(
                            Objects.requireNonNullElse(
                                    exchange.preparedRoute().host,
                                    endpoint.origin().authority()),
                            endpoint.origin().name(),
                            endpoint.id()));
        }

        private static ParsedResponse with(ParsedResponse head, int start, int end, String value) {
            byte[] buffer = head.buffer();
            ByteArrayOutputStream out = new ByteArrayOutputStream(head.headers().end() + value.length());
            out.write(buffer, 0, start);
            out.writeBytes(value.getBytes(StandardCharsets.ISO_8859_1));
            out.write(buffer, end, head.headers().end() - end);
            out.writeBytes(Octets.ascii("\r\n"));
            ParsedResponse changed = new ParsedResponse();
            byte[] bytes = out.toByteArray();
            if (changed.parse(bytes, bytes.length) <= 0) {
                throw new IllegalStateException("the relocated request head cannot be parsed");
            }
            return changed;
        }
    }
}
