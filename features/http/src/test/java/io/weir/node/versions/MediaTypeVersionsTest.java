package io.weir.node.versions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The media types that the backend of a version gets, and what passes an adapted version unchanged. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class MediaTypeVersionsTest {
    private static final String DOCUMENT = """
        weir: 1
        listeners: [ { name: public, address: 127.0.0.1:0 } ]
        upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
        apis:
          - name: shop
            path: /shop
            versioning: { by: media-type }
            versions:
              - { name: v1, to: shop, default: true }
              - { name: v3.beta, to: shop }
              - name: v2.1
                adapt:
                  from: v3.beta
                  request: [ { move: { from: "query:page", to: /page } }, { rename: { from: "query:q", to: "query:search" } } ]
                  response: [ { rename: { from: /internal, to: /own } } ]
                  errors: [ { rename: { from: /fault, to: /error } } ]
        """;
    private static final String V2 = "Accept: application/vnd.shop.v2.1+json\r\n";

    private final TestBackend backend =
            TestBackend.answering(request -> request.target().endsWith("/expired")
                    ? "HTTP/1.1 401 Unauthorized\r\nContent-Type: application/json\r\nWWW-Authenticate: Bearer\r\nContent-Length: 7\r\n\r\nexpired"
                    : request.target().endsWith("/moved")
                            ? "HTTP/1.1 302 Found\r\nContent-Type: application/json\r\nLocation: /x\r\nContent-Length: 5\r\n\r\nFound"
                            : TestBackend.ok("x"));
    private final TestGateway gateway = TestGateway.single(DOCUMENT.formatted(backend.address()));
    private final WireClient client = gateway.client();

    @AfterEach
    void close() {
        client.close();
        gateway.close();
        backend.close();
    }

    @ParameterizedTest(name = "{0} arrives as {1}")
    @CsvSource(delimiter = '|', textBlock = """
        application/vnd.shop.v2.1+json                                    | application/vnd.shop.v3.beta+json
        application/vnd.shop.v1+json;q=0, application/vnd.shop.v3.beta+json | application/vnd.shop.v3.beta+json
        application/vnd.shop.v2.1+json;q=0.2, application/vnd.shop.v1+json  | application/vnd.shop.v1+json;q=0.2, application/vnd.shop.v1+json
        """)
    void theBackendIsAskedOnlyForItsVersion(String sent, String arrives) {
        assertThat(client.get("/shop/a", "Accept: " + sent + "\r\n").status()).isEqualTo(200);
        assertThat(backend.request().values("Accept")).containsExactly(arrives);
    }

    @Test
    void anErrorThatOnlyClaimsToBeJsonPasses() {
        WireMessage error = client.get("/shop/expired", V2);

        assertThat(error.status()).isEqualTo(401);
        assertThat(error.field("WWW-Authenticate")).contains("Bearer");
        assertThat(error.body()).isEqualTo("expired");
    }

    @Test
    void aRedirectThatOnlyClaimsToBeJsonPasses() {
        WireMessage moved = client.get("/shop/moved", V2);

        assertThat(moved.status()).isEqualTo(302);
        assertThat(moved.field("Location"))
                .hasValueSatisfying(url -> assertThat(url).endsWith("/x"));
    }

    @Test
    void aRenamedParameterKeepsBytesThatAreNoUtf8() {
        client.get("/shop/a?q=caf%E9+x", V2);

        assertThat(backend.request().target()).endsWith("?search=caf%E9+x");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        200 | application/json; charset=ISO-8859-15   | {"internal":1}         | 502
        200 | application/json, application/json      | {"internal":1}         | 200
        200 | text/plain, application/json; malformed | {"internal":1}         | 200
        500 | application/json; charset=Shift_JIS     | {"fault":1}            | 502
        500 | application/json                        | {"fault":1,"a":NaN}    | 502
        302 | application/json                        | [{"internal":1},]      | 502
        """)
    void whatAClientCanReadAsJsonNeverPassesWithoutTheRules(int status, String type, String body, int expected) {
        try (TestBackend odd = TestBackend.answering(_ -> "HTTP/1.1 " + status + " X\r\nContent-Type: " + type
                        + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
                TestGateway own = TestGateway.single(DOCUMENT.formatted(odd.address()));
                WireClient caller = own.client()) {
            WireMessage response = caller.get("/shop/a", V2);

            assertThat(response.status()).isEqualTo(expected);
            assertThat(response.body()).doesNotContain("\"internal\"", "\"fault\"");
        }
    }

    @Test
    void aRuleCreatesABodyWhereTheChunksAreEmpty() {
        client.send("POST /shop/a?page=2 HTTP/1.1\r\nHost: a\r\n" + V2 + "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n")
                .answer();

        assertThat(backend.request().body()).isEqualTo("{\"page\":\"2\"}");
        assertThat(backend.request().values("Content-Type")).containsExactly("application/json");
    }
}
