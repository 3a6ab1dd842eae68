package io.weir.node.budget;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Webhook;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.PolicyKind;
import io.weir.node.state.CoreModule;
import io.weir.node.state.ModelUse;
import io.weir.node.state.PolicyStates;
import io.weir.node.state.Spending;
import io.weir.node.state.Thresholds;
import io.weir.node.testkit.Logged;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.ClusterState;
import io.weir.policy.api.testkit.Await;
import io.weir.policy.api.testkit.LocalState;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Budgets and providers on a gateway with sockets. An input token costs 1 millionth, a cached one a half, an output token 10. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
class BudgetOnTheWireTest {
    private static final String CHAT = "/v1/chat/completions";
    private static final String ASK = "{'model':'m','max_tokens':100}";
    private static final long RESERVED = 1198;
    private static final String USAGE = "{'usage':{'prompt_tokens':20,'completion_tokens':50}}";
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: a, endpoints: ["%s"] }, { name: b, endpoints: ["%s"] }]
            policies:
              - name: own
                budget: { key: route, balance: 0.01, prices: { "m*": { input: 1, cached-input: 0.5, output: 10 }, m-dear: { input: 2, output: 20 } } }
              - { name: team, budget: { key: "header:X-Team", amount: 0.002, per: year } }
              - { name: dearer, budget: { key: "header:X-Team", balance: 1, prices: { m: { input: 2, output: 20 } } } }
              - { name: mcp, mcp: {} }
              - { name: tools, budget: { key: route, balance: 1, tools: { search: 0.6, "free-*": 0 } } }
              - name: providers
                models: { routes: [{ model: m, to: [{ upstream: a }, { upstream: b, model: m-dear, base-path: /other }] }, { model: "m-*", to: b }] }
            routes: [{ name: r, to: a, policies: [%s], retry: { attempts: 2, on: [reset, 503] } }]
            """;

    private final LocalState state = new LocalState(InstantSource.system());
    private final List<Spending.Spend> spent = new CopyOnWriteArrayList<>();
    private final BudgetCounters counters =
            new BudgetCounters((_, _, spend) -> spent.add(spend), InstantSource.system());

    private TestGateway gateway(String first, String second, String policies) {
        return TestGateway.start(
                ports -> ports.with(PolicyStates.class, _ -> state).with(BudgetCounters.class, counters),
                DOCUMENT.formatted(first, second, policies));
    }

    private TestGateway gateway(TestBackend backend, String policies) {
        return gateway(backend.address(), backend.address(), policies);
    }

    private static String response(int status, String headers, String body) {
        return "HTTP/1.1 " + status + " X\r\n" + headers + "Content-Length: " + body.length() + "\r\n\r\n"
                + body.replace('\'', '"');
    }

    private static TestBackend backend(int status, String headers, String body) {
        return TestBackend.answering(_ -> response(status, headers, body));
    }

    private static WireClient send(WireClient client, String path, String body) {
        return send(client, path, "", body);
    }

    private static WireClient send(WireClient client, String path, String headers, String body) {
        return client.send("POST " + path + " HTTP/1.1\r\nHost: x\r\n" + headers
                + "Content-Type: application/json\r\nContent-Length: " + body.length() + "\r\n\r\n"
                + body.replace('\'', '"'));
    }

    private static WireMessage post(TestGateway gateway, String path, String body) {
        try (WireClient client = gateway.client()) {
            return send(client, path, body).answer();
        }
    }

    /** The client can have the whole response a moment before the reservation is settled. */
    private WireMessage postAndSettle(TestGateway gateway) {
        int before = spent.size();
        WireMessage response = post(gateway, CHAT, ASK);
        Await.until(() -> "a charge", () -> response.status() != 200 || spent.size() > before);
        return response;
    }

    private void awaitCharged(long amount) {
        Supplier<ClusterState.Sum> sum =
                () -> state.sum("r", Instant.MAX).toCompletableFuture().join();
        Await.until(
                () -> amount + " charged, not " + sum.get(),
                () -> sum.get().equals(new ClusterState.Sum(amount, amount, 0)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /chat/completions | {'usage':{'prompt_tokens':20,'completion_tokens':5,'prompt_tokens_details':{'cached_tokens':10}}}      | 65
            /chat/completions | {'usage':{'prompt_tokens':20,'completion_tokens':5,'total_tokens':30}}                                | 120
            /chat/completions | data: {'usage':null}~data: {'choices':[],'usage':{'prompt_tokens':20,'completion_tokens':5}}~          | 70
            /embeddings       | {'data':[],'usage':{'prompt_tokens':7,'total_tokens':7}}                                              | 7
            /responses        | data: {'response':{'usage':{'input_tokens':20,'output_tokens':1,'input_tokens_details':{'cache_write_tokens':8}}}}~ | 32
            /messages         | {'usage':{'input_tokens':2,'output_tokens':1,'cache_read_input_tokens':10,'cache_creation_input_tokens':12,'cache_creation':{'ephemeral_1h_input_tokens':8}}} | 38
            /messages         | data: {'message':{'usage':{'input_tokens':9,'output_tokens':1}}}~data: {'usage':{'output_tokens':4}}~ | 49
            /messages         | data: {'message':{'usage':{'input_tokens':9,'output_tokens':1}}}~data: {'delta':{}}~data: {'type':'error'}~ | 41242
            /chat/completions | {'usage':{'prompt_tokens':20,'completion_tokens':5,'new_tokens':1}}                                    | 41137
            /chat/completions | {'usage':{'prompt_tokens':50000,'completion_tokens':5,'new_tokens':1}}                                 | 50050
            /messages         | {'content':[],'usage':{'input_tokens':9,'output_tokens':0}} | 9
            /messages         | data: {'type':'message_start','message':{'usage':{'input_tokens':9}}}~data: {'usage':{'output_tokens':0}}~ | 9
            /messages         | data: {'delta':{'text':'a'}}~data: {'usage':{'input_tokens':9,'output_tokens':0}}~ | 41242
            /chat/completions | data: {'usage':{'prompt_tokens':20,'completion_tokens':1}}~data: {'error':'busy'}~ | 41137
            /responses        | data: {}~data: {'response':{'error':{'code':'a'},'usage':{'input_tokens':20,'output_tokens':5}}}~ | 70
            /messages         | {'usage':{'input_tokens':0,'output_tokens':5}} | 41242
            /chat/completions | data: {'choices':[{'delta':{'content':'a'}}]}~data: {'usage':{'prompt_tokens':20,'total_tokens':20}}~ | 41137
            /chat/completions | data: {'choices':[{'delta':{},'finish_reason':'content_filter'}]}~data: {'usage':{'prompt_tokens':20,'total_tokens':20}}~ | 20
            /chat/completions | {'choices':[{'text':'no usage'}]}                                                                     | 41137
            """)
    void chargesTheUsageOrElseTheWholeReservation(String path, String body, long cost) {
        String type = "Content-Type: " + (body.startsWith("data") ? "text/event-stream" : "application/json") + "\r\n";
        try (TestBackend backend = backend(200, type, body.replace("~", "\n\n"));
                TestGateway gateway = gateway(backend, "own")) {
            state.raise("r", 1_000_000, Instant.MAX, "room");

            assertThat(post(gateway, path, "{'model':'m'}").body())
                    .isEqualTo(body.replace("~", "\n\n").replace('\'', '"'));

            Await.until(() -> "a charge", () -> !spent.isEmpty());
            assertThat(spent).extracting(Spending.Spend::cost).containsExactly(cost);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n\n", "\r\n\r\n"})
    void aClientGetsNoUsageEventThatItDidNotRequest(String end) {
        String text = "data: {'choices':[{'delta':{}}],'usage':null}" + end;
        String usage = "data: {'choices': [], 'usage': {'prompt_tokens':20,'completion_tokens':5}}" + end;
        try (TestBackend backend =
                        backend(200, "Content-Type: text/event-stream\r\n", text + usage + "data: [DONE]" + end);
                TestGateway gateway = gateway(backend, "own")) {
            assertThat(post(gateway, CHAT, "{'model':'m','max_tokens':9,'stream':true}")
                            .body())
                    .isEqualTo(text.replace('\'', '"') + "data: [DONE]" + end);
            awaitCharged(70);
            assertThat(post(
                                    gateway,
                                    CHAT,
                                    "{'model':'m','max_tokens':9,'stream':true,'stream_options':{'include_usage':true}}")
                            .body())
                    .contains("prompt_tokens");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            application/json  | data: {}~data: {'choices':[],'usage':{'prompt_tokens':20,'completion_tokens':5}}~ | data: {}~ | 70
            text/plain        | data: {}~data: {'error':'busy'}~ | data: {}~data: {'error':'busy'}~ | 1215
            text/event-stream | data: null~data: [DONE]~ | {'usage':{'prompt_tokens':20,'completion_tokens':50}} | 2255
            text/event-stream | data: {}~data: {'choices':null,'usage':{'prompt_tokens':20,'completion_tokens':5}}~ | data: {}~ | 70
            text/event-stream | data: {}~data: {'usage':{'prompt_tokens':20,'completion_tokens':5}}~ | data: {}~ | 70
            text/event-stream | data: {}~data: {'error':'a','usage':{'prompt_tokens':20,'completion_tokens':5}}~ | data: {}~data: {'error':'a','usage':{'prompt_tokens':20,'completion_tokens':5}}~ | 70
            audio/pcm         | dada | dada | 1215
            application/json  | {'error':'busy'} | {'usage':{'prompt_tokens':20,'completion_tokens':50}} | 1040
            """)
    void aStreamIsKnownByItsContent(String type, String sent, String received, long cost) {
        try (TestBackend first = backend(200, "Content-Type: " + type + "\r\n", sent.replace("~", "\n\n"));
                TestBackend second = backend(200, "", USAGE);
                TestGateway gateway = gateway(first.address(), second.address(), "own, providers")) {
            assertThat(post(gateway, CHAT, "{'model':'m','max_tokens':100,'stream':true}")
                            .body())
                    .isEqualTo(received.replace("~", "\n\n").replace('\'', '"'));
            awaitCharged(cost);
        }
    }

    @Test
    void aClientThatLeavesPaysTheRealCost() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write(
                            "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nConnection: close\r\n\r\ndata: {}\n\n");
                    left.join();
                    connection
                            .write("data: " + USAGE.replace('\'', '"') + "\n\n")
                            .socket()
                            .close();
                });
                TestGateway gateway = gateway(backend, "own")) {
            WireClient client = send(gateway.client(), CHAT, ASK);
            client.head();
            client.reset();
            Await.until(() -> "the client is gone", () -> gateway.connections() == 0);
            left.complete(null);

            awaitCharged(520);
        }
    }

    /** Sends the start of a stream, and then waits for the future. */
    private static TestBackend stalling(CompletableFuture<Void> until) {
        return TestBackend.playing(connection -> {
            connection.request();
            connection.write(
                    "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\na\r\ndata: {}\n\n\r\n");
            until.join();
            connection.reset();
        });
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void aStreamThatTheProviderOrAStopCutsCountsInFull(boolean clientLeaves, boolean stops) {
        CompletableFuture<Void> cut = new CompletableFuture<>();
        try (TestBackend backend = stalling(cut);
                TestGateway gateway = gateway(backend, "own");
                WireClient client = gateway.client()) {
            send(client, CHAT, ASK).head();
            if (clientLeaves) {
                client.reset();
                Await.until(() -> "the client is gone", () -> gateway.connections() == 0);
            }
            if (stops) {
                gateway.plane().drain(Duration.ZERO).toCompletableFuture().join();
            } else {
                cut.complete(null);
            }

            awaitCharged(RESERVED);
            Await.until(() -> "the request is logged", () -> gateway.ended().size() == 1);
            cut.complete(null);
        }
    }

    @Test
    void aLostResponseCountsInFullAndIsNotRetried() {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    connection.reset();
                });
                TestGateway gateway = gateway(backend, "own")) {
            assertThat(post(gateway, CHAT, ASK).body()).contains("\"type\":\"api_error\"");

            awaitCharged(RESERVED);
            assertThat(backend.requests()).hasSize(1);
            Await.until(() -> "a charge", () -> !spent.isEmpty());
            assertThat(spent).extracting(Spending.Spend::unknown).containsExactly(1L);
        }
    }

    @Test
    void aRequestThatOneBudgetDeniesCostsNothingInTheOthers() {
        try (TestBackend backend = backend(200, "", USAGE);
                TestGateway gateway = gateway(backend, "own, team")) {
            assertThat(postAndSettle(gateway).status()).isEqualTo(200);
            assertThat(postAndSettle(gateway).status()).isEqualTo(200);
            WireMessage denied = post(gateway, CHAT, ASK);

            assertThat(denied.status()).isEqualTo(429);
            assertThat(denied.field("Retry-After")).isPresent();
            assertThat(denied.field("X-Should-Retry")).contains("false");
            assertThat(denied.body())
                    .contains(
                            "\"code\":\"insufficient_quota\"",
                            "can cost 0.001198, and 0.00096 are unspent in the budget team until");
            assertThat(post(gateway, "/v1/messages", ASK).body()).contains("\"type\":\"error\"", "billing_error");
            awaitCharged(1040);
        }
    }

    @ParameterizedTest
    @CsvSource({"300, 0", "502, 1198", "519, 0", "520, 1198", "528, 1198", "529, 0"})
    void anErrorCostsNothingUnlessAProxyOfTheProviderHasSentIt(int status, long cost) {
        try (TestBackend backend = backend(status, "", "{}");
                TestGateway gateway = gateway(backend, "own")) {
            assertThat(post(gateway, CHAT, ASK).status()).isEqualTo(status);

            Await.until(() -> "the request is logged", () -> gateway.ended().size() == 1);
            awaitCharged(cost);
        }
    }

    /** The budget has 10,000 millionths. */
    @ParameterizedTest
    @CsvSource({"8802, 8802, prompt_tokens", "8803, 8803, insufficient_quota", "8803, 8802, is reserved for requests"})
    void aRequestNeedsItsWholeReservation(long taken, long settled, String body) {
        reserve(settled).settle(settled);
        reserve(taken - settled);
        try (TestBackend backend = backend(200, "", USAGE);
                TestGateway gateway = gateway(backend, "own")) {
            WireMessage response = post(gateway, CHAT, ASK);

            assertThat(response.body()).contains(body);
            assertThat(response.field("Retry-After").isPresent()).isEqualTo(taken > settled);
            assertThat(counters.notices.rejections()).hasSize(response.status() == 200 ? 0 : 1);
        }
    }

    private ClusterState.Reservation reserve(long amount) {
        return state.reserve("r", amount, 10_000, Instant.MAX)
                .toCompletableFuture()
                .join()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"own, dearer", "dearer, own"})
    void reportsHaveTheChargeOfTheDearestBudget(String policies) {
        try (TestBackend backend = backend(200, "", USAGE);
                TestGateway gateway = gateway(backend, policies)) {
            postAndSettle(gateway);

            assertThat(spent).containsExactly(new Spending.Spend(1, 20, 0, 50, 1040, 0));
        }
    }

    @ParameterizedTest
    @CsvSource({"198, 0", "199, 1"})
    void aCostAboveTheReservationIsLogged(String input, int warnings) {
        try (Logged log = Logged.of(BudgetCounters.class.getName());
                TestBackend backend =
                        backend(200, "", USAGE.replace("50", "100").replace("20", input));
                TestGateway gateway = gateway(backend, "own")) {
            postAndSettle(gateway);
            gateway.awaitLoops();

            assertThat(log.lines()).hasSize(warnings);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    {'model':'m'}                   | 4096 | 1
                    {'model':'m'}                   | 4095 | 0
                    {'model':'m','max_tokens':4096} | 4096 | 0
                    {'model':'m','max_tokens':4096} | 0    | 0
                    """)
    void warnsIfItsOwnLimitHasCutAResponse(String request, String output, int warnings) {
        try (TestBackend backend = backend(200, "", USAGE.replace("50", output));
                TestGateway gateway = gateway(backend, "own")) {
            state.raise("r", 1_000_000, Instant.MAX, "room");
            post(gateway, CHAT, request);

            Await.until(() -> "a charge", () -> !spent.isEmpty());
            assertThat(counters.notices.warnings()).hasSize(warnings);
        }
    }

    /** Stands in for the portal, without which a gateway rejects webhooks. */
    private static final class Webhooks implements CoreModule {
        @Override
        public void addCoreFilters(CoreFilters filters, CoreGateway gateway) {
            filters.serves(Webhook.class);
        }
    }

    @Test
    void aBudgetIsReportedFromEightyPercentOn() {
        PolicyKind.register(new Webhooks());

        List<Thresholds.Use> uses = new CopyOnWriteArrayList<>();
        try (TestBackend backend = backend(200, "", USAGE.replace("50", "98"));
                TestGateway gateway = TestGateway.start(
                        ports -> ports.with(Thresholds.class, uses::add).with(BudgetCounters.class, counters),
                        DOCUMENT.formatted(backend.address(), backend.address(), "own")
                                + "webhooks: [{ name: list }]")) {
            IntStream.range(0, 10).forEach(_ -> postAndSettle(gateway));

            assertThat(uses)
                    .extracting(use -> use.used() + " " + use.exhausted())
                    .containsExactly("8000 false", "9000 false", "9000 true");
        }
    }

    @Test
    void whatHasNoPriceOrNoBoundIsNotSent() {
        try (TestBackend backend = backend(200, "", USAGE);
                TestGateway gateway = gateway(backend, "own");
                WireClient client = gateway.client()) {
            assertThat(post(gateway, CHAT, "{'model':'other'}").body()).contains("no_price", "model other");
            assertThat(post(gateway, "/v1/images/generations", ASK).body()).contains("no_price", "per-image");
            assertThat(post(gateway, "/v1/files", ASK).body()).contains("no_price", "other-operations");
            assertThat(post(gateway, "/v1/responses;/messages/count_tokens", ASK)
                            .status())
                    .isEqualTo(403);
            assertThat(post(gateway, CHAT, "{'model':'m','user':'" + "a".repeat(100_000) + "','web_search_options':{}}")
                            .body())
                    .contains("unbounded_cost", "web_search_options", "allow-unbounded");
            assertThat(backend.requests()).isEmpty();

            assertThat(client.get("/v1/models").status()).isEqualTo(200);
            assertThat(post(gateway, "/v1/messages/count_tokens", ASK).status()).isEqualTo(200);
            awaitCharged(0);
        }
    }

    @Test
    void callsOfToolsHaveAFixedPrice() {
        try (TestBackend backend = backend(200, "Content-Type: application/json\r\n", "{}");
                TestGateway gateway = gateway(backend, "mcp, tools");
                WireClient client = gateway.client()) {
            UnaryOperator<String> call = tool -> {
                String body = "{'jsonrpc':'2.0','id':1,'method':'tools/call','params':{'name':'" + tool + "'}}";
                return send(client, "/mcp", body).answer().body();
            };

            assertThat(call.apply("search")).isEqualTo("{}");
            assertThat(call.apply("search")).contains("jsonrpc", "The budget does not cover");
            assertThat(call.apply("free-1")).isEqualTo("{}");
            assertThat(call.apply("other")).contains("no price for this tool");
            awaitCharged(600_000);
        }
    }

    @ParameterizedTest
    @CsvSource({"402, 0", "429, 0", "500, 0", "529, 0", "504, 1198"})
    void theNextProviderIsTriedAtItsOwnPrice(int status, long costOfFirst) {
        try (TestBackend first = backend(status, "Retry-After: 600\r\n", "{}");
                TestBackend second = backend(200, "", USAGE);
                TestGateway gateway = gateway(first.address(), second.address(), "own, providers")) {
            assertThat(post(gateway, CHAT + "?q=1", ASK).status()).isEqualTo(200);
            assertThat(second.request().target()).isEqualTo("/other/chat/completions?q=1");
            assertThat(second.request().body()).isEqualTo("{\"model\":\"m-dear\",\"max_tokens\":100}");
            awaitCharged(costOfFirst + 1040);

            assertThat(post(gateway, CHAT, ASK).status()).isEqualTo(200);
            assertThat(first.requests()).as("it has asked for a pause").hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            200 | 200 | : wait~data: {'type':'message_start','message':{'usage':{'input_tokens':9}}}~data: {'type':'error','error':{'type':'overloaded_error'}}~
            200 | 200 | data: {'error':{'type':'invalid_request_error','code':'rate_limit_exceeded'}}~
            200 | 200 | data:~data: {'error':{'type':'invalid_request_error','code':'server_is_overloaded'}}~
            200 | 200 | {'error':{'code':502}}
            400 | 200 | {'error':{'type':'invalid_request_error','message':'Your credit balance is too low to access the API.'}}
            200 | 400 | data: {'type':'error','code':'context_length_exceeded','message':'too long'}~
            400 | 400 | {'error':{'type':'invalid_request_error','message':'too long'}}
            """)
    void aFailureThatTheStatusHidesCostsNothing(int sent, int status, String body) {
        String type = "Content-Type: " + (body.contains("~") ? "text/event-stream" : "application/json") + "\r\n";
        try (TestBackend first = backend(sent, type, body.replace("~", "\n\n"));
                TestBackend second = backend(200, "", USAGE);
                TestGateway gateway = gateway(first.address(), second.address(), "own, providers");
                TestGateway alone = gateway(first, "own")) {
            WireMessage response = post(gateway, CHAT, ASK);

            assertThat(response.status()).isEqualTo(status);
            assertThat(response.body()).contains(status == 200 ? "prompt_tokens" : "too long");
            assertThat(post(alone, CHAT, ASK).body())
                    .isEqualTo(body.replace("~", "\n\n").replace('\'', '"'));
            Await.until(() -> "the request is logged", () -> alone.ended().size() == 1);
            awaitCharged(status == 200 ? 1040 : 0);
        }
    }

    @Test
    void aStreamPassesFromItsFirstOutputOnAndACutBeforeThatCostsItsReservation() {
        CompletableFuture<Void> cut = new CompletableFuture<>();
        try (TestBackend first = TestBackend.playing(connection -> {
                    connection.request();
                    connection.write(
                            "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n3\r\n:\n\n\r\n");
                    connection.socket().close();
                });
                TestBackend second = stalling(cut);
                TestGateway gateway = gateway(first.address(), second.address(), "own, providers");
                TestGateway reversed = gateway(second.address(), first.address(), "providers");
                WireClient client = gateway.client();
                WireClient other = reversed.client()) {
            assertThat(send(client, CHAT, ASK).head().field("Weir-Model")).contains("m-dear");
            assertThat(send(other, CHAT, ASK).head().status()).isEqualTo(200);

            assertThat(spent).extracting(Spending.Spend::cost).containsExactly(RESERVED);
            cut.complete(null);
        }
    }

    @Test
    void aPauseAfter429IsOnlyForTheKeyThatHasCausedIt() {
        try (TestBackend backend = TestBackend.answering(
                        request -> request.values("Authorization").contains("Bearer poor")
                                ? response(429, "Retry-After: 3600\r\n", "{}")
                                : response(200, "", USAGE));
                TestGateway gateway = gateway(backend, "providers");
                WireClient client = gateway.client()) {
            UnaryOperator<String> ask =
                    key -> send(client, CHAT, "Authorization: Bearer " + key + "\r\n", "{'model':'m-1'}")
                            .answer()
                            .body();

            assertThat(ask.apply("poor")).isEqualTo("{}");
            assertThat(ask.apply("rich")).contains("prompt_tokens");
            assertThat(ask.apply("poor")).contains("providers_paused");
        }
    }

    @Test
    void theResponseAndTheLogHaveModelTokensAndCost() {
        List<ModelUse> logged = new CopyOnWriteArrayList<>();
        try (TestBackend first = backend(504, "", "{}");
                TestBackend second = backend(200, "Weir-Cost: 0\r\n", "{'model':'m-dear-1'," + USAGE.substring(1));
                TestGateway gateway = gateway(first.address(), second.address(), "own, providers")) {
            gateway.observe(exchange -> logged.add(exchange.model));

            WireMessage response = post(gateway, CHAT, ASK);

            assertThat(Stream.of("Model", "Input-Tokens", "Cached-Tokens", "Output-Tokens", "Cost")
                            .flatMap(name -> response.values("Weir-" + name).stream()))
                    .containsExactly("m-dear", "20", "0", "50", "0.002238");
            Await.until(() -> "the request is logged", () -> !logged.isEmpty());
            assertThat(logged)
                    .containsExactly(new ModelUse("openai", "chat", "m-dear", "m-dear-1", 20, 0, 50, RESERVED + 1040));
        }
    }

    @Test
    void noOtherProviderIsTriedForAClientThatHasLeft() {
        CompletableFuture<Void> left = new CompletableFuture<>();
        try (TestBackend first = TestBackend.playing(connection -> {
                    connection.request();
                    left.join();
                    connection.write(response(500, "", "{}")).waitForTheEnd();
                });
                TestBackend second = backend(200, "", USAGE);
                TestGateway gateway = gateway(first.address(), second.address(), "own, providers")) {
            WireClient client = send(gateway.client(), CHAT, ASK);
            Await.until(() -> "the request is sent", () -> !first.requests().isEmpty());
            client.reset();
            Await.until(() -> "the client is gone", () -> gateway.connections() == 0);
            left.complete(null);

            Await.until(() -> "the request is logged", () -> gateway.ended().size() == 1);
            assertThat(second.requests()).isEmpty();
            awaitCharged(0);
        }
    }

    @Test
    void saysThatNoReservationCouldBeStored() {
        ClusterState cutOff = (ClusterState) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterState.class},
                (_, method, arguments) -> method.getName().equals("reserve")
                        ? CompletableFuture.failedFuture(new IllegalStateException())
                        : method.invoke(state, arguments));
        try (TestBackend backend = backend(200, "", USAGE);
                TestGateway gateway = TestGateway.start(
                        ports -> ports.with(PolicyStates.class, _ -> cutOff).with(BudgetCounters.class, counters),
                        DOCUMENT.formatted(backend.address(), backend.address(), "own"))) {
            WireMessage response = post(gateway, CHAT, ASK);

            assertThat(response.status()).isEqualTo(503);
            assertThat(response.body())
                    .contains("undecided", "could not be reserved")
                    .doesNotContain("in time");
        }
    }

    @Test
    void anUnreachableProviderCostsNothing() {
        try (TestBackend second = backend(200, "", USAGE);
                TestGateway gateway =
                        gateway("127.0.0.1:" + Ports.lasting(1).getFirst(), second.address(), "own, providers")) {
            assertThat(post(gateway, CHAT, ASK).status()).isEqualTo(200);

            awaitCharged(1040);
        }
    }

    @Test
    void theLastProvidersErrorIsTheResponseUntilAllHavePaused() {
        try (TestBackend first = backend(429, "Retry-After: 600\r\n", "first");
                TestBackend second = backend(503, "Retry-After: 300\r\n", "second");
                TestGateway gateway = gateway(first.address(), second.address(), "own, providers")) {
            assertThat(post(gateway, CHAT, ASK).body()).isEqualTo("second");
            WireMessage paused = post(gateway, CHAT, ASK);

            assertThat(paused.body()).contains("providers_paused");
            assertThat(Integer.parseInt(paused.field("Retry-After").orElseThrow()))
                    .isBetween(1, 301);
            assertThat(post(gateway, CHAT, "{'model':'x'}").body()).contains("model_not_found");
            awaitCharged(0);
        }
    }

    @Test
    void aClientsMistakeIsNotSentToAnotherProvider() {
        try (TestBackend first = backend(400, "", "mistake");
                TestBackend second = backend(200, "", USAGE);
                TestGateway gateway = gateway(first.address(), second.address(), "providers")) {
            assertThat(post(gateway, CHAT, ASK).body()).isEqualTo("mistake");
            assertThat(second.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            balance: 0.01,   | balance: 0.0000001,   | at most 12 digits before the point and 6 after it
            balance: 0.01,   | balance: 1, per: day, | cannot be combined with amount, per and zone
            cached-input     | cached                | cached-input
            own, providers   | team                  | the budget "team" has no prices
            model: m-dear,   | model: dear,          | no price for the model dear
            model: m-dear,   | model: m-*,           | ends in *, but the route's model does not
            output: 20 }     | output: 20, factors: { default: 2 } } | is not the name of another tier
            output: 20 }     | output: 20, long-context: [{ above: 9, input: 1 }] } | output
            output: 20 }     | output: 20, max-input: 9, long-context: [{ above: 9, input: 1, output: 1 }] } | is not above the start of long-context
            per: year }      | per: year, amounts: { a: 1 } } | needs one key whose values are names
            upstream: b      | upstream: c           | "c"
            to: a,           | to: a, request-headers: { set: { A: { from: "env:KEY" } } }, | secret headers to all its providers
            """)
    void mistakesAreNamed(String from, String to, String message) {
        String document = DOCUMENT.formatted("a:1", "b:1", "own, providers").replace(from, to);

        assertThatThrownBy(() -> ConfigReader.read(document, "test.yaml").orThrow())
                .hasMessageContaining(message);
    }
}
