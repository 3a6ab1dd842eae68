package io.weir.node.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.formation.NodeSettings;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.Configuration;
import io.weir.node.cluster.ClusterLog;
import io.weir.node.health.ClusterHealth;
import io.weir.node.health.HealthService.EndpointHealth;
import io.weir.node.health.decide.DrainMode;
import io.weir.node.state.HostResolver.Address;
import io.weir.node.state.Snapshots;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.InProcessCluster;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestDns;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.Cache;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.ResolverConfig;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

@Tag("cluster")
class ClusterDnsTest {
    @TempDir
    private Path folder;

    /** A gateway with a DNS server of its own. */
    private static final class Node implements AutoCloseable {
        final TestDns server = new TestDns();
        final ClusterDns dns;
        final ClusterHealth health;
        final TestGateway gateway;

        Node(InProcessCluster cluster, int index, Documents configuration) throws IOException {
            this(cluster.system(index), index, configuration);
        }

        Node(ActorSystem<?> system, int index, Documents configuration) throws IOException {
            Snapshots snapshots = new Snapshots();
            dns = ClusterDns.start(
                    system,
                    new NodeSettings.Dns(
                            List.of(server.address()), Duration.ZERO, Duration.ofMillis(100), Duration.ofMillis(500)),
                    snapshots);
            gateway = TestGateway.resolving(snapshots, dns, configuration.toString());
            health = ClusterHealth.start(
                    system, "node-" + index, snapshots, gateway.plane(), gateway.plane(), _ -> {}, dns);
        }

        /** The backends, or problems, of six requests. */
        Set<String> reached() {
            try (WireClient client = gateway.client()) {
                return IntStream.range(0, 6)
                        .mapToObj(_ -> client.get("/"))
                        .map(response -> response.status() == 200 ? response.body() : response.problem())
                        .collect(Collectors.toSet());
            }
        }

        @Override
        public void close() {
            gateway.close();
            server.close();
        }
    }

    private static void awaitReached(List<Node> nodes, String... backends) {
        Await.until(
                () -> "requests reach " + List.of(backends),
                () -> nodes.stream().allMatch(node -> node.reached().equals(Set.of(backends))));
    }

    @Test
    void threeNodesFollowANameTogether() throws IOException {
        int port = Ports.lasting(1).getFirst();
        Documents configuration = Documents.toAddresses("app.test:" + port);
        try (TestBackend two = TestBackend.at("127.0.0.2", port);
                TestBackend three = TestBackend.at("127.0.0.3", port);
                InProcessCluster cluster = InProcessCluster.of(3, folder);
                Node a = new Node(cluster, 0, configuration);
                Node b = new Node(cluster, 1, configuration);
                Node c = new Node(cluster, 2, configuration)) {
            List<Node> all = List.of(a, b, c);
            assertThat(a.reached()).containsExactly("connect-failed");

            // The name appears at one server only, with a TTL above the bound.
            a.server.serve("app.test. 3600 A 127.0.0.2");
            awaitReached(all, "127.0.0.2");

            b.server.serve("app.test. 3600 A 127.0.0.3");
            Await.until(
                    () -> "a look-up",
                    () -> b.dns.lastLookup("app.test")
                            .filter(last -> last.error().isEmpty())
                            .isPresent());
            assertThat(b.reached()).as("the publisher's addresses count").containsExactly("127.0.0.2");

            a.server.fail();
            awaitReached(all, "127.0.0.3");
            Await.until(() -> "connections to the old address are closed", () -> two.open() == 0);

            b.server.serve("app.test. 1 A 127.0.0.2", "app.test. 1 A 127.0.0.3");
            awaitReached(all, "127.0.0.2", "127.0.0.3");

            c.server.fail();
            long failures = b.dns.failures();
            b.server.fail();
            Await.until(() -> "failed look-ups", () -> b.dns.failures() > failures + 1);
            assertThat(all).allSatisfy(node -> assertThat(node.reached()).containsOnly("127.0.0.2", "127.0.0.3"));

            drain(c, three.address(), DrainMode.SESSIONS_STAY);
            awaitReached(all, "127.0.0.2");
            drain(c, "app.test:" + port, DrainMode.SESSIONS_STAY);
            awaitReached(all, "no-endpoint");
            drain(c, "app.test:" + port, DrainMode.NO);
            awaitReached(all, "127.0.0.2", "127.0.0.3");

            // Unlike a failure, the reply that there is no such name ends its addresses.
            b.server.serve();
            awaitReached(all, "connect-failed");
            c.server.serve("app.test. 1 A 127.0.0.3");
            awaitReached(all, "127.0.0.3");
        }
    }

