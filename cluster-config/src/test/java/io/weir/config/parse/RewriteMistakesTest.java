package io.weir.config.parse;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.OwnKinds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes in policies that rewrite heads. */
@ExtendWith(OwnKinds.class)
final class RewriteMistakesTest {
    @ParameterizedTest(name = "{0}: {1} {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {}                                              | ``                | rewrites nothing
        { request: {} }                                 | request           | rewrites nothing
        { request: { method: HEAD } }                   | request.method    | "HEAD"
        { request: { method: get } }                    | request.method    | "get"
        { request: { method: CONNECT } }                | request.method    | except HEAD, CONNECT and TRACE
        { request: { path: "orders" } }                 | request.path      | does not begin with '/'
        { request: { path: "/a/../b" } }                | request.path      | has a dot segment
        { request: { path: "/a?b={query.b}" } }         | request.path      | has a query
        { request: { path: "/a b" } }                   | request.path      | percent-encoded
        { request: { path: "/{{id}}" } }                | request.path      | '{', '}'
        { request: { path: "/a/**" } }                  | request.path      | '{', '}' or '*'
        { request: { path: "/{path.id" } }              | request.path      | has a { that is not closed
        { request: { path: "/path.id}" } }              | request.path      | has an unmatched }
        { request: { path: "/{path.}" } }               | request.path      | has an unknown variable {path.}
        { request: { path: "/{consumer.nam}" } }        | request.path      | did you mean consumer.name?
        { request: { path: "/{qery.page}" } }           | request.path      | did you mean query.page?
        { request: { path: "/{claim.sub}" } }           | request.path      | did you mean jwt.sub?
        { request: { path: "/{header.x}" } }            | request.path      | did you mean request.header.x?
        { request: { path: "/{response.status}" } }     | request.path      | before there is a response
        { request: { path: "/{request.header.cookie}" } } | request.path    | the gateway's own cookies
        { request: { path: "/a/{path.*}" } }            | request.path      | did you mean path.**?
        `{ request: { path: "/a/{path.**|b?c}" } }`     | request.path      | has a default for {path.**} or a group that is not a path
        { request: { headers: { set: { Host: a } } } }  | request.headers.set.Host | hop-by-hop or framing header
        { request: { headers: { add: { Content-Length: "1" } } } } | request.headers.add.Content-Length | hop-by-hop or framing header
        { request: { headers: { remove: [Transfer-Encoding] } } } | request.headers.remove[0] | hop-by-hop or framing header
        { request: { headers: { rename: { X-A: Connection } } } } | request.headers.rename.X-A | hop-by-hop or framing header
        { request: { headers: { rename: { Upgrade: X-A } } } } | request.headers.rename.Upgrade | hop-by-hop or framing header
        { request: { headers: { rename: { Cookie: X-A } } } } | request.headers.rename.Cookie | cannot be renamed
        { request: { headers: { rename: { X-A: x-a } } } } | request.headers.rename.X-A | a name that is taken
        { request: { headers: { rename: { X-A: X-C, X-B: x-c } } } } | request.headers.rename.X-B | a name that is taken
        { request: { headers: { rename: { X-A: "a b" } } } } | request.headers.rename.X-A | is renamed to an invalid name
        { request: { headers: { set: { Via: a } } } }   | request.headers.set.Via | is written by every gateway
        { request: { headers: { remove: [X-Request-Id] } } } | request.headers.remove[0] | identifies the request in the gateway's log
        { request: { headers: { add: { X-Forwarded-Proto: a } } } } | request.headers.add.X-Forwarded-Proto | would be duplicated (expected set, which replaces it, or remove)
        { request: { headers: { rename: { X-Forwarded-For: X-A } } } } | request.headers.rename.X-Forwarded-For | would be duplicated
        { response: { headers: { set: { Date: a } } } } | response.headers.set.Date | is the time of the response
        { response: { headers: { remove: [Via] } } }    | response.headers.remove[0] | response-headers of the route
        { request: { headers: { set: { ":path": a } } } } | request.headers.set.:path | is not a name
        { request: { headers: { set: { "X A": a } } } } | request.headers.set.X A | is not a name
        { request: { headers: { set: { X-A: "a\\r\\nX-B: b" } } } } | request.headers.set.X-A | invalid header value
        { request: { headers: { set: { X-A: "é" } } } } | request.headers.set.X-A | invalid header value
        { request: { headers: { set: { X-A: a, x-a: b } } } } | request.headers.set.x-a | appears twice
        { request: { query: { set: { "a&b": c } } } }   | request.query.set.a&b | is not a name
        { request: { query: { remove: ["a b"] } } }     | request.query.remove[0] | a query parameter's name
        { request: { query: { sett: { a: b } } } }      | request.query.sett | did you mean set?
        { request: { when: { status: 404 } } }          | request.when      | is not supported yet
        { response: [] }                                | response          | is empty
        { response: {} }                                | response          | rewrites nothing
        { response: { when: { status: 404 } } }         | response          | rewrites nothing
        { response: { when: {}, status: 410 } }         | response.when     | is not a condition
        { response: { when: { status: 4xy }, status: 410 } } | response.when.status | a status such as 404, or 4xx
        { response: { when: { status: 101 }, status: 410 } } | response.when.status | a status such as 404, or 4xx
        { response: { status: 304 } }                   | response.status   | except 206 and 304
        { response: { status: 99 } }                    | response.status   | except 206 and 304
        { response: [{ headers: { set: { X-A: "{response.header.}" } } }] } | response[0].headers.set.X-A | has an unknown variable
        { response: { headers: { set: { Content-Length: "1" } } } } | response.headers.set.Content-Length | hop-by-hop or framing header
        """)
    void eachMistakeIsFoundWhereItIs(String policy, String where, String message) {
        String text = "weir: 1\npolicies: [{ name: a, rewrite: " + policy + " }]\n";
        assertThat(ConfigReader.read(text, "t.yaml").mistakes()).anySatisfy(mistake -> {
            assertThat(mistake.path()).isEqualTo("policies[0].rewrite" + (where.isEmpty() ? "" : "." + where));
            assertThat(mistake.toString()).contains(message);
        });
    }

    @Test
    void theRestOfAPathIsThereWhereSomethingMayFollow() {
        String text = """
                weir: 1
                upstreams: [{ name: up, endpoints: ["127.0.0.1:1"] }]
                routes: [{ name: r, match: { path: "/a/**" }, policies: [x], to: up }]
                apis: [{ name: b, path: /b, versions: [{ name: v1, policies: [%s], to: up }] }]
                policies: [{ name: x, rewrite: { request: { path: "/c/{path.**}" } } }]
                """;
        assertThat(ConfigReader.read(text.formatted(""), "t.yaml").mistakes()).isEmpty();
        assertThat(ConfigReader.read(text.formatted("x"), "t.yaml").mistakes())
                .anySatisfy(mistake -> assertThat(mistake.toString()).contains("the rewrite of the version itself"));
    }

    @Test
    void aDefaultHasToFitAsWell() {
        String text = "weir: 1\n"
                + "policies: [{ name: a, rewrite: { request: { headers: { set: { X-A: \"{query.a|\\r"
                + "\\n"
                + "}\" } } } } }]\n";
        assertThat(ConfigReader.read(text, "t.yaml").mistakes())
                .anySatisfy(mistake -> assertThat(mistake.toString()).contains("invalid header value"));
    }

    @Test
    void whatIsNotForwardedHasNoHeadToRewrite() {
        String text = """
                weir: 1
                routes: [{ name: r, match: { path: "/a" }, policies: [x], respond: { status: 200 } }]
                policies: [{ name: x, rewrite: { request: { path: "/b" } } }]
                """;
        assertThat(ConfigReader.read(text, "t.yaml").mistakes())
                .anySatisfy(mistake -> assertThat(mistake.toString()).contains("\"x\" has nothing to rewrite"));
    }
}
