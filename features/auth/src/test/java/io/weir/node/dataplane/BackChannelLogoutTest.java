package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.auth.AuthFakes;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestBrowser;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.TestKey;
import io.weir.node.testkit.WebSocketBackend;
import io.weir.node.testkit.WireClient;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** OpenID Connect Back-Channel Logout 1.0. */
@Tag("wire")
class BackChannelLogoutTest {
    private static final Map<String, Object> EVENTS =
            Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of());

    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("page");
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private final ExecutorService workers = Executors.newFixedThreadPool(2);

    @AfterEach
    void close() {
        issuer.close();
        backend.close();
        workers.shutdownNow();
    }

    private TestGateway gateway() {
        return gateway(backend);
    }

    private TestGateway gateway(TestBackend to) {
        return TestGateway.start(
                AuthFakes.asking(
                        new OutboundCalls(new TestClock()),
                        _ -> TestIssuer.SECRET.getBytes(StandardCharsets.UTF_8),
                        revocations,
                        workers),
                Documents.to(to)
                        .route("policies: [in]")
                        .more("policies: [{ name: in, authenticate: { any-of: [{ oidc: { issuer: \"" + issuer.issuer()
                                + "\", client-id: \"" + TestIssuer.CLIENT
                                + "\", client-secret: \"env:SECRET\" } }] } }]")
                        .toString());
    }

    private static String url(TestGateway gateway, String path) {
        return "http://127.0.0.1:" + gateway.address("public").getPort() + path;
    }

    /** Logged in with that session at the issuer; empty: it does not say which. */
    private TestBrowser login(TestGateway gateway, String user, String sid) {
        issuer.logins().user(user);
        issuer.logins().idTokens(claims -> {
            Map<String, Object> changed = new HashMap<>(claims);
            if (!sid.isEmpty()) {
                changed.put("sid", sid);
            }
            return changed;
        });
        TestBrowser browser = new TestBrowser();
        assertThat(browser.visit(url(gateway, "/")).statusCode()).isEqualTo(200);
        return browser;
    }

    private Map<String, Object> claims(String user, String sid) {
        long now = Instant.now().getEpochSecond();
        Map<String, Object> claims = new HashMap<>(Map.of(
                "iss",
                issuer.issuer(),
                "aud",
                TestIssuer.CLIENT,
                "iat",
                now,
                "exp",
                now + 120,
                "jti",
                UUID.randomUUID().toString(),
                "events",
                EVENTS));
        if (!user.isEmpty()) {
            claims.put("sub", user);
        }
        if (!sid.isEmpty()) {
            claims.put("sid", sid);
        }
        return claims;
    }

    private HttpResponse<String> send(TestGateway gateway, String token) {
        HttpResponse<String> response = new TestBrowser()
                .send(HttpRequest.newBuilder(URI.create(url(gateway, "/.weir/oidc/backchannel-logout")))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString("a=b&logout_token=" + token)));
        assertThat(response.headers().firstValue("Cache-Control")).contains("no-store");
        return response;
    }

    private static int status(TestBrowser browser, TestGateway gateway) {
        return browser.script(url(gateway, "/")).statusCode();
    }

    @Test
    void aSessionOfTheIssuerTakesOursAlongOnAllNodes() {
        try (TestGateway one = gateway();
                TestGateway two = gateway()) {
            TestBrowser desk = login(one, "ann", "s1");
            TestBrowser phone = login(one, "ann", "s2");
            TestBrowser old = login(one, "ann", "");
            TestBrowser bob = login(one, "bob", "s3");
            assertThat(send(two, issuer.key().sign(claims("ann", "s1"))).statusCode())
                    .isEqualTo(200);
            assertThat(status(desk, one)).isEqualTo(401);
            assertThat(status(desk, two)).isEqualTo(401);
            assertThat(status(phone, one)).isEqualTo(200);
            assertThat(status(old, one)).as("it may be the one").isEqualTo(401);
            assertThat(send(two, issuer.key().sign(claims("ann", ""))).statusCode())
                    .isEqualTo(200);
            assertThat(status(phone, one)).as("all of the person's").isEqualTo(401);
            assertThat(status(bob, one)).isEqualTo(200);
        }
    }

    @ParameterizedTest(name = "by the issuer: {0}")
    @ValueSource(booleans = {true, false})
    void aWebSocketOfTheSessionEnds(boolean byIssuer) {
        try (TestBackend sockets = WebSocketBackend.playing(connection -> connection.waitForTheEnd());
                TestGateway gateway = gateway(sockets);
                WireClient client = gateway.client()) {
            issuer.logins().idTokens(claims -> claims);
            TestBrowser browser = new TestBrowser();
            String callback = browser.step(browser.step(url(gateway, "/"))
                            .headers()
                            .firstValue("Location")
                            .orElseThrow())
                    .headers()
                    .firstValue("Location")
                    .orElseThrow();
            browser.step(callback);
            String cookie =
                    "Cookie: weir-session=" + browser.cookies().getFirst().value();
            assertThat(client.send(WebSocketTest.handshake(cookie) + "\r\n")
                            .head()
                            .status())
                    .isEqualTo(101);
            if (byIssuer) {
                assertThat(send(gateway, issuer.key().sign(claims("ann", ""))).statusCode())
                        .isEqualTo(200);
            } else {
                assertThat(browser.step(url(gateway, "/logout")).statusCode()).isEqualTo(303);
            }
            assertThat(client.frame().code()).isEqualTo(1008);
        }
    }

    @Test
    void aTokenThatComesAgainEndsNothing() {
        try (TestGateway gateway = gateway()) {
            login(gateway, "ann", "s1");
            String token = issuer.key().sign(claims("ann", ""));
            assertThat(send(gateway, token).statusCode()).isEqualTo(200);
            long version = revocations.version();
            assertThat(send(gateway, token).statusCode()).isEqualTo(200);
            assertThat(revocations.version()).isEqualTo(version);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_REPLICATED", "NOT_WRITTEN"})
    void aLogoutThatFailedCanBeRepeated(SwitchedRevocations.Outage outage) {
        try (TestGateway gateway = gateway()) {
            TestBrowser browser = login(gateway, "ann", "s1");
            String token = issuer.key().sign(claims("ann", "s1"));
            revocations.outage(outage);
            assertThat(send(gateway, token).statusCode()).isEqualTo(503);
            assertThat(send(gateway, token).statusCode()).isEqualTo(503);
            revocations.outage(SwitchedRevocations.Outage.NONE);
            assertThat(send(gateway, token).statusCode()).isEqualTo(200);
            assertThat(status(browser, gateway)).isEqualTo(401);
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "a nonce, nonce",
        "no event, events",
        "another event, event",
        "no id, jti",
        "nobody, sub",
        "no end, exp",
        "no time, iat",
        "over, over",
        "another client, aud",
        "another issuer, iss",
        "another key, key",
    })
    void whatIsNoLogoutTokenIsRefused(String reason, String claim) {
        try (TestGateway gateway = gateway()) {
            TestBrowser browser = login(gateway, "ann", "s1");
            Map<String, Object> claims = claims("ann", "");
            switch (claim) {
                case "nonce" -> claims.put("nonce", "n");
                case "event" -> claims.put("events", Map.of("http://schemas.openid.net/event/other", Map.of()));
                case "over" -> claims.put("exp", Instant.now().getEpochSecond() - 60);
                case "aud" -> claims.put("aud", List.of("other"));
                case "iss" -> claims.put("iss", "https://other.example");
                case "key" -> {}
                default -> claims.remove(claim);
            }
            TestKey key = claim.equals("key") ? TestKey.of("ES256", "first") : issuer.key();
            assertThat(send(gateway, key.sign(claims)).statusCode()).as(reason).isEqualTo(400);
            assertThat(status(browser, gateway)).isEqualTo(200);
        }
    }

    @Test
    void whatIsNoTokenIsRefusedAndOthersDoNotAskThisWay() {
        try (TestGateway gateway = gateway()) {
            assertThat(send(gateway, "").statusCode()).isEqualTo(400);
            assertThat(send(gateway, "a.b.c").statusCode()).isEqualTo(400);
            assertThat(new TestBrowser()
                            .script(url(gateway, "/.weir/oidc/backchannel-logout"))
                            .statusCode())
                    .isEqualTo(401);
        }
    }
}
