package io.weir.node.models;

import static io.weir.node.testkit.JsonText.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who may use which model, and how teams share budgets. A request for {@code cheap} costs 0.10. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
class ModelAccessTest {
    private static final String DOCUMENT = """
            weir: 1
            defaults: { currency: EUR }
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: a, endpoints: ["%s"] }]
            consumers:
              - { name: ann, groups: [staff, team-red], metadata: { unit: lab }, plan: free, api-keys: [{ sha256: "%s" }] }
              - { name: bob, groups: [team-red], metadata: { unit: shop }, plan: free, api-keys: [{ sha256: "%s" }] }
              - { name: cy, groups: [team-blue], metadata: { unit: lab }, api-keys: [{ sha256: "%s" }] }
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }] } }
              - name: providers
                models:
                  routes:
                    - { model: cheap, to: a }
                    - { model: dear, to: [{ upstream: a, model: x-2, base-path: /other }] }
                    - { model: "vendor/*", to: [{ upstream: a, model: "x-*" }] }
                  plans: [{ name: free, models: [cheap] }]
                  consumers: [{ name: bob, models: [cheap, dear, vendor/1] }]
              - name: prices
                budget:
                  key: all
                  amount: unlimited
                  per: year
                  prices: { cheap: { input: 0, output: 0, per-request: 0.1 }, x-1: { input: 1, output: 1 }, x-2: { input: 1, output: 1, per-image: { "*": 0.04 } } }
              - { name: by-group, budget: { key: "group:team-*", amount: 0.2, per: year } }
              - { name: by-unit, budget: { key: "metadata:unit", amount: 0.1, per: year, amounts: { lab: 0.3 } } }
              - { name: by-name, budget: { key: consumer, balance: 0, plans: [{ name: free, amount: 0.1 }], amounts: { ann: 0.2 } } }
            routes: [{ name: r, to: a, policies: [keys, %s] }]
            """;
    private static final String LIST =
            "{'object':'list','data':[{'id':'x-1'},{'id':'x-9'},{'id':'vendor/2'},{'id':'vendor/9'}]}";

    private final TestBackend backend = TestBackend.answering(request -> TestBackend.ok(
            (request.target().contains("/models") ? LIST : "{'usage':{'prompt_tokens':1}}").replace('\'', '"')));

    @AfterEach
    void stop() {
        backend.close();
    }

    private TestGateway gateway(String policies) {
        return TestGateway.start(DOCUMENT.formatted(
                backend.address(), Hashes.sha256("ann"), Hashes.sha256("bob"), Hashes.sha256("cy"), policies));
    }

    private static WireMessage post(TestGateway gateway, String key, String path, String body) {
        try (WireClient client = gateway.client()) {
            return client.send("POST " + path + " HTTP/1.1\r\nHost: x\r\nX-Key: " + key + "\r\nContent-Length: "
                            + body.length() + "\r\n\r\n" + body.replace('\'', '"'))
                    .answer();
        }
    }

