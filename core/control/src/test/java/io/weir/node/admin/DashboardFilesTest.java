package io.weir.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("wire")
class DashboardFilesTest {
    @Test
    void servesOnlyItsOwnFilesWithoutAToken() throws Exception {
        try (AdminClient admin = AdminClient.of(new FakeNode())) {
            assertThat(admin.send(admin.anonymous("/")).headers().firstValue("Location"))
                    .hasValue("ui/");
            for (String file : List.of(
                    "",
                    "pages/usage.js",
                    "vendor/preact.js",
                    "vendor/codemirror.js",
                    "vendor/uplot.js",
                    "vendor/uplot.css")) {
                HttpResponse<String> response = admin.send(admin.anonymous("/ui/" + file));
                assertThat(response.statusCode()).as(file).isEqualTo(200);
                assertThat(response.headers()
                                .firstValue("Content-Security-Policy")
                                .orElse(""))
                        .contains("default-src 'none'")
                        .doesNotContain("unsafe");
            }
            for (String file : List.of("missing.js", "lib/", "..%2Fopenapi.json", "..%2Fui/app.js")) {
                assertThat(admin.get("/ui/" + file).statusCode()).as(file).isEqualTo(404);
            }
        }
    }
}
