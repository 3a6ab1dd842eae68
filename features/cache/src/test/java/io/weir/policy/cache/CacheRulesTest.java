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

/** What a cache that many share may store, and for how long (RFC 9111 §3, §4.2), row by row; see {@link CacheRow}. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class CacheRulesTest {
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
            | Cache-Control: max-age=60 | | | stored | §3 explicit freshness
            | Cache-Control: max-age=60 | HEAD | | stored | §4 HEAD is answered by a GET's answer
            HEAD | Cache-Control: max-age=60 | | | asked | §3 an answer to HEAD is none to GET
            POST Content-Length: 0 | Cache-Control: max-age=60 | | Cache-Control: max-age=60 | asked | §3 POST is not understood by this cache
            OPTIONS | Cache-Control: max-age=60 | OPTIONS | | asked | §3 OPTIONS is not cacheable
            PUT Content-Length: 0 | 201 Cache-Control: max-age=60 | | Cache-Control: max-age=60 | asked | §3 nor is any unsafe method
            If-Match: "x" | Cache-Control: max-age=60 | | | asked | §4.3.2 what only the backend can judge goes by the cache
            | 206 Cache-Control: max-age=60 ;; Content-Range: bytes 0-5/10 | | | asked 206 | §3 a part is not stored
            | 205 Cache-Control: max-age=60 ;; Content-Length: 0 | | | stored 205 | §3 a final status that says how long it is fresh
            | 299 Cache-Control: max-age=60 | | | stored 299 | §3 a status that is unknown but says how long it is fresh
            | 299 Cache-Control: must-understand, max-age=60 | | | asked 299 | §5.2.2.3 a status that is not understood
            | 200 Cache-Control: must-understand, no-store, max-age=60 | | | stored | §5.2.2.3 no-store is for those who do not understand
            | 299 Cache-Control: must-understand, no-store, max-age=60 | | | asked 299 | §5.2.2.3 neither understood nor to be stored
            | 200 Cache-Control: must-understand, private, max-age=60 | | | asked | §5.2.2.3 private stays private
            | Cache-Control: no-store | | | asked | §5.2.2.5 no-store
            | Cache-Control: NO-STORE, max-age=60 | | | asked | §5.2 names of directives in any case
            | Cache-Control: max-age=60 ;; Cache-Control: no-store | | | asked | §5.2.2.5 on a line of its own
            | Cache-Control: "no-store", max-age=60 | | | stored | §5.2 a quoted word is no directive
            | Cache-Control: x="a, no-store, b", max-age=60 | | | stored | §5.2 a comma within quotes
            | Cache-Control: x="a\\", no-store, b", max-age=60 | | | stored | §5.2 an escaped quote
            | Cache-Control: no-store=0, max-age=60 | | | asked | §5.2.2.5 with an argument that it does not take: the stricter
            | Cache-Control: private | | | asked | §5.2.2.7 private
            | Cache-Control: private, s-maxage=60 | | | asked | §5.2.2.7 also beside s-maxage
            | Cache-Control: private, public, max-age=60 | | | asked | §4.2.1 what contradicts itself: the stricter
            | Cache-Control: private="", max-age=60 | | | asked | §5.2.2.7 names none: all
            | Cache-Control: private=, max-age=60 | | | asked | §5.2.2.7 malformed: all
            | Cache-Control: private="X", max-age=60 ;; X: 1 | | | stored | §5.2.2.7 only the fields that it names
            | Cache-Control: private=X, max-age=60 ;; X: 1 | | | stored | §5.2 both forms of names
            | Cache-Control: public ;; Last-Modified: {-9000} | | | stored | §5.2.2.9 public
            | 302 Cache-Control: public ;; Last-Modified: {-9000} | | | stored 302 | §4.2.2 public allows a heuristic for any status
            | 302 Last-Modified: {-9000} | | | asked 302 | §4.2.2 without, only for those that are cacheable by themselves
            | 302 Expires: {+60} | | | stored 302 | §3 Expires
            | 302 Cache-Control: s-maxage=60 | | | stored 302 | §3 s-maxage
            | 500 Cache-Control: max-age=60 | | | stored 500 | §3 an error that says how long it holds
            | 503 Last-Modified: {-9000} | | | asked 503 | §4.2.2 an error that does not
            | 404 Cache-Control: max-age=60 | | | stored 404 | §3 a 404 that says how long it holds
            | X-Nothing: 1 | | | asked | §3 nothing that says it may be
            | Cache-Control: max-age=60 ;; X-Known: 1 ;; Unknown-Field: 2 | | | stored | §3.1 fields that are unknown
            | Connection: Cache-Control ;; Cache-Control: no-store ;; Last-Modified: {-9000} | | | asked | RFC 9110 §7.6.1 directives are for all, whatever Connection says
            | Connection: Vary ;; Cache-Control: max-age=60 ;; Vary: Foo | Foo: 1 | | asked | RFC 9110 §7.6.1 so is Vary
            | Cache-Control: max-age=60 ;; Set-Cookie: a=b | | | asked | §7.3 a cookie is somebody's
            | Cache-Control: max-age=60, no-cache="Set-Cookie" ;; Set-Cookie: a=b | | | stored | §5.2.2.4 but for one that is taken out
            | Cache-Control: max-age=60 ;; Pragma: no-cache | | | stored | §5.4 means nothing in answers
            | Last-Modified: {-9000} ;; Pragma: no-cache | | 304 | validated | §5.4 but no lifetime is guessed against it
            | Cache-Control: max-age=60 ;; Warning: 110 - "x" | | | stored | §5.5 Warning means nothing
            Authorization: x | Cache-Control: max-age=60 | Authorization: x | | asked | §3.5 what is for one
            Authorization: x | Cache-Control: max-age=60, public | Authorization: y | | stored | §3.5 public
            Authorization: x | Cache-Control: max-age=60, must-revalidate | | | stored | §3.5 must-revalidate
            Authorization: x | Cache-Control: s-maxage=60 | | | stored | §3.5 s-maxage
            Authorization: x | Cache-Control: max-age=60, proxy-revalidate | | | asked | §3.5 proxy-revalidate is not among them
            Authorization: x | Expires: {+60} | | | asked | §3.5 Expires
            Authorization: x | Cache-Control: public, must-revalidate, max-age=60 ;; Age: 90 | Cache-Control: max-stale | | asked | §3.5 only as the directive allows
            | Cache-Control: max-age=60, public | Authorization: x | | stored | §3.5 what says that it is for all is for those, too
            | Cache-Control: max-age=60 | Authorization: x | | asked | §3.5 what was for nobody in particular is not
            Cookie: a=b | Cache-Control: max-age=60 | Cookie: c=d | | stored | §3 a cookie of a request alone changes nothing
            """)
    void storing(String first, String response, String second, String next, String expected, String rule) {
        CacheRow.check(scripts, first, response, second, next, expected, rule);
    }

    @ParameterizedTest(name = "{1}: {0}")
    @CsvSource(delimiter = '|', textBlock = """
            200 | stored
            203 | stored
            204 | stored
            300 | stored
            301 | stored
            308 | stored
            404 | stored
            405 | stored
            410 | stored
            414 | stored
            501 | stored
            201 | asked
            202 | asked
            302 | asked
            303 | asked
            307 | asked
            400 | asked
            403 | asked
            418 | asked
            500 | asked
            502 | asked
            504 | asked
            """)
    void statusesThatMayBeFreshWithoutSayingSo(int status, String expected) {
        CacheRow.check(
                scripts, "", status + " Last-Modified: {-9000}", "", "", expected + " " + status, "RFC 9110 §15.1");
    }

    @ParameterizedTest(name = "{5}: {0} -> {1}, {2} -> {3}: {4}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            | Cache-Control: max-age=60, max-age=0 | | | asked | §4.2.1 twice: the stricter
            | Cache-Control: max-age=0, max-age=60 | | | asked | §4.2.1 in either order
            | Cache-Control: max-age=0 ;; Cache-Control: max-age=60 | | | asked | §4.2.1 on two lines
            | Cache-Control: max-age=0, s-maxage=60 | | | stored | §4.2.1 s-maxage first
            | Cache-Control: max-age=60, s-maxage=0 | | | asked | §4.2.1 s-maxage first
            | Cache-Control: max-age=60, s-maxage=x | | | asked | §4.2.1 malformed: stale
            | Cache-Control: max-age=0 ;; Expires: {+60} | | | asked | §5.3 Expires is ignored beside max-age
            | Cache-Control: max-age=60 ;; Expires: {-60} | | | stored | §5.3 in both directions
            | Cache-Control: s-maxage=60 ;; Expires: {-60} | | | stored | §5.3 beside s-maxage
            | Cache-Control: max-age=003600 | | | stored | §5.2.2.1 zeros before it
            | Cache-Control: max-age="60" | | | stored | §5.2 both forms of an argument
            | Cache-Control: max-age='60' | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age=60.5 | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age=-1 | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age=+60 | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age=a60 | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age=60a | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age= | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age | | | asked | §5.2.2.1 malformed
            | Cache-Control: max-age:60 | | | asked | §5.2 no directive
            | Cache-Control: max-age=99999999999999999999 | | | stored | §1.2.2 more than an integer holds
            | Cache-Control: max-age=2147483648 | | | stored | §1.2.2 the most
            | Expires: Tue, 19 Jan 2038 14:14:08 GMT | | | stored | §1.2.2 a date that is far ahead
            | Expires: Fri, 31 Dec 9999 23:59:59 GMT | | | stored | §1.2.2 a date that is far ahead
            | Cache-Control: ,, ,max-age=60,, | | | stored | §5.2 elements that are empty
            | Cache-Control: extension="max-age=3600", max-age=0 | | | asked | §5.2.3 within an argument of another
            | Cache-Control: max-age=0, extension="max-age=3600" | | | asked | §5.2.3 within an argument of another
            | Cache-Control: immutable, max-age=60 | | | stored | RFC 8246 §2 immutable is no less fresh
            | Cache-Control: immutable | | | asked | RFC 8246 §2 immutable alone is not fresh
            | Cache-Control: immutable, max-age=60 | Cache-Control: no-cache | | asked | RFC 8246 §2 who wants it validated gets it
            | Cache-Control: max-age=60, community="UCI", x=1 | | | stored | §5.2.3 unknown directives
            | Cache-Control: no-cache, max-age=60 | | | asked | §5.2.2.4 nothing to ask with: forwarded each time
            | Cache-Control: no-cache, max-age=60 ;; ETag: "a" | | 304 ETag: "a" | validated | §5.2.2.4 asked each time
            | Cache-Control: max-age=60, no-cache="X" ;; X: 1 | | | stored | §5.2.2.4 only the fields
            | Cache-Control: max-age=60, no-transform | | | stored | §5.2.2.6 what is not transformed can be stored
            | Expires: {+60} | | | stored | §5.3 in the future
            | Expires: {-60} | | | asked | §5.3 in the past
            | Date: {-3600} ;; Expires: {-3500} | | | asked | §4.2.1 Expires less Date, and older than that
            | Date: {+3600} ;; Expires: {+3500} | | | asked | §4.2.1 Expires before Date
            | Date: {+3600} ;; Expires: {+3660} | | | stored | §4.2.3 a clock that is ahead makes nothing older
            | Expires: 0 | | | asked | §5.3 malformed: the past
            | Expires: ;; Last-Modified: {-9000} | | | replaced | §5.3 empty is malformed, too
            | Expires: -1 | | | asked | §5.3 malformed
            | Expires: {+60} ;; Expires: {+60} | | | asked | §5.3 twice is malformed
            | Expires: THU, 18 AUG 2050 02:01:18 GMT | | | stored | §4.2 dates in any case
            | Expires: Thu, 18 Aug 2050 02:01:18 gMT | | | stored | §4.2 dates in any case
            | Expires: Thu, 18 Aug 2050 02:01:18 UTC | | | asked | §4.2 other zones are invalid
            | Expires: Thu, 18 Aug 2050 02:01:18 AEST | | | asked | §4.2 other zones are invalid
            | Expires: Thu, 18 Aug 2050 02:01:18 +0000 | | | asked | §4.2 other zones are invalid
            | Expires: Thursday, 18-Aug-50 02:01:18 GMT | | | stored | RFC 9110 §5.6.7 the form of RFC 850
            | Expires: Thu Aug 18 02:01:18 2050 | | | stored | RFC 9110 §5.6.7 the form of asctime
            | Expires: Thu, 18 Aug 50 02:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Thu 18 Aug 2050 02:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Thu, 18  Aug  2050 02:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Thu, 18-Aug-2050 02:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Thu, 18 Aug 2050 02.01.18 GMT | | | asked | §5.3 malformed
            | Expires: Thu, 18 Aug 2050 2:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Thu, 32 Aug 2050 02:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Thu, 18 Aug 2050 25:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Abc, 18 Aug 2050 02:01:18 GMT | | | asked | §5.3 malformed
            | Expires: Thu, 18 Aug 2050 02:01:61 GMT | | | asked | §5.3 malformed
            | Last-Modified: {-9000} | | | stored | §4.2.2 a heuristic
            | Last-Modified: {+9000} | | | replaced | §4.2.2 in the future
            | Last-Modified: {-9000} ;; Expires: {-60} | | | replaced | §4.2.2 not where something is said
            | Last-Modified: {-9000} ;; Cache-Control: max-age=0 | | | replaced | §4.2.2 not where something is said
            | Last-Modified: yesterday | | | asked | §4.2.2 malformed
            | Cache-Control: max-age=600 ;; Age: 500 | | | stored | §4.2.3 what Age says counts
            | Cache-Control: max-age=60 ;; Age: 60 | | | asked | §4.2 fresh while the lifetime is above the age
            | Expires: {+3600} ;; Age: 7200 | | | asked | §4.2.3 also against Expires
            | Cache-Control: max-age=60 ;; Date: {-3600} | | | asked | §4.2.3 as old as its date says
            | Cache-Control: max-age=60 ;; Date: {+3600} | | | stored | §4.2.3 a clock that is ahead
            | Cache-Control: max-age=60 ;; Date: rubbish | | | stored | §4.2.3 a date that is none
            | Cache-Control: max-age=60 ;; Age: abc | | | stored | §5.1 malformed: ignored
            | Cache-Control: max-age=60 ;; Age: -7200 | | | stored | §5.1 malformed: ignored
            | Cache-Control: max-age=60 ;; Age: 7200.0 | | | stored | §5.1 malformed: ignored
            | Cache-Control: max-age=60 ;; Age: 7200, 0 | | | asked | §5.1 the first of several
            | Cache-Control: max-age=60 ;; Age: 0, 7200 | | | stored | §5.1 the first of several
            | Cache-Control: max-age=60 ;; Age: 7200 ;; Age: 0 | | | asked | §5.1 the first of several lines
            | Cache-Control: max-age=60 ;; Age: 99999999999999999999 | | | asked | §1.2.2 more than an integer holds
            """)
    void freshness(String first, String response, String second, String next, String expected, String rule) {
        CacheRow.check(scripts, first, response, second, next, expected, rule);
    }

    @ParameterizedTest(name = "{5}: {0} -> {1}, {2} -> {3}: {4}")
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            | CDN-Cache-Control: max-age=60 | | | stored | RFC 9213 §2.2 alone
            | CDN-Cache-Control: max-age=60 ;; Cache-Control: no-store | | | stored | RFC 9213 §2.2 in place of Cache-Control
            | CDN-Cache-Control: no-store ;; Cache-Control: max-age=60 | | | asked | RFC 9213 §2.2 in both directions
            | CDN-Cache-Control: max-age=0 ;; Cache-Control: max-age=60 ;; Expires: {+60} | | | asked | RFC 9213 §2.2 in place of all others
            | CDN-Cache-Control: max-age=60 ;; Expires: {-60} | | | stored | RFC 9213 §2.2 in place of Expires
            | CDN-Cache-Control: none ;; Expires: {+60} | | | asked | RFC 9213 §2.2 in place of Expires
            | CDN-Cache-Control: private ;; Cache-Control: max-age=60 | | | asked | RFC 9213 §2.2 private
            | CDN-Cache-Control: no-cache ;; Cache-Control: max-age=60 | | | asked | RFC 9213 §2.2 no-cache
            | CDN-Cache-Control: max-age=60, must-revalidate ;; Age: 90 | Cache-Control: max-stale | | asked | RFC 9213 §2.2 must-revalidate
            | CDN-Cache-Control: max-age=60 ;; Age: 90 | | | asked | RFC 9213 §2.2 age counts
            | CDN-Cache-Control: max-age=99999999999 | | | stored | RFC 9213 §2.1 large
            | CDN-Cache-Control: foobar, max-age=60 | | | stored | RFC 9213 §2.2 unknown directives
            | CDN-Cache-Control: max-age=60;x=1;y ;; Cache-Control: no-store | | | stored | RFC 9213 §2.1 parameters are ignored
            | CDN-Cache-Control: max-age=0, max-age=60 | | | stored | RFC 8941 §4.2.2 the last counts
            | CDN-Cache-Control: x=1 ;; CDN-Cache-Control: max-age=60 | | | stored | RFC 8941 §4.2 lines are joined
            | CDN-Cache-Control: no-store=?0, max-age=60 | | | stored | RFC 8941 §3.3.6 false is not said
            | CDN-Cache-Control: max-age="60" ;; Cache-Control: no-store | | | asked | RFC 9213 §2.1 of another type: not taken
            | CDN-Cache-Control: max-age=60.0 ;; Cache-Control: no-store | | | asked | RFC 9213 §2.1 of another type: not taken
            | CDN-Cache-Control: max-age=(60) ;; Cache-Control: no-store | | | asked | RFC 9213 §2.1 of another type: not taken
            | CDN-Cache-Control: no-cache="X", max-age=60 ;; X: 1 | | | stored | RFC 9213 §2.1 a string with names
            | CDN-Cache-Control: max-age=60, &&&& ;; Cache-Control: no-store | | | asked | RFC 9213 §2.1 malformed: not there
            | CDN-Cache-Control: MaX-aGe=60 ;; Cache-Control: no-store | | | asked | RFC 8941 §3.1.2 keys are lower case
            | CDN-Cache-Control: max-age =60 ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.2 no space
            | CDN-Cache-Control: max-age= 60 ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.2 no space
            | CDN-Cache-Control: max-age=60, ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.2 a comma at the end
            | CDN-Cache-Control: max-age=60a ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.4 no number
            | CDN-Cache-Control: max-age=1234567890123456 ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.4 a number of 16 digits
            | CDN-Cache-Control: max-age=60, x="a ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.5 an open string
            | CDN-Cache-Control: max-age=60, x="a\\b" ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.5 an escape that is none
            | CDN-Cache-Control: max-age=60, x=:a*: ;; Cache-Control: no-store | | | asked | RFC 8941 §4.2.7 no base64
            | CDN-Cache-Control: ;; Cache-Control: max-age=60 | | | stored | RFC 9213 §2.1 empty: not there
            | CDN-Cache-Control: & ;; Cache-Control: max-age=60 | | | stored | RFC 9213 §2.1 malformed: not there
            | Surrogate-Control: max-age=60 | | | asked | RFC 9213 §2.2 a field that this cache does not look at
            | Other-Cache-Control: no-store ;; Cache-Control: max-age=60 | | | stored | RFC 9213 §2.4 the end of a name makes no target
            """)
    void targeted(String first, String response, String second, String next, String expected, String rule) {
        CacheRow.check(scripts, first, response, second, next, expected, rule);
    }
}
