package io.weir.node.errors;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.node.state.ExchangeRecord;
import io.weir.node.state.RuleMatches;
import io.weir.node.testkit.LocalCalls;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestErrors;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.TestUsage;
import io.weir.node.testkit.WireClient;
import io.weir.policy.api.testkit.Await;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@Tag("wire")
class ErrorResourceTest {
    private ClusterErrors errors;
    private AdminClient admin;

    @BeforeEach
    void start(@TempDir Path folder) {
        FakeNode node = new FakeNode();
        errors = TestErrors.open(folder, new LocalCalls("node-1"), InstantSource.system(), () -> 7);
        node.provide(ClusterErrors.class, errors);
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
        errors.close();
    }

    private JsonNode get(String path) throws Exception {
        return AdminClient.json(admin.get("/v1/errors" + path));
    }

    @Test
    void theMatchesOfTheFirewallHaveTheirOwnKind() throws Exception {
        ExchangeRecord request = TestUsage.request("wiki", "", 200, 1);
        request.ruleMatches =
                new RuleMatches(true, "detected", List.of(new RuleMatches.Match(941100, "ARGS:text", "XSS")));
        errors.forLoop().accept(request);

        JsonNode group = get("?status=waf").at("/groups/0");
        assertThat(group.path("matches"))
                .hasToString("[{\"rule\":941100,\"message\":\"XSS\",\"field\":\"ARGS:text\"}]");
        assertThat(get("/" + group.path("id").asString()).at("/samples/0/matches"))
                .isEqualTo(group.path("matches"));
        assertThat(get("?status=5xx,reset").path("groups")).isEmpty();
    }

    @Test
    void groupsRealFailuresWithoutSecrets() throws Exception {
        try (TestBackend backend = TestBackend.playing(connection -> {
                    String target = connection.request().target();
                    connection.write("HTTP/1.1 " + (target.contains("fail") ? 500 : 404)
                            + " X\r\nConnection: close\r\nContent-Length: " + (target.contains("cut") ? 9 : 1)
                            + "\r\n\r\nx");
                    if (target.contains("slow")) {
                        connection.waitForTheEnd();
                    }
                    connection.socket().close();
                });
                TestGateway gateway = TestGateway.single("""
                        weir: 1
                        listeners: [{ name: public, address: "127.0.0.1:0" }]
                        upstreams: [{ name: backend, endpoints: ["%s"] }]
                        routes: [{ name: orders, match: { path: /orders/** }, to: backend }]
                        """.formatted(backend.address()))) {
            gateway.observe(errors.forLoop());
            for (String path : List.of(
                    "/orders/fail?key=s3cret",
                    "/orders/fail;id=s3cret",
                    "/orders/absent",
                    "/orders/cut",
                    "/a",
                    "/b",
                    "/c")) {
                try (WireClient client = gateway.client()) {
                    client.send("GET " + path + " HTTP/1.1\r\nHost: shop\r\nConnection: close\r\nUser-Agent: curl\r\n"
                                    + "Authorization: s3cret\r\nX-Own: s3cret\r\nReferer: /?s3cret\r\n\r\n")
                            .toTheEnd();
                }
            }
            try (WireClient client = gateway.client()) {
                client.send("GET /orders/cut/slow HTTP/1.1\r\nHost: shop\r\n\r\n")
                        .head();
                client.reset();
            }
            Await.until(() -> "ended: " + gateway.ended(), () -> gateway.ended().size() == 8);

            assertThat(get("").path("groups"))
                    .extracting(group -> group.path("type").asString() + " " + group.path("count") + " "
                            // On a busy machine the backend counts as stalled before the client has left.
                            + group.path("cause").asString().replaceFirst("The client.*", "by the client"))
                    .containsExactlyInAnyOrder(
                            "upstream-response 2 ",
                            "upstream-response 1 ",
                            "reset 1 The upstream ended the response before it was complete",
                            "reset 1 by the client",
                            "no-route 3 No route matches the request");
            JsonNode detail = get("/"
                    + get("?status=5xx&upstream=backend&from=5m")
                            .at("/groups/0/id")
                            .asString());
            assertThat(detail.at("/group/endpoint").asString()).isEqualTo(backend.address());
            assertThat(detail.path("samples").findValuesAsString("user-agent")).containsExactly("curl", "curl");
            assertThat(detail.toString())
                    .contains(gateway.ended().getFirst().requestId(), "x-own")
                    .doesNotContain("s3cret");
        }
    }

    @Test
    void changesAndFiltersGroups() throws Exception {
        errors.forLoop().accept(TestUsage.request("orders", "acme", 503, 1));
        errors.forLoop().accept(TestUsage.request("search", "zeta", 503, 1));
        String path = "/v1/errors/" + get("?consumer=acme").at("/groups/0/id").asString();

        admin.post(path + "/mute?for=2h", "");
        assertThat(get("?state=muted").findValuesAsString("route")).containsExactly("orders");
        admin.post(path + "/resolve", "");
        assertThat(get("?state=open,regressed").findValuesAsString("route")).containsExactly("search");
        admin.post(path + "/reopen", "");
        assertThat(admin.post(path + "/comments", "{\"text\":\"\\u001b[2J\"}").statusCode())
                .isEqualTo(400);
        assertThat(admin.post(path + "/mute?for=2", "").statusCode()).isEqualTo(400);
        JsonNode detail = AdminClient.json(admin.post(path + "/comments", "{\"text\":\"fixed 🎉\\nat last\"}"));
        assertThat(detail.findValuesAsString("action")).containsExactly("mute", "resolve", "reopen", "comment");
        assertThat(get("?route=orders").findValuesAsString("state")).containsExactly("open");
        assertThat(get("?limit=1").path("groups")).hasSize(1);
        for (String query : List.of("state=closed", "status=500", "from=never", "from=1h&to=2h", "limit=0")) {
            assertThat(get("?" + query).path("field").asString()).isEqualTo(query.split("=", 2)[0]);
        }
    }
}
