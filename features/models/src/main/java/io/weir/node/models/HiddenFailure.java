package io.weir.node.models;

import io.weir.config.adapt.JsonBody;
import io.weir.policy.api.ResponseTranslation;
import io.weir.protocol.http.ParsedResponse;
import io.weir.protocol.http.ResponseHeaderLines;
import io.weir.protocol.http.value.MediaType;
import java.io.ByteArrayOutputStream;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Holds a response back until it has output, and gives a failure that its status hides the status that it stands for. The next provider is
 * then tried as usual. One attempt; confined to its loop.
 */
final class HiddenFailure implements ResponseTranslation {
    /** The first events of OpenAI's responses repeat the request's instructions and tools. */
    private static final int MAX_EVENTS = 1024 * 1024;

    /** No error is longer. */
    private static final int MAX_BODY = 16 * 1024;

    /** Some providers report this with 400 or 403. */
    private static final Pattern NO_CREDIT = Pattern.compile(
            "(?i)billing_error|billing_hard_limit|insufficient[ _](quota|balance|credits?|funds)|credit balance is too low"
                    + "|specified (workspace )?API usage limits|used all available credits|arrearage");

    private static final Pattern OF_CLIENT = Pattern.compile(
            "(?i)invalid_(request|prompt|argument|image)|context_length|content_(filter|policy)|\\b400\\b");
    private static final Pattern OF_PROVIDER = Pattern.compile("(?i)overloaded|server_error");
    private static final Pattern LIMITED =
            Pattern.compile("(?i)rate_limit|too_many_requests|resource_exhausted|\\b429\\b");

    private static final JsonNode NO_OUTPUT = JsonNodeFactory.instance
            .objectNode()
            .put("type", "api_error")
            .put("message", "The provider's response has ended without any output.");

    private final boolean wanted;
    private final boolean streams;
    private final ByteArrayOutputStream held = new ByteArrayOutputStream(0);
    private @Nullable Head head;

    private record Head(int status, ResponseHeaderLines lines, ModelResponse response) {}

    /**
     * @param wanted false for the last provider, whose response the client gets as it is
     * @param streams whether the client has asked for a stream
     */
    HiddenFailure(boolean wanted, boolean streams) {
        this.wanted = wanted;
        this.streams = streams;
    }

    /** The status for an error of a provider. */
    static int status(JsonNode error, int sent) {
        String kind = error.path("type").asString("") + " " + error.path("code").asString("") + " "
                + error.path("status").asString("");
        if (NO_CREDIT.matcher(kind + " " + error.path("message").asString("")).find()) {
            return 402;
        }
        if (sent != 200) {
            return sent;
        }
        // The code of a rate limit or an overload can come with the general type invalid_request_error.
        if (LIMITED.matcher(kind).find()) {
            return 429;
        }
        return OF_CLIENT.matcher(kind).find() && !OF_PROVIDER.matcher(kind).find() ? 400 : 503;
    }

    @Override
    public void onHead(ParsedResponse received, Response to) {
        int status = received.status();
        ResponseHeaderLines lines = ResponseHeaderLines.of(received);
        ModelResponse response = new ModelResponse(lines);
        boolean isJson = MediaType.essence(Objects.requireNonNullElse(lines.value("content-type"), ""))
                .endsWith("json");
        boolean mayHide = status == 200
                ? streams || response.isEventStream() || isJson
                : isJson && (status == 400 || status == 403);
        if (wanted && mayHide) {
            head = new Head(status, lines, response);
        } else {
            to.passThrough(received);
        }
    }

    @Override
    public void onData(byte[] data, Response to) {
        Head waiting = head;
        if (waiting == null) {
            to.body(data);
            return;
        }
        ModelResponse response = waiting.response;
        held.writeBytes(data);
        if (streams && waiting.status == 200) {
            response.recognize(data);
        }
        for (int i = 0; i < data.length && !response.hasOutput(); i++) {
            response.take(data[i]);
        }
        if (response.hasOutput()
                || response.failure() != null
                || response.isOtherStream()
                || held.size() > (response.isEventStream() ? MAX_EVENTS : MAX_BODY)) {
            release(waiting, response.failure(), to);
        }
    }

    @Override
    public void onEnd(byte[] trailers, Response to) {
        Head waiting = head;
        if (waiting != null) {
            ModelResponse response = waiting.response;
            response.end();
            boolean isEmpty = waiting.status == 200 && !response.hasOutput() && response.failure() == null;
            release(waiting, isEmpty ? NO_OUTPUT : response.failure(), to);
        }
        to.end(trailers);
    }

    private void release(Head waiting, @Nullable JsonNode error, Response to) {
        head = null;
        int status = error == null ? waiting.status : status(error, waiting.status);
        if (status == waiting.status) {
            to.head(status, waiting.lines.bytes());
            to.body(held.toByteArray());
        } else {
            ObjectNode body = JsonNodeFactory.instance.objectNode().put("type", "error");
            to.head(
                    status,
                    waiting.lines
                            .onBodyReplaced()
                            .set("Content-Type", "application/json")
                            .bytes());
            to.body(JsonBody.bytes(body.set("error", error)));
            to.end();
        }
        held.reset();
    }
}
