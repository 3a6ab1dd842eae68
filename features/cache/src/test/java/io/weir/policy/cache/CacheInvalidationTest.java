package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.CacheScripts;
import io.weir.node.testkit.NoLeaks;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What unsafe methods do to what is stored (RFC 9111 §4.4). */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheInvalidationTest {
    private static CacheScripts scripts;

    @BeforeAll
    static void start() {
        scripts = new CacheScripts("");
    }

    @AfterAll
    static void stop() {
        scripts.close();
    }

    @ParameterizedTest(name = "{0} answered {1}: {2}; {3}")
    @CsvSource(delimiter = '|', textBlock = """
            POST    | 200 | true  | §4.4 a method that is unsafe
            PUT     | 204 | true  | §4.4 a method that is unsafe
            DELETE  | 200 | true  | §4.4 a method that is unsafe
            PATCH   | 200 | true  | §4.4 a method that is unsafe
            FOO     | 200 | true  | §4.4 a method of which nothing is known
            POST    | 303 | true  | §4.4 a redirect is no error
            POST    | 404 | false | §4.4 an error has changed nothing
            PATCH   | 500 | false | §4.4 an error has changed nothing
            OPTIONS | 200 | false | §4.4 a method that is safe
            """)
    void whatAMethodInvalidates(String method, int status, boolean dropped, String rule) {
        CacheScripts.Script script =
                scripts.script("Cache-Control: max-age=60", status + " X: 1", "Cache-Control: max-age=60");
        script.ask("");
        assertThat(script.ask(method + " Content-Length: 0").status())
                .as("§4: it is the backend's to answer")
                .isEqualTo(status);
        script.ask("");

        assertThat(script.asked()).as(rule).hasSize(dropped ? 3 : 2);
    }

    /** Only what is of the same origin. */
    @ParameterizedTest(name = "{0}: {1}; {2}")
    @CsvSource(delimiter = '|', textBlock = """
            Location: PATH                                  | true  | §4.4 what Location names
            Location: http://example.com{PATH}              | true  | §4.4 what Location names
            Location: //example.com{PATH}                   | true  | §4.4 what Location names
            Location: http://EXAMPLE.com:80{PATH}           | true  | RFC 9110 §4.2.3 however the same origin is written
            Content-Location: PATH                          | true  | §4.4 what Content-Location names
            Location: https://example.com{PATH}             | false | §4.4 not of another scheme
            Location: http://example.com:8080{PATH}         | false | §4.4 not of another port
            Location: http://other.example{PATH}            | false | §4.4 not of another host
            Location: http://example.com@other.example{PATH} | false | §4.4 not of another host
            Content-Location: http://other.example{PATH}    | false | §4.4 not of another host
            Location: http://[{PATH}                        | false | §4.4 not what is malformed
            Link: <PATH>                                    | false | §4.4 not what other fields name
            """)
    void whatAResponseNamesIsInvalidatedAsWell(String field, boolean dropped, String rule) {
        CacheScripts.Script named = scripts.script("Cache-Control: max-age=60");
        CacheScripts.Script posted =
                scripts.script("201 " + field.replace("{PATH}", named.path()).replace("PATH", named.path()));
        named.ask("");
        posted.ask("POST Content-Length: 0");
        named.ask("");

        assertThat(named.asked()).as(rule).hasSize(dropped ? 2 : 1);
    }

    @ParameterizedTest
    @CsvSource({"/NAME?f=a|b", "NAME?f=a|b#top", "./x/../NAME?f=a|b", "/%73cript-NUMBER?f=a|b"})
    void aLocationIsReadAsARequestIs(String location) {
        CacheScripts.Script named = scripts.script("Cache-Control: max-age=60");
        String name = named.path().substring(1);
        CacheScripts.Script posted = scripts.script(
                "201 Location: " + location.replace("NAME", name).replace("NUMBER", name.replace("script-", "")));
        named.ask("", "?f=a|b");

        posted.ask("POST Content-Length: 0", "?g={1}");
        named.ask("", "?f=a|b");

        assertThat(named.asked()).hasSize(2);
    }

    @Test
    void allVariantsAreInvalidated() {
        String varied = "Cache-Control: max-age=60 ;; Vary: X";
        CacheScripts.Script script = scripts.script(varied, varied, "201 X: 1", varied);
        script.ask("X: 1");
        script.ask("X: 2");
        script.ask("POST Content-Length: 0");
        script.ask("X: 1");
        script.ask("X: 2");

        assertThat(script.asked()).hasSize(5);
    }
}
