package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.node.admin.AdminClient;
import io.weir.node.admin.FakeNode;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class StoredSignatureKeysTest {
    @Test
    void consumerWithAKeyThatCannotBeUsedIsNotStored() throws Exception {
        String json = "{'signature-keys':[{'id':'k','algorithm':'ed25519','public-key':'-----BEGIN PUBLIC KEY-----'}]}";
        try (AdminClient admin = AdminClient.of(new FakeNode())) {
            HttpResponse<String> response = admin.send(admin.request("/v1/consumers/a")
                    .header("Content-Type", "application/json")
                    .PUT(BodyPublishers.ofString(json.replace('\'', '"'))));

            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("cannot be used");
            assertThat(admin.get("/v1/consumers/a").statusCode()).isEqualTo(404);
        }
    }
}