    @Test
    void anAddressKeepsItsEjectionAndItsDrainCanEndWhileItIsAbsent() throws IOException {
        int port = Ports.lasting(1).get(0);
        Documents configuration = Documents.toAddresses("app.test:" + port, "127.0.0.4:" + port)
                .upstream("health: { passive: { consecutive-failures: 1, ejection: 1h } }");
        try (TestBackend three = TestBackend.at("127.0.0.3", port);
                TestBackend four = TestBackend.at("127.0.0.4", port);
                InProcessCluster cluster = InProcessCluster.of(1, folder);
                Node node = new Node(cluster, 0, configuration)) {
            node.server.serve("app.test. 1 A 127.0.0.3");
            awaitReached(List.of(node), "127.0.0.3", "127.0.0.4");
            node.server.serve("app.test. 1 A 127.0.0.2");
            Await.until(
                    () -> "an ejection",
                    () -> !node.reached().isEmpty() && !endpoint(node).usable());

            node.server.serve("app.test. 1 A 127.0.0.2", "app.test. 1 A 127.0.0.3");
            Await.until(() -> "three endpoints", () -> node.health.endpoints().size() == 3);
            drain(node, three.address(), DrainMode.SESSIONS_STAY);
            Await.until(() -> "a drain", () -> node.health.endpoints().get(1).draining());
            assertThat(endpoint(node).usable()).as("it is still ejected").isFalse();

            node.server.serve("app.test. 1 A 127.0.0.2");
            Await.until(() -> "two endpoints", () -> node.health.endpoints().size() == 2);
            drain(node, three.address(), DrainMode.NO);
            drain(node, four.address(), DrainMode.SESSIONS_STAY);
            node.server.serve("app.test. 1 A 127.0.0.3");
            awaitReached(List.of(node), "127.0.0.3");
        }
    }

    /** The region {@code ap} has no core node, and one member has no region. */
    @Test
    void eachRegionResolvesAndProbesForItselfAlsoWithoutAMajority() throws IOException {
        int port = Ports.lasting(1).getFirst();
        Documents configuration = Documents.toAddresses("app.test:" + port)
                .upstream("health: { active: { path: /, interval: 100ms, rise: 1, fall: 1 } }");
        try (TestBackend two = TestBackend.at("127.0.0.2", port);
                TestBackend three = TestBackend.at("127.0.0.3", port);
                InProcessCluster cluster = InProcessCluster.inRegions(List.of("eu", ""), folder, _ -> {});
                Node eu = new Node(cluster, 0, configuration);
                Node a = new Node(edgeInAp(cluster), 2, configuration);
                Node b = new Node(edgeInAp(cluster), 3, configuration)) {
            List<Node> ap = List.of(a, b);
            eu.server.serve("app.test. 1 A 127.0.0.2");
            a.server.serve("app.test. 1 A 127.0.0.3");
            awaitReached(List.of(eu), two.address().replace(":" + port, ""));
            awaitReached(ap, three.address().replace(":" + port, ""));
            Await.until(
                    () -> "probers: " + endpoint(b),
                    () -> Set.copyOf(endpoint(b).probers()).equals(Set.of("node-2", "node-3")));
            assertThat(endpoint(eu).probers()).containsExactly("node-0");

            ap.forEach(node -> node.server.serve("app.test. 1 A 127.0.0.4"));
            Await.until(
                    () -> "down in ap",
                    () -> !endpoint(a).usable() && !endpoint(b).usable());
            Await.until(() -> "up in eu", () -> endpoint(eu).usable());
            assertThat(eu.health.viewHashes()).containsOnlyKeys("node-0");

            cluster.silence(1);
            ap.forEach(node -> node.server.serve("app.test. 1 A 127.0.0.2"));
            awaitReached(ap, "127.0.0.2");
        }
    }

