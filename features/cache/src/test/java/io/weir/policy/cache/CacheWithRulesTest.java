package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A cache in front of rules that change requests and responses: what the rules read and say belongs to its key. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheWithRulesTest {
    private static final String HEAD = """
            weir: 1
            listeners: [ { name: public, address: 127.0.0.1:0 } ]
            upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
            consumers: [ { name: ann, api-keys: [ { sha256: "%s" } ] } ]
            """;

    /** Responds with the target that it was asked for, and with the resource's revision as JSON. */
    private static TestBackend echo(String headers) {
        return TestBackend.answering(request -> {
            String body = "{\"asked\":\"" + request.target() + "\",\"user\":\""
                    + request.field("X-Consumer-Name").orElse("") + "\",\"rev\":1}";
            return "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n" + headers + "Content-Length: "
                    + body.length() + "\r\n\r\n" + body;
        });
    }

    @ParameterizedTest
    @CsvSource({"httproute_app_r_0_0, 2", "ingress_app_i_0, 2", "own, 1"})
    void aRuleOfKubernetesGetsNoResponsesOfOneThatHadItsPosition(String name, int requests) {
        String rules = "policies: [{ name: store, cache: {} }]\nroutes: [{ name: " + name
                + ", match: { path: '%s' }, policies: [store], to: shop }]";
        try (TestBackend backend = echo("Cache-Control: max-age=60\r\n");
                TestGateway gateway = TestGateway.start(document(backend, rules.formatted("/int/**")));
                WireClient client = gateway.client()) {
            client.get("/int/x", "");
            client.get("/int/x", "");
            assertThat(backend.requests()).hasSize(1);

            gateway.change(document(backend, rules.formatted("/**")));
            client.get("/int/x", "");
            assertThat(backend.requests()).hasSize(requests);
        }
    }

    private static String document(TestBackend backend, String rest) {
        return HEAD.formatted(backend.address(), Hashes.sha256("ann-key")) + rest;
    }

    private static String adapted(String cache, String rules) {
        return """
                policies: [ { name: store, cache: %s } ]
                apis:
                  - name: a
                    path: /a
                    policies: [ store ]
                    versions:
                      - { name: v2, to: shop }
                      - { name: v1, adapt: { from: v2, %s } }
                """.formatted(cache, rules);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            move: { from: "header:X-Tenant", to: "query:page" }
            copy: { from: "header:X-Tenant", to: "query:page" }
            rename: { from: "header:X-Tenant", to: "header:X-Page" }
            compute: { at: "query:page", value: "p{header:X-Tenant}" }
            """)
    void aHeaderThatAnAdaptationReadsTellsResponsesApart(String rule) {
        try (TestBackend backend = TestBackend.answering(request -> {
                    String expected = request.target() + request.field("X-Page").orElse("");
                    return "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: " + expected.length()
                            + "\r\n\r\n" + expected;
                });
                TestGateway gateway =
                        TestGateway.start(document(backend, adapted("{}", "request: [ { " + rule + " } ]")));
                WireClient client = gateway.client()) {
            assertThat(client.get("/a/v1/x", "X-Tenant: ann\r\n").body()).contains("ann");
            assertThat(client.get("/a/v1/x", "X-Tenant: bob\r\n").body()).contains("bob");
            assertThat(client.get("/a/v1/x", "X-Tenant: ann\r\n").body()).contains("ann");
            assertThat(backend.requests()).hasSize(2);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            adaptation | adapt
            rewrite    | rewrite
            """)
    void aRenamedParameterKeepsItsPlaceInTheKey(String name, String by) {
        String cache = "{ key: { query: [page] } }";
        String rest = by.equals("adapt")
                ? adapted(cache, "request: [ { rename: { from: \"query:p\", to: \"query:page\" } } ]")
                : """
                  policies:
                    - { name: store, cache: %s }
                    - { name: pages, rewrite: { request: { query: { rename: { p: page } } } } }
                  routes: [ { name: a, match: { path: /a/** }, policies: [ store, pages ], to: shop } ]
                  """.formatted(cache);
        try (TestBackend backend = echo("Cache-Control: max-age=60\r\n");
                TestGateway gateway = TestGateway.start(document(backend, rest));
                WireClient client = gateway.client()) {
            assertThat(client.get("/a/v1/x?p=2", "").body()).contains("?page=2");
            assertThat(client.get("/a/v1/x?p=3&utm=1", "").body()).contains("?page=3\"");
            assertThat(client.get("/a/v1/x?p=3&utm=2", "").body()).contains("?page=3\"");
            assertThat(backend.requests()).hasSize(2);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            adaptation | response: [ { rename: { from: /rev, to: /revision } } ] | response: [ { rename: { from: /rev, to: /version } } ] | revision | version
            """)
    void changedRulesHoldForWhatIsStored(String name, String before, String after, String old, String changed) {
        try (TestBackend backend = TestBackend.answering(request -> {
                    String body = "{\"rev\":1}";
                    String about = "Cache-Control: public, max-age=60\r\nETag: \"r1\"\r\n";
                    return request.field("If-None-Match").orElse("").contains("\"r1\"")
                            ? "HTTP/1.1 304 Not Modified\r\n" + about + "\r\n"
                            : "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n" + about + "Content-Length: "
                                    + body.length() + "\r\n\r\n" + body;
                });
                TestGateway gateway = TestGateway.start(document(backend, adapted("{}", before)));
                WireClient client = gateway.client()) {
            WireMessage first = client.get("/a/v1/x", "");
            assertThat(first.body()).contains(old);
            String tag = first.field("ETag").orElse("");
            assertThat(client.get("/a/v1/x", "If-None-Match: " + tag + "\r\n").status())
                    .isEqualTo(304);

            gateway.change(document(backend, adapted("{}", after)));

            WireMessage next = client.get("/a/v1/x", "If-None-Match: " + tag + "\r\n");
            assertThat(next.status()).isEqualTo(200);
            assertThat(next.body()).contains(changed);
            assertThat(client.get("/a/v1/x", "Cache-Control: no-cache\r\n").body())
                    .contains(changed);
            String newTag = next.field("ETag").orElse("");
            assertThat(client.get("/a/v1/x", "Cache-Control: no-cache\r\nIf-None-Match: " + newTag + "\r\n")
                            .status())
                    .isEqualTo(304);
        }
    }

    @ParameterizedTest(name = "a change of {0} is one of {1}")
    @CsvSource({
        "/a/v2/x/items, /a/v2/x/items, ",
        "/a/v2/x/items, /a/v1/x/lines, ",
        "/a/v2/x/items, /a/x/items, ",
        "/a/v1/x/lines, /a/v2/x/items, ",
        "/a/v1/x/lines, /a/x/items, ",
        "/a/x/items, /a/v1/x/lines, ",
        "/a/x/items, /a/v1/x/lines, other",
    })
    void aChangeThroughOneVersionIsOneOfAll(String changed, String asked, String listener) {
        String rest = """
                policies: [ { name: store, cache: {} } ]
                apis:
                  - name: a
                    path: /a
                    versions:
                      - { name: v2, to: shop, default: true, policies: [ store ] }
                      - name: v1
                        policies: [ store ]
                        adapt: { from: v2, request: [ { path: { from: "/{id}/lines", to: "/{id}/items" } } ] }
                      - { name: v3, to: shop }
                """;
        try (TestBackend backend = echo("Cache-Control: max-age=60\r\n");
                TestGateway gateway = TestGateway.start(document(backend, rest)
                        .replace("listeners: [", "listeners: [ { name: other, address: 127.0.0.1:0 },"));
                WireClient client = gateway.client();
                WireClient other = new WireClient(gateway.address(listener == null ? "public" : "other"))) {
            String first = "Host: a.example:" + gateway.address("public").getPort() + "\r\n";
            String second = "Host: a.example:" + gateway.address("other").getPort() + "\r\n";
            client.send("GET " + asked + " HTTP/1.1\r\n" + first + "\r\n").answer();

            other.send("PUT " + changed + " HTTP/1.1\r\n" + (listener == null ? first : second)
                            + "Content-Length: 0\r\n\r\n")
                    .answer();

            client.send("GET " + asked + " HTTP/1.1\r\n" + first + "\r\n").answer();
            assertThat(backend.requests()).hasSize(3);
        }
    }

    @Test
    void anotherRouteForTheMethodsThatChangeInvalidatesAsWell() {
        String rest = """
                policies: [ { name: store, cache: {} } ]
                routes:
                  - { name: reads, match: { path: /a/**, methods: [ GET ] }, policies: [ store ], to: shop }
                  - { name: writes, match: { path: "/a/{id}", methods: [ PUT ] }, to: shop }
                """;
        try (TestBackend backend = echo("Cache-Control: max-age=60\r\n");
                TestGateway gateway = TestGateway.start(document(backend, rest));
                WireClient client = gateway.client()) {
            client.get("/a/x", "");
            client.send("PUT /a/x HTTP/1.1\r\nHost: example.com\r\nContent-Length: 0\r\n\r\n")
                    .answer();
            client.get("/a/x", "");
            assertThat(backend.requests()).hasSize(3);
        }
    }

    @Test
    void aConsumerThatHasLeftAGroupGetsNoResponseForItsMembers() {
        String rest = """
                policies:
                  - { name: store, cache: { key: { consumer: true } } }
                  - { name: who, authenticate: { any-of: [ { api-key: { header: X-Api-Key } } ] } }
                routes: [ { name: a, match: { path: /a/** }, policies: [ store, who ], to: shop } ]
                """;
        try (TestBackend backend = TestBackend.answering(request -> {
                    String expected = request.field("X-Consumer-Groups").orElse("none");
                    return "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: " + expected.length()
                            + "\r\n\r\n" + expected;
                });
                TestGateway gateway = TestGateway.start(
                        document(backend, rest).replace("name: ann,", "name: ann, groups: [ admins ],"));
                WireClient client = gateway.client()) {
            assertThat(client.get("/a/x", "X-Api-Key: ann-key\r\n").body()).isEqualTo("admins");

            gateway.change(document(backend, rest).replace("name: ann,", "name: ann, groups: [ staff ],"));

            assertThat(client.get("/a/x", "X-Api-Key: ann-key\r\n").body()).isEqualTo("staff");
        }
    }

    @Test
    void aCredentialInTheQueryIsNoPartOfTheKey() {
        String rest = """
                policies:
                  - { name: store, cache: {} }
                  - { name: who, authenticate: { any-of: [ { api-key: { query: key } } ] } }
                routes: [ { name: a, match: { path: /a/** }, policies: [ store, who ], to: shop } ]
                """;
        try (TestBackend backend = echo("Cache-Control: public, max-age=60\r\n");
                TestGateway gateway = TestGateway.start(document(backend, rest)
                        .replace(
                                "name: ann, api-keys: [",
                                "name: ann, api-keys: [ { sha256: \"" + Hashes.sha256("second") + "\" },"));
                WireClient client = gateway.client()) {
            client.get("/a/x?key=ann-key&p=1", "");
            assertThat(client.get("/a/x?p=1&key=second", "")
                            .field("Cache-Status")
                            .orElse(""))
                    .contains("; hit");
            client.send("PUT /a/x?p=1&key=second HTTP/1.1\r\nHost: example.com\r\nContent-Length: 0\r\n\r\n")
                    .answer();
            assertThat(client.get("/a/x?key=ann-key&p=1", "")
                            .field("Cache-Status")
                            .orElse(""))
                    .contains("fwd=uri-miss");
        }
    }

    @ParameterizedTest(name = "a change of {0} is one of {1}")
    @CsvSource({"/a/7?v=v1, /a/7", "/a/7, /a/7?v=v1", "/a/7?v=v2, /a/7", "/a/7?v=v1, /a/7?v=v2"})
    void versionsInTheQueryShareTheirResources(String changed, String asked) {
        String rest = """
                policies: [ { name: store, cache: {} } ]
                apis:
                  - name: a
                    path: /a
                    policies: [ store ]
                    versioning: { by: "query:v" }
                    versions: [ { name: v2, to: shop, default: true }, { name: v1, adapt: { from: v2 } } ]
                """;
        try (TestBackend backend = echo("Cache-Control: max-age=60\r\n");
                TestGateway gateway = TestGateway.start(document(backend, rest));
                WireClient client = gateway.client()) {
            client.get(asked, "");
            client.send("PUT " + changed + " HTTP/1.1\r\nHost: example.com\r\nContent-Length: 0\r\n\r\n")
                    .answer();
            client.get(asked, "");
            assertThat(backend.requests()).hasSize(3);
        }
    }

    @Test
    void whoIsLoggedInDoesNotGetTheAnonymousResponse() {
        String rest = """
                policies:
                  - { name: store, cache: {} }
                  - { name: who, authenticate: { any-of: [ { api-key: { header: X-Api-Key } }, { anonymous: {} } ] } }
                routes: [ { name: a, match: { path: /a/** }, policies: [ store, who ], to: shop } ]
                """;
        try (TestBackend backend = echo("Cache-Control: max-age=60\r\n");
                TestGateway gateway = TestGateway.start(document(backend, rest));
                WireClient client = gateway.client()) {
            assertThat(client.get("/a/x", "").body()).contains("\"user\":\"\"");
            assertThat(client.get("/a/x", "X-Api-Key: ann-key\r\n").body()).contains("\"user\":\"ann\"");
            assertThat(client.get("/a/x", "").field("Cache-Status").orElse("")).contains("; hit");

            client.get("/a/y", "X-Api-Key: ann-key\r\n");
            assertThat(client.get("/a/y", "").body())
                    .as("nor the other way round")
                    .contains("\"user\":\"\"");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            200 | ''                                   | ''             | ''             | 1
            200 | Cache-Control: max-age=60            | Cookie: a=1    | Cookie: a=2    | 1
            500 | ''                                   | ''             | ''             | 2
            404 | ''                                   | ''             | ''             | 2
            200 | Cache-Control: private, no-store     | ''             | ''             | 2
            200 | Cache-Control: private               | ''             | ''             | 2
            200 | Cache-Control: no-cache              | ''             | ''             | 2
            200 | ''                                   | Cookie: a=1    | Cookie: a=2    | 2
            200 | ''                                   | Cookie: a=1    | ''             | 2
            200 | ''                                   | ''             | Cookie: a=1    | 2
            """)
    void aLifetimeOfTheRouteIsOnlyForUnmarkedSuccesses(
            int status, String header, String first, String second, int requests) {
        try (TestBackend backend = TestBackend.answering(
                        _ -> "HTTP/1.1 " + status + " X\r\n" + line(header) + "Content-Length: 1\r\n\r\na");
                TestGateway gateway = TestGateway.start(document(backend, """
                        policies:
                          - { name: store, cache: {} }
                          - { name: hour, rewrite: { response: { headers: { set: { Cache-Control: max-age=3600 } } } } }
                          - { name: ttl, cache: { default-ttl: 1h } }
                        routes:
                          - { name: edited, match: { path: /edited }, policies: [store, hour], to: shop }
                          - { name: ttl, match: { path: /ttl }, policies: [ttl], to: shop }
                        """));
                WireClient client = gateway.client()) {
            for (String path : List.of("/edited", "/ttl")) {
                client.get(path, line(first));
                client.get(path, line(second));
                assertThat(backend.requests())
                        .filteredOn(request -> request.target().equals(path))
                        .as(path)
                        .hasSize(requests);
            }
        }
    }

    private static String line(String header) {
        return header.isEmpty() ? "" : header + "\r\n";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            to: [{ upstream: a, weight: 1 }, { upstream: b, weight: 1 }], split-by: "header:X-User"
            to: [{ upstream: a, weight: 1 }, { upstream: b, weight: 1, request-headers: { set: { X-Side: b } } }]
            """)
    void eachUpstreamHasItsOwnResponses(String split) {
        try (TestBackend a = named("a");
                TestBackend b = named("b")) {
            String config = """
                    weir: 1
                    listeners: [ { name: public, address: 127.0.0.1:0 } ]
                    upstreams: [ { name: a, endpoints: [ "%s" ] }, { name: b, endpoints: [ "%s" ] } ]
                    policies: [ { name: store, cache: {} } ]
                    routes: [ { name: r, policies: [store], TO } ]
                    """.formatted(a.address(), b.address());
            try (TestGateway gateway = TestGateway.start(config.replace("TO", "to: a"));
                    WireClient client = gateway.client()) {
                assertThat(client.get("/x").body()).isEqualTo("a");
                gateway.change(config.replace("TO", "to: b"));
                assertThat(client.get("/x").body()).isEqualTo("b");

                gateway.change(config.replace("TO", split));
                assertThat(IntStream.range(0, 100)
                                .mapToObj(user -> client.get("/x", "X-User: " + user + "\r\n")
                                        .body()))
                        .contains("a", "b");
                assertThat(a.requests()).hasSize(2);
                assertThat(b.requests()).hasSize(2);
            }
        }
    }

    private static TestBackend named(String name) {
        return TestBackend.answering(
                _ -> "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 1\r\n\r\n" + name);
    }
}
