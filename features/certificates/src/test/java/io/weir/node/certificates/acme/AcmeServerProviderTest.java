package io.weir.node.certificates.acme;

import static org.assertj.core.api.Assertions.assertThat;

import io.weir.config.model.SecretRef;
import io.weir.node.testkit.TestBackend;
import io.weir.node.testkit.TestCa;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Resource;

class AcmeServerProviderTest {
    @Test
    void readsTheDirectoryOfAHostWithAnUnderscore() throws Exception {
        TestCa ca = TestCa.root("acme");
        String body = "{\"newNonce\":\"https://step_ca/nonce\"}";
        String response = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nContent-Length: " + body.length()
                + "\r\n\r\n" + body;
        try (TestBackend server = TestBackend.secure(
                ca.trusting(ca.leaf("x").hosts("step_ca").issue()),
                connection -> connection.answerAll(_ -> response))) {
            URI directory = URI.create("https://step_ca:" + server.port() + "/directory");
            AcmeServerProvider provider = AcmeServerProvider.trusting(
                    directory,
                    Optional.of(new SecretRef(SecretRef.Kind.FILE, "ca.pem")),
                    _ -> ca.pem().getBytes(StandardCharsets.UTF_8),
                    Duration.ofMinutes(1),
                    _ -> InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));

            assertThat(new Session(directory, provider).resourceUrl(Resource.NEW_NONCE))
                    .hasToString("https://step_ca/nonce");
            assertThat(server.request().field("Host")).contains(directory.getRawAuthority());
        }
    }
}
