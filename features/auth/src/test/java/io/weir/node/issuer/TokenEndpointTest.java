package io.weir.node.issuer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.oauth2.sdk.as.AuthorizationServerMetadata;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.Revocations;
import io.weir.node.auth.token.OwnIssuer;
import io.weir.node.consumers.StoredConsumers;
import io.weir.node.secrets.Vault;
import io.weir.node.state.Limiter.Limiters;
import io.weir.node.testkit.FakePorts;
import io.weir.node.testkit.MemoryVault;
import io.weir.node.testkit.RsaKeys;
import io.weir.node.testkit.SwitchedRevocations;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestConsumers;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.protocol.hash.Sha256;
import io.weir.protocol.json.DataFormat;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

@Tag("wire")
@ExtendWith(RsaKeys.ForProduct.class)
class TokenEndpointTest {
    private static final String ISSUER = "https://api.test/oauth";
    private static final String GRANT = "grant_type=client_credentials";
    private static final String KEY = "key-of-acme";
    private static final String ODD_KEY = "a+b/c%41=";
    private static final String ACME = "{ name: acme, plan: gold, api-keys: [{ name: k, sha256: " + Sha256.hex(KEY)
            + ", scopes: [read, write] }] }";

    /** Shared, because a key takes long to make. */
    private static final MemoryVault VAULT = new MemoryVault();

    private final TestBackend backend = TestBackend.playing(
            connection -> connection.answerAll(request -> request.target().equals("/stream")
                    ? "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream\r\nTransfer-Encoding: chunked\r\n\r\n"
                    : TestBackend.ok(request.field("X-Who").orElse(""))));
    private final SwitchedRevocations revocations = new SwitchedRevocations();
    private final List<TestConsumers> tables = new CopyOnWriteArrayList<>(List.of(new TestConsumers()));
    private final StoredConsumers stored = new StoredConsumers(() -> tables.getFirst(), tables::size);
    private final TestGateway gateway = start(VAULT, FakePorts.NO_LIMITS);

    @AfterEach
    void stop() {
        gateway.close();
        backend.close();
    }

    private String configuration(String settings, String consumer) {
        return """
                weir: 1
                listeners: [{ name: public, address: "127.0.0.1:0" }]
                upstreams: [{ name: u, endpoints: ["%s"] }]
                policies:
                  - name: tokens
                    authenticate:
                      any-of: [{ jwt: { issuer: "https://api.test/oauth" } }]
                      forward: { X-Who: "{consumer.name} {consumer.plan} {scope}" }
                routes:
                  - { name: oauth, match: { path: /oauth/token }, token-endpoint: { issuer: "https://api.test/oauth"%s } }
                  - { name: api, policies: [tokens], to: u }
                consumers: [%s]
                """.formatted(backend.address(), settings, consumer);
    }

    private TestGateway start(Vault vault, Limiters limiters) {
        SigningKeys.Store store =
                new SigningKeys.Store(vault, ForkJoinPool.commonPool(), InstantSource.system(), System::nanoTime);
        Revocations withStored = new Revocations() {
            @Override
            public boolean isRevoked(Kind kind, String value) {
                return revocations.isRevoked(kind, value);
            }

            @Override
            public long version() {
                return revocations.version() + stored.version();
            }
        };
        return TestGateway.start(
                ports -> ports.with(SigningKeys.Store.class, store)
                        .with(OwnIssuer.Directory.class, store)
                        .with(Limiters.class, limiters)
                        .with(Revocations.class, withStored)
                        .with(StoredConsumers.class, stored),
                configuration("", ACME));
    }

