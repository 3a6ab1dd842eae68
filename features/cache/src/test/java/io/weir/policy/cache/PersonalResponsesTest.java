package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.CacheScripts;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests with cookies or other credentials that only the backend understands. */
@Tag("wire")
final class PersonalResponsesTest {
    private static final String OLD = "Last-Modified: {-90000}";
    private static CacheScripts scripts;

    @BeforeAll
    static void start() {
        scripts = new CacheScripts(", negative: 1m, bypass: { cookies: [admin] },"
                + " key: { cookies: [theme], ignore-cookies: [_ga*, the*], headers: [X-Tenant-Token] }");
    }

    @AfterAll
    static void stop() {
        scripts.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Cookie: sid=ann             | OLD                                                | Cookie: sid=bob
            Cookie: sid=ann             | OLD                                                | ''
            Cookie: sid=ann             | OLD                                                | Cookie: sid=ann
            Cookie: ann                 | OLD                                                | ''
            Cookie: sid=ann             | OLD ;; Content-Type: image/png                     | ''
            Cookie: sid=ann             | ETag: "1"                                          | ''
            Cookie: sid=ann             | ETag: "1" ;; Cache-Control: no-cache               | ''
            Cookie: sid=ann             | ETag: "1" ;; Cache-Control: no-cache, max-age=60   | ''
            Cookie: sid=ann             | ETag: "1" ;; Cache-Control: max-age=0              | Cache-Control: max-stale
            Cookie: sid=ann             | ETag: "1" ;; Cache-Control: public, max-age=0      | Cache-Control: max-stale
            Cookie: sid=ann             | OLD ;; Expires: 0                                  | Cache-Control: max-stale
            Cookie: sid=ann             | Cache-Control: stale-while-revalidate=60           | ''
            Cookie: sid=ann             | 404                                                | ''
            Cookie: theme=a; sid=ann    | OLD                                                | Cookie: theme=a
            Cookie: theme=a; theme=ann  | OLD                                                | Cookie: theme=a
            X-Api-Key: ann              | OLD                                                | ''
            X_Auth_Token: ann           | OLD ;; Vary: Cookie                                | ''
            Authorization: ann          | OLD ;; Cache-Control: must-revalidate              | ''
            ''                          | OLD ;; Content-Type: text/html                     | Cookie: sid=ann
            ''                          | ETag: "1"                                          | Cookie: sid=ann
            ''                          | 404                                                | Cookie: sid=ann
            ''                          | 404 OLD ;; Content-Type: image/png                 | Cookie: sid=ann
            ''                          | OLD ;; Content-Type: image/png ;; Age: 700         | Cookie: sid=ann
            ''                          | OLD                                                | X-Api-Key: ann
            """)
    void theSecondRequestGetsItsOwnResponse(String first, String response, String second) {
        CacheScripts.Script script = scripts.script(response.replace("OLD", OLD));
        script.ask(first);

        assertThat(script.ask(second).body()).isEqualTo("body-2");
        assertThat(script.asked().get(1).field("If-None-Match")).isEmpty();
        assertThat(script.asked().get(1).field("If-Modified-Since")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Cookie: sid=ann             | Cache-Control: max-age=60                          | ''
            Cookie: sid=ann             | CDN-Cache-Control: max-age=60                      | Cookie: sid=bob
            Cookie: sid=ann             | Expires: {+600}                                    | Cookie: sid=bob
            Cookie: sid=ann             | OLD ;; Cache-Control: public                       | Cookie: sid=bob
            Cookie: sid=ann             | OLD ;; Vary: Cookie                                | Cookie: sid=ann
            Cookie: theme=a; _ga=1      | OLD                                                | Cookie: _ga_x=2; theme=a
            Cookie: _ga=1               | OLD                                                | ''
            X-Tenant-Token: a           | OLD                                                | X-Tenant-Token: a
            ''                          | Cache-Control: max-age=60                          | Cookie: sid=ann
            ''                          | OLD ;; Content-Type: text/css; charset=utf-8       | Cookie: sid=ann
            ''                          | OLD ;; Content-Type: image/png                     | Cookie: sid=ann
            """)
    void theSecondRequestIsAHit(String first, String response, String second) {
        CacheScripts.Script script = scripts.script(response.replace("OLD", OLD));
        script.ask(first);

        assertThat(script.ask(second).cacheStatus()).startsWith("weir; hit");
    }

    @Test
    void aUserLeavesTheResponseOfVisitorsInPlace() {
        CacheScripts.Script script = scripts.script(OLD);
        script.ask("");

        assertThat(script.ask("Cookie: sid=ann").cacheStatus()).endsWith("detail=personal");
        assertThat(script.ask("").body()).isEqualTo("body-1");
    }

    @Test
    void ignoredCookiesReachTheBackendOnlyInABypass() {
        CacheScripts.Script script = scripts.script(OLD);
        script.ask("Cookie: _ga=1; theme=a; then=1; sid=ann");
        script.ask("Cookie: _ga=1; admin=1");

        assertThat(script.asked())
                .extracting(request -> request.field("Cookie").orElse(""))
                .containsExactly("theme=a; sid=ann", "_ga=1; admin=1");
    }
}
