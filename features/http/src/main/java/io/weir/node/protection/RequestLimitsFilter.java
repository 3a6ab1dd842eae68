package io.weir.node.protection;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.MediaTypeSet;
import java.util.List;

/** Limits a request's target length, body length and content type before the body is read. */
public final class RequestLimitsFilter implements Filter {
    private static final Problem URI = Problem.of(414, "uri-too-long", "URI too long");
    private static final Problem BODY = Problem.of(413, "body-too-large", "The request body is too large");
    private static final Problem TYPE = Problem.of(415, "unsupported-media-type", "Unsupported media type");
    private static final Problem NO_TYPE = TYPE.withDetail("The request has a body but no Content-Type");
    private static final Problem MANY_TYPES = TYPE.withDetail("Content-Type appears more than once");
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");

    private final RequestLimits policy;
    private final MediaTypeSet types;
    private final String accepted;

    public RequestLimitsFilter(RequestLimits policy) {
        this.policy = policy;
        types = new MediaTypeSet(policy.contentTypes());
        accepted = String.join(", ", policy.contentTypes());
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        RequestHead head = exchange.head();
        if (policy.uriBytes() > 0 && targetLength(head) > policy.uriBytes()) {
            return exchange.deny(URI);
        }
        long length = exchange.body().length();
        if (length == 0) {
            return Outcome.CONTINUE;
        }
        if (policy.bodyBytes() > 0) {
            if (length > policy.bodyBytes()) {
                return exchange.deny(BODY);
            }
            exchange.body().limit(policy.bodyBytes());
        }
        return type(exchange, head);
    }

    private static int targetLength(RequestHead head) {
        int query = head.queryEnd() - head.queryStart();
        return head.pathEnd() - head.pathStart() + (query > 0 ? query + 1 : 0);
    }

    private Outcome type(FilterContext exchange, RequestHead head) {
        List<String> allowed = policy.contentTypes();
        if (allowed.isEmpty() && !policy.requireContentType()) {
            return Outcome.CONTINUE;
        }
        int field = head.indexOf(CONTENT_TYPE, 0);
        if (field < 0) {
            return policy.requireContentType() ? reject(exchange, NO_TYPE) : Outcome.CONTINUE;
        }
        if (head.indexOf(CONTENT_TYPE, field + 1) >= 0) {
            return reject(exchange, MANY_TYPES);
        }
        boolean good = allowed.isEmpty() || types.contains(head.buffer(), head.valueStart(field), head.valueEnd(field));
        return good ? Outcome.CONTINUE : reject(exchange, TYPE);
    }

    private Outcome reject(FilterContext exchange, Problem problem) {
        return exchange.ifBody(() -> deny(exchange, problem), () -> Outcome.CONTINUE);
    }

    /** Lists the accepted types (RFC 9110 §15.5.16; RFC 5789 §2.2 for PATCH; Linked Data Platform for POST). */
    private Outcome deny(FilterContext exchange, Problem problem) {
        if (!accepted.isEmpty()) {
            exchange.response().addHeader("Accept", accepted);
            Method method = exchange.head().method();
            if (method == Method.POST || method == Method.PATCH) {
                exchange.response().addHeader(method == Method.POST ? "Accept-Post" : "Accept-Patch", accepted);
            }
        }
        return exchange.deny(problem);
    }
}
