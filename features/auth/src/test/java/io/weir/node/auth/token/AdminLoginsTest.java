package io.weir.node.auth.token;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.weir.config.formation.NodeSettings;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.AuditLog;
import io.weir.node.admin.FakeNode;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestIssuer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** The dashboard's login at a real issuer, with two nodes that share only their secret and the revocations. */
@Tag("wire")
class AdminLoginsTest {
    private static final String SESSION = "/v1/login/session";
    private static final HttpClient BROWSER = HttpClient.newHttpClient();

    private final TestIssuer issuer = TestIssuer.start();
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private final AtomicLong aheadSeconds = new AtomicLong();
    private final FakeNode node = new FakeNode();
    private final AdminClient admin = open(node);

    private AdminClient open(FakeNode on) {
        return open(on, true);
    }

    private AdminClient open(FakeNode on, boolean trustsEmail) {
        TokenClock clock = new TokenClock() {
            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public long seconds() {
                return System.currentTimeMillis() / 1000 + aheadSeconds.get();
            }
        };
        NodeSettings.AdminOidc oidc = new NodeSettings.AdminOidc(
                issuer.issuer(),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                "email",
                "roles",
                trustsEmail,
                new NodeSettings.AdminClients(List.of(), List.of("staff"), List.of("root")),
                Optional.of(new NodeSettings.AdminLogin(
                        TestIssuer.CLIENT, Optional.of(Path.of("secret")), List.of("email"), Duration.ofHours(8))));
        Executor workers = ForkJoinPool.commonPool();
        IdentityProviders providers = new IdentityProviders(
                new OutboundCalls(new TestClock()),
                _ -> TestIssuer.SECRET.getBytes(StandardCharsets.UTF_8),
                Secret.of(1),
                workers,
                revocations,
                clock,
                new TestClock());
        AdminLogins logins = providers.adminLogins(oidc, revocations, workers);
        on.issuer = logins.besides(OidcAdminRoles.of(oidc, providers, revocations, workers));
        on.provide(LoginResource.class, new LoginResource(Optional.of(logins)));
        return AdminClient.of(on);
    }

    @AfterEach
    void stop() {
        admin.close();
        issuer.close();
    }

    private static HttpRequest.Builder post(AdminClient to, String path, Map<String, String> fields) {
        return to.anonymous(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(JSONObjectUtils.toJSONString(fields)));
    }

    /** What the page has when it returns from the issuer. */
    private Map<String, String> visitIssuer() throws Exception {
        JsonNode start = AdminClient.json(
                admin.send(post(admin, "/v1/login", Map.of("redirectUri", "http://" + admin.address() + "/ui/"))));
        String back = BROWSER.send(
                        HttpRequest.newBuilder(URI.create(start.path("url").asString()))
                                .build(),
                        HttpResponse.BodyHandlers.discarding())
                .headers()
                .firstValue("Location")
                .orElseThrow();
        Map<String, String> fields =
                new HashMap<>(Map.of("ticket", start.path("ticket").asString()));
        Stream.of(URI.create(back).getQuery().split("&", -1))
                .map(pair -> pair.split("=", 2))
                .forEach(pair -> fields.put(pair[0], pair[1]));
        return fields;
    }

    private String logIn(AdminClient finishing) throws Exception {
        return AdminClient.json(finishing.send(post(finishing, SESSION, visitIssuer())))
                .path("token")
                .asString();
    }

    private int finish(Map<String, String> fields) throws Exception {
        return admin.send(post(admin, SESSION, fields)).statusCode();
    }

    private static int status(AdminClient at, String path, String token) throws Exception {
        return at.send(at.anonymous(path).header("Authorization", "Bearer " + token))
                .statusCode();
    }

    @Test
    void aLoginHoldsOnEveryNodeUntilItsLogoutOrItsEnd() throws Exception {
        try (AdminClient other = open(new FakeNode())) {
            String first = logIn(other);
            String second = logIn(admin);
            assertThat(node.audit.events).extracting(AuditLog.Event::who).containsExactly("oidc:ann@example.com");
            assertThat(status(admin, "/v1/config", first)).isEqualTo(200);
            assertThat(status(admin, "/v1/tokens", first)).isEqualTo(403);

            admin.send(admin.anonymous(SESSION)
                    .header("Authorization", "Bearer " + first)
                    .DELETE());
            assertThat(status(other, "/v1/config", first)).isEqualTo(401);
            assertThat(status(other, "/v1/config", second)).isEqualTo(200);

            aheadSeconds.set(Duration.ofHours(8).toSeconds());
            assertThat(status(other, "/v1/config", second)).isEqualTo(401);
        }
    }

    @Test
    void partsOfAnotherLoginAndLateOnesCountAsWrongCredentials() throws Exception {
        for (String field : List.of("state", "code", "ticket", "iss")) {
            Map<String, String> mixed = visitIssuer();
            mixed.put(field, field.equals("iss") ? "other" : visitIssuer().getOrDefault(field, ""));
            assertThat(finish(mixed)).as(field).isEqualTo(401);
        }
        Map<String, String> late = visitIssuer();
        aheadSeconds.set(LoginFlow.LOGIN_TIMEOUT_SECONDS);
        assertThat(admin.send(post(admin, SESSION, late)).body()).contains("taken too long");
        assertThat(node.guessLimit.left.get()).isEqualTo(1000 - 5);
    }

    @ParameterizedTest
    @CsvSource({"nonce, 401", "aud, 401", "azp, 401", "iss, 401", "roles, 403"})
    void anIdTokenWithAnotherClaimGivesNoSession(String claim, int status) throws Exception {
        issuer.logins().idTokens(claims -> {
            claims.put(claim, "other");
            return claims;
        });

        assertThat(finish(visitIssuer())).isEqualTo(status);
    }

    @ParameterizedTest
    @CsvSource({"true, false, 200", "false, true, 401", "false, false, 401", ", true, 200", ", false, 401"})
    void anAddressNamesAUserOnlyIfItIsVerified(@Nullable Boolean verified, boolean trustsEmail, int status)
            throws Exception {
        issuer.logins().profile(verified == null ? Map.of() : Map.of("email_verified", verified));
        try (AdminClient other = open(new FakeNode(), trustsEmail)) {
            assertThat(other.send(post(other, SESSION, visitIssuer())).statusCode())
                    .isEqualTo(status);
        }
    }

    @Test
    void neitherATicketNorATokenOfTheIssuerIsASession() throws Exception {
        Map<String, Object> claims = issuer.claims("ann", TestIssuer.CLIENT);
        claims.putAll(Map.of("roles", "root", "email", "ann@example.com"));

        for (String token : List.of(
                "weir_login_" + visitIssuer().get("ticket"),
                "weir_login_",
                "weir_login_~",
                issuer.key().sign(claims))) {
            assertThat(status(admin, "/v1/config", token)).isEqualTo(401);
        }
    }

    @Test
    void onlyTheOwnPageBeginsALogin() throws Exception {
        HttpRequest.Builder foreign = post(admin, "/v1/login", Map.of("redirectUri", "https://other.example/ui/"));

        assertThat(admin.send(foreign).statusCode()).isEqualTo(400);
        assertThat(admin.send(foreign.header("Origin", "https://other.example")).statusCode())
                .isEqualTo(403);
    }
}
