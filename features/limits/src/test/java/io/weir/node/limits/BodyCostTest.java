package io.weir.node.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.Policy;
import io.weir.node.state.Limiter;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.ResponseTranslation.Response;
import io.weir.policy.api.testkit.Await;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Costs from the bodies of responses, on a gateway with sockets. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
class BodyCostTest {
    private final AtomicLong taken = new AtomicLong();

    private final Limiter counting = new Limiter() {
        @Override
        public Admission admit(byte[] key, int start, int end, long nowNanos, LimitStatus response) {
            taken.incrementAndGet();
            return Admission.ADMITTED;
        }

        @Override
        public void await(byte[] key, int start, int end, Executor loop, Waiter waiter) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void charge(byte[] key, long tokens) {
            taken.addAndGet(tokens);
        }
    };

    private TestGateway gateway(TestBackend backend) {
        return gateway(backend, "[/usage/in, /usage/out]");
    }

    private TestGateway gateway(TestBackend backend, String pointers) {
        String policies =
                "policies: [{ name: small, compress: {} }, { name: tokens, rate-limit: { key: address, rate: 1000/m, cost: { response-json: "
                        + pointers + " } } }]";
        return TestGateway.start(
                Transport.AUTO,
                1,
                _ -> counting,
                Documents.to(backend)
                        .route("policies: [small, tokens]")
                        .more(policies)
                        .toString());
    }

    @ParameterizedTest
    @CsvSource({"application/json; charset=utf-8, 43", "application/x-ndjson, 43", "text/plain, 1"})
    void theCostIsReadBeforeTheResponseIsCompressed(String type, long cost) {
        String body = "{\"text\": \"" + "a".repeat(300_000) + "\", \"usage\": {\"in\": 12, \"out\": 30.5}}";
        try (TestBackend backend = TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\n"
                        + WireMessage.lines("Content-Type: " + type, "Content-Length: " + body.length(), "") + body);
                TestGateway gateway = gateway(backend);
                WireClient client = gateway.client()) {
            assertThat(client.get("/", "Accept-Encoding: gzip\r\n").field("Content-Encoding"))
                    .contains("gzip");
            assertThat(taken).hasValue(cost);
            assertThat(backend.request().field("Accept-Encoding")).contains("identity");
            assertThat(client.get("/").body().equals(body)).isTrue();
        }
    }

    @Test
    void eventsAreNotDelayedAndAClientThatLeavesIsStillCharged() {
        String first = ": {\"usage\": {\"in\": 999}}\r\ndata: {\"usage\":\r\ndata: {\"in\": 10}}\r\n\r\n";
        CompletableFuture<Void> left = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write("HTTP/1.1 200 OK\r\n"
                            + WireMessage.lines("Content-Type: text/event-stream", "Transfer-Encoding: chunked", "")
                            + chunk(first));
                    left.join();
                    connection.write(chunk("data: {\"broken\n\n")
                            + chunk("data: {\"usage\": {\"out\": 2")
                            + chunk("5}}\n\ndata: [DONE]\n\n")
                            + chunk(""));
                });
                TestGateway gateway = gateway(backend)) {
            try (WireClient client = gateway.client()) {
                client.send("GET / HTTP/1.1\r\nHost: a\r\n\r\n").head();
                assertThat(client.chunk()).isEqualTo(first);
                assertThat(taken).hasValue(10);
                client.reset();
            }
            Await.until(() -> "the client is gone", () -> gateway.connections() == 0);
            left.complete(null);
            Await.until(() -> "the whole cost, not " + taken, () -> taken.get() == 35 && gateway.inFlight() == 0);
        }
    }

    /** A cost of -1 stands for none. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"{\"a\": 0, \"b\": 0} | 0", "{\"all\": 0} | 0", "{\"a\": 0} | -1", "{\"a\": 1} | 1", "{} | -1"})
    void aResponseIsFreeOnlyIfAllOfItsCostIsKnown(String body, long expected) {
        Policy.Cost cost = new Policy.Cost(1, Optional.empty(), List.of(List.of("/a"), List.of("/b")), List.of("/all"));
        Response discarded = (Response)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Response.class}, (_, _, _) -> null);
        taken.set(-1);
        new BodyCost(cost, BodyCost.pointers(cost), taken::set)
                .onData(body.getBytes(StandardCharsets.UTF_8), discarded);
        assertThat(taken).hasValue(expected);
    }

    private static String chunk(String text) {
        return Integer.toHexString(text.length()) + "\r\n" + text + "\r\n";
    }

    /** A {@code ;} separates events. Each response has 1000 tokens of input and 50 of output. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    model-tokens | {'usage': {'prompt_tokens': 1000, 'completion_tokens': 50, 'total_tokens': 1050, 'prompt_tokens_details': {'cached_tokens': 900}}}
    model-tokens | {'usage': null}; {'choices': [], 'usage': {'prompt_tokens': 1000, 'completion_tokens': 50, 'total_tokens': 1050}}; [DONE]
    model-tokens | {'usage': {'input_tokens': 1000, 'output_tokens': 50, 'total_tokens': 1050}}
    model-tokens | {'response': {'usage': null}}; {'response': {'usage': {'input_tokens': 1000, 'output_tokens': 50, 'total_tokens': 1050}}}
    model-tokens | {'usage': {'input_tokens': 100, 'cache_creation_input_tokens': 300, 'cache_read_input_tokens': 600, 'output_tokens': 50}}
    model-tokens | {'message': {'usage': {'input_tokens': 1000, 'output_tokens': 1}}}; {'usage': {'output_tokens': 50}}
    model-tokens | {'message': {'usage': {'input_tokens': 1000, 'output_tokens': 1}}}; {'usage': {'input_tokens': 1000, 'output_tokens': 50}}
    model-tokens | {'message': {'usage': {'input_tokens': 0}}}; {'usage': {'input_tokens': 1000, 'output_tokens': 50}}
    model-tokens | {'usageMetadata': {'promptTokenCount': 1000, 'candidatesTokenCount': 20, 'thoughtsTokenCount': 30, 'totalTokenCount': 1050}}
    model-tokens | {'event_type': 'interaction.start'}; {'interaction': {'usage': {'total_tokens': 1050}}}
    model-tokens | {'usageMetadata': {'totalTokenCount': 1010}}; {'usageMetadata': {'totalTokenCount': 1050}}
    model-tokens | [{'usageMetadata': {'totalTokenCount': 1010}}, {'usageMetadata': {'totalTokenCount': 1050}}]
    [[/message/usage/in, /usage/in], /usage/out] | {'message': {'usage': {'in': 1000}}}; {'usage': {'in': 1000, 'out': 50}}
    """)
    void eachTokenOfAModelCountsOnce(String pointers, String response) {
        boolean events = response.contains(";");
        String body = (events ? "data: " + response.replace("; ", "\n\ndata: ") + "\n\n" : response).replace('\'', '"');
        String type = "Content-Type: " + (events ? "text/event-stream" : "application/json");
        try (TestBackend backend = TestBackend.answering(_ -> "HTTP/1.1 200 OK\r\n"
                        + WireMessage.lines(type, "Content-Length: " + body.length(), "") + body);
                TestGateway gateway = gateway(backend, pointers);
                WireClient client = gateway.client()) {
            client.get("/");
            assertThat(taken).hasValue(1050);
        }
    }
}
