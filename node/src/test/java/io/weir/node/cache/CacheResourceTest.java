package io.weir.node.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import io.weir.node.support.ReplicationResult;
import io.weir.policy.api.Caches.Purge;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

@Tag("wire")
class CacheResourceTest {
    private final FakeNode node = new FakeNode();
    private AdminClient admin;

    @BeforeEach
    void start() {
        admin = AdminClient.of(node);
    }

    @AfterEach
    void stop() {
        admin.close();
    }

    @ParameterizedTest(name = "{0}: {1} [{2}]")
    @CsvSource({
        "url=http://example.com/a%3Fb=c, URL, http://example.com/a?b=c",
        "prefix=https://example.com:8443/a/, PREFIX, https://example.com:8443/a/",
        "url=http://Example.com:80/a, URL, http://example.com/a",
        "url=https://example.com:443, URL, https://example.com/",
        "url=https://example.com:80/a, URL, https://example.com:80/a",
        "url=http://example.com/b/../%2561, URL, http://example.com/a",
        "url=http://example.com/caf%C3%A9, URL, http://example.com/caf%C3%A9",
        "prefix=http://example.com/caf%25c3%25a9/, PREFIX, http://example.com/caf%C3%A9/",
        "url=http://example.com/%5Bid%5D.js%3Ff=a%7Cb%26x%5B%5D=100%25, URL, http://example.com/[id].js?f=a|b&x[]=100%",
        "url=HTTP://example.com%3Fa, URL, http://example.com/?a",
        "tag=product-7, TAG, product-7",
        "all=true, ALL, ''",
    })
    void whatIsPurged(String query, Purge.Kind kind, String value) throws Exception {
        HttpResponse<String> response = admin.delete("/v1/cache?" + query);

        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(AdminClient.json(response).path("applied"))
                .extracting(JsonNode::asString)
                .containsExactly("node-1", "node-2");
        assertThat(node.get(FakePurges.class).all).containsExactly(new Purge(kind, value));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "?all=false",
                "?all=yes",
                "?tag=a&all=true",
                "?url=/a",
                "?url=ftp://example.com/a",
                "?url=http://u@example.com/a",
                "?url=http://example.com/a%23b",
                "?url=http://example.com/a%20b",
                "?url=http://example.com/a%0D%0Ab",
                "?url=http:///a",
                "?tag=a%2Cb",
                "?tag=",
                "?host=a"
            })
    void whatSaysNothingToPurgeOrTooMuch(String query) throws Exception {
        HttpResponse<String> response = admin.delete("/v1/cache" + query);

        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(node.get(FakePurges.class).all).isEmpty();
    }

    @Test
    void aMemberThatDidNotAnswerIsNamed() throws Exception {
        node.get(FakePurges.class).spread = new ReplicationResult(List.of("node-1"), List.of("node-2"), true);
        HttpResponse<String> response = admin.delete("/v1/cache?all=true");
        assertThat(response.statusCode()).isEqualTo(202);
        assertThat(AdminClient.json(response).path("missing").get(0).asString()).isEqualTo("node-2");

        node.get(FakePurges.class).extra = 5_000;
        assertThat(admin.delete("/v1/cache?all=true").statusCode()).isEqualTo(409);
    }

    @Test
    void theCachesOfTheNodeAreShown() throws Exception {
        JsonNode shown = AdminClient.json(admin.get("/v1/cache"));

        assertThat(shown.path("trusted").asBoolean()).isTrue();
        assertThat(shown.path("caches").get(0).path("policy").asString()).isEqualTo("assets");
        assertThat(shown.path("caches").get(0).path("bytes").asLong()).isEqualTo(4096);
    }

    @Test
    void whatIsStoredForAnAddressIsShown() throws Exception {
        JsonNode shown = AdminClient.json(admin.get("/v1/cache/lookup?url=http://example.com/a"));

        assertThat(shown.path("answers").get(0).path("ttl").asLong()).isEqualTo(53);
        assertThat(shown.path("answers").get(0).has("etag")).isFalse();
        assertThat(admin.get("/v1/cache/lookup").statusCode()).isEqualTo(400);
        assertThat(admin.get("/v1/cache/lookup?url=a").statusCode()).isEqualTo(400);
    }
}
