package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.Hashes;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestBrowser;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What one route of a host asks for reaches no backend of the others. */
@Tag("wire")
class CredentialsOnOtherRoutesTest {
    private final TestIssuer issuer = TestIssuer.start();
    private final TestBackend backend = TestBackend.saying("page");
    private final TestBackend decider = TestBackend.saying("yes");
    private final ExecutorService workers = Executors.newFixedThreadPool(2);

    @AfterEach
    void close() {
        issuer.close();
        backend.close();
        decider.close();
        workers.shutdownNow();
    }

    private TestGateway gateway() {
        String oidc = "{ oidc: { issuer: \"%s\", client-id: \"%s\", client-secret: \"env:SECRET\"%s } }";
        String document = Documents.to(backend)
                .route("policies: [in]")
                .more("""
                          - { name: public, match: { path: /public/** }, to: backend }
                          - { name: guest, match: { path: /guest/** }, to: backend, policies: [guest] }
                          - { name: raw, match: { path: /raw/** }, to: backend, policies: [raw] }
                          - { name: other, match: { hosts: [other.example], path: "/**" }, to: backend }
                          - { name: keys, match: { hosts: ["*.example"], path: "/keys/**" }, to: backend, policies: [keys] }
                          - { name: kept, match: { path: /kept/** }, to: backend, policies: [kept] }
                          - { name: decided, match: { path: /decided/** }, to: backend, policies: [decided] }
                        policies:
                          - { name: decided, authenticate: { any-of: [{ forward-auth: { url: "http://%s/decide", timeout: 1m } }] } }
                          - { name: in, authenticate: { any-of: [%s] } }
                          - { name: kept, authenticate: { any-of: [%s], forward-credentials: true } }
                          - { name: guest, authenticate: { any-of: [{ anonymous: {} }] } }
                          - { name: raw, authenticate: { any-of: [{ anonymous: {} }], forward-credentials: true } }
                          - name: keys
                            authenticate:
                              any-of:
                                - { api-key: { header: X-Api-Key } }
                                - { api-key: { query: key } }
                                - { api-key: { cookie: key } }
                                - { api-key: { header: Authorization, scheme: Token } }
                                - { basic: {} }
                                - { hmac: {} }
                                - { signature: {} }
                                - { jwt: { issuer: "%s", audience: shop, jwks: "%s" } }
                        consumers:
                          - name: acme
                            api-keys: [{ sha256: %s }]
                            basic: { password: "$pbkdf2-sha256$i=4096$c2FsdHNhbHQ$ZiMD/VuDIBLM8rT9ZlFkcm8vO44PH2jtvpsH6s4pwvU" }
                            signature-keys: [{ id: acme-1, algorithm: hmac-sha256, secret: "env:SHARED" }]
                        """.formatted(
                                decider.address(),
                                oidc.formatted(issuer.issuer(), TestIssuer.CLIENT, ""),
                                oidc.formatted(issuer.issuer(), TestIssuer.CLIENT, ""),
                                issuer.issuer(),
                                issuer.jwks(),
                                Hashes.sha256("secret")))
                .toString();
        return TestGateway.start(
                AuthFakes.asking(
                        new OutboundCalls(new TestClock()),
                        ref -> (ref.toString().contains("SHARED") ? "s".repeat(32) : TestIssuer.SECRET)
                                .getBytes(StandardCharsets.UTF_8),
                        new SwitchedRevocations(),
                        workers),
                document);
    }

