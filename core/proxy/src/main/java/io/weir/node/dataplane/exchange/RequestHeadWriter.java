package io.weir.node.dataplane.exchange;

import io.weir.config.model.RewritePolicy;
import io.weir.config.model.Uses;
import io.weir.node.dataplane.loop.HeadBuffer;
import io.weir.node.state.EndpointPlan;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.HeaderTable;
import io.weir.protocol.http.KnownHeader;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.ParsedRequest;
import io.weir.protocol.http.value.QueryParameter;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Writes the upstream request head: path and host as routed, without hop-by-hop headers, with forwarding headers.
 * Unchanged lines are copied in runs. Confined to one loop.
 */
final class RequestHeadWriter {
    private static final byte[] VERSION = Octets.ascii(" HTTP/1.1\r\n");
    private static final byte[] HOST = Octets.ascii("Host: ");
    private static final byte[] CHUNKED = Octets.ascii("Transfer-Encoding: chunked\r\n");
    private static final byte[] TE = Octets.ascii("TE: trailers\r\n");
    private static final byte[] TRAILERS = Octets.ascii("trailers");
    private static final byte[] TRACEPARENT = Octets.ascii("traceparent: ");
    private static final byte[] NAME_END = Octets.ascii(": ");

    private RequestHeadWriter() {}

    /** Why an upstream gets a request. The credentials that a route and its policies set are only for the upstreams in its {@code to}. */
    enum Recipient {
        OF_ROUTE,
        MIRROR,
        OF_POLICY
    }

    /**
     * @param chunked whether the body is sent chunked
     * @param http2 whether the endpoint gets HTTP/2, where response trailers are worth requesting
     */
    static void write(
            HeadBuffer out,
            Exchange exchange,
            EndpointPlan.Origin endpoint,
            boolean chunked,
            boolean http2,
            long nowNanos) {
        Recipient recipient = exchange.context.elsewhere ? Recipient.OF_POLICY : Recipient.OF_ROUTE;
        write(out, exchange, endpoint, chunked, http2, nowNanos, recipient);
    }

    static void write(
            HeadBuffer out,
            Exchange exchange,
            EndpointPlan.Origin endpoint,
            boolean chunked,
            boolean http2,
            long nowNanos,
            Recipient recipient) {
        ParsedRequest request = exchange.request;
        PreparedRoute preparedRoute = exchange.preparedRoute();
        RequestChanges changes = exchange.changes;
        ClientPeer peer = exchange.client().peer();
        byte[] buffer = request.buffer();
        if (recipient != Recipient.OF_ROUTE && changes.ownTarget != null) {
            out.clear().add(changes.ownMethod).add(' ').add(withoutOwnCredentials(changes.ownTarget, request));
        } else {
            target(out.clear(), exchange, preparedRoute);
        }
        out.add(VERSION).add(HOST);
        if (recipient != Recipient.OF_POLICY && preparedRoute.host != null) {
            out.add(preparedRoute.host).line();
        } else if (endpoint.replacesHost() || !http2 && request.authorityStart() == request.authorityEnd()) {
            // HTTP/1.0 needs no Host, and nginx rejects an empty one. HTTP/2 leaves it out (RFC 9113 §8.3.1).
            out.add(endpoint.authority()).line();
        } else {
            out.add(buffer, request.authorityStart(), request.authorityEnd()).line();
        }
        boolean trusted = peer.trusted();
        fields(out, request, preparedRoute, changes, exchange.call, trusted);
        CookieLines.write(out, request, preparedRoute, changes);
        if (chunked) {
            out.add(CHUNKED);
        }
        if (exchange.upgrade.isRequested()) {
            out.add(exchange.upgrade.lines());
        }
        if (http2 && (exchange.call.needsTrailers() || asksForTrailers(request))) {
            out.add(TE);
        }
        ForwardingHeaders.write(
                out,
                request,
                peer,
                exchange.requestId,
                preparedRoute.withheld | exchange.changes.withheld,
                exchange.client().settings().addressHeader() != null);
        out.add(exchange.loop.via().line(exchange.viaProtocol()));
        exchange.call.writeTimeout(out, nowNanos);
        if (changes.propagated != null) {
            out.add(TRACEPARENT).add(changes.propagated.header()).line();
        }
        List<byte[]> lines = changes.requestLines;
        List<RequestChanges.Header> set = changes.setHeaders;
        if (recipient != Recipient.OF_ROUTE) {
            lines = withoutCredentials(lines);
            set = set.stream()
                    .filter(header -> !Uses.isCredential(header.name().toString()))
                    .toList();
        }
        for (int i = 0; i < lines.size(); i++) {
            out.add(lines.get(i));
        }
        ownFields(out, set);
        out.add(recipient == Recipient.OF_ROUTE ? preparedRoute.requestLines : preparedRoute.requestLinesWithoutSecrets)
                .line();
    }

