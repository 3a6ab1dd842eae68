package io.weir.node.credentials;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.weir.config.access.Access;
import io.weir.config.change.SecretRecipients;
import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ConfigText;
import io.weir.config.parse.Warnings;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.dataplane.SecretHeadersTest;
import io.weir.node.state.HttpCalls;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.Secret;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.StagingException;
import io.weir.policy.api.testkit.Await;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.codec.binary.Hex;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.codec.digest.HmacAlgorithms;
import org.apache.commons.codec.digest.HmacUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(NoLeaks.class)
@Tag("wire")
final class BackendCredentialsTest {
    private static final String OAUTH2 =
            "credentials: { oauth2: { token-url: 'https://idp.example/token', client-id: weir, client-secret: 'env:A', scopes: [a, b], audience: api, resource: 'urn:r' } }";
    private static final String S3 =
            "credentials: { aws: { service: s3, region: eu-west-1, access-key-id: 'env:ID', secret-access-key: 'env:A', session-token: 'env:T', client-headers: [x-amz-tagging] } }";
    private static final String UNAUTHORIZED = "HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n";

    private final List<HttpCalls.Call> calls = new CopyOnWriteArrayList<>();
    private final AtomicLong now = new AtomicLong(1_800_000_000_000L);
    private final FakeTokenLog log = new FakeTokenLog();
    private final SharedTokens tokens = new SharedTokens(
            log::follow, Secret.of(1), () -> Instant.ofEpochMilli(now.get()), (_, _) -> () -> {}, Runnable::run);
    private volatile String secret = "s3cret-";
    private volatile int status = 200;
    private volatile String reply = "{\"access_token\":\"token-N\",\"token_type\":\"bearer\",\"expires_in\":100}";

    private TestGateway gateway(Object document) {
        HttpCalls provider = call -> {
            calls.add(call);
            byte[] body = reply.replace("-N", "-" + calls.size()).getBytes(StandardCharsets.UTF_8);
            return CompletableFuture.completedStage(new HttpCalls.Reply(status, Map.of(), body));
        };
        return TestGateway.start(
                ports -> AuthFakes.asking(
                                provider,
                                ref -> (secret + ref.name() + "\n").getBytes(StandardCharsets.UTF_8),
                                Revocations.NONE,
                                Runnable::run)
                        .apply(ports)
                        .with(SharedTokens.class, tokens),
                document.toString());
    }

    @Test
    void eachUpstreamGetsOnlyItsOwnSecret() {
        try (TestBackend backend = TestBackend.saying("");
                TestBackend mirror = TestBackend.saying("")) {
            String document = Documents.to(backend)
                    .upstream("credentials: { bearer: 'env:A' }")
                    .route("mirror: [{ to: copy }], request-headers: { add: { authorization: route } }")
                    .toString()
                    .replace(
                            "upstreams:\n",
                            "upstreams:\n  - { name: copy, endpoints: ['%s'], credentials: { header: x-api-key, value: 'file:B' } }\n"
                                    .formatted(mirror.address()));
            try (TestGateway gateway = gateway(document);
                    WireClient client = gateway.client()) {
                client.get("/", "authorization: mine\r\nX-API-Key: mine\r\n");
                Await.until(() -> "the copy", () -> !mirror.requests().isEmpty());

                assertThat(backend.request().values("Authorization")).containsExactly("Bearer s3cret-A");
                assertThat(backend.request().toString()).doesNotContain("s3cret-B");
                assertThat(mirror.request().values("X-Api-Key")).containsExactly("s3cret-B");
                assertThat(mirror.request().toString()).doesNotContain("s3cret-A");
                assertThat(SecretHeadersTest.explain(gateway).toString())
                        .contains("Authorization: Bearer <env:A>")
                        .doesNotContain("s3cret");
                assertThat(client.send("TRACE / HTTP/1.1\r\nHost: a\r\n\r\n")
                                .answer()
                                .problem())
                        .isEqualTo("trace-denied");

                secret = "newer-";
                gateway.change(document);
                client.get("/");
                assertThat(backend.requests().get(1).values("Authorization")).containsExactly("Bearer newer-A");
            }
        }
    }

