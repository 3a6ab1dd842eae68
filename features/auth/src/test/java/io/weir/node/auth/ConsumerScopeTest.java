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
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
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

    @Test
    void thePolicyOfANamespaceNamesNoConsumerAndItsPasswordFileAdmitsOnlyItsOwnUsers() {
        String hash = "$2b$04$7b/tHSfzMXQeZbazP.M6FOQ.86z5iEMbuSF2L0.k/wIynNrEfoHre";
        HttpCalls server = call -> CompletableFuture.completedFuture(new HttpCalls.Reply(
                200, Map.of("x-user", List.of(call.fields().getOrDefault("Authorization", ""))), new byte[0]));
        try (TestBackend backend = TestBackend.saying("app");
                TestGateway gateway = TestGateway.start(
                        AuthFakes.asking(
                                server,
                                _ -> ("ann:" + hash + "\nboss:" + hash).getBytes(StandardCharsets.UTF_8),
                                Revocations.NONE,
                                Runnable::run),
                        Documents.to(backend)
                                .route("policies: [weirpolicy_app_server]")
                                .more("""
                          - { name: file, match: { path: /file }, policies: [ingress_app_i_authenticate], to: backend }
                          - { name: own, match: { path: /own }, policies: [weirpolicy_app_own], to: backend }
                        consumers: [{ name: boss }, { name: bob, basic: { username: bob, password: "HASH" } }]
                        policies:
                          - { name: weirpolicy_app_server, authenticate: { any-of: [{ forward-auth: { url: "http://auth.test/", consumer-header: X-User } }] } }
                          - { name: ingress_app_i_authenticate, authenticate: { any-of: [{ basic: { users: "secret:users" } }] } }
                          - { name: weirpolicy_app_own, authenticate: { any-of: [{ basic: {} }] } }
                        """.replace("HASH", hash))
                                .toString());
                WireClient client = gateway.client()) {
            BiFunction<String, String, Integer> status = (path, user) -> client.get(
                            path,
                            "Authorization: Basic "
                                    + Base64.getEncoder()
                                            .encodeToString((user + ":pass").getBytes(StandardCharsets.UTF_8))
                                    + "\r\n")
                    .status();

            assertThat(Stream.of("stranger", "boss")
                            .map(name -> client.get("/", "Authorization: " + name + "\r\n")
                                    .status()))
                    .containsExactly(200, 403);
            assertThat(Stream.of("ann", "boss", "bob").map(user -> status.apply("/file", user)))
                    .containsExactly(200, 403, 401);
            assertThat(status.apply("/own", "bob")).isEqualTo(200);
        }
    }
}
