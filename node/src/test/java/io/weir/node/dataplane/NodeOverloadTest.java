package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.netty.buffer.ByteBuf;
import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.dataplane.loop.NetworkMemory;
import io.weir.node.dataplane.loop.NodeCapacity;
import io.weir.node.state.Certificates;
import io.weir.node.state.TrafficRecorder.ConnectionRefusal;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FrameClient;
import io.weir.node.testkit.Logged;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node that lacks memory or sockets rejects new work, finishes what has begun, and blames no backend. */
@Tag("wire")
final class NodeOverloadTest {
    private static final int MIB = 1 << 20;
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";
    private static final String LARGE = "x".repeat(MIB);

    private static TestGateway gateway(
            Transport transport, NetworkMemory memory, NodeCapacity capacity, Documents configuration) {
        return TestGateway.limited(transport, memory, capacity, Certificates.NONE, configuration.toString());
    }

    private static TestGateway gateway(NodeCapacity capacity, TestBackend backend) {
        return gateway(Transport.AUTO, new NetworkMemory(128 * MIB, 1), capacity, Documents.to(backend));
    }

    private static void assertOverloaded(WireMessage response, String cause) {
        assertThat(response.status()).isEqualTo(503);
        assertThat(response.body()).contains("urn:weir:problem:overloaded", "The node is low on " + cause);
    }

    private static void assertNoBackendIsBlamed(TestGateway gateway) {
        assertThat(gateway.observations()).allMatch(seen -> seen.failures() == 0);
    }

    @EveryTransport
    void fullBuffersRejectNewRequestsAndCutOffNone(Transport transport) {
        NetworkMemory memory = new NetworkMemory(MIB, 1);
        try (Logged log = Logged.of(NetworkMemory.class.getName());
                TestBackend backend = TestBackend.saying(LARGE);
                TestGateway gateway = gateway(transport, memory, NodeCapacity.ofProcess(), Documents.to(backend));
                WireClient begun = new WireClient(gateway.address("public"), 16 * 1024);
                WireClient next = gateway.client()) {
            assertThat(begun.send(GET).head().status()).isEqualTo(200);
            ByteBuf others = memory.directBuffer(2 * MIB);
            Await.until(() -> "noticed", () -> memory.level() == NetworkMemory.Level.EXHAUSTED);

            WireMessage rejected = next.get("/");
            assertOverloaded(rejected, "memory");
            assertThat(rejected.field("Retry-After")).hasValue("1");
            assertThat(begun.skip(MIB)).isEqualTo(MIB);
            assertThat(log.lines()).singleElement().asString().contains("the node is low on memory");
            assertThat(gateway.plane().resources().bufferBytes()).isGreaterThanOrEqualTo(2 * MIB);

            others.release();
            Await.until(() -> "served again", () -> next.get("/").status() == 200);
            assertNoBackendIsBlamed(gateway);
        }
    }

    @Test
    void scarceMemoryRejectsOnlyResponsesThatAPolicyWouldBuffer() {
        NetworkMemory memory = new NetworkMemory(8 * MIB, 1);
        String json = "{\"a\":\"" + "x".repeat(100_000) + "\"}";
        try (TestBackend backend = TestBackend.answering(
                        _ -> "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: " + json.length()
                                + "\r\n\r\n" + json);
                TestGateway gateway = gateway(
                        Transport.AUTO,
                        memory,
                        NodeCapacity.ofProcess(),
                        Documents.to(backend)
                                .route("policies: [formats]")
                                .more(
                                        "  - { name: plain, match: { path: /plain }, to: backend }\npolicies: [{ name: formats, transform: { response: { formats: [application/json, application/xml] } } }]"));
                WireClient client = gateway.client()) {
            String xml = "Accept: application/xml\r\n";
            ByteBuf others = memory.directBuffer(5 * MIB);
            Await.until(() -> "noticed", memory::isScarce);
            assertOverloaded(client.get("/", xml), "memory");
            assertThat(client.get("/plain").body()).isEqualTo(json);

            others.release();
            Await.until(() -> "noticed", memory::hasRoom);
            assertThat(client.get("/", xml).body()).contains("<a>xxx");
            assertNoBackendIsBlamed(gateway);
        }
    }

