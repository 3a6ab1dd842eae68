package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.formation.NodeSettings.AdminClients;
import io.weir.config.formation.NodeSettings.AdminOidc;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.token.IdentityProviders;
import io.weir.node.auth.token.OidcAdminRoles;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.secrets.Sealer;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.TestKey;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tokens that an issuer signed, at the admin API: a real issuer, real signatures. */
@Tag("wire")
class IssuedTokensTest {
    private static final String AUDIENCE = "weir-admin";

    private final ExecutorService workers = Executors.newFixedThreadPool(2);
    private final OutboundCalls calls = new OutboundCalls(new TestClock());
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private final TestIssuer issuer = TestIssuer.start();
    private final FakeNode node = new FakeNode();
    private AdminClient admin;

    @BeforeEach
    void start() {
        AdminOidc oidc = new AdminOidc(
                issuer.issuer(),
                List.of(AUDIENCE),
                Optional.empty(),
                Optional.empty(),
                "sub",
                "realm.roles",
                false,
                new AdminClients(List.of("staff"), List.of("on-call"), List.of("platform", "root")),
                Optional.empty());
        node.issuer = OidcAdminRoles.of(oidc, providers(), revocations, workers);
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
        issuer.close();
        workers.shutdownNow();
    }

    private IdentityProviders providers() {
        return new IdentityProviders(
                calls,
                _ -> {
                    throw new IOException("no secrets here");
                },
                Sealer.UNAVAILABLE,
                workers,
                AuthFakes.NO_ENDS,
                new TestClock());
    }

    private Map<String, Object> claims(Object roles) {
        Map<String, Object> claims = issuer.claims("alice", AUDIENCE);
        claims.put("realm", Map.of("roles", roles));
        return claims;
    }

    private String token(Object roles) {
        return issuer.key().sign(claims(roles));
    }

    private HttpResponse<String> get(String path, String token) throws Exception {
        return admin.send(admin.anonymous(path).header("Authorization", "Bearer " + token));
    }

    @ParameterizedTest
    @CsvSource({
        "staff, 200, 403, one role",
        "sales staff, 200, 403, among others",
        "platform, 200, 200, the highest",
        "staff root, 200, 200, the highest of several",
        "on-call, 200, 403, more than to read and less than all",
        "STAFF, 403, 403, spelled otherwise",
        "sales, 403, 403, none that is known",
    })
    void aRoleComesFromTheClaim(String roles, int reading, int tokens, String why) throws Exception {
        List<String> several = List.of(roles.split(" "));
        assertThat(get("/v1/cluster", token(several)).statusCode()).as(why).isEqualTo(reading);
        assertThat(get("/v1/tokens", token(several)).statusCode()).as(why).isEqualTo(tokens);
    }

    @Test
    void aTextIsOneRole() throws Exception {
        assertThat(get("/v1/tokens", token("root")).statusCode()).isEqualTo(200);
        assertThat(get("/v1/tokens", token("Printer root")).statusCode()).isEqualTo(403);
        assertThat(get("/v1/cluster", token("staff root")).statusCode()).isEqualTo(403);
    }

    @Test
    void rolesInAnUnexpectedFormAreNone() throws Exception {
        for (Object roles :
                List.of(7, true, Map.of("root", Map.of()), List.of(Map.of("name", "root")), List.of(List.of("root")))) {
            assertThat(get("/v1/cluster", token(roles)).statusCode())
                    .as("%s", roles)
                    .isEqualTo(403);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "al\tice", "alice\nadmin", "alice\u0000", "alice\u0085"})
    void nobodyHasANameThatEndsALineOrAField(String name) throws Exception {
        Map<String, Object> claims = claims("root");
        claims.put("sub", name);
        assertThat(get("/v1/cluster", issuer.key().sign(claims)).statusCode()).isEqualTo(401);
    }

    @Test
    void holdersAreCalledByTheirNameInTheAuditLog() throws Exception {
        HttpResponse<String> response = get("/v1/tokens", token("staff"));
        assertThat(response.body()).contains("oidc:alice").contains("viewer");
        assertThat(node.audit.events.getFirst().who()).isEqualTo("oidc:alice");
        assertThat(get("/v1/cluster", token("sales")).body())
                .contains("oidc:alice")
                .contains("weir.admin.oidc");
        assertThat(node.audit.events).last().extracting(AuditLog.Event::who).isEqualTo("oidc:alice");
        node.tokens.create("deploy", AdminRole.ADMIN, Optional.of(Instant.EPOCH), "test", "");
        assertThat(get("/v1/cluster", "secret-of-deploy").statusCode()).isEqualTo(401);
        assertThat(node.audit.events).last().extracting(AuditLog.Event::who).isEqualTo("deploy");
    }

    @Test
    void whatTheIssuerDidNotSignForThisIsNobodys() throws Exception {
        Map<String, Object> foreign = claims("root");
        foreign.put("aud", "shop");
        Map<String, Object> old = claims("root");
        old.put("exp", 1_700_000_000L);
        Map<String, Object> nameless = claims("root");
        nameless.remove("sub");
        for (String token : List.of(
                issuer.key().sign(foreign),
                issuer.key().sign(old),
                issuer.key().sign(nameless),
                TestKey.of("ES256", "stranger").sign(claims("root")),
                token("root") + "x",
                "a.b.c")) {
            HttpResponse<String> response = get("/v1/cluster", token);
            assertThat(response.statusCode()).isEqualTo(401);
            assertThat(response.headers().firstValue("WWW-Authenticate").orElse(""))
                    .contains("invalid_token");
            assertThat(response.body()).doesNotContain(token);
        }
        assertThat(node.guessLimit.left.get()).isEqualTo(1000 - 6);
    }

    @Test
    void aTokenThatIsRevokedIsNobodysAlthoughItWasSeenBefore() throws Exception {
        Map<String, Object> claims = claims("root");
        claims.put("jti", "t-1");
        String token = issuer.key().sign(claims);
        assertThat(get("/v1/cluster", token).statusCode()).isEqualTo(200);
        revocations.revoke(Revocations.Kind.TOKEN, "t-1");
        assertThat(get("/v1/cluster", token).statusCode()).isEqualTo(401);
    }

    @Test
    void whileTheIssuerHasNoKeysNobodyIsToldThatTheTokenIsWrongAndOwnTokensGoOn() throws Exception {
        issuer.mood(TestIssuer.Mood.ERROR_500);
        AdminOidc oidc = new AdminOidc(
                issuer.issuer() + "/down",
                List.of(AUDIENCE),
                Optional.empty(),
                Optional.empty(),
                "sub",
                "groups",
                false,
                new AdminClients(List.of("staff"), List.of(), List.of()),
                Optional.empty());
        node.issuer = OidcAdminRoles.of(oidc, providers(), revocations, workers);
        HttpResponse<String> response = get("/v1/cluster", token("staff"));
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("authentication-unavailable");
        assertThat(response.headers().firstValue("Retry-After")).isPresent();
        assertThat(admin.get("/v1/cluster").statusCode()).isEqualTo(200);
    }
}
