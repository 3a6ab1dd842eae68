package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ParseResult.Mistake;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What was renamed can still be written as before. */
class EarlierNamesTest {
    private static final String TEXT = """
            weir: 1
            listeners: [ { name: main, address: "127.0.0.1:80" } ]
            upstreams:
              - name: a
                endpoints: [ "127.0.0.1:81" ]
                sticky: { key: "header:X" }
                health: { panic-threshold: 30% }
            policies:
              - { name: limit, rate-limit: { key: address, rate: 1/s, on-owner-unavailable: allow } }
              - { name: who, authenticate: { any-of: [ api-key: { header: X-Key } ], failure-limit: off } }
              - { name: forms, transform: { response: { formats: [ application/json ], from: application/xml } } }
            apis:
              - name: api
                path: /api
                versioning: { by: path }
                versions: [ { name: v1, to: a, path-rewrite: { strip-prefix: /api } } ]
            routes:
              - name: all
                match: { path: /x/** }
                policies: [ limit, who, forms ]
                path-rewrite: { strip-prefix: /x }
                to: a
            """;

    @ParameterizedTest
    @CsvSource({
        "'{ key: \"header', '{ learned: \"header'",
        "panic-threshold, panic",
        "on-owner-unavailable: allow, when-owner-lost: admit",
        "failure-limit, guessing",
        "formats:, offer:",
        "path-rewrite, rewrite",
    })
    void meansTheSame(String now, String earlier) {
        assertThat(TEXT).contains(now);
        assertThat(ConfigReader.read(TEXT.replace(now, earlier), "t.yaml").orThrow())
                .isEqualTo(ConfigReader.read(TEXT, "t.yaml").orThrow());
    }

    @Test
    void bothNamesAreOneTooMany() {
        String both = TEXT.replace("panic-threshold: 30%", "panic-threshold: 30%, panic: 40%");
        assertThat(ConfigReader.read(both, "t.yaml").mistakes())
                .singleElement()
                .hasToString(
                        "t.yaml:7:37: upstreams[0].health.panic: is also set as panic-threshold, its new name (expected one of the two names)");
    }

    @Test
    void aMistakeNamesTheFieldAsItIsWritten() {
        String wrong = TEXT.replace("panic-threshold: 30%", "panic: many");
        assertThat(ConfigReader.read(wrong, "t.yaml").mistakes())
                .singleElement()
                .extracting(Mistake::path)
                .isEqualTo("upstreams[0].health.panic");
    }
}
