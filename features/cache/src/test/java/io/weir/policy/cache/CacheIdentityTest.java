package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.AuthFakes;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backends are told by the gateway who calls, and answer by it: nobody gets what is another's. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheIdentityTest {
    private static String document(TestBackend backend, String credential, String cache) {
        return """
                weir: 1
                listeners: [ { name: public, address: 127.0.0.1:0 } ]
                upstreams: [ { name: origin, endpoints: [ "%s" ] } ]
                consumers:
                  - { name: ann, api-keys: [ { sha256: %s } ] }
                  - { name: bob, api-keys: [ { sha256: %s } ] }
                policies:
                  - { name: who, authenticate: { any-of: [ { %s } ] } }
                  - { name: cache, cache: { memory: 1MiB%s } }
                routes:
                  - { name: all, match: { path: /** }, policies: [ who, cache ], to: origin }
                """.formatted(backend.address(), Hashes.sha256("ann"), Hashes.sha256("bob"), credential, cache);
    }

    /** Says what it was told of who calls. */
    private static TestBackend backend(String control, String field) {
        return TestBackend.answering(request -> {
            String caller = request.field(field).orElse("nobody");
            return "HTTP/1.1 200 OK\r\n" + control + "Content-Length: " + caller.length() + "\r\n\r\n" + caller;
        });
    }

    @ParameterizedTest(name = "{0}, cache{1}: the second answer to ann is {2}")
    @CsvSource(delimiter = '|', textBlock = """
            Vary: X-Consumer-Name  |                            | asked
            Vary: x-consumer-name  | , key: { consumer: true }  | stored
            Vary: X-Request-Id     | , key: { consumer: true }  | asked
            """)
    void answersThatDifferByWhatOnlyTheGatewaySays(String vary, String cache, String expected) {
        String more = cache == null ? "" : cache;
        try (TestBackend backend = backend("Cache-Control: public, max-age=60\r\n" + vary + "\r\n", "X-Consumer-Name");
                TestGateway gateway = TestGateway.start(document(backend, "api-key: { header: X-Api-Key }", more));
                WireClient client = gateway.client()) {
            assertThat(client.get("/a", "X-Api-Key: ann\r\n").body()).isEqualTo("ann");
            assertThat(client.get("/a", "X-Api-Key: bob\r\n").body()).isEqualTo("bob");
            assertThat(client.get("/a", "X-Api-Key: ann\r\n").body()).isEqualTo("ann");
            assertThat(backend.requests()).hasSize(expected.equals("asked") ? 3 : 2);
        }
    }

    @ParameterizedTest(name = "{0}, cache{1}: {2} requests")
    @CsvSource(delimiter = '|', textBlock = """
            X-Other  | ''                                    | 1
            X-Tenant | ''                                    | 2
            X-Tenant | , key: { ignore-headers: [X-Tenant] } | 1
            """)
    void aHeaderThatAuthenticationSetsIsInTheKey(String header, String cache, int requests) {
        String value = header.equals("X-Tenant") ? "{consumer.name}" : "fixed";
        try (TestBackend backend = backend("Cache-Control: public, max-age=60\r\n", header);
                TestGateway gateway = TestGateway.start(document(backend, "api-key: { header: X-Api-Key }", cache)
                        .replace("any-of:", "forward: { " + header + ": '" + value + "' }, any-of:"));
                WireClient client = gateway.client()) {
            for (String caller : List.of("ann", "bob", "ann")) {
                client.get("/a", "X-Api-Key: " + caller + "\r\n");
            }
            assertThat(backend.requests()).hasSize(requests);
        }
    }

    /** A decider that names no consumer, but tells the backend who it is. */
    @Test
    void whomADeciderKnowsIsKnown() {
        ExecutorService workers = Executors.newFixedThreadPool(2);
        TestBackend decider = TestBackend.answering(request ->
                "HTTP/1.1 200 OK\r\nX-User: " + request.field("Cookie").orElse("") + "\r\nContent-Length: 0\r\n\r\n");
        try (decider;
                TestBackend backend = backend("Cache-Control: max-age=60\r\n", "X-User");
                TestGateway gateway = TestGateway.start(
                        AuthFakes.asking(
                                new OutboundCalls(new TestClock()),
                                _ -> new byte[0],
                                new SwitchedRevocations(),
                                workers),
                        document(
                                backend,
                                "forward-auth: { url: \"http://" + decider.address()
                                        + "/\", copy-response-headers: [X-User], timeout: 1m }",
                                ""));
                WireClient client = gateway.client()) {
            WireMessage ann = client.get("/me", "Cookie: ann\r\n");

            assertThat(ann.body()).isEqualTo("ann");
            assertThat(ann.field("Cache-Status").orElse("")).endsWith("detail=authorization");
            assertThat(client.get("/me", "Cookie: bob\r\n").body()).isEqualTo("bob");
        } finally {
            workers.shutdownNow();
        }
    }
}
