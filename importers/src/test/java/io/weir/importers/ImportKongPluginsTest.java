package io.weir.importers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kong's plugins that edit bodies, contain Lua, or admit nobody. */
@Tag("wire")
class ImportKongPluginsTest {
    @TempDir
    private Path folder;

    /** The status, the response's {@code X-B}, and the {@code X-A} and body that the backend got. */
    private String post(String plugins, String type, String body) throws IOException {
        try (TestBackend backend =
                TestBackend.answering(request -> TestBackend.ok(request.values("X-A") + request.body()))) {
            String source =
                    "{ _format_version: '3.0', services: [{ url: 'http://%s', routes: [{ paths: [/] }] }], plugins: [%s] }"
                            .formatted(backend.address(), plugins);
            Conversion result = Conversion.of(
                    Conversion.Format.KONG, Files.writeString(folder.resolve("kong.yml"), source), ImportOptions.NONE);
            try (TestGateway gateway = TestGateway.start(result.yaml().replace("0.0.0.0:8000", "127.0.0.1:0"));
                    WireClient client = new WireClient(gateway.address("proxy"))) {
                WireMessage response = client.send("POST / HTTP/1.1\r\nHost: a.test\r\nX-A: own\r\nContent-Type: "
                                + type + "\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                        .answer();
                assertThat(result.count(Conversion.Verdict.NOT_POSSIBLE) > 0)
                        .as("%s", result.report())
                        .isEqualTo(response.status() == 501);
                return response.status() + " " + response.values("X-B")
                        + (response.status() == 200 ? response.body() : "");
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            add: { body: ["m:1"] }, replace: { body: ["m:1"] } | application/json | {"m":"x","n":2} | 200 [][own]{"m":"1","n":2}
            add: { body: ["m:{a}"] }, remove: { body: [m] } | application/json | {} | 200 [][own]{"m":"{a}"}
            replace: { body: ["m:a", "n:b"] }, remove: { body: [a/b, c] } | application/json | {"a/b":1,"n":2} | 200 [][own]{"n":"b"}
            remove: { body: [m] } | application/x-www-form-urlencoded | m=1&n=2&m=3 | 200 [][own]n=2
            remove: { body: [m] } | multipart/form-data; boundary=b | --b-- | 415 []
            add: { body: ["m:a"] } | application/json | {} | 501 []
            append: { body: ["m:a"] } | application/json | {} | 501 []
            """)
    void bodiesAreEditedOrRejected(String config, String type, String body, String expected) throws IOException {
        assertThat(post("{ name: request-transformer, config: { " + config + " } }", type, body))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pre-function | access: ["kong.response.set_header('X-B', ngx.ctx.balancer_data.host)"], log: [] | 200 [127.0.0.1][own]
            post-function | access: ["kong.service.request.set_header('X-A', 'a') -- why"], header_filter: ["kong.response.set_header('X-B', 'b')"] | 200 [b][a]
            post-function | access: ["kong.service.request.clear_header('X-A')"] | 200 [][]
            pre-function | access: ["kong.service.request.clear_header('X-A')"] | 501 []
            post-function | access: ["kong.response.set_header('X-B', 'b'); kong.response.exit(403)"] | 501 []
            post-function | access: ["--[[ a ]] kong.response.exit(403)"] | 501 []
            post-function | access: ["kong.response.set_header('X-B', 'b') kong.response.set_header('x-b', 'c')"] | 501 []
            request-transformer | replace: { headers: ["X-A:$(headers['x-c'] or 'none')"] } | 200 [][none]
            jwt | key_claim_name: kid | 401 []
            jwt | anonymous: guest | 501 []
            """)
    void pluginsAreConvertedOrCloseTheRoute(String name, String config, String expected) throws IOException {
        assertThat(post("{ name: " + name + ", config: { " + config + " } }", "text/plain", ""))
                .isEqualTo(expected);
    }
}
