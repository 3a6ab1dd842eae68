package io.weir.policy.requestid;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.EndedExchange;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(NoLeaks.class)
@Tag("wire")
class RequestIdPolicyTest {
    private static TestGateway gateway(TestBackend backend, String policy) {
        return TestGateway.start("""
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                upstreams: [{ name: backend, endpoints: ["%s"] }]
                policies:
                  - { name: id, request-id: %s }
                  - { name: nobody, address: { deny: [0.0.0.0/0] } }
                routes:
                  - { name: r, match: { path: "/r/**" }, policies: [id], to: backend }
                  - { name: denied, match: { path: "/denied/**" }, policies: [nobody, id], to: backend }
                """.formatted(backend.address(), policy));
    }

    @ParameterizedTest(name = "{0} with {1}: {2} has {3}")
    @CsvSource(delimiter = '|', textBlock = """
            { header: X-Correlation-Id }               | X-Correlation-Id: abc | X-Correlation-Id | abc
            { header: X-Correlation-Id }               | x-correlation-id: abc | X-Correlation-Id | abc
            { header: X-Correlation-Id }               | X-Request-Id: abc     | X-Correlation-Id | [0-9a-f]{32}
            { header: X-Correlation-Id }               | X-Correlation-Id: a b | X-Correlation-Id | [0-9a-f]{32}
            { header: X-Correlation-Id, trust: false } | X-Correlation-Id: abc | X-Correlation-Id | [0-9a-f]{32}
            { trust: false }                           | X-Request-Id: abc     | X-Request-Id     | [0-9a-f]{32}
            {}                                         | X-Request-Id: abc     | X-Request-Id     | abc
            """)
    void backendClientAndLogGetOneId(String policy, String sent, String header, String id) {
        try (TestBackend backend = TestBackend.answering(
                        _ -> "HTTP/1.1 200 OK\r\n" + header + ": of-the-backend\r\nContent-Length: 0\r\n\r\n");
                TestGateway gateway = gateway(backend, policy);
                WireClient client = gateway.client()) {
            WireMessage response = client.send("GET /r/x HTTP/1.1\r\nHost: a\r\n" + sent + "\r\n\r\n")
                    .answer();

            assertThat(response.values(header)).singleElement().asString().matches(id);
            String known = response.values(header).getFirst();
            WireMessage forwarded = backend.request();
            assertThat(forwarded.values(header)).containsExactly(known);
            Await.until(() -> "recorded", () -> !gateway.ended().isEmpty());
            assertThat(gateway.ended()).extracting(EndedExchange::requestId).containsExactly(known);
            if (!header.equals("X-Request-Id")) {
                assertThat(response.values("X-Request-Id")).isEmpty();
                assertThat(forwarded.values("X-Request-Id")).isEmpty();
            }
        }
    }

    @Test
    void problemResponsesHaveTheIdWhateverPolicyRejects() {
        try (TestBackend backend = TestBackend.saying("never");
                TestGateway gateway = gateway(backend, "{ header: X-Correlation-Id }");
                WireClient client = gateway.client()) {
            WireMessage response = client.send("GET /denied/x HTTP/1.1\r\nHost: a\r\nX-Correlation-Id: abc\r\n\r\n")
                    .answer();

            assertThat(response.status()).isEqualTo(403);
            assertThat(response.values("X-Correlation-Id")).containsExactly("abc");
            assertThat(response.body()).contains("\"requestId\":\"abc\"");
        }
    }
}
