package io.weir.node.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.Route;
import io.weir.node.state.decide.LocationRewriter;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a path is rewritten, clients can follow the addresses of answers. */
@ExtendWith(NoLeaks.class)
@Tag("wire")
final class LocationsTest {
    private static final String DOCUMENT = """
            weir: 1
            listeners: [ { name: public, address: 127.0.0.1:0 } ]
            upstreams: [ { name: shop, endpoints: [ "%1$s" ] }, { name: named, endpoints: [ "%1$s" ], host: app.internal } ]
            policies:
              - { name: user, rewrite: { request: { path: "/users/{path.id}/profile" } } }
              - { name: group, rewrite: { request: { path: "/shop/{match.2}" } } }
              - { name: moved, rewrite: { response: { headers: { set: { X-A: "{response.status}" } } } } }
              - { name: told, rewrite: { response: { headers: { set: { Location: /shop/told } } } } }
            routes:
              - { name: ver, match: { path: /ver/** }, rewrite: { prefix: /ver, replacement: /shop }, to: shop }
              - { name: policy, match: { path: /policy/** }, policies: [moved], rewrite: { prefix: /policy, replacement: /shop }, to: shop }
              - { name: told, match: { path: /told/** }, policies: [told], rewrite: { prefix: /told, replacement: /shop }, to: shop }
              - { name: strip, match: { path: /strip/** }, rewrite: { strip-prefix: /strip }, to: shop }
              - { name: kept, match: { path: /kept/** }, rewrite: { strip-prefix: /kept, map-location: false }, to: shop }
              - { name: inner, match: { path: /in/** }, rewrite: { prefix: /in, replacement: /in/ner }, to: shop }
              - { name: host, match: { path: /host/** }, redirects: rewrite, to: shop }
              - { name: keep, match: { path: /keep/** }, rewrite: { strip-prefix: /keep }, redirects: keep, to: shop }
              - { name: root, rewrite: { prefix: /, replacement: /base }, to: shop }
              - { name: user, match: { path: "/u/{id}" }, policies: [user], to: shop }
              - { name: lossy, match: { path: "/l/{id}/**" }, policies: [user], to: shop }
              - { name: regex, match: { path: { regex: '^/re(/|$)(.*)' } }, policies: [group], to: shop }
              - { name: named, match: { path: /named/** }, to: named }
              - { name: plain, match: { path: /plain/** }, to: shop }
            apis:
              - name: api
                path: /api
                versions:
                  - { name: v2, to: shop, rewrite: { prefix: /api, replacement: /shop } }
                  - { name: v1, adapt: { from: v2, request: [{ path: { from: "/cart/{id}", to: "/baskets/{id}" } }] } }
            """;

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            /ver/v2/orders    | /shop/v2/orders/o35          | /ver/v2/orders/o35          | as clients know it
            /ver/v2/orders    | /shop?a=/shop                | /ver?a=/shop                | nothing behind it
            /ver/v2/orders    | /shopping                    | /shopping                   | another path
            /ver/v2/orders    | orders/7                     | orders/7                    | relative to what was asked
            /ver/v2/orders    | https://a:1/shop/7#x         | https://a:1/ver/7#x         | the client's name of this host
            /ver/v2/orders    | http://BACKEND/shop/7        | /ver/7                      | where the client cannot go
            /ver/v2/orders    | https://pay.example/shop/7   | https://pay.example/shop/7  | elsewhere
            /ver/v2/orders    | //a/shop/7                   | //a/shop/7                  | another port, without a scheme
            /ver/v2/orders    | //a:1/shop/7                 | //a:1/ver/7                 | this host, without a scheme
            /ver/v2/orders    | //BACKEND/shop/7             | /ver/7                      | the backend, without a scheme
            /policy/x         | /shop/7                      | /policy/7                   | with a policy that sees answers
            /told/x           | /shop/7                      | /shop/told                  | what a policy says is said
            /strip/items      | /items/7                     | /strip/items/7              | a prefix that was cut off
            /strip/items      | /strip/items/7               | /strip/items/7              | the backend knows where it is
            /kept/items       | /items/7                     | /items/7                    | switched off
            /in/a             | /in/ner/b                    | /in/b                       | one within the other
            /host/a           | http://BACKEND?a             | /?a                         | only the host
                    /keep/a           | /items/7                     | /items/7                    | redirects: keep
                    /a                | /base//other.test            | /other.test                 | stays on this host
                    /u/1              | /users/7/profile?a           | /u/7?a                      | a path template
                    /l/1/a            | /users/7/profile             | /users/7/profile            | one that cannot be reversed
                    /re/a             | /shop/7                      | /re/7                       | a regex for a prefix
                    /api/v1/cart/1    | http://BACKEND/shop/v2/baskets/7 | /api/v1/cart/7              | a path rule
                    /named/a          | http://app.internal/b        | /b                          | the upstream sets the host
            /named/a          | http://app.internal:PORT/b   | /b                          | nginx adds its port
                    /named/a          | https://a/b                  | https://a/b                 | another port of this host
                    /plain/a          | /shop/7                      | /shop/7                     | nothing was rewritten
            /api/v2/orders    | /shop/v2/orders/7            | /api/v2/orders/7            | a version
            /api/v1/orders    | /shop/v2/orders/7            | /api/v1/orders/7            | one that is made of it
            """)
    void comeBack(String target, String said, String rewritten, String because) {
        AtomicReference<String> own = new AtomicReference<>("");
        try (TestBackend backend = TestBackend.answering(_ -> {
                    String address = said.replace("BACKEND", own.get())
                            .replace("PORT", String.valueOf(own.get()).replace("127.0.0.1:", ""));
                    return "HTTP/1.1 201 Created\r\nContent-Length: 0\r\nLocation: " + address
                            + "\r\nX-B: c\r\nContent-Location: " + address + "\r\n\r\n";
                });
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address()));
                WireClient client = gateway.client()) {
            own.set(backend.address());
            WireMessage response = client.send("GET " + target + " HTTP/1.1\r\nHost: a:1\r\n\r\n")
                    .answer();
            assertThat(response.field("Location")).as(because).contains(rewritten);
            assertThat(response.field("X-B")).contains("c");
            if (!target.startsWith("/told")) {
                assertThat(response.field("Content-Location")).as(because).contains(rewritten);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"true, https://a/ver/7", "false, http://a:443/shop/7"})
    void mapsThePublicPortWithTheSchemeOfTheBackend(boolean secure, String expected) {
        LocationRewriter rewriter = Objects.requireNonNull(LocationRewriter.of(new Route.Rewrite("/ver", "/shop")));
        assertThat(rewriter.header(
                        "location", "http://a:443/shop/7", new LocationRewriter.Origins("a", secure, List.of())))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
    /ver/a | Link | </shop/2?a,b>; title="</shop>", </shop/9> | </ver/2?a,b>; title="</shop>", </ver/9>
    /api/v1/a | Link | </shop/v2/baskets/7>; rel=next, <http://o/x> | </api/v1/cart/7>; rel=next, <http://o/x>
    /ver/a | Refresh | 5; URL=/shop/7 | 5; URL=/ver/7
    /ver/a | Refresh | 0;/shop/7 | 0;/ver/7
    /ver/a | Refresh | 0; url="/shop" | 0; url="/ver"
    /ver/a | Refresh | 0; url=/shop/o'neill | 0; url=/ver/o'neill
    /ver/a | Set-Cookie | s=1;\tPath=/shop | s=1;\tPath=/ver
    /ver/a | Set-Cookie | path=/shop; path=/shop/cart; Secure | path=/shop; path=/ver/cart; Secure
    /ver/a | Set-Cookie | s=1; Path=/; Domain=127.0.0.1 | s=1; Path=/
    /strip/a | Set-Cookie | s=1; Path=/; Domain=a | s=1; Path=/strip; Domain=a
    /strip/a | Set-Cookie | __Host-s=1; Path=/ | __Host-s=1; Path=/
    /keep/a | Set-Cookie | s=1; Path=/ | s=1; Path=/
    /a | Set-Cookie | s=1; Path=/base | s=1; Path=/
    """)
    void mapsLinksAndCookies(String target, String header, String sent, String expected) {
        try (TestBackend backend = TestBackend.answering(
                        _ -> "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n" + header + ": " + sent + "\r\n\r\n");
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address()));
                WireClient client = gateway.client()) {
            assertThat(client.send("GET " + target + " HTTP/1.1\r\nHost: a:1\r\n\r\n")
                            .answer()
                            .values(header))
                    .containsExactly(expected);
        }
    }
}
