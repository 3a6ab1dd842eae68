package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.FieldEdits;
import io.weir.config.model.RewritePolicy;
import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.state.ExplainService;
import io.weir.node.state.LimitQuery;
import io.weir.node.state.Probes;
import io.weir.node.state.RecentRequests;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.StagingException;
import io.weir.protocol.admin.ExplainReport;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Header values from {@code env:} and {@code file:}. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
public final class SecretHeadersTest {
    private static final String SET = "{ set: { Authorization: { from: 'file:key', prefix: 'Bearer ' } } }";

    private volatile String key = "s3cret\n";

    private TestGateway gateway(Documents document) {
        return TestGateway.start(
                AuthFakes.asking(
                        _ -> new CompletableFuture<>(),
                        ref -> {
                            if (!ref.name().equals("key")) {
                                throw new IOException(ref + " does not exist");
                            }
                            return key.getBytes(StandardCharsets.UTF_8);
                        },
                        Revocations.NONE,
                        Runnable::run),
                document.toString().replace("SET", SET));
    }

    private static <T> T unused(Class<T> port) {
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, (_, method, _) -> {
            throw new AssertionError(method);
        }));
    }

    public static ExplainReport explain(TestGateway gateway) {
        return explain(gateway, "/api/v1/x");
    }

    static ExplainReport explain(TestGateway gateway, String path) {
        return gateway.plane()
                .explainer(
                        unused(LimitQuery.class),
                        unused(RecentRequests.class),
                        new LocalCalls("one"),
                        _ -> gateway.snapshots().current())
                .explain(new ExplainService.Request("public", "GET", "a", path, List.of(), "", "127.0.0.1", ""))
                .toCompletableFuture()
                .join();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        request-headers: SET | ""
        policies: [p]        | policies: [{ name: p, headers: { request: SET } }]
        policies: [p]        | policies: [{ name: p, rewrite: { request: { headers: SET } } }]
        policies: []         | apis: [{ name: api, path: /api,      versions: [{ name: v1, to: backend, request-headers: SET }] }]
        """)
    void onlyTheBackendGetsTheValue(String route, String more) {
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(Documents.to(backend).route(route).more(more));
                WireClient client = gateway.client()) {
            client.get("/api/v1/x", "authorization: mine\r\n");
            assertThat(backend.request().values("Authorization")).containsExactly("Bearer s3cret");

            assertThat(explain(gateway).toString())
                    .contains("Authorization: Bearer <file:key>")
                    .doesNotContain("s3cret");
            assertThat(client.send("TRACE /api/v1/x HTTP/1.1\r\nHost: a\r\n\r\n")
                            .answer()
                            .problem())
                    .endsWith("trace-denied");
            assertThat(backend.requests()).hasSize(1);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        { set: { authorization: plain } } | [plain]
        { remove: [authorization] }       | []
        { add: { authorization: more } }  | [Bearer s3cret, more]
        """)
    void laterEditsApplyToIt(String edits, String values) {
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(Documents.to(backend)
                        .route("policies: [p], request-headers: " + edits)
                        .more("policies: [{ name: p, headers: { request: SET } }]"));
                WireClient client = gateway.client()) {
            client.get("/");
            assertThat(backend.request().values("Authorization")).hasToString(values);
        }
    }

    @Test
    void probesSendItAndFollowAChange() {
        try (TestBackend backend = TestBackend.saying("")) {
            Documents document = Documents.to(backend)
                    .upstream(
                            "health: { active: { path: /, interval: 20s, timeout: 20s, headers: { X-Key: { from: 'env:key' } } } }");
            try (TestGateway gateway = gateway(document)) {
                key = "newer";
                gateway.change(document.toString());
                CompletableFuture<Probes.Result> result = new CompletableFuture<>();
                gateway.plane()
                        .probe(
                                gateway.endpoint("backend", 0),
                                gateway.snapshots()
                                        .current()
                                        .document()
                                        .upstreams()
                                        .getFirst()
                                        .health()
                                        .active()
                                        .orElseThrow(),
                                result::complete);
                assertThat(result.join().healthy()).isTrue();
                assertThat(backend.request().values("X-Key")).containsExactly("newer");
                assertThat(gateway.endpoint("backend", 0).toString()).doesNotContain("newer");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "s3cret\r\nX-Other: 1", "s3cret\0", "s3cr\u00e9t"})
    void rejectsContentThatIsNoHeaderValueWithoutShowingIt(String content) {
        key = content;
        assertThatThrownBy(() -> gateway(Documents.toAddresses("127.0.0.1:1").route("request-headers: SET")))
                .isInstanceOf(StagingException.class)
                .hasMessageStartingWith("route all: header Authorization: file:key is ")
                .hasMessageNotContaining("s3cr");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        request-headers: { set: { A: { from: s3cret } } }                   | file:PATH or env:NAME
        request-headers: { set: { A: { prefix: a } } }                      | file:PATH or env:NAME
        request-headers: { set: { A: { from: 'env:A', prefix: ' a' } } }    | the start of a header value
        request-headers: { set: { A: { from: 'env:A', suffix: a } } }       | one of from, prefix
        request-headers: { set: { A: { from: 'env:A' }, a: b } }            | each header once
        request-headers: { add: { A: { from: 'env:A' } } }                  | belongs under set
        response-headers: { set: { A: { from: 'env:A' } } }                 | not sent to clients
        """)
    void reportsMistakes(String route, String expected) {
        assertThat(ConfigReader.read(
                                Documents.toAddresses("127.0.0.1:1")
                                        .route(route)
                                        .toString(),
                                "test.yaml")
                        .mistakes())
                .singleElement()
                .satisfies(mistake ->
                        assertThat(mistake.toString()).contains(expected).doesNotContain("s3cret"));
    }

    @Test
    void editsWithoutSecretsKeepTheirTextInCacheKeys() {
        assertThat(FieldEdits.NONE).hasToString("FieldEdits[set={}, add={}, remove=[]]");
        String none = "TemplateEdits[remove=[], rename={}, set={}, add={}]";
        assertThat(RewritePolicy.RequestEdits.NONE)
                .hasToString("RequestEdits[method=Optional.empty, path=Optional.empty, query=" + none + ", headers="
                        + none + "]");
    }
}
