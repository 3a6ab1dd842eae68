package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.state.EndpointPlan;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.Filter;
import io.weir.policy.api.FilterContext;
import io.weir.policy.api.StreamingResponse;
import io.weir.policy.api.testkit.Await;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Exchanges are used again, maybe much later: what they had for a client does not wait for that. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class ReleasedMemoryTest {
    private static final byte[] HEAD =
            "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: 127.0.0.1:0 } ]
            routes: [ { name: all, match: { path: /** }, respond: { status: 200 } } ]
            """;

    /** As a cache gives one that may have megabytes. */
    private static final class Body implements StreamingResponse.Body {
        private final ByteBuffer all = ByteBuffer.wrap("hello".getBytes(StandardCharsets.US_ASCII));

        @Override
        public long length() {
            return all.capacity();
        }

        @Override
        public ByteBuffer from(long position, int max) {
            return all.slice((int) position, Math.min(max, all.capacity() - (int) position));
        }

        @Override
        public boolean isAborted() {
            return false;
        }

        @Override
        public void enter() {}

        @Override
        public void leave() {}

        @Override
        public void await(long position, Executor loop, Runnable then) {
            loop.execute(then);
        }
    }

    @Test
    void aResponseThatWasGivenIsLetGo() {
        List<WeakReference<Body>> given = new CopyOnWriteArrayList<>();
        try (TestGateway gateway = TestGateway.filtering(exchange -> give(exchange, given), DOCUMENT)) {
            try (WireClient client = gateway.client()) {
                assertThat(client.get("/a").body()).isEqualTo("hello");
            }
            Await.until(() -> "nothing holds the answer", () -> {
                System.gc();
                return given.getFirst().refersTo(null);
            });
        }
    }

    private static Filter.Outcome give(FilterContext exchange, List<WeakReference<Body>> given) {
        Body body = new Body();
        given.add(new WeakReference<>(body));
        exchange.response().serve(new StreamingResponse(HEAD, body));
        return Filter.Outcome.RESPONDED;
    }

    @Test
    void poolsOfFormerEndpointsAreReleased() {
        try (TestBackend backend = TestBackend.answering(_ -> "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");
                TestGateway gateway = TestGateway.single(Documents.to(backend).toString());
                WireClient client = gateway.client()) {
            WeakReference<EndpointPlan> first = new WeakReference<>(gateway.endpoint("backend", 0));
            for (int i = 0; i < 300; i++) {
                assertThat(client.get("/").status()).isEqualTo(204);
                gateway.change(Documents.to(backend).toString().replace("backend", "backend-" + i));
            }

            Await.until(() -> "the first endpoint is collected", () -> {
                gateway.snapshots().forgetRemoved(_ -> false, () -> {});
                System.gc();
                return first.get() == null;
            });
            gateway.change(Documents.to(backend).toString());
            assertThat(client.get("/").status()).isEqualTo(204);
        }
    }
}
