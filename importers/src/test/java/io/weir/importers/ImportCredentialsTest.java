package io.weir.importers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.MACSigner;
import io.weir.importers.Conversion.Format;
import io.weir.node.auth.AuthFakes;
import io.weir.node.auth.Revocations;
import io.weir.node.outbound.OutboundCalls;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestClock;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestIssuer;
import io.weir.node.testkit.WireClient;
import io.weir.protocol.hash.Sha256;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Imports with credentials, variables and options, which a source does not contain. */
@Tag("wire")
class ImportCredentialsTest {
    private static final String API = """
            openapi: 3.0.3
            security: [{ token: [] }]
            paths:
              /a: { get: {} }
              /scoped: { get: { security: [{ oauth: [admin] }] } }
              /other: { servers: [{ url: "https://other.test/v2" }], get: {} }
              /reports/{id}: { get: { security: [] } }
              /reports/{id}.csv: { get: {} }
            components: { securitySchemes: { token: { type: http, scheme: bearer }, oauth: { type: oauth2 } } }
            """;

    @TempDir
    private Path folder;

    private final TestBackend backend = TestBackend.answering(
            request -> TestBackend.ok(Stream.of("X-Consumer-Username", "X-Consumer-ID", "Authorization")
                    .flatMap(name -> request.field(name).stream())
                    .collect(Collectors.joining(" "))));

    @AfterEach
    void stop() {
        backend.close();
    }

    private Conversion convert(Format format, String text, ImportOptions options) throws IOException {
        return Conversion.of(format, Files.writeString(folder.resolve("source.yaml"), text), options);
    }

    private static String local(Conversion result) {
        assertThat(result.outcome(List.of())).as("%s", result.report()).isEqualTo("The site will work.");
        return result.yaml().replaceFirst("[0-9.]+:80[08]0", "127.0.0.1:0");
    }

    private static TestGateway start(String yaml) {
        return TestGateway.start(
                AuthFakes.asking(
                        new OutboundCalls(new TestClock()),
                        ref -> secret(ref.toString()).getBytes(UTF_8),
                        Revocations.NONE,
                        ForkJoinPool.commonPool()),
                yaml);
    }

    /** What the nodes find behind a reference. */
    private static String secret(String reference) {
        return reference.repeat(4);
    }

    private static String signed(String issuer, String secret) throws JOSEException {
        JWSObject token = new JWSObject(
                new JWSHeader(JWSAlgorithm.HS256),
                new Payload(Map.of("iss", issuer, "exp", Instant.now().getEpochSecond() + 600)));
        token.sign(new MACSigner(secret));
        return token.serialize();
    }

    private static String bearer(String token) {
        return "Authorization: Bearer " + token + "\r\n";
    }

    private static String basic(String login) {
        return "Authorization: Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)) + "\r\n";
    }