    private static ActorSystem<Void> edgeInAp(InProcessCluster cluster) {
        var seeds = List.of(cluster.system(0).address());
        ActorSystem<Void> edge = cluster.startEdge(() -> seeds, InProcessCluster.rolesIn("ap"));
        Await.until(() -> "the edge node has joined", () -> ClusterLog.get(edge).caughtUp());
        return edge;
    }

    private static EndpointHealth endpoint(Node node) {
        return node.health.endpoints().getFirst();
    }

    private static void drain(Node node, String endpoint, DrainMode mode) {
        assertThat(node.health
                        .drain("backend", endpoint, mode)
                        .toCompletableFuture()
                        .join())
                .isPresent();
    }

    @Test
    void onlyThePublisherChangesTheAddressesWhileItLives() {
        Address one = Address.of("127.0.0.1");
        Address two = new Address("::1", 80, 5, 1);
        var entry = new ClusterDns.Published(-7, List.of(one));
        assertThat(entry.after(8, true, List.of(two))).isEqualTo(entry);
        assertThat(entry.after(8, false, List.of())).isEqualTo(entry);
        var taken = entry.after(8, false, List.of(two, one));
        assertThat(taken).isEqualTo(new ClusterDns.Published(8, List.of(one, two)));
        assertThat(ClusterDns.Published.parse(taken.text())).isEqualTo(taken);
    }

    @Test
    void readsBothFamiliesAndServiceRecordsWithTheShortestTtl() throws IOException {
        try (TestDns server = new TestDns()) {
            server.serve(
                    "_http._tcp.app.test. 30 SRV 1 20 8080 a.test.",
                    "_http._tcp.app.test. 30 SRV 2 0 9090 b.test.",
                    "a.test. 7 A 127.0.0.2",
                    "a.test. 9 AAAA ::1",
                    "b.test. 60 A 127.0.0.3");
            DnsClient client = new DnsClient(List.of(server.address()), Optional.empty(), System::nanoTime);
            DnsClient.Result found = client.lookUp("srv:_http._tcp.app.test", new HashMap<>());
            assertThat(found.addresses())
                    .containsExactlyInAnyOrder(
                            new Address("127.0.0.2", 8080, 20, 1),
                            new Address("0:0:0:0:0:0:0:1", 8080, 20, 1),
                            new Address("127.0.0.3", 9090, 0, 2));
            assertThat(found.ttlSeconds()).isEqualTo(7);
            assertThatThrownBy(() -> client.lookUp("other.test", new HashMap<>()))
                    .hasMessage("the name has no address");
        }
    }

    @ParameterizedTest
    @CsvSource({"app.test, 3, 60, 3", "app.test, 60, 4, 4", "app.test, 0, 60, 0", "srv:_http._tcp.app.test, 3, 60, 3"})
    void theShortestTtlOfTheAliasesCounts(String name, int first, int second, int expected) throws IOException {
        try (TestDns server = new TestDns()) {
            server.serve(
                    "_http._tcp.app.test. 30 SRV 1 20 8080 app.test.",
                    "app.test. " + first + " CNAME b.test.",
                    "b.test. " + second + " CNAME c.test.",
                    "c.test. 20 A 127.0.0.2");
            DnsClient.Result found = new DnsClient(List.of(server.address()), Optional.empty(), System::nanoTime)
                    .lookUp(name, new HashMap<>());

            assertThat(found.addresses()).map(Address::ip).containsExactly("127.0.0.2");
            assertThat(found.ttlSeconds()).isEqualTo(expected);
        }
    }

