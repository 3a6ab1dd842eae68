package io.weir.node.certificates.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.Certificate;
import io.weir.config.model.Certificate.Source.Acme;
import io.weir.config.parse.ConfigReader;
import io.weir.node.certificates.ClusterCertificateStore;
import io.weir.node.certificates.ClusterCertificateStore.Origin;
import io.weir.node.certificates.acme.OrderAttempt.Outcome;
import io.weir.node.certificates.acme.ScriptedServer.Reply;
import io.weir.node.certificates.decide.OrderState;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.state.LocalSecrets;
import io.weir.node.testkit.MemoryVault;
import io.weir.node.testkit.NoChallenges;
import io.weir.node.testkit.TestCa;
import io.weir.node.testkit.TestCertificate;
import io.weir.node.testkit.TestClock;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
final class OrderAttemptTest {
    private static final TestCa CA = TestCa.root("root");

    private final ScriptedServer server = new ScriptedServer();
    private final AtomicInteger asked = new AtomicInteger();
    private final MemoryVault vault = new MemoryVault();
    private final OrderHistory courses = new OrderHistory(vault, new TestClock());
    private volatile Duration ahead = Duration.ZERO;
    private final ClusterCertificateStore kept = new ClusterCertificateStore(vault, this::now);
    private final OrderAttempt run = new OrderAttempt(client(), courses, kept, new TestClock(this::now), () -> 0);

    @AfterEach
    void end() {
        server.close();
    }

    private Instant now() {
        return Instant.now().plus(ahead);
    }

    private AcmeClient client() {
        LocalSecrets secrets = new LocalSecrets(Path.of(""), Map.of());
        return new AcmeClient(
                new AcmeAccounts(vault, secrets, new TestClock()),
                new NoChallenges(),
                secrets,
                new OutboundCalls(new TestClock()),
                new AcmeClient.Timeouts(Duration.ofMillis(100), Duration.ofSeconds(10)),
                new TestClock());
    }

    private Certificate shop() {
        String text = "weir: 1\ncertificates: [{ name: shop, acme: { hosts: [shop.test], directory: \""
                + server.directory() + "\" } }]\n";
        return ConfigReader.read(text, "test.yaml").orThrow().certificates().getFirst();
    }

    private Outcome order() throws InterruptedException {
        Certificate certificate = shop();
        return run.order(certificate, (Acme) certificate.source());
    }

    private void refuse(Map<String, String> fields) {
        server.twist((path, usual) -> {
            asked.incrementAndGet();
            return path.equals("/order") ? Reply.problem(429, "rateLimited", "\"wait\"", fields) : usual;
        });
    }

    private TestCertificate keep() throws Exception {
        TestCertificate made = CA.leaf("shop.test").issue();
        kept.store(Origin.ACME, "shop", made.chainPem(), made.keyPem(), new byte[0]);
        return made;
    }

    @Test
    void aFailureIsNotedAndTheServerIsLeftAloneUntilItIsTime() throws Exception {
        refuse(Map.of("Retry-After", "3600"));
        assertThat(order()).isEqualTo(Outcome.FAILED);
        OrderState course = courses.get("shop");
        assertThat(course.problem())
                .isEqualTo("the server rejected the request: wait (urn:ietf:params:acme:error:rateLimited)");
        assertThat(course.failures()).isOne();
        assertThat(course.ordering()).isFalse();
        int before = asked.get();
        ahead = Duration.ofMinutes(59);
        assertThat(order()).isEqualTo(Outcome.NOT_DUE);
        assertThat(asked).hasValue(before);
        ahead = Duration.ofMinutes(61);
        assertThat(order()).isEqualTo(Outcome.FAILED);
        assertThat(courses.get("shop").failures()).isEqualTo(2);
    }

    @Test
    void aPauseAfterAFailureIsExplainedWithTheCommandThatEndsIt() throws Exception {
        Acme terms = (Acme) shop().source();
        assertThat(run.pause("shop", terms)).isEmpty();
        refuse(Map.of("Retry-After", "3600"));
        order();

        assertThat(run.pause("shop", terms).orElseThrow())
                .contains("the next order is at 2", "rateLimited")
                .endsWith("weir cert order shop");
        ahead = Duration.ofMinutes(61);
        assertThat(run.pause("shop", terms)).isEmpty();
    }

    @Test
    void whatAnotherNodeHasIssuedMeanwhileIsNotOrderedAgain() throws Exception {
        refuse(Map.of());
        keep();
        assertThat(order()).isEqualTo(Outcome.NOT_DUE);
        assertThat(asked).hasValue(0);
    }

    @Test
    void theSmallerPartOfAClusterOrdersNothing() throws Exception {
        refuse(Map.of());
        vault.loseTheOthers();
        assertThat(order()).isEqualTo(Outcome.NOT_TRIED);
        assertThat(asked).hasValue(0);
        assertThat(courses.get("shop"))
                .as("nor is noted what the others do not know")
                .isEqualTo(OrderState.NEW);
    }

