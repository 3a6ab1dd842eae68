package io.weir.node.auth.token;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.ReplayDetector;
import io.weir.node.auth.Revocations;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.routing.CompilerPorts;
import io.weir.node.state.HttpCalls;
import io.weir.node.state.Secrets;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.LocalReplays;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestBrowser;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What an issuer says of people who are logged in is never older than the policy wants. */
@Tag("wire")
class RefreshedSessionsTest {
    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("page");
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private ReplayDetector replays = new LocalReplays();
    private final ExecutorService workers = Executors.newFixedThreadPool(2);
    private final TestBrowser browser = new TestBrowser();

    /** Only the test moves the wall clock. The mark of a refresh changes every 30 s, which could happen between two requests. */
    private final long startSeconds = System.currentTimeMillis() / 1_000;

    private final AtomicLong ahead = new AtomicLong();
    private final TestClock deadlines = new TestClock();

    @AfterEach
    void close() {
        issuer.close();
        backend.close();
        workers.shutdownNow();
    }

    private TestGateway gateway() {
        return gateway("idle: 12h, lifetime: 24h, refresh: 10m");
    }

    private TestGateway gateway(String session) {
        return gateway(session, "");
    }

    private TestGateway gateway(String session, String more) {
        return gateway(session, more, "");
    }

    private TestGateway gateway(String session, String more, String policy) {
        HttpCalls calls = new OutboundCalls(new TestClock());
        Secrets secrets = _ -> TestIssuer.SECRET.getBytes(StandardCharsets.UTF_8);
        TokenClock clock = new TokenClock() {
            @Override
            public long nanos() {
                return System.nanoTime() + ahead.get() * 1_000_000_000;
            }

            @Override
            public long seconds() {
                return startSeconds + ahead.get();
            }
        };
        return TestGateway.start(
                plain -> {
                    CompilerPorts ports = AuthFakes.remembering(
                            AuthFakes.asking(calls, secrets, revocations, workers)
                                    .apply(plain),
                            replays);
                    return new CompilerPorts(
                            ports.statuses(),
                            ports.resolver(),
                            ports.certificates(),
                            ports.backendTls(),
                            secrets,
                            ports.files(),
                            workers,
                            ports.services()
                                    .with(Revocations.class, revocations)
                                    .with(HttpCalls.class, calls)
                                    .with(
                                            IdentityProviders.class,
                                            new IdentityProviders(
                                                    calls,
                                                    secrets,
                                                    Secret.of(1),
                                                    workers,
                                                    revocations,
                                                    clock,
                                                    deadlines)));
                },
                document(session, more, policy));
    }

    private String document(String session, String more, String policy) {
        return Documents.to(backend)
                .route("policies: [in]")
                .more("policies: [{ name: in, authenticate: { any-of: [{ oidc: { issuer: \"" + issuer.issuer()
                        + "\", client-id: \"" + TestIssuer.CLIENT + "\", client-secret: \"env:SECRET\","
                        + " groups-claim: roles, session: { " + session + " }" + more + " } }]" + policy
                        + " } }]")
                .toString();
    }

    private static String url(TestGateway gateway, String path) {
        return "http://127.0.0.1:" + gateway.address("public").getPort() + path;
    }

    private void roles(String... roles) {
        issuer.logins().idTokens(claims -> {
            Map<String, Object> changed = new HashMap<>(claims);
            changed.put("roles", List.of(roles));
            changed.put("exp", System.currentTimeMillis() / 1_000 + 100_000); // the gateway's clock is ahead
            return changed;
        });
    }

    private String groups(TestGateway gateway) {
        HttpResponse<String> response = browser.script(url(gateway, "/"));
        assertThat(response.statusCode()).isEqualTo(200);
        WireMessage request = backend.request();
        assertThat(request.field("Cookie")).isEmpty();
        return request.field("X-Consumer-Groups").orElse("");
    }

