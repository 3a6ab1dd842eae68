package io.weir.policy.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.CacheScripts;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import io.weir.policy.api.testkit.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What of a head is stored, what a confirmation changes about it, and what clients get of it (RFC 9111 §3.1, §3.2, §4.3.4, §5.1). */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheFieldsTest {
    private static CacheScripts scripts;

    @BeforeAll
    static void start() {
        scripts = new CacheScripts("");
    }

    @AfterAll
    static void stop() {
        scripts.close();
    }

    @ParameterizedTest(name = "{0}: {1}; {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            X-Unknown: 1                           | kept     | §3.1 what is unknown
            Content-Type: text/x; a="b"            | kept     | §3.1 what is known
            Link: </a>; rel=x ;; Link: </b>; rel=y | kept     | §3.1 each line, in order
            X-Empty:                               | kept     | §3.1 what is empty
            X-Raw: ü                               | kept     | §3.1 bytes beyond ASCII
            Date: {-10}                            | kept     | RFC 9110 §6.6.1 the date is that of the answer
            Cache-Control: max-age=600, x="y, z"   | kept     | §5.2 directives, for all who come behind
            CDN-Cache-Control: max-age=60          | kept     | §5.2 directives, for all who come behind
            Surrogate-Control: max-age=5           | kept     | RFC 9213 §2.2 what is for other caches
            Connection: X-Named ;; X-Named: 1      | left out | §3.1 what Connection names
            Keep-Alive: x                          | left out | §3.1 what is for the connection
            Proxy-Connection: x                    | left out | §3.1 what is for the connection
            TE: x                                  | left out | §3.1 what is for the connection
            Upgrade: x                             | left out | §3.1 what is for the connection
            Proxy-Authenticate: x                  | left out | §3.1 what is for one proxy
            Proxy-Authentication-Info: x           | left out | §3.1 what is for one proxy
            Proxy-Authorization: x                 | left out | §3.1 what is for one proxy
            """)
    void whatIsStoredOfAHead(String fields, String expected, String rule) {
        String last = fields.substring(fields.lastIndexOf(";; ") < 0 ? 0 : fields.lastIndexOf(";; ") + 3);
        String name = last.substring(0, last.indexOf(':'));
        CacheScripts.Script script =
                scripts.script(fields + (name.equals("Cache-Control") ? "" : " ;; Cache-Control: max-age=60"));
        WireMessage first = script.ask("");
        WireMessage stored = script.ask("");

        assertThat(script.asked()).as(rule).hasSize(1);
        if (expected.equals("kept")) {
            assertThat(stored.values(name)).as(rule).isNotEmpty().isEqualTo(first.values(name));
        } else {
            assertThat(stored.values(name)).as(rule).isEmpty();
        }
    }

    /** What a 304 says takes its place, the rest stays, and what says how the body's bytes are to be read is not touched. */
    @ParameterizedTest(name = "{0}: {1}, then {2}: {3}; {4}")
    @CsvSource(delimiter = '|', textBlock = """
            X-Own                   | a            | b            | b            | §3.2 what it says takes the place of what was there
            X-Own                   | a            |              | a            | §3.2 what it does not say stays
            X-Own                   |              | b            | b            | §3.2 what is new is added
            Expires                 | Thu, 01 Jan 2099 00:00:00 GMT | Fri, 02 Jan 2099 00:00:00 GMT | Fri, 02 Jan 2099 00:00:00 GMT | §3.2 what it says takes the place of what was there
            X-Frame-Options         | deny         | sameorigin   | sameorigin   | §3.2 what it says takes the place of what was there
            Content-Foo             | a            | b            | b            | §3.2 names that begin with Content are no exception
            Content-Security-Policy | a            | b            | b            | §3.2 names that begin with Content are no exception
            Content-Location        | /a           | /b           | /b           | §3.2 names that begin with Content are no exception
            Content-Type            | text/plain   | text/html    | text/html    | §3.2 names that begin with Content are no exception
            Content-Encoding        | gzip         | br           | gzip         | §3.2 how the stored bytes are coded stays
            Vary                    | X-A, X-B     | X-B          | X-A, X-B     | §3.2 the headers that selected the body stay
            Content-Length          | 6            | 10           | 6            | §3.2 Content-Length stays
            Proxy-Authenticate      |              | a            |              | §3.2 what is not stored is not taken either
            """)
    void whatAConfirmationChanges(String name, String before, String said, String after, String rule) {
        String first = before == null ? "" : " ;; " + name + ": " + before;
        String then = said == null ? "" : " ;; " + name + ": " + said;
        CacheScripts.Script script = scripts.script(
                "Cache-Control: max-age=0 ;; ETag: \"a\"" + first,
                "304 Cache-Control: max-age=60 ;; ETag: \"a\"" + then);
        script.ask("");

        assertThat(script.ask("").field(name).orElse(null)).as(rule).isEqualTo(after);
        assertThat(script.ask("").field(name).orElse(null))
                .as("%s, from the store", rule)
                .isEqualTo(after);
        assertThat(script.ask("").field("Cache-Control")).contains("max-age=60");
        assertThat(script.asked()).hasSize(2);
    }

    /** What a 304 is not about is given to the one client, as the backend says so, and dropped. */
    @ParameterizedTest(name = "{0}, then {1}: {2}; {3}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            ETag: "a"   | ETag: "a"   | renewed | §4.3.4 the strong tag that is stored
            ETag: "a"   | ETag: "b"   | dropped | §4.3.4 another strong tag
            ETag: W/"a" | ETag: "a"   | dropped | §4.3.4 a strong tag where a weak one is stored
            ETag: W/"a" | ETag: W/"a" | renewed | §4.3.4 a weak tag that corresponds
            ETag: "a"   | ETag: W/"a" | renewed | §4.3.4 a weak tag that corresponds
            ETag: W/"a" ;; Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT | ETag: "a" ;; Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT | renewed | §4.3.4 the date that is stored
            ETag: "a"   | ETag: W/"b" | dropped | §4.3.4 another weak tag
            ETag: "a"   | X-None: 1   | renewed | §4.3.4 nothing: it is about what was asked about
            Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT | Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT | renewed | §4.3.4 the date that is stored
            Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT | Last-Modified: Thu, 01 Jan 2015 00:00:01 GMT | dropped | §4.3.4 another date
            Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT | Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT ;; ETag: "a" | renewed | §4.3.4 the date that is stored
            Last-Modified: {-5} | Last-Modified: {-5} ;; ETag: "a" | dropped | §4.3.4 a strong tag where only a weak date is stored
            ETag: "a" | ETag: "a" ;; Last-Modified: Thu, 01 Jan 2015 00:00:00 GMT | renewed | §4.3.4 the strong tag that is stored
            ETag: "a" ;; Last-Modified: {-9000} | ETag: "b" ;; Last-Modified: {-9000} | dropped | RFC 9110 §13.2.2 a tag counts before a date
            """)
    void whatAConfirmationIsAbout(String stored, String said, String expected, String rule) {
        CacheScripts.Script script =
                scripts.script("Cache-Control: max-age=0 ;; " + stored, "304 Cache-Control: max-age=60 ;; " + said);
        script.ask("");
        WireMessage confirmed = script.ask("");
        script.ask("");

        if (stored.startsWith("ETag")) {
            assertThat("ETag: " + confirmed.field("ETag").orElseThrow())
                    .as(rule)
                    .isEqualTo(stored.split(" ;; ", -1)[0]);
        }
        assertThat(confirmed.status()).as(rule).isEqualTo(200);
        assertThat(confirmed.body()).as(rule).isEqualTo("body-1");
        assertThat(script.asked()).as(rule).hasSize(expected.equals("renewed") ? 2 : 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", no-cache=set-cookie"})
    void theCookieOfAConfirmationReachesOnlyItsClient(String directive) {
        for (String request : List.of("", "If-None-Match: \"a\"")) {
            CacheScripts.Script script = scripts.script(
                    "ETag: \"a\"",
                    "304 Set-Cookie: a=1 ;; Set-Cookie: b=2 ;; Cache-Control: max-age=60" + directive,
                    "X-None: 1");
            script.ask("");

            assertThat(script.ask(request).values("Set-Cookie")).containsExactly("a=1", "b=2");
            assertThat(script.ask(request).values("Set-Cookie")).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"429, 200", "400, 200", "401, 503", "404, 503"})
    void anErrorAboutOneRequestKeepsTheStoredResponse(int error, int afterwards) {
        CacheScripts.Script script = scripts.script("Cache-Control: max-age=0, stale-if-error=6000", "" + error, "503");
        script.ask("");

        assertThat(script.ask("").status()).isEqualTo(error);
        assertThat(script.ask("").status()).isEqualTo(afterwards);
    }

    @Test
    void requestsThatEachNeedAConfirmationDoNotWaitForEachOther() {
        CompletableFuture<Void> together = new CompletableFuture<>();
        AtomicInteger confirming = new AtomicInteger();
        try (TestBackend backend = TestBackend.answering(request -> {
                    if (request.field("If-None-Match").isEmpty()) {
                        return "HTTP/1.1 200 OK\r\nETag: \"a\"\r\nContent-Length: 2\r\n\r\nok";
                    }
                    confirming.incrementAndGet();
                    together.join();
                    return "HTTP/1.1 304 Not Modified\r\n\r\n";
                });
                TestGateway gateway = gateway(backend);
                WireClient first = gateway.client();
                WireClient second = gateway.client()) {
            String request = "GET /a HTTP/1.1\r\nHost: a\r\n\r\n";
            first.send(request).answer();
            first.send(request);
            second.send(request);
            try {
                Await.until(() -> "both requests at the backend", () -> confirming.get() == 2);
            } finally {
                together.complete(null);
            }

            assertThat(first.answer().body()).isEqualTo("ok");
            assertThat(second.answer().body()).isEqualTo("ok");
        }
    }

    /** RFC 9110 §6.6.1: what arrives without a date is of when it arrived, or it would be as old as what it confirms. */
    @Test
    void aConfirmationWithoutDateIsOfNow() {
        CacheScripts.Script script =
                scripts.script("Cache-Control: max-age=60 ;; ETag: \"a\" ;; Date: {-100}", "304 ETag: \"a\"");
        String before = script.ask("").field("Date").orElse("");
        script.ask("");

        assertThat(script.ask("").field("Date")).isPresent().get().isNotEqualTo(before);
        assertThat(script.asked()).hasSize(2);
    }

    @ParameterizedTest(name = "{0}, {1}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            Age: 100            |                     | §4 the age takes the place of what the backend said
            Date: {-100}        |                     | §4 an age where the backend said none
            Age: 100            | HEAD                | §4 whatever the method
            Age: 100            | If-None-Match: "a"  | §4 whatever the status
            Age: 100            | Range: bytes=0-1    | §4 whatever the status
            """)
    void whatIsFromTheStoreSaysHowOldItIs(String response, String second, String rule) {
        CacheScripts.Script script = scripts.script("Cache-Control: max-age=6000 ;; ETag: \"a\" ;; " + response);
        script.ask("");
        WireMessage stored = script.ask(second == null ? "" : second);

        assertThat(script.asked()).hasSize(1);
        assertThat(stored.values("Age")).as(rule).hasSize(1);
        assertThat(Integer.parseInt(stored.values("Age").getFirst())).as(rule).isBetween(100, 1000);
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            Cache-Control: max-stale=5, x="y, z" | §5.2 directives of requests go on to the backend
            Cache-Control: no-store              | §5.2 directives of requests go on to the backend
            Pragma: no-cache                     | §5.2 directives of requests go on to the backend
            """)
    void whatClientsSayToCachesGoesOn(String field, String rule) {
        CacheScripts.Script script = scripts.script("Cache-Control: max-age=60");
        script.ask(field);

        String name = field.substring(0, field.indexOf(':'));
        assertThat(script.asked().getFirst().values(name)).as(rule).containsExactly(field.substring(name.length() + 2));
    }

    @ParameterizedTest(name = "{0}: on a 304 {1}; {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            Cache-Control: max-age=600 | true  | RFC 9110 §15.4.5 what a 304 has to say
            Content-Location: /a       | true  | RFC 9110 §15.4.5 what a 304 has to say
            Date: {-1}                 | true  | RFC 9110 §15.4.5 what a 304 has to say
            ETag: "a"                  | true  | RFC 9110 §15.4.5 what a 304 has to say
            Expires: {+600}            | true  | RFC 9110 §15.4.5 what a 304 has to say
            Vary: X                    | true  | RFC 9110 §15.4.5 what a 304 has to say
            Content-Type: text/plain   | false | RFC 9110 §15.4.5 what it leaves out
            Content-Language: de       | false | RFC 9110 §15.4.5 what it leaves out
            """)
    void whatIsSaidWithoutTheWhole(String field, boolean confirmed, String rule) {
        String name = field.substring(0, field.indexOf(':'));
        String others = (name.equals("ETag") ? "" : " ;; ETag: \"a\"")
                + (name.equals("Cache-Control") ? "" : " ;; Cache-Control: max-age=60");
        CacheScripts.Script script = scripts.script(field + others);
        WireMessage whole = script.ask("");
        WireMessage same = script.ask("If-None-Match: \"a\"");
        WireMessage part = script.ask("Range: bytes=0-1");

        assertThat(same.status()).isEqualTo(304);
        assertThat(same.values(name)).as(rule).isEqualTo(confirmed ? whole.values(name) : List.of());
        assertThat(part.status()).isEqualTo(206);
        assertThat(part.values(name)).as("RFC 9110 §15.3.7 a part says it all").isEqualTo(whole.values(name));
        assertThat(script.asked()).hasSize(1);
    }

    /** What comes before an answer is not of it. */
    @Test
    void interimAnswersAreNotStored() {
        try (TestBackend backend = TestBackend.answering(
                        _ -> "HTTP/1.1 103 Early Hints\r\nLink: </a.css>\r\nCache-Control: max-age=600\r\n\r\n"
                                + "HTTP/1.1 200 OK\r\nCache-Control: max-age=60\r\nContent-Length: 2\r\n\r\nok");
                TestGateway gateway = gateway(backend);
                WireClient client = gateway.client()) {
            assertThat(client.get("/a").status()).isEqualTo(103);
            assertThat(client.answer().status()).isEqualTo(200);
            WireMessage hit = client.get("/a");

            assertThat(hit.status()).isEqualTo(200);
            assertThat(hit.field("Link")).isEmpty();
            assertThat(backend.requests()).hasSize(1);
        }
    }

    private static TestGateway gateway(TestBackend backend) {
        return TestGateway.start("""
                weir: 1
                listeners: [ { name: public, address: 127.0.0.1:0 } ]
                upstreams: [ { name: origin, endpoints: [ "%s" ] } ]
                policies: [ { name: cache, cache: {} } ]
                routes: [ { name: all, match: { path: /** }, policies: [ cache ], to: origin } ]
                """.formatted(backend.address()));
    }
}