    @Test
    void readsTheHostsFileAtEachLookup() throws IOException {
        Path hosts = Files.writeString(
                folder.resolve("hosts"),
                "127.0.0.2\tother APP # one\r\n127.0.0.3 app\n# 127.0.0.4 app\n127.0.0.5 apple\n");
        DnsClient client = new DnsClient(List.of(), Optional.of(hosts), System::nanoTime);
        assertThat(client.lookUp("app", new HashMap<>()).addresses())
                .extracting(Address::ip)
                .containsExactly("127.0.0.2", "127.0.0.3");
        Files.writeString(hosts, "127.0.0.6 app");
        assertThat(client.lookUp("app", new HashMap<>()).addresses())
                .extracting(Address::ip)
                .containsExactly("127.0.0.6");
    }

    @Test
    void findsAllRecordsOfAReplyThatWasCutWithoutTheFlag() throws IOException {
        try (TestDns server = new TestDns()) {
            server.serve(IntStream.rangeClosed(1, 40)
                    .mapToObj(i -> "app.test. 1 A 127.0.1." + i)
                    .toArray(String[]::new));

            assertThat(new DnsClient(List.of(server.address()), Optional.empty(), System::nanoTime)
                            .lookUp("app.test", new HashMap<>())
                            .addresses())
                    .hasSize(40);
        }
    }

    @Test
    void asksTheNextServerAfterAFailure() throws IOException {
        try (TestDns first = new TestDns();
                TestDns second = new TestDns()) {
            first.fail();
            second.serve("app.test. 1 A 127.0.0.2");
            DnsClient client =
                    new DnsClient(List.of(first.address(), second.address()), Optional.empty(), System::nanoTime);

            assertThat(client.lookUp("app.test", new HashMap<>()).addresses()).hasSize(1);
            second.fail();
            assertThatThrownBy(() -> client.lookUp("app.test", new HashMap<>()))
                    .isNotInstanceOf(UnknownHostException.class)
                    .hasMessageContaining("SERVFAIL");
        }
    }

    @Test
    void returnsToTheFirstServerAfterItsFailure() throws IOException {
        try (TestDns internal = new TestDns();
                TestDns external = new TestDns()) {
            AtomicLong now = new AtomicLong();
            DnsServers servers = new DnsServers(
                    List.of(
                            new InetSocketAddress(
                                    "127.0.0.1", internal.address().port()),
                            new InetSocketAddress(
                                    "127.0.0.1", external.address().port())),
                    List.of(),
                    1,
                    now::get);
            internal.fail();
            assertThat(servers.addresses("app.test", new Cache())).isEmpty();
            internal.serve("app.test. 1 A 127.0.0.2");
            assertThat(servers.addresses("app.test", new Cache())).hasSize(1);

            // A reply with another ID is as good as none.
            internal.edit(
                    (query, reply) -> reply.getHeader().setID(query.getHeader().getID() ^ 1));
            assertThat(servers.addresses("app.test", new Cache())).isEmpty();
            internal.edit((_, _) -> {});
            assertThat(servers.addresses("app.test", new Cache()))
                    .as("it is still tried last")
                    .isEmpty();
            now.addAndGet(DnsServers.DEMOTION.toNanos());
            assertThat(servers.addresses("app.test", new Cache())).hasSize(1);
        }
    }

