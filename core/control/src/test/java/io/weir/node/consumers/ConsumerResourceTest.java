package io.weir.node.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConsumerJson;
import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.protocol.hash.Sha256;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

@Tag("wire")
class ConsumerResourceTest {
    private static final String JSON = "application/json";
    private static final String PASSWORD =
            "$argon2id$v=19$m=256,t=2,p=1$c29tZXNhbHQ$nf65EOgLrQMR/uIPnA4rEsF5h7TKyQwu9U1bMCHGi/4";

    private final FakeNode node = new FakeNode();
    private final AdminClient admin = AdminClient.of(node);

    @AfterEach
    void stop() {
        admin.close();
    }

    @Test
    void aConsumerWithAllFieldsReturnsAsItWasWritten() throws Exception {
        String json = """
                {"name":"zoë@example.com","external-id":"cus_1","disabled":true,"plan":"gold","groups":["a","b"],\
                "api-keys":[{"sha256":"%s","name":"ci","not-before":"2027-01-01T00:00:00Z","expires":"2028-01-01T00:00:00Z","scopes":["read"]}],\
                "basic":{"username":"zoe","password":"%s"},"jwt":[{"issuer":"https://id","subject":"z"}],"certificates":["CN=z"],\
                "metadata":{"seats":5,"tier":"x","trial":false,"tags":["a"],"address":{"city":"Zürich"}}}""".formatted(Sha256.hex("key"), PASSWORD);
        HttpResponse<String> created = send("PUT", "/zo%C3%AB@example.com", JSON, json);

        assertThat(created.statusCode()).as(created.body()).isEqualTo(201);
        assertThat(admin.get("/v1/consumers/zoe%CC%88@example.com").body()).isEqualTo(json);
        assertThat(ConsumerJson.read(json.getBytes(StandardCharsets.UTF_8)))
                .isEqualTo(ConsumerJson.check(ConsumerJson.syntax(json)));
    }

    @Test
    void preconditionsProtectAChangeOfSomebodyElse() throws Exception {
        String tag = send("PUT", "/a", JSON, "{\"plan\":\"one\",\"groups\":[\"g\"]}", "If-None-Match", "*")
                .headers()
                .firstValue("ETag")
                .orElseThrow();

        assertThat(send("PUT", "/a", JSON, "{}", "If-None-Match", "*").statusCode())
                .isEqualTo(412);
        assertThat(send("PATCH", "/a", "application/merge-patch+json", "{\"plan\":null}", "If-Match", tag)
                        .body())
                .isEqualTo("{\"name\":\"a\",\"groups\":[\"g\"]}");
        assertThat(send("DELETE", "/a", JSON, "", "If-Match", tag).statusCode()).isEqualTo(412);
        assertThat(admin.delete("/v1/consumers/a").statusCode()).isEqualTo(200);
        assertThat(send("PATCH", "/a", JSON, "{}").statusCode()).isEqualTo(404);
    }

    @Test
    void aCredentialHasOneConsumerUntilThatOneGivesItUp() throws Exception {
        String keys = "{\"api-keys\":[{\"sha256\":\"" + Sha256.hex("key") + "\"}]}";
        send("PUT", "/a", JSON, keys);
        HttpResponse<String> taken = send("PUT", "/b", JSON, keys);

        assertThat(taken.statusCode()).isEqualTo(409);
        assertThat(taken.body()).contains("\\\"a\\\" has the API key");
        assertThat(admin.get("/v1/consumers/b").statusCode()).isEqualTo(404);
        assertThat(admin.delete("/v1/consumers/a/keys/" + Sha256.hex("key")).statusCode())
                .isEqualTo(200);
        assertThat(send("PUT", "/b", JSON, keys).statusCode()).isEqualTo(201);
    }

