package io.weir.policy.transform;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bodies from and for Windows programs, and merges into lists, on the wire. */
@Tag("wire")
final class SpreadsheetsAndListsTest {
    private static final String JSON = "application/json";
    private static final String MARK = "\357\273\277";

    /** The response body from a backend that echoes the request body as JSON. */
    private static String echo(String transform, String type, String body) {
        try (TestBackend backend = TestBackend.answering(
                        request -> (request.body().contains("error") ? "HTTP/1.1 400 Bad\r\n" : "HTTP/1.1 200 OK\r\n")
                                + content(JSON, request.body()));
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .route("policies: [t]")
                        .more("policies: [{ name: t, transform: { " + transform + " } }]")
                        .toString());
                WireClient client = gateway.client()) {
            return client.send("POST / HTTP/1.1\r\nHost: a\r\n" + content(type, body))
                    .answer()
                    .body();
        }
    }

    private static String content(String type, String body) {
        return "Content-Type: " + type + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    @Test
    void escapesFormulasButNotNumbers() {
        String csv = "response: { formats: [text/csv] }";
        String body = "[{\"@a\":\"=1+1\",\"b\":-2,\"c\":\"-2.5\",\"d\":\"-2+A1\"}]";
        assertThat(echo(csv, JSON, body)).isEqualTo("'@a,b,c,d\r\n'=1+1,-2,-2.5,'-2+A1\r\n");
        assertThat(echo(csv + ", csv: { escape-formulas: false }", JSON, body))
                .doesNotContain("'")
                .contains("=1+1");
    }

    @Test
    void readsCsvFromExcelWithoutADeclaredCharset() {
        assertThat(echo("request: { accept: [text/csv] }", "text/csv", "sep=;\r\na;b;\r\n\344;\200;\r\n"))
                .isEqualTo("[{\"a\":\"\303\244\",\"b\":\"\342\202\254\"}]");
    }

    @Test
    void errorsAreNotConvertedToCsv() {
        assertThat(echo("response: { formats: [text/csv] }", JSON, "{\"error\":{}}"))
                .isEqualTo("{\"error\":{}}");
    }

    @Test
    void skipsAByteOrderMark() {
        assertThat(echo("response: { formats: [application/x-ndjson] }", JSON, MARK + "[1,2]"))
                .isEqualTo("1\n2\n");
        assertThat(echo("request: { body: [{ merge: { a: 1 } }] }", JSON, MARK + "{}"))
                .isEqualTo("{\"a\":1}");
    }

    @Test
    void mergesIntoElementsAndRejectsScalars() {
        String merge = "request: { body: [{ merge: { a: null } }] }";
        assertThat(echo(merge, JSON, "[{\"a\":1,\"b\":2},{\"b\":3}]")).isEqualTo("[{\"b\":2},{\"b\":3}]");
        assertThat(echo(merge, JSON, "[{\"a\":1},7]")).isEqualTo("[{},7]");
        String adding = "request: { body: [{ merge: { a: 1 } }] }";
        assertThat(echo(adding, JSON, "[{},7]")).contains("uneditable-body", "found a number");
        assertThat(echo(adding, JSON, "\"x\"")).contains("uneditable-body", "found a string");
    }
}
