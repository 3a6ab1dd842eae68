package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestBrowser;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireMessage;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins beside other credentials, and what becomes of people whose login does not end as it should. */
@Tag("wire")
class LoginChoicesOnTheWireTest {
    private static final String PASSWORD =
            "Basic " + Base64.getEncoder().encodeToString("acme:password".getBytes(StandardCharsets.UTF_8));

    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("page");
    private final ExecutorService workers = Executors.newFixedThreadPool(2);
    private final TestBrowser browser = new TestBrowser();

    @AfterEach
    void close() {
        issuer.close();
        backend.close();
        workers.shutdownNow();
    }

    /** @param need with {@code OIDC} in it */
    private TestGateway gateway(String need, String oidcFields) {
        String oidc =
                "{ oidc: { issuer: \"%s\", client-id: \"%s\", client-secret: \"env:SECRET\", groups-claim: roles%s } }"
                        .formatted(issuer.issuer(), TestIssuer.CLIENT, oidcFields);
        String document = Documents.to(backend)
                .route("policies: [in]")
                .more("""
                          - { name: mine, match: { path: "/mine/**" }, to: backend, policies: [in, known] }
                        policies:
                          - { name: in, authenticate: { %s } }
                          - { name: known, authorize: { authenticated: true } }
                        consumers:
                          - name: acme
                            basic: { password: "$pbkdf2-sha256$i=4096$c2FsdHNhbHQ$ZiMD/VuDIBLM8rT9ZlFkcm8vO44PH2jtvpsH6s4pwvU" }
                        """.formatted(need.replace("OIDC", oidc)))
                .toString();
        return TestGateway.start(
                AuthFakes.asking(
                        new OutboundCalls(new TestClock()),
                        _ -> TestIssuer.SECRET.getBytes(StandardCharsets.UTF_8),
                        new SwitchedRevocations(),
                        workers),
                document);
    }

    private static String url(TestGateway gateway, String path) {
        return "http://127.0.0.1:" + gateway.address("public").getPort() + path;
    }

    /** The link of a page, as a browser reads it. */
    private static String link(String page) {
        return page.replaceFirst("(?s).*<a href=\"([^\"]*)\".*", "$1").replace("&amp;", "&");
    }

    private static HttpRequest.Builder page(String url) {
        return HttpRequest.newBuilder(URI.create(url)).header("Accept", "text/html");
    }

    @ParameterizedTest
    @ValueSource(strings = {"any-of: [OIDC, { basic: {} }]", "any-of: [{ basic: {} }, OIDC]"})
    void aGoodPasswordCountsForBrowsersTooInWhicheverOrder(String need) {
        try (TestGateway gateway = gateway(need, "")) {
            HttpResponse<String> response =
                    browser.send(page(url(gateway, "/x")).header("Authorization", PASSWORD));
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(backend.request().field("X-Consumer-Name")).contains("acme");
            assertThat(browser.send(page(url(gateway, "/x"))).statusCode()).isEqualTo(302);
            assertThat(browser.visit(url(gateway, "/y")).statusCode()).isEqualTo(200);
            assertThat(backend.request().field("X-Consumer-Name")).contains("ann");
        }
    }

    @Test
    void aLoginBeforeADeciderBeginsWithoutAskingIt() {
        try (TestBackend decider = TestBackend.answering(_ -> "HTTP/1.1 401 No\r\nContent-Length: 0\r\n\r\n");
                TestGateway gateway = gateway(
                        "any-of: [OIDC, { forward-auth: { url: \"http://" + decider.address() + "/\", timeout: 1m } }]",
                        "")) {
            assertThat(browser.visit(url(gateway, "/x")).statusCode()).isEqualTo(200);
            assertThat(decider.requests()).isEmpty();
            assertThat(new TestBrowser().script(url(gateway, "/x")).statusCode())
                    .isEqualTo(401);
            assertThat(decider.requests()).hasSize(1);
        }
    }

    @Test
    void aPasswordThatIsNeededBesideALoginIsAskedForFirst() {
        try (TestGateway gateway = gateway("all-of: [{ basic: {} }, OIDC]", "")) {
            HttpResponse<String> without = browser.send(page(url(gateway, "/x")));
            assertThat(without.statusCode()).isEqualTo(401);
            assertThat(without.headers().allValues("WWW-Authenticate")).anyMatch(field -> field.startsWith("Basic"));
            assertThat(browser.send(page(url(gateway, "/x")).header("Authorization", PASSWORD))
                            .statusCode())
                    .isEqualTo(302);
        }
    }

