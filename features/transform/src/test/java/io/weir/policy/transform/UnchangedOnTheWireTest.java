package io.weir.policy.transform;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the steps and formats of a route do not change reaches the other side as it was sent. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class UnchangedOnTheWireTest {
    private static final String DOCUMENT =
            """
          - { name: steps, match: { path: /steps }, policies: [steps], to: backend }
          - { name: formats, match: { path: /formats }, policies: [formats], to: backend }
          - { name: requests, match: { path: /requests }, policies: [requests], to: backend }
        policies:
          - name: steps
            transform:
              request: { body: [ { merge: { internal: null } } ] }
              response: { body: [ { merge: { internal: null } } ] }
          - name: formats
            transform:
              max-body: 1KiB
              request: { accept: [application/x-www-form-urlencoded] }
              response: { formats: [application/xml, application/json] }
          - { name: requests, transform: { request: { body: [ { merge: { internal: null } } ] } } }
        """;
    private static final String JSON = "Content-Type: application/json\r\n";

    private volatile String response = TestBackend.ok("");
    private final TestBackend backend = TestBackend.answering(request -> response);
    private final TestGateway gateway =
            TestGateway.single(Documents.to(backend).more(DOCUMENT).toString());
    private final WireClient client = gateway.client();

    @AfterEach
    void close() {
        client.close();
        gateway.close();
        backend.close();
    }

    private WireMessage send(String line, String fields, String body) {
        return client.send(line + " HTTP/1.1\r\nHost: a\r\n" + fields + "Content-Length: " + body.length() + "\r\n\r\n"
                        + body)
                .answer();
    }

    private void respond(int status, String fields, String body) {
        response = "HTTP/1.1 " + status + " X\r\n" + fields + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    private WireMessage last() {
        return backend.requests().get(backend.requests().size() - 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rev1", "\"1\"", "W/\"1\""})
    void theBackendGetsBackItsOwnTag(String own) {
        respond(200, JSON + "ETag: " + own + "\r\n", "{\"internal\":1}");
        for (String path : List.of("/steps", "/formats", "/requests")) {
            String tag = client.get(path).field("ETag").orElseThrow();

            client.get(path, "If-None-Match: " + tag + "\r\n");
            assertThat(last().values("If-None-Match")).as(path).containsExactly(own);
            for (String sent : List.of(tag, own)) {
                send("PUT " + path, "If-Match: " + sent + "\r\nIf-None-Match: " + sent + "\r\n", "");
                assertThat(last().values("If-Match")).as(path).containsExactly(own);
                assertThat(last().values("If-None-Match")).as(path).containsExactly(own);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"open", ",", "W/\"date-x\"", "W/\"date-1~abcdefgh\", W/\"date-2~abcdefgh\""})
    void aConditionThatCannotBeReadStaysOne(String condition) {
        send("PUT /steps", "If-Match: " + condition + "\r\n", "");

        assertThat(last().values("If-Match")).containsExactly(condition);
    }

    /** The digests are those that 0.6.0 has for these routes. */
    @ParameterizedTest
    @CsvSource({"/steps, W/\"1~XcAT3lX9\"", "/requests, \"1~coHgPCoM\""})
    void tagsOfEarlierReleasesStillWork(String path, String tag) {
        client.get(path, "If-None-Match: " + tag + "\r\nIf-Match: " + tag + "\r\n");

        assertThat(last().values("If-None-Match")).containsExactly("\"1\"");
        assertThat(last().values("If-Match")).containsExactly("\"1\"");
    }

    @Test
    void stepsForRequestsLeaveValidatorsAlone() {
        respond(200, JSON + "ETag: \"1\"\r\n", "{}");
        String date = "Thu, 01 Jan 2015 00:00:00 GMT";

        assertThat(client.get("/requests", "If-Modified-Since: " + date + "\r\n")
                        .values("ETag"))
                .containsExactly("\"1\"");
        assertThat(last().values("If-Modified-Since")).containsExactly(date);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
        image/svg+xml    | <svg><rect/><circle/><rect/><internal/></svg>
        image/svg+xml    | <svg><text>Tea <tspan>time</tspan></text></svg>
        application/xml  | <a><b/> <!-- c --> <d/><b/></a>
        application/json | { "a" : [ 1.0 ] }
        text/yaml        | a:   1 # one
        """)
    void aBodyThatNoStepChangesKeepsItsBytes(String type, String body) {
        String fields = "Content-Type: " + type + "\r\nContent-Digest: sha-256=:x:\r\n";
        respond(200, fields, body);

        WireMessage download = send("PUT /steps", fields, body);

        for (WireMessage message : List.of(last(), download)) {
            assertThat(message.body()).isEqualTo(body);
            assertThat(message.values("Content-Digest")).containsExactly("sha-256=:x:");
        }
    }

    @ParameterizedTest
    @CsvSource({"/steps, 401, 1", "/steps, 429, 1", "/formats, 401, 1", "/formats, 503, 1000"})
    void anErrorToWhichNoStepAppliesPasses(String path, int status, int repeats) {
        String text = "no ".repeat(repeats);
        String head = "HTTP/1.1 " + status + " X\r\n" + JSON + "Retry-After: 7\r\n";
        for (String rest : List.of(
                "Content-Length: " + text.length() + "\r\n\r\n" + text,
                "Transfer-Encoding: chunked\r\n\r\n" + Integer.toHexString(text.length()) + "\r\n" + text
                        + "\r\n0\r\n\r\n")) {
            response = head + rest;

            WireMessage error = client.get(path);

            assertThat(error.status()).isEqualTo(status);
            assertThat(error.values("Retry-After")).containsExactly("7");
            assertThat(error.body()).isEqualTo(text);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/steps, ''",
        "/formats, ''",
        "/steps, Content-Type: application/json",
        "/formats, Content-Type: text/plain"
    })
    void emptyChunksAreNoBody(String path, String type) {
        String head = "POST " + path + " HTTP/1.1\r\nHost: a\r\n" + (type.isEmpty() ? "" : type + "\r\n")
                + "Transfer-Encoding: chunked\r\n\r\n";

        assertThat(client.send(head + "0\r\n\r\n").answer().status()).isEqualTo(200);
        assertThat(last().values("Content-Length")).containsExactly("0");
        assertThat(last().values("Transfer-Encoding")).isEmpty();
        assertThat(client.send(head + "1\r\nx\r\n0\r\n\r\n").answer().status()).isIn(400, 415);
    }

    @Test
    void theDefaultAcceptOfJavaGetsTheFirstFormat() {
        respond(200, JSON, "{\"a\":1}");

        WireMessage got = client.get("/formats", "Accept: text/html, image/gif, image/jpeg, *; q=.2, */*; q=.2\r\n");

        assertThat(got.values("Content-Type")).containsExactly("application/xml; charset=utf-8");
    }

    @Test
    void aFormIsReadInItsCharset() {
        String type = "Content-Type: application/x-www-form-urlencoded; charset=";

        send("POST /formats", type + "ISO-8859-1\r\n", "city=K%F6ln");
        assertThat(last().body().getBytes(StandardCharsets.ISO_8859_1))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("{\"city\":\"Köln\"}");

        send("POST /steps", type + "ISO-8859-1\r\n", "city=K%F6ln&internal=1");
        assertThat(last().body()).isEqualTo("city=K%C3%B6ln");
        assertThat(last().field("Content-Type")).contains("application/x-www-form-urlencoded; charset=utf-8");

        assertThat(send("POST /formats", type + "UTF-16\r\n", "a=1").status()).isEqualTo(415);
    }
}
