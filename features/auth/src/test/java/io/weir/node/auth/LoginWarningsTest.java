package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigChecker;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginWarningsTest {
    private static String oidc(String name, String client, String more) {
        return "  - { name: " + name + ", authenticate: { any-of: [{ oidc: { issuer: \"https://id\", client-id: "
                + client + ", client-secret: \"env:S\"" + more + " } }] } }\n";
    }

    private static List<String> warnings(String policies, String... routes) {
        String text = "weir: 1\nupstreams: [{ name: b, endpoints: [\"127.0.0.1:1\"] }]\npolicies:\n" + policies
                + "routes:\n  - { " + String.join(" }\n  - { ", routes) + " }\n";
        ParseResult result = ConfigReader.read(text, "w.yaml");
        List<String> lines = ConfigChecker.lines(result, "w.yaml");
        assertThat(lines.getFirst()).startsWith("w.yaml: valid");
        return lines.subList(1, lines.size());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "everything           | to: b, policies: [a], name: r, match: { path: '/**' }",
                "the callback's route | to: b, policies: [a], name: r, match: { path: '/.weir/oidc/callback' }",
                "one host             | to: b, policies: [a], name: r, match: { hosts: [h.example], path: '/{any}/**'"
                        + " }",
            })
    void aCallbackThatIsCoveredIsWell(String what, String route) {
        assertThat(warnings(oidc("a", "one", ""), route)).as(what).isEmpty();
        assertThat(warnings(
                        oidc("a", "one", ", callback: /x/back"),
                        "to: b, policies: [a], name: r, match: { path: '/x/**' }",
                        "to: b, name: s, match: { path: '/**' }"))
                .isEmpty();
    }

    @Test
    void aCallbackThatNoRouteOfThePolicyTakesIsTold() {
        assertThat(warnings(oidc("a", "one", ""), "to: b, policies: [a], name: r, match: { path: '/account/**' }"))
                .singleElement()
                .asString()
                .startsWith(
                        "w.yaml:4:13: warning: policy \"a\", oidc: the callback /.weir/oidc/callback is matched by no route")
                .contains("`callback: /account/oidc/callback`");
        assertThat(warnings(
                        oidc("a", "one", ""),
                        "to: b, policies: [a], name: r, match: { hosts: [h.example], path: '/account/**' }",
                        "to: b, name: s, match: { path: '/**' }"))
                .singleElement()
                .asString()
                .contains("on h.example is matched by route \"s\", which does not have the policy");
    }

    @Test
    void twoClientsOnOneHostAreToldWhatTheyShare() {
        String two = oidc("a", "one", "") + oidc("c", "two", "");
        assertThat(warnings(
                        two,
                        "to: b, policies: [a], name: r, match: { path: '/**' }",
                        "to: b, policies: [c], name: s, match: { path: '/shop/**' }"))
                .hasSize(2)
                .anyMatch(line ->
                        line.startsWith("w.yaml:5:13: warning: policy \"c\"") && line.contains("cookie weir-session"))
                .anyMatch(
                        line -> line.startsWith("w.yaml:5:13: warning: policy \"c\"") && line.contains("route \"r\""));
        assertThat(warnings(
                        two,
                        "to: b, policies: [a], name: r, match: { hosts: [a.example], path: '/**' }",
                        "to: b, policies: [c], name: s, match: { hosts: [c.example], path: '/**' }"))
                .isEmpty();
        assertThat(warnings(
                        oidc("a", "one", "") + oidc("c", "two", ", callback: /shop/back, session: { cookie: c }"),
                        "to: b, policies: [a], name: r, match: { path: '/**' }",
                        "to: b, policies: [c], name: s, match: { path: '/shop/**' }"))
                .isEmpty();
    }
}
