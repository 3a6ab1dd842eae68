package io.weir.node.mcp;

import io.weir.config.adapt.JsonBody;
import io.weir.config.json.BoundedJsonParser;
import io.weir.node.state.CoreContext;
import io.weir.node.state.DenialFormat;
import io.weir.policy.api.FilterContext;
import io.weir.protocol.http.Problem;
import java.util.Collection;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The gateway's errors for one request, as JSON-RPC errors. A call gets them with status 200, because clients take other statuses for
 * a failure of the transport, and some end the session. Confined to the request's loop.
 */
final class JsonRpc implements DenialFormat {
    static final String CONTENT_TYPE = "application/json";

    private static final int PARSE_ERROR = -32700;
    private static final int INVALID_REQUEST = -32600;
    private static final int HEADER_MISMATCH = -32020;

    private final FilterContext exchange;
    private final @Nullable ResourceMetadata metadata;
    private @Nullable JsonNode id;
    private boolean challenged;

    JsonRpc(FilterContext exchange, @Nullable ResourceMetadata metadata) {
        this.exchange = exchange;
        this.metadata = metadata;
    }

    /** {@link McpOriginFilter} attaches one to every request that it passes. */
    static JsonRpc of(FilterContext exchange) {
        return Objects.requireNonNull(CoreContext.of(exchange).attached(JsonRpc.class));
    }

    /** @param requestId null if the client expects no response */
    void respondTo(@Nullable JsonNode requestId) {
        id = requestId;
    }

    @Override
    public Collection<String> challenges(Collection<String> usual) {
        challenged = true;
        return metadata == null ? usual : metadata.challenges(exchange, usual);
    }

    @Override
    public @Nullable Response response(Problem problem) {
        if (challenged || problem.status() == 401) {
            return null; // the status starts the client's login
        }
        boolean malformed = code(problem) < 0;
        return id == null && !malformed
                ? null
                : new Response(malformed ? problem.status() : 200, CONTENT_TYPE, error(problem));
    }

    byte[] error(Problem problem) {
        ObjectNode response = JsonNodeFactory.instance.objectNode().put("jsonrpc", "2.0");
        if (id != null) {
            response.set("id", id);
        }
        response.putObject("error")
                .put("code", code(problem))
                .put(
                        "message",
                        problem.detail().isEmpty() ? problem.title() : problem.title() + ": " + problem.detail())
                .putObject("data")
                .put("type", "urn:weir:problem:" + problem.type())
                .put("requestId", exchange.requestId());
        return JsonBody.bytes(response);
    }

    /** MCP reserves the negative codes that JSON-RPC leaves to servers, so the others have their HTTP status. */
    private static int code(Problem problem) {
        String type = problem.type();
        if (type.equals(BoundedJsonParser.NOT_JSON.type())) {
            return PARSE_ERROR;
        }
        if (type.equals(McpMessage.INVALID.type())) {
            return INVALID_REQUEST;
        }
        return type.equals(McpMessage.MISMATCH.type()) ? HEADER_MISMATCH : problem.status();
    }
}
