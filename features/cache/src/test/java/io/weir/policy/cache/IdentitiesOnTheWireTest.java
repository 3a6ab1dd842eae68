package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.expression.Variables;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.token.SignatureProvider;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.TestKey;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.DenialReason;
import io.weir.policy.api.testkit.Await;
import io.weir.protocol.http.value.HeaderValueEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Issuers, secrets, names and claims in the forms that providers use, and the reasons for denials. */
@Tag("wire")
class IdentitiesOnTheWireTest {
    private static final String SHARED = "issuer: a, secret: 'env:S'";
    private static final String DECOMPOSED = "zoe\u0308";

    private final TestBackend backend =
            TestBackend.answering(request -> request.target().equals("/closed")
                    ? "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n"
                    : TestBackend.ok("in"));
    private final ExecutorService workers = Executors.newFixedThreadPool(2);
    private byte[] secret = utf8("s".repeat(32));
    private byte[] file = secret;

    @AfterEach
    void close() {
        backend.close();
        workers.shutdownNow();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private String document(String jwt, String policy, String consumers) {
        return Documents.to(backend)
                .route("policies: [in, then]")
                .more("policies: [{ name: in, authenticate: { any-of: [{ jwt: { " + jwt
                        + " } }], forward: { X-N: '{claim.n}' } } }, { name: then, " + policy + " }]\nconsumers: ["
                        + consumers + "]")
                .toString();
    }

    private String document(String jwt) {
        return document(jwt, "authorize: { anyone: true }", "");
    }

    private TestGateway gateway(String document) {
        return TestGateway.start(
                AuthFakes.asking(new OutboundCalls(new TestClock()), _ -> file, Revocations.NONE, workers), document);
    }

    private String token(String issuer, String subject, String n) {
        return TestKey.signWithSecret(
                secret,
                "HS256",
                "{\"alg\":\"HS256\"}",
                "{\"iss\":\"%s\",\"sub\":\"%s\",\"exp\":9999999999.5,\"n\":%s}".formatted(issuer, subject, n));
    }

    private static WireMessage get(TestGateway gateway, String path, String token) {
        try (WireClient client = gateway.client()) {
            return client.get(path, "Authorization: Bearer " + token + "\r\n");
        }
    }

    private static int status(TestGateway gateway, String token) {
        return get(gateway, "/", token).status();
    }

    @Test
    void listedIssuersEachHaveTheirOwnKeys() {
        try (TestIssuer one = TestIssuer.start();
                TestIssuer two = TestIssuer.start()) {
            two.rotate(TestKey.of("ES384", "second"));
            try (TestGateway gateway = gateway(document(
                    "issuer: ['%s', '%s'], audience: x".formatted(one.issuer(), two.issuer()),
                    "authorize: { consumer: acme }",
                    "{ name: acme, jwt: [{ issuer: '" + two.issuer() + "', subject: s }] }"))) {
                assertThat(status(gateway, two.token("s", "x"))).isEqualTo(200);
                assertThat(status(gateway, one.token("s", "x"))).isEqualTo(403);
                Map<String, Object> claims = one.claims("s", "x");
                claims.remove("iat");
                assertThat(status(gateway, two.key().sign(claims))).isEqualTo(401);
                assertThat(status(gateway, token("third", "s", "1"))).isEqualTo(401);
            }
        }
    }

    @Test
    void starInAnIssuerMatchesNoSlash() {
        try (TestGateway gateway = gateway(document("issuer: [old, 'https://*.id.test/v2'], secret: 'env:S'"))) {
            assertThat(Stream.of("old", "https://a.id.test/v2", "https://b.test/a.id.test/v2", "https://a.id.test/v1")
                            .map(issuer -> status(gateway, token(issuer, "s", "1"))))
                    .containsExactly(200, 200, 401, 401);
        }
    }

    @Test
    void plaintextKeysNeedPermission() {
        try (TestIssuer issuer = TestIssuer.start()) {
            // The same server, in a spelling that is not recognized as loopback.
            String keys = issuer.jwks().replace("127.0.0.1", "[::ffff:127.0.0.1]");
            issuer.document(
                    TestIssuer.DISCOVERY, "{\"issuer\":\"%s\",\"jwks_uri\":\"%s\"}".formatted(issuer.issuer(), keys));
            Map.of("", 503, ", allow-plaintext: true", 200, ", allow-plaintext: true, jwks: '" + keys + "'", 200)
                    .forEach((more, expected) -> {
                        try (TestGateway gateway =
                                gateway(document("audience: x, issuer: '" + issuer.issuer() + "'" + more))) {
                            assertThat(status(gateway, issuer.token("s", "x")))
                                    .as(more)
                                    .isEqualTo(expected);
                        }
                    });
        }
    }

    @Test
    void introspectionSendsTheSecretInTheForm() {
        file = utf8(TestIssuer.SECRET);
        try (TestIssuer issuer = TestIssuer.start();
                TestGateway gateway = gateway(document(
                                "endpoint: '%s', client-id: '%s', client-secret: 'env:S', client-auth: client_secret_post"
                                        .formatted(issuer.issuer() + TestIssuer.INTROSPECT, TestIssuer.CLIENT))
                        .replace("jwt:", "introspection:"))) {
            issuer.logins().requireSecretInForm("client_secret_post");
            assertThat(status(gateway, issuer.opaque(Map.of("active", true, "sub", "s"))))
                    .isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "issuer: [] | is empty",
                "issuer: 'https://id.test/*' | cannot be used for key discovery",
                "issuer: a, jwks: 'http://id.test/keys' | allow-plaintext: true",
                "issuer: a, jwks: 'env:K', encoding: base64 | only with secret",
                "issuer: a, secret: 'env:S', allow-plaintext: true | has no effect"
            })
    void rejectsUnusableSettings(String jwt, String message) {
        assertThatThrownBy(() -> ConfigReader.read(document(jwt), "test.yaml").orThrow())
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "12345678.5 | n > 12345678.0",
                "0.00000010 | n < 1",
                "12345678901234567890 | n == '12345678901234567890'",
                "7 | n == 7",
                "1E+999999999 | n > 1"
            })
    void numbersKeepTheirDigits(String number, String cel) {
        String rule = "authorize: { all-of: [{ claim: { name: n, value: '%s' } }, { cel: \"%s.%s\" }] }"
                .formatted(number, Variables.CLAIMS, cel);
        try (TestGateway gateway = gateway(document(SHARED, rule, ""))) {
            assertThat(status(gateway, token("a", "s", number))).isEqualTo(200);
            assertThat(backend.request().field("X-N")).contains(number);
            assertThat(status(gateway, token("a", "s", "12345678901234567891"))).isEqualTo(403);
        }
    }

