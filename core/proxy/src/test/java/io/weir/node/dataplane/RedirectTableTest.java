package io.weir.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.NoLeaks;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@ExtendWith(NoLeaks.class)
@Tag("wire")
final class RedirectTableTest {
    @ParameterizedTest(name = "{0} with the query {1}: {2}")
    @CsvSource({
        "/search?tag=tea, ?ref=mail, /search?tag=tea&ref=mail",
        "/search?tag=tea, '', /search?tag=tea",
        "/manual#setup, ?ref=mail, /manual?ref=mail#setup",
        "/manual#setup, '', /manual#setup",
        "/a?b#c?d, ?ref=mail, /a?b&ref=mail#c?d",
        "/a?, ?ref=mail, /a?ref=mail",
        "https://b.example/a, ?ref=mail, https://b.example/a?ref=mail"
    })
    void theQueryJoinsThatOfTheTarget(String target, String query, String location) {
        String route = """
          - name: moved
            match: { path: /old }
            redirect:
              location: "{map.new}?{query}"
              maps: [ { name: new, from: "{request.path}", values: { /old: "%s" }, default: / } ]
        """.formatted(target);
        try (TestGateway gateway = TestGateway.single(
                        Documents.toAddresses("127.0.0.1:1").more(route).toString());
                WireClient client = gateway.client()) {
            assertThat(client.get("/old" + query).field("Location")).contains(location);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "über, /%C3%BCber, /found",
        "a b/c, /a%20b/c, /found",
        "%c3%a4%7e, /%c3%a4~, /found",
        "a%2fb, /a%2Fb, /found",
        "a%2fb, /a/b, /none"
    })
    void keysAreComparedInNormalForm(String key, String path, String location) {
        String maps = "[{ name: new, from: '{path.**}', values: { '%s': /found }, default: /none }]".formatted(key);
        assertThat(location("/**", "location: '{map.new}', maps: " + maps, path))
                .isEqualTo(location);
    }

    @ParameterizedTest
    @CsvSource({
        "https://b.example{request.uri}?src=old, /3?x=1, https://b.example/3?x=1&src=old",
        "https://b.example{request.uri}?src=old, /3, https://b.example/3?src=old",
        "https://shard{match.1}.example/, /3, https://shard3.example/",
        "https://shard{match.1}.example/, /a@b, ''",
        "https://b.example{match.1}.html, /3, ''"
    })
    void valuesStayInTheirPartOfTheUrl(String template, String target, String location) {
        assertThat(location("{ regex: '^/(.+)' }", "location: '" + template + "'", target))
                .isEqualTo(location);
    }

    private static String location(String path, String redirect, String target) {
        String route =
                "  - { name: moved, priority: 1, match: { path: %s }, redirect: { %s } }\n".formatted(path, redirect);
        try (TestGateway gateway = TestGateway.single(
                        Documents.toAddresses("127.0.0.1:1").more(route).toString());
                WireClient client = gateway.client()) {
            return client.get(target).field("Location").orElse("");
        }
    }
}
