package io.weir.importers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Kong's limits of consumers and groups, as clients see them in {@code RateLimit-Policy}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("wire")
class ImportLimitsTest {
    private static final String SOURCE = """
            _format_version: "3.0"
            services:
              - { name: unused, url: "http://unused.test" }
              - name: api
                url: http://%s
                plugins: [{ name: key-auth }]
                routes:
                  - { name: free, paths: [/free] }
                  - { name: metered, paths: [/metered], plugins: [{ name: rate-limiting, config: { second: 2, minute: 10 } }] }
                  - name: advanced
                    paths: [/advanced]
                    plugins:
                      - { name: rate-limiting-advanced, config: { limit: [3], window_size: [30], enforce_consumer_groups: true, consumer_groups: [silver] } }
            plugins:
              - { name: rate-limiting, consumer: own, route: metered, config: { minute: 70 } }
            consumer_groups:
              - { name: gold, consumers: [{ username: listed }], plugins: [{ name: rate-limiting, config: { minute: 100 } }] }
              - { name: silver, plugins: [{ name: rate-limiting-advanced, config: { limit: [20], window_size: [60] } }] }
              - { name: tin, plugins: [{ name: rate-limiting, config: { minute: 7 } }] }
            consumers:
              - { username: both, keyauth_credentials: [{ key: both }], groups: [{ name: tin }, { name: gold }] }
              - { username: plain, keyauth_credentials: [{ key: plain }] }
              - { username: listed, keyauth_credentials: [{ key: listed }] }
              - { username: member, keyauth_credentials: [{ key: member }], groups: [{ name: silver }] }
              - { username: own, keyauth_credentials: [{ key: own }], groups: [{ name: gold }], plugins: [{ name: rate-limiting, config: { hour: 5 } }] }
            """;

    private TestBackend backend;
    private TestGateway gateway;

    @BeforeAll
    void start(@TempDir Path folder) throws IOException {
        backend = TestBackend.saying("open");
        Conversion result = Conversion.of(
                Conversion.Format.KONG,
                Files.writeString(folder.resolve("kong.yml"), SOURCE.formatted(backend.address())),
                ImportOptions.NONE);
        assertThat(result.outcome(List.of())).as("%s", result.report()).isEqualTo("The site will work.");
        gateway = TestGateway.start(result.yaml().replace("0.0.0.0:8000", "127.0.0.1:0"));
    }

    @AfterAll
    void stop() {
        gateway.close();
        backend.close();
    }

    @ParameterizedTest
    @CsvSource({
        "plain, /free, ''",
        "plain, /metered, q=2;w=1 q=10;w=60",
        "plain, /advanced, q=3;w=30",
        "listed, /free, q=100;w=60",
        "listed, /metered, q=100;w=60",
        "both, /free, q=100;w=60",
        "member, /free, ''",
        "member, /metered, q=2;w=1 q=10;w=60",
        "member, /advanced, q=20;w=60",
        "own, /free, q=5;w=3600",
        "own, /metered, q=70;w=60"
    })
    void theMostSpecificLimitAppliesAlone(String consumer, String path, String limits) {
        try (WireClient client = new WireClient(gateway.address("proxy"))) {
            WireMessage response = client.get(path, "apikey: " + consumer + "\r\n");

            assertThat(response.status()).isEqualTo(200);
            assertThat(response.values("RateLimit-Policy").stream()
                            .map(value -> value.replaceFirst(".*\";", ""))
                            .collect(Collectors.joining(" ")))
                    .isEqualTo(limits);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "unlimited: true | without a limit",
                "rate: 1/s, plans: [{ name: a, unlimited: true, rate: 2/s }] | cannot be combined"
            })
    void unlimitedNeedsPlansAndExcludesLimits(String fields, String mistake) {
        assertThat(ConfigReader.read(
                                "--- { weir: 1, policies: [{ name: p, rate-limit: { key: address, " + fields
                                        + " } }] }",
                                "weir.yaml")
                        .mistakes()
                        .toString())
                .contains(mistake);
    }
}
