package io.weir.node.dataplane.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.Filter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
final class BodyDeadlineTest {
    @Test
    void theDeadlineOfAFilterThatHasJustAskedForTheBodyIsNotTheClients() {
        Filter asksLate = context -> {
            context.loop().execute(() -> {
                context.body().collect(10, () -> context.resume(Filter.Outcome.CONTINUE));
                ((ExchangeContext) context).exchange.onDeadline();
            });
            return Filter.Outcome.WAIT;
        };
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway =
                        TestGateway.filtering(asksLate, Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi");

            assertThat(client.answer().status()).isEqualTo(200);
            assertThat(backend.request().body()).isEqualTo("hi");
        }
    }
}