    @Test
    void aLoginCanBeAChoice() {
        try (TestGateway gateway = gateway("any-of: [OIDC, { anonymous: {} }]", "")) {
            assertThat(browser.visit(url(gateway, "/shop")).statusCode()).isEqualTo(200);
            assertThat(browser.hops()).hasSize(1);
            assertThat(backend.request().field("X-Consumer-Name")).isEmpty();
            assertThat(browser.visit(url(gateway, "/.weir/oidc/login?to=%2Fshop%3Fitem%3D7"))
                            .statusCode())
                    .isEqualTo(200);
            WireMessage request = backend.request();
            assertThat(request.target()).isEqualTo("/shop?item=7");
            assertThat(request.field("X-Consumer-Name")).contains("ann");
            browser.visit(url(gateway, "/logout"));
            assertThat(backend.request().field("X-Consumer-Name")).isEmpty();
            browser.visit(url(gateway, "/mine/orders"));
            assertThat(backend.request().field("X-Consumer-Name"))
                    .as("a page for those who are known")
                    .contains("ann");
        }
    }

    @Test
    void whereNobodyHasToBeKnownAStrangerIsNobody() {
        try (TestGateway gateway = gateway("any-of: [OIDC, { anonymous: {} }]", ", consumer: { required: true }")) {
            assertThat(browser.visit(url(gateway, "/.weir/oidc/login?to=/shop")).statusCode())
                    .isEqualTo(200);
            assertThat(browser.cookies()).hasSize(1);
            assertThat(backend.request().field("X-Consumer-Name")).isEmpty();
        }
    }

