package io.weir.policy.validate;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests as common clients and proxies write them. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CommonClientsTest {
    private static final String DOCUMENT = """
          - { name: json, match: { path: /json }, policies: [json], to: backend }
          - { name: api, match: { path: "/api/**" }, policies: [api], to: backend }
        policies:
          - { name: json, validate: { json: {} } }
          - name: api
            validate:
              openapi:
                openapi: 3.0.3
                info: { title: a, version: "1" }
                components: { schemas: { City: { type: object, properties: { city: { type: string, enum: [Bonn, Köln] } } } } }
                paths:
                  /api/cancel: { post: {} }
                  /api/{id}.json: { put: {} }
                  /api/{id}.meta.json: { get: {} }
                  /api/optional: { post: { requestBody: { content: { application/json: {} } } } }
                  /api/cities:
                    post:
                      requestBody:
                        required: true
                        content:
                          application/json: { schema: { $ref: "#/components/schemas/City" } }
                          application/x-www-form-urlencoded: { schema: { $ref: "#/components/schemas/City" } }
                    get:
                      parameters:
                        - { name: ids, in: query, explode: false, schema: { type: array, items: { type: integer } } }
                        - { name: kinds, in: query, explode: false, schema: { type: array, items: { enum: [a, b] } } }
                        - { name: codes, in: query, explode: false, schema: { type: array, items: { type: string, pattern: "^[a-z-]{1,2}$" } } }
                        - { name: names, in: query, explode: false, schema: { type: array, maxItems: 1, items: { type: string, maxLength: 3 } } }
        """;

    private final TestBackend backend = TestBackend.saying("x");
    private final TestGateway gateway =
            TestGateway.single(Documents.to(backend).more(DOCUMENT).toString());
    private final WireClient client = gateway.client();

    @AfterEach
    void close() {
        client.close();
        gateway.close();
        backend.close();
    }

    @ParameterizedTest
    @CsvSource({"/json, 200", "/api/cancel, 200", "/api/optional, 200", "/api/cities, 400"})
    void emptyChunksAreNoBody(String path, int status) {
        for (String type : List.of("", "Content-Type: application/json\r\n")) {
            for (String framing : List.of("Content-Length: 0\r\n\r\n", "Transfer-Encoding: chunked\r\n\r\n0\r\n\r\n")) {
                assertThat(client.send("POST " + path + " HTTP/1.1\r\nHost: a\r\n" + type + framing)
                                .answer()
                                .status())
                        .as(type + framing)
                        .isEqualTo(status);
            }
        }
        String begun = "POST " + path + " HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n1\r\nx\r\n";
        assertThat(client.send(begun).answer().status())
                .as("the first byte decides")
                .isEqualTo(415);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /api/cities | x-www-form-urlencoded; charset=ISO-8859-1 | city=Bonn        | 200
        /api/cities | x-www-form-urlencoded; charset=ISO-8859-1 | city=K%F6ln      | 200
        /api/cities | x-www-form-urlencoded; charset=ISO-8859-1 | city=K%C3%B6ln   | 422
        /api/cities | x-www-form-urlencoded; charset=UTF-16     | city=Bonn        | 415
        /api/cities | json; charset=ISO-8859-1                  | {"city":"Köln"}  | 200
        /api/cities | json; charset=ISO-8859-1                  | {"city":"Ulm"}   | 422
        /json       | json; charset=utf8                        | {}               | 200
        /json       | json; charset=utf-7                       | {}               | 415
        """)
    void aBodyIsReadInItsCharset(String path, String type, String body, int status) {
        client.send("POST " + path + " HTTP/1.1\r\nHost: a\r\nContent-Type: application/" + type
                + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);

        assertThat(client.answer().status()).isEqualTo(status);
        assertThat(backend.requests())
                .allSatisfy(request -> assertThat(request.body()).isEqualTo(body));
    }

    @Test
    void theLongerTextOfASegmentDecides() {
        assertThat(client.get("/api/1.meta.json").status()).isEqualTo(200);
        assertThat(client.get("/api/1.json").status()).isEqualTo(405);
    }

    @ParameterizedTest
    @CsvSource({
        "ids=1%2C2, 200",
        "'ids=1%2c2,3', 200",
        "ids=1%2Cx, 400",
        "ids=1%252C2, 400",
        "kinds=a%2Cb, 200",
        "codes=ab%2Ccd, 200",
        "names=a%2Cb, 200",
        "names=ab%2Ccd, 400"
    })
    void anEncodedCommaSeparatesItemsThatCannotContainOne(String query, int status) {
        assertThat(client.get("/api/cities?" + query).status()).isEqualTo(status);
    }
}