    private static String basic(String both) {
        return "Basic " + Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.UTF_8));
    }

    private WireMessage received(WireClient client, String path, String fields) {
        assertThat(client.get(path, fields).status()).isEqualTo(200);
        return backend.request();
    }

    @ParameterizedTest
    @CsvSource({"/public/logo", "/guest/logo", "/raw/logo"})
    void theSessionOfALoginStaysHere(String path) {
        TestBrowser browser = new TestBrowser();
        try (TestGateway gateway = gateway();
                WireClient client = gateway.client()) {
            String host = "http://127.0.0.1:" + gateway.address("public").getPort();
            assertThat(browser.visit(host + "/shop").statusCode()).isEqualTo(200);
            backend.request();
            String session = browser.cookies().getFirst().value();
            String state = "weir-session-AbC_-123=" + session;
            String sent =
                    "Cookie: a=1; weir-session=" + session + "; " + state + "; weir-session-settings=dark; b=2\r\n";
            WireMessage request = received(client, path, sent);
            assertThat(request.field("Cookie")).contains("a=1; weir-session-settings=dark; b=2");
            WireMessage own = received(client, "/x", sent);
            assertThat(own.field("Cookie")).contains("a=1; weir-session-settings=dark; b=2");
            received(client, "/decided/a", sent);
            assertThat(decider.request().field("Cookie")).contains("a=1; weir-session-settings=dark; b=2");
            assertThat(received(client, "/kept/a", sent).field("Cookie"))
                    .as("where the session is forwarded on purpose")
                    .contains("a=1; weir-session=" + session + "; weir-session-settings=dark; b=2");
            WireMessage without = received(client, path, "Cookie: weir-session=" + session + "\r\n");
            assertThat(without.field("Cookie")).isEmpty();
        }
    }

    @Test
    void credentialsOfConsumersReachNoBackendOfTheHost() {
        try (TestGateway gateway = gateway();
                WireClient client = gateway.client()) {
            String token = issuer.token("ann", "shop");
            for (String field : new String[] {
                "X-Api-Key: secret",
                "Authorization: Token secret",
                "Authorization: " + basic("acme:password"),
                "Authorization: hmac username=\"acme-1\", algorithm=\"hmac-sha256\", headers=\"date\","
                        + " signature=\"eA==\"",
                "Authorization: Bearer " + token
            }) {
                String name = field.substring(0, field.indexOf(':'));
                assertThat(received(client, "/public/a", field + "\r\n").field(name))
                        .as(field)
                        .isEmpty();
                assertThat(received(client, "/guest/a", field + "\r\n").field(name))
                        .as(field)
                        .isEmpty();
                assertThat(received(client, "/raw/a", field + "\r\n").field(name))
                        .as("where it is forwarded on purpose")
                        .contains(field.substring(name.length() + 2));
            }
            assertThat(received(client, "/public/a?x=1&key=secret", "").target())
                    .isEqualTo("/public/a?x=1");
            assertThat(received(client, "/public/a", "Cookie: key=secret; b=2\r\n")
                            .field("Cookie"))
                    .contains("b=2");
        }
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', textBlock = """
            INPUT;keyid="acme-1" ;; Signature: sig=:eA==: | false | a key of a consumer
            Signature: sig=:eA==: ;; INPUT;keyid="acme-1" | false | in the other order
            INPUT;keyid="other" ;; Signature: sig=:eA==:  | true  | a key of the backend
            INPUT;keyid="acme-1" ;; Signature: sig=1      | true  | malformed
            Signature: sig=:eA==:                         | true  | without its input
            """)
    void aSignatureIsWithheldIfItsKeyIsKnown(String headers, boolean forwarded, String reason) {
        String lines = headers.replace("INPUT", "Signature-Input: sig=(\"@method\");created=1")
                .replace(" ;; ", "\r\n");
        try (TestGateway gateway = gateway();
                WireClient client = gateway.client()) {
            WireMessage request = received(client, "/public/a", lines + "\r\n");
            assertThat(request.field("Signature").isPresent()).as(reason).isEqualTo(forwarded);
        }
    }

    @Test
    void whatBackendsAskForThemselvesPasses() {
        try (TestGateway gateway = gateway();
                WireClient client = gateway.client()) {
            for (String field : new String[] {
                "X-Api-Key: of the backend",
                "Authorization: Token other",
                "Authorization: " + basic("somebody:password"),
                "Authorization: Bearer opaque",
                "Authorization: Bearer " + issuer.token("ann", "wiki"),
                "Cookie: key=other",
            }) {
                String name = field.substring(0, field.indexOf(':'));
                assertThat(received(client, "/public/a", field + "\r\n").field(name))
                        .as(field)
                        .contains(field.substring(name.length() + 2));
            }
            assertThat(received(client, "/public/a?key=other", "").target()).isEqualTo("/public/a?key=other");
        }
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "h, http://h/keys/page?key=secret, http://h/keys/page",
        "h, http://h/keys/page?a=1&k%65y=secret&b=2&key=x, http://h/keys/page?a=1&b=2",
        "h, http://h/page?access_token=abc&keys=1, http://h/page?keys=1",
        "h, http://h/key=1/?a=key, http://h/key=1/?a=key",
        "h, http://h/, http://h/",
        "plain.test, http://plain.test/page?key=1, http://plain.test/page?key=1",
    })
    void aRefererHasNoCredentials(String host, String sent, String expected) {
        String document = Documents.to(backend)
                .more("""
                          - { name: plain, match: { hosts: [plain.test], path: "/**" }, to: backend }
                          - { name: public, match: { hosts: [h], path: "/**" }, to: backend }
                          - { name: keys, match: { hosts: [h], path: "/keys/**" }, to: backend, policies: [keys] }
                          - { name: tokens, match: { hosts: [h], path: "/tokens/**" }, to: backend, policies: [tokens] }
                        policies:
                          - { name: keys, authenticate: { any-of: [{ api-key: { query: key } }] } }
                          - name: tokens
                            authenticate:
                              any-of: [{ jwt: { issuer: "%s", audience: shop, jwks: "%s", from: { query: access_token } } }]
                        consumers: [{ name: acme, api-keys: [{ sha256: %s }] }]
                        """.formatted(issuer.issuer(), issuer.jwks(), Hashes.sha256("secret")))
                .toString();
        try (TestGateway gateway = TestGateway.start(
                        AuthFakes.asking(
                                new OutboundCalls(new TestClock()),
                                FakePorts.NO_SECRETS,
                                new SwitchedRevocations(),
                                workers),
                        document);
                WireClient client = gateway.client()) {
            String request = " HTTP/1.1\r\nHost: " + host + "\r\nReferer: " + sent + "\r\n\r\n";
            for (String target : host.equals("h") ? new String[] {"/a", "/keys/a?key=secret"} : new String[] {"/a"}) {
                client.send("GET " + target + request);
                assertThat(client.answer().status()).isEqualTo(200);
                assertThat(backend.request().field("Referer")).contains(expected);
            }
        }
    }
}
