package io.weir.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.parse.ConfigReader;
import io.weir.config.parse.Warnings;
import io.weir.node.testkit.ExampleBackend;
import io.weir.node.testkit.Repository;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import io.weir.node.testkit.WireMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code examples/single-page-app} behaves as its README describes. */
@Tag("process")
class SinglePageAppExampleTest {
    private static final Path FOLDER = Repository.path("examples/single-page-app");

    @Test
    void servesPageFilesApiAndErrorPages() throws IOException {
        try (ExampleBackend backend =
                new ExampleBackend(FOLDER.resolve("Backend.java").toString(), "0")) {
            String document = Files.readString(FOLDER.resolve("weir.yaml"))
                    .replace(":8080", ":0")
                    .replace("root: public", "root: " + FOLDER.resolve("public").toAbsolutePath())
                    .replace(":9401", ":" + backend.port());
            assertThat(Warnings.of(ConfigReader.read(document, "weir.yaml").orThrow()))
                    .isEmpty();
            try (TestGateway gateway = TestGateway.start(document);
                    WireClient client = gateway.client()) {
                assertThat(client.get("/Notes/1/").body()).startsWith("<!doctype html>");
                assertThat(client.get("/app.js").body()).startsWith("fetch");
                assertThat(client.get("/missing.js").status()).isEqualTo(404);
                assertThat(client.get("/api/missing").status()).isEqualTo(404);

                WireMessage login = client.send("POST /api/login HTTP/1.1\r\nHost: localhost\r\n\r\n")
                        .answer();
                assertThat(login.field("Set-Cookie")).contains("session=demo; Path=/api; HttpOnly");
                assertThat(client.get(login.field("Location").orElseThrow()).body())
                        .contains("Buy milk");

                gateway.change(document.replace("enabled: false", "enabled: true"));
                assertThat(client.get("/", "Accept: text/html\r\n").body()).startsWith("<h1>Down for maintenance");
                assertThat(client.get("/api/notes", "Accept: application/json\r\n")
                                .body())
                        .contains("urn:weir:problem:maintenance");
            }
        }
    }
}