    @Test
    void rejectsSecretsThatAreUnusableWithoutShowingThem() {
        secret = "s3cret\r\nX-Other: ";
        for (String fields :
                List.of("credentials: { bearer: 'env:A' }", S3, OAUTH2.replace("client-secret", "private-key"))) {
            assertThatThrownBy(
                            () -> gateway(Documents.toAddresses("127.0.0.1:1").upstream(fields)))
                    .isInstanceOf(StagingException.class)
                    .hasMessageStartingWith("upstream backend: credentials: env:")
                    .hasMessageNotContaining("s3cret");
        }
    }

    @Test
    void retryAfter401HasANewToken() {
        try (TestBackend backend = TestBackend.answering(
                        request -> request.values("Authorization").contains("Bearer token-1")
                                ? UNAUTHORIZED
                                : TestBackend.ok(""));
                TestGateway gateway = gateway(
                        Documents.to(backend).upstream(OAUTH2 + ", retry: { on: [401], same-endpoint: true }"));
                WireClient client = gateway.client()) {
            assertThat(SecretHeadersTest.explain(gateway).toString())
                    .contains("Bearer <token from https://idp.example/token>");
            assertThat(calls).isEmpty();

            assertThat(client.get("/").status()).isEqualTo(200);

            assertThat(backend.requests())
                    .flatMap(request -> request.values("Authorization"))
                    .containsExactly("Bearer token-1", "Bearer token-2");
            assertThat(calls.getFirst().fields()).containsEntry("Authorization", "Basic d2VpcjpzM2NyZXQtQQ==");
            assertThat(new String(calls.getFirst().body(), StandardCharsets.UTF_8).split("&"))
                    .containsExactlyInAnyOrder(
                            "grant_type=client_credentials", "scope=a+b", "audience=api", "resource=urn%3Ar");
        }
    }

    private List<String> parameters(int call) {
        return List.of(
                URLDecoder.decode(new String(calls.get(call).body(), StandardCharsets.UTF_8), StandardCharsets.UTF_8)
                        .split("&"));
    }

