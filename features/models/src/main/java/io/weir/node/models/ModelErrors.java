package io.weir.node.models;

import io.weir.node.state.Routing;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Writes the gateway's own errors in the format of OpenAI or of Anthropic, so that their clients can show them. */
public final class ModelErrors implements Routing.ErrorPages {
    public static final ModelErrors INSTANCE = new ModelErrors();

    private static final HeaderName ANTHROPIC_VERSION = HeaderName.of("anthropic-version");

    /** The clients would repeat these, after a pause of up to a month. */
    private static final Set<String> USED_UP = Set.of("budget-exceeded", "quota-exceeded");

    private ModelErrors() {}

    @Override
    public Outcome onRequest(FilterContext exchange) {
        return Outcome.CONTINUE;
    }

    @Override
    public Routing.ErrorPage page(FilterContext exchange, boolean parsed, Problem problem) {
        boolean usedUp = USED_UP.contains(problem.type());
        if (usedUp) {
            exchange.response().addHeader("X-Should-Retry", "false");
        }
        String message = problem.detail().isEmpty() ? problem.title() : problem.title() + ". " + problem.detail();
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        RequestHead head = exchange.head();
        if (head.indexOf(ANTHROPIC_VERSION, 0) >= 0 || head.forwardedPath().endsWith(ModelApi.MESSAGES.suffix)) {
            body.put("type", "error").put("request_id", exchange.requestId());
            body.putObject("error")
                    .put("type", usedUp ? "billing_error" : type(problem.status()))
                    .put("message", message)
                    .put("code", problem.type());
        } else {
            String code = usedUp ? "insufficient_quota" : problem.type().replace('-', '_');
            body.putObject("error")
                    .put("message", message)
                    .put("type", usedUp ? code : type(problem.status()))
                    .putNull("param")
                    .put("code", code);
        }
        return new Routing.ErrorPage("application/json", body.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static String type(int status) {
        return switch (status) {
            case 401 -> "authentication_error";
            case 403 -> "permission_error";
            case 404 -> "not_found_error";
            case 413 -> "request_too_large";
            case 429 -> "rate_limit_error";
            case 504 -> "timeout_error";
            default -> status < 500 ? "invalid_request_error" : "api_error";
        };
    }
}
