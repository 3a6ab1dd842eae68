package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.auth.StripOtherCredentialsFilter.HostCredentials;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostCredentialsTest {
    private static final HostCredentials POLICIES =
            new HostCredentials(ConfigReader.read("""
                    weir: 1
                    listeners: [{ name: public, address: "127.0.0.1:0" }]
                    upstreams: [{ name: b, endpoints: ["127.0.0.1:1"] }]
                    policies:
                      - { name: shop, authenticate: { any-of: [{ basic: {} }] } }
                      - { name: all, authenticate: { any-of: [{ basic: {} }] } }
                      - { name: api, authenticate: { any-of: [{ basic: {} }] } }
                      - { name: fields, headers: { request: { remove: [X-A] } } }
                    routes:
                      - { name: a, match: { hosts: [shop.example.com], path: "/**" }, to: b, policies: [shop, fields] }
                      - { name: b, match: { hosts: ["*.example.com"], path: "/b/**" }, to: b, policies: [all] }
                    apis:
                      - name: c
                        hosts: [api.example.org]
                        path: /c
                        versions: [{ name: v1, to: b, policies: [api], default: true }]
                    """, "test").orThrow());

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "SHOP.example.com, shop all",
        "other.example.com, all",
        "a.b.example.com, all",
        "example.com, ''",
        "*.shop.example.com, all",
        "*.example.com, shop all",
        "*.com, shop all",
        "api.example.org, api",
        "*.org, api",
        "'', shop all api",
    })
    void aHostHasThePoliciesOfAllThatTakeItsRequests(String host, String policies) {
        List<String> hosts = host.isEmpty() ? List.of() : List.of(host);
        assertThat(POLICIES.policies(hosts))
                .containsExactlyInAnyOrderElementsOf(Stream.of(policies.split(" "))
                        .filter(name -> !name.isEmpty())
                        .toList());
    }
}
