package io.weir.node.waf;

import io.weir.node.state.CoreContext;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.ClientAddress;
import io.weir.protocol.http.value.IpAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies a client's request for the engine, whose rules are written for HTTP/1.1. */
final class Requests {
    private static final Pattern ENCODED_QUESTION_MARK = Pattern.compile("%3[fF]");

    private static final HeaderName COOKIE = HeaderName.of("cookie");

    private Requests() {}

    /** @param cut whether {@code body} is only the start */
    static Transaction copy(CoreContext exchange, byte[] body, boolean cut) {
        RequestHead head = exchange.head();
        String version = switch (exchange.protocol()) {
            case "http/1.0" -> "1.0";
            case "http/1.1" -> "1.1";
            case "h3" -> "3.0";
            default -> "2.0";
        };
        List<Message.Header> headers = headers(exchange);
        if (body.length == 0 && exchange.body().length() != 0) {
            headers.removeIf(header -> header.is("Content-Encoding")); // of a body that passes unread
        }
        // Rules take a body without a declared length for an anomaly, which it is only in HTTP/1.
        if (!version.startsWith("1")
                && (body.length > 0 || head.method() == Method.POST)
                && Message.value(headers, "Content-Length").isEmpty()) {
            headers.add(new Message.Header("Content-Length", String.valueOf(body.length)));
        }
        return new Transaction(
                exchange.requestId(),
                IpAddress.text(head.clientAddress()),
                exchange.isSecure() ? 443 : 80,
                head.methodText(),
                targets(head, exchange.clientQuery()),
                version,
                new Message(headers, body, cut),
                0,
                Optional.empty());
    }

    private static List<Message.Header> headers(CoreContext exchange) {
        RequestHead head = exchange.head();
        List<Message.Header> headers = new ArrayList<>(head.headerCount() + 2);
        // The host of an absolute target takes the place of the header (RFC 9112 §3.2.2).
        String authority = head.text(head.hostStart(), head.authorityEnd());
        if (!authority.isEmpty()) {
            headers.add(new Message.Header("Host", authority));
        }
        for (int i = 0; i < head.headerCount(); i++) {
            Message.Header header = new Message.Header(
                    head.text(head.nameStart(i), head.nameEnd(i)), head.text(head.valueStart(i), head.valueEnd(i)));
            boolean replaced = header.is("Host")
                    ? !authority.isEmpty()
                    : header.is("Content-Encoding") && !ContentEncoding.isCoded(exchange);
            if (!replaced && !header.is("Cookie") && !isConsumed(exchange, header)) {
                headers.add(header);
            }
        }
        String cookies = exchange.request().header(COOKIE);
        if (cookies != null) {
            headers.add(new Message.Header("Cookie", cookies));
        }
        return headers;
    }

    /** Credentials that the gateway has removed are random text, which rules can take for an attack. No backend gets them. */
    private static boolean isConsumed(CoreContext exchange, Message.Header header) {
        if (header.is("Expect")) {
            return header.value()
                    .equalsIgnoreCase(
                            "100-continue"); // the Core Rule Set 4 denies it, though clients add it by themselves
        }
        return !header.name().regionMatches(true, 0, "Content-", 0, 8)
                && !header.is("Host")
                && exchange.request().header(HeaderName.of(header.name().toLowerCase(Locale.ROOT))) == null;
    }

    /**
     * A backend gets the normalised path or the one that was sent, so both are checked. The engine ends the target at {@code #}, and
     * versions before 3.0.12 end the path at an encoded question mark. Neither may hide what follows.
     */
    private static List<String> targets(RequestHead head, String parameters) {
        String query = parameters.isEmpty() ? "" : "?" + parameters;
        String path = head.forwardedPath();
        return Stream.of(
                        path,
                        head.sentPath(),
                        ENCODED_QUESTION_MARK.matcher(path).replaceAll("_"))
                .distinct()
                .map(form -> (form + query).replace("#", "%23"))
                .toList();
    }

    /** The consumer, or else the address. */
    static String client(CoreContext exchange) {
        ConsumerPlan consumer = exchange.consumer();
        return consumer == null ? ClientAddress.key(exchange.head().clientAddress()) : "consumer " + consumer.key();
    }
}
