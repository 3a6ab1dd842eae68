package io.weir.node.protection;

import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;

/**
 * Redirects plaintext requests to HTTPS and skips the rest of the route. The location is built from the normalised host
 * and path, so it cannot inject a header or name another host.
 */
public final class HttpsRedirectFilter implements Filter {
    private static final Problem NO_HOST = Problem.of(400, "bad-request", "The request is malformed")
            .withDetail("The request has no host, which the redirect to HTTPS requires");
    private static final byte[] NOTHING = {};

    private final int status;
    private final String port;

    public HttpsRedirectFilter(HttpsPolicy.Redirect policy) {
        status = policy.status();
        port = policy.port() == 443 ? "" : ":" + policy.port();
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.isSecure()) {
            return Outcome.CONTINUE;
        }
        RequestHead head = exchange.head();
        if (head.hostStart() == head.hostEnd()) {
            exchange.deny(NO_HOST);
        } else {
            exchange.response().addHeader("Location", location(exchange));
            exchange.response().send(status, "", NOTHING);
        }
        return Outcome.RESPONDED;
    }

    private String location(FilterContext exchange) {
        RequestHead head = exchange.head();
        StringBuilder place = new StringBuilder("https://")
                .append(head.text(head.hostStart(), head.hostEnd()))
                .append(port)
                .append(exchange.match().isForwardedAsSent() ? head.sentPath() : head.forwardedPath());
        if (head.hasQuery()) {
            place.append('?').append(head.text(head.queryStart(), head.queryEnd()));
        }
        return place.toString();
    }
}