    static Stream<Arguments> secrets() {
        byte[] binary = HexFormat.of().parseHex("fbff00".repeat(20) + "0d0a");
        return Stream.of(
                Arguments.of("raw", binary, binary),
                Arguments.of("raw", utf8("ü".repeat(20) + "\r\n"), utf8("ü".repeat(20))),
                Arguments.of("base64", Base64.getMimeEncoder().encode(binary), binary),
                Arguments.of("base64", Base64.getUrlEncoder().withoutPadding().encode(binary), binary));
    }

    @ParameterizedTest
    @MethodSource("secrets")
    void secretsAreAnyBytes(String encoding, byte[] content, byte[] expected) throws Exception {
        file = content;
        secret = expected;
        try (TestGateway gateway = gateway(document(
                        SHARED + ", encoding: " + encoding + " } }, { hmac: { headers: [host]",
                        "authorize: { anyone: true }",
                        "{ name: c, signature-keys: [{ id: k, algorithm: hmac-sha256, secret: 'env:S', encoding: "
                                + encoding + " }] }"));
                WireClient client = gateway.client()) {
            assertThat(status(gateway, token("a", "s", "1"))).isEqualTo(200);
            long now = Instant.now().getEpochSecond();
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
            String signature = Base64.getEncoder().encodeToString(mac.doFinal(utf8("(created): " + now + "\nhost: a")));
            client.send("GET / HTTP/1.1\r\nHost: a\r\nAuthorization: Signature keyId=\"k\", created=" + now
                    + ", headers=\"(created) host\", signature=\"" + signature + "\"\r\n\r\n");
            assertThat(client.answer().status()).isEqualTo(200);
        }
    }

