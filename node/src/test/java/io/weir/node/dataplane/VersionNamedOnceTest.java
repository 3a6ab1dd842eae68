package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A version with policies of its own is not to be had by naming an open one beside it. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class VersionNamedOnceTest {
    @ParameterizedTest(name = "{0}: {1} with {2} is answered {3}")
    @CsvSource(delimiter = '|', textBlock = """
            header:X-Version | /a      |                                                    | 200
            header:X-Version | /a      | X-Version: v3                                      | 401
            header:X-Version | /a      | X_Version: v3                                      | 400
            header:X-Version | /a      | X-Version: v2;X-Version: v3                        | 400
            header:X-Version | /a      | X-Version: v2;x_version: v3                        | 400
            query:v          | /a?v=v3 |                                                    | 401
            query:v          | /a?v=v2 |                                                    | 200
            query:v          | /a?v=v2&v=v3 |                                               | 400
            query:v          | /a?v=v2&%76=v3 |                                             | 400
            media-type       | /a      | Accept: application/vnd.x.v2+json                  | 200
            media-type       | /a      | Accept: application/vnd.x.v2+json, application/vnd.x.v3+json | 200
            media-type       | /a      | Accept: application/vnd.x.v2+json;Content-Type: application/vnd.x.v3+json | 400
            media-type       | /a      | Content-Type: application/vnd.x.V3+json            | 400
            media-type       | /a      | Accept: application/json, application/vnd.x.V3+json | 400
            media-type       | /a      | Accept: application/vnd.x.v2+json;Content-Type: application/json | 200
            """)
    void onlyTheVersionThatWasChosenIsAskedFor(String by, String target, String fields, int status) {
        String document = """
                weir: 1
                listeners: [ { name: public, address: 127.0.0.1:0 } ]
                upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
                consumers: [ { name: ann, api-keys: [ { sha256: "%s" } ] } ]
                policies: [ { name: known, authenticate: { any-of: [ { api-key: { header: X-Api-Key } } ] } }, { name: open, authorize: { anyone: true } } ]
                apis:
                  - name: a
                    path: /a
                    versioning: { by: "%s" }
                    versions: [ { name: v2, to: shop, default: true, policies: [ open ] }, { name: v3, to: shop, policies: [ known ] } ]
                """;
        try (TestBackend backend = TestBackend.saying("x");
                TestGateway gateway = TestGateway.start(document.formatted(backend.address(), Hashes.sha256("k"), by));
                WireClient client = gateway.client()) {
            String lines = fields == null ? "" : fields.replace(";", "\r\n") + "\r\n";
            assertThat(client.get(target, lines).status()).isEqualTo(status);
            if (status == 200) {
                assertThat(backend.request().field("Accept").orElse("")).doesNotContain("v3");
            }
        }
    }
}