    @Test
    void theSearchGoesOnAfterANameWithOtherRecords() throws IOException {
        try (TestDns server = new TestDns()) {
            server.serve(
                    "_http._tcp.app.test.corp.test. 1 A 127.0.0.9",
                    "_http._tcp.app.test. 1 SRV 1 1 80 a.test.",
                    "a.corp.test. 1 A 127.0.0.2");
            DnsServers servers = new DnsServers(
                    List.of(new InetSocketAddress("127.0.0.1", server.address().port())),
                    List.of(Name.fromString("corp.test.")),
                    5,
                    System::nanoTime);

            assertThat(servers.query("_http._tcp.app.test", Type.SRV, new Cache()))
                    .hasSize(1);
            assertThat(servers.query("a", Type.A, new Cache())).hasSize(1);
            assertThat(servers.query("a.", Type.A, new Cache())).isEmpty();
        }
    }

    @Test
    void bothFamiliesComeFromTheSameSearchDomain() throws IOException {
        try (TestDns server = new TestDns()) {
            server.serve("a.one. 1 A 127.0.0.2", "a.two. 1 AAAA ::1", "b.one. 1 AAAA ::1", "b.two. 1 A 127.0.0.2");
            DnsServers servers = new DnsServers(
                    List.of(new InetSocketAddress("127.0.0.1", server.address().port())),
                    List.of(Name.fromString("one."), Name.fromString("two.")),
                    1,
                    System::nanoTime);

            for (String name : List.of("a", "b")) {
                assertThat(servers.addresses(name, new Cache()))
                        .extracting(record -> record.getName().toString())
                        .containsExactly(name + ".one.");
            }
        }
    }

    private static void failFor(TestDns server, Predicate<org.xbill.DNS.Record> question) {
        server.edit((query, reply) -> {
            if (question.test(query.getQuestion())) {
                reply.removeAllRecords(Section.ANSWER);
                reply.getHeader().setRcode(Rcode.SERVFAIL);
            }
        });
    }

    @Test
    void aFailureForAaaaCountsOnlyWithoutOtherAddresses() throws IOException {
        try (TestDns server = new TestDns()) {
            server.serve("four.test. 1 A 127.0.0.2", "six.test. 1 AAAA ::1");
            failFor(server, question -> question.getType() == Type.AAAA);
            DnsClient client = new DnsClient(List.of(server.address()), Optional.empty(), System::nanoTime);

            assertThat(client.lookUp("four.test", new HashMap<>()).addresses()).hasSize(1);
            assertThatThrownBy(() -> client.lookUp("six.test", new HashMap<>())).hasMessageContaining("SERVFAIL");
        }
    }

    @Test
    void aFailingTargetKeepsItsAddressesWhileTheOthersChange() throws IOException {
        try (TestDns server = new TestDns()) {
            String a = "_a._tcp.test. 1 SRV 0 1 80 a.test.";
            String b = "_a._tcp.test. 1 SRV 0 1 80 b.test.";
            server.serve(a, b, "a.test. 1 A 127.0.0.2", "b.test. 1 A 127.0.0.3");
            DnsClient client = new DnsClient(List.of(server.address()), Optional.empty(), System::nanoTime);
            Map<String, DnsClient.Target> targets = new HashMap<>();
            client.lookUp("srv:_a._tcp.test", targets);

            server.serve(a, b, "a.test. 1 A 127.0.0.4");
            failFor(server, question -> question.getName().toString().equals("b.test."));
            assertThat(client.lookUp("srv:_a._tcp.test", targets).addresses())
                    .extracting(Address::ip)
                    .containsExactlyInAnyOrder("127.0.0.4", "127.0.0.3");
            assertThat(client.lookUp("srv:_a._tcp.test", new HashMap<>()).addresses())
                    .extracting(Address::ip)
                    .containsExactly("127.0.0.4");

            failFor(server, question -> question.getType() != Type.SRV);
            assertThatThrownBy(() -> client.lookUp("srv:_a._tcp.test", targets)).hasMessageContaining("SERVFAIL");
        }
    }

