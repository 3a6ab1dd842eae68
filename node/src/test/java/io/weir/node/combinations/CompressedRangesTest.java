package io.weir.node.combinations;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A browser completes a partial copy of the backend's bytes, while the cache stores their compressed form. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CompressedRangesTest {
    private static final String DOCUMENT = """
          - { name: plain, match: { path: /plain }, policies: [cache, compress], to: backend }
          - { name: steps, match: { path: /steps }, policies: [steps, cache, compress], to: backend }
        policies:
          - { name: cache, cache: { memory: 1MiB } }
          - { name: compress, compress: {} }
          - { name: steps, transform: { response: { body: [ { merge: { source: gateway } } ] } } }
        """;
    private static final String FIELDS =
            "Content-Type: text/plain\r\nETag: \"T\"\r\nAccept-Ranges: bytes\r\nCache-Control: max-age=600\r\n";

    private static String respond(WireMessage request) {
        if (request.values("If-None-Match").contains("\"T\"")) {
            return "HTTP/1.1 304 X\r\n" + FIELDS + "\r\n";
        }
        return request.field("Range").isPresent()
                ? "HTTP/1.1 206 X\r\n" + FIELDS + "Content-Range: bytes 3000-3002/3003\r\nContent-Length: 3\r\n\r\nend"
                : "HTTP/1.1 200 X\r\n" + FIELDS + "Content-Length: 3003\r\n\r\n" + "a".repeat(3000) + "end";
    }

    @ParameterizedTest
    @ValueSource(strings = {"/plain", "/steps"})
    void aConfirmedTagGetsItsRange(String path) {
        try (TestBackend backend = TestBackend.answering(CompressedRangesTest::respond);
                TestGateway gateway =
                        TestGateway.single(Documents.to(backend).more(DOCUMENT).toString());
                WireClient client = gateway.client()) {
            String tag = client.get(path, "Cache-Control: no-store\r\n")
                    .field("ETag")
                    .orElseThrow();
            String range = "Accept-Encoding: gzip\r\nRange: bytes=3000-\r\n";
            assertThat(client.get(path, range + "If-None-Match: " + tag + "\r\n")
                            .values("ETag"))
                    .containsExactly(tag);

            for (String entry : new String[] {"missing", "stored"}) {
                WireMessage rest = client.get(path, range + "If-Range: " + tag + "\r\n");

                assertThat(rest.status()).as(entry).isEqualTo(206);
                assertThat(rest.values("ETag")).as(entry).containsExactly(tag);
                assertThat(rest.body()).as(entry).isEqualTo("end");
            }
        }
    }
}