    @Test
    void invalidBase64IsReportedWithoutTheSecret() {
        file = utf8("hidden!");
        assertThatThrownBy(
                        () -> gateway(document(SHARED + ", encoding: base64")).close())
                .hasMessageContaining("env:S: it is not base64")
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource({"zoë, " + DECOMPOSED, DECOMPOSED + ", zoë"})
    void textIsComparedInOneUnicodeForm(String configured, String sent) {
        String rule =
                "authorize: { all-of: [{ consumer: %1$s@a.test }, { group: %1$s }, { claim: { name: n, value: %1$s } }, { cel: \"'%1$s' in %2$s.n\" }] }"
                        .formatted(configured, Variables.CLAIMS);
        String jwt =
                SHARED + ", consumer: { required: true }, groups-claim: n, required-claims: { n: " + configured + " }";
        try (TestGateway gateway =
                gateway(document(jwt, rule, "{ name: " + configured + "@a.test }, { name: Kate }"))) {
            assertThat(status(gateway, token("a", sent + "@a.test", "[\"" + sent + "\"]")))
                    .isEqualTo(200);
            assertThat(backend.request().field("X-Consumer-Name")).contains("zo%C3%AB@a.test");
            assertThat(status(gateway, token("a", "\u212aate", "[\"zoë\"]")))
                    .as("Kelvin sign")
                    .isEqualTo(401);
        }
    }

    @Test
    void namesArePrintableAndUnique() {
        Function<String, GatewayConfig> read = name -> ConfigReader.read(
                        "weir: 1\nconsumers: [{ name: zoë }, { name: \"" + name + "\" }]", "test.yaml")
                .orThrow();
        assertThat(read.apply("李".repeat(200)).consumers()).hasSize(2);
        for (String name : List.of("李".repeat(201), "a\\nb", " a", "a ", "")) {
            assertThatThrownBy(() -> read.apply(name)).hasMessageContaining("printable text");
        }
        assertThatThrownBy(() -> read.apply(DECOMPOSED)).hasMessageContaining("another consumer");
    }

    @Test
    void consumersInOtherScriptsHaveTheirOwnCacheEntries() {
        try (TestBackend personal = TestBackend.answering(
                        request -> "HTTP/1.1 200 OK\r\nCache-Control: s-maxage=600\r\nContent-Length: 9\r\n\r\n"
                                + request.field("X-Consumer-Name").orElseThrow());
                TestGateway gateway =
                        gateway(document(SHARED, "cache: { key: { consumer: true } }", "{ name: 李 }, { name: 王 }")
                                .replace(backend.address(), personal.address()))) {
            for (String name : List.of("李", "王", "李", "王")) {
                assertThat(get(gateway, "/", token("a", name, "1")).body()).isEqualTo(HeaderValueEncoder.value(name));
            }
            assertThat(personal.requests()).hasSize(2);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "authorize: { group: staff } | NOT_AUTHORIZED",
                "authorize: { scope: write } | INSUFFICIENT_SCOPE",
                "address: { deny: [127.0.0.0/8] } | ADDRESS_DENIED",
                "authorize: { anyone: true } | BACKEND"
            })
    void everyDenialHasAReason(String policy, DenialReason reason) {
        try (TestGateway gateway = gateway(document(SHARED, policy, ""))) {
            assertThat(get(gateway, "/closed", token("a", "s", "1")).status()).isEqualTo(403);
            Await.until(() -> "the exchange is recorded", () -> !gateway.ended().isEmpty());
            assertThat(gateway.ended().getFirst().denialReason()).isEqualTo(reason);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ES256", "RS256"})
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    void ecdsaAndRsaUseTheNativeProvider(String algorithm) {
        assertThat(SignatureProvider.prepare(TestKey.of(algorithm, "k").publicKey())
                        .provider())
                .isPresent();
    }
}
