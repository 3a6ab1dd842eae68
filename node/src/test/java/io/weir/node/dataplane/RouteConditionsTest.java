package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.protocol.admin.ExplainReport;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conditions beyond host and path, redirects by parts, and items of a split that have their own action. */
@Tag("wire")
class RouteConditionsTest {
    private static final String ROUTES = """
    weir: 1
    listeners:
      - name: public
        address: "127.0.0.1:0"
        trusted: [127.0.0.1]
        sites: [{ name: one, hosts: [a.s.test] }, { name: wild, hosts: ["*.s.test"] }, { name: deep, hosts: ["*.d.s.test"] }, { name: rest }]
    upstreams: [{ name: b, endpoints: ["BACKEND"] }, { name: LONG, endpoints: [] }]
    policies:
      - { name: nobody, address: { deny: [0.0.0.0/0] } }
      - { name: cached, cache: {} }
      - { name: open, authorize: { anyone: true } }
      - { name: url, rewrite: { request: { headers: { set: { X-A: "{request.scheme} {request.authority} {request.port} {request.uri} {request.query|-}" } } } } }
      - name: mapped
        rewrite:
          maps: [{ name: m, from: "{request.header.X-B}:{query.q|0}", values: { "a:0": exact, ":0": "" }, regexes: [{ regex: '^a', value: regex }], default: other }]
          request: { headers: { set: { X-A: "{map.m}" } } }
      - { name: deep, cors: { origins: ["https://**.o.test"], refused-preflight: no-headers } }
      - { name: anyone, cors: { origins: "*", credentials: true, unsafe-any-origin: true } }
    routes:
      - { name: empty, match: { path: /empty }, to: LONG }
      - { name: strict, match: { path: /m, methods: [GET], strict-methods: true }, respond: { body: get } }
      - { name: ranked, match: { path: /rank, methods: [POST] }, rank: 2, respond: { body: method } }
      - { name: header, match: { path: /rank, headers: [X-A] }, rank: 1, respond: { body: header } }
      - { name: same, match: { path: /rank, headers: [X-A, Host] }, rank: 1, respond: { body: never } }
      - { name: stars, match: { path: /star/** }, to: b }
      - { name: star, match: { path: { exact: "/star/*" } }, respond: { body: exact } }
      - { name: below, match: { path: { prefix: "/star/a*b/" } }, policies: [nobody], to: b }
      - { name: wild, match: { path: /site, sites: [wild] }, respond: { body: wild } }
      - { name: rest, match: { path: /site, sites: [rest] }, respond: { body: rest } }
      - { name: office, match: { path: /ip, address: [10.0.0.0/8] }, respond: { body: office } }
      - { name: outside, match: { path: /ip }, respond: { body: outside } }
      - { name: secure, match: { path: /tls, scheme: https }, respond: { body: secure } }
      - { name: uri, match: { uri: { regex: '^/u[?]a=1$' } }, respond: { body: uri } }
      - { name: not, match: { path: /not/**, not: [{ path: /not/x/**, methods: [POST] }, { headers: [X-A] }] }, respond: { body: not } }
      - { name: h, match: { path: /any/h, headers: [{ name: X-A, value: guest, any: true }] }, respond: { body: any } }
      - { name: q, match: { path: /any/q, query: [{ name: d, value: "1", any: true }] }, respond: { body: any } }
      - { name: c, match: { path: /any/c, cookies: [{ name: r, regex: '^g', any: true }] }, respond: { body: any } }
      - { name: r1, match: { path: /r1 }, redirect: { scheme: https } }
      - { name: r2, match: { path: /r2 }, redirect: { host: n.test, path: /whole } }
      - { name: r3, match: { path: /r3/** }, redirect: { port: 80, prefix: /r3, replacement: /new } }
      - { name: r4, match: { path: /r4/** }, redirect: { scheme: https, port: 8443, prefix: /r4, replacement: / } }
      - { name: r5, match: { path: /r5 }, redirect: { location: "https://{request.host}:1{request.uri}" } }
      - { name: r6, match: { path: /r6 }, redirect: { location: "{request.scheme}://{request.authority}/in?p={request.port}&u={request.uri}" } }
      - { name: url, match: { path: /url }, policies: [url], to: b }
      - { name: mapped, match: { path: /map }, policies: [mapped, cached], to: b }
      - { name: host, match: { path: /host }, to: b, host: "inner.test:81" }
      - { name: off, match: { path: /off }, to: [{ upstream: b, weight: 0 }] }
      - { name: deep, match: { path: /deep }, policies: [deep], to: b }
      - { name: anyone, match: { path: /anyone }, policies: [anyone], to: b }
      - name: split
        match: { path: /split/** }
        policies: [cached, open]
        request-headers: { set: { X-A: route } }
        response-headers: { set: { X-B: route } }
        to:
          - { respond: { status: 500 } }
          - { upstream: b, weight: 2, request-headers: { set: { X-A: item } }, host: item.test, path-rewrite: { strip-prefix: /split } }
          - { upstream: b, response-headers: { set: { X-B: item } } }
          - { redirect: { location: /never }, weight: 0 }
    """;