    @ParameterizedTest(name = "with ID tokens: {0}")
    @ValueSource(booleans = {true, false})
    void whoLeavesAGroupIsOutOfItWithinTheTimeThatIsSet(boolean withIdTokens) {
        issuer.logins().refreshTokens(withIdTokens);
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            roles("guests");
            ahead.addAndGet(590);
            assertThat(groups(gateway)).isEqualTo("staff");
            ahead.addAndGet(20);
            assertThat(groups(gateway)).isEqualTo("guests");
            assertThat(groups(gateway)).isEqualTo("guests");
            assertThat(issuer.logins().refreshed()).isEqualTo(1);
            roles("guests", "admins");
            ahead.addAndGet(610);
            assertThat(groups(gateway)).isEqualTo("guests, admins");
            assertThat(issuer.logins().refreshed()).isEqualTo(2);
        }
    }

    @Test
    void ofAllRequestsWithOneCookieOneAsksWhicheverNodeHasIt() {
        issuer.logins().refreshTokens(true);
        try (TestGateway one = gateway();
                TestGateway two = gateway()) {
            browser.visit(url(one, "/"));
            TestBrowser.Cookie session = browser.cookies().getFirst();
            ahead.addAndGet(610);
            roles("guests");
            assertThat(groups(one)).isEqualTo("guests");
            String current = browser.cookies().getFirst().value();
            browser.replace(session.name(), session.value());
            assertThat(groups(one)).as("the same answer").isEqualTo("guests");
            browser.replace(session.name(), session.value());
            assertThat(groups(two)).as("what was known").isEqualTo("staff");
            assertThat(issuer.logins().refreshed()).isEqualTo(1);
            browser.replace(session.name(), current);
            assertThat(groups(two)).isEqualTo("guests");
        }
    }

    @Test
    void whoIsLoggedOutAtTheIssuerIsOutOnAllNodes() {
        issuer.logins().refreshTokens(true);
        try (TestGateway gateway = gateway();
                TestGateway other = gateway()) {
            browser.visit(url(gateway, "/"));
            issuer.logins().forgetAll();
            ahead.addAndGet(610);
            assertThat(browser.script(url(gateway, "/")).statusCode()).isEqualTo(401);
            assertThat(browser.script(url(other, "/")).statusCode())
                    .as("which does not ask the issuer again")
                    .isEqualTo(401);
        }
    }

    @Test
    void whileTheIssuerIsDownSessionsGoOnForAnHour() {
        issuer.logins().refreshTokens(true);
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            issuer.mood(TestIssuer.Mood.ERROR_500);
            ahead.addAndGet(610);
            assertThat(groups(gateway)).isEqualTo("staff");
            ahead.addAndGet(3_000);
            assertThat(groups(gateway)).isEqualTo("staff");
            ahead.addAndGet(600);
            assertThat(browser.script(url(gateway, "/")).statusCode()).isEqualTo(503);
        }
    }

    @Test
    void whileTheIssuerIsDownASessionInUseIsNotIdle() {
        issuer.logins().refreshTokens(true);
        try (TestGateway gateway = gateway("idle: 1m, refresh: 1m")) {
            browser.visit(url(gateway, "/"));
            issuer.mood(TestIssuer.Mood.ERROR_500);
            for (int seconds = 0; seconds < 3_600; seconds += 40) {
                ahead.addAndGet(40);
                assertThat(groups(gateway)).as("after %d s", seconds).isEqualTo("staff");
            }
            for (int seconds = 0; seconds < 200; seconds += 40) {
                ahead.addAndGet(40);
                browser.script(url(gateway, "/"));
            }
            assertThat(browser.script(url(gateway, "/")).statusCode())
                    .as("not over, but too old")
                    .isEqualTo(503);
        }
    }

    @Test
    void whileAnotherNodeAsksTheCookieWithTheOldRefreshTokenIsNotRenewed() {
        issuer.logins().refreshTokens(true);
        try (TestGateway one = gateway("idle: 1m, refresh: 1m");
                TestGateway two = gateway("idle: 1m, refresh: 1m")) {
            browser.visit(url(one, "/"));
            ahead.addAndGet(40);
            groups(one);
            TestBrowser.Cookie session = browser.cookies().getFirst();
            ahead.addAndGet(30);
            roles("guests");
            assertThat(groups(one)).isEqualTo("guests");
            browser.replace(session.name(), session.value());
            assertThat(groups(two)).isEqualTo("staff");
            assertThat(browser.cookies().getFirst().value()).isEqualTo(session.value());
        }
    }

    @Test
    void withoutARefreshTokenTheSessionIsAsShort() {
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            ahead.addAndGet(590);
            assertThat(groups(gateway)).isEqualTo("staff");
            ahead.addAndGet(20);
            assertThat(browser.script(url(gateway, "/")).statusCode()).isEqualTo(401);
        }
    }

    @Test
    void forwardedAccessTokenIsRefreshedAndNeverExpired() {
        issuer.logins().refreshTokens(false);
        issuer.logins().requireSecretInForm("client_secret_post");
        try (TestGateway gateway = gateway("idle: 1h", ", forward-access-token: X-Token")) {
            browser.visit(url(gateway, "/"));
            assertThat(backend.request().field("X-Token")).contains("x");
            ahead.addAndGet(280);
            browser.script(url(gateway, "/"));
            assertThat(backend.request().field("X-Token")).contains("access ann");
            issuer.mood(TestIssuer.Mood.ERROR_500);
            ahead.addAndGet(310);
            assertThat(browser.script(url(gateway, "/")).statusCode()).isEqualTo(503);
        }
    }

    @Test
    void aVoteThatAllNodesLoseDoesNotPreventTheRefreshAndTheOthersRedirect() {
        issuer.logins().refreshTokens(true);
        ReplayDetector real = replays;
        AtomicBoolean tie = new AtomicBoolean();
        replays = (mark, loop, then) ->
                real.check(mark, loop, seen -> then.accept(tie.getAndSet(false) ? ReplayDetector.Seen.AGAIN : seen));
        try (TestGateway gateway = gateway("idle: 1h", ", forward-access-token: X-Token");
                TestGateway other = gateway("idle: 1h", ", forward-access-token: X-Token");
                WireClient client = other.client()) {
            browser.visit(url(gateway, "/"));
            String old = browser.cookies().stream()
                    .map(cookie -> cookie.name() + "=" + cookie.value())
                    .collect(Collectors.joining("; "));
            ahead.set(360 - System.currentTimeMillis() / 1_000 % 30); // the start of a mark's period
            tie.set(true);
            assertThat(browser.script(url(gateway, "/")).statusCode()).isEqualTo(200);
            WireMessage late = client.get("/a?b", "Cookie: " + old + "\r\n");
            assertThat(late.status()).isEqualTo(307);
            assertThat(late.field("Location")).contains("/a?b");
            assertThat(browser.script(url(other, "/a?b")).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void withoutARefreshTokenTheSessionEndsWithItsAccessToken() {
        try (TestGateway gateway = gateway("idle: 1h", ", forward-access-token: X-Token")) {
            assertThat(browser.visit(url(gateway, "/")).statusCode()).isEqualTo(200);
            ahead.addAndGet(280);
            assertThat(browser.script(url(gateway, "/")).statusCode()).isEqualTo(401);
        }
    }

    @Test
    void callsToTheIssuerCarryTheIdOfTheirRequest() {
        issuer.logins().refreshTokens(false);
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            assertThat(issuer.requestId("/token")).as("code exchange").matches("\\p{XDigit}{32}");
            ahead.addAndGet(610);
            groups(gateway);
            assertThat(backend.request().field("X-Request-Id"))
                    .contains(issuer.requestId("/token"))
                    .contains(issuer.requestId("/me"));
        }
    }

    @Test
    void claimsThatIdTokensLackComeFromUserInfoOfTheSameSubject() {
        issuer.logins().refreshTokens(true);
        issuer.logins().profile(Map.of("name", "Ann"));
        roles("staff");
        try (TestGateway gateway = gateway(
                "idle: 12h, lifetime: 24h, refresh: 10m",
                ", claims: [name]",
                ", forward: { X-Name: \"{claim.name}\" }")) {
            browser.visit(url(gateway, "/"));
            assertThat(backend.request().field("X-Name")).contains("Ann");

            issuer.logins().profile(Map.of("name", "Anne"));
            ahead.addAndGet(610);
            browser.script(url(gateway, "/"));
            assertThat(backend.request().field("X-Name")).contains("Anne");

            issuer.logins().profile(Map.of("name", "Bob", "sub", "bob"));
            assertThat(new TestBrowser().visit(url(gateway, "/")).statusCode()).isEqualTo(200);
            assertThat(backend.request().field("X-Name").orElse("")).isEmpty();
        }
    }

    @Test
    void userInfoNeitherReplacesAClaimNorVerifiesAnotherAddress() {
        Map<String, Object> idToken = Map.of("sub", "a", "email", "boss@example.com");
        Map<String, Object> fetched =
                Map.of("sub", "a", "email", "a@example.com", "email_verified", true, "roles", "admin");

        assertThat(UserInfo.merge(idToken, fetched, List.of("email", "email_verified")))
                .isEqualTo(idToken);
        assertThat(UserInfo.merge(Map.of("sub", "a"), fetched, List.of("email", "email_verified")))
                .containsOnlyKeys("sub", "email", "email_verified");
        Map<String, Object> unverified = Map.of("sub", "a", "email", "boss@example.com", "email_verified", false);
        assertThat(UserInfo.merge(Map.of("sub", "a", "email_verified", true), unverified, List.of("email")))
                .isEqualTo(unverified);
    }

    private int status(TestGateway gateway) {
        return browser.script(url(gateway, "/")).statusCode();
    }

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource({
        "403, invalid_grant, 401",
        "401, invalid_grant, 401",
        "400, invalid_request, 401",
        "400, invalid_client, 200",
        "401, access_denied, 200"
    })
    void onlyAnErrorAboutTheGrantEndsTheSession(int status, String error, int expected) {
        issuer.logins().refreshTokens(true);
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            issuer.logins().failRefreshes(status, error);
            ahead.addAndGet(610);
            assertThat(status(gateway)).isEqualTo(expected);
        }
    }

    @Test
    void aRefreshWithoutAScopeAddsNone() {
        issuer.logins().refreshTokens(true);
        issuer.logins().grant("openid read");
        roles("staff");
        try (TestGateway gateway =
                gateway("refresh: 10m", ", scopes: [openid, read, admin]", ", forward: { X-Scope: \"{scope}\" }")) {
            browser.visit(url(gateway, "/"));
            backend.request();
            ahead.addAndGet(610);
            assertThat(status(gateway)).isEqualTo(200);
            assertThat(issuer.logins().refreshed()).isEqualTo(1);
            assertThat(backend.request().field("X-Scope")).contains("openid read");
        }
    }

    @Test
    void anEmptyIdTokenCountsAsAbsent() {
        issuer.logins().refreshTokens(false);
        issuer.logins().emptyIdTokens();
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            roles("guests");
            ahead.addAndGet(610);
            assertThat(groups(gateway)).isEqualTo("guests");
        }
    }

    @Test
    void theNewRefreshTokenIsKeptIfTheClaimsCannotBeFetched() {
        issuer.logins().refreshTokens(false);
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            roles("guests");
            issuer.document("/me", "busy");
            ahead.addAndGet(610);
            assertThat(groups(gateway)).isEqualTo("staff");
            issuer.restore("/me");
            ahead.addAndGet(31);
            assertThat(groups(gateway)).isEqualTo("guests");
        }
    }

    @Test
    void aSessionDoesNotContinueWithoutTheGroupsThatUserInfoOmits() {
        issuer.logins().refreshTokens(false);
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            issuer.document("/me", "{\"sub\":\"ann\"}");
            ahead.addAndGet(610);
            assertThat(status(gateway)).isEqualTo(401);
        }
    }

    @Test
    void aLateResponseOfTheIssuerIsUsed() {
        issuer.logins().refreshTokens(true);
        try (TestGateway gateway = gateway()) {
            browser.visit(url(gateway, "/"));
            roles("guests");
            issuer.mood(TestIssuer.Mood.SILENT);
            ahead.addAndGet(610);
            CompletableFuture<String> waiting = CompletableFuture.supplyAsync(() -> groups(gateway), workers);
            Await.until(() -> "the refresh", () -> issuer.asked("/token") == 2);
            deadlines.advance(Duration.ofSeconds(3));
            assertThat(waiting.join()).isEqualTo("staff");
            issuer.mood(TestIssuer.Mood.WELL);
            Await.until(() -> "the new groups", () -> groups(gateway).equals("guests"));
            assertThat(issuer.logins().refreshed()).isEqualTo(1);
        }
    }

    @Test
    void aBrowserThatMissedItsNewCookieGetsItLater() {
        issuer.logins().refreshTokens(true);
        roles("staff");
        try (TestGateway gateway = gateway("refresh: 2m");
                WireClient client = gateway.client()) {
            browser.visit(url(gateway, "/"));
            TestBrowser.Cookie old = browser.cookies().getFirst();
            ahead.addAndGet(130);
            groups(gateway);
            browser.replace(old.name(), old.value());
            gateway.change(document("refresh: 2m, idle: 1h", "", ""));
            ahead.addAndGet(100);
            assertThat(status(gateway)).isEqualTo(200);
            assertThat(issuer.logins().refreshed()).isEqualTo(1);
            ahead.addAndGet(100);
            WireMessage response = client.get("/", "Cookie: " + old.name() + "=" + old.value() + "\r\n");
            assertThat(response.status()).as("the new one is due as well").isEqualTo(307);
            assertThat(response.field("Set-Cookie")).isPresent();
        }
    }

    @Test
    void refreshAndLogoutWorkAfterADayWithoutLogins() {
        issuer.logins().refreshTokens(true);
        issuer.logins().endSessions();
        try (TestGateway gateway = gateway("idle: 3d, lifetime: 7d, refresh: 10m");
                WireClient client = gateway.client()) {
            browser.visit(url(gateway, "/"));
            roles("guests");
            ahead.addAndGet(90_000);
            assertThat(groups(gateway)).isEqualTo("guests");
            ahead.addAndGet(90_000);
            assertThat(client.get("/logout").field("Location").orElse("")).startsWith(issuer.issuer() + "/end?");
        }
    }
}
