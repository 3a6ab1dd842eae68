package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.ParseResult;
import io.weir.config.parse.Warnings;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Regular expressions, cookies and priorities in matches, and the paths that backends and redirects get. */
@Tag("wire")
class RoutePatternsTest {
    private static final String ROUTES = """
    weir: 1
    listeners: [{ name: public, address: "127.0.0.1:0" }]
    upstreams: [{ name: b, endpoints: ["BACKEND"] }]
    policies:
      - { name: nobody, address: { deny: [0.0.0.0/0] } }
      - { name: open, authorize: { anyone: true } }
      - { name: group, rewrite: { request: { path: "/got/{match.1}" } } }
      - { name: named, rewrite: { request: { query: { set: { id: "{match.id}", t: "{match.2}" } } } } }
      - { name: rest, rewrite: { request: { path: "/got/{path.**}" } } }
      - { name: cached, cache: {} }
    routes:
      - { name: all, to: b }
      - { name: items, match: { path: /items/** }, respond: { body: items } }
      - { name: item, match: { path: { regex: '^/items/(\\d+)$' } }, policies: [group], to: b }
      - { name: one, match: { path: /items/1 }, respond: { body: one } }
      - { name: nines, match: { path: { regex: '99$' } }, priority: 1, respond: { body: nines } }
      - { name: css, match: { path: { regex: '\\.css$' } }, to: b }
      - { name: tail, match: { path: { regex: '^/tail(.*)' } }, policies: [group], to: b }
      - { name: cut, match: { path: { regex: '^/cut/(..)' } }, policies: [group], to: b }
      - { name: slow, match: { path: { regex: '^/slow/(a+)+$' } }, respond: { body: slow } }
      - name: tenant
        match: { hosts: [{ regex: '^(\\D+)\\.test$' }], path: { regex: '^/t/(?<id>.+)' } }
        policies: [named]
        to: b
      - { name: beta, match: { path: /c, cookies: { beta: "1" } }, respond: { body: beta } }
      - { name: lang, match: { path: /c, cookies: { beta: { regex: '^(.+)$' } } }, policies: [group, cached], to: b }
      - { name: agent, match: { path: /h, headers: [{ name: X-A, regex: 'v(\\d)' }] }, policies: [group], to: b }
      - { name: query, match: { path: /q, query: { v: { regex: '^(ä.*)' } } }, policies: [group], to: b }
      - { name: admin, match: { path: /admin/** }, policies: [nobody], to: b }
      - { name: capitals, match: { path: { regex: '^/[A-Z]+/x$' } }, priority: 1, to: b }
      - { name: small, match: { path: { regex: '^/app/[a-z]+$' } }, priority: 1, to: b }
      - { name: staff, match: { path: /app/Staff }, policies: [nobody], to: b }
      - { name: secret, match: { path: { regex: '^/app/(Secret|dir/|a%40b|%C3%84|k/\\d)$' } }, policies: [nobody], to: b }
      - { name: exception, match: { path: /app/k/0/** }, to: b }
      - { name: base, match: { hosts: [base] }, rewrite: { prefix: /, replacement: /base }, to: b }
      - { name: strip, match: { path: /strip/** }, policies: [open], rewrite: { strip-prefix: /strip }, to: b }
      - { name: rest, match: { path: /rest/** }, policies: [rest, cached], to: b }
      - { name: r1, match: { path: { regex: '^/r1(.*)' } }, redirect: { location: "/{match.1}?{query}" } }
      - { name: r2, match: { path: { regex: '^/r2(.*)' } }, redirect: { location: "https://n.test{match.1}?a=1&{query}" } }
      - { name: r3, match: { path: "/r3/{id}/**" }, redirect: { location: "/n/{path.**}?{query}&id={path.id}" } }
    """;

    private static TestBackend backend;
    private static TestGateway gateway;

    @BeforeAll
    static void start() {
        backend = TestBackend.answering(
                request -> TestBackend.ok(request.target()).replaceFirst("\r\n", "\r\nCache-Control: max-age=600\r\n"));
        gateway = TestGateway.single(ROUTES.replace("BACKEND", backend.address()));
    }

    @AfterAll
    static void stop() {
        gateway.close();
        backend.close();
    }

