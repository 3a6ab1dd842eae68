package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.AnyWire;
import io.weir.node.testkit.AnyWire.Message;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.Gzip;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.policy.api.testkit.Await;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Everything that converts messages, between every client's protocol and every backend's, both ways, small and large. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class ConversionPairingsTest {
    private static final String DOCUMENT = """
              - { name: xml, match: { path: /xml }, policies: [xml], to: backend }
              - { name: soap, match: { path: /soap }, policies: [soap], to: backend }
              - { name: served, match: { path: /served }, policies: [served], to: backend }
              - { name: bodies, match: { path: /bodies }, policies: [bodies], to: backend }
              - { name: coded, match: { path: /coded }, policies: [plain, small], to: backend }
              - { name: lines, match: { path: /lines }, policies: [plain, lines, small], to: backend }
            apis:
              - name: orders
                path: /orders
                versions:
                  - { name: v2, to: backend, default: true }
                  - name: v1
                    adapt:
                      from: v2
                      request: [ { rename: { from: "/items/*/customer", to: "/items/*/customerId" } } ]
                      response: [ { rename: { from: "/items/*/customerId", to: "/items/*/customer" } } ]
            policies:
              - { name: xml, transform: { xml: { types: inferred }, request: { accept: [application/xml], to: application/json }, response: { offer: [application/json, application/xml] } } }
              - { name: soap, transform: { xml: { types: inferred }, soap: { version: "1.1", namespace: "urn:shop", operation: Get, action: "urn:shop:Get" } } }
              - { name: served, transform: { xml: { types: inferred }, soap: { side: client, version: "1.1", namespace: "urn:shop", operation: Get, action: "urn:shop:Get" } } }
              - { name: bodies, transform: { request: { body: [{ merge: { by: "{request.host}" } }] }, response: { body: [{ patch: [{ op: remove, path: /by }] }] } } }
              - { name: plain, decompress: { max-size: 4MiB, max-ratio: 1000 } }
              - { name: small, compress: { encodings: [gzip], types: [application/json, application/x-ndjson], min-size: 10B } }
              - { name: lines, transform: { request: { accept: [application/x-ndjson], to: application/json }, response: { offer: [application/x-ndjson] } } }
            """;
    private static final String ENVELOPE =
            "<soap:Envelope xmlns:soap=\"http://schemas.xmlsoap.org/soap/envelope/\"><soap:Body>%s</soap:Body></soap:Envelope>";

    /** What a client sends, what the backend gets of it, and what the client gets for the backend's echo. */
    private record Case(String path, String type, String sent, String arrives, String wantedType, String response) {
        @Override
        public String toString() {
            return path + " with " + sent.length();
        }
    }

    private static String items(int count, String item, String between) {
        return IntStream.range(0, count)
                .mapToObj(i -> item.formatted(10_000 + i))
                .collect(Collectors.joining(between));
    }

    private static List<Case> cases(int count) {
        String json = "application/json";
        String array = '[' + items(count, "{\"n\":%d}", ",") + ']';
        String lines = items(count, "{\"n\":%d}", "\n") + '\n';
        String members = "\"n\":[" + items(count, "%d", ",") + "]";
        String elements = items(count, "<n>%d</n>", "");
        return List.of(
                new Case(
                        "/xml",
                        "application/xml",
                        "<a>" + elements + "</a>",
                        "{\"a\":{" + members + "}}",
                        "application/xml; charset=utf-8",
                        "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<a>" + elements + "</a>"),
                new Case("/soap", json, '{' + members + '}', "<n>10001</n>", json, '{' + members + '}'),
                new Case(
                        "/served",
                        "text/xml",
                        ENVELOPE.formatted("<Get xmlns=\"urn:shop\">" + elements + "</Get>"),
                        '{' + members + '}',
                        "text/xml; charset=utf-8",
                        "<n>10001</n>"),
                new Case(
                        "/bodies",
                        json,
                        "{\"items\":" + array + '}',
                        "{\"items\":" + array + ",\"by\":\"example.com\"}",
                        json,
                        "{\"items\":" + array + '}'),
                new Case(
                        "/orders/v1/7",
                        json,
                        "{\"items\":[" + items(count, "{\"customer\":%d}", ",") + "]}",
                        "{\"items\":[" + items(count, "{\"customerId\":%d}", ",") + "]}",
                        json,
                        "{\"items\":[" + items(count, "{\"customer\":%d}", ",") + "]}"),
                new Case("/coded", json, Gzip.of(array), array, json, array),
                new Case("/lines", "application/x-ndjson", Gzip.of(lines), array, "application/x-ndjson", lines));
    }

    /** What came, with its type; of SOAP the answer of the operation. */
    private static Message echo(Message request) {
        String body = request.start().endsWith("/soap")
                ? request.body().replace("<Get ", "<GetResponse ").replace("</Get>", "</GetResponse>")
                : request.body();
        return Message.of("200", body, "content-type", request.field("content-type"));
    }

    static Stream<Arguments> pairs() {
        return Stream.of(AnyWire.values())
                .flatMap(down -> Stream.of(AnyWire.values()).map(up -> Arguments.of(down, up)));
    }

    @ParameterizedTest(name = "{0} to {1}")
    @MethodSource("pairs")
    void messagesAreTheSameWhateverIsSpoken(AnyWire down, AnyWire up) {
        String[] arrived = {""};
        try (TestBackend backend = up.backend(request -> {
                    arrived[0] = request.body();
                    return echo(request);
                });
                TestGateway gateway = TestGateway.start(Documents.to(backend)
                        .listener(AnyWire.LISTENER)
                        .upstream(up.upstream())
                        .more(DOCUMENT)
                        .toString())) {
            for (int count : new int[] {3, 20_000}) {
                for (Case one : cases(count)) {
                    boolean coded = one.sent.startsWith("\u001f\u008b");
                    Message response = down.ask(
                            gateway,
                            Message.of(
                                    "POST " + one.path,
                                    one.sent,
                                    "content-type",
                                    one.type,
                                    "accept",
                                    one.wantedType.split(";")[0],
                                    coded ? "content-encoding" : "x-plain",
                                    "gzip",
                                    coded ? "accept-encoding" : "x-any",
                                    "gzip"));
                    assertThat(response.start()).as("%s: %s", one, response).isEqualTo("200");
                    assertThat(arrived[0]).as(one.toString()).contains(one.arrives);
                    assertThat(response.field("content-type"))
                            .as(one.toString())
                            .isEqualTo(one.wantedType);
                    assertThat(response.field("content-encoding")).isEqualTo(coded ? "gzip" : "");
                    assertThat(coded ? Gzip.decoded(response.body()) : response.body())
                            .as(one.toString())
                            .contains(one.response);
                }
            }
            Await.until(() -> "nothing is under way", () -> gateway.inFlight() == 0);
        }
    }
}
