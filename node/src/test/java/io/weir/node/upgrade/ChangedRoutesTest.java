package io.weir.node.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangedRoutesTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "policies: [token]                               | until audience names it",
                "policies: [listed]                              | blank address list",
                "path-rewrite: { prefix: /, replacement: /base } | keeps its final slash"
            })
    void onlyTheRoutesThatChangeAreNamed(String fields, String change) {
        List<String> lines = ChangedRoutes.of(
                ConfigReader.read("""
                        weir: 1
                        upstreams: [{ name: a, endpoints: ["10.0.0.1:80"] }, { name: b, endpoints: ["10.0.0.2:80"] }]
                        policies:
                          - { name: token, authenticate: { any-of: [{ jwt: { issuer: "https://id.example.com" } }] } }
                          - { name: listed, address: { deny: ["file:/etc/weir/denied"] } }
                        routes:
                          - { name: same, match: { hosts: [a.example.com] }, to: a }
                          - { name: changed, match: { hosts: [b.example.com] }, to: b, %s }
                        """.formatted(fields), "weir.yaml").orThrow());

        assertThat(lines)
                .allMatch(line -> line.startsWith("route \"changed\": "))
                .anyMatch(line -> line.contains(change));
    }
}
