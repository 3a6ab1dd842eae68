package io.weir.node.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Responses whose status a policy changes. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class RewrittenStatusTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: shop, endpoints: ["%s"] }]
            policies: [{ name: reset, rewrite: { response: { status: 205 } } }]
            routes: [{ name: form, policies: [reset], to: shop }]
            """;

    @Test
    void aStatusWithoutContentDropsTheBody() {
        try (TestBackend backend = TestBackend.answering(_ -> TestBackend.ok("saved"));
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address()));
                WireClient client = gateway.client()) {
            WireMessage response = client.get("/");
            assertThat(response.status()).isEqualTo(205);
            assertThat(response.body()).isEmpty();
        }
    }
}
