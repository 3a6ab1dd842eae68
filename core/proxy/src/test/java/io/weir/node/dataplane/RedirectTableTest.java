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
        String route =
                """
          - name: moved
            match: { path: /old }
            redirect:
              location: "{map.new}?{query}"
              maps: [ { name: new, from: "{request.path}", values: { /old: "%s" }, default: / } ]
        """
                        .formatted(target);
        try (TestGateway gateway = TestGateway.single(
                        Documents.toAddresses("127.0.0.1:1").more(route).toString());
                WireClient client = gateway.client()) {
            assertThat(client.get("/old" + query).field("Location")).contains(location);
        }
    }
}
