package io.weir.node.portal;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.ConfigService;
import io.weir.node.admin.FakeNode;
import java.net.http.HttpRequest;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

@Tag("wire")
class SignUpResourceTest {
    private static final String WAITING = """
            {"plan":"free","metadata":{"portal":{"issuer":"i","subject":"s","email":"a@example.com","requested":"gold"}}}""";

    @Test
    void anOperatorDecidesOnWhatTheyHaveSeen() throws Exception {
        FakeNode node = new FakeNode();
        try (AdminClient admin = AdminClient.of(node)) {
            node.live = new ConfigService.Live(13, "", Configuration.of("""
                    weir: 1
                    policies: [{ name: k, authenticate: { any-of: [{ api-key: { header: K } }] } }]
                    routes: [{ name: r, match: { path: / }, policies: [k], respond: { status: 200 } }]
                    plans: [{ name: gold, routes: [r] }]
                    """));
            for (String name : List.of("portal-a", "portal-b", "other")) {
                admin.send(admin.request("/v1/consumers/" + name)
                        .header("Content-Type", "application/json")
                        .PUT(HttpRequest.BodyPublishers.ofString(WAITING)));
            }
            JsonNode page = AdminClient.json(admin.get("/v1/sign-ups?limit=1"));
            assertThat(page.findValuesAsString("email")).containsExactly("a@example.com");
            assertThat(page.path("next").asString()).isEqualTo("portal-a");

            assertThat(admin.post("/v1/sign-ups/portal-a/approve", "{\"plan\":\"free\"}")
                            .statusCode())
                    .isEqualTo(409);
            assertThat(admin.post("/v1/sign-ups/other/approve", "{\"plan\":\"gold\"}")
                            .statusCode())
                    .isEqualTo(404);
            admin.post("/v1/sign-ups/portal-a/approve", "{\"plan\":\"gold\"}");
            admin.post("/v1/sign-ups/portal-b/reject", "{\"plan\":\"gold\",\"reason\":\"Not yet\"}");

            assertThat(AdminClient.json(admin.get("/v1/sign-ups")).path("signUps"))
                    .isEmpty();
            assertThat(AdminClient.json(admin.get("/v1/sign-ups?all=true")).findValuesAsString("plan"))
                    .containsExactly("gold", "free");
            assertThat(admin.get("/v1/consumers/portal-b").body()).contains("Not yet");
        }
    }
}
