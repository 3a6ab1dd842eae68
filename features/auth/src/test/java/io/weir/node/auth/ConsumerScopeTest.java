package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.state.HttpCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.ConsumerPlan;
import io.weir.policy.api.Identity;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code consumer-groups}, with a server that names whichever consumer it likes. */
@Tag("wire")
class ConsumerScopeTest {
    @Test
    void aPolicyIdentifiesOnlyConsumersOfItsGroups() {
        HttpCalls server = call -> CompletableFuture.completedFuture(new HttpCalls.Reply(
                200, Map.of("x-user", List.of(call.fields().getOrDefault("Authorization", ""))), new byte[0]));
        try (TestBackend backend = TestBackend.saying("app");
                TestGateway gateway = TestGateway.start(
                        AuthFakes.asking(server, FakePorts.NO_SECRETS, Revocations.NONE, Runnable::run),
                        Documents.to(backend)
                                .route("policies: [login]")
                                .more("""
                    consumers: [{ name: own, groups: [team] }, { name: foreign, groups: [gold] }, { name: plain }]
                    policies: [{ name: login, authenticate: { consumer-groups: [team], any-of: [{ forward-auth: { url: "http://auth.test/", consumer-header: X-User } }] } }]
                    """)
                                .toString());
                WireClient client = gateway.client()) {
            assertThat(Stream.of("own", "stranger", "foreign", "plain")
                            .map(name -> client.get("/", "Authorization: " + name + "\r\n")
                                    .status()))
                    .containsExactly(200, 200, 403, 403);
        }
    }

    @Test
    void aStrangerKeepsOnlyTheseGroupsAndHasLimitsOfItsOwn() {
        ConsumerPlan claimed =
                new ConsumerPlan("ann", Set.of("team", "admins"), "ann".getBytes(StandardCharsets.UTF_8));
        Identity confined = Objects.requireNonNull(new ConsumerScope(
                        List.of("team"), new ConsumerIndex(List.of(), Revocations.NONE, InstantSource.system()))
                .confine(new Identity(claimed, "jwt", Set.of(), Map.of(), IdentityHeaders.lines(claimed))));

        assertThat(confined.consumer().groups()).containsExactly("team");
        assertThat(confined.consumer().keyBytes()).isNotEqualTo(claimed.keyBytes());
        assertThat(new String(confined.requestLines(), StandardCharsets.US_ASCII))
                .doesNotContain("admins");
    }

    @Test
    void aConsumerKeepsItsOwnGroupsAndGainsOnlyThoseOfThePolicy() {
        ConsumerIndex consumers = new ConsumerIndex(
                ConfigReader.read("weir: 1\nconsumers: [{ name: ann, groups: [team, gold] }]", "weir.yaml")
                        .orThrow()
                        .consumers(),
                Revocations.NONE,
                InstantSource.system());
        ConsumerPlan claimed = ConsumerPlan.declared("ann", Set.of("team", "gold", "night", "admins"), "");
        Identity confined = Objects.requireNonNull(new ConsumerScope(List.of("team", "night"), consumers)
                .confine(new Identity(claimed, "jwt", Set.of(), Map.of(), IdentityHeaders.lines(claimed))));

        assertThat(confined.consumer().groups()).containsExactlyInAnyOrder("team", "gold", "night");
    }
}