    private static WireMessage ask(TestGateway gateway, String key, String model) {
        return post(gateway, key, "/v1/chat/completions", "{'model':'" + model + "'}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            providers, prices | ann | cheap
            providers, prices | bob | cheap dear vendor/1
            providers, prices | cy  | cheap dear vendor/2
            providers         | cy  | cheap dear vendor/2 vendor/9
            prices            | cy  | x-1
            """)
    void listsTheModelsThatTheCallerMayUse(String policies, String key, String models) {
        try (TestGateway gateway = gateway(policies);
                WireClient client = gateway.client()) {
            WireMessage list = client.get("/v1/models", "X-Key: " + key + "\r\n");

            assertThat(String.join(" ", json(list.body()).path("data").findValuesAsString("id")))
                    .isEqualTo(models);
            assertThat(list.field("Cache-Control")).contains("private, no-store");
            client.send("GET /v1/models HTTP/1.1\r\nHost: a\r\nX-Key: " + key
                    + "\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n");
            assertThat(client.answer().body()).as("empty chunks are no body").isEqualTo(list.body());
            assertThat(models.split(" "))
                    .allSatisfy(model ->
                            assertThat(ask(gateway, key, model).status()).isEqualTo(200));
        }
    }

    @Test
    void laterPagesDoNotRepeatTheModelsOfThePolicy() {
        try (TestGateway gateway = gateway("providers");
                WireClient client = gateway.client()) {
            WireMessage page = client.get("/v1/models?after_id=a", "X-Key: cy\r\n");

            assertThat(json(page.body()).path("data").findValuesAsString("id")).containsExactly("vendor/2", "vendor/9");
        }
    }

    @Test
    void filtersAListThatIsAnArray() {
        try (TestBackend provider = TestBackend.answering(_ -> TestBackend.ok("[{\"id\":\"x-1\"},{\"id\":\"x-9\"}]"));
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(
                        provider.address(),
                        Hashes.sha256("ann"),
                        Hashes.sha256("bob"),
                        Hashes.sha256("cy"),
                        "prices"));
                WireClient client = gateway.client()) {
            assertThat(client.get("/v1/models", "X-Key: cy\r\n").body()).isEqualTo("[{\"id\":\"x-1\"}]");
        }
    }

    @Test
    void otherModelsAreRejected() {
        try (TestGateway gateway = gateway("providers, prices")) {
            assertThat(ask(gateway, "ann", "dear").body()).contains("model_not_allowed");
            assertThat(ask(gateway, "bob", "vendor/2").status()).isEqualTo(403);
            assertThat(post(gateway, "ann", "/v1/images/generations", "{'model':'dear'}")
                            .body())
                    .contains("model_not_allowed");
            assertThat(backend.requests()).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            403 | 'models':['cheap','dear']
            403 | 'fallbacks':[{'model':'dear'}]
            403 | 'fallbacks':[{'cheap':['dear']}]
            403 | 'tools':[{'type':'advisor_20260301','model':'dear'}]
            200 | 'models':['cheap'],'fallbacks':[{'stop':['a'],'model':'cheap'}]
            200 | 'messages':[{'role':'assistant','model':'dear'}]
            """)
    void fallbacksAndToolsNeedAllowedModels(int status, String fields) {
        try (TestGateway gateway = gateway("providers")) {
            String body = "{'model':'cheap'," + fields + "}";

            assertThat(post(gateway, "ann", "/v1/messages", body).status()).isEqualTo(status);
            assertThat(post(gateway, "cy", "/v1/messages", body).status()).isEqualTo(200);
        }
    }

    @Test
    void everyOperationGetsTheProvidersNameAndPath() {
        try (TestGateway gateway = gateway("providers, prices")) {
            ask(gateway, "cy", "vendor/1");
            WireMessage image = post(gateway, "cy", "/v1/images/generations", "{'model':'dear'}");
            post(gateway, "cy", "/v1beta/models/dear:streamGenerateContent?alt=sse", "{'contents':[]}");

            assertThat(image.status()).isEqualTo(200);
            assertThat(backend.requests())
                    .map(request -> request.target() + " " + request.body().replace('"', '\''))
                    .containsExactly(
                            "/v1/chat/completions {'model':'x-1','max_completion_tokens':4096}",
                            "/other/images/generations {'model':'x-2'}",
                            "/other/models/x-2:streamGenerateContent?alt=sse {'contents':[],'generationConfig':{'maxOutputTokens':4096}}");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "by-group, ann bob ann cy cy cy,  200 200 429 200 200 429",
        "by-unit,  bob bob ann cy cy ann, 200 429 200 200 200 429",
        "by-name,  ann ann ann bob bob cy, 200 200 429 200 429 429"
    })
    void teamsAndSingleConsumersHaveTheirAmounts(String policy, String keys, String statuses) {
        try (TestGateway gateway = gateway("prices, " + policy)) {
            List<WireMessage> responses = Stream.of(keys.split(" "))
                    .map(key -> ask(gateway, key, "cheap"))
                    .toList();

            assertThat(responses.stream().map(response -> "" + response.status()))
                    .containsExactly(statuses.split(" "));
            assertThat(responses.get(5).body())
                    .contains("can cost 0.10 EUR, and 0.00 EUR are unspent in the budget " + policy);
        }
    }

    @Test
    void theListComesFromTheBasePathOfTheProviderOfAllModels() {
        String document = DOCUMENT.formatted(
                        backend.address(), Hashes.sha256("ann"), Hashes.sha256("bob"), Hashes.sha256("cy"), "providers")
                .replace("{ model: cheap, to: a }", "{ model: \"*\", to: [{ upstream: a, base-path: /openai/v1 }] }");
        try (TestGateway gateway = TestGateway.start(document);
                WireClient client = gateway.client()) {
            assertThat(client.send("GET /v1/models?limit=5 HTTP/1.1\r\nHost: x\r\nX-Key: cy\r\n\r\n")
                            .answer()
                            .body())
                    .contains("x-9", "dear");
            assertThat(backend.request().target()).isEqualTo("/openai/v1/models?limit=5");
        }
    }

    @Test
    void aClientsKeyReachesOnlyTheFirstProviderOfItsModel() {
        try (TestBackend first = TestBackend.answering(_ -> "HTTP/1.1 503 X\r\nContent-Length: 0\r\n\r\n");
                TestBackend second = TestBackend.saying("{}");
                TestGateway own = TestGateway.start("""
                        weir: 1
                        listeners: [{ name: public, address: "127.0.0.1:0" }]
                        upstreams: [{ name: first, endpoints: ["%s"] }, { name: second, endpoints: ["%s"] }]
                        policies: [{ name: m, models: { routes: [{ model: m, to: [{ upstream: first }, { upstream: second }] }] } }]
                        routes: [{ name: r, policies: [m], to: first }]
                        """.formatted(first.address(), second.address()));
                WireClient client = own.client()) {
            client.send(
                            "POST /v1/chat/completions?key=mine HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer mine\r\n"
                                    + "X-Goog-Api-Key: mine\r\nContent-Type: application/json\r\nContent-Length: 13\r\n\r\n{\"model\":\"m\"}")
                    .answer();

            assertThat(first.request().fields()).contains("Authorization: Bearer mine", "X-Goog-Api-Key: mine");
            assertThat(second.request().target() + second.request().fields()).doesNotContain("mine");
        }
    }
}
