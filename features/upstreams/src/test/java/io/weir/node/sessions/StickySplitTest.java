package io.weir.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code split-by} of a route. */
@Tag("wire")
final class StickySplitTest {
    private static final int USERS = 300;

    @Test
    void keysStayOnAllNodesAndMoveOnlyToAGrowingShare() {
        try (TestBackend a = TestBackend.saying("a");
                TestBackend b = TestBackend.saying("b");
                TestBackend c = TestBackend.saying("c")) {
            String config = """
                    weir: 1
                    listeners: [{ name: public, address: "127.0.0.1:0" }]
                    upstreams: [{ name: a, endpoints: [%s] }, { name: b, endpoints: [%s] }, { name: c, endpoints: [%s] }]
                    routes: [{ name: r, split-by: "query:user", to: [TO] }]
                    """.formatted(a.address(), b.address(), c.address());
            String few = "{ upstream: a, weight: 45 }, { upstream: b, weight: 45 }, { upstream: c, weight: 10 }";
            String half = "{ upstream: c, weight: 2 }, { upstream: b, weight: 1 }, { upstream: a, weight: 1 }";
            String none = "{ upstream: c, weight: 0 }, { upstream: a, weight: 1 }, { upstream: b, weight: 1 }";
            try (TestGateway one = TestGateway.single(config.replace("TO", few));
                    TestGateway other = TestGateway.single(config.replace("TO", few));
                    WireClient client = one.client();
                    WireClient otherClient = other.client()) {
                List<String> before = sides(client, "/?user=u%d");
                assertThat(sides(otherClient, "/x?user=%%75%d")).isEqualTo(before);
                assertThat(Collections.frequency(before, "c")).isBetween(15, 45);
                assertThat(sides(client, "/?user=&other=%d"))
                        .as("without the key")
                        .contains("a", "b", "c");

                one.change(config.replace("TO", half));
                List<String> after = sides(client, "/?user=u%d");
                assertThat(Collections.frequency(after, "c")).isBetween(125, 175);
                for (int user = 0; user < USERS; user++) {
                    assertThat(after.get(user)).isIn(before.get(user), "c");
                }

                one.change(config.replace("TO", none));
                assertThat(sides(client, "/?user=u%d")).doesNotContain("c");
            }
        }
    }

    private static List<String> sides(WireClient client, String target) {
        return IntStream.range(0, USERS)
                .mapToObj(user -> client.get(target.formatted(user)).body())
                .toList();
    }

    @Test
    void rejectsKeysThatTheRouteDoesNotHave() {
        String config = """
                weir: 1
                upstreams: [{ name: a, endpoints: [10.0.0.1:80] }]
                routes:
                  - { name: r, match: { path: /r }, to: a, split-by: consumer }
                  - { name: s, match: { path: /s }, to: a, split-by: "path:id" }
                  - { name: t, match: { path: /t }, to: a, split-by: route }
                  - { name: u, match: { path: /u }, respond: {}, split-by: address }
                """;
        assertThat(ConfigReader.read(config, "test.yaml").mistakes().toString())
                .contains(
                        "no policy here identifies a consumer",
                        "the path has no {id}",
                        "routes[2].split-by",
                        "has no effect without an upstream");
    }
}