    @Test
    void whenARenewalFailsTheLastGoodOneStays() throws Exception {
        refuse(Map.of());
        TestCertificate good = keep();
        ahead = Duration.between(Instant.now(), good.leaf().getNotAfter().toInstant())
                .multipliedBy(9)
                .dividedBy(10);
        assertThat(order()).isEqualTo(Outcome.FAILED);
        assertThat(kept.get(Origin.ACME, "shop").orElseThrow().leaf()).isEqualTo(good.leaf());
    }

    @Test
    void aNodeThatEndsLeavesTheOrderToAnother() throws Exception {
        Thread orders = Thread.currentThread();
        CompletableFuture<Boolean> ended = new CompletableFuture<>();

        server.twist((path, usual) -> {
            if (path.equals("/order")) {
                assertThat(courses.get("shop").failures()).isOne();
                orders.interrupt();
                // Before Java 20, reading a response would swallow the interrupt (JDK-8294047), and the order would go
                // on.
                ended.completeOnTimeout(false, 1, TimeUnit.MINUTES).join();
            }
            return usual;
        });
        assertThatThrownBy(this::order).isInstanceOf(InterruptedException.class);
        ended.complete(true);

        assertThat(courses.get("shop")).isEqualTo(OrderState.NEW);
    }

    @Test
    void whatNoDocumentHasIsForgottenWhenItHasEnded() throws Exception {
        TestCertificate made = keep();
        courses.put("shop", OrderState.NEW);
        run.cleanUp(Set.of());
        assertThat(kept.names(Origin.ACME)).containsExactly("shop");
        ahead = Duration.between(Instant.now(), made.leaf().getNotAfter().toInstant())
                .plusDays(1);
        run.cleanUp(Set.of("shop"));
        assertThat(kept.names(Origin.ACME)).containsExactly("shop");
        run.cleanUp(Set.of());
        assertThat(kept.names(Origin.ACME)).isEmpty();
        assertThat(courses.names()).isEmpty();
    }

    private Acme terms(String fields) {
        String text = "weir: 1\ncertificates: [{ name: shop, acme: { directory: '" + server.directory() + "', " + fields
                + " } }]";
        return (Acme) ConfigReader.read(text, "test.yaml")
                .orThrow()
                .certificates()
                .getFirst()
                .source();
    }

    private String problem(String fields) throws InterruptedException {
        Acme terms = terms(fields);
        run.order(new Certificate("shop", terms), terms);
        return courses.get("shop").problem();
    }

    @Test
    void renewsInTheSuggestedWindowAndNamesTheReplacedCertificate() throws Exception {
        keep();
        String window = "{\"suggestedWindow\":{\"start\":\"%s\",\"end\":\"%s\"}}"
                .formatted(now().plusSeconds(600), now().plusSeconds(1200));
        server.twist((path, usual) -> {
            if (path.equals("/dir")) {
                return usual.saying(usual.body().replace("}", ",\"renewalInfo\":\"" + server.directory() + "/ari\"}"));
            }
            if (path.startsWith("/dir/ari/")) {
                return new Reply(200, usual.type(), window, Map.of("Retry-After", "900"));
            }
            return path.equals("/order") ? Reply.problem(409, "alreadyReplaced", "\"no\"", Map.of()) : usual;
        });

        run.checkRenewal("shop", terms("hosts: [shop.test]"));
        assertThat(run.isCheckDue("shop")).isFalse();
        assertThat(order()).isEqualTo(Outcome.NOT_DUE);

        ahead = Duration.ofMinutes(20);
        assertThat(run.isCheckDue("shop")).isTrue();
        order();
        assertThat(server.orders())
                .extracting(order -> order.contains("\"replaces\""))
                .containsExactly(true, false);
    }

    @Test
    void ordersOnlyProfilesThatTheServerOffers() throws Exception {
        server.twist((path, usual) -> path.equals("/dir")
                ? usual.saying(usual.body().replace("}", ",\"meta\":{\"profiles\":{\"short\":\"6 days\"}}}"))
                : usual);
        assertThat(problem("hosts: [shop.test], profile: long"))
                .isEqualTo("the server has no profile long; it offers [short]");
        problem("hosts: [shop.test], profile: short");
        assertThat(server.orders()).singleElement().asString().contains("\"profile\":\"short\"");
    }

    @Test
    void failedPersistentChallengeShowsItsRecord() throws Exception {
        server.twist((_, usual) -> usual.saying(usual.body()
                .replace("\"http-01\"", "\"dns-persist-01\"")
                .replace("\"token\":\"dG9rZW4\"", "\"issuer-domain-names\":[\"ca.test\"]")));
        assertThat(problem("hosts: ['*.shop.test'], challenge: dns-persist-01"))
                .contains("_validation-persist.shop.test. TXT \"ca.test; accounturi="
                        + server.directory().replace("/dir", "/account/1") + "; policy=wildcard\"");
        assertThatThrownBy(() -> terms("hosts: ['*.shop.test']")).hasMessageContaining("dns-01 or dns-persist-01");
    }
}