    private static List<byte[]> withoutCredentials(List<byte[]> lines) {
        List<byte[]> kept = new ArrayList<>(lines);
        for (String name : AddedHeaderLines.names(lines)) {
            if (Uses.isCredential(name)) {
                AddedHeaderLines.drop(kept, HeaderName.of(name));
            }
        }
        return kept;
    }

    static void ownFields(HeadBuffer out, List<RequestChanges.Header> fields) {
        for (int i = 0; i < fields.size(); i++) {
            RequestChanges.Header field = fields.get(i);
            out.add(field.name().toString()).add(NAME_END).add(field.value()).line();
        }
    }

    private static boolean asksForTrailers(ParsedRequest request) {
        HeaderTable fields = request.headers();
        for (int field = 0; field < fields.count(); field++) {
            if (fields.known(field) == KnownHeader.TE && fields.valueIs(field, TRAILERS)) {
                return true;
            }
        }
        return false;
    }

    /** Without the credentials that policies have put into the query. */
    private static String withoutOwnCredentials(String target, ParsedRequest request) {
        int mark = target.indexOf('?');
        if (mark < 0) {
            return target;
        }
        String sent = '&' + request.text(request.queryStart(), request.queryEnd()) + '&';
        StringJoiner kept = new StringJoiner("&", "?", "").setEmptyValue("");
        for (QueryParameter parameter : QueryParameter.in(target.substring(mark + 1))) {
            if (!RewritePolicy.isCredential(parameter.name()) || sent.contains('&' + parameter.raw() + '&')) {
                kept.add(parameter.raw());
            }
        }
        return target.substring(0, mark) + kept;
    }

    static void target(HeadBuffer out, Exchange exchange, PreparedRoute preparedRoute) {
        ParsedRequest request = exchange.request;
        String own = exchange.changes.ownTarget;
        if (own != null) {
            out.add(exchange.changes.ownMethod).add(' ').add(own);
            return;
        }
        out.add(request.buffer(), request.methodStart(), request.methodEnd()).add(' ');
        path(out, exchange, preparedRoute);
        query(out, request, exchange.changes.droppedParameters);
    }

    static void path(HeadBuffer out, Exchange exchange, PreparedRoute preparedRoute) {
        ParsedRequest request = exchange.request;
        if (exchange.context.match().isForwardedAsSent()) {
            String sent = request.sentPath();
            out.add(
                    preparedRoute.rewrite.isPresent()
                            ? preparedRoute.rewrite.orElseThrow().applyToSpelling(sent)
                            : sent);
            return;
        }
        int end = request.pathEnd();
        int rest = Math.min(request.pathStart() + preparedRoute.prefixLength, end);
        if (preparedRoute.rewrite.isPresent() && rest == end) {
            out.add(preparedRoute.wholeReplacement);
            return;
        }
        if (preparedRoute.rewrite.isPresent()) {
            out.add(preparedRoute.replacement);
        }
        if (request.hasDoubledSlashes()) {
            out.add(request.forwardedPath(rest, end));
        } else {
            out.add(request.buffer(), rest, end);
        }
    }

    static void query(HeadBuffer out, ParsedRequest request, List<String> dropped) {
        int end = request.queryEnd();
        if (!request.hasQuery()) {
            return;
        }
        if (dropped.isEmpty() || request.queryStart() == end) {
            out.add('?').add(request.buffer(), request.queryStart(), end);
            return;
        }
        char before = '?';
        int from = request.queryStart();
        while (from <= end) {
            int to = from;
            while (to < end && request.buffer()[to] != '&') {
                to++;
            }
            if (!isDropped(request, from, to, dropped)) {
                out.add(before).add(request.buffer(), from, to);
                before = '&';
            }
            from = to + 1;
        }
    }