    @Test
    void exchangesTheGatewaysOwnTokenAndAcceptsApigeesType() {
        reply = reply.replace("bearer", "BearerToken");
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(
                        Documents.to(backend)
                                .upstream(
                                        "credentials: { oauth2: { token-url: 'https://sts.example/token', subject-token: 'file:T', audience: pool } }"));
                WireClient client = gateway.client()) {
            client.get("/");

            assertThat(backend.request().values("Authorization")).containsExactly("Bearer token-1");
            assertThat(parameters(0))
                    .containsExactlyInAnyOrder(
                            "grant_type=urn:ietf:params:oauth:grant-type:token-exchange",
                            "subject_token=s3cret-T",
                            "subject_token_type=urn:ietf:params:oauth:token-type:jwt",
                            "requested_token_type=urn:ietf:params:oauth:token-type:access_token",
                            "audience=pool");
        }
    }

    private String tokenOf(String subject) throws JOSEException {
        JWSObject token = new JWSObject(
                new JWSHeader(JWSAlgorithm.HS256),
                new Payload(Map.of(
                        "iss", "idp", "sub", subject, "exp", Instant.now().getEpochSecond() + 600)));
        token.sign(new MACSigner(secret + "K"));
        return "Authorization: Bearer " + token.serialize() + "\r\n";
    }

    @Test
    void exchangesTheTokenOfEachCallerOnceInItsLifetime() throws JOSEException {
        secret = "s3cret-".repeat(5);
        String ann = tokenOf("ann");
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(
                        """
                        weir: 1
                        listeners: [{ name: public, address: "127.0.0.1:0" }]
                        upstreams: [{ name: backend, endpoints: ["%s"], %s }]
                        policies: [{ name: login, authenticate: { any-of: [{ jwt: { issuer: idp, secret: "env:K" } }] } }]
                        routes: [{ name: open, match: { path: /open }, to: backend }, { name: all, policies: [login], to: backend }]
                        """.formatted(backend.address(), OAUTH2.replace("scopes:", "subject-token: caller, scopes:")));
                WireClient client = gateway.client()) {
            client.get("/", ann);
            client.get("/", tokenOf("bob"));
            client.get("/", ann);
            now.addAndGet(90_000);
            client.get("/", ann);

            assertThat(backend.requests())
                    .flatMap(request -> request.values("Authorization"))
                    .containsExactly("Bearer token-1", "Bearer token-2", "Bearer token-1", "Bearer token-3");
            assertThat(parameters(0))
                    .contains(
                            "subject_token=" + ann.strip().split(" ")[2],
                            "subject_token_type=urn:ietf:params:oauth:token-type:access_token",
                            "scope=a b");
            assertThat(client.get("/open", ann).problem()).isEqualTo("no-subject-token");
            status = 400;
            reply = "{\"error\":\"invalid_request\"}";
            assertThat(client.get("/", tokenOf("cy")).problem()).isEqualTo("token-exchange-denied");
            status = 500;
            reply = "";
            assertThat(client.get("/", tokenOf("dan")).status()).isEqualTo(503);
            assertThat(backend.requests()).hasSize(4);

            status = 200;
            reply = "{\"access_token\":\"token-N\"}";
            now.addAndGet(-3_600_000);
            client.get("/", ann);
            assertThat(backend.requests().get(4).values("Authorization"))
                    .as("after the clock was set back")
                    .containsExactly("Bearer token-6");
        }
    }

    private static String exchanging(TestBackend backend, String requirement) {
        return """
            weir: 1
            listeners: [{ name: public, address: "127.0.0.1:0" }]
            upstreams: [{ name: backend, endpoints: ["%s"], %s }]
            consumers: [{ name: app, api-keys: [{ sha256: "%s" }] }]
            policies: [{ name: login, authenticate: { %s } }]
            routes: [{ name: all, policies: [login], to: backend }]
            """.formatted(
                        backend.address(),
                        OAUTH2.replace("scopes:", "subject-token: caller, scopes:"),
                        DigestUtils.sha256Hex("key"),
                        requirement
                                .replace("JWT", "jwt: { issuer: idp, secret: 'env:K'")
                                .replace("KEY", "api-key: { header: Key }"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "any-of: [{ JWT, from: { cookie: t } } }, { JWT } }] | ann",
                "any-of: [{ all-of: [{ JWT } }, { api-key: { header: None } }] }, { JWT, from: { cookie: t } } }] | ann",
                "all-of: [{ KEY }, { JWT } }] | bob",
                "all-of: [{ JWT } }, { KEY }] | bob"
            })
    void exchangesOnlyTheTokenThatWasAccepted(String requirement, String subject) throws JOSEException {
        secret = "s3cret-".repeat(5);
        String ann = tokenOf("ann").strip().split(" ")[2];
        String bob = tokenOf("bob");
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(exchanging(backend, requirement));
                WireClient client = gateway.client()) {
            assertThat(client.get("/", bob + "Key: key\r\nCookie: t=" + ann + "\r\n")
                            .status())
                    .isEqualTo(200);
            assertThat(parameters(0))
                    .contains("subject_token="
                            + (subject.equals("ann") ? ann : bob.strip().split(" ")[2]));
        }
    }

    @Test
    void aRouteWithoutTokensToExchangeIsOpenToNobody() {
        try (TestBackend backend = TestBackend.saying("")) {
            GatewayConfig config = ConfigReader.read(exchanging(backend, "any-of: [{ KEY }]"), "test.yaml")
                    .orThrow();
            Access access = new Access(config, false);
            assertThat(access.grants(access.routes().getFirst())).isEmpty();
            assertThat(Warnings.of(config)).anyMatch(line -> line.contains("every request gets 403"));
        }
    }

    @Test
    void tokenOutlastsRevisionsUntilItsSettingsChange() {
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(Documents.to(backend).upstream(OAUTH2));
                WireClient client = gateway.client()) {
            client.get("/");
            gateway.change(
                    Documents.to(backend).upstream(OAUTH2 + ", host: other").toString());
            tokens.retain(gateway.snapshots().current());
            client.get("/");
            assertThat(log.entries).hasSize(1);

            gateway.change(Documents.to(backend)
                    .upstream(OAUTH2.replace("[a, b]", "c"))
                    .toString());
            tokens.retain(gateway.snapshots().current());
            assertThat(log.entries).isEmpty();
            client.get("/");
            assertThat(backend.requests())
                    .flatMap(request -> request.values("Authorization"))
                    .containsExactly("Bearer token-1", "Bearer token-1", "Bearer token-2");
        }
    }

    @Test
    void tokenThatExpiresWhileConnectingIsNotSent() {
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(Documents.to(backend).upstream(OAUTH2));
                WireClient client = gateway.client()) {
            gateway.onUpstreamOpened(() -> now.addAndGet(100_000));
            assertThat(client.get("/").problem()).isEqualTo("no-backend-credentials");

            gateway.onUpstreamOpened(() -> {});
            assertThat(client.get("/").status()).isEqualTo(200);
            assertThat(backend.request().values("Authorization")).containsExactly("Bearer token-2");
        }
    }

    @Test
    void badRepliesAreReportedAndDoNotEndRenewals() {
        String good = reply;
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(Documents.to(backend).upstream(OAUTH2));
                WireClient client = gateway.client()) {
            for (String row : List.of(
                    "200||returned 200 without a valid token",
                    "200|null|returned 200 without a valid token",
                    "200|{\"access_token\":\"\"}|returned 200 without a valid token",
                    "200|{\"access_token\":\"a\",\"expires_in\":0}|returned an expired token",
                    "200|{\"access_token\":\"a\\r\\nb: c\"}|returned a token that is not a bearer token of up to 16 KiB",
                    "200|{\"access_token\":\"a\",\"token_type\":\"DPoP\"}|returned a token that is not a bearer token of up to 16 KiB",
                    "401|{\"error\":\"invalid_client\",\"error_description\":\"s3cret\"}|returned 401 invalid_client")) {
                String[] cells = row.split("\\|", -1);
                status = Integer.parseInt(cells[0]);
                reply = cells[1];

                assertThat(client.get("/").status()).as(row).isEqualTo(503);
                assertThat(Objects.requireNonNull(Objects.requireNonNull(gateway.snapshots()
                                                .current()
                                                .upstreams()
                                                .get("backend"))
                                        .credentials())
                                .failure()
                                .orElseThrow()
                                .text())
                        .isEqualTo("no valid token: https://idp.example/token " + cells[2]);
                now.addAndGet(15_000);
            }
            assertThat(backend.accepted()).isZero();
            status = 200;
            reply = good.replace("100", "\"100\"");
            assertThat(client.get("/").status()).isEqualTo(200);
        }
    }

    /** Computes the signature from what was on the wire, without the library. */
    private static void assertSigned(WireMessage request, String service, String path, String query, String payload) {
        String[] parts = request.field("Authorization").orElseThrow().split(", \\w+=");
        String date = request.field("X-Amz-Date").orElseThrow();
        String scope = date.substring(0, 8) + "/eu-west-1/" + service + "/aws4_request";
        String headers = Stream.of(parts[1].split(";"))
                .map(name -> name + ":" + String.join(",", request.values(name)) + "\n")
                .collect(Collectors.joining());
        String canonical = String.join("\n", request.method(), path, query, headers, parts[1], payload);
        byte[] key = "AWS4s3cret-A".getBytes(StandardCharsets.UTF_8);
        for (String step : scope.split("/", -1)) {
            key = new HmacUtils(HmacAlgorithms.HMAC_SHA_256, key).hmac(step);
        }
        String text = String.join("\n", "AWS4-HMAC-SHA256", date, scope, DigestUtils.sha256Hex(canonical));

        assertThat(parts[0]).isEqualTo("AWS4-HMAC-SHA256 Credential=s3cret-ID/" + scope);
        assertThat(parts[1]).contains("host");
        assertThat(request.fields())
                .map(line -> line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT))
                .filteredOn(name -> name.startsWith("x-amz-"))
                .doesNotHaveDuplicates()
                .isSubsetOf(parts[1].split(";"));
        assertThat(parts[2]).isEqualTo(Hex.encodeHexString(new HmacUtils(HmacAlgorithms.HMAC_SHA_256, key).hmac(text)));
    }

    @Test
    void signsForS3AfterAllEditsAndStreamsTheBody() {
        String target = "/b/a%20b+c%2Fd=%C3%A9?z=1+2&tagging&X-Amz-Signature=mine&a=/";
        List<WireMessage> heads = new CopyOnWriteArrayList<>();
        try (TestBackend backend = TestBackend.playing(connection -> {
                    heads.add(connection.head());
                    connection.write(TestBackend.ok(""));
                    connection.waitForTheEnd();
                });
                TestGateway gateway = gateway(
                        Documents.to(backend).upstream(S3).route("request-headers: { set: { x-amz-acl: private } }"));
                WireClient client = gateway.client()) {
            client.send(
                            "PUT " + target + " HTTP/1.1\r\nHost: other\r\nContent-Length: 9\r\n"
                                    + "Authorization: mine\r\nX-Amz-Date: 1\r\nX-Amz-Security-Token: mine\r\nX-Amz-Acl: public-read\r\nX-Amz-Tagging: a=b\r\n\r\n")
                    .answer();

            WireMessage sent = heads.getFirst();
            assertThat(sent.target()).isEqualTo("/b/a%20b%2Bc/d%3D%C3%A9?z=1%202&tagging&a=%2F");
            assertThat(sent.values("Host")).containsExactly(backend.address());
            assertThat(sent.values("X-Amz-Acl")).containsExactly("private");
            assertThat(sent.values("X-Amz-Security-Token")).containsExactly("s3cret-T");
            assertSigned(sent, "s3", "/b/a%20b%2Bc/d%3D%C3%A9", "a=%2F&tagging=&z=1%202", "UNSIGNED-PAYLOAD");
        }
    }

    @Test
    void rejectsInstructionsThatClientsMayNotGive() {
        try (TestBackend backend = TestBackend.saying("");
                TestGateway gateway = gateway(Documents.to(backend).upstream(S3));
                WireClient client = gateway.client()) {
            assertThat(List.of(
                            client.get("/b/k", "X-Amz-Copy-Source: /other/k\r\n"),
                            client.get("/b/k?X-Amz-%41cl=public-read"),
                            client.get("/b/k", "X-Amz-Content-Sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\r\n"),
                            client.send("PURGE /b/k HTTP/1.1\r\nHost: a\r\n\r\n")
                                    .answer()))
                    .map(WireMessage::problem)
                    .containsOnly("not-signed");
            assertThat(client.get("/b/k?a=%ff").status()).isEqualTo(400);
            assertThat(backend.accepted()).isZero();
        }
    }

    @Test
    void hashesTheBodyForOtherServicesAndSignsAHedgeForItsOwnHost() {
        AtomicBoolean second = new AtomicBoolean();
        TestBackend.Script firstIsSilent = connection -> {
            connection.request();
            if (second.getAndSet(true)) {
                connection.write(TestBackend.ok(""));
            }
            connection.waitForTheEnd();
        };
        try (TestBackend one = TestBackend.playing(firstIsSilent);
                TestBackend other = TestBackend.playing(firstIsSilent);
                TestGateway gateway = gateway(Documents.to(one, other)
                        .upstream(S3.replace("s3,", "bedrock, max-body: 1KiB,"))
                        .route("hedge: { after: 1ms }"));
                WireClient client = gateway.client()) {
            client.send(
                            "PUT /model/a:0/b%20c HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n")
                    .answer();

            for (TestBackend backend : List.of(one, other)) {
                assertThat(backend.request().body()).isEqualTo("abc");
                assertThat(backend.request().values("Host")).containsExactly(backend.address());
                assertSigned(backend.request(), "bedrock", "/model/a%3A0/b%2520c", "", DigestUtils.sha256Hex("abc"));
            }
            assertThat(client.send("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 1025\r\n\r\n")
                            .answer()
                            .status())
                    .isEqualTo(413);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    s3cret                                  | a mapping such as
                    {}                                      | needs one of bearer, header, oauth2 and aws
                    { bearer: s3cret }                      | file:PATH or env:NAME
                    { header: a, value: s3cret }            | file:PATH or env:NAME
                    { header: a }                           | value
                    { header: host, value: 'env:A' }        | that may be edited
                    { bearer: 'env:A', prefix: a }          | has no effect without header
                    { oauth2: { token-url: 'http://a', client-id: a, client-secret: 'env:A' } } | an https URL
                    { oauth2: { token-url: 'https://a', client-id: a } } | needs one of client-secret and private-key
                    { aws: { service: s3, region: a, access-key-id: 'env:A', secret-access-key: s3cret } } | file:PATH or env:NAME
                    { aws: { service: s3, region: a, role: pod, access-key-id: 'env:A' } } | cannot be combined with an access key
                    { oauth2: { token-url: 'https://a', client-id: a, subject-token: caller } } | needs one of client-secret and private-key
                    { oauth2: { token-url: 'https://a', subject-token: 'env:A', subject-token-type: saml } } | access_token, jwt or id_token
                    """)
    void reportsMistakes(String credentials, String expected) {
        assertThat(ConfigReader.read(
                                Documents.toAddresses("127.0.0.1:1")
                                        .upstream("credentials: " + credentials)
                                        .toString(),
                                "test.yaml")
                        .mistakes())
                .singleElement()
                .satisfies(mistake ->
                        assertThat(mistake.toString()).contains(expected).doesNotContain("s3cret"));
    }

    private static Set<SecretRecipients.Recipient> recipients(String document) {
        return SecretRecipients.of(ConfigReader.read(document, "test.yaml").orThrow());
    }

    @Test
    void aRoleIsGuardedLikeASecret() {
        assertThat(recipients(Documents.toAddresses()
                        .upstream("credentials: { aws: { service: s3, region: a, role: machine } }")
                        .toString()))
                .isNotEmpty();
    }

    @Test
    void everyChangeOfWhatASecretGrantsIsANewRecipient() {
        String document = Documents.toAddresses().upstream(OAUTH2).toString();

        assertThat(recipients(document.replace("/**", "/a"))).isEqualTo(recipients(document));
        assertThat(recipients(ConfigText.yaml(document, ConfigText.Secrets.HIDDEN)))
                .isEqualTo(recipients(document));
        assertThat(List.of(
                        document.replace("idp.example", "other.example"),
                        document.replace("[a, b]", "[admin]"),
                        document.replace("endpoints: []", "endpoints: ['other.example:1']"),
                        document.replace("to: backend", "to: backend, host: other.example")))
                .noneMatch(changed -> recipients(document).containsAll(recipients(changed)));
    }
}
