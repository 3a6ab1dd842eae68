package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.Transport;
import io.weir.config.model.Endpoint;
import io.weir.config.model.FieldEdits;
import io.weir.config.model.GatewayConfig;
import io.weir.config.model.HostPort;
import io.weir.config.model.Upstream;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Warnings;
import io.weir.node.state.HostResolver;
import io.weir.node.state.HostResolver.Address;
import io.weir.node.state.Probes;
import io.weir.node.state.Snapshots;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EveryTransport;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kinds of endpoints, priorities, zones, the Host header and the sticky cookie. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class EndpointsOnTheWireTest {
    private static final String POST = "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\nx";

    private static List<String> bodies(WireClient client, int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> client.send(POST).answer().body())
                .toList();
    }

    private static String with(String upstream, String... endpoints) {
        return Documents.toAddresses("x").upstream(upstream).toString().replace("\"x\"", String.join(", ", endpoints));
    }

    private static String entry(TestBackend backend, String fields) {
        return "{ address: \"" + backend.address() + "\", " + fields + " }";
    }

    private static boolean probe(TestGateway gateway) {
        CompletableFuture<Probes.Result> result = new CompletableFuture<>();
        Duration time = Duration.ofSeconds(20);
        gateway.plane()
                .probe(
                        gateway.endpoint("backend", 0),
                        new Upstream.Health.Active(
                                new Upstream.Health.Probe.Http(
                                        "/", Optional.empty(), 200, 200, "GET", FieldEdits.NONE, ""),
                                time,
                                time,
                                1,
                                1,
                                1,
                                Upstream.Health.Target.TRAFFIC),
                        result::complete);
        return result.join().healthy();
    }

    @Test
    void deadAddressesOfANameCostNoRequestEvenWithoutRetries() {
        List<Address> addresses = Stream.of("127.0.0.2", "127.0.0.3", "127.0.0.4")
                .map(Address::of)
                .toList();
        try (TestBackend backend = TestBackend.at("127.0.0.3", Ports.lasting(1).getFirst());
                TestGateway gateway = TestGateway.resolving(
                        new Snapshots(), _ -> addresses, with("retry: { attempts: 0 }", "app.test:" + backend.port()));
                WireClient client = gateway.client()) {
            assertThat(bodies(client, 6)).containsOnly("127.0.0.3");
        }
    }

    @Test
    void anAddressThatIsRegisteredInAnotherSpellingIsOneEndpoint() {
        HostResolver registrations = new HostResolver() {
            @Override
            public List<Address> addresses(String name) {
                return List.of();
            }

            @Override
            public List<Endpoint> registered(String upstream) {
                return List.of(
                        new Endpoint(new HostPort("0:0::1", 1), 5),
                        new Endpoint(new HostPort("0::1", 2), 5),
                        new Endpoint(new HostPort("::1", 2), 5),
                        new Endpoint(new HostPort("::1", 3), 5));
            }
        };
        try (TestGateway gateway = TestGateway.resolving(
                new Snapshots(), registrations, Documents.toAddresses("[::1]:1").toString())) {
            assertThat(IntStream.range(0, 3)
                            .mapToObj(i -> gateway.endpoint("backend", i).id()))
                    .containsExactly("[::1]:1", "[0::1]:2", "[::1]:3");
        }
    }

    @Test
    void aSessionStaysWhenItsNameGetsMoreAddressesOrFewer() {
        List<Address> addresses = new CopyOnWriteArrayList<>(List.of(Address.of("127.0.0.2")));
        Snapshots snapshots = new Snapshots();
        try (TestBackend first = TestBackend.at("127.0.0.2", Ports.lasting(1).getFirst());
                TestBackend second = TestBackend.at("127.0.0.3", first.port());
                TestGateway gateway = TestGateway.resolving(
                        snapshots,
                        _ -> List.copyOf(addresses),
                        with("sticky: { cookie: s }", "app.test:" + first.port()));
                WireClient client = gateway.client()) {
            String cookie = cookie(client.get("/"));
            addresses.add(Address.of("127.0.0.3"));
            snapshots.refreshEndpoints();
            for (int i = 0; i < 4; i++) {
                assertThat(client.get("/", cookie).body()).isEqualTo("127.0.0.2");
            }
            addresses.removeFirst();
            snapshots.refreshEndpoints();
            assertThat(client.get(
                                    "/",
                                    "Cookie: s=" + FakePorts.PLAIN_COOKIES.sign("backend", second.address()) + "\r\n")
                            .field("set-cookie"))
                    .isEmpty();
        }
    }

    private static String cookie(WireMessage response) {
        return "Cookie: " + response.field("set-cookie").orElseThrow().split(";")[0] + "\r\n";
    }

    @Test
    void serviceRecordsBringPortsWeightsAndPriorities() {
        try (TestBackend a = TestBackend.saying("a");
                TestBackend b = TestBackend.saying("b");
                TestBackend c = TestBackend.saying("c");
                TestGateway gateway = TestGateway.resolving(
                        new Snapshots(),
                        _ -> List.of(
                                new Address("127.0.0.1", a.port(), 30, 5),
                                new Address("127.0.0.1", b.port(), 10, 5),
                                new Address("127.0.0.1", c.port(), 0, 6)),
                        with("host: endpoint", "srv:_http._tcp.app.test"));
                WireClient client = gateway.client()) {
            assertThat(bodies(client, 4)).containsExactlyInAnyOrder("a", "a", "a", "b");
            assertThat(a.request().field("host")).contains("app.test:" + a.port());
        }
    }

    @EveryTransport
    void localhostReachesABackendOnIpv6Alone(Transport transport) throws IOException {
        Assumptions.assumeTrue(NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) != null, "needs IPv6");
        try (TestBackend backend = TestBackend.at("::1", Ports.lasting(1).getFirst());
                TestGateway gateway =
                        TestGateway.start(transport, with("retry: { attempts: 0 }", "localhost:" + backend.port()));
                WireClient client = gateway.client()) {
            assertThat(bodies(client, 3)).containsOnly("::1");
            assertThat(probe(gateway)).isTrue();
        }
    }

    @EveryTransport
    void aUnixSocketGetsRequestsAndProbes(Transport transport, @TempDir Path folder) throws IOException {
        Path socket = folder.resolve("App.sock");
        try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                TestGateway gateway = TestGateway.start(transport, with("host: endpoint", "unix:" + socket));
                WireClient client = gateway.client()) {
            assertThat(client.get("/").problem()).isEqualTo("connect-failed");
            assertThat(probe(gateway)).isFalse();
            server.bind(UnixDomainSocketAddress.of(socket));
            new Thread(() -> echoHeads(server)).start();
            assertThat(client.get("/x").body()).startsWith("GET /x HTTP/1.1\r\nHost: localhost\r\n");
            assertThat(probe(gateway)).isTrue();
        }
    }

    private static void echoHeads(ServerSocketChannel server) {
        while (server.isOpen()) {
            try (SocketChannel connection = server.accept()) {
                ByteBuffer head = ByteBuffer.allocate(4096);
                connection.read(head);
                connection.write(StandardCharsets.US_ASCII.encode(TestBackend.ok(
                        StandardCharsets.US_ASCII.decode(head.flip()).toString())));
            } catch (IOException closed) { // the end of the test
            }
        }
    }

    @Test
    void laterPrioritiesServeOnlyWhileNoEarlierEndpointIsHealthy() {
        try (TestBackend a = TestBackend.saying("a");
                TestBackend b = TestBackend.saying("b");
                TestBackend c = TestBackend.saying("c");
                TestBackend d = TestBackend.saying("d");
                TestGateway gateway = TestGateway.single(with(
                        "sticky: { cookie: s }",
                        a.address(),
                        b.address(),
                        entry(c, "priority: 1"),
                        entry(d, "backup: true")));
                WireClient client = gateway.client()) {
            assertThat(bodies(client, 4)).containsOnly("a", "b");
            for (int i = 0; i < 3; i++) {
                gateway.endpoint("backend", i).status().setUsable(false);
                assertThat(bodies(client, 4))
                        .containsOnly(List.of("b", "c", "d").get(i));
            }
            String cookie = cookie(client.get("/"));
            gateway.endpoint("backend", 0).status().setUsable(true);
            assertThat(client.get("/", cookie).body())
                    .as("sessions leave the backup too")
                    .isEqualTo("a");
        }
    }

    @Test
    void theBackupIsReachedHoweverManyEndpointsRefuse() {
        try (TestBackend backup = TestBackend.saying("backup");
                TestGateway gateway = TestGateway.single(with(
                        "retry: { attempts: 1 }",
                        backup.address().replace("0.1:", "0.2:"),
                        backup.address().replace("0.1:", "0.3:"),
                        backup.address().replace("0.1:", "0.4:"),
                        entry(backup, "backup: true")));
                WireClient client = gateway.client()) {
            assertThat(bodies(client, 2)).containsOnly("backup");
        }
    }

    @Test
    void theOwnZoneIsPreferredWhileHalfOfItIsHealthy() {
        try (TestBackend a = TestBackend.saying("a");
                TestBackend b = TestBackend.saying("b");
                TestBackend far = TestBackend.saying("far");
                TestGateway gateway = TestGateway.single(with(
                        "balance: round-robin",
                        entry(a, "zone: here, weight: 2"),
                        entry(b, "zone: here"),
                        entry(far, "zone: there")));
                WireClient client = gateway.client()) {
            assertThat(bodies(client, 6)).containsOnly("a", "b");
            gateway.endpoint("backend", 1).status().setUsable(false);
            assertThat(bodies(client, 6)).containsOnly("a");
            gateway.endpoint("backend", 1).status().setUsable(true);
            gateway.endpoint("backend", 0).status().setUsable(false);
            assertThat(bodies(client, 6)).containsOnly("b", "far");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "client, a, ADDRESS",
        "endpoint, ADDRESS, ADDRESS",
        "Bucket.example:8443, bucket.example:8443, bucket.example:8443"
    })
    void hostChoosesWhatRequestsAndProbesSend(String host, String requested, String probed) {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(with("host: " + host, backend.address()));
                WireClient client = gateway.client()) {
            bodies(client, 1);
            assertThat(backend.request().values("host"))
                    .containsExactly(requested.replace("ADDRESS", backend.address()));
            assertThat(backend.request().field("x-forwarded-host")).contains("a");
            assertThat(probe(gateway)).isTrue();
            assertThat(backend.request().field("host")).contains(probed.replace("ADDRESS", backend.address()));
        }
    }

    @Test
    void theStickyCookieHasItsAttributesAndIsSecureOverHttps() {
        try (TestBackend backend = TestBackend.saying("ok");
                TestGateway gateway = TestGateway.single(Documents.to(backend)
                        .listener("trusted: [127.0.0.1]")
                        .upstream(
                                "sticky: { cookie: { name: s, same-site: strict, domain: example.com, path: /shop, max-age: 1h } }")
                        .toString());
                WireClient client = gateway.client()) {
            String attributes = "; Path=/shop; Domain=example.com; Max-Age=3600; HttpOnly; SameSite=Strict";
            assertThat(client.get("/").field("set-cookie").orElseThrow()).endsWith(attributes);
            assertThat(client.get("/", "X-Forwarded-Proto: https\r\n")
                            .field("set-cookie")
                            .orElseThrow())
                    .endsWith(attributes + "; Secure");
        }
    }

    @Test
    void tlsToANameWarnsUnlessHostIsSet() {
        assertThat(Warnings.of(ConfigReader.read(with("tls: {}", "api.example:443"), "t")
                        .orThrow()))
                .singleElement()
                .asString()
                .contains("`host: api.example`");
        GatewayConfig named = ConfigReader.read(with("tls: {}, host: other.example:8443", "api.example:443"), "t")
                .orThrow();
        Upstream upstream = named.upstreams().getFirst();
        assertThat(Warnings.of(named)).isEmpty();
        assertThat(upstream.serverName(upstream.endpoints().getFirst())).isEqualTo("other.example");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "host: a b | a:1 | client, endpoint or a host name",
                "host: client | unix:relative.sock | unix:/PATH",
                "host: client | { address: a:1, backup: true, priority: 1 } | one of backup and priority",
                "sticky: { cookie: { name: s, path: /a;b } } | a:1 | a path such as",
                "sticky: { cookie: { name: __Host-s, path: /a } } | a:1 | browsers reject",
                "retry: { backoff: 1s, max-backoff: 10ms } | a:1 | at least 1s"
            })
    void mistakesNameWhatIsExpected(String upstream, String endpoint, String expected) {
        assertThat(ConfigReader.read(with(upstream, endpoint), "t").mistakes())
                .singleElement()
                .asString()
                .contains(expected);
    }

    @Test
    void aRequestOfTheComposeExampleWaitsForTheRecreatedBackend() throws IOException {
        AtomicReference<String> container = new AtomicReference<>("127.0.0.2");
        Snapshots snapshots = new Snapshots();
        try (TestBackend recreated =
                        TestBackend.at("127.0.0.3", Ports.lasting(1).getFirst());
                TestGateway gateway = TestGateway.resolving(
                        snapshots,
                        _ -> List.of(Address.of(Objects.requireNonNull(container.get()))),
                        Files.readString(Repository.path("examples/compose-site/weir.yaml"))
                                .replace("0.0.0.0:8080", "127.0.0.1:0")
                                .replace("site:80", "site:" + recreated.port()));
                WireClient client = gateway.client()) {
            client.send(POST);
            Await.until(
                    () -> "a refused connection",
                    () -> gateway.observations().stream().anyMatch(seen -> seen.failures() > 0));
            container.set("127.0.0.3");
            snapshots.refreshEndpoints();
            assertThat(client.answer().body()).isEqualTo("127.0.0.3");
        }
    }

    @Test
    void leastRequestCountsTheRequestsOfAllEventLoops() {
        List<WireClient> clients = new ArrayList<>();
        try (TestBackend a = TestBackend.answering(_ -> "");
                TestBackend b = TestBackend.answering(_ -> "");
                TestGateway gateway = TestGateway.start(
                        Transport.AUTO,
                        4,
                        FakePorts.NO_LIMITS,
                        Documents.to(a, b).upstream("balance: least-request").toString())) {
            for (int i = 0; i < 30; i++) {
                clients.add(gateway.client().send("GET / HTTP/1.1\r\nHost: a\r\n\r\n"));
                Await.until(
                        () -> "forwarded",
                        () -> a.requests().size() + b.requests().size() == clients.size());
                assertThat(a.requests().size() - b.requests().size()).isBetween(-1, 1);
            }
        } finally {
            clients.forEach(WireClient::close);
        }
    }
}