    private static boolean isDropped(ParsedRequest request, int from, int to, List<String> dropped) {
        String parameter = request.text(from, to);
        int equals = parameter.indexOf('=');
        return isDropped(equals < 0 ? parameter : parameter.substring(0, equals), dropped);
    }

    /** @param name of a query parameter, still encoded */
    static boolean isDropped(String name, List<String> dropped) {
        return dropped.contains(name) || dropped.contains(decoded(name));
    }

    private static String decoded(String name) {
        try {
            return java.net.URLDecoder.decode(name, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return name;
        }
    }

    private static void fields(
            HeadBuffer out,
            ParsedRequest request,
            PreparedRoute preparedRoute,
            RequestChanges changes,
            GrpcCall call,
            boolean trusted) {
        HeaderTable fields = request.headers();
        byte[] buffer = request.buffer();
        int count = fields.count();
        int run = fields.lineStart(0);
        for (int field = 0; field < count; field++) {
            if (isForwarded(fields, field, buffer, preparedRoute, changes, trusted)
                    && !CookieLines.edits(buffer, fields, field, changes)
                    && !call.rewrites(buffer, fields, field)) {
                continue;
            }
            out.add(buffer, run, fields.lineStart(field));
            run = fields.lineStart(field + 1);
        }
        out.add(buffer, run, fields.end());
    }

    /** Whether a header of the client reaches the backend. */
    static boolean isForwarded(
            HeaderTable fields,
            int field,
            byte[] buffer,
            PreparedRoute preparedRoute,
            RequestChanges changes,
            boolean trusted) {
        return isKept(fields, field, trusted)
                && !fields.isNamedByConnection(field)
                && !preparedRoute.removesFromRequest(buffer, fields, field)
                && !isDropped(buffer, fields, field, changes.droppedHeaders);
    }

    private static boolean isKept(HeaderTable fields, int field, boolean trusted) {
        int known = fields.known(field);
        return switch (known) {
            case KnownHeader.OTHER, KnownHeader.CONTENT_LENGTH, KnownHeader.DATE -> true;
            case KnownHeader.X_FORWARDED_PROTO,
                    KnownHeader.X_FORWARDED_HOST,
                    KnownHeader.X_FORWARDED_MORE,
                    KnownHeader.FORWARDED -> trusted;
            default -> false;
        };
    }

    /** Whether this is a proxy-only header sent by an untrusted peer. */
    static boolean isUntrusted(int known, boolean trusted) {
        return switch (known) {
            case KnownHeader.X_FORWARDED_FOR,
                    KnownHeader.X_FORWARDED_PROTO,
                    KnownHeader.X_FORWARDED_HOST,
                    KnownHeader.X_FORWARDED_MORE,
                    KnownHeader.FORWARDED -> !trusted;
            case KnownHeader.CLIENT_CERT, KnownHeader.CLIENT_CERT_CHAIN, KnownHeader.LOOKALIKE -> true;
            default -> false;
        };
    }

    static boolean isDropped(byte[] buffer, HeaderTable fields, int field, List<HeaderName> dropped) {
        for (int i = 0; i < dropped.size(); i++) {
            if (dropped.get(i).matchesLoosely(buffer, fields.nameStart(field), fields.nameEnd(field))) {
                return true;
            }
        }
        return false;
    }

    /** Serializes a request head for reissue: normalized and without hop-by-hop headers. */
    static final class RepeatedHead {
        private RepeatedHead() {}

        static byte[] of(ParsedRequest request, boolean asSent) {
            byte[] buffer = request.buffer();
            ByteArrayOutputStream out = new ByteArrayOutputStream(512);
            text(out, "GET ");
            text(out, asSent ? request.sentPath() : request.forwardedPath());
            if (request.hasQuery()) {
                text(out, "?");
                out.write(buffer, request.queryStart(), request.queryEnd() - request.queryStart());
            }
            text(out, " HTTP/1.1\r\nHost: ");
            out.write(buffer, request.authorityStart(), request.authorityEnd() - request.authorityStart());
            text(out, "\r\n");
            HeaderTable fields = request.headers();
            for (int field = 0; field < fields.count(); field++) {
                int known = fields.known(field);
                if (known != KnownHeader.HOST && !KnownHeader.isHopByHop(known) && !fields.isNamedByConnection(field)) {
                    out.write(buffer, fields.nameStart(field), fields.valueEnd(field) - fields.nameStart(field));
                    text(out, "\r\n");
                }
            }
            text(out, "\r\n");
            return out.toByteArray();
        }

        private static void text(ByteArrayOutputStream out, String ascii) {
            out.writeBytes(ascii.getBytes(StandardCharsets.US_ASCII));
        }
    }

    /** Rewrites {@code Cookie} headers, only for requests from which filters drop cookies. */
    static final class CookieLines {
        static final HeaderName COOKIE = HeaderName.of("cookie");
        private static final byte[] LINE = Octets.ascii("Cookie: ");
        private static final byte[] BETWEEN = Octets.ascii("; ");

        private CookieLines() {}

        /** Whether this is a {@code Cookie} header that {@link #write} rewrites and so must not be copied. */
        static boolean edits(byte[] buffer, HeaderTable fields, int field, RequestChanges changes) {
            return !changes.droppedCookies.isEmpty()
                    && COOKIE.matches(buffer, fields.nameStart(field), fields.nameEnd(field));
        }

        static void write(HeadBuffer out, ParsedRequest request, PreparedRoute preparedRoute, RequestChanges changes) {
            if (changes.droppedCookies.isEmpty()) {
                return;
            }
            HeaderTable fields = request.headers();
            byte[] buffer = request.buffer();
            for (int field = 0; field < fields.count(); field++) {
                if (edits(buffer, fields, field, changes)
                        && !fields.isNamedByConnection(field)
                        && !preparedRoute.removesFromRequest(buffer, fields, field)
                        && !RequestHeadWriter.isDropped(buffer, fields, field, changes.droppedHeaders)) {
                    line(out, buffer, fields.valueStart(field), fields.valueEnd(field), changes.droppedCookies);
                }
            }
        }

        /** The value of a {@code Cookie} header without the dropped cookies; may be empty. */
        static String kept(Exchange exchange, int field) {
            ParsedRequest request = exchange.request;
            HeadBuffer scratch = exchange.loop.headBytes().clear();
            line(
                    scratch,
                    request.buffer(),
                    request.valueStart(field),
                    request.valueEnd(field),
                    exchange.changes.droppedCookies);
            int end = Math.max(LINE.length, scratch.length() - 2); // without CRLF
            return scratch.length() == 0
                    ? ""
                    : new String(scratch.bytes(), LINE.length, end - LINE.length, StandardCharsets.ISO_8859_1);
        }

        private static void line(HeadBuffer out, byte[] buffer, int start, int end, List<String> dropped) {
            boolean began = false;
            int from = start;
            while (from < end) {
                int to = from;
                while (to < end && buffer[to] != ';') {
                    to++;
                }
                int first = from;
                while (first < to && isSpace(buffer[first])) {
                    first++;
                }
                if (first < to && !isDropped(buffer, first, to, dropped)) {
                    out.add(began ? BETWEEN : LINE).add(buffer, first, to);
                    began = true;
                }
                from = to + 1;
            }
            if (began) {
                out.line();
            }
        }

        /** Matches the name before the equals sign, ignoring trailing spaces as lenient backends do. */
        private static boolean isDropped(byte[] buffer, int start, int end, List<String> dropped) {
            int nameEnd = start;
            while (nameEnd < end && buffer[nameEnd] != '=') {
                nameEnd++;
            }
            while (nameEnd > start && isSpace(buffer[nameEnd - 1])) {
                nameEnd--;
            }
            for (int i = 0; i < dropped.size(); i++) {
                if (is(buffer, start, nameEnd, dropped.get(i))) {
                    return true;
                }
            }
            return false;
        }

        private static boolean is(byte[] buffer, int start, int end, String name) {
            if (end - start != name.length()) {
                return false;
            }
            for (int i = start; i < end; i++) {
                if (buffer[i] != name.charAt(i - start)) {
                    return false;
                }
            }
            return true;
        }

        private static boolean isSpace(byte b) {
            return b == ' ' || b == '\t';
        }
    }
}