    @Test
    void kongsTokensPasswordsAndKeysIdentifyItsConsumers() throws Exception {
        String source = """
                _format_version: "2.1"
                services:
                  - url: http://$BACKEND
                    routes:
                      - { paths: [/jwt], plugins: [{ name: jwt }, { name: acl, config: { allow: [staff] } }] }
                      - { paths: [/basic], plugins: [{ name: basic-auth, config: { hide_credentials: true } }] }
                      - { paths: [/key], plugins: [{ name: key-auth }] }
                consumers:
                  - { username: bob, jwt_secrets: [{ key: app, secret: $APP_SECRET }], keyauth_credentials: [{ key: '${{ env "KEY" }}' }] }
                  - { username: ann, acls: [{ group: staff }], jwt_secrets: [{ key: web, secret: secret-of-ann-with-at-least-32-bytes }] }
                basicauth_credentials: [{ consumer: ann, username: anna, password: "${PASSWORD}" }]
                """;
        Optional<Map<String, String>> variables =
                Optional.of(Map.of("BACKEND", backend.address(), "KEY", "secret-of-bob", "PASSWORD", "secret-of-anna"));
        Conversion result = convert(Format.KONG, source, new ImportOptions(variables, "", "", "", false));
        assertThat(result.toString()).doesNotContain("secret-of");
        String ann = signed("web", secret("env:JWT_KEY_WEB"));
        try (TestGateway gateway = start(local(result));
                WireClient client = new WireClient(gateway.address("proxy"))) {
            assertThat(client.get("/jwt", bearer(ann) + "X-Consumer-ID: 1\r\n").body())
                    .isEqualTo("ann Bearer " + ann);
            assertThat(client.get("/jwt?jwt=" + ann, "X-Consumer-Username: root\r\n" + bearer("unverified"))
                            .body())
                    .isEqualTo("ann");
            assertThat(client.get("/jwt", bearer(signed("app", secret("env:APP_SECRET"))))
                            .status())
                    .isEqualTo(403);
            assertThat(client.get("/jwt", bearer(signed("web", secret("env:APP_SECRET"))))
                            .status())
                    .isEqualTo(401);
            assertThat(client.get("/jwt", "").status()).isEqualTo(401);
            assertThat(client.get("/basic", basic("anna:secret-of-anna")).body())
                    .isEqualTo("ann");
            assertThat(client.get("/key", "apikey: secret-of-bob\r\n").body()).isEqualTo("bob");
        }
    }

    @Test
    void theIssuerOfBearerTokensComesFromAnOption() throws IOException {
        try (TestIssuer issuer = TestIssuer.start();
                TestGateway gateway = start(local(convert(Format.OPENAPI, API, openApi(issuer.issuer(), false))));
                WireClient client = new WireClient(gateway.address("public"))) {
            String token = issuer.token("ann", "files");
            assertThat(client.get("/a", bearer(token)).body()).isEqualTo("Bearer " + token);
            assertThat(client.get("/v2/other", bearer(token)).status()).isEqualTo(200);
            assertThat(client.get("/a", bearer(issuer.token("ann", "other"))).status())
                    .isEqualTo(401);
            assertThat(client.get("/scoped", bearer(token)).status()).isEqualTo(403);
            assertThat(client.get("/reports/1", "").status()).isEqualTo(200);
            assertThat(client.get("/reports/1.csv", "").status()).isEqualTo(401);
        }
    }

    private Conversion secured(String scheme, ImportOptions options) throws IOException {
        return convert(
                Format.OPENAPI,
                "--- {openapi: 3.0.3, servers: [{url: 'http://" + backend.address()
                        + "'}], security: [{s: []}], paths: {/a: {get: {}}}," + " components: {securitySchemes: {s: "
                        + scheme + "}}}",
                options);
    }

