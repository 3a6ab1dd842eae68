package io.weir.node.explain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.EmbeddedCluster;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.admin.ExplainReport;
import io.weir.protocol.admin.WhatIfReport;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.ObjectMapper;

/** Explanations, replays, resets and registrations, compared with what two real nodes do. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("cluster")
class ExplainEndToEndTest {
    private static final ObjectMapper JSON = DataFormat.JSON.mapper();
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:@PORT@" }]
            upstreams:
              - { name: app, endpoints: ["%1$s"] }
              - { name: pool, endpoints: [{ address: "%1$s", backup: true }] }
            consumers:
              - { name: acme, api-keys: [{ sha256: "%2$s" }] }
              - { name: beta, api-keys: [{ sha256: "%3$s" }] }
            policies:
              - { name: keys, authenticate: { any-of: [{ api-key: { query: key } }] } }
              - { name: two, rate-limit: { key: [consumer, route], rate: 2/d } }
              - { name: stored, cache: {} }
              - { name: signed, rewrite: { request: { query: { set: { api_key: s3cret } } } } }
              - { name: yearly, rate-limit: { key: address, quota: { requests: 3, per: year } } }
              - { name: daily, rate-limit: { key: address, rate: 3/d } }
            routes:
              - { name: orders, match: { path: /orders/**, methods: [GET, POST] }, policies: [two, keys], path-rewrite: { strip-prefix: /orders }, to: app }
              - { name: admin, match: { hosts: [admin.example.com], path: /users/** }, to: app }
              - { name: static, match: { path: /static/** }, policies: [stored], to: app }
              - { name: daily, match: { path: /daily }, policies: [daily], to: app }
              - { name: yearly, match: { path: /yearly }, policies: [yearly], to: app }
              - { name: pool, match: { path: /pool }, to: pool }
              - { name: vendor, match: { path: /vendor }, policies: [signed], request-headers: { set: { Authorization: Bearer s3cret, X-Via: edge } }, to: app }
              - { name: cdn, match: { path: /vendor, headers: { X-Cdn-Secret: s3cret } }, to: app }
              - { name: shop, match: { path: /shop/** }, policies: [keys, two], to: app }
              - { name: canary, match: { path: /shop/**, headers: { X-Canary: "1" } }, respond: { status: 201 } }
            """;

    private final TestBackend backend = TestBackend.answering(
            _ -> "HTTP/1.1 200 OK\r\nCache-Control: max-age=3600\r\nContent-Length: 3\r\n\r\napp");
    private final String document = DOCUMENT.formatted(backend.address(), Sha256.hex("of-acme"), Sha256.hex("of-beta"));
    private EmbeddedCluster cluster;

    @BeforeAll
    void start(@TempDir Path folder) {
        ConfigReader.read(document.replace("@PORT@", "80"), "weir.yaml").orThrow();
        cluster = EmbeddedCluster.start(folder, 2, document);
    }

    @AfterAll
    void stop() {
        cluster.close();
        backend.close();
    }

    private WireMessage get(int node, String target, String... headers) {
        try (WireClient client =
                new WireClient(new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.dataPort(node)))) {
            return client.get(
                    target, Stream.of(headers).map(line -> line + "\r\n").collect(Collectors.joining()));
        }
    }

    private ExplainReport explain(String json) {
        HttpResponse<String> response = cluster.post(0, "/v1/explain", json.replace('\'', '"'), cluster.token());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readValue(response.body(), ExplainReport.class);
    }

    @Test
    void predictsTheBackendsRequestAndTakesNothingFromTheLimit() {
        get(0, "/orders/7?a=1&key=of-acme", "X-Request-Id: one");
        int sent = backend.requests().size();
        WireMessage real = backend.requests().get(sent - 1);
        awaitTokens(1);
        for (int i = 0; i < 3; i++) {
            ExplainReport report = explain(
                    "{'url': 'http://example.com/orders/7?a=1&key=of-acme', 'headers': {'X-Request-Id': 'one'}}");
            assertThat(report.backendRequest())
                    .isEqualTo(real.start() + "\r\n" + String.join("\r\n", real.fields()) + "\r\n\r\n");
            assertThat(report.endpoint()).isEqualTo(backend.address());
            assertThat(report.policies()).extracting(ExplainReport.Step::name).containsExactly("keys", "two");
            assertThat(report.policies().get(1).detail()).isEqualTo("2/d, burst 2, by consumer and route; 1 left");
            assertThat(report.policies().get(1).decided())
                    .startsWith("The rate is decided by a round trip")
                    .endsWith("credit on 2 nodes needs a burst of 10 and a rate of at least 5/s.");
        }
        assertThat(explain("{'method': 'POST', 'url': '/orders', 'consumer': 'acme', 'body': 'grüß'}")
                        .backendRequest())
                .contains("Content-Length: 6")
                .endsWith("\r\n\r\ngrüß");
        assertThat(backend.requests()).hasSize(sent);
        assertThat(get(1, "/orders/7?key=of-acme").status()).isEqualTo(200);
        awaitTokens(0);
        assertThat(explain("{'url': '/orders', 'consumer': 'acme'}").status()).isEqualTo(429);
    }

    /** A leased token counts as left until its node has told the owner that it is spent. */
    private void awaitTokens(int left) {
        Await.result(
                detail -> detail,
                () -> explain("{'url': '/orders', 'consumer': 'acme'}")
                        .policies()
                        .get(1)
                        .detail(),
                detail -> detail.endsWith("; " + left + " left"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET | /users/1 | 404 | admin | the host is not admin.example.com",
                "GET | /order/1 | 404 | orders | the path does not match /orders/**",
                "PUT | /orders/1 | 405 | orders | the method is not GET or POST",
                "GET | /shop?key=wrong | 401 | canary | needs the header X-Canary=hidden"
            })
    void namesTheNearestRouteAndWhyItWasPassedOver(String method, String url, int status, String route, String reason) {
        ExplainReport report = explain("{'method': '" + method + "', 'url': '" + url + "'}");
        assertThat(report.status()).isEqualTo(status);
        assertThat(report.routes().stream().filter(one -> !one.chosen()).findFirst())
                .contains(new ExplainReport.Candidate(route, false, reason));
    }

    @Test
    void showsTheCacheWithoutFillingIt() {

        String request = "{'url': 'http://example.com/static/a'}";
        explain(request);
        assertThat(explain(request).policies().getFirst().detail()).startsWith("miss");
        Await.until(() -> "a hit", () -> get(0, "/static/a").cacheStatus().contains("hit"));
        assertThat(explain(request).summary()).isEqualTo("The response comes from the cache.");
    }

    @Test
    void replaysTheRequestsOfAllNodes() throws IOException {
        get(0, "/shop/a?key=of-acme");
        get(1, "/shop/b;s=hidden?key=of-acme");
        get(1, "/shop/c?key=of-beta");
        get(1, "/shop/d", "X-Canary: 1");
        Await.result(
                log -> "all four are recorded: " + log,
                () -> cluster.get(0, "/v1/logs"),
                log -> Stream.of("/shop/a", "/shop/b", "/shop/c", "/shop/d").allMatch(log::contains));
        assertThat(whatIf(document).changes()).isEmpty();

        WhatIfReport report = whatIf(document.replace("2/d", "9/h")
                .replace("status: 201", "status: 410")
                .replace("name: beta", "name: other"));
        assertThat(report.changes())
                .filteredOn(change -> !change.route().equals("orders"))
                .extracting(
                        WhatIfReport.Change::requests,
                        WhatIfReport.Change::consumers,
                        change -> change.differences().getFirst().after())
                .containsExactlyInAnyOrder(
                        tuple(2, List.of("acme"), "two: 9/h, burst 9, by consumer and route"),
                        tuple(1, List.of("beta"), "401 unauthenticated"),
                        tuple(1, List.of(), "410"));
        assertThat(report.uncertain()).isZero();
        assertThat(report + cluster.get(0, "/v1/logs")).contains("/shop/b;").doesNotContain("hidden");
        assertThat(whatIf(document.replace("[{ sha256", "[{ expires: 2020-01-01, sha256"))
                        .changes()
                        .toString())
                .contains("401", "acme", "beta");
        assertThat(whatIf(document.replace("[keys, two],", "[keys, two], path-rewrite: { strip-prefix: /shop },"))
                        .changed())
                .isEqualTo(3);
        assertThat(whatIf(document.replace("X-Canary", "X-New")).warnings())
                .satisfiesExactly(
                        secret -> assertThat(secret).contains("x-cdn-secret"),
                        unknown -> assertThat(unknown).contains("x-new"));
    }

    private WhatIfReport whatIf(String text) throws IOException {
        HttpResponse<String> response = cluster.send(0, "POST", "/v1/what-if", cluster.document(text));
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readValue(response.body(), WhatIfReport.class);
    }

    @Test
    void spellingsOfOneAddressAreOneRegistration() {
        try (TestBackend added = TestBackend.saying("added")) {
            String path = "/v1/upstreams/pool/registrations/";
            String mapped = added.address().replace("127.0.0.1", "%5B::ffff:7f00:1%5D");
            for (String address : List.of(added.address(), mapped)) {
                Await.until(
                        () -> "both nodes confirm",
                        () -> cluster.send(0, "PUT", path + address + "?ttl=1h", "")
                                        .statusCode()
                                == 200);
            }
            assertThat(cluster.get(1, "/v1/registrations"))
                    .contains(added.address())
                    .doesNotContain("ffff");
            cluster.delete(1, path + mapped);
            Await.until(
                    () -> "it is gone",
                    () -> (get(0, "/pool").body() + get(1, "/pool").body()).equals("appapp"));
        }
    }

    @Test
    void aRegisteredEndpointIsUsedByAllNodesUntilItIsRemovedOrExpires() {
        try (TestBackend added = TestBackend.saying("added")) {
            String path = "/v1/upstreams/pool/registrations/" + added.address();
            assertThat(cluster.send(0, "PUT", path, "").statusCode()).isEqualTo(400);
            for (Runnable end : List.<Runnable>of(
                    () -> cluster.delete(1, path), () -> cluster.send(1, "PUT", path + "?ttl=1s", ""))) {
                Await.until(
                        () -> "both nodes confirm",
                        () -> cluster.send(0, "PUT", path + "?ttl=1h&region=eu", "")
                                        .statusCode()
                                == 200);
                assertThat(get(0, "/pool").body() + get(1, "/pool").body()).isEqualTo("addedadded");
                assertThat(cluster.get(1, "/v1/registrations")).contains("\"zone\":\"\",\"region\":\"eu\"");
                Await.until(
                        () -> "it is listed",
                        () -> cluster.get(1, "/v1/upstreams").contains(added.address()));
                end.run();
                Await.until(
                        () -> "it is gone",
                        () -> (get(0, "/pool").body() + get(1, "/pool").body()).equals("appapp"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"yearly", "daily"})
    void aResetGivesTheWholeAmountOnceMore(String policy) {
        for (int round = 0; round < 3; round++) {
            for (int node : new int[] {0, 1, 0}) {
                Await.until(() -> "an admission", () -> get(node, "/" + policy).status() == 200);
            }
            assertThat(List.of(
                            get(0, "/" + policy).status(), get(1, "/" + policy).status()))
                    .containsOnly(429);
            Await.until(
                    () -> "a reset",
                    () -> cluster.delete(1, "/v1/limits?key=127.0.0.1&policy=" + policy)
                                    .statusCode()
                            == 200);
        }
    }

    @Test
    void onlyAdminsSeeCredentialsOfTheConfiguration() throws IOException {
        String operator = JSON.readTree(
                        cluster.post(0, "/v1/tokens", "{\"name\":\"o\",\"role\":\"operator\"}", cluster.token())
                                .body())
                .path("secret")
                .asString();

        for (String path :
                List.of("config", "config/routes", "config/policies/signed", "config/revisions/1", "routes")) {
            assertThat(cluster.get(0, "/v1/" + path)).contains("s3cret");
            assertThat(cluster.get(0, "/v1/" + path, operator))
                    .contains("hidden")
                    .doesNotContain("s3cret");
        }
        assertThat(explain("{'url': '/vendor'}").backendRequest()).contains("api_key=s3cret", "Bearer s3cret");
        assertThat(cluster.post(0, "/v1/explain", "{\"url\": \"/vendor?a=1\"}", operator)
                        .body())
                .contains("a=1&api_key=hidden", "Authorization: hidden", "X-Via: edge", "X-Cdn-Secret=hidden")
                .doesNotContain("s3cret");
    }

    @Test
    void warnsOfRemovedKeys() throws IOException {
        assertThat(whatIf(document.replace(Sha256.hex("of-acme"), Sha256.hex("new")))
                        .warnings())
                .filteredOn(warning -> warning.contains("loses an API key"))
                .singleElement()
                .asString()
                .contains("acme");
    }
}