    private static String basic(String pair) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8))
                + "\r\n";
    }

    private static WireMessage send(TestGateway to, Function<WireClient, WireMessage> request) {
        try (WireClient client = to.client()) {
            return request.apply(client);
        }
    }

    private static WireMessage post(TestGateway to, String headers, String form) {
        return send(
                to,
                client -> client.send("POST /oauth/token HTTP/1.1\r\nHost: api.test\r\n" + headers
                                + "Content-Type: application/x-www-form-urlencoded;charset=UTF-8\r\nContent-Length: "
                                + form.length() + "\r\n\r\n" + form)
                        .answer());
    }

    private static JsonNode json(WireMessage response) {
        return DataFormat.JSON.mapper().readTree(response.body());
    }

    private static String error(WireMessage response) {
        assertThat(response.field("Cache-Control")).contains("no-store");
        return response.status() + " " + json(response).path("error").asString();
    }

    private String token(String parameters) {
        WireMessage response = post(gateway, basic("acme:" + KEY), GRANT + parameters);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return json(response).path("access_token").asString();
    }

    private WireMessage get(String path, String headers) {
        return send(gateway, client -> client.get(path, headers));
    }

    /** The caller as the backend sees it, or the status. */
    private String call(String token) {
        WireMessage response = get("/orders", "Authorization: Bearer " + token + "\r\n");
        return response.status() == 200 ? response.body() : Integer.toString(response.status());
    }

    /** Replaces all stored consumers. */
    private void store(String consumer) {
        TestConsumers table = new TestConsumers();
        table.with(ConfigReader.read(configuration("", consumer), "test.yaml")
                .orThrow()
                .consumers()
                .getFirst());
        tables.add(0, table);
    }

    @Test
    void aLibraryVerifiesTheTokenByTheMetadataAndTheKeySet() throws Exception {
        AuthorizationServerMetadata metadata = AuthorizationServerMetadata.parse(
                get("/.well-known/oauth-authorization-server/oauth", "").body());
        assertThat(metadata.getTokenEndpointURI()).hasToString(ISSUER + "/token");
        assertThat(OIDCProviderMetadata.parse(get("/oauth/.well-known/openid-configuration", "")
                                .body())
                        .getIssuer())
                .hasToString(ISSUER);
        JWKSet keys = JWKSet.parse(get(metadata.getJWKSetURI().getPath(), "").body());
        WireMessage response = post(gateway, "", GRANT + "&client_id=acme&client_secret=" + KEY);
        SignedJWT token = SignedJWT.parse(json(response).path("access_token").asString());

        assertThat(response.fields()).contains("Cache-Control: no-store", "Pragma: no-cache");
        assertThat(response.body()).endsWith("\"token_type\":\"Bearer\",\"expires_in\":900,\"scope\":\"read write\"}");
        assertThat(keys.getKeys()).noneMatch(key -> key.isPrivate());
        assertThat(token.verify(new RSASSAVerifier(
                        keys.getKeyByKeyId(token.getHeader().getKeyID()).toRSAKey())))
                .isTrue();
        assertThat(token.getHeader().getType()).hasToString("at+jwt");
        assertThat(token.getJWTClaimsSet().getClaims())
                .containsEntry("sub", "acme")
                .containsEntry("client_id", "acme")
                .containsEntry("aud", List.of(ISSUER))
                .containsOnlyKeys("iss", "sub", "client_id", "aud", "iat", "exp", "jti", "scope", "weir_key");
        assertThat(token.getJWTClaimsSet().getClaim("weir_key"))
                .isNotEqualTo(SignedJWT.parse(token("")).getJWTClaimsSet().getClaim("weir_key"));
    }

    @Test
    void basicIsReadWithAndWithoutFormEncoding() {
        gateway.change(configuration("", "{ name: \"zoë+1@x\", api-keys: [{ sha256: " + Sha256.hex(ODD_KEY) + " }] }"));

        for (String pair : List.of("zoë+1@x:" + ODD_KEY, "zo%C3%AB%2B1%40x:a%2Bb%2Fc%2541%3D")) {
            assertThat(post(gateway, basic(pair), GRANT).status()).as(pair).isEqualTo(200);
        }
    }

    @Test
    void errorsHaveTheFormatOfOAuth() {
        String good = basic("acme:" + KEY);
        String[][] cases = {
            {good, "scope=read", "400 invalid_request"},
            {good, GRANT + "&" + GRANT, "400 invalid_request"},
            {good, GRANT + "&client_secret=" + KEY, "400 invalid_request"},
            {good, GRANT + "&client_id=other", "400 invalid_request"},
            {basic("acme"), GRANT, "400 invalid_request"},
            {"Authorization: Basic !\r\n", GRANT, "400 invalid_request"},
            {good, "grant_type=password", "400 unsupported_grant_type"},
            {good, GRANT + "&scope=read+admin", "400 invalid_scope"},
            {good, GRANT + "&resource=https://other.test", "400 invalid_target"},
            {good, GRANT + "&client_id=acme&client_secret=&scope=&x", "200 "},
            {"", GRANT, "401 invalid_client"},
            {"", GRANT + "&client_secret=" + KEY, "401 invalid_client"},
            {basic("other:" + KEY), GRANT, "401 invalid_client"},
            {basic("acme:wrong"), GRANT, "401 invalid_client"}
        };
        for (String[] row : cases) {
            assertThat(error(post(gateway, row[0], row[1]))).as(row[0] + row[1]).isEqualTo(row[2]);
        }
        assertThat(error(get("/oauth/token", good))).isEqualTo("405 invalid_request");
    }

    @Test
    void guessesAreThrottled() {
        try (TestGateway strict = start(VAULT, FakePorts.NOTHING_LEFT)) {
            assertThat(post(strict, basic("acme:" + KEY), GRANT).status()).isEqualTo(200);
            WireMessage guess = post(strict, "", GRANT + "&client_id=acme&client_secret=wrong");
            assertThat(error(guess)).isEqualTo("429 temporarily_unavailable");
            assertThat(guess.field("Retry-After")).isPresent();
        }
    }

    @Test
    void aTokenFollowsItsConsumerAndEndsWithItsKey() {
        String all = token("");
        assertThat(call(token("&scope=write"))).isEqualTo("acme gold write");
        assertThat(call(all)).isEqualTo("acme gold read write");

        gateway.change(configuration("", ACME.replace("gold", "free").replace("write", "admin")));
        assertThat(call(all)).isEqualTo("acme free read");
        for (String changed : List.of(
                "",
                ACME.replace(Sha256.hex(KEY), Sha256.hex("new")),
                ACME.replace("name: acme", "name: other"),
                ACME.replace("plan:", "disabled: true, plan:"),
                ACME.replace("scopes:", "expires: 2020-01-01, scopes:"))) {
            gateway.change(configuration("", changed));
            assertThat(call(all)).as(changed).isEqualTo("401");
            assertThat(error(post(gateway, basic("acme:" + KEY), GRANT)))
                    .as(changed)
                    .isEqualTo("401 invalid_client");
        }
    }

    @Test
    void revocationsEndCachedTokens() throws Exception {
        String one = token("");
        String other = token("");
        assertThat(List.of(call(one), call(other))).doesNotContain("401");

        revocations.revoke(
                Revocations.Kind.TOKEN, SignedJWT.parse(one).getJWTClaimsSet().getJWTID());
        assertThat(List.of(call(one), call(other))).containsExactly("401", "acme gold read write");
        revocations.revoke(Revocations.Kind.API_KEY, Sha256.hex(KEY));
        assertThat(call(other)).isEqualTo("401");
    }

    @Test
    void aStoredConsumerThatLosesItsKeyLosesItsStreams() {
        gateway.change(configuration("", ""));
        store(ACME);
        String token = token("");
        try (WireClient stream = gateway.client()) {
            stream.send("GET /stream HTTP/1.1\r\nHost: api.test\r\nAuthorization: Bearer " + token + "\r\n\r\n");
            assertThat(stream.head().status()).isEqualTo(200);

            store(ACME.replace(Sha256.hex(KEY), Sha256.hex("new")));
            assertThat(call(token)).isEqualTo("401");
            assertThat(stream.isAtItsEnd()).isTrue();
        }
    }

    @Test
    void aTokenHasTheRequestedAudienceAndDoesNotOutliveItsKey() throws Exception {
        Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 600);
        gateway.change(configuration(", audience: [a, b]", ACME.replace("scopes:", "expires: " + end + ", scopes:")));
        SignedJWT token = SignedJWT.parse(token("&resource=b"));

        assertThat(token.getJWTClaimsSet().getExpirationTime().toInstant()).isEqualTo(end);
        assertThat(token.getJWTClaimsSet().getAudience()).containsExactly("b");
    }

    @Test
    void anotherKeySetEndsAllTokens() {
        String old = token("");
        assertThat(call(old)).startsWith("acme");

        gateway.change(configuration(", key-set: second", ACME));
        assertThat(call(token(""))).startsWith("acme");
        assertThat(call(old)).isEqualTo("401");
    }

    @Test
    void aNodeWithoutKeysAndWithoutAMajorityIsUnavailable() {
        MemoryVault alone = new MemoryVault();
        alone.loseTheOthers();
        try (TestGateway cutOff = start(alone, FakePorts.NO_LIMITS);
                WireClient client = cutOff.client()) {
            assertThat(error(post(cutOff, basic("acme:" + KEY), GRANT))).isEqualTo("503 temporarily_unavailable");
            assertThat(client.get("/orders", "Authorization: Bearer " + token("") + "\r\n")
                            .status())
                    .isEqualTo(503);
        }
    }

    @Test
    void unusableSettingsAreRejected() {
        assertThatThrownBy(() -> start(new MemoryVault(false), FakePorts.NO_LIMITS))
                .hasMessageContaining("weir.cluster.secret-file");
        assertThatThrownBy(() -> gateway.change(configuration(", key-rotation: 1m", "")))
                .hasMessageContaining("shorter than lifetime");
        assertThatThrownBy(() -> gateway.change(configuration("", "").replace("/oauth/token", "/other/**")))
                .hasMessageContaining("plain match.path");
        assertThatThrownBy(() -> gateway.change(configuration("", "")
                        .replace(
                                "policies: [tokens], to: u",
                                "token-endpoint: { issuer: \"" + ISSUER + "\", key-set: x }")))
                .hasMessageContaining("with other settings");
    }
}