    @Test
    void theIssuerComesFromTheUrlOfDiscovery() throws IOException {
        try (TestIssuer issuer = TestIssuer.start();
                TestIssuer other = TestIssuer.start();
                TestGateway gateway = start(local(secured(
                        "{type: openIdConnect, openIdConnectUrl: '" + issuer.issuer() + TestIssuer.DISCOVERY + "'}",
                        openApi("", false))));
                WireClient client = new WireClient(gateway.address("public"))) {
            assertThat(client.get("/a", bearer(issuer.token("ann", "files"))).status())
                    .isEqualTo(200);
            assertThat(client.get("/a", bearer(issuer.token("ann", "mail"))).status())
                    .isEqualTo(401);
            assertThat(client.get("/a", bearer(other.token("ann", "files"))).status())
                    .isEqualTo(401);
            assertThat(client.get("/a", "").status()).isEqualTo(401);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {type: apiKey, in: header, name: K} | true | ''
            {type: http, scheme: basic} | true | ''
            {type: mutualTLS} | false | --require-keys --backend-checks-credentials
            {type: http, scheme: bearer} | true | ''
            {type: openIdConnect, openIdConnectUrl: /.well-known/openid-configuration} | false | --require-keys --issuer --audience --backend-checks-credentials
            {type: openIdConnect, openIdConnectUrl: "https://accounts.google.com/.well-known/openid-configuration"} | false | --require-keys --audience --backend-checks-credentials
            {type: openIdConnect, openIdConnectUrl: "https://id.test/.well-known/openid-configuration"} | false | --require-keys --audience --backend-checks-credentials
            {type: oauth2, flows: {password: {tokenUrl: "https://id.test/realms/a/protocol/openid-connect/token"}}} | false | --require-keys --audience --backend-checks-credentials
            {type: oauth2, x-amazon-apigateway-authorizer: {jwtConfiguration: {issuer: "https://id.test", audience: [a]}}} | true | ''
            """)
    void theAdviceNamesTheOptionsThatASchemeNeeds(String scheme, boolean works, String options) throws IOException {
        Conversion result = secured(scheme, ImportOptions.NONE);
        assertThat(result.outcome(List.of()).equals("The site will work.")).isEqualTo(works);
        assertThat(Stream.of(result.advice().split(" ", -1))
                        .filter(word -> word.startsWith("--"))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(options);
    }

    @Test
    void theAdviceNamesTheOptionForKeysInVariables() throws IOException {
        String source = "{_format_version: '3.0', consumers: [{username: a, keyauth_credentials: [{key: $A_KEY}]}]}";
        assertThat(convert(Format.KONG, source, ImportOptions.NONE).advice()).contains("--env");
    }

    @Test
    void credentialsAreLeftToTheBackendOnlyOnRequest() throws IOException {
        assertThat(convert(Format.OPENAPI, API, openApi("", false)).blocked()).isEqualTo(1);
        try (TestGateway gateway = start(local(convert(Format.OPENAPI, API, openApi("", true))));
                WireClient client = new WireClient(gateway.address("public"))) {
            assertThat(client.get("/a", bearer("opaque")).body()).isEqualTo("Bearer opaque");
        }
    }

    @ParameterizedTest
    @CsvSource({"true, 403, 403", "false, 501, 200"})
    void plansCanUseTheResultAsItIs(boolean requiresKeys, int withScopes, int withoutSecurity) throws IOException {
        ImportOptions options = new ImportOptions(
                Optional.empty(),
                "http://" + backend.address(),
                "",
                "",
                false,
                requiresKeys,
                ImportOptions.Prices.NONE);
        String yaml = convert(Format.OPENAPI, API.replace("/a: { get: {}", "/a: { get: { tags: [My files] }"), options)
                .yaml();
        String plans = """
                plans: [{ name: free, tags: My files }, { name: gold, routes: "*" }]
                consumers: [{ name: acme, plan: free, api-keys: [{ sha256: %s }] }]
                """.formatted(Sha256.hex("k"));
        try (TestGateway gateway = start(yaml.replace(":8080", ":0") + plans);
                WireClient client = gateway.client()) {
            assertThat(Stream.of("/a", "/v2/other", "/scoped", "/reports/1")
                            .map(path -> client.get(path, bearer("k")).status()))
                    .containsExactly(200, 403, withScopes, withoutSecurity);
            assertThat(client.get("/a", bearer("other")).status()).isEqualTo(401);
        }
    }

    @Test
    void theSummaryHasEachLossOnceAndFirst() throws IOException {
        String twice = API.replace("/a: { get: {}", "/a: { get: { security: [{ oauth: [] }] }");

        assertThat(convert(Format.OPENAPI, twice, openApi("", false)).summary().getFirst())
                .contains(":4: security: not possible")
                .endsWith("(2 times)");
    }

    @Test
    void thePathOfTheBackendIsTheBasePath() throws IOException {
        ImportOptions options = new ImportOptions(Optional.empty(), "http://a.test/api/v2", "", "", true);
        assertThat(convert(Format.OPENAPI, API, options).yaml()).contains("path: /api/v2/a\n", "base-path: /api/v2");
    }

    private ImportOptions openApi(String issuer, boolean backendChecks) {
        return new ImportOptions(Optional.empty(), "http://" + backend.address(), issuer, "files", backendChecks);
    }
}
