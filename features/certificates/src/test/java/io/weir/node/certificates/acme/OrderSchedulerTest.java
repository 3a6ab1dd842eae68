package io.weir.node.certificates.acme;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.certificates.ClusterCertificateStore;
import io.weir.node.certificates.ClusterCertificateStore.Origin;
import io.weir.node.certificates.acme.OrderAttempt.Outcome;
import io.weir.node.certificates.acme.OrderScheduler.OrderCommand;
import io.weir.node.certificates.acme.OrderScheduler.OrderPorts;
import io.weir.node.certificates.acme.ScriptedServer.Reply;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.secrets.Vault.RecordId;
import io.weir.node.state.LocalSecrets;
import io.weir.node.testkit.MemoryVault;
import io.weir.node.testkit.NoChallenges;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestCertificates;
import io.weir.node.testkit.TestClock;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
final class OrderSchedulerTest {
    private final TestCertificates certificates = new TestCertificates();
    private final MemoryVault vault = new MemoryVault();
    private final List<Outcome> outcomes = new CopyOnWriteArrayList<>();

    /** What is kept of it cannot be read, as after the cluster secret was lost: it is due for longest, and always will be. */
    @Test
    void oneThatCannotEvenBeTriedDoesNotKeepTheOthersFromTheirTurn() {
        vault.put(new RecordId("acme-certificate", "broken"), new byte[] {99});
        try (ScriptedServer server = new ScriptedServer()) {
            server.twist((path, usual) ->
                    path.equals("/order") ? Reply.problem(429, "rateLimited", "\"wait\"", Map.of()) : usual);
            String acme = "acme: { hosts: [shop.test], directory: \"" + server.directory() + "\" }";
            GatewayConfig document = ConfigReader.read(
                            "weir: 1\ncertificates: [{ name: shop, " + acme + " }, { name: broken, " + acme + " }]\n",
                            "test.yaml")
                    .orThrow();
            ActorSystem<OrderCommand> orderer =
                    ActorSystem.create(OrderScheduler.create(ports(document), Duration.ofMillis(10)), "orders");
            Await.until(() -> "shop was tried: " + outcomes, () -> outcomes.contains(Outcome.FAILED));
            Await.until(
                    () -> "the broken one is looked at again: " + outcomes,
                    () -> outcomes.stream().filter(Outcome.NOT_TRIED::equals).count() > 1);
            orderer.terminate();
            Await.until(() -> "the system ends", () -> orderer.whenTerminated().isCompleted());
        }
    }

    @Test
    void ordersAtOnceWhenTheSuggestedWindowHasPassed() throws Exception {
        TestCertificate held = TestCa.root("root").leaf("shop.test").issue();
        certificates.put("shop", held);
        new ClusterCertificateStore(vault, InstantSource.system())
                .store(Origin.ACME, "shop", held.chainPem(), held.keyPem(), new byte[0]);
        try (ScriptedServer server = new ScriptedServer()) {
            String window =
                    "{\"suggestedWindow\":{\"start\":\"2020-01-01T00:00:00Z\",\"end\":\"2020-01-02T00:00:00Z\"}}";
            server.twist((path, usual) -> path.equals("/dir")
                    ? usual.saying(usual.body().replace("}", ",\"renewalInfo\":\"" + server.directory() + "/ari\"}"))
                    : path.startsWith("/dir/ari/") ? usual.saying(window) : usual);
            String text = "weir: 1\ncertificates: [{ name: shop, acme: { hosts: [shop.test], directory: '"
                    + server.directory() + "' } }]";
            ActorSystem<OrderCommand> orderer = ActorSystem.create(
                    OrderScheduler.create(
                            ports(ConfigReader.read(text, "test.yaml").orThrow()), Duration.ofMillis(10)),
                    "orders");
            try {
                Await.until(
                        () -> "an order: " + outcomes, () -> !server.orders().isEmpty());
            } finally {
                orderer.terminate();
            }
        }
    }

    private OrderPorts ports(GatewayConfig document) {
        LocalSecrets secrets = new LocalSecrets(Path.of(""), Map.of());
        AcmeClient client = new AcmeClient(
                new AcmeAccounts(vault, secrets, new TestClock()),
                new NoChallenges(),
                secrets,
                new OutboundCalls(new TestClock()),
                new AcmeClient.Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10)),
                new TestClock());
        TestClock clock = new TestClock();
        OrderAttempt run = new OrderAttempt(
                client,
                new OrderHistory(vault, new TestClock()),
                new ClusterCertificateStore(vault, clock),
                clock,
                () -> 0);
        return new OrderPorts(() -> document, Runnable::run, certificates, run, clock, outcomes::add);
    }
}
