package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which endpoint an exchange goes to. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class BalancingOnTheWireTest {
    @Test
    void explainsWhyAServerThatFailsAtOnceGetsLess() {
        try (TestBackend good = TestBackend.saying("ok");
                TestBackend bad = TestBackend.answering(_ -> "HTTP/1.1 500 Oops\r\nContent-Length: 0\r\n\r\n");
                TestGateway gateway = TestGateway.single(Documents.to(good, bad)
                        .upstream("balance: least-request")
                        .toString());
                WireClient client = gateway.client()) {
            Await.until(() -> "a reason", () -> {
                for (int i = 0; i < 20; i++) {
                    client.get("/");
                }
                return SecretHeadersTest.explain(gateway).avoided().stream()
                        .anyMatch(one -> one.endpoint().equals(bad.address())
                                && one.reasons().getFirst().startsWith("failing: "));
            });
        }
    }

    private static String cookie(WireMessage response) {
        String field = response.field("Set-Cookie").orElseThrow();
        return "Cookie: other=1; " + field.substring(0, field.indexOf(';')) + "\r\n";
    }

    @Test
    void aCookieKeepsAClientWithItsEndpoint() {
        try (TestBackend one = TestBackend.saying("one");
                TestBackend two = TestBackend.saying("two");
                TestGateway gateway = TestGateway.start(
                        Documents.to(one, two).upstream("sticky: { cookie: s }").toString());
                WireClient client = gateway.client()) {
            for (int i = 0; i < 4; i++) {
                WireMessage first = client.get("/");
                String cookie = cookie(first);
                for (int j = 0; j < 3; j++) {
                    WireMessage next = client.get("/", cookie);
                    assertThat(next.body()).isEqualTo(first.body());
                    assertThat(next.values("Set-Cookie")).isEmpty();
                }
            }
        }
    }

    @Test
    void aSessionMovesOnceWhenItsEndpointIsLost() {
        try (TestBackend one = TestBackend.saying("one");
                TestBackend two = TestBackend.saying("two");
                TestGateway gateway = TestGateway.single(
                        Documents.to(one, two).upstream("sticky: { cookie: s }").toString());
                WireClient client = gateway.client()) {
            WireMessage first = client.get("/");
            TestBackend lost = first.body().equals("one") ? one : two;
            lost.close();
            WireMessage moved = client.get("/", cookie(first));
            assertThat(moved.status()).isEqualTo(200);
            assertThat(moved.body()).isNotEqualTo(first.body());
            assertThat(moved.values("Set-Cookie")).hasSize(1);
            assertThat(client.get("/", cookie(moved)).values("Set-Cookie")).isEmpty();
        }
    }

    @Test
    void aSessionStaysWhenItsEndpointClosesAnIdleConnection() {
        try (TestBackend one = closingAtTheSecondRequest("one");
                TestBackend two = closingAtTheSecondRequest("two");
                TestGateway gateway = TestGateway.single(
                        Documents.to(one, two).upstream("sticky: { cookie: s }").toString());
                WireClient client = gateway.client()) {
            WireMessage first = client.get("/");
            for (int i = 0; i < 3; i++) {
                WireMessage next = client.get("/", cookie(first));
                assertThat(next.body()).isEqualTo(first.body());
                assertThat(next.values("Set-Cookie")).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"2, 200", "3, 503", "4, 503"})
    void aSessionStaysUnlessAnotherEndpointServesIt(int failures, int status) {
        AtomicInteger left = new AtomicInteger();
        Function<WireMessage, String> script =
                _ -> left.getAndDecrement() > 0 ? "HTTP/1.1 503 No\r\nContent-Length: 0\r\n\r\n" : TestBackend.ok("ok");
        String retry = "retry: { on: [503], same-endpoint: true, attempts: " + Math.max(2, failures - 1) + " }";
        try (TestBackend one = TestBackend.answering(script);
                TestBackend two = TestBackend.answering(script);
                TestGateway gateway = TestGateway.single(Documents.to(one, two)
                        .upstream("sticky: { cookie: s }, " + retry)
                        .toString());
                WireClient client = gateway.client()) {
            String cookie = cookie(client.get("/"));
            left.set(failures);
            WireMessage response = client.get("/", cookie);
            assertThat(response.status()).isEqualTo(status);
            assertThat(response.values("Set-Cookie")).isEmpty();
        }
    }

    @Test
    void aSessionStaysWhenItsEndpointHasNoFreeConnection() {
        TestBackend.Script answersOnce = connection -> {
            connection.head();
            connection.write("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n");
            connection.waitForTheEnd();
        };
        try (TestBackend one = TestBackend.playing(answersOnce);
                TestBackend two = TestBackend.playing(answersOnce);
                TestGateway gateway = TestGateway.single(Documents.to(one, two)
                        .upstream("sticky: { cookie: s }, limits: { connections: 1, pending: 0 }")
                        .toString());
                WireClient holder = gateway.client();
                WireClient client = gateway.client()) {
            String cookie = cookie(holder.get("/"));
            holder.send("GET / HTTP/1.1\r\nHost: a\r\n" + cookie + "\r\n");
            Await.until(() -> gateway.inFlight() + " in flight", () -> gateway.inFlight() == 1);
            WireMessage response = client.get("/", cookie);
            assertThat(response.problem()).isEqualTo("overloaded");
            assertThat(response.values("Set-Cookie")).isEmpty();
        }
    }

    private static TestBackend closingAtTheSecondRequest(String body) {
        return TestBackend.on(InetAddress.getLoopbackAddress(), connection -> {
            connection.head();
            connection.write("HTTP/1.1 200 OK\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
            connection.head();
        });
    }

    @Test
    void anEndpointThatMayNotBeUsedGetsNothing() {
        try (TestBackend one = TestBackend.saying("one");
                TestBackend two = TestBackend.saying("two");
                TestGateway gateway = TestGateway.start(Documents.to(one, two).toString());
                WireClient client = gateway.client()) {
            gateway.endpoint("backend", 0).status().setUsable(false);
            for (int i = 0; i < 6; i++) {
                assertThat(client.get("/").body()).isEqualTo("two");
            }
            gateway.endpoint("backend", 0).status().setUsable(true);
            gateway.endpoint("backend", 1).status().setDraining(true);
            for (int i = 0; i < 6; i++) {
                assertThat(client.get("/").body()).isEqualTo("one");
            }
        }
    }

    @Test
    void aRouteSharesItsTrafficByWeights() {
        String routes = """
                  - { name: split, match: { path: /split }, to: [{ upstream: backend, weight: 1 }, { upstream: more, weight: 0 }] }
                """;
        try (TestBackend one = TestBackend.saying("one");
                TestBackend two = TestBackend.saying("two");
                TestGateway gateway = TestGateway.start(Documents.to(one)
                        .more(routes)
                        .toString()
                        .replace(
                                "upstreams:\n",
                                "upstreams:\n  - { name: more, endpoints: [\"" + two.address() + "\"] }\n"));
                WireClient client = gateway.client()) {
            for (int i = 0; i < 10; i++) {
                assertThat(client.get("/split").body()).isEqualTo("one");
            }
        }
    }

    private static boolean hasIpv6() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName("::1"))) {
            return socket.isBound() && NetworkInterface.getNetworkInterfaces().hasMoreElements();
        } catch (IOException none) {
            return false;
        }
    }

    @EveryTransport
    void bothSidesMaySpeakIpv6(Transport transport) throws IOException {
        Assumptions.assumeTrue(hasIpv6(), "this machine has no IPv6");
        try (TestBackend backend = TestBackend.on(
                        InetAddress.getByName("::1"), connection -> connection.answerAll(_ -> TestBackend.ok("six")));
                TestGateway gateway = TestGateway.start(
                        transport,
                        2,
                        FakePorts.NO_LIMITS,
                        Documents.to(backend).toString().replace("127.0.0.1:0", "[::1]:0"));
                WireClient client = gateway.client()) {
            client.send("GET / HTTP/1.1\r\nHost: [::1]:80\r\n\r\n");
            assertThat(client.answer().body()).isEqualTo("six");
            assertThat(backend.request().field("X-Forwarded-For").orElseThrow()).isIn("::1", "0:0:0:0:0:0:0:1");
            assertThat(backend.request().field("Host")).contains("[::1]:80");
        }
    }
}
