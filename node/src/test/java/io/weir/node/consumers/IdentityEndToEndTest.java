package io.weir.node.consumers;

import static io.weir.node.testkit.NeedsFeature.Feature.PORTAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.NeedsFeature;
import io.weir.node.testkit.RsaKeys;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCli;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** A name passes from one customer to another on a real node. Each request for a model costs 1. */
@Tag("cluster")
@NeedsFeature(PORTAL)
@ExtendWith(RsaKeys.ForProduct.class)
class IdentityEndToEndTest {
    private static final String JSON = "application/json";
    private static final String FORMER = "acme \\(former [0-9a-f]{12}\\)";
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            webhooks: [{ name: listed, events: [quota.exhausted, consumer.*] }]
            policies:
              - { name: login, authenticate: { any-of: [{ api-key: { header: X-Key } }, { jwt: { issuer: "https://weir/oauth" } }], failure-limit: off } }
              - { name: calls, rate-limit: { key: consumer, quota: { requests: 2, per: year } } }
              - { name: prepaid, budget: { key: consumer, balance: 10, prices: { m: { input: 0, output: 10000 } } } }
            upstreams: [{ name: backend, endpoints: ["@BACKEND@"], sticky: { key: consumer } }]
            apis:
              - name: shop
                path: /shop
                versioning: { by: "header:X-Version" }
                policies: [login]
                versions: [{ name: v1, to: backend, default: true }]
            routes:
              - { name: chat, match: { path: /v1/chat/completions }, policies: [login, calls, prepaid], to: backend }
              - { name: ping, match: { path: /ping }, policies: [login], respond: { status: 200 } }
              - { name: oauth, match: { path: /oauth/token }, token-endpoint: { issuer: "https://weir/oauth" } }
            consumers:
            """;

    @TempDir
    private Path folder;

    @SuppressWarnings("NullAway.Init")
    private EmbeddedCluster cluster;

    private final String since = "from=" + LocalDate.now(ZoneOffset.UTC).minusDays(1);
    private String document = "";

    @Test
    void theNextHolderOfANameInheritsNothing() throws IOException {
        String usage = "{\"usage\":{\"prompt_tokens\":1,\"completion_tokens\":100}}";
        String response = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: " + usage.length()
                + "\r\n\r\n" + usage;
        try (TestBackend backend = TestBackend.answering(_ -> response)) {
            document = DOCUMENT.replace("@BACKEND@", backend.address());
            try (EmbeddedCluster started =
                    EmbeddedCluster.start(folder.resolve("cluster"), 1, document + configured("cus_7"))) {
                cluster = started;
                String token = useAndDelete();
                giveTheNameToAnother(token);
                reportBothApart();
                returnAndRestore(token);
                warnOfWhatAConfiguredConsumerInherits();
            }
        }
    }

    /** Returns an access token. */
    private String useAndDelete() {
        put("cus_1");
        assertThat(topUp("acme", "5", "pay-1").at("/budget/left").asString()).isEqualTo("15.00");
        assertThat(topUp("acme", "5", "pay-1").path("repeated").asBoolean()).isTrue();
        assertThat(List.of(chat("acme"), chat("acme"), chat("acme"))).containsExactly(200, 200, 429);
        assertThat(status("/shop/a", "X-Key: acme")).isEqualTo(200);
        awaitBudget("acme", "amount 15.00, added 5.00, spent 2.00");
        // The search for the first key takes a random time, which on a busy machine can be longer than a request waits.
        Await.until(() -> "a signing key", () -> status("/oauth/.well-known/jwks.json", "Accept: */*") == 200);
        String token = json(post(
                                "/oauth/token",
                                "Content-Type: application/x-www-form-urlencoded",
                                "grant_type=client_credentials&client_id=acme&client_secret=acme")
                        .body())
                .path("access_token")
                .asString();
        send("PATCH", "/v1/consumers/acme", "{\"plan\":\"gold\"}");

        assertThat(status("/ping", "Authorization: Bearer " + token)).isEqualTo(200);
        assertThat(used()).isEqualTo(2);
        awaitRecorded(6);
        // This report also brings the usage up to date from which the next one selects its consumers.
        assertThat(requests("acme")).isEqualTo(6);
        assertThat(get("/v1/limits/consumers").at("/limits/0/limit/quota/used").asInt())
                .isEqualTo(2);
        assertThat(get("/v1/consumers").toString() + get("/v1/consumers/acme")).doesNotContain("\"id\"");
        awaitExhausted(1);

        send("DELETE", "/v1/consumers/acme", "");
        assertThat(consumers("/v1/usage/consumers?" + since)).containsExactly("acme");
        assertThat(requests("acme")).isEqualTo(6);
        return token;
    }

    /** It has the same API key, too. */
    private void giveTheNameToAnother(String token) {
        put("cus_2");

        awaitBudget("acme", "amount 10.00, added 0.00, spent 0.00");
        assertThat(used()).isZero();
        assertThat(requests("acme")).isZero();
        assertThat(get("/v1/consumers/acme/keys").at("/keys/0/lastUsed").asString())
                .isEmpty();
        assertThat(get("/v1/spend?consumer=acme&" + since).path("rows")).isEmpty();
        assertThat(get("/v1/limits/consumers").path("limits")).isEmpty();
        assertThat(status("/ping", "Authorization: Bearer " + token)).isEqualTo(401);

        assertThat(List.of(chat("acme"), chat("acme"), chat("acme"))).containsExactly(200, 200, 429);
        awaitExhausted(2);
        weir(0, "limit reset calls acme --yes");
        assertThat(chat("acme")).isEqualTo(200);
        awaitBudget("acme", "amount 10.00, added 0.00, spent 3.00");
        awaitRecorded(4);
    }

    private void reportBothApart() {
        JsonNode bill = get("/v1/usage/consumers?limit=1&" + since);
        String former = bill.findValuesAsString("consumer").stream()
                .filter(name -> name.matches(FORMER))
                .findFirst()
                .orElseThrow();

        assertThat(bill.findValuesAsString("requests")).containsExactlyInAnyOrder("6", "4");
        assertThat(bill.path("next").asString()).isEmpty();
        assertThat(List.of(requests(former), requests("acme"))).containsExactly(6, 4);
        assertThat(consumers("/v1/usage?by=consumer&outcome=forwarded")).containsExactlyInAnyOrder("acme", former);
        Await.until(
                () -> "all spending",
                () -> get("/v1/spend?by=consumer&" + since)
                        .path("rows")
                        .findValuesAsString("cost")
                        .equals(List.of("3.00", "2.00")));
        assertThat(consumers("/v1/spend?by=consumer&" + since)).containsExactly("", "acme", former);
        assertThat(get("/v1/apis/shop/versions").at("/versions/0/callers").findValuesAsString("name"))
                .containsExactly(former);
        assertThat(get("/v1/sessions?upstream=backend").findValuesAsString("key"))
                .containsExactlyInAnyOrder("acme", former);
        assertThat(get("/v1/logs?consumer=acme").toString()).contains("\"acme\"");
        assertThat(cluster.get(0, "/metrics")).contains("consumer=\"acme\"").doesNotContain("\u001f");
    }

    private void returnAndRestore(String token) {
        weir(0, "backup saved");
        send("DELETE", "/v1/consumers/acme", "");
        put("cus_1");
        assertThat(used()).isEqualTo(2);
        awaitBudget("acme", "amount 15.00, added 5.00, spent 2.00");
        assertThat(status("/ping", "Authorization: Bearer " + token)).isEqualTo(200);

        weir(0, "restore saved --yes");
        awaitBudget("acme", "amount 10.00, added 0.00, spent 3.00");

        send("DELETE", "/v1/consumers/acme", "");
        put("cus_1");
        awaitBudget("acme", "amount 15.00, added 5.00, spent 2.00");
        assertThat(get("/v1/usage/consumers?after=acme&" + since).path("rows")).isEmpty();
    }

    private void warnOfWhatAConfiguredConsumerInherits() throws IOException {
        String warning = "warning: the consumer \"old\" inherits what is kept under its name: a count of the quota"
                + " calls, spending of the budget prepaid, a top-up of the budget prepaid, usage.";
        topUp("old", "1", "pay-2");
        assertThat(chat("old")).isEqualTo(200);
        awaitBudget("old", "amount 11.00, added 1.00, spent 1.00");
        assertThat(get("/v1/usage/consumers?limit=1&" + since).path("next").asString())
                .isEqualTo("acme");

        assertThat(weir(1, "diff " + file(configured("cus_7") + "  - { name: fresh }\n")))
                .doesNotContain("inherit");
        assertThat(weir(1, "diff " + file(configured("cus_8")))).contains(warning);
        weir(0, "apply --yes " + file("  - { name: fresh }\n"));
        assertThat(weir(2, "apply " + file(configured("cus_8")))).contains(warning, "nothing was changed");
        assertThat(weir(2, "apply --yes " + file(configured("cus_8")))).contains("--accept old");
        assertThat(weir(0, "apply --yes --accept old " + file(configured("cus_8"))))
                .containsOnlyOnce(warning);

        weir(0, "consumer move old");
        awaitBudget("old", "amount 11.00, added 1.00, spent 1.00");
    }

    private static String configured(String externalId) {
        return "  - { name: old, external-id: %s, api-keys: [{ sha256: \"%s\" }] }\n"
                .formatted(externalId, Sha256.hex("old"));
    }

    private String file(String consumers) throws IOException {
        Files.writeString(folder.resolve("main.yaml"), cluster.document(document + consumers));
        return "main.yaml";
    }

    private void put(String externalId) {
        send(
                "PUT",
                "/v1/consumers/acme",
                "{\"external-id\":\"%s\",\"api-keys\":[{\"sha256\":\"%s\"}]}"
                        .formatted(externalId, Sha256.hex("acme")));
    }

    private JsonNode topUp(String key, String amount, String id) {
        return send(
                "POST",
                "/v1/budgets/prepaid/top-ups",
                "{\"key\":\"%s\",\"amount\":\"%s\",\"id\":\"%s\"}".formatted(key, amount, id));
    }

    /** A node reports what it has spent a moment later. */
    private void awaitBudget(String key, String expected) {
        Await.until(() -> expected + ", not " + budget(key), () -> budget(key).equals(expected));
    }

    private String budget(String key) {
        JsonNode budget = get("/v1/budgets?key=" + key).at("/budgets/0");
        assertThat(budget.path("key").asString()).isEqualTo(key);
        return "amount %s, added %s, spent %s"
                .formatted(
                        budget.path("amount").asString(),
                        budget.path("added").asString(),
                        budget.path("spent").asString());
    }

    private void awaitExhausted(int count) {
        Await.until(
                () -> count + " events for a used quota",
                () -> get("/v1/consumer-events").findValuesAsString("type").stream()
                                .filter("quota.exhausted"::equals)
                                .count()
                        == count);
    }

    private int used() {
        return get("/v1/limits?policy=calls&key=acme").at("/quota/used").asInt(-1);
    }

    /** A request is recorded after its response is sent. */
    private void awaitRecorded(int count) {
        Await.until(() -> count + " requests of acme are recorded", () -> requests("acme") >= count);
    }

    private int requests(String consumer) {
        return get("/v1/usage?consumer=" + URLEncoder.encode(consumer, StandardCharsets.UTF_8))
                .at("/total/requests")
                .asInt(-1);
    }

    private List<String> consumers(String report) {
        return get(report).findValuesAsString("consumer");
    }

    private JsonNode get(String path) {
        return send("GET", path, "");
    }

    /** No response has the separator of a key. */
    private JsonNode send(String method, String path, String body) {
        HttpResponse<String> response = cluster.send(0, method, path, JSON, body);
        assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
        assertThat(response.body()).doesNotContainIgnoringCase("\\u001f");
        return json(response.body());
    }

    private static JsonNode json(String text) {
        return DataFormat.JSON.mapper().readTree(text);
    }

    private int chat(String key) {
        return post(
                        "/v1/chat/completions",
                        "X-Key: " + key + "\r\nContent-Type: " + JSON,
                        "{\"model\":\"m\",\"max_tokens\":100}")
                .status();
    }

    private WireMessage post(String path, String headers, String body) {
        try (WireClient client = client()) {
            return client.send("POST " + path + " HTTP/1.1\r\nHost: weir\r\n" + headers + "\r\nContent-Length: "
                            + body.length() + "\r\n\r\n" + body)
                    .answer();
        }
    }

    private int status(String path, String header) {
        try (WireClient client = client()) {
            return client.get(path, header + "\r\n").status();
        }
    }

    private WireClient client() {
        return new WireClient(new InetSocketAddress("127.0.0.1", cluster.dataPort(0)));
    }

    private String weir(int status, String line) {
        return TestCli.run(cluster, folder, folder.resolve("cluster/admin-token"), status, line);
    }
}