    private static TestBackend backend;
    private static TestGateway gateway;

    @BeforeAll
    static void start() {
        backend = TestBackend.answering(request -> TestBackend.ok(
                        request.field("Host").orElseThrow()
                                + request.target()
                                + request.field("X-A").map(value -> " " + value).orElse(""))
                .replaceFirst(
                        "\r\n", request.target().startsWith("/map") ? "\r\nCache-Control: max-age=600\r\n" : "\r\n"));
        gateway =
                TestGateway.single(ROUTES.replace("BACKEND", backend.address()).replace("LONG", "n".repeat(400)));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        backend.close();
    }

    private static WireMessage send(String line, String header) {
        try (WireClient client = gateway.client()) {
            client.send(
                    line + " HTTP/1.1\r\n" + (header.startsWith("Host") ? "" : "Host: a\r\n") + header + "\r\n\r\n");
            return line.startsWith("HEAD") ? client.answerToHead() : client.answer();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            GET /empty          | X: 1                      | 503
            GET /off            | X: 1                      | 503
            GET /m              | X: 1                      | get
            HEAD /m             | X: 1                      | 404
            POST /m             | X: 1                      | 404
            POST /rank          | X-A: 1                    | method
            GET /rank           | X-A: 1                    | header
            GET /star/*         | X: 1                      | exact
            GET /star/x         | X: 1                      | a/star/x
            GET /star/a*b       | X: 1                      | 403
            GET /star/A*b/c     | X: 1                      | 403
            GET /star/a%2Ab/c   | X: 1                      | 400
            GET /site           | Host: b.s.test:81         | wild
            GET /site           | Host: X.Y.S.test.         | wild
            GET /site           | Host: d.s.test            | wild
            GET /site           | Host: a.s.test            | 404
            GET /site           | Host: x.d.s.test          | 404
            GET /site           | Host: s.test              | rest
            GET /ip             | X-Forwarded-For: 10.1.2.3 | office
            GET /ip             | X: 1                      | outside
            GET /tls            | X-Forwarded-Proto: https  | secure
            GET /tls            | X: 1                      | 404
            GET /u?a=1          | X: 1                      | uri
            GET /u?a=2          | X: 1                      | 404
            GET /not/x/1        | X: 1                      | not
            POST /not/y         | X: 1                      | not
            POST /not/x/1       | X: 1                      | 404
            GET /not/y          | X-A: 1                    | 404
            GET /any/h          | X-A: staff, guest         | any
            GET /any/h          | X-A: guests               | 404
            GET /any/q?d=0&d=%31 | X: 1                     | any
            GET /any/q?a=0;d=1  | X: 1                      | any
            GET /any/q?d=0&d&e=1 | X: 1                     | 404
            GET /any/c          | Cookie: r=x; r=guest      | any
            GET /any/c          | Cookie: r=x; rr=guest     | 404
            GET /r1?q=1         | Host: a:8080              | https://a/r1?q=1
            GET /r1             | Host: [::1]:8080          | https://[::1]/r1
            GET /r2?q=1         | Host: a:8080              | http://n.test:8080/whole?q=1
            GET /r2             | X-Forwarded-Proto: https  | https://n.test/whole
            GET /r3             | Host: a:8080              | http://a/new
            GET /r3/x/          | X-Forwarded-Proto: https  | https://a:80/new/x/
            GET /r4             | X: 1                      | https://a:8443/
            GET /r4/x           | X: 1                      | https://a:8443/x
            GET /r5?q=1         | Host: a:8080              | https://a:1/r5?q=1
            GET /r6?a=1&b=%20   | Host: a:8080              | http://a:8080/in?p=8080&u=%2Fr6%3Fa%3D1%26b%3D%2520
            GET /host           | X: 1                      | inner.test:81/host
            GET /url?a=%20      | Host: a:81                | a:81/url?a=%20 http a:81 81 /url?a=%20 a=%20
            GET /url            | X-Forwarded-Proto: https  | a/url https a 443 /url -
            GET /map            | X-B: a                    | a/map exact
            GET /map?q=1        | X-B: a                    | a/map?q=1 regex
            GET /map            | X-B: b                    | a/map other
            GET /map            | X-A: forged               | a/map
            """)
    void requestGets(String line, String header, String expected) {
        WireMessage response = send(line, header);

        assertThat(
                        response.status() >= 400
                                ? String.valueOf(response.status())
                                : response.field("Location").orElse(response.body()))
                .isEqualTo(expected);
    }

    @Test
    void itemsOfASplitHaveTheirOwnActionAndEdits() {
        Map<String, Integer> counts = new HashMap<>();
        try (WireClient client = gateway.client()) {
            for (int i = 0; i < 800; i++) {
                WireMessage response = client.get("/split/x", "");
                counts.merge(
                        response.status() + " " + response.body().replaceFirst("^[^/]*/split", "client/split") + " "
                                + response.field("X-B").orElse(""),
                        1,
                        Integer::sum);
            }
        }
        assertThat(counts)
                .containsOnlyKeys("500  route", "200 item.test/x item route", "200 client/split/x route item");
        assertThat(counts.get("200 item.test/x item route"))
                .as("7 standard deviations")
                .isBetween(300, 500);
    }

    @ParameterizedTest
    @CsvSource({
        "/deep, https://a.o.test, true",
        "/deep, https://a.b.o.test, true",
        "/deep, https://o.test, false",
        "/deep, https://a..o.test, false",
        "/deep, https://e.test/.o.test, false",
        "/anyone, https://e.test, true"
    })
    void preflightNamesAnAllowedOrigin(String path, String origin, boolean allowed) {
        WireMessage response = send("OPTIONS " + path, "Origin: " + origin + "\r\nAccess-Control-Request-Method: GET");

        assertThat(response.status()).isEqualTo(204);
        assertThat(response.field("Access-Control-Allow-Origin").orElse("none")).isEqualTo(allowed ? origin : "none");
    }

    @ParameterizedTest
    @CsvSource({
        "/site, wild, the site is not wild",
        "/ip, office, the client is not in 10.0.0.0/8",
        "/tls, secure, the scheme is not https",
        "/any/q, q, needs the query parameter d=hidden"
    })
    void explainNamesTheConditionThatFails(String path, String route, String reason) {
        assertThat(SecretHeadersTest.explain(gateway, path).routes())
                .contains(new ExplainReport.Candidate(route, false, reason));
    }

    @Test
    void explainNamesAllItemsOfASplit() {
        assertThat(SecretHeadersTest.explain(gateway, "/split/x").summary())
                .contains("one draw among respond 500 (weight 1), b (weight 2), b (weight 1)");
    }

    @Test
    void anyOriginWithCredentialsVariesByOrigin() {
        assertThat(send("GET /anyone", "Origin: https://e.test").fields())
                .contains(
                        "Access-Control-Allow-Origin: https://e.test",
                        "Access-Control-Allow-Credentials: true",
                        "Vary: Origin");
    }
}
