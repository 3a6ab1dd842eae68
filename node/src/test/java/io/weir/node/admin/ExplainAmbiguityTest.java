package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.Configuration;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class ExplainAmbiguityTest {
    @Test
    void namesTheListenersThatFitAndHowToChoose() throws Exception {
        FakeNode node = new FakeNode();
        node.live = new ConfigService.Live(13, "", Configuration.of("""
                        weir: 1
                        listeners:
                          - { name: a, address: "127.0.10.1:80" }
                          - { name: b, address: "127.0.10.2:80" }
                          - { name: c, address: "127.0.10.2:81" }
                        """));
        try (AdminClient admin = AdminClient.of(node)) {
            HttpResponse<String> response = admin.post("/v1/explain", "{\"url\": \"http://shop.test/\"}");
            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("URL: a (127.0.10.1:80), b (127.0.10.2:80).", "--listener");
        }
    }
}
