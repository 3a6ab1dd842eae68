package io.weir.policy.requestid;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult.Mistake;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RequestIdMistakesTest {
    @ParameterizedTest
    @ValueSource(strings = {"Host", "Authorization", "Cookie", "X-Forwarded-For", "X-Consumer-Id", "Via", "a b", "-id"})
    void rejectsHeadersThatHaveAMeaning(String header) {
        assertThat(mistakes("{ header: \"" + header + "\" }"))
                .contains("policies[0].request-id.header", "such as X-Correlation-Id");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{ header: X-Request-Id }", "{ header: Correlation-ID }", "{ trust: false }", "{}"})
    void acceptsHeadersOfTheirOwn(String policy) {
        assertThat(mistakes(policy)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            headers: { request: { set: { x-trace: a } } }                                         | other
            headers: { response: { remove: [X-Trace] } }                                          | other
            rewrite: { request: { headers: { rename: { X-A: X-Trace } } } }                       | other
            authenticate: { any-of: [{ basic: {} }], forward: { X_Trace: "{consumer.name}" } }    | nothing
            authenticate: { any-of: [{ forward-auth: { url: "https://a", copy-response-headers: [X-Trace] } }] } | nothing
            headers: { request: { set: { X-Other: a } } }                                         | fine
            """)
    void rejectsAHeaderThatSomethingElseWrites(String other, String where) {
        String policies = where.equals("nothing") ? "[id]" : "[id, other]";
        String mistakes = all("""
                weir: 1
                upstreams: [{ name: u, endpoints: [a:1] }]
                policies:
                  - { name: id, request-id: { header: X-Trace } }
                  - { name: other, %s }
                routes: [{ name: r, match: { path: / }, policies: %s, to: u }]
                """.formatted(other, policies));
        if (where.equals("fine")) {
            assertThat(mistakes).isEmpty();
        } else {
            assertThat(mistakes).contains("routes[0].policies: \"id\" writes X-Trace, which something else writes");
        }
    }

    @Test
    void rejectsAHeaderThatTheRouteItselfWrites() {
        assertThat(all("""
                        weir: 1
                        upstreams: [{ name: u, endpoints: [a:1] }]
                        policies: [{ name: id, request-id: { header: X-Trace } }]
                        routes: [{ name: r, match: { path: / }, policies: [id], to: u, request-headers: { add: { X-Trace: a } } }]
                        """)).contains("writes X-Trace");
    }

    private static String mistakes(String policy) {
        return all("weir: 1\npolicies: [{ name: id, request-id: " + policy + " }]");
    }

    private static String all(String configuration) {
        return String.join(
                "\n",
                ConfigReader.read(configuration, "t.yaml").mistakes().stream()
                        .map(Mistake::toString)
                        .toList());
    }
}