    /** The body, the location of a redirect, or the status of an error. */
    private static String get(String target, String header) {
        try (WireClient client = gateway.client()) {
            WireMessage response = client.send("GET " + target + " HTTP/1.1\r\n"
                            + (header.startsWith("Host") ? "" : "Host: a\r\n") + header + "\r\n\r\n")
                    .answer();
            return response.status() >= 400
                    ? String.valueOf(response.status())
                    : response.field("Location").orElse(response.body());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /items/7 | /got/7
    /items/x | items
    /items/1 | one
    /items/99 | nines
    /other | /other
    """)
    void choosesByPriorityThenSpecificity(String target, String expected) {
        assertThat(get(target, "Host: a")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /tail | /got/
    /tail/a/b%20c | /got/a/b%20c
    /tail../x | 400
    /cut/%20 | 400
    """)
    void groupsStayBelowTheRewrittenPath(String target, String expected) {
        assertThat(get(target, "Host: a")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /t/a&b | Host: Acme.test:80 | /t/a&b?id=a%26b&t=acme
    /t/a | Host: 1.test | /t/a
    /c | Cookie: a=2; beta=1; c=3 | beta
    /c | Cookie: nobeta=1; a=beta=1 | /c
    /c | Cookie: beta=a/b?c | /got/a%2Fb%3Fc
    /h | X-A: app v2.1 | /got/2
    /h | X-A: app | /h
    /q?v=%C3%A4+x | Host: a | /got/%C3%A4%20x?v=%C3%A4+x
    /q?v=a | Host: a | /q?v=a
    """)
    void matchesHostsHeadersQueryAndCookies(String target, String header, String expected) {
        assertThat(get(target, header)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /admin/a.css | 403
    /Admin/a.css | 403
    /ADMIN/x | 403
    /OTHER/x | /OTHER/x
    //admin//x | 403
    /app/staff | 403
    /app/secret | 403
    /APP/SECRET/ | 403
    /app/dir | 403
    /app/a@b | 403
    /app/%C3%A4 | 400
    /app//k//1 | 403
    /app/k%2F1 | 400
    /app/k/1;.css | 400
    /app/k/0 | /app/k/0
    /app/open | /app/open
    """)
    void otherSpellingsKeepTheirPolicies(String target, String expected) {
        assertThat(get(target, "Host: a")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /img/https://host/%61.jpg | /img/https://host/a.jpg
    //host/admin// | /host/admin//
    //strip//a///b | /a///b
    /tail/https://host | /got/https://host
    /a//b/../c | /a/c
    """)
    void keepsDoubledSlashesExceptAtTheStart(String target, String expected) {
        assertThat(get(target, "Host: a")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /x | Host: base | /base/x
    / | Host: base | /base/
    /strip | Host: a | /
    """)
    void replacesWholeSegments(String target, String header, String expected) {
        assertThat(get(target, header)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /r1/x | /x
    /r1//other.test?a=1 | /other.test?a=1
    /r2/x | https://n.test/x?a=1
    /r2.other.test | 400
    /r3/a&b/c/d | /n/c/d?id=a%26b
    /r3/7?q | /n/?q&id=7
    """)
    void redirectsStayOnTheirHostAndHaveNoLoneSeparator(String target, String expected) {
        assertThat(get(target, "Host: a")).isEqualTo(expected);
    }

    @Test
    void nestedRepetitionDoesNotBacktrack() {
        String path = "/slow/" + "a".repeat(2000);
        assertThat(get(path, "Host: a")).isEqualTo("slow");
        assertThat(get(path + "b", "Host: a")).isEqualTo(path + "b");
    }

    @Test
    void cacheKeysHaveGroupsAndDoubledSlashes() {
        int before = backend.requests().size();
        for (int round = 0; round < 2; round++) {
            assertThat(get("/c", "Cookie: beta=de")).isEqualTo("/got/de");
            assertThat(get("/c", "Cookie: beta=fr")).isEqualTo("/got/fr");
            assertThat(get("/rest/a//b", "Host: a")).isEqualTo("/got/a//b");
            assertThat(get("/rest/a/b", "Host: a")).isEqualTo("/got/a/b");
        }
        assertThat(backend.requests()).hasSize(before + 4);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
    path: /users/:id | warning | did you mean /users/{id}?
    path: / | warning | write /**
    path: /a/(.+) | warning | { regex: '^/a/(.+)' }
    path: { regex: /a } | warning | begin it with ^
    path: { regex: ^/first/a } | warning | set `priority`
    path: /a/* | mistake | did you mean /a/**?
    path: '/a/<int:id>' | mistake | did you mean /a/{id}?
    path: '~* jpg$' | mistake | { regex: '(?i)jpg$' }
    path: { regex: ^/first/. } | mistake | matches the same requests
    path: { regex: '^/(?!a)' } | mistake | look-ahead
    path: /u/{id} | mistake | quotes around a value with braces
                    path: *.php | mistake | quotes around a value that begins
                    path: { regex: '(a' } | mistake | missing closing )
    path: { regex: '((a{999}){999}){999}' } | mistake | is too large
    path: { regex: ^/ä } | mistake | percent-encoded
    """)
    void checkExplainsPatterns(String match, String kind, String expected) {
        ParseResult result = ConfigReader.read(
                "weir: 1\nroutes: [{ name: a, match: { path: { regex: ^/first/. } }, respond: {} }, { name: b, match: { "
                        + match + " }, respond: {} }]",
                "test.yaml");
        assertThat((kind.equals("warning") ? Warnings.of(result.orThrow()) : result.mistakes()).toString())
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
                    { regex: '^/(.*)/$' }   | redirect: { location: /n } | /a/x/ | /a/x
                    { regex: '^/a/(.*)/$' } | redirect: { location: /n } | /a/x/ | /a/x
                    { regex: '[^/]$' }      | redirect: { location: /n } | /a/x  | /a/x/
                    /a                      | redirect: { location: /n } | /a    | /a/
                    { regex: '/$' }         | respond: { status: 403 }   | /a/x/ | /a/x
                    { regex: '[A-Z]' }      | respond: { status: 403 }   | /a/X  | /a/x
                    """)
    void aRuleAboutSpellingLeavesTheOtherSpellingAlone(String path, String action, String taken, String forwarded) {
        String document = ROUTES.substring(0, ROUTES.indexOf("policies:")).replace("BACKEND", backend.address())
                + "policies: [{ name: open, cors: { origins: ['https://a.test'] } }]\n"
                + "routes: [{ name: all, policies: [open], to: b }, { name: rule, match: { path: " + path + " }, "
                + action + " }]";
        try (TestGateway own = TestGateway.single(document);
                WireClient client = own.client()) {
            assertThat(client.get(forwarded).body()).isEqualTo(forwarded);
            assertThat(client.get(taken).status()).isBetween(301, 403);
        }
    }

    @Test
    void checkWarnsOfHabitsFromNginx() {
        String document = """
                weir: 1
                upstreams:
                  - { name: u, endpoints: [a:1], sticky: { cookie: s } }
                  - { name: v, endpoints: [a:2], sticky: { cookie: s } }
                routes:
                  - { name: a, match: { path: /a/** }, redirect: { location: /n/$1 } }
                  - { name: b, match: { path: /b/ }, request-headers: { set: { X-A: $remote_addr } }, to: u }
                  - { name: c, match: { path: { regex: 'env$' } }, respond: { status: 403 } }
                """;
        assertThat(Warnings.of(ConfigReader.read(document, "test.yaml").orThrow())
                        .toString())
                .contains(
                        "$1 is sent literally",
                        "$remote_addr is sent",
                        "write /b/**",
                        "set `priority: 1`",
                        "sticky cookie");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            s                            | s                            | true
            s                            | { name: s, same-site: strict } | true
            { name: s, path: /shop }     | { name: s, path: /blog }     | false
            s                            | t                            | false
            """)
    void onlyTheUpstreamsOfOneSplitMayShareAStickyCookie(String shop, String blog, boolean warns) {
        String document = """
                weir: 1
                upstreams:
                  - { name: shop, endpoints: [a:1], sticky: { cookie: %1$s } }
                  - { name: shop-new, endpoints: [a:2], sticky: { cookie: %1$s } }
                  - { name: blog, endpoints: [a:3], sticky: { cookie: %2$s } }
                  - { name: blog-new, endpoints: [a:4], sticky: { cookie: %2$s } }
                routes:
                  - { name: a, match: { path: /shop/** }, to: [{ upstream: shop, weight: 9 }, { upstream: shop-new, weight: 1 }] }
                  - { name: b, match: { path: /blog/** }, to: [{ upstream: blog, weight: 9 }, { upstream: blog-new, weight: 1 }] }
                """;
        String warnings = Warnings.of(ConfigReader.read(document.formatted(shop, blog), "test.yaml")
                        .orThrow())
                .toString();
        assertThat(warnings.contains("\"shop\" and \"blog\" overwrite each other's sticky cookie"))
                .isEqualTo(warns);
        assertThat(warnings).doesNotContain("\"shop\" and \"shop-new\"");
    }

    @Test
    void unknownGroupsAreMistakes() {
        assertThat(ConfigReader.read(ROUTES.replace("BACKEND", "a:1").replace("{match.1}", "{match.5}"), "test.yaml")
                        .mistakes()
                        .toString())
                .contains("has no such group", "match does not provide");
    }
}
