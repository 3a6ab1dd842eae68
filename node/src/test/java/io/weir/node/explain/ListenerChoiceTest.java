package io.weir.node.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.GatewayConfig;
import io.weir.config.model.Listener;
import io.weir.config.parse.ConfigReader;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerChoiceTest {
    private static final GatewayConfig DOCUMENT =
            ConfigReader.read("""
                    weir: 1
                    listeners:
                      - { name: a, address: "127.0.10.1:80" }
                      - { name: b, address: "127.0.10.2:80", sites: [{ name: blogs, hosts: ["*.blog.test"] }] }
                      - { name: c, address: "[::1]:80" }
                      - { name: d, address: "127.0.10.1:81" }
                      - { name: e, address: "127.0.10.2:81" }
                      - { name: f, address: "127.0.10.3:81" }
                    upstreams: [{ name: app, endpoints: ["127.0.0.1:9000"] }]
                    routes:
                      - { name: both, match: { listeners: [a, c], hosts: [both.test] }, to: app }
                      - { name: blogs, match: { listeners: [b], sites: [blogs] }, to: app }
                      - { name: shop, match: { listeners: [c, f], hosts: [shop.test, { regex: "^v[0-9]+[.]test$" }] }, to: app }
                      - { name: rest, match: { listeners: [e] }, to: app }
                    """, "test.yaml").orThrow();

    @ParameterizedTest
    @CsvSource({
        "127.0.10.2, 80, 127.0.10.2, b",
        "127.0.10.2, 81, 127.0.10.2:81, e",
        "127.0.10.2, 1081, 127.0.10.2:1081, e",
        "[0::1], 80, [0::1], c",
        "127.0.10.1, 80, shop.test, a",
        "192.0.2.7, 80, shop.test, c",
        "Shop.Test., 80, Shop.Test.:80, c",
        "v2.test, 80, v2.test, c",
        "ann.blog.test, 80, ann.blog.test, b",
        "shop.test, 81, shop.test:81, f",
        "other.test, 81, other.test:81, e",
        "shop.test, 8000, shop.test:8000, c",
        "both.test, 80, both.test, a c",
        "other.test, 80, other.test, a b c"
    })
    void choosesByPortThenAddressThenHost(String urlHost, int port, String authority, String expected) {
        assertThat(new ListenerChoice(false, urlHost, port, authority)
                        .among(DOCUMENT.listeners(), Map.of("d", 1081, "e", 1081, "f", 1081), DOCUMENT))
                .map(Listener::name)
                .containsExactly(expected.split(" "));
    }
}
