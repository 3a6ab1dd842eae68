package io.weir.node.certificates.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Certificate.Source.Acme;
import io.weir.config.parse.ConfigReader;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.testkit.MemoryVault;
import io.weir.node.testkit.NoChallenges;
import io.weir.node.testkit.Pebble;
import io.weir.node.testkit.Ports;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.json.DataFormat;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;
import tools.jackson.databind.JsonNode;

/** Wildcards from Pebble, which looks for the records in a Knot DNS server. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
@Tag("process")
class Dns01Test {
    private static final String SECRET =
            Base64.getEncoder().encodeToString("a key of thirty-two bytes, or so".getBytes(StandardCharsets.US_ASCII));

    private final int port = Ports.lasting(1).getFirst();
    private LocalSecrets secrets;
    private Process knot;
    private Pebble pebble;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        secrets = new LocalSecrets(folder, Map.of("KEY", SECRET + "\n", "OTHER", "b3RoZXI=", "TOKEN", "token"));
        Files.writeString(folder.resolve("example.test.zone"), """
            $ORIGIN example.test.
            $TTL 10
            @ SOA ns admin 1 60 60 600 10
            @ NS ns
            ns A 127.0.0.1
            _acme-challenge.delegated CNAME challenges
            _acme-challenge.away CNAME challenges.elsewhere.test.
            *.apps CNAME balancer.elsewhere.test.
            """);
        Path settings = Files.writeString(folder.resolve("knot.conf"), """
            server:
              listen: 127.0.0.1@%1$d
              rundir: %2$s
            database:
              storage: %2$s
            key:
              - id: weir
                algorithm: hmac-sha256
                secret: %3$s
            acl:
              - id: updates
                key: weir
                action: update
            zone:
              - domain: example.test
                storage: %2$s
                acl: updates
            """.formatted(port, folder, SECRET));
        knot = new ProcessBuilder(
                        "env", "PATH=" + System.getenv("PATH") + ":/usr/sbin", "knotd", "-c", settings.toString())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("knot.log").toFile())
                .start();
        Await.until(() -> "the zone is served", () -> {
            assertThat(knot.isAlive())
                    .as("knotd runs (./weir test --all installs it)")
                    .isTrue();
            return records("example.test.", Type.SOA) == 1;
        });
        pebble = new Pebble(folder).startWith("127.0.0.1:" + port);
    }

    @AfterAll
    void stop() {
        if (pebble != null) {
            pebble.close();
        }
        knot.destroyForcibly().onExit().join();
    }

    /** -1 without a reply. */
    private int records(String name, int type) {
        SimpleResolver resolver = new SimpleResolver(new InetSocketAddress("127.0.0.1", port));
        resolver.setTCP(true);
        try {
            return resolver.send(
                            Message.newQuery(org.xbill.DNS.Record.newRecord(Name.fromString(name), type, DClass.IN)))
                    .getSection(Section.ANSWER)
                    .size();
        } catch (IOException _) {
            return -1;
        }
    }

    private String nameServer(String secret) {
        return "rfc2136: { server: '127.0.0.1:" + port + "', key: weir, secret: 'env:" + secret + "' }";
    }

    private Acme terms(String hosts, String dns) {
        String text =
                "weir: 1\ncertificates: [{ name: x, acme: { directory: '%s', trust: 'file:acme-ca.pem', hosts: [%s], dns: { propagation: 0s, %s } } }]"
                        .formatted(pebble.directory(), hosts, dns);
        return (Acme) ConfigReader.read(text, "test.yaml")
                .orThrow()
                .certificates()
                .getFirst()
                .source();
    }

    private Collection<List<?>> order(String hosts, String dns) throws Exception {
        AcmeClient client = new AcmeClient(
                new AcmeAccounts(new MemoryVault(), secrets, new TestClock()),
                new NoChallenges(),
                secrets,
                new OutboundCalls(new TestClock()),
                AcmeClient.Timeouts.DEFAULT,
                new TestClock());
        byte[] chain = client.order(terms(hosts, dns), Optional.empty()).chain().getBytes(StandardCharsets.US_ASCII);
        return ((X509Certificate)
                        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(chain)))
                .getSubjectAlternativeNames();
    }

    @Test
    void aNameAndItsWildcardAreProvedAndTheirRecordsRemoved() throws Exception {
        assertThat(order("example.test, '*.example.test'", nameServer("KEY")))
                .<Object>extracting(name -> name.get(1))
                .containsExactlyInAnyOrder("example.test", "*.example.test");
        assertThat(records("_acme-challenge.example.test.", Type.TXT)).isZero();
    }

    @Test
    void anAliasIsWrittenInPlaceOfADelegatedName() throws Exception {
        assertThat(order("'*.delegated.example.test'", "alias: challenges.example.test, " + nameServer("KEY")))
                .hasSize(1);
    }

    @Test
    void aWildcardCnameDoesNotHideTheZone() throws Exception {
        assertThat(order("'*.apps.example.test', shop.apps.example.test", nameServer("KEY")))
                .hasSize(2);
        assertThatThrownBy(() -> order("away.example.test", nameServer("KEY")))
                .isInstanceOfSatisfying(
                        OrderFailure.class,
                        failure -> assertThat(failure.reason()).contains("alias if it is delegated"));
    }

    @Test
    void aWrongKeyOrZoneIsNamed() {
        assertThatThrownBy(() -> order("'*.example.test'", nameServer("OTHER")))
                .isInstanceOfSatisfying(
                        OrderFailure.class,
                        failure -> assertThat(failure.reason())
                                .contains("_acme-challenge.example.test.", "the key weir")
                                .doesNotContain("b3RoZXI"));
        assertThatThrownBy(() -> order("'*.other.test'", nameServer("KEY")))
                .isInstanceOfSatisfying(
                        OrderFailure.class,
                        failure -> assertThat(failure.reason()).contains("has no zone"));
    }

    @Test
    void aWebhookWritesTheRecords() throws Exception {
        try (DnsRecords zone = new DnsRecords(
                        terms("example.test", nameServer("KEY")).dns().orElseThrow(),
                        secrets,
                        new OutboundCalls(new TestClock()),
                        new TestClock());
                TestBackend webhook = TestBackend.answering(request -> {
                    try {
                        JsonNode record = DataFormat.JSON.mapper().readTree(request.body());
                        if (request.target().equals("/dns/present")) {
                            zone.add(
                                    record.path("fqdn").asString().replace("_acme-challenge.", ""),
                                    record.path("value").asString());
                        }
                        return TestBackend.ok("");
                    } catch (OrderFailure | InterruptedException e) {
                        throw new AssertionError(e);
                    }
                })) {
            assertThat(order(
                            "'*.hook.example.test'",
                            "webhook: { url: 'http://" + webhook.address() + "/dns', token: 'env:TOKEN' }"))
                    .hasSize(1);
            assertThat(webhook.requests())
                    .map(request -> request.target() + " "
                            + request.field("Authorization").orElse(""))
                    .containsExactly("/dns/present Bearer token", "/dns/cleanup Bearer token");
        }
    }
}
