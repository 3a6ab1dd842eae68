package io.weir.node.versions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Over real sockets: a client of an adaptation gets no success for a change that the backend did not get. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class AdaptedChangesTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: 127.0.0.1:0 } ]
            upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
            apis:
              - name: shop
                path: /shop
                versions:
                  - { name: v2, to: shop }
                  - name: v1
                    adapt:
                      from: v2
                      request:
                        - rename: { from: /name, to: /title }
                        - default: { at: /channel, value: web }
                        - compute: { at: /customer, value: "{/firstName} {/lastName}" }
                        - drop: [ /firstName, /lastName ]
                      response:
                        - rename: { from: /title, to: /name }
            """;

    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";

    private static String head(String method, String fields, int length) {
        return method + " /shop/v1/orders/7 HTTP/1.1\r\nHost: a\r\nContent-Length: " + length + "\r\n"
                + (fields == null ? "" : fields + "\r\n") + "\r\n";
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PATCH | 'Content-Type: application/json'              | '{"stock":5}'          | 200 | '{"stock":5}' | nobody named a channel
            POST  | 'Content-Type: application/json'              | '{"stock":5}'          | 200 | '{"stock":5,"channel":"web"}' | a new one has one
            PATCH | 'Content-Type: application/json'              | '{"firstName":"Eva"}'  | 422 | ''            | half a name
            POST  | 'Content-Type: application/json'              | '{"firstName":"Eva","lastName":null}' | 422 | '' | no customer
            POST  | 'Content-Type: application/merge-patch+json'  | '{"stock":5}'          | 200 | '{"stock":5}' | what it is by its type
            POST  | 'Content-Type: application/x-www-form-urlencoded' | '{"name":"Tea"}'   | 415 | ''            | what curl sends with -d
            POST  |                                               | '{"name":"Tea"}'       | 415 | ''            | no type
            POST  | 'Content-Type: text/plain;charset=UTF-8'      | '{"name":"Tea"}'       | 415 | ''            | what fetch sends
            POST  | 'Content-Type: multipart/form-data; boundary=x' | 'x'                  | 415 | ''            | a form with files
            POST  | 'Content-Type: application/xml'               | '<name>Tea</name>'     | 415 | ''            | another format
            POST  | 'Content-Type: application/json; charset=koi8-r' | '{"name":"Tea"}'    | 415 | ''            | an encoding that is not read
            POST  | 'Content-Type: text/json'                     | '{"name":"Tea"}'       | 200 | '{"title":"Tea","channel":"web"}' | JSON by an old name
            POST  | 'Content-Type: image/png'                     | '\u0089PNG'            | 200 | '\u0089PNG'   | a picture has no members
            PATCH | 'Content-Type: application/json-patch+json'   | '[{"op":"remove","path":"/name"}]' | 415 | '' | paths of the other version
            POST  | 'Content-Type: application/json-patch+json'   | '[{"op":"remove","path":"/name"}]' | 415 | '' | by another method
            POST  | 'X-A: b'                                      | ''                     | 200 | ''            | no body
            """)
    void changes(String method, String fields, String body, int status, String sent, String because) {
        try (TestBackend backend = TestBackend.answering(_ -> OK);
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address()));
                WireClient client = gateway.client()) {
            WireMessage response =
                    client.send(head(method, fields, body.length()) + body).answer();
            assertThat(response.status()).as(because).isEqualTo(status);
            if (status == 200) {
                assertThat(backend.request().body()).as(because).isEqualTo(sent);
            } else {
                assertThat(backend.requests()).as(because).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"ISO-8859-1", "UTF-16", "UTF-16LE", "windows-1252"})
    void otherEncodingsBecomeUtf8(String charset) {
        String body = "{\"name\":\"Th\u00e9\"}";
        String bytes = new String(body.getBytes(Charset.forName(charset)), StandardCharsets.ISO_8859_1);
        try (TestBackend backend = TestBackend.answering(_ -> OK);
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address()));
                WireClient client = gateway.client()) {
            String type = "Content-Type: application/json; version=1; charset=" + charset;
            assertThat(client.send(head("PUT", type, bytes.length()) + bytes)
                            .answer()
                            .status())
                    .isEqualTo(200);
            assertThat(backend.request().body()).isEqualTo("{\"title\":\"Th\u00c3\u00a9\",\"channel\":\"web\"}");
            assertThat(backend.request().field("Content-Type")).contains("application/json; version=1");
        }
    }

    @Test
    void whatHasNoBodyNeedsNoType() {
        try (TestBackend backend = TestBackend.answering(_ -> OK);
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address()));
                WireClient client = gateway.client()) {
            String chunked = "POST /shop/v1/orders HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n";
            assertThat(client.send(chunked + "0\r\n\r\n").answer().status()).isEqualTo(200);
            WireMessage refused = client.send(chunked + "1\r\n{\r\n0\r\n\r\n").answer();
            assertThat(refused.status()).isEqualTo(415);
            assertThat(refused.field("Accept")).contains("application/json");
        }
    }

    /** Each version's rules go by the path that its own clients have. */
    @Test
    void rulesAreForTheRequestsThatTheyName() {
        String chain = """
                weir: 1
                listeners: [ { name: public, address: 127.0.0.1:0 } ]
                upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
                apis:
                  - name: shop
                    path: /shop
                    versions:
                      - { name: v3, to: shop }
                      - name: v2
                        adapt:
                          from: v3
                          request: [ { set: { at: /second, value: 2 }, when: { methods: [PUT], path: "/items/{id}" } } ]
                          response: [ { set: { at: /b, value: 2 }, when: { methods: [PUT], path: "/items/{id}" } } ]
                      - name: v1
                        adapt:
                          from: v2
                          request:
                            - { path: { from: "/lines/{id}", to: "/items/{id}" }, when: { methods: [PUT, GET] } }
                            - { set: { at: /first, value: 1 }, when: { path: "/lines/**" } }
                          response: [ { set: { at: /a, value: 1 }, when: { path: "/lines/{id}" } } ]
                """;
        try (TestBackend backend = TestBackend.answering(_ -> OK);
                TestGateway gateway = TestGateway.start(chain.formatted(backend.address()));
                WireClient client = gateway.client()) {
            String json = " HTTP/1.1\r\nHost: a\r\nContent-Type: application/json\r\nContent-Length: 2\r\n\r\n{}";
            WireMessage put = client.send("PUT /shop/v1/lines/7" + json).answer();
            assertThat(backend.request().start()).isEqualTo("PUT /shop/v3/items/7 HTTP/1.1");
            assertThat(backend.request().body()).isEqualTo("{\"first\":1,\"second\":2}");
            assertThat(put.body()).isEqualTo("{\"b\":2,\"a\":1}");
            WireMessage post = client.send("POST /shop/v1/lines/7" + json).answer();
            assertThat(post.body()).isEqualTo("{\"a\":1}");
            String form = " HTTP/1.1\r\nHost: a\r\nContent-Type: text/plain\r\nContent-Length: 1\r\n\r\nx";
            assertThat(client.send("POST /shop/v1/notes" + form).answer().status())
                    .isEqualTo(200);
            assertThat(client.send("POST /shop/v1/lines" + form).answer().status())
                    .isEqualTo(415);
        }
    }
}
