package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.EndedExchange;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.testkit.Await;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which groups somebody is in, as rules and backends take it from a token. */
@Tag("wire")
final class TokenGroupsTest {
    private static final String ROUTES = """
              - { name: admins, match: { path: /admins }, policies: [in, admins], to: backend }
              - { name: printers, match: { path: /printers }, policies: [in, printers], to: backend }
              - { name: gold, match: { path: /gold }, policies: [in, gold], to: backend }
              - { name: allowed, match: { path: /allowed }, policies: [in, allowed], to: backend }
              - { name: seven, match: { path: /seven }, policies: [in, seven], to: backend }
              - { name: nested, match: { path: /nested }, policies: [by-realm, allowed], to: backend }
              - { name: claim, match: { path: /claim }, policies: [in, no-claim], to: backend }
              - { name: cel, match: { path: /cel }, policies: [in, cel], to: backend }
              - { name: scoped, match: { path: /scoped }, policies: [by-scope, admins], to: backend }
            policies:
              - { name: in, authenticate: { any-of: [{ jwt: { issuer: "%1$s", audience: orders, groups-claim: groups } }] } }
              - { name: by-scope, authenticate: { any-of: [{ jwt: { issuer: "%1$s", audience: orders, groups-claim: scope } }] } }
              - { name: by-realm, authenticate: { any-of: [{ jwt: { issuer: "%1$s", audience: orders, groups-claim: realm.roles } }] } }
              - { name: no-claim, authorize: { not: { claim: { name: groups, value: banned } } } }
              - { name: seven, authorize: { not: { group: "7" } } }
              - { name: admins, authorize: { group: admins } }
              - { name: printers, authorize: { group: Printer admins } }
              - { name: gold, authorize: { group: gold } }
              - { name: allowed, authorize: { not: { group: banned } } }
              - { name: cel, authorize: { cel: '!("banned" in consumer.groups)' } }
            consumers:
              - { name: acme, groups: [gold], jwt: [{ issuer: "%1$s", subject: acme-7 }] }
            """;

    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("in");
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private final ExecutorService workers = Executors.newFixedThreadPool(2);
    private final TestGateway gateway = TestGateway.start(
            AuthFakes.asking(new OutboundCalls(new TestClock()), FakePorts.NO_SECRETS, revocations, workers),
            Documents.to(backend).more(ROUTES.formatted(issuer.issuer())).toString());

    @AfterEach
    void close() {
        gateway.close();
        backend.close();
        issuer.close();
        workers.shutdownNow();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "sub,             , TOKEN_WITHOUT_CONSUMER",
        "aud,        shop , TOKEN_AUDIENCE",
        "iss,        other, TOKEN_ISSUER",
        "exp,        1    , TOKEN_EXPIRED",
        "nbf, 99999999999 , TOKEN_NOT_YET_VALID",
        "jti,        gone , REVOKED",
    })
    void operatorsLearnWhyATokenIsNoGood(String claim, @Nullable String value, DenialReason reason) {
        revocations.revoke(Revocations.Kind.TOKEN, "gone");
        Map<String, Object> claims = new HashMap<>();
        claims.put(claim, value == null || !Character.isDigit(value.charAt(0)) ? value : Long.valueOf(value));
        assertThat(get("/gold", "alice", claims)).isEqualTo(401);
        Await.until(() -> "no exchange has ended", () -> !gateway.ended().isEmpty());
        assertThat(gateway.ended().getFirst().denialReason()).isEqualTo(reason);
    }

    private int get(String path, String subject, Map<String, Object> further) {
        Map<String, Object> claims = new HashMap<>(issuer.claims(subject, "orders"));
        claims.putAll(further);
        claims.values().removeIf(Objects::isNull);
        try (WireClient client = gateway.client()) {
            WireMessage response =
                    client.get(path, "Authorization: Bearer " + issuer.key().sign(claims) + "\r\n");
            return response.status();
        }
    }

    @Test
    void aTextIsOneGroupWhateverSpacesItHas() {
        Map<String, Object> printers = Map.of("groups", "Printer admins");
        assertThat(get("/admins", "alice", printers)).isEqualTo(403);
        assertThat(get("/printers", "alice", printers)).isEqualTo(200);
        assertThat(backend.request().field("X-Consumer-Groups")).contains("Printer admins");
        assertThat(get("/printers", "alice", Map.of("groups", List.of("Printer admins", " admins "))))
                .isEqualTo(200);
        assertThat(backend.request().field("X-Consumer-Groups"))
                .as("a backend that trims does not take the second for admins")
                .contains("Printer admins, %20admins%20");
        assertThat(get("/scoped", "alice", Map.of("scope", "read admins")))
                .as("a scope is a list")
                .isEqualTo(200);
    }

    @Test
    void groupsThatTheIssuerLeftOutAreNotKnown() {
        List<Map<String, Object>> overages = List.of(
                Map.of("_claim_names", Map.of("groups", "src1"), "_claim_sources", Map.of()),
                Map.of("hasgroups", true));
        for (Map<String, Object> overage : overages) {
            assertThat(get("/allowed", "alice", overage)).as("may be banned").isEqualTo(403);
            assertThat(get("/cel", "alice", overage)).as("may be banned").isEqualTo(403);
            assertThat(get("/admins", "alice", overage)).isEqualTo(403);
            assertThat(get("/gold", "acme-7", overage))
                    .as("what the document says is known")
                    .isEqualTo(200);
        }
        assertThat(gateway.ended()).extracting(EndedExchange::denialReason).contains(DenialReason.GROUPS_LEFT_OUT);
        assertThat(get("/allowed", "alice", Map.of())).as("there are none").isEqualTo(200);
        assertThat(get("/cel", "alice", Map.of("groups", List.of("sales")))).isEqualTo(200);
    }

    @Test
    void groupsInAnUnexpectedFormAreNotKnown() {
        List<Object> unreadable = List.of(
                7,
                true,
                List.of(7),
                Map.of("banned", Map.of()),
                List.of(Map.of("name", "banned")),
                List.of(List.of("banned")),
                List.of("admins", List.of("banned")));
        for (Object groups : unreadable) {
            for (String path : List.of("/allowed", "/seven", "/cel")) {
                assertThat(get(path, "alice", Map.of("groups", groups)))
                        .as("%s with groups %s", path, groups)
                        .isEqualTo(403);
            }
            assertThat(get("/gold", "acme-7", Map.of("groups", groups)))
                    .as("what the document says is known")
                    .isEqualTo(200);
            assertThat(get("/nested", "alice", Map.of("realm", Map.of("roles", groups))))
                    .isEqualTo(403);
        }
        assertThat(get("/admins", "alice", Map.of("groups", unreadable.get(6))))
                .as("what can be read counts")
                .isEqualTo(200);
        assertThat(get("/nested", "alice", Map.of("realm", "banned"))).isEqualTo(403);
        assertThat(get("/nested", "alice", Map.of("realm", Map.of()))).isEqualTo(200);
        assertThat(get("/claim", "alice", Map.of("groups", List.of(List.of("banned")))))
                .isEqualTo(403);
        assertThat(get("/claim", "alice", Map.of("groups", List.of("admins")))).isEqualTo(200);
        assertThat(get("/allowed", "alice", Map.of("groups", List.of()))).isEqualTo(200);
    }
}
