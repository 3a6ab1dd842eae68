package io.weir.policy.cache;

import io.weir.node.testkit.CacheRow;
import io.weir.node.testkit.CacheScripts;
import io.weir.node.testkit.NoLeaks;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is given to whom of what is stored (RFC 9111 §4, §5.2.1), row by row; see {@link CacheRow}. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheReuseTest {
    private static CacheScripts scripts;

    @BeforeAll
    static void start() {
        scripts = new CacheScripts("");
    }

    @AfterAll
    static void stop() {
        scripts.close();
    }

    @ParameterizedTest(name = "{5}: {0} -> {1}, {2} -> {3}: {4}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            | Cache-Control: max-age=60 | Cache-Control: no-cache | | asked | §5.2.1.4 not without asking
            | Cache-Control: max-age=60 ;; ETag: "a" | Cache-Control: no-cache | 304 ETag: "a" | validated | §5.2.1.4 asked about is enough
            | Cache-Control: max-age=60 | Cache-Control: x, NO-CACHE | | asked | §5.2.1.4 in any case, among others
            | Cache-Control: max-age=60 | Pragma: no-cache | | asked | §5.4 as no-cache says it
            | Cache-Control: max-age=60 | Pragma: x, No-Cache | | asked | §5.4 in a list
            | Cache-Control: max-age=60 | Pragma: no-cache ;; Cache-Control: max-stale | | stored | §5.4 Cache-Control counts
            | Cache-Control: max-age=60 | Cache-Control: no-store | | stored | §5.2.1.5 is about storing
            Cache-Control: no-store | Cache-Control: max-age=60 | | | asked | §5.2.1.5 nothing of the answer is stored
            | Cache-Control: max-age=60 | Cache-Control: max-age=0 | | asked | §5.2.1.1 a reload
            | Cache-Control: max-age=60 ;; Age: 30 | Cache-Control: max-age=20 | | asked | §5.2.1.1 older than the client takes
            | Cache-Control: max-age=60 ;; Age: 30 | Cache-Control: max-age=40 | | stored | §5.2.1.1 not older than the client takes
            | Cache-Control: max-age=60 | Cache-Control: max-age=x | | asked | §5.2.1.1 malformed: the stricter
            | Cache-Control: max-age=60 ;; Age: 30 | Cache-Control: min-fresh=20 | | stored | §5.2.1.3 fresh for long enough
            | Cache-Control: max-age=60 ;; Age: 30 | Cache-Control: min-fresh=40 | | asked | §5.2.1.3 not fresh for long enough
            | Cache-Control: max-age=60 | Cache-Control: min-fresh=x | | asked | §5.2.1.3 malformed: the stricter
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: max-stale | | stored | §5.2.1.2 however stale
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: max-stale=40 | | stored | §5.2.1.2 not more stale than that
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: max-stale=20 | | asked | §5.2.1.2 more stale than that
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: max-stale=x | | asked | §5.2.1.2 malformed: the stricter
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: max-stale=40, max-age=80 | | asked | §5.2.1.1 both hold
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: max-stale=40, max-age=100 | | stored | §5.2.1.1 both hold
            | Cache-Control: max-age=60 ;; Age: 90 | | | asked | §4.2.4 stale
            | Cache-Control: max-age=60, must-revalidate ;; Age: 90 | Cache-Control: max-stale | | asked | §5.2.2.2 whatever the client takes
            | Cache-Control: max-age=60, proxy-revalidate ;; Age: 90 | Cache-Control: max-stale | | asked | §5.2.2.8 whatever the client takes
            | Cache-Control: s-maxage=60 ;; Age: 90 | Cache-Control: max-stale | | asked | §5.2.2.10 whatever the client takes
            | Cache-Control: no-cache ;; ETag: "a" | Cache-Control: max-stale | 304 ETag: "a" | validated | §5.2.2.4 whatever the client takes
            | Cache-Control: max-age=60 | Cache-Control: only-if-cached | | stored | §5.2.1.7 stored and fresh
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: only-if-cached | | none | §5.2.1.7 stale
            | Cache-Control: max-age=60 | Cache-Control: only-if-cached, no-cache | | none | §5.2.1.7 both hold
            | Cache-Control: max-age=60 ;; Vary: X | Cache-Control: only-if-cached ;; X: 1 | | none | §5.2.1.7 another variant
            | Cache-Control: no-store | Cache-Control: only-if-cached | | none | §5.2.1.7 nothing stored
            | Cache-Control: max-age=60 ;; ETag: "a" | Cache-Control: only-if-cached ;; If-Match: "a" | | none | §5.2.1.7 what only the backend can judge
            | Cache-Control: max-age=60 | Cache-Control: no-transform | | stored | §5.2.1.6 what is stored is as it was
            | Cache-Control: max-age=60 | Cache-Control: unknown="x, no-cache" | | stored | §5.2.3 unknown directives of requests
            | Cache-Control: max-age=60 ;; Age: 90 | Cache-Control: stale-if-error=60 | 503 | stored | RFC 5861 §4 the client takes it
            | Cache-Control: max-age=60, stale-if-error=60 ;; Age: 90 | | 500 | stored | RFC 5861 §4 better than an error
            | Cache-Control: max-age=60, stale-if-error=20 ;; Age: 90 | | 500 | asked 500 | RFC 5861 §4 too stale
            | Cache-Control: max-age=60, stale-if-error=60 ;; Age: 90 | | 404 | asked 404 | RFC 5861 §4 no error of the server
            | Cache-Control: max-age=60, stale-if-error=60 ;; Age: 90 | | 501 | asked 501 | RFC 5861 §4 none of the errors that count
            | Cache-Control: max-age=60, stale-while-revalidate=20 ;; Age: 90 | | | asked | RFC 5861 §3 too stale
            | Cache-Control: max-age=60, stale-while-revalidate=60, must-revalidate ;; Age: 90 | | | asked | §4.2.4 must-revalidate forbids it, whatever else is said
            | Cache-Control: max-age=60, stale-if-error=60, proxy-revalidate ;; Age: 90 | | 503 | asked 503 | §4.2.4 proxy-revalidate forbids it, whatever else is said
            | Cache-Control: no-cache, stale-if-error=60 ;; ETag: "a" | | 503 | replaced 503 | §4.2.4 no-cache forbids it, whatever else is said
            | Cache-Control: max-age=60, stale-if-error=60, must-revalidate ;; Age: 90 | | 503 | asked 503 | §4.2.4 must-revalidate forbids it, whatever else is said
            | Cache-Control: s-maxage=60, stale-if-error=60 ;; Age: 90 | | 503 | asked 503 | §4.2.4 s-maxage forbids it, whatever else is said
            | Cache-Control: max-age=60 ;; Age: 90 | | 503 | asked 503 | §4.3.3 nobody allowed it
            | Cache-Control: max-age=60 ;; ETag: "a" ;; Age: 90 | | 503 | replaced 503 | §4.3.3 an error is given on
            """)
    void directives(String first, String response, String second, String next, String expected, String rule) {
        CacheRow.check(scripts, first, response, second, next, expected, rule);
    }

    @ParameterizedTest(name = "{5}: {0} -> {1}, {2} -> {3}: {4}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: Foo | Foo: 1 | | stored | §4.1 the same
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: Foo | Foo: 2 | | asked | §4.1 another
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: Foo | | | asked | §4.1 absent is absent
            | Cache-Control: max-age=60 ;; Vary: Foo | Foo: 1 | | asked | §4.1 absent is absent
            | Cache-Control: max-age=60 ;; Vary: Foo | Foo: | | asked | §4.1 empty is not absent
            | Cache-Control: max-age=60 ;; Vary: Foo | | | stored | §4.1 absent in both
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: FOO | foo: 1 | | stored | §4.1 names in any case
            Foo: 1 ;; Bar: 2 | Cache-Control: max-age=60 ;; Vary: Foo | Foo: 1 ;; Bar: 3 | | stored | §4.1 only those named
            Foo: 1 ;; Bar: 2 | Cache-Control: max-age=60 ;; Vary: Foo, Bar | Foo: 1 ;; Bar: 3 | | asked | §4.1 all of those
            Foo: 1 ;; Bar: 2 | Cache-Control: max-age=60 ;; Vary: Foo ;; Vary: Bar | Foo: 1 ;; Bar: 3 | | asked | §4.1 on two lines
            Foo: 1 ;; Foo: 2 | Cache-Control: max-age=60 ;; Vary: Foo | Foo: 1, 2 | | stored | §4.1 lines are joined
            Accept-Language: de, en;q=0.5 | Cache-Control: max-age=60 ;; Vary: Accept-Language | Accept-Language: DE,en; q=0.5 | | stored | §4.1 spaces and case of what is known to be a list
            Accept-Language: d e | Cache-Control: max-age=60 ;; Vary: Accept-Language | Accept-Language: de | | asked | §4.1 but not spaces within its members
            Accept-Language: en, de | Cache-Control: max-age=60 ;; Vary: Accept-Language | Accept-Language: de, en | | asked | RFC 9110 §12.5.4 the order of languages may be one of preference
            Foo: 1, 2 | Cache-Control: max-age=60 ;; Vary: Foo | Foo: 1,2 | | asked | §4.1 of what is unknown, spaces may have a meaning
            Foo: 1, 2 | Cache-Control: max-age=60 ;; Vary: Foo | Foo: 2, 1 | | asked | §4.1 the order may have a meaning
            Foo: A | Cache-Control: max-age=60 ;; Vary: Foo | Foo: a | | asked | §4.1 case may have a meaning
            Foo: "a, b" | Cache-Control: max-age=60 ;; Vary: Foo | Foo: "a,b" | | asked | §4.1 spaces within quotes have a meaning
            | Cache-Control: max-age=60 ;; Vary: * | | | asked | §4.1 by anything
            | Cache-Control: max-age=60 ;; Vary: *, * | | | asked | §4.1 by anything
            | Cache-Control: max-age=60 ;; Vary: , * | | | asked | §4.1 by anything
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: *, Foo | Foo: 1 | | asked | §4.1 by anything
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: Foo ;; Vary: * | Foo: 1 | | asked | §4.1 by anything
            | Cache-Control: max-age=60, no-cache="Vary" ;; Vary: Foo | Foo: 1 | | asked | §4.1 what is not to be stored cannot be held against requests
            | Cache-Control: max-age=60 ;; Vary: | | | stored | §4.1 by nothing
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: a b | Foo: 1 | | asked | §4.1 malformed: by anything
            Foo: 1 | Cache-Control: max-age=60 ;; Vary: "Foo" | Foo: 1 | | asked | §4.1 malformed: by anything
            Accept-Encoding: gzip, br | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: BR , x-gzip | | stored | §4.1 order, case and spaces of codings
            Accept-Encoding: gzip, br | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: br;q=0.5, gzip | | asked | §4.1 weights may make a difference
            Accept-Encoding: gzip;q=0.50 | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: gzip; q=0.5 | | stored | §4.1 how a weight is written does not
            Accept-Encoding: * | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: *, gzip;q=0 | | asked | §4.1 what is refused
            Accept-Encoding: gzip | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: gzip;q=0 | | asked | §4.1 what is refused
            | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: identity | | asked | RFC 9110 §12.5.3 absent is anything, identity is nothing
            | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: | | asked | RFC 9110 §12.5.3 empty is nothing
            Accept-Encoding: | Cache-Control: max-age=60 ;; Vary: Accept-Encoding | Accept-Encoding: identity | | stored | RFC 9110 §12.5.3 both take it as it is
            Host: a.example | Cache-Control: max-age=60 | Host: b.example | | asked | §2 the host is of the key
            Host: a.example | Cache-Control: max-age=60 | Host: A.Example | | stored | RFC 9110 §4.2.3 in any case
            Host: a.example | Cache-Control: max-age=60 | Host: a.example:80 | | stored | RFC 9110 §4.2.3 the port that goes without saying
            Host: a.example | Cache-Control: max-age=60 | Host: a.example:8080 | | asked | RFC 9110 §4.2.3 another port
            Host: a.example | Cache-Control: max-age=60 | Host: a.example:443 | | asked | RFC 9110 §4.2.3 another scheme's port
            | Cache-Control: max-age=60 | POST Content-Length: 0 | 201 X: 1 | asked 201 | §4 an unsafe method is written through
            """)
    void variants(String first, String response, String second, String next, String expected, String rule) {
        CacheRow.check(scripts, first, response, second, next, expected, rule);
    }

    @ParameterizedTest(name = "{5}: {0} -> {1}, {2} -> {3}: {4}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            | Cache-Control: max-age=0 ;; ETag: "a" | | 304 ETag: "a" | validated | §4.3.1 by tag
            | Cache-Control: max-age=0 ;; ETag: W/"a" | | 304 ETag: W/"a" | validated | §4.3.1 by a weak tag
            | Cache-Control: max-age=0 ;; Last-Modified: {-9000} | | 304 | validated | §4.3.1 by date
            | Cache-Control: max-age=0 ;; ETag: "a" ;; Last-Modified: {-9000} | | 304 | validated | §4.3.1 by both
            | Cache-Control: max-age=0 ;; ETag: "a" | | ETag: "b" | replaced | §4.3.3 a whole answer takes its place
            | Cache-Control: max-age=0 ;; ETag: "a" | If-None-Match: "a" | 304 ETag: "a" | validated 304 | §4.3.2 a client that has what the backend confirms
            | Cache-Control: max-age=0 ;; ETag: "a" | If-None-Match: "b" | 304 ETag: "a" | validated | §4.3.2 a client that has something else
            | Cache-Control: max-age=0 ;; ETag: "a" | Range: bytes=0-1 | 304 ETag: "a" | validated 206 | §4.3.1 for a part, the whole is asked about
            | Cache-Control: max-age=0 ;; ETag: "a" | HEAD | 304 ETag: "a" | validated | §4.3.1 for HEAD
            | Cache-Control: max-age=0 ;; ETag: "a" | | 304 ETag: "other" | validated | §4.3.4 about another: given, not renewed
            If-None-Match: "a" | Cache-Control: max-age=60 ;; ETag: "b" | | | stored | §3 a whole answer to a conditional request
            If-Modified-Since: {-60} | Cache-Control: max-age=60 ;; Last-Modified: {-9} | | | stored | §3 a whole answer to a conditional request
            | Cache-Control: max-age=0 | | 304 | asked 304 | §4.3.1 nothing to ask with: a 304 that nobody asked for is the client's
            | Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: "a" | | stored 304 | §4.3.2 the same tag
            | Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: W/"a" | | stored 304 | §4.3.2 weakly
            | Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: "b", "a" | | stored 304 | §4.3.2 one of them
            | Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: "b" ;; If-None-Match: "a" | | stored 304 | §4.3.2 on two lines
            | Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: "b" | | stored | §4.3.2 none of them
            | Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: * | | stored 304 | RFC 9110 §13.1.2 any
            | Cache-Control: max-age=60 | If-None-Match: * | | stored 304 | RFC 9110 §13.1.2 any, also one without a tag
            | Cache-Control: max-age=60 | If-None-Match: "a" | | stored | §4.3.2 one without a tag
            | Cache-Control: max-age=60 ;; ETag: "ü" | If-None-Match: "ü" | | stored 304 | RFC 9110 §8.8.3 bytes beyond ASCII
            | Cache-Control: max-age=60 ;; ETag: "a" ;; Last-Modified: {-9000} | If-None-Match: ;; If-Modified-Since: {-1} | | stored | RFC 9110 §13.1.3 beside a list of no tags
            | Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: a | | stored | RFC 9110 §8.8.3 no tag
            | Cache-Control: max-age=60 ;; ETag: "a" | HEAD If-None-Match: "a" | | stored 304 | §4.3.2 HEAD as well
            404 | 404 Cache-Control: max-age=60 ;; ETag: "a" | If-None-Match: "a" | | stored 404 | RFC 9110 §13.2.1 not of an error
            | 404 Cache-Control: max-age=60 | Range: bytes=0-1 | | stored 404 | RFC 9110 §14.2 no part of an error
            | Cache-Control: max-age=60 | Range: bytes=0-1 | | stored 206 | RFC 9110 §14.2 a part of what is stored
            | Cache-Control: max-age=60 | HEAD Range: bytes=0-1 | | stored | RFC 9110 §14.2 only GET has parts
            | Cache-Control: max-age=60 | Range: pages=1-2 | | asked | RFC 9110 §14.2 a unit that is unknown
            | Cache-Control: max-age=60 ;; ETag: "a" | If-Range: "b" | | stored | RFC 9110 §13.1.5 means nothing without Range
            | Cache-Control: max-age=60 ;; Last-Modified: {-9000} | If-Modified-Since: {-9000} | | stored 304 | §4.3.2 the same date
            | Cache-Control: max-age=60 ;; Last-Modified: {-9000} | If-Modified-Since: {-8000} | | stored 304 | §4.3.2 a later date
            | Cache-Control: max-age=60 ;; Last-Modified: {-9000} | If-Modified-Since: {-9999} | | stored | §4.3.2 an earlier date
            | Cache-Control: max-age=60 ;; Date: {-10} | If-Modified-Since: {-5} | | stored 304 | §4.3.2 the date stands in
            | Cache-Control: max-age=60 ;; Date: {-10} | If-Modified-Since: {-300} | | stored | §4.3.2 the date stands in
            | Cache-Control: max-age=60 | If-Modified-Since: {+5} | | stored 304 | §4.3.2 or when it arrived
            | Cache-Control: max-age=60 | If-Modified-Since: {-300} | | stored | §4.3.2 or when it arrived
            | Cache-Control: max-age=60 ;; Last-Modified: {-9000} | If-Modified-Since: yesterday | | stored | RFC 9110 §13.1.3 malformed: ignored
            | Cache-Control: max-age=60 ;; Last-Modified: {-9000} | If-Modified-Since: {-1} ;; If-Modified-Since: {-1} | | stored | RFC 9110 §13.1.3 twice: ignored
            | Cache-Control: max-age=60 ;; ETag: "a" ;; Last-Modified: {-9000} | If-None-Match: "b" ;; If-Modified-Since: {-1} | | stored | RFC 9110 §13.2.2 the tag counts
            | Cache-Control: max-age=60 ;; ETag: "a" ;; Last-Modified: {-9000} | If-None-Match: "a" ;; If-Modified-Since: {-99999} | | stored 304 | RFC 9110 §13.2.2 the tag counts
            | Cache-Control: max-age=60 ;; ETag: "a" | If-Match: "b" | 412 | asked 412 | §4.3.2 the backend's to judge
            | Cache-Control: max-age=60 ;; Last-Modified: {-9000} | If-Unmodified-Since: {-99999} | 412 | asked 412 | §4.3.2 the backend's to judge
            If-None-Match: "a" | 304 Cache-Control: max-age=60 ;; ETag: "a" | | Cache-Control: max-age=60 | asked 200 | §3 a 304 that confirms what is not stored
            If-None-Match: "a" | 304 ETag: "a" | If-None-Match: "a" | 304 ETag: "a" | asked 304 | §4.3.2 the client's condition goes to the backend as it is
            """)
    void validation(String first, String response, String second, String next, String expected, String rule) {
        CacheRow.check(scripts, "404".equals(first) ? "" : first, response, second, next, expected, rule);
    }
}
