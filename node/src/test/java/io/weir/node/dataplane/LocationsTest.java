package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where a path is rewritten, clients can follow the addresses of answers. */
@ExtendWith(NoLeaks.class)
final class LocationsTest {
    private static final String DOCUMENT =
            """
            weir: 1
            listeners: [ { name: public, address: 127.0.0.1:0 } ]
            upstreams: [ { name: shop, endpoints: [ "%s" ] } ]
            policies:
              - { name: moved, rewrite: { response: { headers: { set: { X-A: "{response.status}" } } } } }
              - { name: told, rewrite: { response: { headers: { set: { Location: /shop/told } } } } }
            routes:
              - { name: ver, match: { path: /ver/** }, rewrite: { prefix: /ver, replacement: /shop }, to: shop }
              - { name: policy, match: { path: /policy/** }, policies: [moved], rewrite: { prefix: /policy, replacement: /shop }, to: shop }
              - { name: told, match: { path: /told/** }, policies: [told], rewrite: { prefix: /told, replacement: /shop }, to: shop }
              - { name: strip, match: { path: /strip/** }, rewrite: { strip-prefix: /strip }, to: shop }
              - { name: kept, match: { path: /kept/** }, rewrite: { strip-prefix: /kept, map-location: false }, to: shop }
              - { name: inner, match: { path: /in/** }, rewrite: { prefix: /in, replacement: /in/ner }, to: shop }
              - { name: plain, match: { path: /plain/** }, to: shop }
            apis:
              - name: api
                path: /api
                versions:
                  - { name: v2, to: shop, rewrite: { prefix: /api, replacement: /shop } }
                  - { name: v1, adapt: { from: v2 } }
            """;

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
            /ver/v2/orders    | /shop/v2/orders/o35          | /ver/v2/orders/o35          | as clients know it
            /ver/v2/orders    | /shop?a=/shop                | /ver?a=/shop                | nothing behind it
            /ver/v2/orders    | /shopping                    | /shopping                   | another path
            /ver/v2/orders    | orders/7                     | orders/7                    | relative to what was asked
            /ver/v2/orders    | https://a:1/shop/7#x         | https://a:1/ver/7#x         | the client's name of this host
            /ver/v2/orders    | http://BACKEND/shop/7        | /ver/7                      | where the client cannot go
            /ver/v2/orders    | https://pay.example/shop/7   | https://pay.example/shop/7  | elsewhere
            /ver/v2/orders    | //a/shop/7                   | //a/shop/7                  | who knows
            /policy/x         | /shop/7                      | /policy/7                   | with a policy that sees answers
            /told/x           | /shop/7                      | /shop/told                  | what a policy says is said
            /strip/items      | /items/7                     | /strip/items/7              | a prefix that was cut off
            /strip/items      | /strip/items/7               | /strip/items/7              | the backend knows where it is
            /kept/items       | /items/7                     | /items/7                    | switched off
            /in/a             | /in/ner/b                    | /in/b                       | one within the other
            /plain/a          | /shop/7                      | /shop/7                     | nothing was rewritten
            /api/v2/orders    | /shop/v2/orders/7            | /api/v2/orders/7            | a version
            /api/v1/orders    | /shop/v2/orders/7            | /api/v1/orders/7            | one that is made of it
            """)
    void comeBack(String target, String said, String told, String because) {
        AtomicReference<String> own = new AtomicReference<>("");
        try (TestBackend backend = TestBackend.answering(request -> {
                    String address = said.replace("BACKEND", own.get());
                    return "HTTP/1.1 201 Created\r\nContent-Length: 0\r\nLocation: " + address
                            + "\r\nX-B: c\r\nContent-Location: " + address + "\r\n\r\n";
                });
                TestGateway gateway = TestGateway.start(DOCUMENT.formatted(backend.address()));
                WireClient client = gateway.client()) {
            own.set(backend.address());
            WireMessage response = client.send("GET " + target + " HTTP/1.1\r\nHost: a:1\r\n\r\n")
                    .answer();
            assertThat(response.field("Location")).as(because).contains(told);
            assertThat(response.field("X-B")).contains("c");
            if (!target.startsWith("/told")) {
                assertThat(response.field("Content-Location")).as(because).contains(told);
            }
        }
    }
}
