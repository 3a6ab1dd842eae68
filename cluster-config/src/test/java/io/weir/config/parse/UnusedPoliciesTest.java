package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnusedPoliciesTest {
    private static List<String> check(String rest) {
        String text = """
                weir: 1
                upstreams: [{ name: app, endpoints: ["127.0.0.1:3000"] }]
                policies:
                  - { name: closed, maintenance: {} }
                """ + rest;
        return ConfigChecker.lines(ConfigReader.read(text, "weir.yaml"), "weir.yaml");
    }

    @Test
    void aPolicyThatNothingUsesIsNamedWithItsLine() {
        assertThat(check("routes: [{ name: all, to: app }]"))
                .last()
                .asString()
                .startsWith("weir.yaml:4:")
                .contains("warning: policy \"closed\" has no effect");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "routes: [{ name: all, policies: [closed], to: app }]",
                "listeners: [{ name: public, address: '127.0.0.1:80', policies: [closed] }]",
                "apis: [{ name: a, path: /a, versioning: { by: path }, policies: [closed], versions: [{ name: v1, to: app }] }]",
                "apis: [{ name: a, path: /a, versioning: { by: path }, versions: [{ name: v1, to: app, policies: [closed] }] }]",
                "defaults: { parts: [{ name: shop, hosts: [shop.example.com], policies: [closed] }] }"
            })
    void anyUseCounts(String use) {
        assertThat(check(use)).singleElement().asString().contains("valid");
    }
}
