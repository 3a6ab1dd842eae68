package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("wire")
final class ForwardAuthLoopTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            policies:
              - name: ask
                authenticate:
                  any-of: [{ forward-auth: { url: "http://127.0.0.1:%d/", copy-request-headers: ["%s"], timeout: 30s } }]
            routes: [{ name: all, policies: [ask], respond: { status: 204 } }]
            """;

    @ParameterizedTest
    @ValueSource(strings = {"Cookie", "Via", "*"})
    void aServerThatIsTheProtectedRouteItselfIsAskedTenTimes(String copied) {
        OutboundCalls calls = new OutboundCalls(new TestClock());
        try (TestGateway gateway = TestGateway.start(
                        AuthFakes.asking(calls, _ -> new byte[0], Revocations.NONE, Runnable::run),
                        DOCUMENT.formatted(1, copied));
                WireClient client = gateway.client()) {
            gateway.change(DOCUMENT.formatted(gateway.address("public").getPort(), copied));

            assertThat(client.get("/", "").status()).isEqualTo(503);

            Await.until(() -> "eleven passes", () -> gateway.ended().size() == 11);
            assertThat(gateway.ended()).filteredOn(pass -> pass.status() == 508).hasSize(1);
        }
    }
}
