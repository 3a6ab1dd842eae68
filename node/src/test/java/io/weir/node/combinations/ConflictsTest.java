package io.weir.node.combinations;

import static io.weir.node.testkit.NeedsFeature.Feature.MODELS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Configuration;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.RevisionReader;
import io.weir.config.parse.StoredMistakes;
import io.weir.config.parse.Warnings;
import io.weir.node.testkit.NeedsFeature;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConflictsTest {
    private static String document(String first, String second, String route) {
        return """
                weir: 1
                upstreams: [{ name: u, protocol: h2, endpoints: ["10.0.0.1:80"] }]
                policies:
                  - { name: keys, authenticate: { any-of: [{ api-key: { header: X-Key } }], forward: { X-Tenant: "{consumer.name}" } } }
                  - { name: a, %s }
                  - { name: b, %s }
                routes: [{ name: r, policies: [keys, a, b], to: u%s }]
                """.formatted(first, second == null ? "hsts: {}" : second, route == null ? "" : ", " + route);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            rate-limit: { key: "header:x_team", rate: 1/s }  | rewrite: { request: { headers: { set: { X-Team: "{consumer.name}" } } } } | | rejects | "b" sets the header X-Team after "a"
            rate-limit: { key: "header:X-Team", rate: 1/s }  | rewrite: { request: { headers: { rename: { X-A: X-Team } } } }            | | rejects | sets the header X-Team
            concurrency: { key: "query:team", max: 1 }       | rewrite: { request: { query: { set: { team: red } } } }                   | | rejects | sets the parameter team
            authorize: { cel: "request.headers['x-role'] == 'a'" } | | request-headers: { set: { X-Role: b } }                             | rejects | the route sets the header X-Role
            authorize: { cel: "'role' in request.headers" }  | headers: { request: { add: { Role: b } } }                                | | rejects | sets the header Role
            rate-limit: { key: "header:X-Id", rate: 1/s }    | request-id: { header: X-Id, trust: false }                                | | rejects | sets the header X-Id
            ext-authz: { upstream: u, body: 1KiB }           | transform: { request: { accept: [application/xml] } }                     | | rejects | decodes the body
            rewrite: { request: { headers: { rename: { X-Org: X-Tenant } } } } | |                                                         | rejects | fills the header X-Tenant from the request
            rewrite: { request: { headers: { set: { X-Tenant: "{query.t}" } } } } | |                                                      | rejects | fills the header X-Tenant from the request
            rewrite: { request: { headers: { set: { X-Tenant: "t-{consumer.name}" } } } } | |                                              | accepts |
            ext-authz: { upstream: u, body: 1KiB }           | grpc-web: {}                                                              | | rejects | decodes the body
            ext-authz: { upstream: u, body: 1KiB }           | transform: { request: { body: [{ merge: { a: 1 } }] } }                   | | warns   | changes the body
            cors: { origins: ["https://a.example.com"] }     | | match: { headers: { X-Tenant: acme } }                                    | warns   | "keys" sets the header X-Tenant after the route
            rate-limit: { key: "header:X-Forwarded-For", rate: 1/s } | |                                                                   | warns   | whose value comes from the gateway
            rate-limit: { key: "header:X-Team", rate: 1/s }  | rewrite: { request: { headers: { set: { X-Team: "t-{request.header.X-Team}" } } } } | | accepts |
            rate-limit: { key: "header:X-Team", rate: 1/s }  | | request-headers: { remove: [X-Team] }                                     | accepts |
            rate-limit: { key: "header:X-Api-Key", rate: 1/s } | | request-headers: { set: { X-Api-Key: of-the-backend } }                 | accepts |
            rate-limit: { key: "header:X-Tenant", rate: 1/s } | |                                                                          | accepts |
            cors: { origins: ["https://a.example.com"] }     | | match: { headers: { X-Canary: a } }, request-headers: { set: { X-Canary: b } } | accepts |
            validate: { json: {} }                           | transform: { request: { accept: [application/json], to: application/xml } } | | accepts |
            """)
    void aWriteAfterAJudgementIsRejected(String first, String second, String route, String verdict, String message) {
        ParseResult result = ConfigReader.read(document(first, second, route), "weir.yaml");
        String warnings = result.document().map(Warnings::of).orElse(List.of()).stream()
                .filter(line -> line.contains("\"r\"") || line.contains("\"a\""))
                .collect(Collectors.joining());

        assertThat(!result.mistakes().isEmpty() ? "rejects" : warnings.isEmpty() ? "accepts" : "warns")
                .as("%s %s", result.mistakes(), warnings)
                .isEqualTo(verdict);
        assertThat(result.mistakes() + warnings).contains(Objects.requireNonNullElse(message, ""));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            mcp: {}                                          | transform: { request: { body: [{ merge: { a: 1 } }] } }                   | | rejects | changes the body
            models: { routes: [{ model: m, to: u }] }        | | request-headers: { set: { Authorization: literal } }                      | warns   | to all its providers
            mcp: {}                                          | decompress: {}                                                            | | accepts |
            """)
    @NeedsFeature(MODELS)
    void soItIsWithModelsAndMcp(String first, String second, String route, String verdict, String message) {
        aWriteAfterAJudgementIsRejected(first, second, route, verdict, message);
    }

    @Test
    void aStoredRevisionWithAConflictOpensAndCanBeChangedButGetsNoNewOne() {
        String stored = document(
                "rate-limit: { key: \"header:X-Team\", rate: 1/s }",
                "hsts: {}",
                "request-headers: { set: { X-Team: red } }");
        Function<String, Configuration> read = text -> new Configuration(
                text,
                new RevisionReader().read(text, "main", GatewayConfig.EMPTY).orThrow());
        GatewayConfig live = read.apply(stored).document();

        assertThat(Warnings.of(live)).anyMatch(line -> line.contains("sets the header X-Team"));
        StoredMistakes.requireNoNew(live, read.apply(stored.replace("1/s", "2/s")), "main");
        assertThatThrownBy(
                        () -> StoredMistakes.requireNoNew(live, read.apply(stored.replace("X-Team", "X-Org")), "main"))
                .hasMessageStartingWith("main:7:")
                .hasMessageContaining("sets the header X-Org");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "[https://a.test, https://b.test] | {}                     | consumer                | true",
                "['https://*.test']               | {}                     | consumer                | true",
                "[https://a.test]                 | {}                     | consumer                | false",
                "[https://a.test, https://b.test] | { per-issuer: true }   | consumer                | false",
                "[https://a.test, https://b.test] | { per-issuer: false }  | consumer                | false",
                "[https://a.test, https://b.test] | { required: true }     | consumer                | false",
                "[https://a.test, https://b.test] | {}                     | ['claim:iss', consumer] | false"
            })
    void subjectsOfSeveralIssuersShareACountOnlyInAStoredRevision(
            String issuers, String consumer, String key, boolean shared) {
        String text = """
                weir: 1
                policies:
                  - { name: two, authenticate: { any-of: [{ jwt: { issuer: %s, jwks: "https://a.test/k", consumer: %s } }] } }
                  - { name: each, rate-limit: { key: %s, rate: 1/s } }
                routes: [{ name: r, policies: [two, each], respond: { status: 200 } }]
                """.formatted(issuers, consumer, key);

        GatewayConfig stored = ConfigReader.readTolerantly(text, "weir.yaml").orThrow();

        assertThat(ConfigReader.read(text, "weir.yaml").mistakes()).hasSize(shared ? 1 : 0);
        assertThat(Warnings.of(stored).toString().contains("share the counts of \"each\""))
                .isEqualTo(shared);
        assertThat(stored.closed()).isEmpty();
        assertThat(ConfigReader.readBeforeUpdate(text, "weir.yaml").mistakes()).isEmpty();
    }
}
