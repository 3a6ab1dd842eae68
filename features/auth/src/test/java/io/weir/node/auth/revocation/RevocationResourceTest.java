package io.weir.node.auth.revocation;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.node.state.StalenessGuard;
import io.weir.node.support.ReplicationResult;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@Tag("wire")
class RevocationResourceTest {
    private final FakeNode node = new FakeNode();
    private AdminClient admin;

    @BeforeEach
    void start() {
        node.freshness = new StalenessGuard(); // the usual one is shared by all tests
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    void whatIsRevokedIsListedUntilItIsTakenBack() throws Exception {
        HttpResponse<String> response = admin.post("/v1/revocations", "{\"kind\":\"token\",\"value\":\"jti-1\"}");
        assertThat(response.statusCode()).isEqualTo(200);
        JsonNode applied = AdminClient.json(response);
        assertThat(applied.path("applied")).extracting(JsonNode::asString).containsExactly("node-1", "node-2");

        JsonNode listed = AdminClient.json(admin.get("/v1/revocations?kind=token"));
        assertThat(listed.path("count").asInt()).isEqualTo(1);
        JsonNode revocation = listed.path("revocations").get(0);
        assertThat(revocation.path("value").asString()).isEqualTo("jti-1");
        assertThat(revocation.path("by").asString()).isEqualTo("admin");
        assertThat(revocation.path("expires").asString())
                .as("a token may be valid for any time")
                .isEmpty();
        assertThat(AdminClient.json(admin.get("/v1/revocations?kind=session")).path("revocations"))
                .isEmpty();

        String id = applied.path("id").asString();
        assertThat(admin.delete("/v1/revocations/" + id).statusCode()).isEqualTo(200);
        assertThat(admin.delete("/v1/revocations/" + id).statusCode()).isEqualTo(404);
    }

    @Test
    void aMemberThatDidNotAnswerIsNamed() throws Exception {
        node.get(FakeRevocations.class).spread = new ReplicationResult(List.of("node-1"), List.of("node-2"), true);
        HttpResponse<String> response = admin.post("/v1/revocations", "{\"kind\":\"consumer\",\"value\":\"acme\"}");
        assertThat(response.statusCode()).isEqualTo(202);
        assertThat(AdminClient.json(response).path("missing").get(0).asString()).isEqualTo("node-2");

        node.get(FakeRevocations.class).spread = new ReplicationResult(List.of(), List.of("node-1", "node-2"), false);
        assertThat(admin.post("/v1/revocations", "{\"kind\":\"consumer\",\"value\":\"acme\"}")
                        .statusCode())
                .isEqualTo(503);
    }

    @Test
    void thereIsABound() throws Exception {
        node.get(FakeRevocations.class).extra = 100_000;
        HttpResponse<String> response = admin.post("/v1/revocations", "{\"kind\":\"session\",\"value\":\"s\"}");
        assertThat(response.statusCode()).isEqualTo(409);
        assertThat(response.body()).contains("too-many-revocations");
    }

    @ParameterizedTest(name = "{0}: {2}")
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | body | no JSON",
                "[] | body | no object",
                "{\"kind\":\"token\",\"value\":\"a\"} {} | body | two values",
                "{\"kind\":\"token\",\"kind\":\"token\",\"value\":\"a\"} | body | a field twice",
                "{\"kind\":\"token\",\"value\":\"a\",\"why\":\"b\"} | body | an unknown field",
                "{\"value\":\"a\"} | kind | no kind",
                "{\"kind\":\"password\",\"value\":\"a\"} | kind | no such kind",
                "{\"kind\":\"token\"} | value | no value",
                "{\"kind\":\"token\",\"value\":7} | value | a number",
                "{\"kind\":\"token\",\"value\":\"\"} | value | empty",
                "{\"kind\":\"token\",\"value\":\"a\\tb\"} | value | a control character",
                "{\"kind\":\"api-key\",\"value\":\"my-secret-key\"} | value | a key instead of its hash",
                "{\"kind\":\"token\",\"value\":\"a\",\"expires\":\"tomorrow\"} | expires | no time",
                "{\"kind\":\"token\",\"value\":\"a\",\"expires\":\"2001-01-01T00:00:00Z\"} | expires | over",
                "{\"kind\":\"token\",\"value\":\"a\",\"expires\":\"9999-01-01T00:00:00Z\"} | expires | too far",
            })
    void whatIsWrongIsNamed(String body, String field, String why) throws Exception {
        HttpResponse<String> response = admin.post("/v1/revocations", body);
        assertThat(response.statusCode()).as(why).isEqualTo(400);
        assertThat(AdminClient.json(response).path("field").asString()).as(why).isEqualTo(field);
        assertThat(response.body()).doesNotContain("my-secret-key");
        assertThat(node.get(FakeRevocations.class).all).isEmpty();
    }

    @Test
    void aNodeThatDoesNotKnowTheRevocationsIsNotReady() throws Exception {
        node.get(FakeRevocations.class).caughtUp = false;
        HttpResponse<String> response = admin.get("/health/ready");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.body()).contains("the cluster's revocations");
    }

    @Test
    void afterAPauseItWaitsForAllChanges() throws Exception {
        node.get(FakeRevocations.class).caughtUp = false;
        node.freshness.expire(System.nanoTime());
        assertThat(admin.get("/health/ready").body())
                .contains("the changes since this node was away")
                .doesNotContain("revocations");
    }
}
