package io.weir.node.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Variables and maps in responses that no backend has made. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("wire")
final class AddHeadersTest {
    private TestBackend backend;
    private TestGateway gateway;

    @BeforeAll
    void start() {
        backend = TestBackend.answering(
                _ -> "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nContent-Length: 0\r\n\r\n");
        gateway = TestGateway.start("""
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                upstreams: [{ name: app, endpoints: ["%s"] }]
                policies:
                  - { name: cache, cache: {} }
                  - { name: office, address: { allow: [10.0.0.0/8] } }
                  - name: notes
                    add-headers:
                      maps: [{ name: tier, from: "{request.header.X-Plan}", values: { a: gold, b: silver } }]
                      response: { X-Cache: "{cache.status}", X-Note: "{cache.status|none} for {match.1}{query.q|}", X-Tier: "{map.tier}" }
                routes:
                  - { name: cached, match: { path: { regex: "^/(cached)" } }, policies: [notes, cache], to: app }
                  - { name: denied, match: { path: { regex: "^/(denied)" } }, policies: [notes, office], to: app }
                  - name: moved
                    match: { path: /old/** }
                    redirect:
                      maps: [{ name: new, from: "{path.**}", values: { a: /b }, regexes: [{ regex: ^docs, value: "https://docs.test" }], default: / }]
                      location: "{map.new}?{query}"
                  - name: hosts
                    match: { path: /hosts/** }
                    redirect:
                      maps: [{ name: host, from: "{query.lang}", values: { de: "https://de.test" }, default: "https://en.test" }]
                      location: "{map.host}{path}"
                """.formatted(backend.address()));
    }

    @AfterAll
    void stop() {
        gateway.close();
        backend.close();
    }

    private WireMessage get(String target, String headers) {
        try (WireClient client = gateway.client()) {
            return client.get(target, headers);
        }
    }

    private String notes(String target, String plan) {
        WireMessage response = get(target, "X-Plan: " + plan + "\r\n");
        return response.status() + " "
                + List.of(response.values("X-Cache"), response.values("X-Note"), response.values("X-Tier"));
    }

    @Test
    void aCachedResponseGetsTheValuesOfEachRequest() {
        assertThat(notes("/cached", "a")).isEqualTo("200 [[MISS], [MISS for cached], [gold]]");
        assertThat(notes("/cached", "b")).isEqualTo("200 [[HIT], [HIT for cached], [silver]]");
    }

    @Test
    void anErrorGetsTheHeadersThatHaveValues() {
        assertThat(notes("/denied", "c")).isEqualTo("403 [[], [none for denied], []]");
    }

    @Test
    void aValueCannotAddAHeader() {
        assertThat(notes("/cached?q=%0D%0AX-Tier:%20gold", "c")).isEqualTo("400 [[], [], []]");
    }

    @ParameterizedTest
    @CsvSource({
        "/old/a?x=1, /b?x=1",
        "/old/docs/2, https://docs.test",
        "/old/c, /",
        "/hosts/a?lang=de, https://de.test/hosts/a",
        "/hosts/a, https://en.test/hosts/a"
    })
    void aRedirectLooksUpItsLocation(String target, String location) {
        assertThat(get(target, "").values("Location")).containsExactly(location);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    add-headers: {} | respond: {} | response
                    add-headers: { response: { X-A: "{consumer.name}" } } | respond: {} | before the caller is known
                    add-headers: { response: { X-A: "{match.1}" } } | respond: {} | no such group
                    add-headers: { response: { Connection: close } } | respond: {} | cannot be edited
                    rewrite: { response: { headers: { set: { X-A: "{cache.status}" } } } } | respond: {} | add-headers
                    hsts: {} | redirect: { location: "{map.a}" } | {map.a}
                    hsts: {} | redirect: { location: "{map.a}", maps: [{ name: a, from: a, values: { a: /b } }] } | has no default
                    hsts: {} | redirect: { location: "{map.a}", maps: [{ name: a, from: a, values: { a: b }, default: / }] } | a path or an http(s) URL
                    hsts: {} | redirect: { location: "{map.a}", maps: [{ name: a, from: "{path.id}", values: { a: /b }, default: / }] } | {path.id}
                    hsts: {} | redirect: { location: /, maps: [{ name: a, from: a, values: { a: /b }, default: / }] } | is not used
                    """)
    void rejects(String policy, String action, String mistake) {
        String text = "--- { weir: 1, policies: [{ name: p, %s }], routes: [{ name: r, policies: [p], %s }] }"
                .formatted(policy, action);

        assertThat(ConfigReader.read(text, "weir.yaml").mistakes().toString()).contains(mistake);
    }
}
