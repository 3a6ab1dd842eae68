package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.CacheScripts;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("wire")
final class CacheBypassTest {
    private static CacheScripts scripts;

    @BeforeAll
    static void start() {
        scripts = new CacheScripts(
                ", status-header: X-Cache, key: { query: [id] }, bypass: { cookies: [sid, in_*], headers: [X-Fresh], query: [fresh] }");
    }

    @AfterAll
    static void stop() {
        scripts.close();
    }

    private static String outcome(WireMessage response) {
        return response.values("X-Cache") + " " + response.body();
    }

    @ParameterizedTest
    @ValueSource(strings = {"Cookie: a=1; sid=ann", "Cookie: in_7=ann", "X-Fresh: 1"})
    void neitherUsesNorFillsTheCache(String header) {
        CacheScripts.Script script = scripts.script("Cache-Control: max-age=60 ;; X-Cache: backend");

        assertThat(outcome(script.ask(header))).isEqualTo("[BYPASS] body-1");
        assertThat(outcome(script.ask(""))).isEqualTo("[MISS] body-2");
        assertThat(outcome(script.ask(header))).isEqualTo("[BYPASS] body-3");
        assertThat(outcome(script.ask("Cookie: side=1"))).isEqualTo("[HIT] body-2");
    }

    @Test
    void aParameterOutsideTheKeyBypassesAndIsForwarded() {
        try (WireClient client = scripts.gateway().client()) {
            assertThat(client.get("/other?fresh").cacheStatus()).isEqualTo("weir; fwd=bypass; detail=rule");
            assertThat(scripts.backend().requests())
                    .extracting(WireMessage::target)
                    .contains("/other?fresh");
        }
    }

    @Test
    void theFirstHeaderOfARequestCanBypass() {
        CacheScripts.Script script = scripts.script("Cache-Control: max-age=60");
        assertThat(outcome(script.ask("X-Fresh: 1 ;; Host: example.com"))).isEqualTo("[BYPASS] body-1");
    }

    @Test
    void aRangeInAnotherUnitReachesTheBackend() {
        CacheScripts.Script script = scripts.script("Cache-Control: max-age=60");
        script.ask("");

        assertThat(outcome(script.ask("Range: items=10-19"))).isEqualTo("[BYPASS] body-2");
        assertThat(script.asked().get(1).field("Range")).contains("items=10-19");
        assertThat(outcome(script.ask(""))).isEqualTo("[HIT] body-1");
    }
}
