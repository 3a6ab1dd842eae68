package io.weir.node.browser;

import io.weir.config.model.FieldEdits;
import io.weir.node.browser.decide.BrowserPolicy;
import io.weir.node.browser.decide.CorsRules;
import io.weir.node.state.Routing;
import io.weir.node.state.decide.Preflight;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Octets;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Responds to CORS preflights and adds CORS headers to all other responses. Runs before filters that may reject, so
 * that pages can read errors and because preflights carry no credentials.
 */
public final class CorsFilter implements Routing.Preflights {
    /** Removes the backend's CORS headers, since browsers reject duplicates. */
    public static final FieldEdits REMOVE_UPSTREAM_CORS = new FieldEdits(
            Map.of(),
            Map.of(),
            List.of(
                    "Access-Control-Allow-Origin",
                    "Access-Control-Allow-Credentials",
                    "Access-Control-Allow-Methods",
                    "Access-Control-Allow-Headers",
                    "Access-Control-Allow-Private-Network",
                    "Access-Control-Expose-Headers",
                    "Access-Control-Max-Age"));

    private static final Problem REFUSED = Problem.of(403, "preflight-refused", "CORS preflight rejected");
    private static final HeaderName REQUEST_HEADERS = HeaderName.of("access-control-request-headers");
    private static final HeaderName PRIVATE_NETWORK = HeaderName.of("access-control-request-private-network");
    private static final byte[] TRUE = Octets.ascii("true");
    private static final byte[] ORIGIN_LINE = Octets.ascii("Access-Control-Allow-Origin: ");
    private static final byte[] ANY_ORIGIN = Octets.ascii("Access-Control-Allow-Origin: *");
    private static final byte[] CREDENTIALS = Octets.ascii("Access-Control-Allow-Credentials: true");
    private static final byte[] VARY = Octets.ascii("Vary: Origin");
    private static final String VARY_PREFLIGHT =
            "Origin, Access-Control-Request-Method, Access-Control-Request-Headers";
    private static final byte[] NOTHING = {};
    /** Enough for any origin: a host name has at most 253 characters. */
    private static final int MAX_ORIGIN_LENGTH = 512;

    private static final ThreadLocal<byte[]> LINE =
            ThreadLocal.withInitial(() -> java.util.Arrays.copyOf(ORIGIN_LINE, ORIGIN_LINE.length + MAX_ORIGIN_LENGTH));

    private final BrowserPolicy.Cors policy;
    private final CorsRules rules;
    private final byte @Nullable [] exposed;

    public CorsFilter(BrowserPolicy.Cors policy) {
        this.policy = policy;
        rules = new CorsRules(policy);
        exposed = policy.exposed().isEmpty()
                ? null
                : Octets.ascii("Access-Control-Expose-Headers: " + String.join(", ", policy.exposed()));
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        Preflight announced = Preflight.of(exchange.head());
        if (announced != null) {
            return respondToPreflight(exchange, announced);
        }
        allowOrigin(exchange);
        if (!rules.sendsWildcard()) {
            exchange.response().addLine(VARY, 0, VARY.length);
        }
        return Outcome.CONTINUE;
    }

    private void allowOrigin(FilterContext exchange) {
        RequestHead head = exchange.head();
        if (rules.sendsWildcard()) {
            exchange.response().addLine(ANY_ORIGIN, 0, ANY_ORIGIN.length);
        } else {
            int field = rules.allowedOrigin(head);
            int length = field < 0 ? 0 : head.valueEnd(field) - head.valueStart(field);
            if (field < 0 || length > MAX_ORIGIN_LENGTH) {
                return;
            }
            byte[] line = LINE.get();
            System.arraycopy(head.buffer(), head.valueStart(field), line, ORIGIN_LINE.length, length);
            exchange.response().addLine(line, 0, ORIGIN_LINE.length + length);
        }
        if (policy.credentials()) {
            exchange.response().addLine(CREDENTIALS, 0, CREDENTIALS.length);
        }
        byte[] names = exposed;
        if (names != null) {
            exchange.response().addLine(names, 0, names.length);
        }
    }

    private Outcome respondToPreflight(FilterContext exchange, Preflight announced) {
        RequestHead head = exchange.head();
        exchange.response().addHeader("Vary", VARY_PREFLIGHT);
        CorsRules.Verdict verdict = rules.preflight(head, announced);
        if (verdict != CorsRules.Verdict.ALLOWED && policy.refusesQuietly()) {
            exchange.response().send(204, "", NOTHING);
            return Outcome.RESPONDED;
        }
        if (verdict != CorsRules.Verdict.ALLOWED) {
            exchange.deny(REFUSED.withDetail(
                    switch (verdict) {
                        case OTHER_ORIGIN, ALLOWED -> "The origin is not allowed";
                        case OTHER_METHOD -> "The method is not allowed";
                        case OTHER_HEADER -> "A requested header is not allowed";
                    }));
            return Outcome.RESPONDED;
        }
        allowOrigin(exchange);
        allowMethodsAndHeaders(exchange, announced);
        exchange.response().send(204, "", NOTHING);
        return Outcome.RESPONDED;
    }

    private void allowMethodsAndHeaders(FilterContext exchange, Preflight announced) {
        boolean anyMethod = policy.methods().equals(BrowserPolicy.ANY);
        String methods = anyMethod ? announced.methodText() : String.join(", ", policy.methods());
        exchange.response().addHeader("Access-Control-Allow-Methods", methods);
        boolean anyHeader = policy.headers().equals(BrowserPolicy.ANY);
        String headers = anyHeader ? announcedHeaders(announced) : String.join(", ", policy.headers());
        if (!headers.isEmpty()) {
            exchange.response().addHeader("Access-Control-Allow-Headers", headers);
        }
        int network = announced.indexOf(PRIVATE_NETWORK, 0);
        if (policy.privateNetwork()
                && network >= 0
                && Octets.equalsIgnoreCase(
                        announced.buffer(), announced.valueStart(network), announced.valueEnd(network), TRUE)) {
            exchange.response().addHeader("Access-Control-Allow-Private-Network", "true");
        }
        exchange.response()
                .addHeader(
                        "Access-Control-Max-Age", Long.toString(policy.maxAge().toSeconds()));
    }

    /** Echoed by name, because {@code *} does not cover {@code Authorization} (Fetch, CORS non-wildcard request-header name). */
    private static String announcedHeaders(RequestHead head) {
        return Objects.requireNonNullElse(head.joined(REQUEST_HEADERS, ", "), "");
    }
}
