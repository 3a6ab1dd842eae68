package io.weir.node.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weir.node.testkit.Documents;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestGateway;
import io.weir.node.testkit.WireClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Passwords of a file that {@code htpasswd -B} has made. */
@Tag("wire")
final class PasswordFileTest {
    @TempDir
    Path folder;

    private static String line(String name, String password) {
        return name + ":" + OpenBSDBCrypt.generate("2y", password.toCharArray(), new byte[16], 4) + "\n";
    }

    private TestGateway gateway(TestBackend backend, String lines) throws IOException {
        Path file = Files.writeString(folder.resolve("users"), lines);
        return TestGateway.start(Documents.to(backend)
                .route("policies: [in]")
                .more("""
                        policies: [{ name: in, authenticate: { any-of: [{ basic: { users: "file:%s" } }] } }]
                        consumers: [{ name: acme, groups: [gold] }]
                        """.formatted(file))
                .toString());
    }

    private static int get(WireClient client, String credentials) {
        String encoded = Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        return client.get("/", "Authorization: Basic " + encoded + "\r\n").status();
    }

    @Test
    void peopleOfTheFileAreLetIn() throws IOException {
        try (TestBackend backend = TestBackend.saying("in");
                TestGateway gateway = gateway(backend, "# staff\n\n" + line("ann", "a:b") + line("acme", "c"));
                WireClient client = gateway.client()) {
            assertThat(get(client, "ann:a:b")).isEqualTo(200);
            assertThat(backend.request().field("X-Consumer-Name")).contains("ann");
            assertThat(backend.request().field("X-Consumer-Groups")).isEmpty();
            assertThat(get(client, "acme:c")).isEqualTo(200);
            assertThat(backend.request().field("X-Consumer-Groups")).contains("gold");
            assertThat(get(client, "ann:c")).isEqualTo(401);
        }
    }

    @Test
    void aLineThatIsNoneIsNamedWithoutItsHash() {
        try (TestBackend backend = TestBackend.saying("in")) {
            assertThatThrownBy(() -> gateway(backend, line("ann", "a") + "bob:$1$abcdefgh$0123456789abcdefghijkl\n"))
                    .hasMessageContaining("line 2")
                    .hasMessageContaining("htpasswd -B")
                    .hasMessageNotContaining("abcdefgh");
            assertThatThrownBy(() -> gateway(backend, line("ann", "a") + line("ann", "b")))
                    .hasMessageContaining("line 2")
                    .hasMessageContaining("\"ann\" has a password already");
        }
    }
}
