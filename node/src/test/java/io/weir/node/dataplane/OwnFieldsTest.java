package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.AnyWire;
import io.weir.node.testkit.AnyWire.Message;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Fields that the gateway writes itself, where the document has the say about them: one arrives, the configured one. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class OwnFieldsTest {
    private static final String TRUSTING = ", trusted: [127.0.0.0/8]";

    private static final String POLICIES = """
            policies:
              - { name: headers, headers: { request: { set: { X-Forwarded-Proto: https, X-Tenant: route, X-Consumer-Name: nobody }, remove: [x-forwarded-for] } } }
              - { name: rewrite, rewrite: { request: { headers: { set: { X-Forwarded-Host: "shop-{request.host}", X-Tenant: "{request.host}" }, remove: [X-Forwarded-For] } } } }
              - { name: type, headers: { request: { set: { Content-Type: application/vnd.shop+json } } } }
              - { name: xml, transform: { request: { accept: [application/xml], to: application/json } } }
              - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Api-Key } }] } }
            consumers:
              - { name: acme, api-keys: [{ sha256: %s }] }
            """.formatted(Hashes.sha256("key"));

    private static Message echo(Message request) {
        StringBuilder seen = new StringBuilder();
        request.fields()
                .forEach((name, value) ->
                        seen.append(name).append(": ").append(value).append('\n'));
        return Message.of("200", seen.toString());
    }

    @ParameterizedTest(name = "{0}, trusted {1}: {2} is {3}")
    @CsvSource(
            delimiter = ';',
            value = {
                "''           ; false ; x-forwarded-proto ; http              ; what the gateway knows",
                "''           ; true  ; x-forwarded-proto ; wss               ; what a trusted peer knows",
                "headers      ; false ; x-forwarded-proto ; https             ; set",
                "headers      ; true  ; x-forwarded-proto ; https             ; set in place of a trusted peer's, too",
                "headers      ; true  ; x-forwarded-for   ; -                 ; removed",
                "headers      ; false ; x-forwarded-host  ; example.com       ; others stay as they are",
                "rewrite      ; false ; x-forwarded-host  ; shop-example.com  ; set from a template",
                "rewrite      ; true  ; x-forwarded-host  ; shop-example.com  ; that, too",
                "rewrite      ; false ; x-forwarded-for   ; -                 ; removed",
                "rewrite      ; false ; x-forwarded-proto ; http              ; others stay as they are",
                "rewrite, headers ; false ; x-tenant      ; route             ; headers come after a rewrite",
                "keys         ; false ; x-consumer-name   ; acme              ; what the gateway knows",
                "keys, headers ; false ; x-consumer-name  ; nobody            ; set in place of it",
                "xml          ; false ; content-type      ; application/json  ; what the gateway made",
                "xml, type    ; false ; content-type      ; application/vnd.shop+json ; set in place of it",
            })
    void aBackendGetsEachFieldOnce(String policies, boolean trusted, String field, String value, String why) {
        for (AnyWire up : AnyWire.values()) {
            try (TestBackend backend = up.backend(OwnFieldsTest::echo);
                    TestGateway gateway = TestGateway.single(Documents.to(backend)
                            .listener(AnyWire.LISTENER + (trusted ? TRUSTING : ""))
                            .upstream(up.upstream())
                            .route("policies: [" + policies + "]")
                            .more(POLICIES)
                            .toString())) {
                for (AnyWire down : AnyWire.values()) {
                    Message response = down.ask(
                            gateway,
                            Message.of(
                                    "POST /",
                                    "<a>1</a>",
                                    "content-type",
                                    "application/xml",
                                    "x-api-key",
                                    "key",
                                    "x-forwarded-for",
                                    "10.1.1.1",
                                    "x-forwarded-proto",
                                    "wss",
                                    "x-forwarded-host",
                                    "other.example",
                                    "x-tenant",
                                    "forged"));
                    assertThat(value(response.body(), field))
                            .as("%s, %s to %s", why, down, up)
                            .isEqualTo(value);
                }
            }
        }
    }

    private static String value(String lines, String name) {
        return lines.lines()
                .filter(line -> line.startsWith(name + ": "))
                .map(line -> line.substring(name.length() + 2))
                .findFirst()
                .orElse("-");
    }

    @ParameterizedTest
    @EnumSource(AnyWire.class)
    void aClientGetsEachFieldOnce(AnyWire down) {
        String document = """
                  - { name: set, match: { path: /set }, response-headers: { set: { Via: "1.1 shop", Content-Type: text/x-shop } }, to: backend }
                  - { name: removed, match: { path: /removed }, response-headers: { remove: [Via] }, to: backend }
                  - { name: fixed, match: { path: /fixed }, response-headers: { set: { Content-Type: text/x-shop } }, respond: { status: 200, body: hi } }
                  - { name: refused, match: { path: /refused }, policies: [keys], response-headers: { set: { Content-Type: text/x-shop } }, to: backend }
                """ + POLICIES;
        try (TestBackend backend = AnyWire.HTTP_1_1.backend(
                        _ -> Message.of("200", "hi", "via", "1.1 inner", "content-type", "text/plain"));
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .listener(AnyWire.LISTENER)
                        .more(document)
                        .toString())) {
            Map<String, String> usual =
                    down.ask(gateway, Message.of("GET /", "")).fields();
            assertThat(usual).containsEntry("via", "1.1 inner|1.1 weir").containsEntry("content-type", "text/plain");
            Map<String, String> set =
                    down.ask(gateway, Message.of("GET /set", "")).fields();
            assertThat(set).containsEntry("via", "1.1 shop").containsEntry("content-type", "text/x-shop");
            assertThat(down.ask(gateway, Message.of("GET /removed", "")).fields())
                    .doesNotContainKey("via");
            assertThat(down.ask(gateway, Message.of("GET /fixed", "")).field("content-type"))
                    .isEqualTo("text/x-shop");
            assertThat(down.ask(gateway, Message.of("GET /refused", "")).field("content-type"))
                    .as("a problem is one, whatever else the route answers")
                    .isEqualTo("application/problem+json");
        }
    }

    @Test
    void answersOfVersionsSayWhatTheyDependOn() {
        String apis = """
                apis:
                  - { name: h, path: /h, versioning: { by: "header:X-Version" }, policies: [stored], versions: [{ name: v1, to: backend, default: true }, { name: v2, to: backend }] }
                  - { name: m, path: /m, versioning: { by: media-type }, policies: [stored], versions: [{ name: v1, to: backend, default: true }, { name: v2, to: backend }] }
                  - { name: p, path: /p, versioning: { by: path }, versions: [{ name: v1, to: backend }] }
                policies:
                  - { name: stored, cache: { memory: 1MiB } }
                """;
        try (TestBackend backend = AnyWire.HTTP_1_1.backend(request -> Message.of(
                        "200",
                        request.field("x-version") + request.field("accept"),
                        "cache-control",
                        "max-age=60",
                        "vary",
                        request.field("x-vary").isEmpty() ? "Accept-Encoding" : request.field("x-vary")));
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .listener(AnyWire.LISTENER)
                        .more(apis)
                        .toString())) {
            for (AnyWire down : AnyWire.values()) {
                for (int round = 0; round < 2; round++) {
                    for (String version : new String[] {"v1", "v2"}) {
                        Message byField = down.ask(gateway, Message.of("GET /h/1", "", "x-version", version));
                        assertThat(byField.body()).as("its own, stored or not").isEqualTo(version);
                        assertThat(byField.field("vary")).isEqualTo("Accept-Encoding|X-Version");
                        String type = "application/vnd.shop." + version + "+json";
                        Message byType = down.ask(gateway, Message.of("GET /m/1", "", "accept", type));
                        assertThat(byType.body()).isEqualTo(type);
                        assertThat(byType.field("vary")).isEqualTo("Accept-Encoding|Accept");
                    }
                }
                assertThat(down.ask(gateway, Message.of("GET /h/2", "", "x-vary", "Origin, x-version"))
                                .field("vary"))
                        .as("once")
                        .isEqualTo("Origin, x-version");
                assertThat(down.ask(gateway, Message.of("GET /h/3", "", "x-vary", "*"))
                                .field("vary"))
                        .isEqualTo("*");
                assertThat(down.ask(gateway, Message.of("GET /h/4", "", "x-version", "v9"))
                                .field("vary"))
                        .as("there is no such version")
                        .isEqualTo("X-Version");
                assertThat(down.ask(gateway, Message.of("GET /p/v1/1", "")).field("vary"))
                        .isEqualTo("Accept-Encoding");
            }
            assertThat(backend.requests())
                    .filteredOn(request -> request.target().endsWith("/1"))
                    .as("one for each version, and two of the path")
                    .hasSize(6);
        }
    }
}
