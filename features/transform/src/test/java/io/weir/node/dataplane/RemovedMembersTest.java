package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member that a route removes reaches no client, and the rest of the body keeps its meaning. */
@Tag("wire")
final class RemovedMembersTest {
    private static final AtomicReference<String> RESPONSE = new AtomicReference<>("");
    private static TestBackend backend;
    private static TestGateway gateway;

    @BeforeAll
    static void start() {
        backend = TestBackend.answering(_ -> RESPONSE.get());
        gateway = TestGateway.start("""
                weir: 1
                listeners: [ { name: public, address: 127.0.0.1:0 } ]
                upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
                policies:
                  - { name: merge, transform: { response: { body: [ { merge: { internal: null, user: { pinCode: null } } } ] } } }
                  - name: patch
                    transform:
                      response: { body: [ { patch: [ { op: remove, path: /other }, { op: remove, path: /internal } ], on-failure: skip } ] }
                  - { name: only, transform: { response: { body: [ { merge: { internal: null }, when: { status: 2xx } } ] } } }
                  - { name: project, transform: { response: { body: [ { project: "{ 'a': a }" } ] } } }
                  - { name: item, transform: { response: { body: [ { patch: [ { op: remove, path: /a/0 } ], on-failure: skip } ] } } }
                  - { name: json, transform: { response: { formats: [application/json], from: application/xml } } }
                routes:
                  - { name: merge, match: { path: /merge }, policies: [merge], to: shop }
                  - { name: patch, match: { path: /patch }, policies: [patch], to: shop }
                  - { name: only, match: { path: /only }, policies: [only], to: shop }
                  - { name: project, match: { path: /project }, policies: [project], to: shop }
                  - { name: item, match: { path: /item }, policies: [item], to: shop }
                  - { name: json, match: { path: /json }, policies: [json], to: shop }
                apis:
                  - name: api
                    path: /api
                    versions: [ { name: v2, to: shop }, { name: v1, adapt: { from: v2, response: [ { drop: /internal } ] } } ]
                """.formatted(backend.address()));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        backend.close();
    }

    private static void respond(int status, String type, String body) {
        RESPONSE.set("HTTP/1.1 " + status + " X\r\nContent-Type: " + type + "\r\nX-Kept: 1\r\nContent-Length: "
                + body.length() + "\r\n\r\n" + body);
    }

    private static WireMessage get(String path, String headers) {
        try (WireClient client = gateway.client()) {
            return client.get(path, headers);
        }
    }

    private static String content(WireMessage response) {
        return response.body().replaceFirst("<\\?xml.*\n", "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /merge  | 409 | application/json | {"a":1,"internal":"S"}                            | {"a":1}
            /patch  | 409 | application/json | {"a":1,"internal":"S"}                            | {"a":1}
            /patch  | 200 | application/json | {"a":1,"internal":"S"}                            | {"a":1}
            /api/v1 | 409 | application/json | {"a":1,"internal":"S"}                            | {"a":1}
            /only   | 409 | application/json | {"a":1,"internal":"S"}                            | {"a":1,"internal":"S"}
            /merge  | 409 | text/html        | <p>S</p>                                          | ''
            /merge  | 500 | application/json | {"internal":"S"                                   | ''
            /api/v1 | 409 | application/xml  | <o internal="S"/>                                 | ''
            /api/v1 | 409 | application/json | internal=S                                        | ''
            /merge  | 200 | application/xml  | <o a="1" internal="S"/>                           | <o a="1"/>
            /patch  | 200 | application/xml  | <o a="1" internal="S"/>                           | <o a="1"/>
            /merge  | 409 | application/xml  | <l><o><a>1</a><Internal>S</Internal></o></l>      | <l><o><a>1</a></o></l>
            /merge  | 200 | application/xml  | <o xmlns:p="u"><a>1</a><p:internal/></o>          | <o xmlns:p="u"><a>1</a></o>
            /merge  | 200 | application/xml  | <o><pin-code>1</pin-code><user a="" pin-code="S"/></o> | <o><pin-code>1</pin-code><user a=""/></o>
            /merge  | 200 | image/png        | picture                                           | picture
            /api/v1 | 200 | application/pdf  | document                                          | document
            /merge  | 200 | text/html        | ''                                                | ''
            /merge  | 200 | application/xml  | <o><a>1</a><b>2</b><internal/><a>3</a><b>4</b></o> | <o><a>1</a><b>2</b><a>3</a><b>4</b></o>
            /item   | 200 | application/xml  | <o><a>1</a><b>2</b><a>3</a><c>4</c><a>5</a></o>   | <o><b>2</b><a>3</a><c>4</c><a>5</a></o>
            /json   | 200 | application/xml  | <o><a>12345</a><b>01234</b></o>                   | {"o":{"a":"12345","b":"01234"}}
            """)
    void theClientGetsTheRest(String path, int status, String type, String body, String expected) {
        respond(status, type, body);
        WireMessage response = get(path, "");

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.field("X-Kept")).contains("1");
        assertThat(content(response)).isEqualTo(expected);
    }

    @Test
    void aColumnOfANestedMemberIsRemoved() {
        respond(200, "text/csv", "a,user.pinCode\r\n1,S\r\n");
        assertThat(get("/merge", "").body()).isEqualTo("a\r\n1\r\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/merge", "/patch", "/project", "/api/v1"})
    void aSuccessThatCannotBeEditedIsAnError(String path) {
        for (String type : new String[] {"text/html", "text/plain", "application/javascript"}) {
            respond(200, type, "SECRET");
            WireMessage response = get(path, "");

            assertThat(response.status()).isEqualTo(502);
            assertThat(response.body()).doesNotContain("SECRET");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            /merge   | text/html                            | application/json, */*;q=0.001
            /merge   | application/pdf, application/json;q=0 | application/json, */*;q=0.001
            /merge   | text/html, application/xml;q=0.9     | application/xml;q=0.9, application/json;q=0.01, */*;q=0.001
            /merge   | application/xml                      | application/xml
            /project | application/xml                      | application/json, */*;q=0.001
            /api/v1  | application/xml                      | application/json, */*;q=0.001
            """)
    void theBackendIsAskedForFormatsThatCanBeEdited(String path, String accept, String forwarded) {
        respond(200, "application/json", "{}");
        get(path, "Accept: " + accept + "\r\n");

        assertThat(backend.requests().getLast().field("Accept")).contains(forwarded);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/merge", "/api/v1"})
    void aHandshakeThatTheBackendIgnoresDoesNotAvoidTheEdits(String path) {
        respond(200, "application/json", "{\"a\":1,\"internal\":\"S\"}");
        String handshake = """
                Connection: Upgrade\r
                Upgrade: websocket\r
                Sec-WebSocket-Version: 13\r
                Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
                """;

        assertThat(get(path, handshake).body()).isEqualTo("{\"a\":1}");
    }
}