    @Test
    void aKeyThatTheNodeMakesHasAChecksumAndOnlyItsHashIsStored() throws Exception {
        send("PUT", "/a", JSON, "{}");
        String key = AdminClient.json(send("POST", "/a/keys", JSON, "{\"name\":\"ci\"}"))
                .path("key")
                .asString();
        CRC32 checksum = new CRC32();
        checksum.update(key.substring(0, 40).getBytes(StandardCharsets.US_ASCII));

        assertThat(key).matches("weir_[0-9A-Za-z]{35}%08x".formatted(checksum.getValue()));
        assertThat(admin.get("/v1/consumers/a").body())
                .contains(Sha256.hex(key), "ci")
                .doesNotContain(key);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'nmae':'a'} | did you mean",
                "{'name':'b'} | differs from that in the path",
                "{'api-keys':[{'sha256':'hunter2'}]} | api-keys[0].sha256",
                "{'api-keys':hunter2} | not valid JSON",
                "{'metadata':[1]} | a mapping of at most",
                "{'signature-keys':[{'id':'k','algorithm':'hmac-sha256','secret':'env:KEY'}]} | have no such values",
                "{'signature-keys':[{'id':'k','algorithm':'ed25519','public-key':'file:k.pem'}]} | have no such values"
            },
            quoteCharacter = '`')
    void rejectsWithTheCauseAndWithoutQuotingAKey(String json, String cause) throws Exception {
        HttpResponse<String> response = send("PUT", "/a", JSON, json.replace('\'', '"'));

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(cause).doesNotContain("hunter2");
        assertThat(admin.get("/v1/consumers/a").statusCode()).isEqualTo(404);
    }

    @Test
    void anImportNamesEachRejectedLineAndCanBeRepeated() throws Exception {
        String lines =
                "\ufeff{\"name\":\"a\",\"external-id\":\"1\"}\r\n\r\nnonsense\n{\"name\":\"b\",\"external-id\":\"1\"}\n"
                        + "x".repeat(200_000) + "\n{\"name\":\"c\"}";
        JsonNode first = AdminClient.json(send("POST", "", "application/x-ndjson", lines));
        JsonNode again = AdminClient.json(send("POST", "", "application/octet-stream", lines));

        assertThat(first.path("created").asInt()).isEqualTo(2);
        assertThat(first.path("errors").findValuesAsString("line")).containsExactly("3", "4", "5");
        assertThat(first.path("errors").toString()).contains("not valid JSON", "external-id", "more than 65536 bytes");
        assertThat(Stream.of("created", "updated", "unchanged", "rejected")
                        .map(count -> again.path(count).asInt()))
                .containsExactly(0, 0, 2, 3);
    }

    @Test
    void pagesAndFiltersFindEachConsumerOnce() throws Exception {
        String longName = "語".repeat(199);
        String lines = IntStream.range(0, 6_000)
                .mapToObj(i -> "{\"name\":\"c-%04d\",\"external-id\":\"x%d\",\"plan\":\"%s\",\"groups\":[\"%s\"]}\n"
                        .formatted(i, i, i % 2_999 == 0 ? "rare" : "usual", i == 5_500 ? "rare" : "usual"))
                .collect(Collectors.joining(
                        "", "", "{\"name\":\"" + longName + "a\"}\n{\"name\":\"" + longName + "b\"}"));
        send("POST", "", "application/x-ndjson", lines);

        assertThat(names("limit=1000")).hasSize(6_002).doesNotHaveDuplicates();
        assertThat(names("plan=rare&limit=2")).containsExactly("c-0000", "c-2999", "c-5998");
        assertThat(names("group=rare")).containsExactly("c-5500");
        assertThat(names("prefix=c-001&limit=3")).hasSize(10);
        assertThat(names("external-id=x77")).containsExactly("c-0077");
        assertThat(names("limit=1&prefix=" + encode("語"))).containsExactlyInAnyOrder(longName + "a", longName + "b");
        assertThat(names("prefix=" + encode(longName + "b"))).containsExactly(longName + "b");
    }

    @Test
    void consumersAreFoundByTheirContact() throws Exception {
        send(
                "PUT",
                "/a1",
                JSON,
                "{\"plan\":\"gold\",\"metadata\":{\"name\":\"Zoë \\\"Z\\\" Groß\",\"email\":\"zg@Example.com\"}}");
        send(
                "PUT",
                "/b2",
                JSON,
                "{\"metadata\":{\"name\":\"Acme\",\"portal\":{\"name\":\"Hidden\",\"email\":\"ann+x@example.com\"}}}");
        send(
                "PUT",
                "/c3",
                JSON,
                "{\"external-id\":\"cus_77\",\"metadata\":{\"name\":\"José\",\"note\":\"example.com\"}}");
        Map<String, List<String>> expected = Map.of(
                "EXAMPLE.com", List.of("a1", "b2"),
                "gross zoe", List.of("a1"),
                "\"Acme\" <ann+x@example.com>", List.of("b2"),
                "jose cus_7 c3", List.of("c3"),
                "hidden", List.of(),
                "acme zoe", List.of());

        for (Map.Entry<String, List<String>> search : expected.entrySet()) {
            assertThat(names("limit=1&search=" + encode(search.getKey())))
                    .as(search.getKey())
                    .isEqualTo(search.getValue());
        }
        assertThat(names("search=example&plan=gold")).containsExactly("a1");
    }

    @Test
    void aConsumerIsFoundByOneMemberOfItsTeam() throws Exception {
        send("PUT", "/portal-1", JSON, "{}");
        send("PUT", "/portal-2", JSON, "{}");
        String team = """
                {"members":[{"name":"Ann Lee","email":"ann@a.test"},{"name":"Bo","email":"bo@a.test"}],"invitations":[{"email":"cy@a.test"}]}""";
        node.get(ConsumerStore.class)
                .change(1, edits -> {
                    edits.putTeam("portal-2", team.getBytes(StandardCharsets.UTF_8));
                    return true;
                })
                .toCompletableFuture()
                .join();

        assertThat(names("search=" + encode("lee ann@"))).containsExactly("portal-2");
        assertThat(names("search=" + encode("lee bo@"))).isEmpty();
        assertThat(names("search=cy@")).isEmpty();
    }

    private List<String> names(String query) throws Exception {
        List<String> names = new ArrayList<>();
        String after = "";
        do {
            JsonNode page = AdminClient.json(admin.get("/v1/consumers?" + query + "&after=" + encode(after)));
            page.path("consumers")
                    .forEach(consumer -> names.add(consumer.path("name").asString()));
            after = page.path("next").asString();
        } while (!after.isEmpty());
        return names;
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private HttpResponse<String> send(String method, String path, String type, String body, String... header)
            throws Exception {
        HttpRequest.Builder request = admin.request("/v1/consumers" + path)
                .header("Content-Type", type)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        return admin.send(header.length == 0 ? request : request.headers(header));
    }
}