    @Test
    void aSessionThatIsNoMoreLeavesSomebodyAnonymous() {
        try (TestGateway gateway = gateway("any-of: [OIDC, { anonymous: {} }]", "")) {
            browser.visit(url(gateway, "/mine/orders"));
            browser.replace("weir-session", "A".repeat(200));
            assertThat(browser.visit(url(gateway, "/shop")).statusCode()).isEqualTo(200);
            assertThat(browser.script(url(gateway, "/shop")).statusCode()).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"//evil.example/", "https://evil.example/", "/a%0d%0aSet-Cookie:x=y", "/a%20b", "%5C%5Cevil"})
    void aLoginLeadsToNoOtherHost(String to) {
        try (TestGateway gateway = gateway("any-of: [OIDC]", "")) {
            HttpResponse<String> toIssuer = browser.step(url(gateway, "/.weir/oidc/login?to=" + to));
            HttpResponse<String> back =
                    browser.step(toIssuer.headers().firstValue("Location").orElseThrow());
            HttpResponse<String> in =
                    browser.step(back.headers().firstValue("Location").orElseThrow());
            assertThat(in.headers().firstValue("Location").orElseThrow())
                    .isIn(url(gateway, "/"), url(gateway, "/evil.example/"));
            assertThat(in.headers().allValues("Set-Cookie")).hasSize(2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {", consumer: { required: true }", ", consumer: { claim: employee }"})
    void whoIsKnownToTheIssuerOnlyIsToldSoInPlaceOfAnotherLogin(String consumer) {
        try (TestGateway gateway = gateway("any-of: [OIDC]", consumer)) {
            HttpResponse<String> page = browser.visit(url(gateway, "/x"));
            assertThat(page.statusCode()).isEqualTo(403);
            assertThat(page.headers().firstValue("Content-Type")).contains("text/html; charset=utf-8");
            assertThat(page.body()).contains("href=\"/logout\"").contains("urn:weir:problem:forbidden");
            HttpResponse<String> data = browser.script(url(gateway, "/x"));
            assertThat(data.statusCode()).isEqualTo(403);
            assertThat(data.body()).contains("\"type\":\"urn:weir:problem:forbidden\"");
            assertThat(backend.requests()).isEmpty();
            issuer.logins().user("acme");
            browser.visit(url(gateway, "/logout"));
            assertThat(browser.visit(url(gateway, "/x")).statusCode())
                    .isEqualTo(consumer.contains("required") ? 200 : 403);
        }
    }

    @Test
    void aScriptOfAnOldBrowserIsNotSentToALogin() {
        try (TestGateway gateway = gateway("any-of: [OIDC]", "")) {
            HttpResponse<String> response = browser.send(HttpRequest.newBuilder(URI.create(url(gateway, "/")))
                    .header("Accept", "text/html, */*; q=0.01")
                    .header("X-Requested-With", "XMLHttpRequest"));
            assertThat(response.statusCode()).isEqualTo(401);
        }
    }

    @Test
    void aLongLinkIsNotForgotten() {
        try (TestGateway gateway = gateway("any-of: [OIDC]", "")) {
            String link = "/search?q=" + "x".repeat(2_500);
            browser.visit(url(gateway, link));
            assertThat(backend.request().target()).isEqualTo(link);
            new TestBrowser().visit(url(gateway, "/search?q=" + "x".repeat(6_000)));
            assertThat(backend.request().target()).as("its page at least").isEqualTo("/search");
        }
    }

    @Test
    void aLoginThatWasCancelledCanBeTriedAgain() {
        try (TestGateway gateway = gateway("any-of: [OIDC]", "")) {
            String toIssuer = browser.step(url(gateway, "/shop?a='&c=%22%3Cb%3E"))
                    .headers()
                    .firstValue("Location")
                    .orElseThrow();
            String state = toIssuer.replaceFirst(".*[?&]state=([^&]*).*", "$1");
            HttpResponse<String> page =
                    browser.step(url(gateway, "/.weir/oidc/callback?error=access_denied&state=" + state));
            assertThat(page.statusCode()).isEqualTo(403);
            assertThat(page.headers().firstValue("Content-Type")).contains("text/html; charset=utf-8");
            assertThat(page.headers().firstValue("Cache-Control")).contains("no-store");
            assertThat(page.body()).contains("urn:weir:problem:login-failed");
            assertThat(browser.visit(url(gateway, link(page.body()))).statusCode())
                    .isEqualTo(200);
            assertThat(backend.request().target()).isEqualTo("/shop?a='&c=%22%3Cb%3E");
        }
    }

    @Test
    void aFailureOfTheIssuerIsNotTheVisitors() {
        try (TestGateway gateway = gateway("any-of: [OIDC]", "")) {
            String toIssuer = browser.step(url(gateway, "/shop"))
                    .headers()
                    .firstValue("Location")
                    .orElseThrow();
            String state = toIssuer.replaceFirst(".*[?&]state=([^&]*).*", "$1");
            assertThat(browser.step(url(gateway, "/.weir/oidc/callback?error=server_error&state=" + state))
                            .statusCode())
                    .isEqualTo(503);
        }
    }

    @Test
    void whoGoesBackToTheCallbackIsStillLoggedIn() {
        try (TestGateway gateway = gateway("any-of: [OIDC]", "")) {
            browser.visit(url(gateway, "/shop"));
            String callback = browser.hops().get(2).toString();
            assertThat(callback).contains("/callback?");
            HttpResponse<String> again = browser.step(callback);
            assertThat(again.statusCode()).isEqualTo(302);
            assertThat(again.headers().firstValue("Location")).contains(url(gateway, "/shop"));
            assertThat(new TestBrowser().step(callback).statusCode()).isEqualTo(403);
        }
    }

    @Test
    void aHundredTabsDoNotFillTheHeadOfTheNextLogin() {
        try (TestGateway gateway = gateway("any-of: [OIDC]", "")) {
            List<String> locations = new ArrayList<>();
            for (int tab = 0; tab < 100; tab++) {
                locations.add(browser.step(url(gateway, "/tab/" + tab + "?" + "x".repeat(tab % 10 * 60)))
                        .headers()
                        .firstValue("Location")
                        .orElseThrow());
            }
            int bytes = browser.cookies().stream()
                    .mapToInt(cookie -> cookie.name().length() + cookie.value().length() + 3)
                    .sum();
            assertThat(bytes).isLessThan(18_000);
            HttpResponse<String> page = browser.visit(locations.get(99));
            assertThat(page.statusCode()).isEqualTo(200);
            assertThat(backend.request().target()).startsWith("/tab/99?");
        }
    }

    @Test
    void groupsThatNobodyNeedsAreLeftOut() {
        issuer.logins().idTokens(claims -> {
            Map<String, Object> changed = new HashMap<>(claims);
            changed.put("roles", List.of("shop-eu", "admins", "lunch", "shop"));
            return changed;
        });
        try (TestGateway gateway = gateway("any-of: [OIDC]", ", keep-groups: [admins, \"shop-*\"]")) {
            browser.visit(url(gateway, "/x"));
            assertThat(backend.request().field("X-Consumer-Groups")).contains("shop-eu, admins");
        }
    }

    @Test
    void peopleWithHundredsOfGroupsLogIn() {
        List<String> groups =
                Stream.generate(() -> UUID.randomUUID().toString()).limit(400).collect(Collectors.toList());
        issuer.logins().idTokens(claims -> {
            Map<String, Object> changed = new HashMap<>(claims);
            changed.put("roles", groups);
            return changed;
        });
        try (TestGateway gateway = gateway("any-of: [OIDC]", "");
                TestGateway other = gateway("any-of: [OIDC]", "")) {
            assertThat(browser.visit(url(gateway, "/x")).statusCode()).isEqualTo(200);
            assertThat(browser.cookies())
                    .hasSizeBetween(2, 4)
                    .allMatch(cookie -> cookie.value().length() < 3_910);
            WireMessage request = backend.request();
            assertThat(request.field("X-Consumer-Groups")).contains(String.join(", ", groups));
            assertThat(request.field("Cookie")).isEmpty();
            assertThat(browser.script(url(other, "/x")).statusCode())
                    .as("on another node")
                    .isEqualTo(200);
            issuer.logins().idTokens(claims -> claims);
            browser.visit(url(gateway, "/.weir/oidc/login"));
            assertThat(browser.cookies())
                    .as("nothing is left of the longer one")
                    .hasSize(1);
            browser.visit(url(gateway, "/logout"));
        }
    }
}
