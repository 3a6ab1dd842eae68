package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SiteAndSplitMistakesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sites: [{ name: a }, { name: b }]                       | to: u | sites[1].hosts: is missing, but site "a"
            sites: [{ name: a, hosts: [x] }, { name: b, hosts: [x] }] | to: u | sites[1].hosts: has x, which belongs to site "a"
            sites: [{ name: a, certificates: [c] }]                 | to: u | not among the listener's certificates
            tls: { certificates: [c] }, passthrough: { x: u }, sites: [{ name: a, hosts: [x] }] | to: u | belongs to passthrough
            passthrough: { x: u }                                   | to: u | passthrough: needs a listener for HTTPS
            tls: { certificates: [c] }, passthrough: { x: v }       | to: u | passthrough.x: there is no upstream "v"
            tcp: { to: [{ upstream: u, weight: 0 }] }               | respond: {} | tcp.to: has no target with a weight above 0
            sites: [{ name: a }] | to: u, match: { not: { sites: [b] } }               | there is no site "b"
            sites: [{ name: a }] | to: u, match: { not: {} }                           | match.not: excludes every request
            sites: [{ name: a }] | to: u, match: { strict-methods: true }              | has no effect without methods
            sites: [{ name: a }] | to: u, match: { query: [{ name: a, any: true }] }   | any: has no effect without a value
            sites: [{ name: a }] | to: u, match: { path: { exact: /a, prefix: /a } }   | has more than one form
            sites: [{ name: a }] | to: [{ upstream: u, respond: {} }]                  | to[0]: has more than one action
            sites: [{ name: a }] | to: [{ respond: {}, host: h }]                      | to[0].host: has no effect without an upstream
            sites: [{ name: a }] | to: [{ upstream: v, host: h }]                      | there is no upstream "v"
            sites: [{ name: a }] | to: [{ upstream: u, host: h }], split-by: address   | split-by: cannot be combined
            sites: [{ name: a }] | respond: {}, host: h                                | host: has no effect without an upstream
            sites: [{ name: a }] | redirect: { location: /a, port: 1 }                 | port: cannot be combined with location
            sites: [{ name: a }] | redirect: { prefix: /a, replacement: /b }           | prefix: is not a prefix of the path /**
            sites: [{ name: a }] | redirect: { location: "/{request.id}" }             | uses {request.id}
            """)
    void namesPlaceAndCause(String listener, String route, String message) {
        String text = """
                weir: 1
                certificates: [{ name: c, uploaded: true }]
                upstreams: [{ name: u, endpoints: [] }]
                listeners: [{ name: l, address: "127.0.0.1:0", %s }]
                routes: [{ name: r, %s }]
                """.formatted(listener, route);

        assertThatThrownBy(() -> ConfigReader.read(text, "t.yaml").orThrow()).hasMessageContaining(message);
    }

    @Test
    void viewersSeeNoCredentialsInConditionsOrItems() {
        String text = """
                weir: 1
                routes:
                  - name: r
                    match: { not: { headers: [{ name: X-Token, value: s3cret, any: true }, { name: X-Beta, value: s3cret }] } }
                    to: [{ upstream: u, request-headers: { set: { Authorization: s3cret } } }]
                """;

        assertThat(ConfigText.json(text, ConfigText.Secrets.HIDDEN))
                .contains("X-Beta")
                .doesNotContain("s3cret");
    }
}
