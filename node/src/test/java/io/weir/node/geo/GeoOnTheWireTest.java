package io.weir.node.geo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.config.model.GatewayConfig;
import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.RevisionReader;
import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Countries and ASNs together with other features. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class GeoOnTheWireTest {
    private static final String COUNTRIES =
            "\"file:../features/geo/src/test/resources/mmdb/GeoLite2-Country-Test.mmdb\"";
    private static final String BOTH = COUNTRIES + ", " + COUNTRIES.replace("Country", "ASN");

    /** In GB without an ASN, in SE with the ASN 29518, and unknown. */
    private static final List<String> CLIENTS = List.of("81.2.69.142", "89.160.20.112", "10.0.0.1");

    private final TestBackend backend = TestBackend.answering(
            request -> TestBackend.ok(request.values("X-Geo").toString())
                    .replaceFirst("\r\n", "\r\nCache-Control: max-age=60\r\n"));

    @AfterEach
    void close() {
        backend.close();
    }

    private String document(String policy, String databases) {
        return Documents.to(backend)
                .listener("trusted: [127.0.0.1]")
                .more("""
    - { name: r, match: { path: /r }, policies: [p], to: backend }
    - { name: cached, match: { path: /cached }, policies: [p, store], to: backend }
  policies: [{ name: p, %s }, { name: store, cache: { memory: 1MiB } }]
  """.formatted(policy)
                        + (databases.isEmpty() ? "" : "defaults: { geo: { databases: [" + databases + "] } }\n"))
                .toString();
    }

    private static String responses(WireClient wire, String path) {
        return CLIENTS.stream()
                .map(client -> wire.get(path, "X-Geo: US\r\nX-Forwarded-For: " + client + "\r\n"))
                .map(response -> response.status() == 200 ? response.body() : String.valueOf(response.status()))
                .collect(Collectors.joining(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
                    address: { deny: [country:gb, country:NO] }                             ; 403 [US] [US]
                    address: { allow: [asn:AS29518] }                                       ; 403 [US] 403
                    address: { allow: [country:SE, country:unknown], deny: [asn:29518] }    ; 403 403 [US]
                    authorize: { cel: "client.country == '' || client.asn == 29518" } ; 403 [US] [US]
                    rewrite: { request: { headers: { set: { X-Geo: "{client.country}" } } } } ; [GB] [SE] []
                    rewrite: { request: { headers: { set: { X-Geo: "{client.asn|0}" } } } } ; [0] [29518] [0]
                    """)
    void policiesSeeEachClientOfAProxyAlsoWithACache(String policy, String expected) {
        try (TestGateway gateway = TestGateway.single(document(policy, BOTH));
                WireClient wire = gateway.client()) {
            assertThat(responses(wire, "/r")).isEqualTo(expected);
            assertThat(responses(wire, "/cached")).isEqualTo(expected);
            int forwarded = backend.requests().size();
            assertThat(responses(wire, "/cached")).isEqualTo(expected);
            assertThat(backend.requests()).hasSize(forwarded);
        }
        assertThat(mistakes(document(policy, ""))).contains("policies[0]", "there is no database");
    }

    @Test
    void routesMatchCountries() {
        String document = document("address: { deny: [0.0.0.0/0] }", COUNTRIES)
                .replace("path: /r }", "path: /r, address: country:SE }")
                .replace("path: /cached }", "path: /cached, not: { address: [country:SE] } }");
        try (TestGateway gateway = TestGateway.single(document);
                WireClient wire = gateway.client()) {
            assertThat(responses(wire, "/r")).isEqualTo("[US] 403 [US]");
            assertThat(responses(wire, "/cached")).isEqualTo("403 [US] 403");
            assertThatThrownBy(() -> gateway.change(document.replace("country:SE", "asn:1")))
                    .hasMessageContaining("expected also an ASN database");
        }
    }

    @Test
    void theFirstUseOfACountryIsNoChangeOfTheDefaults() {
        List<GatewayConfig.Defaults> defaults = Stream.of("10.0.0.1", "country:SE")
                .map(entry -> ConfigReader.read(document("address: { deny: [" + entry + "] }", BOTH), "weir.yaml")
                        .document()
                        .orElseThrow()
                        .defaults()
                        .asWritten())
                .toList();
        assertThat(defaults.get(1)).isEqualTo(defaults.get(0));
    }

    private static String mistakes(String document) {
        return ConfigReader.read(document, "weir.yaml").mistakes().toString();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
                    address: { deny: [country:UK] }                  ; did you mean "GB"
                    address: { deny: [country:Germany] }             ; did you mean "DE"
                    address: { deny: [NO] }                          ; such as country:DE
                    address: { deny: [asn:4294967296] }              ; asn:NUMBER
                    address: { deny: ["file:a"], refresh: 1m }       ; has no effect without a URL
                    rate-limit: { key: country, rate: 1/s }          ; there is no database
                    rate-limit: { key: [route, asn], rate: 1/s }     ; there is no database
                    """)
    void explainsMistakes(String policy, String expected) {
        assertThat(mistakes(document(policy, ""))).contains(expected);
    }

    @Test
    void anUnchangedPolicyOfALargeConfigurationStillNeedsItsDatabase() {
        String large = "weir: 1\npolicies:\n"
                + IntStream.range(0, 300)
                        .mapToObj(i -> "  - { name: p" + i + ", address: { deny: ["
                                + (i == 150 ? "country:SE" : "10.0.0.1") + "] } }\n")
                        .collect(Collectors.joining());
        RevisionReader reader = new RevisionReader();
        GatewayConfig live = reader.read(
                        large + "defaults: { geo: { databases: [\"file:a\"] } }\n", "weir.yaml", GatewayConfig.EMPTY)
                .document()
                .orElseThrow();
        assertThat(reader.read(large, "weir.yaml", live).mistakes().toString())
                .contains("policies[150]", "there is no database");
    }
}
