package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.OwnKinds;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OwnKinds.class)
class AmbiguityWarningsTest {
    private static final String KEY = "api-keys: [{ sha256: " + "a".repeat(64) + " }]";

    private static List<String> warnings(String text) {
        return Warnings.of(ConfigReader.read("weir: 1\n" + text, "w.yaml").orThrow());
    }

    private static String tokens(String jwt, String consumer) {
        return """
                policies: [{ name: in, authenticate: { any-of: [{ jwt: { issuer: "https://id"%s } }] } }]
                routes: [{ name: r, policies: [in], respond: { status: 200 } }]
                consumers: [{ name: acme, %s }]
                """.formatted(jwt, consumer);
    }

    @Test
    void aConsumerWhoseNameATokenCanHaveIsTold() {
        assertThat(warnings(tokens("", KEY)))
                .singleElement()
                .asString()
                .contains("policy \"in\": a token whose sub is \"acme\" is treated as that consumer")
                .contains("by-name: false");
        assertThat(warnings(tokens(", consumer: { by-name: false }", KEY))).isEmpty();
        assertThat(warnings(tokens("", "groups: [gold]")))
                .as("meant by its name")
                .isEmpty();
        assertThat(warnings(tokens("", KEY + ", jwt: [{ issuer: \"https://id\", subject: a7 }]")))
                .isEmpty();
    }

    private static String routes(String paths, String one, String two) {
        return """
                upstreams: [{ name: b, endpoints: ["127.0.0.1:1"]%s }]
                policies: [{ name: office, address: { allow: [10.0.0.0/8] } }]
                routes:
                  - { name: one, match: { path: "%s" }, to: b, policies: [office] }
                  - { name: two, match: { path: "%s" }, to: b }
                """.formatted(paths, one, two);
    }

    @Test
    void routesForWhatABackendMayTakeForOnePathAreTold() {
        assertThat(warnings(routes("", "/Docs/**", "/docs/**")))
                .singleElement()
                .asString()
                .contains("routes \"one\" and \"two\" have different policies");
        assertThat(warnings(routes("", "/docs", "/docs/")))
                .satisfiesExactly(
                        line -> assertThat(line).contains("have different policies"),
                        line -> assertThat(line).contains("write /docs/**"));
        assertThat(warnings(routes(", paths: { case: sensitive }", "/Docs/**", "/docs/**")))
                .isEmpty();
        assertThat(warnings(routes("", "/docs", "/docs/**"))).isEmpty();
    }

    @Test
    void warnsOfCredentialsThatAreOnlyPlaceholders() {
        assertThat(
                        warnings(
                                "routes: [{ name: r, policies: [h], respond: { status: 200 } }]\npolicies: [{ name: h, headers: { request: { set: { Authorization: 'Bearer env:T' }, add: { X-Key: hidden, X-Mode: plain } } } }]"))
                .satisfiesExactly(
                        first -> assertThat(first).contains("Authorization is sent literally", "{ from: "),
                        second -> assertThat(second).contains("X-Key", "viewer's copy"));
    }
}
