package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.CacheScripts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.WireMessage;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a cache policy can say, over real sockets. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheOptionsTest {
    @ParameterizedTest(name = "[{0}] {1} then {2}: {3} requests; {4}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            negative: 30s    | 404                                  |               | 1 | §4.2.2 an error of which the policy says how long it holds
            negative: 30s    | 410                                  |               | 1 | §4.2.2 an error of which the policy says how long it holds
            negative: 30s    | 501                                  |               | 1 | §4.2.2 an error of which the policy says how long it holds
            negative: 30s    | 500                                  |               | 2 | §4.2.2 but not a failure
            negative: 30s    | 403                                  |               | 2 | §4.2.2 nor what depends on who asks
            negative: 30s    | 404 Cache-Control: no-store          |               | 2 | §5.2.2.5 whatever the policy says
            negative: 30s    | 404 Cache-Control: max-age=0         |               | 2 | §5.2.2.1 whatever the policy says
            negative: 30s    | 404 Set-Cookie: a=b                  |               | 2 | §7.3 a cookie is somebody's
            negative: 30s    | 200 X: 1                             |               | 2 | §4.2.2 only errors
            client-no-cache: ignore | 200 Cache-Control: max-age=60 | Cache-Control: no-cache  | 1 | a forced reload
            client-no-cache: ignore | 200 Cache-Control: max-age=60 | Cache-Control: max-age=0 | 1 | a reload
            client-no-cache: ignore | 200 Cache-Control: max-age=60 | Pragma: no-cache         | 1 | an old client
            client-no-cache: honor  | 200 Cache-Control: max-age=60 | Cache-Control: no-cache  | 2 | §5.2.1.4 the default
            heuristic: 0     | 200 Last-Modified: {-90000}          |               | 2 | §4.2.2 a policy without a heuristic
            heuristic: 10s   | 200 Last-Modified: {-90000}          |               | 1 | §4.2.2 a heuristic
            'key: { cookies: [theme] }' | 200 Cache-Control: max-age=60 | Cookie: theme=dark     | 2 | §2 a cookie that is of the key
            'key: { cookies: [theme] }' | 200 Cache-Control: max-age=60 | Cookie: a=b; other=dark | 1 | §2 one that is not
            'key: { headers: [X-Tenant] }' | 200 Cache-Control: max-age=60 | X-Tenant: t        | 2 | §2 a field that is of the key
            'key: { headers: [X-Tenant] }' | 200 Cache-Control: max-age=60 | X-Other: t         | 1 | §2 one that is not
            'key: { headers: [X-Host] }'   | 200 Cache-Control: max-age=60 | X-Host: t          | 2 | §2 a field that is of the key
            """)
    void options(String option, String response, String second, int asked, String reason) {
        try (CacheScripts scripts = new CacheScripts(", " + option.replace("'", ""))) {
            CacheScripts.Script script = scripts.script(response);
            script.ask("");
            script.ask(second == null ? "" : second);
            script.ask("");

            assertThat(script.asked()).as(reason).hasSize(second == null && asked == 2 ? 3 : asked);
        }
    }

    @Test
    void aCookieThatCountsKeepsAnswersApart() {
        try (CacheScripts scripts = new CacheScripts(", key: { cookies: [theme] }")) {
            CacheScripts.Script script = scripts.script("Cache-Control: max-age=60");
            String dark = script.ask("Cookie: theme=dark; x=1").body();
            String light = script.ask("Cookie: theme=light").body();

            assertThat(script.ask("Cookie: x=2; theme=dark").body()).isEqualTo(dark);
            assertThat(script.ask("Cookie: theme=light").body())
                    .isEqualTo(light)
                    .isNotEqualTo(dark);
            assertThat(script.asked()).hasSize(2);
        }
    }

    @Test
    void tagsReachClientsUnlessTheyAreStripped() {
        String response = "Cache-Control: max-age=60 ;; Cache-Tag: a, b ;; Surrogate-Key: c";
        for (boolean strips : List.of(true, false)) {
            try (CacheScripts scripts = new CacheScripts(", strip-tags: " + strips)) {
                CacheScripts.Script script = scripts.script(response);
                for (WireMessage message : List.of(script.ask(""), script.ask(""))) {
                    assertThat(message.field("Cache-Tag").isEmpty()).isEqualTo(strips);
                    assertThat(message.field("Surrogate-Key").isEmpty()).isEqualTo(strips);
                }
                assertThat(script.asked()).hasSize(1);
            }
        }
    }

    @Test
    void sortedQueriesShareAResponseAndIgnoredParametersAreNotForwarded() {
        try (CacheScripts scripts = new CacheScripts(", key: { sort-query: true, ignore-query: [utm_*, gclid] }")) {
            CacheScripts.Script script = scripts.script("Cache-Control: max-age=60");
            script.ask("", "?b=1&utm_source=x&a=1&a=2");
            script.ask("", "?a=1&a=2&gclid=7&b=1");
            assertThat(script.asked()).hasSize(1);
            assertThat(script.asked().getFirst().target()).endsWith("?b=1&a=1&a=2");
            script.ask("", "?a=2&a=1&b=1");
            assertThat(script.asked()).hasSize(2);
        }
    }
}
