package io.weir.node.issuer;

import io.weir.node.auth.ClientSecrets;
import io.weir.node.issuer.decide.TokenRequest;
import io.weir.node.issuer.decide.TokenRequest.Rejection;
import io.weir.node.state.DryRun;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.Identity;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Issues access tokens for client credentials (RFC 6749 §4.4). */
final class TokenFilter implements Filter {
    static final Problem NO_KEYS = Problem.of(
                    503, "authentication-unavailable", "Authentication is temporarily unavailable")
            .withDetail("This node has no signing key. Try again, or try another node.");
    private static final Problem OVERLOADED = Problem.of(503, "overloaded", "The gateway is overloaded")
            .withDetail("Too many tokens are waiting to be signed.");
    private static final Problem INVALID_CLIENT = Problem.of(401, "unauthenticated", "Authentication required")
            .withDetail("The client id or the client secret is missing or invalid.");
    private static final Problem INVALID = Problem.of(400, "invalid-token-request", "Invalid token request");
    private static final HeaderName AUTHORIZATION = HeaderName.of("authorization");
    private static final HeaderName CONTENT_TYPE = HeaderName.of("content-type");
    private static final String FORM = "application/x-www-form-urlencoded";
    private static final String UNAVAILABLE = "temporarily_unavailable";
    private static final int MAX_BODY_BYTES = 16 * 1024;

    private final TokenEndpoint endpoint;
    private final ClientSecrets clients;
    private final SigningKeys keys;
    private final BoundedWork workers;

    TokenFilter(TokenEndpoint endpoint, ClientSecrets clients, SigningKeys keys, BoundedWork workers) {
        this.endpoint = endpoint;
        this.clients = clients;
        this.keys = keys;
        this.workers = workers;
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.head().method() != Method.POST) {
            exchange.response().addHeader("Allow", "POST");
            return fail(
                    exchange, Problem.METHOD_NOT_ALLOWED.withDetail("Request tokens with POST."), "invalid_request");
        }
        String type = Objects.requireNonNullElse(exchange.head().header(CONTENT_TYPE), "");
        if (!type.split(";", 2)[0].strip().equalsIgnoreCase(FORM)) {
            return fail(exchange, INVALID.withDetail("Content-Type must be " + FORM + "."), "invalid_request");
        }
        Outcome collected = exchange.body().collect(MAX_BODY_BYTES, () -> exchange.resume(read(exchange)));
        return collected == Outcome.CONTINUE ? read(exchange) : collected;
    }

    private Outcome read(FilterContext exchange) {
        TokenRequest request;
        try {
            // Several Authorization headers are malformed when joined.
            request = TokenRequest.read(
                    exchange.head().joined(AUTHORIZATION, ","),
                    Objects.requireNonNull(exchange.body().bytes()));
        } catch (Rejection rejection) {
            return fail(exchange, rejection);
        }
        Grant grant = new Grant(exchange, request);
        if (request.secrets().isEmpty()) {
            exchange.log().denialReason(DenialReason.NO_CREDENTIAL);
            return grant.onInvalid();
        }
        DryRun dry = DryRun.of(exchange);
        if (dry != null) {
            // Checking it here would allow guesses that no limit counts.
            dry.note("the gateway would check the client's secret and issue a token of " + endpoint.issuer());
            return send(exchange, 200, JsonNodeFactory.instance.objectNode());
        }
        return clients.check(exchange, request.clientIds(), request.secrets(), grant);
    }

    /** The rest of one request, after the check of its client. */
    private final class Grant implements ClientSecrets.Callback {
        private final FilterContext exchange;
        private final TokenRequest request;

        Grant(FilterContext exchange, TokenRequest request) {
            this.exchange = exchange;
            this.request = request;
        }

        @Override
        public Outcome onValid(Identity identity, byte[] secret) {
            try {
                String scope = request.grantedScope(identity.scopes());
                List<String> audience = request.grantedAudience(endpoint.audience());
                Signer.Subject subject = new Signer.Subject(
                        identity.consumer().key(),
                        Sha256.hex(secret),
                        identity.lifetime().endMillis() / 1_000,
                        scope,
                        audience);
                return keys.use(
                        exchange,
                        endpoint.terms(),
                        signer -> sign(signer, subject),
                        () -> fail(exchange, NO_KEYS, UNAVAILABLE));
            } catch (Rejection rejection) {
                return fail(exchange, rejection);
            }
        }

        private Outcome sign(Signer signer, Signer.Subject subject) {
            boolean taken = workers.trySubmit(
                    () -> signer.sign(endpoint, subject, keys.seconds()),
                    exchange.loop(),
                    token -> exchange.resume(respond(token, subject.scope())));
            return taken ? Outcome.WAIT : fail(exchange, OVERLOADED, UNAVAILABLE);
        }

        /** RFC 6749 §5.1. */
        private Outcome respond(Signer.Token token, String scope) {
            if (token.seconds() <= 0) {
                exchange.log().denialReason(DenialReason.WRONG_CREDENTIAL);
                return onInvalid();
            }
            ObjectNode body = JsonNodeFactory.instance
                    .objectNode()
                    .put("access_token", token.text())
                    .put("token_type", "Bearer")
                    .put("expires_in", token.seconds());
            return send(exchange, 200, scope.isEmpty() ? body : body.put("scope", scope));
        }

        @Override
        public Outcome onInvalid() {
            exchange.response().addHeader("WWW-Authenticate", "Basic realm=\"weir\", error=\"invalid_client\"");
            return fail(exchange, INVALID_CLIENT, "invalid_client");
        }

        @Override
        public Outcome onDenied(int status) {
            return error(
                    exchange,
                    status,
                    UNAVAILABLE,
                    status == 429
                            ? "Too many failed attempts from this address."
                            : "This node has not caught up with the cluster.");
        }
    }

    private static Outcome fail(FilterContext exchange, Rejection rejection) {
        return fail(exchange, INVALID.withDetail(String.valueOf(rejection.getMessage())), rejection.error);
    }

    /** The problem is for the access log. The client gets the format of RFC 6749 §5.2. */
    private static Outcome fail(FilterContext exchange, Problem problem, String error) {
        exchange.deny(problem);
        return error(exchange, problem.status(), error, problem.detail());
    }

    private static Outcome error(FilterContext exchange, int status, String error, String description) {
        return send(
                exchange,
                status,
                JsonNodeFactory.instance.objectNode().put("error", error).put("error_description", description));
    }

    private static Outcome send(FilterContext exchange, int status, ObjectNode body) {
        exchange.response().addHeader("Cache-Control", "no-store");
        exchange.response().addHeader("Pragma", "no-cache");
        exchange.response().send(status, "application/json", body.toString().getBytes(StandardCharsets.UTF_8));
        return Outcome.RESPONDED;
    }
}