    @Test
    void skipsALameServerAndRepeatsAQueryWithoutEdns() throws IOException {
        try (TestDns lame = new TestDns();
                TestDns old = new TestDns()) {
            lame.edit((_, reply) -> {
                reply.getHeader().setRcode(Rcode.NOERROR);
                reply.getHeader().unsetFlag(Flags.RA);
            });
            old.serve("app.test. 1 A 127.0.0.2");
            old.edit((query, reply) -> {
                if (query.getOPT() != null) {
                    reply.removeAllRecords(Section.ANSWER);
                    reply.getHeader().setRcode(Rcode.FORMERR);
                }
            });
            DnsClient client =
                    new DnsClient(List.of(lame.address(), old.address()), Optional.empty(), System::nanoTime);

            assertThat(client.lookUp("app.test", new HashMap<>()).addresses()).hasSize(1);
        }
    }

    @Test
    void repeatsAQueryWithoutEdnsAfterAReplyWithoutTheQuestion() throws IOException {
        try (TestDns old = new TestDns()) {
            old.serve("app.test. 1 A 127.0.0.2");
            old.edit((query, reply) -> {
                if (query.getOPT() != null) {
                    reply.removeAllRecords(Section.QUESTION);
                    reply.removeAllRecords(Section.ANSWER);
                    reply.getHeader().setRcode(Rcode.FORMERR);
                }
            });
            DnsClient client = new DnsClient(List.of(old.address()), Optional.empty(), System::nanoTime);

            assertThat(client.lookUp("app.test", new HashMap<>()).addresses()).hasSize(1);
        }
    }

    @Test
    void concurrentLookUpsWorkWithAServerThatClosesTcpAfterEachReply() throws Exception {
        try (TestDns server = new TestDns()) {
            server.serve(IntStream.rangeClosed(1, 60)
                    .mapToObj(i -> "app.test. 1 A 127.0.1." + i)
                    .toArray(String[]::new));
            DnsClient client = new DnsClient(List.of(server.address()), Optional.empty(), System::nanoTime);
            Callable<Integer> lookUp = () ->
                    client.lookUp("app.test.", new HashMap<>()).addresses().size();
            ExecutorService threads = Executors.newFixedThreadPool(4);
            try {
                for (var found : threads.invokeAll(Collections.nCopies(100, lookUp))) {
                    assertThat(found.get()).isEqualTo(60);
                }
            } finally {
                threads.shutdownNow();
            }
        }
    }

    /** The library reads its property at the same moments as the system's file. */
    @Test
    void readsTheSettingsOfTheSystemAgainWhenTheirFileChanges() throws IOException {
        Path file = folder.resolve("resolv.conf");
        DnsClient client = new DnsClient(List.of(), Optional.empty(), file, System::nanoTime);
        try (TestDns first = new TestDns();
                TestDns second = new TestDns()) {
            for (TestDns server : List.of(first, second)) {
                int port = server.address().port();
                server.serve("_a._tcp.test. 1 SRV 0 1 " + port + " a.test.", "a.test. 1 A 127.0.0.2");
                System.setProperty("dns.server", server.address().toString());
                Files.writeString(file, "# " + port);

                assertThat(client.lookUp("srv:_a._tcp.test.", new HashMap<>()).addresses())
                        .extracting(Address::port)
                        .containsExactly(port);
            }
        } finally {
            System.clearProperty("dns.server");
            ResolverConfig.refresh();
        }
    }

    @Test
    void aServiceNameMayEndWithADot() {
        GatewayConfig config = Configuration.of(
                        "weir: 1\nupstreams: [{ name: a, endpoints: ['srv:_http._tcp.app.test.'] }]")
                .document();

        assertThat(config.dnsNames()).containsExactly("srv:_http._tcp.app.test.");
        assertThat(config.upstreams().getFirst().endpoints().getFirst().host()).isEqualTo("app.test");
    }
}
