package io.weir.node.mcp;

import io.weir.node.state.CoreContext;
import io.weir.node.state.McpCall;
import io.weir.node.state.McpRound;
import io.weir.node.state.Spending;
import io.weir.policy.api.BoundedWork;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.support.ContentEncoding;
import io.weir.protocol.http.HeaderName;
import io.weir.protocol.http.Method;
import io.weir.protocol.http.Problem;
import io.weir.protocol.http.RequestHead;
import io.weir.protocol.http.value.MediaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Reads the call from the body of a request, and attaches it for the later filters. The body is forwarded as it was sent. */
final class McpFilter implements Filter {
    /** Larger JSON is left to a worker. */
    static final int MAX_BYTES_ON_LOOP = 32 * 1024;

    static final Problem BUSY = Problem.of(503, "overloaded", "The gateway is overloaded")
            .withDetail("Too many large messages are being read.");

    private static final Spending.Spend ONE_CALL = new Spending.Spend(1, 0, 0, 0, 0, 0);
    private static final HeaderName METHOD = HeaderName.loose("mcp-method");
    private static final HeaderName NAME = HeaderName.loose("mcp-name");
    private static final HeaderName REVISION = HeaderName.of("mcp-protocol-version");
    private static final String FIRST_WITH_QUESTIONS = "2026-07-28";
    private static final Problem NOT_JSON = Problem.of(415, "unsupported-media-type", "Unsupported media type")
            .withDetail("Send application/json in UTF-8, without Content-Encoding.");
    private static final Problem WEBSOCKET = Problem.of(403, "websocket-refused", "WebSocket not allowed")
            .withDetail("The MCP server is reached by Streamable HTTP.");
    private static final Problem BODY_WITHOUT_POST = McpMessage.INVALID.withDetail("Only a POST may have a body.");

    private final int maxBytes;
    private final BoundedWork workers;
    private final Spending spending;

    McpFilter(int maxBytes, BoundedWork workers, Spending spending) {
        this.spending = spending;
        this.maxBytes = maxBytes;
        this.workers = workers;
    }

    @Override
    public String phase() {
        return "mcp";
    }

    @Override
    public Outcome onRequest(FilterContext exchange) {
        if (exchange.isUpgrade()) {
            return exchange.deny(WEBSOCKET); // its messages would pass unread
        }
        switch (exchange.head().method()) {
            case GET, HEAD, DELETE, OPTIONS -> {}
            case POST -> {
                MediaType type = MediaType.of(exchange.head());
                if (type == null
                        || !type.essence().equals(JsonRpc.CONTENT_TYPE)
                        || !type.isUtf8()
                        || ContentEncoding.isCoded(exchange)) {
                    return exchange.deny(NOT_JSON);
                }
            }
            default -> {
                exchange.response().addHeader("Allow", "GET, HEAD, POST, DELETE, OPTIONS");
                return exchange.deny(Problem.METHOD_NOT_ALLOWED);
            }
        }
        Outcome collected = exchange.body().collect(maxBytes, () -> exchange.resume(read(exchange)));
        return collected == Outcome.CONTINUE ? read(exchange) : collected;
    }

    private Outcome read(FilterContext exchange) {
        byte[] body = Objects.requireNonNull(exchange.body().bytes());
        if (exchange.head().method() != Method.POST) {
            return body.length == 0 ? admit(exchange, McpMessage.NONE) : exchange.deny(BODY_WITHOUT_POST);
        }
        if (body.length <= MAX_BYTES_ON_LOOP) {
            return admit(exchange, McpMessage.read(body));
        }
        CompletableFuture<McpMessage> message = new CompletableFuture<>();
        return workers.trySubmit(() -> message.complete(McpMessage.read(body)))
                ? exchange.await(message, read -> admit(exchange, read))
                : exchange.deny(BUSY);
    }

    private Outcome admit(FilterContext exchange, McpMessage message) {
        JsonRpc.of(exchange).respondTo(message.id());
        Problem problem = message.problem();
        if (problem == null) {
            attach(exchange, message.call());
            String revision = Objects.requireNonNullElse(exchange.head().header(REVISION), "");
            McpRound round = new McpRound(message.claimsAnswer());
            if (message.mayAsk() && revision.compareTo(FIRST_WITH_QUESTIONS) >= 0) {
                CoreContext.of(exchange).attach(round);
            }
            count(CoreContext.of(exchange), message.call().tool(), round);
            problem = message.mismatch(values(exchange.head(), METHOD), values(exchange.head(), NAME));
        }
        return problem == null ? Outcome.CONTINUE : exchange.deny(problem);
    }

    private void count(CoreContext exchange, String tool, McpRound round) {
        if (!tool.isEmpty()) {
            exchange.onEnd(() -> {
                ConsumerPlan consumer = exchange.consumer();
                if (exchange.timesSent() > 0 && !round.hasAsked()) {
                    spending.add(consumer == null ? "" : consumer.key(), Spending.TOOL + tool, ONE_CALL);
                }
            });
        }
    }

    private static void attach(FilterContext exchange, McpCall call) {
        CoreContext.of(exchange).attach(call);
        if (!call.method().isEmpty()) {
            exchange.log().operation(call.tool().isEmpty() ? call.method() : call.method() + " " + call.tool());
        }
    }

    private static List<String> values(RequestHead head, HeaderName name) {
        List<String> values = new ArrayList<>(1);
        for (int i = head.indexOf(name, 0); i >= 0; i = head.indexOf(name, i + 1)) {
            values.add(head.text(head.valueStart(i), head.valueEnd(i)));
        }
        return values;
    }

    /** An explained request has no body. */
    @Override
    public Outcome explain(FilterContext exchange, Consumer<String> note) {
        // Recorded requests have no body, and people leave it out.
        if (exchange.head().method() != Method.POST || exchange.body().length() != 0) {
            return onRequest(exchange);
        }
        String method = Objects.requireNonNullElse(exchange.head().header(METHOD), "");
        String name = method.equals(McpMessage.CALL) ? exchange.head().header(NAME) : null;
        attach(
                exchange,
                new McpCall(method, name == null ? "" : Objects.requireNonNullElse(McpMessage.decoded(name), "")));
        note.accept("the call is assumed to be that of the headers Mcp-Method and Mcp-Name");
        return Outcome.CONTINUE;
    }
}