    @Test
    void theHeapLimitsRequestsInProgressAndTheirHeads() {
        CountDownLatch responds = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    responds.await();
                    connection.write(TestBackend.ok("ok")).answerAll(_ -> TestBackend.ok("ok"));
                });
                TestGateway gateway = gateway(new NodeCapacity(100, 2), backend);
                WireClient first = gateway.client();
                WireClient second = gateway.client();
                WireClient third = gateway.client();
                WireClient large = gateway.client()) {
            assertOverloaded(large.get("/", "Cookie: " + "c".repeat(8000) + "\r\n"), "memory");
            first.send(GET);
            second.send(GET);
            Await.until(() -> "forwarded", () -> backend.requests().size() == 2);
            assertOverloaded(third.get("/"), "memory");

            responds.countDown();
            assertThat(first.answer().status()).isEqualTo(200);
            assertThat(second.answer().status()).isEqualTo(200);
            assertThat(third.get("/").status()).isEqualTo(200);
            Await.until(() -> "all ended", () -> gateway.plane().resources().requests() == 0);
        }
    }

    @Test
    void theLastSocketsAreLeftForConnectedClients() {
        CountDownLatch responds = new CountDownLatch(1);
        List<WireClient> clients = new ArrayList<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    responds.await();
                    connection.write(TestBackend.ok("ok"));
                });
                TestGateway gateway = gateway(new NodeCapacity(8, 100), backend)) {
            for (int i = 0; i < 7; i++) {
                clients.add(gateway.client());
            }
            Await.until(() -> "connected", () -> gateway.connections() == 7);
            var _ = catchThrowable(() -> clients.add(gateway.client())); // the reset may arrive at once
            Await.until(() -> "refused", () -> gateway.refusals().contains(ConnectionRefusal.OVERLOADED));

            clients.get(0).send(GET);
            Await.until(() -> "forwarded", () -> backend.requests().size() == 1);
            assertOverloaded(clients.get(1).get("/"), "sockets");
            responds.countDown();
            assertThat(clients.get(0).answer().status()).isEqualTo(200);
            assertNoBackendIsBlamed(gateway);

            clients.forEach(WireClient::close);
            Await.until(() -> "released", () -> gateway.plane().resources().sockets() == 0);
        }
    }

    @Test
    void idleConnectionsToEndpointsMakeRoomForClients() {
        int burst = 6;
        CountDownLatch arrived = new CountDownLatch(burst);
        List<WireClient> clients = new ArrayList<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    arrived.countDown();
                    arrived.await();
                    connection.write(TestBackend.ok("ok")).answerAll(_ -> TestBackend.ok("ok"));
                });
                TestGateway gateway = gateway(new NodeCapacity(16, 100), backend)) {
            for (int i = 0; i < burst; i++) {
                clients.add(gateway.client().send(GET));
            }
            clients.forEach(client -> assertThat(client.answer().status()).isEqualTo(200));
            for (int i = 0; i < 5; i++) {
                clients.add(gateway.client());
                assertThat(clients.get(burst + i).get("/").status()).isEqualTo(200);
            }
            assertThat(gateway.refusals()).isEmpty();
            clients.forEach(WireClient::close);
        }
    }

    @Test
    void fullBuffersRejectAnUploadThatFillsItsFirstWindow() {
        NetworkMemory memory = new NetworkMemory(MIB, 1);
        CountDownLatch responds = new CountDownLatch(1);
        try (TestBackend backend = TestBackend.playing(connection -> {
                    connection.request();
                    responds.await();
                });
                TestGateway gateway = gateway(
                        Transport.AUTO,
                        memory,
                        NodeCapacity.ofProcess(),
                        Documents.to(backend)
                                .listener("protocols: [h2c]")
                                .upstream("limits: { connections: 1 }, timeouts: { connect: 1h }"));
                FrameClient client = FrameClient.plain(gateway.address("public"))) {
            client.get("/takes-the-only-connection");
            int upload = client.request("POST", "/", false);
            client.sync();
            ByteBuf others = memory.directBuffer(2 * MIB);
            Await.until(() -> "noticed", () -> memory.level() == NetworkMemory.Level.EXHAUSTED);
            client.data(upload, false, "x".repeat(16_000)).data(upload, false, "x".repeat(16_000));
            assertThat(client.answer(upload).body()).contains("The node is low on memory");
            others.release();
            responds.countDown();
        }
    }

    /** Fails each allocation of an exchange in turn. */
    @EveryTransport
    void aFailedAllocationEndsOneExchangeAndNoLoop(Transport transport) {
        AtomicInteger untilFailure = new AtomicInteger(-1);
        NetworkMemory failing = new NetworkMemory(128 * MIB, 1) {
            @Override
            protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
                if (untilFailure.getAndDecrement() == 0) {
                    throw new OutOfMemoryError("injected");
                }
                return super.newDirectBuffer(initialCapacity, maxCapacity);
            }
        };
        String body = "x".repeat(30_000);
        try (TestBackend backend = TestBackend.saying(body);
                TestGateway gateway = gateway(transport, failing, NodeCapacity.ofProcess(), Documents.to(backend))) {
            int failures = 0;
            for (int allocation = 0; allocation < 12; allocation++) {
                untilFailure.set(allocation);
                try (WireClient client = gateway.client()) {
                    failures += catchThrowable(() ->
                                            assertThat(client.get("/").body()).isEqualTo(body))
                                    == null
                            ? 0
                            : 1;
                }
                untilFailure.set(-1);
                Await.until(() -> "ended", () -> gateway.connections() == 0 && gateway.inFlight() == 0);
                try (WireClient client = gateway.client()) {
                    assertThat(client.get("/").body()).isEqualTo(body);
                }
            }
            assertThat(failures).isPositive();
            assertNoBackendIsBlamed(gateway);
        }
    }

    /** The loop is held between the start of a connection and the turn in which it would see the result. */
    @EveryTransport
    void aLateLoopChargesNoTimeoutToTheBackend(Transport transport) {
        Duration late = Duration.ofMillis(1500);
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = gateway(
                        transport,
                        new NetworkMemory(128 * MIB, 1),
                        NodeCapacity.ofProcess(),
                        Documents.to(backend)
                                .upstream("timeouts: { connect: 1s, response: 1s }, retry: { attempts: 0 }"));
                WireClient client = gateway.client()) {
            gateway.onUpstreamOpened(() ->
                    Await.until(() -> "late", () -> gateway.plane().stall().compareTo(late) > 0));
            assertThat(client.get("/").body()).isEqualTo("ok");
            assertNoBackendIsBlamed(gateway);
        }
    }
}
